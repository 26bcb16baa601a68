//! Practice problems as a whole: they pass, they differ, they never change, and guessing does not pay.
//! `spec::practice` checks their answers.

use crate::support::effort::is_long;
use crate::support::practice::{numbers, problem_text, problems, questions};
use granary::cluster::Setup;
use granary::play::pointing::without_pointing;
use granary::play::{Instruction, LogLiteral, Question, Statement};
use granary::session::{BUDGET, LESSONS, NoObserver, Verdict, run_play};
use std::collections::BTreeSet;

#[test]
fn every_problem_passes_and_starts_from_logs_that_can_occur() {
    let textbook = Setup::textbook();
    for (number, play) in problems() {
        assert_eq!(run_play(play, BUDGET, &mut NoObserver).1, Verdict::Held, "{number}");
        assert_eq!(play.preset_warning(), None, "{number}");
        assert_eq!((play.setup.node, play.setup.rules), (textbook.node, textbook.rules));
        assert_eq!(play.setup.nodes, 5, "{number}");
        assert!(play.setup.presets.iter().all(|preset| preset.log.last_index().0 <= 8), "{number}");
    }
}

#[test]
fn every_problem_has_six_questions_and_proves_the_five_answers_about_its_run() {
    for (number, play) in problems() {
        assert_eq!(questions(play).len(), 6, "{number}");
        let is_proof = |pair: &&[Statement]| {
            matches!(
                (&pair[0].what, &pair[1].what),
                (Instruction::Answer(_), Instruction::Expect(_))
            )
        };
        assert_eq!(play.statements.windows(2).filter(is_proof).count(), 5, "{number}");
        let last_page = play.statements.last().and_then(|statement| statement.what.words());
        let next = format!("practice {}.", number + 1);
        assert!(last_page.is_some_and(|text| text.ends_with(&next)), "{number}");
    }
}

#[test]
fn nine_problems_in_ten_have_different_logs_even_if_the_servers_are_renamed() {
    let mut different = BTreeSet::new();
    for (_, play) in problems() {
        let logs = play.setup.presets.iter().map(|preset| LogLiteral::of(&preset.log).folded());
        let mut logs: Vec<_> = logs.collect();
        logs.sort();
        different.insert(logs);
    }
    println!("{} of {} problems have different logs", different.len(), problems().len());
    assert!(different.len() * 10 >= problems().len() * 9);
}

/// Ranks a choice by its index and its text.
type Rank<'a> = &'a dyn Fn(usize, &str) -> i32;

/// The score of a student who picks one of the choices with the highest rank, in percent.
fn score(questions: &[&Question], rank: impl Fn(usize, &str) -> i32) -> f64 {
    let mut total = 0.0;
    let mut count = 0.0;
    for question in questions {
        let choices = question.choices.iter().enumerate();
        let ranks: Vec<_> = choices.map(|(index, choice)| rank(index, &choice.text)).collect();
        let best = ranks.iter().max().copied();
        let tied: f64 = ranks.iter().filter(|rank| Some(**rank) == best).map(|_| 1.0).sum();
        if Some(ranks[question.right]) == best {
            total += 1.0 / tied;
        }
        count += 1.0;
    }
    100.0 * total / count
}

#[test]
fn neither_the_position_nor_the_length_of_a_choice_gives_the_answer_away() {
    let length = |text: &str| i32::try_from(text.len()).expect("a choice is short");
    let strategies: [(&str, Rank<'_>); 6] = [
        ("A", &|index, _| (index == 0).into()),
        ("B", &|index, _| (index == 1).into()),
        ("C", &|index, _| (index == 2).into()),
        ("last", &|index, _| index.try_into().expect("there are few choices")),
        ("longest", &|_, text| length(text)),
        ("shortest", &|_, text| -length(text)),
    ];
    let of_kind = |kind: usize| problems().iter().map(move |(_, play)| &**questions(play)[kind]);
    let mut groups =
        vec![("all questions".to_owned(), (0..6).flat_map(of_kind).collect::<Vec<_>>())];
    // The short form has too few questions of each kind to tell a bias from chance.
    if is_long() {
        groups
            .extend((0..6).map(|kind| (format!("question {}", kind + 1), of_kind(kind).collect())));
    }
    let mut biases = Vec::new();
    for (group, questions) in groups {
        let chance = score(&questions, |_, _| 0);
        for (strategy, rank) in strategies {
            let advantage = score(&questions, rank) - chance;
            println!("{group}, {strategy}: {advantage:+.1} points above {chance:.1}");
            if advantage > 10.0 {
                biases.push(format!("{group}, {strategy}: {advantage:+.1}"));
            }
        }
    }
    assert!(biases.is_empty(), "{biases:#?}");
}

#[test]
fn a_rejection_is_often_right_and_often_wrong() {
    let appends = problems().iter().map(|(_, play)| questions(play)[1]);
    let rejections = appends.filter(|it| it.choices[it.right].text.starts_with("It rejects"));
    let percent = 100 * rejections.count() / problems().len();
    assert!((25..=75).contains(&percent), "{percent}");
}

#[test]
fn in_about_a_third_of_the_problems_the_follower_accepts_and_deletes_a_conflict() {
    let has_deletion = |statement: &Statement| matches!(&statement.what, Instruction::Answer(text) if text.words.contains("conflicts, so it deletes"));
    let deletions = problems().iter().filter(|(_, play)| play.statements.iter().any(has_deletion));
    let percent = 100 * deletions.count() / problems().len();
    println!("accepts and deletes: {percent}");
    let wanted = if is_long() { 29..=37 } else { 23..=43 };
    assert!(wanted.contains(&percent), "{percent}");
}

/// Each named mistake, a lesson that is cited for it, and the words with which a page of that lesson teaches the point.
const MISTAKES: &[(&str, usize, &str)] = &[
    ("compares lengths first", 9, "The last term counts first"),
    ("ignores lengths when last terms tie", 9, "are equal, so the length decides"),
    ("demands a better log", 9, "at least as up-to-date as its own"),
    ("demands all of a voter's entries", 9, "needs only the index and the term of"),
    ("lets a server vote twice", 4, "one vote per term"),
    ("keeps a vote from an old term", 4, "In a new term, each server has a new vote"),
    ("replies without comparing terms", 13, "Each message carries its sender's term"),
    ("replies without checking the log", 8, "lacks the named entry, it rejects"),
    ("rejects a higher term", 14, "hears of a higher term adopts it"),
    ("expects the log to end at prevLogIndex", 8, "although it has more entries after #1"),
    ("rejects a leaderCommit beyond the log", 13, MINIMUM),
    ("confuses prevLogTerm with the message's term", 8, "its term are prevLogIndex and"),
    ("adds every entry at the end", 8, "The leader's entries took their place"),
    ("adds every entry at the end", 13, "adds only entries that it lacks"),
    ("cuts the log where the message ends", 13, "deletes only after a conflict"),
    ("stores only committed entries", 5, "must write #1 to disk first"),
    ("keeps a conflicting log", 8, DELETION),
    ("stores the entries before the check", 8, "only if the one before it matches"),
    ("deletes the mismatched entries", 8, "A rejection deletes nothing"),
    ("copies leaderCommit", 13, MINIMUM),
    ("commits all that the message brings", 5, "This number is leaderCommit"),
    ("ignores leaderCommit", 5, "This number is leaderCommit"),
    ("commits before the check", 13, "When it accepts an append, it commits"),
    ("counts back from the follower's end", 8, "nextIndex after its last entry"),
    ("counts the accepted message too", 8, "Twice. Now s2 sends everything after"),
    ("does not count the first heartbeat", 8, "heartbeat names its last entry"),
    ("keeps conflicting entries", 8, DELETION),
    ("deletes only the first conflict", 8, DELETION),
    ("deletes only what is overwritten", 8, DELETION),
    ("keeps the first conflicting entry", 8, DELETION),
    ("deletes the matching entry too", 8, DELETION),
    ("cuts the log to the leader's length", 13, "deletes only after a conflict"),
    ("commits an old entry by counting its copies", 11, OWN_TERM),
    ("forgets the leader's own copy", 5, "Counting its own"),
    ("copies the index in the reply", 5, "the confirmed index as matchIndex. Counting its own"),
    ("copies the index in the reply", 11, OWN_TERM),
    ("lets one follower's copy suffice", 5, "two disks with the entry. It does not say ok"),
    ("commits what all servers have", 5, "all five disks. Three were enough"),
    ("commits what all servers have", 11, OWN_TERM),
    ("commits all that the leader has", 5, "When more than half have it on disk"),
    ("counts one entry beyond each matchIndex", 8, "matchIndex says how far the logs"),
    ("confuses matchIndex with nextIndex", 8, "matchIndex 3 and nextIndex 4"),
    ("commits just the entries from earlier terms", 11, "together with a new one"),
    ("assumes that an entry on a majority is safe", 11, "although three of the five"),
    ("assumes that any server can become leader", 9, "lacks it, and cannot win"),
    ("lets the terms in a log decrease", 8, "Terms never fall along a log"),
    ("breaks Log Matching", 8, "The paper calls this Log Matching"),
    ("begins one term at two indexes", 10, "begin it at the same index"),
];
const MINIMUM: &str = "up to leaderCommit or to the append's last entry, whichever is lower";
const DELETION: &str = "deleted its first conflicting entry and all after it";
const OWN_TERM: &str = "counts copies only for entries from its own term";

/// The mistakes that a reply names, each with its lesson. Two mistakes may share one lesson.
fn cited_lessons(reply: &str) -> impl Iterator<Item = (&str, usize)> {
    let (sentence, rest) = reply.split_once(" (lesson").expect("a reply names a lesson");
    let (lessons, _) = rest.split_once(')').expect("the bracket closes");
    let lessons = numbers(lessons).into_iter().map(|it| it.try_into().expect("it is small"));
    sentence.trim_start_matches("That ").split(", and ").zip(lessons.cycle())
}

/// Only pages count, because a student sees the reply to a choice only after picking it.
#[test]
fn the_lesson_that_is_cited_for_a_mistake_teaches_the_point() {
    for (name, number, words) in MISTAKES {
        let lesson = LESSONS[number - 1].play().expect("it is a play");
        let mut pages = lesson.statements.iter().filter_map(|statement| statement.what.words());
        assert!(pages.any(|page| without_pointing(page).contains(words)), "{name}: {number}");
    }
    let choices =
        problems().iter().flat_map(|(_, play)| questions(play)).flat_map(|it| it.choices.iter());
    let cited: BTreeSet<_> =
        choices.filter_map(|choice| choice.reply.as_deref()).flat_map(cited_lessons).collect();
    let checked: BTreeSet<_> = MISTAKES.iter().map(|&(name, number, _)| (name, number)).collect();
    let unchecked: Vec<_> = cited.difference(&checked).collect();
    assert!(unchecked.is_empty(), "unchecked: {unchecked:?}");
    // The short form has too few problems for the rarest mistakes.
    let is_unused = |name: &&str| cited.iter().all(|(cited_name, _)| cited_name != name);
    let unused: Vec<_> = MISTAKES.iter().map(|(name, ..)| *name).filter(is_unused).collect();
    assert!(!is_long() || unused.is_empty(), "never cited: {unused:?}");
}

#[test]
fn a_follower_that_must_not_copy_leader_commit_is_offered_that_mistake() {
    let mut count = 0;
    for (number, play) in problems() {
        let question = questions(play)[1];
        let Some((_, rest)) = question.text.split_once("leaderCommit ") else { continue };
        let right = &question.choices[question.right].text;
        let leader_commit = numbers(rest)[0];
        if right.starts_with("It accepts") && numbers(right)[0] < leader_commit {
            let copied = format!("It accepts; commitIndex {leader_commit}");
            assert!(question.choices.iter().any(|it| *it.text == copied), "{number}");
            count += 1;
        }
    }
    assert!(count > 0);
}

#[test]
fn a_candidate_that_skips_a_term_is_said_to_time_out_twice() {
    for (number, play) in problems() {
        let text = &questions(play)[0].text;
        let terms = text.split("term ").skip(1).map(|rest| numbers(rest)[0]);
        let skips_term = terms.collect::<BTreeSet<_>>().len() > 1;
        assert_eq!(text.contains("times out twice"), skips_term, "{number}: {text}");
    }
}

/// A teacher assigns a problem by its number. The checksum may change only with the version.
#[test]
fn a_number_gives_the_same_problem_on_every_machine() {
    let numbers = (0..20).chain([41, 4_294_967_296, 999_999_999_999]);
    let texts: String = numbers.map(problem_text).collect();
    assert!(
        texts.starts_with(&format!("title \"Practice 0 (Granary {})\"", env!("CARGO_PKG_VERSION")))
    );
    // Printed sheets stay valid as long as the problems are those of 0.1.15.
    let texts = texts.replace(env!("CARGO_PKG_VERSION"), "0.1.15");
    assert_eq!(crc32fast::hash(texts.as_bytes()), 3_435_342_236);
}

/// On paper, a leader without that entry in an earlier question would show that the entry can be lost.
#[test]
fn no_earlier_question_shows_a_winner_without_the_entry_of_the_fifth() {
    for (number, play) in problems() {
        let fifth = &questions(play)[4].text;
        let (holders, _) =
            fifth.split_once(" have #").expect("it names the servers with the entry");
        let first = questions(play)[0];
        let (_, outcome) =
            first.choices[first.right].text.split_once("; ").expect("it has two parts");
        assert!(outcome.strip_suffix(" wins").is_none_or(|it| holders.contains(it)), "{number}");
        let mut winner_count = 0;
        for statement in &play.statements {
            let Some(text) = statement.what.words().map(|text| without_pointing(text)) else {
                continue;
            };
            let Some((before, _)) = text.split_once(" wins term ") else { continue };
            let winner = before.rsplit(' ').next().expect("it has a word");
            assert!(holders.contains(winner), "{number}: {text} {fifth}");
            winner_count += 1;
        }
        assert_eq!(winner_count, 3, "{number}");
    }
}
