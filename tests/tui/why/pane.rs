//! The Now pane: following causes, questions about the selection, and filtering and folding of the feed.

use crate::support::window::TestWindow;
use crate::support::window::overlays::open_answers;
use crate::support::window::scenarios::elected;
use granary::cluster::ClusterEvent;
use granary::cluster::event::Fact;
use granary::ids::NodeId;
use granary::play::verbs::verbs;
use granary::tui::feed::step_words::{StepWords, receivers};
use granary::tui::parsers::why::{self, Why};
use granary::tui::screen::panes::PANES;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::{Key, KeyCode};
use granary::tui::view_model::window_verbs::{WINDOW_VERBS, complete};

/// Five servers with their election timers off.
fn without_timers() -> TestWindow {
    TestWindow::playing("cluster 5\nset election off\n").sized(120, 40)
}

/// s1 leads, and its first command is committed.
fn committed() -> TestWindow {
    let mut window = without_timers();
    window.line("elect s1").line("settle").line("submit s1 set x 1").line("settle");
    window
}

fn focus(window: &mut TestWindow, pane: Pane) {
    for _ in 0..PANES.len() {
        if window.focused_pane() == pane {
            return;
        }
        window.press(Key::plain(KeyCode::Tab));
    }
    panic!("there is no way to that pane");
}

/// The number of rows in Now, visible or not.
fn event_rows(window: &mut TestWindow) -> usize {
    let layout = window.layout();
    window.app.view().pane_extent(Pane::Now, &layout).count
}

#[test]
fn bracket_keys_follow_causes_back_and_forth() {
    let mut window = committed();
    focus(&mut window, Pane::Now);
    window.line("filter commit").keys("k");
    window.line("filter off");
    focus(&mut window, Pane::Now);
    let mut seen = Vec::new();
    window.press(Key::char('/'));
    window.keys("s1 commits #2 Enter");
    for _ in 0..40 {
        window.keys("[");
        let answer = window.status_line();
        seen.push(answer.clone());
        if answer.starts_with("this has no earlier cause") {
            break;
        }
    }
    let chain = seen.join("\n");
    for step in [
        "s1 sets matchIndex for",
        "gets the append reply",
        "appends #2",
        "is asked to set",
        "this has no earlier cause: a client sent r",
    ] {
        assert!(chain.contains(step), "no `{step}` in\n{chain}");
    }
    let steps = seen.len() - 1;
    for step in (0..steps - 1).rev() {
        window.keys("]");
        assert_eq!(window.status_line(), seen[step], "step {step}");
    }
}

#[test]
fn a_hidden_event_gets_a_row_while_the_cause_walk_is_on_it() {
    let mut window = committed();
    focus(&mut window, Pane::Now);
    let lines = event_rows(&mut window);
    window.press(Key::char('/'));
    window.keys("s1 commits #2 Enter [");
    window.sees("sets matchIndex for");
    assert_eq!(event_rows(&mut window), lines + 1);
    window.keys("Down").misses("sets matchIndex for");
}

#[test]
fn selecting_an_event_highlights_its_server_and_log_entry() {
    let mut window = committed();
    focus(&mut window, Pane::Now);
    window.press(Key::char('/'));
    window.keys("appends #2 from Enter");
    let follower = window.app.ui.selection.server();
    assert_ne!(follower, NodeId(1));
    assert_eq!(window.app.ui.pane_scroll(Pane::Logs).cursor, 1, "the second column");
}

#[test]
fn w_explains_the_selected_item() {
    let mut window = committed();
    window.keys("3 w").sees("what is s3 waiting for?").sees("follows s1");
    window.keys("Esc").line("partition s1 s2 | s3 s4 s5").line("submit s1 set y 2").line("tick 3");
    window.keys("1 Right w").sees("why is #3 not committed?");
    window.keys("Esc");
    focus(&mut window, Pane::Now);
    window.keys("w").sees("why did this happen");
}

#[test]
fn questions_can_be_typed_and_what_if_changes_nothing() {
    let mut window = committed();
    window.line("partition s1 s2 | s3 s4 s5").line("submit s1 set y 2").line("tick 3");
    window.line("why commit 3").sees("is on 2 of 5 disks (s1 s2), and s1 needs 3").sees("key H");
    window.keys("Esc").line("why leader s3").sees("why is s3 not leader?");
    window.keys("Esc").line("why nothing").sees("why is nothing happening?");
    let hash = window.view().trace_hash();
    window.keys("Esc").line("why what if heal");
    window.sees("possible future").sees("s1 commits #3");
    assert_eq!(window.view().trace_hash(), hash, "nothing was done");
    window.keys("Esc").line("why refused").sees("expected a server");
}

#[test]
fn the_feed_shows_what_the_filter_lets_through() {
    let mut window = committed();
    focus(&mut window, Pane::Now);
    window.line("filter s3").sees("filter: s3").misses("s1 commits");
    window.line("filter commit").sees("filter: commit").sees("commits #2").misses("appends #2");
    window.line("filter appends #2").sees("appends #2").misses("commits #2");
    window.line("filter off").misses("filter:").sees("commits #2");
}

#[test]
fn repeated_events_fold_into_one_line_with_a_count() {
    let mut window = committed();
    window.line("lose s1->s3 append").line("submit s1 set y 2").line("tick 60");
    focus(&mut window, Pane::Now);
    let (events, shown) = (window.app.simulation.feed().len(), window.shown());
    assert_eq!(shown.matches("s3 rejects").count(), 1, "{shown}");
    assert!(shown.contains("s3 rejects 10 appends from s1; the last: it has no #3"), "{shown}");
    let rows = event_rows(&mut window);
    assert!(rows + 20 < events, "{rows} of {events}");
}

#[test]
fn a_leaders_details_name_the_servers_that_have_a_copy() {
    let mut window = committed();
    for line in ["hold s3->s1", "hold s4->s1", "hold s5->s1", "hold s1->s3", "hold s1->s4"] {
        window.line(line);
    }
    window.line("hold s1->s5").line("submit s1 set y 2").line("tick 4");
    window.keys("1 Enter").sees("Copies of #3").sees("s1 s2");
    window.sees("▮▮▯·· 2 of 5, 3 needed");
}

#[test]
fn window_commands_parse_complete_and_do_not_clash_with_play_verbs() {
    for &(own, _, does) in WINDOW_VERBS {
        assert!(verbs().all(|verb| verb.word != own), "{own}");
        assert!(does.ends_with('.'));
        let mut window = TestWindow::of(3);
        let error = window.line(own).app.ui.prompt.get().map(|prompt| prompt.error().to_owned());
        let unknown = TestWindow::of(3)
            .line("qqqq")
            .app
            .ui
            .prompt
            .get()
            .map(|it| it.error().replace("qqqq", own));
        assert!(unknown.is_some() && error != unknown, "{own}: {error:?}");
        let offered = complete(&own[..2], 2, 5);
        assert!(offered.iter().any(|found| found.text == own));
    }
    assert!(WINDOW_VERBS.is_sorted_by_key(|(word, ..)| *word));
    assert_eq!(why::parse("", None), Ok(Why::Selection));
    assert!(why::parse("tomorrow", None).is_err());
    assert!(why::parse("commit x", None).is_err());
    let answer = |line| open_answers(elected().line(line));
    assert!(!answer("why commit 3").is_empty());
    assert_eq!(answer("WHY Commit 3"), answer("why commit 3"));
    assert!(answer("tick 3").is_empty());
}

#[test]
fn an_election_is_attributed_to_a_timeout_the_user_or_a_transfer() {
    for (width, height) in [(60, 20), (80, 24), (120, 40), (180, 50)] {
        let mut window = TestWindow::of(5).sized(width, height);
        window.line("tick 12").sees("s2 starts an election");
        window.sees("because its election timer ran out after 12 ticks");
        window.line("elect s1").misses("because").keys("/ s1 starts Enter w");
        assert!(answers(&window).contains("you made its election timer run out"));
        window.keys("Esc F");
        window.line("settle").line("transfer leader s3").line("until event campaign s3");
        window.sees("s3 starts an election").sees("has told it to take over");
    }
}

#[test]
fn the_reason_below_a_row_belongs_to_an_event_that_the_row_names() {
    for name in ["figure-8", "leadership-transfer", "lessons/a-higher-term", "log-conflict-repair"]
    {
        let mut window = TestWindow::shipped(name);
        for _ in 0..20 {
            window.keys("PgDn");
        }
        let view = window.app.view();
        let feed = window.app.simulation.feed();
        for (line, room) in
            (0..view.rows().len()).flat_map(|line| [(line, 25), (line, 33), (line, 90)])
        {
            let row = view.rows().get(line).expect("it is there");
            let places = row.place.expect("nobody walks")..;
            let step: Vec<_> =
                places.take(row.events).filter_map(|place| feed.get(place)).collect();
            let words = StepWords::of(view.row_context(), row, &step, room);
            let reason = words.reason();
            let is_said = |event: &&ClusterEvent| {
                let explained = view.simulation.explain(event);
                let begin: String = explained.what.split(' ').take(1).collect();
                if let Fact::Lost { from, why, .. } = event.fact {
                    let to = receivers(view.simulation, row, event).into_iter().collect();
                    return reason.contains(&why.clause(from, to));
                }
                // For several servers, the reason begins with "they" or "their".
                let of_all = view.simulation.explainer().explain_as(event, row.wording()).because;
                let because = if row.others.is_empty() || reason.contains(&of_all) {
                    &*of_all
                } else {
                    explained.because.splitn(4, ' ').last().unwrap_or_default()
                };
                let verb =
                    if row.others.is_empty() { &*begin } else { begin.trim_end_matches('s') };
                let replaces = verb.starts_with("delete") && words.what.contains("replace");
                reason.contains(because) && (words.what.contains(verb) || replaces)
            };
            assert!(step.iter().any(is_said), "{name}: {}, {reason}", words.what);
        }
    }
}

#[test]
fn a_row_about_several_servers_has_no_singular_reason() {
    // In these, "it" is a message.
    const OF_MESSAGES: [&str; 3] = ["because it comes ", "because it must ", "because it is from "];
    let mut several = 0;
    for play in granary::session::LESSONS {
        let mut window = TestWindow::shipped(play.name);
        window.press_until("PgDn", |it| it.is_at_end_of_play());
        let view = window.app.view();
        let feed = window.app.simulation.feed();
        for row in view.rows().iter().filter(|row| !row.others.is_empty()) {
            let Some(first) = row.place else { continue };
            let step: Vec<_> =
                (first..first + row.events).filter_map(|place| feed.get(place)).collect();
            let reason = StepWords::of(view.row_context(), row, &step, 90).reason();
            let is_of_one = reason.contains("because it ") || reason.contains("because its ");
            let is_of_message = OF_MESSAGES.iter().any(|begin| reason.contains(begin));
            // If the reasons differ, one server's reason is given with its name.
            let names_one =
                step[0].node.is_some_and(|node| reason.starts_with(&format!("{node} ")));
            assert!(!is_of_one || is_of_message || names_one, "{}: {reason}", play.name);
            assert!(!reason.contains(" its leader "), "{}: {reason}", play.name);
            several += 1;
        }
    }
    assert!(several > 100, "{several}");
}

#[test]
fn a_row_whose_servers_have_different_reasons_says_whose_reason_it_gives() {
    let mut window = committed();
    window.line("crash s5").line("submit s1 set x 2").line("settle");
    window.line("restart s5; elect s2; settle");
    focus(&mut window, Pane::Now);
    window.press(Key::char('/'));
    window.keys("vote for s2 Enter").sees("s3 s4 s5 enter term 2 and vote for s2");
    window.sees(
        "s3 votes for s2 because it was free to vote, and both logs end at #3 of term 1 (§5.4.1)",
    );
}

#[test]
fn an_unknown_command_gets_a_suggestion() {
    let mut window = TestWindow::of(5);
    for (typed, meant) in [("lesons", "lessons"), ("elct s1", "elect"), ("qiut", "quit")] {
        window.line(typed).sees(&format!("did you mean `{meant}`?")).keys("Esc");
    }
    window.line("frobnicate").sees("`frobnicate`; press Tab for a list");
    window.keys("Esc").line("kill s2").assert_status(2, "down 0");
    window.line("kill").assert_status(1, "down 0");
    window.line("help").sees("Help");
}

#[test]
fn a_leader_of_a_lower_term_is_stale_even_if_it_reaches_the_others() {
    let mut window = TestWindow::of(5);
    window.line("tick 17; isolate s2; submit s2 set y 6; tick 20; crash s1; heal");
    window.assert_status(2, "LEADER 1 stale");
}

#[test]
fn the_count_of_copies_is_updated_until_the_entry_commits() {
    let mut window = committed();
    window.line("partition s1 s2 | s3 s4 s5").line("submit s1 set x 2");
    window.sees("because it counts 1 copy (s1) of #3 and needs 3");
    window.line("settle").sees("because it counts 2 copies (s1 s2) of #3 and needs 3");
    let mut window = committed();
    let rows = event_rows(&mut window);
    window.line("submit s1 set x 2").line("settle").sees("s1 commits #3");
    assert_eq!(window.reading_column().matches("cannot advance").count(), 0, "{rows}");
}

/// The open answers, as one line.
fn answers(window: &TestWindow) -> String {
    let answers = window.answers().iter();
    answers.flat_map(granary::explain::why::Answer::lines).collect::<Vec<_>>().join(". ")
}

#[test]
fn why_on_a_deleted_entry_says_what_its_client_was_told() {
    let write =
        "elect s1; settle; isolate s1; submit s1 x=5; elect s2; flush; submit s2 y=1; settle; heal";
    let kept = "no promise was broken: no client had been told that it was done";
    let mut window = TestWindow::of(3);
    window.line(write).line("tick 9").keys("/ deletes Enter w");
    assert!(answers(&window).contains(kept), "{}", answers(&window));
    // The same for the entry that replaced it.
    window.keys("Esc").line("why commit 2").keys("Esc 1 Right w");
    let told = answers(&window);
    assert!(told.contains("s1 deleted its #2") && told.contains(kept), "{told}");

    let mut window = TestWindow::of(3);
    window.line("break answer-when-committed");
    // An alarm would end the rest of a line.
    for statement in write.split(';').chain(["tick"; 9]) {
        window.line(statement);
    }
    window.app.ui.alarm.close();
    window.keys("/ deletes Enter w");
    let told = answers(&window);
    assert!(told.contains("the client of r1 was told ok at tick 0"), "{told}");
    assert!(!told.contains("no promise was broken"), "{told}");
}

#[test]
fn a_deleted_entry_without_a_client_broke_no_promise() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply; isolate s1");
    window.line("elect s2; settle; heal; settle").keys("/ deletes Enter w");
    let told = answers(&window);
    assert!(told.contains("no promise was broken: no client had written it"), "{told}");
}

#[test]
fn after_a_search_the_window_names_the_key_that_resumes_following() {
    let mut window = committed();
    window.keys("/ becomes Enter");
    assert!(
        window.status_line().contains("F follows the newest events again"),
        "{}",
        window.status_line()
    );
    window.sees("F follow: ").keys("F").misses("F follow: ");
}

#[test]
fn an_action_makes_why_follow_the_newest_events_again() {
    for size in [(80, 24), (120, 40)] {
        let mut window = committed().sized(size.0, size.1);
        // An earlier event, and an entry.
        window.keys("/ becomes Enter").sees("F follow: ").keys("Esc").misses("F follow: ");
        for key in ["s", "e", "space", "b", "x"] {
            window.keys("/ becomes Enter").sees("F follow: ").keys(key).misses("F follow: ");
        }
        window.keys("F / becomes Enter c x=7 Enter").misses("F follow: ").sees("asks to set x=7");
        window.keys("/ becomes Enter Enter Esc").sees("F follow: ").line("why x=7").keys("Esc");
        window.sees("F follow: ");
    }
    // With an entry selected, Now still follows the newest events, and the selection stays.
    let mut window = committed();
    window
        .line("submit x=2; settle; submit x=3; settle")
        .keys("Right Left Left")
        .misses("F follow: ");
    let chosen = window.app.view().chosen_index();
    window.keys("c x=7 Enter s s s").misses("F follow: ").sees("x=7");
    assert_eq!(window.app.view().chosen_index(), chosen);
    // In a task, this Esc does not dismiss the task.
    let mut window = crate::support::window::lessons::first_task("lessons/first-election");
    window
        .keys("/ becomes Enter")
        .sees("F follow: ")
        .keys("Esc")
        .misses("F follow: ")
        .sees("Your turn");
}

#[test]
fn every_verb_in_a_row_about_several_servers_is_plural() {
    let mut window = without_timers().sized(180, 40);
    window.line("elect s1; settle; remove s5; settle").keys("/ voters Enter");
    window.sees("s2 s3 s4 append #2 from s1 and now count s1 s2 s3 s4 as the voters");
}

#[test]
fn a_lost_message_says_when_and_why_it_was_lost() {
    let mut window = committed();
    window.line("isolate s2; submit x=7");
    let lost = window.app.simulation.feed().newest_first().find_map(|event| match event.fact {
        Fact::Lost { number, .. } => Some(number),
        _ => None,
    });
    window.line(&format!("why {}", lost.expect("the link is cut")));
    window.sees("s1's append to s2 was lost at tick 0: the link was cut then, and is cut now");
}
