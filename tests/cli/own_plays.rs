//! What a teacher sees who writes a play: its first page, its errors, and its answer key.

use crate::support::cli::{Folder, run, run_with};

const EXERCISE: &str = "title \"Oak takes over\"\ncluster 3\nelect s1\nsettle\n\
                        goal leader s3 \"Make s3 lead.\"\nallow elect\nhint \"Try t.\"\n";

#[test]
fn a_play_without_a_summary_opens_on_its_title_and_offers_n_first() {
    let from_recording = format!("# Saved by granary-tui: what was done\n{EXERCISE}");
    for (play, invitation) in [
        (EXERCISE, "Press n to see your task."),
        (&from_recording, "Press n to see your task."),
        ("title \"Oak takes over\"\ntick 3\nnote \"Quiet.\"", "Press n to begin."),
    ] {
        let frame = run_with(&["-", "--print", "--size", "80x24"], play.as_bytes()).out;
        assert!(frame.contains("Oak takes over") && frame.contains(invitation), "{frame}");
        assert!(frame.lines().last().is_some_and(|keys| keys.starts_with(" n ")), "{frame}");
    }
}

#[test]
fn run_warns_of_a_solution_that_the_task_forbids() {
    let strict = format!("{EXERCISE}solve: elect s3\nsolve: settle\n");
    let ran = run_with(&["run", "-"], strict.as_bytes());
    assert!(ran.code == 0 && ran.err.contains("does not allow `settle`"), "{}", ran.err);
    let fair = strict.replace("allow elect", "allow elect settle");
    assert_eq!(run_with(&["run", "-"], fair.as_bytes()).err, "");
}

#[test]
fn every_command_lists_all_syntax_errors() {
    let folder = Folder::with(&[("my.play", b"cluster 3\nelct s1\nsettle\ncrash s4\n")]);
    let file = folder.path_string("my.play");
    for command in [&["run"][..], &["--print"], &["plays", "--hand-out"], &["lessons", "--guide"]] {
        let ran = run(&[command, &[&file]].concat());
        assert_eq!((ran.code, ran.err.lines().count()), (2, 2), "{}", ran.err);
        assert!(ran.err.contains("my.play:4:7: "), "{}", ran.err);
    }
    assert_eq!(run(&["run", "--json", &file]).out.matches(r#""record":"mistake""#).count(), 2);
}

#[test]
fn a_failed_expectation_is_quoted() {
    let play = b"elect s2\nsettle\nrepeat 3: expect s$i role=follower\n";
    let quote = ", so `expect s2 role=follower` fails";
    assert!(run_with(&["run", "-"], play).out.contains(quote));
    assert!(run_with(&["-", "--print", "--at", "end"], play).err.contains(quote));
}

#[test]
fn a_difference_in_a_compacted_log_is_reported_at_its_index() {
    for (log, difference) in [
        ("1 2", "entry 4 is from term 1, not 2"),
        ("1", "there should be no entry 4"),
        ("1 1 1", "entry 5, from term 1, is missing"),
        ("1n 1", "entry 3 is a command, not a no-op"),
    ] {
        let play = format!(
            "elect s2; settle; repeat 3: submit City=Oslo\nsettle; snapshot s2 2; expect s2 log=[{log}]"
        );
        let output = run_with(&["run", "-"], play.as_bytes()).out;
        assert!(output.contains(difference), "{output}");
    }
}

#[test]
fn a_teachers_own_questions_get_a_sheet_and_an_answer_key() {
    let questions = "ask \"Who leads?\" | \"s2\" \"It never asked.\" | *\"s1\"\nanswer \"s1 does.\"\n\
                     ask \"Which term?\" | *\"One\" | \"Two\"\nanswer \"The first.\"\ngoal";
    let play = EXERCISE.replace("goal", questions);
    let wrong = play.replace("settle", "expect leader s2");
    let folder = Folder::with(&[("My Quiz.play", play.as_bytes()), ("w.play", wrong.as_bytes())]);
    let key = run(&["lessons", "--guide", &folder.path_string("My Quiz.play")]).out;
    for part in ["* B  s1", "It never asked.", "Make s3 lead.", "Hint: Try t.", "Answers: 1B, 2A"] {
        assert!(key.contains(part), "{part}: {key}");
    }
    assert!(key.contains("2  Which term?"), "{key}");
    let sheet = run(&["lessons", "--hand-out", &folder.path_string("My Quiz.play")]).out;
    assert!(sheet.contains("2  Which term?") && !sheet.contains("never asked"), "{sheet}");
    assert_eq!(run(&["lessons", "--guide", &folder.path_string("w.play")]).code, 2);
}

#[test]
fn a_semicolon_that_cuts_a_solution_short_is_pointed_out() {
    for (solution, code, has_advice) in [
        ("solve: elect s3; settle", 1, true),
        ("solve: elect s3; tick; tick\nsolve: settle", 2, true),
        ("solve: elect s3\nsettle", 1, false),
        ("solve: elect s3\ntick\nsolve: settle", 2, false),
    ] {
        let ran = run_with(&["run", "-"], format!("{EXERCISE}{solution}\n").as_bytes());
        let text = ran.out + &ran.err;
        assert_eq!((ran.code, text.contains("a semicolon ends")), (code, has_advice), "{text}");
    }
}

#[test]
fn a_hand_out_omits_the_comments_above_the_solution_and_its_command_is_named() {
    let task =
        format!("# Due on Friday.\n{}", EXERCISE.replace("allow elect", "allow elect settle"));
    let play = format!("{task}# Solution:\n  # elect s3\n\nsolve: elect s3\nsolve: settle\n");
    assert_eq!(run_with(&["plays", "--hand-out", "-"], play.as_bytes()).out, task);
    let folder = Folder::with(&[("ex.play", play.as_bytes())]);
    let sheet = run(&[&folder.path_string("ex.play"), "--hand-out"]);
    assert!(sheet.err.contains("`granary-tui plays --hand-out "), "{}", sheet.err);
}

#[test]
fn a_play_that_exceeds_its_budget_is_not_handed_out() {
    let play = b"cluster 101; set election off; tick 1000000; expect leader s1";
    let ran = run_with(&["plays", "--hand-out", "-"], play);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    assert!(ran.err.contains("takes too long"), "{}", ran.err);
}

#[test]
fn a_saved_run_that_is_too_large_for_a_play_can_be_run_and_searched() {
    // The values differ, so that the result of the search cannot be shortened with `repeat`.
    let write =
        |letter: char| format!("submit key={}\ntick 3\n", letter.to_string().repeat(60_000));
    let writes = ('a'..='t').map(write).collect::<String>();
    let many_statements = "repeat 60000: reset counters\n".repeat(2);
    for body in [writes, many_statements] {
        let play = format!("cluster 3\nelect s1\ntick 5\n{body}");
        let session = format!("{}\n{play}", granary::session::journal::MAGIC);
        for (text, is_accepted) in [(play, false), (session, true)] {
            for command in [&["run", "-"][..], &["find", "leader s1", "-"]] {
                let output = crate::support::cli::run_with(command, text.as_bytes());
                assert_eq!(output.code == 0, is_accepted, "{command:?}: {}", output.err);
                if is_accepted && command[0] == "find" {
                    assert_eq!(
                        crate::support::cli::run_with(&["run", "-"], output.out.as_bytes()).code,
                        0
                    );
                }
            }
        }
    }
}
