//! The forecasts of Now, of `w` and of the bars, each tried on a copy of the run or by the keys that it names.

use super::super::super::state::Verdict;
use super::super::coverage::Coverage;
use super::super::pane_text::numbers;
use super::super::truth::Truth;
use super::super::{asking, clients, latency, now, predictions, repair, waiting};
use super::runs::RandomRun;
use super::{act, check_runs, pass};
use crate::support::effort::short_or_long;
use granary::cluster::action::{NodeAction, NodeSelector};
use granary::cluster::{Action, ClusterView, NodeView};
use granary::explain::why::WhyQuestion;
use granary::ids::NodeId;
use granary::play::{Instruction, Run};
use granary::session::Simulation;

const REFUSAL: &str = "would refuse";
const AGREEMENT: &str = "would agree";
const ELECTS: &str = "space lets the servers elect one";

/// Whether a voter grants the request that a candidate sends now. `None` if that never reaches it.
fn grants(view: ClusterView<'_>, candidate: NodeId, voter: NodeId) -> Option<bool> {
    let mut copy = view.fork();
    let elect = Action::Node(NodeSelector::These(vec![candidate]), NodeAction::Elect);
    let mut events = act(&mut copy, &elect);
    events.extend(pass(&mut copy, 250));
    predictions::first_reply(&events, candidate, voter)
}

/// Judges each `if s1 asked now, s2 s3 would refuse`.
fn check_replies(simulation: &Simulation, coverage: &mut Coverage) -> Verdict {
    let view = simulation.view();
    let questions = view
        .nodes()
        .flat_map(|it| [WhyQuestion::NotLeader, WhyQuestion::Refused].map(|ask| ask(it.id())));
    for reason in questions.flat_map(|question| simulation.why(question).reasons) {
        for (verb, is_granted) in [(REFUSAL, false), (AGREEMENT, true)] {
            let Some((start, _)) = reason.text.split_once(verb) else { continue };
            if !start.contains(" asked now, ") {
                continue;
            }
            let servers = numbers(start);
            for voter in &servers[1..] {
                let reply = grants(view, NodeId(servers[0]), NodeId(*voter));
                demand!(
                    reply == Some(is_granted),
                    "`{}`, but s{voter} says {reply:?}",
                    reason.text
                );
                coverage.judged(verb);
            }
        }
    }
    Ok(())
}

#[test]
fn every_forecast_of_now_and_of_the_answers_comes_true() {
    let claims = ["Happens", "Quiet", "Arrives", "Prospects", "StepsDown", "RunsOut", "NO QUORUM"];
    let latency = [latency::ROUND_TRIP, latency::CANNOT_WIN, latency::MAY_TIME_OUT];
    let own = [REFUSAL, AGREEMENT, now::NOW, clients::STUCK];
    let kinds: Vec<_> = waiting::kinds().chain(claims).chain(latency).chain(own).collect();
    check_runs(short_or_long(0..5, 0..48), &kinds, |run, coverage| {
        // The second Raft follows single steps, which a `Simulation` does not expose.
        let mut twin = Run::new(run.window.view().setup().clone());
        let mut truth = Truth::new(twin.view());
        for _ in 0..10 {
            for statement in run.next_line().split("; ") {
                let Ok(parsed) = run.window.app.simulation.parse(statement) else { continue };
                let Instruction::Act { action, .. } = &parsed[0].what else { continue };
                if twin.begin(&Instruction::act(action.clone())).is_ok() {
                    run.run(statement);
                    repair::finish(&mut twin, &mut truth)?;
                }
            }
            if twin.view().trace_hash() != run.window.view().trace_hash() {
                // An alarm has cut a statement short.
                demand!(!run.is_safe(), "the twin has left the run");
                break;
            }
            truth.look(&twin);
            let asks_all = run.below(6) == 0;
            let simulation = &run.window.app.simulation;
            check_replies(simulation, coverage)?;
            for judge in [now::check, clients::check, waiting::check, latency::check] {
                judge(simulation, &twin, &truth, coverage)?;
            }
            if asks_all {
                asking::check_all_claims(simulation, &twin, &truth, coverage)?;
            }
        }
        Ok(())
    });
}

/// Judges the advice after a write that finds no leader.
fn check_refused_write(run: &mut RandomRun, coverage: &mut Coverage) -> Verdict {
    if run.window.view().nodes().all(|node: NodeView<'_>| node.leader() != Some(node.id()))
        && run.press("c Enter").status_line().contains(ELECTS)
    {
        let events = pass(&mut run.window.view().fork(), 400);
        demand!(events.iter().any(waiting::is_win), "no leader is elected");
        coverage.judged(ELECTS);
    }
    Ok(())
}

#[test]
fn the_advice_in_the_bars_comes_true() {
    check_runs(short_or_long(0..10, 0..60), &[ELECTS], |run, coverage| {
        for _ in 0..10 {
            run.act();
            // These contested elections meet whatever faults and members there are.
            let size = run.window.view().node_count();
            for _ in 0..run.below(4) {
                let server = 1 + run.below(size);
                run.run(&format!("elect s{server}"));
            }
            for _ in 0..2 {
                if run.is_safe() {
                    run.run("tick");
                }
            }
            if run.is_safe() {
                check_refused_write(run, coverage)?;
            }
        }
        Ok(())
    });
}
