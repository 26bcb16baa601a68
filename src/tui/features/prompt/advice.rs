//! Advice for a refused line, by how it begins. The rest is not looked at, so the advice is an example to adapt.

/// Words that people try, among them commands of shells, Redis and etcd, with what to do instead.
const ADVICE: &[(&str, &str)] = &[
    (
        "step back, step backwards, tick back, run back, run backwards",
        "press Esc, then E to go back one step, or b to go back one tick",
    ),
    (
        "run, wait, sleep, advance, forward, skip, continue",
        "type a line such as `tick 10` or `until leader`",
    ),
    ("make, force, let, become, lead", "type a line such as `elect s2`"),
    ("reboot, bounce", "type a line such as `crash s2; restart s2`"),
    ("reset", "press Esc, then R to start over"),
    (
        "joint, set joint, break joint",
        "type `break no-direct-switch` before `members`; `help figure 10` has all steps",
    ),
    ("unplug, disconnect", "type a line such as `isolate s2`"),
    (
        "slow, slowdown, throttle, lag, delay",
        "type `set delay 3` to slow all links, or `latency s2 3` for one server's",
    ),
    ("latency", "type `set delay 3` to slow all links"),
    (
        "fast, faster, speedup",
        "type `latency s2 0` to end a latency, or `clock s2 2` for a fast clock",
    ),
    (
        "dc, datacenter, datacentre, region, zone, site",
        "type a line such as `latency s1 s2 | s3 4` to put groups of servers far apart",
    ),
    ("random, inject", "type `chaos on` for random faults"),
    ("drop, lose", "type `drop answer` to lose the answer to the newest request"),
    (
        "session, sessions, dedup, deduplication",
        "press Esc, then c, and number the command to use a session: bal+=10 c1:1",
    ),
    ("reads", "type `set lease on` or `set followerreads on`"),
    (
        "add, remove, replace",
        "type a line such as `members s2 s3 s4` to change several voters at once; `help figure 10` has the unsafe way",
    ),
    ("transfer, failover, move-leader, replicaof", "type a line such as `transfer leader s2`"),
    (
        "bgsave, compact, snapshots",
        "type `snapshot`, `set snapshot 5`, or `save NAME` for the whole run",
    ),
    ("heartbeat, duplicate", "begin the line with `set` to change the setting of that name"),
    ("config", "type a line such as `set loss 10`; Tab lists the settings"),
    (
        "show, print, inspect, view, display, describe, dump, cat, log, state, status, info, details, ps, top, endpoint",
        "press Esc, then a server's digit and Enter for its details",
    ),
    ("ls, keys", "press Esc, then K to show all keys of the store"),
    ("watch, only", "press Esc, then a server's digit and J to follow its messages"),
    ("tail, grep", "type `filter` and a server or a word"),
    ("exam, problem", "type `practice` for an exam problem"),
    (
        "hint, hints, answer, solution",
        "press Esc; at a task, ? shows any hint, and n leads to any solution",
    ),
    ("paper, figure2, fig2", "type `textbook` to do only what Figure 2 says"),
];

pub(super) fn for_line(line: &str) -> Option<&'static str> {
    let line = line.to_lowercase();
    let is_opening = |opening: &str| {
        line.strip_prefix(opening).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    let fits = |openings: &str| openings.split(", ").any(is_opening);
    ADVICE.iter().find(|(openings, _)| fits(openings)).map(|(_, advice)| *advice)
}
