//! The answers against real servers: the logs of random runs, and what `w` says about an entry in them.

use crate::support::effort::short_or_long;
use granary::check::DiskLosses;
use granary::cluster::{ClusterView, EventBuffer};
use granary::exam::{Analysis, Logs, Subject, Verdict};
use granary::explain::WhyQuestion;
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::{Index, NodeId, Term};
use granary::play::print::action_text;
use granary::play::{Instruction, parse_play};
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use std::collections::BTreeSet;

fn act(simulation: &mut Simulation, line: &str) {
    simulation.queue_line(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    simulation.run_until_idle();
}

fn after(text: &str) -> Simulation {
    let play = parse_play(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let mut simulation = Simulation::new(play.setup);
    for statement in play.statements {
        if let Instruction::Act { action, .. } = statement.what {
            act(&mut simulation, &action_text(&action));
        }
    }
    simulation
}

/// The sentence on whether a server's entry can be lost, if there is one.
fn claim(simulation: &Simulation, server: NodeId, index: Index) -> Option<String> {
    let answer = simulation.why(WhyQuestion::NotCommitted(index, Some(server)));
    answer.reasons.into_iter().map(|reason| reason.text).find(|text| text.contains(" be lost: "))
}

/// s1 and s2 have #1, and no log has a higher term. But s3 leads term 2.
const STALE_LEADER: &str = "cluster 3; set noop off; split 12|3; elect s1; flush; isolate s1; submit s1 x=1; split 1|23; \
    elect s3; flush; elect s3; flush; crash s1; restart s1; split 12|3; elect s1; flush; elect s1; flush; tick 4";
const COMMITTED: &str = "cluster 3; elect s1; settle";
const SAFE: &str = "#1 can no longer be lost: no server can win a new election without it";

#[test]
fn why_says_whether_an_entry_can_be_lost_only_where_that_is_certain() {
    let by_stale_leader = "#1 can still be lost: s3 still leads term 2, so it could append an entry and then win without #1";
    let late = "#1 can still be lost: s4 could win without it, once other leaders have replaced its voters' newer entries";
    let cases = [
        (COMMITTED.to_owned(), Some(SAFE)),
        (format!("{COMMITTED}; submit x=1; settle; snapshot s2 s3; remove s3; settle"), Some(SAFE)),
        ("cluster 3; preset s1 s2 log=[1]".to_owned(), Some(SAFE)),
        ("cluster 3; preset s1 s2 log=[1 4]; preset s3 log=[3]".to_owned(), Some(SAFE)),
        (
            "cluster 3; preset s1 log=[1]".to_owned(),
            Some("#1 can still be lost: s2 and s3 could win without it"),
        ),
        ("preset s1 log=[1 2 6]; preset s2 s3 log=[1 5]; preset s4 log=[3]".to_owned(), Some(late)),
        (STALE_LEADER.to_owned(), Some(by_stale_leader)),
        (format!("{STALE_LEADER}; crash s3"), Some(SAFE)),
        // A crash between deleting #2 and writing its replacement would leave a log that s3 beats.
        ("cluster 3; preset s1 log=[1 4]; preset s2 log=[1 5]; preset s3 log=[2]".to_owned(), None),
        (format!("{COMMITTED}; wipe s2"), None),
        (format!("{COMMITTED}; rot s2 1"), None),
        (format!("{COMMITTED}; break candidate-up-to-date; mend candidate-up-to-date"), None),
        ("cluster 3; elect s1; lose s1->* append; flush; learner s4".to_owned(), None),
    ];
    for (text, expected) in cases {
        assert_eq!(claim(&after(&text), NodeId(1), Index(1)).as_deref(), expected, "{text}");
    }
}

#[test]
fn an_entry_after_a_snapshot_is_judged() {
    let simulation =
        after(&format!("{COMMITTED}; submit x=1; settle; snapshot all; isolate s1; submit s1 x=2"));
    let expected = "#3 can still be lost: s2 and s3 could win without it";
    assert_eq!(claim(&simulation, NodeId(1), Index(3)).as_deref(), Some(expected));
}

/// What has been called safe in one run, and how many claims of each kind were judged in all.
#[derive(Default)]
struct Judge {
    /// Each safe entry, with the highest term of any server when it was first called so.
    safe: Vec<(Index, Term, Term)>,
    safe_uncommitted: usize,
    losses: usize,
    states: usize,
}

impl Judge {
    fn call_safe(&mut self, view: ClusterView<'_>, index: Index, term: Term) {
        let highest =
            view.nodes().map(|node| node.hard_state().term).max().expect("there is a server");
        if !self.safe.iter().any(|entry| (entry.0, entry.1) == (index, term)) {
            self.safe.push((index, term, highest));
        }
    }

    /// Every safe entry is still somewhere, and every leader of a newer term has it.
    fn check(&self, view: ClusterView<'_>, context: &str) {
        for &(index, term, since) in &self.safe {
            let holds = |id: NodeId| {
                let log = view.node(id).expect("it is a server").log();
                log.base().index > index || log.term_at(index) == Some(term)
            };
            assert!(
                view.nodes().any(|node| holds(node.id())),
                "#{index} of term {term} is gone: {context}"
            );
            let leader = view
                .leader()
                .filter(|id| view.node(*id).is_some_and(|node| node.hard_state().term > since));
            assert!(
                leader.is_none_or(holds),
                "the leader lacks #{index} of term {term}: {context}"
            );
        }
    }

    /// Asks about each server's last two entries. A server that could win is made to, on a copy.
    fn ask(&mut self, simulation: &Simulation, context: &str) {
        let view = simulation.view();
        // Such a server crashes before it has saved the log with which it could win.
        let is_about_to_forget =
            view.nodes().any(|node| node.scheduled_crash().is_some() && node.saves_pending() > 0);
        let mut asked = BTreeSet::new();
        for node in view.nodes() {
            for entry in
                node.log().iter_from(node.log().last_index().prev().max(node.log().first_index()))
            {
                if !asked.insert((entry.index, entry.term)) {
                    continue;
                }
                let Some(text) = claim(simulation, node.id(), entry.index) else { continue };
                if text.contains("no longer") {
                    self.safe_uncommitted +=
                        usize::from(entry.index > simulation.facts().committed());
                    self.call_safe(view, entry.index, entry.term);
                } else if text.ends_with("could win without it") && !is_about_to_forget {
                    let (_, names) = text.split_once(": s").expect("it names a server");
                    let winner = NodeId(names[..1].parse().expect("it has one digit"));
                    assert!(wins(view, winner), "{text}: {context}");
                    assert_ne!(
                        view.node(winner).expect("it is a server").log().term_at(entry.index),
                        Some(entry.term)
                    );
                    self.losses += 1;
                }
            }
        }
    }
}

/// Whether a server wins once all have saved their logs and restarted, on a copy of the cluster.
fn wins(view: ClusterView<'_>, server: NodeId) -> bool {
    let mut cluster = view.fork();
    let mut act = |line: &str| {
        let play = parse_play(&format!("cluster {}; reset counters; {line}", view.node_count()));
        for statement in play.expect("these are statements").statements {
            if let Instruction::Act { action, .. } = statement.what {
                // A statement that has nothing to act on fails, which does no harm here.
                let _ = cluster.act(&action, &mut EventBuffer::default());
            }
        }
    };
    act(
        "load off; set loss 0; set duplicate 0; set election off; timeout all random; isolate all; release; keep",
    );
    act(
        "resume all; set sync 0; sync all on; sync all now; crash all; restart all; clock all 1; tick 50; heal",
    );
    // A crash that was armed can still hit a server once, and the candidate may first have to learn the highest term.
    act(&format!("lose *->* append; repeat 5: restart all; elect {server}; flush"));
    cluster.leader() == Some(server)
}

/// Runs with few entries and many leaders, in which single messages are delivered in any order.
#[test]
fn adversarial_runs_have_possible_logs_and_lose_no_safe_entry() {
    let mut judge = Judge::default();
    for seed in 0..short_or_long(4, 80) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let servers = 3 + seed % 3;
        let header = format!("cluster {servers}; set election off; set noop off; set batch 1");
        let mut simulation = after(&header);
        let mut by_logs = Judge::default();
        let mut lines = vec![header];
        let mut last_logs = None;
        judge.safe.clear();
        for _ in 0..120 {
            let [server, other] = [(); 2].map(|()| rng.range(1..=servers));
            let line = match rng.range(0..=11) {
                0..=2 => format!(
                    "elect s{server}; deliver s{server}->* vote all; deliver *->s{server} vote-reply all"
                ),
                3 => format!("elect s{server}; deliver s{server}->* vote last"),
                4 | 5 => "submit x=1".to_owned(),
                6 => format!("submit s{server} x=2"),
                7 => format!("crash s{server}; restart s{server}"),
                8 => format!("deliver *->s{server}"),
                _ => {
                    let leader = simulation.view().leader().map_or(other, |leader| leader.0);
                    if leader == server {
                        continue;
                    }
                    format!(
                        "heartbeat s{leader}; repeat 3: deliver s{leader}->s{server} all; deliver s{server}->s{leader} all"
                    )
                }
            };
            act(&mut simulation, &line);
            lines.push(line);
            let context = format!("seed {seed}\n{}", lines.join("\n"));
            let view = simulation.view();
            judge.check(view, &context);
            by_logs.check(view, &context);
            judge.ask(&simulation, &context);
            let logs = Logs::of(view).expect("they are within the limits");
            if last_logs.replace(logs.clone()).is_some_and(|last| last == logs) {
                continue;
            }
            let answers = Analysis::new(logs).finish();
            let term = view.nodes().map(|node| node.hard_state().term).max();
            assert!(
                answers.occurs() == Verdict::Yes && answers.earliest_term() <= term,
                "{context}"
            );
            judge.states += 1;
            // The answers about the logs assume that all servers have just restarted.
            if rng.range(0..=3) == 0 {
                let line = "isolate all; crash all; restart all; heal";
                act(&mut simulation, line);
                lines.push(line.to_owned());
                for row in answers.rows().iter().filter(|row| row.verdict == Verdict::Yes) {
                    if let Subject::Entries(term, _, last) = row.subject {
                        by_logs.call_safe(simulation.view(), last, term);
                    }
                }
            }
        }
    }
    println!(
        "{} states, {} uncommitted safe entries, {} losses",
        judge.states, judge.safe_uncommitted, judge.losses
    );
    assert!(judge.states > 50 && judge.safe_uncommitted > 0 && judge.losses > 0);
}

/// The runs of `fuzz` add slow and torn writes, snapshots, changes of members and lost disks.
#[test]
fn fuzzed_runs_have_possible_logs_and_lose_no_safe_entry() {
    let mut judge = Judge::default();
    for seed in 0..short_or_long(3, 120) {
        let options = FuzzOptions { ticks: Some(200), ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        let mut simulation = Simulation::new(outcome.case.setup.clone());
        judge.safe.clear();
        for (done, action) in outcome.ending.done.iter().enumerate() {
            simulation.queue_action(action.clone());
            simulation.run_until_idle();
            let view = simulation.view();
            if simulation.history().current_run().checker().faults_outside_model()
                != DiskLosses::default()
            {
                break;
            }
            let context = format!("seed {seed}, after {done} actions");
            judge.check(view, &context);
            if done % 5 > 0 {
                continue;
            }
            judge.ask(&simulation, &context);
            if let Some(logs) = Logs::of(view).filter(|_| !view.has_changed_members()) {
                let text = logs.to_string();
                assert_ne!(Analysis::new(logs).finish().occurs(), Verdict::No, "{text}: {context}");
                judge.states += 1;
            }
        }
    }
    println!(
        "{} states, {} uncommitted safe entries, {} losses",
        judge.states, judge.safe_uncommitted, judge.losses
    );
    assert!(judge.states > 0 && judge.losses > 0);
}

#[test]
fn an_entry_that_reached_a_majority_only_during_the_run_was_not_committed_earlier() {
    let simulation = after("cluster 3; preset s1 log=[1]; elect s1; tick 5; crash s1");
    assert_eq!(claim(&simulation, NodeId(2), Index(1)).as_deref(), Some(SAFE));
    let answer = simulation.why(WhyQuestion::NotCommitted(Index(1), Some(NodeId(2))));
    assert_eq!(answer.question, "why is #1 not committed?");
}
