//! Verbs that inject faults and repair them.

use super::arguments::{
    Argument, BEHAVIOUR, COUNT, NODES, action_form, count_unless_one, spaced, syntax,
};
use super::{Form, Syntax, Verb, latency, verb};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::sim::cluster::action::{Action, Cut, Damage, Heal, NetworkAction, NodeAction, Tear};
use crate::sim::cluster::event::ArmedCrash;
use crate::sim::play::names::is_number;
use crate::sim::play::parse::cursor::Cursor;
use crate::sim::play::parse::expected::{Expected, Vocabulary};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::print::node_list_text;
use crate::sim::play::statement::{COMPARED_MAX, COUNT_MAX, Instruction};
use crate::sim::play::token::Symbol;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("cut", &["cut s1 s2", "cut s1->s2"],
        "Cuts a link, both ways or one way; messages in flight there are lost.",
        "cut s1 s2; cut s1->s3", action_form!(|cut: CUT| Action::Network(NetworkAction::Cut(cut)))),
    verb("isolate", &["isolate NODES"],
        "Cuts off servers from all others.",
        "isolate s1", action_form!(|nodes: NODES| Action::Isolate(nodes))),
    verb("partition", &["partition s1 s2 | s3 s4 s5"],
        "Resets all links: cut between the groups, connected within each.",
        "partition s1 s2 | s3 s4 s5", action_form!(|groups: GROUPS| Action::Network(NetworkAction::Partition(groups)))),
    verb("split", &["split 12|345"],
        "Splits the network, written as the window shows it: one digit per server. The same as `partition`.",
        "split 12|345", action_form!(|groups: GROUPS| Action::Network(NetworkAction::Partition(groups)))),
    verb("heal", &["heal", "heal s1", "heal s1 s2", "heal s1->s2"],
        "Heals a link, the links of a server, or all links.",
        "isolate s1; heal", action_form!(|heal: HEAL| Action::Network(NetworkAction::Heal(heal)))),
    verb("latency", &["latency s3 N", "latency s1->s2 N", "latency s1 s2 | s3 s4 s5 N", "latency off"],
        "Adds N ticks to new messages on the links of a server, on one link, or between groups; 0 ends that.",
        "latency s3 5; latency s1 s2 | s3 s4 s5 3", Form::Action(latency::SYNTAX)),
    verb("crash", &["crash NODES", "crash NODES at sync", "crash NODES at send [N]"],
        "Crashes a server, now or at its next save or message; its disk keeps what was synced.",
        "crash s1; crash s2 at sync", Form::Action(Syntax { read: read_crash, write: write_crash })),
    verb("fail", &["fail NODES"],
        "Makes a disk refuse its next save. Its server stops: it must not promise what it cannot save.",
        "fail s1; elect s1",
        action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::CrashAt(ArmedCrash::WriteFails)))),
    verb("tear", &["tear NODES [BYTES]", "tear NODES zero N [N ..]"],
        "Crashes a server in the middle of a write: part of what was not synced is on its disk.",
        "set sync 5; elect s1; tear s1 10",
        action_form!(|nodes: NODES, tear: TEAR| Action::Node(nodes, NodeAction::Tear(tear)))),
    verb("rot", &["rot NODES INDEX [zero]"],
        "Damages an entry on a disk.",
        "elect s1; settle; rot s2 1",
        action_form!(|nodes: NODES, index: INDEX, damage: DAMAGE| Action::Node(nodes, NodeAction::Rot(index, damage)))),
    verb("restart", &["restart NODES"],
        "Restarts a server from its disk.",
        "crash s1; restart s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Restart))),
    verb("wipe", &["wipe NODES"],
        "Crashes a server that loses its disk as well.",
        "wipe s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Wipe))),
    verb("pause", &["pause NODES"],
        "Pauses a server: it keeps its memory.",
        "pause s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Pause))),
    verb("resume", &["resume NODES"],
        "Resumes a paused server.",
        "pause s1; resume s1", action_form!(|nodes: NODES| Action::Node(nodes, NodeAction::Resume))),
    verb("clock", &["clock NODES RATE"],
        "Makes a clock run RATE times as fast: 0, or 0.1 to 10.",
        "clock s1 2.5", action_form!(|nodes: NODES, rate: RATE| Action::Node(nodes, NodeAction::Clock(rate)))),
    verb("behave", &["behave NODES N"],
        "Gives servers another `behaviour`, as when they are upgraded one by one.",
        "behave s1 1",
        action_form!(|nodes: NODES, behaviour: BEHAVIOUR| Action::Node(nodes, NodeAction::Behave(behaviour)))),
    verb("flow", &["flow NODES BATCH INFLIGHT"],
        "Gives servers their own values of the settings `batch` and `inflight`.",
        "flow s1 4096 16",
        action_form!(|nodes: NODES, batch: COUNT, inflight: COUNT|
            Action::Node(nodes, NodeAction::Flow(batch, inflight)))),
    verb("sync", &["sync NODES off", "sync NODES on", "sync NODES now"],
        "Stops a disk from syncing, or syncs all that waits; `now` without waiting for a slow disk.",
        "sync s1 off; elect s1; sync s1 on; set sync 9; submit s1 set x 1; sync s1 now",
        Form::Action(Syntax { read: read_sync, write: write_sync })),
];

/// `s1 s2`, or one way `s1->s2`.
const CUT: Argument<Cut> = Argument {
    read: |cursor| {
        let from = cursor.need_node()?;
        let is_one_way = cursor.take_symbol(Symbol::Arrow);
        let to = need_other_end(cursor, from)?;
        Ok(if is_one_way { Cut::OneWay(from, to) } else { Cut::Between(from, to) })
    },
    write: |cut| match cut {
        Cut::Between(node, peer) => spaced(format!("{node} {peer}")),
        Cut::OneWay(from, to) => spaced(format!("{from}->{to}")),
    },
};

/// What to heal: one link (written as for [`CUT`]), all links of one node, or, with no argument, every link.
const HEAL: Argument<Heal> = Argument {
    read: |cursor| {
        let Some(from) = cursor.take_node()? else {
            return Ok(Heal::Everything);
        };
        if cursor.take_symbol(Symbol::Arrow) {
            return Ok(Heal::OneWay(from, need_other_end(cursor, from)?));
        }
        if cursor.peek_word().is_none() {
            cursor.add_expected(Expected::AnyOf(Vocabulary::NODE));
            return Ok(Heal::Node(from));
        }
        Ok(Heal::Between(from, need_other_end(cursor, from)?))
    },
    write: |heal| match heal {
        Heal::Everything => String::new(),
        Heal::Between(node, peer) => spaced(format!("{node} {peer}")),
        Heal::OneWay(from, to) => spaced(format!("{from}->{to}")),
        Heal::Node(node) => spaced(node),
    },
};

fn need_other_end(cursor: &mut Cursor<'_>, from: NodeId) -> Result<NodeId, ParseError> {
    let position = cursor.position();
    let to = cursor.need_node()?;
    if to == from {
        let message = "a link needs two different servers";
        return Err(ParseError::custom(position, message));
    }
    Ok(to)
}

/// `s1 s2 | s3` or `12|3`, each node once.
const GROUPS: Argument<Vec<Vec<NodeId>>> = Argument {
    read: |cursor| {
        let mut grouped = NodeSet::EMPTY;
        let mut groups = vec![need_group(cursor, &mut grouped, |_| true)?];
        while cursor.take_symbol(Symbol::Bar) {
            groups.push(need_group(cursor, &mut grouped, |_| true)?);
        }
        Ok(groups)
    },
    write: |groups| {
        let groups: Vec<String> = groups.iter().map(|group| node_list_text(group)).collect();
        spaced(groups.join(" | "))
    },
};

/// Parses one group, and adds its nodes to `grouped`, which holds those of the earlier groups. A number is read as
/// servers only where `allows_digits` holds.
pub(super) fn need_group(
    cursor: &mut Cursor<'_>,
    grouped: &mut NodeSet,
    allows_digits: fn(&Cursor<'_>) -> bool,
) -> Result<Vec<NodeId>, ParseError> {
    let mut group = Vec::new();
    loop {
        let position = cursor.position();
        let nodes = match cursor.take_node()? {
            Some(node) => vec![node],
            None if allows_digits(cursor) => take_digits(cursor)?,
            None => Vec::new(),
        };
        if nodes.is_empty() {
            break;
        }
        for node in nodes {
            if grouped.contains(node) {
                let message = format!("`{node}` is already in a group");
                return Err(ParseError::custom(position, message));
            }
            grouped.insert(node);
            group.push(node);
        }
    }
    if group.is_empty() {
        return Err(cursor.unexpected());
    }
    group.sort_unstable();
    Ok(group)
}

/// Takes `345` as s3, s4 and s5; empty if the next word is not digits.
fn take_digits(cursor: &mut Cursor<'_>) -> Result<Vec<NodeId>, ParseError> {
    let Some(digits) = cursor.peek_word().filter(|word| is_number(word)) else {
        return Ok(Vec::new());
    };
    let position = cursor.position();
    let cluster_size = cursor.scope().nodes;
    // Each server must fit in one digit.
    if cluster_size > 9 {
        let message = "with more than nine servers, write their names: s1 s2 | s3";
        return Err(ParseError::custom(position, message));
    }
    let nodes: Vec<_> = digits.bytes().map(|digit| NodeId(u64::from(digit - b'0'))).collect();
    if let Some(node) = nodes.iter().find(|node| !(1..=cluster_size).contains(&node.0)) {
        return Err(ParseError::custom(position, format!("there is no {node}")));
    }
    let distinct_nodes: NodeSet = nodes.iter().copied().collect();
    if cluster_size > 1 && distinct_nodes.len() as u64 == cluster_size {
        let message = "a split needs at least two groups, such as 12|345";
        return Err(ParseError::custom(position, message));
    }
    cursor.advance();
    Ok(nodes)
}

fn read_crash(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let nodes = cursor.need_nodes()?;
    let action = if !cursor.take_word("at") {
        NodeAction::Crash
    } else if cursor.take_word("sync") {
        NodeAction::CrashAt(ArmedCrash::AtSync)
    } else if cursor.take_word("send") {
        NodeAction::CrashAt(ArmedCrash::AtSend(cursor.take_count_or_one()?))
    } else {
        return Err(cursor.unexpected());
    };
    Ok(Instruction::act(Action::Node(nodes, action)))
}

fn write_crash(instruction: &Instruction) -> Option<String> {
    let Action::Node(nodes, action) = instruction.action()? else { return None };
    let timing = match action {
        NodeAction::Crash => String::new(),
        NodeAction::CrashAt(ArmedCrash::AtSync) => " at sync".to_owned(),
        NodeAction::CrashAt(ArmedCrash::AtSend(count)) => {
            format!(" at send{}", count_unless_one(*count))
        }
        _ => return None,
    };
    Some((NODES.write)(nodes) + &timing)
}

/// The unsynced data that survives: half of it, this many bytes, or all but some sectors.
const TEAR: Argument<Tear> = Argument {
    read: |cursor| {
        if cursor.take_word("zero") {
            need_sectors(cursor).map(Tear::Zero)
        } else {
            Ok(cursor.take_number(1..=COUNT_MAX)?.map_or(Tear::Half, Tear::Bytes))
        }
    },
    write: |tear| match tear {
        Tear::Half => String::new(),
        Tear::Bytes(bytes) => spaced(bytes),
        Tear::Zero(sectors) => {
            let sectors: Vec<_> = sectors.iter().map(u64::to_string).collect();
            spaced(format!("zero {}", sectors.join(" ")))
        }
    },
};

/// The maximum number of sectors in one `tear ... zero`.
const SECTORS_MAX: usize = 100;

fn need_sectors(cursor: &mut Cursor<'_>) -> Result<Vec<u64>, ParseError> {
    let mut sectors = vec![cursor.need_number(0..=COUNT_MAX)?];
    while let Some(sector) = cursor.take_number(0..=COUNT_MAX)? {
        if sectors.len() >= SECTORS_MAX {
            let message = format!("at most {SECTORS_MAX} sectors can be torn at once");
            return Err(ParseError::custom(cursor.position(), message));
        }
        sectors.push(sector);
    }
    sectors.sort_unstable();
    sectors.dedup();
    Ok(sectors)
}

const INDEX: Argument<Index> = Argument {
    read: |cursor| cursor.need_number(1..=COMPARED_MAX).map(Index),
    write: |index| spaced(index),
};

const DAMAGE: Argument<Damage> = Argument {
    read: |cursor| Ok(if cursor.take_word("zero") { Damage::Zeros } else { Damage::Bit }),
    write: |damage| if *damage == Damage::Zeros { spaced("zero") } else { String::new() },
};

/// A rate, stored in thousandths (0, or 100 to 10 000) and printed as a decimal without trailing zeros.
const RATE: Argument<u64> = Argument {
    read: |cursor| {
        cursor.add_expected(Expected::Described(
            "a rate: 0, or from 0.1 to 10 with at most three decimals",
        ));
        let rate = cursor.peek_word().and_then(parse_rate).ok_or_else(|| cursor.unexpected())?;
        cursor.advance();
        Ok(rate)
    },
    write: |rate| {
        let decimal = format!("{}.{:03}", rate / 1000, rate % 1000);
        spaced(decimal.trim_end_matches('0').trim_end_matches('.'))
    },
};

/// Parses a decimal such as `2.5` into thousandths; `None` unless it is a valid rate.
fn parse_rate(word: &str) -> Option<u64> {
    let (integer, fraction) = word.split_once('.').unwrap_or((word, "0"));
    if !is_number(integer) || !is_number(fraction) || fraction.len() > 3 {
        return None;
    }
    // The fraction is padded with zeros to three digits: `2.5` becomes `2500`.
    let thousandths = format!("{integer}{fraction:0<3}").parse().ok()?;
    match thousandths {
        0 | 100..=10_000 => Some(thousandths),
        _ => None,
    }
}

const SYNC_CHOICES: [(&str, NodeAction); 3] = [
    ("off", NodeAction::Sync(false)),
    ("on", NodeAction::Sync(true)),
    ("now", NodeAction::SyncNow),
];

fn read_sync(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    let nodes = cursor.need_nodes()?;
    Ok(Instruction::act(Action::Node(nodes, cursor.need_choice(&SYNC_CHOICES)?)))
}

fn write_sync(instruction: &Instruction) -> Option<String> {
    let Action::Node(nodes, action) = instruction.action()? else { return None };
    let (keyword, _) = SYNC_CHOICES.iter().find(|(_, keyword_action)| keyword_action == action)?;
    Some((NODES.write)(nodes) + &spaced(keyword))
}
