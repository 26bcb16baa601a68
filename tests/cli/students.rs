//! What a student types first leads somewhere useful.

use crate::support::cli::{Folder, PASSING_PLAY, program, run, run_command};
use granary::session::CHALLENGES;
use granary::tui::features::help::search::manual::PAGES;

fn run_line(line: &str) -> crate::support::cli::RunOutput {
    run(&line.split(' ').collect::<Vec<_>>())
}

fn help_for(question: &str) -> String {
    run(&["help", question]).out.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn the_name_of_a_page_prints_that_page() {
    for page in PAGES.iter().map(|(name, _)| *name).chain(["keys", "language", "json", "faults"]) {
        let ran = run(&[page]);
        assert_eq!((ran.code, ran.out), (0, run(&["help", page]).out), "{page}");
    }
    assert_eq!(run(&["Learn"]).out, run(&["help", "learn"]).out);
}

#[test]
fn a_file_with_the_name_of_a_page_is_read_as_a_play() {
    for file in ["learn", "learn.play"] {
        let folder = Folder::with(&[(file, b"no such statement\n")]);
        let ran = run_command(program(&["learn"]).current_dir(folder.path("")), b"");
        assert!(ran.code == 2 && ran.out.is_empty() && ran.err.contains("learn:1:"), "{}", ran.err);

        let folder = Folder::with(&[(file, PASSING_PLAY.as_bytes())]);
        let ran = run_command(program(&["learn", "--print"]).current_dir(folder.path("")), b"");
        assert!(ran.code == 0 && ran.out.contains("s3"), "{}", ran.err);
    }
}

#[test]
fn a_challenge_opens_by_its_number() {
    for (line, index) in [("challenge 1 --print", 0), ("Challenges 14 --print", 13)] {
        let ran = run_line(line);
        assert_eq!((ran.code, ran.out), (0, run(&[CHALLENGES[index].name, "--print"]).out));
    }
    assert!(
        run_line("challenge 0")
            .err
            .contains("there is no challenge `0`; type a number from 1 to 14")
    );
}

#[test]
fn a_lesson_or_challenge_opens_by_words_from_its_name_or_title() {
    for (line, name) in [
        ("lesson election", "lessons/first-election"),
        ("Lesson Figure 8", "lessons/figure-8"),
        ("lesson snapshot", "lessons/snapshots"),
        ("lesson reading", "lessons/reading"),
        ("lesson who-may-win?", "lessons/who-may-win"),
        ("lesson elections", "lessons/first-election"),
        ("--lesson 6", "lessons/crashes"),
        ("lesson two", "lessons/first-election"),
        ("lesson #8.", "lessons/log-conflict-repair"),
        ("challenge lost from a majority", "challenges/majority-lost"),
    ] {
        let ran = run_line(&format!("{line} --print"));
        assert_eq!((ran.code, ran.out), (0, run(&[name, "--print"]).out), "{line}");
    }
}

#[test]
fn a_request_that_matches_no_lesson_or_several_says_what_to_type() {
    for (args, message) in [
        (&["lesson", "figure"][..], "several lessons match: 10 (figure-7), 11 (figure-8)."),
        (&["lesson", "paxos"], "there is no lesson `paxos`; type a number from 1 to 24"),
        (&["lesson", "?"], "there is no lesson `?`"),
        (&["challenge 99", "--print"], "there is no challenge `99`; type a number from 1 to 14"),
        (&["lessons", "--guide", "conflict"], "did you mean `log-conflict-repair`?"),
        (&["tutorial"], "`granary-tui lesson 1`"),
        (&["hint", "1"], "the key ? shows a hint"),
        (&["lessons", "all"], "unexpected argument"),
        (&["lesson plan.play", "--print"], "there is no file or built-in play"),
    ] {
        let ran = run(args);
        assert!(ran.code == 2 && ran.err.contains(message), "{args:?}: {}", ran.err);
    }
}

#[test]
fn a_file_named_like_a_request_for_a_lesson_is_read_by_its_path() {
    let folder = Folder::with(&[("lesson 2", b"title \"My own\"\nnote \"Hello.\"\n")]);
    let ran = run_command(program(&["./lesson 2", "--print"]).current_dir(folder.path("")), b"");
    assert!(ran.out.contains("My own"), "{}{}", ran.out, ran.err);
    assert!(run(&["challenge 5", "--print"]).out.contains("Lost from a majority"));
}

#[test]
fn a_guessed_command_for_the_window_says_how_to_open_it() {
    for line in ["simulate --nodes 5", "Start", "run --nodes 7", "run"] {
        let ran = run_line(line);
        assert!(
            ran.code == 2 && ran.err.contains("`granary-tui --nodes 3`"),
            "{line}: {}",
            ran.err
        );
    }
}

#[test]
fn words_for_the_course_point_to_the_lessons() {
    for line in ["tutorial", "Quiz", "challenges", "progress", "exercise 3", "challenges/zzzzzzzz"]
    {
        let ran = run_line(line);
        assert!(ran.code == 2 && ran.err.contains("`granary-tui lessons`"), "{line}: {}", ran.err);
    }
}

#[test]
fn a_question_without_the_word_help_points_to_the_help() {
    for (line, command) in [
        ("explain term", "help term"),
        ("partition", "help partition"),
        ("explain leader election?", "help leader election"),
        ("how does voting work", "help how does voting work"),
    ] {
        let ran = run_line(line);
        assert!(
            ran.code == 2 && ran.err.contains(&format!("`granary-tui {command}`")),
            "{}",
            ran.err
        );
    }
    assert!(!run_line("explain missing.txt").err.contains("granary-tui help missing"));
}

#[test]
fn first_questions_get_their_answers() {
    for (question, answer) in [
        ("how do I pause", "Answer How do I pause, or change the speed?"),
        ("does a candidate give up when a majority refuses", "It stays a candidate until"),
        ("what does a node save to disk", "counted its copy (Figure 2)."),
        ("retry", "send `bal+=10 c1:1`"),
        ("does one slow follower hold up the others", "granary-tui data-centres"),
        ("how do I make one server slow", "granary-tui data-centres"),
        ("slow follower", ":latency s3 5"),
        ("stragglers", "granary-tui data-centres"),
        ("raft over a WAN", "granary-tui data-centres"),
        ("geo-replication", ":latency s1 s2 |"),
        ("how do I simulate two data centres", "granary-tui data-centres"),
    ] {
        let said = help_for(question);
        assert!(said.contains(answer), "{question}: {said}");
    }
}

#[test]
fn an_answer_that_is_only_a_guess_is_printed_whole() {
    let said = help_for("is a majority enough for a giraffe");
    assert!(said.contains("(a guess)") && said.contains("Any two majorities"), "{said}");
    assert!(!said.contains(" ... "), "{said}");
}

#[test]
fn the_page_for_contributors_is_offered_only_for_questions_about_the_code() {
    assert!(!help_for("drop a single message").contains("(manual: inside)"));
    assert!(help_for("which layers does the code have").contains("inside)"));
}
