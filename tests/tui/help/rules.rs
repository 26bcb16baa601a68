//! The help leads to a rule's play, from the rule's name and from a question about Raft without that rule.

use super::paper::{open_name, searching};
use crate::support::window::TestWindow;
use granary::node::rules::RULES;
use granary::tui::frontends::printed_help::search_help;

/// The plays that the command line offers for a search, in order.
fn printed_plays(search: &str) -> Vec<String> {
    let lines = search_help(search, 1000);
    let names = lines.iter().filter_map(|line| line.trim().strip_prefix("See it: granary-tui "));
    names.map(str::to_owned).collect()
}

/// The play that Enter leads to. One press may end the question, and one may show the whole of a guess.
fn opened_play(window: &mut TestWindow) -> Option<&'static str> {
    (0..3).find_map(|_| open_name(window.keys("Enter")))
}

fn with_second_result_selected(search: &str) -> TestWindow {
    let mut window = searching(search);
    // A heading comes between the first two results.
    window.keys("Down Down");
    window
}

fn leads_straight_to(search: &str, rule: &str) -> bool {
    let play = format!("rules/{rule}");
    printed_plays(search).first() == Some(&play)
        && opened_play(&mut searching(search)) == Some(&play)
}

#[test]
fn the_name_of_a_rule_leads_to_its_play() {
    for name in RULES.iter().map(|rule| rule.word) {
        let play = format!("rules/{name}");
        assert!(leads_straight_to(&play, name), "{play}");
        assert!(printed_plays(&name.replace('-', " ")).contains(&play), "{name}");
        if name.contains('-') {
            assert!(leads_straight_to(name, name), "{name}");
            assert!(leads_straight_to(&format!("what is `{name}` for?"), name), "{name}");
        }
    }
}

#[test]
fn a_name_that_is_an_ordinary_word_is_explained_before_its_rule() {
    let mut window = searching("majority");
    window.sees_marked("What is a majority").keys("Down Enter");
    assert_eq!(open_name(&window), Some("rules/majority"));
}

#[test]
fn a_guess_names_its_play() {
    let question = "what if two servers disagree";
    assert!(search_help(question, 80)[0].starts_with("Closest match"));
    assert_eq!(printed_plays(question)[0], "lessons/log-conflict-repair");
    searching(question).sees("opens lesson 8");
}

#[test]
fn a_reply_before_the_sync_leads_to_its_rule() {
    let question = "what if a follower replies before it writes to disk";
    assert!(leads_straight_to(question, "ack-after-sync"));
}

#[test]
fn every_way_to_ask_what_breaks_leads_to_the_rule_if_there_is_one() {
    for opening in ["what goes wrong if", "what could go wrong if", "what would break if"] {
        for (cause, rule) in [
            ("a leader overwrites its log", "leader-keeps-its-log"),
            ("a leader deletes its own entries", "leader-keeps-its-log"),
            ("timeouts are not random", "random-timeouts"),
            ("a retry is applied twice", "retry-applies-once"),
        ] {
            let question = format!("{opening} {cause}");
            assert!(leads_straight_to(&question, rule), "{:#?}", search_help(&question, 1000));
        }
        for fault in ["the leader crashes", "a heartbeat is lost", "the network splits"] {
            let lines = search_help(&format!("{opening} {fault}"), 1000);
            assert!(!lines[1].contains("Rule: "), "{opening} {fault}: {lines:#?}");
        }
    }
}

#[test]
fn a_question_about_what_goes_wrong_is_told_the_outcome_first() {
    for (cause, outcome) in [
        ("a leader commits entries from old terms", "replaces the committed entry"),
        ("a server votes twice", "two leaders"),
        ("there is no election restriction", "overwrites the committed write"),
    ] {
        let lines = search_help(&format!("what goes wrong if {cause}"), 1000);
        let first_answer = lines.iter().take_while(|line| !line.is_empty());
        assert!(first_answer.cloned().collect::<String>().contains(outcome), "{lines:#?}");
    }
}

/// An answer that explains the topic may come before the rule.
#[test]
fn a_what_if_question_has_the_play_of_its_rule_first_or_second() {
    let cases: Vec<_> =
        include_str!("what-if.txt").lines().filter_map(|line| line.split_once('\t')).collect();
    let mut misses = Vec::new();
    let mut first_count = 0;
    for &(rule, question) in &cases {
        let play = format!("rules/{rule}");
        if leads_straight_to(question, rule) {
            first_count += 1;
        } else if !printed_plays(question).contains(&play)
            || opened_play(&mut with_second_result_selected(question)) != Some(&play)
        {
            misses.push(question);
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
    assert!(4 * first_count >= 3 * cases.len(), "{first_count}");
    for rule in RULES {
        assert!(cases.iter().any(|(name, _)| *name == rule.word), "{}", rule.word);
    }
}

#[test]
fn a_question_about_a_fault_that_raft_handles_does_not_begin_with_a_rule() {
    for question in [
        "what if the new leader crashes immediately",
        "what if a leader sees a higher term",
        "what if a vote request is lost",
        "what if a heartbeat is lost",
        "what if an old leader comes back",
    ] {
        assert!(!search_help(question, 1000)[1].contains("Rule: "), "{question}");
    }
}

#[test]
fn a_rule_with_the_same_words_does_not_outrank_the_answer() {
    for (situation, title) in [
        ("a follower loses contact with the leader but not with the others", "some links fail"),
        ("the leader loses contact with a follower", "some links fail"),
        ("a candidate gets an append from a leader", "What does a candidate do"),
        ("a majority of servers is down", "the majority is lost"),
        ("a follower has a conflicting entry", "log repaired"),
    ] {
        let lines = search_help(&format!("what if {situation}"), 1000);
        assert!(lines[1].contains(title), "{situation}: {lines:#?}");
    }
}

#[test]
fn the_answer_for_a_rule_ends_with_what_breaks_in_its_play() {
    let claims = [
        ("gets two leaders", "election-safety"),
        ("stores disagree", "state-machine-safety"),
        ("different entries at one index", "state-machine-safety"),
        ("write is lost", "acknowledged-kept"),
        ("next leader lacks", "leader-completeness"),
        ("read is stale", "linearizable"),
        ("applied a second time", "exactly-once"),
    ];
    for rule in RULES {
        let name = format!("rules/{}", rule.word);
        let lines = search_help(&name, 1000);
        let (_, outcome) = lines[2].rsplit_once(". ").expect("it has several sentences");
        assert!(outcome.starts_with("Without the rule, "), "{name}: {outcome}");
        let play = granary::session::shipped_play(&name).expect("a rule has a play").text;
        for (_, invariant) in claims.iter().filter(|(claim, _)| outcome.contains(claim)) {
            assert!(play.contains(&format!("expect violation {invariant}")), "{name}: {outcome}");
        }
    }
}

#[test]
fn a_request_for_instructions_is_not_taken_for_a_what_if_question() {
    for question in ["how would i crash a server", "how do i crash a server"] {
        let lines = search_help(question, 1000);
        assert!(lines[1].contains("How do I crash or restart a server?"), "{lines:#?}");
        assert!(!lines.concat().contains("Rule: "), "{lines:#?}");
    }
}

#[test]
fn a_question_about_a_concept_leads_to_its_explanation() {
    for (question, title) in [
        ("quorum intersection", "Why is a majority needed"),
        ("what if terms did not exist", "What is a term?"),
        ("different quiz for each student", "Print a worksheet"),
    ] {
        let lines = search_help(question, 1000);
        assert!(lines[1].contains(title), "{question}: {lines:#?}");
    }
}
