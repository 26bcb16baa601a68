//! The loop of `serve` without processes: three servers over files and queues in memory, through seeded schedules of
//! kills, cuts and disks that fail. What they wrote down is put together and compared.

use crate::servers::inside::serve::budget::Budget;
use crate::servers::inside::serve::clients::{Answer, Back};
use crate::servers::inside::serve::disk::Disk;
use crate::servers::inside::serve::engine::{Engine, Heard, Input, Question};
use crate::servers::inside::serve::links::{Links, Waiting};
use crate::servers::inside::serve::log_file::LogFile;
use crate::servers::inside::serve::recorder::Recorder;
use crate::servers::inside::serve::redis::Reply;
use granary::cluster::{Cluster, Happenings, NodeView};
use granary::command::Command;
use granary::follow::record::HEADER;
use granary::follow::{ClusterFile, Follower, Item, Start, read_frame};
use granary::ids::NodeId;
use granary::log::codec::frame_head_at;
use granary::log::wire::encode_command;
use granary::rng::{Purpose, SeededRng};
use granary::transport::wire;
use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::mpsc::{Receiver, channel, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard};

const SERVERS: usize = 3;
/// Schedules in the normal run; `GRANARY_SCHEDULES` says another number.
const SCHEDULES: u64 = 60;
/// Things that happen in each.
const STEPS: usize = 600;
/// Rounds within which all agree once nothing fails any more.
const ROUNDS: usize = 400;

/// A file in memory, which outlives the server that has it open.
#[derive(Clone, Debug, Default)]
struct Memory(Arc<Mutex<Stored>>);

#[derive(Debug, Default)]
struct Stored {
    bytes: Vec<u8>,
    /// So many bytes more can be written; none: as many as come.
    room: Option<usize>,
    sync_fails: bool,
}

impl Memory {
    fn stored(&self) -> MutexGuard<'_, Stored> {
        self.0.lock().expect("nobody falls over while writing")
    }

    fn open(&self) -> Box<dyn Disk> {
        Box::new(Open { file: self.clone(), at: 0 })
    }
}

#[derive(Debug)]
struct Open {
    file: Memory,
    at: usize,
}

impl Read for Open {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let count = (&self.file.stored().bytes[self.at..]).read(into)?;
        self.at += count;
        Ok(count)
    }
}

impl Write for Open {
    fn write(&mut self, from: &[u8]) -> io::Result<usize> {
        let mut stored = self.file.stored();
        let count = from.len().min(stored.room.unwrap_or(usize::MAX));
        if count == 0 && !from.is_empty() {
            return Err(io::ErrorKind::StorageFull.into());
        }
        stored.room = stored.room.map(|room| room - count);
        let end = (self.at + count).max(stored.bytes.len());
        stored.bytes.resize(end, 0);
        stored.bytes[self.at..self.at + count].copy_from_slice(&from[..count]);
        self.at += count;
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Seek for Open {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let SeekFrom::Start(at) = to else { return Err(io::ErrorKind::Unsupported.into()) };
        self.at = usize::try_from(at).expect("a file is short");
        Ok(at)
    }
}

impl Disk for Open {
    fn sync(&mut self) -> io::Result<()> {
        if self.file.stored().sync_fails { Err(io::Error::other("no sync")) } else { Ok(()) }
    }

    fn cut(&mut self, length: u64) -> io::Result<()> {
        self.file.stored().bytes.truncate(usize::try_from(length).expect("a file is short"));
        Ok(())
    }
}

/// What a server has, whether it runs or not.
#[derive(Default)]
struct Place {
    log: Memory,
    record: Memory,
    life: u64,
    running: Option<Running>,
}

struct Running {
    engine: Engine,
    outgoing: Vec<(usize, Receiver<Waiting>)>,
}

/// A connection from one server to another, with what is on its way there.
#[derive(Default)]
struct Line {
    connection: u64,
    /// The sender's.
    life: u64,
    on_way: VecDeque<Vec<u8>>,
}

struct World {
    rng: SeededRng,
    cluster: ClusterFile,
    places: Vec<Place>,
    /// Those that stand.
    lines: BTreeMap<(usize, usize), Line>,
    /// Those that were cut, where something may still arrive.
    old: Vec<((usize, usize), Line)>,
    connections: u64,
    asked: Vec<(String, Receiver<Answer>)>,
    promised: Vec<String>,
}

fn id(slot: usize) -> NodeId {
    NodeId(slot as u64 + 1)
}

impl World {
    fn new(seed: u64) -> Self {
        let addresses = (1..=3).map(|port| ([127, 0, 0, 1], port).into()).collect();
        let mut cluster = ClusterFile { addresses, ..ClusterFile::default() };
        cluster.setup.nodes = SERVERS as u64;
        cluster.setup.seed = seed;
        (cluster.setup.node.prevote, cluster.setup.node.checkquorum) = (true, true);
        let mut world = Self {
            rng: SeededRng::new(seed, Purpose::Network, 0, 0),
            cluster,
            places: (0..SERVERS).map(|_| Place::default()).collect(),
            lines: BTreeMap::new(),
            old: Vec::new(),
            connections: 0,
            asked: Vec::new(),
            promised: Vec::new(),
        };
        (0..SERVERS).for_each(|slot| world.start(slot));
        world
    }

    fn below(&mut self, most: usize) -> usize {
        usize::try_from(self.rng.range(0..=most as u64 - 1)).expect("it is small")
    }

    /// A new process, over what the last one has left.
    fn start(&mut self, slot: usize) {
        let place = &mut self.places[slot];
        for file in [&place.log, &place.record] {
            (file.stored().room, file.stored().sync_fails) = (None, false);
        }
        place.life += 1;
        let (log, recovered, found_bytes) =
            LogFile::read(place.log.open(), &self.cluster, id(slot), |_, _| Ok(()))
                .expect("it is whole or torn");
        let (mut record, starts) = Recorder::read(place.record.open(), found_bytes, "record")
            .expect("it is whole or torn");
        record.push(&Item::Start(Box::new(Start {
            cluster: self.cluster.to_string(),
            server: id(slot),
            life: place.life,
            at_ms: 1_000_000,
            version: String::new(),
            hard_state: recovered.hard_state,
            last: recovered.log.last_index(),
            found_bytes,
            kept_bytes: log.written(),
        })));
        record.flush(log.written());
        let (mut queues, mut outgoing) = (Vec::new(), Vec::new());
        for peer in (0..SERVERS).filter(|peer| *peer != slot) {
            let (queue, messages) = sync_channel(4096);
            queues.push((id(peer), queue));
            outgoing.push((peer, messages));
        }
        let cluster = self.cluster.clone();
        let engine =
            Engine::new(id(slot), cluster, starts, recovered, log, record, Links::over(queues));
        place.running = Some(Running { engine, outgoing });
    }

    /// Does something to a server that runs, and takes what it sends; a disk that fails ends it.
    fn on(&mut self, slot: usize, act: impl FnOnce(&mut Engine) -> io::Result<()>) {
        let Some(running) = &mut self.places[slot].running else { return };
        let worked = act(&mut running.engine).and_then(|()| running.engine.settle());
        for (peer, messages) in &running.outgoing {
            for waiting in messages.try_iter() {
                let line = self.lines.get_mut(&(slot, *peer));
                if let Some(line) = line.filter(|line| line.connection == waiting.connection) {
                    line.on_way.push_back(waiting.bytes);
                }
            }
        }
        if worked.is_err() {
            self.end(slot);
        }
        let promised = &mut self.promised;
        self.asked.retain(|(key, answer)| match answer.try_recv() {
            Ok(answer) => {
                promised.extend((answer.reply == Reply::Simple("OK")).then(|| key.clone()));
                false
            }
            Err(_) => true,
        });
    }

    fn end(&mut self, slot: usize) {
        self.places[slot].running = None;
        self.old.retain(|((_, to), _)| *to != slot);
        for line in self.lines.keys().copied().collect::<Vec<_>>() {
            if line.0 == slot || line.1 == slot {
                self.cut(line);
            }
        }
        self.old.retain(|((_, to), _)| *to != slot);
    }

    fn cut(&mut self, (from, to): (usize, usize)) {
        if let Some(line) = self.lines.remove(&(from, to)) {
            self.old.push(((from, to), line));
            self.on(from, |engine| engine.take(Input::Down { to: id(to) }).map(drop));
        }
    }

    /// Connects two servers, if both run and no connection stands.
    fn connect(&mut self, (from, to): (usize, usize)) {
        let runs = |slot: usize| self.places[slot].running.is_some();
        if from == to || !runs(from) || !runs(to) || self.lines.contains_key(&(from, to)) {
            return;
        }
        self.connections += 1;
        let connection = self.connections;
        let (life, peer) = (self.places[from].life, self.places[to].life);
        self.lines.insert((from, to), Line { connection, life, ..Line::default() });
        self.on(from, |engine| {
            engine.take(Input::Up { to: id(to), life: peer, connection }).map(drop)
        });
    }

    /// The next message of a connection arrives.
    fn deliver(&mut self, (from, to): (usize, usize), is_old: bool) {
        let mut old =
            self.old.iter_mut().filter(|(ends, _)| *ends == (from, to)).map(|(_, line)| line);
        let line = if is_old { old.next() } else { self.lines.get_mut(&(from, to)) };
        let Some(line) = line else { return };
        let Some(bytes) = line.on_way.pop_front() else { return };
        let (number, frame) = bytes.split_first_chunk().expect("a number stands first");
        let (_, crc, _) = frame_head_at(frame, 0).expect("a frame follows");
        let heard = Heard {
            connection: line.connection,
            life: line.life,
            number: u64::from_le_bytes(*number),
            crc,
            envelope: wire::decode(frame).expect("it was encoded"),
        };
        let share = Budget::new(1).take(1);
        self.on(to, |engine| engine.take(Input::Message(heard, share)).map(drop));
    }

    fn set(&mut self, slot: usize, key: String) {
        let command = encode_command(&Command::Set { key: key.as_bytes(), value: key.as_bytes() });
        let (answers, answer) = channel();
        let (back, share) =
            (Back::new(0, &answers, Budget::new(1).take(1)), Budget::new(1).take(1));
        self.asked.push((key, answer));
        let question = Question::Store { command, deletes: false, share };
        self.on(slot, |engine| engine.take(Input::Question(question, back)).map(drop));
    }

    fn step(&mut self, number: usize) {
        let (slot, other) = (self.below(SERVERS), self.below(SERVERS));
        let chance = self.below(1000);
        match chance {
            0..450 => self.deliver((slot, other), false),
            450..460 => self.deliver((slot, other), true),
            460..750 => self.on(slot, Engine::tick),
            750..850 => self.set(slot, format!("k{number}")),
            850..950 => self.connect((slot, other)),
            950..965 => self.cut((slot, other)),
            965..972 => self.end(slot),
            972..978 => self.places[slot].log.stored().sync_fails = true,
            978..984 => {
                let room = self.below(200);
                self.places[slot].log.stored().room = Some(room);
            }
            _ if self.places[slot].running.is_none() => self.start(slot),
            _ => {}
        }
    }

    /// Nothing fails any more, until all logs are the same and committed.
    fn heal(&mut self) {
        for slot in 0..SERVERS {
            self.end(slot);
            self.start(slot);
        }
        for round in 0..ROUNDS {
            for line in (0..SERVERS).flat_map(|from| (0..SERVERS).map(move |to| (from, to))) {
                self.connect(line);
                while self.lines.get(&line).is_some_and(|line| !line.on_way.is_empty()) {
                    self.deliver(line, false);
                }
            }
            if round % 10 == 9 {
                let told: Vec<_> = (0..SERVERS).map(|slot| self.info(slot)).collect();
                let says =
                    |name: &str| told.iter().map(|told| told[name].clone()).collect::<Vec<_>>();
                let (last, commit) = (says("last_index"), says("commit_index"));
                if last == commit && last.iter().all(|index| *index == last[0]) && last[0] != "0" {
                    return;
                }
            }
            (0..SERVERS).for_each(|slot| self.on(slot, Engine::tick));
        }
        panic!(
            "they do not agree: {:?}",
            (0..SERVERS).map(|slot| self.info(slot)).collect::<Vec<_>>()
        );
    }

    fn info(&mut self, slot: usize) -> BTreeMap<String, String> {
        let (answers, answer) = channel();
        let back = Back::new(0, &answers, Budget::new(1).take(1));
        self.on(slot, |engine| engine.take(Input::Question(Question::Info, back)).map(drop));
        let Ok(Answer { reply: Reply::Bulk(text), .. }) = answer.try_recv() else {
            panic!("s{} does not say how it is", slot + 1)
        };
        let text = String::from_utf8_lossy(&text).into_owned();
        let pairs = text.lines().filter_map(|line| line.split_once(':'));
        pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    /// What they wrote down, put together: the same logs and stores, and what was promised in them.
    fn compare(&mut self, seed: u64) {
        let mut follower = Follower::new(&self.cluster, 1_000_000, &[]);
        for (slot, place) in self.places.iter().enumerate() {
            let (bytes, mut at) = (place.record.stored().bytes.clone(), HEADER.len());
            while let Some(frame) = read_frame(&bytes, at) {
                let (frame, end) = frame.expect("it was written");
                frame.items.into_iter().for_each(|item| follower.hear(id(slot), 1_000_000, item));
                at = end;
            }
        }
        while follower.next(u64::MAX).unwrap_or_else(|misfit| panic!("seed {seed}: {misfit}")) {}
        assert_eq!(follower.missing(), None, "seed {seed}");
        let mut cluster = Cluster::new(follower.setup().clone());
        for action in follower.take_actions() {
            let _ = cluster.act(&action, &mut Happenings::default());
        }
        for slot in 0..SERVERS {
            let told = self.info(slot);
            let node: NodeView<'_> = cluster.view().node(id(slot)).expect("it is there");
            let real = &self.places[slot].log.stored().bytes;
            assert!(
                node.disk_bytes() == *real,
                "seed {seed}: the log of s{} is another one",
                slot + 1
            );
            assert_eq!(told["store"], format!("{:016x}", node.store().hash()), "seed {seed}");
            for key in &self.promised {
                assert!(
                    node.store().get(key.as_bytes()).is_some(),
                    "seed {seed}: {key} was promised"
                );
            }
        }
    }
}

#[test]
fn whatever_fails_the_records_are_the_run_and_promises_are_kept() {
    let schedules = std::env::var("GRANARY_SCHEDULES").ok().and_then(|count| count.parse().ok());
    let mut promised = 0;
    for seed in 1..=schedules.unwrap_or(SCHEDULES) {
        let mut world = World::new(seed);
        (0..STEPS).for_each(|number| world.step(number));
        world.heal();
        world.compare(seed);
        promised += world.promised.len();
    }
    assert!(promised > 0, "nobody was promised anything");
}
