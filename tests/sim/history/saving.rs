//! Saving and restoring: a run saved as a play, a replay command or a session replays to the same state. Also covers file
//! writing, and following server processes.

use crate::bench::figures::cpu_seconds;
use crate::support::choices::{Choices, random};
use crate::support::cost::assert_cost_below;
use crate::support::environment::temp_folder;
use crate::support::lectures::lecture_names;
use crate::support::loops::LoopGuard;
use crate::support::shell::with_native_quotes;
use granary::cluster::{ClusterView, Setup};
use granary::ids::{NodeId, Tick};
use granary::play::statement::STATEMENTS_MAX;
use granary::play::{Play, parse_play, state_line};
use granary::session::OpenPlay;
use granary::session::journal::FileChange;
use granary::session::saved::saving::{
    LINE_BYTES_MAX, SaveError, crash_report, in_shell_quotes, play_text, replay_line, saved_text,
    whole_text,
};
use granary::session::{
    At, BUDGET, Failure, NoObserver, Run, ShippedPlay, Simulation, StatementOutcome, Verdict,
    run_play, shipped_play,
};
use granary::tui::features::saving::ExportError;
use granary::tui::frontends::terminal::files;

/// The state that must survive: tick, trace hash, servers and messages in flight.
fn state_text(view: ClusterView<'_>) -> String {
    let nodes: Vec<String> = view.nodes().map(state_line).collect();
    let flights: Vec<String> =
        view.messages_in_flight().map(|flight| format!("{flight:?}")).collect();
    format!("{} {:?}\n{}\n{}", view.now(), view.trace_hash(), nodes.join("\n"), flights.join("\n"))
}

fn run_to_its_end(play: &Play) -> (Run, Verdict) {
    run_play(play, BUDGET, &mut NoObserver)
}

/// The statements inside a replay command.
#[cfg(unix)]
fn unquoted(line: &str) -> String {
    let Some(word) = line.strip_prefix("granary-tui --do ") else {
        assert_eq!(line, "granary-tui");
        return String::new();
    };
    let words = shlex::split(word).expect("all quotes are closed");
    let [text] = words.try_into().expect("there is one word");
    text
}

/// The statements inside a replay command. `cli::windows` tries the quotes in real shells.
#[cfg(windows)]
fn unquoted(line: &str) -> String {
    let Some(word) = line.strip_prefix("granary-tui --do ") else {
        assert_eq!(line, "granary-tui");
        return String::new();
    };
    let expression = word.strip_prefix('(').and_then(|rest| rest.rsplit_once(" -replace "));
    let literal = expression.map_or(word, |(literal, _)| literal);
    let text = &literal[1..literal.len() - 1];
    if literal.starts_with('"') { text.to_owned() } else { text.replace("''", "'") }
}

fn play_of(text: &str) -> Play {
    parse_play(text).unwrap_or_else(|mistake| panic!("{mistake}\n{text}"))
}

fn run_line(simulation: &mut Simulation, line: &str) -> Option<StatementOutcome> {
    simulation.queue_line(line).unwrap_or_else(|mistake| panic!("{mistake}: {line}"));
    simulation.run_until_idle()
}

/// Asserts that the saved play and the replay command both lead to the present moment, and that the play passes.
fn assert_saves(simulation: &Simulation) {
    // A headless run finishes an unfinished tick at its end.
    let mut ended = simulation.clone();
    ended.stop();
    if ended.view().is_mid_tick() {
        ended.queue_action(granary::cluster::Action::Tick(0));
        ended.run_until_idle();
    }
    let text = play_text(simulation, "saved").expect("the path can be made again");
    let (saved, verdict) = run_to_its_end(&play_of(&text));
    assert_eq!(verdict, Verdict::Held, "{text}");
    assert_eq!(state_text(saved.view()), state_text(ended.view()), "{text}");
    if let Some(line) = replay_line(simulation) {
        let (again, verdict) = run_to_its_end(&play_of(&unquoted(&line)));
        // A replay command has no expectations, so a violation makes it fail.
        let broken = |failure: &Failure| matches!(failure, Failure::Broken(_));
        match verdict {
            Verdict::Held => assert!(again.checker().is_safe(), "{line}"),
            Verdict::Failed { failure, .. } => assert!(broken(&failure), "{line}: {failure}"),
            Verdict::OverBudget { .. } => panic!("{line}"),
        }
        assert_eq!(state_text(again.view()), state_text(ended.view()), "{line}");
    }
}

const LINES: [&str; 32] = [
    "tick",
    "tick",
    "tick 7",
    "tick 40",
    "step",
    "step",
    "step 4",
    "elect s1",
    "elect s2 s3",
    "flush",
    "settle",
    "submit set x 1",
    "submit set \"it's $i\" \"a;b\\\"\\\\\"",
    "submit del x",
    "crash leader",
    "crash s2 at sync",
    "restart all",
    "partition s1 s2 | s3 s4 s5",
    "heal",
    "tick s3 2",
    "tick s3",
    "tick s1 s3 3",
    "set loss 20; set delay 1..4",
    "set sync 2",
    "pause s1; resume s4 s1",
    "load 2",
    "hold *->s3 append",
    "release; reset counters",
    "until leader max 60",
    "clock s2 0.5",
    "break one-vote-per-term",
    "mend one-vote-per-term",
];

/// One user action: a statement, a move in time, a mark, or a statement that is stopped halfway.
fn apply_user_action(simulation: &mut Simulation, (what, how): (u8, u8), number: usize) {
    match what % 10 {
        0..=4 => {
            run_line(simulation, LINES[usize::from(how) % LINES.len()]);
        }
        5 => {
            simulation.step_back().expect("back");
        }
        6 if how % 2 == 0 => {
            simulation.tick_back().expect("back");
        }
        6 => {
            simulation.undo().expect("back");
        }
        7 if how % 3 == 0 => {
            simulation.redo().expect("forth");
        }
        7 => {
            simulation.step_forward().expect("forth");
            simulation.run_until_idle();
        }
        8 if how % 2 == 0 => simulation.mark(&format!("m-{number}")),
        8 => {
            run_line(simulation, &format!("mark here-{number}"));
        }
        _ => {
            simulation.queue_line("tick 30").expect("right");
            simulation.work(usize::from(how) * 2);
            simulation.stop();
        }
    }
}

/// Runs random user actions, calling `each` after each one.
fn any_walk(input: &[u8], mut each: impl FnMut(&mut Simulation)) -> Simulation {
    let mut choices = Choices::of(input);
    let seed = choices.within(0, 49);
    let mut simulation = Simulation::new(Setup { seed, ..Setup::default() });
    for number in 0.. {
        apply_user_action(&mut simulation, (choices.byte(), choices.byte()), number);
        each(&mut simulation);
        if choices.is_empty() {
            break;
        }
    }
    simulation
}

#[test]
fn any_random_run_replays_to_the_same_state_when_saved() {
    random!(80, 96, |input| {
        assert_saves(&any_walk(input, |_| {}));
    });
}

fn after(lines: &[&str]) -> Simulation {
    let mut simulation = Simulation::new(Setup::default());
    for line in lines {
        run_line(&mut simulation, line);
    }
    simulation
}

fn line_of(simulation: &Simulation) -> String {
    replay_line(simulation).expect("it is short")
}

#[test]
fn consecutive_ticks_and_steps_are_saved_as_one_statement() {
    let simulation = after(&["tick", "tick 2", "step", "tick", "step 2", "step", "tick"]);
    let ticks = simulation.view().now();
    assert_eq!(
        line_of(&simulation),
        with_native_quotes(&format!("granary-tui --do 'tick {ticks}'"))
    );
    let simulation = after(&["elect s1", "step", "step 2", "step"]);
    assert_eq!(line_of(&simulation), with_native_quotes("granary-tui --do 'elect s1; step 4'"));
    let simulation = after(&["tick s2", "tick s2 3", "tick s3"]);
    assert_eq!(line_of(&simulation), with_native_quotes("granary-tui --do 'tick s2 4; tick s3'"));
}

#[test]
fn steps_that_gave_up_are_not_merged_with_later_steps() {
    let mut simulation = Simulation::open(OpenPlay::new("quiet", play_of("set election off")));
    run_line(&mut simulation, "step 3");
    run_line(&mut simulation, "step 2");
    assert_eq!(simulation.view().now().0, 2000);
    assert_eq!(
        line_of(&simulation),
        with_native_quotes("granary-tui --do 'set election off; step 3; step 2'")
    );
    assert_saves(&simulation);
}

#[test]
fn finishing_a_tick_without_starting_another_can_be_saved() {
    let simulation = after(&["elect s1", "step", "until s1 term=1"]);
    assert!(!simulation.view().is_mid_tick());
    assert_eq!(line_of(&simulation), with_native_quotes("granary-tui --do 'elect s1; tick'"));
    let simulation = after(&["elect s1", "step", "crash s3", "until s1 term=1", "crash s4"]);
    assert_eq!(
        line_of(&simulation),
        with_native_quotes(
            "granary-tui --do 'elect s1; step; crash s3; until s1 term>=0 max 0; crash s4'"
        )
    );
    assert_saves(&simulation);
}

#[test]
fn a_run_can_be_saved_at_every_step_inside_an_action() {
    let mut simulation =
        after(&["elect s1", "flush", "submit set x 1 as one", "tick 30", "flush", "tick 30"]);
    let mut moments = 0;
    let mut guard = LoopGuard::new("the start of the history");
    loop {
        guard.count();
        assert_saves(&simulation);
        moments += 1;
        if !simulation.step_back().expect("back") {
            break;
        }
    }
    assert!(moments > 60, "{moments}");
}

#[test]
fn marks_are_saved_at_the_moment_that_they_name() {
    let mut simulation = after(&["elect s1", "mark asked", "flush", "tick 9"]);
    let end = simulation.history().here();
    simulation.step_back().expect("back");
    simulation.tick_back().expect("back");
    simulation.mark("within");
    simulation.mark("not a word");
    simulation.go_to(end).expect("forth");
    assert_eq!(
        line_of(&simulation),
        with_native_quotes(
            "granary-tui --do 'elect s1; mark asked; flush; tick 8; mark within; tick'"
        )
    );
    assert_saves(&simulation);
    simulation.undo().expect("back");
    assert!(!line_of(&simulation).contains("within"), "it lies ahead");
}

#[test]
fn a_saved_run_keeps_the_header_and_name_of_its_play() {
    let shipped = shipped_play("figure-7").expect("it is shipped");
    let play = play_of(shipped.text);
    let mut simulation = Simulation::open(OpenPlay::new("figure-7", play.clone()));
    let mut guard = LoopGuard::new("the end of the play");
    while simulation.queue_next_statement() {
        guard.count();
        simulation.run_until_idle();
    }
    let text = play_text(&simulation, "mine").expect("it can be made again");
    assert!(
        text.starts_with("# Saved by granary-tui: what was done, from the play figure-7.\n"),
        "{text}"
    );
    let saved = play_of(&text);
    assert_eq!(saved.setup, play.setup);
    assert_eq!(saved.about, play.about);
    assert_eq!(saved.title.as_deref(), Some("mine"));
    assert_saves(&simulation);
}

#[test]
fn a_changed_expectation_in_a_saved_play_fails_at_its_line() {
    let simulation = after(&["elect s1", "settle", "submit set x 1", "settle"]);
    let text = play_text(&simulation, "saved").expect("it can be made again");
    let expected = text.lines().filter(|line| line.starts_with("expect ")).count();
    assert_eq!(expected, 6);
    let changes = [
        ("role=leader", "role=follower"),
        ("commit=2", "commit=1"),
        ("vote=s1", "vote=s2"),
        ("log=[1n 1]", "log=[1n 1 1]"),
        ("kv={x=1}", "kv={x=2}"),
        ("expect leader s1", "expect leader s2"),
    ];
    for (from, to) in changes {
        let line = text
            .lines()
            .position(|line| line.contains(from))
            .unwrap_or_else(|| panic!("{from}: {text}"));
        let (_, verdict) = run_to_its_end(&play_of(&text.replacen(from, to, 1)));
        let Verdict::Failed { place, .. } = verdict else {
            panic!("{to} holds");
        };
        assert_eq!((place.line, place.column), (line as u64 + 1, 1), "{to}");
    }
}

#[test]
fn a_replay_command_is_neither_long_nor_has_control_characters() {
    let mut simulation = Simulation::new(Setup::paper());
    assert_eq!(line_of(&simulation), "granary-tui");
    for number in 0..400 {
        run_line(&mut simulation, &format!("submit set k{number} v"));
    }
    assert_eq!(replay_line(&simulation), None);
    assert_saves(&simulation);
    let long = "x".repeat(LINE_BYTES_MAX);
    assert_eq!(replay_line(&after(&[&format!("submit set x {long}")])), None);
    let steering = after(&["submit set x \"\u{1b}[2J\""]);
    let line = line_of(&steering);
    assert!(line.contains("\\e[2J") && !line.contains(char::is_control), "{line:?}");
    assert_saves(&steering);
}

#[cfg(unix)]
#[test]
fn shell_quoting_makes_one_argument() {
    assert_eq!(in_shell_quotes("a $i \"b\" !c\\"), r#"'a $i "b" !c'"\\""#);
    assert_eq!(in_shell_quotes("it's"), r#""it's""#);
    assert_eq!(in_shell_quotes("leader"), "leader");
}

#[test]
fn a_long_action_can_be_saved_while_it_runs_and_after_it_is_stopped() {
    let mut simulation = after(&["elect s1; flush; load 7; tick 3"]);
    simulation.step_forward().expect("forth");
    simulation.run_until_idle();
    for line in ["tick 1000000", "step 1000000"] {
        simulation.queue_line(line).expect("right");
        simulation.work(60_000);
        assert!(simulation.history().keyframes().count() > 2);
        assert_saves(&simulation);
        simulation.stop();
        assert_saves(&simulation);
        simulation.step_back().expect("back");
        assert_saves(&simulation);
    }
}

#[test]
fn a_replay_shows_the_same_recently_lost_messages() {
    let simulation = after(&["elect s1; flush", "crash s3", "tick", "tick 2", "tick"]);
    assert!(simulation.feed().lost().len() > 0);
    let line = line_of(&simulation);
    assert!(unquoted(&line).ends_with("; tick 3; tick"), "{line}");
    let again = after(&[&unquoted(&line)]);
    assert!(simulation.feed().lost().eq(again.feed().lost()));
}

#[test]
fn a_run_with_too_many_statements_is_refused_as_a_play() {
    let mut simulation = Simulation::new(Setup::default());
    for _ in 0..60_000 {
        simulation.queue_line("drop *->* all").expect("a statement");
        simulation.run_until_idle();
        simulation.queue_line("pause s1; resume s1").expect("statements");
        simulation.run_until_idle();
    }
    let why = play_text(&simulation, "long").expect_err("it has 120 000 statements");
    assert!(why.to_string().contains("100000"), "{why}");
}

#[test]
fn a_crash_report_replays_all_statements_and_the_unfinished_one_in_full() {
    let mut simulation = Simulation::new(Setup::default());
    run_line(&mut simulation, "elect s3; mark here; tick 2; submit set x 5");
    simulation.queue_line("tick 1000").expect("a statement");
    simulation.work(100);
    assert!(simulation.is_busy(), "a bug would end it here");
    let all = "elect s3; mark here; tick 2; submit set x 5; tick 1000";
    let saved = crash_report(&simulation);
    let line = with_native_quotes(&format!("granary-tui --do '{all}'"));
    assert_eq!(saved.line, Some(line));
    let play = play_of(&saved.play);
    let (again, verdict) = run_to_its_end(&play);
    assert_eq!(verdict, Verdict::Held);
    simulation.run_until_idle();
    assert_eq!(state_text(again.view()), state_text(simulation.view()));
    // In the past, the report has the statements up to that moment.
    simulation.undo().expect("back");
    let line = crash_report(&simulation).line.expect("it is short");
    assert_eq!(
        line,
        with_native_quotes("granary-tui --do 'elect s3; mark here; tick 2; submit set x 5'")
    );
}

/// The sorted file names in a folder.
fn names_in(folder: &std::path::Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).expect("the folder is there");
    let name = |entry: std::io::Result<std::fs::DirEntry>| {
        entry.expect("it can be listed").file_name().to_string_lossy().into_owned()
    };
    let mut names: Vec<_> = entries.map(name).collect();
    names.sort();
    names
}

#[test]
fn concurrent_saves_to_one_name_leave_one_complete_file() {
    let folder = temp_folder();
    let texts: Vec<String> =
        (0..4).map(|window| format!("note \"{window}\"\n").repeat(2000)).collect();
    for turn in 0..40 {
        let path = folder.path().join(format!("run-{turn}.play"));
        let written: Vec<_> = std::thread::scope(|scope| {
            let path = &path;
            let saves = texts
                .iter()
                .map(|text| scope.spawn(move || files::write(path, text, turn % 2 == 0)));
            let saves: Vec<_> = saves.collect();
            saves.into_iter().map(|save| save.join().expect("no panic")).collect()
        });
        assert!(written.iter().any(Result::is_ok), "{written:?}");
        let text = std::fs::read_to_string(&path).expect("somebody's file is there");
        assert!(texts.contains(&text), "turn {turn}: half a file");
        assert_eq!(names_in(folder.path()).len(), turn + 1, "no draft is left");
    }
}

#[test]
fn saving_touches_no_other_file() {
    let folder = temp_folder();
    let theirs = folder.path().join("run.play.part");
    std::fs::write(&theirs, "mine").expect("there is room for a file");
    files::write(folder.path().join("run.play"), "tick\n", true).expect("it is saved");
    assert_eq!(std::fs::read_to_string(&theirs).ok().as_deref(), Some("mine"));
}

#[cfg(unix)]
#[test]
fn overwriting_a_file_keeps_its_symlinks_and_permissions() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let folder = temp_folder();
    let mode = |path: &std::path::Path| {
        std::fs::metadata(path).expect("it is there").permissions().mode() & 0o777
    };
    let (file, link) = (folder.path().join("real.play"), folder.path().join("run.play"));
    std::fs::write(&file, "old").expect("there is room for a file");
    for rights in [0o600, 0o640, 0o666] {
        std::fs::set_permissions(&file, PermissionsExt::from_mode(rights)).expect("it is ours");
        files::write(&file, "new", true).expect("it is saved");
        assert_eq!(mode(&file), rights, "{rights:o}");
    }
    symlink("real.play", &link).expect("there are links");
    files::write(&link, "through the link", true).expect("it is saved");
    assert!(std::fs::symlink_metadata(&link).expect("it is there").is_symlink());
    assert_eq!(std::fs::read_to_string(&file).ok().as_deref(), Some("through the link"));
    // A dangling link counts as existing, and overwriting it creates its target.
    let (fresh, ahead) = (folder.path().join("fresh.play"), folder.path().join("ahead.play"));
    symlink("fresh.play", &ahead).expect("there are links");
    assert_eq!(files::write(&ahead, "first", false), Err(ExportError::Exists));
    files::write(&ahead, "first", true).expect("it is saved");
    assert_eq!(std::fs::read_to_string(&fresh).ok().as_deref(), Some("first"));
    assert_eq!(names_in(folder.path()), ["ahead.play", "fresh.play", "real.play", "run.play"]);
}

#[test]
fn repeated_statements_are_saved_as_repeat() {
    let simulation = after(&[
        "repeat 500: submit s1 set k$i v",
        "repeat 40: drop *->* all; pause s1; resume s1",
        "tick",
        "crash s1; crash s2",
        "repeat 3: submit s3 set \"it's $i\" 1",
    ]);
    let text = play_text(&simulation, "saved").expect("it can be made again");
    for line in [
        "repeat 500: submit s1 set k$i v",
        "crash s1\ncrash s2",
        "repeat 3: submit s3 set \"it's $i\" 1",
    ] {
        assert!(text.contains(line), "{line}\n{text}");
    }
    assert_saves(&simulation);
}

#[test]
fn notes_are_saved_where_they_were_shown() {
    let mut simulation = after(&["note \"first\"; elect s1", "flush", "note \"then\"", "tick 3"]);
    let notes = |text: &str| -> Vec<String> {
        let lines =
            text.lines().filter(|line| !line.starts_with(['#', 'e']) || line.starts_with("elect"));
        lines.skip_while(|line| !line.starts_with("note")).take(5).map(str::to_owned).collect()
    };
    let text = play_text(&simulation, "saved").expect("it can be made again");
    assert_eq!(notes(&text), ["note \"first\"", "elect s1", "flush", "note \"then\"", "tick 3"]);
    simulation.undo().expect("back");
    simulation.undo().expect("back");
    assert!(!play_text(&simulation, "saved").expect("it can be made again").contains("then"));
}

/// Writes the whole session, and restores it.
fn restored(simulation: &mut Simulation) -> Simulation {
    simulation.journal.forget();
    let Some(FileChange::Whole(text)) = simulation.take_file_change() else {
        panic!("nothing is written down");
    };
    let mut again =
        Simulation::from_session(&text).unwrap_or_else(|| panic!("it cannot be read:\n{text}"));
    again.finish_opening().unwrap_or_else(|why| panic!("{why}:\n{text}"));
    again
}

#[test]
fn any_random_run_is_restored_from_its_session() {
    random!(80, 96, |input| {
        let mut file = String::new();
        let simulation = any_walk(input, |simulation| write_to(&mut file, simulation));
        if !file.is_empty() {
            assert_restores(&simulation, &file);
        }
    });
}

/// Updates the session file, as the window does with each frame.
fn write_to(file: &mut String, simulation: &mut Simulation) {
    match simulation.take_file_change() {
        Some(FileChange::Whole(text)) => *file = text,
        Some(FileChange::Tail { from, text }) => file.replace_range(from.., &text),
        None => {}
    }
}

fn assert_restores(simulation: &Simulation, file: &str) {
    let mut again =
        Simulation::from_session(file).unwrap_or_else(|| panic!("it cannot be read:\n{file}"));
    again.finish_opening().unwrap_or_else(|why| panic!("{why}:\n{file}"));
    assert_eq!(state_text(again.view()), state_text(simulation.view()), "{file}");
    assert_eq!(again.is_in_past(), simulation.is_in_past(), "{file}");
    assert_eq!(again.history().end_tick(), simulation.history().end_tick(), "{file}");
    let branches = |simulation: &Simulation| simulation.history().tree().branch_count();
    assert!(branches(&again) <= branches(simulation), "{file}");
    assert!(simulation.feed().lost().eq(again.feed().lost()), "{file}");
    let names = |simulation: &Simulation| -> Vec<String> {
        simulation.history().marks().map(|(name, _)| name.to_owned()).collect()
    };
    assert_eq!(names(&again), names(simulation), "{file}");
    // A session is also a play with the same end state. A headless run finishes an unfinished tick at its end.
    let (ran, verdict) = run_to_its_end(&play_of(file));
    let broken = |failure: &Failure| matches!(failure, Failure::Broken(_));
    let is_fine = match &verdict {
        Verdict::Held => true,
        Verdict::Failed { failure, .. } => broken(failure),
        Verdict::OverBudget { .. } => false,
    };
    assert!(is_fine, "{verdict:?}\n{file}");
    let mut ended = simulation.clone();
    if ended.view().is_mid_tick() {
        ended.queue_action(granary::cluster::Action::Tick(0));
        ended.run_until_idle();
    }
    assert_eq!(state_text(ran.view()), state_text(ended.view()), "{file}");
}

#[test]
fn single_ticks_are_each_written_once_and_stay_on_one_branch() {
    let (mut simulation, mut file) = (Simulation::new(Setup::default()), String::new());
    for _ in 0..30 {
        run_line(&mut simulation, "tick");
        write_to(&mut file, &mut simulation);
    }
    assert_eq!(file.lines().filter(|line| line.ends_with("tick")).count(), 30, "{file}");
    assert!(!file.contains("back step"), "{file}");
    assert_restores(&simulation, &file);
}

#[test]
fn two_branches_that_are_written_identically_stay_separate() {
    let mut simulation = after(&["elect s1", "tick", "step"]);
    let start = simulation.history().here();
    for (ticks, goes_on) in [("tick 5", true), ("tick 7", false)] {
        simulation.go_to(start).expect("back");
        simulation.queue_line(ticks).expect("a statement");
        // Stop at the end of the unfinished tick.
        let mut guard = LoopGuard::for_steps("the end of the tick");
        while simulation.view().is_mid_tick() {
            guard.count();
            simulation.work(1);
        }
        simulation.stop();
        if goes_on {
            simulation.queue_line("crash s2").expect("a statement");
            simulation.run_until_idle();
        }
    }
    assert!(!simulation.is_in_past());
    assert!(!restored(&mut simulation).is_in_past());
}

#[test]
fn a_session_written_at_any_step_of_a_tick_can_be_restored() {
    for begin in [&["elect s1", "tick"][..], &["elect s1", "tick", "step"]] {
        let mut simulation = after(begin);
        simulation.queue_line("tick 3").expect("a statement");
        let mut ticks = Vec::new();
        let mut guard = LoopGuard::for_steps("the end of the work");
        while simulation.work(1).is_none() && simulation.is_busy() {
            guard.count();
            ticks.push(restored(&mut simulation).view().now().0);
        }
        assert!(ticks.is_sorted() && ticks.last() > ticks.first(), "{begin:?}: {ticks:?}");
    }
}

#[test]
fn a_running_clock_takes_one_line_of_the_session_however_long_it_runs() {
    let mut simulation = Simulation::new(Setup { nodes: 3, ..Setup::default() });
    let mut most = 0;
    for _ in 0..3000 {
        simulation.queue_auto_ticks(40).expect("on");
        simulation.run_until_idle();
        if let Some(FileChange::Tail { text, .. }) = simulation.take_file_change() {
            most = most.max(text.len());
        }
    }
    assert!(most < 300, "{most} bytes are written at once");
    let mut again = restored(&mut simulation);
    assert_eq!(state_text(again.view()), state_text(simulation.view()));
    again.undo().expect("back");
    assert!(again.history().is_at_start(), "it is undone at once");
}

#[test]
fn a_restored_running_clock_shows_only_the_newest_lost_messages() {
    let mut simulation = after(&["elect s1; flush", "set loss 60"]);
    for _ in 0..4 {
        simulation.queue_auto_ticks(10).expect("on");
        simulation.run_until_idle();
    }
    let again = restored(&mut simulation);
    let lost: Vec<_> = simulation.feed().lost().cloned().collect();
    assert!(!lost.is_empty());
    assert!(again.feed().lost().eq(&lost));
}

#[test]
fn a_session_restores_other_branches_and_the_run_before_starting_over() {
    let mut simulation = after(&["elect s1; flush", "tick 30", "submit set x 1"]);
    let first = state_text(simulation.view());
    simulation.start_over();
    let mut again = restored(&mut simulation);
    assert!(again.history().is_at_start() && !again.is_in_past());
    again.undo().expect("back");
    assert_eq!(state_text(again.view()), first);
    run_line(&mut simulation, "elect s2");
    run_line(&mut simulation, "flush");
    simulation.undo().expect("back");
    run_line(&mut simulation, "crash s3");
    let again = restored(&mut simulation);
    assert_eq!(state_text(again.view()), state_text(simulation.view()));
    assert_eq!(again.history().tree().branch_count(), simulation.history().tree().branch_count());
}

#[test]
fn a_restored_play_continues_where_it_was_left() {
    let play = play_of(shipped_play("figure-7").expect("it is shipped").text);
    let mut simulation = Simulation::open(OpenPlay::new("figure-7", play));
    for _ in 0..9 {
        simulation.queue_next_statement();
        simulation.run_until_idle();
    }
    let again = restored(&mut simulation);
    assert_eq!(state_text(again.view()), state_text(simulation.view()));
    let position =
        |simulation: &Simulation| simulation.play().map(|(open, begun)| (open.name.clone(), begun));
    assert_eq!(position(&again), position(&simulation));
    assert_eq!(
        again.narrator().next_statement().map(|next| &next.what),
        simulation.narrator().next_statement().map(|next| &next.what)
    );
}

#[test]
fn a_restored_lecture_is_at_the_same_text() {
    for name in lecture_names() {
        let mut simulation = shipped_play(name).and_then(ShippedPlay::open).map(Simulation::open);
        let simulation = simulation.as_mut().expect("it is there");
        let all = simulation.pages().counts().expect("it has texts").all;
        for number in (1..=all).step_by(8).chain([all]) {
            simulation.skip_to_text(number);
            let again = restored(simulation);
            assert_eq!(
                (again.page(), again.pages().counts()),
                (simulation.page(), simulation.pages().counts())
            );
        }
    }
}

#[test]
fn a_long_play_is_opened_and_restored_in_linear_time() {
    // This thread's CPU time to open the play at its end, and to restore its session.
    let seconds = |ticks: usize| {
        let play = play_of(&format!("cluster 3\nrepeat {ticks}: tick\n"));
        let begun = cpu_seconds();
        let mut simulation = Simulation::open(OpenPlay::new("long", play));
        simulation.open_at(At::End);
        simulation.finish_opening().expect("it has an end");
        let opened = cpu_seconds();
        let again = restored(&mut simulation);
        assert_eq!(state_text(again.view()), state_text(simulation.view()));
        assert_eq!(again.narrator().next_statement(), None);
        [opened - begun, cpu_seconds() - opened]
    };
    assert_cost_below("a play that is 10 times as long", 40.0, || {
        let (short, long) = (seconds(2_000), seconds(20_000));
        f64::max(long[0] / short[0], long[1] / short[1])
    });
}

/// On resume, a jump beyond the play's position searches every position. If the positions were all at the end of the file,
/// each would need such a jump, and resuming would take quadratic time.
#[test]
fn a_session_has_the_positions_of_a_play_next_to_their_statements() {
    let plays = [
        "mark fork\nrepeat 30: back fork; submit x=$i; tick 2",
        "mark fork\nrepeat 30: back fork; crash s3; submit x=$i; tick 2",
        "mark a; tick; mark b; back a; note \"look\"\nrepeat 30: back b; submit x=$i; tick 2",
        "repeat 30: mark fork; submit x=$i; back fork; submit y=$i; tick",
    ];
    for statements in plays {
        let play = play_of(&format!("cluster 3\nelect s1\ntick 5\n{statements}\n"));
        let mut simulation = Simulation::open(OpenPlay::new("branches", play));
        simulation.open_at(At::End);
        simulation.finish_opening().expect("it has an end");
        let file = whole_text(&simulation);
        let (_, end) = file.rsplit_once("\nsubmit").expect("it has writes");
        assert_eq!(end.matches("#: played").count(), 2, "{file}");
        assert_restores(&simulation, &file);
        assert_eq!(restored(&mut simulation).narrator().next_statement(), None);
    }
}

#[test]
fn a_play_with_many_texts_is_opened_in_linear_time() {
    let seconds = |texts: usize| {
        let play = play_of(&format!("cluster 3\nrepeat {texts}: note \"look\"; tick\n"));
        let begun = cpu_seconds();
        let mut simulation = Simulation::open(OpenPlay::new("long", play));
        simulation.open_at(At::End);
        simulation.finish_opening().expect("it has an end");
        cpu_seconds() - begun
    };
    assert_cost_below("a play with 20 times as many texts", 60.0, || {
        let short = seconds(2_000);
        seconds(40_000) / short
    });
}

#[test]
fn a_session_truncated_at_any_byte_after_its_header_still_opens() {
    let mut simulation = after(&["elect s1; flush", "tick 30", "submit set x 1"]);
    let Some(FileChange::Whole(text)) = simulation.take_file_change() else {
        panic!("nothing is written down");
    };
    let begin = text.find("reset counters\n").expect("the header ends") + 15;
    for end in begin..=text.len() {
        let mut again = Simulation::from_session(&text[..end]).expect("it can be read");
        again.finish_opening().unwrap_or_else(|why| panic!("{why}:\n{}", &text[..end]));
    }
}

#[test]
fn a_statement_appended_to_a_session_needs_no_line_end() {
    let Some(FileChange::Whole(text)) = after(&["tick 30"]).take_file_change() else {
        panic!("nothing is written down");
    };
    let steps_in = |text: &str| {
        let mut again = Simulation::from_session(text).expect("it can be read");
        again.finish_opening().expect("it can be replayed");
        again.history().tree().len(again.history().here().branch)
    };
    assert!(steps_in(&format!("{text}crash s2")) > steps_in(&text));
    assert_eq!(steps_in(&format!("{text}crash s2")), steps_in(&format!("{text}crash s2\n")));
    assert_eq!(steps_in(&format!("{text}cra")), steps_in(&text));
    // What is left of a torn `tick 30` is a statement too, but not one that was ever run.
    let (before, _) = text.split_once("tick 30").expect("the session has the statement");
    assert_eq!(steps_in(&format!("{before}tick 3")), steps_in(before));
}

#[test]
fn a_run_with_too_many_statements_for_a_play_is_saved_as_a_session() {
    let mut simulation = Simulation::new(Setup::default());
    run_line(&mut simulation, "elect s1; settle");
    for number in 0..=STATEMENTS_MAX {
        let (key, value) = (number % 97, number * 7919 % 1009);
        run_line(&mut simulation, &format!("submit s1 set k{key} v{value}"));
    }
    assert!(matches!(play_text(&simulation, "long"), Err(SaveError::TooManyStatements(_))));
    let text = saved_text(&simulation, "long").expect("it can be saved");
    let mut again = Simulation::from_session(&text).expect("it can be read");
    again.finish_opening().expect("it can be done again");
    assert_eq!(state_text(again.view()), state_text(simulation.view()));
}

#[test]
fn a_branch_from_the_last_good_moment_can_be_replayed_and_saved() {
    let (mut tried, mut mid_tick, mut failed) = (0, 0, Vec::new());
    for seed in 0..40 {
        let setup = Setup { seed, ..Setup::default() };
        let mut simulation = Simulation::new(setup);
        run_line(&mut simulation, "break one-vote-per-term; break votes-counted-once");
        run_line(&mut simulation, "set delay 1..12; set loss 20; tick 2000");
        let broken: Vec<_> = simulation.violations().iter().map(|one| one.invariant).collect();
        for invariant in broken {
            let mut other = simulation.clone();
            assert!(other.go_before_violation(invariant).expect("it was there"));
            mid_tick += usize::from(other.view().is_mid_tick());
            for line in ["load 1", "tick 3"] {
                run_line(&mut other, line);
            }
            tried += 1;
            let was = state_text(other.view());
            let end = other.history().here();
            let again = other.undo().and_then(|_| other.undo()).and_then(|_| other.go_to(end));
            if again.is_err() || state_text(other.view()) != was {
                failed.push(format!("seed {seed}, {invariant}: moved {again:?}"));
                continue;
            }
            let saved = std::panic::catch_unwind(|| assert_saves(&other));
            if saved.is_err() {
                failed.push(format!("seed {seed}, {invariant}: saved otherwise"));
            }
        }
    }
    println!("{tried} tried, {mid_tick} within a tick");
    assert!(
        failed.is_empty(),
        "{} of {tried}, {mid_tick} within a tick:\n{}",
        failed.len(),
        failed.join("\n")
    );
}

#[test]
fn acting_after_a_replay_of_real_servers_makes_them_run_on_their_own() {
    let play = play_of("cluster 3; set sync 1000000; hold *->*; clock all 0; tick 40");
    let mut simulation = Simulation::open(OpenPlay::new("granary", play));
    simulation.open_at(At::End);
    simulation.finish_opening().expect("the play runs to its end");
    assert_eq!(simulation.view().leader(), None, "nothing happens by itself");
    simulation.queue_action(granary::cluster::Action::Tick(40));
    simulation.run_until_idle();
    assert!(simulation.view().leader().is_some());
}

#[test]
fn following_real_servers_pauses_in_the_past_and_resumes_at_the_end() {
    use granary::cluster::Action;
    use granary::follow::News;
    let mut simulation = Simulation::new(Setup::default());
    simulation.join_servers("/granary");
    let live = |simulation: &mut Simulation, ticks: u64| {
        let actions = (0..ticks).map(|_| Action::Tick(1)).collect();
        simulation.receive_server_news(News { actions, ..News::default() });
        simulation.replay_server_actions(usize::MAX);
        (simulation.view().now().0, simulation.servers().is_live(), simulation.servers().backlog())
    };
    assert_eq!(live(&mut simulation, 5), (5, true, Some(0)));
    simulation.tick_back().expect("there is a moment before");
    assert_eq!(live(&mut simulation, 3), (4, false, Some(3)));
    simulation.tick().expect("there is a way on");
    assert_eq!(live(&mut simulation, 0), (8, true, Some(0)));
    run_line(&mut simulation, "crash s1");
    assert_eq!(live(&mut simulation, 2), (8, false, Some(2)));
    simulation.return_to_servers().expect("there is a way back");
    assert_eq!(live(&mut simulation, 0), (10, true, Some(0)));
}

#[test]
fn following_real_servers_for_long_keeps_memory_and_session_size_bounded() {
    use granary::cluster::Action;
    use granary::cluster::action::{NodeAction, NodeSelector};
    use granary::follow::News;
    use granary::session::journal::{FileChange, folder_of_servers};
    let mut simulation = Simulation::new(Setup { sync_ticks: 1_000_000, ..Setup::default() });
    simulation.join_servers("/granary");
    let on = |node: u64, action| Action::Node(NodeSelector::These(vec![NodeId(node)]), action);
    simulation.receive_server_news(News {
        actions: vec![Action::Node(NodeSelector::All, NodeAction::Clock(0))],
        ..News::default()
    });
    let (mut most, mut written) = (0, 0);
    for second in 0..30 {
        // Ten thousand actions, a thousand of them ticks.
        let actions = (0..10_000).map(|place| match place % 10 {
            0 => Action::Tick(1),
            // Pauses and resumes, as filler.
            _ => on(
                place % 5 + 1,
                if place % 9 == 1 { NodeAction::Pause } else { NodeAction::Resume },
            ),
        });
        simulation.receive_server_news(News { actions: actions.collect(), ..News::default() });
        simulation.replay_server_actions(usize::MAX);
        most = most.max(simulation.history().bytes());
        if let Some(FileChange::Whole(text)) = simulation.take_file_change() {
            assert_eq!(folder_of_servers(&text), Some("/granary"));
            written += text.len();
        }
        assert_eq!(
            (simulation.view().now().0, simulation.servers().is_live()),
            ((second + 1) * 1000, true)
        );
    }
    assert!(most < 100 << 20, "{most} bytes");
    assert!(written < 1000, "{written} bytes");
    // The retained part of the history is still reachable.
    let end = simulation.history().here();
    simulation.go_to_tick(Tick(25_000)).expect("it is kept");
    assert_eq!(simulation.view().now(), Tick(25_000));
    assert!(simulation.servers().is_away());
    simulation.return_to_servers().expect("there is a way back");
    assert_eq!(simulation.history().here(), end);
    assert!(play_text(&simulation, "night").is_err(), "nobody knows how it began");
}
