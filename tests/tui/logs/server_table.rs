//! The rows and the top line: each mark is checked against the cluster's true state.

use super::{assert_shows_command, marked};
use crate::support::look::{ClockState, ShownClock};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SAME_MOMENT, TWO_LEADERS, after};
use granary::ids::{NodeId, Term};
use granary::tui::toolkit::picture::placed::{Mark, Part};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::style::{Color, Style};

#[test]
fn a_stale_and_a_current_leader_are_told_apart_at_every_size() {
    let mut window = after(5, TWO_LEADERS);
    for size in [(60, 20), (80, 24), (120, 40)] {
        window.size = size;
        window.assert_status(2, "LEADER 1 stale").assert_status(4, "LEADER 2");
        assert_eq!(marked(&mut window, 1, Mark::Conflict), [4, 5]);
        assert_eq!(marked(&mut window, 4, Mark::Committed), [5]);
        assert_shows_command(&mut window, 1, "x=6");
        assert_shows_command(&mut window, 4, "y=9");
    }
}

#[test]
fn palettes_change_no_text_and_ascii_mode_is_pure_ascii() {
    let mut window = after(5, TWO_LEADERS);
    let usual = window.rows();
    for (palette, name) in Palette::ALL {
        window.app.preferences.theme = Theme::new(palette, false);
        assert_eq!(window.rows(), usual, "{name}");
    }
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    let (bottom, shown) = (window.rows().area.bottom(), window.shown());
    assert!(shown.lines().take(bottom.into()).all(str::is_ascii), "{shown}");
}

#[test]
fn clusters_of_one_to_nine_have_a_row_per_server() {
    for servers in [1, 3, 7, 9] {
        let mut window = after(servers, "tick 30; load 2; tick 9; crash s1");
        for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
            window.size = size;
            let names: Vec<_> = window.rows().names().map(|(server, _)| server.0).collect();
            assert_eq!(names, (1..=servers).collect::<Vec<_>>(), "{}", window.shown());
        }
    }
}

#[test]
fn only_the_stale_leaders_entries_are_marked_as_conflicts() {
    let mut window = after(5, SAME_MOMENT).sized(200, 60);
    let counts = [1, 2, 3, 4, 5].map(|server| marked(&mut window, server, Mark::Conflict).len());
    assert_eq!(counts, [0, 0, 0, 0, 2], "{}", window.shown());
}

#[test]
fn a_committed_entry_is_never_marked_as_a_conflict() {
    // The leader has crashed, and only a stale leader is left.
    let mut window = after(5, "tick 17; isolate s2; submit s2 set y 6; tick 20; crash s1");
    window.assert_status(2, "LEADER 1 stale");
    let conflicts = [1, 2, 3, 4, 5].map(|server| marked(&mut window, server, Mark::Conflict));
    assert_eq!(conflicts, [vec![], vec![2], vec![], vec![], vec![]], "{}", window.shown());
}

#[test]
fn without_a_leader_only_committed_entries_decide_conflicts() {
    let two_leaders = "elect s1; settle; isolate s1; submit s1 set x 1; elect s2;";
    for (line, decided) in [
        ("flush; crash s2", true),
        ("deliver s2->s3 vote; deliver s3->s2 vote-reply; crash s2", false),
    ] {
        let mut window = after(3, &format!("{two_leaders} {line}"));
        assert_eq!(window.view().leader(), Some(NodeId(1)));
        window.line("crash s1").line("restart s1 s2");
        assert_eq!(marked(&mut window, 1, Mark::Conflict) == [2], decided, "{}", window.shown());
        assert!(marked(&mut window, 2, Mark::Conflict).is_empty(), "{}", window.shown());
    }
}

#[test]
fn a_leader_that_reaches_no_majority_is_marked() {
    for (servers, fault, count) in [
        (5, "isolate s1", "1 of 5"),
        (5, "partition s1 s2 | s3 s4 s5", "2 of 5"),
        (5, "cut s1->s2; cut s1->s3; cut s4->s1", "2 of 5"),
        (5, "crash s2 s3 s4", "2 of 5"),
        (5, "crash s2 s3; pause s4", "2 of 5"),
        (5, "lose s1->*", "1 of 5"),
        (7, "split 12|34567", "2 of 7"),
    ] {
        let mut window = after(servers, "elect s1; settle");
        window.assert_status(1, "LEADER 1").line(fault);
        window.assert_status(1, "LEADER 1 cut off").sees_remark(1, "majority").misses("s1 leads");
        let reached = window.picture().rows[0].status.cut_off.map(|it| it.reached.to_string());
        assert_eq!(reached.as_deref(), Some(count), "after {fault}");
    }
    for line in ["isolate s5", "crash s2 s3", "cut s1 s2; cut s1->s3", "hold s1->*"] {
        after(5, "elect s1; settle").line(line).assert_status(1, "LEADER 1");
    }
}

#[test]
fn the_cursor_moves_along_a_log_and_a_caption_describes_the_entry() {
    let mut window = after(5, "elect s1; settle; submit set x 1; submit set y 2; tick");
    window.keys("Right");
    assert!(window.app.ui.selection.is_on_entry());
    window.sees("#3 set y=2, term 1");
    window.keys("Enter").sees("entry #3 of s1").keys("Esc");
    window.keys("Left Left Left");
    assert!(!window.app.ui.selection.is_on_entry());
    window.misses(", term 1:").sees("y=2 at s1");
}

#[test]
fn a_rule_that_is_off_shows_in_the_header_at_every_size_until_it_is_mended() {
    let mut window = after(5, "elect s1; settle; break majority");
    let first =
        |window: &mut TestWindow| window.shown().lines().next().unwrap_or_default().to_owned();
    for size in [(40, 12), (60, 20), (80, 24), (120, 40), (200, 60)] {
        window.size = size;
        let line = first(&mut window);
        assert!(line.contains("majority off") || line.contains("1 rule off"), "{line}");
    }
    window.line("mend majority");
    assert!(!first(&mut window).contains("off"), "{}", first(&mut window));
}

#[test]
fn a_damaged_disk_is_distinguished_from_a_crash() {
    let mut window = after(5, "elect s1; settle; crash s2 s3; rot s3 1; restart s3");
    window.assert_status(2, "down 1");
    assert_eq!(window.text_of(Part::Timer(NodeId(3))), "damaged");
}

/// The perceived lightness of one of the 256 colours, from 0 to 100.
fn lightness(color: Option<Color>) -> f64 {
    let Some(Color::Indexed(index)) = color else { panic!("no colour of the 256") };
    let level = |step: u8| if step == 0 { 0 } else { 55 + 40 * step };
    let cube = index.saturating_sub(16);
    let channels = match index {
        232.. => [8 + 10 * (index - 232); 3],
        _ => [level(cube / 36), level(cube / 6 % 6), level(cube % 6)],
    };
    let linear = channels.map(|value| (f64::from(value) / 255.0).powf(2.2));
    let light = 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2];
    if light > 0.009 { 116.0 * light.cbrt() - 16.0 } else { 903.3 * light }
}

#[test]
fn the_colours_of_adjacent_terms_differ_in_lightness() {
    for palette in [Palette::Dark, Palette::Light] {
        let theme = Theme::new(palette, false);
        let apart = |fill: fn(&Theme, Term) -> Style, one, other| {
            let light = |term| lightness(fill(&theme, Term(term)).bg);
            (light(one) - light(other)).abs()
        };
        for term in 1..7 {
            let (solid, tint) =
                (apart(Theme::solid, term, term + 1), apart(Theme::tint, term, term + 1));
            assert!(solid > 8.0 && tint > 4.0, "{palette:?} {term}: {solid:.0}, {tint:.0}");
        }
        // The lecture's Figure 8 has terms 2 and 5 in one log.
        let (solid, tint) = (apart(Theme::solid, 2, 5), apart(Theme::tint, 2, 5));
        assert!(solid > 15.0 && tint > 7.0, "{palette:?}: {solid:.0}, {tint:.0}");
    }
}

#[test]
fn a_dimmed_entry_is_closer_to_the_background_than_a_committed_one() {
    for (palette, background) in [(Palette::Dark, 5.0), (Palette::Light, 100.0)] {
        let theme = Theme::new(palette, false);
        let strength = |style: Style| (lightness(style.bg) - background).abs();
        for term in (0..=7).map(Term) {
            let (solid, tint) = (strength(theme.solid(term)), strength(theme.tint(term)));
            assert!(tint + 8.0 < solid, "{palette:?} {term}: {solid:.0}, {tint:.0}");
        }
    }
}

#[test]
fn the_leaders_pane_lists_every_follower() {
    for (line, width, height) in [
        ("elect s1; settle", 180, 50),
        ("elect s1; settle", 250, 70),
        ("elect s1; settle; snapshot s1; crash s2; transfer s1 s2", 250, 70),
    ] {
        let mut window = after(9, line).sized(width, height);
        window.keys("v v 1").sees("matchIndex").sees("currentTerm").sees("commitIndex");
        for follower in 2..=9 {
            window.sees(&format!("s{follower}  ━━━━━━━━━  1"));
        }
    }
}

#[test]
fn the_header_and_the_roles_use_words() {
    let mut window = TestWindow::of(5);
    let clock = ShownClock::of(&window.keys("t e").shown());
    assert_eq!((clock.state, clock.tick, clock.is_mid_tick), (ClockState::Paused, Some(1), true));
    assert!(!ShownClock::of(&window.keys("s").shown()).is_mid_tick);
    let mut window = after(7, "elect s3; settle; split 23|14567");
    window.assert_status(3, "LEADER 1 cut off").misses("NO QUORUM");
    window.line("split 1|2|3|4|567").sees("split s1 │ s2 │ s3 │ s4 │ s5-7").sees("NO QUORUM");
}
