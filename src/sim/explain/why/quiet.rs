//! Why nothing happens: what comes next by itself, who does not run, what is held up, or that all is done.

use super::ahead::{Deed, does, electable};
use super::commits::no_majority;
use super::{Answer, Look, waiting};
use crate::cluster::NodeView;
use crate::cluster::event::{Fact, Stamped};
use crate::explain::claim::Claim;
use crate::node::Event;
use crate::node::event::EventKind;
use crate::node::event::words::{count, ticks};

pub(super) fn answer(look: &Look<'_>) -> Answer {
    let (facts, mut answer) = (&look.facts, Answer::to("why is nothing happening?"));
    if let Some(coming) = look.ahead.after(&[], &|event, _| is_news(event)) {
        answer.because(format!("time has to pass: {}", coming.promised(look, "tick")));
    } else {
        let seen = look.ahead.seen.get();
        facts.claim(|| Claim::Quiet(seen));
        answer.because(format!("nothing new happens by itself in the next {}", ticks(seen)));
    }
    let (down, paused) = (facts.those(|node| !node.is_up()), facts.those(NodeView::is_paused));
    for (word, nodes) in [("down", down), (facts.view.paused_word(), paused)] {
        if !nodes.is_empty() {
            answer.because(format!("{word}: {}", nodes.listed()));
        }
    }
    no_majority(look, &mut answer);
    let held = facts.view.flights().filter(|flight| flight.held).count();
    if held > 0 {
        answer.because(format!("{} held", count(held as u64, "message is", "messages are")));
    }
    if let Some(leader) = facts.leader {
        led(look, leader, &mut answer);
    } else {
        answer.because("there is no leader");
        answer.advise(look, &electable(facts.view), &does(None, EventKind::Leader));
    }
    answer
}

/// Whether an event is more than what goes to and fro all the time.
fn is_news(event: &Stamped) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Campaign { .. }
                | Event::Leader { .. }
                | Event::SteppedDown { .. }
                | Event::Commit { .. }
                | Event::Taken { .. }
                | Event::Truncated { .. }
                | Event::Installed { .. }
                | Event::Compacted { .. }
                | Event::TransferEnded { .. }
                | Event::VoteGranted { .. }
                | Event::VoteDenied { .. }
                | Event::AppendRefused { .. }
        ) | Fact::Asked { .. }
            | Fact::Answered { .. }
            | Fact::Crashed { .. }
            | Fact::Torn { .. }
    )
}

fn led(look: &Look<'_>, leader: NodeView<'_>, answer: &mut Answer) {
    let (id, term, next) = (leader.id(), leader.hard_state().term, leader.commit_index().next());
    if next <= leader.log().last_index() {
        let mut why = super::commits::answer(look, next, Some(id));
        answer.because(format!("{id} leads term {term}, and has not committed #{next}"));
        answer.next.append(&mut why.next);
        return answer.include(why);
    }
    answer.because(waiting::is_idle(leader));
    let mut is_asked = look.facts.view.load().is_some();
    for node in look.facts.view.nodes() {
        if let waiting @ 1.. = look.facts.requests_at(node) as u64 {
            let requests = count(waiting, "request is", "requests are");
            answer.because(format!("{requests} waiting at {}", node.id()));
            is_asked = true;
        }
    }
    if !is_asked {
        answer.because("no client is waiting for an answer");
    }
    answer.advise(look, &[Deed::submit()], &does(None, EventKind::Appended));
}
