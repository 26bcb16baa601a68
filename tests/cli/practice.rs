//! Practice problems and numbered lessons on the command line, and the logs on a worksheet.

use crate::support::cli::{Folder, RunOutput, program, run, run_command};
use crate::support::practice::{numbers, problem_text, problems, questions};
use granary::play::parse_play;
use granary::play::statement::ANSWER_LETTERS;
use std::collections::BTreeSet;

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

fn output(line: &str) -> String {
    let ran = run(&words(line));
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{line}");
    ran.out
}

fn run_in(folder: &Folder, line: &str) -> RunOutput {
    run_command(program(&words(line)).current_dir(folder.path("")), b"")
}

#[test]
fn a_problem_can_be_named_wherever_a_play_can() {
    for name in ["practice 73", "practice-73", "Practice 073", "practise 73"] {
        assert_eq!(output(&format!("plays {name}")), problem_text(73));
        assert_eq!(output(&format!("run --quiet {name}")), "ok practice 73\n");
        for command in ["{} --print", "--print {}", "lessons --guide {}"] {
            let shown = output(&command.replace("{}", name));
            assert!(shown.contains("Practice 73 (Granary "), "{command}: {shown}");
        }
    }
    assert_eq!(run(&["plays", "practice 73"]).out, problem_text(73));
    assert_eq!(output("run -q practice 5 practice 6").lines().count(), 2);
    assert!(
        run(&["find", "s2 role=candidate", "practice", "73", "--at", "start"])
            .out
            .contains("elect s2")
    );
}

#[test]
fn practice_alone_picks_a_problem() {
    let title = |_| output("plays practice").lines().next().map(str::to_owned);
    assert!((0..4).map(title).collect::<BTreeSet<_>>().len() > 1);
    assert!(output("practice --print").contains("Practice "));

    for name in ["practice", "practice.play", "8.play", "practice/notes.txt"] {
        let folder = Folder::with(&[(name, b"note \"Hello.\"")]);
        assert!(run_in(&folder, "practice --print").out.contains("Practice "), "{name}");
        assert!(run_in(&folder, "practice 8 --print").out.contains("Practice 8 "), "{name}");
    }
}

#[test]
fn only_the_key_has_the_number_of_a_problem() {
    let folder = Folder::with(&[("saved.play", problem_text(583_920_417).as_bytes())]);
    for name in ["practice 583920417", "practice-583920417", "saved.play"] {
        for command in ["{} --hand-out", "lessons --hand-out {}"] {
            let sheet = run_in(&folder, &command.replace("{}", name));
            assert!(sheet.out.starts_with("Practice problem "), "{}", sheet.out);
            assert!(!(sheet.out + &sheet.err).contains("58392041"), "{command}");
        }
        assert!(run_in(&folder, &format!("{name} --guide")).out.contains("Practice 583920417"));
    }
}

#[test]
fn the_teacher_is_told_which_problem_was_picked_for_a_sheet() {
    for line in ["practice --hand-out", "lessons --hand-out practice"] {
        let sheet = run(&words(line));
        let command = sheet.err.split('`').nth(1).expect("it names a command");
        let again = command.replace("granary-tui ", "").replace("--guide", "--hand-out");
        assert_eq!(output(&again), sheet.out);
    }
}

#[test]
fn a_wrong_number_is_refused_with_the_limit() {
    for line in [
        "practice soon",
        "practice 1000000000000",
        "practice 4 5",
        "practice 4.5",
        "run practice 99999999999999999999999",
    ] {
        let ran = run(&words(line));
        assert_eq!(ran.code, 2, "{line}");
        assert!(ran.err.contains("a whole number of up to 12 digits"), "{line}: {}", ran.err);
    }
}

#[test]
fn a_missing_file_is_not_taken_for_a_problem_or_a_lesson() {
    for line in
        ["run practice/3", "run practice_3", "run practice3", "practice 41.play", "lesson -- 1"]
    {
        let ran = run(&words(line));
        assert_eq!((ran.code, ran.out.contains("ok ")), (2, false), "{line}: {}", ran.out);
    }
    let graded = run(&words("grade challenge 1 2")).out;
    assert!(graded.contains(" 2 ") && graded.contains("there is no file"), "{graded}");
}

#[test]
fn a_lesson_can_be_named_by_its_number_wherever_it_can_be_named() {
    for command in
        ["plays {}", "run -q {}", "--print {}", "lessons --guide {}", "lessons --hand-out {}"]
    {
        let by_name = output(&command.replace("{}", "lessons/late-messages"));
        for name in ["13", "lesson 13"] {
            assert_eq!(output(&command.replace("{}", name)), by_name, "{command}");
        }
    }
    assert_eq!(output("lessons --guide challenge 2"), output("lessons --guide split-vote"));
    assert!(run(&words("lessons --guide 40")).err.contains("type a number from 1 to 24"));
}

#[test]
fn the_help_lists_lesson_challenge_and_practice_before_the_options() {
    let long_help = output("--help");
    let first_screen: Vec<_> = long_help.lines().take(24).collect();
    for command in ["lesson", "challenge", "practice"] {
        let row = format!("  {command} ");
        assert!(first_screen.iter().any(|line| line.starts_with(&row)), "{long_help}");
        assert!(output("-h").lines().any(|line| line.starts_with(&row)), "{command}");
        assert!(
            output(&format!("{command} --help")).contains(&format!("Usage: granary-tui {command}"))
        );
    }
    assert_eq!(output("lesson"), output("lessons"));
    assert_eq!(output("challenge"), output("lessons"));
}

#[test]
fn a_guessed_command_says_what_to_type() {
    for (line, advice) in [
        ("problem 42", "`granary-tui practice`"),
        ("results", "the key L"),
        ("revise", "the key L"),
        ("worksheet 5", "lessons --hand-out practice 41"),
        ("--guide", "lessons --guide practice 41"),
        ("practice 7 --answer-key", "lessons --guide practice 41"),
        ("practice --seed 4", "directly after `practice`"),
        ("practice --print 58", "directly after `practice`"),
    ] {
        let ran = run(&words(line));
        assert!(ran.code == 2 && ran.err.contains(advice), "{line}: {}", ran.err);
    }
    assert!(!run(&words("grade --key a b")).err.contains("practice"));
}

#[test]
fn an_unknown_option_is_not_suggested_as_a_file() {
    let seed = run(&words("run --seed 42")).err;
    assert!(
        seed.contains("--do \"seed 42; until leader\"") && !seed.contains("-- --seed"),
        "{seed}"
    );
    assert_eq!(run(&["run", "--do", "seed 42; until leader"]).code, 0);
    for line in
        ["run --speed 2 figure-7", "plays --seed 4", "lesson --print 1", "grade --seed 4 a b"]
    {
        assert!(!run(&words(line)).err.contains("tip:"), "{line}");
    }
    let folder = Folder::with(&[("--odd", b"tick")]);
    assert!(run_in(&folder, "run --odd").err.contains("-- --odd"));
}

#[test]
fn a_worksheet_has_blanks_and_only_the_needed_logs_on_two_pages() {
    for (number, play) in problems().iter().step_by(3) {
        let sheet = output(&format!("practice {number} --hand-out"));
        assert!(
            sheet.lines().count() <= 120 && sheet.lines().all(|line| line.len() <= 80),
            "{sheet}"
        );
        assert!(sheet.contains("Raft paper"), "{sheet}");
        for unwanted in ["(lesson", "the second time", "logs continue"] {
            assert!(!sheet.contains(unwanted), "{sheet}");
        }
        assert_eq!(
            (sheet.matches("Answer ___").count(), sheet.matches("[ ]").count()),
            (5, 4),
            "{sheet}"
        );

        let is_row =
            |line: &&str| matches!(line.split_whitespace().nth(1), Some("follower" | "leader"));
        let rows: Vec<_> = sheet
            .lines()
            .filter(|line| line.starts_with("     s"))
            .filter(is_row)
            .map(numbers)
            .collect();
        let (start, later) = rows.split_at(play.setup.presets.len());
        let starting_log =
            |id: u64| &start.iter().find(|row| row[0] == id).expect("it has a row")[3..];
        let repaired = numbers(&questions(play)[2].text)[2];
        assert!((1..=2).contains(&later.len()), "{sheet}");
        for row in later {
            assert_ne!(&row[3..], starting_log(row[0]), "{sheet}");
        }
        // The last row is a leader's. A follower's row must not show how the repair in question 3 ends.
        if let [follower, _] = later {
            assert_ne!(starting_log(follower[0]), starting_log(repaired), "{sheet}");
        }
    }
}

#[test]
fn the_key_has_each_answer_and_the_mistakes_behind_the_wrong_ones() {
    let play = parse_play(&problem_text(305)).expect("it is a play");
    let key = output("practice 305 --guide");
    assert_eq!(key, output("lessons --guide practice 305"));
    let key = key.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut list = vec!["Answers:".to_owned()];
    for (number, question) in (1..).zip(questions(&play)) {
        let (letter, text) =
            (ANSWER_LETTERS[question.right], &question.choices[question.right].text);
        list.push(if number == 6 {
            format!("6 {letter} ({text})")
        } else {
            format!("{number} {text}")
        });
        let mut replies = question.choices.iter().filter_map(|it| it.reply.as_deref());
        assert!(replies.all(|reply| key.contains(reply)), "{key}");
    }
    assert!(key.ends_with(&list.join(" ")), "{key}");
}

/// Beside the starting logs alone, a right answer could look wrong.
#[test]
fn the_key_shows_the_same_states_as_the_sheet() {
    let mut later_count = 0;
    for number in 500..510 {
        let [sheet, key] = ["--hand-out", "--guide"].map(|option| {
            let text = output(&format!("practice {number} {option}"));
            let is_row = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
                [_, "follower" | "leader", term, ..] => term.parse::<u64>().is_ok(),
                _ => false,
            };
            let is_state = |line: &&str| is_row(line) || line.contains("The cluster has run on");
            text.lines().filter(is_state).map(str::to_owned).collect::<Vec<_>>()
        });
        assert_eq!(key, sheet, "{number}");
        later_count += sheet.len() - 5;
    }
    assert!(later_count > 0);
}

#[test]
fn a_key_explains_every_answer() {
    for number in 500..510 {
        let key = output(&format!("practice {number} --guide"));
        assert_eq!(key.matches("Explanation: ").count(), 6, "{key}");
    }
}

#[test]
fn a_key_repeats_the_term_beside_a_starting_log() {
    let mut reminder_count = 0;
    for number in 500..510 {
        let key = output(&format!("practice {number} --guide"));
        let key = key.split_whitespace().collect::<Vec<_>>().join(" ");
        let Some((before, _)) = key.split_once(", and still has its starting log") else {
            continue;
        };
        let (question, reminder) = before.rsplit_once("The cluster has run on. ").expect(&key);
        assert!(question.contains(&format!(" 2 {reminder}")), "{key}");
        reminder_count += 1;
    }
    assert!(reminder_count > 0);
}

#[cfg(unix)]
#[test]
fn the_manuals_recipe_makes_a_sheet_for_each_student_and_a_key_in_another_folder() {
    let page = crate::support::cli::read_package_file("assets/manual/teach.md");
    let recipe =
        page.split("```").find(|block| block.contains("Quiz for") && block.starts_with("text"));
    let script =
        recipe.expect("the page has a recipe")["text".len()..].replace("granary-tui", "\"$0\"");
    let folder = Folder::with(&[]);
    let mut shell = crate::support::environment::clean_command("sh");
    shell.args(["-ec", &script, env!("CARGO_BIN_EXE_granary-tui")]).current_dir(folder.path(""));
    let ran = shell.output().expect("the shell starts");
    assert!(ran.status.success() && ran.stderr.is_empty(), "{ran:?}");
    let read =
        |name: &str| std::fs::read_to_string(folder.path(name)).expect("the recipe wrote it");
    let [first, second] = ["sheets/Ada.txt", "sheets/Ben.txt"].map(read);
    assert!(first.starts_with("Quiz for Ada") && !first.contains("Practice"), "{first}");
    assert!(first.lines().skip(1).ne(second.lines().skip(1)));
    let sheets = std::fs::read_dir(folder.path("sheets")).expect("the recipe made it");
    assert_eq!(sheets.count(), 3);
    for name in ["Ada", "Ben", "Chen"] {
        let [sheet, key] = ["sheets", "keys"].map(|it| read(&format!("{it}/{name}.txt")));
        let (front, back) = sheet.split_once('\u{c}').expect("the sheet has a page break");
        assert!(back.starts_with("  4  "), "{sheet}");
        assert!(front.lines().count() <= 60 && back.lines().count() <= 60, "{sheet}");
        assert!(key.starts_with(&format!("Quiz for {name}\n")), "{key}");
        assert_eq!(key.matches("Explanation: ").count(), 6, "{key}");
    }
}

#[test]
fn the_worksheet_of_lesson_9_shows_the_logs_at_each_question() {
    let sheet = output("lessons --hand-out 9");
    let rows: Vec<_> = sheet.lines().filter(|line| line.starts_with("     s1 ")).collect();
    let wanted = [
        "     s1  follower  4     0            1 x=1  2 x=2  3 x=3",
        "     s1  follower  6     0            1 x=1  4 x=4  6 y=1",
    ];
    assert_eq!(rows, wanted, "{sheet}");
}

#[test]
fn every_worksheet_fits_80_columns_and_has_no_generated_keys() {
    let sheets = output("lessons --hand-out all");
    let is_wrong = |line: &&str| line.chars().count() > 80 || line.contains("k1=t1");
    assert_eq!(sheets.lines().find(is_wrong), None);
}

#[test]
fn a_worksheet_wraps_wide_logs_and_shows_the_end_of_long_ones() {
    let play = b"cluster 2; preset s1 log=[1x900 2:Owner=Grace]; preset s2 log=[1x3]\n\
        ask \"Who can win?\" | *\"s1\" | \"s2\"; answer \"s1.\"";
    let sheet = run_in(&Folder::with(&[("long.play", play)]), "lessons --hand-out long.play").out;
    assert!(sheet.lines().all(|line| line.chars().count() <= 80), "{sheet}");
    for text in [
        "last index",
        "#862 ",
        "#901",
        "2 Owner=Grace",
        "logs continue",
        "up to #861 are not shown",
    ] {
        assert!(sheet.contains(text), "{text}: {sheet}");
    }
}

#[test]
fn a_problem_with_a_new_title_has_the_same_worksheet() {
    let text = problem_text(612);
    let (_, body) = text.split_once('\n').expect("the title comes first");
    let renamed = format!("title \"Spring midterm\"\n{body}");
    let folder = Folder::with(&[("exam.play", renamed.as_bytes())]);
    let sheet = run_in(&folder, "lessons --hand-out exam.play").out;
    let original = output("lessons --hand-out practice 612");
    assert!(sheet.lines().skip(1).eq(original.lines().skip(1)), "{sheet}");
}

/// Lesson 6 asks for that value.
#[test]
fn a_worksheet_has_no_commit_index_for_a_server_that_is_down() {
    let sheet = output("lessons --hand-out 6");
    let row = sheet.lines().find(|line| line.contains("s3  down")).expect("s3 has crashed");
    assert!(!row.contains(" 0 "), "{sheet}");
}

#[test]
fn the_worksheet_of_figure_8_has_logs_to_fill_in() {
    assert!(output("lessons --hand-out 11").contains("What do they hold in the end?"));
}

#[test]
fn handing_out_a_problem_as_a_play_warns_that_it_has_the_answers() {
    let ran = run(&words("plays --hand-out practice 96"));
    assert_eq!((ran.code, ran.out), (0, problem_text(96)));
    assert!(ran.err.contains("granary-tui lessons --hand-out"), "{}", ran.err);
}

/// A run that is saved from a problem has the problem's mark, but none of its questions.
#[test]
fn an_exercise_that_is_made_from_a_run_of_a_problem_is_not_said_to_contain_answers() {
    let text = problem_text(29);
    let (start, _) = text.split_once("\n\n").expect("a blank line precedes the first question");
    assert!(start.ends_with("mark practice-start"), "{start}");
    let exercise = format!("{start}\ngoal s2 role=down \"Crash s2.\"\nsolve: crash s2\n");
    let folder = Folder::with(&[("own.play", exercise.as_bytes())]);
    let ran = run_in(&folder, "plays --hand-out own.play");
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
}
