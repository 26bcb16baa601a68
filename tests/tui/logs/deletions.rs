//! Every deletion has a remark on its row, and is explained.

use super::assert_shows_command;
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::Action;
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::NodeId;
use granary::session::Simulation;
use granary::tui::toolkit::picture::placed::Part;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::style::Modifier;

/// s1 has two writes that the new leader, s2, lacks.
const CONFLICT: &str =
    "elect s1; settle; isolate s1; submit s1 x=5; submit s1 y=6; elect s2; settle";
const REPAIR: &str = "heal; until event truncated s1";

fn repaired() -> TestWindow {
    after(3, &format!("{CONFLICT}; {REPAIR}"))
}

#[track_caller]
fn assert_no_deletion(window: &mut TestWindow, server: u64) {
    let remarks = window.text_of(Part::Remark(NodeId(server)));
    let row = window.picture().row(NodeId(server)).map(|row| row.log.deleted.is_some());
    let has_word = remarks.contains("deleted") || remarks.contains("lost");
    assert!(row == Some(false) && !has_word, "{}", window.shown());
}

#[test]
fn a_deletion_names_its_entries_and_strikes_them_through() {
    let mut window = repaired().sized(120, 40);
    window.sees_remark(1, "deleted x=5 and y=6 (#2-3): term 1, not 2");
    let [verb, entries] = ["deleted x=5", "x=5 and y=6"].map(|words| window.position_of(words));
    let frame = window.frame();
    let is_struck = |position| frame[position].modifier.contains(Modifier::CROSSED_OUT);
    assert!(!is_struck(verb) && is_struck(entries));
}

#[test]
fn a_deletion_is_labelled_at_every_size_in_every_view_and_without_colours() {
    for (width, height) in [(40, 12), (60, 20), (80, 24), (100, 30), (120, 40), (190, 50)] {
        for (palette, is_ascii) in [(Palette::Dark, false), (Palette::Never, true)] {
            let mut window = repaired().sized(width, height);
            window.app.preferences.theme = Theme::new(palette, is_ascii);
            for keys in ["", "V"] {
                window.keys(keys).sees_remark(1, "deleted");
            }
        }
    }
}

#[test]
fn a_deletion_and_its_sentence_stay_until_the_next_action() {
    for action in ["crash s3", "submit colour=blue", "pause s3", "set loss 1", "elect s3"] {
        let mut window = repaired().sized(120, 40);
        window.line("tick 2000").sees_remark(1, "deleted").sees("s1 deleted x=5 and y=6 (#2-3).");
        assert_no_deletion(window.line(action).misses("s1 deleted x=5"), 1);
        window.keys("u").sees_remark(1, "deleted").sees("s1 deleted x=5 and y=6 (#2-3).");
        window.keys("V").sees("s1 deleted x=5 and y=6 (#2-3).");
    }
}

#[test]
fn under_load_a_deletion_stays_for_sixteen_ticks_and_returns_after_stepping_back() {
    let mut window = repaired().sized(200, 40);
    window.line("load 5; tick 15").sees_remark(1, "deleted");
    assert_no_deletion(window.keys("s").misses("s1 deleted"), 1);
    window.keys("b").sees_remark(1, "deleted");
    assert_no_deletion(window.keys(&"b ".repeat(16)), 1);
}

#[test]
fn a_loss_stays_until_its_server_restarts() {
    let mut window = after(3, "elect s1; settle; submit x=5; settle; wipe s2").sized(120, 40);
    window.line("tick 100").sees_remark(2, "lost");
    assert_no_deletion(window.line("restart s2; tick 100").misses("s2 lost"), 2);
}

#[test]
fn a_deletion_goes_when_its_log_changes_again() {
    // The leader's entries do not fit into one append.
    let mut window = after(3, &format!("{CONFLICT}; repeat 300: submit s2 n=$i")).sized(200, 40);
    window.line(REPAIR).sees_remark(1, "deleted").line("tick 100").misses("s1 deleted");
    assert_no_deletion(&mut window, 1);
}

#[test]
fn an_old_loss_does_not_hide_that_the_cluster_has_no_leader() {
    let crashes = "elect s1; settle; crash s2 s3; set sync 5; submit x=5; crash s1";
    let mut window = after(3, crashes).sized(120, 40);
    window.sees("s1 lost x=5").line("tick 100");
    window.sees_remark(1, "lost x=5").sees("There is no leader.");
    assert!(!window.reading_column().contains("s1 lost x=5"), "{}", window.shown());
}

#[test]
fn an_old_deletion_shares_now_with_a_write_that_cannot_be_committed() {
    let mut window = TestWindow::playing(
        "cluster 3; set noop off; preset s1 s2 term=3 log=[1 3]; preset s3 term=3 log=[1 2:a=1]",
    );
    window.line("elect s1; tick 100").sees("s3 deleted a=1 (#2). s1 leads, but cannot commit #1-2");
}

#[test]
fn an_election_takes_the_place_of_the_sentence_but_not_of_the_remark() {
    let conflict = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; settle; isolate s5";
    let mut window = after(5, conflict).sized(120, 40);
    window.line("heal s1; cut s5 s1; until event truncated s1; tick 500");
    window.sees_remark(1, "deleted x=5");
    assert!(!window.reading_column().contains("s1 deleted x=5"), "{}", window.shown());
}

#[test]
fn without_a_clock_a_deletion_goes_when_its_server_enters_a_new_term() {
    let mut window = after(3, &format!("{CONFLICT}; heal; settle")).sized(120, 40);
    assert_no_deletion(window.sees_remark(1, "deleted").line("elect s3; settle"), 1);
}

#[test]
fn now_why_and_the_presenter_view_lead_with_the_deletion() {
    let sentences = "s1 deleted x=5 and y=6 (#2-3). The leader's #2 was different. The old #2-3 were never committed.";
    let mut window = repaired().sized(120, 40);
    window
        .sees(sentences)
        .sees("s1 enters term 2, steps down as leader, deletes x=5 and y=6 (#2-3, term 1)")
        .sees("and was never committed");
    window.keys("s V").sees("s1 deleted x=5 and y=6 (#2-3).").sees("#2-3 were never committed");
    window.line("crash s2").misses("s1 deleted x=5").sees("s2 crashes");
}

#[test]
fn now_has_room_for_the_reason_when_two_servers_delete_an_entry() {
    let conflict = "elect s1; settle; split 12|345; submit s1 x=6; settle; elect s3; settle";
    let mut window = after(5, conflict).sized(80, 24);
    window.line("heal; until event truncated s2; flush").sees("s1 and s2 deleted x=6 (#2).");
    window.sees("#2 was different.");
}

#[test]
fn a_slide_gives_the_reason_for_the_deletion_and_not_the_check_that_passed() {
    // The write is not committed yet, so the cluster is not at rest.
    let line = format!("{CONFLICT}; crash s3; submit s2 z=7; {REPAIR}");
    let mut window = after(3, &line).sized(120, 40);
    assert!(window.picture().comparison.is_some(), "{}", window.shown());
    window.keys("V").sees("s1 deletes x=5 and y=6").sees("its #2 was from term 1, not 2");
    assert!(!window.reading_column().contains("prevLogIndex"), "{}", window.shown());
}

#[test]
fn now_names_every_write_that_must_go() {
    after(3, &format!("{CONFLICT}; heal; tick 4")).sized(120, 40).sees("x=5 and y=6 (#2-3)");
}

#[test]
fn why_still_names_a_deleted_write_after_many_later_requests() {
    let mut window = repaired().sized(120, 40);
    window.line("settle; repeat 70: submit z=1").line("settle").line("filter truncated");
    window.sees("x=5 and y=6 (#2-3");
}

#[test]
fn a_snapshot_deletes_only_the_entries_that_conflict_with_it() {
    let repair = "elect s2; settle; submit y=1 y=2 y=3; settle; snapshot s2; heal; settle";
    // s1 does not know that a=1 is committed.
    let start = "elect s1; settle; submit a=1; deliver s1->* all; isolate s1";
    let mut window = after(3, &format!("{start}; submit s1 x=5; {repair}")).sized(120, 40);
    window.sees_remark(1, "deleted x=5 (#3)");
    window.sees("s1 deleted x=5 (#3).").sees("deletes x=5 (#3, term 1) and installs");
    window.sees("The leader's snapshot replaced the log");
    let mut window = after(3, &format!("{start}; {repair}")).sized(120, 40);
    assert_no_deletion(window.sees("installs"), 1);
}

#[test]
fn a_crash_loses_what_is_not_synced_and_a_wipe_loses_everything() {
    let mut window = after(3, "elect s1; settle; set sync 5; submit x=5; crash s1").sized(120, 40);
    window.sees_remark(1, "lost x=5 (#2)");
    window.sees("s1 crashes and loses x=5 (#2, term 1)").sees("not on disk yet at the crash");
    let mut window = after(3, "elect s1; settle; submit x=5; settle; wipe s2");
    window.sees_remark(2, "lost").sees_remark(2, "#1-2").line("restart s2; settle");
    assert_shows_command(&mut window, 2, "x=5");
    assert_no_deletion(&mut window, 2);
}

#[test]
fn a_long_range_is_summarised() {
    let line = format!(
        "elect s1; settle; isolate s1; repeat 300: submit s1 x=$i\nelect s2; settle; {REPAIR}"
    );
    let mut window = TestWindow::of(3).sized(120, 40);
    for part in line.lines() {
        window.line(part);
    }
    window.sees_remark(1, "deleted x=1, x=2, x=3, x=4 and 296 more (#2-301)");
}

/// The logs before and after each tick of random runs say which entries have gone, without the window's own records.
#[test]
fn random_runs_show_every_entry_that_leaves_a_log() {
    let mut losses = 0;
    for seed in short_or_long(0..10, 0..120) {
        let options = FuzzOptions { ticks: Some(150), ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        let mut window = TestWindow::at(Simulation::new(outcome.case.setup.clone())).sized(200, 40);
        let actions = outcome.ending.done.iter().flat_map(|action| match action {
            Action::Tick(ticks) => vec![Action::Tick(1); usize::try_from(*ticks).expect("few")],
            action => vec![action.clone()],
        });
        for action in actions {
            let before: Vec<_> = window.view().nodes().map(|node| node.log().clone()).collect();
            window.app.simulation.queue_action(action);
            window.app.simulation.run_until_idle();
            for (slot, old_log) in before.iter().enumerate() {
                let node = window.view().nodes().nth(slot).expect("no server disappears");
                let last = old_log.last();
                let is_compacted = last.index < node.log().base().index || last == old_log.base();
                if !is_compacted && node.log().term_at(last.index) != Some(last.term) {
                    let server = node.id();
                    let remarks = window.text_of(Part::Remark(server));
                    let is_labelled = remarks.contains("deleted") || remarks.contains("lost");
                    assert!(is_labelled, "seed {seed}, {server}:\n{}", window.shown());
                    losses += 1;
                }
            }
        }
    }
    assert!(losses > 0);
}

#[test]
fn servers_that_delete_different_entries_do_not_share_a_sentence() {
    let mut window = TestWindow::playing(
        "preset s1 term=4 log=[1 2:a=1 2:b=1]; preset s2 term=4 log=[1 2:a=1 3:c=1]
         preset s3 s4 s5 term=4 log=[1 4]",
    )
    .sized(120, 50);
    window.line("elect s3; until event truncated s2");
    window.sees("s1 deleted a=1 and b=1").sees("s2 deleted a=1 and c=1");
    window.sees("s1 deletes a=1 and b=1").sees("s2 deletes a=1 and c=1");
}
