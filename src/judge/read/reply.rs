//! Reads a reply: whether it reports success (a *yes*), its term, and any numbers that may describe its sender's log.

use super::TraceReader;
use super::fields::{Fields, MeaningSource};
use super::json::{Json, JsonExt};
use super::libraries::{self, OpenraftReply};
use super::message::{Link, MessageType};
use super::reading::Part;
use super::spellings::TraceField::{
    self, Commit, LastIndex, Match, PrevIndex, Reject, Success, Term,
};
use super::spellings::{TypeMeaning, normalize};
use super::words::{self, NO, YES};
use crate::judge::record::{Body, HintRange, ReplyBody, RequestKind};
use crate::raft::text::short;

/// The texts that mean yes, in any case and with any punctuation. `OK` is left out: it may mean no more than that the
/// call has arrived.
const YES_TEXTS: [&str; 3] = ["success", "granted", "votegranted"];

/// A longer text is not read as a yes or a no.
const ANSWER_BYTES_MAX: usize = 40;

/// How the traced program distinguishes a granted vote from a refused one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteStyle {
    /// Every reply has a field for success.
    SuccessField,
    /// A server that refuses its vote sends no reply.
    Silence,
}

impl TraceReader {
    pub(super) fn read_reply(
        &mut self,
        link: Link,
        message_type: MessageType,
        fields: &mut Fields<'_>,
        is_sent: bool,
    ) -> Result<Body, String> {
        let kind = match message_type.meaning {
            Some(TypeMeaning::Raft(kind)) => Some(kind),
            _ => None,
        };
        self.reading.used = 0;
        self.field_names.fill_in(fields, Term, words::REPLY_TERM);
        let mut term = fields.number(Term)?;
        // If a reply repeats its request's fields, the reply's own term is in the same object as the success field.
        if self.has_seen_null_success
            && let Some(answer) = fields.known(Success).and_then(|it| fields.parent_of(it.raw))
        {
            term = answer.value().member("term").and_then(Json::number).or(term);
        }
        let openraft = libraries::openraft_reply(fields);
        let success = match openraft {
            Some(answer) => {
                self.reading.record_quirk(Success, answer.meaning());
                Some(Ok(answer != OpenraftReply::HigherVote))
            }
            None => self.read_success(message_type, fields),
        };
        if !is_sent && term.is_none() && success.is_none() {
            return Ok(Body::Other);
        }
        // Only some requests need a success flag in their reply. The request is unknown here, so a missing flag is
        // stored as an error instead of failing now.
        let success = match success {
            Some(success) => success,
            None if is_sent => Err(fields.advice("this reply", &[Success])),
            None => Err(String::new()),
        };
        if success == Ok(true) {
            self.report_unexpected_flags(fields, "replies that say yes", None);
            self.record_openraft_vote(link, term, fields);
            // Read a bare `index` as the match index only if the type is known. Otherwise it may be a conflict hint,
            // which is 0 on success.
            if kind == Some(RequestKind::Append) && !fields.has(Match) {
                fields.unassign(&[LastIndex, PrevIndex]);
                self.field_names.fill_in(fields, Match, words::BARE_INDEX);
            }
        }
        let mut match_index = fields.get(Match).and_then(Json::number);
        match openraft {
            Some(OpenraftReply::PartialSuccess(index)) => match_index = Some(index),
            // The sender has heard of a rival in the same term. Drop the term, so that this is not read as a log
            // mismatch.
            Some(OpenraftReply::HigherVote) if self.leads_in_openraft(link.to, term) => {
                term = None;
            }
            _ => {}
        }
        if success == Ok(false) && libraries::requests_snapshot(fields) {
            if !fields.has(TraceField::ReplyTo) {
                return Ok(Body::Ignored);
            }
            // Drop the term, so that the rejection is not read as a log mismatch.
            term = None;
        }
        self.reading.record_fields(Part::Reply, fields, &[Term, Success, Reject, Match]);
        let is_synchronous = message_type.is_synchronous && !fields.has(TraceField::ReplyTo);
        Ok(Body::Reply(ReplyBody {
            kind,
            term,
            success,
            match_index,
            hints: hints(fields),
            is_synchronous,
            choices: self.reading.used,
        }))
    }

    /// Whether a reply says yes; `None` if nothing in it shows that, and an error if its answer cannot be read.
    fn read_success(
        &mut self,
        message_type: MessageType,
        fields: &mut Fields<'_>,
    ) -> Option<Result<bool, String>> {
        if !fields.has(Success)
            && !fields.has(Reject)
            && let Some(flag) = self.field_names.success_flag(fields)
        {
            fields.assign(Success, flag, MeaningSource::Words);
        }
        // Prefer the success field. The reject field wins if it was guessed or given by `--field`, and the success
        // field was not.
        let is_custom = |field| {
            fields.known(field).is_some_and(|known| known.source != MeaningSource::Spelling)
        };
        let by_priority = if is_custom(Reject) && !is_custom(Success) {
            [Reject, Success]
        } else {
            [Success, Reject]
        };
        let Some((field, value)) =
            by_priority.into_iter().find_map(|field| Some((field, fields.get(field)?)))
        else {
            return self.success_without_flag(message_type, fields);
        };
        if message_type.is_plain_vote_reply
            && self.settle_vote_style(VoteStyle::SuccessField) != VoteStyle::SuccessField
        {
            let why = "this reply has a field for success, and earlier ones have none; write every field, even when \
                       it is 0 or false";
            return Some(Err(why.to_owned()));
        }
        if let Some(flag) = value.flag() {
            let success = if field == Success { flag } else { !flag };
            return Some(Ok(success));
        }
        if field == Success
            && let Some(success) = value.as_str().and_then(text_as_answer)
        {
            self.reading.record_answer(fields, fields.known(field)?.raw, success);
            return Some(Ok(success));
        }
        Some(Err(format!(
            "expected true or false as {}, found {}; name the value that means yes with --field NAME:VALUE=success",
            field.word(),
            short(value.plain_text().as_bytes())
        )))
    }

    /// Records `style` if this is the first reply to a vote request. Returns the recorded style.
    fn settle_vote_style(&mut self, style: VoteStyle) -> VoteStyle {
        *self.vote_style.get_or_insert(style)
    }

    fn success_without_flag(
        &mut self,
        message_type: MessageType,
        fields: &Fields<'_>,
    ) -> Option<Result<bool, String>> {
        // A flag that is `null` does not count as missing: it may be how this program says no.
        let has_only_term = fields.has(Term)
            && fields.unknown.is_empty()
            && !fields.has(Success)
            && !fields.has(Reject);
        if message_type.is_plain_vote_reply
            && has_only_term
            && self.settle_vote_style(VoteStyle::Silence) == VoteStyle::Silence
        {
            self.reading
                .record_quirk(Success, "a reply to a vote request with only a term is a yes");
            return Some(Ok(true));
        }
        // A flag with an unknown name may be the real answer.
        if fields.unknown.iter().any(|unknown| matches!(unknown.value(), Json::Bool(_))) {
            return None;
        }
        let mut answers = fields
            .unknown
            .iter()
            .filter_map(|unknown| Some((*unknown, text_as_answer(unknown.value().as_str()?)?)));
        let (raw, success) = answers.next()?;
        if answers.next().is_some() {
            return None;
        }
        self.reading.record_answer(fields, raw, success);
        Some(Ok(success))
    }
}

/// Whether a text such as `Success` or `LogConflict` means yes; `None` if it could mean either.
fn text_as_answer(text: &str) -> Option<bool> {
    if text.len() > ANSWER_BYTES_MAX {
        return None;
    }
    if YES_TEXTS.contains(&&*normalize(text)) {
        return Some(true);
    }
    // `NoConflict`, `NoError` and `AlreadyThere` may be a yes.
    let is_doubtful = |word: &String| {
        ["no", "not", "non", "already"].contains(&&**word) || word.starts_with("un")
    };
    let words = words::words_of(text);
    let is_negative = words & NO != 0 && words & YES == 0;
    let is_no = is_negative && !words::split(text).iter().any(is_doubtful);
    if is_no { Some(false) } else { None }
}

/// The range of the positive numbers in a reply's index fields and unknown fields.
fn hints(fields: &Fields<'_>) -> Option<HintRange> {
    let positions =
        [Match, LastIndex, PrevIndex, Commit].into_iter().filter_map(|field| fields.get(field));
    let others = fields.unknown.iter().map(|unknown| unknown.value()).chain(positions);
    let mut numbers = others.filter_map(Json::number).filter(|number| *number > 0);
    let first = numbers.next()?;
    let mut range = HintRange { min: first, max: first };
    for number in numbers {
        range.min = range.min.min(number);
        range.max = range.max.max(number);
    }
    Some(range)
}
