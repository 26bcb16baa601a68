//! Pictures of moments that random runs rarely reach, and of what the specification does not know.

use super::{assert_judged, judge_play};
use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId, NodeSet, Term};
use granary::tui::toolkit::picture::{
    Compared, Condition, LinkFault, NextIndexMove, Notice, Picture, RequestState, Selection,
    Transit,
};
use granary::tui::view_model::picture::Scope;

const SCOPE: Scope = Scope::newest(20, 8);

/// s4's #2 and #3 conflict with what the others have committed.
const CONFLICT: &str = "cluster 4; elect s4; settle; isolate s4; submit s4 Town=Ulm Town=Graz
    elect s2; settle; submit s2 Town=Bergen; settle";

fn with_picture<T>(window: &mut TestWindow, scope: Scope, read: impl Fn(Picture<'_>) -> T) -> T {
    window.layout();
    read(window.app.view().picture(scope))
}

fn after(play: &str) -> TestWindow {
    let mut window = TestWindow::playing(play);
    window.press_until(".", |window| window.is_at_end_of_play());
    window
}

#[test]
fn a_violation_is_judged_and_hidden_at_a_question() {
    let coverage =
        judge_play("cluster 3; elect s1; settle; break one-change-at-a-time; add s4; add s5; tick");
    assert_judged(&coverage, &["violation", "question"]);
}

#[test]
fn a_stale_answer_is_marked_only_for_an_observer() {
    let play = "cluster 3; elect s1; settle; submit s1 tide=low; settle; isolate s1
        elect s2; settle; submit s2 tide=high; settle; peek s1 tide";
    judge_play(play);
    with_picture(&mut after(play), SCOPE, |picture| {
        assert!(matches!(picture.requests[0].state, RequestState::Answered(it) if it.is_stale));
    });
}

#[test]
fn a_repair_is_judged_at_every_step() {
    for pipeline in ["on", "off"] {
        let steps = "; step".repeat(40);
        let coverage = judge_play(&format!(
            "cluster 3; set pipeline {pipeline}; preset s1 s2 log=[1 1 3 3]; preset s3 log=[1 2 2]
            elect s1{steps}"
        ));
        assert_judged(
            &coverage,
            &["pending check", "failed check", "passed check", "deletion", "arrived message"],
        );
    }
}

#[test]
fn a_note_can_bring_a_conflict_back_to_a_question() {
    for (note, expected) in [("Look closely.", None), ("s4 has a conflict (!).", Some(Index(2)))] {
        let play = format!(
            "{CONFLICT}; note \"{note}\"\nask \"Who wins?\" | *\"s2\" | \"s4\"\nanswer \"s2.\""
        );
        let mut window = TestWindow::playing(&play);
        let conflict = |picture: Picture<'_>| picture.rows[3].log.first_conflict;
        assert_eq!(with_picture(window.keys("PgDn"), SCOPE, conflict), expected, "{note}");
        assert!(window.keys("PgDn").is_at_question());
        let bracketed = Scope { brackets_committed: true, ..SCOPE };
        assert_eq!(with_picture(&mut window, bracketed, conflict), Some(Index(2)), "{note}");
    }
}

#[test]
fn a_played_server_sees_only_the_message_that_it_is_asked_about() {
    let mut window = TestWindow::of(5);
    window.line("latency s4 2").line("cut s1 s5").line("be s3").line("elect s1 s2");
    let is_asked = |window: &mut TestWindow| {
        window.app.view().playing_as.is_some_and(|played| played.question().is_some())
    };
    window.press_until("s", is_asked);
    assert!(window.view().flight_count() > 1);
    with_picture(&mut window, SCOPE, |picture| {
        let [wire] = &picture.network.wires[..] else { panic!("{:?}", picture.network) };
        assert_eq!((wire.to, wire.fault), (NodeId(3), None));
        assert!(matches!(&wire.messages[..], [message] if message.contents.is_some()));
        assert!(picture.notices.contains(&Notice::RolePlay {
            server: NodeId(3),
            right: 0,
            answered: 0
        }));
    });
}

#[test]
fn a_picture_has_the_selection_and_what_a_text_points_at() {
    let mut window = TestWindow::playing(&format!("{CONFLICT}; note \"[s4's #2-3] and [s1].\""));
    with_picture(window.keys("PgDn 3"), SCOPE, |picture| {
        let selection = Selection { server: NodeId(3), index: None };
        assert_eq!(picture.selection, Some(selection));
        let servers: Vec<_> = picture.rows.iter().map(|row| row.is_pointed_at).collect();
        assert_eq!(servers, [true, false, false, false]);
        let entries = picture.rows[3].log.tiles.iter().map(|tile| tile.marks.is_pointed_at);
        assert_eq!(entries.collect::<Vec<_>>(), [false, true, true]);
    });
}

#[test]
fn a_pointing_phrase_is_a_tag_on_the_first_server_that_it_names() {
    let note = "[s4's #2-3 were never copied], [s2 and s3 agree], and [s1] looks on.";
    let mut window = TestWindow::playing(&format!("{CONFLICT}; note \"{note}\""));
    let tags = with_picture(window.keys("PgDn"), SCOPE, |picture| -> Vec<_> {
        picture.rows.into_iter().map(|row| row.tag).collect()
    });
    let [None, Some(several), None, Some(one)] = &tags[..] else { panic!("{tags:?}") };
    assert!(several.phrase.ends_with("agree") && several.phrase.starts_with("s2"), "{several:?}");
    assert_eq!((several.predicate.as_deref(), several.index), (None, None));
    assert_eq!((one.phrase.as_str(), one.index), ("s4's #2-3 were never copied", Some(Index(2))));
    assert_eq!(one.predicate.as_deref(), Some("#2-3 were never copied"));
}

#[test]
fn stale_and_cut_off_are_hidden_at_a_question_and_not_on_the_pages_around_it() {
    let mut window = TestWindow::playing(&format!(
        "{CONFLICT}; note \"Look.\"\nask \"Who leads?\" | *\"Both\" | \"s2\"\nanswer \"Both.\""
    ));
    let doubts = |picture: Picture<'_>| {
        let status = picture.rows[3].status;
        [status.condition == Some(Condition::Stale), status.cut_off.is_some()]
    };
    let shown = [(); 3].map(|()| with_picture(window.keys("PgDn"), SCOPE, doubts));
    assert_eq!(shown, [[true; 2], [false; 2], [true; 2]]);
}

#[test]
fn a_voter_names_the_candidate_that_it_refused_until_a_server_wins() {
    let play = "cluster 3; preset s1 s2 log=[1 1]; preset s3 log=[1]; elect s3; tick";
    assert_judged(&judge_play(play), &["refusal"]);
    let refused =
        |picture: Picture<'_>| -> Vec<_> { picture.rows.iter().map(|row| row.refused).collect() };
    let s3: NodeSet = [NodeId(3)].into_iter().collect();
    let mut window = after(play);
    assert_eq!(with_picture(&mut window, SCOPE, refused), [s3, s3, NodeSet::EMPTY]);
    assert_eq!(with_picture(window.line("elect s1; settle"), SCOPE, refused), [NodeSet::EMPTY; 3]);
}

#[test]
fn a_fault_of_one_kind_of_message_is_listed_unless_its_link_is_cut() {
    let play = "cluster 3; lose s1->s2 vote; hold *->s3 append; cut s1 s2";
    assert_judged(&judge_play(play), &["filter"]);
    let filters = with_picture(&mut after(play), SCOPE, |picture| picture.network.filters);
    assert_eq!(filters, [(LinkFault::Hold, "*->s3 append".to_owned())]);
}

#[test]
fn a_step_keeps_the_message_that_it_delivered_until_the_clock_runs() {
    let mut window = TestWindow::of(3);
    let first = window.line("elect s1").view().messages_in_flight().next().map(|it| it.number);
    let arrived = |picture: Picture<'_>| {
        let mut messages = picture.network.wires.iter().flat_map(|wire| &wire.messages);
        (messages.find(|it| it.transit == Transit::Arrived).map(|it| it.number), picture.subject)
    };
    assert!(first.is_some());
    assert_eq!(with_picture(window.keys("e"), SCOPE, arrived), (first, first));
    assert_eq!(with_picture(window.keys("space"), SCOPE, arrived), (None, None));
}

#[test]
fn the_key_of_the_notice_returns_to_a_mark_or_from_an_edit() {
    for (keys, leads_to_mark) in [("m Enter 2 t", true), ("2 I space 1 Enter", false)] {
        let mut window = TestWindow::of(3);
        let hash = window.line("elect s1; settle").view().trace_hash();
        let notices = with_picture(window.keys(keys), SCOPE, |picture| picture.notices);
        let Some(&Notice::Return { key, is_to_mark }) =
            notices.iter().find(|notice| matches!(notice, Notice::Return { .. }))
        else {
            panic!("after `{keys}`:\n{}", window.shown())
        };
        assert_eq!(is_to_mark, leads_to_mark);
        assert_ne!(window.view().trace_hash(), hash, "{keys}");
        window.press(key);
        window.finish_work();
        assert_eq!(window.view().trace_hash(), hash, "{keys}");
    }
}

#[test]
fn a_picture_of_long_logs_has_only_its_scope_and_still_names_an_early_conflict() {
    let mut window = TestWindow::playing(
        "cluster 3; preset s1 s2 term=3 log=[1x5 3x99995] commit=100000; preset s3 log=[1x5 2x70000]",
    );
    let middle = Scope { through: Some(Index(80_000)), ..SCOPE };
    for (scope, ends) in [(SCOPE, [100_000, 100_000, 70_005]), (middle, [80_000, 80_000, 70_005])] {
        with_picture(&mut window, scope, |picture| {
            for (row, end) in picture.rows.iter().zip(ends) {
                let indexes: Vec<_> = row.log.tiles.iter().map(|tile| tile.index.0).collect();
                assert_eq!(indexes, (end - 19..=end).collect::<Vec<_>>());
            }
            assert_eq!(picture.rows[2].log.first_conflict, Some(Index(6)));
        });
    }
}

#[test]
fn a_crowd_of_messages_is_cut_short_and_the_selected_one_is_listed() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; hold s1->s2; repeat 400: heartbeat s1").keys("Tab End");
    let (count, selected) = (window.view().flight_count(), window.selected_message());
    with_picture(&mut window, SCOPE, |picture| {
        let listed: Vec<_> = picture.network.wires.iter().flat_map(|wire| &wire.messages).collect();
        assert!((256..count / 2).contains(&listed.len()));
        let selected = listed.iter().find(|message| Some(message.number) == selected);
        assert_eq!(selected.map(|message| message.transit), Some(Transit::Held));
    });
}

#[test]
fn the_note_before_a_question_counts_votes_without_their_majority() {
    let mut window = TestWindow::playing(
        "cluster 5; elect s2; note \"Look.\"; step; note \"Think.\"\nask \"How many?\" | *\"3\" | \"5\"\nanswer \"3.\"",
    );
    let needed = |picture: Picture<'_>| picture.rows[1].votes.expect("it campaigns").voters?.needed;
    let shown = [(); 4].map(|()| with_picture(window.keys("PgDn"), SCOPE, needed));
    assert_eq!(shown, [Some(3), None, None, Some(3)]);
}

#[test]
fn a_deletion_has_its_entries_its_cause_and_its_sentence() {
    with_picture(
        &mut after(&format!("{CONFLICT}; heal; heartbeat s2; settle")),
        SCOPE,
        |picture| {
            let deleted = picture.rows[3].log.deleted.as_ref().expect("s4 has deleted entries");
            let tiles: Vec<_> =
                deleted.tiles.iter().map(|tile| (tile.index.0, tile.term.0)).collect();
            assert_eq!((tiles, deleted.replacing_term), (vec![(2, 1), (3, 1)], Some(Term(2))));
            assert_eq!(picture.deletion_news[0], "s4 deleted Town=Ulm and Town=Graz (#2-3).");
        },
    );
}

#[test]
fn a_wiped_server_has_lost_its_snapshot() {
    let play = "cluster 3; elect s1; settle; submit s1 a=1 b=2; settle; snapshot s1; wipe s1";
    with_picture(&mut after(play), SCOPE, |picture| {
        let lost: Vec<_> = picture.rows.iter().map(|row| row.log.lost_snapshot).collect();
        assert_eq!(lost, [Some(Index(3)), None, None]);
    });
}

#[test]
fn only_an_observer_knows_that_a_server_has_missed_its_removal() {
    let mut window = after("cluster 4; elect s1; settle; isolate s3; remove s3; settle");
    let unaware = |picture: Picture<'_>| -> Vec<_> {
        picture.rows.iter().filter(|row| row.is_out_unawares).map(|row| row.server).collect()
    };
    assert_eq!(with_picture(&mut window, SCOPE, unaware), [NodeId(3)]);
    assert_eq!(with_picture(window.line("be s3"), SCOPE, unaware), []);
}

#[test]
fn each_append_of_a_repair_has_the_move_of_next_index_that_led_to_it() {
    let mut window = after(
        "cluster 2; set pipeline off; set backtrack one; preset s1 log=[1 3 3]; preset s2 log=[1 2 2]; elect s1",
    );
    let mut moves = Vec::new();
    for _ in 0..10 {
        moves.extend(with_picture(window.keys("e"), SCOPE, |picture| {
            let Compared::Append { next_index_move, .. } = picture.comparison?.compared else {
                return None;
            };
            next_index_move
        }));
    }
    moves.dedup();
    let expected =
        [4, 3].map(|from| NextIndexMove { from: Some(Index(from)), to: Index(from - 1) });
    assert_eq!(moves, expected);
}
