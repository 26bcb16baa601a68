//! Legend of the symbols on the screen, shown at the end of [`super::help`].
//!
//! The symbols are written in Unicode; the drawing code substitutes ASCII where needed.

pub const LEGEND_TITLE: &str = "Signs on the screen";

/// Every symbol with its meaning, in help order.
pub const LEGEND: [(&str, &str); 26] = [
    ("★ ☆", "a leader; a leader that is stale, or reaches no majority"),
    ("◆ ●", "a candidate, which asks for votes; a follower"),
    (
        "○ out",
        "no vote: a learner, a new or a removed server; `out` if it has not heard that it was removed",
    ),
    (
        "4 4✓",
        "in a log: an entry from term 4; with a check mark, its server knows that it is committed",
    ),
    ("━━━┓", "above the logs: the indexes that any server has known to be committed"),
    (
        "!4",
        "an entry in conflict: a different one is committed at this index, or at an earlier one",
    ),
    ("nop", "in a log: a no-op, an entry without a command, which each new leader appends"),
    ("x=5 -x ?x", "in a log: a command that sets x, deletes it, or reads it"),
    ("· ≠ =", "no such entry or key; a store that lags or differs; one that agrees"),
    ("+s4 -s3 ○s5", "in a log: s4 gets a vote, s3 is removed, s5 becomes a learner"),
    ("▸#7", "nextIndex: the leader looks for the place where the logs match, and tries #7 next"),
    (
        "▮▮▯··",
        "a candidate has two votes and needs one more; dots are votes that it can do without",
    ),
    ("▸s3", "after a role: this server has voted for s3 in its current term"),
    ("»4«", "the entry at prevLogIndex, which the follower compares with the leader's"),
    (
        "timer",
        "ticks until an election timer runs out; in Network, a ring that burns down around its server",
    ),
    (
        "• ·",
        "a heartbeat, which is an append without entries and shows that the leader is there; its acceptance",
    ),
    ("#7 #6? ?", "on a link: entry 7 (with a +, and more); a check of entry 6; a vote request"),
    ("◇ 3?", "a pre-candidate; on a link: it asks who would vote for it in term 3"),
    ("✓ ✓7 ✗", "on a link: yes; yes, up to entry 7; no. A red cross means lost, down or violated"),
    ("★ ▸ ✗", "in the lanes of Why (z): who sent it, who acts on it, who never got it"),
    ("▪ ▴ ◇", "in Time: a commit; a restart; the next election timeout"),
    (
        "4 of 5 connected",
        "the largest group of servers that all reach each other; NO QUORUM if it is not a majority",
    ),
    ("split 12│345", "the network is split between s1 s2 and s3 s4 s5"),
    ("rule off", "a rule that decides on this is off: ! lists the rules"),
    (
        "tick 8+ SLOW",
        "the tick has begun and is not over; at x1, an election, a write or a repair is slowed down",
    ),
    ("m26 r1", "the 26th message of the run; a client's first request; #4 is the entry at index 4"),
];
