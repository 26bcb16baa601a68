//! Verbs that switch Raft's rules off and on, and verbs that make a statement depend on whether a rule is off.
//!
//! The rules are listed and described in [`crate::raft::node::RULES`].

use super::arguments::{Argument, action_form, spaced, syntax};
use super::{Form, Syntax, Verb, instruction_text, verb, verb_named};
use crate::raft::node::RuleName;
use crate::sim::cluster::action::Action;
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::Vocabulary;
use crate::sim::play::parse::header::HeaderDraft;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{Half, Instruction};
use crate::sim::play::token::Symbol;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("break", &["break RULE"],
        "Switches one of Raft's rules off, on every server.",
        "break one-vote-per-term",
        Form::HeaderOrAction(read_break_in_header, syntax!(
            |rule: RULE| Instruction::Act { action: Action::SetRule(rule, false), name: None }))),
    verb("mend", &["mend RULE"],
        "Switches a rule on again.",
        "break majority; tick; mend majority",
        action_form!(|rule: RULE| Action::SetRule(rule, true))),
    verb("broken", &["broken: expect CONDITION", "broken: note \"TEXT\""],
        "Expects or tells this only while a rule is off.",
        "broken: note \"A rule is off.\"",
        Form::Script(syntax!(|instruction: EXPECT_OR_NOTE| Instruction::Only(Half::Broken, instruction)))),
    verb("whole", &["whole: expect CONDITION", "whole: note \"TEXT\""],
        "Expects or tells this only while all rules are on.",
        "whole: expect safe",
        Form::Script(syntax!(|instruction: EXPECT_OR_NOTE| Instruction::Only(Half::Whole, instruction)))),
];

fn read_break_in_header(
    cursor: &mut Cursor<'_>,
    draft: &mut HeaderDraft,
) -> Result<(), ParseError> {
    let rule = (RULE.read)(cursor)?;
    let is_on = false;
    draft.setup.rules = draft.setup.rules.with(rule, is_on);
    Ok(())
}

const RULE: Argument<RuleName> = Argument {
    read: |cursor| cursor.need_word_of(Vocabulary::RULE, RuleName::named),
    write: |rule| spaced(rule),
};

/// The statement after `broken:` or `whole:`. Only `expect` and `note` are allowed, because a play must perform the
/// same actions with the rule off and on.
const EXPECT_OR_NOTE: Argument<Box<Instruction>> = Argument {
    read: |cursor| {
        cursor.need_symbol(Symbol::Colon)?;
        let keyword = cursor.need_choice(&[("expect", "expect"), ("note", "note")])?;
        let result = verb_named(keyword).and_then(|verb| verb.read(cursor));
        result.expect("`expect` and `note` each start a statement").map(Box::new)
    },
    write: |instruction| format!(": {}", instruction_text(instruction)),
};
