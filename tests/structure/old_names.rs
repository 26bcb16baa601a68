//! The names of earlier releases, as a program that was written for them uses them.

use granary::cluster::action::{NodeSelector, RequestTarget};
use granary::cluster::{Action, Cluster, EventBuffer, Setup};
use granary::play::parse_error::ParseError;
use granary::session::{Page, Simulation, StatementOutcome};

#[test]
fn a_program_with_the_old_names_compiles_and_runs() -> Result<(), ParseError> {
    let mut session = Simulation::new(Setup::default());
    session.queue_line("elect s1; settle")?;
    assert!(matches!(session.run_until_idle(), Some(StatementOutcome::Done)));
    assert!(!matches!(session.page(), Some(Page::LeftStory)));

    let (mut cluster, mut events) = (Cluster::new(Setup::default()), EventBuffer::default());
    let isolate = Action::Isolate(NodeSelector::These(vec![granary::ids::NodeId(1)]));
    cluster.act(&isolate, &mut events).expect("s1 exists");
    let _: Vec<granary::cluster::ClusterEvent> = events.events;
    let _: granary::cluster::action::RequestTarget = RequestTarget::Leader;
    Ok(())
}
