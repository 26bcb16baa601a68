//! Server details in the terms of the paper's Figure 2: persistent, volatile and leader state, followed by timers, disk and
//! waiting clients.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::Entry;
use crate::raft::node::event::ReadHold;
use crate::raft::node::progress::Progress;
use crate::raft::node::{ElectionTimer, RaftNode, Role};
use crate::raft::state::{SessionEntry, Store};
use crate::sim::cluster::event::ArmedCrash;
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::reach::Direction;
use crate::sim::explain::facts::server_status::{MemberStatus, TimerStatus};
use crate::sim::explain::wording::names;
use crate::sim::explain::wording::reads::missing_lease;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::sheet::{Sheet, SheetRow, lines};
use crate::tui::view_model::{ServerStatus, View, words};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// The most runs that are listed from the end of a log. A run is a stretch of entries with the same term.
const RUNS_MAX: usize = 6;
/// The most waiting requests or client sessions that are listed.
const CLIENTS_MAX: usize = 8;
/// Width of the bar that shows how much of the leader's log a peer has.
const BAR_WIDTH: u64 = 9;

pub fn sheet(view: &View<'_>) -> Sheet {
    sheet_within(view, None)
}

/// Builds the sheet. If `area` is given, the sheet cannot scroll, so a leader's sheet drops its headings and minor rows when the list
/// of peers would not fit otherwise.
pub(crate) fn sheet_within(view: &View<'_>, area: Option<Rect>) -> Sheet {
    let node = view.selected();
    let mut sheet = Sheet::titled(node.id().to_string());
    sheet.caption = word(view, node);
    "Figure 2".clone_into(&mut sheet.counter);
    add_persistent_state(view, node, &mut sheet);
    add_volatile_state(node, &mut sheet);
    if node.role() == Some(Role::Leader) {
        add_leader_state(view, node, &mut sheet);
        if area.is_some_and(|area| lines(&sheet, view.theme, area).len() > usize::from(area.height))
        {
            sheet.rows.retain(|row| match row {
                // The pane's heading already says that the server leads, and its details have the rest.
                SheetRow::Fact { name, .. } => {
                    !matches!(name.trim_start(), "leader" | "holds" | "session")
                }
                _ => !matches!(row, SheetRow::Group(_)),
            });
        }
        add_leader_reach(view, node, &mut sheet);
    }
    add_majorities(view, node, &mut sheet);
    add_timers(view, node, &mut sheet);
    add_disk(node, &mut sheet);
    add_waiting_clients(view, node, &mut sheet);
    add_faults(view, node, &mut sheet);
    sheet
}

/// The server's status in a few words.
pub(crate) fn word(view: &View<'_>, node: NodeView<'_>) -> String {
    let term = node.hard_state().term;
    match view.server_status(node) {
        ServerStatus::Leader => format!("leader of term {term}"),
        ServerStatus::Stale => format!("stale leader of term {term}"),
        ServerStatus::Alone if view.facts.is_in_minority(node) => {
            format!("minority leader of term {term}")
        }
        ServerStatus::Alone => format!("leader, {}", view.facts.reach_phrase(node)),
        ServerStatus::Candidate => format!("candidate in term {term}"),
        ServerStatus::PreCandidate => format!("asks who would vote for it in term {}", term.next()),
        ServerStatus::Follower => format!("follower in term {term}"),
        ServerStatus::Learner => format!("learner in term {term}, without a vote"),
        ServerStatus::Removed => "removed".to_owned(),
        ServerStatus::New if node.has_lost_disk() => "has lost its disk".to_owned(),
        ServerStatus::New if view.facts.membership(node) == MemberStatus::Joining => {
            "new: its log does not name it yet".to_owned()
        }
        ServerStatus::New => "not a member".to_owned(),
        ServerStatus::Paused => view.cluster.paused_word().to_owned(),
        ServerStatus::Down => "down".to_owned(),
        ServerStatus::Damaged => "its disk is damaged".to_owned(),
    }
}

fn add_persistent_state(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let hard_state = node.hard_state();
    let on_disk = node.durable_hard_state();
    sheet.group("Kept through a crash, once it is on disk");

    let remark = if on_disk.term != hard_state.term {
        format!("on disk: {}", on_disk.term)
    } else if let Some(leader) = view.facts.leader
        && leader.hard_state().term > hard_state.term
    {
        format!("behind: term {} has a leader", leader.hard_state().term)
    } else {
        "the highest term it has seen".to_owned()
    };
    sheet.fact_with("currentTerm", hard_state.term.to_string(), remark);

    let (vote, remark) = match hard_state.vote {
        Some(vote) if on_disk != hard_state => (vote.to_string(), "not on disk yet"),
        Some(vote) => (vote.to_string(), "its vote in this term"),
        None if node.has_lost_disk() => ("none".to_owned(), "none that it remembers"),
        None => ("none".to_owned(), "no vote recorded"),
    };
    sheet.fact_with("votedFor", vote, remark);

    add_log(node, sheet);
    if let Some(snapshot) = node.snapshot() {
        let keys = words::count(snapshot.store.iter().len() as u64, "key", "keys");
        sheet.fact_with(
            "snapshot",
            format!("up to #{}", snapshot.last.index),
            format!("term {}, {keys}", snapshot.last.term),
        );
        sheet.fact("  holds", names::members(snapshot.members));
        add_sessions(&snapshot.store, "  session", sheet);
    }
}

/// Adds the last command that a store has applied for each client (§8).
fn add_sessions(store: &Store, label: &str, sheet: &mut Sheet) {
    let mut sessions = store.sessions();
    for (client, SessionEntry { number, by }) in sessions.by_ref().take(CLIENTS_MAX) {
        let answer = match store.saved_sum(client) {
            Some(Ok(sum)) => format!(", answer {sum}"),
            Some(Err(_)) => ", answer: an error".to_owned(),
            None => String::new(),
        };
        sheet.fact(label, format!("c{client}: last command {number}, at #{by}{answer}"));
    }
    add_unlisted(sessions.count(), sheet);
}

fn add_unlisted(count: usize, sheet: &mut Sheet) {
    if count > 0 {
        sheet.text(format!("and {count} more"));
    }
}

fn add_log(node: NodeView<'_>, sheet: &mut Sheet) {
    let first_index = node.log().first_index();
    let last_index = node.log().last_index();
    if last_index == Index::ZERO {
        sheet.fact("log[]", "empty");
        return;
    }
    let durable_index = node.durable_index();
    let mut remarks = Vec::new();
    let mut runs = term_runs(node);
    let entries = if first_index <= last_index {
        words::entries(first_index, last_index)
    } else {
        remarks.push("the snapshot covers the whole log".to_owned());
        "empty".to_owned()
    };
    if runs.len() == 1 {
        runs.clear();
        remarks.push(format!("from term {}", node.log().last().term));
    }
    if durable_index == Index::ZERO {
        remarks.push("not on disk yet".to_owned());
    } else if durable_index < last_index {
        remarks.push(format!("on disk up to #{durable_index}"));
    }
    sheet.fact_with("log[]", entries, remarks.join(", "));
    if !runs.is_empty() {
        sheet.rows.push(SheetRow::Text(runs.join(", ")));
    }
}

/// The runs at the end of a log: `...`, `#3-6 term 2`, `#7 term 4`.
fn term_runs(node: NodeView<'_>) -> Vec<String> {
    let log = node.log();
    let mut texts = Vec::new();
    let mut last = log.last_index();
    while last > log.base().index && texts.len() < RUNS_MAX {
        let first = log.first_of_run(last);
        let term = log.term_at(last).unwrap_or_default();
        texts.push(format!("{} term {term}", words::entries(first, last)));
        last = first.prev();
    }
    if last > log.base().index {
        texts.push("...".to_owned());
    }
    texts.reverse();
    texts
}

fn add_volatile_state(node: NodeView<'_>, sheet: &mut Sheet) {
    sheet.group("In memory, gone after a crash");
    if !node.is_up() {
        let start = node.log().base().index;
        sheet.text(format!(
            "it is down, so its memory is gone: commitIndex and lastApplied start at {start} again"
        ));
        return;
    }
    let commit_index = node.commit_index();
    let has_restarted = node.incarnation() > 1;
    let was_reset_by_restart =
        has_restarted && commit_index == Index::ZERO && node.log().last_index() > Index::ZERO;
    let remark = if !was_reset_by_restart {
        "known to be committed"
    } else if node.role() == Some(Role::Leader) {
        "0 after a restart, until it counts a majority"
    } else {
        "0 after a restart, until a leader tells it"
    };
    sheet.fact_with("commitIndex", commit_index.to_string(), remark);
    sheet.fact_with("lastApplied", node.applied_index().to_string(), "applied to its store");
    add_sessions(node.store(), "session", sheet);
    match node.leader() {
        Some(leader) if leader == node.id() => sheet.fact("leader", "itself"),
        Some(leader) => sheet.fact_with("leader", leader.to_string(), "as far as it knows"),
        None => sheet.fact("leader", "unknown"),
    };
}

/// Adds the votes that a server is collecting or has won with, and a leader's copies of the next entry to commit.
fn add_majorities(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let Some(votes) = view.facts.votes(node) else { return };
    let (_, plural) = words::vote_nouns(node);
    if node.role() == Some(Role::Leader)
        && let Some(entry) = node.log().entry(node.commit_index().next())
        && view.facts.is_open(entry)
    {
        add_copies(view, node, entry, sheet);
    }
    if matches!(node.role(), Some(Role::Leader | Role::Candidate | Role::PreCandidate)) {
        sheet.group("Its election").tally(view.theme, plural, votes);
    }
}

/// Adds the copies that a leader counts to commit `entry`. If `entry` is from an earlier term, the leader counts the
/// copies of a later entry from its own term instead (§5.4.2).
fn add_copies(view: &View<'_>, leader: NodeView<'_>, entry: Entry<'_>, sheet: &mut Sheet) {
    let Entry { index, term, .. } = entry;
    let counted_entry = view.facts.entry_to_count(leader, entry);
    sheet.group(&format!("Copies of #{}", counted_entry.unwrap_or(entry).index));
    match counted_entry {
        Some(counted) => sheet.tally(view.theme, "on", view.facts.copies(counted, Some(leader))),
        None => sheet.fact("on", view.facts.held(entry).listed()),
    };
    if counted_entry != Some(entry) {
        let own_term = leader.hard_state().term;
        sheet.text(format!(
            "#{index} is from term {term}, so it is committed only with an entry from term {own_term} (§5.4.2)."
        ));
    }
}

fn add_leader_state(view: &View<'_>, leader: NodeView<'_>, sheet: &mut Sheet) {
    sheet.group("As a leader, reset after each election");
    if let Some((target, target_status, time_left)) = view.facts.transfer(leader) {
        sheet.fact_with("hands over to", target.to_string(), target_status);
        sheet.fact_with("gives up", "", format!("in {time_left}, unless {target} wins"));
    }

    let is_pipelining = view.cluster.rules().is_pipelining();
    sheet.fact_with(
        "",
        "matchIndex",
        if is_pipelining { "nextIndex, pipelined" } else { "nextIndex" },
    );
    for peer in view.cluster.nodes().map(NodeView::id).filter(|id| *id != leader.id()) {
        let Some(progress) = leader.progress(peer) else { continue };
        let mut line = peer_line(view.theme, leader, peer, progress);
        line.push_span(peer_remark(view, leader.id(), peer, progress));
        sheet.rows.push(SheetRow::Line(line));
    }
}

fn add_leader_reach(view: &View<'_>, leader: NodeView<'_>, sheet: &mut Sheet) {
    if let Some((ticks_left, _)) = view.facts.steps_down(leader) {
        let when = format!("in {}", view.facts.own_ticks(leader, ticks_left));
        sheet.fact_with("steps down", when, "if no more replies arrive");
    }
    let reach = view.facts.reached(leader);
    let is_voter = reach.voters().contains(leader.id());
    sheet.fact_with(
        "its own disk",
        format!("holds up to #{}", leader.match_index(leader.id())),
        if is_voter { "and counts like any other" } else { "but it is not a voter" },
    );
    let direction = view.facts.reach.direction(leader.id());
    let count = format!("{reach}{}", direction.suffix());
    sheet.fact_with(direction.verb(), count, format!("and needs {}", reach.needs()));
}

/// A peer, its share of the leader's log, its `matchIndex` and its `nextIndex`: `  s4    ━━━━━━━━─  5          7`
fn peer_line(
    theme: &Theme,
    leader: NodeView<'_>,
    peer: NodeId,
    progress: &Progress,
) -> Line<'static> {
    let last_index = leader.log().last_index();
    let matched = progress.match_index.min(last_index);
    let filled_width = matched.0 * BAR_WIDTH / last_index.0.max(1);
    let bar = |sign: char, width: u64| (0..width).map(|_| sign).collect::<String>();
    let [thick_line, _, thin_line] = theme.signs.lanes;
    let indexes = format!("  {:<11}{:<3} ", progress.match_index.0, progress.next_index.0);
    Line::from(vec![
        Span::styled(format!("  {:<4}", peer.to_string()), theme.text()),
        Span::styled(bar(thick_line, filled_width), theme.line(leader.hard_state().term)),
        Span::styled(bar(thin_line, BAR_WIDTH - filled_width), theme.rule()),
        Span::styled(indexes, theme.loud().bold()),
    ])
}

fn peer_remark(
    view: &View<'_>,
    leader: NodeId,
    peer: NodeId,
    progress: &Progress,
) -> Span<'static> {
    let theme = view.theme;
    if !view.facts.reach.delivers(leader, peer) {
        Span::styled(format!("{} not reached", theme.signs.no), theme.lost())
    } else if !view.facts.reach.delivers(peer, leader) {
        Span::styled(format!("{} not heard", theme.signs.no), theme.lost())
    } else if progress.is_probing() {
        Span::styled("seeks a match", theme.label())
    } else if progress.unanswered() > 0 && !view.cluster.rules().is_pipelining() {
        Span::styled("awaits a reply", theme.label())
    } else if progress.unanswered() > 0 {
        Span::styled(format!("{} unanswered", progress.unanswered()), theme.label())
    } else {
        Span::raw("")
    }
}

fn add_timers(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    sheet.group("Its timers");
    if let Some(silent_ticks) = node.ticks_since_heartbeat() {
        let interval = view.cluster.setup().node.heartbeat_ticks;
        let elapsed = format!("{}/{interval}", silent_ticks.min(interval));
        let since = if node.raft().is_some_and(RaftNode::has_one_heartbeat_timer) {
            " since the last one"
        } else {
            ", the longest since an append"
        };
        let is_own = view.cluster.has_own_ticks(node.id(), view.cluster.now(), silent_ticks);
        let ticks = if is_own { "of its own ticks" } else { "ticks" };
        sheet.fact_with("heartbeat", elapsed, format!("{ticks}{since}"));
    } else {
        add_election_timer(view, node, sheet);
    }
    add_lease_or_promise(view, node, sheet);
    if let Some(timeout) = node.forced_timeout() {
        sheet.fact_with("timeout", view.facts.own_ticks(node, timeout), "set by you");
    }
    let rate = node.clock_rate();
    if rate != NORMAL_CLOCK_RATE {
        let factor = format!("{}.{:03}", rate / NORMAL_CLOCK_RATE, rate % NORMAL_CLOCK_RATE);
        sheet.fact_with("clock", factor, "times the usual rate");
    }
}

fn add_lease_or_promise(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let Some(raft) = node.raft().filter(|raft| raft.settings().lease) else {
        return;
    };
    let left = |ticks: u64| format!("{} left", view.facts.own_ticks(node, ticks));
    if let Some(lease) = raft.lease() {
        let elapsed = format!("{}/{}", lease.age, raft.settings().lease_ticks());
        sheet.fact_with(
            "lease",
            elapsed,
            format!("{}, from round {}", left(lease.left), lease.round),
        );
    } else if let Some((_, reason)) = missing_lease(node) {
        sheet.fact("lease", "none").text(reason);
    } else if let Some(promise) = raft.promise() {
        let length = raft.settings().election_ticks_min();
        sheet.fact_with("promise", format!("{}/{length}", promise.ago), left(length - promise.ago));
    } else {
        sheet.fact("promise", "none");
    }
}

fn add_election_timer(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let elapsed = match node.election_timer() {
        Some(ElectionTimer { drawn: timeout, left: ticks_left, .. }) => {
            format!("{}/{timeout}", timeout.saturating_sub(ticks_left))
        }
        None => "none".to_owned(),
    };
    match view.facts.timer(node) {
        TimerStatus::RunsOut { after: ticks_left, exact: is_exact } => {
            let about = if is_exact { "" } else { "of its own ticks; about " };
            let ticks = words::count(ticks_left, "tick", "ticks");
            sheet.fact_with("timer", elapsed, format!("{about}{ticks} left"));
        }
        status @ TimerStatus::Off => {
            sheet.fact_with("timer", elapsed, status.to_string());
        }
        status => {
            sheet.fact("timer", elapsed).text(status.to_string());
        }
    }
}

fn add_disk(node: NodeView<'_>, sheet: &mut Sheet) {
    sheet.group("Its disk");
    if let Some(damage) = node.damage() {
        sheet.fact("damage", "it cannot restart");
        sheet.text(words::escaped(&damage.to_string()));
        return;
    }
    let durable_index = node.durable_index();
    let last_index = node.log().last_index();
    let remark = if durable_index < last_index {
        format!("{} only in memory", words::entries(durable_index.next(), last_index))
    } else {
        "the whole log".to_owned()
    };
    if last_index == Index::ZERO {
        sheet.fact("on disk", "no entries");
    } else if durable_index == Index::ZERO {
        sheet.fact_with("on disk", "no entries", remark);
    } else {
        sheet.fact_with("on disk", format!("up to #{durable_index}"), remark);
    }
    if !node.syncs() {
        sheet.fact_with("sync", "off", "nothing more is synced");
    }
    if node.saves_pending() > 0 {
        sheet.fact_with("saves", node.saves_pending().to_string(), "written and not synced yet");
    }
    if node.messages_waiting() > 0 {
        let count = node.messages_waiting().to_string();
        sheet.fact_with("messages", count, "waiting for a save to reach the disk");
    }
    if let Some(crash) = node.scheduled_crash() {
        let (fault, when) = match crash {
            ArmedCrash::AtSync => ("crash", "at its next save".to_owned()),
            ArmedCrash::AtSend(count) => ("crash", format!("before it has sent {count} more")),
            ArmedCrash::WriteFails => ("failure", "at its next save".to_owned()),
        };
        sheet.fact_with("armed", fault, when);
    }
    sheet.fact_with("life", node.incarnation().to_string(), "times it was started");
}

fn add_waiting_clients(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let mut waiting = node.waiting();
    let requests: Vec<_> = waiting.by_ref().take(CLIENTS_MAX).collect();
    let reads: Vec<_> = node.reads().take(CLIENTS_MAX).collect();
    if requests.is_empty() && reads.is_empty() {
        return;
    }
    sheet.group("Waiting clients");
    for request in reads {
        let remark = match node.read_hold(request) {
            Some(ReadHold::Index { .. } | ReadHold::Apply { .. }) => {
                "answered once the leader's read index is applied"
            }
            _ => "answered once a majority confirms that it leads",
        };
        sheet.fact_with(request.to_string(), "a read", remark);
    }
    for (request, index) in requests {
        let record = view.simulation.requests().iter().rev().find(|record| record.id == request);
        let command = record.map(|record| words::request(view, &record.what)).unwrap_or_default();
        let (value, remark) = match index {
            Some(index) => {
                (format!("{command} as #{index}"), "answered once that entry is applied")
            }
            None => (command, "the process is not running"),
        };
        sheet.fact_with(request.to_string(), value, remark);
    }
    add_unlisted(waiting.count(), sheet);
}

fn add_faults(view: &View<'_>, node: NodeView<'_>, sheet: &mut Sheet) {
    let rules_off: Vec<_> = view.cluster.rules().off().collect();
    let is_cut_off = node.is_up() && view.facts.reach.is_cut_off(node.id());
    if rules_off.is_empty() && !is_cut_off {
        return;
    }
    sheet.group("Faults");
    if is_cut_off {
        let reachable = view.facts.reach.around(node.id());
        let servers = view.cluster.nodes().map(NodeView::id).collect();
        let direction = view.facts.reach.direction_among(node.id(), servers);
        let remark = match view.facts.reach.tally(node.id()).lacking() {
            Some(sets) => format!("no majority of {sets}"),
            None if direction == Direction::Outgoing => "a minority".to_owned(),
            None => "no majority".to_owned(),
        };
        sheet.fact_with("cut off", direction.phrase(reachable.listed()), remark);
    }
    for rule in rules_off {
        sheet.fact_with("rule off", rule.row().word, rule.row().sentence);
    }
}
