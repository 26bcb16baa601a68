//! The `grade` command and hand-outs. Only a student's actions count, and they are replayed in the original exercise.

use crate::support::cli::{Folder, run};
use crate::support::play_files::package_root;
use std::fs;
use std::path::Path;

const EXERCISE: &str = include_str!("exercises/higher-term.play");

/// A hand-in: the exercise's setup, followed by `steps`.
fn hand_in(student: &str, steps: &str) -> String {
    let (_, start) = EXERCISE.split_once("cluster").expect("it has a header");
    let (start, _) = start.split_once("goal").expect("it has a goal");
    format!("title \"{student}\"\ncluster{start}mark hand-in\n{steps}")
}

const SOLVED: &str = "isolate s3\ntick 40\nheal\ntick 30\n";

#[test]
fn each_students_steps_are_graded_in_the_original_exercise() {
    let right = hand_in("Student 1", SOLVED);
    let nothing = hand_in("Student 2", "");
    let not_allowed = hand_in("Student 3", "restart s4 s5\nisolate s1\ntick 40\n");
    // This student made the setup easier in their own file, by leaving s4 and s5 up.
    let easier = hand_in("Student 4", "isolate s1\ntick 60\n").replace("crash s4 s5\n", "");
    let claimed = hand_in("Student 5", "expect leader s1\n");
    let forever = hand_in("Student 6", "tick 1000000\n");
    let not_for_it = "elect s1\n";
    let folder = Folder::with(&[
        ("exercise.play", EXERCISE.as_bytes()),
        ("1.play", right.as_bytes()),
        ("2.play", nothing.as_bytes()),
        ("3.play", not_allowed.as_bytes()),
        ("4.play", easier.as_bytes()),
        ("5.play", claimed.as_bytes()),
        ("6.play", forever.as_bytes()),
        ("7.play", not_for_it.as_bytes()),
        ("8.play", b"\x89PNG"),
        ("9.play", right.replace("Student 1", "Student 9").as_bytes()),
    ]);
    let mut words = vec!["grade".to_owned(), folder.path_string("exercise.play")];
    words.extend((1..=9).map(|number| folder.path_string(&format!("{number}.play"))));
    let ran = run(&words);
    assert_eq!((ran.code, ran.err.as_str()), (1, ""), "{}", ran.out);
    let expected = [
        "reached      Student 1  1.play  2 actions",
        "not reached  Student 2  2.play  nothing was done",
        "not allowed  Student 3  3.play  restart s4 s5",
        "not reached  Student 4  4.play  ",
        "not reached  Student 5  5.play  nothing was done",
        "not reached  Student 6  6.play  it takes too long",
        "unreadable   ?          7.play  it has no line `mark hand-in`",
        "unreadable   ?          8.play  this is not a play",
        "reached      Student 9  9.play  2 actions, as 1.play",
        "2 of 9 reached",
    ];
    for (line, expected) in ran.out.lines().zip(expected) {
        assert!(line.starts_with(expected), "{line}\n{expected}");
    }
    assert_eq!(ran.out.lines().count(), expected.len(), "{}", ran.out);
    assert!(ran.out.contains("the file does not begin like the exercise"), "{}", ran.out);
}

#[test]
fn json_has_a_line_per_file_and_the_exit_code_is_0_if_all_pass() {
    let right = hand_in("Student \u{1b}[31m1", SOLVED);
    let folder = Folder::with(&[("e.play", EXERCISE.as_bytes()), ("1.play", right.as_bytes())]);
    let ran =
        run(&["grade", "--json", &folder.path_string("e.play"), &folder.path_string("1.play")]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    let line: serde_json::Value = serde_json::from_str(&ran.out).expect("it is JSON");
    assert_eq!((&line["record"], &line["verdict"]), (&"grade".into(), &"reached".into()));
    assert_eq!((&line["actions"], &line["same_as"]), (&2.into(), &serde_json::Value::Null));
    assert!(!ran.out.contains('\u{1b}'));
}

#[test]
fn an_impossible_task_is_solved_by_saying_so() {
    let said = "title \"Student 1\"\nmark hand-in\nmark impossible\n";
    let tried = "title \"Student 2\"\nmark hand-in\nelect s1\n";
    let folder = Folder::with(&[("1.play", said.as_bytes()), ("2.play", tried.as_bytes())]);
    let ran = run(&[
        "grade",
        "challenges/two-of-a-term",
        &folder.path_string("1.play"),
        &folder.path_string("2.play"),
    ]);
    assert!(ran.out.contains("reached      Student 1"), "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("not reached  Student 2"), "{}", ran.out);
}

#[test]
fn a_play_without_a_goal_cannot_be_graded_and_a_hand_out_has_no_solution() {
    let ran = run(&["grade", "figure-7", "figure-7"]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    assert!(ran.err.contains("no `goal`"), "{}", ran.err);
    let ran = run(&["plays", "--hand-out", "lessons/first-election"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.contains("\nhint ") && !ran.out.contains("\nsolve"), "{}", ran.out);
    let shipped =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/lessons/02-first-election.play");
    let whole = fs::read_to_string(shipped).expect("it is there");
    assert!(whole.starts_with(&ran.out));
}

#[test]
fn an_exercise_whose_solution_fails_is_not_handed_out() {
    let wrong = "cluster 3\ngoal leader s2 \"Make s2 lead.\"\nsolve: elect s1\nsolve: settle\n";
    let folder = Folder::with(&[("wrong.play", wrong.as_bytes())]);
    let ran = run(&["plays", "--hand-out", &folder.path_string("wrong.play")]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    assert!(ran.err.contains("the model solution does not reach this goal"), "{}", ran.err);
}

#[test]
fn every_visible_file_of_a_folder_is_graded_regardless_of_its_extension() {
    let (first, second) = (hand_in("Student 1", SOLVED), hand_in("Student 2", ""));
    let files = [
        ("b.play.txt", second.as_bytes()),
        ("a.play", first.as_bytes()),
        ("c.pdf", b"%PDF"),
        (".hidden", b""),
    ];
    let (folder, class) = (Folder::with(&[("e.play", EXERCISE.as_bytes())]), Folder::with(&files));
    let ran = run(&["grade", &folder.path_string("e.play"), &class.path_string("")]);
    let expected = [
        "reached      Student 1  a.play",
        "not reached  Student 2  b.play.txt",
        "unreadable   ?          c.pdf",
        "1 of 3 reached",
    ];
    assert_eq!(ran.out.lines().count(), expected.len(), "{}{}", ran.out, ran.err);
    for (line, expected) in ran.out.lines().zip(expected) {
        assert!(line.starts_with(expected), "{}", ran.out);
    }
}

#[test]
fn an_exercise_that_forbids_its_own_solution_is_not_handed_out() {
    let manual = include_str!("../../assets/manual/teach.md");
    let example = manual.split_once("<!-- exercise -->\n```text\n").expect("it has an example").1;
    let example = example.split_once("```").expect("it ends").0;
    let strict = example.replace("allow elect settle", "allow elect");
    let folder =
        Folder::with(&[("fair.play", example.as_bytes()), ("strict.play", strict.as_bytes())]);
    assert_eq!(run(&["plays", "--hand-out", &folder.path_string("fair.play")]).code, 0);
    let refused = run(&["plays", "--hand-out", &folder.path_string("strict.play")]);
    assert_eq!((refused.code, refused.out.as_str()), (2, ""));
    assert!(refused.err.contains("the task does not allow `settle`"), "{}", refused.err);
}

#[test]
fn files_that_the_system_leaves_in_a_folder_are_not_hand_ins() {
    let right = hand_in("Student 1", SOLVED);
    let litter =
        ["desktop.ini", "Thumbs.db", "._1.play", ".DS_Store", "~$notes.docx", "pax_global_header"];
    let mut files = litter.map(|name| (name, &b"litter"[..])).to_vec();
    files.push(("1.play", right.as_bytes()));
    let folder = Folder::with(&files);
    fs::create_dir(folder.path("__MACOSX")).expect("there is room for a folder");
    let exercise = Folder::with(&[("exercise.play", EXERCISE.as_bytes())]);
    let wildcard =
        litter.iter().chain(&["1.play", "__MACOSX"]).map(|name| folder.path_string(name));
    for files in [vec![folder.path_string("")], wildcard.collect()] {
        let ran =
            run(&[vec!["grade".to_owned(), exercise.path_string("exercise.play")], files].concat());
        assert_eq!(
            ran.out, "reached      Student 1  1.play  2 actions\n1 of 1 reached\n",
            "{}",
            ran.err
        );
    }
}

/// The hand-in for a lesson that was saved with `W` in version 0.1.8, whose lessons pipelined.
fn released_hand_in(lesson: &str) -> String {
    let file = lesson.replace("lessons/", "tests/cli/hand-ins/") + ".play";
    fs::read_to_string(package_root().join(file)).expect("each listed lesson has a hand-in")
}

/// `grades.txt` has the number of actions that version 0.1.8 counted in each hand-in.
#[test]
fn hand_ins_from_lessons_with_pipelining_keep_their_grades() {
    for line in include_str!("hand-ins/grades.txt").lines() {
        let (lesson, actions) = line.split_once(' ').expect("a lesson and its grade");
        let solved = released_hand_in(lesson);
        let (start, _) = solved.split_once("mark hand-in").expect("it has the mark");
        // This grade would also say so if the lesson's actions were not those that the student saw.
        let empty = format!("{start}mark hand-in\n");
        let folder = Folder::with(&[("1.play", solved.as_bytes()), ("2.play", empty.as_bytes())]);
        let ran =
            run(&["grade", lesson, &folder.path_string("1.play"), &folder.path_string("2.play")]);
        let expected = format!(
            "reached      Ada  1.play  {actions}\nnot reached  Ada  2.play  nothing was done\n1 of 2 reached\n"
        );
        assert_eq!(ran.out, expected, "{lesson}: {}", ran.err);
    }
}

/// Each challenge has a folder of hand-ins that were saved with `W` in version 0.1.9, whose challenges pipelined.
/// `grades.txt` has what that version printed for each folder.
#[test]
fn hand_ins_from_challenges_with_pipelining_keep_their_grades() {
    let mut grades = Vec::new();
    for challenge in granary::session::CHALLENGES {
        let files = crate::support::play_files::files_below(
            &[&format!("tests/cli/hand-ins/{}", challenge.name)],
            "play",
        );
        let ran = run(&[vec!["grade".into(), challenge.name.into()], files].concat());
        grades.push(format!("{}: exit code {}", challenge.name, ran.code));
        grades.extend(squeezed_lines(&ran.out));
    }
    assert_eq!(grades, squeezed_lines(include_str!("hand-ins/challenges/grades.txt")));
}

#[test]
fn a_teachers_exercise_is_graded_with_its_own_pipeline_setting() {
    // Only a leader that pipelines raises nextIndex without a reply.
    let start = |setting| format!("cluster 4\nset pipeline {setting}\nelect s2\nsettle\n");
    for (teachers, students, code) in [("off", "on", 1), ("on", "off", 0)] {
        let exercise = start(teachers) + "goal s2 next.s4=3 \"Raise nextIndex.\"\n";
        let hand_in = start(students) + "mark hand-in\nsubmit s2 set Oak 7\n";
        let folder =
            Folder::with(&[("e.play", exercise.as_bytes()), ("1.play", hand_in.as_bytes())]);
        let ran = run(&["grade", &folder.path_string("e.play"), &folder.path_string("1.play")]);
        assert_eq!(ran.code, code, "{}{}", ran.out, ran.err);
        assert_eq!(ran.out.contains("does not begin like the exercise"), code == 1, "{}", ran.out);
    }
}

#[test]
fn an_edited_lesson_is_not_replaced_by_its_pipelined_version() {
    let edited = run(&["plays", "lessons/reading"]).out.replace("allow isolate ", "allow ");
    let hand_in = released_hand_in("lessons/reading");
    let folder = Folder::with(&[("e.play", edited.as_bytes()), ("1.play", hand_in.as_bytes())]);
    let ran = run(&["grade", &folder.path_string("e.play"), &folder.path_string("1.play")]);
    assert!(ran.out.starts_with("not allowed"), "{}{}", ran.out, ran.err);
}

fn grade(words: &[&str]) -> crate::support::cli::RunOutput {
    let exercise = Folder::with(&[("e.play", EXERCISE.as_bytes())]);
    run(&[&["grade", &exercise.path_string("e.play")], words].concat())
}

fn squeezed_lines(text: &str) -> Vec<String> {
    text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn the_export_of_a_course_platform_is_graded_and_all_else_in_it_is_named() {
    let dana = hand_in("Dana", SOLVED);
    let li = format!("\u{feff}{}", hand_in("Li", SOLVED).replace('\n', "\r\n"));
    let class = Folder::with(&[
        ("Dana Ray_12/answer.play", dana.as_bytes()),
        ("Dana Ray_12/report.pdf", b"%PDF-1.4\n%\xe2\xe3"),
        ("Dana Ray_12/task.play", EXERCISE.as_bytes()),
        ("Dana Ray_12/.git/HEAD", b"ref"),
        ("Eli_3/work.ZIP", b"PK\x03\x04"),
        ("Flo_4/.DS_Store", b""),
        ("李_7/Attachment(s)/ANSWER.PLAY.txt", li.as_bytes()),
        ("__MACOSX/Dana Ray_12/answer.play", b"\0"),
    ]);
    let ran = grade(&[&class.path_string("")]);
    let expected = [
        "reached Dana Dana Ray_12/answer.play 2 actions",
        "reached Li 李_7/Attachment(s)/ANSWER.PLAY.txt 2 actions, as Dana Ray_12/answer.play",
        "skipped Dana Ray_12/report.pdf: this is not a hand-in",
        "skipped Dana Ray_12/task.play: this is an exercise, not a hand-in",
        "skipped Eli_3/: this folder has no hand-in (work.ZIP: this is an archive; unpack it first)",
        "skipped Flo_4/: this folder has no hand-in",
        "2 of 2 reached, 4 skipped",
    ];
    assert_eq!(squeezed_lines(&ran.out), expected, "{}", ran.err);
    assert_eq!(ran.code, 0);
    let json = grade(&["--json", &class.path_string("")]);
    assert_eq!((json.code, json.out.lines().count(), json.err.lines().count()), (0, 4, 2));
    for (line, folder) in json.out.lines().skip(2).zip(["Eli_3/", "Flo_4/"]) {
        let line: serde_json::Value = serde_json::from_str(line).expect("it is JSON");
        assert!(line["record"] == "grade" && line["verdict"] == "unreadable", "{line}");
        assert!(line["file"] == folder && line["skipped"] == true, "{line}");
    }
    assert!(json.out.contains(r#""file":"Dana Ray_12/answer.play""#), "{}", json.out);
    let zip = grade(&[&class.path_string("Eli_3/work.ZIP")]);
    assert!(zip.code == 1 && zip.out.contains("unpack it first"), "{}", zip.out);
}

#[test]
fn a_damaged_hand_in_in_a_subfolder_fails_and_equal_names_are_told_apart() {
    let (right, damaged) = (hand_in("Ada", SOLVED), hand_in("Bo", "isolte s3\n"));
    let class = Folder::with(&[
        ("ada/a.txt", right.as_bytes()),
        ("bo/a.txt", damaged.as_bytes()),
        ("cy/a.Play", b""),
    ]);
    let ran = grade(&[&class.path_string("")]);
    assert_eq!((ran.code, ran.out.lines().last()), (1, Some("1 of 3 reached")), "{}", ran.out);
    let ran = grade(&[&class.path_string("ada"), &class.path_string("bo")]);
    assert!(ran.out.contains(&class.path_string("bo")), "{}", ran.out);
}

#[cfg(unix)]
#[test]
fn links_are_followed_once_and_an_unreadable_folder_is_reported() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let right = hand_in("Ada", SOLVED);
    let files = ["class/ada/a.play", "late/b.play"].map(|name| (name, right.as_bytes()));
    let folder = Folder::with(&files);
    for (link, target) in [
        ("class/ada/up", "../.."),
        ("class/a", "ada"),
        ("class/late", "../late"),
        ("late/self", "."),
    ] {
        symlink(target, folder.path(link)).expect("there is room for a link");
    }
    let ran = grade(&[&folder.path_string("class")]);
    assert!(ran.out.ends_with("2 of 2 reached, 3 skipped\n"), "{}", ran.out);
    let set_mode =
        |mode| fs::set_permissions(folder.path("late"), fs::Permissions::from_mode(mode));
    set_mode(0o000).expect("it is ours");
    // Root can read any folder.
    let is_locked = folder.path("late").read_dir().is_err();
    let ran = grade(&[&folder.path_string("class")]);
    set_mode(0o700).expect("it is ours");
    assert_eq!(ran.out.contains("this folder cannot be read"), is_locked, "{}", ran.out);
    assert_eq!(ran.code, i32::from(is_locked));
}

#[test]
fn each_folder_of_a_wildcard_is_named_even_if_it_is_empty() {
    let right = hand_in("Ada", SOLVED);
    let class = Folder::with(&[
        ("ada/a.play", right.as_bytes()),
        ("bo/b.zip", b"PK"),
        ("cy/.keep", b""),
        ("di/d.play", b""),
    ]);
    let folders = ["ada", "bo", "cy", "di"].map(|name| class.path_string(name));
    let ran = grade(&folders.each_ref().map(String::as_str));
    assert_eq!((ran.code, ran.out.lines().last()), (1, Some("1 of 4 reached")), "{}", ran.err);
    let reasons = ["2 actions", "unpack it first", "has no hand-in", "this file is empty"];
    for ((line, folder), reason) in ran.out.lines().zip(&folders).zip(reasons) {
        assert!(line.contains(folder) && line.ends_with(reason), "{line}");
    }
    let json = grade(&["--json", &folders[0]]).out;
    let line: serde_json::Value = serde_json::from_str(&json).expect("it is JSON");
    assert_eq!(line["file"], "a.play");
    assert_eq!(line["path"].as_str().map(Path::new), Some(&*class.path("ada/a.play")));
    assert_eq!(grade(&[&folders[2]]).code, 2);
}

#[test]
fn another_encoding_matters_only_in_the_steps() {
    let latin = |text: String| -> Vec<u8> { text.chars().flat_map(u8::try_from).collect() };
    let in_name = latin(hand_in("René", SOLVED));
    let in_step = latin(hand_in("Bo", "submit tea=\"thé\"\n"));
    let class = Folder::with(&[("a.play", &in_name), ("b.play", &in_step)]);
    let lines = squeezed_lines(&grade(&[&class.path_string("")]).out);
    assert!(lines[0].starts_with("reached Ren"), "{lines:?}");
    assert!(lines[1].starts_with("unreadable") && lines[1].contains("not UTF-8"), "{lines:?}");
}

#[test]
fn long_paths_and_wide_characters_are_aligned() {
    let (ada, li) = (hand_in("Ada", SOLVED), hand_in("李明", ""));
    let class = Folder::with(&[
        ("Ada_41_assignsubmission_file/a.play", ada.as_bytes()),
        ("李明/a.play", li.as_bytes()),
    ]);
    let expected = "reached      Ada   Ada_41_assignsubmission_file/a.play  2 actions\n\
                    not reached  李明  李明/a.play                          nothing was done\n\
                    1 of 2 reached\n";
    assert_eq!(grade(&[&class.path_string("")]).out, expected);
}

/// Saved with `W` in version 0.1.9, for the first exercise of the next test.
const EARLIER_CLAIM: &str = "# granary-crc32:e51c056a\ntitle \"Ada\"\nabout \"Handed in for Part 1\"\n\
                             cluster 4\nseed 1\n\nmark hand-in\nmark impossible\n";

/// The first line that `grade` prints for a hand-in, with single spaces.
fn grade_line(exercise: &str, hand_in: &str) -> String {
    let folder = Folder::with(&[("e.play", exercise.as_bytes()), ("a.play", hand_in.as_bytes())]);
    let ran = run(&["grade", &folder.path_string("e.play"), &folder.path_string("a.play")]);
    squeezed_lines(&ran.out).into_iter().next().unwrap_or(ran.err)
}

#[test]
fn an_earlier_claim_counts_only_if_its_title_or_its_checksum_fits() {
    let first = "title \"Part 1\"\ncluster 4\ngoal violation election-safety \"Elect two.\"\n\
                 allow elect flush\nsolve: break one-vote-per-term\nsolve: elect s1 s2\nsolve: flush\n";
    let retitled = first.replace("Part 1", "Part 2");
    let reworded = first.replace("Elect two", "Make two lead");
    for exercise in [first, &retitled, &reworded] {
        for claim in [EARLIER_CLAIM, &EARLIER_CLAIM.replace('\n', "\r\n")] {
            assert_eq!(grade_line(exercise, claim), "reached Ada a.play 0 actions");
        }
    }
    for (from, to) in [("election-safety", "vote-once"), ("cluster 4", "cluster 3")] {
        let line = grade_line(&retitled.replace(from, to), EARLIER_CLAIM);
        assert!(line.starts_with("not reached") && line.ends_with("for \"Part 1\""), "{line}");
    }
    let line = grade_line(&first.replace("cluster 4", "cluster 3"), EARLIER_CLAIM);
    assert!(line.starts_with("not reached") && line.contains("does not begin like"), "{line}");
}

#[test]
fn earlier_steps_keep_their_grade_under_a_new_title_and_name_their_exercise() {
    let earlier = |steps| format!("about \"Handed in for Week 3\"\n{}", hand_in("Ada", steps));
    let remark = "it was handed in for \"Week 3\"";
    for (steps, grade) in [
        (SOLVED, "reached Ada a.play 2 actions"),
        ("", "not reached Ada a.play nothing was done"),
        ("crash s1\n", "not allowed Ada a.play crash s1"),
    ] {
        assert_eq!(grade_line(EXERCISE, &earlier(steps)), format!("{grade}; {remark}"));
    }
    let other = earlier("crash s1\n").replace("seed 8", "seed 9");
    assert_eq!(grade_line(EXERCISE, &other), format!("not reached Ada a.play {remark}"));
}

#[test]
fn gradescopes_metadata_is_not_a_student() {
    let right = hand_in("Ada", SOLVED);
    let names = ["submission_17", "submission_metadata.yml"];
    let export = Folder::with(&[("submission_17/a.play", right.as_bytes()), (names[1], b"---\n")]);
    for words in [vec![export.path_string("")], names.map(|name| export.path_string(name)).to_vec()]
    {
        let ran = grade(&words.iter().map(String::as_str).collect::<Vec<_>>());
        assert_eq!((ran.code, ran.out.lines().last()), (0, Some("1 of 1 reached")), "{}", ran.out);
    }
}

#[test]
fn csv_has_a_row_per_hand_in_and_per_folder_without_one() {
    let (zoe, li) = (hand_in(r#"Zoë \"Z\", Jr."#, SOLVED), hand_in("李明", "crash s1\n"));
    let class = Folder::with(&[
        ("Zoë_41_assignsubmission_file/a.play", zoe.as_bytes()),
        ("Zoë_41_assignsubmission_file/report.pdf", b"%PDF"),
        ("Eli_42_assignsubmission_file/a.zip", b"PK"),
        ("li_7_93_a.play", li.as_bytes()),
        ("ray_8_94_a.play", b""),
    ]);
    let ran = grade(&["--csv", &class.path_string("")]);
    let expected = [
        "\u{feff}student,verdict,actions,why,same_as,remark,file,path",
        "李明,not allowed,,crash s1,,,li_7_93_a.play,li_7_93_a.play",
        ",unreadable,,this file is empty,,,ray_8_94_a.play,ray_8_94_a.play",
        "\"Zoë \"\"Z\"\", Jr.\",reached,2,,,,Zoë_41_assignsubmission_file/a.play,\
         Zoë_41_assignsubmission_file/a.play",
        ",unreadable,,\"this folder has no hand-in (a.zip: this is an archive; unpack it first)\",,,\
         Eli_42_assignsubmission_file/,Eli_42_assignsubmission_file",
        "",
    ];
    assert_eq!(ran.out.matches(&class.path_string("")).count(), 4, "{}", ran.out);
    let relative = ran.out.replace(&class.path_string(""), "").replace('\\', "/");
    assert_eq!(relative, expected.join("\r\n"));
    assert!(ran.code == 1 && ran.err.contains("report.pdf"), "{}", ran.err);
    assert_eq!(grade(&["--csv", "--json", &class.path_string("")]).code, 2);
}

#[test]
fn a_spreadsheet_takes_no_name_for_a_formula_or_a_number() {
    for (name, cell) in [
        ("=1+1", "'=1+1"),
        ("+A1", "'+A1"),
        ("-A1", "'-A1"),
        ("@Ada", "'@Ada"),
        (" =A1", "' =A1"),
        ("=SUM(1,2)", "\"'=SUM(1,2)\""),
        ("\t=A1", "\\t=A1"),
        ("007", "'007"),
        ("3-4", "'3-4"),
        (".5", "'.5"),
        ("(12)", "'(12)"),
        ("$5", "'$5"),
        ("TRUE", "'TRUE"),
        ("falsch", "'falsch"),
        ("#N/A", "'#N/A"),
        ("Jan 5", "'Jan 5"),
        ("3:15 PM", "'3:15 PM"),
        ("2026-01-02T10:00:00", "'2026-01-02T10:00:00"),
        ("Kim;=6*7;", "\"Kim;'=6*7;\""),
        (r#"Kim; \"+6;@A"#, r#""Kim;' ""+6;'@A""#),
        ("Jan", "Jan"),
        ("s1234567", "s1234567"),
        ("e1234567", "e1234567"),
        ("Ada-Lou 2", "Ada-Lou 2"),
    ] {
        let class = Folder::with(&[("=a.play", hand_in(name, SOLVED).as_bytes())]);
        let out = grade(&["--csv", &class.path_string("")]).out;
        assert!(out.contains(&format!("\r\n{cell},reached,2,,,,'=a.play,")), "{out}");
    }
}

#[test]
fn a_folder_that_is_too_deep_is_refused_and_the_others_are_graded() {
    let right = hand_in("Ada", SOLVED);
    let [deepest, too_deep] =
        [("a/", 64), ("b/", 65)].map(|(name, depth)| name.repeat(depth) + "x.play");
    let class = Folder::with(&[(&deepest, right.as_bytes()), (&too_deep, right.as_bytes())]);
    let ran = grade(&[&class.path_string("")]);
    assert_eq!((ran.code, ran.out.lines().last()), (1, Some("1 of 2 reached")), "{}", ran.out);
    assert!(ran.out.contains("more than 64 levels deep"), "{}", ran.out);
}

#[test]
fn an_exercise_that_takes_too_long_to_grade_is_not_handed_out() {
    let folder = Folder::with(&[("e.play", b"tick 150000\ngoal s2 role=down \"Crash s2.\"\n")]);
    let ran = run(&["plays", "--hand-out", &folder.path_string("e.play")]);
    assert!(ran.code == 2 && ran.err.contains("takes too long"), "{}", ran.err);
}

#[test]
fn a_stored_hand_in_is_recognized_by_the_fingerprint_of_its_task() {
    let note = "note \"The student's steps follow, for task c54faa82.\"\nmark hand-in";
    let steps = hand_in("Ada", SOLVED).replace("mark hand-in", note);
    let stored = format!("about \"Handed in for Week 3\"\n{steps}");
    assert_eq!(grade_line(EXERCISE, &stored), "reached Ada a.play 2 actions");
    assert_eq!(
        grade_line(&EXERCISE.replace(" and s3 commit>=3", ""), &stored),
        "reached Ada a.play 2 actions; it was handed in for \"Week 3\""
    );
}

#[test]
fn with_another_separator_no_text_after_a_comma_is_a_formula() {
    let class = Folder::with(&[("a,=b.play", hand_in("Kim,=6*7; Lee", SOLVED).as_bytes())]);
    for (option, separator) in [(";", ";"), ("semicolon", ";"), ("tab", "\t")] {
        let out = grade(&["--csv", "--separator", option, &class.path_string("")]).out;
        let cells =
            ["file", "path\r\n\"Kim,'=6*7; Lee\"", "reached", "2", "", "", "", "\"a,'=b.play\""];
        assert!(out.contains(&cells.join(separator)), "{out}");
    }
    assert_eq!(grade(&["--separator", ";", &class.path_string("")]).code, 2);
}

#[test]
fn a_cell_is_cut_to_the_length_that_excel_allows() {
    let names: Vec<_> =
        (0..400).map(|number| format!("Kim/{number}{}.pdf", "🙂".repeat(40))).collect();
    let files: Vec<_> = names.iter().map(|name| (name.as_str(), &b"%PDF"[..])).collect();
    let out = grade(&["--csv", &Folder::with(&files).path_string("")]).out;
    let longest = out.split(',').max_by_key(|cell| cell.len()).expect("there are cells");
    let length = longest.encode_utf16().count();
    assert!((32_000..=32_767).contains(&length) && longest.ends_with('…'), "{length}");
}

#[test]
fn a_hand_in_with_a_raw_tab_still_matches_its_exercises_fingerprint() {
    let start = "cluster 3\nseed 1\nelect s1\nsettle\nsubmit s1 set k \"a\tb\"\nsettle\n";
    let exercise = format!(
        "title \"Tabs\"\n{start}goal s2 kv={{k=\"a\tb\" x=1}} \"Write x.\"\nallow submit settle\n"
    );
    // Release 0.1.12 wrote this fingerprint.
    let hand_in = format!(
        "title \"Ada\"\nabout \"Handed in for Tabs\"\n{start}\n\
         note \"The student's steps follow, for task acdb0914.\"\nmark hand-in\nsubmit set x 1\nsettle\n"
    );
    let line = grade_line(&exercise, &hand_in);
    assert!(line.starts_with("reached Ada") && !line.contains("handed in for"), "{line}");
}
