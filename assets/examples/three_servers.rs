//! Three servers elect a leader and commit writes. One crashes, restarts from its disk, and catches up by a snapshot.
//!
//! Run it with `cargo run --example three_servers --no-default-features`. For real files and sockets, change [`Machine`].

use granary::command::Command;
use granary::ids::{NodeId, NodeSet, Tick};
use granary::log::Config;
use granary::node::{
    Decision, Effects, NodeConfig, NodeSettings, RaftNode, Role, RuleName, Rules, SaveNumber,
};
use granary::rng::{Purpose, SeededRng};
use granary::server::{Host, Outcome, RequestId, Server};
use granary::storage::{MemDisk, Save, Storage, StorageError};
use granary::transport::{Envelope, InFlight, MemTransport, Message, MessageNumber};

const SEED: u64 = 1;

/// What a server runs on. It outlasts a crash.
struct Machine {
    id: NodeId,
    disk: MemDisk,
    unsynced: Option<SaveNumber>,
    outgoing: Vec<Envelope>,
    answers: Vec<(RequestId, Outcome)>,
    rng: SeededRng,
}

impl Host for Machine {
    type End = StorageError;

    /// The node's events, such as a vote. A host may log them, but need not act on them.
    fn decided(&mut self, _: &[Decision]) {}

    /// Appends a save, which need not be durable yet.
    fn write(&mut self, number: SaveNumber, save: &Save, _: &RaftNode) -> Result<(), StorageError> {
        self.disk.write(save)?;
        self.unsynced = Some(number);
        Ok(())
    }

    /// Returns the last save that has become durable. The node relies on it to survive a crash.
    fn sync(&mut self, _: &RaftNode) -> Result<Option<SaveNumber>, StorageError> {
        self.disk.sync(self.disk.written())?;
        Ok(self.unsynced.take())
    }

    fn send(&mut self, envelope: Envelope) -> Result<(), StorageError> {
        self.outgoing.push(envelope);
        Ok(())
    }

    fn answer(&mut self, request: RequestId, outcome: Outcome, _: Option<RuleName>) {
        self.answers.push((request, outcome));
    }
}

impl Machine {
    fn new(id: NodeId) -> Self {
        // The 0 tells the starts of a server apart. These generators outlast a crash, so they need no other number.
        let disk = MemDisk::new(SeededRng::new(SEED, Purpose::Disk, id.0, 0));
        let rng = SeededRng::new(SEED, Purpose::Timers, id.0, 0);
        Self { id, disk, unsynced: None, outgoing: Vec::new(), answers: Vec::new(), rng }
    }

    /// A first start and a restart are the same: the server gets whatever the disk holds.
    fn start_server(&mut self) -> Result<Server, StorageError> {
        let config = NodeConfig {
            id: self.id,
            config: Config { voters: NodeSet::first(3) },
            settings: NodeSettings { snapshot_entries: Some(2), ..NodeSettings::default() },
            rules: Rules::ALL,
            // Election timeouts are random. A test can fix them here.
            forced_timeout: None,
        };
        Ok(Server::start(config, self.disk.recover()?, &mut self.rng))
    }
}

#[derive(Default)]
struct Cluster {
    running: Vec<(Server, Machine)>,
    network: MemTransport,
    messages_sent: u64,
    now: Tick,
}

impl Cluster {
    /// Every input to a node, here a message or a tick, is followed by `carry_out`.
    fn tick(&mut self) -> Result<(), StorageError> {
        self.now = self.now.plus(1);
        let mut effects = Effects::default();
        while let Some((due, number)) = self.network.next_due()
            && due <= self.now
            && let Some(InFlight { envelope, .. }) = self.network.take(number)
        {
            // A message to a server that is down is lost.
            let receiver = self.running.iter_mut().find(|(_, machine)| machine.id == envelope.to);
            let Some((server, machine)) = receiver else { continue };
            if let Message::InstallSnapshot(snapshot) = &envelope.message {
                println!(
                    "{} gets a snapshot with {} keys",
                    machine.id,
                    snapshot.store.iter().len()
                );
            }
            server.node.receive(&envelope, &mut machine.rng, &mut effects);
            server.carry_out(&mut effects, machine)?;
        }
        for (server, machine) in &mut self.running {
            server.node.tick(&mut machine.rng, &mut effects);
            server.carry_out(&mut effects, machine)?;
            if let Some(last) = server.node.snapshot_due() {
                server.snapshot(last, &mut effects, machine)?;
            }
            for envelope in machine.outgoing.drain(..) {
                self.messages_sent += 1;
                let number = MessageNumber(self.messages_sent);
                let (sent, due) = (self.now, self.now.plus(1));
                let flight = InFlight { number, envelope, sent, due, held: false, waiting: false };
                self.network.launch(flight);
            }
        }
        Ok(())
    }

    fn run_for(&mut self, ticks: u64) -> Result<(), StorageError> {
        (0..ticks).try_for_each(|_| self.tick())
    }

    fn leader(&mut self) -> &mut (Server, Machine) {
        let leader = self.running.iter_mut().find(|(server, _)| server.node.role() == Role::Leader);
        leader.expect("a leader has been elected")
    }

    fn write(&mut self, number: u64) -> Result<(), StorageError> {
        let key = format!("k{number}");
        let command = Command::Set { key: key.as_bytes(), value: b"acorn" };
        let (server, machine) = self.leader();
        server.request(RequestId(number), &command, &mut Effects::default(), machine)?;
        self.run_for(5)?;
        let (_, machine) = self.leader();
        assert_eq!(machine.answers.pop(), Some((RequestId(number), Outcome::Ok)));
        println!("{} leads, and has committed {key}", machine.id);
        Ok(())
    }
}

fn main() -> Result<(), StorageError> {
    let mut cluster = Cluster::default();
    for mut machine in NodeSet::first(3).iter().map(Machine::new) {
        cluster.running.push((machine.start_server()?, machine));
    }
    cluster.run_for(50)?;
    (1..=5).try_for_each(|number| cluster.write(number))?;

    let (_, mut machine) = cluster.running.remove(2);
    machine.disk.crash();
    println!("{} crashes", machine.id);
    cluster.run_for(50)?;
    // The other two are a majority. They go on, and compact the entries that the third will need.
    (6..=10).try_for_each(|number| cluster.write(number))?;

    let server = machine.start_server()?;
    assert!(server.store.get(b"k1").is_some());
    println!("{} restarts with {} keys in its own snapshot", machine.id, server.store.iter().len());
    cluster.running.push((server, machine));
    cluster.run_for(50)?;
    assert!(cluster.running.iter().all(|(server, _)| server.store.iter().len() == 10));
    println!("all three have 10 keys");
    Ok(())
}
