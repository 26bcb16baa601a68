//! What stands around a question or a task must neither answer it nor lead astray.

use crate::support::effort::short_or_long;
use crate::support::lectures::lecture_names;
use crate::support::look::without_marks;
use crate::support::window::TestWindow;
use granary::play::statement::Instruction;
use granary::session::{Page, all_shipped};
use granary::tui::features::presenter;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Ink, Mark, Part};
use granary::tui::toolkit::picture::{Condition, Notice, TimerState};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use ratatui::buffer::Cell;

/// More pages than any play has.
const PAGES_MAX: usize = 200;

fn at_text(play: &str, number: usize) -> TestWindow {
    let mut window = TestWindow::shipped(play);
    presenter::present_lecture(&mut window.app);
    window.keys(&"PgDn ".repeat(number));
    window
}

#[test]
fn an_earlier_ok_does_not_stand_above_a_question() {
    at_text("lecture", 19).sees("ok after 3 ticks").keys("PgDn").sees("hear?").misses("x=3 at s3");
}

/// Whether some count in the rows has the number that it needs. Its words and its meter both come from that.
fn shows_majority(window: &mut TestWindow) -> bool {
    window.picture().rows.iter().any(|row| {
        let counts = [row.votes, row.copies.map(|(_, count)| count), row.confirmations];
        let mut voters = counts.into_iter().flatten().flat_map(|it| [it.voters, it.new_voters]);
        voters.any(|voters| voters.is_some_and(|it| it.needed.is_some()))
    })
}

#[test]
fn the_size_of_a_majority_is_not_shown_until_the_answer() {
    at_text("lecture", 14).sees("x=3 at s3  waits").misses("needs 3");
    for number in 4..=9 {
        let mut window = at_text("lessons/first-election", number);
        assert!(!shows_majority(window.sees_remark(5, " vote")), "{}", window.shown());
    }
    assert!(shows_majority(at_text("lessons/more-than-half-of-all", 10).sees("needs 3")));
}

#[test]
fn the_reply_to_a_skipped_choice_names_that_choice() {
    let play = "ask \"Who?\" | \"The first\" \"It is down.\" | *\"s2\"\nanswer \"s2.\"";
    TestWindow::playing(play).keys("PgDn PgDn").sees("Not A, \"The first\". It is down.");
}

#[test]
fn no_letter_is_right_three_times_in_a_row_in_a_lecture() {
    for name in lecture_names() {
        let simulation = TestWindow::shipped(name).app.simulation;
        let length = simulation.play().expect("it is open").0.play.statements.len();
        let questions = (0..length).filter_map(|index| simulation.quiz().question(index));
        let right: Vec<_> = questions.map(|question| question.right).collect();
        assert!(right.windows(3).all(|three| three != [three[0]; 3]), "{right:?}");
    }
}

#[test]
fn a_different_split_vote_is_told_from_the_one_that_was_asked_for() {
    let mut window = at_text("challenges/split-vote", 2);
    window.keys("1 t 3 t 5 t 2 < 3 s").sees("split vote in term 1");
    let text = without_marks(&window.reading_column());
    assert!(text.contains("but the task needs it to vote for itself"), "{text}");
    at_text("challenges/split-vote", 2).keys("1 t 2 t 3 t 5 < 2 s s").sees("✓ Done");
}

/// Whether an entry has the mark of a conflict, or the legend explains it.
fn marks_conflict(window: &mut TestWindow) -> bool {
    window.rows().entries.iter().any(|entry| entry.mark == Some(Mark::Conflict))
        || window.shown().contains("! conflict")
}

/// At a question, the rows have the servers' state, but nothing that an observer concludes from it.
fn assert_no_conclusions(window: &mut TestWindow) {
    let shown = window.shown();
    let picture = window.picture();
    for row in &picture.rows {
        let conclusions = [
            row.status.condition == Some(Condition::Stale),
            row.status.cut_off.is_some(),
            row.timer.is_some_and(|timer| timer.state == TimerState::First),
            row.open_vote.is_some_and(|vote| vote.fate.is_some()),
            row.copies.is_some() || row.confirmations.is_some(),
            !row.refused.is_empty(),
        ];
        assert_eq!(conclusions, [false; 6], "{}:\n{shown}", row.name);
    }
    let is_verdict = |it: &Notice| matches!(it, Notice::NoQuorum | Notice::Violation(_));
    assert!(!picture.notices.iter().any(is_verdict), "{shown}");
}

#[test]
fn no_shipped_question_is_answered_by_a_mark_or_a_count() {
    let mut question_count = 0;
    for play in all_shipped() {
        let statements = play.play().expect("it is a play").statements;
        let texts: Vec<_> = statements
            .iter()
            .enumerate()
            .filter(|(_, statement)| statement.what.words().is_some())
            .collect();
        let is_question = |at: usize| matches!(statements[at].what, Instruction::Ask(_));
        if !texts.iter().any(|(index, _)| is_question(*index)) {
            continue;
        }
        for (width, height) in [(80, 24), (120, 30), (200, 50)] {
            let mut window = TestWindow::shipped(play.name).sized(width, height);
            presenter::present_lecture(&mut window.app);
            let mut is_open = false;
            for _ in 0..PAGES_MAX {
                if let Some(Page::Text(index) | Page::Question(index)) =
                    window.keys("PgDn").app.simulation.page()
                {
                    let is_answer = matches!(statements[index].what, Instruction::Answer(_));
                    is_open = is_question(index) || (is_open && !is_answer);
                    question_count += usize::from(is_question(index));
                    let next = texts.iter().find(|(next, _)| *next > index);
                    if is_open || next.is_some_and(|(next, _)| is_question(*next)) {
                        // This lesson explains the mark first, and then asks about the steps of the repair.
                        let keeps_marks = play.name == "lessons/log-conflict-repair";
                        assert_eq!(marks_conflict(&mut window), keeps_marks, "{}", window.shown());
                    }
                    if is_open {
                        window.misses("▯").misses("needs 3").misses("needs 2");
                        assert!(!shows_majority(&mut window), "{}", window.shown());
                    }
                    if is_question(index) {
                        assert_no_conclusions(&mut window);
                    }
                }
                if window.app.simulation.narrator().next_statement().is_none() {
                    break;
                }
            }
        }
    }
    assert!(question_count >= 3 * 50, "{question_count}");
}

#[test]
fn a_teachers_question_hides_conflicts_unless_the_text_refers_to_the_mark() {
    let play = |before: &str| {
        format!(
            r#"cluster 4; elect s4; settle; isolate s4; submit s4 set Town Ulm
            elect s2; settle; submit s2 set Town "New York"; settle
            note "The logs differ."
            note "{before}"
            crash s2
            ask "Can s4 win?" | "Yes" | *"No"
            heal
            note "All links work again."
            answer "No."
            "#
        )
    };
    for (before, is_named) in [("Look closely!", false), ("s4 has a conflict (!).", true)] {
        for view_key in ["", "V"] {
            let mut window = TestWindow::playing(&play(before)).sized(120, 30);
            window.keys(view_key);
            let marked = [(); 5].map(|()| marks_conflict(window.keys("PgDn")));
            assert_eq!(marked, [true, is_named, false, false, true], "{before} {view_key}");
        }
    }
}

#[test]
fn no_branch_singles_out_a_server_while_the_class_is_asked_who_can_win() {
    let mut window = TestWindow::shipped("lessons/who-may-win");
    window.press_until("PgDn", |window| window.is_at_question()).sees("can win the next election?");
    let lines = window.rows().lines;
    let branches = lines.iter().filter(|line| matches!(line.part, Part::Branch(_)));
    let looks: Vec<_> = branches.map(|line| (line.symbol, line.ink)).collect();
    assert_eq!(looks, [looks[0]; 3]);
}

#[test]
fn a_split_vote_is_not_announced_on_the_page_before_the_question() {
    let mut window = at_text("lessons/nobody-wins", 4).sized(200, 60);
    window.sees("heard s1 first").misses("split").misses("cannot get enough votes");
    // Closing a page brings the Now pane back.
    window.keys("Esc").sees("cannot get enough votes").misses("vote is split");
}

/// How many messages on the wires have this word in their label.
fn message_labels(window: &mut TestWindow, word: &str) -> usize {
    let labels = window.rows().labels.into_iter();
    labels.filter(|it| matches!(it.part, Part::Message(_)) && it.text.contains(word)).count()
}

#[test]
fn the_lecture_draws_heartbeats_where_it_speaks_of_them() {
    let mut window = at_text("lecture", 13).sized(120, 30);
    window.sees("s3 sends heartbeats");
    assert_eq!(message_labels(&mut window, "heartbeat"), 4, "{}", window.shown());
}

#[test]
fn replies_in_flight_do_not_answer_a_question() {
    let mut window = at_text("lessons/nobody-wins", 5).sized(120, 30);
    // Each branch labels one of its messages. The colour of a refusal would tell as much as its word.
    let counts = |window: &mut TestWindow| {
        let has_alert = window.rows().labels.iter().any(|label| label.ink == Ink::Alert);
        (["reply", "no"].map(|word| message_labels(window, word)), has_alert)
    };
    assert_eq!(counts(&mut window), ([5, 0], false));
    assert_eq!(counts(window.keys("PgDn")), ([0, 5], true));
    assert_eq!(counts(window.keys("PgDn").sees("another split vote?")), ([5, 0], false));
    for (note, question, is_shown) in [
        ("Look.", "Who wins?", false),
        ("Look.", "Does s3 grant s1 its vote, or refuse it?", false),
        ("s3 refuses.", "Why?", true),
    ] {
        let play = format!(
            "cluster 3; elect s1 s3; tick; note \"{note}\"\nask \"{question}\" | *\"A\" | \"B\"\nanswer \"A\""
        );
        let mut window = TestWindow::playing(&play).sized(160, 45);
        window.keys("PgDn");
        for keys in ["PgDn", "v", "Tab", "Tab", "Tab"] {
            // This covers the wires, the ring and the list of messages.
            let shown = window.keys(keys).shown();
            let has_word = |word| shown.split(|it: char| !it.is_alphabetic()).any(|it| it == word);
            assert_eq!(["yes", "no"].map(has_word), [is_shown; 2], "{shown}");
        }
    }
}

#[test]
fn a_heartbeat_is_not_said_to_refill_a_timer_that_it_may_shorten() {
    at_text("lessons/first-election", 14).sees("restarts").sees("random").misses("refills");
    at_text("lecture", 13).sees("restarts").misses("refills");
}

/// Starts after which the next steps have a verdict or a mark to give away.
const STARTS: [&str; 6] = [
    "elect s1 s3",
    "elect s1 s2 s3 s4",
    "elect s1; settle; tick 2",
    "elect s4; settle; isolate s4; submit s4 set a 1; submit s4 set b 2; elect s2; settle; submit s2 set c 3; settle; \
     heal; elect s3",
    "elect s1; settle; crash s2; submit s1 set a 1; settle; snapshot s1; wipe s3; restart all; tick 2",
    "elect s1; settle; remove s4; tick; elect s2",
];

/// Every word that changes a pane if a note has it.
const KEYWORDS: [&str; 6] =
    ["refuse", "reject", "split vote", "(!)", "heartbeat", "term, append, check or repair"];

/// The top line and the panes beside a question with these words, and beside the note after it.
fn panes_around(start: &str, note: &str, words: &str) -> Vec<Vec<Cell>> {
    let play = format!(
        r#"cluster 4; {start}; {note}
        ask "{words}?" | *"{words}" | "Not {words}" "{words}."
        note "Wait."
        answer "So it is.""#
    );
    let mut window = TestWindow::playing(&play).sized(160, 45).without_colors();
    window.press_until("PgDn", |window| window.is_at_question());
    let mut panes = Vec::new();
    for keys in ["", "PgDn"] {
        let layout = window.keys(keys).layout();
        let frame = window.frame();
        let others = [Pane::Logs, Pane::Store, Pane::Variables].map(|pane| layout.inner(pane));
        for area in others.into_iter().chain([layout.header]) {
            panes.push(area.positions().map(|position| frame[position].clone()).collect());
        }
    }
    panes
}

#[test]
fn the_words_of_a_question_reveal_no_more_than_neutral_ones() {
    let text = |cells: &[Cell]| cells.iter().map(Cell::symbol).collect::<String>();
    for seed in 0..short_or_long(18, 120) {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let start = STARTS[usize::try_from(seed).expect("a small seed") % STARTS.len()];
        let start =
            format!("set pipeline off; {start}{}", "; step".repeat(rng.random_range(0..24)));
        let note = ["", "note \"Look.\"", "note \"Look.\"; step"][rng.random_range(0..3)];
        let neutral = panes_around(&start, note, "What now");
        let keyword = KEYWORDS[rng.random_range(0..KEYWORDS.len())];
        for words in [&KEYWORDS.join(" "), keyword] {
            for (shown, expected) in panes_around(&start, note, words).iter().zip(&neutral) {
                assert_eq!(text(shown), text(expected), "`{words}` after {start}; {note}");
                assert!(shown == expected, "other styles for `{words}` after {start}; {note}");
            }
        }
        // A question may point at servers in the logs. That must not bring up a message, or the result of its check.
        let pointing = panes_around(&start, note, "[s1, s2, s3 and s4]");
        for (shown, expected) in pointing.iter().zip(&neutral) {
            let marks = |cells| text(cells).replace(|it| !"!«✓✗×►◄".contains(it), "");
            assert_eq!(marks(shown), marks(expected), "a pointer after {start}; {note}");
        }
    }
}

#[test]
fn no_alarm_stands_above_a_question() {
    for name in ["lecture-2", "lessons/what-is-on-the-disk"] {
        let mut window = TestWindow::shipped(name).sized(120, 30);
        let mut alarm_count = 0;
        window.press_until("PgDn", |window| {
            let has_alarm = window.shown().contains("VIOLATED");
            assert!(!(has_alarm && window.is_at_question()), "{}", window.shown());
            alarm_count += usize::from(has_alarm);
            window.is_at_end_of_play()
        });
        assert!(alarm_count > 0, "{name}");
    }
    for (note, is_shown) in [("Look.", false), ("An invariant is violated.", true)] {
        let play = format!(
            "cluster 3; elect s1; settle; break one-change-at-a-time; add s4; add s5
            expect violation quorums-overlap
            note \"{note}\"
            ask \"Is it safe?\" | \"Yes\" | *\"No\"
            answer \"No.\""
        );
        let mut window = TestWindow::playing(&play).sized(120, 30);
        let shown = [(); 3].map(|()| window.keys("PgDn").shown().contains("VIOLATED"));
        assert_eq!(shown, [is_shown, false, true], "{note}");
    }
}

#[test]
fn the_list_of_messages_hides_a_yes_at_a_question_as_it_hides_a_no() {
    let play = "cluster 3\nelect s1\nsettle\nsubmit x=1\ndeliver s1->s2\nnote \"Look.\"\n\
        ask \"What now?\" | *\"this\" | \"that\"\nanswer \"Fine.\"";
    let mut window = TestWindow::playing(play).sized(200, 50);
    window.press_until("PgDn", |window| window.is_at_question());
    window.keys("Tab Tab").sees("append reply").misses("append reply: yes");
}
