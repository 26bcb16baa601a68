//! The handshake between servers. The tests speak for s2: as a peer, as earlier releases do, and as a stranger.

use super::upgrade::handshake_1_cluster;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis;
use crate::support::wait::{TIMEOUT, wait_for};
use granary::follow::ClusterFile;
use granary::ids::{Index, NodeId, Term};
use granary::transport::{
    AppendEntriesReply, AppendOutcome, Envelope, Message, RequestVoteReply, wire,
};
use serde_json::{Value, json};
use std::fs;
use std::hash::Hasher;
use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};

const OPENING_BYTES: usize = 53;
/// The offsets in an opening.
const VERSION: usize = 5;
const NONCE: usize = 8;

/// The cluster's secret, and the checksum that gives half of it away.
#[derive(Clone, Copy)]
struct Secret {
    word: u64,
    checksum: u32,
    /// The checksum of version 3, which leaves out the secret.
    safe_checksum: u32,
}

impl Secret {
    fn of(cluster: &Cluster) -> Self {
        let text =
            fs::read_to_string(cluster.data_dir().join("cluster")).expect("the file is there");
        let file = ClusterFile::read(&text).expect("it is a cluster's file");
        let checksum = |file: &ClusterFile| crc32fast::hash(file.to_string().as_bytes());
        let safe_checksum = checksum(&ClusterFile { word: 0, ..file.clone() });
        Self { word: file.word, checksum: checksum(&file), safe_checksum }
    }

    fn is_in(self, bytes: &[u8]) -> bool {
        let spellings =
            [self.checksum.to_string().into_bytes(), self.checksum.to_le_bytes().into()];
        spellings.iter().any(|it| bytes.windows(it.len()).any(|window| window == it))
    }
}

/// Starts s1, and listens at the address of s2.
fn listen_as_s2(cluster: &mut Cluster) -> TcpListener {
    let listener =
        wait_for("the port of s2 to be free", || TcpListener::bind(cluster.address(2)).ok());
    listener.set_nonblocking(true).expect("it has that option");
    cluster.start_server(1);
    cluster.wait_until_it_listens(1);
    listener
}

/// Takes calls until one has a result. On a busy machine, s1 may give up any of them and call again.
fn take_calls<T>(
    listener: &TcpListener,
    mut answer: impl FnMut(&mut TcpStream, [u8; OPENING_BYTES]) -> io::Result<Option<T>>,
) -> T {
    wait_for("a call from s1", || {
        let (mut stream, _) = listener.accept().ok()?;
        stream.set_nonblocking(false).ok()?;
        stream.set_read_timeout(Some(TIMEOUT)).ok()?;
        let opening = read(&mut stream).ok()?;
        answer(&mut stream, opening).ok()?
    })
}

fn read<const N: usize>(stream: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}

fn read_json(stream: &mut TcpStream) -> io::Result<Value> {
    let length = u32::from_le_bytes(read(stream)?);
    let _signature: [u8; 8] = read(stream)?;
    Ok(serde_json::from_reader(stream.take(length.into()))?)
}

#[expect(deprecated, reason = "the format has SipHash-2-4")]
fn write_json(stream: &mut TcpStream, value: &Value, word: u64, nonce: [u8; 8]) -> io::Result<()> {
    let json = value.to_string().into_bytes();
    let mut hasher = std::hash::SipHasher::new_with_keys(word, u64::from_le_bytes(nonce));
    hasher.write(&json);
    let length = u32::try_from(json.len()).expect("it is short");
    stream.write_all(&[&length.to_le_bytes()[..], &hasher.finish().to_le_bytes(), &json].concat())
}

/// Calls s1 once. Fails if it hangs up.
fn try_call(
    cluster: &Cluster,
    version: u8,
    word: u64,
    call: &Value,
) -> io::Result<(TcpStream, Value)> {
    let mut stream = redis::connect(cluster.address(1))?;
    let mut opening = [&b"\0GRAN"[..], &[version]].concat();
    opening.resize(OPENING_BYTES, 0);
    stream.write_all(&opening)?;
    let nonce = read(&mut stream)?;
    write_json(&mut stream, call, word, nonce)?;
    read_json(&mut stream).map(|reply| (stream, reply))
}

fn call(cluster: &Cluster, version: u8, word: u64, call: &Value) -> (TcpStream, Value) {
    wait_for("a handshake", || try_call(cluster, version, word, call).ok())
}

fn hello(checksum: u32) -> Value {
    let began_with = json!({"term": 0, "index": 0});
    let credentials = json!({"folder": 7, "life": 1, "lineage": [7], "began_with": began_with});
    json!({"from": 2, "to": 1, "cluster": checksum, "credentials": credentials, "address": "", "run": 0})
}

/// The reply to `members`, as a server with handshake 2 gives it.
fn members_reported_by(server: u64) -> Value {
    json!({"admin": {"status": "done", "list": {"reported_by": server, "leader": null, "members": []}}})
}

/// The hello of the s2 whose folder is in `handshake-1`.
fn hello_in_version_1(checksum: u32) -> Vec<u8> {
    let file = include_str!("handshake-1/s2/server");
    let words: Vec<_> = file.split_whitespace().collect();
    let hex = |word| u64::from_str_radix(word, 16).expect("it is a number");
    let numbers = [2, 1, hex(words[1]), words[2].parse().expect("it is a number"), hex(words[3])];
    let numbers = numbers.map(u64::to_le_bytes).concat();
    [&b"\0GRAN\x01\0\0\0"[..], &checksum.to_le_bytes(), &numbers].concat()
}

#[test]
fn a_listener_learns_nothing_even_from_a_server_whose_folder_spoke_handshake_1() {
    let mut cluster = handshake_1_cluster();
    let listener = listen_as_s2(&mut cluster);
    let secret = Secret::of(&cluster);
    // The listener hangs up at once, answers as a stranger, and answers as a server with handshake 2.
    for word in [None, Some(!secret.word), Some(secret.word)] {
        let mut calls = 0;
        take_calls(&listener, |stream, opening| {
            calls += 1;
            assert!(opening[VERSION] == 3 && !secret.is_in(&opening), "{opening:?}");
            if let Some(word) = word {
                stream.write_all(&[1; 8])?;
                let call = read_json(stream)?.to_string();
                assert!(!secret.is_in(call.as_bytes()), "{call}");
                write_json(stream, &members_reported_by(2), word, read(&mut &opening[NONCE..])?)?;
            }
            Ok((calls > 2).then_some(()))
        });
    }
}

#[test]
fn a_caller_with_an_older_handshake_is_refused() {
    let mut cluster = handshake_1_cluster();
    let _listener = listen_as_s2(&mut cluster);
    let secret = Secret::of(&cluster);
    let stream = redis::connect(cluster.address(1)).expect("it listens");
    assert_eq!(redis::exchange(stream, &hello_in_version_1(secret.checksum)), b"");
    for checksum in [secret.checksum, secret.safe_checksum] {
        assert!(try_call(&cluster, 2, secret.word, &json!({"link": hello(checksum)})).is_err());
    }
    assert!(try_call(&cluster, 2, secret.word, &json!({"admin": "list"})).is_err());
    // The command `backup` of 0.2.0 needs this field.
    let (_, reply) = call(&cluster, 3, secret.word, &json!({"admin": "list"}));
    assert_eq!(reply["admin"]["sends_backups"], true);
}

#[test]
fn a_link_needs_the_secret_and_the_same_file_cluster() {
    let mut cluster = Cluster::stopped(2);
    let _listener = listen_as_s2(&mut cluster);
    let Secret { word, safe_checksum, .. } = Secret::of(&cluster);
    let reply = |word, checksum| call(&cluster, 3, word, &json!({"link": hello(checksum)})).1;
    assert_eq!(reply(word, safe_checksum)["peer"]["cluster"], safe_checksum);
    assert_eq!(reply(!word, safe_checksum), json!({"refused": "other-cluster"}));
    assert_eq!(reply(word, !safe_checksum), json!({"refused": "other-cluster"}));
}

/// Whether s1 accepts the current folder of s2, after an old copy has sent it this message.
fn accepts_current_folder_after(message: Message) -> bool {
    let mut cluster = Cluster::stopped(2);
    let listener = listen_as_s2(&mut cluster);
    let secret = Secret::of(&cluster);
    let hello = hello(secret.safe_checksum);
    let mut link_call = json!({"link": hello});
    let frame = wire::encode(&Envelope { from: NodeId(2), to: NodeId(1), term: Term(5), message });
    let mut number = 0_u64;
    take_calls(&listener, |stream, opening| {
        // s1 takes no messages until s2 has accepted its call.
        stream.write_all(&[1; 8])?;
        read_json(stream)?;
        write_json(stream, &json!({"peer": hello}), secret.word, read(&mut &opening[NONCE..])?)?;
        let (mut link, _) = call(&cluster, 3, secret.word, &link_call);
        number += 1;
        link.write_all(&[&number.to_le_bytes()[..], &frame].concat())?;
        // This ends when s1 gives up the silent link.
        link.read_to_end(&mut Vec::new())?;
        Ok((cluster.info_number(1, "term") == 5).then_some(()))
    });
    link_call["link"]["credentials"]["lineage"] = json!([123_456]);
    link_call["link"]["credentials"]["began_with"] = json!({"term": 5, "index": 3});
    call(&cluster, 3, secret.word, &link_call).1.get("peer").is_some()
}

#[test]
fn an_old_copy_shuts_out_the_current_folder_only_if_something_may_rest_on_its_reply() {
    let reply = |outcome| AppendEntriesReply { prev_index: Index(1), outcome };
    let accepted = reply(AppendOutcome::Accepted { match_index: Index(1) });
    let rejected =
        reply(AppendOutcome::Refused { conflict_term: Term(0), conflict_first: Index(1) });
    for (message, is_promise) in [
        (Message::RequestVoteReply(RequestVoteReply { granted: true }), true),
        (Message::AppendEntriesReply(accepted), true),
        // Even a rejection confirms the leader for a read.
        (Message::RoundReply { reply: rejected, round: 1 }, true),
        (Message::RequestVoteReply(RequestVoteReply { granted: false }), false),
        (Message::AppendEntriesReply(rejected), false),
    ] {
        assert_eq!(accepts_current_folder_after(message.clone()), !is_promise, "{message:?}");
    }
}
