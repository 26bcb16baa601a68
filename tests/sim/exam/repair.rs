//! The repair, and the check of a stated leader. Random logs compare the answers with what real servers do.

use super::{FIGURE_7, analyse, run_text, terms_of, text_of};
use crate::support::effort::short_or_long;
use granary::exam::Repair;
use granary::ids::{Index, NodeId, Term};
use granary::rng::{Purpose, SeededRng};
use std::fmt::Write;

fn stated_repair(text: &str) -> Repair {
    let answers = analyse(text);
    answers.repair(answers.logs().leader().expect("a leader is stated"))
}

#[test]
fn extra_entries_of_figure_7_stay_until_the_leader_appends() {
    let followers = analyse(FIGURE_7).repair(NodeId(1)).followers;
    let rejections: Vec<_> = followers.iter().map(|follower| follower.rejected.len()).collect();
    assert_eq!(rejections, [1, 6, 0, 0, 5, 7]);
    assert_eq!(followers[3].changes, "keeps #11-12 until s1 appends a new entry");
    assert_eq!(followers[5].checks, "rejects prevLogIndex 10 to 4; accepts 3");
}

#[test]
fn the_term_of_a_stated_leader_decides_what_it_can_commit() {
    let cases = [
        ("leader: 1 2 2 / 1 2 / 1", "already leads term 2", "can already commit #1-2"),
        ("leader: 1 2 2 / 1 / 1", "already leads term 2", "once a majority has #3"),
        ("leader for term 5: 1 2 2 / 1 2 / 1", "has just won term 5", "cannot commit #1-3"),
        ("leader for term 4: 1 2 / 1 2 / 1 3", "already leads term 4", "cannot commit #1-2"),
        ("leader: 1 2 / 1 2 2 / 1", "has just won term 3", "cannot commit #1-2"),
    ];
    for (text, assumption, commit) in cases {
        let repair = stated_repair(text);
        assert!(repair.objection.is_none() && repair.assumption.contains(assumption), "{repair:?}");
        assert!(repair.conclusions.concat().contains(commit), "{repair:?}");
    }
}

#[test]
fn an_impossible_leader_is_named_in_the_first_answer() {
    let cases = [
        ("leader for term 6: 2 / a: 2 4 / b: 2 4", "a and b would have refused", 2),
        // This server did win term 3, before the others got their entries from a later leader.
        ("leader for term 3: 1 3 / 1 2 2 / 1 2 2", "cannot be the current leader in term 3", 2),
        ("leader for term 3: 2 / a: 2 4 / b: 2", "a already has an entry from term 4", 0),
        ("leader for term 2: 2 / a: 2 2 / b: 2", "a has #2 from that term", 0),
    ];
    for (text, reason, repairs) in cases {
        assert!(analyse(text).rows()[0].text.contains(reason), "{text}");
        assert_eq!(stated_repair(text).followers.len(), repairs, "{text}");
    }
}

#[test]
fn a_follower_that_contradicts_the_leader_is_left_out() {
    let repair = stated_repair("leader: 2 4 4 / a: 3 4 / b: 2 4 3 / c: 2");
    assert_eq!(repair.followers.iter().map(|it| it.server).collect::<Vec<_>>(), [NodeId(4)]);
}

/// Logs in which each term continues a prefix of some log. They ignore votes, so many need a larger cluster.
pub(super) fn random_logs(rng: &mut SeededRng) -> Vec<Vec<u8>> {
    let mut below =
        |end: usize| usize::try_from(rng.range(0..=end as u64 - 1)).expect("it is small");
    let mut logs = vec![Vec::new(); 2 + below(4)];
    for term in 1..=4 {
        let mut source = logs[below(logs.len())].clone();
        source.extend(vec![term; below(4)]);
        for log in &mut logs {
            if below(2) == 0 {
                *log = source[..source.len().saturating_sub(below(3))].to_vec();
            }
        }
    }
    logs
}

/// Elects s1 among eleven real servers, and compares their rejections and their logs with the answer.
fn check_against_servers(logs: &[Vec<Term>], repair: &Repair, backtrack: &str, pipeline: &str) {
    let mut play = format!(
        "cluster 11; set election off; set pipeline {pipeline}; set noop off; set backtrack {backtrack}\n"
    );
    for (number, log) in (1..).zip(logs) {
        let terms: Vec<_> = log.iter().map(ToString::to_string).collect();
        writeln!(play, "preset s{number} log=[{}]", terms.join(" ")).expect("it is a string");
    }
    play.push_str("elect s1; flush\n");
    for follower in &repair.followers {
        let rejected =
            if backtrack == "one" { &follower.rejected } else { &follower.rejected_by_term };
        writeln!(play, "expect rejected s1->{} = {}", follower.server, rejected.len())
            .expect("it is a string");
    }
    let repaired = terms_of(&run_text(&play));
    let extended = terms_of(&run_text(&format!("{play}submit s1 x=1; flush")));
    let only_in = |log: &[Term], other: &[Term]| -> Vec<Index> {
        let slots = (0..log.len()).filter(|slot| log.get(*slot) != other.get(*slot));
        slots.map(|slot| Index(slot as u64 + 1)).collect()
    };
    for follower in &repair.followers {
        let slot = follower.server.slot();
        assert_eq!(follower.deletes, only_in(&logs[slot], &repaired[slot]), "{play}");
        assert_eq!(follower.appends, only_in(&repaired[slot], &logs[slot]), "{play}");
        assert_eq!(follower.deletes_later, only_in(&repaired[slot], &extended[slot]), "{play}");
        assert_eq!(follower.agrees_to.0, (logs[0].len() - follower.appends.len()) as u64, "{play}");
    }
}

#[test]
fn real_servers_repair_random_logs_as_answered() {
    let mut seen = String::new();
    for seed in 0..short_or_long(150, 2000) {
        let logs = random_logs(&mut SeededRng::new(seed, Purpose::Network, 0, 0));
        let label = if seed % 2 == 0 { "leader: " } else { "" };
        let answers = analyse(&format!("{label}{}", text_of(&logs)));
        let repair = answers.repair(NodeId(1));
        assert_eq!(repair.followers.len(), logs.len() - 1, "{logs:?}");
        for backtrack in ["one", "term"] {
            for pipeline in ["on", "off"] {
                check_against_servers(&answers.logs().terms(), &repair, backtrack, pipeline);
            }
        }
        if label.is_empty() {
            let election = run_text(&format!("{}elect s1; flush", answers.preset_play()));
            assert_eq!(election.view().leader().is_some(), repair.objection.is_none(), "{logs:?}");
        }
        for follower in &repair.followers {
            run_text(&answers.repair_play(NodeId(1), follower.server).expect("it has a play"));
        }
        write!(seen, "{repair:?}").expect("it is a string");
    }
    for case in ["deletes #", "keeps #", "already leads", "would have refused", "fewer rejections"]
    {
        assert!(seen.matches(case).count() >= 5, "{case}");
    }
}

#[test]
fn the_longest_logs_and_any_label_have_a_play() {
    let long = format!("leader: {} / {} / -", "2 ".repeat(100), "1 ".repeat(100));
    for text in [&long, "leader: 1 2 / a\\$i: 1"] {
        run_text(&analyse(text).repair_play(NodeId(1), NodeId(2)).expect("it has a play"));
    }
}

#[test]
fn only_the_committed_entries_of_the_leaders_own_log_need_no_counting() {
    let conclusions = |text, leader| analyse(text).repair(NodeId(leader)).conclusions.concat();
    assert!(conclusions("1 2 commit=2 / 1 2 / 1 1", 2).contains("already committed up to #2"));
    assert!(conclusions("1 2 commit=2 / 1 2 / 1 1", 3).contains("s3 cannot commit #2 by counting"));
    assert!(!conclusions("1 1 commit=2 / 1 / 1", 1).contains("already committed"));
}

#[test]
fn the_repair_of_a_stale_leader_agrees_with_the_verdict() {
    let objection = stated_repair("A: 1 leader term=3 / B: 1 2 term=4 / C: 1 2").objection;
    assert!(
        objection.expect("A is not the current leader").starts_with("Here, A is a stale leader.")
    );
}
