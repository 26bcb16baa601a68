//! Random runs of what people do with the keys, in which Now and the client line are judged after every action.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::now::actions;
use super::repair::finish;
use super::truth::Truth;
use super::{PictureJudge, clients, latency, now, waiting};
use crate::support::effort::short_or_long;
use crate::tui::logs::what_if_roles::random_edit;
use granary::play::print::{action_text, header_text, statement_text};
use granary::play::{Instruction, Run, parse_play};
use granary::session::Simulation;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const PIPELINED: &str = "set pipeline on";
const PAPER: &str = "set pipeline off";
const TEXTBOOK: &str = "set pipeline off; set noop off; set backtrack one";

const SETTINGS: &[&str] = &[
    "prevote on",
    "checkquorum on",
    "noop off",
    "snapshot 4",
    "backtrack one",
    "delay 1..2",
    "sync 1",
    "election 10..11",
];

/// What people do with the keys. `A` and `B` are two servers, `REST` the others, and `THIRD` the first of those.
const MOVES: &[&str] = &[
    "crash A",
    "crash leader",
    "crash all; restart A; restart B; restart all",
    "restart A",
    "restart all",
    "restart all; heal",
    "heal",
    "heal",
    "partition A B | REST",
    "isolate A",
    "isolate leader; submit set x V; tick 24; submit set y V; tick 4; heal",
    "isolate leader; tick 24; heal",
    "submit set x V",
    "submit A del x",
    "elect A",
    "elect A; elect B",
    "elect live",
    "step; step; step",
    "deliver A->B",
    "drop A->* all",
    "delay A->* 15 all",
    "dup A->*",
    "snapshot A",
    "read x",
    "transfer A B",
];

/// Further moves, which leave a write or an election half done.
const INTERRUPTIONS: &[&str] = &[
    "heal; restart all; elect A; flush; partition A B | REST; submit A set x V; flush; partition A THIRD",
    "heal; isolate A; isolate B; submit set x V; tick; tick; heal; crash REST",
    "submit set x V; tick; cut B->A; crash B",
    "isolate leader; submit set x V; elect live; heal",
    "submit set x V; tick; isolate leader; elect A; tick 6",
    "elect A; elect B; drop A->* all; drop B->* all",
    "elect A; tick; drop *->A all",
    "isolate A; isolate B; heal B; heal A B; heal",
    "crash leader; tick",
    "set delay 4; tick; tick; set delay 1",
];

/// Moves that leave a follower with a longer log than the leader's, and elections that a crashed server could decide.
const RARE_WITHOUT_PIPELINING: &[&str] = &[
    "elect A; settle; submit A set x V; settle; isolate A; submit A set y V; elect B; settle; heal; settle",
    "restart all; elect A; settle; crash A; crash B; elect live; tick; tick",
    "restart all; elect A; settle; crash A; elect B; elect THIRD; deliver THIRD->*; tick; tick",
];

/// Seven servers count their votes one by one, and then have stale leaders while the majority has no leader.
const RARE_MOMENTS: [&str; 3] = [
    "elect s1; drop s1->s5; drop s1->s6; drop s1->s7; tick; deliver s2->s1; deliver s3->s1",
    "settle; isolate s1; elect s2; settle; isolate s2",
    "crash s2; heal",
];

/// Moves after which a candidate's requests arrive, but too few replies do. `CUT_OTHERS` cuts the links from
/// `REST` to `A`.
const STALLS: &[&str] = &[
    "heal; restart all; crash leader; restart all; cut B->A; CUT_OTHERS; elect A; tick 30",
    "heal; restart all; crash leader; restart all; sync all off; sync A on; elect A; tick 30",
    "crash leader; cut B->A; sync THIRD off; elect A; tick 9",
    "lose *->A vote-reply; elect A; tick 9",
    "isolate A; sync B off; submit set x V",
    "isolate A; transfer leader A",
    "clock A 0; elect A",
    "heal; keep; sync all on; clock all 1; restart all; tick 20",
    "step; step; step",
];

/// Slow servers, links and data centres, from barely slower to longer than an election timeout.
const LATENCIES: &[&str] = &[
    "latency A 3",
    "latency A 6; submit set x V",
    "latency A 9; elect A",
    "latency off; latency A 24",
    "latency A->B 7",
    "latency *->A 4",
    "latency A B | REST 3; tick 12",
    "latency off; latency A B | REST 11",
    "latency off; latency A | B | REST 5; crash leader",
    "latency off; latency A 2; heal; restart all; tick 40; submit set x V",
    "latency A 0",
    "latency off",
];

/// Moves after which Now must not rely on Raft's guarantees, or on election timers.
const IRREGULAR: [&[&str]; 3] = [
    &["wipe A; restart A", "wipe A", "elect A; elect B; tick; wipe THIRD; restart THIRD"],
    &["set election off", "set election off; elect A"],
    &["remove A", "add s4", "break one-vote-per-term", "wipe A; restart A"],
];

/// Switches of features, some of them in the middle of an election or a read.
const SWITCHES: &[&str] = &[
    "set prevote on; elect A; set prevote off",
    "set prevote on; isolate leader; elect A; tick 24; elect B; heal; elect THIRD; set prevote off",
    "elect A; set prevote on",
    "set checkquorum on",
    "isolate leader; tick 5; set checkquorum on",
    "set checkquorum off",
    "set heartbeat 1",
    "set heartbeat 6",
    "set backtrack one",
    "set backtrack term",
    "set snapshot 2",
    "set snapshot off",
    "set lease on",
    "set lease on; tick 6; isolate leader",
    "set lease off",
    "set followerreads on",
    "set followerreads off",
];

/// Reads that have to wait, or that may be stale.
const READS: &[&str] = &[
    "read x; step; step; step; step; step; step; step; step; step; step",
    "read A x",
    "read x; isolate A; read x",
    "heal; restart all; elect A; settle; partition A B | REST; read A x",
    "heal; restart all; elect A; tick 2; read A x",
    "heal; restart all; set noop off; elect A; tick 2; read A x; tick; set noop on",
    "isolate A; submit set x V; tick 3; peek A x",
    "set followerreads on; read A x; tick; tick; tick; tick",
    "set followerreads on; read A x; tick; crash leader",
    "set followerreads on; isolate A; read A x",
    "set followerreads on; isolate A; submit set x V; submit set y V; tick 3; heal; read A x; lose *->A append; tick 4; keep",
];

/// Faults with which most sentences would be false, each with its end.
const FAULTS: &[(&str, &str)] = &[
    ("cut A->B", "heal"),
    ("cut A B", "heal"),
    ("hold A->*", "release"),
    ("lose *->A heartbeat", "keep"),
    ("pause A", "resume A"),
    ("clock A 5", "clock A 1"),
    ("clock A 0.1", "clock A 1"),
    ("timeout A 2", "timeout A random"),
    ("sync A off", "sync A on"),
    ("set loss 50", "set loss 0"),
    ("set delay 1..12", "set delay 1"),
    ("set sync 12", "set sync 0"),
    ("set election off", "set election 10..19"),
    ("load 3", "load off"),
    ("crash A at send 2", "restart A"),
];

/// A move or a fault, and some single ticks.
fn random_line(rng: &mut Xoshiro256PlusPlus, size: usize, moves: &[&str]) -> String {
    let ticks = "; tick".repeat(rng.random_range(0..8));
    let line = if rng.random_range(0..5) == 0 {
        let (fault, end) = FAULTS[rng.random_range(0..FAULTS.len())];
        format!("{fault}{ticks}; {}{ticks}; {end}; tick", moves[rng.random_range(0..moves.len())])
    } else {
        format!("{}{ticks}", moves[rng.random_range(0..moves.len())])
    };
    let mut servers: Vec<_> = (1..=size).map(|id| format!("s{id}")).collect();
    let a = servers.remove(rng.random_range(0..size));
    let b = servers.remove(rng.random_range(0..size - 1));
    let value = rng.random_range(0..1000).to_string();
    let cuts: Vec<_> = servers.iter().map(|server| format!("cut {server}->A")).collect();
    let line = line.replace("THIRD", &servers[0]).replace("CUT_OTHERS", &cuts.join("; "));
    line.replace("REST", &servers.join(" ")).replace('A', &a).replace('B', &b).replace('V', &value)
}

fn judge_run(seed: u64, header: &str, moves: &[&str], coverage: &mut Coverage) -> Verdict {
    judge_lines(seed, header, moves, 30, &[now::check, clients::check], coverage)
}

/// Runs this many random lines, and calls the judges after each action.
fn judge_lines(
    seed: u64,
    header: &str,
    moves: &[&str],
    line_count: usize,
    judges: &[PictureJudge],
    coverage: &mut Coverage,
) -> Verdict {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let size = rng.random_range(3..=7);
    let mut lines = vec![format!("cluster {size}; seed {seed}; {header}")];
    let settings = SETTINGS.iter().filter(|_| rng.random_range(0..5) == 0);
    let settings = settings.filter(|setting| !header.contains(**setting));
    lines.extend(settings.map(|setting| format!("set {setting}")));
    let random_lines: Vec<_> =
        (0..line_count).map(|_| random_line(&mut rng, size, moves)).collect();
    judge_play(lines.join("; "), &random_lines, judges, coverage)
}

fn judge_play(
    header: String,
    lines: &[String],
    judges: &[PictureJudge],
    coverage: &mut Coverage,
) -> Verdict {
    let setup = parse_play(&header).expect("a header").setup;
    let mut done = vec![header];
    let mut run = Run::new(setup.clone());
    let mut simulation = Simulation::new(setup);
    let mut truth = Truth::new(run.view());
    for line in lines {
        for action in actions(&simulation, line) {
            if run.begin(&Instruction::act(action.clone())).is_err() {
                continue;
            }
            done.push(action_text(&action));
            let with_play = |why| format!("{why}, after {}", done.join("; "));
            finish(&mut run, &mut truth).map_err(with_play)?;
            simulation.queue_action(action);
            simulation.run_until_idle();
            truth.look(&run);
            for judge in judges {
                judge(&simulation, &run, &truth, coverage).map_err(with_play)?;
            }
        }
    }
    Ok(())
}

/// Judges a run that begins with a random edit, and so may have candidates and stale leaders from the start.
fn judge_edited_run(seed: u64, coverage: &mut Coverage) -> Verdict {
    let (mut window, ..) = random_edit(seed);
    let size = window.view().node_count();
    if size < 3 || !window.shown().contains("This state can occur") {
        return Ok(());
    }
    let header = header_text(None, None, window.keys("Ctrl-O Enter").view().setup());
    let (open, _) = window.app.simulation.play().expect("an edited run has a play");
    let mut lines: Vec<_> = open.play.statements.iter().map(statement_text).collect();
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let moves = [&["heal; step; step", "isolate A", "crash A"], MOVES];
    lines.extend(moves.map(|moves| random_line(&mut rng, size, moves)));
    judge_play(header, &lines, &[now::check, waiting::check], coverage)
}

/// The runs of `fuzz` have so many faults at once that Now mostly just names one of them. Here they come and go.
#[test]
fn now_and_the_client_line_are_true_in_random_runs() {
    let seeds = super::seeds_or(short_or_long(0..24, 0..200));
    let mut coverage = Coverage::default();
    let moves = [MOVES, INTERRUPTIONS].concat();
    let mut wrong = Vec::new();
    for seed in seeds {
        for header in [PIPELINED, if seed % 3 == 0 { TEXTBOOK } else { PAPER }] {
            wrong.extend(judge_run(seed, header, &moves, &mut coverage).err());
        }
    }
    for (seed, line) in (0..).zip(RARE_WITHOUT_PIPELINING) {
        wrong.extend(judge_run(seed, TEXTBOOK, &[line], &mut coverage).err());
    }
    // With a no-op, two leaders' logs differ for a moment before either entry is committed.
    let two_leaders =
        "heal; elect A; settle; isolate A; submit A set x V; elect B; tick; tick; tick; tick; tick";
    for (seed, header) in (0..).zip([PAPER, PIPELINED]) {
        wrong.extend(judge_run(seed, header, &[two_leaders], &mut coverage).err());
    }
    // The other moves rarely restart a server whose snapshot is out of date.
    let restart = "restart all; tick 30; snapshot A; crash A; submit set x V; flush; restart A";
    assert_eq!(judge_run(0, PIPELINED, &[restart], &mut coverage), Ok(()));
    assert_eq!(judge_run(0, PIPELINED, &["clock A 0; tick"], &mut coverage), Ok(()));
    let lines = RARE_MOMENTS.map(str::to_owned);
    wrong.extend(judge_play("cluster 7".to_owned(), &lines, &[now::check], &mut coverage).err());
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let kinds = now::kinds().filter(|kind| *kind != now::PRESET_CANDIDATE).chain([
        clients::STUCK,
        clients::WAITS,
        clients::COMMITTED,
    ]);
    let missing: Vec<_> = kinds.filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

#[test]
fn now_and_the_answers_are_true_with_switches_and_reads() {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    let moves = [MOVES, SWITCHES, READS, READS].concat();
    for seed in super::seeds_or(short_or_long(0..12, 0..150)) {
        let header = [PIPELINED, PAPER][usize::try_from(seed % 2).expect("small")];
        wrong.extend(judge_run(seed, header, &moves, &mut coverage).err());
        let switches = [SWITCHES, READS].concat();
        wrong.extend(
            judge_lines(seed, header, &switches, 3, &[waiting::check], &mut coverage).err(),
        );
    }
    for line in [
        "elect s1; settle; read x; deliver s1->s2; deliver s2->s1",
        "elect s1; settle; set lease on; tick 6; clock s1 0; isolate s1; tick 60",
        "set noop off; elect s1; settle; read s2 x; tick",
        "elect s1; settle; hold s1->s3 append; submit set x 1; tick 2; read s3 x; tick 4; release",
    ] {
        let header = "cluster 5; set followerreads on".to_owned();
        wrong.extend(judge_play(header, &[line.to_owned()], &[now::check], &mut coverage).err());
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let missing: Vec<_> = now::read_kinds().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

#[test]
fn now_is_true_about_retried_commands() {
    let mut coverage = Coverage::default();
    for before in ["", "; snapshot all", "; snapshot s2; crash s2; restart s2; elect s2; settle"] {
        for retry in ["k=1 c4:3", "k=1 c4:2", "del k c4:3", "get k c4:3", "k=1 c4:4", "k=1 c5:3"] {
            let first = format!("elect s2; settle; submit k=1 c4:3; submit k=2; settle{before}");
            let mut lines = vec![first, format!("submit {retry}")];
            lines.extend(["tick"; 4].map(str::to_owned));
            judge_play("cluster 3".to_owned(), &lines, &[now::check], &mut coverage).unwrap();
        }
    }
    let missing: Vec<_> = now::retry_kinds().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

#[test]
fn now_and_the_answers_are_true_in_edited_runs() {
    let mut coverage = Coverage::default();
    // In 2765, a slow disk holds back a pre-vote that the best candidate needs.
    let seeds = super::seeds_or(short_or_long(0..40, 0..300)).chain([2765]);
    let wrong: Vec<_> =
        seeds.filter_map(|seed| judge_edited_run(seed, &mut coverage).err()).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    assert!(coverage.has_judged(now::PRESET_CANDIDATE));
}

#[test]
fn now_is_true_after_lost_disks_without_timers_and_with_other_members() {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for seed in super::seeds_or(short_or_long(0..8, 0..100)) {
        for irregular in IRREGULAR {
            let moves = [MOVES, INTERRUPTIONS, &irregular.repeat(3)].concat();
            let header = [PIPELINED, PAPER, TEXTBOOK][usize::try_from(seed % 3).expect("small")];
            wrong.extend(judge_lines(seed, header, &moves, 20, &[now::check], &mut coverage).err());
        }
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    assert!(coverage.has_judged("sN is a candidate in term N"));
}

#[test]
fn now_is_true_after_a_change_of_members() {
    let changes = [
        "add NEXT",
        "learner NEXT",
        "learner NEXT; tick 12; promote NEXT",
        "remove s1",
        "learner NEXT; tick 12; remove s1",
        "crash s2; remove s2",
    ];
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    let moves = [MOVES, INTERRUPTIONS].concat();
    for (seed, change) in super::seeds_or(short_or_long(0..12, 0..120)).zip(changes.iter().cycle())
    {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let size = rng.random_range(3..=5);
        let mode = [PIPELINED, PAPER][rng.random_range(0..2)];
        let new_size = size + usize::from(change.contains("NEXT"));
        let change = change.replace("NEXT", &format!("s{new_size}"));
        let mut lines = vec![format!("elect s1; settle; {change}; tick; tick; tick; tick; tick 9")];
        lines.extend((0..20).map(|_| random_line(&mut rng, new_size, &moves)));
        let header = format!("cluster {size}; seed {seed}; {mode}");
        wrong.extend(judge_play(header, &lines, &[now::check], &mut coverage).err());
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    for kind in ["sN leads term N, and all members agree", "sN copies W to the others"] {
        assert!(coverage.has_judged(kind), "{kind}");
    }
}

#[test]
fn waiting_is_promised_only_if_it_helps_with_one_way_cuts_and_stopped_disks() {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for seed in super::seeds_or(short_or_long(0..12, 0..100)) {
        for header in [PIPELINED, if seed % 3 == 0 { TEXTBOOK } else { PAPER }] {
            let judges = [now::check, waiting::check];
            wrong.extend(judge_lines(seed, header, STALLS, 5, &judges, &mut coverage).err());
        }
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let kinds = waiting::kinds().chain(now::stall_kinds());
    let missing: Vec<_> = kinds.filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

#[test]
fn now_and_the_answers_are_true_with_latency() {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    let moves = [MOVES, INTERRUPTIONS, LATENCIES, LATENCIES].concat();
    for seed in super::seeds_or(short_or_long(0..6, 0..100)) {
        let header = [PIPELINED, PAPER, TEXTBOOK][usize::try_from(seed % 3).expect("small")];
        let judges = [now::check, clients::check];
        wrong.extend(judge_lines(seed, header, &moves, 30, &judges, &mut coverage).err());
        let judges = [latency::check, waiting::check];
        wrong.extend(judge_lines(seed, header, LATENCIES, 3, &judges, &mut coverage).err());
    }
    let lines = [
        "elect s1; settle; latency s1 2; tick 20; submit set x 1; tick 30",
        "latency off; latency s3 9; elect s3; tick; latency *->* 5; crash s1; tick",
        "latency off; restart s1; elect s2; settle; members s2 s4 s5; latency s4 s5 | s2 3; tick",
    ];
    for settings in ["sync 0", "sync 1", "delay 1..2", "delay 1..2; set sync 1"] {
        let header = format!("cluster 3; set {settings}");
        let judges = [now::check, latency::check];
        wrong.extend(judge_play(header, &lines.map(str::to_owned), &judges, &mut coverage).err());
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let reasons = [latency::ROUND_TRIP, latency::CANNOT_WIN, latency::MAY_TIME_OUT, latency::LINK];
    let kinds = now::latency_kinds().chain(reasons);
    let missing: Vec<_> = kinds.filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

#[test]
fn now_describes_one_way_faults_in_their_direction() {
    let faults = ["lose A->B", "lose *->A", "lose A->*", "hold A->B", "hold *->A", "hold A->*"];
    let ends = "keep; release; heal; elect A; tick 4";
    let mut moves = faults.map(|fault| format!("{ends}; {fault}")).to_vec();
    moves.extend([
        format!("{ends}; cut A->B; lose THIRD->A"),
        format!("{ends}; set loss 100; set loss 0"),
    ]);
    let moves: Vec<_> = moves.iter().map(String::as_str).collect();
    let mut coverage = Coverage::default();
    for seed in super::seeds_or(short_or_long(0..6, 0..30)) {
        assert_eq!(judge_lines(seed, PAPER, &moves, 8, &[now::check], &mut coverage), Ok(()));
    }
    let missing: Vec<_> = now::one_way_kinds().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

/// A frame within a tick, a term that only a crashed server has, a rejection at index 0, and a term that all ignore. In the
/// last run, the leader has compacted the entry that it would try next.
#[test]
fn rare_runs_are_judged_too() {
    for seed in [459, 733, 2424, 2567] {
        assert_eq!(judge_run(seed, PIPELINED, MOVES, &mut Coverage::default()), Ok(()));
    }
    assert_eq!(
        judge_run(114, PIPELINED, &[MOVES, INTERRUPTIONS].concat(), &mut Coverage::default()),
        Ok(())
    );
}

/// In 213, 214 and 222, replies to a candidate wait for their senders' disks. In 306, the server with the best log is a term
/// behind, which ends its pre-vote. In 457, a higher term waits behind a cut link. In 1919, a voter that has refused a
/// stale request is asked again.
#[test]
fn rare_elections_are_judged_too() {
    let moves = [MOVES, INTERRUPTIONS].concat();
    for (seed, header) in [
        (213, TEXTBOOK),
        (214, PAPER),
        (222, TEXTBOOK),
        (306, PIPELINED),
        (457, PAPER),
        (1919, PAPER),
    ] {
        assert_eq!(judge_run(seed, header, &moves, &mut Coverage::default()), Ok(()));
    }
}
