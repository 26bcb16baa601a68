//! A lost message is the subject of its frame, and so is a message that the user chooses.

use super::random::{ACTIONS, pick, random_window, sending};
use super::reader::{Subject, marks, selected_row, subject};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SIZES, after};
use granary::cluster::event::{Cause, EventId, Fact, Loss};
use granary::cluster::{Action, ClusterEvent, EventBuffer};
use granary::node::Event;
use granary::rng::{Purpose, SeededRng};
use granary::transport::MessageKind;
use granary::tui::state::Pane;
use std::collections::BTreeSet;

/// s1 and s4 have one other vote each, and their requests to s3 are in flight.
const RIVALS: &str = "1 t 4 t 2 < 1 5 < 4";

fn lost(from: u64, to: u64, word: &str) -> Subject {
    Subject { is_lost: true, ..Subject::new(from, to, word) }
}

fn all_events(window: &TestWindow) -> Vec<ClusterEvent> {
    let count = usize::try_from(window.view().last_event().0).expect("it is small");
    window.app.simulation.history().events_from(EventId(1), count).expect("they happened")
}

fn links_in_flight(window: &TestWindow) -> Vec<(u64, u64)> {
    let envelopes = window.view().messages_in_flight().map(|flight| &flight.envelope);
    envelopes.map(|envelope| (envelope.from.0, envelope.to.0)).collect()
}

fn is_reply(kind: MessageKind) -> bool {
    kind.name().contains("reply")
}

/// The first wanted thing that a server does if only time passes, and the number of ticks until then.
fn first_event(
    window: &TestWindow,
    server: u64,
    ticks_max: u64,
    is_wanted: impl Fn(&Fact) -> bool,
) -> Option<(u64, Fact)> {
    let mut buffer = EventBuffer::default();
    window.view().fork().act(&Action::Tick(ticks_max + 1), &mut buffer).expect("time can pass");
    let is_at_server = |event: &&ClusterEvent| event.node.is_some_and(|node| node.0 == server);
    let event = buffer.events.iter().filter(is_at_server).find(|event| is_wanted(&event.fact))?;
    let ticks = event.tick.0 - window.view().now().0;
    (ticks <= ticks_max).then(|| (ticks, event.fact.clone()))
}

/// Compares what Now predicts with a copy of the run. Returns whether it predicts anything.
#[track_caller]
fn check_prediction(window: &mut TestWindow, requester: u64, peer: u64) -> bool {
    let text = window.summary();
    let words: Vec<_> = text.split(' ').collect();
    let count = words.windows(3).rev().find_map(|it| {
        let is_duration = ["in", "next"].contains(&it[0]) && it[2].starts_with("tick");
        it[1].parse::<u64>().ok().filter(|_| is_duration)
    });
    let Some(ticks) = count.or(text.contains("in this tick").then_some(0)) else { return false };
    let is_request = |fact: &Fact| match fact {
        Fact::Sent { to, brief, .. } => to.0 == peer && !is_reply(brief.kind()),
        _ => false,
    };
    let request = first_event(window, requester, ticks, is_request).map(|(ticks, _)| ticks);
    let is_true = request == (!text.contains("no request")).then_some(ticks);
    assert!(text.contains(&format!("if only time passes, s{requester} ")), "{text}");
    let changes_role =
        |fact: &Fact| matches!(fact, Fact::Node(Event::SteppedDown { .. } | Event::Leader { .. }));
    let first =
        first_event(window, requester, ticks, |fact| is_request(fact) || changes_role(fact));
    assert!(!first.is_some_and(|(_, fact)| changes_role(&fact)), "{}", window.shown());
    assert!(is_true, "{request:?}\n{}", window.shown());
    true
}

/// Checks that the panes show one and the same of these losses. Returns its reason, and whether Now predicts anything.
#[track_caller]
fn assert_panes_show_one_of(window: &mut TestWindow, losses: &[&ClusterEvent]) -> (Loss, bool) {
    let status = window.status_line();
    window.app.ui.status.clear();
    let shown = window.shown();
    let lost = subject(window).unwrap_or_else(|| panic!("there is no subject:\n{shown}"));
    let on_wire = losses.iter().find_map(|event| match event.fact {
        Fact::Lost { from, to, kind, why, .. } if (from.0, to.0) == (lost.from, lost.to) => {
            Some((kind, why))
        }
        _ => None,
    });
    let Some((kind, why)) = on_wire.filter(|_| lost.is_lost) else { panic!("{lost:?}\n{shown}") };
    let Subject { from, to, .. } = lost;

    let reason = match why {
        Loss::Dropped => "you dropped it".to_owned(),
        Loss::Cut => format!("the link from s{from} to s{to} is cut"),
        Loss::Down => format!("s{to} is down"),
        _ => "this network loses messages by chance".to_owned(),
    };
    let text = window.summary();
    assert!(text.contains(&format!("s{from} → s{to} ")), "{shown}");
    assert!(text.contains(&format!("lost because {reason}")), "{shown}");

    let row = selected_row(window);
    let receivers = row.split_once(&format!("s{from}'s {} to ", kind.name()));
    let is_named = receivers.is_some_and(|(_, rest)| rest.contains(&format!("s{to}")));
    assert!(is_named && row.contains("lost"), "`{row}` is selected in:\n{shown}");
    assert_eq!(marks(window), [], "\n{shown}");
    if why == Loss::Dropped && !status.contains("branch") {
        assert!(status.contains(&format!("{} from s{from} to s{to}", kind.name())), "{status}");
    }
    let (requester, peer) = if is_reply(kind) { (to, from) } else { (from, to) };
    (why, check_prediction(window, requester, peer))
}

#[test]
fn every_pane_shows_the_message_that_was_lost() {
    let mut reasons = BTreeSet::new();
    let mut prediction_count = 0;
    for seed in 0..short_or_long(14, 56) {
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let servers = 3 + seed % 7;
        let mut window = random_window(seed, servers, &mut rng);
        for _ in 0..70 {
            let server = rng.range(1..=servers);
            if rng.percent(15) {
                let action = pick(&mut rng, &ACTIONS).replace("NODE", &format!("s{server}"));
                window.line(&action);
                if action.contains("submit") {
                    // The first step after a request passes over idle traffic. Stop just before its last message.
                    window.keys("e E");
                }
            }
            let before = window.view().last_event();
            window.keys(&if rng.percent(20) { format!("{server} d d") } else { "e".to_owned() });
            let events = all_events(&window);
            let new_events = || events.iter().filter(|event| event.id > before);
            // The reply to a message that arrives is told as a part of that delivery.
            let has_delivery = new_events().any(|it| matches!(it.fact, Fact::Delivered { .. }));
            let losses: Vec<_> =
                new_events().filter(|event| matches!(event.fact, Fact::Lost { .. })).collect();
            if losses.is_empty() || window.app.ui.alarm.is_open() {
                continue;
            }
            if has_delivery {
                let Cause::Message(number) = losses[0].cause else { continue };
                let (from, to, _) = sending(&events, number);
                let link = subject(&mut window).map(|it| (it.from, it.to, it.is_lost));
                assert_eq!(link, Some((from, to, false)), "\n{}", window.shown());
                continue;
            }
            let (why, has_prediction) = assert_panes_show_one_of(&mut window, &losses);
            reasons.insert(<&str>::from(why));
            prediction_count += usize::from(has_prediction);
        }
    }
    assert_eq!(Vec::from_iter(reasons), ["chance", "cut", "down", "dropped"]);
    assert!(prediction_count > 100, "{prediction_count}");
}

#[test]
fn a_dropped_request_says_when_it_is_sent_again() {
    let mut window = TestWindow::of(5);
    window.keys(RIVALS).keys("3 d d Esc d d").sees("dropped the vote request from s4 to s3");
    window.sees("s4 → s3 RequestVote");
    assert!(window.summary().contains("if only time passes, s4 sends it again in 3 ticks"));
    assert_eq!(subject(&mut window), Some(lost(4, 3, "vote?")));
    window.keys("V").sees("lost because you dropped it").sees("if only time passes, s4 sends");
    window.sees("again in 3 ticks");

    let mut window = after(3, "elect s2; settle; submit pear=ripe");
    window.keys("3 d d").sees("s2 → s3 AppendEntries");
    assert!(window.summary().contains("if only time passes, s2 sends #2 to s3 again in"));
}

#[test]
fn a_loss_does_not_reveal_who_wins_the_election() {
    // s1 would lose the first election, and win the second.
    for keys in [RIVALS, "1 t"] {
        let text = TestWindow::of(5).sized(120, 40).keys(keys).keys("3 d d").summary();
        assert!(text.trim_end().ends_with("lost because you dropped it"), "{text}");
    }
}

#[test]
fn nothing_is_predicted_past_an_action_that_going_forward_repeats() {
    let mut window = after(5, "elect s1; settle; submit pear=ripe");
    window.keys("3 d d").sees("if only time passes").keys("1 x E");
    window.sees("lost because you dropped it").misses("if only time passes");
}

#[test]
fn each_step_that_loses_a_retry_says_so() {
    let mut window = TestWindow::of(5);
    window.keys(RIVALS).keys("3 i s s s");
    for candidate in [1, 4, 1, 4, 1, 4] {
        window.keys("e").sees(&format!("lost because the link from s{candidate} to s3 is cut"));
        assert_eq!(subject(&mut window), Some(lost(candidate, 3, "vote?")));
    }
}

#[test]
fn the_wires_show_each_message_that_is_chosen_from_the_list() {
    for (servers, (width, height)) in (3..=9).flat_map(|it| SIZES.map(|size| (it, size))) {
        let mut window = after(servers, "elect s1 s3").sized(width, height);
        let rows = window.layout().inner(Pane::Logs);
        window.keys("Tab");
        for (from, to) in links_in_flight(&window) {
            window.sees(&format!("s{from}▸s{to}")).app.ui.status.clear();
            assert_eq!(subject(&mut window), Some(Subject::new(from, to, "vote?")));
            window.keys("Down");
        }
        assert_eq!(window.layout().inner(Pane::Logs), rows);
    }
}

#[test]
fn the_rows_stay_while_a_sender_is_chosen() {
    for servers in 3..=9 {
        let mut window = after(servers, "elect all");
        window.keys("2 <").sees(&format!("s{servers}▸s2 vote request"));
        assert_eq!(window.rows().names().count() as u64, servers);
    }
}

#[test]
fn the_list_of_messages_takes_clicks_and_shows_what_the_next_drop_takes() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 4 t 3 d").click_on("s4▸s2");
    assert_eq!(subject(&mut window), Some(Subject::new(4, 2, "vote?")));
    window.click_on("s1▸s3").keys("d").sees("s1 → s3 RequestVote").sees("s4▸s3 vote request");
}

#[test]
fn a_lost_message_that_is_chosen_from_the_list_is_the_subject() {
    let mut window = after(4, "elect s2");
    window.keys("4 i Tab End");
    assert_eq!(subject(&mut window), Some(lost(2, 4, "vote?")));
    assert!(selected_row(&mut window).contains("to s4 is lost"), "{}", window.shown());
}

#[test]
fn repeated_drops_stay_with_the_selected_server() {
    for servers in 4..=9 {
        let mut window = after(servers, "elect s1 s2 s4");
        let mut others = links_in_flight(&window);
        others.retain(|(_, to)| *to != 3);
        // One key proposes a message, and three drop. The last one proposes a message to another server.
        window.keys("3 d d d d d").sees("press d again");
        assert_eq!(links_in_flight(&window), others);
    }
}

#[test]
fn an_election_is_told_although_an_edit_gave_a_voter_a_higher_term() {
    let mut window = TestWindow::of(5);
    window.keys(RIVALS).keys("1 < 2 4 < 5 I Up End space term=2 Enter e e");
    window.sees("s1 and s4 cannot get enough votes to win term 1");

    let mut window = after(3, "new cluster 7; preset s7 term=4");
    window
        .line("elect s2")
        .sees("s2 asks for votes")
        .line("elect s5")
        .sees("s2 and s5 compete for votes");
}

#[test]
fn a_selected_server_without_incoming_messages_offers_its_own() {
    TestWindow::of(3).keys("1 t e 2 d").sees("vote reply from s2 to s1: press d again");
}

#[test]
fn the_presenter_view_mentions_a_loss_only_if_it_is_the_subject() {
    for (history, keys, expected) in [
        ("elect s2", "4 x", "s4 crashes"),
        ("elect s1 s7", "p 123|4567 Enter", "The network is split"),
        ("elect s3; settle; submit Pear=Ripe", "7 x", "s7 crashes"),
    ] {
        let mut window = after(7, history).sized(200, 50);
        window.keys("V").keys(keys).sees(expected).misses(" lost");
        assert!(all_events(&window).iter().any(|event| matches!(event.fact, Fact::Lost { .. })));
    }
    after(7, "elect s2; drop m1; tick").sized(200, 50).keys("V N N").sees(" is lost");
}
