//! The logs that a user has given: their entries, their labels, their servers' state, and how to print them.

use super::command::GivenCommand;
use super::faults::{Links, Outage};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::Members;
use crate::raft::node::{Role, Rules, Tally};
use crate::raft::text::glyphs::width;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use crate::sim::explain::facts::makes_leader_stale;
use std::collections::BTreeMap;
use std::fmt;

pub(crate) const SERVERS_MAX: usize = 9;
pub(crate) const ENTRIES_MAX: u64 = 100;
pub(crate) const TERM_MAX: Term = Term(99);

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct GivenEntry {
    pub(crate) term: Term,
    pub(crate) command: Option<GivenCommand>,
}

impl fmt::Display for GivenEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.command.as_ref().and_then(GivenCommand::in_notation) {
            Some(command) => write!(f, "{}:{command}", self.term),
            None => write!(f, "{}", self.term),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct GivenLog {
    pub(crate) label: Option<String>,
    pub(crate) entries: Vec<GivenEntry>,
    pub(crate) state: GivenState,
    /// The given values that are not in `state`, because they contradict the entries.
    pub(crate) dropped: GivenState,
    pub(crate) outage: Option<Outage>,
}

/// The values of a server's variables, as far as they are given.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct GivenState {
    pub(crate) term: Option<Term>,
    pub(crate) vote: Option<GivenVote>,
    pub(crate) commit_index: Option<Index>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum GivenVote {
    Nobody,
    For(NodeId),
}

impl GivenVote {
    pub(crate) fn of(vote: Option<NodeId>) -> Self {
        vote.map_or(Self::Nobody, Self::For)
    }
}

impl GivenState {
    /// `currentTerm=3, votedFor=S2`, or nothing if no value is given.
    pub(crate) fn text(self, name: impl Fn(NodeId) -> String) -> String {
        let values = [
            self.term.map(|term| format!("currentTerm={term}")),
            self.vote.map(|vote| match vote {
                GivenVote::Nobody => "votedFor=null".to_owned(),
                GivenVote::For(server) => format!("votedFor={}", name(server)),
            }),
            self.commit_index.map(|index| format!("commitIndex={index}")),
        ];
        values.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}

/// The server that the text calls the leader, and its term if the text gives one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct StatedLeader {
    pub(crate) server: NodeId,
    pub(crate) term: Option<Term>,
}

/// The logs of one to nine servers. They need not be logs that Raft can produce.
///
/// `Display` writes them on one line, which [`Logs::parse`] reads back, without the labels and the state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Logs {
    pub(crate) servers: Vec<GivenLog>,
    /// The leader of the highest term.
    pub(crate) leader: Option<StatedLeader>,
    /// The servers that still act as the leaders of earlier terms.
    pub(crate) earlier_leaders: Vec<StatedLeader>,
    pub(crate) candidates: NodeSet,
    pub(crate) cuts: Links,
    /// The sentence on how the text was read, unless it was in the strict notation.
    pub(crate) guess: Option<String>,
    pub(crate) reading_notes: Vec<String>,
    /// The number of entries that were put before each log, because the given indexes start later.
    pub(crate) assumed_entries: u64,
}

impl Logs {
    pub(crate) fn new(servers: Vec<GivenLog>) -> Self {
        Self {
            servers,
            leader: None,
            earlier_leaders: Vec::new(),
            candidates: NodeSet::EMPTY,
            cuts: Links::new(),
            guess: None,
            reading_notes: Vec::new(),
            assumed_entries: 0,
        }
    }

    /// The term of each entry, for each server.
    pub fn terms(&self) -> Vec<Vec<Term>> {
        self.servers
            .iter()
            .map(|log| log.entries.iter().map(|entry| entry.term).collect())
            .collect()
    }

    /// The label that each server was given, if any.
    pub fn labels(&self) -> Vec<Option<&str>> {
        self.servers.iter().map(|log| log.label.as_deref()).collect()
    }

    /// The server that a label or a remark calls the leader.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader.map(|leader| leader.server)
    }

    /// The term of a leader, if the text gives it.
    pub(crate) fn term_led_by(&self, server: NodeId) -> Option<Term> {
        self.leader.iter().chain(&self.earlier_leaders).find(|it| it.server == server)?.term
    }

    pub(crate) fn leader_term(&self) -> Option<Term> {
        self.leader?.term
    }

    /// Whether any server's term, vote or commit index is given.
    pub(crate) fn has_state(&self) -> bool {
        self.servers.iter().any(|log| log.state != GivenState::default())
    }

    /// A server's values, including those that were dropped.
    pub(crate) fn given_values(&self, server: NodeId) -> GivenState {
        let GivenLog { state, dropped, .. } = self.log(server);
        GivenState {
            term: state.term.or(dropped.term),
            commit_index: state.commit_index.or(dropped.commit_index),
            ..*state
        }
    }

    pub(crate) fn role(&self, server: NodeId) -> Role {
        if self.leader.iter().chain(&self.earlier_leaders).any(|leader| leader.server == server) {
            Role::Leader
        } else if self.candidates.contains(server) {
            Role::Candidate
        } else {
            Role::Follower
        }
    }

    pub(crate) fn in_role(&self, role: Role) -> NodeSet {
        self.servers().filter(|server| self.role(*server) == role).collect()
    }

    pub(crate) fn has_roles(&self) -> bool {
        self.leader.is_some() || !self.candidates.is_empty()
    }

    /// Replaces all roles. Each leader leads its server's given term, if there is one.
    pub(crate) fn set_roles(&mut self, leaders: NodeSet, candidates: NodeSet) {
        let stated = |server| {
            let term = self.log(server).state.term.filter(|term| *term > Term::ZERO);
            StatedLeader { server, term }
        };
        let mut leaders: Vec<_> = leaders.iter().map(stated).collect();
        leaders.sort_by_key(|leader| leader.term.unwrap_or(self.log(leader.server).last().term));
        self.leader = leaders.pop();
        self.earlier_leaders = leaders;
        self.candidates = candidates;
    }

    /// The voters that a server reaches in both directions, including itself.
    pub(crate) fn reached(&self, server: NodeId, rules: Rules) -> Tally {
        let members = Members::new(self.servers().collect(), NodeSet::EMPTY);
        let is_running = self.log(server).outage.is_none();
        let reached = if is_running { self.reached_by(server) } else { NodeSet::EMPTY };
        Tally::for_members(server, members, rules).of(reached)
    }

    /// Whether the given terms show that a server is a stale leader.
    pub(crate) fn is_stale_leader(&self, server: NodeId, rules: Rules) -> bool {
        let term = |server| self.term_led_by(server).or(self.log(server).state.term);
        let leaders = self.in_role(Role::Leader).difference(self.crashed());
        if !leaders.contains(server) || term(server).is_none() {
            return false;
        }
        let ahead: NodeSet = self.servers().filter(|other| term(*other) > term(server)).collect();
        let reached = self.reached(server, rules);
        makes_leader_stale(!leaders.intersection(ahead).is_empty(), reached, reached.of(ahead))
    }

    pub(crate) fn longest_length(&self) -> usize {
        self.servers.iter().map(|log| log.entries.len()).max().unwrap_or_default()
    }

    /// Whether two entries with the same index and term have different commands.
    pub(crate) fn has_conflicting_commands(&self) -> bool {
        let mut commands = BTreeMap::new();
        self.servers.iter().flat_map(GivenLog::ends).any(|(end, entry)| {
            entry.command.as_ref().is_some_and(|it| *commands.entry(end).or_insert(it) != it)
        })
    }

    pub(crate) fn has_quoted_commands(&self) -> bool {
        self.to_string().contains('"')
    }

    /// Adds servers with empty logs until the cluster has this size, or nine servers.
    #[must_use]
    pub fn with_servers(&self, servers: usize) -> Self {
        // The guess lists the logs, so it no longer describes them.
        let mut logs = self.clone().without_guess();
        let has_labels = self.servers.iter().all(|log| log.label.is_some());
        let first_number = usize::from(!self.name(NodeId(1)).ends_with('0'));
        for slot in self.servers.len()..servers.min(SERVERS_MAX) {
            let label = has_labels.then(|| format!("S{}", first_number + slot));
            logs.servers.push(GivenLog { label, ..GivenLog::default() });
        }
        logs
    }

    /// The [`Self::reading_notes`], and then a sentence on which label became which server, if that is not obvious.
    pub fn notes(&self) -> Vec<String> {
        self.reading_notes.iter().cloned().chain(self.label_note()).collect()
    }

    /// Notes on how the text was parsed: what was ignored or ambiguous, and whether indexes were shifted or filled in.
    pub fn reading_notes(&self) -> &[String] {
        &self.reading_notes
    }

    /// Formats the logs as a table that [`Self::parse`] reads back: a header of indexes, and a row per server. Adds
    /// colons to the names if the parser needs them. If that is not enough, uses `s1`, `s2`, ... and lists the names in
    /// a comment.
    pub fn table(&self) -> Vec<String> {
        // Only the strict notation has commands in quotes, and it has no header.
        if self.has_quoted_commands() {
            return self.readable_rows();
        }
        let read =
            |table: &[String]| Self::parse_saved(&table.join("\n")).map(|logs| logs.to_string());
        let mut numbered = self.table_with(|server| server.to_string());
        let expected = read(&numbered);
        for colon in ["", ":"] {
            let table = self.table_with(|server| self.name(server) + colon);
            if read(&table) == expected {
                return table;
            }
        }
        numbered.extend(self.label_note().map(|note| format!("# {note}")));
        numbered
    }

    fn table_with(&self, name: impl Fn(NodeId) -> String) -> Vec<String> {
        let mut lines = vec![String::new()];
        lines.extend(self.servers().map(name));
        let name_width = lines.iter().map(|name| width(name)).max().unwrap_or_default();
        for line in &mut lines {
            line.push_str(&" ".repeat(name_width + 2 - width(line)));
        }
        for position in 0..self.longest_length().max(1) {
            let mut column = vec![format!("#{}", position + 1)];
            column.extend(self.servers.iter().map(|log| match log.entries.get(position) {
                Some(entry) => entry.to_string(),
                None if position == 0 => "-".to_owned(),
                None => String::new(),
            }));
            let cell_width = column.iter().map(|cell| width(cell)).max().unwrap_or_default() + 1;
            for (line, cell) in lines.iter_mut().zip(column) {
                line.push_str(&" ".repeat(cell_width - width(&cell)));
                line.push_str(&cell);
            }
        }
        lines.iter().map(|line| line.trim_end().to_owned()).collect()
    }

    pub(crate) fn by_server(&self) -> impl Iterator<Item = (NodeId, &GivenLog)> {
        (1..).map(NodeId).zip(&self.servers)
    }

    pub(crate) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.servers.len()).map(NodeId::at_slot)
    }

    pub(crate) fn log(&self, server: NodeId) -> &GivenLog {
        &self.servers[server.slot()]
    }

    /// Builds the tree of the logs. If they contradict each other, the error gives a reason for each log that conflicts
    /// with the ones before it, starting from the stated leader's.
    pub(crate) fn to_consistent(&self) -> Result<ConsistentLogs, String> {
        let mut servers: Vec<_> = self.servers().collect();
        self.consistent_subset(&servers).map_err(|_| {
            servers.sort_by_key(|server| Some(*server) != self.leader());
            let mut possible = Vec::new();
            let mut reasons = Vec::new();
            for server in servers {
                possible.push(server);
                if let Err(reason) = self.consistent_subset(&possible) {
                    possible.pop();
                    reasons.push(reason);
                }
            }
            reasons.join(". Also, ")
        })
    }

    fn consistent_subset(&self, servers: &[NodeId]) -> Result<ConsistentLogs, String> {
        let runs: Vec<_> = servers.iter().map(|server| self.log(*server).runs()).collect();
        let tree = LogTree::with_names(&runs, |position| self.name(servers[position.slot()]))?;
        let mut commands = BTreeMap::new();
        for &server in servers {
            for (end, entry) in self.log(server).ends() {
                let Some(command) = &entry.command else { continue };
                let (other, other_command) = *commands.entry(end).or_insert((server, command));
                if other_command != command {
                    return Err(format!(
                        "#{} from term {} is {other_command} in {}'s log and {command} in {}'s, but a leader \
                         creates only one entry at an index (§5.3)",
                        end.index,
                        end.term,
                        self.name(other),
                        self.name(server)
                    ));
                }
            }
        }
        commands.retain(|_, (_, command)| !command.is_noop());
        let commands = commands.into_iter().map(|(end, (_, command))| (end, command.clone()));
        Ok(ConsistentLogs { tree, commands: commands.collect() })
    }
}

/// Mutually consistent logs, and the client's command of each entry that has one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ConsistentLogs {
    pub(crate) tree: LogTree,
    pub(crate) commands: BTreeMap<LogEnd, GivenCommand>,
}

impl GivenLog {
    pub(crate) fn is_down(&self) -> bool {
        self.outage == Some(Outage::Down)
    }

    pub(crate) fn commit_index(&self) -> Index {
        self.state.commit_index.unwrap_or_default()
    }

    pub(crate) fn last(&self) -> LogEnd {
        self.ends().last().map_or(LogEnd::EMPTY, |(end, _)| end)
    }

    /// Whether the term of each entry equals its index.
    pub(crate) fn counts_up(&self) -> bool {
        self.ends().all(|(end, _)| end.term.0 == end.index.0)
    }

    pub(crate) fn may_be_indexes(&self) -> bool {
        self.entries.len() > 2 && self.counts_up()
    }

    pub(crate) fn has_sorted_terms(&self) -> bool {
        self.entries.is_sorted_by_key(|entry| entry.term)
    }

    /// The first index at which both logs have an entry, but with different terms or different commands.
    pub(crate) fn first_conflict_with(&self, other: &Self) -> Option<Index> {
        self.ends().zip(&other.entries).find_map(|((end, own), other)| {
            let commands = own.command.as_ref().zip(other.command.as_ref());
            (own.term != other.term || commands.is_some_and(|(own, other)| own != other))
                .then_some(end.index)
        })
    }

    /// The last entry of each run of equal terms.
    fn runs(&self) -> Vec<LogEnd> {
        let mut runs: Vec<LogEnd> = Vec::new();
        for (end, _) in self.ends() {
            runs.pop_if(|last| last.term == end.term);
            runs.push(end);
        }
        runs
    }

    fn ends(&self) -> impl Iterator<Item = (LogEnd, &GivenEntry)> {
        let indexed = (1..).map(Index).zip(&self.entries);
        indexed.map(|(index, entry)| (LogEnd { term: entry.term, index }, entry))
    }
}

impl fmt::Display for GivenLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.entries[..] {
            [] => f.write_str("-"),
            // Without the brackets, each digit could be read as a term.
            [only] if only.term.0 > 9 => write!(f, "[{only}]"),
            entries => {
                f.write_str(&entries.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))
            }
        }
    }
}

impl fmt::Display for Logs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let logs: Vec<_> = self.servers.iter().map(ToString::to_string).collect();
        f.write_str(&logs.join(" / "))
    }
}
