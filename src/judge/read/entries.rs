//! Reads the entries of a request. A trace may give a list, its length, an object that wraps either, or a single entry.

use super::TraceReader;
use super::fields::{Fields, MeaningSource, RawField};
use super::json::{Json, JsonExt};
use super::libraries;
use super::reading::Part;
use super::spellings::KeyScope;
use super::spellings::TraceField::{self, Entries, PrevIndex, PrevTerm, Term};
use super::words;
use crate::judge::record::{EntryBody, Index};

impl TraceReader {
    /// If no field has a spelling of `entries`, looks for them among the unknown fields and the nested objects.
    pub(super) fn fill_in_entries(&mut self, fields: &mut Fields<'_>) {
        if fields.has(Entries) {
            return;
        }
        // Reuse the key that held entries before: a long list may be written as its length, which is harder to
        // recognise.
        if let Some(raw) = fields.unknown.iter().find(|raw| Some(raw.key) == self.entries_key) {
            fields.assign(Entries, *raw, MeaningSource::Words);
            return;
        }
        let Some(object) = self.field_names.entries_object(fields) else {
            self.field_names.fill_in(fields, Entries, words::ENTRIES);
            return;
        };
        let is_outside = |raw: &RawField<'_>| raw.parent == object.parent;
        let outside =
            self.field_names.best_match(fields, Entries, words::ENTRIES).filter(is_outside);
        let found = outside.or_else(|| self.entries_in(object, fields));
        if let Some(raw) = found {
            fields.assign(Entries, raw, MeaningSource::Words);
            if !raw.value().items().is_empty() {
                self.entries_key = Some(raw.key);
            }
        }
    }

    /// Returns the field of `object` that holds the entries, or `object` itself if it is a single entry. `None` if that
    /// is ambiguous.
    fn entries_in<'j>(
        &mut self,
        object: RawField<'j>,
        fields: &Fields<'j>,
    ) -> Option<RawField<'j>> {
        let entry = self.entry_fields(object.value());
        let is_list = |raw: &RawField<'_>| matches!(raw.value(), Json::Array(_));
        if entry.has(Term) {
            // An object with only a term and an index is a log position. One with a term and a list may wrap the
            // entries.
            let has_content = !entry.unknown.is_empty() && !entry.unknown.iter().any(is_list);
            let is_entry = has_content
                || entry.has(TraceField::Command)
                || self.field_names.has_custom_meaning(object, Entries);
            return if is_entry { Some(object) } else { None };
        }
        let is_inside =
            |raw: &&RawField<'j>| fields.parent_of(**raw).is_some_and(|it| it.key == object.key);
        let inside: Vec<_> = fields.unknown.iter().filter(is_inside).copied().collect();
        let mut named =
            inside.iter().filter(|raw| self.field_names.words(fields, **raw).last == words::LOG);
        if let Some(only) = named.next().filter(|_| named.next().is_none()) {
            return Some(*only);
        }
        // Terms and commands may have a list each.
        let lists: Vec<_> = inside.iter().copied().filter(is_list).collect();
        let first = *lists.first().or(inside.first().filter(|_| inside.len() == 1))?;
        let is_as_long =
            |list: &RawField<'_>| list.value().items().len() == first.value().items().len();
        if lists.iter().all(is_as_long) { Some(first) } else { None }
    }

    /// Whether a request without a field for entries has a list or an object that may hold some.
    fn may_have_unrecognised_entries(&mut self, fields: &Fields<'_>) -> bool {
        if fields.unknown.iter().any(|unknown| !unknown.value().items().is_empty()) {
            return true;
        }
        let Some(object) = self.field_names.entries_object(fields) else { return false };
        let prev_object = fields.known(PrevIndex).and_then(|prev| fields.parent_of(prev.raw));
        let has_log_name = self.field_names.words(fields, object).last == words::LOG
            || self.field_names.has_custom_meaning(object, Entries);
        has_log_name && prev_object.is_none_or(|prev_object| prev_object.key != object.key)
    }

    /// Returns the number of entries in a request, and the entries themselves if the trace lists them.
    pub(super) fn read_entries(
        &mut self,
        fields: &Fields<'_>,
    ) -> Result<(Option<i64>, Vec<EntryBody>), String> {
        let items = match fields.get_nullable(Entries) {
            None if self.may_have_unrecognised_entries(fields) => {
                return Err(fields.advice("this append", &[Entries]));
            }
            None => return Ok((None, Vec::new())),
            Some(entry @ Json::Object(_)) => return Ok(self.read_single_entry(entry)),
            Some(Json::Null) => &[],
            Some(Json::Array(items)) => &items[..],
            Some(other) => {
                let count = other.number().filter(|count| *count >= 0);
                let count = count.ok_or("expected a list or its length as entries")?;
                return Ok((Some(count), Vec::new()));
            }
        };
        if let [Json::Null, Json::Object(_), ..] = items {
            let why = "the first entry of this append is null; if it is a dummy, leave it out of the trace";
            self.report_unclear(why.to_owned());
        }
        let prev = fields.get(PrevIndex).and_then(Json::number).unwrap_or(0);
        let entries =
            items.iter().zip(prev + 1..).map(|(item, index)| self.read_entry(item, index));
        Ok((i64::try_from(items.len()).ok(), entries.collect()))
    }

    /// Reads one entry. `index` is the log index that its position in the append implies.
    fn read_entry(&mut self, item: &Json<'_>, index: Index) -> EntryBody {
        if let Some((command, term)) = libraries::pysyncobj_entry(item, index) {
            self.reading.record_quirk(Entries, "an entry is a list of command, index and term");
            return EntryBody {
                term: Some(term),
                index: Some(index),
                command: Some(self.command_digest(command)),
            };
        }
        let fields = self.entry_fields(item);
        self.reading.record_fields(
            Part::Entry,
            &fields,
            &[Term, TraceField::Index, TraceField::Command],
        );
        EntryBody {
            term: fields.get(Term).and_then(Json::number),
            index: fields.get(TraceField::Index).and_then(Json::number),
            command: fields
                .get_nullable(TraceField::Command)
                .map(|command| self.command_digest(command)),
        }
    }

    fn entry_fields<'j>(&mut self, item: &'j Json<'j>) -> Fields<'j> {
        let mut fields = self.field_names.fields(KeyScope::Entry, item);
        if !fields.unknown.is_empty() {
            self.field_names.fill_in(&mut fields, Term, words::ENTRY_TERM);
            self.field_names.fill_in(&mut fields, TraceField::Index, words::ENTRY_INDEX);
        }
        fields
    }

    /// Reads an entry that is not in a list. A program that sends one entry at a time puts a zeroed entry in its
    /// heartbeats.
    fn read_single_entry(&mut self, item: &Json<'_>) -> (Option<i64>, Vec<EntryBody>) {
        let entry = self.read_entry(item, 0);
        if entry.term.is_none_or(|term| term <= 0) {
            return (Some(0), Vec::new());
        }
        if entry.command == Some(0) {
            let why = "this append has a single entry without a command, which may also stand for no entry; write the \
                       entries as a list";
            self.report_unclear(why.to_owned());
        }
        (Some(1), vec![entry])
    }

    /// Removes the dummy entry that some programs put first in the list, if its index field identifies it. Reports the
    /// trace as unclear if any other entry's index or term is impossible at its position.
    pub(super) fn drop_dummy(
        &mut self,
        fields: &Fields<'_>,
        count: &mut Option<i64>,
        entries: &mut Vec<EntryBody>,
    ) {
        let Some(first) = entries.first().copied() else {
            if self.has_dummy_before_entries {
                *count = count.map(|count| (count - 1).max(0));
            }
            return;
        };
        let number = |field| fields.get(field).and_then(Json::number);
        let Some(prev) = number(PrevIndex) else { return };
        let has_no_term = first.term.is_some_and(|term| term <= 0);
        let is_dummy = first.index.is_some_and(|index| {
            let is_marked = has_no_term || index < 0 || self.has_dummy_before_entries;
            let next_follows = entries.get(1).is_none_or(|next| next.index == Some(prev + 1));
            is_marked && index <= prev && next_follows
        });
        if is_dummy {
            self.reading.record_quirk(
                Entries,
                "a first entry whose index does not follow prev_index is a dummy",
            );
            entries.remove(0);
            *count = count.map(|count| count - 1);
        }
        if !entries.is_empty() {
            self.has_dummy_before_entries = is_dummy;
        }
        let has_previous_entry = prev > 0 && number(PrevTerm) > Some(0);
        // A program that never sets its entries' indexes leaves them all at 0.
        self.entry_index_max = self.entry_index_max.max(entries.last().and_then(|last| last.index));
        let lowest_index = Index::from(self.entry_index_max > Some(0) && prev > 0);
        let is_misplaced = |entry: &EntryBody| {
            entry.index.is_some_and(|index| index < lowest_index && prev >= 0)
                || (has_previous_entry && entry.term.is_some_and(|term| term <= 0))
        };
        if entries.iter().any(is_misplaced) {
            let why = "an entry of this append has an index or a term that cannot follow prev_index and prev_term; if \
                       it is a dummy, leave it out of the trace";
            self.report_unclear(why.to_owned());
        }
    }
}
