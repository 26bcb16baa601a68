//! Header line: the clock, the leader, connectivity, safety and the mode, each in a fixed column. Only a long
//! leader field pushes the next one aside.

use super::candidates;
use crate::raft::ids::{NodeSet, Tick};
use crate::session::reloading::{self, PlayFile};
use crate::sim::cluster::NodeView;
use crate::tui::state::layout::SIZE_MIN;
use crate::tui::toolkit::pace::duration_text;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::picture::{Clock, Notice, Pace};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::words::{self, split_in_short, stale_badge};
use crate::tui::view_model::{ServerStatus, View, latency};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// From this width on, the header starts with the program's name, and a stale leader gets its own field.
const WIDTH_WITH_NAME: u16 = 100;
/// Width of the name, including the gap after it.
const NAME_WIDTH: u16 = 8;
const LEADER_WIDTH: u16 = 23;
/// The width of ` ◆ votes: s1 2, s4 2, +1`, so that at least two rivals are named.
const RIVALS_WIDTH_MIN: u16 = 24;
/// The most columns between two fields.
const FIELD_GAP: usize = 2;
/// The width of `checks ok`, including the gap before it.
const ALL_CLEAR_WIDTH_MIN: u16 = 11;
/// From this width on, the header names a violated invariant, or says that the checks pass.
const WIDTH_WITH_SAFETY_TEXT: u16 = 78;

/// From this width on, the header names the mode.
const WIDTH_WITH_MODE: u16 = 80;
/// From this width on, the header names the key that returns from an edit or to a mark.
const WIDTH_WITH_RETURN_KEY: u16 = 60;
/// From this width on, the header also says that the key returns to a mark.
const WIDTH_WITH_RETURN_TARGET: u16 = 120;

/// Where the fields start, counted from the end of the program's name.
const RUN_STATE_COLUMN: u16 = 1;
const TICK_LABEL_COLUMN: u16 = 10;
const LEADER_COLUMN: u16 = 21;
/// The width of the tick with its label. A longer number pushes the next field aside.
const CLOCK_WIDTH_MIN: u16 = 9;
/// A tick with more digits is rounded.
const TICK_WIDTH_MAX: u16 = 7;

pub fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let mut safety = safety_field(view, area.width);
    if reloading::file_of(view.simulation).is_some_and(PlayFile::has_changed) {
        safety.spans.splice(..0, [Span::styled(" OLD VERSION ", theme.ask()), Span::raw(" ")]);
    }
    let mut mode = what_if_field(view, area.width);
    // The state of server processes, and the latency, matter more than the mode.
    let has_latency = view.cluster.network().has_latency();
    let has_room_for_mode =
        area.width >= WIDTH_WITH_NAME || (process_status(view).is_empty() && !has_latency);
    if let Some(name) = mode_name(view, area.width).filter(|_| has_room_for_mode) {
        mode.spans.insert(0, Span::styled(format!("  {name}"), theme.loud().bold()));
    }
    let mode_width = cells(mode.width());
    safety.extend(mode);
    let left_width = area.width.saturating_sub(cells(safety.width()) + 1);
    let mut pen = Pen::on(buffer, Rect { width: left_width, ..area }, 0, theme);
    let mut name_width = 0;
    if area.width.saturating_sub(mode_width) >= WIDTH_WITH_NAME {
        pen.skip(1).text("granary", theme.loud().bold());
        name_width = NAME_WIDTH;
    }
    draw_clock(view, name_width, &mut pen);
    if let Some(played) = view.ui.role_play.played()
        && played.is_played()
    {
        let role_play = played.role_play();
        let score = match role_play.score() {
            (_, 0) => String::new(),
            (correct, total) => format!(": {correct} of {total} right"),
        };
        let text = format!("you are {}{score}", role_play.server);
        let column = (name_width + LEADER_COLUMN).max(pen.column()) + 1;
        pen.go_to(column).text(&text, theme.loud().bold());
    } else {
        draw_cluster(view, name_width, left_width, &mut pen);
    }
    if view.simulation.violations().is_empty() && view.cluster.rules().off().count() == 0 {
        draw_all_clear(view, area.width, &mut pen);
    }
    let right_area = Rect { x: area.x + left_width, width: area.width - left_width, ..area };
    Pen::on(buffer, right_area, 0, theme).line(&safety);
}

/// Marks an edited run, and names the key that returns from an edit or to a mark. Empty if there is neither.
pub(crate) fn what_if_field(view: &View<'_>, width: u16) -> Line<'static> {
    let mut spans = Vec::new();
    if view.is_what_if() {
        spans.extend([Span::raw(" "), Span::styled(" What if ", view.theme.badge())]);
    }
    // While a role play waits for an answer, the key is not available.
    if view.can_return() && width >= WIDTH_WITH_RETURN_KEY && !view.ui.role_play.pauses_run() {
        let key = view.keymap.key_name(BindingId::Return);
        let names_mark =
            width >= WIDTH_WITH_RETURN_TARGET && view.returns_to_mark() && !view.can_leave_edit();
        let target = if names_mark { " to mark" } else { "" };
        let gap = if spans.is_empty() { "  " } else { " " };
        spans.push(Span::styled(format!("{gap}{key} returns{target}"), view.theme.loud().bold()));
    }
    Line::from(spans)
}

/// The name of the replication mode. `None` for the default mode, or if the header is too narrow.
pub(crate) fn mode_name(view: &View<'_>, width: u16) -> Option<&'static str> {
    let mode = view.mode_notice().filter(|_| width >= WIDTH_WITH_MODE)?;
    Some(if mode == Notice::Pipelined { "pipelined" } else { "Figure 2" })
}

/// Says that no invariant has been violated. This is the least important field, so it gets the columns that are left.
fn draw_all_clear(view: &View<'_>, width: u16, pen: &mut Pen<'_>) {
    let fits = |text: &&str| width >= WIDTH_WITH_SAFETY_TEXT && columns(text) + 2 <= pen.room();
    if let Some(text) = ["safety checks ok", "checks ok"].into_iter().find(fits) {
        pen.go_to_last(columns(text)).text(text, view.theme.label());
    }
}

/// Draws whether the clock runs, and the tick. `name_width` is 0 if the program's name is not shown.
fn draw_clock(view: &View<'_>, name_width: u16, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let Clock { tick: Tick(tick), is_mid_tick, pace } = view.shown_clock();
    let run_state = match pace {
        Pace::Slowed => Span::styled("  SLOW  ", theme.loud().bold().patch(theme.track())),
        Pace::Running(speed) => Span::styled(format!(" RUN {speed} "), theme.loud().bold()),
        Pace::Paused if view.simulation.servers().is_live() => {
            Span::styled(" LIVE ", theme.loud().bold())
        }
        Pace::Paused if view.has_gone_back() => Span::styled(" IN PAST", theme.badge()),
        Pace::Paused => Span::styled(" PAUSED ", theme.badge()),
    };
    pen.go_to(name_width + RUN_STATE_COLUMN).text(&run_state.content, run_state.style);
    let label = if is_mid_tick { "in tick" } else { "tick" };
    pen.go_to(name_width + TICK_LABEL_COLUMN).text(label, theme.label());
    let tick_width = digits(tick).clamp(CLOCK_WIDTH_MIN - columns(label) - 1, TICK_WIDTH_MAX);
    pen.skip(1).number(tick, tick_width, theme.loud().bold());
}

/// Draws the leader, the connectivity and the latency into a row of `width` columns. `name_width` is 0 if the program's name is not shown.
fn draw_cluster(view: &View<'_>, name_width: u16, width: u16, pen: &mut Pen<'_>) {
    let leader_column = (name_width + LEADER_COLUMN).max(pen.column());
    let is_wide = name_width > 0;
    let stale_leader = stale_leader_field(view).filter(|_| is_wide);
    let process_fields: Vec<_> =
        process_status(view).into_iter().map(|text| Line::styled(text, view.theme.ask())).collect();
    let connectivity = connectivity_field(view);
    let later_fields = stale_leader.iter().chain(&process_fields).chain([&connectivity]);
    let later_width = cells(later_fields.map(|field| field.width() + FIELD_GAP).sum::<usize>());
    let latency = latency::wordings(view);
    let last_width = latency
        .first()
        .map_or(ALL_CLEAR_WIDTH_MIN, |text| cells(usize::from(columns(text)) + FIELD_GAP));
    let width_after = later_width.saturating_add(last_width);
    let leader = leader_field(view, width.saturating_sub(leader_column), width_after);
    pen.go_to(leader_column).line(&leader);
    pen.go_to((leader_column + LEADER_WIDTH).max(pen.column()));
    if let Some(badge) = stale_leader {
        pen.line(&badge).skip(1);
    }
    let warning =
        view.facts.has_no_quorum().then(|| Line::styled("NO QUORUM", view.theme.lost().bold()));
    let warning_width = warning.as_ref().map_or(0, |warning| warning.width() + FIELD_GAP);
    let mut gap = 1;
    for field in process_fields {
        if pen.room() > cells(field.width() + warning_width).saturating_add(gap) {
            pen.skip(gap).line(&field);
            gap = 2;
        }
    }
    // A narrow header keeps only the warning.
    let fits = |field: &Line<'_>| pen.room() > cells(field.width()).saturating_add(gap);
    if let Some(field) = [connectivity].into_iter().chain(warning).find(fits) {
        pen.skip(gap).line(&field);
        gap = 2;
    }
    // Naming the links matters more than a wide gap.
    if let Some(text) = latency.iter().find(|text| pen.room() > columns(text)) {
        let gap = gap.min(pen.room() - columns(text));
        pen.skip(gap).text(text, view.theme.loud().bold());
    }
}

/// Shows the minimum window size, in the longest wording that fits.
pub(crate) fn draw_too_small(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let (width, height) = SIZE_MIN;
    let texts = [
        format!("granary needs {width}x{height}, this window has {}x{}", area.width, area.height),
        format!("granary needs {width}x{height}"),
        format!("{width}x{height} needed"),
        format!("{width}x{height}"),
    ];
    let fits = |text: &&String| text.len() <= usize::from(area.width);
    if let Some(text) = texts.iter().find(fits) {
        Pen::on(buffer, area, 0, view.theme).text(text, view.theme.loud());
    }
}

/// The leader, or the state of the election. A short wording is used if the long one exceeds `width`. The later fields
/// would like `width_after` of those columns.
fn leader_field(view: &View<'_>, width: u16, width_after: u16) -> Line<'static> {
    let theme = view.theme;
    if let Some(leader) = view.facts.leader
        && view.server_status(leader) == ServerStatus::Leader
    {
        let term = leader.hard_state().term;
        let leaders: NodeSet = view.facts.leaders().map(NodeView::id).collect();
        let names = leaders.listed();
        let verb = if leaders.len() > 1 { "lead" } else { "leads" };
        let long = format!(" {} {names} {verb} term {term} ", theme.signs.leader);
        let short = format!(" {} {names} ", theme.signs.leader);
        let text = if columns(&long) <= width { long } else { short };
        return Line::styled(text, theme.solid(term).bold());
    }
    if let Some(term) = view.split_vote() {
        let long = format!(" split vote in term {term} ");
        let text = if columns(&long) <= width { long } else { " split vote ".to_owned() };
        return Line::styled(text, theme.candidate());
    }
    let wordings = candidates::wordings(view);
    if !wordings.is_empty() {
        // Further rivals may push the later fields aside, but not out of the header.
        let has_rivals = view.leading_candidates().len() > 1;
        let spare_width = width.saturating_sub(width_after).max(RIVALS_WIDTH_MIN);
        let width = if has_rivals { width.min(spare_width) } else { width };
        // Only the final space may be cut off.
        let text = words::first_that_fits(wordings, width.saturating_sub(1));
        return Line::styled(format!(" {text} "), theme.candidate());
    }
    if let Some(leader) = view.facts.leader {
        let id = leader.id();
        let term = leader.hard_state().term;
        let text = match view.server_status(leader) {
            ServerStatus::Stale => format!("{id} stale, term {term} "),
            ServerStatus::Paused => format!("{id} is {} ", view.cluster.paused_word()),
            _ => format!("{id} {} ", view.minority_phrase(leader)),
        };
        let long = stale_badge(theme, term, text);
        // Only the final space may be cut off.
        let fits = cells(long.width()) <= width.saturating_add(1);
        return if fits { long } else { stale_badge(theme, term, format!("{id} ")) };
    }
    let reason = if view.has_timers() { "" } else { ", timers off" };
    Line::styled(format!(" no leader{reason} "), theme.loud().bold().patch(theme.track()))
}

/// The badge of a leader that another one has replaced.
fn stale_leader_field(view: &View<'_>) -> Option<Line<'static>> {
    let newest_leader = view.facts.leader.map(NodeView::id);
    let mut others = view.cluster.nodes().filter(|node| Some(node.id()) != newest_leader);
    let stale = others.find(|node| view.server_status(*node) == ServerStatus::Stale)?;
    let term = stale.hard_state().term;
    let text = format!("{} stale, term {term} ", stale.id());
    Some(stale_badge(view.theme, term, text))
}

/// Status fields for real server processes.
fn process_status(view: &View<'_>) -> Vec<String> {
    let sign = view.theme.signs.held;
    let field = |notice| match notice {
        Notice::Simulated(tick) => Some(format!("SIMULATED from tick {tick}")),
        Notice::Backlog(count) => Some(format!("{count} to come")),
        Notice::NoRecord { server, seconds } => {
            Some(format!("{sign} no record of {server} for {}", duration_text(seconds)))
        }
        Notice::Silent { servers, seconds } => {
            let duration = duration_text(seconds);
            Some(format!("{sign} {} silent for {duration}", servers.listed()))
        }
        _ => None,
    };
    view.process_notices().into_iter().filter_map(field).collect()
}

/// How many servers are connected, or how the network is split.
fn connectivity_field(view: &View<'_>) -> Line<'static> {
    let theme = view.theme;
    let best_reach = view.facts.latest_reach();
    let groups = view.facts.reach.apart();
    let has_quorum = !view.facts.has_no_quorum();
    let warning = Span::styled(if has_quorum { "" } else { " NO QUORUM" }, theme.lost().bold());
    if groups.len() > 1 {
        let label = Span::styled("split ", theme.lost());
        let names = Span::styled(split_in_short(&groups, theme), theme.lost().bold());
        return Line::from(vec![label, names, warning]);
    }
    // A server may reach others that cannot reach each other.
    let reached_count = best_reach.counted().len();
    let is_partial = reached_count > 0 && view.facts.reach.connected() != Some(reached_count);
    let server = best_reach.server();
    let direction = view.facts.reach.direction(server);
    let prefix = if is_partial { format!("{server} {} ", direction.verb()) } else { String::new() };
    let suffix = if is_partial {
        direction.suffix()
    } else if view.facts.are_all_servers_voters(best_reach) {
        " connected"
    } else if has_quorum {
        " voters connected"
    } else {
        " voters"
    };
    Line::from(vec![
        Span::styled(prefix, theme.label()),
        Span::styled(best_reach.to_string(), theme.loud().bold()),
        Span::styled(suffix, theme.label()),
        warning,
    ])
}

/// The field for violations and disabled rules, which is shown at any width. If there are none, it shows whether chaos
/// is on.
pub(crate) fn safety_field(view: &View<'_>, width: u16) -> Line<'static> {
    let theme = view.theme;
    let is_wide = width >= WIDTH_WITH_SAFETY_TEXT;
    let mut spans = Vec::new();
    let off_count = view.cluster.rules().off().count();
    if off_count > 0 {
        let rules = words::count(off_count as u64, "rule", "rules");
        spans.push(Span::styled(format!("{rules} off"), theme.lost()));
    }
    if let Some(invariant) = view.shown_violation() {
        let text = if is_wide { format!("VIOLATED {invariant}") } else { "VIOLATED".to_owned() };
        spans.push(Span::raw(" "));
        spans.push(Span::styled(format!(" {text} "), theme.alarm()));
    }
    if spans.is_empty() && is_wide && view.simulation.chaos().is_some() {
        spans.push(Span::styled(" CHAOS", theme.loud().bold()));
    }
    Line::from(spans)
}
