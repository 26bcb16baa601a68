//! The syntax of `latency`. Its last word is always the ticks, although a number can also be a group such as `12`.
//!
//! It also accepts what the window prints: `latency s3 +5`, and `latency s4 s5 +3` for all links of both servers.

use super::arguments::{Syntax, spaced};
use super::faults::need_group;
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::LATENCY_MAX;
use crate::sim::cluster::action::{Action, Links, NetworkAction};
use crate::sim::play::names::{is_number, node_word};
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse_error::{ParseError, printable_word};
use crate::sim::play::print::link_text;
use crate::sim::play::statement::Instruction;
use crate::sim::play::token::Symbol;

pub(super) const SYNTAX: Syntax = Syntax { read, write };

/// The latency in examples and offers. Even on all links, it leaves time for an election with the default timeouts.
pub(crate) const EXAMPLE_TICKS: u64 = 3;

fn read(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let (links, ticks) =
        if cursor.take_word("off") { (Links::ALL, 0) } else { need_links_and_ticks(cursor)? };
    Ok(Instruction::act(Action::Network(NetworkAction::Latency(links, ticks))))
}

fn need_links_and_ticks(cursor: &mut Cursor<'_>) -> Result<(Links, u64), ParseError> {
    check_last_word(cursor)?;
    if let Some(link) = cursor.take_link()? {
        let links = Links::OneWay(link);
        let ticks = need_ticks(cursor, &links)?;
        return Ok((links, ticks));
    }
    let position = cursor.position();
    let groups = need_groups(cursor)?;
    let first_group: Vec<NodeId> = groups[0].iter().collect();
    let links = match (groups.len(), &first_group[..]) {
        (1, [node]) => Links::Of(*node),
        (1, _) if cursor.is_symbol(0, Symbol::Plus) => {
            let others = NodeSet::first(cursor.scope().nodes).difference(groups[0]);
            let singles = first_group.iter().map(|node| NodeSet::from_iter([*node]));
            Links::Between(singles.chain([others]).filter(|group| !group.is_empty()).collect())
        }
        (1, [node, others @ ..]) => {
            // The rest of the message needs the ticks, and completion needs the attempt to read them.
            let ticks = cursor.take_number(0..=LATENCY_MAX)?.unwrap_or(EXAMPLE_TICKS);
            let others = others.iter().copied().collect::<NodeSet>().listed();
            let message = format!(
                "expected one server, or `|` between groups: `latency {node} {ticks}` slows all links of {node}, and `latency {node} | {others} {ticks}` those between the groups"
            );
            return Err(ParseError::custom(position, message));
        }
        _ => Links::Between(groups.into()),
    };
    let ticks = need_ticks(cursor, &links)?;
    Ok((links, ticks))
}

/// Refuses a statement that lacks servers before its ticks, or has something else in their place. A server there means
/// that the statement is not complete, which is reported at its end.
fn check_last_word(cursor: &Cursor<'_>) -> Result<(), ParseError> {
    let Some((offset, last)) = (0..).map_while(|ahead| cursor.peek(ahead)).enumerate().last()
    else {
        return Ok(());
    };
    let has_links = offset > 0 && !cursor.is_symbol(0, Symbol::Plus);
    let message = match last.as_word().map(printable_word) {
        Some(word) if !has_links && is_number(&word) => format!(
            "expected the links before the ticks, as in `latency s1 {EXAMPLE_TICKS}`; `set delay` slows all links"
        ),
        Some(word) if is_number(&word) && cursor.is_symbol(offset - 1, Symbol::Bar) => {
            format!("expected a group and then the ticks, as in `latency s1 | s2 {EXAMPLE_TICKS}`")
        }
        Some(word)
            if offset > 0 && !is_number(&word) && node_word(&word.to_lowercase()).is_none() =>
        {
            format!("expected the ticks as the last word, found `{word}`; 0 ends the latency")
        }
        _ => return Ok(()),
    };
    Err(ParseError::custom(last.place, message))
}

fn need_groups(cursor: &mut Cursor<'_>) -> Result<Vec<NodeSet>, ParseError> {
    let mut grouped = NodeSet::EMPTY;
    let mut groups = Vec::new();
    while groups.is_empty() || cursor.take_symbol(Symbol::Bar) {
        let is_before_ticks = |cursor: &Cursor<'_>| cursor.peek(1).is_some();
        groups.push(need_group(cursor, &mut grouped, is_before_ticks)?.into_iter().collect());
    }
    Ok(groups)
}

fn need_ticks(cursor: &mut Cursor<'_>, links: &Links) -> Result<u64, ParseError> {
    if cursor.is_symbol(0, Symbol::Plus) {
        cursor.advance();
    }
    match cursor.take_number(0..=LATENCY_MAX)? {
        Some(ticks) => Ok(ticks),
        None if cursor.is_at_end() => {
            let example = format!("latency {} {EXAMPLE_TICKS}", links_text(links));
            let message =
                format!("the statement is not complete: expected the ticks, as in `{example}`");
            Err(ParseError::custom(cursor.position(), message))
        }
        None => Err(cursor.unexpected()),
    }
}

fn write(instruction: &Instruction) -> Option<String> {
    let Action::Network(NetworkAction::Latency(links, ticks)) = instruction.action()? else {
        return None;
    };
    let is_off = *links == Links::ALL && *ticks == 0;
    Some(if is_off { spaced("off") } else { spaced(links_text(links)) + &spaced(ticks) })
}

fn links_text(links: &Links) -> String {
    match links {
        Links::Of(node) => node.to_string(),
        Links::OneWay(link) => link_text(*link),
        Links::Between(groups) => {
            groups.iter().map(|group| group.listed()).collect::<Vec<_>>().join(" | ")
        }
    }
}
