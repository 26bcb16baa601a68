//! What the answers of `w` and `:why` say about waiting. Each promise is read from the text, and is tried on a copy of the
//! run in which only time passes. So is each statement that waiting does not help.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::pane_text::numbers;
use super::truth::Truth;
use crate::support::loops::LoopGuard;
use granary::cluster::action::NodeSelector;
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Fact, NodeView};
use granary::explain::why::WhyQuestion;
use granary::ids::NodeId;
use granary::node::Event;
use granary::node::event::{CampaignCause, CommitCause};
use granary::play::Run;
use granary::session::Simulation;
use granary::transport::MessageKind;

/// Without latency, no answer looks further ahead than this.
const PATIENCE_TICKS: u64 = 200;

/// Whether a phrase is true.
type Judge = fn(&Phrase<'_>) -> bool;

const PHRASES: &[(&str, Judge)] = &[
    ("time has to pass", is_helped_by_waiting),
    ("waiting brings no leader in the next", |it| !it.comes_within(it.after[0], is_win)),
    ("waiting commits no new entry in the next", |it| !it.comes_within(it.after[0], is_commit)),
    ("waiting changes no log in the next", |it| {
        let mut copy = it.view.fork();
        pass(&mut copy, it.after[0], |_| false);
        let ends =
            |view: ClusterView<'_>| -> Vec<_> { view.nodes().map(|it| it.log().last()).collect() };
        ends(copy.view()) == ends(it.view)
    }),
    ("election timer runs out in", |it| {
        it.comes_after(it.after[0], |event| event.node == it.server && is_timeout(event))
    }),
    ("restarts it in", restarts_timer),
    ("it gives up in", |it| {
        it.comes_after(it.after[0], |event| {
            matches!(event.fact, Fact::Node(Event::TransferEnded { .. }))
        })
    }),
    ("repeats its unanswered requests", asks_again),
    ("keeps asking", |it| {
        it.after.iter().all(|voter| is_kept_waiting(it.view, NodeId(it.before[0]), NodeId(*voter)))
    }),
];

pub fn kinds() -> impl Iterator<Item = &'static str> {
    PHRASES.iter().map(|(words, _)| *words)
}

/// A phrase of an answer, with the numbers before and after it in its sentence.
struct Phrase<'a> {
    view: ClusterView<'a>,
    /// How far an answer may have looked ahead.
    patience: u64,
    /// The server that the question is about.
    server: Option<NodeId>,
    before: Vec<u64>,
    after: Vec<u64>,
}

impl Phrase<'_> {
    fn comes_within(&self, ticks: u64, is_it: impl FnMut(&ClusterEvent) -> bool) -> bool {
        pass(&mut self.view.fork(), ticks, is_it).is_some()
    }

    /// Whether the first such event comes after this many ticks. The rest of a tick that has begun may count as one.
    fn comes_after(&self, ticks: u64, is_it: impl FnMut(&ClusterEvent) -> bool) -> bool {
        let expected = ticks - u64::from(self.view.is_mid_tick())..=ticks;
        pass(&mut self.view.fork(), ticks, is_it).is_some_and(|after| expected.contains(&after))
    }
}

/// Lets up to `ticks` ticks pass, and returns after how many a matching event happens.
fn pass(
    cluster: &mut Cluster,
    ticks: u64,
    mut is_it: impl FnMut(&ClusterEvent) -> bool,
) -> Option<u64> {
    let start = cluster.view().now().0;
    let mut guard = LoopGuard::for_steps("the target tick");
    while cluster.view().now().0 < start + ticks || cluster.is_mid_tick() {
        guard.count();
        let mut buffer = EventBuffer::default();
        // A tick that has begun is finished first, without being counted.
        let tick = Action::Tick(u64::from(!cluster.is_mid_tick()));
        cluster.act(&tick, &mut buffer).expect("time can pass");
        if let Some(event) = buffer.events.iter().find(|event| is_it(event)) {
            return Some(event.tick.0 - start);
        }
    }
    None
}

pub fn is_win(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::Leader { .. }))
}

fn is_commit(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::Commit { by: CommitCause::Counted { .. }, .. }))
}

fn is_timeout(event: &ClusterEvent) -> bool {
    let Fact::Node(Event::Campaign { why, .. } | Event::Precampaign { why, .. }) = event.fact
    else {
        return false;
    };
    matches!(why, CampaignCause::Timeout { .. })
}

/// Whether time brings what the cluster lacks: a leader, a commit, or else any change to a log, a leader or a client.
fn is_helped_by_waiting(phrase: &Phrase<'_>) -> bool {
    let view = phrase.view;
    let Some(leader) = view.leader().and_then(|id| view.node(id)) else {
        return phrase.comes_within(phrase.patience, is_win);
    };
    if leader.commit_index() < leader.log().last_index() {
        return phrase.comes_within(phrase.patience, is_commit);
    }
    let state = |node: NodeView<'_>| {
        let leads = node.leader() == Some(node.id());
        let is_handing_over = node.raft().is_some_and(|raft| raft.transferring().is_some());
        let log = (node.log().base(), node.log().last(), node.commit_index());
        (node.is_up(), leads, is_handing_over, log)
    };
    let serves_client =
        |event: &ClusterEvent| is_win(event) || matches!(event.fact, Fact::Answered { .. });
    let mut copy = view.fork();
    (0..phrase.patience).any(|_| {
        pass(&mut copy, 1, serves_client).is_some()
            || !copy.view().nodes().map(state).eq(view.nodes().map(state))
    })
}

/// Whether the named server's message arrives at the given time, and leaves the timer as good as new.
fn restarts_timer(phrase: &Phrase<'_>) -> bool {
    let server = phrase.server.expect("the question is about a server");
    let sender = NodeId(*phrase.before.last().expect("a sender"));
    let ticks = phrase.after[0];
    let due = phrase.view.now().0 + ticks;
    let mut has_arrived = false;
    let mut copy = phrase.view.fork();
    pass(&mut copy, ticks, |event| {
        let is_from_sender = matches!(event.fact, Fact::Delivered { from, .. } if from == sender);
        has_arrived |= is_from_sender && event.node == Some(server) && event.tick.0 == due;
        false
    });
    let node = copy.view().node(server).expect("it exists");
    let is_new = node.election_timer().is_none_or(|timer| {
        let own_ticks_per_tick = node.clock_rate().div_ceil(1000);
        timer.drawn - timer.left <= own_ticks_per_tick
    });
    has_arrived && is_new
}

/// Whether a candidate that hears nothing more sends another request, unless it crashes.
fn asks_again(phrase: &Phrase<'_>) -> bool {
    let candidate = phrase.server.expect("the question is about a server");
    let mut copy = phrase.view.fork();
    let isolate = Action::Isolate(NodeSelector::These(vec![candidate]));
    copy.act(&isolate, &mut EventBuffer::default()).expect("it can be isolated");
    let asks = |event: &ClusterEvent| {
        let is_request = matches!(
            event.fact,
            Fact::Sent { brief, .. } if matches!(brief.kind(), MessageKind::Vote | MessageKind::PreVote)
        );
        event.node == Some(candidate) && (is_request || event.fact.is_crash())
    };
    pass(&mut copy, 10 * PATIENCE_TICKS, asks).is_some()
}

/// Whether, for two election timeouts, a voter keeps voting for a candidate in vain, and never times out.
pub fn is_kept_waiting(view: ClusterView<'_>, candidate: NodeId, voter: NodeId) -> bool {
    let (_, timeout_max) = view.setup().node.election_ticks.expect("the timers are on");
    let mut vote_count = 0;
    let ends_the_wait = |event: &ClusterEvent| {
        let is_at_voter = event.node == Some(voter);
        match event.fact {
            Fact::Node(Event::VoteGranted { to, .. }) if is_at_voter && to == candidate => {
                vote_count += 1;
                false
            }
            Fact::Node(Event::VoteCounted { from, .. }) => {
                from == voter && event.node == Some(candidate)
            }
            _ => is_at_voter && is_timeout(event),
        }
    };
    pass(&mut view.fork(), 2 * timeout_max, ends_the_wait).is_none() && vote_count > 1
}

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let view = run.view();
    let patience = PATIENCE_TICKS + 4 * truth.latency.highest();
    let mut questions = vec![(WhyQuestion::Nothing, None)];
    for id in view.nodes().map(NodeView::id) {
        questions.push((WhyQuestion::Waits(id), Some(id)));
        questions.push((WhyQuestion::NotLeader(id), Some(id)));
    }
    for (question, server) in questions {
        let answer = simulation.why(question);
        for reason in &answer.reasons {
            for (words, is_true) in PHRASES {
                let Some((before, after)) = reason.text.split_once(words) else { continue };
                let phrase = Phrase {
                    view,
                    patience,
                    server,
                    before: numbers(before),
                    after: numbers(after),
                };
                demand!(is_true(&phrase), "`{words}` is false, in {:#?}", answer.lines());
                coverage.judged(words);
            }
        }
    }
    Ok(())
}

mod cases {
    use crate::support::window::TestWindow;

    /// s1's requests arrive, and the replies do not.
    const DEAF_CANDIDATE: &str = "cut s2->s1; cut s3->s1; elect s1; tick 500";

    fn window(header: &str, line: &str) -> TestWindow {
        let setup = granary::play::parse_play(header).expect("a header").setup;
        let mut window = TestWindow::at(granary::session::Simulation::new(setup)).sized(160, 50);
        window.line(line);
        window
    }

    #[test]
    fn a_candidate_that_hears_no_replies_is_named_as_the_obstacle() {
        let mut window = window("cluster 3; set pipeline off", DEAF_CANDIDATE);
        window.sees("s2's vote does not reach s1, so s1 keeps asking.");
        window.sees("That restarts s2's timer. No leader is in sight.");
        window.line("why nothing").misses("time has to pass").sees("waiting brings no leader");
        window.sees("s1 keeps asking s2 s3").sees("the link s2▸s1 is cut");
        window.keys("Esc 2 w").misses("timer runs out").sees("s1's vote request restarts it in");
        window.sees("waiting brings no leader");
    }

    #[test]
    fn every_claim_about_a_stalled_election_is_true() {
        let play = format!("cluster 3; set pipeline off; {DEAF_CANDIDATE}");
        let coverage = super::super::judge_end_of(&play);
        assert!(coverage.has_judged("keeps asking"), "{coverage}");
    }

    #[test]
    fn a_task_warns_of_waiting_only_if_that_does_not_help() {
        let play = "title \"Elect\"\ncluster 2\ngoal leader \"Get a leader.\"\nallow isolate 1\n";
        let mut window = TestWindow::playing(play);
        window.keys("PgDn").line("isolate s1").sees("Waiting 60").sees("would not help");
        let mut window = TestWindow::playing(&play.replace("cluster 2", "cluster 3"));
        window.keys("PgDn").line("isolate s1").sees("You can only wait").misses("Waiting");
    }

    #[test]
    fn the_menu_suggests_waiting_only_for_a_request_that_will_be_answered() {
        let add_learner = format!("1 A {}Enter", "Down ".repeat(7));
        let mut stuck = window("cluster 3", "elect s1; settle; crash s2; sync s3 off");
        stuck.keys(&add_learner).sees("learner s4: waits").misses("lets time pass");
        let mut sound = window("cluster 3", "elect s1; settle; crash s2");
        sound.keys(&add_learner).sees("learner s4: space lets time pass");
    }

    #[test]
    fn now_explains_the_stall_in_a_small_window_too() {
        let mut window = window("cluster 3; set pipeline off", DEAF_CANDIDATE).sized(80, 24);
        window.sees("so s1 keeps asking.").sees("No leader is in sight.");
    }

    #[test]
    fn stopped_disks_are_named_as_the_obstacle() {
        let line = "sync s1 off; sync s2 off; elect s3; tick 100";
        let mut window = window("cluster 3; set pipeline off", line);
        window.sees("s1's disk does not sync, so s3 keeps asking.");
        window.line("why nothing").misses("time has to pass").sees("s2's disk does not sync");
    }

    #[test]
    fn with_pipelining_the_other_timers_run_out_and_waiting_helps() {
        let mut window = window("cluster 3", "cut s2->s1; cut s3->s1; elect s1; tick 2");
        window.misses("keeps asking").line("why nothing").sees("time has to pass");
    }

    #[test]
    fn elections_of_a_server_that_is_cut_off_are_no_reason_to_wait() {
        let mut window = window("cluster 5", "elect s2; settle; isolate s4");
        window
            .line("why does nothing happen?")
            .misses("time has to pass")
            .sees("waiting changes no log");
    }

    #[test]
    fn requests_to_a_paused_leader_are_no_reason_to_wait() {
        let mut window = window("cluster 3", "elect s2; settle; crash s1 s3; pause s2; load 3");
        window.line("why nothing").misses("time has to pass").sees("waiting changes no log");
    }

    #[test]
    fn a_write_that_lacks_a_majority_is_no_reason_to_wait() {
        let line = "elect s1; settle; sync s3 off; crash s4; crash s5; submit s1 Fruit=kiwi";
        let mut window = window("cluster 5", line);
        window.line("why nothing").misses("time has to pass").sees("waiting commits no new entry");
    }

    #[test]
    fn a_prediction_within_a_play_says_that_the_users_own_ticks_differ() {
        let mut window =
            TestWindow::playing("cluster 3\nset election off\nnote \"Quiet.\"\nnote \"End.\"");
        window.keys("n").line("why nothing").sees("that holds only within the play");
        window.keys("Esc s").line("why nothing").sees("time has to pass").misses("within the play");
    }

    #[test]
    fn a_stopped_disk_promises_no_reply() {
        let mut window = window("cluster 3", "sync s2 off; elect s1; deliver s1->s2");
        window.misses("cannot reply").misses("due at").sees("s2's disk does not sync");
    }
}
