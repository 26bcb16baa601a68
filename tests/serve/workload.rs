//! Clients that send pipelines of mixed reads and writes, and keep their history for [`super::history`].

use super::history::{Effect, History, Operation, is_linearizable};
use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis::{Answer, Connection, Endpoint};
use crate::support::wait::wait_until;
use granary::rng::{Purpose, SeededRng};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::thread;
use std::time::Duration;

const CLIENTS: u64 = 3;
const KEYS: usize = 3;
const PIPELINE_MAX: u64 = 6;

/// Rounds of load. Each has keys of its own, so that the commands of unknown outcome in one history stay few.
#[derive(Default)]
pub struct Workload {
    /// Values are padded to this many bytes.
    value_bytes: usize,
    /// Orders all sending and answering, and gives each write a value of its own.
    clock: AtomicU64,
    acknowledged: AtomicU64,
    rounds: Vec<History>,
}

/// Ends the clients also if a fault panics.
pub struct SetOnDrop<'a>(pub &'a AtomicBool);

impl Drop for SetOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, SeqCst);
    }
}

impl Workload {
    pub fn with_values_of(value_bytes: usize) -> Self {
        Self { value_bytes, ..Self::default() }
    }

    /// Runs clients from before a fault until they have been served again after it, by a server that ran before it.
    pub fn round(&mut self, cluster: &mut Cluster, fault: impl FnOnce(&mut Cluster)) {
        let servers: Vec<_> =
            cluster.running().into_iter().map(|it| cluster.endpoint(it)).collect();
        let is_over = AtomicBool::new(false);
        let (this, servers, is_over) = (&*self, &servers, &is_over);
        let history = thread::scope(|scope| {
            let end = SetOnDrop(is_over);
            let start = |client| scope.spawn(move || this.client(client, servers, is_over));
            let clients: Vec<_> = (0..CLIENTS).map(start).collect();
            this.wait_for_replies();
            fault(cluster);
            this.wait_for_replies();
            drop(end);
            clients.into_iter().flat_map(|client| client.join().expect("it ends")).collect()
        });
        self.rounds.push(history);
    }

    /// Reads every key once more, and judges each round with these reads at its end.
    pub fn judge(mut self, cluster: &Cluster) {
        for (round, mut history) in std::mem::take(&mut self.rounds).into_iter().enumerate() {
            let last_reads = (0..KEYS).map(|key| {
                let sent = self.now();
                let effect = Effect::Get(value(&cluster.ask(&["GET", &key_name(round, key)])));
                Operation { key, effect, sent, answered: Some(self.now()) }
            });
            history.push(last_reads.collect());
            assert!(is_linearizable(&history), "round {round}: {history:?}");
        }
    }

    fn now(&self) -> u64 {
        self.clock.fetch_add(1, SeqCst)
    }

    fn wait_for_replies(&self) {
        let enough = self.acknowledged.load(SeqCst) + 50;
        wait_until("50 more replies", || self.acknowledged.load(SeqCst) >= enough);
    }

    /// Tries one server after the other, and stays as long as it is served.
    fn client(&self, client: u64, servers: &[Endpoint], is_over: &AtomicBool) -> History {
        let mut rng = SeededRng::new(client, Purpose::Network, self.rounds.len() as u64, 0);
        let mut history = History::new();
        for server in servers.iter().cycle().take_while(|_| !is_over.load(SeqCst)) {
            if let Ok(mut connection) = Connection::open(server) {
                let mut done = Vec::new();
                // Bounded: `round` sets the flag, even if it panics.
                while !is_over.load(SeqCst) && self.pipeline(&mut connection, &mut rng, &mut done) {
                }
                history.extend((!done.is_empty()).then_some(done));
            }
            // Do not spin while all servers are down.
            thread::sleep(Duration::from_millis(5));
        }
        history
    }

    /// Sends one pipeline; returns whether all of it was carried out.
    fn pipeline(
        &self,
        to: &mut Connection,
        rng: &mut SeededRng,
        done: &mut Vec<Operation>,
    ) -> bool {
        let (mut operations, mut commands) = (Vec::new(), Vec::new());
        for _ in 0..rng.range(1..=PIPELINE_MAX) {
            let key = usize::try_from(rng.bits() % KEYS as u64).expect("it is small");
            let (name, sent) = (key_name(self.rounds.len(), key), self.now());
            let (effect, words) = match rng.range(0..=9) {
                0..4 => {
                    let value = format!("{sent:width$}", width = self.value_bytes);
                    (Effect::Set(sent), vec!["SET".to_owned(), name, value])
                }
                4 => (Effect::Delete(None), vec!["DEL".to_owned(), name]),
                _ => (Effect::Get(None), vec!["GET".to_owned(), name]),
            };
            operations.push(Operation { key, effect, sent, answered: None });
            commands.push(words);
        }
        let (mut is_open, mut is_served) = (to.send(&commands).is_ok(), true);
        for mut operation in operations {
            let answer = is_open.then(|| to.read().ok()).flatten();
            is_open = answer.is_some();
            is_served &= !matches!(answer, None | Some(Answer::Error(_)));
            match (answer, &mut operation.effect) {
                (Some(Answer::Error(why)), _) if !why.starts_with("UNKNOWN") => continue,
                (None | Some(Answer::Error(_)), Effect::Get(_)) => continue,
                (None | Some(Answer::Error(_)), _) => {}
                (Some(answer), effect) => {
                    match effect {
                        Effect::Set(_) => assert_eq!(answer, Answer::simple("OK")),
                        Effect::Delete(found) => *found = Some(answer == Answer::Number(1)),
                        Effect::Get(found) => *found = value(&answer),
                    }
                    operation.answered = Some(self.now());
                    self.acknowledged.fetch_add(1, SeqCst);
                }
            }
            done.push(operation);
        }
        is_served
    }
}

fn key_name(round: usize, key: usize) -> String {
    format!("k{round}-{key}")
}

fn value(answer: &Answer) -> Option<u64> {
    match answer {
        Answer::Nothing => None,
        Answer::Bulk(text) => Some(text.trim().parse().expect("a client wrote it")),
        other => panic!("a GET was answered with {other:?}"),
    }
}
