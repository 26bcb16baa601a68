//! Authoring rules for lessons: enough texts, none too long, a reply to each wrong answer, and an `expect` after each
//! claim about the run. Also covers the file of course progress.

use crate::support::environment::temp_folder;
use crate::support::lectures::lectures;
use crate::support::play_files::{package_root, play_files, read_play, relative_path};
use granary::cluster::Setup;
use granary::play::condition::Condition;
use granary::play::lesson::{asked, task};
use granary::play::pointing::without_pointing;
use granary::play::statement::{ANSWER_LETTERS, Instruction, Question, Statement};
use granary::play::{Play, parse_play};
use granary::session::course::lecture::chapters;
use granary::session::{
    BUDGET, CHALLENGES, CourseProgress, LESSONS, LessonProgress, NoObserver, ShippedPlay, Texts,
    Verdict, run_play,
};
use granary::tui::frontends::terminal::course::CourseFile;
use std::collections::BTreeSet;
use std::fs;
use std::mem::discriminant;

/// The allowed number of notes, questions, answers and tasks.
const TEXTS: std::ops::RangeInclusive<usize> = 10..=20;
/// An answer comes at most this many texts after its question.
const ANSWER_DISTANCE_MAX: usize = 4;
/// The line width and text limits that fit at 80x24, below the logs of five servers, or of up to seven (`_OF_MANY`).
const COLUMNS: usize = 46;
const TEXT: Limit = Limit { characters: 150, lines: 4 };
const QUESTION_OF_MANY: Limit = Limit { characters: 76, lines: 2 };
const CHOICE: Limit = Limit { characters: 60, lines: 2 };
const CHOICE_OF_MANY: Limit = Limit { characters: 40, lines: 1 };
const TASK: Limit = Limit { characters: 110, lines: 3 };
const HINT: Limit = Limit { characters: 90, lines: 3 };

/// The beginnings of notes that make no claim about the run, and so need no `expect`.
const NOT_OF_THE_RUN: [&str; 4] = [
    "A client is a program that uses the data.",
    "Many systems avoid this.",
    "The same 20 crashes take 24 terms",
    "The paper recommends timeouts",
];

/// The names in Figures 2 and 3 of the Raft paper, and two later ones, by the lesson that introduces them. A name that
/// is also an ordinary word is listed with its neighbour.
const PAPER_NAMES: [(&str, &[&str]); 11] = [
    ("what-a-log-is-for", &["log", "state machine"]),
    ("first-election", &["RequestVote", "term and candidateId", "voteGranted"]),
    ("first-election", &["currentTerm", "votedFor", "Election Safety"]),
    (
        "when-is-a-write-done",
        &[
            "AppendEntries",
            "term, leaderId and entries",
            "matchIndex",
            "leaderCommit",
            "success",
            "RPC",
            "commitIndex",
            "lastApplied",
        ],
    ),
    ("crashes", &["persistent state", "volatile state"]),
    ("log-conflict-repair", &["prevLogIndex", "prevLogTerm", "nextIndex", "Log Matching"]),
    ("who-may-win", &["lastLogIndex", "lastLogTerm", "Leader Completeness"]),
    ("figure-7", &["Leader Append-Only"]),
    ("figure-8", &["State Machine Safety"]),
    ("reading", &["linearizable"]),
    ("snapshots", &["InstallSnapshot"]),
];

/// How many texts each lesson has in the progress files of releases up to 0.1.12.
const EARLIER_TEXT_COUNTS: [usize; 22] =
    [17, 16, 15, 13, 14, 17, 14, 16, 15, 13, 18, 15, 17, 13, 12, 13, 13, 12, 11, 13, 14, 11];

#[derive(Clone, Copy)]
struct Limit {
    characters: usize,
    lines: usize,
}

#[test]
fn every_lesson_follows_the_authoring_rules() {
    let plays = of_folder("lessons");
    assert!(!plays.is_empty() && plays.len() == LESSONS.len());
    let wrong: Vec<_> = plays
        .iter()
        .flat_map(|(name, play)| {
            faults(play).into_iter().map(move |fault| format!("{name}:{fault}"))
        })
        .collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    for beginning in NOT_OF_THE_RUN {
        let is_there =
            |(_, play): &(String, Play)| texts(play).any(|(_, text)| text.starts_with(beginning));
        assert!(plays.iter().any(is_there), "no lesson says {beginning:?}");
    }
}

#[test]
fn each_name_of_the_paper_first_appears_on_a_page_of_the_lesson_that_explains_it() {
    for (wanted, names) in PAPER_NAMES {
        for name in names {
            // The quoted parts of a play include its choices, replies and hints.
            let uses_name = |lesson: &&ShippedPlay| {
                lesson.text.split('"').skip(1).step_by(2).any(|quoted| quoted.contains(name))
            };
            let first = LESSONS.iter().find(uses_name);
            let first = first.unwrap_or_else(|| panic!("no lesson has {name}"));
            assert_eq!(first.name, format!("lessons/{wanted}"), "{name}");
            let play = first.play().expect("it is a play");
            assert!(texts(&play).any(|(_, text)| text.contains(name)), "no page has {name}");
        }
    }
}

/// A preset entry sets a key such as `k2` to a value such as `t3`, and the Logs pane does not show that command.
#[test]
fn a_text_that_names_a_generated_key_says_what_writes_it() {
    let is_generated =
        |word: &str| word.strip_prefix('k').is_some_and(|it| it.parse::<u64>().is_ok());
    for play in granary::session::all_shipped() {
        for text in play.text.split('"').skip(1).step_by(2) {
            for key in text.split(|it: char| !it.is_alphanumeric()).filter(|it| is_generated(it)) {
                let explanation = format!("entry {} writes its term into the key {key}", &key[1..]);
                assert!(text.contains(&explanation), "{}: {text}", play.name);
            }
        }
    }
}

#[test]
fn every_challenge_has_a_hint_and_its_goal_says_whether_it_can_be_reached() {
    let plays = of_folder("challenges");
    assert!(!plays.is_empty() && plays.len() == CHALLENGES.len());
    for (name, play) in plays {
        let wrong = too_long(&play);
        assert!(wrong.is_empty(), "{name}:{}", wrong.join("\n"));
        let tasks: Vec<_> =
            (0..play.statements.len()).filter_map(|at| task(&play.statements, at)).collect();
        assert!(!tasks.is_empty(), "{name} has no goal");
        for task in tasks {
            assert!(!task.hints.is_empty(), "{name} has no hint");
            assert!(!task.allowed.is_empty(), "{name} allows everything");
        }
        // A goal that needs a rule off must be unreachable with all rules on.
        if tasks_need_a_break(&play) {
            assert_eq!(
                run_play(&play.with_all_rules_on(), BUDGET, &mut NoObserver).1,
                Verdict::Held,
                "{name}"
            );
        }
    }
}

/// Otherwise the student would get the program's generic wording for what is missing.
#[test]
fn the_needs_of_each_shipped_task_cover_its_goal() {
    let tests = |condition: &Condition| -> Vec<Condition> {
        let parts = condition.parts().iter().flat_map(|part| match part {
            Condition::At(nodes, all) => {
                all.iter().map(|one| Condition::At(nodes.clone(), vec![one.clone()])).collect()
            }
            part => vec![part.clone()],
        });
        parts.collect()
    };
    for (name, play) in of_folder("lessons").into_iter().chain(of_folder("challenges")) {
        let mut open = Vec::new();
        for statement in &play.statements {
            match &statement.what {
                Instruction::Goal(condition, _) => open = tests(condition),
                Instruction::Need(condition, _) => open.retain(|it| !tests(condition).contains(it)),
                // For this event, the program can say more than an author: why the entry is kept.
                Instruction::Solve(_) => assert!(
                    open.iter().all(|it| matches!(it, Condition::Event { kind: "truncated", .. })),
                    "{name}: {open:?}"
                ),
                _ => {}
            }
        }
    }
}

#[test]
fn no_built_in_play_pipelines() {
    for shipped in granary::session::all_shipped() {
        let name = shipped.name;
        let setup = shipped.play().expect("it is a play").setup;
        assert!(!setup.rules.is_pipelining(), "{name}");
        if name == "figure-2" {
            let textbook = Setup::textbook().node;
            assert_eq!(
                (setup.node.noop, setup.node.backtrack),
                (textbook.noop, textbook.backtrack)
            );
        }
    }
}

#[test]
fn lesson_and_challenge_files_are_numbered_consecutively() {
    for folder in ["lessons", "challenges"] {
        for (number, (name, _)) in (1..).zip(of_folder(folder)) {
            let begin = format!("assets/{folder}/{number:02}-");
            assert!(name.starts_with(&begin), "{name} should begin with {begin}");
        }
    }
}

/// The lesson says how many terms 20 crashes take with different timeouts.
#[test]
fn the_term_counts_in_the_lesson_on_time_match_real_runs() {
    let lesson = LESSONS.iter().find(|lesson| lesson.name == "lessons/time").expect("it is there");
    for (election, terms) in [("20..39", 21), ("20..25", 24), ("20..21", 44)] {
        let header: Vec<_> = lesson.text.lines().take_while(|line| *line != "mark begin").collect();
        let header = header.join("\n").replace("20..39", election);
        let crashes = lesson.text.lines().find(|line| line.starts_with("repeat 20:"));
        let crashes = crashes.expect("the experiment is there");
        let play = format!("{header}\nuntil leader\ntick 10\n{crashes}\nexpect all term={terms}");
        let play = parse_play(&play).expect("it is a play");
        assert_eq!(run_play(&play, BUDGET, &mut NoObserver).1, Verdict::Held, "{election}");
        let told = texts(&lesson.play().expect("it is a play"))
            .any(|(_, text)| text.contains(&terms.to_string()));
        assert!(told, "the lesson does not tell {terms}");
    }
}

/// The guide must cover each text of a lecture, and its polls must match the play's questions.
#[test]
fn the_guide_goes_through_each_lecture_text_by_text() {
    lectures().into_iter().for_each(assert_guide_follows);
}

fn assert_guide_follows(shipped: &ShippedPlay) {
    let lecture = shipped.play().expect("it is a play");
    let texts: Vec<_> = texts(&lecture).collect();
    for (statement, words) in &texts {
        let characters = without_pointing(words).chars().count();
        assert!(characters <= 135, "{}: {characters} characters", statement.place.line);
    }
    let path = package_root().join(format!("assets/lectures/{}.txt", shipped.name));
    let guide = fs::read_to_string(path).expect("it is there");
    for chapter in chapters(&lecture.statements) {
        let begins = format!("     {}\n{:>2} ", chapter.title, chapter.minute);
        assert!(guide.contains(&begins), "{begins}");
    }
    let (mut told, mut votes) = (0, 0);
    let plan = guide.lines().skip_while(|line| !line.starts_with("min  page"));
    for line in plan.filter(|line| line.len() > 11) {
        let numbers: Vec<usize> =
            line[3..9].trim().split('-').filter_map(|number| number.parse().ok()).collect();
        let (Some(first), Some(last)) = (numbers.first(), numbers.last()) else { continue };
        assert_eq!(*first, told + 1, "{line}");
        told = *last;
        let Some(vote) = line[9..].trim().strip_prefix("VOTE: ") else { continue };
        let (asked, right) = vote.split_once(" Right is ").expect(line);
        let (statement, words) = texts[told - 1];
        let Instruction::Ask(question) = &statement.what else { panic!("{line}: {words}") };
        assert!(without_pointing(words).ends_with(asked), "{line}: {words}");
        assert_eq!(right, format!("{}.", ANSWER_LETTERS[question.right]), "{line}");
        votes += 1;
    }
    assert_eq!((told, votes), (texts.len(), 4));
}

#[test]
fn a_violation_of_each_authoring_rule_is_detected() {
    let note = "note \"Nobody leads.\"\nexpect no leader\n";
    let question = "ask \"Who leads?\" | \"s1\" \"It does not.\" | *\"Nobody\"\nanswer \"Nobody.\"\nexpect no leader\n";
    let (ask, answer) = question.split_once('\n').expect("it has lines");
    let goal = "goal leader s1 \"Make s1 lead.\"\nhint \"Key t.\"\nsolve: elect s1\nsolve: flush\n";
    let lesson = format!("{}{question}{goal}", note.repeat(8));
    let long = "a".repeat(40) + " ";
    let broken = [
        (lesson.clone(), ""),
        // As long as a task may be: the markup does not count.
        (lesson.replace("Make s1 lead.", &format!("{long}{long}[s1] {}", "a".repeat(25))), ""),
        (format!("{question}{goal}"), "3 texts"),
        (format!("{lesson}{}", note.repeat(10)), "21 texts"),
        (format!("{}{goal}", note.repeat(9)), "no question"),
        (format!("{}{question}", note.repeat(9)), "no task"),
        (lesson.replace(question, &format!("{ask}\n{question}{answer}")), "still open"),
        (lesson.replace(answer, &format!("{}{answer}", note.repeat(4))), "too long after"),
        (lesson.replace(" \"It does not.\"", ""), "no reply"),
        (lesson.replacen("expect no leader\n", "", 1), "no `expect`"),
        (lesson.replace("Who leads?", &long.repeat(4)), "164 characters"),
        (lesson.replace("It does not.", &long.repeat(4)), "164 characters"),
        (lesson.replace("\"s1\"", &format!("\"{}\"", long.repeat(2))), "82 characters"),
        (lesson.replace("Make s1 lead.", &long.repeat(3)), "123 characters"),
        (lesson.replace("Key t.", &long.repeat(3)), "136 characters"),
        (lesson.replacen("Nobody leads.", &"aaaaaaaaaaaaaaaaaaaaaaaa ".repeat(5), 1), "5 lines"),
        (
            format!("cluster 7\n{lesson}").replace("\"s1\"", &format!("\"{long}s1\"")),
            "43 characters",
        ),
    ];
    for (text, wanted) in broken {
        let faults = faults(&parse_play(&text).expect("it is a play")).join("\n");
        assert!(
            faults.contains(wanted) && faults.is_empty() == wanted.is_empty(),
            "{wanted}: {faults}"
        );
    }
}

#[test]
fn course_progress_has_one_line_per_lesson_and_keeps_unknown_lines() {
    let text = "first-election 8/19 guesses=2,3 task=4\nof a later version\nreading 1/15\n\ntime 3/17 guesses=-,1\n";
    let mut progress = CourseProgress::read(text);
    assert_eq!(progress.text(), text);
    let read = progress.of("lessons/first-election").expect("it was read").clone();
    assert_eq!((read.texts.told, read.guesses, read.task), (8, vec![Some(1), Some(2)], Some(4)));
    assert_eq!(progress.of("lessons/figure-7"), None);

    let now = |told, guess, task| LessonProgress {
        texts: Texts { told, all: 19 },
        guesses: vec![None, guess],
        task,
        as_server: None,
    };
    progress.note("lessons/first-election", now(9, Some(0), None));
    progress.note("lessons/figure-7", now(1, None, None));
    progress.note("figure-7", now(1, None, None));
    let wanted = "of a later version\nreading 1/15\n\ntime 3/17 guesses=-,1\n\
        first-election 9/19 guesses=2,1 task=4\nfigure-7 1/19\n";
    assert_eq!(progress.text(), wanted);
    for line in [
        "time 3/17 guesses=0",
        "time 3/17 new=1",
        "time",
        "time 03/17",
        "time 3/17 ",
        "time 3/17 task=x",
    ] {
        assert_eq!(CourseProgress::read(line).of("lessons/time"), None, "{line}");
        assert_eq!(CourseProgress::read(line).text(), format!("{line}\n"));
    }
    let short = |play: &ShippedPlay| play.name.rsplit('/').next().expect("a name").to_owned();
    let names: BTreeSet<_> = LESSONS.iter().chain(CHALLENGES).map(short).collect();
    assert_eq!(names.len(), LESSONS.len() + CHALLENGES.len());
}

#[test]
fn a_lesson_that_an_earlier_release_finished_stays_finished_when_it_is_begun_again() {
    for (lesson, earlier_count) in LESSONS.iter().zip(EARLIER_TEXT_COUNTS) {
        let count = texts(&lesson.play().expect("it is a play")).count();
        // The last length is one that no release has had so far.
        for saved_count in [earlier_count, count, 30] {
            let line = format!("{} {saved_count}/{saved_count}", &lesson.name[8..]);
            let mut progress = CourseProgress::read(&line);
            // A saved session has its own copy of the lesson, with the earlier length.
            for all in [count, earlier_count] {
                progress.note(lesson.name, only_texts(1, all));
                let Texts { told, all } = progress.of(lesson.name).expect("it was read").texts;
                assert_eq!(told, all, "{line}");
            }
        }
    }
}

#[test]
fn progress_of_an_earlier_release_is_counted_in_the_present_texts() {
    for (lesson, earlier_count) in LESSONS.iter().zip(EARLIER_TEXT_COUNTS) {
        let count = texts(&lesson.play().expect("it is a play")).count();
        for (earlier_told, told) in [(1, 1), (earlier_count - 1, count - 1)] {
            let line = format!("{} {earlier_told}/{earlier_count}", &lesson.name[8..]);
            let from_file = CourseProgress::read(&line);
            assert_eq!(from_file.of(lesson.name), Some(&only_texts(told, count)), "{line}");
            let mut from_session = CourseProgress::default();
            from_session.note(lesson.name, only_texts(earlier_told, earlier_count));
            assert_eq!(from_session, from_file, "{line}");
        }
    }
}

/// A released hand-in repeats the texts before its task. They may be reworded since, so only their kinds are compared.
#[test]
fn progress_of_an_earlier_release_resumes_at_the_same_note_question_or_answer() {
    let kinds = |play: &Play| -> Vec<_> {
        texts(play).map(|(statement, _)| discriminant(&statement.what)).collect()
    };
    for (lesson, earlier_count) in LESSONS.iter().zip(EARLIER_TEXT_COUNTS) {
        let name = &lesson.name[8..];
        let now = kinds(&lesson.play().expect("it is a play"));
        let hand_in = read_play(&package_root().join(format!("tests/cli/hand-ins/{name}.play")));
        for (number, kind) in (1..).zip(kinds(&hand_in)) {
            let progress = CourseProgress::read(&format!("{name} {number}/{earlier_count}"));
            let told = progress.of(lesson.name).expect("it was read").texts.told;
            assert_eq!(now[told - 1], kind, "{name} {number}");
        }
    }
}

#[test]
fn questions_that_were_answered_wrongly_are_asked_once_more() {
    let text = "first-election 16/16 guesses=2,1,3\nfigure-8 3/14 guesses=-,1\n";
    let asked = CourseProgress::read(text).once_more();
    let shown = asked.iter().map(|old| {
        let play = old.lesson.play().expect("it is a play");
        let words = play.statements[old.statement].what.words().expect("a question").to_string();
        (old.lesson.name, without_pointing(&words).into_owned())
    });
    let wanted = [
        ("lessons/first-election", "How many of the five votes does s5 need to lead?"),
        ("lessons/figure-8", "s5 asks for votes. Which servers vote for it?"),
    ];
    assert_eq!(shown.collect::<Vec<_>>(), wanted.map(|(name, words)| (name, words.to_owned())));
    let all_wrong = LESSONS.iter().map(|lesson| format!("{} 9/9 guesses=4,4", &lesson.name[8..]));
    let all_wrong = all_wrong.collect::<Vec<_>>().join("\n");
    assert_eq!(CourseProgress::read(&all_wrong).once_more().len(), 5);
}

#[test]
fn windows_that_save_at_once_keep_each_others_progress() {
    let folder = temp_folder();
    let file = CourseFile::at(folder.path().join("granary/course"));
    let names = ["lessons/reading", "lessons/crashes", "lessons/figure-7", "lessons/figure-8"];
    let barrier = std::sync::Barrier::new(names.len());
    for told in 1..=5 {
        let texts = Texts { told, all: 16 };
        let progress = LessonProgress { texts, guesses: Vec::new(), task: None, as_server: None };
        std::thread::scope(|scope| {
            for name in &names {
                scope.spawn(|| {
                    barrier.wait();
                    file.note(name, progress.clone());
                });
            }
        });
        let (saved, _) = file.read();
        assert_eq!(names.map(|name| saved.of(name)), [Some(&progress); 4]);
    }
}

#[test]
fn the_course_file_is_updated_but_left_alone_if_it_is_not_text() {
    let folder = temp_folder();
    let path = folder.path().join("granary/course");
    let file = CourseFile::at(path.clone());
    assert_eq!(file.read(), (CourseProgress::default(), false));
    let read = |told| LessonProgress {
        texts: Texts { told, all: 16 },
        guesses: Vec::new(),
        task: None,
        as_server: Some((told, 7)),
    };
    file.note("lessons/reading", read(3));
    fs::write(&path, "reading 3/16\nsomething else\n").expect("it can be written");
    file.note("lessons/reading", read(4));
    assert_eq!(
        fs::read_to_string(&path).expect("it is there"),
        "reading 4/16 right=4/7\nsomething else\n"
    );
    assert_eq!(file.read().0.of("lessons/reading"), Some(&read(4)));
    assert!(!file.read().1);

    fs::write(&path, b"\xff").expect("it can be written");
    file.note("lessons/reading", read(5));
    assert_eq!(fs::read(&path).expect("it is there"), b"\xff");
    assert_eq!(file.read().0, CourseProgress::default());
}

fn only_texts(told: usize, all: usize) -> LessonProgress {
    LessonProgress { texts: Texts { told, all }, guesses: Vec::new(), task: None, as_server: None }
}

/// The plays in a folder of `assets`, with their paths.
fn of_folder(folder: &str) -> Vec<(String, Play)> {
    let folder = package_root().join("assets").join(folder);
    let paths = play_files().into_iter().filter(|path| path.starts_with(&folder));
    paths.map(|path| (relative_path(&path), read_play(&path))).collect()
}

fn tasks_need_a_break(play: &Play) -> bool {
    (0..play.statements.len())
        .any(|at| task(&play.statements, at).is_some_and(|task| task.needs_break))
}

/// Every text that the student reads, with its statement.
fn texts(play: &Play) -> impl Iterator<Item = (&Statement, &str)> {
    play.statements.iter().filter_map(|statement| Some((statement, &**statement.what.words()?)))
}

/// Violations of the authoring rules, each with its line number.
fn faults(play: &Play) -> Vec<String> {
    let mut faults = too_long(play);
    let count = texts(play).count();
    if !TEXTS.contains(&count) {
        faults.push(format!("1: {count} texts; a lesson has ten to twenty"));
    }
    let has =
        |is_it: fn(&Instruction) -> bool| play.statements.iter().any(|line| is_it(&line.what));
    if !has(|what| matches!(what, Instruction::Ask(_))) {
        faults.push("1: no question".to_owned());
    }
    if !has(|what| matches!(what, Instruction::Goal(..))) {
        faults.push("1: no task".to_owned());
    }
    let mut is_open = false;
    let mut texts_since_question = 0;
    for (at, Statement { place, what }) in play.statements.iter().enumerate() {
        match what {
            Instruction::Ask(question) => {
                texts_since_question = 0;
                if std::mem::replace(&mut is_open, true) {
                    faults.push(format!("{}: the question before is still open", place.line));
                }
                faults.extend(
                    unanswered(question)
                        .map(|text| format!("{}: no reply for {text:?}", place.line)),
                );
            }
            Instruction::Note(text) | Instruction::Answer(text) => {
                let behind = play.statements[at + 1..].iter().map(|line| &line.what);
                let mut behind = behind.take_while(|what| what.words().is_none());
                let is_checked = behind.any(|what| matches!(what, Instruction::Expect(_)));
                let is_of_run = !NOT_OF_THE_RUN.iter().any(|other| text.words.starts_with(other));
                if is_of_run && !is_checked {
                    faults.push(format!("{}: no `expect` behind the text", place.line));
                }
                let is_note = matches!(what, Instruction::Note(_));
                assert!(is_note || asked(&play.statements, at).is_some());
                texts_since_question += 1;
                if !is_note && texts_since_question > ANSWER_DISTANCE_MAX {
                    faults.push(format!("{}: too long after its question", place.line));
                }
                is_open &= is_note;
            }
            _ => {}
        }
    }
    faults
}

/// The wrong answers without a reply.
fn unanswered(question: &Question) -> impl Iterator<Item = &str> {
    let choices = question.choices.iter().enumerate();
    let wrong = choices.filter(|(at, choice)| *at != question.right && choice.reply.is_none());
    wrong.map(|(_, choice)| &*choice.text)
}

fn too_long(play: &Play) -> Vec<String> {
    let mut faults = Vec::new();
    let mut check = |statement: &Statement, text: &str, limit: Limit| {
        let text = without_pointing(text);
        let (characters, lines) = (text.chars().count(), lines(&text));
        if characters > limit.characters || lines > limit.lines {
            let most = format!("{} and {} at most", limit.characters, limit.lines);
            faults.push(format!(
                "{}: {characters} characters, {lines} lines; {most}",
                statement.place.line
            ));
        }
    };
    let is_large = play.setup.nodes > 5;
    let (question_limit, choice_limit) =
        if is_large { (QUESTION_OF_MANY, CHOICE_OF_MANY) } else { (TEXT, CHOICE) };
    for statement in &play.statements {
        match &statement.what {
            Instruction::Note(text) | Instruction::Answer(text) => {
                check(statement, &text.words, TEXT);
            }
            Instruction::Goal(_, text) => check(statement, &text.words, TASK),
            Instruction::Hint(Some(text)) => check(
                statement,
                &format!("Hint 1 of 2: {text}"),
                Limit { characters: HINT.characters + 13, ..HINT },
            ),
            Instruction::Ask(question) => {
                check(statement, &question.text, question_limit);
                for choice in &question.choices {
                    check(statement, &choice.text, choice_limit);
                    choice.reply.iter().for_each(|reply| check(statement, reply, TEXT));
                }
            }
            _ => {}
        }
    }
    faults
}

/// The number of lines that a text takes when wrapped.
fn lines(text: &str) -> usize {
    let (mut lines, mut column) = (1, 0);
    for word in text.split(' ').map(|word| word.chars().count()) {
        if column > 0 && column + 1 + word > COLUMNS {
            (lines, column) = (lines + 1, 0);
        }
        column += word + usize::from(column > 0);
    }
    lines
}
