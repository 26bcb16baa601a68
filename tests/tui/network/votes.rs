//! An election can be read from the picture: who is standing, who voted for whom, and how many votes are missing.

use crate::support::window::frame_text::text;
use crate::support::window::network::{cards, network_lines};
use crate::support::window::scenarios::{SIZES, after};
use granary::node::Role;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};

const SPLIT_VOTE: &str = "elect s1 s3 s5; deliver s3->s2; flush";

/// The column and row of every occurrence of a text.
pub fn places(lines: &[String], text: &str) -> Vec<(usize, usize)> {
    let mut places = Vec::new();
    for (row, line) in lines.iter().enumerate() {
        places
            .extend(line.match_indices(text).map(|(byte, _)| (line[..byte].chars().count(), row)));
    }
    places
}

#[test]
fn each_card_has_its_tally_or_its_vote() {
    for servers in 3..=9 {
        for rest in ["tick", "deliver s3->s2; tick", "split s1 s2; tick"] {
            for (width, height) in SIZES {
                let mut window =
                    after(servers, &format!("elect s1 s3; {rest}")).sized(width, height);
                let cards = cards(&mut window);
                let shown = window.shown();
                assert!(shown.contains('◆'), "{shown}");
                for (node, card) in window.view().nodes().zip(cards) {
                    let text = card.text();
                    let is_right = match (node.role(), node.hard_state().vote) {
                        (Some(Role::Candidate), _) => {
                            let received = node.votes().len();
                            let missing = window.view().node_count() / 2 + 1 - received;
                            ['▮', '▯'].map(|sign| text.matches(sign).count()) == [received, missing]
                                || (!text.contains('▮')
                                    && text.contains(&format!("{received} vote")))
                                || (card.rows.len() < 3
                                    && text.contains(&format!("{received}/{servers}")))
                        }
                        (Some(Role::Follower), Some(vote)) => {
                            text.contains(&format!("voted {vote}"))
                                || text.contains(&format!("▸{vote}"))
                        }
                        _ => continue,
                    };
                    assert!(is_right, "{}: {text}\n{shown}", node.id());
                }
            }
        }
    }
}

#[test]
fn a_vote_of_an_earlier_term_does_not_seem_to_count() {
    for (width, height) in SIZES {
        let mut window = after(5, SPLIT_VOTE).sized(width, height);
        assert!(network_lines(&mut window).concat().contains("voted s1"), "{}", window.shown());
        let cards = cards(window.line("elect s1"));
        for (card, tally, term) in
            [(&cards[0], ["1 vote", "▮▯▯"], 2), (&cards[2], ["2 votes", "▮▮▯"], 1)]
        {
            let has_term = [format!("term {term}"), format!("t{term}")]
                .iter()
                .any(|it| card.text().contains(it));
            // Only a card of three rows or more has a row for the words.
            let tally = tally[usize::from(card.rows.len() < 3)];
            assert!(card.text().contains(tally) && has_term, "{}", window.shown());
        }
        let picture = network_lines(&mut window).concat();
        assert!(!picture.contains("voted s1") && !picture.contains("▸s1"), "{}", window.shown());
        assert!(!network_lines(window.line("flush")).concat().contains("voted"));
    }
}

#[test]
fn in_ascii_a_tally_is_words() {
    let mut window = after(5, SPLIT_VOTE);
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    let cards = cards(&mut window);
    for (slot, text) in [(0, "2 votes"), (1, "voted s3"), (4, "1 vote")] {
        assert!(cards[slot].text().contains(text), "{}", window.shown());
    }
}

#[test]
fn logs_mention_only_a_refusal_that_a_log_has_caused() {
    for (width, height) in SIZES {
        let mut window = after(5, SPLIT_VOTE).sized(width, height);
        let row = window.row("s2");
        assert!(!row.contains("voted for") && !row.contains("refused"), "{}", window.shown());
        let behind = "elect s1; settle; isolate s3; submit s1 a=1; settle; heal; elect s3; flush";
        let mut window = after(3, behind).sized(width, height);
        assert!(window.row("s2").contains("refused s3"), "{}", window.shown());
    }
}

#[test]
fn many_refusals_lose_their_fill_so_that_a_vote_stands_out() {
    for (width, height) in SIZES {
        let mut window = after(5, "elect s1 s3 s5; deliver s3->s2; tick").sized(width, height);
        let picture = network_lines(&mut window).concat();
        let area = window.layout().inner(Pane::Network);
        let frame = window.frame();
        assert_eq!(
            ["yes", "no"].map(|word| picture.matches(word).count()),
            [1, 10],
            "{}",
            text(&frame)
        );
        let cells = area.positions().map(|position| &frame[position]);
        let red = cells.filter(|cell| Some(cell.fg) == Theme::default().lost().fg);
        assert_eq!(
            red.filter(|cell| "→↘↓↙←↖↑↗".contains(cell.symbol())).count(),
            10,
            "{}",
            text(&frame)
        );

        let mut window = after(3, "elect s1 s3; tick").sized(width, height);
        let picture = network_lines(&mut window).concat();
        assert_eq!(
            ["yes", "no"].map(|word| picture.matches(word).count()),
            [1, 3],
            "{}",
            window.shown()
        );
    }
    after(5, "elect s1 s3 s5; deliver s3->s2; tick").sees("─ Network ─").sees(" 11 in flight ─");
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
        let (column, _) = window.position_of("vote commit");
        let vote: String =
            window.row("s2").chars().skip(column.into()).take("vote".len()).collect();
        assert_eq!(vote.trim(), "-", "\n{}", window.shown());
        assert!(!window.row("s2").contains("vote"), "{}", window.shown());
    }
}

#[test]
fn a_refusal_of_an_earlier_term_is_not_shown_for_this_election() {
    let mut window =
        after(3, "elect s1; settle; isolate s3; submit s1 a=1; settle; heal; elect s3; flush");
    assert!(window.row("s2").contains("refused s3"), "{}", window.shown());
    let row = window.line("elect s1; deliver s1->s2").row("s2");
    assert!(row.contains("▸s1") && !row.contains("refused"), "{}", window.shown());
}

#[test]
fn a_late_candidate_is_shown_the_votes_that_its_term_has_already_used() {
    let mut window = after(5, "isolate s5; elect s1; settle; elect s5");
    assert_eq!(places(&network_lines(&mut window), "voted s1").len(), 3, "{}", window.shown());
}

#[test]
fn without_colours_a_refusal_keeps_a_letter() {
    let mut window = after(9, "elect s1 s4 s7; tick").sized(120, 30).without_colors();
    assert_eq!(places(&network_lines(&mut window), "n").len(), 18, "{}", window.shown());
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
fn the_heading_of_network_counts_every_message() {
    let line = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; settle; heal; tick 3";
    after(3, line).sized(120, 40).sees("─ Network ─").sees(" 4 in flight ─");
    after(3, line).sees("─ Network ─").sees(" 4 in flight ─");
}
