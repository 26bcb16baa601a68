//! Fuzz targets for a server process's port: client requests, handshakes, and peer traffic. No input kills the server,
//! and no handshake succeeds without the cluster's secret.

use crate::support::choices::{Choices, random};
use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis::{self, Answer};
use granary::follow::ClusterFile;
use granary::ids::{NodeId, Term};
use granary::transport::{Envelope, Message, wire};
use serde_json::{Value, json};
use std::hash::Hasher;
use std::io::{Read, Write};
use std::net::Shutdown;

const EXECUTIONS: usize = 1500;

#[test]
fn any_request_is_answered_or_ends_its_connection() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let lines = [
        "SET x 5",
        "GET x",
        "DEL x",
        "MGET x y",
        "EXISTS x",
        "KEYS *[a-\\]^]?*",
        "SCAN 0 MATCH x* COUNT 2",
        "HELLO 3 SETNAME me",
        "CLUSTER KEYSLOT {a}b",
        "COMMAND INFO get",
        "CONFIG GET s*",
        "SELECT 0",
        "CLIENT SETINFO a b",
        "MULTI",
        "EXEC",
        "INFO",
        "PING",
        "AUTH default x",
        "HELLO 2 AUTH default x SETNAME me",
    ];
    random!(30, EXECUTIONS, |input| {
        let choices = &mut Choices::of(input);
        let mut bytes = Vec::new();
        for line in [(); 3].map(|()| choices.one_of(&lines)) {
            // Mutate the words here, and perhaps the framing below.
            let mut line = line.as_bytes().to_vec();
            Choices::of(&choices.bytes(4)).mutate(&mut line);
            let line = String::from_utf8_lossy(&line);
            bytes.extend(redis::encode(&[line.split(' ').collect::<Vec<_>>()]));
        }
        let is_whole = choices.boolean();
        if !is_whole {
            choices.mutate(&mut bytes);
        }
        let replies =
            redis::exchange(cluster.endpoint(1).log_in(), &[&bytes[..], b"PING last\r\n"].concat());
        let in_transaction = replies.ends_with(b"is carried out\r\n");
        assert!(!is_whole || replies.ends_with(b"last\r\n") || in_transaction);
    });
    cluster.set("x", "6");
}

/// A fake s2 that can shake hands with s1. It gives no address, so s1 connects to nothing outside its cluster.
struct Peer {
    cluster: Cluster,
    file: ClusterFile,
}

impl Peer {
    fn new() -> Self {
        // If s2 were a founder, s1 would wait for it, and ignore its messages.
        let cluster = Cluster::start(1);
        let text =
            std::fs::read_to_string(cluster.data_dir().join("cluster")).expect("it is there");
        Self { cluster, file: ClusterFile::read(&text).expect("it is one") }
    }

    fn hello(&self) -> Value {
        let began_with = json!({ "term": u64::MAX, "index": u64::MAX });
        let credentials =
            json!({ "folder": 1, "life": 1, "lineage": [1], "began_with": began_with });
        let without_secret = ClusterFile { word: 0, ..self.file.clone() };
        let cluster = crc32fast::hash(without_secret.to_string().as_bytes());
        json!({ "from": 2, "to": 1, "cluster": cluster, "credentials": credentials, "address": "", "run": 0 })
    }

    /// Sends a handshake signed with `word` and mutated by `change`, then `rest`. Returns whether it was accepted.
    fn call(
        &self,
        word: u64,
        call: &Value,
        change: impl FnOnce(&mut Vec<u8>),
        rest: &[u8],
    ) -> bool {
        let mut stream = redis::connect(self.cluster.address(1)).expect("it listens");
        let (mut opening, mut nonce) = (b"\0GRAN\x03\0\0".to_vec(), [0; 8]);
        opening.resize(53, 0);
        stream
            .write_all(&opening)
            .and_then(|()| stream.read_exact(&mut nonce))
            .expect("it answers");
        let json = call.to_string().into_bytes();
        #[expect(deprecated, reason = "the handshake has SipHash-2-4")]
        let mut hasher = std::hash::SipHasher::new_with_keys(word, u64::from_le_bytes(nonce));
        hasher.write(&json);
        let length = u32::try_from(json.len()).expect("it is short").to_le_bytes();
        let mut bytes = [&length[..], &hasher.finish().to_le_bytes(), &json].concat();
        change(&mut bytes);
        let mut reply = Vec::new();
        let _ = stream.write_all(&[&bytes, rest].concat()).and(stream.shutdown(Shutdown::Write));
        let error = stream.read_to_end(&mut reply).err().map(|error| error.kind());
        assert_ne!(error, Some(std::io::ErrorKind::WouldBlock), "the server never hung up");
        ["{\"peer\":", "{\"admin\":"].iter().any(|it| String::from_utf8_lossy(&reply).contains(it))
    }

    fn assert_that_the_server_runs(&self) {
        let pong = redis::ask(&self.cluster.endpoint(1), &["PING"]).ok();
        assert_eq!(pong, Some(Answer::simple("PONG")), "{}", self.cluster.output(1));
    }
}

#[test]
fn no_handshake_is_accepted_without_the_secret_word() {
    let peer = Peer::new();
    let calls = [json!({ "link": peer.hello() }), json!({ "admin": "list" })];
    assert!(calls.iter().all(|call| peer.call(peer.file.word, call, |_| {}, &[])));
    random!(12, EXECUTIONS / 3, |input| {
        let choices = &mut Choices::of(input);
        let call = choices.one_of(&calls);
        assert!(!peer.call(!peer.file.word, &call, |bytes| choices.mutate(bytes), &[]));
    });
    peer.assert_that_the_server_runs();
}

/// Checksums are not repaired, because the contents of frames have their own targets.
#[test]
fn the_server_survives_any_bytes_on_a_peer_link_or_in_a_snapshot_transfer() {
    let peer = Peer::new();
    let envelope =
        Envelope { from: NodeId(2), to: NodeId(1), term: Term(0), message: Message::TimeoutNow };
    let messages = [&[0; 8], &1_u64.to_le_bytes(), &wire::encode(&envelope)[..], &[0; 8]].concat();
    let snapshot = super::records::snapshot_file();
    random!(24, EXECUTIONS / 5, |input| {
        let choices = &mut Choices::of(input);
        let (call, mut bytes) = if choices.boolean() {
            (json!({ "link": peer.hello() }), messages.clone())
        } else {
            // No snapshot has the term 0, so none is installed.
            let offer = json!({
                "life": 1, "number": choices.number(), "term": choices.number(), "last_index": 9, "last_term": 0,
                "length": choices.number(), "crc": 0,
            });
            (json!({ "snapshot": [peer.hello(), offer] }), snapshot.clone())
        };
        choices.mutate(&mut bytes);
        peer.call(peer.file.word, &call, |_| {}, &bytes);
    });
    peer.assert_that_the_server_runs();
    peer.cluster.wait_for_output(1, "s1 did not get the snapshot from s2");
}
