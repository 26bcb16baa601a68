//! Follows the offers of Now, and the advice in the status line of `n`, with the keys that they name. Each must do what it
//! says, and a remedy must leave the cluster better off.

use super::super::super::state::Verdict;
use super::super::coverage::Coverage;
use super::super::pane_text::{lines_in, numbers};
use super::runs::RandomRun;
use super::{act, check_runs, pass};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::action::{Request, RequestTarget};
use granary::cluster::event::Outcome;
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, Fact, NodeView};
use granary::explain::facts::{Committed, Facts};
use granary::explain::why::WhyQuestion;
use granary::ids::{NodeId, NodeSet};
use granary::node::event::CampaignCause;
use granary::node::{Event, Role};
use std::cmp::Reverse;

/// An offer that was followed.
struct Followed<'a> {
    before: ClusterView<'a>,
    after: ClusterView<'a>,
    window: &'a TestWindow,
    /// The server that the offer is about.
    server: NodeId,
}

type Judge = fn(&Followed<'_>) -> Verdict;

/// Each offer, with `N` for a number, and what must hold after it.
const REMEDIES: &[(&str, Judge)] = &[
    ("restart sN", |it| it.ends_fault_of_server(|node| !node.is_up())),
    ("resume sN", |it| it.ends_fault_of_server(NodeView::is_paused)),
    ("sync sN on", |it| it.ends_fault_of_server(|node| !node.syncs())),
    ("clock sN N", |it| it.ends_fault_of_server(|node| node.clock_rate() == 0)),
    ("heal the network", |it| it.ends_fault_of_links(|view, a, b| view.network().is_cut(a, b))),
    ("keep", |it| {
        it.ends_fault_of_links(|view, from, to| {
            view.network().losses().any(|lost| is_on_link(lost.link, from, to))
        })
    }),
    ("release", |it| {
        it.ends_fault_of_links(|view, from, to| {
            let mut held = view.messages_in_flight().filter(|flight| flight.held);
            view.network().holds().any(|held| is_on_link(held.link, from, to))
                || held.any(|flight| (flight.envelope.from, flight.envelope.to) == (from, to))
        })
    }),
    ("latency off", |it| {
        it.ends_fault_of_links(|view, from, to| view.network().latency(from, to) > 0)
    }),
    ("set checkquorum on", |it| {
        demand!(serves(it.after), "no leader lasts with it either");
        Ok(())
    }),
    ("crash outsider", |it| {
        demand!(!it.node_after().is_up(), "it is still up");
        demand!(!facts(it.before).has_no_quorum(), "there is no quorum");
        Ok(())
    }),
];

/// Remedies that random runs need too rarely for the test to demand that it meets them.
const RARE_REMEDIES: &[(&str, Judge)] = &[
    ("set loss N", |it| holds(it.is_needed_anyway())),
    ("timeout all random", |it| holds(it.is_needed_anyway())),
];

/// A part of the sentence that a round trip can outlast the timeout.
const TOO_SLOW: &str = "the election timeout (";
/// The offers beside that sentence.
const TIMING: &[&str] = &["latency off", "set delay N", "set sync N", "set election N..N"];

/// The offer to read from a server whose lease has outlived its leadership.
const READ: &str = "read sN KEY";

const OTHER_OFFERS: &[(&str, Judge)] = &[
    ("next", moves_on),
    ("step", moves_on),
    ("follow sN", moves_on),
    ("review the repair", |it| holds(it.window.app.simulation.history().has_future())),
    ("run", |it| holds(it.window.app.ui.clock.is_running())),
    ("start election", wins_election),
    ("write", |it| holds(it.after.leader().is_some_and(|leader| it.appends(leader)))),
    ("retry", |it| holds(it.after.leader().is_some_and(|leader| it.appends(leader)))),
    ("write to sN", |it| holds(it.appends(it.server))),
    ("stop writing", |it| holds(it.before.load().is_some() && it.after.load().is_none())),
    (READ, |it| {
        let read = it.window.app.simulation.requests().iter().next_back().expect("a request");
        holds(matches!(read.outcome, Some((Outcome::Seen { .. }, _))))
    }),
    ("crash sN", |it| holds(it.before.leader() == Some(it.server) && !it.node_after().is_up())),
    ("split", |it| {
        let facts = facts(it.after);
        let leader = it.before.leader().expect("a leader");
        holds(!facts.reach.has_majority(leader) && !facts.has_no_quorum())
    }),
];

/// The advice of `n` that is no remedy. It acts on the selected server, or opens a prompt.
const ADVICE: &[(&str, Judge)] = &[
    ("writes", |it| holds(it.after.leader().is_some_and(|leader| it.appends(leader)))),
    ("starts an election", moves_on),
    ("crashes a server", |it| holds(up_count(it.after) < up_count(it.before))),
    ("splits the network", moves_on),
];

fn holds(is_true: bool) -> Verdict {
    demand!(is_true, "it does not do what it says");
    Ok(())
}

fn up_count(view: ClusterView<'_>) -> usize {
    view.nodes().filter(|node| node.is_up()).count()
}

fn is_on_link(link: granary::cluster::action::Link, from: NodeId, to: NodeId) -> bool {
    link.from.is_none_or(|it| it == from) && link.to.is_none_or(|it| it == to)
}

fn moves_on(it: &Followed<'_>) -> Verdict {
    holds(it.after.last_event() > it.before.last_event())
}

fn facts(view: ClusterView<'_>) -> Facts<'_> {
    Facts::of(view, Committed::default())
}

/// The members by the log of the leader, or else by the most up-to-date log. A leader that is deposed for sure has no say.
fn members(view: ClusterView<'_>) -> NodeSet {
    let end = |node: NodeView<'_>| (node.log().last().term, node.log().last().index);
    let is_outdated = |leader: NodeView<'_>| {
        view.nodes().any(|it| {
            let commit = it.commit_index();
            it.log().term_at(commit).is_some_and(|term| (term, commit) > end(leader))
                && it.members_at(commit) != leader.members()
        })
    };
    let leader = view.leader().and_then(|id| view.node(id)).filter(|it| !is_outdated(*it));
    let mut nodes: Vec<_> = view.nodes().collect();
    nodes.sort_by_key(|node| Reverse(end(*node)));
    let mut all = leader.into_iter().chain(nodes).map(|node| node.members().all());
    all.find(|members| !members.is_empty()).unwrap_or(view.members().all())
}

/// The number of stretches of three election timeouts, out of 10, in which one server leads throughout and commits a write.
fn good_stretches(view: ClusterView<'_>) -> usize {
    let leadership = |copy: &Cluster| {
        let leader = copy.view().node(copy.view().leader()?)?;
        Some((leader.id(), leader.hard_state().term))
    };
    let (_, longest_timeout) = view.setup().node.election_ticks.unwrap_or((10, 19));
    let mut copy = view.fork();
    let write = Request::Set { key: b"plum"[..].into(), value: b"ripe"[..].into() };
    let is_good = |_: &u64| {
        let before = leadership(&copy);
        let mut events = act(&mut copy, &Action::Submit(RequestTarget::Leader, write.clone()));
        events.extend(pass(&mut copy, 3 * longest_timeout));
        let is_ok =
            |it: &ClusterEvent| matches!(it.fact, Fact::Answered { outcome: Outcome::Ok, .. });
        before.is_some() && leadership(&copy) == before && events.iter().any(is_ok)
    };
    (0..10).filter(is_good).count()
}

fn serves(view: ClusterView<'_>) -> bool {
    good_stretches(view) > 0
}

/// The server wins before its timer runs out again, and before any other server wins.
fn wins_election(it: &Followed<'_>) -> Verdict {
    let ends_it = |event: &ClusterEvent| match event.fact {
        Fact::Node(Event::Leader { .. }) => true,
        Fact::Node(Event::Campaign { why, .. } | Event::Precampaign { why, .. }) => {
            event.node == Some(it.server) && matches!(why, CampaignCause::Timeout { .. })
        }
        _ => false,
    };
    let end = pass(&mut it.after.fork(), 100).into_iter().find(ends_it);
    let wins = |event: &ClusterEvent| {
        event.node == Some(it.server) && matches!(event.fact, Fact::Node(Event::Leader { .. }))
    };
    let has_won = it.node_after().role() == Some(Role::Leader);
    demand!(has_won || end.as_ref().is_some_and(wins), "the election ends with {end:?}");
    Ok(())
}

impl Followed<'_> {
    fn node_after(&self) -> NodeView<'_> {
        self.after.node(self.server).expect("it exists")
    }

    fn appends(&self, leader: NodeId) -> bool {
        let last = |view: ClusterView<'_>| view.node(leader).map(|it| it.log().last_index());
        // It may be set to crash as it sends the entry.
        last(self.after) > last(self.before) || up_count(self.after) < up_count(self.before)
    }

    /// Whether the remedy is needed although it ends no fault of a member.
    fn is_needed_anyway(&self) -> bool {
        serves(self.after) && good_stretches(self.before) < 10
    }

    fn ends_fault_of_server<'a>(&'a self, has_fault: fn(NodeView<'a>) -> bool) -> Verdict {
        let before = self.before.node(self.server).expect("it exists");
        demand!(has_fault(before) && !has_fault(self.node_after()), "the fault is not ended");
        let is_member = members(self.before).contains(self.server);
        demand!(is_member || self.is_needed_anyway(), "it is no member");
        Ok(())
    }

    fn ends_fault_of_links(
        &self,
        has_fault: fn(ClusterView<'_>, NodeId, NodeId) -> bool,
    ) -> Verdict {
        let members = members(self.before);
        let is_faulty =
            |view| members.iter().any(|a| members.iter().any(|b| a != b && has_fault(view, a, b)));
        demand!(!is_faulty(self.after), "the fault is not ended");
        demand!(is_faulty(self.before) || self.is_needed_anyway(), "no member had the fault");
        Ok(())
    }

    fn does_no_harm(&self) -> Verdict {
        demand!(good_stretches(self.before) < 9 || serves(self.after), "no leader lasts any more");
        Ok(())
    }
}

/// An offer's keys, separated by spaces, and its words.
type Offer = (String, String);

fn now_pane(window: &mut TestWindow) -> (String, Vec<Offer>) {
    let mut lines = lines_in(&window.frame(), window.layout().summary());
    let last = lines.pop().filter(|line| line.starts_with('[')).unwrap_or_default();
    let offers = last.split('[').filter_map(|offer| offer.split_once("] "));
    let offers = offers.map(|(keys, words)| (keys.replace(" then ", " "), words.trim().to_owned()));
    (lines.join(" "), offers.filter(|(keys, _)| !keys.ends_with('z')).collect())
}

/// The advice after the status line's first sentence. A remedy gets the words that it has in Now.
fn advice_of(status: &str) -> Vec<Offer> {
    let Some((_, advice)) = status.split_once(" ticks").and_then(|(_, it)| it.split_once(". "))
    else {
        return Vec::new();
    };
    let offer = |clause: &str| {
        if let Some((statement, _)) = clause.strip_prefix("`:").and_then(|it| it.split_once('`')) {
            return Some((":".to_owned(), statement.to_owned()));
        }
        let clause = clause.replace(" then ", " ");
        let words = clause.split(' ').skip_while(|it| it.len() == 1).collect::<Vec<_>>().join(" ");
        let keys = clause.strip_suffix(&words)?.trim().to_owned();
        let is_remedy = ADVICE.iter().all(|(known, _)| *known != words);
        (keys != "R").then(|| (keys, if is_remedy { words.replacen("s ", " ", 1) } else { words }))
    };
    advice.trim_end_matches('.').split(", ").filter_map(offer).collect()
}

fn pattern_of(words: &str) -> String {
    let mut pattern = String::new();
    for letter in words.chars().map(|it| if it.is_ascii_digit() { 'N' } else { it }) {
        if letter != 'N' || !pattern.ends_with('N') {
            pattern.push(letter);
        }
    }
    pattern
}

fn follow(run: &mut RandomRun, (keys, words): &Offer, coverage: &mut Coverage) -> Verdict {
    let before = run.window.view().fork();
    // `latency off` also stands alone, as the end of a fault.
    let (_, in_now) = now_pane(&mut run.window);
    let is_timing = in_now.iter().any(|(_, it)| it.starts_with("set election"))
        && in_now.iter().any(|(_, it)| it == words);
    if keys == ":" {
        run.done.push(format!("[:{words}]"));
        run.window.line(words);
    } else if run.press(keys).app.ui.prompt.is_open() {
        // This prompt suggests nothing if no minority can have the leader.
        run.press(if words == "splits the network" { "1 Enter" } else { "Enter" });
    }
    let mut pattern = if words.starts_with("read ") { READ.to_owned() } else { pattern_of(words) };
    if is_timing && pattern.split("; ").all(|it| TIMING.contains(&it)) {
        let answer = run.window.app.simulation.why(WhyQuestion::Nothing).lines().join(" ");
        let is_too_slow = (now_pane(&mut run.window).0 + &answer).contains(TOO_SLOW);
        demand!(!is_too_slow, "the round trip is still too slow");
        pattern.split("; ").for_each(|it| coverage.judged(&format!("timing: {it}")));
        return Ok(());
    }
    let selected = run.window.app.view().selected().id();
    let named = numbers(words).first().filter(|_| pattern.contains("sN")).map(|id| NodeId(*id));
    let server = named.unwrap_or(selected);
    if pattern == "crash sN" && !members(before.view()).contains(server) {
        "crash outsider".clone_into(&mut pattern);
    }
    let followed =
        Followed { before: before.view(), after: run.window.view(), window: &run.window, server };
    let mut judges = REMEDIES.iter().chain(RARE_REMEDIES).chain(OTHER_OFFERS).chain(ADVICE);
    let (_, judge) = judges.find(|(known, _)| *known == pattern).ok_or("it has no judge")?;
    judge(&followed)?;
    if REMEDIES.iter().any(|(known, _)| *known == pattern) {
        followed.does_no_harm()?;
    }
    coverage.judged(&pattern);
    Ok(())
}

/// Follows one offer of Now, with the clock paused or running, or one piece of the advice of `n`.
fn follow_any(run: &mut RandomRun, coverage: &mut Coverage) -> Verdict {
    run.window.app.ui.status.clear();
    let mut offers = match run.below(6) {
        0 => now_pane(run.press("space")).1,
        1 | 2 => advice_of(&run.press("n").status_line()),
        _ => now_pane(&mut run.window).1,
    };
    let is_rare = |(keys, words): &Offer| keys == ":" || words == "starts an election";
    if offers.iter().any(is_rare) && run.below(4) > 0 {
        offers.retain(is_rare);
    }
    // Waiting is offered most of the time.
    if offers.len() > 1 && run.below(4) > 0 {
        offers.retain(|(_, words)| !["next", "step"].contains(&words.as_str()));
    }
    if !offers.is_empty() && run.is_safe() {
        let offer = &offers[run.below(offers.len())];
        let shown = run.window.shown();
        follow(run, offer, coverage).map_err(|why| format!("{offer:?}: {why}, on\n{shown}"))?;
    }
    if run.window.app.ui.clock.is_running() {
        run.press("space");
    }
    if run.window.app.simulation.history().has_future() {
        run.press("n");
    }
    run.window.keys("Esc");
    Ok(())
}

#[test]
fn every_offer_does_what_it_says_and_no_remedy_does_harm() {
    let timing = TIMING.iter().map(|it| format!("timing: {it}"));
    let offers = REMEDIES.iter().chain(OTHER_OFFERS).chain(ADVICE).map(|(it, _)| (*it).to_owned());
    let kinds: Vec<_> = offers.chain(timing).collect();
    let kinds: Vec<_> = kinds.iter().map(String::as_str).collect();
    check_runs(short_or_long(0..12, 0..120), &kinds, |run, coverage| {
        for _ in 0..10 {
            run.act();
            for _ in 0..3 {
                if run.is_safe() {
                    follow_any(run, coverage)?;
                }
            }
        }
        Ok(())
    });
}
