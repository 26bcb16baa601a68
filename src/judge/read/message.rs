//! Reads a message's type and id, and decides whether it is a reply. [`super::request`] and [`super::reply`] read the
//! rest.

use super::TraceReader;
use super::fields::{Fields, sanitize_name};
use super::json::{Json, JsonExt};
use super::libraries;
use super::reading::Part;
use super::spellings::{KeyScope, TraceField, TypeMeaning};
use super::words::{self, COMMIT, split};
use crate::judge::record::{Body, NameId, RequestKind, TracedMessage};
use std::borrow::Cow;

const CACHED_TYPES_MAX: usize = 32;
/// How many unknown boolean fields are watched for a change of value.
const WATCHED_FLAGS_MAX: usize = 10_000;

/// An `AppendEntries` request has at least this many numeric fields, whatever they are called.
const APPEND_NUMBERS_MIN: usize = 3;

/// The facts that can be inferred from a message's type name.
#[derive(Clone, Copy, Default, Debug)]
pub struct MessageType {
    pub meaning: Option<TypeMeaning>,
    /// Whether the type is a reply's or a request's; `None` if the fields have to decide.
    pub is_reply: Option<bool>,
    /// Whether the name just means "vote reply". A name with further words, such as `vote_denied`, does not.
    pub is_plain_vote_reply: bool,
    /// Its sender answers each request at once, or never.
    pub is_synchronous: bool,
}

/// The two ends of a message.
#[derive(Clone, Copy, Debug)]
pub struct Link {
    pub from: NameId,
    pub to: NameId,
}

/// Whether a type name denotes a reply. Short suffixes such as `res` must be whole words, so that the misspelt
/// `AppendEntires` is still a request.
fn is_reply_type(word: &str) -> bool {
    let words = split(word);
    let (Some(first), Some(last)) = (words.first(), words.last()) else { return false };
    let first: &str = first;
    let last: &str = last;
    ["res", "rsp", "ack", "ok"].contains(&last)
        || ["reply", "response", "resp", "result"].iter().any(|end| last.ends_with(end))
        || ["reply", "response"].contains(&first)
}

impl TraceReader {
    /// Reads a message. A `send` line (`is_sent`) must have all its fields, whereas a `recv` line needs only the id.
    pub(super) fn read_message(
        &mut self,
        link: Link,
        body: &Json<'_>,
        is_sent: bool,
    ) -> Result<TracedMessage, String> {
        // Nearly half of all lines have nothing but an id.
        if let [(key, id @ Json::Number(number))] = body.members()
            && !number.is_f64()
            && matches!(&**key, "msg_id" | "in_reply_to")
            && !is_sent
            && !self.field_names.has_custom_names()
        {
            let Link { from, to } = link;
            let is_reply = *key == "in_reply_to";
            return Ok(TracedMessage {
                from,
                to,
                id: Some(id.digest()),
                is_reply,
                body: Body::Other,
            });
        }
        let mut fields = self.field_names.fields(KeyScope::Body, body);
        let mut word = self.type_word(body, &fields);
        let mut message_type =
            word.as_deref().map(|word| self.classify_type(word)).unwrap_or_default();
        if message_type.meaning.is_none()
            && let Some(own_word) = &word
            && let Some(other_word) = self.other_type_word(&fields)
        {
            message_type = self.classify_type(other_word);
            self.check_vote_type(own_word, message_type, &fields);
            word = Some(other_word.into());
        }
        message_type.is_plain_vote_reply &= fields.has(TraceField::Type);
        if libraries::is_etcd_message(word.as_deref(), &fields) {
            message_type.is_reply.get_or_insert(false);
        }
        let reply_to = fields.get(TraceField::ReplyTo);
        let has_any =
            |wanted: &[TraceField]| wanted.iter().any(|field| fields.get(*field).is_some());
        // Some programs repeat the request's fields in the reply. The request then differs only by its `null` success
        // field.
        self.has_seen_null_success |=
            fields.has(TraceField::Success) && !has_any(&[TraceField::Success]);
        let looks_like_reply = has_any(&[TraceField::Success, TraceField::Reject])
            && (self.has_seen_null_success
                || !has_any(&[TraceField::PrevIndex, TraceField::LastIndex, TraceField::Commit]));
        let is_reply = reply_to.is_some()
            || (message_type.meaning.is_some()
                && message_type.is_reply.unwrap_or(looks_like_reply));
        let id_value = if is_reply { reply_to } else { fields.get(TraceField::Id) };
        let id = id_value.map(Json::digest);
        if is_client_append(message_type, &fields) {
            message_type.meaning = None;
        }
        let body = match message_type.meaning {
            Some(TypeMeaning::Ignore) => Ok(Body::Ignored),
            _ if is_reply => self.read_reply(link, message_type, &mut fields, is_sent),
            Some(TypeMeaning::Raft(kind)) => {
                self.read_request(link, kind, &mut fields).map(Body::Request)
            }
            None if is_sent => {
                self.handle_unknown_type(word.as_deref(), &mut fields).map(|()| Body::Other)
            }
            None if id.is_none() && word.is_none() => {
                Err(fields.advice("this message", &[TraceField::Id]))
            }
            // A forwarded client request may still name the client or the first server as its sender, so no `send` line
            // would match.
            None if word.is_some() && !fields.has(TraceField::Term) => Ok(Body::Ignored),
            None => Ok(Body::Other),
        };
        let body = match body {
            Ok(body) => body,
            // The id is enough to find the line that sent it.
            Err(_) if !is_sent && id.is_some() => Body::Other,
            Err(why) => return Err(why),
        };
        self.reading.record_fields(
            Part::Line,
            &fields,
            &[TraceField::Type, TraceField::Id, TraceField::ReplyTo],
        );
        Ok(TracedMessage { from: link.from, to: link.to, id, is_reply, body })
    }

    /// The value of `type`, or the key that names the message, as in `{"AppendEntries": {...}}`.
    fn type_word<'j>(&self, body: &'j Json<'j>, fields: &Fields<'j>) -> Option<Cow<'j, str>> {
        if let Some(value) = fields.get(TraceField::Type) {
            let word = value.as_str().or_else(|| libraries::numbered_type(value, fields));
            return Some(match word {
                Some(word) => Cow::Borrowed(word),
                None => Cow::Owned(value.plain_text()),
            });
        }
        if fields.has(TraceField::ReplyTo) {
            return None;
        }
        let mut objects = body.members().iter().filter(|(_, value)| !value.members().is_empty());
        let tag = objects.find(|(key, _)| self.field_names.message_type(key).is_some());
        tag.map(|(key, _)| Cow::from(&**key))
    }

    /// Looks for a second type field whose value names a Raft message. The first may be the program's own, such as
    /// `Type`.
    fn other_type_word<'j>(&mut self, fields: &Fields<'j>) -> Option<&'j str> {
        for unknown in &fields.unknown {
            if let Some(word) = unknown.value().as_str()
                && self.field_names.is_type(*unknown)
                && self.classify_type(word).meaning.is_some()
            {
                return Some(word);
            }
        }
        None
    }

    /// Reports the trace as unclear if the program's own type field differs between vote requests: some may be
    /// pre-votes.
    fn check_vote_type(&mut self, word: &str, message_type: MessageType, fields: &Fields<'_>) {
        let is_vote_request = message_type.meaning == Some(TypeMeaning::Raft(RequestKind::Vote))
            && message_type.is_reply.is_none()
            && !fields.has(TraceField::Success);
        if !is_vote_request {
            return;
        }
        let first = self.first_program_vote_type.get_or_insert_with(|| word.to_owned());
        if first != word {
            let first = sanitize_name(first);
            let word = sanitize_name(word);
            self.report_unclear(format!(
                "vote requests have the types {first} and {word}; if one is a pre-vote, add --field type:{first}=prevote \
                 or --field type:{word}=prevote, and otherwise --field type:{word}=vote"
            ));
        }
    }

    /// Interprets a type name. A trace has only a few types, so the results are cached.
    fn classify_type(&mut self, word: &str) -> MessageType {
        if let Some((_, cached)) =
            self.type_cache.iter().find(|(cached_word, _)| cached_word == word)
        {
            return *cached;
        }
        let meaning = self.field_names.message_type(word);
        let is_synchronous = libraries::is_pysyncobj_reply(word);
        let is_reply = is_synchronous || is_reply_type(word);
        let plain_words = words::VOTE | words::FILLER | words::YES;
        let has_other_words = words::words_of(word) & !plain_words != 0;
        let message_type = MessageType {
            meaning,
            is_reply: if is_reply { Some(true) } else { None },
            is_plain_vote_reply: is_reply
                && meaning == Some(TypeMeaning::Raft(RequestKind::Vote))
                && !has_other_words,
            is_synchronous,
        };
        if let Some(custom) = self.field_names.custom_type(word) {
            self.reading.record_type(word, custom);
        }
        if self.type_cache.len() < CACHED_TYPES_MAX {
            self.type_cache.push((word.to_owned(), message_type));
        }
        message_type
    }

    /// Handles a message of an unknown type. If it has no term, it is assumed to be a client's. Otherwise it is
    /// reported, because it may have changed a vote or a log.
    fn handle_unknown_type(
        &mut self,
        word: Option<&str>,
        fields: &mut Fields<'_>,
    ) -> Result<(), String> {
        self.field_names.fill_in(fields, TraceField::Term, words::REPLY_TERM);
        let has = |field| fields.get(field).is_some();
        let Some(word) = word else {
            let is_reply = has(TraceField::Success) || has(TraceField::Reject);
            let missing = if is_reply { TraceField::ReplyTo } else { TraceField::Type };
            return if has(TraceField::Term) {
                Err(fields.advice("this message", &[missing]))
            } else {
                Ok(())
            };
        };
        let word = sanitize_name(word);
        if has(TraceField::PrevIndex) || has(TraceField::LastIndex) {
            let option = |meaning| format!("--field type:{word}={meaning}");
            let options = ["vote", "prevote", "append", "heartbeat", "snapshot"].map(option);
            return Err(format!(
                "unknown message type {word}; say what it is with one of {}",
                options.join(", ")
            ));
        }
        if has(TraceField::Term) {
            self.skipped_lines += 1;
            self.report_unclear(format!(
                "messages of type {word} have a term and are not understood; name them with --field type:{word}=vote \
                 (or prevote, append, heartbeat, snapshot), or skip them with --field type:{word}=ignore"
            ));
        } else {
            self.unknown_type.get_or_insert(word);
        }
        Ok(())
    }

    /// Reports the trace as unclear if an unknown boolean field has an unexpected value, because that may mark a
    /// pre-vote or a rejection. The expected value is `usual_value`, or else the first one seen.
    pub(super) fn report_unexpected_flags(
        &mut self,
        fields: &Fields<'_>,
        subject: &'static str,
        usual_value: Option<bool>,
    ) {
        for unknown in &fields.unknown {
            let Json::Bool(flag) = *unknown.value() else { continue };
            // openraft's `vote.committed` says whether the election is over.
            if unknown.parent.is_some() && self.field_names.words(fields, *unknown).last == COMMIT {
                continue;
            }
            let key = (subject, unknown.key);
            if self.watched_flags.len() >= WATCHED_FLAGS_MAX
                && !self.watched_flags.contains_key(&key)
            {
                self.report_unclear(format!(
                    "the messages have more than {WATCHED_FLAGS_MAX} different unknown flags; leave them out of the trace"
                ));
                return;
            }
            let expected = *self.watched_flags.entry(key).or_insert(usual_value.unwrap_or(flag));
            if flag != expected {
                let name = fields.path(*unknown);
                let meaning = if usual_value.is_some() { "prevote" } else { "success" };
                self.report_unclear(format!(
                    "{subject} have the unknown flag {name}; explain it with --field {name}:true={meaning} or \
                     --field {name}:false={meaning}, or skip it with --field {name}=ignore"
                ));
            }
        }
    }
}

/// Whether an "append" is a client's command rather than `AppendEntries`. Such a command has hardly any numeric fields.
fn is_client_append(message_type: MessageType, fields: &Fields<'_>) -> bool {
    let numbers = || fields.unknown.iter().filter(|unknown| unknown.value().number().is_some());
    message_type.meaning == Some(TypeMeaning::Raft(RequestKind::Append))
        && fields.get(TraceField::Term).is_none()
        && fields.get(TraceField::PrevIndex).is_none()
        && !(fields.has(TraceField::Entries) && fields.has(TraceField::Commit))
        && !message_type.is_synchronous
        && numbers().count() < APPEND_NUMBERS_MIN
}
