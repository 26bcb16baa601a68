//! Practice problems as a whole: they pass, they differ, they never change, and guessing does not pay.
//! `spec::practice` checks their answers.

use crate::support::effort::is_long;
use crate::support::practice::{numbers, problem_text, problems, questions};
use granary::cluster::Setup;
use granary::play::pointing::without_pointing;
use granary::play::{Instruction, LogLiteral, Question, Statement};
use granary::session::{BUDGET, NoObserver, Verdict, run_play};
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
    assert_eq!(crc32fast::hash(texts.as_bytes()), 4_009_175_798);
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
