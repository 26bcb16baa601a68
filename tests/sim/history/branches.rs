//! Large trees of branches: their indexes give the same answers as a search through all branches.

use granary::cluster::Setup;
use granary::cluster::event::EventId;
use granary::history::{BranchId, Moment, Tree};
use granary::play::{Instruction, parse_play};
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use granary::session::feed::branches::{Branches, Dated};

const LINES: [&str; 9] = [
    "tick",
    "until leader max 3",
    "tick 2",
    "tick 3",
    "tick 5",
    "elect s1",
    "elect s2",
    "crash s3",
    "step 4",
];

fn branch_ids(tree: &Tree) -> impl Iterator<Item = BranchId> + use<> {
    (0..tree.branch_count()).map(BranchId)
}

fn ancestry(tree: &Tree, branch: BranchId) -> impl Iterator<Item = BranchId> {
    std::iter::successors(Some(branch), |it| Some(tree.fork(*it)?.branch))
}

/// The branch that an instruction must follow or begin, found by trying every branch.
fn expected_branch(tree: &Tree, here: Moment, instruction: &Instruction) -> BranchId {
    if here.steps == tree.len(here.branch) {
        return here.branch;
    }
    let has_it_next = |branch: &BranchId| {
        let next = tree.after(*branch, here.steps).filter(|next| next.start == here.steps);
        here.steps <= tree.shared(*branch, here.branch)
            && next.and_then(|next| next.what()).as_ref() == Some(instruction)
    };
    let mut branches = std::iter::once(here.branch).chain(branch_ids(tree));
    branches.find(has_it_next).unwrap_or(BranchId(tree.branch_count()))
}

fn listed_events(simulation: &Simulation) -> Vec<EventId> {
    let feed = simulation.feed();
    let events: Vec<_> = (0..feed.len()).filter_map(|index| Some(feed.get(index)?.id)).collect();
    assert!(feed.newest_first().map(|event| event.id).eq(events.iter().rev().copied()));
    events
}

/// Acts at random moments, mostly recent ones so that the tree gets deep, and checks each choice of a branch.
fn grown_tree(seed: u64) -> Simulation {
    let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
    let mut pick = |count: usize| usize::try_from(rng.range(0..=count as u64 - 1)).unwrap();
    let mut simulation = Simulation::new(Setup::default());
    let mut visited = vec![(Moment::default(), Vec::new())];
    for round in 0..300 {
        let reach = if round % 10 == 0 { visited.len() } else { visited.len().min(3) };
        let (moment, events) = &visited[visited.len() - 1 - pick(reach)];
        simulation.go_to(*moment).unwrap();
        assert_eq!(listed_events(&simulation), *events, "seed {seed}, round {round}");
        if pick(4) == 0 {
            simulation.tick_back().unwrap();
        }
        let line = LINES[pick(LINES.len())];
        let instruction = &parse_play(line).unwrap().statements[0].what;
        let history = simulation.history();
        let expected = expected_branch(history.tree(), history.here(), instruction);
        simulation.queue_line(line).unwrap();
        simulation.run_until_idle();
        // The search knows only instructions that are recorded as they were typed, unlike merged ticks and a failed `until`.
        if line != "tick" && !line.starts_with("until") {
            assert_eq!(simulation.history().here().branch, expected, "seed {seed}, round {round}");
        }
        visited.push((simulation.history().here(), listed_events(&simulation)));
    }
    simulation
}

#[test]
fn a_deep_tree_answers_as_a_walk_through_its_branches_does() {
    for seed in 0..3 {
        let simulation = grown_tree(seed);
        let tree = simulation.history().tree();
        let order = tree.in_order();
        assert_eq!(order.len(), tree.branch_count());
        assert!(order.iter().any(|(_, depth)| *depth >= 8), "seed {seed} gives a shallow tree");
        let mut record_count = 0;
        for (branch, depth) in order {
            assert_eq!(ancestry(tree, branch).count(), depth + 1);
            let fork_steps = tree.fork(branch).map_or(0, |fork| fork.steps);
            record_count += tree.path(branch, fork_steps, u64::MAX).count();
            for steps in (0..=tree.len(branch)).step_by(7).chain([fork_steps]) {
                let moment = Moment { branch, steps };
                let has_step = |it: &BranchId| tree.fork(*it).is_none_or(|it| it.steps < steps);
                assert_eq!(Some(tree.owner(moment).branch), ancestry(tree, branch).find(has_step));
                for other in branch_ids(tree).step_by(11) {
                    assert_eq!(tree.passes(other, moment), steps <= tree.shared(other, branch));
                }
            }
        }
        assert_eq!(tree.record_count(), record_count);
    }
}

struct Item(EventId);

impl Dated for Item {
    fn event(&self) -> EventId {
        self.0
    }
}

#[test]
fn more_branches_than_the_feed_has_room_for_keep_one_item_each() {
    let mut branches = Branches::new(2);
    for number in 0..100 {
        branches.begin(BranchId(number), EventId::default());
        branches.push(BranchId(number), Item(EventId(1)));
    }
    assert_eq!(branches.len(), 100);
}

#[test]
fn a_full_feed_halves_its_longest_list_and_keeps_the_newest_items() {
    let mut branches = Branches::new(8);
    for number in 0..200 {
        branches.begin(BranchId(number), EventId::default());
        // Without `switch_path`, the path has the lists before the last one that was halved.
        let earlier_count = branches.len();
        assert!(earlier_count <= 64.max(number), "{earlier_count} items before branch {number}");
        let events: Vec<_> = (1..=1 + number as u64 % 8).map(EventId).collect();
        for event in &events {
            branches.push(BranchId(number), Item(*event));
        }
        let kept = (earlier_count..branches.len()).filter_map(|index| branches.get(index));
        assert!(kept.map(|item| item.0).eq(events), "branch {number}");
        assert!((0..branches.len()).all(|index| branches.get(index).is_some()), "branch {number}");
    }
}
