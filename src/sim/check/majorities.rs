//! The checker's own count of majorities, which shares no code with the node's.

use crate::raft::ids::NodeSet;
use crate::raft::log::Members;

/// What `servers` lack to decide under `members`: `3`, or under joint consensus `3 of the new voters`. `None` if they can
/// decide.
#[inline(always)]
pub(super) fn unmet_majority(members: Members, servers: NodeSet) -> Option<String> {
    let check = |voters: NodeSet, name: &str| {
        let needed = voters.len() / 2 + 1;
        (servers.intersection(voters).len() < needed).then(|| format!("{needed}{name}"))
    };
    match members.joint {
        None => check(members.voters, ""),
        Some(joint) => check(joint.old, " of the old voters")
            .or_else(|| check(joint.new, " of the new voters")),
    }
}
