//! In random runs, a caption agrees with the order of the events, with the rows, and with the Now pane.

use super::{act_at_random, bold_sentence, caption, random_window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::ClusterEvent;
use granary::cluster::event::{EventId, Fact};
use granary::node::{Event, Role};
use granary::rng::{Purpose, SeededRng};
use granary::tui::state::Pane;

const SETTINGS: [&str; 6] =
    ["pipeline off", "delay 1..3", "duplicate 10", "noop off", "backtrack one", "snapshot 8"];
const ACTIONS: [&str; 12] = [
    "submit town=Graz",
    "submit SERVER bird=wren",
    "submit bus=late; step 3; elect SERVER",
    "elect SERVER; elect OTHER",
    "elect SERVER; elect OTHER; elect OTHER",
    "submit tea=mint; isolate leader; submit cup=red; tick 30; submit pot=blue; tick 5; heal",
    "submit tea=mint; step; isolate leader; submit cup=red; tick 30; elect SERVER; tick 6; heal",
    "isolate SERVER",
    "heal",
    "crash SERVER at sync",
    "restart all",
    "restart all",
];
const VERBS: [&str; 11] = [
    "start", "vote", "refuse", "become", "step", "reject", "delete", "append", "commit", "crash",
    "enter",
];

/// The verb with which a caption tells an event.
fn verb_of(event: &ClusterEvent) -> Option<&'static str> {
    Some(match event.fact {
        Fact::Node(Event::Campaign { .. }) => "start",
        Fact::Node(Event::VoteGranted { .. }) => "vote",
        Fact::Node(Event::VoteDenied { .. }) | Fact::Answered { .. } => "refuse",
        Fact::Node(Event::Leader { .. }) => "become",
        Fact::Node(Event::SteppedDown { was: Role::Leader, .. }) => "step",
        Fact::Node(Event::AppendRefused { .. }) => "reject",
        Fact::Node(Event::Truncated { .. } | Event::Installed { .. }) => "delete",
        Fact::Node(Event::Taken { .. } | Event::Appended { .. }) => "append",
        Fact::Node(Event::Commit { .. }) => "commit",
        Fact::Node(Event::TermAdopted { .. }) => "enter",
        Fact::Crashed { .. } => "crash",
        _ => return None,
    })
}

/// The servers that a sentence begins with, and the verbs of which they are the subject.
fn parse(sentence: &str) -> (Vec<&str>, Vec<&'static str>) {
    let main_clause = sentence.split(':').next().unwrap_or_default();
    let words: Vec<_> = main_clause.split(' ').collect();
    let is_server = |word: &str| word.strip_prefix('s').is_some_and(|it| it.parse::<u8>().is_ok());
    let subject = words
        .iter()
        .map(|it| it.trim_end_matches(','))
        .take_while(|it| is_server(it) || *it == "and");
    let servers: Vec<_> = subject.filter(|it| is_server(it)).collect();
    let verbs = words.windows(2).filter_map(|pair| {
        let begins_clause = is_server(pair[0]) || pair[0] == "and" || pair[0].ends_with(',');
        let stem = pair[1].strip_suffix("es").filter(|it| *it == "crash");
        let stem = stem.or(pair[1].strip_suffix('s')).unwrap_or(pair[1]);
        VERBS.into_iter().find(|verb| begins_clause && *verb == stem)
    });
    // A reason may repeat a sentence.
    (servers, verbs.filter(|_| !sentence.contains("because")).collect())
}

/// Checks that the verbs of each server are in the order of its events. Returns whether some server has two.
fn check_order(text: &str, events: &[ClusterEvent]) -> bool {
    let sentences: Vec<_> = text.split(" / ").map(parse).collect();
    let mut has_two = false;
    for server in (1..=9).map(|number| format!("s{number}")) {
        let own = sentences.iter().filter(|(servers, _)| servers.contains(&&*server));
        let told: Vec<_> = own.flat_map(|(_, verbs)| verbs).collect();
        let own = events.iter().filter(|it| it.node.is_some_and(|id| id.to_string() == server));
        let mut happened = own.filter_map(verb_of);
        assert!(told.iter().all(|verb| happened.any(|it| it == **verb)), "{server}: {text}");
        has_two |= told.len() > 1;
    }
    has_two
}

/// If the bold sentence is a step of a repair, checks that the rows mark the check or the deletion of one of its
/// servers, or no check at all. Returns whether they mark one.
fn check_rows(window: &mut TestWindow, bold: &str) -> bool {
    let (mut servers, verbs) = parse(bold);
    if let Some((_, receivers)) = bold.split_once(" sends ") {
        servers = receivers.split([' ', ',']).collect();
    } else if !verbs.contains(&"delete") && (!verbs.contains(&"reject") || bold.contains("stale")) {
        return false;
    }
    let picture = window.picture();
    let compared = picture.comparison.as_ref().map(|comparison| comparison.receiver);
    let is_marked = picture.rows.iter().any(|row| {
        servers.contains(&&*row.name) && (compared == Some(row.server) || row.log.deleted.is_some())
    });
    assert!(is_marked || compared.is_none(), "{bold}\n{}", window.shown());
    is_marked
}

/// Checks that the Now pane has its cursor on the event of the bold sentence.
fn check_why(window: &mut TestWindow, bold: &str) -> bool {
    let (servers, verbs) = parse(bold);
    window.keys("V");
    let (layout, frame) = (window.layout(), window.frame());
    let why = layout.places.iter().find(|it| it.pane == Pane::Now);
    let area = why.expect("the Now pane is shown").inner();
    let highlight = window.app.preferences.theme.row().bg;
    let cells = area.positions().map(|it| &frame[it]).filter(|it| Some(it.bg) == highlight);
    let row: String = cells.map(ratatui::buffer::Cell::symbol).collect();
    let shown = window.shown();
    window.keys("V");
    // A conclusion has the same words in both.
    if verbs.is_empty() && ["sends", "have committed", "has won"].iter().any(|it| bold.contains(it))
    {
        let letters = |text: &str| text.to_lowercase().replace(' ', "");
        assert!(letters(&row).contains(&letters(bold)), "`{bold}`, but `{row}`:\n{shown}");
        return true;
    }
    let words: Vec<_> = row.split_whitespace().skip_while(|it| !it.starts_with('s')).collect();
    let row_text = words.join(" ");
    let (row_servers, row_verbs) = parse(&row_text);
    let is_same = verbs.iter().any(|it| row_verbs.contains(it))
        && servers.iter().any(|it| row_servers.contains(it));
    assert!(is_same || verbs.is_empty(), "`{bold}`, but `{row}`:\n{shown}");
    is_same
}

#[test]
fn a_caption_agrees_with_the_events_the_rows_and_why() {
    let (mut with_two_events, mut repairs, mut explained) = (0, 0, 0);
    for seed in 0..short_or_long(21, 84) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &SETTINGS, &mut rng).sized(120, 30);
        window.keys("V");
        for _ in 0..70 {
            if rng.percent(22) {
                act_at_random(&mut window, &ACTIONS, &mut rng);
            }
            let before = window.view().last_event();
            if window.keys("n").view().last_event() == before {
                continue;
            }
            let text = caption(&mut window);
            // The user's action may have interrupted a tick, but never a round.
            let history = window.app.simulation.history();
            let events =
                history.events_from(EventId(before.0 + 1), usize::MAX).expect("they happened");
            with_two_events += usize::from(check_order(&text, &events));
            let bold = bold_sentence(&mut window);
            let bold = bold.unwrap_or_else(|| panic!("nothing is bold:\n{}", window.shown()));
            repairs += usize::from(check_rows(&mut window, &bold));
            explained += usize::from(check_why(&mut window, &bold));
        }
    }
    assert!(
        with_two_events >= 50 && repairs >= 20 && explained >= 200,
        "{with_two_events} {repairs} {explained}"
    );
}

#[test]
fn why_explains_the_step_down_that_the_caption_leads_with() {
    let line = "elect s1; tick 6; isolate s1; submit s1 a=1; elect s2; tick 6; elect s3; tick 6; \
        heal; cut s1->s2; cut s1->s3";
    for key in ["n", "s", "e"] {
        let mut window = crate::support::window::scenarios::after(3, line).sized(120, 30);
        window.press_until(key, |it| it.view().nodes().all(|node| node.hard_state().term.0 == 3));
        window.sees("rejects").sees("because s3 sent a higher term: 3 > 1");
    }
}
