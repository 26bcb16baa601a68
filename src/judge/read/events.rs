//! Reads the outer object of a trace line: the kind of event, and the servers involved.

use super::fields::{Fields, sanitize_name};
use super::json::{Json, JsonExt};
use super::message::Link;
use super::reading::Part;
use super::spellings::{EventMeaning, TraceField};
use super::{TraceReader, has_src_and_dest};
use crate::judge::record::{Applied, NameId, TraceEvent};

impl TraceReader {
    pub(super) fn read_event(
        &mut self,
        word: &str,
        object: &Json<'_>,
        fields: &Fields<'_>,
    ) -> Result<(), String> {
        let Some(meaning) = self.field_names.event(word) else {
            return self.handle_unknown_event(word, fields);
        };
        let event = match meaning {
            EventMeaning::Ignore => return Ok(()),
            EventMeaning::Send | EventMeaning::Receive => {
                let is_sent = meaning == EventMeaning::Send;
                fields.require("this message", &[TraceField::Src, TraceField::Dest])?;
                self.reading.record_fields(
                    Part::Line,
                    fields,
                    &[TraceField::Src, TraceField::Dest],
                );
                let from = self.name_in(fields, TraceField::Src)?;
                let to = self.name_in(fields, TraceField::Dest)?;
                let body = fields.get(TraceField::Body).unwrap_or(object);
                let message = self.read_message(Link { from, to }, body, is_sent)?;
                if is_sent { TraceEvent::Send(message) } else { TraceEvent::Receive(message) }
            }
            EventMeaning::Start => {
                let wiped = fields.get(TraceField::Wiped).and_then(Json::flag) == Some(true);
                let server = self.name_in(fields, TraceField::Node)?;
                let next_apply = object.member("next_apply").and_then(Json::number);
                TraceEvent::Start { server, wiped, next_apply }
            }
            EventMeaning::Crash => {
                TraceEvent::Crash { server: self.name_in(fields, TraceField::Node)? }
            }
            EventMeaning::Members => {
                fields.require("this line", &[TraceField::Members])?;
                let voters = fields.get(TraceField::Members).map(Json::items).unwrap_or_default();
                let voters =
                    voters.iter().map(|voter| self.intern_name(voter)).collect::<Result<_, _>>()?;
                TraceEvent::Members { server: self.name_in(fields, TraceField::Node)?, voters }
            }
            EventMeaning::Apply => self.read_apply(object, fields)?,
        };
        self.events.push(event);
        Ok(())
    }

    fn read_apply(&mut self, object: &Json<'_>, fields: &Fields<'_>) -> Result<TraceEvent, String> {
        fields.require("this line", &[TraceField::Index])?;
        let is_set = |key| object.member(key) == Some(&Json::Bool(true));
        let content = if is_set("snapshot") {
            Applied::Snapshot { covers: object.member("covers").and_then(Json::number) }
        } else {
            let command = fields.get_nullable(TraceField::Command);
            Applied::Command(command.map(|command| self.applied_command(command)))
        };
        Ok(TraceEvent::Apply {
            server: self.name_in(fields, TraceField::Node)?,
            index: fields.number(TraceField::Index)?.unwrap_or_default(),
            content,
            has_crashed: is_set("crashed"),
        })
    }

    /// Handles an unknown value of the key `raft`. Ordinary log output may use that key too, so the line is ignored
    /// unless it names a server.
    fn handle_unknown_event(&mut self, word: &str, fields: &Fields<'_>) -> Result<(), String> {
        let word = sanitize_name(word);
        let advice = format!(
            "unknown event {word}; name it with --field raft:{word}=send (or recv, start, crash, apply, members), or \
             skip it with --field raft:{word}=ignore"
        );
        if has_src_and_dest(fields) {
            return Err(advice);
        }
        if fields.get(TraceField::Node).is_some() {
            self.skipped_lines += 1;
            self.report_unclear(advice);
        }
        Ok(())
    }

    fn name_in(&mut self, fields: &Fields<'_>, field: TraceField) -> Result<NameId, String> {
        match fields.get(field) {
            Some(name) => self.intern_name(name),
            None => Err(fields.advice("this line", &[field])),
        }
    }

    /// Returns advice for an object that resembles a trace line but lacks the key `raft`.
    pub(super) fn near_miss_advice(
        &self,
        object: &Json<'_>,
        fields: &Fields<'_>,
    ) -> Option<String> {
        if !has_src_and_dest(fields) && !fields.has(TraceField::Node) {
            return None;
        }
        let is_event = |value: &Json<'_>| {
            value.as_str().is_some_and(|word| self.field_names.event(word).is_some())
        };
        if let Some((key, _)) = object.members().iter().find(|(_, value)| is_event(value)) {
            return Some(format!("if the key is {0}, add --field {0}=raft", sanitize_name(key)));
        }
        if !has_src_and_dest(fields) {
            return None;
        }
        let advice = "its lines do not say whether a message is sent or received. For a Maelstrom node, use `granary-tui drive \
                      -- ./node`; any other program must write each message as a `send` and as a `recv` line";
        Some(advice.to_owned())
    }
}
