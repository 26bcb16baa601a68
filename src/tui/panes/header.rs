//! The first line: whether time passes, who leads, who is connected, and whether all is safe. Every fact has its
//! column.

use crate::cluster::NodeView;
use crate::ids::{NodeSet, Term};
use crate::tui::layout::SIZE_MIN;
use crate::tui::pen::{Pen, cells, columns};
use crate::tui::played_server::Stage;
use crate::tui::theme::Theme;
use crate::tui::view::{Standing, View};
use crate::tui::words;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// From this width on the program's name stands first, and a stale leader has a field of its own.
const WIDE: u16 = 100;
/// Columns of the name with the gap after it.
const NAME: u16 = 8;
/// Columns of the field that says who leads.
const LEADER: u16 = 24;

pub fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let warnings = safety(view, area.width);
    let right = cells(warnings.width()) + 1;
    let room = area.width.saturating_sub(right);
    let mut pen = Pen::on(buffer, Rect { width: room, ..area }, 0, theme);
    let from = if area.width >= WIDE { NAME } else { 0 };
    if from > 0 {
        pen.skip(1).text("granary", theme.loud().bold());
    }
    let pace = if view.ui.is_running {
        Span::styled(format!(" RUN {} ", view.ui.preferences.speed().label), theme.loud().bold())
    } else if view.simulation.is_live() {
        Span::styled(" LIVE ", theme.loud().bold())
    } else if view.simulation.is_in_past() && !view.simulation.is_in_saved() {
        // After this moment the run goes on.
        Span::styled(" IN PAST", theme.ask())
    } else {
        Span::styled(" PAUSED ", theme.ask())
    };
    pen.go_to(from + 1).text(&pace.content, pace.style);
    pen.go_to(from + 10).text("tick", theme.label()).go_to(from + 14);
    let tick = view.cluster.now().0;
    pen.number(tick, if tick > 99_999 { 6 } else { 5 }, theme.loud().bold());
    if view.cluster.is_mid_tick() {
        pen.text("+", theme.loud().bold());
    }
    if let Some(played) = view.ui.played.as_ref().filter(|played| played.stage != Stage::Over) {
        let score = match played.being.score() {
            (_, 0) => String::new(),
            (right, all) => format!(": {right} of {all} right"),
        };
        let says = format!("you are {}{score}", played.being.server);
        pen.go_to(from + 22).text(&says, theme.loud().bold());
    } else {
        draw_cluster(view, from, room, &mut pen);
    }
    let rest = Rect { x: area.x + room, width: area.width - room, ..area };
    Pen::on(buffer, rest, 0, theme).line(&warnings);
}

/// Who leads, and who is connected, from a column on.
fn draw_cluster(view: &View<'_>, from: u16, room: u16, pen: &mut Pen<'_>) {
    let theme = view.theme;
    pen.go_to(from + 21).line(&leads(view, room.saturating_sub(from + 21)));
    pen.go_to(from + 20 + LEADER);
    if from > 0
        && let Some(stale) = stale(view)
    {
        pen.line(&stale).skip(1);
    }
    let of_servers = real_servers(view).into_iter().map(|told| Line::styled(told, theme.ask()));
    let mut gap = 1;
    for field in of_servers.chain([connected(view)]) {
        let width = cells(field.width());
        if pen.room() > width.saturating_add(gap) {
            pen.skip(gap).line(&field);
            gap = 2;
        }
    }
}

/// Says how large the window has to be; in as many words as there is room for.
pub fn draw_too_small(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let (columns, lines) = SIZE_MIN;
    let texts = [
        format!("granary needs {columns}x{lines}, this window has {}x{}", area.width, area.height),
        format!("granary needs {columns}x{lines}"),
        format!("{columns}x{lines} needed"),
        format!("{columns}x{lines}"),
    ];
    let fits = |text: &&String| text.len() <= usize::from(area.width);
    if let Some(text) = texts.iter().find(fits) {
        Pen::on(buffer, area, 0, view.theme).text(text, view.theme.loud());
    }
}

/// Who leads, or how far the election is.
fn leads(view: &View<'_>, room: u16) -> Line<'static> {
    let theme = view.theme;
    let leader = view.facts.leader.filter(|leader| view.standing(*leader) == Standing::Leader);
    if let Some(leader) = leader {
        let term = leader.hard_state().term;
        let style = theme.solid(term).bold();
        let leaders: NodeSet = view.facts.leaders().map(NodeView::id).collect();
        let (names, lead) = (leaders.listed(), if leaders.len() > 1 { "lead" } else { "leads" });
        let long = format!(" {} {names} {lead} term {term} ", theme.signs.leader);
        let short = format!(" {} {names} ", theme.signs.leader);
        return Line::styled(if columns(&long) <= room { long } else { short }, style);
    }
    if let Some(node) = view.first_candidate() {
        let text = format!(" {} {} ", theme.signs.candidate, view.candidacy(node));
        return Line::styled(text, theme.ask());
    }
    if let Some(leader) = view.facts.leader {
        let id = leader.id();
        let does = match view.standing(leader) {
            Standing::Stale => format!("{id} stale, term {} ", leader.hard_state().term),
            Standing::Paused => format!("{id} is {} ", view.cluster.paused_word()),
            _ => format!("{id} reaches {} ", view.facts.reached(leader)),
        };
        return stale_badge(theme, leader.hard_state().term, does);
    }
    let why = if view.has_timers() { "" } else { ", timers off" };
    Line::styled(format!(" no leader{why} "), theme.loud().bold().patch(theme.track()))
}

/// A leader whose place another one has taken.
fn stale(view: &View<'_>) -> Option<Line<'static>> {
    let newest = view.facts.leader.map(NodeView::id);
    let mut nodes = view.cluster.nodes().filter(|node| Some(node.id()) != newest);
    let node = nodes.find(|node| view.standing(*node) == Standing::Stale)?;
    let does = format!("{}: stale leader of term {} ", node.id(), node.hard_state().term);
    Some(stale_badge(view.theme, node.hard_state().term, does))
}

/// What is said of a leader that cannot commit: its sign on the solid colour of its term, the rest on the tint.
pub fn stale_badge(theme: &Theme, term: Term, does: String) -> Line<'static> {
    let sign = Span::styled(format!(" {} ", theme.signs.stale), theme.solid(term));
    Line::from(vec![sign, Span::styled(does, theme.tint(term).bold())])
}

/// What there is to know of the real servers that are followed: first what is not theirs, or who says nothing.
fn real_servers(view: &View<'_>) -> Vec<String> {
    let run = view.simulation;
    let Some(news) = run.news_of_servers() else { return Vec::new() };
    let simulated = run.simulated_from().map(|tick| format!("SIMULATED from tick {tick}"));
    if run.is_away_from_servers() {
        let to_come = run.to_come().filter(|count| *count > 0);
        let to_come = to_come.map(|count| format!("{count} to come"));
        return simulated.into_iter().chain(to_come).collect();
    }
    let held = view.theme.signs.held;
    let missing = news.missing.map(|(server, seconds)| {
        format!("{held} no record of {server} for {}", words::long_time(seconds))
    });
    let silent: NodeSet = news.silent.iter().map(|(server, _)| *server).collect();
    let silent = news.silent.last().map(|(_, seconds)| {
        let is = if silent.len() > 1 { "are" } else { "is" };
        format!("{held} {} {is} silent for {}", silent.listed(), words::long_time(*seconds))
    });
    missing.into_iter().chain(silent).collect()
}

/// How many are connected, or into which groups the network is split.
fn connected(view: &View<'_>) -> Line<'static> {
    let theme = view.theme;
    let best = view.facts.best_reach();
    let groups = view.facts.reach.apart();
    let no_quorum = if best.is_enough() { "" } else { " NO QUORUM" };
    if groups.len() > 1 {
        let split = Span::styled("split ", theme.lost());
        let names = Span::styled(split_in_short(&groups, theme), theme.lost().bold());
        return Line::from(vec![split, names, Span::styled(no_quorum, theme.lost().bold())]);
    }
    // One may reach so many that do not all reach each other.
    let reached = best.counted().len();
    let partly = reached > 0 && view.facts.reach.connected() != Some(reached);
    let before = if partly { format!("{} reaches ", best.server()) } else { String::new() };
    let after = match (partly, view.facts.is_everyone(best)) {
        (true, _) => "",
        (_, true) => " connected",
        _ if best.is_enough() => " voters connected",
        _ => " voters",
    };
    Line::from(vec![
        Span::styled(before, theme.label()),
        Span::styled(best.to_string(), theme.loud().bold()),
        Span::styled(after, theme.label()),
        Span::styled(no_quorum, theme.lost().bold()),
    ])
}

/// `12│345`; with more than nine servers, how many each group has: `3+7`.
pub fn split_in_short(groups: &[NodeSet], theme: &Theme) -> String {
    let is_short = groups.iter().flat_map(|group| group.iter()).all(|node| node.0 <= 9);
    let group = |group: &NodeSet| {
        if is_short {
            return group.iter().map(|node| node.0.to_string()).collect();
        }
        group.len().to_string()
    };
    let groups: Vec<String> = groups.iter().map(group).collect();
    // Counts must not look like the names of servers.
    groups.join(&if is_short { theme.signs.split } else { '+' }.to_string())
}

/// Whether all is safe: at every width what is not.
fn safety(view: &View<'_>, width: u16) -> Line<'static> {
    let theme = view.theme;
    let off = view.cluster.rules().off().count();
    let broken = view.simulation.violations();
    let mut spans = Vec::new();
    if off > 0 {
        let rules = words::count(off as u64, "rule", "rules");
        spans.push(Span::styled(format!("{rules} off"), theme.lost()));
    }
    if let Some(first) = broken.first() {
        spans.push(Span::raw(" "));
        let said = if width >= 78 { first.invariant.to_string() } else { "VIOLATED".to_owned() };
        let alarm = format!(" {} {said} ", theme.signs.no);
        spans.push(Span::styled(alarm, theme.alarm()));
    }
    if spans.is_empty() && width >= 78 {
        spans.push(Span::styled(format!("{} safe", theme.signs.yes), theme.label()));
    }
    Line::from(spans)
}
