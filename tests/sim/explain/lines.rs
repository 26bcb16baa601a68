//! Machine-readable event lines: the trace format and JSON.
//!
//! The expected lines are a contract with scripts. Changing one requires a new schema version.

use granary::cluster::action::Request;
use granary::cluster::event::{Cause, ClusterEvent, EventId, Fact, Loss, RequestId};
use granary::explain::mentions::sender;
use granary::explain::trace::lines::{json_line, trace_line};
use granary::explain::{explain, explain_as};
use granary::follow::because;
use granary::ids::{Index, NodeId, NodeSet, Term, Tick};
use granary::log::LogPosition;
use granary::node::event::words::{Actor, Wording};
use granary::node::event::{CommitCause, VoteDenial};
use granary::node::{Event, RuleName};
use granary::play::parse_play;
use granary::session::{BUDGET, Observer, run_play};
use granary::text::exact;
use granary::transport::{MessageKind, MessageNumber};
use serde_json::Value;

fn at(index: u64, term: u64) -> LogPosition {
    LogPosition { index: Index(index), term: Term(term) }
}

fn set(nodes: &[u64]) -> NodeSet {
    nodes.iter().copied().map(NodeId).collect()
}

fn stamped(node: Option<NodeId>, cause: Cause, fact: Fact) -> ClusterEvent {
    // Only the library can build an event, so take any, and replace its fields.
    let mut buffer = granary::cluster::EventBuffer::default();
    let crash = granary::play::parse_play("crash s1").expect("it is a play");
    let mut run = granary::play::Run::new(crash.setup.clone());
    run.execute(&crash.statements[0].what, &mut buffer).expect("s1 is up");
    let mut event = buffer.events.swap_remove(0);
    (event.id, event.tick, event.off) = (EventId(9), Tick(21), None);
    (event.node, event.life) = (node, node.map_or(0, |_| 2));
    (event.cause, event.fact) = (cause, fact);
    event
}

fn on_s3(fact: Fact) -> ClusterEvent {
    stamped(Some(NodeId(3)), Cause::Hand, fact)
}

fn cluster_event(fact: Fact) -> ClusterEvent {
    stamped(None, Cause::Hand, fact)
}

fn events_with_expected_lines() -> Vec<(ClusterEvent, &'static str, &'static str)> {
    let node = |cause, event| stamped(Some(NodeId(3)), cause, Fact::Node(event));
    let log_behind = VoteDenial::LogBehind { mine: at(5, 3), theirs: at(7, 2) };
    let counted = CommitCause::Counted {
        joint: granary::node::event::IfJoint(None),
        term: Term(4),
        current: Term(4),
        holders: set(&[1, 2, 3]),
        needed: 3,
    };
    vec![
        (
            node(
                Cause::Message(MessageNumber(7)),
                Event::VoteDenied { to: NodeId(1), term: Term(4), why: log_behind },
            ),
            "21 s3 2 vote-denied log-behind to=s1 term=4 mine_index=5 mine_term=3 theirs_index=7 theirs_term=2",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":"s3","life":2,"cause":{"kind":"message","number":7},"event":"vote-denied","detail":"log-behind","to":"s1","term":4,"mine_index":5,"mine_term":3,"theirs_index":7,"theirs_term":2}"#,
        ),
        (
            node(Cause::Tick, Event::Commit { from: Index(10), to: Index(11), by: counted }),
            "21 s3 2 commit counted before=10 commit_index=11 term=4 current=4 holders={s1 s2 s3} needed=3",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":"s3","life":2,"cause":{"kind":"tick","number":null},"event":"commit","detail":"counted","before":10,"commit_index":11,"term":4,"current":4,"holders":["s1","s2","s3"],"needed":3}"#,
        ),
        (
            cluster_event(Fact::Partitioned { groups: [set(&[1, 2]), set(&[3])].into() }),
            "21 - 0 partitioned - groups={s1 s2}|{s3}",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":null,"life":0,"cause":{"kind":"hand","number":null},"event":"partitioned","detail":null,"groups":[["s1","s2"],["s3"]]}"#,
        ),
        (
            on_s3(Fact::Resumed),
            "21 s3 2 resumed -",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":"s3","life":2,"cause":{"kind":"hand","number":null},"event":"resumed","detail":null}"#,
        ),
        (
            cluster_event(Fact::RuleSet { rule: RuleName::OneVotePerTerm, in_force: false }),
            "21 - 0 rule break rule=one-vote-per-term",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":null,"life":0,"cause":{"kind":"hand","number":null},"event":"rule","detail":"break","rule":"one-vote-per-term"}"#,
        ),
        (
            cluster_event(Fact::LoadSet { every: None }),
            "21 - 0 load - every=none",
            r#"{"v":2,"file":"a.play","line":3,"id":9,"tick":21,"node":null,"life":0,"cause":{"kind":"hand","number":null},"event":"load","detail":null,"every":null}"#,
        ),
    ]
}

#[test]
fn trace_and_json_lines_keep_their_exact_format() {
    for (event, trace, json) in events_with_expected_lines() {
        assert_eq!(trace_line(&event), trace);
        assert_eq!(json_line(&event, "a.play", 3), json);
    }
}

#[test]
fn control_characters_from_clients_are_escaped_in_traces_json_and_sentences() {
    let nasty =
        "a\0\x07\x1b[2J\r\n\x7f\u{85}\u{9b}\u{200b}\u{202e}\u{2028}\u{2066}\u{feff}\u{e0041}\"\\ä";
    let mut key = nasty.as_bytes().to_vec();
    key.extend([0xFF, 0xC3]);
    let asked = Fact::Asked {
        request: RequestId(3),
        what: Request::Set { key: key.as_slice().into(), value: "none".as_bytes().into() },
    };
    let event = on_s3(asked);
    let (json, trace) = (json_line(&event, "a.play", 3), trace_line(&event));
    let sentence = granary::explain::explain(&event).to_string();
    for line in [&json, &trace, &sentence] {
        let harmless = |letter: char| letter == 'ä' || letter == ' ' || letter.is_ascii_graphic();
        assert!(line.chars().all(harmless), "{line:?}");
    }
    let spelled = r#"a\x00\x07\e[2J\r\n\x7f\u{85}\u{9b}\u{200b}\u{202e}\u{2028}\u{2066}\u{feff}\u{e0041}"\\ä\xff\xc3"#;
    assert_eq!(exact(&key), spelled);
    let parsed: Value = serde_json::from_str(&json).expect("the line is JSON");
    assert_eq!(parsed["key"], spelled);
    assert!(parsed["key_hex"].as_str().is_some_and(|hex| hex.ends_with("c3a4ffc3")), "{json}");
    assert!(!trace.contains("key_hex"), "{trace}");
    assert!(trace.ends_with(r#"value="none""#), "a client's none is not the word none: {trace}");
}

#[test]
fn different_bytes_never_look_the_same() {
    let texts: [&[u8]; 6] = [b"\x1b", b"\\x1b", b"\\\\x1b", b"\xc2\x9b", b"\\u{9b}", b"\x9b"];
    for (place, text) in texts.iter().enumerate() {
        for other in &texts[..place] {
            assert_ne!(exact(text), exact(other));
        }
    }
}

#[test]
fn losses_of_real_servers_are_not_attributed_to_the_user() {
    let lost = |why| Fact::Lost {
        number: MessageNumber(4),
        from: NodeId(1),
        to: NodeId(3),
        kind: MessageKind::Append,
        why,
    };
    for (fact, since) in [
        (lost(Loss::Rule), "that link has no connection"),
        (lost(Loss::Dropped), "it never arrived"),
        (Fact::Resumed, "it records its inputs"),
    ] {
        assert_eq!(because(&on_s3(fact)), Some(since));
    }
    assert_eq!(because(&on_s3(lost(Loss::Down))), None);
    let (event, wording) =
        (on_s3(Fact::LoadSet { every: None }), Wording::ONE.by(Actor::RealServers));
    assert_eq!(explain_as(&event, wording).because, "the records of server processes say so");
}

/// The window needs the sender to draw an arrow.
#[test]
fn every_pre_vote_event_caused_by_a_message_names_its_sender() {
    let text = include_str!("../../../assets/plays/returning-server-prevote.play");
    let mut run = Prevotes::default();
    run_play(&parse_play(text).expect("the play can be read"), BUDGET, &mut run);
    assert!(run.0.len() > 3, "{:?}", run.0);
    for event in run.0 {
        assert!(sender(&event).is_some(), "{}", explain(&event));
    }
}

#[derive(Default)]
struct Prevotes(Vec<ClusterEvent>);

impl Observer for Prevotes {
    fn happened(&mut self, events: &[ClusterEvent]) {
        let is_one = |event: &&ClusterEvent| {
            matches!(event.cause, Cause::Message(_)) && event.fact.word().starts_with("prevote-")
        };
        self.0.extend(events.iter().filter(is_one).cloned());
    }
}
