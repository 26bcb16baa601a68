//! The answers about a running cluster must agree with what that cluster does next.

use super::own_logs::with_logs;
use super::what_if::random_moment_with;
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::lessons::in_one_line;
use crate::support::window::scenarios::after;
use crate::tui::picture::reader::read_row;
use granary::cluster::action::{Heal, NetworkAction};
use granary::cluster::event::{Cause, Fact};
use granary::cluster::{Action, ClusterView, EventBuffer, NodeView};
use granary::ids::{Index, NodeId, Term};
use granary::node::event::AppendDenial;
use granary::node::{Event, Role};
use granary::rng::{Purpose, SeededRng};

/// s2 is a stale leader with three writes that only s1 has, and s3 has committed two others.
const CONFLICT: &str = "elect s2; settle; submit tea=green; settle; split 12|345; \
    submit s2 cake=lemon pie=apple jam=plum; tick 2; elect s3; tick 5; submit s3 soup=leek fish=cod; tick 4";

/// Makes stale leaders, conflicts and snapshots likely. Every third seed also changes the members.
fn random_moment(seed: u64) -> TestWindow {
    let mut actions = vec![
        "elect A; tick 5; submit A a=b c=d; tick 3",
        "isolate leader; submit e=f; elect A; tick 6",
        "elect A; tick 4; isolate leader; submit g=h",
        "heal; elect A; tick 5; submit i=j; tick 1; isolate A",
        "heal; restart all; resume all; tick 12",
        "snapshot A",
        "heal; elect A; tick 5; isolate s2; submit k=l m=n; tick 6; snapshot all",
        "set sync 0",
    ];
    if seed.is_multiple_of(3) {
        actions.extend(["remove A; tick 6", "add A; tick 6"]);
    }
    random_moment_with(seed, &actions).sized(250, 90)
}

/// The lines of the Answers pane from the one that begins with `heading`, up to the next blank line.
fn section(shown: &str, heading: &str) -> Vec<String> {
    let lines = shown.lines().map(|line| in_one_line(line.trim_start_matches(MARK)));
    lines
        .skip_while(|line| !line.starts_with(heading))
        .take_while(|line| !line.is_empty())
        .collect()
}

/// Reads `#3` or `#3-5` at the start of a text.
fn indexes_at(text: &str) -> Vec<u64> {
    let range = text.trim_start_matches('#').split([' ', ',']).next().unwrap_or_default();
    let (first, last) = range.split_once('-').unwrap_or((range, range));
    (first.parse().expect(text)..=last.parse().expect(text)).collect()
}

fn indexes_after(row: &str, word: &str) -> Vec<u64> {
    row.split(&format!("{word} #")).skip(1).flat_map(indexes_at).collect()
}

/// The indexes that a follower's row says it rejects.
fn rejections_in(row: &str) -> Vec<u64> {
    row.split("rejects prevLogIndex ").skip(1).flat_map(rejections_at).collect()
}

/// Reads `4, 3` or `10 to 4` at the start of a text.
fn rejections_at(rest: &str) -> Vec<u64> {
    let words = rest.split([' ', ',', ';']).filter(|word| !word.is_empty());
    let numbers: Vec<u64> =
        words.filter(|word| *word != "to").map_while(|it| it.parse().ok()).collect();
    match numbers[..] {
        [first, last] if rest.contains(&format!("{first} to {last}")) => {
            (last..=first).rev().collect()
        }
        _ => numbers,
    }
}

/// What happens after `heal`: each server's events, until `leader` steps down. Also returns whether it does.
fn continued(view: ClusterView<'_>, leader: NodeId) -> (Vec<(NodeId, Event)>, bool) {
    let mut cluster = view.fork();
    let mut buffer = EventBuffer::default();
    for action in [Action::Network(NetworkAction::Heal(Heal::Everything)), Action::Tick(150)] {
        let _ = cluster.act(&action, &mut buffer);
    }
    // A message from an earlier term of the same leader is no part of this repair, although a wiped server still reads it.
    let term = view.node(leader).expect("it leads").hard_state().term;
    let is_old = |number| {
        let envelope = view.message_in_flight(number).map(|flight| &flight.envelope);
        envelope.is_some_and(|envelope| envelope.from == leader && envelope.term < term)
    };
    let mut events = Vec::new();
    for event in &buffer.events {
        if matches!(event.cause, Cause::Message(number) if is_old(number)) {
            continue;
        }
        let (Some(server), Fact::Node(event)) = (event.node, &event.fact) else { continue };
        if server == leader && matches!(event, Event::SteppedDown { .. }) {
            return (events, true);
        }
        events.push((server, *event));
    }
    (events, false)
}

#[test]
fn a_leaders_repair_is_what_the_run_does_next() {
    // Rejections, deletions, snapshots, and leaders that step down.
    let mut counts = [0; 4];
    for seed in 0..short_or_long(300, 1_500) {
        let mut window = random_moment(seed);
        let is_running = |node: &NodeView<'_>| node.is_up() && !node.is_paused();
        let running: Vec<_> = window.view().nodes().filter(is_running).map(NodeView::id).collect();
        let leads =
            |id: &NodeId| window.view().node(*id).and_then(NodeView::role) == Some(Role::Leader);
        let leaders: Vec<_> = running.iter().copied().filter(leads).collect();
        window.keys("X");
        for leader in leaders {
            let shown = window.keys(&leader.0.to_string()).shown();
            let rows = section(&shown, &format!("How does {leader} repair"));
            assert!(!rows.concat().contains("were elected"), "seed {seed}:\n{shown}");
            let (events, steps_down) = continued(window.view(), leader);
            let all_run = running.len() == window.view().node_count();
            let says_steps_down = rows.iter().any(|row| row.contains("steps down"));
            assert!(steps_down || !says_steps_down || !all_run, "seed {seed}:\n{shown}");
            counts[3] += usize::from(says_steps_down);
            for follower in running.iter().filter(|it| **it != leader) {
                let Some(row) = rows.iter().find(|row| row.starts_with(&format!("{follower} ")))
                else {
                    assert!(window.view().has_changed_members(), "seed {seed}:\n{shown}");
                    continue;
                };
                let (mut rejected, mut deleted, mut appended) =
                    (Vec::new(), Vec::new(), Vec::new());
                let mut has_snapshot = false;
                let mut truncated = Vec::new();
                for (_, event) in events.iter().filter(|it| it.0 == *follower) {
                    match *event {
                        Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. } => {}
                        Event::AppendRefused { from, prev, .. }
                            if from == leader && !rejected.contains(&prev.index.0) =>
                        {
                            rejected.push(prev.index.0);
                        }
                        Event::Taken { first, last, from } if from == leader => {
                            appended.extend(first.0..=last.0);
                            deleted.append(&mut truncated);
                        }
                        Event::Taken { .. } => truncated.clear(),
                        Event::Truncated { from, last, .. } => truncated.extend(from.0..=last.0),
                        Event::Installed { from, .. } => has_snapshot |= from == leader,
                        _ => {}
                    }
                }
                let said = (
                    rejections_in(row),
                    indexes_after(row, "deletes"),
                    indexes_after(row, "appends"),
                );
                assert_eq!(
                    said,
                    (rejected, deleted, appended),
                    "seed {seed}, {follower}:\n{shown}"
                );
                assert_eq!(
                    row.contains("snapshot"),
                    has_snapshot,
                    "seed {seed}, {follower}:\n{shown}"
                );
                assert!(
                    !row.contains("is not repaired while") || says_steps_down,
                    "seed {seed}:\n{shown}"
                );
                for (count, applies) in
                    counts.iter_mut().zip([!said.0.is_empty(), !said.1.is_empty(), has_snapshot])
                {
                    *count += usize::from(applies);
                }
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 3), "{counts:?}");
}

/// The entries in the rows that have these verdict words. The term is `None` if a row has several.
fn entries_called(shown: &str, words: &str) -> Vec<(Index, Option<Term>)> {
    let rows = section(shown, "Which entries are safe?");
    let rows = rows.iter().filter(|row| row.contains(&format!(") {words}:")));
    rows.flat_map(|row| {
        let term =
            row.split_once("(term ").and_then(|(_, rest)| rest.split(')').next()?.parse().ok());
        indexes_at(row).into_iter().map(move |index| (Index(index), term.map(Term)))
    })
    .collect()
}

#[test]
fn a_real_state_can_occur_and_its_entries_keep_their_fate() {
    let mut counts = [0; 2];
    for seed in 0..short_or_long(200, 800) {
        let mut window = random_moment(seed);
        let editor = window.keys("I").shown();
        let has_verdict =
            editor.contains("can occur") || editor.contains("Type the term of each entry");
        assert!(has_verdict && !editor.contains("impossible"), "seed {seed}:\n{editor}");
        let shown = window.keys("Esc X").shown();
        assert!(shown.contains("This state can occur"), "seed {seed}:\n{shown}");
        let [safe, lost] = ["safe", "will be lost"].map(|words| entries_called(&shown, words));
        let committed = window.app.simulation.facts().committed();
        for index in (1..=committed.0).map(Index) {
            assert!(safe.iter().any(|entry| entry.0 == index), "seed {seed}:\n{shown}");
        }
        counts[0] += safe.iter().filter(|entry| entry.0 > committed).count();
        counts[1] += lost.len();
        let mut simulation = window.app.simulation.clone();
        let terms = simulation.view().nodes().map(|node| node.hard_state().term);
        let highest = terms.max().expect("there is a server");
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        for _ in 0..40 {
            let server = rng.range(1..=simulation.view().node_count() as u64);
            let lines = [
                "submit A k=v; tick 2",
                "elect A; tick 3",
                "isolate A",
                "heal",
                "restart all; resume all",
            ];
            let line = lines[usize::try_from(rng.range(0..=4)).expect("it is small")];
            simulation
                .queue_line(&line.replace('A', &format!("s{server}")))
                .expect("it is a statement");
            simulation.run_until_idle();
            let is_new = |it: &NodeView<'_>| {
                it.role() == Some(Role::Leader) && it.hard_state().term > highest
            };
            for log in simulation.view().nodes().filter(is_new).map(NodeView::log) {
                let has = |&(index, term): &(Index, Option<Term>)| {
                    log.term_at(index).is_some_and(|own| term.is_none_or(|it| it == own))
                };
                let is_kept = |entry: &(Index, _)| entry.0 < log.base().index || has(entry);
                assert!(safe.iter().all(is_kept) && !lost.iter().any(has), "seed {seed}:\n{shown}");
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 5), "{counts:?}");
}

#[test]
fn a_server_that_does_not_lead_repairs_with_the_settings_of_the_run() {
    let mut window = after(5, CONFLICT).sized(160, 60);
    window.keys("X 4").sees("If s4 were elected in term 3").sees("go back by up to a whole term");
    window.sees("s1 rejects prevLogIndex 5; accepts 2 deletes #3-5, appends #3-6");
    window.sees("already committed up to #5").keys("Right Enter");
    super::own_logs::read_to_end(&mut window);
    assert!(window.view().nodes().all(|node| node.commit_index() == Index(6)));
}

#[test]
fn the_present_leader_uses_its_own_next_index_and_enter_continues_the_run() {
    let mut window = after(5, CONFLICT).sized(160, 60);
    window.keys("X").sees("s1 accepts prevLogIndex 2 deletes #3-5, appends #3-5").misses("rejects");
    window.keys("Right Down Enter").sees("J steps to the next message for s1");
    assert!(!window.view().network().has_cuts() && window.app.ui.selection.server() == NodeId(1));
}

#[test]
fn a_follower_with_a_higher_term_ends_the_repair() {
    let mut window =
        after(3, "elect s1; tick 4; isolate s3; submit x=5; tick 45; heal").sized(160, 60);
    window.keys("X").sees("s3 has a higher term").sees("s1 steps down").misses("appends #");
}

#[test]
fn committed_entries_need_no_counting() {
    let mut window = after(5, "elect s1; settle; submit a=1 b=2; settle; crash s1").sized(160, 60);
    window.keys("X").sees("already committed up to #3").misses("cannot commit");
}

#[test]
fn after_a_change_of_members_only_what_the_run_knows_is_said() {
    let line = "elect s1; settle; remove s4; settle; remove s5; settle; isolate s3; elect s2; settle; submit a=b; tick 9";
    let mut window = after(5, line).sized(160, 60);
    window.keys("I").sees("This state can occur").sees("the members have changed");
    window.misses("impossible").misses("Not safe").misses("can win");
    window.keys("3 space 2").sees("There is no verdict").misses("cannot occur").keys("Esc");
    window.keys("X").sees("safe").misses("can be lost").misses("Who can win");
}

#[test]
fn under_joint_consensus_only_what_the_run_knows_is_said() {
    // s1 to s3 are a majority of all five servers, but not of the new voters.
    let line = "elect s1; settle; members s3 s4 s5; crash s4 s5; submit a=b; tick 3";
    let mut window = after(3, line).sized(160, 60);
    window.keys("I").sees("This state can occur").sees("the members have changed");
    window.misses("impossible").misses("Not safe").misses("can win").keys("Esc");
    window.keys("X").misses("can be lost").misses("Who can win");
}

#[test]
fn an_alarm_after_an_impossible_start_names_that_start() {
    for (logs, keys) in [
        (
            "1 leader term=2 vote=s1 commit=1 / 1 1 term=3 vote=s2 commit=2 / 1 1 term=1 vote=s2 commit=1",
            "Esc 1 c Enter s",
        ),
        ("1 term=1 vote=none / - term=1 vote=none / - term=0 vote=none", "Esc 3 t s s s c Enter"),
    ] {
        let mut window = with_logs(logs).sized(200, 50);
        window.sees("This state cannot occur").keys(keys).sees("VIOLATED");
        window.sees("starting state").misses("with all rules on");
    }
}

#[test]
fn the_three_answers_for_five_servers_fit_into_80_by_24() {
    let many_terms = "elect s1; settle; elect s2; settle; ".repeat(4) + "crash s4; split 12|345";
    let mut running = [after(5, CONFLICT), after(5, &many_terms)];
    for window in &mut running {
        window.keys("X");
    }
    let typed = [
        "1 1 2 leader term=2 vote=s1 commit=2 / 1 1 / 1 down / 1 1 2 / -",
        "A (leader, term 4): 1 1 2 2 4 / B: 1 1 1 3 / C: 1 1 2 2 / D: 1 / E: 1 1 2 2",
    ];
    for window in running.into_iter().chain(typed.map(with_logs)) {
        let mut window = window.sized(200, 60);
        let rows = section(&window.shown(), "Which entries are safe?");
        assert!(rows.len() > 1, "{rows:?}");
        let small = in_one_line(&window.sized(80, 24).shown());
        assert!(small.contains("can occur") && small.contains("Who can win"), "{small}");
        for row in rows.iter().filter(|row| row.starts_with('#')) {
            assert!(small.contains(row), "{row}: {small}");
        }
    }
}

/// A painted row's role, and the index at which its bar of committed entries ends.
fn role_and_commit(window: &mut TestWindow, name: &str) -> String {
    let row = read_row(&window.frame(), name).expect("it has a row");
    let end = row.entries.iter().find(|entry| entry.ends_bar).map_or(0, |it| *it.indexes.end());
    format!("{} {end}", row.role)
}

#[test]
fn the_answers_and_the_editor_mark_commits_the_leader_and_a_crash() {
    let mut running = after(3, "elect s1; settle; crash s3").sized(100, 30);
    let mut typed = with_logs("1 leader commit=1 / 1 commit=1 / 1 down").sized(100, 30);
    for (window, keys) in [(&mut running, "X"), (&mut typed, "Home")] {
        for keys in [keys, "I"] {
            window.keys(keys);
            let rows = ["s1", "s2", "s3"].map(|name| role_and_commit(window, name));
            assert_eq!(rows, ["LEADER 1", "follower 1", "down 0"], "\n{}", window.shown());
        }
    }
}

#[test]
fn the_table_shows_only_the_values_with_which_the_servers_start() {
    let mut window = with_logs("A: 1 1 commit=2 / B: 1 / C: 1");
    assert_eq!(role_and_commit(window.sees("was ignored"), "A"), "follower 0");
    assert_eq!(role_and_commit(window.keys("I"), "A"), "follower 0");

    let mut window = with_logs("A: 1 leader term=2 / B: 1 2 / C: 1 2");
    assert_eq!(role_and_commit(window.sees("A starts as a follower"), "A"), "follower 0");

    let mut window = with_logs("A: 1 2 leader term=2 / B: 1 term=3 / C: 1 term=3");
    window.assert_status(1, "LEADER 2 stale").misses("does not know of term 2");
}
