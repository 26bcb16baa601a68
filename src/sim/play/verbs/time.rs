//! Verbs that advance time and control timers.

use super::arguments::{
    Argument, CONDITION, COUNT_OR_ONE, NODES, action_form, count_unless_one, spaced, syntax,
};
use super::{Form, Syntax, Verb, verb};
use crate::sim::cluster::action::{Action, NodeAction};
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{COUNT_MAX, Instruction, UNTIL_TICKS};

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("tick", &["tick [N]", "tick NODES [N]"],
        "Advances time by N ticks, or only the clocks of some servers.",
        "tick 20", Form::Action(Syntax { read: read_tick, write: write_tick })),
    verb("step", &["step [N]"],
        "Goes on to right after the next event of the run.",
        "step 3", action_form!(|steps: COUNT_OR_ONE| Action::Step(steps))),
    verb("flush", &["flush"],
        "Delivers all messages, replies too, while no clock moves.",
        "elect s1; flush", action_form!(| | Action::Flush)),
    verb("settle", &["settle"],
        "Flushes; then twice: a heartbeat from every leader, and flushes.",
        "elect s1; settle", action_form!(| | Action::Settle)),
    verb("until", &["until CONDITION [max N]"],
        "Ticks until the condition holds; fails after N ticks, 1000 unless said.",
        "until leader max 100",
        Form::Script(syntax!(|condition: CONDITION, max: TICK_LIMIT| Instruction::Until { condition, max }))),
    verb("elect", &["elect NODES"],
        "Makes the election timer run out now.",
        "elect s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Elect))),
    verb("timeout", &["timeout NODES N", "timeout NODES random"],
        "Makes the election timer run out after N ticks, now and later, or leaves it to chance again.",
        "timeout s3 5",
        action_form!(|nodes: NODES, ticks: TICKS_OR_RANDOM| Action::Node(nodes, NodeAction::Timeout(ticks)))),
    verb("heartbeat", &["heartbeat NODES"],
        "Makes a leader send its heartbeats now.",
        "elect s1; flush; heartbeat s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Heartbeat))),
];

/// `[max N]`, the tick limit of `until`.
const TICK_LIMIT: Argument<u64> = Argument {
    read: |cursor| {
        if cursor.take_word("max") { cursor.need_number(0..=COUNT_MAX) } else { Ok(UNTIL_TICKS) }
    },
    write: |max| if *max == UNTIL_TICKS { String::new() } else { spaced(format!("max {max}")) },
};

const TICKS_OR_RANDOM: Argument<Option<u64>> = Argument {
    read: |cursor| {
        if cursor.take_word("random") { Ok(None) } else { cursor.need_count().map(Some) }
    },
    write: |ticks| ticks.map_or_else(|| spaced("random"), spaced),
};

fn read_tick(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    if let Some(ticks) = cursor.take_number(1..=COUNT_MAX)? {
        return Ok(Instruction::act(Action::Tick(ticks)));
    }
    let nodes = cursor.take_nodes()?;
    let ticks = cursor.take_count_or_one()?;
    Ok(Instruction::act(match nodes {
        Some(nodes) => Action::Node(nodes, NodeAction::Tick(ticks)),
        None => Action::Tick(ticks),
    }))
}

fn write_tick(instruction: &Instruction) -> Option<String> {
    match instruction.action()? {
        Action::Tick(ticks) => Some(count_unless_one(*ticks)),
        Action::Node(nodes, NodeAction::Tick(ticks)) => {
            Some((NODES.write)(nodes) + &count_unless_one(*ticks))
        }
        _ => None,
    }
}
