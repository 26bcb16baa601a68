//! The editor, the answers and `explain` must agree with the other panes about every state that a run reaches.

use super::own_logs::with_logs;
use crate::support::effort::short_or_long;
use crate::support::look::without_margin;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::lessons::in_one_line;
use crate::support::window::scenarios::after;
use crate::tui::picture::reader::read_row;
use granary::cluster::NodeView;
use granary::exam::{Analysis, AnswerRow, Logs, Verdict};
use granary::explain::facts::{Committed, Facts};
use granary::ids::{NodeId, Term};
use granary::rng::{Purpose, SeededRng};
use granary::tui::toolkit::picture::placed::Mark;
use ratatui::buffer::Buffer;

/// Actions within the model of the answers. `A` and `B` stand for random servers, and `N` for a new one.
const ORDINARY: [&str; 24] = [
    "elect A",
    "elect A; step 3",
    "elect A; settle",
    "isolate leader; submit e=f; elect A; tick 6",
    "isolate A; elect A",
    "heal; isolate leader; elect A; tick 9",
    "heal; isolate leader; submit e=f; elect A B; tick 1; heal",
    "heal; elect A; tick 5; submit i=j; tick 1; isolate B",
    "submit A a=b; tick 1",
    "submit c=d; tick 6",
    "submit g=h; tick 6; snapshot leader; submit k=l; tick 9; crash leader; restart all",
    "snapshot A",
    "snapshot all",
    "crash A",
    "crash A; restart A",
    "restart all; resume all",
    "pause A",
    "cut A->B",
    "heal",
    "heal; restart all; resume all; tick 12",
    "transfer leader A; tick 2",
    "step 2",
    "tick 3",
    "tick 25",
];

/// Actions outside that model, and the words that name them as a cause: in the window, and without a history.
struct Fault {
    actions: &'static [&'static str],
    in_run: &'static [&'static str],
    in_text: &'static str,
}

const FAULTS: [Fault; 6] = [
    Fault { actions: &[], in_run: &[], in_text: "" },
    Fault { actions: &["lose A->B", "lose *->A", "keep"], in_run: &[], in_text: "" },
    Fault {
        actions: &["wipe A", "wipe A; restart A", "wipe leader; restart all", "crash A; rot A 2"],
        in_run: &["lost its disk", "lost their disks", "was damaged"],
        in_text: "lost disk",
    },
    Fault {
        actions: &[
            "remove A; tick 6",
            "remove A; step 2",
            "add N; tick 6",
            "learner N; tick 6",
            "wipe A; restart A; add N",
        ],
        in_run: &["lost its disk", "lost their disks"],
        in_text: "fixed members",
    },
    Fault {
        actions: &[
            "set sync 3",
            "set sync 0",
            "crash leader at sync; submit m=n; tick 2",
            "sync leader off; submit m=n; tick 2; crash leader",
        ],
        in_run: &[],
        in_text: "instant syncs",
    },
    Fault {
        actions: &[
            "break one-vote-per-term; elect A B; tick 3; submit A o=p; submit B q=r",
            "break majority; isolate A; elect A; submit A s=t; tick 2; mend majority",
            "break log-survives-crash; crash A; restart A; mend log-survives-crash",
            "mend one-vote-per-term",
        ],
        in_run: &["was off", "were off"],
        in_text: "all rules on",
    },
];

fn random_moment(seed: u64) -> (TestWindow, &'static Fault) {
    let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
    let mut below = |count: usize| usize::try_from(rng.range(0..=count as u64 - 1)).expect("small");
    let fault = &FAULTS[usize::try_from(seed).expect("it is small") % FAULTS.len()];
    let servers = [1, 2, 3, 3, 3, 4, 5, 5, 7][below(9)];
    let setting = ["noop off", "pipeline off", "prevote on", "checkquorum on"][below(4)];
    let other = ["snapshot 3", "duplicate 15", "delay 1..3", "batch 1"][below(4)];
    let play = format!("cluster {servers}; seed {seed}; set {setting}; set {other}");
    let mut window = TestWindow::playing(&play).sized(200, 42);
    let actions = [&ORDINARY[..], fault.actions, fault.actions].concat();
    let mut lines = vec!["elect s1; settle".to_owned()];
    for _ in 0..=below(14) {
        let slot = below(servers);
        let other = (slot + 1 + below(servers.max(2) - 1)) % servers.max(2);
        let [a, b] = [slot, other].map(|slot| NodeId::at_slot(slot).to_string());
        lines.push(actions[below(actions.len())].replace('A', &a).replace('B', &b));
    }
    for line in lines {
        let line = line.replace('N', &NodeId::at_slot(window.view().node_count()).to_string());
        // A single server has no `B`.
        let is_queued = window.app.simulation.queue_line(&line).is_ok();
        assert!(is_queued || servers == 1, "{line}");
        window.app.simulation.run_until_idle();
    }
    window.keys("Esc");
    (window, fault)
}

/// A server's line in the editor's text, without its name.
fn typed_row(editor: &str, server: NodeId) -> &str {
    let name = server.to_string();
    editor.lines().find_map(|it| without_margin(it).strip_prefix(&name)).expect(editor)
}

/// A server's role in the table of a frame, and any word in its timer's place: `LEADER stale`.
fn status_in(shown: &str, server: NodeId) -> Option<String> {
    let words = ["stale", "cut off", "paused", "damaged", "wiped", "new", "out", "learner"];
    ["follower", "CANDIDATE", "LEADER", "down"].into_iter().find_map(|role| {
        let (_, table) = shown.split_once(" role ")?;
        let (_, rest) = table.split_once(&format!("{server} {role}"))?;
        let rest = rest.trim_start_matches(|it: char| it != '\n' && !it.is_alphabetic());
        let word = words.into_iter().find(|word| rest.starts_with(word));
        Some(word.map_or(role.to_owned(), |word| format!("{role} {word}")))
    })
}

/// Compares the table in a frame of the editor with the rows that the window shows now. Returns its roles and marks.
fn compare_tables(editor: &Buffer, window: &mut TestWindow) -> Vec<String> {
    let (editor_text, panes) = (text(editor), window.shown());
    let context = format!("seed {}:\n{editor_text}\n{panes}", window.view().setup().seed);
    let entries = window.rows().entries;
    let mut seen = Vec::new();
    for node in window.view().nodes() {
        let status = status_in(&panes, node.id()).expect(&context);
        assert_eq!(status_in(&editor_text, node.id()).as_ref(), Some(&status), "{context}");
        seen.push(status);
        let row = read_row(editor, &node.id().to_string()).expect(&context);
        for index in node.log().iter().map(|entry| entry.index) {
            let edited = row.entries.iter().find(|it| it.indexes.contains(&index.0));
            let shown =
                entries.iter().find(|it| it.server == node.id() && it.indexes.contains(&index));
            let Some((edited, shown)) = edited.zip(shown) else { continue };
            let term = edited.text.split(|it: char| !it.is_ascii_digit()).next();
            let term = term.and_then(|it| it.parse().ok()).map(Term);
            let ends_bar = shown.mark == Some(Mark::Committed) && *shown.indexes.end() == index;
            assert_eq!(
                (term, edited.is_conflict, edited.ends_bar && *edited.indexes.end() == index.0),
                (shown.term, shown.mark == Some(Mark::Conflict), ends_bar),
                "{}'s #{index}, {context}",
                node.id()
            );
            seen.extend(shown.mark.map(|mark| format!("{mark:?}")));
        }
    }
    seen
}

/// Opens the editor, and returns its frame if it has a table.
fn open_editor(window: &mut TestWindow) -> Option<String> {
    let shown = window.keys("I").shown();
    (!shown.contains("Type the term of each entry")).then_some(shown)
}

fn assert_all_occur(seen: &[String], expected: &[&str]) {
    for word in expected {
        assert!(seen.iter().any(|text| text.contains(word)), "no `{word}`");
    }
}

#[test]
fn an_unedited_editor_shows_what_the_other_panes_show() {
    let mut seen = Vec::new();
    for seed in 0..short_or_long(150, 500) {
        let (mut window, _) = random_moment(seed);
        let Some(editor) = open_editor(&mut window) else { continue };
        let has_terms = window.view().nodes().any(|node| node.hard_state().term > Term::ZERO);
        for node in window.view().nodes() {
            let row = typed_row(&editor, node.id());
            let state = node.hard_state();
            let vote = state.vote.map_or("none".to_owned(), |vote| vote.to_string());
            let commit = node.is_up().then(|| format!(" commit={}", node.commit_index()));
            let values = format!("term={} vote={vote}{}", state.term, commit.unwrap_or_default());
            assert!(row.trim_end().ends_with(&values) || !has_terms, "seed {seed}:\n{editor}");
            assert!(!row.contains(['→', '+']), "seed {seed}:\n{editor}");
        }
        let frame = window.frame();
        window.keys("Enter").sees("nothing was changed");
        seen.extend(compare_tables(&frame, &mut window));
    }
    assert_all_occur(
        &seen,
        &["stale", "cut off", "learner", "out", "CANDIDATE", "down", "Committed", "Conflict"],
    );
}

#[test]
fn an_edited_table_shows_what_the_panes_show_after_enter() {
    let mut seen = Vec::new();
    for seed in 0..short_or_long(100, 400) {
        let (mut window, _) = random_moment(seed);
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let server = rng.range(1..=window.view().node_count() as u64);
        if open_editor(window.keys(&server.to_string())).is_none() {
            continue;
        }
        let edits = ["space down", "space up", "space term=30", "space leader", "Ctrl-O"];
        let edit = edits[usize::try_from(rng.range(0..=4)).expect("it is small")];
        let editor = window.keys(edit).frame();
        if !window.keys("Enter").app.view().is_typing() && !window.app.ui.alarm.is_open() {
            seen.extend(compare_tables(&editor, &mut window));
        }
    }
    assert_all_occur(&seen, &["stale", "cut off", "LEADER"]);
}

/// The rows of an unedited editor, as a user would type them into `explain`.
fn typed_state(editor: &str) -> String {
    let rows = editor.lines().skip(2).take_while(|line| !line.trim().is_empty());
    let rows = rows.map(|row| in_one_line(&row.chars().skip(5).collect::<String>()));
    rows.collect::<Vec<_>>().join(" / ")
}

#[test]
fn the_editor_shows_typed_logs_as_the_servers_hold_them() {
    let mut seen = Vec::new();
    for seed in (0..short_or_long(30, 150)).map(|it| it * FAULTS.len() as u64) {
        let Some(editor) = open_editor(&mut random_moment(seed).0) else { continue };
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let text = typed_state(&editor);
        let words = text.split(' ').filter(|word| !word.contains('=') || rng.range(0..=2) > 0);
        let mut window = with_logs(&words.collect::<Vec<_>>().join(" ")).sized(200, 42);
        if open_editor(&mut window).is_some() {
            let editor = window.frame();
            seen.extend(compare_tables(&editor, window.keys("Esc Esc")));
        }
    }
    assert_all_occur(&seen, &["LEADER", "Committed"]);
}

/// The answers of `explain` about the whole state, and its verdict on the logs alone.
fn explain(text: &str) -> Vec<AnswerRow> {
    let answers = Analysis::new(Logs::parse(text).expect(text)).finish();
    let mut rows = answers.rows_in_state();
    rows.push(answers.rows().swap_remove(0));
    rows
}

fn denies(text: &str) -> bool {
    ["cannot occur", "o run up to", "impossible"].iter().any(|words| text.contains(words))
}

#[test]
fn no_reached_state_is_called_impossible_without_its_cause() {
    // Denials in the window, and in `explain`.
    let mut counts = [0; 2];
    for seed in 0..short_or_long(200, 700) {
        let (mut window, fault) = random_moment(seed);
        let Some(editor) = open_editor(&mut window) else { continue };
        for shown in [&editor, &window.keys("Esc X").shown()].map(|it| in_one_line(it)) {
            let names_cause = fault.in_run.iter().any(|cause| shown.contains(cause));
            assert!(!denies(&shown) || names_cause, "seed {seed}:\n{shown}");
            counts[0] += usize::from(denies(&shown));
        }
        let text = typed_state(&editor);
        for row in explain(&text).iter().filter(|row| denies(&row.text)) {
            let names_cause = !fault.in_text.is_empty() && row.text.contains(fault.in_text);
            assert!(names_cause, "seed {seed}: {text}: {}", row.text);
            counts[1] += 1;
        }
    }
    assert!(counts.iter().all(|count| *count > 10), "{counts:?}");
}

/// The servers that a text or its table calls stale.
fn called_stale(shown: &str) -> Vec<NodeId> {
    let text = shown.lines().map(in_one_line).collect::<Vec<_>>().join("\n");
    let forms = [" stale", ": stale", " is stale", " is a stale", " as a stale", ", as a stale"];
    let is_named = |id: &NodeId| {
        forms.iter().any(|form| text.contains(&format!("{id}{form}")))
            || status_in(shown, *id).is_some_and(|status| status.ends_with("stale"))
    };
    (1..=9).map(NodeId).filter(is_named).collect()
}

fn stale_leaders(window: &TestWindow, facts: &Facts<'_>) -> Vec<NodeId> {
    window.view().nodes().filter(|node| facts.is_stale_leader(*node)).map(NodeView::id).collect()
}

#[test]
fn every_text_about_a_run_calls_the_same_leaders_stale() {
    let mut count = 0;
    for seed in 0..short_or_long(150, 500) {
        let (mut window, _) = random_moment(seed);
        let stale = stale_leaders(&window, &window.app.simulation.facts());
        let panes = window.shown();
        let Some(editor) = open_editor(&mut window) else { continue };
        for shown in [&panes, &editor, &window.keys("Esc X").shown()] {
            assert!(called_stale(shown).iter().all(|it| stale.contains(it)), "{seed}:\n{shown}");
        }
        // The row of a paused server says only that it is paused.
        let running = window.view().nodes().filter(|node| !node.is_paused()).map(NodeView::id);
        for id in running.filter(|id| stale.contains(id)) {
            for shown in [&panes, &editor] {
                assert!(called_stale(shown).contains(&id), "{seed}: {id}\n{shown}");
            }
        }
        count += stale.len();
    }
    assert!(count > 5, "{count}");
}

/// Only the run knows that a higher term has had a leader, once that leader is gone.
#[test]
fn a_typed_state_has_the_stale_leaders_of_its_run_unless_their_successor_is_gone() {
    // The notation has words only for the states of runs without other faults.
    let moments = (0..short_or_long(150, 500)).map(random_moment);
    let ordinary = moments.filter(|(_, fault)| fault.actions.is_empty()).map(|(window, _)| window);
    let replaced = "elect s1; settle; isolate s1; elect s2; settle";
    let examples =
        [replaced, &format!("{replaced}; crash s2")].map(|it| after(5, it).sized(200, 42));
    let (mut named_count, mut unnamed_count) = (0, 0);
    for mut window in ordinary.chain(examples) {
        let in_run = stale_leaders(&window, &window.app.simulation.facts());
        let in_state = stale_leaders(&window, &Facts::of(window.view(), Committed::default()));
        let newest_leader = window.view().leader();
        let Some(editor) = open_editor(&mut window) else { continue };
        let text = typed_state(&editor);
        let answers: Vec<_> = explain(&text).into_iter().map(|row| row.text).collect();
        let named = called_stale(&answers.join(" "));
        assert_eq!(named, in_state, "{text}: {answers:#?}");
        let mut expected = in_run.clone();
        expected.retain(|id| Some(*id) != newest_leader || named.contains(id));
        assert_eq!(named, expected, "{text}: {answers:#?}");
        named_count += named.len();
        unnamed_count += in_run.len() - named.len();
    }
    assert!(named_count > 0 && unnamed_count > 0, "{named_count}, {unnamed_count}");
}

#[test]
fn a_higher_term_in_a_minority_makes_no_leader_stale() {
    let mut window = after(5, "elect s1; settle; isolate s3; elect s3");
    window.keys("I").sees("s1 LEADER").misses("stale");
    window.keys("Ctrl-O").sees("s1 LEADER").misses("stale");
    let rows = explain("1 leader term=1 / 1 term=1 / 1 candidate term=2");
    assert!(rows[0].verdict == Verdict::Yes && !rows[0].text.contains("stale"), "{rows:#?}");
}

#[test]
fn the_verdict_names_the_lost_disk_until_the_state_is_edited() {
    let line = "elect s1; settle; submit a=b; settle; wipe s1; restart s1";
    let mut window = after(3, line).sized(200, 40);
    window.keys("X").sees("In this run, s1 lost its disk").keys("Esc");
    window.keys("I").sees("In this run, s1 lost its disk");
    window.keys("space 1 space 1").sees("This state can occur").misses("lost its disk");
}

#[test]
fn the_verdict_names_a_preset_start() {
    let play = "cluster 3; preset s1 log=[1]; preset s2 log=[2]; preset s3 log=[3]";
    let mut window = TestWindow::playing(play).sized(200, 40);
    window.line("tick").keys("X").sees("This run began in a preset state");
}

#[test]
fn a_restart_from_a_snapshot_can_leave_any_earlier_commit_index() {
    let line = "elect s1; settle; snapshot s1; submit a=b; tick 9; crash s1; restart s1";
    let text = typed_state(&after(3, line).keys("I").shown());
    assert!(
        text.starts_with("1 1 term=1 vote=s1 commit=1 / 1 1 term=1 vote=s1 commit=2"),
        "{text}"
    );
    // In the second state, s3 has led term 1, and has started elections after its restart.
    for text in [&text, "1 term=1 vote=s1 / 1 1 term=1 vote=s3 commit=2 / 1 1 term=3 commit=1"] {
        assert_eq!(explain(text)[0].verdict, Verdict::Yes, "{text}");
    }
}
