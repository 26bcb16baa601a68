//! Editing the moment on screen with `I`, and the answers about it with `X`.

use super::own_logs::{logs, paste, read_to_end, with_logs};
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::NodeView;
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use granary::session::saved::saving::whole_text;

/// s1 leads term 1. s3 lacks the last write, and s5 is down.
fn lecture() -> TestWindow {
    let line = "elect s1; settle; crash s5; cut s1 s3; submit city=\"New York\"; tick 6; heal";
    after(5, line).sized(80, 24)
}

pub fn node(window: &TestWindow, number: u64) -> NodeView<'_> {
    window.view().node(NodeId(number)).expect("it exists")
}

/// Everything that the editor promises to keep.
pub fn state(window: &TestWindow) -> Vec<String> {
    let view = window.view();
    let (setup, network) = (view.setup(), view.network());
    let settings = (
        setup.seed,
        setup.node,
        view.rules().is_pipelining(),
        view.sync_ticks(),
        network.delay_min(),
    );
    let mut lines = vec![format!("{:?} {settings:?}", view.leader())];
    for node in view.nodes() {
        let cuts: Vec<_> = view.nodes().map(|to| network.is_cut(node.id(), to.id())).collect();
        let log: Vec<_> = node
            .log()
            .iter()
            .map(|it| (it.term.0, it.payload.as_bytes().escape_ascii().to_string()))
            .collect();
        // A new run cannot begin with a pre-vote.
        let role = node.role().map(|it| if it == Role::PreCandidate { Role::Follower } else { it });
        let status = (role, node.is_paused(), node.hard_state(), node.commit_index());
        lines.push(format!("{status:?} {cuts:?} {log:?}"));
    }
    lines
}

pub fn restored(window: &TestWindow) -> TestWindow {
    let session = whole_text(&window.app.simulation);
    let mut window = TestWindow::at(Simulation::from_session(&session).expect("it is a session"));
    window.finish_work();
    window
}

#[test]
fn five_keys_add_an_entry_with_its_command_and_u_returns() {
    let mut window = lecture();
    let before = state(&window);
    window
        .keys("3 I space 1")
        .sees("can occur")
        .sees("Not kept: messages in flight and nextIndex")
        .keys("Enter");
    assert_eq!(node(&window, 3).log().iter().last(), node(&window, 1).log().iter().last());
    assert_eq!(window.app.ui.selection.server(), NodeId(3));
    let mut after = state(&window);
    after[3].clone_from(&before[3]);
    assert_eq!(after, before);
    assert_eq!(state(window.keys("u")), before);
}

#[test]
fn values_that_depend_on_an_edit_follow_it_and_are_named() {
    let mut window = lecture();
    assert!(window.keys("2 I space 1").row("s1 ").contains("1 1 +1"), "{}", window.shown());
    window.keys("Enter");
    assert_eq!((window.leader(), node(&window, 1).log().last_index().0), (NodeId(1), 3));
    window.keys("u 2 I space 4").sees("term=1→4").sees("This state can occur").misses("cannot");
    window.keys("Enter");
    assert_eq!((window.leader(), node(&window, 2).hard_state().term.0), (NodeId(1), 4));
    window.keys("u 2 I Backspace").sees("commit=2→1").keys("Enter");
    assert_eq!([1, 2].map(|number| node(&window, number).commit_index().0), [1, 1]);
    window.keys("u 4 I term=7 Enter");
    assert_eq!(
        (node(&window, 4).hard_state().term.0, node(&window, 4).hard_state().vote),
        (7, Some(NodeId(4)))
    );
    window.keys("u 4 I leader").sees("with s1 as a stale leader of term 1").misses("cannot");
    window.keys("space term=1").sees("leader→follower").keys("Backspace 2 Enter");
    assert_eq!((window.leader(), node(&window, 4).hard_state().term.0), (NodeId(4), 2));
    window.keys("u 1 I down").sees("leader→crashed").keys("Enter");
    assert!(!node(&window, 1).is_up());
}

#[test]
fn rows_can_be_added_emptied_and_removed() {
    let mut window = after(3, "elect s3; settle; cut s2->s3");
    window.keys("I /1 /- Enter");
    assert_eq!(logs(&window), "1 / 1 / 1 / 1 / -");
    window.keys("u 1 I Backspace Enter");
    assert_eq!(logs(&window), "- / 1 / 1");
    window.keys("u 1 I Ctrl-X Enter");
    assert_eq!((logs(&window).as_str(), window.leader()), ("1 / 1", NodeId(2)));
    assert!(window.view().network().is_cut(NodeId(1), NodeId(2)));
    window.keys("u I /split space 1|23 Enter");
    assert!(window.view().network().is_cut(NodeId(3), NodeId(1)));
    window.keys("u I Ctrl-U 2/2 Enter").sees("Who can win").sees("Figure 2");
}

#[test]
fn invalid_text_stays_in_the_editor_and_is_marked() {
    let mut window = lecture();
    let before = state(&window);
    window.keys("4 I dwon Up Enter").sees("cannot read `dwon`");
    let position = window.position_of("dwon");
    assert!(window.frame()[position].modifier.contains(ratatui::style::Modifier::UNDERLINED));
    window.keys("Esc 2 I Ctrl-Z 3 space 2 Enter").sees("cannot decrease").keys("Esc");
    assert_eq!(state(&window), before);
}

#[test]
fn what_cannot_be_kept_is_named_even_with_nine_servers() {
    let line = "elect s1; settle; split 12|3456789; elect s9; tick 4; submit s9 a=b; hold s1->s2";
    let mut window = after(9, line).sized(80, 24);
    window.keys("I").sees("s9  1 2 2").sees("s1  1").sees("split 12|3456789");
    window.misses("Not kept").keys("Backspace").sees("messages in flight").sees("can occur");
}

#[test]
fn the_entries_of_a_snapshot_are_restored() {
    let line = "elect s1; settle; submit a=1; settle; snapshot all; elect s2; settle; submit b=2; settle; snapshot all";
    let mut window = after(3, line);
    window.keys("I space term=3").sees("snapshots").keys("Enter");
    assert_eq!(logs(&window), ["1 1:a=1 2 2:b=2"; 3].join(" / "));
    for servers in [1, 4] {
        let [compacted, whole] = ["1", "off"].map(|interval| {
            let mut window =
                TestWindow::playing(&format!("cluster {servers}; set snapshot {interval}"));
            logs(window.line("elect s1; load 7; tick 300").keys("I Ctrl-O Enter"))
        });
        assert_eq!(compacted, whole);
    }
}

#[test]
fn a_run_beyond_the_limits_is_not_changed_but_other_logs_can_be_typed() {
    let mut window = after(3, "elect s1; settle; repeat 100: submit n=$i");
    let before = state(&window);
    window.keys("X").sees("more than 100 entries");
    window.keys("I").sees("more than 100 entries").keys("Enter Esc");
    assert_eq!(state(&window), before);
    assert_eq!(logs(window.keys("I 1/1 Enter")), "1 / 1");
}

fn random_moment(seed: u64) -> TestWindow {
    random_moment_with(seed, &[])
}

/// A cluster after random statements, in which `A` stands for a random server.
pub fn random_moment_with(seed: u64, more_actions: &[&str]) -> TestWindow {
    const ACTIONS: [&str; 20] = [
        "elect A",
        "elect A; tick 3",
        "elect A; tick 8",
        "tick 1",
        "tick 7",
        "tick 25",
        "step 3",
        "crash A",
        "restart all",
        "isolate A",
        "cut s1->s2",
        "heal",
        "pause A",
        "resume all",
        "submit Town=\"São Paulo / \\\"x\\\" \\\\ \\$i\"",
        "submit del Town; submit get s1",
        "submit 7=from from c2 1",
        "submit A pet=cat",
        "set delay 2..3",
        "set sync 1",
    ];
    let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
    let servers = rng.range(2..=9);
    let setting =
        ["noop off", "pipeline off", "prevote on"][usize::try_from(seed % 3).expect("it is small")];
    let mut window = TestWindow::playing(&format!("cluster {servers}; seed {seed}; set {setting}"));
    for _ in 0..rng.range(1..=30) {
        let actions = [&ACTIONS[..], more_actions].concat();
        let action =
            actions[usize::try_from(rng.range(1..=actions.len() as u64)).expect("it is small") - 1];
        let line = action.replace('A', &format!("s{}", rng.range(1..=servers)));
        window.app.simulation.queue_line(&line).expect("it is a statement");
        window.app.simulation.run_until_idle();
    }
    window
}

/// Runs a server's election on a copy, with no timers, no leader and no messages in flight. It gets a second attempt,
/// because it may first have to learn a higher term.
fn wins_on_copy(window: &TestWindow, candidate: NodeId) -> bool {
    let mut copy = window.app.simulation.clone();
    let mut lines = vec!["sync all now; set sync 0; set delay 1; set election off".to_owned()];
    let running = window.view().nodes().filter(|node| node.is_up() && !node.is_paused());
    lines.extend(running.map(|node| format!("crash {0}; restart {0}", node.id())));
    lines.push(format!("repeat 2: elect {candidate}; tick 5"));
    for line in lines {
        copy.queue_line(&line).expect("it is a statement");
        copy.run_until_idle();
    }
    let node = copy.view().node(candidate).expect("it exists");
    node.role() == Some(Role::Leader) && !node.is_paused()
}

#[test]
fn exactly_the_servers_that_x_names_win_on_a_copy_of_the_cluster() {
    let mut counts = [0; 2];
    let mut played_counts = [0; 2];
    for seed in 0..short_or_long(40, 600) {
        let mut window = random_moment(seed).sized(160, 60);
        let shown = window.keys("X").sees("This state can occur").shown();
        for server in window.view().nodes().map(NodeView::id) {
            let wins = wins_on_copy(&window, server);
            assert_eq!(
                shown.contains(&format!("{server}  yes")),
                wins,
                "seed {seed}, {server}:\n{shown}"
            );
            counts[usize::from(wins)] += 1;
        }
        if window.keys("1 Enter").app.runs.earlier_count() > 0 {
            read_to_end(&mut window);
            assert_eq!(
                window.view().leader().is_some(),
                shown.contains("s1  yes"),
                "seed {seed}:\n{shown}"
            );
            played_counts[usize::from(shown.contains("s1  yes"))] += 1;
        }
    }
    assert!(counts.iter().all(|count| *count > 20), "{counts:?}");
    let played_min = short_or_long(2, 40);
    assert!(played_counts.iter().all(|count| *count >= played_min), "{played_counts:?}");
}

#[test]
fn any_keys_leave_the_editor_usable() {
    let keys: Vec<_> = "1 2 9 0 space space Backspace Backspace Delete Up Down Left Right Home End Ctrl-X Ctrl-W Ctrl-K \
        / - : \" 界 leader down term= vote=s2 commit= Tab".split(' ').collect();
    for seed in 0..short_or_long(60, 1000) {
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let mut window = if seed % 4 == 0 {
            with_logs("A: 1 2:x=y / B: -").sized(40, 12)
        } else {
            random_moment(seed)
        };
        window.keys("I");
        for _ in 0..rng.range(1..=12) {
            window
                .keys(
                    keys[usize::try_from(rng.range(1..=keys.len() as u64)).expect("it is small")
                        - 1],
                )
                .sees(&MARK.to_string());
        }
        assert!(!window.keys("Enter Esc").app.view().is_typing(), "seed {seed}");
    }
}

#[test]
fn accepting_a_random_moment_unchanged_keeps_its_state() {
    for seed in 0..short_or_long(40, 600) {
        let mut window = random_moment(seed);
        let before = state(&window);
        let editor = window.keys("I").misses("cannot").misses("→").shown();
        let last_event = window.view().last_event();
        assert_eq!(window.keys("Enter").view().last_event(), last_event, "seed {seed}");
        assert_eq!(state(window.keys("I Ctrl-O Enter")), before, "seed {seed}:\n{editor}");
        assert_eq!(
            (window.view().now().0, window.app.runs.earlier_count()),
            (0, 1),
            "seed {seed}:\n{editor}"
        );
        assert_eq!(state(&restored(&window)), before, "seed {seed}");
        window.line("heal; restart all; resume all; tick 60");
        assert!(!window.app.ui.alarm.is_open(), "seed {seed}:\n{editor}\n{}", window.shown());
    }
}

#[test]
fn x_answers_for_the_moment_on_screen_and_keeps_its_crashes() {
    let mut window = with_logs("1 1 / 1 1 / 1 / 1 / 1");
    window.keys("Esc 1 x 5 x X").sees("s2 yes votes from s2 s3 s4").sees("s1 no it is down");
    let before = state(&window);
    read_to_end(window.keys("3 Enter"));
    window.sees("s3 cannot win").keys("X").sees("s1 no it is down");
    assert_eq!(state(&window), before);
    window.keys("s").misses("Who can win").keys("b").misses("Who can win");
}

#[test]
fn every_answer_about_a_moment_can_be_played() {
    let line = "elect s1; settle; submit del Fruit; submit \"a b\"=\"c;d\" from c1 1; settle; isolate s1; submit s1 x=1; \
        elect s2; settle; elect s1; elect s1; elect s1; crash s5; heal; pause s4";
    let mut window = after(5, line);
    // Select a server that does not lead, because a leader's repair continues the run instead of opening a play.
    window.keys("X 3 Home");
    let mut plays = 0;
    for _ in 0..14 {
        if window.keys("Enter").app.runs.earlier_count() > 0 {
            read_to_end(&mut window);
            window.keys("X");
            plays += 1;
        }
        window.keys("Down");
    }
    assert!(plays >= 9, "{plays}");
}

#[test]
fn given_crashes_apply_to_the_cluster_and_survive_a_session_and_a_change_of_mode() {
    let fresh = with_logs("a (crashed): 1 1 / b: 1 1 / c: 1 / d: 1 / e (crashed): 1");
    for mut window in [restored(&fresh), fresh] {
        window.sees("b yes votes from b c d").line("textbook off").sees("b yes votes from b c d");
        assert!(!node(&window, 1).is_up() && !node(&window, 5).is_up());
    }
}

#[test]
fn neither_key_answers_the_question_of_a_lesson() {
    let mut window = TestWindow::of(5);
    assert!(window.app.open_play("2"));
    for _ in 0..20 {
        if window.app.view().open_choices().is_none() {
            window.keys("n");
        }
    }
    window
        .keys("X")
        .sees("answer the question first")
        .keys("I space 1")
        .sees("What if")
        .misses("can win");
}

#[test]
fn textbook_mode_says_how_to_keep_the_logs() {
    let mut window = lecture();
    let before = logs(&window);
    window
        .keys(": textbook")
        .sees("I, Ctrl-O and Enter")
        .keys("Esc I Ctrl-O Enter")
        .line("textbook");
    assert_eq!(logs(&window), before);
    assert!(!node(&window, 5).is_up() && !window.view().setup().node.noop);
}

#[test]
fn a_paste_replaces_everything_and_can_be_recalled() {
    let mut window = lecture();
    paste(&mut window, "1 1 2, 1 1, 1");
    window.sees("Read as 3 logs: 1 1 2 / 1 1 / 1").keys("Enter").sees("Read as 3 logs");
    assert_eq!(logs(window.keys("u I PgUp Enter")), "1 1 2 / 1 1 / 1");
}

#[test]
fn why_says_nothing_false_about_the_time_before_the_given_state() {
    let mut window =
        with_logs("S1 (leader, term 3): 1 / S2: 1 2 currentTerm=4 / S3: 1 currentTerm=4");
    assert_eq!(node(&window, 1).votes().listed(), "s1 s3");
    window.line("logs leader: 1 1 / 1 1 commitIndex=2 / 1").keys("Esc 2 w");
    window.misses("knows of no leader").sees("has not heard");
}

#[test]
fn a_new_leader_gets_its_votes_from_its_own_side_of_a_split() {
    for keys in ["3 I leader space term=2 Enter", "3 I 2 Enter"] {
        let mut window = after(5, "elect s1; settle; split 12|345");
        let terms: Vec<_> =
            window.keys(keys).view().nodes().map(|it| it.hard_state().term.0).collect();
        assert_eq!(terms, [1, 1, 2, 2, 2], "{keys}");
    }
}

#[test]
fn a_typed_vote_raises_the_terms_that_it_needs() {
    let mut window = after(5, "elect s1");
    window.keys("3 I vote=s5").misses("cannot").keys("Enter");
    assert_eq!([3, 5].map(|number| node(&window, number).hard_state().vote), [Some(NodeId(5)); 2]);
}

#[test]
fn an_edit_changes_neither_other_commands_nor_logs_that_were_already_odd() {
    lecture().keys("2 I :pet=cat").sees("cannot occur");
    assert_eq!(logs(with_logs("1 leader term=1 / 1 1 / 1").keys("I Enter")), "1 / 1 1 / 1");
}

#[test]
fn the_mouse_places_the_cursor_and_presses_a_hint() {
    let mut window = with_logs("1 7 / 1");
    window.keys("I").click_on("7").keys("3 space").click_on("Enter start");
    assert_eq!(logs(&window), "1 3 7 / 1");
}

#[test]
fn long_rows_scroll_together_and_show_their_ends() {
    let line = "elect s1; settle; crash s3; repeat 60: submit n=$i";
    let mut window = after(3, line).sized(80, 24);
    window.line("settle; submit n=last").keys("I");
    let visible_entries =
        |name| window.row(name).split([' ', '…']).filter(|word| *word == "1").count();
    let [leader, follower, crashed] = ["s1 ", "s2 ", "s3 "].map(visible_entries);
    assert_eq!((leader, crashed), (follower + 1, 1), "{}", window.shown());
    window.sees("commit=61").sees("down term=1");
}
