//! Alarms and the rulebook: a violation pauses the run once, is explained, and offers the last good moment.

use crate::support::effort::short_or_long;
use crate::support::look::{FOCUS_RULE, server_status};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::overlays::open_answers;
use crate::support::window::scenarios::after;
use granary::check::{INVARIANTS, Invariant};
use granary::cluster::NodeView;
use granary::ids::{Index, Term};
use granary::node::{RULES, RuleName};
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::saved::saving::play_text;
use granary::session::{BUDGET, NoObserver, Verdict, run_play};
use granary::tui::state::Pane;

/// Four servers with `majority` off, so that each half can elect its own leader in term 1.
const TWO_LEADERS: &str = "cluster 4\nset election off\nbreak majority\n";

fn overlay(window: &TestWindow) -> Option<Pane> {
    window.app.ui.top_pane()
}

fn violated(window: &TestWindow) -> Vec<Invariant> {
    let violations = window.app.simulation.violations();
    violations.iter().map(|one| one.invariant).collect()
}

/// s1 has won with two of four votes, and the alarm for that is open.
fn one_leader() -> TestWindow {
    let mut window = TestWindow::playing(TWO_LEADERS);
    window.line("partition s1 s2 | s3 s4");
    window.line("elect s1").line("flush");
    assert_eq!(violated(&window), [Invariant::ElectedByQuorum]);
    assert_eq!(overlay(&window), Some(Pane::Alarm));
    window
}

/// Flushes again after each alarm, and returns how many there were.
fn close_alarms(window: &mut TestWindow) -> usize {
    let mut rang = 0;
    let mut guard = LoopGuard::new("the last alarm");
    while overlay(window) == Some(Pane::Alarm) {
        guard.count();
        window.keys("Enter").line("flush");
        rang += 1;
    }
    rang
}

#[test]
fn a_violation_pauses_once_and_names_the_server_the_tick_and_the_rule() {
    let mut window = one_leader();
    for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
        window.size = size;
        window.sees("✗ VIOLATED elected-by-quorum");
        let shown = window.shown().replace('\n', " ");
        for word in ["s1 leads", "tick 0", "majority is off"] {
            assert!(shown.contains(word), "{word} at {size:?}:\n{}", window.shown());
        }
    }
    assert!(!window.app.simulation.is_busy(), "the alarm has ended the statement");
    assert_eq!(close_alarms(&mut window), 2, "it was elected, and it commits");
    assert!(!window.app.simulation.is_busy());
    window.line("settle").line("tick 20");
    assert_eq!(overlay(&window), None, "each rings once");
}

#[test]
fn a_running_clock_stops_at_the_violating_step_and_can_resume() {
    let mut window = TestWindow::playing("cluster 4\nseed 3\nbreak majority\n");
    window.line("partition s1 s2 | s3 s4").keys("space");
    let mut rang = Vec::new();
    for _ in 0..60 {
        window.pass_ticks(1);
        if overlay(&window) != Some(Pane::Alarm) {
            continue;
        }
        assert!(!window.app.ui.clock.is_running());
        let newest = window.app.simulation.violations().last().expect("it rang").clone();
        assert_eq!(window.view().now(), newest.tick);
        assert!(window.view().is_mid_tick(), "not a tick later");
        assert!(!window.app.simulation.is_busy());
        rang.push(newest.invariant);
        window.keys("space");
        assert!(window.app.ui.clock.is_running(), "towards the disaster");
    }
    assert_eq!(rang, violated(&window), "each rang once");
    assert!(rang.contains(&Invariant::StateMachineSafety), "{rang:?}");
}

#[test]
fn the_last_good_moment_is_right_before_the_violating_step() {
    let mut window = one_leader();
    window.keys("E");
    assert_eq!(overlay(&window), None);
    assert_eq!(violated(&window), []);
    window.sees("right before ");
    window.keys("e");
    assert_eq!(violated(&window), [Invariant::ElectedByQuorum]);
    assert_eq!(overlay(&window), None, "a path that is done again does not ring again");
    window.sees("✗ elected-by-quorum");
    // A different branch raises the alarm again.
    window.keys("E E").line("set delay 2").line("elect s3").line("flush");
    assert_eq!(overlay(&window), Some(Pane::Alarm));
}

#[test]
fn an_alarm_is_raised_again_after_starting_over() {
    let mut window = one_leader();
    close_alarms(&mut window);
    window.keys("R").line("elect s1").line("flush");
    assert_eq!(overlay(&window), Some(Pane::Alarm));
}

#[test]
fn the_header_shows_a_violation_at_every_size() {
    let mut window = one_leader();
    close_alarms(&mut window);
    window.line("elect s3").line("flush");
    close_alarms(&mut window);
    let sizes = [(40, 12), (60, 20), (80, 24), (120, 40), (200, 60)];
    let line = |window: &mut TestWindow, size| {
        window.size = size;
        window.shown().lines().next().map(str::to_owned)
    };
    let mut whole = TestWindow::of(5);
    for size in sizes {
        let broken = line(&mut window, size).unwrap_or_default();
        assert!(broken.contains("VIOLATED"), "{broken}");
        // The narrowest line only counts the other notices.
        assert!(broken.contains(if size.0 < 60 { " +" } else { " off" }), "{broken}");
        let safe = line(&mut whole, size).unwrap_or_default();
        assert!(!safe.contains("VIOLATED") && !safe.contains(" off"), "{safe}");
    }
}

#[test]
fn all_invariants_are_listed_and_enter_goes_back_before_a_violation() {
    let mut window = one_leader();
    window.keys("E").line("safety").sees(&format!("all {} hold", INVARIANTS.len()));
    window.size = (200, 60);
    for row in INVARIANTS {
        window.sees(row.word);
    }
    let mut window = one_leader();
    close_alarms(&mut window);
    window.keys("S");
    for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
        window.size = size;
        window.sees(&format!("2 of {} are violated", INVARIANTS.len()));
        window.sees("✗ elected-by-quorum").sees("Violated at tick 0");
    }
    window.keys("g Enter").sees("this invariant has held up to now");
    window.keys("Esc").line("safety");
    window.keys("Enter");
    assert_eq!(violated(&window), []);
}

#[test]
fn a_violating_event_is_followed_by_its_alarm() {
    let mut window = one_leader();
    window.size = (200, 60);
    let shown = window.shown();
    let place = |words: &str| shown.lines().skip(1).position(|line| line.contains(words));
    let (leader, alarm) = (place("becomes leader of term 1"), place("✗ elected-by-quorum"));
    assert!(leader.is_some() && alarm > leader, "{shown}");
    close_alarms(&mut window);
    window.size = (80, 24);
    window
        .line("filter leader")
        .press_until("Tab", |it| it.focused_pane() == Pane::Now)
        .keys("Enter");
    window.sees("what it violated (§5.2)").sees("while majority is off");
}

#[test]
fn copies_are_counted_by_content_when_index_and_term_are_ambiguous() {
    let mut window = TestWindow::playing(&format!("{TWO_LEADERS}set noop off\n"));
    for line in [
        "partition s1 s2 | s3 s4",
        "elect s1 s3",
        "flush",
        "submit s1 set x 1",
        "submit s3 set x 3",
        "settle",
        "settle",
    ] {
        window.line(line);
        close_alarms(&mut window);
    }
    let terms = window.view().nodes().map(|node| node.log().term_at(Index(1)));
    assert!(terms.eq([Some(Term(1)); 4]), "both halves have #1 of term 1");
    window.line("why commit 1");
    window.sees("committed, and is on 2 of 4 disks (s1 s2)");
}

#[test]
fn a_run_with_violations_is_saved_as_a_play_that_expects_them() {
    let mut window = one_leader();
    let holds = |window: &TestWindow| {
        let text = play_text(&window.app.simulation, "saved").expect("it can be saved");
        let play = parse_play(&text).expect("it can be read");
        let (_, verdict) = run_play(&play, BUDGET, &mut NoObserver);
        assert_eq!(verdict, Verdict::Held, "{text}");
        text
    };
    assert!(holds(&window).contains("expect violation elected-by-quorum"));
    let mut guard = LoopGuard::new("the last alarm");
    while overlay(&window).is_some() {
        guard.count();
        window.keys("Enter").line("flush");
        holds(&window);
    }
    window.line("elect s3").line("flush");
    let mut guard = LoopGuard::new("the last alarm");
    while overlay(&window).is_some() {
        guard.count();
        holds(&window);
        window.keys("Enter").line("flush");
    }
    let text = holds(&window);
    assert!(text.contains("expect violation election-safety"), "{text}");
}

#[test]
fn the_rulebook_lists_every_rule_and_switches_rules_off_and_on() {
    let mut window = TestWindow::of(5);
    window.line("rules").sees("Begin with these").sees("All others").sees("▾ ");
    TestWindow::of(5).sized(60, 20).line("rules").sees("▾ All others");
    // The rules that a lecture covers come first, and fit on the first screen.
    window.sees("A server has one vote in each term").sees("It takes more than half to elect");
    window.sees("No vote for a log behind").sees("Copies count only for the leader's own term");
    let mut left: Vec<_> = RULES.iter().collect();
    // Bounded: each round removes a rule.
    while !left.is_empty() {
        window.size = (200, 60);
        let flat = window.reading_column().replace(' ', "");
        let place = left.iter().position(|rule| {
            let foot = format!("{} ({}): {}", rule.word, rule.source, rule.sentence);
            flat.contains(&foot.replace(' ', ""))
        });
        let rule = left.remove(place.expect("each rule comes once"));
        for size in [(60, 20), (80, 24), (120, 40)] {
            window.size = size;
            window.sees(rule.word);
            if size.0 >= 80 {
                window.sees(rule.brief);
            }
        }
        window.keys("Down");
    }
    window
        .sees("this is the end")
        .sees(&format!("{FOCUS_RULE} All others {FOCUS_RULE}"))
        .misses("▾");
    window
        .keys("Esc ! b")
        .sees("one-vote-per-term off")
        .sees("✗ A server has one vote in each term");
    assert!(!window.view().rules().is_on(RuleName::OneVotePerTerm));
    assert_eq!(overlay(&window), Some(Pane::Rules));
    window.keys("b");
    assert!(window.view().rules().is_on(RuleName::OneVotePerTerm));
    window.misses("switched off").line("set prevote on; set lease on; set followerreads on");
    window.sees(&format!("all {} are in force", RULES.len()));
}

#[test]
fn every_rule_opens_its_play_and_u_goes_back() {
    let mut window = TestWindow::of(5);
    window.keys("t e e");
    let here = window.app.simulation.history().here();
    for place in 0..RULES.len() {
        window.keys("!");
        for _ in 0..place {
            window.keys("Down");
        }
        window.keys("Enter");
        let (open, begun) = window.app.simulation.play().expect("its play is open");
        assert!(open.play.statements.len() > 1 && begun == 0);
        window.keys("Esc u");
        assert!(window.app.simulation.play().is_none());
        assert_eq!(window.app.simulation.history().here(), here);
    }
    assert_eq!(window.focused_pane(), Pane::Logs);
}

#[test]
fn a_line_can_be_typed_over_an_alarm_and_over_a_note() {
    let mut window = one_leader();
    window.keys(": safety Enter");
    assert_eq!(overlay(&window), Some(Pane::Invariants));
    let mut window = TestWindow::shipped("figure-8");
    assert_eq!(overlay(&window), Some(Pane::Text));
    window.keys(": rules Enter");
    assert_eq!(overlay(&window), Some(Pane::Rules));
}

#[test]
fn ticks_in_quick_succession_do_not_close_an_alarm() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").line("elect s1; elect s2").hold("s", 6, 300);
    window.sees("✗ VIOLATED").keys("s").misses("✗ VIOLATED");
}

#[test]
fn two_leaders_of_one_term_are_shown_with_the_rule_and_the_broken_invariant() {
    let mut window = TestWindow::shipped("figure-10");
    window.press_until("PgDn", |it| {
        [1, 5].iter().all(|id| server_status(&it.shown(), *id) == "LEADER 2")
    });
    window.sees("no-direct-switch off").sees("VIOLATED election-safety");
    assert_eq!(window.app.simulation.violations()[0].invariant.row().word, "quorums-overlap");
}

#[test]
fn a_later_alarm_names_the_first_violation_of_the_run() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term; elect s1 s2; deliver s1->s3 vote; deliver s2->s3 vote");
    window.sees("vote-once was violated").misses("The first violation").keys("Enter");
    window.line("deliver s3->s1 vote-reply; deliver s3->s2 vote-reply");
    window.sees("✗ VIOLATED election-safety");
    window.sees("The first violation of this run: vote-once was violated");
}

#[test]
fn why_during_an_alarm_explains_the_violation() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term; elect s1 s2; deliver s1->s3 vote; deliver s2->s3 vote");
    window.sees("vote-once was violated").sees("w why").keys("w");
    window.sees("why was vote-once violated?");
    window.sees("one-vote-per-term says: A server has one vote in a term");
    assert!(
        open_answers(&window).contains("s3 votes for s2 in term 1"),
        "{}",
        open_answers(&window)
    );
    window.keys("Esc w").sees("why is s1 not leader?").misses("why was vote-once violated?");
}

/// An alarm stops the run in the middle of a tick. The status line must not mention a command that the user never gave.
#[test]
fn after_an_alarm_the_tick_key_finishes_the_tick() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").line("elect s1; elect s2").keys("s");
    window.sees("✗ VIOLATED");
    let tick = window.view().now();
    window.keys("s").sees("✗ VIOLATED").keys("s").misses("✗ VIOLATED");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
    assert_eq!(window.view().now(), tick);
    window.keys("s");
    assert_eq!(window.view().now(), tick.plus(1));
}

#[test]
fn after_an_alarm_the_statement_key_finishes_the_statement() {
    let mut window =
        TestWindow::playing("cluster 3\nbreak one-vote-per-term\nelect s1 s2\nflush\n");
    let mut guard = LoopGuard::new("the violation");
    while !window.shown().contains("✗ VIOLATED") {
        guard.count();
        assert!(window.app.simulation.narrator().next_statement().is_some(), "{}", window.shown());
        window.keys(".");
    }
    window.keys(".");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
}

#[test]
fn the_last_good_moment_is_offered_only_after_a_violation() {
    let mut window = after(4, "break majority; elect s1");
    window.keys("S").misses("last good").keys("Esc").line("flush");
    window
        .sees("E  last good  Enter go on  w why  S invariants  ! rules")
        .keys("S")
        .sees("last good");
}

/// An alarm stops the run in the middle of a tick.
#[test]
fn an_action_key_takes_effect_at_once_after_an_alarm() {
    let mut window = TestWindow::of(5);
    window.line("break one-vote-per-term").line("isolate s5").line("elect s1; elect s2");
    window.keys("s").sees("✗ VIOLATED").keys("H");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
    assert!(!window.view().network().has_cuts());
}

/// s2 is down, and its restart violates an invariant.
fn before_bad_restart() -> TestWindow {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("break log-survives-crash; elect s1; settle; submit s1 set x 1; settle; crash s2");
    assert_eq!(violated(&window), []);
    window
}

#[test]
fn every_way_to_restart_a_server_raises_its_alarm() {
    for keys in [
        "2 r",
        ": restart s2 Enter",
        "2 A r",
        "2 A Enter",
        "2 I space up Enter",
        "X 2 I space up Enter",
        ": be s1 Enter 2 r",
    ] {
        let mut window = before_bad_restart();
        window.keys(keys);
        assert_ne!(violated(&window), [], "{keys}:\n{}", window.shown());
        assert_eq!(overlay(&window), Some(Pane::Alarm), "{keys}:\n{}", window.shown());
        window.sees("✗ VIOLATED");
    }
}

#[test]
fn an_edit_is_made_in_full_despite_its_alarm_and_can_be_left() {
    let mut window = before_bad_restart();
    window.keys("2 I space up Down space down / split space 1|23 Enter");
    assert_eq!(overlay(&window), Some(Pane::Alarm));
    let up: Vec<_> = window.view().nodes().map(NodeView::is_up).collect();
    assert_eq!(up, [true, true, false]);
    assert!(window.view().network().has_cuts());
    window.keys("Enter Y");
    assert_eq!((violated(&window), overlay(&window)), (Vec::new(), None));
    window.keys("2 I space up Enter");
    assert_ne!(violated(&window), []);
    assert_eq!(overlay(&window), None, "each violation is reported once");
}

#[test]
fn stopping_within_a_tick_raises_the_alarms_of_the_rest_of_that_tick() {
    let mut alarms = 0;
    for steps in 0..30 {
        let mut window = TestWindow::playing("cluster 6; set election off; break majority");
        window.line("elect s1").keys(": tick 9");
        window.press_and_step("Enter", 0);
        (0..steps).for_each(|_| window.app.work(1));
        if overlay(&window).is_none() {
            window.keys("Esc");
            let has_alarm = overlay(&window) == Some(Pane::Alarm);
            assert_eq!(has_alarm, !violated(&window).is_empty(), "after {steps} steps");
            alarms += usize::from(has_alarm);
        }
    }
    assert!(alarms > 0);
}

#[test]
fn a_key_that_skips_the_animation_to_a_page_does_not_close_its_alarm() {
    let play = "partition s1 s2 | s3 s4\nnote \"One.\"\nelect s1\nflush\nnote \"Two.\"";
    for key in ["n", "x", "s", "space"] {
        let mut window = TestWindow::playing(&format!("{TWO_LEADERS}{play}"));
        window.press_until("n", |window| window.shown().contains("One."));
        window.press_and_step("n", 1).keys(key);
        assert_eq!(overlay(&window), Some(Pane::Alarm), "{key}:\n{}", window.shown());
    }
}

#[test]
fn whichever_keys_cause_a_violation_an_alarm_opens() {
    const RULES_OFF: [&str; 4] =
        ["log-survives-crash", "majority", "vote-survives-crash", "one-vote-per-term"];
    const KEYS: [&str; 16] = [
        "t",
        "s",
        "s s s",
        "e e e",
        "J",
        "x",
        "r",
        "i",
        "H",
        "c Enter",
        "I space up Enter",
        "I space down Enter",
        "X Right Down Enter",
        "A Enter",
        ": tick 9 Enter",
        "u",
    ];
    let mut alarms = 0;
    for seed in 0..short_or_long(24, 100) {
        let mut rng = SeededRng::new(seed as u64, Purpose::Network, 0, 0);
        let servers = rng.range(3..=4);
        let mut window = after(servers, "elect s1; settle; submit a=b; settle; crash s2");
        window.line(&format!("break {}", RULES_OFF[seed % RULES_OFF.len()]));
        'run: for _ in 0..25 {
            let choice = usize::try_from(rng.range(0..=KEYS.len() as u64 - 1)).expect("small");
            let keys = format!("{} {} Esc", rng.range(1..=servers), KEYS[choice]);
            for key in keys.split(' ') {
                if !violated(window.keys(key)).is_empty() {
                    assert_eq!(overlay(&window), Some(Pane::Alarm), "seed {seed}: {keys}");
                    alarms += 1;
                    break 'run;
                }
            }
        }
    }
    assert!(alarms > 5, "{alarms}");
}
