//! Every server is a card of one size, with its role or vote and its timer.

use crate::support::card_reader::Card;
use crate::support::window::TestWindow;
use crate::support::window::network::cards;
use crate::support::window::scenarios::after;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::layout::Size;

const SIZES: [(u16, u16); 7] =
    [(80, 24), (100, 26), (120, 30), (120, 40), (160, 45), (200, 50), (240, 60)];

fn sizes(cards: &[Card]) -> Vec<Size> {
    let mut sizes: Vec<_> = cards.iter().map(|card| card.area.as_size()).collect();
    sizes.dedup();
    sizes
}

#[test]
fn cards_keep_their_size_and_place_whatever_their_servers_do() {
    let stories = [
        "elect s1 s2; tick",
        "elect s1; settle; crash s2; pause s3",
        "elect s1; settle; cut s1->s2; elect s2; deliver s2->s3",
        "set delay 2; elect s2; settle; submit Town=Ulm",
    ];
    for (servers, size) in (3..=9).flat_map(|servers| SIZES.map(|size| (servers, size))) {
        let areas = |line| -> Vec<_> {
            let cards = cards(&mut after(servers, line).sized(size.0, size.1));
            assert_eq!(sizes(&cards).len(), 1, "{servers} servers at {size:?}: {cards:#?}");
            cards.iter().map(|card| card.area).collect()
        };
        let at_start = areas("");
        for story in stories {
            assert_eq!(areas(story), at_start, "{servers} servers at {size:?}: {story}");
        }
    }
}

#[test]
fn a_card_has_fewer_rows_in_a_crowd_and_more_in_a_large_window() {
    let heights = [(9, 80, 24), (7, 80, 24), (5, 80, 24), (5, 120, 30), (5, 200, 50), (5, 240, 60)]
        .map(|(servers, width, height)| {
            cards(&mut after(servers, "").sized(width, height))[0].area.height
        });
    assert_eq!(heights, [1, 2, 3, 3, 4, 5]);
}

#[test]
fn a_card_says_its_role_and_has_its_term_in_place_of_a_timer() {
    let line = "elect s1; settle; isolate s1; elect s2; settle; crash s3";
    let texts: Vec<_> = cards(&mut after(5, line).sized(120, 30))
        .iter()
        .map(|card| card.rows.iter().map(|row| row.trim_end()).collect::<Vec<_>>().join("/"))
        .collect();
    assert_eq!(texts[..3], ["☆ s1/stale/term 1", "★ s2/LEADER/term 2", "✗ s3/DOWN/term 2"]);
    assert!(texts[3].starts_with("● s4/follower/━"), "{texts:?}");
}

#[test]
fn a_large_card_has_its_role_and_its_term_as_well_as_its_vote() {
    let mut window = after(5, "elect s4; deliver s4->s2").sized(200, 50);
    let cards = cards(&mut window);
    for (card, words) in [
        (&cards[1], ["follower", "voted s4", "term 1"]),
        (&cards[3], ["CANDIDATE", "▮▯▯", "term 1"]),
    ] {
        assert!(words.iter().all(|word| card.text().contains(word)), "{card:#?}");
        assert!(card.ticks().is_some(), "{card:#?}");
    }
}

#[test]
fn all_bars_share_one_scale_and_have_their_numbers() {
    for (servers, size) in (3..=9).flat_map(|servers| SIZES.map(|size| (servers, size))) {
        for is_ascii in [false, true] {
            let mut window = after(servers, "set election 20..60; tick 7").sized(size.0, size.1);
            window.app.preferences.theme = Theme::new(Palette::Never, is_ascii);
            let cards = cards(&mut window);
            let mut bars = Vec::new();
            for (card, node) in cards.iter().zip(window.view().nodes()) {
                assert_eq!(
                    card.ticks(),
                    node.election_timer().map(|timer| timer.left),
                    "{card:#?}"
                );
                bars.push((card.ticks(), card.bar().expect("a follower has a bar")));
            }
            bars.sort_unstable();
            let is_on_scale = bars.windows(2).all(|pair| {
                let [(_, (shorter, track)), (_, (longer, other_track))] = [pair[0], pair[1]];
                shorter <= longer && track == other_track
            });
            assert!(is_on_scale, "{cards:#?}");
        }
    }
}

#[test]
fn a_card_has_brackets_wherever_it_has_no_background() {
    for (palette, is_ascii, has_brackets) in [
        (Palette::Dark, false, false),
        (Palette::Light, false, false),
        (Palette::Any, false, false),
        (Palette::Sixteen, false, true),
        (Palette::Never, false, true),
        (Palette::Dark, true, true),
    ] {
        let mut window = TestWindow::of(5).sized(120, 30);
        window.app.preferences.theme = Theme::new(palette, is_ascii);
        assert_eq!(window.shown().contains("[follower  ]"), has_brackets, "{palette:?}");
        if !has_brackets {
            let (column, row) = window.position_of("● s1");
            let frame = window.frame();
            assert_ne!(frame[(column, row + 1)].bg, frame[(column - 2, row + 1)].bg, "{palette:?}");
        }
    }
}
