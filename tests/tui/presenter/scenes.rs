//! The presenter view gives its space to the ring for an election, and to two logs for a repair.

use crate::support::look::ShownClock;
use crate::support::window::scenarios::after;
use crate::support::window::{TestWindow, blank_app};
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use std::collections::BTreeSet;

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 30), (200, 50)];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Scene {
    Overview,
    Election,
    Repair,
}

fn scene(window: &mut TestWindow) -> Scene {
    let shown = window.shown();
    let top: Vec<_> = shown.lines().take(4).collect();
    if top[2].contains(" role ") {
        // Without a leader, the repair scene has all logs, but never their stores or timers.
        if top[2].contains("timer") || top[2].contains("next") || top[2].contains("store") {
            Scene::Overview
        } else {
            Scene::Repair
        }
    } else if top.iter().any(|line| line.contains("nextIndex for")) {
        Scene::Repair
    } else {
        let has_card =
            |server| shown.lines().skip(1).any(|line| line.contains(&format!(" s{server}")));
        assert!((1..=window.view().node_count()).all(has_card), "{shown}");
        Scene::Election
    }
}

/// s1 has `lost` from term 1, which the others have replaced. s3 leads term 3, and can reach s1 again.
fn diverged(servers: u64, lost: &[&str]) -> TestWindow {
    let mut window = after(servers, "elect s1; settle; submit Exam=Monday; settle; isolate s1");
    for command in lost {
        window.keys("1").line(&format!("submit s1 {command}; flush"));
    }
    window.line(
        "elect s2; flush; tick 4; submit s2 Room=Cellar; tick 4; submit s2 snack=pretzel; tick 4",
    );
    window.line("elect s3; flush; tick 4; heal");
    window
}

fn column_of(window: &mut TestWindow, words: &str) -> u16 {
    window.position_of(words).0
}

#[test]
fn an_election_gives_every_card_its_term_and_last_entry() {
    for (servers, (width, height), has_colors) in cases() {
        let history = "elect s1; settle; submit City=Oslo; settle; crash s1";
        let mut window = after(servers, history).sized(width, height);
        if !has_colors {
            window = window.without_colors();
        }
        window.keys("V 3 t e");
        let shown = window.shown();
        assert_eq!(scene(&mut window), Scene::Election, "{shown}");
        let ring: Vec<String> = shown
            .lines()
            .skip(1)
            .map(|line| line.chars().take(usize::from(width) * 7 / 10).collect())
            .collect();
        let count = |texts: &[&str]| {
            texts.iter().map(|text| ring.concat().matches(text).count()).sum::<usize>() as u64
        };
        assert_eq!(count(&["#2 t1", "#2 term 1", "#2, term 1"]), servers, "{shown}");
        for server in 1..=servers {
            let has_term = |line: &String| {
                line.split(&format!(" s{server} "))
                    .skip(1)
                    .any(|rest| rest.trim_start().starts_with('t'))
            };
            assert!(ring.iter().any(has_term), "s{server}:\n{shown}");
        }
        window
            .keys("e")
            .sees("RequestVote")
            .sees("voted s3")
            .sees(&format!("{} votes win", servers / 2 + 1));
    }
}

fn cases() -> impl Iterator<Item = (u64, (u16, u16), bool)> {
    (3..=9).flat_map(|servers| {
        SIZES.into_iter().flat_map(move |size| [true, false].map(|colors| (servers, size, colors)))
    })
}

#[test]
fn cards_name_no_last_entry_while_all_logs_are_empty() {
    let mut window = after(7, "tick");
    window.keys("V 6 t e").sees("CANDIDATE").misses("empty log").misses("#0").misses("store");
}

#[test]
fn a_repair_shows_the_commands_that_are_compared_deleted_and_sent() {
    for (servers, (width, height), has_colors) in cases() {
        let mut window = diverged(servers, &["Room=Attic", "quiz=never"]).sized(width, height);
        if !has_colors {
            window = window.without_colors();
        }
        window.keys("V 1");
        let mut has_rejected = false;
        window.press_until("J", |window| {
            let shown = window.shown();
            let Some(index) = number_after("prevLogIndex ", &shown) else { return false };
            assert_eq!(scene(window), Scene::Repair, "{shown}");
            window.sees("Room=Attic").sees("quiz=never").sees("Room=Cellar").sees("snack=pretzel");
            let is_rejection = shown.contains("success false");
            let verdict = column_of(window, if is_rejection { "≠" } else { "= both" });
            assert_eq!(verdict, column_of(window, &format!("#{index}")), "{shown}");
            if has_rejected {
                window.sees(&format!("→ {}", index + 1));
                assert_eq!(column_of(window, "▼"), column_of(window, &format!("#{}", index + 1)));
            }
            has_rejected |= is_rejection;
            !is_rejection
        });
        assert!(has_rejected);
        let shown = window.shown();
        let deleted = shown.lines().find(|line| line.contains("deleted these")).unwrap_or(&shown);
        window.sees("s1 deleted these");
        assert!(deleted.contains("Room=Attic") && deleted.contains("quiz=never"), "{deleted}");
        window.sees("the same log as s3.").misses("skipped").misses("earlier");
        window.keys("J").sees("entries none").sees(" earlier").sees("quiz=never");
    }
}

fn number_after(words: &str, text: &str) -> Option<u64> {
    text.split_once(words)?.1.split_whitespace().next()?.trim_end_matches(',').parse().ok()
}

#[test]
fn a_long_deletion_names_the_commands_that_have_no_room() {
    let lost: Vec<_> = (1..=30).map(|number| format!("Draft{number}=Never")).collect();
    let mut window = diverged(3, &lost.iter().map(String::as_str).collect::<Vec<_>>());
    window.keys("V 1").press_until("J", |it| it.app.view().selected().log().last().term.0 == 3);
    window.sees("Draft1=Never").sees("Draft2=Never").sees("(#3-32)");
}

#[test]
fn the_ordinary_window_gives_its_room_to_the_compared_commands() {
    let mut window = TestWindow::of(5);
    window.keys("1 t s s s s s s c exam=monday Enter s s s s s s");
    window.keys("i c room=attic Enter c quiz=never Enter s s 2 t s s s s s s");
    window
        .keys("c room=cellar Enter c snack=pretzel Enter s s s s s s 3 t s s s s s s s s H 1 J J");
    assert!(window.row("s1").contains("quiz=never"), "{}", window.shown());
    window.sees("room=cellar").sees("nextIndex 6 → 5");
    window.keys("J").sees("✗1  room=attic").sees("✗1  quiz=never");
}

#[test]
fn following_a_server_that_only_lags_shows_the_logs() {
    let mut window = after(4, "elect s2; settle; crash s4; submit Tea=Green; tick 6; restart s4");
    window.keys("V 4 J").sees("Tea=Green").sees("s1 and s3 have the same log as s2.");
}

#[test]
fn the_clock_restores_the_overview_unless_the_user_has_chosen_a_scene() {
    let mut window = after(5, "tick");
    assert_eq!(scene(window.keys("V 2 t e")), Scene::Election);
    assert_eq!(scene(window.keys("space")), Scene::Overview);
    window.pass_ticks(1);
    assert_eq!(scene(window.keys("space")), Scene::Overview);
    assert_eq!(scene(window.keys("v")), Scene::Election);
    window.keys("space").pass_ticks(40);
    assert_eq!(scene(&mut window), Scene::Election);

    let mut restored = blank_app();
    restored.restore_focus(&window.app.focus_words());
    assert!(restored.focus_words().contains("scene=election"));

    assert_eq!(scene(window.keys("space v")), Scene::Repair);
    assert_eq!(scene(window.keys("v 3 t e e")), Scene::Overview);
    assert_eq!(scene(window.keys("v")), Scene::Election);
}

/// The scene may come back to an earlier one only if the leader has changed meanwhile.
#[test]
fn the_scene_does_not_flicker_and_stands_still_while_the_clock_runs() {
    let mut seen = Vec::new();
    for seed in 0..21 {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let servers = 3 + seed % 7;
        let mut window = diverged(servers, &["a=Lost", "b=Gone"]);
        window.keys("V");
        if seed % 3 > 0 {
            window.keys(&format!("{} t {} t", rng.range(1..=servers), rng.range(1..=servers)));
        }
        let (mut scenes, mut leaders) = (Vec::new(), Vec::new());
        for _ in 0..60 {
            let key = ["e", "e", "e", "J", &rng.range(1..=servers).to_string()].map(str::to_owned);
            let current = scene(window.keys(&key[usize::try_from(rng.range(0..=4)).unwrap()]));
            let state = window
                .view()
                .nodes()
                .map(|it| (it.role() == Some(Role::Leader), it.hard_state().term));
            let leadership = (
                state.filter(|(leads, _)| *leads).collect::<Vec<_>>(),
                window.app.view().last_term(),
            );
            if leaders != [leadership.clone()] {
                leaders = vec![leadership];
                scenes.clear();
            }
            let is_new = scenes.last() != Some(&current);
            assert!(
                !is_new || !scenes.contains(&current),
                "seed {seed}: {scenes:?}\n{}",
                window.shown()
            );
            scenes.push(current);
            seen.push(current);
        }
        window.keys("space");
        for _ in 0..30 {
            window.pass_ticks(1);
            assert_eq!(scene(&mut window), Scene::Overview, "seed {seed}");
        }
    }
    assert!(seen.contains(&Scene::Election) && seen.contains(&Scene::Repair));
}

#[test]
fn a_play_keeps_the_overview_and_shows_deleted_entries() {
    let play = "cluster 5\nelect s1\nsettle\nisolate s1\nsubmit s1 Pet=Siamese\nsubmit s1 Car=Electric\nflush\nelect s2\ntick 6\n\
                note \"Before.\"\nheal\ntick 12\nnote \"After.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("V n n").sees("After.");
    let deleted = window.row("deleted by s1");
    assert!(
        deleted.contains("Pet=Siamese") && deleted.contains("Car=Electric"),
        "{}",
        window.shown()
    );
    assert_eq!(scene(window.keys("3 t e e")), Scene::Overview);
}

#[test]
fn the_zoomed_logs_keep_the_calm_frame() {
    let lost =
        ["Assignment=Postponed", "Conference=Cancelled", "Laboratory=Renovated", "Library=Closed"];
    let mut window = diverged(5, &lost);
    window.keys("V").sees("[z]").keys("z").sees("Library=Closed").sees("s3 leads term 3");
    assert_eq!(ShownClock::read(&window.shown()), None);
    window.misses("? help").keys("z").sees("[z]");
}

#[test]
fn the_presenter_view_does_not_coach() {
    let mut window = after(5, "tick");
    window.keys("V 1 t 4 t").misses("For a split vote").keys("V").sees("For a split vote");
}

#[test]
fn the_ring_keeps_its_place_while_a_message_is_chosen_and_dropped() {
    for (servers, (width, height), _) in cases().filter(|(.., has_colors)| *has_colors) {
        let mut window = after(servers, "tick").sized(width, height);
        let cards = |window: &mut TestWindow| {
            ["◆ s1", "◆ s2", "● s3"].map(|it| {
                let shown = window.shown();
                let column =
                    |line: &str| Some(line[..line.find(&format!("{it} "))?].chars().count());
                shown.lines().enumerate().skip(1).find_map(|(y, line)| Some((column(line)?, y)))
            })
        };
        let before = cards(window.keys("V 1 t 2 t 3 <"));
        assert!(!before.contains(&None), "{}", window.shown());
        assert_eq!(cards(window.keys("Esc d").sees("Messages")), before, "{}", window.shown());
        window.keys("d").sees("s1 → s3  RequestVote").sees("you dropped it").sees("✗");
        assert_eq!(cards(&mut window), before, "{}", window.shown());
        assert_eq!(scene(&mut window), Scene::Election);
    }
}

#[test]
fn a_lost_append_is_marked_below_its_entries() {
    let mut window = diverged(5, &["Room=Attic"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    window
        .line("lose s3->s1 append")
        .press_until("e", |window| window.shown().contains("-6, lost"));
    window
        .sees("s3 → s1  AppendEntries")
        .sees("lost because")
        .sees("Room=Attic")
        .misses("deleted these");
    assert_eq!(scene(&mut window), Scene::Repair);
}

#[test]
fn every_scene_lists_the_messages_to_choose_from() {
    for (servers, (width, height), _) in cases().filter(|(.., has_colors)| *has_colors) {
        for keys in ["V", "V v", "V v v"] {
            let mut window =
                after(servers, "elect s2; settle; submit Pear=Ripe").sized(width, height);
            window.keys(keys).keys("3 d").sees("Messages").sees("s2▸s3 append #2");
            window.keys("d").sees("lost because you dropped it");
            window.sees("if only time passes, s2 sends").sees("#2 to s3 again");
        }
    }
}

#[test]
fn the_caption_derives_only_an_appends_fields_from_next_index() {
    let mut window = diverged(5, &["Room=Attic", "quiz=never"]).sized(120, 30);
    let mut move_count = 0;
    window.keys("1").press_until("e", |window| {
        let shown = window.shown();
        if let Some(caption) = shown.lines().find(|line| line.contains(", so prevLogIndex ")) {
            move_count += 1;
            let next_index = number_after("→ ", caption).expect("it names the new index");
            let prev_index = number_after("so prevLogIndex ", caption);
            assert_eq!(prev_index, Some(next_index - 1), "{shown}");
        }
        shown.contains("s1 deletes")
    });
    assert!(move_count > 0);
}

#[test]
fn logs_that_only_end_alike_are_not_called_the_same() {
    let history = "elect s1; settle; isolate s1; submit s1 Stale=Write; elect s2; flush; tick 4; \
        elect s3; flush; tick 4";
    let mut window = after(3, history);
    window.line("break entries-follow-match").line("heal; tick 8").keys("Esc V v v 2");
    let logs: Vec<_> = window.view().nodes().map(|node| node.log().last()).collect();
    assert_eq!(logs[0], logs[2], "{}", window.shown());
    window.sees("s1 has a different log from s3");
}

#[test]
fn a_conflicting_command_that_is_too_long_for_its_cell_is_spelled_out() {
    let command = "Notice=TheExamIsMovedToLectureHallBOnMonday";
    let mut window = diverged(5, &[command]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    window.sees(&format!("s1's #3 is {command}")).misses("s3's #4 is");
    window.press_until("J", |window| window.shown().contains("s1 deletes"));
    window.sees(&format!("s1's #3 was {command}"));
}

#[test]
fn the_picture_of_a_repair_has_both_ends_of_the_leaders_message() {
    let mut window = diverged(7, &["Room=Attic"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    let mut receivers = BTreeSet::new();
    for _ in 0..30 {
        let shown = window.keys("e").shown();
        if let Some(receiver) = number_after(" s3 → s", &shown) {
            window.sees(&format!("s3's nextIndex for s{receiver}"));
            receivers.insert(receiver);
        }
    }
    assert!(receivers.len() > 2, "{receivers:?}");
}

#[test]
fn a_question_neither_hides_nor_derails_a_repair() {
    let mut window = diverged(5, &["Room=Attic", "quiz=never"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    assert_eq!(scene(window.keys("m Enter x s s")), Scene::Repair);
    window.sees("quiz=never").keys("Y 2 x s s s Y");
    assert_eq!(window.app.ui.selection.server().0, 1);
    assert!(window.app.focus_words().contains(" marked=s1 "));
    window.press_until("J", |window| window.shown().contains("s1 deletes"));
}

#[test]
fn with_pipelining_the_picture_does_not_guess_the_old_next_index() {
    let play = "cluster 3\npreset s1 s2 log=[1 3 3]\npreset s3 log=[1 2 2]\n";
    let mut window = TestWindow::playing(play);
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window.line("deliver s1->s3 append; deliver s3->s1 append-reply").keys("V");
    window.sees("nextIndex[s3] 5 → 2").sees("s1's nextIndex for s3: back to 2");
}

#[test]
fn starting_an_election_by_hand_shows_the_ring_until_it_is_won() {
    for servers in 3..=9 {
        let mut window = after(servers, "elect s1; settle; submit City=Oslo; settle; crash s1");
        assert_eq!(scene(window.keys("V")), Scene::Overview);
        assert_eq!(scene(window.keys("3 t")), Scene::Election, "{}", window.shown());
        let count = format!("1 of {servers} votes");
        assert_eq!(window.shown().matches(&count).count(), 1, "{}", window.shown());
        window.sees("s3 starts an election");
        window.press_until("s", |window| {
            assert_eq!(scene(window), Scene::Election, "{}", window.shown());
            window.view().leader().is_some()
        });
        assert_eq!(scene(window.sees("s3 becomes leader").keys("s")), Scene::Overview);
    }
}

#[test]
fn a_lost_message_is_not_blamed_for_an_earlier_deletion() {
    let mut window = diverged(7, &["Ferry=Cancelled"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("s1 deletes"));
    window.misses("earlier").keys("d d").sees("lost because you dropped it");
    window.sees("s1 deleted this earlier");
}

#[test]
fn the_automatic_picture_follows_the_steps_only_outside_a_play() {
    let play = TestWindow::playing("cluster 3\nnote \"Before.\"\nelect s1\nnote \"After.\"\n");
    for (mut window, expected) in [(play, Scene::Overview), (after(3, "tick"), Scene::Election)] {
        window.keys("V v v v v").sees("the picture is automatic again");
        assert_eq!(scene(window.keys("2 t e")), expected, "{}", window.shown());
    }
}

#[test]
fn a_stale_leaders_append_is_checked_against_its_own_log() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t ssssss p 12|345 Enter c exam=monday Enter sss 3 t ssssss H 2 J");
    window.sees("both have term 1 at #2").sees("s1's nextIndex for s2");
    assert_eq!(window.shown().matches("exam=monday").count(), 2, "{}", window.shown());
}

#[test]
fn no_verdict_stands_below_an_entry_that_the_sender_has_replaced() {
    let mut window = after(5, "elect s1; settle; split 12|345");
    window.line("submit s1 Old=1; tick 3; hold s1->s2; submit s1 Old=2; elect s3; tick 6");
    window.line("lose s3->s2; heal; tick 8").keys("V v v").line("deliver s1->s2 append");
    window.sees("s2 has #2 of term 1").sees("s1 has no nextIndex for s2").misses("both have");
}

#[test]
fn a_move_of_next_index_is_shown_only_while_it_is_current() {
    let play = "cluster 3; set pipeline off; set noop off; set backtrack one
        preset s1 s3 term=3 log=[1 1 3]; preset s2 term=2 log=[1 1 2]";
    for view in ["", "V"] {
        let mut window = TestWindow::playing(play);
        window.line("elect s1; tick 2").keys(view).keys("2 J J").sees("4 → 3");
        window.line("submit s1 x=1").keys("J").sees("prevLogIndex 2").misses("4 → 3");
    }
}

#[test]
fn a_deletion_is_not_blamed_on_a_message_to_another_server() {
    let mut window = after(5, "elect s1; settle; split 12|345").sized(160, 50);
    window.line("submit s1 Old=1; tick 3; elect s3; tick 6; heal");
    window.press_until("e", |window| window.shown().contains("s2 deleted this"));
    window.sees("s1 deleted this earlier").misses("s2 deleted this earlier");
}

#[test]
fn a_long_question_shows_all_of_its_choices_in_every_scene() {
    let question = "Which of these servers can win now? ".repeat(8);
    let ends = ["Apple", "Birch", "Cedar", "Dahlia"];
    let choices =
        ends.map(|end| format!("\"{}{end}\"", "the one with the longest log, ".repeat(3)));
    for (servers, (width, height), _) in cases().filter(|(.., has_colors)| *has_colors) {
        let play = format!(
            "cluster {servers}\nelect s1\nsettle\nask \"{question}\" | *{}\nanswer \"Yes.\"",
            choices.join(" | ")
        );
        let mut window = TestWindow::playing(&play).sized(width, height);
        window.keys("V").press_until("n", |window| window.is_at_question());
        if servers <= 5 {
            window.sees("no-op");
        }
        for _ in 0..3 {
            for end in ends {
                window.sees(end);
            }
            window.keys("v");
        }
    }
}
