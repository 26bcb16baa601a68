//! The screen names a conflict, and its hints lead from a new window to the repair.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{OWN_CONFLICT, after};
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::toolkit::picture::placed::Mark;

/// The keys and the label of each offer on the screen.
fn offers(shown: &str) -> Vec<(String, &str)> {
    let items = shown.lines().flat_map(|line| line.split(" [").skip(1));
    let parts = items.filter_map(|item| item.split_once("] "));
    // Without colours, committed entries begin with a bracket too.
    let parts = parts.filter(|(_, label)| label.starts_with(char::is_lowercase));
    let parts = parts.filter(|(keys, _)| keys.split(" then ").all(|key| key.len() == 1));
    // The title of an RPC offers a way to interfere, and not a next step.
    let parts = parts.filter(|(keys, _)| *keys != "<");
    parts.map(|(keys, label)| (keys.replace(" then ", " "), label)).collect()
}

/// Follows the hints with a paused clock, until an RPC deletes entries. Presses the keys of `view` after the split.
/// Returns every frame after the heal.
fn follow_hints(window: &mut TestWindow, view: &str) -> String {
    let mut values = ["Oslo", "Rome", "Lima", "Bern", "Kyiv", "Doha"].into_iter();
    let mut after_heal = None::<String>;
    for _ in 0..300 {
        let shown = window.shown();
        if let Some(frames) = &mut after_heal {
            frames.push_str(&shown);
            if shown.contains(" deletes #") {
                return frames.clone();
            }
        }
        let mut offers = offers(&shown);
        // An idle cluster also offers a write and a crash.
        offers.retain(|(keys, label)| {
            !keys.ends_with(['e', 'z', 'x', 'c']) || label.starts_with("write to")
        });
        let follow = offers.iter().find(|(keys, _)| keys.ends_with('J'));
        let keys = match follow.or(offers.first()) {
            Some((keys, _)) => keys,
            // A wide footer always has the key.
            None if after_heal.is_some() && shown.contains("J follow") => "J",
            None if shown.contains("J goes on") => "J",
            // Outside a conflict, the presenter view names no keys.
            None if shown.contains("s tick") || window.app.ui.display.presents() => "s",
            None => panic!("there is no hint:\n{shown}"),
        };
        window.keys(keys);
        if keys.ends_with('c') {
            window.keys(&format!("city={} Enter", values.next().expect("there are few writes")));
        } else if keys == "p" {
            window.keys("Enter").keys(view);
        } else if keys == "H" {
            after_heal = Some(String::new());
            let cluster = window.view();
            let (committed, stuck): (Vec<_>, Vec<_>) = cluster
                .nodes()
                .filter(|node| node.role() == Some(granary::node::Role::Leader))
                .partition(|node| Some(node.id()) == cluster.leader());
            assert_eq!(stuck[0].waiting().count(), 1, "{shown}");
            assert_ne!(committed[0].store(), stuck[0].store(), "{shown}");
        }
    }
    panic!("the hints lead to no repair:\n{}", window.shown());
}

#[test]
fn the_hints_lead_to_writes_on_both_sides_and_to_a_repair() {
    for nodes in 3..=9 {
        for (size, view) in [((80, 24), ""), ((120, 30), ""), ((120, 30), "V")] {
            let setup = Setup { nodes, seed: nodes, ..Setup::paper() };
            let mut window = TestWindow::at(Simulation::new(setup)).without_colors();
            window.size = size;
            let frames = follow_hints(&mut window, view);
            let is_rejection = |line: &str| line.contains(" → s") && line.contains("success false");
            assert!(!frames.lines().any(is_rejection), "{frames}");
        }
    }
}

#[test]
fn now_names_the_conflict() {
    let mut window = TestWindow::of(5);
    window.keys(OWN_CONFLICT);
    for size in [(60, 20), (80, 24), (120, 30), (200, 50)] {
        window.size = size;
        window.sees("s1 and s4 both act as leader. Their logs differ from #3 on. A repair will delete s1's #3-5.");
    }
    window.keys("V").sees("Their logs differ from #3 on.").keys("V 1 x");
    window.sees("s1's log differs from s4's, beginning at #3.").sees("[r] restart s1");
}

#[test]
fn now_predicts_no_deletion_before_the_other_entry_is_committed() {
    let mut window = after(3, "elect s1; settle; isolate s1; submit s1 pet=cat; elect s2; tick 2");
    window.sees("Their logs differ from #2 on. s2 has the higher term.").misses("will delete");
    window.keys("s s").sees("A repair will delete s1's #2.");
}

#[test]
fn now_says_that_a_majority_remains_after_a_crash() {
    TestWindow::of(5).keys("t ssssss 3 x").sees("With 4 of 5 servers up, it still has a majority.");
}

#[test]
fn a_jump_of_next_index_is_explained_at_the_follower_and_at_the_leader() {
    for (width, height) in [(80, 24), (120, 30)] {
        let mut window = TestWindow::of(5).sized(width, height);
        window.keys(OWN_CONFLICT).keys("3 t sssss H 1");
        window.press_until("J", |window| window.shown().contains("#5 has term 1, not 2"));
        window.sees("hint: s1's #1-5 all have term 1 (§5.3)");
        window.keys("3").press_until("J", |window| window.shown().contains("nextIndex[s1] 6 → 3"));
        for keys in ["", "1 J"] {
            window
                .keys(keys)
                .sees("nextIndex jumped: s3's term 1 ends at #2")
                .sees("Figure 2 and §5.3");
        }
        window.sees("s1 has #2 of term 1").sees("s1 deletes #3-5");
    }
}

#[test]
fn a_leader_jumps_back_over_all_of_a_term_only_if_it_has_no_entry_from_it() {
    for (start, jump) in [
        // s1 will have 1 1 1 1 1 1, and s3 will have 1 1 1 2 2 2 3.
        (
            "elect s1; settle; submit a=1; submit b=1; settle",
            "nextIndex jumped: s3's term 1 ends at #3",
        ),
        ("lose s1->* append; elect s1; tick 2; keep", "nextIndex jumped: s1's #1-3 had term 1"),
    ] {
        let mut window = after(3, start);
        window.line("isolate s1; submit s1 c=1; submit s1 d=1; submit s1 e=1; elect s2; settle");
        window.line("submit s2 f=2; submit s2 g=2; settle; elect s3; settle; heal");
        window.press_until("e", |window| window.shown().contains("nextIndex jumped")).sees(jump);
    }
}

#[test]
fn the_append_after_a_jump_carries_the_entries_that_the_follower_lacked() {
    let mut window = TestWindow::playing("cluster 3; preset s1 s2 log=[1 1 1]; preset s3 log=[1]");
    window.line("elect s1").keys("3");
    window.press_until("J", |window| window.shown().contains("s3 appends #2-4"));
    window.sees("nextIndex jumped: s3 lacked #2-3").misses("skip");
}

#[test]
fn the_footer_of_a_wide_window_has_at_most_twelve_keys_and_the_help() {
    for keys in ["t", "t Enter", OWN_CONFLICT] {
        let shown = TestWindow::of(5).sized(250, 50).keys(keys).shown();
        let footer = shown.lines().last().expect("it has a footer");
        let hints = footer.split("  ").filter(|hint| hint.trim().contains(' '));
        assert!((10..=13).contains(&hints.count()), "{footer}");
    }
}

#[test]
fn all_servers_that_deleted_the_same_indexes_say_so() {
    let mut window = TestWindow::of(5);
    window
        .keys(OWN_CONFLICT)
        .keys("H ssssss")
        .sees("s1 and s2 deleted city=paris and 2 more (#3-5)");
    for server in [1, 2] {
        window
            .sees_remark(server, "deleted city=paris and 2 more (#3-5)")
            .sees("its #3 was from term 1, not 2");
    }
}

#[test]
fn the_lesson_keeps_its_conflict_marks_until_the_repair_and_shows_the_repairing_leaders_view() {
    let mut window = TestWindow::shipped("lessons/log-conflict-repair").sized(120, 30);
    window.press_until("PgDn", |window| window.shown().contains("s1 is connected again"));
    window.sees("s2's next and match").press_until("PgDn", |window| {
        let is_repaired = window.shown().contains("s1 deleted");
        let entries = window.entries_of(1);
        let conflicts = entries.iter().filter(|entry| entry.mark == Some(Mark::Conflict));
        assert_eq!(conflicts.count(), if is_repaired { 0 } else { 3 });
        is_repaired
    });
}
