//! The plays of the rulebook, in `assets/plays/rules`. With its rule off, each play raises an alarm or makes no progress.
//! With the rule on, the same play passes.

use crate::support::loops::LoopGuard;
use crate::support::play_files::plays_below;
use crate::support::play_files::{package_root, read_play};
use granary::check::{INVARIANTS, Invariant, Violation};
use granary::cluster::action::Action;
use granary::cluster::{EventBuffer, PlanStatus};
use granary::fuzz::GOALS;
use granary::ids::Tick;
use granary::node::rules::Rule;
use granary::node::{RULES, RuleName};
use granary::play::{Half, Instruction, Play, Run, Script, Statement, parse_play};
use granary::session::OpenPlay;
use granary::session::{
    BUDGET, NoObserver, RULE_PLAYS, Simulation, StatementOutcome, Verdict, run_play,
};

/// Violations that users can observe: differing stores, a false answer to a client, or a write undone by an older one.
const DISASTERS: [Invariant; 4] = [
    Invariant::StateMachineSafety,
    Invariant::AcknowledgedKept,
    Invariant::Linearizable,
    Invariant::ExactlyOnce,
];

/// Rules whose alarm leads to no disaster, with the reason. Their plays say so in `about`.
const HARMLESS: &[(RuleName, &str)] = &[
    (
        RuleName::MatchStartsUnknown,
        "what is presumed is of older terms, and only an entry of the own term commits by counting",
    ),
    (RuleName::MatchNeverBack, "a leader that believes less commits later, never wrongly"),
    (
        RuleName::CommitNeverBack,
        "the majority still holds what is committed, and what was applied stays applied",
    ),
    (
        RuleName::SnapshotReplacesConflict,
        "the next entry that the leader sends conflicts with what was left, and replaces it",
    ),
];

#[test]
fn every_rule_has_one_play_which_breaks_it_and_no_other() {
    let names: Vec<_> = RULE_PLAYS.iter().map(|play| play.name).collect();
    let wanted: Vec<_> = RULES.iter().map(|rule| format!("rules/{}", rule.word)).collect();
    assert_eq!(names, wanted);
    assert_eq!(plays_below(&["assets/plays/rules"]).len(), RULES.len());
    for (rule, play) in plays() {
        assert_eq!(broken_by(&play), [rule.name], "{}", rule.word);
        let title = play.title.unwrap_or_default();
        assert!(title.starts_with(&format!("{}: ", rule.word)), "{title}");
        let source = rule.source.split(", ").next().unwrap_or_default();
        let source = source.replace("Fig.", "Figure").replace("diss. ", "Dissertation §");
        let about = play.about.unwrap_or_default();
        assert!(
            about.starts_with(&source) || about.starts_with(&format!("The {source}")),
            "{}: {about}",
            rule.word
        );
    }
}

#[test]
fn every_rule_protects_an_invariant_or_a_liveness_goal() {
    for rule in RULES {
        let is_invariant = INVARIANTS.iter().any(|row| row.word == rule.protects);
        assert!(is_invariant || is_liveness(rule), "{} protects {}", rule.word, rule.protects);
    }
}

#[test]
fn without_its_rule_a_play_ends_in_a_disaster_or_makes_no_progress() {
    for (rule, play) in plays_with_either_setting() {
        let (run, verdict) = run_play(&play, BUDGET, &mut NoObserver);
        let rung: Vec<_> = violations(&run).map(|rung| rung.invariant).collect();
        if is_liveness(rule) {
            assert!(matches!(verdict, Verdict::Failed { .. }), "{} is not missed", rule.word);
            assert_eq!(rung, [], "{}", rule.word);
            continue;
        }
        assert_eq!(verdict, Verdict::Held, "{}", rule.word);
        assert_eq!(rung[0].row().word, rule.protects, "{}", rule.word);
        let is_seen = rung.iter().any(|invariant| DISASTERS.contains(invariant));
        let is_harmless = HARMLESS.iter().any(|(name, _)| *name == rule.name);
        assert_eq!(is_seen, !is_harmless, "{}: {rung:?}", rule.word);
    }
}

#[test]
fn with_its_rule_a_play_holds() {
    for (rule, play) in plays_with_either_setting() {
        let (_, verdict) = run_play(&play.with_all_rules_on(), BUDGET, &mut NoObserver);
        assert_eq!(verdict, Verdict::Held, "{}", rule.word);
    }
}

#[test]
fn a_rules_play_has_notes_for_both_the_broken_and_the_mended_run() {
    let tells = |play: &Play, half| {
        let mut all = play.statements.iter().map(|statement| &statement.what);
        all.any(|instruction| matches!(instruction, Instruction::Only(of, what) if *of == half && matches!(**what, Instruction::Note(_))))
    };
    for (rule, play) in plays() {
        assert!(tells(&play, Half::Broken), "{}", rule.word);
        // A liveness rule's play reaches its end only with the rule on.
        let tells_whole = tells(&play, Half::Whole) || is_liveness(rule);
        assert!(tells_whole, "{}", rule.word);
    }
}

#[test]
fn a_rules_play_expects_each_alarm_before_its_next_action() {
    for (rule, play) in plays().filter(|(rule, _)| !is_liveness(rule)) {
        let (mut run, mut script) = (Run::new(play.setup.clone()), Script::default());
        for (place, statement) in play.statements.iter().enumerate() {
            run_statement(&mut script, &mut run, statement);
            let ends = play.statements.get(place + 1).is_none_or(is_action);
            let mut broken = run.checker().violations().iter();
            let unnamed = broken.find(|violation| ends && script.is_unexpected(violation));
            let after = statement.place;
            assert_eq!(unnamed, None, "{}, after {after}", rule.word);
        }
    }
}

#[test]
fn a_rules_play_shows_only_the_notes_for_the_rules_in_force() {
    let shipped = shipped("rules/majority");
    let last = |half| {
        let notes = shipped.statements.iter().map(|statement| &statement.what);
        let mut notes = notes.filter_map(|instruction| match instruction {
            Instruction::Only(of, what) if *of == half => Some(&**what),
            _ => None,
        });
        notes.rfind(|instruction| matches!(instruction, Instruction::Note(_))).cloned()
    };
    for (play, half) in
        [(shipped.clone(), Half::Broken), (shipped.clone().with_all_rules_on(), Half::Whole)]
    {
        let statements = play.statements.len();
        let name = "rules/majority".to_owned();
        let mut simulation = Simulation::open(OpenPlay::new(name, play));
        let mut seen = Vec::new();
        let mut guard = LoopGuard::new("the end of the play");
        while simulation.queue_next_statement() {
            guard.count();
            let said = simulation.run_until_idle();
            assert!(!matches!(said, Some(StatementOutcome::Failed { .. })), "{said:?}");
            seen.extend(simulation.pages().text().map(str::to_owned));
        }
        let Some(Instruction::Note(note)) = last(half) else {
            panic!("each half has a note of its own");
        };
        assert!(seen.iter().any(|seen| **seen == *note.words), "{half:?}");
        let Some(Instruction::Note(other)) = last(other_than(half)) else {
            panic!("each half has a note of its own");
        };
        assert!(seen.iter().all(|seen| **seen != *other.words), "{half:?}");
        assert_eq!(simulation.play().map(|(_, begun)| begun), Some(statements));
        assert_eq!(simulation.view().now(), Tick(0));
    }
}

fn other_than(half: Half) -> Half {
    match half {
        Half::Broken => Half::Whole,
        Half::Whole => Half::Broken,
    }
}

/// Every rule with its play.
fn plays() -> impl Iterator<Item = (&'static Rule, Play)> {
    RULES.iter().map(|rule| (rule, shipped(&format!("rules/{}", rule.word))))
}

/// Every rule with its play, and again with a version of that play in which the leader pipelines.
pub fn plays_with_either_setting() -> impl Iterator<Item = (&'static Rule, Play)> {
    plays().chain(plays().map(|(rule, play)| (rule, pipelined(rule, play))))
}

/// Most plays need only the other setting. The rest have a file in `tests/plays/pipelined`.
fn pipelined(rule: &Rule, mut play: Play) -> Play {
    let path = package_root().join(format!("tests/plays/pipelined/{}.play", rule.word));
    if path.exists() {
        return read_play(&path);
    }
    play.setup.rules = play.setup.rules.with_pipelining(true);
    play
}

fn shipped(name: &str) -> Play {
    let shipped = granary::session::shipped_play(name);
    let text = shipped.map_or("", |play| play.text);
    parse_play(text).unwrap_or_else(|mistake| panic!("{name}:{mistake}"))
}

fn is_liveness(rule: &Rule) -> bool {
    GOALS.iter().any(|goal| goal.word == rule.protects)
}

/// The rules that a play switches off, in its header or later.
fn broken_by(play: &Play) -> Vec<RuleName> {
    let later = play.statements.iter().filter_map(|statement| match statement.what {
        Instruction::Act { action: Action::SetRule(rule, false), .. } => Some(rule),
        _ => None,
    });
    play.setup.rules.off().chain(later).collect()
}

fn violations(run: &Run) -> impl Iterator<Item = &Violation> {
    run.checker().violations().iter()
}

/// Whether a statement acts, as opposed to checking or narrating.
fn is_action(statement: &Statement) -> bool {
    !matches!(statement.what, Instruction::Expect(_) | Instruction::Note(_) | Instruction::Only(..))
}

/// Runs a statement to its end.
fn run_statement(script: &mut Script, run: &mut Run, statement: &Statement) {
    script.begin(statement, run);
    let mut happened = EventBuffer::default();
    let mut guard = LoopGuard::for_steps("the end of the action");
    while script
        .advance(run, &mut happened)
        .unwrap_or_else(|failure| panic!("{}: {failure}", statement.place))
        == PlanStatus::More
    {
        guard.count();
    }
}
