//! `RaftNode` on its own, driven as a user of the library would drive it.

use granary::command::Command;
use granary::ids::{Index, NodeId, NodeSet};
use granary::log::wire::encode_command;
use granary::log::{Config, Payload};
use granary::node::{Effects, NodeConfig, NodeSettings, ProposeError, RaftNode, Rules};
use granary::rng::{Purpose, SeededRng};
use granary::storage::Recovered;

/// The leader of a single-server cluster.
fn leader() -> RaftNode {
    let mut rng = SeededRng::new(1, Purpose::Timers, 1, 1);
    let identity = NodeConfig {
        id: NodeId(1),
        config: Config { voters: NodeSet::first(1) },
        settings: NodeSettings::default(),
        rules: Rules::ALL,
        forced_timeout: None,
    };
    let mut node = RaftNode::start(identity, Recovered::default(), &mut rng);
    let mut effects = Effects::default();
    node.elect(&mut rng, &mut effects);
    while let Some((number, _)) = effects.save.take() {
        node.persisted(number, &mut effects);
    }
    assert_eq!(node.leader(), Some(NodeId(1)));
    node
}

#[test]
fn propose_command_refuses_bytes_that_a_log_could_not_read_back() {
    let (mut node, mut effects) = (leader(), Effects::default());
    assert_eq!(node.propose_command(b"hello", &mut effects), Err(ProposeError::NotACommand));
    let command = encode_command(&Command::Set { key: b"x", value: b"1" });
    assert_eq!(node.propose_command(&command, &mut effects).map(|at| at.index), Ok(Index(2)));
}

#[test]
fn propose_accepts_any_bytes_except_the_no_op_payload() {
    let (mut node, mut effects) = (leader(), Effects::default());
    let one_byte = (0..=u8::MAX).map(|byte| vec![byte]);
    for payload in one_byte.chain([vec![], vec![3, 3], b"hello".to_vec()]) {
        let end = node.log().last_index();
        let proposed = node.propose(&payload, &mut effects);
        if payload == [3] {
            assert_eq!(proposed, Err(ProposeError::StandsForNoop));
            assert_eq!(node.log().last_index(), end);
            continue;
        }
        assert_eq!(proposed.map(|at| at.index), Ok(end.next()), "{payload:?}");
        let entry = node.log().entry(end.next()).expect("it was taken");
        assert_eq!(entry.payload, Payload::Command(&payload));
    }
    assert_eq!(node.log().last_index(), Index(259));
}
