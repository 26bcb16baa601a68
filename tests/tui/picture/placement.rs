//! What must hold for the placed parts of any picture, at any size.

use super::sketch::Sketch;
use super::{SIZES, SPLIT, WRITTEN, after, for_each_moment};
use crate::support::look::ARROWHEADS;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::chaos;
use granary::ids::{Index, NodeId};
use granary::node::Role;
use granary::tui::toolkit::pen::columns;
use granary::tui::toolkit::picture::fit::{self, Drawing};
use granary::tui::toolkit::picture::placed::{Form, Label, Mark, Part, Placed, PlacedEntry};
use granary::tui::toolkit::picture::{Picture, Row, Transit, paint};
use granary::tui::toolkit::theme::Theme;
use granary::tui::view_model::picture::Scope;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

type Verdict = Result<(), String>;

fn require(holds: bool, fault: impl FnOnce() -> String) -> Verdict {
    if holds { Ok(()) } else { Err(fault()) }
}

fn label(placed: &Placed, part: Part) -> Option<&Label> {
    placed.labels.iter().find(|label| label.part == part)
}

fn line_of(placed: &Placed, server: NodeId) -> u16 {
    label(placed, Part::Name(server)).expect("every server is named").area.y
}

fn nothing_overlaps_or_leaves_its_area(placed: &Placed) -> Verdict {
    let entries = placed.entries.iter().map(|entry| entry.area);
    let areas: Vec<_> = placed.labels.iter().map(|label| label.area).chain(entries).collect();
    for (position, area) in areas.iter().enumerate() {
        require(area.intersection(placed.area) == *area, || format!("{area} is outside"))?;
        let other = areas[..position].iter().find(|other| other.intersects(*area));
        require(other.is_none(), || format!("{area} overlaps {other:?}"))?;
    }
    Ok(())
}

/// A text that is cut could say something else: `needs 1` of `needs 12`.
fn no_text_is_cut(rows: &Placed) -> Verdict {
    for label in rows.labels.iter().filter(|label| !matches!(label.part, Part::Name(_))) {
        require(columns(&label.text) == label.area.width, || format!("{label:?} is cut"))?;
    }
    for entry in &rows.entries {
        let term = entry.term.map_or(1, |term| columns(&term.to_string()));
        let text = if entry.text.is_empty() { 0 } else { 1 + columns(&entry.text) };
        let needed = 2 + u16::from(entry.is_tall) + term + text;
        require(needed <= entry.area.width, || format!("{entry:?} is cut"))?;
    }
    Ok(())
}

fn the_plate_is_complete(row: &Row<'_>, rows: &Placed) -> Verdict {
    let text = |part| label(rows, part).map(|label| label.text.as_str());
    let role = match row.status.role {
        None => "down",
        Some(Role::Leader) => "LEADER",
        Some(Role::Candidate) => "CANDIDATE",
        Some(_) => "follower",
    };
    let term = row.term.map(|term| term.to_string());
    let shown = (text(Part::Role(row.server)), text(Part::Term(row.server)));
    require(shown == (Some(role), term.as_deref()), || format!("its plate has {shown:?}"))?;
    if let Some(ticks) = text(Part::Timer(row.server)).and_then(|it| it.parse::<u64>().ok()) {
        let is_true = [row.timer, row.lease].iter().flatten().any(|it| it.ticks_left == ticks);
        require(is_true, || format!("its timer shows {ticks}"))?;
    }
    let has_timer = text(Part::Timer(row.server)).is_some();
    let is_doubted = row.status.cut_off.is_some();
    require(has_timer || !(row.timer.is_some() || is_doubted), || "its timer is missing".into())
}

fn the_entry_is_true(entry: &PlacedEntry, row: &Row<'_>) -> Verdict {
    let log = &row.log;
    let (first, last) = entry.indexes.clone().into_inner();
    let is_in_bar = matches!(entry.form, Form::BarStart | Form::Bar);
    let fault = || format!("{entry:?} is not its log");
    if let Some(snapshot) = log.snapshot.filter(|snapshot| last <= snapshot.index) {
        return require(entry.term == Some(snapshot.term) && entry.text.starts_with("snap"), fault);
    }
    for index in (first.0..=last.0).map(Index) {
        let tile = log.tile(index).ok_or_else(fault)?;
        require(entry.term == Some(tile.term), fault)?;
        require(is_in_bar == (Some(index) <= log.commit_index), fault)?;
        require((entry.mark == Some(Mark::Conflict)) == tile.marks.is_conflict, fault)?;
        require(entry.is_pointed_at == tile.marks.is_pointed_at, fault)?;
    }
    let ends_bar = log.commit_index == Some(last) && entry.mark != Some(Mark::Conflict);
    require((entry.mark == Some(Mark::Committed)) == ends_bar, fault)
}

fn the_log_is_true_and_complete(row: &Row<'_>, rows: &Placed) -> Verdict {
    let y = line_of(rows, row.server);
    let entries: Vec<_> = rows.entries.iter().filter(|it| it.server == row.server).collect();
    for entry in &entries {
        the_entry_is_true(entry, row)?;
        let column = rows.column_of(*entry.indexes.start()).ok_or("an entry has no column")?;
        require((entry.area.x, entry.area.y) == (column.x, y), || format!("{entry:?} is astray"))?;
    }
    for column in &rows.columns {
        let index = *column.indexes.end();
        let is_shown = entries.iter().any(|entry| entry.indexes.contains(&index));
        require(is_shown == (index <= row.log.last_index), || format!("#{index} is wrong"))?;
    }
    let shown = entries.iter().map(|it| it.indexes.end().0 + 1 - it.indexes.start().0).sum::<u64>();
    let is_whole = shown == row.log.last_index.0;
    let has_gap = label(rows, Part::Gap(row.server)).is_some();
    require(is_whole != has_gap, || format!("it shows {shown} entries, with a gap: {has_gap}"))
}

/// The chosen entry, or else the first conflict, always has a column.
fn the_columns_have_what_matters(picture: &Picture<'_>, rows: &Placed) -> Verdict {
    let is_ascending = rows.columns.is_sorted_by(|left, right| {
        left.x + left.width <= right.x && left.indexes.end() < right.indexes.start()
    });
    require(is_ascending, || format!("{:?} are not in order", rows.columns))?;
    let is_listed = |index: &Index| picture.rows.iter().any(|row| row.log.tile(*index).is_some());
    let chosen = picture.selection.and_then(|selection| selection.index);
    let conflict = picture.rows.iter().filter_map(|row| row.log.first_conflict).min();
    match chosen.or(conflict).filter(is_listed) {
        Some(index) => require(rows.column_of(index).is_some(), || format!("#{index} is missing")),
        None => require(rows.columns.is_empty() == (picture.last_index() == Index::ZERO), || {
            "the logs have no column".to_owned()
        }),
    }
}

/// Each message is on the row of one of its ends. A link with a message in flight has one on either row.
fn the_messages_are_on_their_wires(picture: &Picture<'_>, rows: &Placed) -> Verdict {
    let lines_of = |ends: [NodeId; 2]| {
        let shown = ends.into_iter().filter(|server| picture.row(*server).is_some());
        shown.map(|server| line_of(rows, server)).collect::<Vec<_>>()
    };
    let chosen = picture.subject;
    let is_narrow = rows.area.width < 60;
    for wire in &picture.network.wires {
        let lines = lines_of([wire.from, wire.to]);
        let is_mail =
            |it: &Label| matches!(it.part, Part::Message(_)) && lines.contains(&it.area.y);
        for message in &wire.messages {
            let is_drawn = match label(rows, Part::Message(message.number)) {
                Some(label) => lines.contains(&label.area.y),
                None if message.transit == Transit::Lost || is_narrow => true,
                None => chosen != Some(message.number) && rows.labels.iter().any(is_mail),
            };
            require(is_drawn, || format!("{message:?} is missing from {lines:?}"))?;
        }
    }
    Ok(())
}

/// No trunk touches two sides, and a server of another side lies between two of a side only if it is alone.
fn the_sides_are_apart(picture: &Picture<'_>, rows: &Placed) -> Verdict {
    let sides = picture.network.sides.iter().filter(|side| side.len() > 1);
    let span = |side: &granary::ids::NodeSet| {
        let lines: BTreeSet<_> = side.iter().map(|server| line_of(rows, server)).collect();
        (lines.first().copied().unwrap_or(0), lines.last().copied().unwrap_or(0))
    };
    let mut spans: Vec<_> = sides.map(span).collect();
    spans.sort_unstable();
    for pair in spans.windows(2) {
        let (above, below) = (pair[0].1, pair[1].0);
        require(above < below, || format!("the sides {spans:?} are mixed"))?;
        let mut trunks = rows.lines.iter().filter(|line| line.part == Part::Trunk);
        let joins = trunks.any(|line| {
            line.area.y <= above && line.area.bottom() >= below && line.area.height > 1
        });
        require(!joins, || "a trunk crosses a split".to_owned())?;
    }
    Ok(())
}

/// A remark that is not on its server's own line names that server, even on a line that several share.
fn the_remarks_name_their_server(row: &Row<'_>, rows: &Placed) -> Verdict {
    let y = line_of(rows, row.server);
    let labels = rows.labels.iter().filter(|label| label.part == Part::Remark(row.server));
    let text: String = labels.filter(|it| it.area.y != y).map(|it| it.text.as_str()).collect();
    // A play may call a server `the leader`.
    let is_clear = text.is_empty() || text.contains(&row.name) || row.tag.is_some();
    require(is_clear, || format!("`{text}` has no subject"))
}

fn all_properties(sketch: &Sketch<'_>) -> Verdict {
    let Sketch { picture, rows, .. } = sketch;
    sketch.parts().try_for_each(nothing_overlaps_or_leaves_its_area)?;
    [rows, &sketch.status].into_iter().try_for_each(no_text_is_cut)?;
    for row in &picture.rows {
        let verdict = the_plate_is_complete(row, rows)
            .and(the_log_is_true_and_complete(row, rows))
            .and(the_remarks_name_their_server(row, rows));
        verdict.map_err(|fault| format!("{}: {fault}", row.server))?;
    }
    the_columns_have_what_matters(picture, rows)?;
    the_messages_are_on_their_wires(picture, rows)?;
    the_sides_are_apart(picture, rows)
}

#[test]
fn every_picture_is_placed_whole_and_true_at_every_size() {
    let theme = Theme::default();
    let mut faults = Vec::new();
    for_each_moment(|name, number, window| {
        let view = window.app.view();
        for size in SIZES.into_iter().skip(number % 3).step_by(3) {
            let sketch = Sketch::of(&view, size, &theme);
            if let Err(fault) = all_properties(&sketch) {
                faults.push(format!("{name}, {size:?}: {fault}\n{}", sketch.text(&theme)));
            }
        }
    });
    assert!(
        faults.is_empty(),
        "{} faults, first:\n{}",
        faults.len(),
        faults[..faults.len().min(4)].join("\n")
    );
}

#[test]
fn nothing_leaves_an_area_that_is_too_small_for_it() {
    let mut window = after(5, &[WRITTEN, "snapshot s3", SPLIT, "heal; tick 2"]);
    window.layout();
    let (view, theme) = (window.app.view(), Theme::default());
    let picture = view.picture(Scope::ROWS);
    for (width, height) in (0..45).flat_map(|width| (0..25).map(move |height| (width, height))) {
        let area = Rect::new(3, 2, width, height);
        let rows = view.place_rows(&picture, area);
        let parts = [
            fit::status_line(&picture, &rows, &theme, area),
            view.place_client_line(&picture, area),
            view.place_ring(&picture, area).unwrap_or_default(),
            rows,
        ];
        for part in parts {
            let mut buffer = Buffer::empty(Rect::new(0, 0, 50, 30));
            paint(&part, &theme, &mut buffer);
            let mut outside = buffer.area.positions().filter(|it| !area.contains(*it));
            assert_eq!(outside.find(|it| buffer[*it].symbol() != " "), None, "{area}: {part:?}");
        }
    }
}

#[test]
fn a_run_moves_no_plate_except_for_a_split_or_a_longer_term() {
    let mut window = chaos(5, 11);
    let mut layouts = Vec::new();
    for _ in 0..400 {
        window.pass_ticks(1);
        let sketch = Sketch::of(&window.app.view(), (80, 24), &Theme::default());
        let Sketch { picture, rows, .. } = &sketch;
        let has_short_terms = picture.rows.iter().all(|row| row.term.is_some_and(|it| it.0 < 10));
        if picture.rows.len() == 5 && picture.network.sides.len() == 1 && has_short_terms {
            let position = |part| label(rows, part).map(|label| label.area.as_position());
            let parts =
                (1..=5).map(NodeId).flat_map(|it| [Part::Name(it), Part::Role(it), Part::Term(it)]);
            layouts.push(parts.map(position).collect::<Vec<_>>());
        }
    }
    assert!(layouts.len() > 100, "only {} ticks were compared", layouts.len());
    layouts.dedup();
    assert_eq!(layouts.len(), 1, "{layouts:?}");
}

#[test]
fn too_many_rows_scroll_just_far_enough_to_show_the_selected_one() {
    let mut window = after(9, &["elect s1; settle"]);
    for selected in 1..=9_u64 {
        window.keys(&selected.to_string()).layout();
        let view = window.app.view();
        let rows = view.place_rows(&view.window_picture(), Rect::new(0, 0, 80, 5));
        let names: Vec<_> = rows.names().map(|(server, area)| (server.0, area.y)).collect();
        let first = selected.max(4) - 3;
        assert_eq!(names, (first..).zip(1..=4).collect::<Vec<_>>());
        assert_eq!(rows.marker.map(|marker| marker.y), Some(line_of(&rows, NodeId(selected))));
    }
}

#[test]
fn the_smallest_window_shows_whichever_server_is_selected() {
    let mut window = after(9, &["elect s1; settle; partition s1 s8 s9"]).sized(40, 12);
    for server in (1..=9).map(NodeId) {
        let rows = window.keys(&server.0.to_string()).rows();
        let names: Vec<_> = rows.names().map(|(server, _)| server).collect();
        assert!(names.len() < 9 && names.contains(&server), "{}", window.shown());
    }
}

#[test]
fn rows_that_are_reserved_keep_the_others_in_place() {
    let lines = |servers, rows_min, height| {
        let mut window = after(servers, &["elect s1; settle"]);
        let drawing = Drawing {
            rows_min,
            picture: &window.picture(),
            theme: &Theme::default(),
            command: &|_, _| String::new(),
            progress: &|_| 0.5,
            focus: None,
        };
        let rows = fit::rows(drawing, Rect::new(0, 0, 80, height));
        [1, 2, 3].map(|server| line_of(&rows, NodeId(server)))
    };
    for height in 4..=24 {
        assert_eq!(lines(3, 5, height), lines(5, 0, height), "{height} lines");
    }
    assert_ne!(lines(3, 0, 12), lines(5, 0, 12));
}

#[test]
fn no_row_moves_when_a_play_adds_a_server() {
    let mut window = TestWindow::playing(
        "cluster 3; elect s1; settle; note \"Three.\"; add s4; settle; add s5; settle; note \"Five.\"",
    );
    let [before, after] = [(); 2].map(|()| window.keys("PgDn").rows().names().collect::<Vec<_>>());
    assert_eq!((before.len(), after.len()), (3, 5));
    assert_eq!(before, after[..3]);
}

#[test]
fn a_request_slides_towards_its_row_and_a_reply_away_from_it() {
    for (line, is_reply) in [("elect s1", false), ("elect s1; tick", true)] {
        let mut window = after(3, &[line]);
        window.layout();
        let picture = window.app.view().picture(Scope::ROWS);
        let x_at = |step: u16| {
            let drawing = Drawing {
                rows_min: 0,
                picture: &picture,
                theme: &Theme::default(),
                command: &|_, _| String::new(),
                progress: &|_| f64::from(step) / 20.0,
                focus: None,
            };
            let rows = fit::rows(drawing, Rect::new(0, 0, 120, 7));
            let mut labels = rows.labels.iter().filter(|it| matches!(it.part, Part::Message(_)));
            let label = labels.next().expect("a message is in flight");
            let [leaves, arrives] = ARROWHEADS;
            assert!(label.text.contains(if is_reply { leaves } else { arrives }), "{}", label.text);
            label.area.x
        };
        let mut places: Vec<_> = (0..=20).map(x_at).collect();
        if is_reply {
            places.reverse();
        }
        places.dedup();
        let is_smooth = places.windows(2).all(|pair| pair[0] + 1 == pair[1]);
        assert!(is_smooth && places.len() > 5, "{line}: {places:?}");
    }
}
