//! Counting. An agreement needs more than half of all voters, whether they are up or not (§5.2). Under joint consensus it
//! needs that of the old voters and of the new ones, separately (§6).
//!
//! `sets` is one set of voters, or the old and the new. A server that is in both counts in both.

use super::ids::Ids;
use super::state::Verdict;
use granary::node::event::{IfJoint, JointCount, SetCount};

pub fn is_majority(sets: &[Ids], servers: &[u64]) -> bool {
    sets.iter().all(|voters| 2 * count(voters, servers) > voters.len())
}

pub fn has_vote(sets: &[Ids], server: u64) -> bool {
    sets.iter().any(|voters| voters.contains(&server))
}

/// Checks the numbers of an event that counts `servers`.
pub fn is_told_truly(
    sets: &[Ids],
    servers: &[u64],
    needed: usize,
    joint: IfJoint<JointCount>,
) -> Verdict {
    is_needed(sets, servers, needed)?;
    are_halves(sets, servers, joint)
}

/// The number that is needed is the smallest majority. Under joint consensus it depends on who is counted already.
pub fn is_needed(sets: &[Ids], servers: &[u64], told: usize) -> Verdict {
    let known = match sets {
        [old, new] => smallest_quorum_with(old, new, servers),
        _ => smallest_majority(&sets[0]),
    };
    demand!(told == known, "with {servers:?} of {sets:?}, {known} are needed, not {told}");
    Ok(())
}

/// The count in each set is told under joint consensus, and only then.
pub fn are_halves(sets: &[Ids], servers: &[u64], told: IfJoint<JointCount>) -> Verdict {
    let numbers = |it: SetCount| [it.counted, it.voters, it.needed].map(usize::from);
    let told = told.0.map(|it| [it.old, it.new].map(numbers));
    let half = |voters: &Ids| [count(voters, servers), voters.len(), smallest_majority(voters)];
    let known = if let [old, new] = sets { Some([old, new].map(half)) } else { None };
    demand!(told == known, "{servers:?} of {sets:?} are counted as {told:?}, not as {known:?}");
    Ok(())
}

fn smallest_majority(voters: &Ids) -> usize {
    voters.len() / 2 + 1
}

fn count(voters: &Ids, servers: &[u64]) -> usize {
    voters.iter().filter(|voter| servers.contains(voter)).count()
}

/// The fewest voters that include those among `servers`, and are a majority of both sets.
fn smallest_quorum_with(old: &Ids, new: &Ids, servers: &[u64]) -> usize {
    let in_both = old.iter().filter(|voter| new.contains(voter));
    let voters = || old.iter().chain(new.iter());
    let mut quorum: Ids = voters().copied().filter(|voter| servers.contains(voter)).collect();
    // A voter of both sets helps at least as much as any other, so those join first.
    for voter in in_both.chain(voters()) {
        let helps = |set: &&Ids| set.contains(voter) && 2 * count(set, &quorum) <= set.len();
        if [old, new].iter().any(helps) {
            quorum.insert(*voter);
        }
    }
    quorum.len()
}
