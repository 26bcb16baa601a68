//! The window on real servers: what the first line says of them, and the way back to what they do now.

use crate::tui::leaving::told_again;
use crate::tui::window::TestWindow;
use granary::cluster::Action;
use granary::cluster::action::{NodeAction, Nodes};
use granary::follow::{News, Stall};
use granary::ids::{NodeId, Tick};

/// A window that follows three servers, at tick 20 of their run.
fn following() -> TestWindow {
    let play = "cluster 3\nset sync 1000000\nhold *->*\nclock all 0\ntick 20\n";
    let mut window = TestWindow::playing(play).sized(120, 30);
    window.app.simulation.join_servers("/granary");
    window.keys(". . .");
    window
}

/// They did this many ticks more, and this is heard of them besides.
fn hear(window: &mut TestWindow, ticks: u64, news: News) -> &mut TestWindow {
    let actions = (0..ticks).map(|_| Action::Tick(1)).collect();
    window.app.hear_servers(News { actions, ..news });
    while window.app.follow_servers() {}
    window
}

#[test]
fn the_first_line_says_who_is_silent_and_whose_record_is_missing() {
    let mut window = following();
    hear(&mut window, 5, News::default()).sees(" LIVE ").sees("   25 ").misses("silent for");
    let silent = vec![(NodeId(3), 3)];
    hear(&mut window, 1, News { silent, ..News::default() }).sees("‖ s3 is silent for 3 s");
    let silent = vec![(NodeId(3), 400), (NodeId(1), 130)];
    hear(&mut window, 1, News { silent, ..News::default() }).sees("‖ s1 s3 are silent for 2 min");
    let missing = Some((NodeId(2), 4));
    hear(&mut window, 1, News { missing, ..News::default() }).sees("‖ no record of s2 for 4 s");
    hear(&mut window, 1, News { is_over: true, ..News::default() }).misses(" LIVE ");
}

#[test]
fn end_leads_back_to_what_they_do_now_from_the_past_and_from_another_way() {
    let mut window = following();
    hear(&mut window, 5, News::default()).keys("b b b").sees("IN PAST").sees("End live");
    hear(&mut window, 7, News::default()).sees("7 to come").misses("SIMULATED");
    // The eye is in a list, where this key moves.
    window.keys("B End").sees("IN PAST").keys("Esc");
    window.keys("x").sees("SIMULATED from tick 22  7 to come").misses("its proper rate");
    window.keys("s s s");
    window.keys("End");
    hear(&mut window, 1, News::default()).sees(" LIVE ").sees("   33 ").misses("SIMULATED");
    // Acting at the end of what they did is another way too.
    window.keys("x").sees("SIMULATED from tick 33").misses(" LIVE ");
    window.keys("End");
    hear(&mut window, 1, News::default()).sees(" LIVE ").sees("   34 ").misses("SIMULATED");
}

#[test]
fn nobody_is_a_real_server_but_anybody_can_be_a_simulated_one() {
    let mut window = following();
    hear(&mut window, 5, News::default()).line("be s2").sees("real servers do not wait");
    window.misses("you are").keys("x").line("be s2").sees("you are s2");
    window.keys("End").misses("you are");
}

#[test]
fn what_they_did_was_done_by_nobody_here() {
    let mut window = following();
    let silent = Action::Node(Nodes::These(vec![NodeId(3)]), NodeAction::Pause);
    window.app.hear_servers(News { actions: vec![silent], ..News::default() });
    window.app.follow_servers();
    window.sees("silent").sees("it has recorded nothing for some time").misses("you or the play");
    // From here on somebody does it.
    window.keys("1 P").sees("you or the play asked for it");
}

#[test]
fn who_stood_still_before_that_was_known_stands_still_on_another_way() {
    let mut window = following();
    let silence = Stall { server: NodeId(3), after: Tick(22), until: Tick(28) };
    hear(&mut window, 10, News { silences: vec![silence], ..News::default() });
    window.keys("b b b b b").sees("   25 ").misses("silent").keys("1 x").sees("paused");
    window.keys("End b b b b b b b b b").sees("   21 ").keys("2 x").misses("paused");
}

#[test]
fn what_the_program_changed_to_take_over_is_not_told_later_either() {
    let mut window = following();
    hear(&mut window, 5, News::default()).keys("x").sees("SIMULATED from tick 25");
    let [told, again] = told_again(&window);
    assert_eq!(told, again);
}

#[test]
fn what_is_looked_for_or_supposed_is_tried_on_servers_that_act_on_their_own() {
    let mut window = following();
    hear(&mut window, 5, News::default()).line("find leader s2");
    window.sees("SIMULATED from tick 25").misses(" LIVE ");
    assert_eq!(window.app.simulation.view().leader(), Some(NodeId(2)));
}
