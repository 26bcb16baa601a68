//! Verbs for messages in flight and for those sent later.

use super::arguments::{
    Argument, COUNT, FILTER, OPTIONAL_FILTER, REQUEST, action_form, spaced, syntax,
};
use super::{Form, Syntax, Verb, verb};
use crate::sim::cluster::action::{Action, MessageAction, MessageChoice, NetworkAction, Pick};
use crate::sim::play::names::message_word;
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::Expected;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::traffic_text;
use crate::sim::play::statement::Instruction;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("deliver", &["deliver MESSAGE [all|last]"],
        "Delivers a message now, whatever its due tick.",
        "elect s1; deliver s1->s2 vote",
        action_form!(|message: MESSAGE, pick: ALL_OR_LAST| Action::Message(message, pick, MessageAction::Deliver))),
    verb("drop", &["drop MESSAGE [all|last]", "drop answer [REQUEST]"],
        "Drops a message, or the answer to a request, by default the newest.",
        "elect s1; settle; submit x=5; drop s1->s2; drop answer; settle",
        Form::Action(Syntax { read: read_drop, write: write_drop })),
    verb("dup", &["dup MESSAGE [last]"],
        "Puts a second copy of a message in flight.",
        "elect s1; dup s1->s2",
        action_form!(|message: MESSAGE, pick: LAST| Action::Message(message, pick, MessageAction::Duplicate))),
    verb("delay", &["delay MESSAGE N [all|last]"],
        "Makes a message arrive N ticks later.",
        "elect s1; delay s1->s2 10",
        action_form!(|message: MESSAGE, ticks: COUNT, pick: ALL_OR_LAST|
            Action::Message(message, pick, MessageAction::Delay(ticks)))),
    verb("hold", &["hold LINK [KIND]"],
        "Holds the messages on a link until they are released.",
        "hold s1->* append",
        action_form!(|filter: FILTER| Action::Network(NetworkAction::Hold(filter)))),
    verb("release", &["release [LINK [KIND]]"],
        "Ends that hold, or every hold.",
        "hold s1->s2; release s1->s2",
        action_form!(|filter: OPTIONAL_FILTER| Action::Network(NetworkAction::Release(filter)))),
    verb("lose", &["lose LINK [KIND]"],
        "Drops all messages that are sent on a link from now on.",
        "lose *->s3",
        action_form!(|filter: FILTER| Action::Network(NetworkAction::Lose(filter)))),
    verb("keep", &["keep [LINK [KIND]]"],
        "Ends that loss, or every loss.",
        "lose *->s3; keep",
        action_form!(|filter: OPTIONAL_FILTER| Action::Network(NetworkAction::Keep(filter)))),
];

fn read_drop(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    Ok(Instruction::act(if cursor.take_word("answer") {
        Action::DropAnswer((REQUEST.read)(cursor)?)
    } else {
        Action::Message((MESSAGE.read)(cursor)?, (ALL_OR_LAST.read)(cursor)?, MessageAction::Drop)
    }))
}

fn write_drop(instruction: &Instruction) -> Option<String> {
    match instruction.action()? {
        Action::DropAnswer(choice) => Some(format!(" answer{}", (REQUEST.write)(choice))),
        Action::Message(message, pick, MessageAction::Drop) => {
            Some((MESSAGE.write)(message) + &(ALL_OR_LAST.write)(pick))
        }
        _ => None,
    }
}

/// `LINK [KIND]` or `mN`.
const MESSAGE: Argument<MessageChoice> = Argument {
    read: |cursor| {
        cursor.add_expected(Expected::Described("a message's number such as `m17`"));
        if let Some(number) = cursor.peek_word().and_then(message_word) {
            cursor.advance();
            return Ok(MessageChoice::Number(number));
        }
        cursor.need_filter().map(MessageChoice::On)
    },
    write: |choice| match choice {
        MessageChoice::On(filter) => spaced(traffic_text(*filter)),
        MessageChoice::Number(number) => spaced(number),
    },
};

/// `[all|last]`; by default, the first matching message.
const ALL_OR_LAST: Argument<Pick> = Argument {
    read: |cursor| {
        let picks = [("all", Pick::All), ("last", Pick::Last)];
        Ok(cursor.take_choice(&picks).unwrap_or_default())
    },
    write: |pick| match pick {
        Pick::First => String::new(),
        Pick::Last => spaced("last"),
        Pick::All => spaced("all"),
    },
};

const LAST: Argument<Pick> = Argument {
    read: |cursor| Ok(cursor.take_choice(&[("last", Pick::Last)]).unwrap_or_default()),
    write: ALL_OR_LAST.write,
};
