//! Shortens a saved run by merging consecutive `tick` and `step` instructions, where that gives exactly the same state.
//!
//! `tick` and `step` advance the simulation in the same way, and differ only in where they stop. So a sequence of them
//! that ends in a `tick` equals one `tick N`, where N is how far the clock moved. Consecutive `step`s can be added up,
//! provided that each found an event.

use crate::raft::ids::Tick;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NodeAction, NodeSelector};
use crate::sim::cluster::plan::QUIET_TICKS_MAX;
use crate::sim::history::instructions::PathInstruction;
use crate::sim::play::names::NamesInUse;
use crate::sim::play::statement::{COUNT_MAX, Instruction};

/// Matches an instruction with this action.
macro_rules! act {
    ($action:pat) => {
        Instruction::Act { action: $action, .. }
    };
}

/// An instruction with the clock before it and after it.
struct TimedInstruction {
    instruction: Instruction,
    from: Tick,
    to: Tick,
    /// Later steps cannot be merged into a `step` that may have timed out waiting for an event.
    may_have_timed_out: bool,
}

/// Merges a path that begins at tick `from` into the fewest instructions that a play can express. With `keep_last`, the
/// last instruction stays separate.
pub fn folded(mut from: Tick, path: Vec<PathInstruction>, keep_last: bool) -> Vec<Instruction> {
    let path_len = path.len();
    let mut merged: Vec<TimedInstruction> = Vec::new();
    let mut names = NamesInUse::default();
    for (index, PathInstruction { instruction, tick }) in path.into_iter().enumerate() {
        let timed = TimedInstruction {
            // Finishing the current tick counts as one quiet tick, but does not advance the clock.
            may_have_timed_out: tick.0 - from.0 + 1 >= QUIET_TICKS_MAX,
            instruction: without_duplicate_name(instruction, &mut names),
            from,
            to: tick,
        };
        from = tick;
        if keep_last && index + 1 == path_len {
            merged.push(timed);
        } else {
            push_folded(&mut merged, timed);
        }
    }
    let instructions = merged.into_iter().map(|timed| timed.instruction);
    instructions.flat_map(split_large_count).collect()
}

/// Removes a request's name if an earlier request has it, because names must be unique in a play.
fn without_duplicate_name(mut instruction: Instruction, names: &mut NamesInUse) -> Instruction {
    if let Instruction::Act { name: name_slot, .. } = &mut instruction
        && let Some(name) = name_slot
    {
        let is_new = names.insert(name.clone());
        if !is_new {
            *name_slot = None;
        }
    }
    instruction
}

/// Appends an instruction, merging it with the preceding ones where possible.
fn push_folded(merged: &mut Vec<TimedInstruction>, mut timed: TimedInstruction) {
    match (&timed.instruction, merged.last()) {
        (act!(Action::Tick(_)), _) => {
            while let Some(last) = merged.pop_if(|last| last.instruction.passes_time()) {
                timed.from = last.from;
            }
            let ticks = timed.to.0 - timed.from.0;
            timed.instruction = Instruction::act(Action::Tick(ticks));
            // `tick 0` only finishes the current tick, so it has no effect as the first instruction.
            if ticks == 0 && merged.is_empty() {
                return;
            }
        }
        (act!(Action::Step(more)), Some(last)) if !last.may_have_timed_out => {
            if let act!(Action::Step(steps)) = last.instruction {
                timed.instruction = Instruction::act(Action::Step(steps + more));
                timed.from = last.from;
                merged.pop();
            }
        }
        (act!(Action::Node(nodes, NodeAction::Tick(more))), Some(last)) => {
            if let act!(Action::Node(last_nodes, NodeAction::Tick(ticks))) = &last.instruction
                && last_nodes == nodes
                && is_single_node(nodes)
            {
                timed.instruction =
                    Instruction::act(Action::Node(nodes.clone(), NodeAction::Tick(ticks + more)));
                merged.pop();
            }
        }
        _ => {}
    }
    merged.push(timed);
}

/// Only ticks of a single node can be merged. With several nodes, merging would change the order in which they tick.
fn is_single_node(nodes: &NodeSelector) -> bool {
    matches!(nodes, NodeSelector::These(nodes) if nodes.len() == 1)
}

/// Splits an instruction whose count exceeds [`COUNT_MAX`] into several.
pub(in crate::session) fn split_large_count(instruction: Instruction) -> Vec<Instruction> {
    match instruction {
        act!(Action::Tick(ticks)) => split_count(ticks, Action::Tick),
        act!(Action::Step(steps)) => split_count(steps, Action::Step),
        act!(Action::Node(nodes, NodeAction::Tick(ticks))) => {
            split_count(ticks, |part| Action::Node(nodes.clone(), NodeAction::Tick(part)))
        }
        instruction => vec![instruction],
    }
}

fn split_count(count: u64, action: impl Fn(u64) -> Action) -> Vec<Instruction> {
    let mut instructions = Vec::new();
    for _ in 0..count / COUNT_MAX {
        instructions.push(Instruction::act(action(COUNT_MAX)));
    }
    let remainder = count % COUNT_MAX;
    // `tick 0` ends the current tick, so it stays.
    if remainder > 0 || count == 0 {
        instructions.push(Instruction::act(action(remainder)));
    }
    instructions
}
