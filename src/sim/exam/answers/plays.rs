//! Generates plays (scripts for the simulator) that start from the given logs, or demonstrate an answer about them.

use super::Answers;
use super::elections::{ElectionOutcome, describe_refusals};
use super::repair::FollowerRepair;
use super::start::{PresetRoles, Start};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::NodeSettings;
use crate::raft::node::event::words::{entries, joined, nodes};
use crate::raft::node::settings::Backtrack;
use crate::raft::text::in_quotes;
use crate::sim::exam::model::command::GivenCommand;
use crate::sim::exam::model::given::{ConsistentLogs, GivenEntry, Logs};
use crate::sim::exam::solver::occurrence::Occurrence;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree, Round};

/// The settings for a run that the user may continue from the given logs. They match the answers' assumptions.
pub(crate) const PRESET_SETTINGS: [&str; 3] = ["pipeline off", "noop off", "backtrack one"];
/// The settings with which a play controls every election, and every entry that a follower gets.
const ROUND_SETTINGS: [&str; 5] =
    ["pipeline off", "election off", "batch 1", "noop off", "backtrack one"];
/// The settings for a repair, in which one append can carry a whole log and a no-op.
const REPAIR_SETTINGS: [&str; 3] = ["pipeline off", "election off", "batch 101"];

impl Answers {
    /// The title of [`Self::preset_play`].
    pub(crate) const TITLE: &str = "Your logs";
    /// The title of [`Self::what_if_play`].
    pub(crate) const WHAT_IF_TITLE: &str = "What if";

    /// The text of a play that only gives the servers these logs. All start in the same term and without a vote, so
    /// every server that can win does so if it starts the first election.
    ///
    /// The play is invalid if servers cannot even hold these logs, for example because the terms in a log decrease.
    pub fn preset_play(&self) -> String {
        let mut lines = header(Self::TITLE, self.logs.servers.len(), &PRESET_SETTINGS);
        lines.extend(self.presets(&Start::in_term(self.logs.servers.len(), self.preset_term())));
        lines.join("\n") + "\n"
    }

    /// Like [`Self::preset_play`], but each server has the term, the vote and the commit index that were given for it, and
    /// each stated leader and candidate has its role. Its statements cause the given faults. [`Self::notes`] names the values that cannot be used.
    pub fn start_play(&self) -> String {
        self.start_play_after(header(Self::TITLE, self.logs.servers.len(), &PRESET_SETTINGS))
    }

    /// Like [`Self::start_play`], but without any settings.
    pub(crate) fn what_if_play(&self) -> String {
        self.start_play_after(vec![
            format!("title \"{}\"", Self::WHAT_IF_TITLE),
            format!("cluster {}", self.logs.servers.len()),
        ])
    }

    fn start_play_after(&self, header: Vec<String>) -> String {
        [header, self.presets(&self.start()), self.logs.fault_statements()].concat().join("\n")
            + "\n"
    }

    fn presets(&self, start: &Start) -> Vec<String> {
        let word = |GivenEntry { term, command }: &GivenEntry| match command
            .as_ref()
            .map(GivenCommand::in_play)
        {
            Some(Some(command)) => format!("{term}:{command}"),
            Some(None) => format!("{term}n"),
            None => term.to_string(),
        };
        preset_lines(start, |server| {
            format!(
                "[{}]",
                self.logs.log(server).entries.iter().map(word).collect::<Vec<_>>().join(" ")
            )
        })
    }

    /// Returns the text of a play in which `candidate` starts the next election, or the reason why there is no such
    /// play.
    pub(crate) fn election_play(&self, candidate: NodeId) -> Result<String, String> {
        let given = self.possible_logs()?;
        if let Some(outage) = self.logs.log(candidate).outage {
            return Err(format!(
                "there is nothing to play: {} is {}",
                self.logs.name(candidate),
                outage.word()
            ));
        }
        let start = self.election_start();
        let ElectionOutcome { reached, failed_term, term, votes, ahead } =
            ElectionOutcome::of(&self.logs, &given.tree, &start, candidate);
        let mut script =
            Script::new(&self.logs, given, &format!("Can {candidate} win?"), &PRESET_SETTINGS);
        script.lines.extend([self.presets(&start), self.logs.fault_statements()].concat());
        let (count, needed, total) = (votes.counted().len(), votes.needed(), given.tree.logs.len());
        let others = |servers: NodeSet| servers.iter().filter(|server| *server != candidate);
        let requests =
            || others(reached).map(|voter| format!("deliver {candidate}->{voter} vote all"));
        let replies = |voters| {
            others(voters).map(|voter| format!("deliver {voter}->{candidate} vote-reply all"))
        };
        if let Some(failed) = failed_term {
            script.line(format!("elect {candidate}"));
            script.lines.extend(requests().chain(replies(reached)));
            script.note(&format!("{candidate} fails in term {failed}, because other servers have already voted in that term, or have a higher one."));
        }
        script.line(format!("elect {candidate}"));
        if total == 1 {
            script.note(&format!("{candidate} wins term {term}: its own vote is a majority."));
            return Ok(script.text());
        }
        script.note(&format!(
            "{candidate} asks for votes in term {term}. It needs {needed} of {total}, including its own."
        ));
        script.lines.extend(requests());
        if reached.len() < total {
            let absent = NodeSet::first(total as u64).difference(reached);
            script.preface.push(format!("{candidate} gets no reply from {}.", joined(absent)));
        }
        let reasons = describe_refusals(&given.tree, candidate, joined);
        script.note(&if reasons.is_empty() {
            let result = if count == total { ", so every server votes for it" } else { "" };
            format!("No log is more up to date than {candidate}'s{result}.")
        } else {
            format!("A server refuses if its log is more up to date than {candidate}'s: {reasons}.")
        });
        script.lines.extend(replies(reached.difference(ahead)));
        script.note(&if votes.is_enough() {
            format!("{candidate} wins term {term} with votes from {}.", joined(votes.counted()))
        } else {
            format!("{candidate} cannot win: it has {count} of the {needed} votes that it needs.")
        });
        Ok(script.text())
    }

    /// Returns the text of a play that produces these logs from empty ones, or the reason why there is no such play.
    pub fn origin_play(&self) -> Result<String, String> {
        let Occurrence::Yes { rounds, .. } = &self.occurrence else {
            return Err(self.occurrence_text());
        };
        let given = self.possible_logs()?;
        let mut script =
            Script::new(&self.logs, given, "How these logs came about", &ROUND_SETTINGS);
        script.tree = LogTree::empty(given.tree.logs.len());
        for round in rounds {
            script.round(round);
        }
        script.note("These are the given logs.");
        for server in given.tree.servers() {
            let log = log_text(&given.tree, given.tree.log(server), |_| None);
            script.line(format!("expect {server} log={log}"));
        }
        Ok(script.text())
    }

    /// Returns the text of a play that removes the entries `first..=last` of `term` from every server, or the reason
    /// why there is no such play.
    pub fn loss_play(&self, term: Term, first: Index, last: Index) -> Result<String, String> {
        let given = self.possible_logs()?;
        let first = LogEnd { term, index: first };
        let name = format!("{} from term {}", entries(first.index, last), first.term);
        let end = given.tree.term_ends().get(&first.term).copied();
        if !end.is_some_and(|end| given.tree.base(end.term).index < first.index && first <= end) {
            return Err(format!("No log has {name}."));
        }
        let mut script =
            Script::new(&self.logs, given, &format!("How to lose {name}"), &ROUND_SETTINGS);
        if given.tree.has(given.tree.safe_prefix(), first) {
            let openings = self.openings(&given.tree);
            let losing = openings.iter().filter(|it| !it.tree.has(it.tree.safe_prefix(), first));
            match losing.map(|opening| &opening.rounds[..]).min_by_key(|rounds| rounds.len()) {
                Some([round]) => script.begin_with_leader(self.present_state(), round),
                Some(_) => {
                    return Err(
                        "This loss needs two of the leaders to act, which Granary cannot play."
                            .to_owned(),
                    );
                }
                None => {
                    return Err(format!(
                        "Every future leader will have {name}, so no run can cause this loss."
                    ));
                }
            }
        } else {
            script.begin_in(self.term());
        }
        let rounds = script.tree.loss(first, script.term).expect("the entry is not safe");
        for round in &rounds {
            script.round(round);
        }
        script.note(&format!("No server has {name} any more."));
        let log = log_text(&script.tree, script.tree.logs[0], |_| None);
        script.line(format!("expect all log={log}"));
        Ok(script.text())
    }

    /// The text of a play that acts out [`Self::repair`], with a note on each of `follower`'s checks. It has additional
    /// servers with empty logs if their votes are needed. The error says why there is no play.
    pub fn repair_play(&self, leader: NodeId, follower: NodeId) -> Result<String, String> {
        let given = self.consistent.as_ref().ok_or_else(|| self.occurrence_text())?;
        let repair = self.repair(leader);
        let Some(follower_repair) = repair.followers.iter().find(|it| it.server == follower) else {
            return Err(repair
                .objection
                .unwrap_or_else(|| "There is no such follower.".to_owned()));
        };
        let term = repair.term;
        let tree = given.tree.at_election(term);
        let servers = tree.servers_to_elect(leader).max(self.larger_cluster().unwrap_or_default());
        let enlarged = ConsistentLogs {
            tree: given.tree.with_servers(servers),
            commands: given.commands.clone(),
        };
        let title = format!("How {leader} repairs {follower}'s log");
        let NodeSettings { noop, backtrack, .. } = self.repair_settings();
        let own_settings = [
            if noop { "noop on" } else { "noop off" },
            if backtrack == Backtrack::One { "backtrack one" } else { "backtrack term" },
        ];
        let settings = [&REPAIR_SETTINGS[..], &own_settings].concat();
        let mut script = Script::new(&self.logs, &enlarged, &title, &settings);
        if servers > tree.logs.len() {
            script
                .preface
                .push(format!("Servers with empty logs make this a cluster of {servers}."));
        }
        script.establish_leader(leader, term);
        script.run_consistency_checks(leader, follower_repair);
        script.tree.append(leader, term, noop.into());
        script.finish_repair(leader, term);
        Ok(script.text())
    }
}

pub(crate) fn header(title: &str, servers: usize, settings: &[&str]) -> Vec<String> {
    let mut lines = vec![format!("title \"{title}\""), format!("cluster {servers}")];
    lines.extend(settings.iter().map(|setting| format!("set {setting}")));
    lines
}

fn deliver_votes(candidate: NodeId) -> String {
    format!("deliver {candidate}->* vote all; deliver *->{candidate} vote-reply all")
}

/// The presets for a play that checks the logs' terms. A no-op becomes an ordinary entry.
fn presets(ConsistentLogs { tree, commands }: &ConsistentLogs, start: &Start) -> Vec<String> {
    preset_lines(start, |server| log_text(tree, tree.log(server), |entry| commands.get(&entry)))
}

fn preset_lines(start: &Start, log_of: impl Fn(NodeId) -> String) -> Vec<String> {
    let mut lines = Vec::new();
    for (server, (HardState { term, vote }, commit_index)) in (1..).map(NodeId).zip(&start.servers)
    {
        let log = log_of(server);
        let mut line = format!("preset {server} term={term} log={log}");
        line.extend(vote.map(|vote| format!(" vote={vote}")));
        line.extend((*commit_index > Index::ZERO).then(|| format!(" commit={commit_index}")));
        line.extend(start.roles.leaders.contains(server).then_some(" role=leader"));
        line.extend(start.roles.candidates.contains(server).then_some(" role=candidate"));
        lines.push(line);
    }
    lines
}

/// A log as a play writes it: `[1 1:x=3 2]`.
fn log_text<'a>(
    tree: &LogTree,
    log: LogEnd,
    command_of: impl Fn(LogEnd) -> Option<&'a GivenCommand>,
) -> String {
    let mut words = Vec::new();
    for run in tree.runs(log) {
        for index in (tree.base(run.term).index.0 + 1..=run.index.0).rev().map(Index) {
            words.push(match command_of(LogEnd { index, ..run }).and_then(GivenCommand::in_play) {
                Some(command) => format!("{}:{command}", run.term),
                None => run.term.to_string(),
            });
        }
    }
    words.reverse();
    format!("[{}]", words.join(" "))
}

/// A play that is being written, with the logs and the term that its servers have reached.
struct Script<'a> {
    given: &'a ConsistentLogs,
    tree: LogTree,
    term: Term,
    lines: Vec<String>,
    /// The sentences with which the next note begins.
    preface: Vec<String>,
}

impl<'a> Script<'a> {
    fn new(logs: &Logs, given: &'a ConsistentLogs, title: &str, settings: &[&str]) -> Self {
        let lines = header(title, given.tree.logs.len(), settings);
        let preface = logs.label_note().into_iter().collect();
        Self { given, tree: given.tree.clone(), term: Term::ZERO, lines, preface }
    }

    fn text(self) -> String {
        self.lines.join("\n") + "\n"
    }

    fn line(&mut self, line: impl Into<String>) {
        self.lines.push(line.into());
    }

    fn note(&mut self, text: &str) {
        let mut sentences = std::mem::take(&mut self.preface);
        sentences.push(text.to_owned());
        // A label may contain `$i`, which a play would take for the counter of `repeat`.
        self.line(format!("\nnote {}", in_quotes(&sentences.join(" ")).replace("$i", "\\$i")));
    }

    /// Writes an election. Every server gets the vote request, so all end in the same term. No append is delivered yet.
    fn election(&mut self, candidate: NodeId) {
        self.line(if self.tree.logs.len() == 1 {
            format!("elect {candidate}")
        } else {
            format!("elect {candidate}; {}", deliver_votes(candidate))
        });
    }

    /// Cuts the leader off from all followers outside `group`.
    fn connect(&mut self, leader: NodeId, mut group: NodeSet) {
        group.insert(leader);
        let others = self.tree.servers().collect::<NodeSet>().difference(group);
        if group.len() == 1 && !others.is_empty() {
            self.line(format!("isolate {leader}"));
        } else if !others.is_empty() {
            self.line(format!("partition {} | {}", group.listed(), others.listed()));
        }
    }

    /// Uses up the terms before `term` with elections that change no log.
    fn skip_to(&mut self, term: Term, candidate: NodeId) {
        let count = term.0 - self.term.next().0;
        if count == 0 {
            return;
        }
        let terms = match count {
            1 => format!("Term {}", term.0 - 1),
            _ => format!("Terms {} to {}", self.term.next(), term.0 - 1),
        };
        let repeat = if count == 1 { String::new() } else { format!("repeat {count}: ") };
        if self.tree.logs.len() == 1 {
            self.note(&format!("{terms}: {candidate} wins, but appends nothing."));
            self.line(format!("{repeat}elect {candidate}; crash {candidate}; restart {candidate}"));
        } else {
            self.note(&format!(
                "{terms}: {candidate} is cut off and gets no votes, so there is no leader."
            ));
            self.line(format!("isolate {candidate}\n{repeat}elect {candidate}\nheal"));
        }
    }

    /// Acts out a round. It ends with no leader, no message in flight and no cut link.
    fn round(&mut self, round: &Round) {
        let Round { term, leader, .. } = *round;
        self.skip_to(term, leader);
        let voters = nodes(self.tree.votes(leader).counted());
        let needs_election = true;
        self.lead(
            round,
            &format!("Term {term}: {leader} wins with votes from {voters}"),
            needs_election,
        );
    }

    /// Gives the servers their state, and acts out the rest of a leader's term. Then all servers enter one new term.
    fn begin_with_leader(&mut self, state: Start, round: &Round) {
        let Round { term, leader, .. } = *round;
        let highest = self.tree.servers().max_by_key(|it| state.term(*it)).unwrap_or(leader);
        let next_term = state.term(highest).next();
        let roles =
            PresetRoles { leaders: [leader].into_iter().collect(), ..PresetRoles::default() };
        self.lines.extend(presets(self.given, &Start { roles, ..state }));
        let needs_election = false;
        self.lead(round, &format!("{leader} still leads term {term}"), needs_election);
        self.note(&format!("{highest} asks for votes in term {next_term}, but crashes and restarts before it gets any."));
        self.line(format!(
            "elect {highest}; deliver {highest}->* vote all; crash {highest}; restart {highest}"
        ));
        self.term = next_term;
    }

    /// Acts out a leader's changes to the logs, after a note that begins with `prefix`.
    fn lead(&mut self, round: &Round, prefix: &str, needs_election: bool) {
        let Round { term, leader, .. } = *round;
        self.term = term;
        let base = self.tree.log(leader);
        self.tree.apply(round);
        let last = self.tree.log(leader);
        let mut prefixes: Vec<_> = round.copies.iter().map(|(_, log)| *log).collect();
        prefixes.sort_unstable();
        prefixes.dedup();
        let followers_where = |is_wanted: &dyn Fn(LogEnd) -> bool| -> NodeSet {
            round
                .copies
                .iter()
                .filter(|(_, log)| is_wanted(*log))
                .map(|(server, _)| *server)
                .collect()
        };
        let appended = match round.appended {
            0 => "nothing".to_owned(),
            _ => entries(base.index.next(), last.index),
        };
        let mut sentences = vec![format!("{prefix}, and appends {appended}.")];
        for &prefix in prefixes.iter().rev() {
            let followers = followers_where(&|log| log == prefix);
            let verb = if followers.len() == 1 { "gets" } else { "get" };
            sentences.push(format!(
                "{} {verb} {leader}'s log up to #{}.",
                joined(followers),
                prefix.index
            ));
        }
        sentences.push(format!("Then {leader} crashes and restarts."));
        self.note(&sentences.join(" "));
        if needs_election {
            self.election(leader);
        }
        // A follower that gets only part of the old entries must be cut off in the middle of its repair.
        let mut is_connected = false;
        for (follower, log) in round.copies.iter().filter(|(_, log)| *log < base) {
            self.connect(leader, NodeSet::from_iter([*follower]));
            self.line(format!("until {follower} log={}", log_text(&self.tree, *log, |_| None)));
            is_connected = true;
        }
        let mut last_appended = base.index;
        prefixes.retain(|prefix| *prefix >= base && *prefix != last);
        for prefix in prefixes.into_iter().chain([last]) {
            let followers = followers_where(&|log| log >= prefix);
            if is_connected && followers.len() + 1 == self.tree.logs.len() {
                self.line("heal");
            }
            self.connect(leader, followers);
            self.submit(leader, last_appended, prefix);
            if !followers.is_empty() {
                self.line("settle");
            }
            last_appended = prefix.index;
        }
        self.line(format!("crash {leader}; restart {leader}; heal"));
    }

    /// Gives the servers their logs, as followers in this term.
    fn begin_in(&mut self, term: Term) {
        self.lines.extend(presets(self.given, &Start::in_term(self.tree.logs.len(), term)));
        self.term = term;
    }

    /// Gives the servers their logs, and elects the leader unless it has entries from `term`. Ends with heartbeats in flight.
    fn establish_leader(&mut self, leader: NodeId, term: Term) {
        if self.tree.log(leader).term == term {
            self.lines.extend(presets(self.given, &Start::led_by(&self.tree, leader, term)));
            self.line(format!("heartbeat {leader}"));
            self.preface.push(format!("These are the given logs, in term {term}."));
            return;
        }
        self.begin_in(Term(term.0 - 1));
        // Send the vote requests before the note, so that a user who single-steps from the note sees this election.
        self.line(format!("elect {leader}"));
        self.note(&format!("These are the given logs. First, {leader} wins term {term}."));
        self.line(deliver_votes(leader));
    }

    /// Delivers the leader's appends, one round at a time, until this follower has accepted one.
    fn run_consistency_checks(&mut self, leader: NodeId, repair: &FollowerRepair) {
        let follower = repair.server;
        let last = self.tree.log(leader);
        let own = self.tree.log(follower);
        self.note(&format!(
            "{leader} leads. Its nextIndex for [{follower}] is {}, so it first sends prevLogIndex {}.",
            last.index.next(),
            last.index
        ));
        let later_checks = repair.rejected.iter().skip(1).chain([&repair.agrees_to]);
        for (&index, next_check) in repair.rejected.iter().zip(later_checks) {
            self.line(format!("deliver {leader}->* all"));
            let reason = if index > own.index {
                format!("[{follower} has no #{index}]")
            } else {
                let [own, sent] = [own, last].map(|log| self.tree.entry_at(log, index).term);
                format!("[{follower}'s #{index}] is from term {own}, not {sent}")
            };
            self.note(&format!(
                "{reason}, so {follower} rejects prevLogIndex {index}. {leader} will lower nextIndex to {}.",
                next_check.next()
            ));
            self.line(format!("deliver *->{leader} all"));
        }
        self.line(format!("deliver {leader}->* all"));
        self.line(format!("expect rejected {leader}->{follower} = {}", repair.rejected.len()));
        self.note(&format!(
            "[{follower}] accepts prevLogIndex {}. It {}.",
            repair.agrees_to,
            repair.describe_changes(&leader.to_string(), " and ")
        ));
    }

    /// Repairs the other followers, and commits the leader's whole log.
    fn finish_repair(&mut self, leader: NodeId, term: Term) {
        self.line("flush");
        let mut last = self.tree.log(leader);
        if last.term < term {
            self.note(&format!(
                "Every server has all of {leader}'s entries. To commit anything, {leader} needs an entry from term {term}, so it appends one."
            ));
            last = self.tree.append(leader, term, 1);
            self.submit(leader, last.index.prev(), last);
        }
        self.line("settle");
        self.note(&format!("All logs are equal, and committed up to #{}.", last.index));
        let log = log_text(&self.tree, last, |_| None);
        self.line(format!("expect all log={log} commit={}", last.index));
    }

    /// Has the leader append the entries after `last_appended`, up to `last`.
    fn submit(&mut self, leader: NodeId, last_appended: Index, last: LogEnd) {
        let command_at = |index| match self.given.commands.get(&LogEnd { index, ..last }) {
            Some(command) => command.in_play(),
            None => GivenCommand::default_at(LogPosition { index, term: last.term }).in_play(),
        };
        let commands: Vec<_> =
            (last_appended.0 + 1..=last.index.0).map(Index).filter_map(command_at).collect();
        // Only plain writes can share a statement.
        if commands.iter().any(|command| command.contains(' ')) {
            self.lines.extend(commands.iter().map(|command| format!("submit {leader} {command}")));
        } else if !commands.is_empty() {
            self.line(format!("submit {leader} {}", commands.join(" ")));
        }
    }
}
