//! An election can be read from the rows: who is standing, who voted for whom, and how many votes are missing.

use super::{count_on_wires, message_labels, remarks};
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::NodeId;
use granary::node::Role;
use granary::tui::toolkit::picture::placed::Ink;

const SPLIT_VOTE: &str = "elect s1 s3 s5; deliver s3->s2; flush";
const LOG_BEHIND: &str =
    "elect s1; settle; isolate s3; submit s1 a=1; settle; heal; elect s3; flush";

#[test]
fn each_row_has_its_tally_or_its_vote() {
    for servers in 3..=9 {
        for rest in ["tick", "deliver s3->s2; tick", "split s1 s2; tick"] {
            let mut window = after(servers, &format!("elect s1 s3; {rest}"));
            let expected = window.view().nodes().filter_map(|node| {
                let needed = servers / 2 + 1;
                let words = match (node.role()?, node.votes().len()) {
                    (Role::Candidate, 1) => format!("has 1 vote, needs {needed}"),
                    (Role::Candidate, votes) => format!("has {votes} votes, needs {needed}"),
                    // A vote for a winner needs no remark.
                    _ if node.hard_state().vote == window.view().leader() => return None,
                    _ => format!("voted for {}", node.hard_state().vote?),
                };
                Some((node.id().0, words))
            });
            let expected: Vec<_> = expected.collect();
            assert!(expected.len() as u64 == servers || servers == 3);
            for size in SIZES.into_iter().chain([(60, 20)]) {
                window.size = size;
                for (server, words) in &expected {
                    window.sees_remark(*server, words);
                }
            }
        }
    }
}

#[test]
fn a_vote_of_an_earlier_term_does_not_seem_to_count() {
    for (width, height) in SIZES {
        let mut window = after(5, SPLIT_VOTE).sized(width, height);
        window.sees_remark(4, "voted for s1").line("elect s1");
        window.assert_status(1, "CANDIDATE 2").sees_remark(1, "has 1 vote");
        window.assert_status(3, "CANDIDATE 1").sees_remark(3, "has 2 votes");
        assert_eq!(remarks(&mut window, 4), "", "\n{}", window.shown());
        window.line("flush");
        assert!((1..=5).all(|server| !remarks(&mut window, server).contains("voted")));
    }
}

#[test]
fn a_row_mentions_only_a_refusal_that_a_log_has_caused() {
    for (width, height) in SIZES {
        assert_eq!(remarks(&mut after(5, SPLIT_VOTE).sized(width, height), 2), "voted for s3");
        after(3, LOG_BEHIND).sized(width, height).sees_remark(2, "refused s3");
    }
}

#[test]
fn a_vote_stands_out_among_refusals_by_its_word_and_its_ink() {
    for (width, height) in SIZES {
        let mut window = after(5, "elect s1 s3 s5; deliver s3->s2; tick").sized(width, height);
        let counts = ["yes", "no"].map(|word| count_on_wires(&mut window, word));
        assert_eq!(counts, [1, 4], "\n{}", window.shown());
        for label in message_labels(window.rows()) {
            assert_eq!(label.ink != Ink::Alert, label.text.contains("yes"), "{label:?}");
        }
    }
}

/// A server may have voted although it has no vote on record: a preset can omit the vote, and a disk can lose it.
#[test]
fn a_missing_vote_is_not_called_a_vote_that_was_never_cast() {
    for statements in [
        "new cluster 3; preset s1 log=[1 2]; preset s2 log=[1 2]; preset s3 log=[1]",
        "elect s1; settle; crash s2; wipe s2; restart s2; tick 4",
    ] {
        let mut window = after(3, "").sized(120, 40);
        window.line(statements).misses("has not voted");
        assert_eq!(window.picture().row(NodeId(2)).map(|row| row.voted_for), Some(None));
        let shown = window.shown();
        let (_, votes) = shown.split_once("votedFor").expect("Variables is shown");
        assert_eq!(votes.split_whitespace().nth(1), Some("-"), "\n{shown}");
        assert!(!remarks(&mut window, 2).contains("vote"), "{shown}");
    }
}

#[test]
fn a_refusal_of_an_earlier_term_is_not_shown_for_this_election() {
    let mut window = after(3, LOG_BEHIND);
    window.sees_remark(2, "refused s3").line("elect s1; deliver s1->s2");
    let vote = window.picture().rows[1].open_vote;
    assert_eq!(vote.map(|vote| vote.candidate), Some(NodeId(1)));
    assert!(!remarks(&mut window, 2).contains("refused"), "{}", window.shown());
}

#[test]
fn the_presenter_view_explains_a_split_vote() {
    let mut window = after(5, SPLIT_VOTE).sized(120, 40);
    window.keys("V").sees("The vote is split: no server can win term 1.");
    window.line("elect s1").misses("The vote is split");
    let mut window =
        after(3, "elect s1; settle; isolate s3; submit s1 x=1; settle; heal").sized(120, 40);
    window.line("elect s3; flush").keys("V").sees("s3 cannot get enough votes");
}
