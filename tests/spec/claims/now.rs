//! The sentences of Now, read from drawn frames. What they say of the present is compared with the second Raft, and what
//! they say of the future is tried on a copy of the run. A sentence that has no judge fails the test.

use super::super::state::{Body, Role, Server, Spec, Verdict};
use super::coverage::Coverage;
use super::pane_text::numbers;
use super::repair::finish;
use super::truth::{Truth, image};
use crate::effort::short_or_long;
use crate::tui::frame_text::{blank, now_lines};
use granary::cluster::{Action, EventBuffer, PlanStatus};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::log::wire::decode_command;
use granary::play::{Instruction, Run, parse_play};
use granary::session::Simulation;
use granary::tui::draw::draw;
use granary::tui::ui::Ui;
use granary::tui::view::View;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

pub const NOW: &str = "sentence of Now";

/// Whether a sentence is true. It gets the numbers of the whole text up to its own end.
type Judge = fn(&Moment<'_>, &[u64]) -> bool;

/// Each sentence, with `N` for a number, `sN` also for a list of servers, and `W` for a write.
const SENTENCES: &[(&str, Judge)] = &[
    ("All servers are down", |m, _| m.up().count() == 0),
    ("Only N of N servers is up", |m, n| n == [1, m.size()] && m.up().count() == 1),
    ("Only N of N servers are up", |m, n| n == [m.up().count() as u64, m.size()]),
    ("No server can reach another", |m, _| m.best_reach() == 1),
    ("The largest group is N of N servers", |m, n| n == [m.best_reach(), m.size()]),
    ("Without a majority, a new write cannot be committed", |m, _| {
        m.best_reach() < m.majority()
            && m.leaders().all(|s| m.takes_write_in_vain(s.id) != Some(false))
    }),
    ("sN's W (#N) was never committed, and must go", |m, n| {
        let term = m.s(n[0]).memory.term_at(n[1]).expect("it has the entry");
        m.names_entry(n[0], n[1])
            && !m.truth.is_committed(LogPosition { index: Index(n[1]), term: Term(term) })
            && m.comes("tick 150", |spec| spec.servers[&n[0]].memory.term_at(n[1]) != Some(term))
    }),
    ("sN looks for the last entry that they share", |m, n| {
        m.leads(n[2]) && m.s(n[2]).followers[&n[0]].probing
    }),
    ("It conflicts with the log of the leader, sN", |m, n| {
        let mut pairs = m.s(n[0]).memory.first(n[1]).iter().zip(&m.s(n[2]).memory.log);
        m.leads(n[2]) && pairs.any(|(own, leaders)| own.term != leaders.term)
    }),
    ("sN is catching up with the leader's log", are_catching_up),
    ("sN are catching up with the leader's log", are_catching_up),
    ("sN's log now matches the leader's", |m, n| {
        m.truth.leader().is_some_and(|leader| leader.memory.log == m.s(n[0]).memory.log)
    }),
    ("The vote is split: no server can win term N", |m, n| {
        !m.comes("heal; restart all; tick 30", |spec| leaders(spec).any(|s| s.term() == n[0]))
    }),
    ("A new election needs a timer to run out", |m, n| {
        let has_begun = |spec: &Spec| spec.servers.values().any(|s| s.term() > n[0]);
        !m.comes("clock all 0; tick 30", has_begun)
    }),
    ("sN asks for votes", |m, n| {
        let mut packets = m.truth.spec.messages.values().filter(|it| it.term >= m.s(n[0]).term());
        m.is_candidate(n[0])
            && packets.any(|packet| match packet.body {
                Body::Ask { .. } => packet.from == n[0],
                Body::Vote { .. } => packet.to == n[0],
                _ => false,
            })
    }),
    ("sN is a candidate", |m, n| m.is_candidate(n[0])),
    ("It has N vote and needs N of N: a majority", has_votes),
    ("It has N votes and needs N of N: a majority", has_votes),
    ("sN compete for votes", |m, n| {
        n.len() > 1 && n.iter().all(|id| m.is_candidate(*id) && m.s(*id).term() == m.s(n[0]).term())
    }),
    ("The winner needs N of N: a majority", |m, n| {
        let is_won = m
            .truth
            .spec
            .servers
            .values()
            .any(|s| s.role == Role::Leader && s.term() == m.s(n[0]).term());
        !is_won && n.ends_with(&[m.majority(), m.size()])
    }),
    ("sN still acts as leader, but term N has begun", |m, n| {
        let has_begun = m.truth.spec.servers.values().any(|s| image(s).term >= n[1]);
        m.leaders().any(|s| s.id == n[0] && s.term() < n[1]) && has_begun
    }),
    ("It steps down as soon as it hears of that term", steps_down_at_first_message),
    ("sN copies W to the others", |m, n| {
        let leader = m.s(n[0]);
        let mut open = leader.commit + 1..=leader.memory.last_index();
        m.leads(n[0]) && open.any(|index| m.names_entry(n[0], index))
    }),
    ("sN copies each write to the others", |m, n| m.leads(n[0]) && m.run.view().load().is_some()),
    ("It commits the entry once it knows that N of N have it", |m, n| {
        let is_overdue = |s: &Server| {
            let own = (s.commit + 1..=s.memory.last_index())
                .find(|index| s.memory.term_at(*index) == Some(s.term()));
            own.is_some_and(|index| s.holders(index).len() as u64 >= n[1])
        };
        n[1..] == [m.majority(), m.size()]
            && !m.comes("tick 8", |spec| leaders(spec).any(is_overdue))
    }),
    ("sN still acts as leader, but reaches only N of N", |m, n| {
        m.leaders().any(|s| s.id == n[0]) && n[1..] == [m.reach(n[0]), m.size()]
    }),
    ("It takes new writes, but cannot commit them", |m, n| {
        m.takes_write_in_vain(n[0]) == Some(true)
    }),
    ("There is no leader to send heartbeats", |m, _| m.leaders().count() == 0),
    ("So the election timers run down", |m, _| {
        let left = |s: &Server| s.timer.expect("a timer").0;
        let ticks = m.up().map(left).min().expect("a server") - 1;
        // Within a tick, some servers have had theirs already.
        let expected = ticks.saturating_sub(m.run.view().is_mid_tick().into())..=ticks;
        let has_run = |spec: &Spec| {
            let passed = |s: &Server| left(s).checked_sub(left(&spec.servers[&s.id]));
            m.up().all(|s| passed(s).is_some_and(|passed| expected.contains(&passed)))
        };
        ticks == 0 || m.comes(&format!("tick {ticks}"), has_run)
    }),
    ("sN leads, and reaches N of N: a majority", |m, n| {
        m.leads(n[0]) && n[1..] == [m.reach(n[0]), m.size()]
    }),
    ("sN cannot win a new election while cut off", |m, n| {
        let is_new = |s: &Server| n[3..].contains(&s.id) && s.term() > m.s(s.id).term();
        n[3..].iter().all(|id| !m.can_talk(n[0], *id))
            && !m.comes("restart all; tick 40", |spec| leaders(spec).any(is_new))
    }),
    ("sN won with a majority, N of N votes", |m, n| {
        let votes = m.truth.won[&n[0]].0.len() as u64;
        m.leads(n[0]) && n[1..] == [votes, m.size()] && votes >= m.majority()
    }),
    ("Heartbeats restart the timers, so no election starts", |m, n| {
        let has_begun = |s: &Server| s.term() > m.s(n[0]).term() || s.role == Role::PreCandidate;
        !m.comes("tick 40", |spec| spec.servers.values().filter(|s| s.up).any(has_begun))
    }),
];

fn are_catching_up(m: &Moment<'_>, n: &[u64]) -> bool {
    let leader = m.truth.leader().expect("a leader");
    n.iter().all(|id| {
        m.can_talk(leader.id, *id) && !m.s(*id).memory.log.starts_with(&leader.memory.log)
    })
}

fn steps_down_at_first_message(m: &Moment<'_>, n: &[u64]) -> bool {
    let still_leads =
        |spec: &Spec| leaders(spec).any(|s| s.id == n[0] && s.term() == m.s(n[0]).term());
    let news_in_flight = |spec: &Spec| {
        let incoming = spec.messages.values().filter(|packet| packet.to == n[0]);
        incoming.filter(|it| it.term >= n[1] && !spec.cut.contains(&(it.from, it.to))).count()
    };
    let mut in_flight = news_in_flight(&m.truth.spec);
    let ignores_news = |spec: &Spec| {
        let before = in_flight;
        in_flight = news_in_flight(spec);
        in_flight < before && still_leads(spec)
    };
    !m.comes("tick 30", ignores_news) && m.comes("tick 30", |spec| !still_leads(spec))
}

fn has_votes(m: &Moment<'_>, n: &[u64]) -> bool {
    n[1..] == [m.s(n[0]).votes.len() as u64, m.majority(), m.size()]
}

fn leaders(spec: &Spec) -> impl Iterator<Item = &Server> {
    spec.servers.values().filter(|s| s.up && s.role == Role::Leader)
}

struct Moment<'a> {
    simulation: &'a Simulation,
    run: &'a Run,
    truth: &'a Truth,
    /// The write that the text names, if any.
    write: &'a str,
}

impl Moment<'_> {
    fn s(&self, id: u64) -> &Server {
        self.truth.server(NodeId(id))
    }

    fn up(&self) -> impl Iterator<Item = &Server> {
        self.truth.spec.servers.values().filter(|s| s.up)
    }

    fn leaders(&self) -> impl Iterator<Item = &Server> {
        leaders(&self.truth.spec)
    }

    fn size(&self) -> u64 {
        self.truth.spec.servers.len() as u64
    }

    fn majority(&self) -> u64 {
        self.size() / 2 + 1
    }

    fn can_talk(&self, a: u64, b: u64) -> bool {
        let cut = &self.truth.spec.cut;
        self.s(a).up && self.s(b).up && !cut.contains(&(a, b)) && !cut.contains(&(b, a))
    }

    fn reach(&self, id: u64) -> u64 {
        self.up().filter(|s| self.can_talk(id, s.id)).count() as u64
    }

    fn best_reach(&self) -> u64 {
        self.up().map(|s| self.reach(s.id)).max().unwrap_or(0)
    }

    fn is_candidate(&self, id: u64) -> bool {
        self.s(id).up && self.s(id).role == Role::Candidate
    }

    /// Whether it is the newest leader, and reaches a majority.
    fn leads(&self, id: u64) -> bool {
        self.truth.leader().is_some_and(|s| s.id == id) && self.reach(id) >= self.majority()
    }

    fn names_entry(&self, id: u64, index: u64) -> bool {
        let payload = &self.s(id).memory.entry(index).expect("it has the entry").payload;
        let name = decode_command(payload).map_or("no-op".to_owned(), |command| {
            command.in_brief(|bytes| String::from_utf8_lossy(bytes).into_owned())
        });
        // The name may be clipped, or be followed by a serial number.
        match self.write.split_once('…') {
            Some((start, _)) => name.starts_with(start),
            None => self.write == name || self.write.starts_with(&format!("{name} ")),
        }
    }

    /// Whether a write that a leader takes now stays uncommitted. `None` if it refuses the write.
    fn takes_write_in_vain(&self, id: u64) -> Option<bool> {
        let index = self.s(id).memory.last_index() + 1;
        let has_it = |s: &Server| s.memory.term_at(index) == Some(self.s(id).term());
        let submit = format!("submit s{id} set new 1");
        if !self.comes(&submit, |spec| has_it(&spec.servers[&id])) {
            return None;
        }
        let is_committed =
            |spec: &Spec| spec.servers.values().any(|s| has_it(s) && s.commit >= index);
        Some(!self.comes(&format!("{submit}; tick 30"), is_committed))
    }

    /// Whether the second Raft meets a condition at some step of these statements.
    fn comes(&self, line: &str, mut condition: impl FnMut(&Spec) -> bool) -> bool {
        let mut run = self.run.clone();
        let mut spec = self.truth.spec.clone();
        for action in actions(self.simulation, line) {
            run.begin(&Instruction::act(action)).expect("it can be done");
            loop {
                let mut buffer = EventBuffer::default();
                let status = run.advance(&mut buffer);
                spec.step(&buffer.events, run.view()).expect("the second Raft accepts the step");
                if condition(&spec) {
                    return true;
                }
                if status != Ok(PlanStatus::More) {
                    break;
                }
            }
        }
        false
    }
}

fn actions(simulation: &Simulation, line: &str) -> Vec<Action> {
    let statements = simulation.parse(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    let actions = statements.into_iter().filter_map(|statement| match statement.what {
        Instruction::Act { action, .. } => Some(action),
        _ => None,
    });
    actions.collect()
}

/// The write that a text names.
fn write_in(text: &str) -> Option<&str> {
    let between = |start, end| Some(text.split_once(start)?.1.split_once(end)?.0);
    let write = between("'s ", " (#").or_else(|| between(" copies ", " to the others"));
    write.filter(|write| *write != "each write")
}

/// A sentence as [`SENTENCES`] has it.
fn pattern_of(sentence: &str) -> String {
    let mut pattern = sentence.replace(|sign: char| sign.is_ascii_digit(), "N");
    for (several, one) in [("NN", "N"), ("sN, sN", "sN"), ("sN and sN", "sN")] {
        while pattern.contains(several) {
            pattern = pattern.replace(several, one);
        }
    }
    pattern
}

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let ui = Ui::default();
    let view = View::of(simulation, &ui);
    let layout = view.layout((80, 24));
    let mut frame = blank(layout.area);
    draw(&view, &layout, &mut frame);
    let lines = now_lines(&frame);
    let Some((_keys, lines)) = lines.split_last() else { return Ok(()) };
    let shown = lines.join(" ");
    let write = write_in(&shown);
    let text = write.map_or(shown.clone(), |write| shown.replacen(write, "W", 1));
    let moment =
        Moment { simulation, run, truth, write: write.unwrap_or_default().trim_matches('"') };
    let mut numbers_so_far = Vec::new();
    for sentence in text.trim().split_terminator('.').map(str::trim) {
        let pattern = pattern_of(sentence);
        let known = SENTENCES.iter().find(|(known, _)| *known == pattern);
        let (_, is_true) = known.ok_or(format!("`{sentence}` has no judge"))?;
        numbers_so_far.extend(numbers(sentence));
        if truth.follows {
            demand!(is_true(&moment, &numbers_so_far), "`{sentence}` is false, in `{shown}`");
            coverage.judged(&pattern);
            coverage.judged(NOW);
        } else {
            coverage.waived(NOW, "the second Raft has left the run");
        }
    }
    Ok(())
}

const SETTINGS: &[&str] = &[
    "prevote on",
    "checkquorum on",
    "noop off",
    "snapshot 4",
    "backtrack one",
    "delay 1..2",
    "sync 1",
    "election 10..11",
];

/// What people do with the keys. `A` and `B` are two servers, and `REST` the others.
const MOVES: &[&str] = &[
    "crash A",
    "crash leader",
    "crash all; restart A; restart B; restart all",
    "restart A",
    "restart all",
    "restart all; heal",
    "heal",
    "heal",
    "partition A B | REST",
    "isolate A",
    "isolate leader; submit set x V; tick 24; submit set y V; tick 4; heal",
    "isolate leader; tick 24; heal",
    "submit set x V",
    "submit A del x",
    "elect A",
    "elect A; elect B",
    "elect live",
    "step; step; step",
    "deliver A->B",
    "drop A->* all",
    "delay A->* 15 all",
    "dup A->*",
    "snapshot A",
    "read x",
    "transfer A B",
];

/// Faults with which most sentences would be false, each with its end.
const FAULTS: &[(&str, &str)] = &[
    ("cut A->B", "heal"),
    ("cut A B", "heal"),
    ("hold A->*", "release"),
    ("lose *->A heartbeat", "keep"),
    ("pause A", "resume A"),
    ("clock A 5", "clock A 1"),
    ("clock A 0.1", "clock A 1"),
    ("timeout A 2", "timeout A random"),
    ("sync A off", "sync A on"),
    ("set loss 50", "set loss 0"),
    ("set delay 1..12", "set delay 1"),
    ("set sync 12", "set sync 0"),
    ("set election off", "set election 10..19"),
    ("load 3", "load off"),
    ("crash A at send 2", "restart A"),
];

/// A move or a fault, and some single ticks.
fn random_line(rng: &mut Xoshiro256PlusPlus, size: usize) -> String {
    let ticks = "; tick".repeat(rng.random_range(0..8));
    let line = if rng.random_range(0..5) == 0 {
        let (fault, end) = FAULTS[rng.random_range(0..FAULTS.len())];
        format!("{fault}{ticks}; {}{ticks}; {end}; tick", MOVES[rng.random_range(0..MOVES.len())])
    } else {
        format!("{}{ticks}", MOVES[rng.random_range(0..MOVES.len())])
    };
    let mut servers: Vec<_> = (1..=size).map(|id| format!("s{id}")).collect();
    let a = servers.remove(rng.random_range(0..size));
    let b = servers.remove(rng.random_range(0..size - 1));
    let value = rng.random_range(0..1000).to_string();
    line.replace("REST", &servers.join(" ")).replace('A', &a).replace('B', &b).replace('V', &value)
}

fn judge_run(seed: u64, coverage: &mut Coverage) -> Verdict {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let size = rng.random_range(3..=7);
    let mut lines = vec![format!("cluster {size}; seed {seed}")];
    let settings = SETTINGS.iter().filter(|_| rng.random_range(0..5) == 0);
    lines.extend(settings.map(|setting| format!("set {setting}")));
    let setup = parse_play(&lines.join("\n")).expect("a header").setup;
    let mut run = Run::new(setup.clone());
    let mut simulation = Simulation::new(setup);
    let mut truth = Truth::new(run.view());
    for _ in 0..30 {
        for action in actions(&simulation, &random_line(&mut rng, size)) {
            if run.begin(&Instruction::act(action.clone())).is_err() {
                continue;
            }
            lines.push(granary::play::print::action_text(&action));
            finish(&mut run, &mut truth)?;
            simulation.begin(action);
            simulation.run_until_idle();
            truth.look(&run);
            check(&simulation, &run, &truth, coverage)
                .map_err(|why| format!("seed {seed}: {why}, after {}", lines.join("; ")))?;
        }
    }
    Ok(())
}

/// The runs of `fuzz` have so many faults at once that Now is mostly absent. Here they come and go.
#[test]
fn each_sentence_of_now_is_true_in_random_runs() {
    let seeds = super::seeds_or(short_or_long(0..12, 0..200));
    let mut coverage = Coverage::default();
    let wrong: Vec<_> = seeds.filter_map(|seed| judge_run(seed, &mut coverage).err()).collect();
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let patterns = SENTENCES.iter().map(|(pattern, _)| pattern);
    let missing: Vec<_> = patterns.filter(|pattern| !coverage.has_judged(pattern)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

/// A frame within a tick, a term that only a crashed server has, a rejection at index 0, and a term that all ignore.
#[test]
fn rare_runs_are_judged_too() {
    for seed in [459, 733, 2424, 2567] {
        assert_eq!(judge_run(seed, &mut Coverage::default()), Ok(()));
    }
}
