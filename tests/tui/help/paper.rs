//! The Raft paper in the window: its figures in the list of plays, and its figures, sections and terms in the help's search.

use crate::support::look::focused_heading;
use crate::support::window::TestWindow;
use granary::session::course::figures;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};

/// Pastes a search into the help.
pub(super) fn searching(text: &str) -> TestWindow {
    let mut window = TestWindow::of(5);
    window.keys("?").send(&Input::Paste(text.to_owned()));
    window
}

pub(super) fn open_name(window: &TestWindow) -> Option<&'static str> {
    Some(window.app.simulation.play()?.0.shipped?.name)
}

#[test]
fn every_figure_is_found_by_its_number_in_the_list_and_in_the_search() {
    for number in 1..=figures::COUNT {
        let name = format!("figure-{number}");
        let mut window = TestWindow::of(5);
        window.keys(&format!("L f {number} Enter")).sees(&format!("Figure {number}: "));
        assert_eq!(open_name(&window), Some(&*name));
        let mut window = TestWindow::of(5);
        window.keys(&format!("L / fig {number} Enter Enter"));
        assert_eq!(open_name(&window), Some(&*name));
        for search in [format!("Figure {number}"), format!("fig. {number}"), name.clone()] {
            assert_eq!(open_name(searching(&search).keys("Enter")), Some(&*name), "{search}");
        }
    }
    searching("figure 17").sees("has Figures 1 to 16");
    searching("figure 7").sees("lesson 10 Figure 7");
}

#[test]
fn the_help_command_and_a_search_in_a_list_find_parts_of_the_paper() {
    for (keys, name) in [
        (": help figure 8", "figure-8"),
        (": help nextIndex", "figure-2"),
        ("A / figure 9", "figure-9"),
        ("L / matchIndex", "figure-2"),
    ] {
        let mut window = TestWindow::of(5);
        window.keys(keys).keys("Enter").sees(&focused_heading(&["Help "])).keys("Enter");
        assert_eq!(open_name(&window), Some(name), "{keys}");
    }
}

#[test]
fn a_term_opens_its_lesson_at_the_start() {
    let mut window = TestWindow::shipped("lessons/time");
    window.keys("PgDn PgDn ? MTBF Enter").misses("resumed at");
    assert_eq!(window.app.simulation.pages().counts().map(|texts| texts.told), Some(0));
}

#[test]
fn digits_choose_lessons_again_once_the_cursor_has_left_the_figures() {
    TestWindow::of(5).keys("L f 4 g 3").sees("Enter opens lesson 3");
}

#[test]
fn open_takes_a_figures_name_for_the_built_in_play() {
    let open = |window: &mut TestWindow, name: &str| {
        window.keys(&format!(": open {name}")).press(Key::plain(KeyCode::Enter))
    };
    let mut window = TestWindow::of(5);
    for name in ["figure-4", "figure-7"] {
        assert_eq!(open(&mut window, name), LoopRequest::MentionFile(name.to_owned()));
        assert_eq!(open_name(&window), Some(name));
    }
    window.app.preferences.in_browser = true;
    open(&mut window, "figure 4");
    assert_eq!(open_name(&window), Some("figure-4"));
}

#[test]
fn each_term_of_the_paper_opens_a_play() {
    let terms = "currentTerm, votedFor, commitIndex, lastApplied, nextIndex[], matchIndex, match_index, match index, \
        RequestVote RPC, AppendEntries, InstallSnapshot, prevLogIndex, prevLogTerm, leaderCommit, leaderId, candidateId, \
        lastLogIndex, lastLogTerm, voteGranted, lastIncludedIndex, lastIncludedTerm, state machine, state machines, \
        completeness, Log Matching Property, Election Safety, Leader Append-Only, State Machine Safety, split brain, \
        split-brain, even number, joint, joint consensus, C_old,new, con\u{fb01}guration change, log\ncompaction, \
        linearizable, idempotent, MTBF, broadcastTime, up-to-date, non-voting members, serial numbers, logical clock, \
        stable storage, consistency check, election restriction, leases, 5.5, §5.4.2, Section 7, 9.3";
    for term in terms.split(", ") {
        let mut window = searching(term);
        let shown = window.shown();
        assert!(open_name(window.keys("Enter")).is_some(), "{term}:\n{shown}");
    }
    assert_eq!(open_name(searching("5.4.2").keys("Enter")), Some("lessons/figure-8"));
    assert_eq!(open_name(searching("InstallSnapshot").keys("Enter")), Some("figure-13"));
}

#[test]
fn a_term_that_is_also_a_setting_offers_the_setting_and_the_play() {
    searching("lease").sees("What is a leader lease?").keys("Enter").sees(":set lease on");
    assert_eq!(open_name(searching("lease").keys("Up Up Up Up Enter")), Some("lessons/leases"));
}

#[test]
fn the_names_in_kleppmanns_notes_are_explained() {
    for (name, meaning) in [
        ("LogRequest", "AppendEntries"),
        ("LogResponse", "reply"),
        ("VoteRequest", "RequestVote"),
        ("VoteResponse", "reply"),
        ("sentLength", "nextIndex minus 1"),
        ("ackedLength", "matchIndex"),
        ("commitLength", "commitIndex"),
        ("prefixLen", "prevLogIndex"),
        ("prefixTerm", "prevLogTerm"),
        ("suffix", "entries in an append"),
        ("currentRole", "a follower, a candidate or the leader"),
        ("currentLeader", "knew as the leader"),
        ("votesReceived", "have voted"),
        ("ReplicateLog", "sends one follower an append"),
        ("CommitLogEntries", "commits up to"),
    ] {
        for search in [name.to_owned(), format!("what is {name}")] {
            let text = &granary::tui::frontends::printed_help::search_help(&search, 1000)[2];
            assert!(text.contains(meaning), "{search}: {text}");
        }
    }
    searching("AppendEntries").sees("Kleppmann's");
}

#[test]
fn the_search_says_what_granary_does_not_have() {
    for term in ["Paxos", "byzantine", "log cleaning", "ZooKeeper", "chunks", "§3"] {
        searching(term).sees("Granary does not have this");
    }
}

#[test]
fn the_search_leads_to_joint_consensus() {
    for term in ["joint", "C_old,new", "transitional configuration", "§6"] {
        searching(term).misses("does not have").sees("Enter opens Figure 11");
    }
    let mut window = searching("joint consensus");
    window.sees("lesson 23").keys("Enter");
    assert_eq!(open_name(&window), Some("figure-11"));
}

#[test]
fn every_play_that_the_index_names_exists() {
    let index = include_str!("../../../assets/paper-terms.txt");
    let rows: Vec<_> =
        index.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    assert!(rows.len() > 90);
    for row in rows {
        let (_, name) = row.rsplit_once(" | ").expect("a row ends in a name");
        assert!(name == "-" || granary::session::shipped_play(name).is_some(), "{row}");
    }
}

#[test]
fn a_paste_into_the_search_stays_text_and_has_a_limit() {
    let mut window = searching("a\x1b[2Jb: ?");
    assert_eq!(window.help_search(), "a\x1b[2Jb: ?");
    assert!(!window.shown().contains('\x1b'));
    assert!(searching(&"term ".repeat(1000)).status_line().starts_with("too long"));
}
