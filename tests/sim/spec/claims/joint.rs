//! The claims during changes by joint consensus, in random runs that disturb each change as soon as it begins.

use super::coverage::Coverage;
use super::{actions_of, follow, report, rules_of, seeds_or, with_either_setting};
use crate::support::effort::short_or_long;
use granary::cluster::{Action, Cluster, EventBuffer, NodeView, Setup};
use granary::ids::{NodeId, NodeSet};
use granary::play::parse_play;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

/// How often per run everything is checked during a change.
const MOMENTS: usize = 4;

const SETTINGS: &[&str] =
    &["prevote on", "checkquorum on", "noop off", "snapshot 2", "delay 1..3", "sync 1"];

/// `A` and `B` are two servers, and `OLD` and `NEW` the voters before the first change and after the last.
const MOVES: &[&str] = &[
    "tick",
    "tick 2",
    "tick 25",
    "crash leader; elect A; tick",
    "tick 2; crash leader; elect A; tick 2",
    "isolate leader; elect A; tick 3",
    "crash A",
    "crash NEW; restart OLD",
    "partition OLD; tick 2",
    "partition NEW; elect A; tick 2",
    "cut A->B",
    "heal; restart all; tick 3",
    "pause A",
    "submit x=1; tick",
    "read x; tick",
    "snapshot all",
    "remove A; tick",
];

/// The numbers of actions after which a server that is up uses `C_old,new`, or has an uncommitted `C_new` that drops a voter.
pub fn moments(setup: &Setup, actions: &[Action]) -> Vec<usize> {
    let mut cluster = Cluster::new(setup.clone());
    let mut events = EventBuffer::default();
    let mut moments = Vec::new();
    for (done, action) in (1..).zip(actions) {
        events.clear();
        let is_done = cluster.act(action, &mut events).is_ok();
        let mut servers = cluster.view().nodes().filter_map(NodeView::raft);
        if is_done && servers.any(|it| it.members().joint.is_some() || !it.outgoing().is_empty()) {
            moments.push(done);
        }
    }
    moments
}

fn random_play(seed: u64) -> String {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut servers = rng.random_range(2..=5);
    let old = NodeSet::first(servers).listed();
    let mut lines = vec![format!("cluster {servers}; seed {seed}")];
    lines.extend(SETTINGS.iter().filter(|_| rng.random_ratio(1, 4)).map(|it| format!("set {it}")));
    for _ in 0..2 {
        let kept = NodeSet::first(servers).iter().filter(|_| rng.random_ratio(2, 3));
        let mut voters: NodeSet = kept.collect();
        for _ in 0..rng.random_range(1..=2) {
            servers += 1;
            voters.insert(NodeId(servers));
        }
        let new = voters.listed();
        lines.push(format!(
            "heal; resume all; restart all; tick 50; submit x=0; tick 9; members {new}"
        ));
        for _ in 0..4 {
            let a = rng.random_range(1..=servers);
            let b = (a + rng.random_range(0..servers - 1)) % servers + 1;
            let line = MOVES.choose(&mut rng).expect("there are moves");
            let line = line.replace("OLD", &old).replace("NEW", &new);
            lines.push(line.replace('A', &format!("s{a}")).replace('B', &format!("s{b}")));
        }
    }
    lines.push("heal; resume all; restart all; tick 60".to_owned());
    lines.join("\n")
}

#[test]
fn random_runs_claim_nothing_false_during_joint_consensus() {
    let mut wrong = Vec::new();
    let mut coverage = Coverage::default();
    for (seed, is_pipelining) in with_either_setting(seeds_or(short_or_long(0..4, 0..40))) {
        let play = parse_play(&random_play(seed)).expect("a play");
        let actions = actions_of(&play);
        let setup = Setup { rules: rules_of(seed, is_pipelining), ..play.setup };
        let all = moments(&setup, &actions);
        let chosen: Vec<_> = all.iter().rev().step_by(all.len().div_ceil(MOMENTS).max(1)).collect();
        let is_asked = |done| chosen.contains(&&done) || done == actions.len();
        if let Err(why) = follow(setup.clone(), &actions, is_asked, &mut coverage) {
            report(&format!("joint-claims-{seed}-{is_pipelining}"), &setup, &actions, &why);
            wrong.push(seed);
        }
    }
    assert!(wrong.is_empty(), "something false is claimed in the seeds {wrong:?}");
    assert!(coverage.has_judged(super::asking::JOINT_TALLY), "no count of two sets was judged");
}

#[test]
fn the_sentences_about_discarded_and_completed_changes_are_true() {
    let rolled_back = "settle; elect s3; settle; heal; tick 40; tick 7";
    let cases = [
        (
            format!("add s5; split 25|134; {rolled_back}"),
            "With no heartbeats, it keeps asking for votes",
        ),
        (
            format!("members s2 s3 s5 s6; split 256|134; {rolled_back}"),
            "With no heartbeats, they keep asking for votes",
        ),
        ("members s1 s2 s3; tick 4".to_owned(), "C_new is committed: the change is complete"),
        ("add s5; tick 2".to_owned(), "The new membership is committed: the change is complete"),
    ];
    for (line, sentence) in cases {
        let play = parse_play(&format!("cluster 4; elect s2; settle; {line}")).expect("a play");
        let mut coverage = Coverage::default();
        let verdict =
            follow(play.setup.clone(), &actions_of(&play), |done| done > 2, &mut coverage);
        assert_eq!(verdict, Ok(()), "{line}");
        assert!(coverage.has_judged(sentence), "{line}");
    }
}
