//! Detours from a lesson: once the user acts, the servers run on their own, and the page says what they do.

use crate::support::lectures::lectures;
use crate::support::look::without_marks;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::sessions::sentences_before_and_after_restore;
use granary::cluster::{ClusterView, NodeView};
use granary::ids::NodeId;
use granary::node::Role;
use granary::session::{LESSONS, Page};
use granary::tui::features::role_play;
use granary::tui::state::Pane;

/// Ticks to watch after a crash.
const WATCHED: usize = 25;
/// Further ticks within which a leader is elected, if one ever is.
const PATIENCE: usize = 200;

/// Runs the clock for `ticks`, closing every alarm.
fn pass(window: &mut TestWindow, ticks: usize) {
    for _ in 0..ticks {
        window.pass_ticks(1);
        window.press_until("Enter", |it| !it.app.ui.alarm.is_open());
    }
}

/// The number of running voters that `from` reaches both ways, itself included.
fn reachable_voters(view: ClusterView<'_>, from: NodeView<'_>) -> usize {
    let runs = |node: &NodeView<'_>| node.is_up() && !node.is_paused();
    let is_joined = |to: NodeId| {
        let cut = |a: NodeId, b: NodeId| a != b && view.network().is_cut(a, b);
        !cut(from.id(), to) && !cut(to, from.id())
    };
    let voters = view.members().voters;
    let all = view.nodes().filter(runs).map(NodeView::id);
    if runs(&from) { all.filter(|to| voters.contains(*to) && is_joined(*to)).count() } else { 0 }
}

/// Whether there is a leader that can still commit.
fn is_led(view: ClusterView<'_>) -> bool {
    let majority = view.members().voters.len() / 2 + 1;
    let newer = |than: NodeView<'_>| {
        // A server that the leader does not count is not needed for a commit.
        let voters = view.nodes().filter(|node| view.members().voters.contains(node.id()));
        voters.filter(|node| node.hard_state().term > than.hard_state().term).count()
    };
    view.nodes().any(|node| {
        let leads = node.role() == Some(Role::Leader);
        leads && newer(node) < majority && reachable_voters(view, node) >= majority
    })
}

/// Crashes the leader and checks the window's commentary against the facts. Returns the mismatches, if any.
fn crash_the_leader(window: &mut TestWindow) -> Option<String> {
    window.line("crash leader");
    pass(window, WATCHED);
    let said = without_marks(&window.reading_column());
    let says = |words: &str| said.contains(words);
    let mut wrong = Vec::new();
    let mut demand = |holds: bool, what: &str| wrong.extend((!holds).then(|| what.to_owned()));
    demand(says("The servers act on their own. Press n to return"), "no way back");
    let view = window.view();
    let majority = view.members().voters.len() / 2 + 1;
    let most =
        view.nodes().map(|node| reachable_voters(view, node)).max().expect("there are servers");
    let can_lead = most >= majority;
    let says_no_majority = says("Without a majority") || says("No server can reach another");
    demand(!says_no_majority || !can_lead, "whether a leader is possible");
    let is_plain = window.app.simulation.violations().is_empty()
        && view.rules().all_hold()
        && !view.has_changed_members();
    demand(!is_plain || can_lead || says_no_majority, "the missing majority");
    demand(!is_plain || said.matches(". ").count() > 2, "nothing on the cluster");
    let causes = ["does not sync", "fixed election timeout", "round trip", "little time"];
    let says_why = !can_lead || causes.into_iter().any(says);
    pass(window, if says_why { 0 } else { PATIENCE });
    demand(is_led(window.view()) != says_why, "whether there is a leader in the end");
    (!wrong.is_empty()).then(|| format!("{}: {said}", wrong.join(", ")))
}

#[test]
fn crashing_the_leader_at_any_text_of_a_lesson_is_explained_truthfully() {
    let (mut tried, mut wrong) = (0, Vec::new());
    for play in LESSONS.iter().chain(lectures()) {
        let mut window = TestWindow::shipped(play.name);
        let mut guard = LoopGuard::new("the end of the play");
        while window.app.simulation.narrator().next_statement().is_some() {
            guard.count();
            window.keys("PgDn");
            window.press_until("PgDn", |it| {
                !matches!(it.app.ui.top_pane(), Some(Pane::Alarm | Pane::RolePlay))
            });
            // Role play would interrupt with questions.
            // The second call dismisses the summary.
            role_play::end(&mut window.app);
            role_play::end(&mut window.app);
            let page = window.app.simulation.page();
            // Acting during a task is not a detour.
            if matches!(page, Some(Page::Task(_))) || window.view().leader().is_none() {
                continue;
            }
            let texts = window.app.simulation.pages().counts().expect("it has texts").told;
            let told = window.view().trace_hash();
            let fault = crash_the_leader(&mut window);
            wrong.extend(fault.map(|fault| format!("{} {texts}: {fault}", play.name)));
            window.keys("PgDn");
            assert_eq!((window.app.simulation.page(), window.view().trace_hash()), (page, told));
            tried += 1;
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    assert!(tried > 200, "only {tried} texts have a leader");
}

/// The lecture, at the text that contains `words`.
fn lecture_at(words: &str) -> TestWindow {
    let mut window = TestWindow::shipped("lecture");
    let mut guard = LoopGuard::new("the text");
    while !window.app.simulation.pages().text().is_some_and(|text| text.contains(words)) {
        guard.count();
        assert!(
            window.app.simulation.narrator().next_statement().is_some(),
            "no text says `{words}`"
        );
        window.keys("PgDn");
    }
    window
}

#[test]
fn servers_act_on_their_own_in_a_detour_from_an_earlier_tick() {
    let mut window = lecture_at("s3 sends heartbeats");
    window.keys("b").sees("You went back in time. Press n to return");
    assert!(!window.view().setup().node.noop, "as the lecture has it");
    assert_eq!(crash_the_leader(&mut window), None);
    assert!(window.view().setup().node.noop, "as real servers have it");
}

#[test]
fn the_settings_changed_for_a_detour_produce_no_events() {
    let mut window = lecture_at("Now all logs are the same");
    let before = window.app.simulation.feed().len();
    window.line("crash leader");
    let [told, again] = sentences_before_and_after_restore(&window);
    assert_eq!(told[told.len() - before - 1], "s1 crashes", "that comes first: {told:#?}");
    assert_eq!(told, again);
}

#[test]
fn a_detour_says_why_nothing_is_committed_and_what_a_no_op_is() {
    let mut window = lecture_at("Now all logs are the same");
    window.line("crash leader").misses("A no-op is");
    pass(&mut window, WATCHED);
    assert!(
        without_marks(&window.reading_column()).contains("A no-op is an empty entry"),
        "{}",
        window.shown()
    );
    window.line("crash all");
    assert!(
        without_marks(&window.reading_column())
            .contains("All servers are down. Without a majority"),
        "{}",
        window.shown()
    );
}
