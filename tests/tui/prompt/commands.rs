//! The `:` prompt, the other text fields, and the options and statements that take the same spellings.

use super::{assert_refused, assert_runs, elected};
use crate::support::cli::{run, run_with};
use crate::support::window::TestWindow;
use granary::ids::Tick;
use granary::play::parse_play;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::decode::Decoder;
use granary::tui::toolkit::input::{Key, KeyCode};
use granary::tui::toolkit::theme::Palette;

#[test]
fn a_server_has_the_same_spellings_in_every_statement() {
    for server in ["2", "s2", "S2", "node 2", "Server 2", "node2"] {
        assert_runs(":", &[(&format!("kill {server}"), "crash s2")]);
        elected(5).type_at(":", &format!("why {server}")).sees("explains the state of s2");
        assert_eq!(
            elected(5).type_at("f", server).keys("Enter").app.ui.causes.filter().to_string(),
            "s2"
        );
    }
    assert_runs(
        ":",
        &[
            ("crash 2,3; start 3", "crash s2 s3; restart s3"),
            ("cut leader 4", "cut s1 s4"),
            ("timeout 3 5", "timeout s3 5"),
            ("tick 2", "tick 2"),
            ("hold 1->2", "hold s1->s2"),
            ("x 4", "crash s4"),
        ],
    );
    assert_refused(":", &[("kill 8", "there is no s8"), ("delete s3", "crash s3")]);
}

#[test]
fn a_setting_is_never_written_as_a_key() {
    assert_runs(
        ":",
        &[
            ("set loss 0.1", "set loss 10"),
            ("set loss 10%", "set loss 10"),
            ("packet-loss=.25", "set loss 25"),
            ("set delay=3", "set delay 3"),
            ("set delay 1-3", "set delay 1..3"),
            ("set city=Oslo", "submit set city Oslo"),
            ("set pre-vote on", "set prevote on"),
            ("set check quorum on", "set checkquorum on"),
            ("check-quorum true", "set checkquorum on"),
            ("set leases on", "set lease on"),
            ("set follower-reads on", "set followerreads on"),
            ("submit lang=C#", r#"submit set lang "C#""#),
        ],
    );
    assert_refused(
        ":",
        &[
            ("set batch 2", "new set batch 2"),
            ("set prevot on", "set prevote on"),
            ("set joint on", "`joint` is not a setting"),
            ("set city Oslo", "then c"),
            ("set x 1; set y 2", "`x` is not a setting"),
            ("set los 5", "set loss 5"),
            ("set loss 0.5%", "set loss 10"),
            ("set delay 200ms", "set delay 1..3"),
            ("delay 3", "set delay 3"),
            ("set speed 3", "x2, x4"),
        ],
    );
    let mut window = elected(5);
    window.line("set speed 2").line("set theme light");
    let preferences = &window.app.preferences;
    assert_eq!((preferences.speed().label, preferences.theme.palette), ("x2", Palette::Light));
    assert_eq!(window.recorded(), "");
}

#[test]
fn the_preview_of_a_bare_verb_names_the_server_and_the_other_meaning() {
    elected(5).keys(": pause").sees("runs `pause s1`").sees("then space");
    elected(5).keys(": stop").sees("runs `pause s1`").sees("then space");
    elected(5).keys("3 : x").sees("runs `crash s3`").sees("then q");
}

#[test]
fn signed_numbers_move_relative_to_now() {
    let mut window = elected(5);
    window.line("tick 20");
    for (key, line, tick) in
        [(":", "back 2", 18), ("'", "-5", 13), ("'", "+2", 15), ("'", "4", 4), (":", "goto 99", 20)]
    {
        window.type_at(key, line).sees(&format!("goes to tick {tick}")).keys("Enter");
        assert_eq!(window.view().now(), Tick(tick));
    }
}

#[test]
fn commands_of_other_programs_work_or_name_the_key() {
    assert_refused(
        ":",
        &[
            ("run", "then space"),
            ("undo", "then u"),
            ("reset", "then R"),
            ("lesson 99", "from 1 to"),
        ],
    );
    assert_eq!(elected(5).line("nodes 3").view().node_count(), 3);
    elected(5).line("w").sees("save as:");
    elected(5).line("lesson 2").sees("First election");
    assert_eq!(elected(5).keys("?").line("help crash").help_search(), "crash");
    elected(5)
        .keys("Q")
        .sees("Caps Lock")
        .keys("C")
        .sees("Caps Lock")
        .keys("3 k")
        .sees("To crash s3, press 3 and then x");
}

#[test]
fn the_filter_and_the_search_ignore_case_and_match_the_shown_text() {
    let mut window = elected(5).sized(120, 40);
    window.line("pet=Rex; settle").keys("f PET=rex Enter").sees("answers pet=Rex with ok");
    window
        .keys("f zebra Enter")
        .sees("no event matches")
        .keys("f Leader Enter")
        .sees("becomes leader");
    window.keys("f OFF Enter / VOTE Enter").sees("found");
    window.keys("/ InstallSnapshot Enter").sees("no match for InstallSnapshot");
}

#[test]
#[cfg(unix)]
fn a_path_may_be_quoted_or_escaped() {
    let enter = Key::plain(KeyCode::Enter);
    for path in ["'a b/c.play'", "\"a b/c.play\"", r"a\ b/c.play", "a b/c.play "] {
        let request = elected(3).type_at(":", &format!("open {path}")).press(enter);
        assert_eq!(request, LoopRequest::Open("a b/c.play".to_owned()));
        let request = elected(3).type_at("W", path).sees("saves a b/c.play").press(enter);
        assert!(matches!(request, LoopRequest::Save { name, .. } if name == "a b/c.play"));
    }
}

#[test]
fn alt_left_of_rxvt_moves_by_a_word_in_the_prompt_and_in_the_help() {
    let mut inputs = Vec::new();
    Decoder::default().feed(b"old leader\x1b\x1b[Dstale \x1b[Han ", &mut inputs);
    for key in ["c", "?"] {
        let mut window = elected(3);
        window.keys(key);
        for input in &inputs {
            window.send(input);
        }
        window.sees("an old stale leader");
    }
}

#[test]
fn options_accept_the_usual_spellings() {
    let printed = |line: &str| {
        let ran = run(&line.split(' ').chain(["--print"]).collect::<Vec<_>>());
        assert_eq!(ran.err, "", "{line}");
        ran.out
    };
    for (line, same) in [
        ("-n 3", "--nodes 3"),
        ("--servers 3", "--nodes 3"),
        ("--speed 2", "--speed x2"),
        ("lesson 2", "lessons/first-election"),
        ("lessons 2", "lessons/first-election"),
    ] {
        assert_eq!(printed(line), printed(same));
    }
    assert!(
        run(&["explain", "--leader", "node 2", "1 / 1 1 / 1"]).out.contains("How does s2 repair")
    );
}

#[test]
fn plays_accept_delete_suggest_quotes_and_warn_of_one_group() {
    assert_eq!(parse_play("submit delete pet").unwrap(), parse_play("submit del pet").unwrap());
    for (play, quoted) in [
        ("tick; submit s2 city=New York", r#"`city="New York"`"#),
        ("submit set temp 3% as cold", r#"`temp="3%"`"#),
    ] {
        let error = parse_play(play).unwrap_err().to_string();
        assert!(error.contains(quoted), "{error}");
    }
    assert!(run_with(&["run", "-"], b"partition 12 345").err.contains("cuts no link"));
    assert_eq!(run_with(&["run", "-"], b"partition 12").err, "");
}

#[test]
fn a_line_with_one_word_too_many_gets_the_usage_of_its_verb() {
    assert_refused(
        ":",
        &[
            ("kill -9 3", "`crash s1` or"),
            ("cut s1 from s3", "`cut "),
            ("sudo restart 2", "type `help` and a question"),
        ],
    );
    elected(3).keys(": save as notes").sees("saves notes.play");
}

#[test]
fn a_line_of_a_play_keeps_its_meaning() {
    assert_runs(
        ":",
        &[
            ("repeat 2: partition s1; heal", "partition s1; heal; partition s1; heal"),
            ("partition 12 34 # later; crash s2", "partition s1 s2 | s3 s4"),
            ("x=5 as w # C#", "submit set x 5 as w"),
            ("s2 x=1", "submit s2 set x 1"),
        ],
    );
    assert_refused(
        ":",
        &[
            ("repeat 2: partition 12 345", "put | between"),
            ("repeat 2: submit lang=C#", "double quotes"),
            ("submit x=1 as w; submit y=2 as w", "already taken"),
            ("submit x=1 from c1", "not complete"),
            ("elect s2; settle; cut leader s3", "line of its own"),
            ("kill 2 && start 2", "semicolon"),
        ],
    );
}

/// Enters each line that the refusal of `line` offers after `lead`, and asserts that it runs. Returns those lines.
#[track_caller]
fn follow_advice(setup: &str, line: &str, lead: &str) -> Vec<String> {
    let mut window = elected(3);
    window.line(setup).line(line);
    let refusal = window.app.ui.prompt.get().map_or("", |prompt| prompt.error());
    let (_, advice) = refusal.split_once(lead).unwrap_or_default();
    let (advice, _) = advice.split_once(". Or ").unwrap_or((advice, ""));
    let offers: Vec<_> = advice.split('`').skip(1).step_by(2).map(str::to_owned).collect();
    for offer in &offers {
        let mut window = elected(3);
        window.line(setup).line(offer);
        let has_failed = window.app.ui.status.line().is_some_and(|status| status.is_alarm);
        assert!(!window.app.ui.prompt.is_open() && !has_failed, "{line}:\n{}", window.shown());
    }
    offers
}

#[test]
fn a_wish_in_everyday_words_gets_a_line_that_runs() {
    for (line, offers) in [
        ("run 100", "tick 10, until leader"),
        ("make s3 leader", "elect s2"),
        ("reboot the leader", "crash s2; restart s2"),
        ("unplug s3", "isolate s2"),
        ("slow down s3", "set delay 3, latency s2 3"),
        ("fast s2", "latency s2 0, clock s2 2"),
        ("random faults", "chaos on"),
        ("reads at followers", "set lease on, set followerreads on"),
        ("failover s3", "transfer leader s2"),
    ] {
        assert_eq!(follow_advice("flush", line, "not a command").join(", "), offers, "{line}");
    }
    assert_refused(
        ":",
        &[
            ("Sleep 2 seconds", "`tick 10` or `until leader`"),
            ("Step backwards", "press Esc, then E to go back"),
            ("tick back 3", "b to go back one tick"),
            ("dc s1 s2", "`latency s1 s2 | s3 4`"),
            ("prevot on", "`set prevote on`"),
            ("heartbeat 7", "begin the line with `set`"),
        ],
    );
    assert_refused(":", &[("show log s2", "digit and Enter"), ("transfer s3", "`transfer leader")]);
}

#[test]
fn go_back_rewinds_unless_a_mark_is_called_back() {
    for (line, tick) in [("go back", 8), ("Go back 3", 6), ("jump back to 2", 2)] {
        assert_eq!(TestWindow::of(4).line("tick 9").line(line).view().now(), Tick(tick), "{line}");
    }
    let mut window = TestWindow::of(4);
    window.line("tick 2").line("mark back").line("tick 7").line("go back");
    assert_eq!(window.view().now(), Tick(2));
}

#[test]
fn the_examples_in_a_refusal_are_possible_at_that_moment() {
    let lead = "for example, type";
    let verbs = granary::play::verbs::verbs();
    let offers = verbs.flat_map(|verb| follow_advice("flush", &format!("{} ? ?", verb.word), lead));
    assert!(offers.count() > 20);
    assert!(follow_advice("flush", "drop ? ?", lead).is_empty());
    assert_eq!(follow_advice("heartbeat s1", "drop ? ?", lead), ["drop s1->s2"]);
}

#[test]
fn a_server_after_a_write_is_not_stored_in_its_value() {
    assert_refused(
        "c",
        &[
            ("put x 9 on s2", "set takes only a key and a value"),
            ("put x 9 s2", "SERVER KEY=VALUE"),
            ("set city to New York at s4", "set takes only a key and a value"),
            ("x 9 @s3", "`x` is not set, get or delete"),
        ],
    );
    assert_runs(
        "c",
        &[
            ("s4 city=New York", r#"submit s4 set city "New York""#),
            ("url /a?b=c", r#"submit set url "/a?b=c""#),
        ],
    );
}
