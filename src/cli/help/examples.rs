//! Example command lines for `--help` and the man page. A test runs them.

/// Each command line, with what it does.
pub const EXAMPLES: &[(&str, &str)] = &[
    ("granary-tui figure-7", "a log repair from the Raft paper"),
    ("granary-tui --logs \"1 1 2 / 1 1 / 1\"", "three logs from a slide or an exam"),
    ("granary-tui --nodes 3 --seed 7", "three servers, and a different seed"),
    ("granary-tui explain \"1 1 2 / 1 1 / 1\"", "the exam questions about three logs"),
    ("granary-tui my.play", "a play of your own"),
    ("granary-tui --do \"cluster 3; elect s1\"", "a play on the command line"),
    ("granary-tui --print figure-7 --at end", "the last frame of a play as text"),
    ("granary-tui run --state figure-7", "a play without a window"),
    ("granary-tui run --quiet --json my.play", "its verdict, for a program"),
    ("granary-tui find \"leaders >= 2\"", "the shortest path to two leaders"),
    ("granary-tui fuzz --seeds 0..10", "ten random runs, judged step by step"),
];
