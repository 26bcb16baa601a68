//! Random runs of one to nine servers, in which faults, features and changes of members come and go.

use crate::support::window::TestWindow;
use granary::node::RULES;
use granary::play::parse_play;
use granary::session::Simulation;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const SERVERS_MAX: usize = 9;

const SETTINGS: &[&str] = &[
    "prevote on",
    "checkquorum on",
    "lease on",
    "followerreads on",
    "noop off",
    "snapshot 4",
    "backtrack one",
    "delay 1..2",
    "sync 1",
];

/// `A` and `B` are two servers, `SOME` is any set of them, `NEW` is the next one to start, and `RULE` is a rule.
const MOVES: [&[&str]; 7] = [CLIENTS, PROCESSES, LINKS, MEMBERS, SWITCHES, ELECTIONS, ENDS];

/// The first line of each run, in turn. Most lead to a state that random moves rarely reach.
const OPENINGS: [&str; 12] = [
    "tick 30",
    "tick",
    "tick 30; submit set x 1; tick 9",
    "set lease on; tick 40; clock leader 0.1; isolate leader; tick 28; submit set x 1; tick 4",
    "set checkquorum off; set lease off; set prevote off; tick 30; submit set x 1; tick 9; remove A; tick 30",
    "tick 30; submit set x 1 c1:1; crash leader; restart all; tick 40",
    "tick 30; isolate leader; submit set x 1",
    "tick 30; isolate A; transfer leader A",
    "set prevote off; lose *->A vote-reply; elect A; tick 30",
    "set election off",
    "set delay 6; set sync 7",
    "tick 30; load 4; tick 9",
];

const CLIENTS: &[&str] = &[
    "submit set x VALUE",
    "submit A set y VALUE",
    "submit set x VALUE c1:1; tick 9",
    "read x",
    "read A x",
    "transfer leader A",
    "isolate A; transfer leader A",
    "snapshot A",
    "load 4; tick 9",
    "isolate leader; submit set x VALUE; tick 45",
    "isolate leader; submit set x VALUE; tick 45; heal; tick 2",
    "set lease on; tick 9; isolate leader",
    "set lease on; tick 9; clock leader 0.1; isolate leader; tick 28; submit set x VALUE; tick 4",
];

const PROCESSES: &[&str] = &[
    "crash A",
    "crash SOME",
    "crash leader",
    "pause A",
    "pause SOME",
    "sync A off",
    "sync SOME off",
    "clock A 0",
    "clock SOME 0; crash leader; restart all",
    "clock A 0.5",
    "clock A 2",
    "timeout A 12",
    "crash A at send 2",
    "crash A; rot A 1",
    "wipe A",
];

const LINKS: &[&str] = &[
    "isolate A",
    "isolate leader",
    "partition SOME",
    "cut A->B",
    "cut A B",
    "hold A->*",
    "hold *->A",
    "hold *->*",
    "lose *->A",
    "lose *->* vote-reply",
    "lose A->* append",
    "latency A 2",
    "latency A 6",
    "latency A 12; crash leader; elect A",
    "latency A->B 7",
    "latency *->* 2",
    "latency *->* 6; crash leader",
    "delay A->* 15 all",
];

const MEMBERS: &[&str] = &[
    "add NEW",
    "learner NEW",
    "learner NEW; tick 12; promote NEW",
    "remove A",
    "remove A; tick 9",
    "remove A; tick 9; crash A",
    "remove A; tick 9; isolate A",
    "remove A; tick 9; pause A",
    "remove A; tick 9; hold A->*",
    "remove A; tick 9; crash B",
    "crash A; crash B; remove A",
    "members SOME",
    "members SOME NEW",
    "members SOME NEW; tick 12",
    "add NEW; partition A NEW",
];

const SWITCHES: &[&str] = &[
    "set prevote on",
    "set prevote off",
    "set checkquorum on",
    "set checkquorum off",
    "set lease on",
    "set lease off",
    "set followerreads on",
    "set snapshot 2",
    "set heartbeat 5",
    "set election 20..40",
    "set election off",
    "set delay 1..3",
    "set delay 7",
    "set sync 7",
    "set delay 6; set sync 5",
    "set loss 10",
    "break RULE",
];

const ELECTIONS: &[&str] = &[
    "elect A",
    "elect A; settle",
    "elect A; elect B",
    "crash leader; restart all; elect A; elect B",
    "crash leader; restart all; elect SOME; step",
    "step; step; step",
    "tick 25",
    "tick 60",
];

const ENDS: &[&str] = &[
    "heal",
    "restart all",
    "heal; restart all; resume all; tick 40",
    END_OF_FAULTS,
    END_OF_FAULTS,
    END_OF_FAULTS,
];

const END_OF_FAULTS: &str = "heal; keep; release; latency off; restart all; resume all; sync all on; clock all 1; \
    timeout all random; load off; set loss 0; set delay 1; set sync 0; set heartbeat 3; set election 10..19; tick 50";

pub struct RandomRun {
    pub window: TestWindow,
    /// The header, and then the statements and keys so far.
    pub done: Vec<String>,
    opening: Option<&'static str>,
    rng: Xoshiro256PlusPlus,
}

impl RandomRun {
    pub fn new(seed: u64) -> Self {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let size = [1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7, 8, 9][rng.random_range(0..14)];
        let pipeline = if rng.random() { "on" } else { "off" };
        let mut done = vec![format!("cluster {size}; seed {seed}; set pipeline {pipeline}")];
        let settings = SETTINGS.iter().filter(|_| rng.random_ratio(1, 5));
        done.extend(settings.map(|setting| format!("set {setting}")));
        let setup = parse_play(&done.join("; ")).expect("it is a header").setup;
        let window = TestWindow::at(Simulation::new(setup)).sized(118, 50);
        let opening = OPENINGS[usize::try_from(seed).expect("a small seed") % OPENINGS.len()];
        Self { window, done, opening: Some(opening), rng }
    }

    pub fn below(&mut self, end: usize) -> usize {
        self.rng.random_range(0..end)
    }

    /// A random line, which may be impossible.
    pub fn next_line(&mut self) -> String {
        let moves = MOVES[self.below(MOVES.len())];
        let line = self.opening.take().unwrap_or(moves[self.below(moves.len())]);
        let line = line.to_owned() + &"; tick".repeat(self.below(4));
        let size = self.window.view().node_count();
        let a = self.below(size);
        let b = (a + 1 + self.below(size.max(2) - 1)) % size;
        let name = |slot: usize| format!("s{}", slot + 1);
        let some: Vec<_> = (0..size).filter(|it| *it == a || self.rng.random()).map(name).collect();
        let words = [
            ("RULE", RULES[self.below(RULES.len())].word.to_owned()),
            ("VALUE", self.below(1000).to_string()),
            ("SOME", some.join(" ")),
            ("NEW", name(size.min(SERVERS_MAX - 1))),
            ("A", name(a)),
            ("B", name(b)),
        ];
        words.iter().fold(line, |line, (word, text)| line.replace(word, text))
    }

    /// Runs the statements of a random line that are possible.
    pub fn act(&mut self) {
        for statement in self.next_line().split("; ") {
            self.run(statement);
        }
    }

    /// Returns whether the statement can be read.
    pub fn run(&mut self, statement: &str) -> bool {
        let simulation = &mut self.window.app.simulation;
        let is_valid = simulation.queue_line(statement).is_ok();
        if is_valid {
            simulation.run_until_idle();
            self.done.push(statement.to_owned());
        }
        is_valid
    }

    pub fn press(&mut self, keys: &str) -> &mut TestWindow {
        self.done.push(format!("[{keys}]"));
        self.window.app.ui.status.clear();
        self.window.keys(keys)
    }

    /// Whether no invariant has been violated. After that, the window offers nothing.
    pub fn is_safe(&self) -> bool {
        self.window.app.simulation.violations().is_empty()
    }
}
