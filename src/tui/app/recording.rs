//! Terminal recordings: frame sequences of a run or a play, and their export as asciicast v2 for asciinema.

use super::frame::frame;
use crate::raft::ids::Tick;
use crate::raft::text::checksum;
use crate::session::StatementOutcome;
use crate::sim::history::Moment;
use crate::tui::state::{App, Medium};
use crate::tui::toolkit::print::write_changes;
use crate::tui::toolkit::svg::{ANSI_COLORS, DefaultColors, Picture};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Modifier;
use serde_json::json;
use std::fmt::Write;

/// The most frames in a recording or an animated picture.
pub(crate) const FRAMES_MAX: usize = 200;
/// Frame durations in tenths of a second: for a run, for a statement of a play, and for a text to read.
const RUN_FRAME_TENTHS: u32 = 3;
const STATEMENT_FRAME_TENTHS: u32 = 6;
const TEXT_FRAME_TENTHS: u32 = 45;

/// Renders the current frame, with a longer duration if it has a text to read. If only the logs are shown, crops the
/// frame to them.
pub fn picture(app: &mut App, size: (u16, u16)) -> Picture {
    let tenths = if app.simulation.pages().is_at_text() {
        TEXT_FRAME_TENTHS
    } else {
        STATEMENT_FRAME_TENTHS
    };
    let medium = app.ui.display.set_medium(Medium::Picture);
    let frame = frame(app, size);
    app.ui.display.set_medium(medium);
    Picture { frame: if app.view().shows_only_logs() { cropped(&frame) } else { frame }, tenths }
}

/// Removes a frame's footer, and the blank rows and columns at its bottom and right.
fn cropped(frame: &Buffer) -> Buffer {
    let body = Rect { height: frame.area.height.saturating_sub(1), ..frame.area };
    let blank = &frame[(body.right().saturating_sub(1), body.bottom())];
    let is_used = |position: &Position| {
        let cell = &frame[*position];
        cell.symbol() != " " || cell.bg != blank.bg || cell.modifier.contains(Modifier::REVERSED)
    };
    let used = body.positions().filter(is_used).map(|Position { x, y }| Rect::new(x, y, 1, 1));
    let mut cropped = Buffer::empty(used.fold(Rect::new(0, 0, 1, 1), Rect::union));
    for position in cropped.area.positions() {
        cropped[position] = frame[position].clone();
    }
    cropped
}

/// Renders the open play from here to its end, one frame per statement. If that is too many, keeps only every second frame,
/// then every fourth, and so on. If a statement fails, the last frame says why.
pub(crate) fn frames_to_end(app: &mut App, size: (u16, u16)) -> Vec<Picture> {
    // Each picture is paired with its frame number, which decides whether it is dropped when there are too many.
    let mut pictures = vec![(0, picture(app, size))];
    let mut next_number = 1;
    let mut stride = 1;
    let mut has_failed = false;
    while !has_failed && app.simulation.queue_next_statement() {
        if let Some(failure @ StatementOutcome::Failed { .. }) = app.simulation.run_until_idle() {
            // The play's later texts would describe what has not happened.
            app.report(failure);
            has_failed = true;
        }
        let next = picture(app, size);
        if pictures.last().is_some_and(|(_, last)| last.frame == next.frame) {
            continue;
        }
        // The newest frame stays until the next one arrives, because it may be the last.
        pictures.pop_if(|(number, last)| !is_kept(*number, last, stride));
        while pictures.len() >= FRAMES_MAX {
            stride *= 2;
            pictures.retain(|(number, picture)| is_kept(*number, picture, stride));
        }
        pictures.push((next_number, next));
        next_number += 1;
    }
    pictures.into_iter().map(|(_, picture)| picture).collect()
}

/// Whether a frame survives thinning. Frames with a text are thinned much later than others.
fn is_kept(number: usize, picture: &Picture, stride: usize) -> bool {
    let is_text = picture.tenths == TEXT_FRAME_TENTHS;
    let own_stride = if is_text { stride.div_ceil(FRAMES_MAX) } else { stride };
    number.is_multiple_of(own_stride)
}

/// Encodes a recording: a header with the terminal's size and colours, then one line per frame with only the changes.
pub(crate) fn cast(pictures: &[Picture], default_colors: DefaultColors) -> String {
    let area = pictures.first().map(|first| first.frame.area).unwrap_or_default();
    let (width, height) = (area.width, area.height);
    let palette = ANSI_COLORS.map(|colour| format!("#{colour:06x}")).join(":");
    let theme =
        json!({ "fg": default_colors.ink, "bg": default_colors.ground, "palette": palette });
    let header = json!({ "version": 2, "width": width, "height": height, "theme": theme, "checksum": checksum::BLANK });
    let mut text = format!("{header}\n");
    let mut elapsed_tenths = 0;
    // Start with a hidden cursor and a blank screen.
    let mut output = "\x1b[?25l\x1b[2J".to_owned();
    let mut previous = &Buffer::empty(area);
    for picture in pictures {
        write_changes(previous, &picture.frame, &mut output);
        write_event(elapsed_tenths, &output, &mut text);
        output.clear();
        previous = &picture.frame;
        elapsed_tenths += picture.tenths;
    }
    // A final event gives the last frame its duration, and moves the cursor to the last row for the shell's prompt.
    write_event(elapsed_tenths, &format!("\x1b[0m\x1b[{height};1H\x1b[?25h"), &mut text);
    checksum::fill_in(&text, checksum::RECORDING)
}

/// Appends an asciicast event: the terminal receives `output` at this time, in tenths of a second.
fn write_event(tenths: u32, output: &str, cast: &mut String) {
    let output = serde_json::Value::from(output);
    let _ = writeln!(cast, "[{}.{},\"o\",{output}]", tenths / 10, tenths % 10);
}

enum CapturePoint {
    Moment(Moment),
    /// A tick within an action that takes several.
    Tick(Tick),
}

/// Renders the run from its start to now, one frame per tick and action, or fewer if that is too many.
pub(crate) fn frames_so_far(app: &App, size: (u16, u16)) -> Vec<Picture> {
    let mut app = app.clone();
    let history = app.simulation.history();
    let here = history.here();
    let mut points = vec![CapturePoint::Moment(Moment { steps: 0, ..here })];
    for action in history.tree().path(here.branch, 0, here.steps) {
        let inner_ticks = action.from.tick.0 + 1..action.to.tick.min(history.view().now()).0;
        points.extend(inner_ticks.map(|tick| CapturePoint::Tick(Tick(tick))));
        points.push(CapturePoint::Moment(Moment { steps: action.end.min(here.steps), ..here }));
    }
    points.push(CapturePoint::Moment(here));
    // Show the run itself, without what is open or being typed now.
    app.ui.close_overlay();
    app.ui.alarm.close();
    app.ui.prompt.close();
    app.ui.status.clear();
    app.ui.display.set_medium(Medium::Picture);
    app.ui.follow();
    app.ui.clock.start();
    let stride = points.len().div_ceil(FRAMES_MAX);
    let last_number = points.len() - 1;
    let mut pictures: Vec<Picture> = Vec::new();
    for (number, point) in points.into_iter().enumerate() {
        if number % stride != 0 && number != last_number {
            continue;
        }
        let travel_result = match point {
            CapturePoint::Moment(moment) => app.simulation.go_to(moment),
            CapturePoint::Tick(tick) => app.simulation.go_to_tick(tick),
        };
        let frame = frame(&mut app, size);
        if travel_result.is_ok() && pictures.last().is_none_or(|last| last.frame != frame) {
            pictures.push(Picture { frame, tenths: RUN_FRAME_TENTHS });
        }
    }
    pictures
}
