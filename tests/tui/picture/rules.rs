//! An example for each choice of the placement that a property cannot judge.

use super::sketch::Sketch;
use super::{SPLIT, WRITTEN, after};
use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId, Term};
use granary::tui::toolkit::picture::fit;
use granary::tui::toolkit::picture::placed::{Highlight, Ink, Part, Placed};
use granary::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;

fn sketch(window: &mut TestWindow, size: (u16, u16)) -> Sketch<'_> {
    window.layout();
    Sketch::of(&window.app.view(), size, &Theme::default())
}

fn text_of(placed: &Placed, is_wanted: impl Fn(Part) -> bool) -> String {
    let labels = placed.labels.iter().filter(|label| is_wanted(label.part));
    labels.map(|label| label.text.as_str()).collect()
}

fn remarks(sketch: &Sketch<'_>, server: u64) -> String {
    text_of(&sketch.rows, |part| part == Part::Remark(NodeId(server)))
}

fn commands(sketch: &Sketch<'_>, server: u64) -> Vec<String> {
    let entries = sketch.rows.entries.iter().filter(|entry| entry.server == NodeId(server));
    entries.map(|entry| entry.text.clone()).collect()
}

/// The labels of the messages on a server's line.
fn messages(sketch: &Sketch<'_>, server: u64) -> String {
    let mut labels = sketch.rows.labels.iter();
    let name = labels.find(|label| label.part == Part::Name(NodeId(server))).expect("it has a row");
    let labels = sketch.rows.labels.iter().filter(|label| label.area.y == name.area.y);
    labels.filter(|it| matches!(it.part, Part::Message(_))).map(|it| it.text.as_str()).collect()
}

/// Rows that are one line apart, with one spare line.
fn tight_rows(window: &mut TestWindow, width: u16) -> Placed {
    window.layout();
    let view = window.app.view();
    let picture = view.window_picture();
    view.place_rows(&picture, Rect::new(0, 0, width, fit::rows_height(picture.rows.len(), 1) + 1))
}

/// The remarks on one line, from left to right, each with its server.
fn remarks_on_line(rows: &Placed, y: u16) -> Vec<(u64, String)> {
    let labels: Vec<_> = rows.labels.iter().filter(|label| label.area.y == y).collect();
    let remarks = labels.chunk_by(|left, right| left.part == right.part).filter_map(|labels| {
        let Part::Remark(NodeId(server)) = labels[0].part else { return None };
        let text: String = labels.iter().map(|label| label.text.as_str()).collect();
        Some((server, text.trim().to_owned()))
    });
    remarks.collect()
}

#[test]
fn tight_rows_share_their_last_line_and_remarks_on_entries_come_first() {
    let written = "elect s1; settle; submit fruit=plum; submit city=Lisbon; settle";
    let mut window = after(3, &[written, "crash s3; sync s2 off; submit owner=alice; tick"]);
    let rows = tight_rows(&mut window, 80);
    let expected = [(2, "s2 has not synced #4"), (1, "s1 knows of 1 copy of #4, needs 2")];
    assert_eq!(
        remarks_on_line(&rows, rows.area.bottom() - 1),
        expected.map(|(server, text)| (server, text.to_owned()))
    );
}

#[test]
fn tight_rows_keep_a_remark_behind_its_log_if_it_fits_there() {
    let rows = tight_rows(&mut after(3, &["elect s1; settle; submit x=1"]), 120);
    assert_eq!(remarks_on_line(&rows, rows.area.bottom() - 1), []);
    let own = remarks_on_line(&rows, 1);
    assert!(matches!(&own[..], [(1, text)] if text.starts_with("knows of 1 copy")), "{own:?}");
}

#[test]
fn tight_rows_put_their_remarks_on_the_line_of_a_split() {
    let rows = tight_rows(&mut after(5, &[WRITTEN, SPLIT]), 80);
    let split = rows.lines.iter().find(|line| line.part == Part::Split).expect("it is drawn");
    let shared = remarks_on_line(&rows, split.area.y);
    let is_about_s2 = |text: &str| text.starts_with("s2 does not know of term 2");
    assert!(matches!(&shared[..], [(2, text)] if is_about_s2(text)), "{shared:?}");
}

#[test]
fn three_commands_fit_into_80_columns_after_the_term_of_a_no_op() {
    let mut window = after(5, &[WRITTEN, "submit owner=alice; tick 9"]);
    assert_eq!(
        commands(&sketch(&mut window, (80, 24)), 1),
        ["", "fruit=plum", "city=Lisbon", "owner=alice"]
    );
}

#[test]
fn a_conflict_keeps_its_command_beside_the_newest_however_far_apart_they_are() {
    let mut window =
        after(5, &[WRITTEN, SPLIT, "load 1; tick 500; load off; submit last=word; tick 5"]);
    let sketch = sketch(&mut window, (100, 30));
    assert!(sketch.picture.last_index() > Index(400));
    assert!(commands(&sketch, 1).contains(&"fruit=fig".to_owned()));
    assert_eq!(commands(&sketch, 3).last().map(String::as_str), Some("last=word"));
}

#[test]
fn in_a_long_log_the_newest_commands_matter_more_than_old_terms() {
    let terms: Vec<_> = (1..=40).map(|term| format!("{term}x10")).collect();
    let play = format!(
        "cluster 3; preset all term=40 log=[{}]\nelect s1; settle; submit a=1; submit b=2; submit c=3; settle",
        terms.join(" ")
    );
    let mut window = TestWindow::playing(&play);
    window.press_until(".", |it| it.is_at_end_of_play());
    let commands = commands(&sketch(&mut window, (80, 24)), 2);
    assert!(commands.ends_with(&["a=1", "b=2", "c=3"].map(String::from)), "{commands:?}");
}

#[test]
fn a_log_that_ends_before_the_first_column_says_where() {
    let mut window = after(5, &[WRITTEN, "crash s1; load 1; tick 500"]);
    assert_eq!(remarks(&sketch(&mut window, (80, 24)), 1), "has entries up to #3");
}

#[test]
fn a_stale_leader_is_described_as_an_observer_sees_it() {
    let mut window = after(5, &[WRITTEN, SPLIT]);
    let remark = remarks(&sketch(&mut window, (80, 24)), 2);
    assert!(
        remark.contains("s2 does not know of term 2; knows of 2 copies of #4, needs 3"),
        "{remark}"
    );
}

#[test]
fn a_leader_counts_the_copies_of_an_entry_of_its_own_term() {
    let mut window = after(3, &["elect s1; settle; crash s1; restart s1; elect s1; tick 2"]);
    let remark = remarks(&sketch(&mut window, (120, 30)), 1);
    assert!(remark.contains("copy of #2, needs 2"), "{remark}");
}

#[test]
fn no_number_of_copies_is_said_to_commit_an_entry_from_an_earlier_term() {
    let mut window = TestWindow::playing("cluster 3; set noop off; preset all term=2 log=[1 2]");
    window.line("elect s1; tick 2");
    let remark = remarks(&sketch(&mut window, (120, 30)), 1);
    assert!(remark.contains(" of #2 from term 2") && !remark.contains("needs"), "{remark}");
}

#[test]
fn a_voter_says_whom_it_voted_for_while_a_rival_campaigns() {
    let run = "crash s1; elect s5; settle; crash s5; restart s1; elect s1";
    after(5, &[run]).sees_remark(3, "voted for s5");
}

#[test]
fn a_duplicate_has_an_arrowhead_of_its_own() {
    let mut window = after(3, &["elect s1; settle; submit tea=mint; dup s1->s2 append"]);
    let parts = window.rows().labels.into_iter().filter(|it| matches!(it.part, Part::Message(_)));
    assert_eq!(parts.count(), 3, "{}", window.shown());
}

#[test]
fn a_cut_names_its_other_end_if_there_are_several_speakers() {
    let mut window = after(5, &["elect s1; elect s3; cut s2->s1"]).sized(120, 30);
    assert!(window.text_of(Part::Fault(NodeId(2))).ends_with(" s1"), "{}", window.shown());
}

#[test]
fn the_index_that_a_short_log_needs_next_has_a_column() {
    let run = "elect s1; settle; isolate s3; submit a=1; submit b=2; settle; tick 6; snapshot s1; snapshot s2";
    assert!(after(3, &[run]).rows().columns.iter().any(|it| it.indexes.contains(&Index(2))));
}

#[test]
fn a_message_names_its_other_end_unless_that_is_the_only_speaker() {
    let one = messages(&sketch(&mut after(3, &["elect s1"]), (120, 30)), 2);
    assert!(one.contains("vote?") && !one.contains("s1"), "{one}");
    let two = messages(&sketch(&mut after(3, &["elect s1; elect s3"]), (120, 30)), 2);
    assert!(two.contains("vote? from s1"), "{two}");
    let none = messages(&sketch(&mut after(3, &["elect s1; crash s1"]), (120, 30)), 2);
    assert!(none.contains("vote? from s1"), "{none}");
}

#[test]
fn a_vote_gets_no_remark_while_its_branch_shows_it_unless_the_logs_are_empty() {
    let voted = |lines: &[&str]| remarks(&sketch(&mut after(5, lines), (80, 24)), 3);
    assert_eq!(voted(&["elect s1; tick"]), "voted for s1; the vote is on its way");
    assert_eq!(voted(&[WRITTEN, "elect s1; tick"]), "");
}

#[test]
fn a_branch_has_a_term_s_colour_only_once_its_server_is_in_that_term() {
    let ink_of_s1 = |line| {
        let mut window = after(5, &[WRITTEN, "crash s2; restart s2; elect s2", line]);
        let rows = sketch(&mut window, (80, 24)).rows;
        rows.lines.iter().find(|it| it.part == Part::Branch(NodeId(1))).map(|it| it.ink)
    };
    assert_eq!(ink_of_s1(""), Some(Ink::Rule));
    assert_eq!(ink_of_s1("tick"), Some(Ink::Wire(Term(2))));
}

#[test]
fn a_failed_check_marks_both_entries_and_gives_the_terms() {
    let mut window = after(5, &[WRITTEN, SPLIT, "elect s5; tick 4; heal; tick 3"]);
    let sketch = sketch(window.keys("n n"), (80, 24));
    let highlighted = sketch
        .rows
        .entries
        .iter()
        .filter_map(|entry| Some((entry.server.0, entry.indexes.start().0, entry.highlight?)));
    assert_eq!(
        highlighted.collect::<Vec<_>>(),
        [(1, 4, Highlight::Rejected), (5, 4, Highlight::Subject)]
    );
    assert!(remarks(&sketch, 1).contains("has term 1 at #4, not 2"));
    assert!(remarks(&sketch, 5).contains("s5's nextIndex for s1 is 5"));
}

#[test]
fn a_deletion_strikes_out_only_the_command_and_gives_its_cause_on_the_row_or_in_now() {
    let mut window = after(5, &[WRITTEN, SPLIT, "heal; tick 9"]);
    for (width, ending) in [(80, "(#4)"), (120, "(#4): term 1, not 2")] {
        let sketch = sketch(&mut window, (width, 30));
        let remark = remarks(&sketch, 1);
        assert!(remark.contains(&format!("deleted fruit=fig {ending}")), "{remark}");
        let labels = sketch.rows.labels.iter().filter(|it| it.part == Part::Remark(NodeId(1)));
        let marked = labels.filter(|label| !matches!(label.ink, Ink::Text | Ink::Label));
        let marked: Vec<_> = marked.map(|label| (&*label.text, label.ink)).collect();
        assert_eq!(marked, [("fruit=fig (#4)", Ink::Struck)]);
    }
    window.sees("their #4 was from term 1, not 2");
}

#[test]
fn the_narrowest_client_line_has_an_answer_and_wider_ones_also_count_the_rest() {
    let mut window = after(5, &[WRITTEN, SPLIT]);
    let mut line = |size| text_of(&sketch(&mut window, size).client, |_| true);
    assert_eq!(line((40, 12)), "clientfruit=pear at s4ok");
    assert_eq!(line((50, 12)), "clientfruit=pear at s4ok+1 waiting");
    assert_eq!(line((80, 24)), "clientfruit=fig at s2stuck: s2 is stalefruit=pear at s4ok");
}

#[test]
fn a_violation_keeps_its_place_in_the_narrowest_top_line() {
    let mut window = TestWindow::shipped("rules/candidate-up-to-date");
    window.press_until(".", |it| it.is_at_end_of_play()).line("partition s1 | s2 s3");
    let sketch = sketch(&mut window, (40, 12));
    let notices = text_of(&sketch.status, |part| part == Part::Notice);
    assert!(notices.contains("VIOLATED") && notices.contains('+'), "{notices}");
}

#[test]
fn a_risk_is_amber_and_gives_way_to_the_worst_violation() {
    let notice = |window: &mut TestWindow| {
        let labels = sketch(window, (120, 30)).status.labels;
        labels
            .into_iter()
            .find(|it| it.text.contains("VIOLATED"))
            .map(|it| (it.text.trim().to_owned(), it.ink))
    };
    let mut window = after(3, &["break majority; isolate s1; elect s1"]);
    assert_eq!(
        notice(&mut window),
        Some(("VIOLATED elected-by-quorum: a risk".to_owned(), Ink::Risk))
    );
    window.sees("only a risk").keys("Esc").line("elect s2");
    assert_eq!(notice(&mut window), Some(("VIOLATED election-safety".to_owned(), Ink::Alarm)));
}

#[test]
fn a_link_between_followers_has_its_fault_on_the_ring_and_in_the_top_line() {
    let mut window = after(5, &[WRITTEN, "cut s1 s4"]);
    let sketch = sketch(&mut window, (120, 40));
    let is_fault = |part| matches!(part, Part::Fault(_));
    assert_eq!(text_of(&sketch.rows, is_fault), "");
    assert!(text_of(sketch.ring.as_ref().expect("it fits"), is_fault).contains("cut"));
    assert!(text_of(&sketch.status, |part| part == Part::Notice).contains("cut s1-s4"));
}

#[test]
fn the_messages_beside_a_chosen_one_are_grey() {
    let rows = after(3, &["elect s1"]).keys("Tab").rows();
    let messages = rows.labels.iter().filter(|it| matches!(it.part, Part::Message(_)));
    assert_eq!(messages.map(|it| it.ink).collect::<Vec<_>>(), [Ink::Subject, Ink::Label]);
}

#[test]
fn a_deleted_command_is_named_below_its_column() {
    let run = "elect s1; settle; submit room=library; submit host=Marta; submit day=Friday; settle; split 12|345; \
               submit s1 snack=crisps; settle; elect s3; settle; submit s3 snack=grapes; settle; heal; heartbeat s3; settle";
    let rows = after(5, &[run]).sized(100, 30).rows();
    let column =
        rows.columns.iter().find(|it| it.indexes.contains(&Index(5))).expect("it is shown");
    let names: Vec<_> = rows.labels.iter().filter(|it| it.ink == Ink::Struck).collect();
    assert_eq!(names.len(), 2);
    assert!(
        names.iter().all(|it| it.text.contains("snack=crisps") && it.area.x > column.x),
        "{names:?}"
    );
}

#[test]
fn a_server_that_is_cut_off_alone_says_so_on_its_branch() {
    let mut window = after(7, &["elect s1; settle; isolate s4"]);
    assert!(window.text_of(Part::Fault(NodeId(4))).ends_with("no link"), "{}", window.shown());
}
