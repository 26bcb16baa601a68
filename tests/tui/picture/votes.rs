//! An election can be read from the picture: who voted for whom, and who refused.

use crate::tui::scenarios::after;
use crate::tui::window::TestWindow;
use granary::tui::panes::Pane;
use granary::tui::theme::{Palette, Theme};

const SPLIT_VOTE: &str = "elect s1 s3 s5; deliver s3->s2; flush";

/// The text of the Network pane.
fn network(window: &mut TestWindow) -> String {
    let area = window.layout().inner(Pane::Network);
    let frame = window.frame();
    area.positions().map(|position| frame[position].symbol()).collect()
}

#[test]
fn each_row_says_whom_the_server_voted_for_and_whom_it_refused() {
    for (width, height) in [(80, 24), (120, 40), (190, 50)] {
        let mut window = after(5, SPLIT_VOTE).sized(width, height);
        for (server, note) in [
            ("s1", "voted for itself, refused s3 and s5"),
            ("s2", "voted for s3, refused s1 and s5"),
            ("s4", "voted for s1, refused s3 and s5"),
        ] {
            assert!(window.row(server).contains(note), "{}", window.shown());
        }
        window.line("elect s1; flush");
        assert!(!window.row("s2").contains("refused"), "{}", window.shown());
    }
}

/// A server may have voted although it has no vote on record: a preset can omit the vote, and a disk can lose it.
#[test]
fn a_missing_vote_is_not_called_a_vote_that_was_never_cast() {
    for statements in [
        "new cluster 3; preset s1 log=[1 2]; preset s2 log=[1 2]; preset s3 log=[1]",
        "elect s1; settle; crash s2; wipe s2; restart s2; tick 4",
    ] {
        let mut window = after(3, "").sized(120, 40);
        window.line(statements).misses("has not voted");
        let (column, _) = window.place_of("vote commit");
        let vote: String =
            window.row("s2").chars().skip(column.into()).take("vote".len()).collect();
        assert_eq!(vote.trim(), "-", "\n{}", window.shown());
        assert!(!window.row("s2").contains("vote"), "{}", window.shown());
    }
}

#[test]
fn a_refusal_of_an_earlier_term_is_not_shown_for_this_election() {
    let mut window = after(3, "elect s1; elect s1; deliver m3; deliver m1").sized(80, 24);
    let row = window.row("s2");
    assert!(row.contains("voted for s1") && !row.contains("refused"), "{}", window.shown());
}

#[test]
fn the_presenter_view_explains_a_split_vote() {
    let mut window = after(5, SPLIT_VOTE).sized(120, 40);
    window.keys("V").sees("The vote is split: no server can win term 1.");
    window.line("elect s1").misses("The vote is split");
    let mut window =
        after(3, "elect s1; settle; isolate s3; submit s1 x=1; settle; heal").sized(120, 40);
    window.line("elect s3; flush").keys("V").sees("s3 cannot get enough votes");
}

#[test]
fn a_line_joins_each_voter_to_its_candidate_until_the_term_is_decided() {
    let mut window = after(5, SPLIT_VOTE).sized(120, 40);
    window.app.ui.preferences.theme = Theme::new(Palette::Never, true);
    assert_eq!(window.view().flight_count(), 0);
    let picture = network(&mut window);
    assert!(picture.contains("**") && picture.contains("voted s3"), "{}", window.shown());
    assert!(!network(window.line("elect s1; flush")).contains('*'), "{}", window.shown());
}

#[test]
fn every_vote_and_refusal_in_flight_is_a_word_and_a_refusal_is_red() {
    for (width, height) in [(80, 24), (120, 40), (190, 50)] {
        let mut window = after(5, "elect s1 s3; tick").sized(width, height);
        let picture = network(&mut window);
        assert_eq!([picture.matches("yes").count(), picture.matches("no").count()], [3, 5]);
        let area = window.layout().inner(Pane::Network);
        let frame = window.frame();
        let red = Theme::default().alarm().bg;
        let on_red = area.positions().filter(|position| frame[*position].style().bg == red);
        assert_eq!(
            on_red.map(|position| frame[position].symbol()).collect::<String>(),
            "no".repeat(5)
        );
    }
}

#[test]
fn the_heading_of_network_counts_every_message() {
    let line = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; settle; heal; tick 3";
    after(3, line).sized(120, 40).sees("3 AppendEntries, 1 heartbeat");
    after(3, line).sees("3 AppendEntries +1");
}
