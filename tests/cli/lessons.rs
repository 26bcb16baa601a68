//! The `lessons` command: the list, the lecturer's guide, and hand-outs.

use crate::structure::texts::Phrase;
use crate::support::cli::run;
use crate::support::lectures::lecture_names;
use granary::play::Instruction;
use granary::play::pointing::without_pointing;
use granary::session::{CHALLENGES, LESSONS, ShippedPlay, all_shipped, shipped_play};

#[test]
fn every_lesson_and_challenge_is_listed_with_the_name_that_opens_it() {
    let listed = run(&["lessons"]);
    assert_eq!((listed.code, listed.err.as_str()), (0, ""));
    for shipped in LESSONS.iter().chain(CHALLENGES) {
        let title = shipped.play().and_then(|play| play.title).expect("it has a title");
        let line = format!("{title}: {}", shipped.name);
        assert!(listed.out.lines().any(|other| other.ends_with(&line)), "{line}");
    }
    assert!(listed.out.lines().all(|line| line.chars().count() <= 80), "{}", listed.out);
}

#[test]
fn the_guide_begins_with_the_lecture_and_has_every_question_with_its_right_answer() {
    let guide = run(&["lessons", "--guide"]);
    assert_eq!((guide.code, guide.err.as_str()), (0, ""));
    assert!(guide.out.starts_with("A lecture of 45 minutes"));
    assert_eq!(run(&["help", "lecture"]).out, guide.out);
    assert!(guide.out.lines().all(|line| line.chars().count() <= 80), "{}", guide.out);
    let said = guide.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for lesson in LESSONS {
        for statement in lesson.play().expect("it is a play").statements {
            if let Instruction::Ask(question) = &statement.what {
                let right = &question.choices[question.right].text;
                let asked = without_pointing(&question.text);
                assert!(said.contains(&format!("{asked} * {right}")), "{}", lesson.name);
            }
        }
    }
}

#[test]
fn each_lecture_has_a_guide_that_names_it() {
    for name in lecture_names() {
        let guide = run(&["help", name]);
        assert_eq!((guide.code, guide.err.as_str()), (0, ""));
        assert!(guide.out.contains(&format!("Begin with\n\n    granary-tui {name}\n")), "{name}");
        assert!(guide.out.lines().all(|line| line.chars().count() <= 80), "{}", guide.out);
        assert_eq!(run(&[name, "--guide"]).out, guide.out);
        assert_eq!(run(&["lessons", "--guide", name]).out, guide.out);
    }
}

#[test]
fn the_guide_of_one_lesson_is_selected_by_name() {
    let guide = run(&["lessons", "--guide", "figure-8"]);
    assert!(guide.out.starts_with("Lesson 11: Figure 8\n"), "{}", guide.out);
    assert_eq!(guide.out.lines().filter(|line| line.starts_with("Lesson ")).count(), 1);
    assert_eq!(run(&["lessons", "--guide", "lessons/figure-8"]).out, guide.out);
    let wrong = run(&["lessons", "--guide", "figure-9"]);
    assert_eq!((wrong.code, wrong.out.as_str()), (2, ""));
    assert!(wrong.err.contains("did you mean `figure-"), "{}", wrong.err);
}

#[test]
fn the_guide_has_every_text_and_reply_and_a_reason_for_every_answer() {
    let guide = run(&["lessons", "--guide", "all"]);
    assert_eq!((guide.code, guide.err.as_str()), (0, ""));
    assert!(guide.out.lines().all(|line| line.chars().count() <= 80), "{}", guide.out);
    let said = guide.out.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut answers = 0;
    for shipped in LESSONS.iter().chain(CHALLENGES) {
        for statement in shipped.play().expect("it is a play").statements {
            let mut texts: Vec<_> = statement.what.words().into_iter().cloned().collect();
            if let Instruction::Ask(question) = &statement.what {
                texts.extend(
                    question
                        .choices
                        .iter()
                        .flat_map(|one| [Some(one.text.clone()), one.reply.clone()])
                        .flatten(),
                );
            }
            for text in texts {
                assert!(said.contains(&*without_pointing(&text)), "{}: {text}", shipped.name);
            }
            answers += usize::from(matches!(statement.what, Instruction::Answer(_)));
        }
    }
    assert_eq!(said.matches("Why: s").count(), answers);
}

#[test]
fn printed_texts_have_no_markup_but_json_has_them_as_written() {
    let names: Vec<_> = all_shipped().map(|play| play.name).collect();
    let run_all = |option: &[&str]| run(&[&["run"], option, &names].concat()).out;
    let printed = [
        run_all(&[]),
        run_all(&["--mended"]),
        run(&["lessons", "--guide", "all"]).out,
        run(&["lessons", "--guide"]).out,
        lecture_names().map(|name| run(&[name, "--hand-out"]).out).collect(),
        run(&["help", "which", "servers", "vote", "for", "s5"]).out,
    ];
    for text in &printed {
        // A phrase may be wrapped.
        let text = text.replace('\n', " ");
        assert!(!text.is_empty());
        assert_eq!(Phrase::all_in(&text).first().map(|phrase| phrase.text), None);
    }
    assert!(printed[0].contains("In term T, s1, s2 and s3 stored x=1. In"));
    assert!(run_all(&["--json"]).contains("In term T, [s1, s2 and s3 stored x=1]. In"));
}

#[test]
fn a_sheet_for_students_has_every_question_and_gives_nothing_away() {
    let of_lectures = lecture_names().map(|name| (name, vec![name, "--hand-out"]));
    let of_lesson = ("lessons/figure-8", vec!["lessons", "--hand-out", "figure-8"]);
    for (name, words) in of_lectures.chain([of_lesson]) {
        let sheet = run(&words);
        assert_eq!((sheet.code, sheet.err.as_str()), (0, ""));
        assert!(sheet.out.lines().all(|line| line.chars().count() <= 80), "{}", sheet.out);
        let said = sheet.out.split_whitespace().collect::<Vec<_>>().join(" ");
        let play = shipped_play(name).and_then(ShippedPlay::play).expect("it is a play");
        for statement in play.statements {
            let Instruction::Ask(question) = &statement.what else { continue };
            let asked = without_pointing(&question.text);
            assert!(said.contains(&format!("{asked} [ ] A {}", question.choices[0].text)));
            let mut replies = question.choices.iter().filter_map(|choice| choice.reply.as_ref());
            assert!(!replies.any(|reply| said.contains(&**reply)), "{said}");
        }
    }
    let sheet = run(&["lecture", "--hand-out"]);
    for words in [
        "Raft in 45 minutes",
        "Name: ___",
        "\nWhose log wins?\n",
        "s1  1 x=1  2 x=2",
        "Because ___",
    ] {
        assert!(sheet.out.contains(words), "{words}:\n{}", sheet.out);
    }
    assert!(!sheet.out.contains("What to remember"), "a heading with nothing below it");
    let nothing = run(&["figure-7", "--hand-out"]);
    assert_eq!((nothing.code, nothing.out.as_str()), (2, ""));
    assert!(nothing.err.contains("has no questions"), "{}", nothing.err);
}

#[test]
fn a_sheet_names_the_entries_that_are_not_commands() {
    let sheet = run(&["lecture-2", "--hand-out"]).out;
    for entry in ["1 no-op", "1 members s1 s2 s3 s4 s5", "1 C_old,new (old s1 s2 s3, new s1 s2"] {
        assert!(sheet.contains(entry), "{entry}:\n{sheet}");
    }
}

#[test]
fn there_is_a_sheet_for_each_lesson_with_questions() {
    let all = run(&["lessons", "--hand-out", "all"]);
    assert_eq!((all.code, all.err.as_str()), (0, ""));
    let has_questions = |shipped: &&ShippedPlay| {
        let play = shipped.play().expect("it is a play");
        play.statements.iter().any(|statement| matches!(statement.what, Instruction::Ask(_)))
    };
    let asking: Vec<_> = LESSONS.iter().chain(CHALLENGES).filter(has_questions).collect();
    for shipped in &asking {
        let sheet = run(&["lessons", "--hand-out", shipped.name]).out;
        assert!(all.out.contains(&sheet), "{}", shipped.name);
    }
    assert_eq!(all.out.matches("Name: ___").count(), asking.len());
}

#[test]
fn a_lecture_is_also_named_by_its_number() {
    for (number, name) in (1..).zip(lecture_names()) {
        let sheet = run(&["lecture", &number.to_string(), "--hand-out"]);
        assert_eq!((sheet.code, sheet.out), (0, run(&[name, "--hand-out"]).out));
    }
    assert_eq!(run(&["lecture", "9", "--hand-out"]).code, 2);
}

#[test]
fn a_lecture_begins_at_the_chapter_of_a_minute() {
    let frame = run(&["lecture", "--from", "27", "--print", "--size", "80x24"]);
    assert_eq!((frame.code, frame.err.as_str()), (0, ""));
    assert!(frame.out.contains("Now s4 crashes, and the network is healed."), "{}", frame.out);
    let second = run(&["lecture-2", "--from", "28", "--print", "--size", "80x24"]);
    assert!(second.out.contains("A client adds 10 to bal."), "{}", second.out);
    let other = run(&["figure-7", "--from", "27", "--print"]);
    assert_eq!(other.code, 2);
    assert!(other.err.contains("this play has no chapters"), "{}", other.err);
}
