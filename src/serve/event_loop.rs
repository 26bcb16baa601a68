//! Runs the event loop of a server process, with group commit. One thread owns all sockets, the replica and its files.
//!
//! A turn handles all inputs that have arrived, and then releases their effects in this order:
//!
//! 1. The inputs are written to the record, the file from which they can be replayed.
//! 2. Messages and replies that need not wait for the disk are sent, so followers write in parallel with the leader.
//! 3. The log is written and synced, once for all saves.
//! 4. The sync is recorded too, and the messages and replies that waited for it are sent.
//!
//! Nothing is sent before its cause is recorded. So the records explain every message and reply that was received, even
//! after `kill -9`.

use super::advice::{amnesia_message, different_store_message};
use super::backup::sender::{BackupCall, BackupSender};
use super::compaction::{Compactor, CompactorMail, LogRoom};
use super::descriptors::Descriptors;
use super::disk::capacity::DiskCapacity;
use super::disk::folder::Folder;
use super::disk::last_copy;
use super::disk::log_file::{StagedSnapshot, SyncOutcome};
use super::disk::server_file::RefusedBy;
use super::disk_warnings::DiskWarnings;
use super::handover::Handover;
use super::identity::{Amnesia, Difference, Watermark};
use super::listener::{self, IncomingCall, Listener};
use super::mailbox::{Mailbox, in_background};
use super::membership::{self, Membership};
use super::peers::admin_call::{AdminRequest, AdminStatus};
use super::peers::handshake::{Call, CallRefusal, CallReply, Caller, ClusterKey};
use super::peers::links::{self, Delivery, Freshness, Links, PeerNotice};
use super::peers::mail::PeerMail;
use super::peers::transfer::ReceivedSnapshot;
use super::redis::clients::{Backend, Clients};
use super::redis::password::Password;
use super::replica::{Environment, Replica};
use super::roll_call::RollCall;
use super::store_check::{Step, StoreCheck};
use super::{Exit, Options, UPKEEP_PERIOD};
use crate::raft::ids::{NodeId, Term};
use anyhow::Result;
use mio::net::TcpListener;
use mio::{Events, Poll, Waker};
use std::io::ErrorKind;
use std::net::TcpStream;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

const EVENTS_MAX: usize = 1024;
/// While compaction or a follower cannot keep up, the loop sleeps after each sync of at least this size, to relieve the
/// disk. It sleeps for twice the sync's duration, but at most for a tick.
const LARGE_SYNC_BYTES: usize = 256 << 10;
/// The record must leave this multiple of the compaction threshold free on disk. The space is for the next snapshot,
/// and for the log to grow while a follower catches up.
const DISK_RESERVE_FACTOR: u64 = 6;

#[derive(Debug)]
pub struct EventLoop {
    poll: Poll,
    pub mailbox: Mailbox<Mail>,
    mail: Receiver<Mail>,
    env: Environment,
    /// Declared before `folder`, so that the replica's files are closed before the folder is unlocked.
    replica: Replica,
    folder: Folder,
    compactor: Compactor,
    listener: Listener,
    links: Links,
    clients: Clients,
    password: Password,
    roll_call: RollCall,
    backup_sender: BackupSender,
    store_check: StoreCheck,
    /// Set once a leader has been told to stop.
    handover: Option<Handover>,
    tick_timer: Timer,
    upkeep_timer: Timer,
    reported_leader: Option<(NodeId, Term)>,
    warnings: DiskWarnings,
}

/// A message from another thread to the event loop.
#[derive(Debug)]
pub enum Mail {
    Peer(PeerMail),
    IncomingCall(IncomingCall),
    Compactor(CompactorMail),
    StoreCheck(Result<Step>),
    Stop,
}

/// Why the replica stops: to exit, or to restart with a new record.
enum LifeEnd {
    Exit(Exit),
    Refused { by: NodeId, amnesia: Amnesia },
    DifferentStore(Difference),
    NewRun(u64),
}

#[derive(Debug)]
struct Timer {
    period: Duration,
    next: Instant,
}

impl Timer {
    fn is_due(&self, now: Instant) -> bool {
        now >= self.next
    }

    /// Schedules the next period. A process that was paused does not make up for the periods that it missed.
    fn advance(&mut self, now: Instant) {
        let has_missed_period = now - self.next > self.period;
        let start = if has_missed_period { now } else { self.next };
        self.next = start + self.period;
    }
}

impl EventLoop {
    pub fn new(
        socket: TcpListener,
        address: &str,
        folder: Folder,
        replica: Replica,
        env: Environment,
        password: Password,
        options: &Options,
    ) -> Result<Self> {
        let poll = Poll::new()?;
        let (mailbox, mail) = Mailbox::new(Waker::new(poll.registry(), listener::WAKER)?);
        let links = Links::new(
            &env,
            address,
            &folder,
            poll.registry().try_clone()?,
            mailbox.wrapping(Mail::Peer),
        );
        let descriptors = Descriptors::for_cluster(replica.node().members().all().len());
        let listener = Listener::new(
            socket,
            descriptors,
            ClusterKey::of(&env.cluster),
            links.timeout(),
            poll.registry().try_clone()?,
            mailbox.wrapping(Mail::IncomingCall),
        )?;
        let now = Instant::now();
        let tick = Duration::from_millis(env.cluster.tick_ms);
        let capacity = DiskCapacity::of(&folder.path);
        let compactor =
            Compactor::new(options.log_bytes, capacity, mailbox.wrapping(Mail::Compactor));
        Ok(Self {
            compactor,
            clients: Clients::new(descriptors.clients, options.store_bytes),
            roll_call: RollCall::new(2 * links.timeout()),
            backup_sender: BackupSender::default(),
            store_check: StoreCheck::new(mailbox.wrapping(Mail::StoreCheck), env.notifier.clone()),
            handover: None,
            tick_timer: Timer { period: tick, next: now + tick },
            upkeep_timer: Timer { period: UPKEEP_PERIOD, next: now },
            reported_leader: None,
            warnings: DiskWarnings::new(env.notifier.clone()),
            poll,
            password,
            mailbox,
            mail,
            env,
            folder,
            replica,
            listener,
            links,
        })
    }

    pub fn folder(&self) -> &Folder {
        &self.folder
    }

    /// Serves until the server stops. Every error is fatal: a failed write or sync is never retried, except once if the
    /// disk was full.
    pub fn run(mut self) -> Result<Exit> {
        let mut events = Events::with_capacity(EVENTS_MAX);
        loop {
            self.links.directory.update(&self.replica, &self.env.cluster);
            let end = self.turn(&mut events)?;
            self.release_effects()?;
            self.backup_sender.advance(&self.replica, &self.env.cluster);
            self.report_leader();
            let Some(end) = end else { continue };
            self.replica.stop();
            self.flush_output();
            self.replica.save_progress(&mut self.folder);
            match end {
                LifeEnd::Exit(exit) => {
                    self.folder.close(self.replica.log().durable_end(), exit == Exit::Removed)?;
                    return Ok(exit);
                }
                LifeEnd::Refused { by, amnesia } => return Ok(self.close_as_refused(by, amnesia)),
                LifeEnd::DifferentStore(difference) => {
                    self.folder.set_difference(difference);
                    self.folder.close(self.replica.log().durable_end(), false)?;
                    let message =
                        different_store_message(self.folder.id(), &self.folder.path, difference);
                    return Ok(Exit::Refused(message));
                }
                LifeEnd::NewRun(run) => {
                    self.folder.set_run(run);
                    self.replica = self.replica.restart(&mut self.folder, &self.env)?;
                    self.links.restart(&self.folder);
                    self.upkeep_timer.next = Instant::now();
                    // A new server is merely adopting its peers' run number, which is not worth a notice.
                    let is_new_server = self.replica.node().log().last_index().0 == 0;
                    if !is_new_server {
                        self.env.notifier.info(format!("{} begins a new run", self.folder.id()));
                    }
                }
            }
        }
    }

    /// Waits for work, and hands all inputs to the replica. Returns `Some` if the replica must stop.
    fn turn(&mut self, events: &mut Events) -> Result<Option<LifeEnd>> {
        self.wait(events)?;
        while let Ok(mail) = self.mail.try_recv() {
            if let Some(end) = self.on_mail(mail)? {
                return Ok(Some(end));
            }
        }
        self.receive_messages()?;
        self.links.directory.update(&self.replica, &self.env.cluster);
        let now = Instant::now();
        if self.tick_timer.is_due(now) {
            self.tick_timer.advance(now);
            self.tick();
        }
        if self.upkeep_timer.is_due(now) {
            self.upkeep_timer.advance(now);
            self.upkeep(now);
        }
        self.listener.serve(&mut self.clients);
        self.clients.take_answers(&mut self.replica, &self.links);
        self.clients.serve(&mut Backend {
            replica: &mut self.replica,
            links: &self.links,
            compactor: &mut self.compactor,
            password: &self.password,
        });
        self.compactor.advance(&mut self.replica, self.links.reachable());
        let is_removed = self.links.directory.removed.contains(self.folder.id());
        if is_removed && !self.replica.is_leader() {
            return Ok(Some(LifeEnd::Exit(Exit::Removed)));
        }
        Ok(self.advance_handover())
    }

    /// Hands the peers' messages to the replica, except for appends that the log has no room for.
    fn receive_messages(&mut self) -> Result<()> {
        // Heartbeats queue behind a deferred append, so it must not wait for long. If it is dropped instead, the leader
        // needs about as long to notice.
        let cluster = &self.env.cluster;
        let heartbeat_period = Duration::from_millis(
            cluster.tick_ms.saturating_mul(cluster.setup.node.heartbeat_ticks),
        );
        self.links.receive(|arrival, envelope| {
            match self.compactor.admit_message(&self.replica, envelope) {
                LogRoom::Enough => {
                    self.roll_call.on_message(envelope);
                    self.folder.check_message(envelope, self.replica.node())?;
                    self.replica.receive(arrival, envelope);
                }
                LogRoom::AfterCompaction
                    if self.compactor.urgent_for().is_some_and(|time| time < heartbeat_period) =>
                {
                    return Ok(Delivery::Deferred);
                }
                LogRoom::AfterCompaction | LogRoom::AfterCommit | LogRoom::Exhausted => {}
            }
            Ok(Delivery::Done)
        })
    }

    fn on_stop(&mut self) -> Option<LifeEnd> {
        let leads = self.replica.is_leader() || self.replica.is_handing_over();
        if !leads || self.handover.is_some() {
            return Some(LifeEnd::Exit(Exit::Stopped));
        }
        self.handover = Some(Handover::begin(self.links.timeout()));
        None
    }

    fn advance_handover(&mut self) -> Option<LifeEnd> {
        let may_stop = self.handover.as_ref()?.advance(&mut Membership {
            replica: &mut self.replica,
            links: &self.links,
            roll_call: &mut self.roll_call,
        });
        if may_stop { Some(LifeEnd::Exit(Exit::Stopped)) } else { None }
    }

    /// Sleeps until there is work, and passes each socket event to the part that owns the socket.
    fn wait(&mut self, events: &mut Events) -> Result<()> {
        let now = Instant::now();
        let timeout = self.next_wakeup(now).saturating_duration_since(now);
        match self.poll.poll(events, Some(timeout)) {
            Err(error) if error.kind() == ErrorKind::Interrupted => events.clear(),
            result => result?,
        }
        for event in &*events {
            if event.token().0 < links::TOKENS {
                self.links.on_event(event);
            } else if self.listener.owns(event.token()) {
                self.listener.on_event(event);
            } else {
                self.clients.on_event(event);
            }
        }
        Ok(())
    }

    /// Returns the time at which the loop must wake even without a socket event.
    fn next_wakeup(&self, now: Instant) -> Instant {
        let has_made_room = self.links.has_deferred() && self.compactor.urgent_for().is_none();
        if self.clients.has_work() || self.listener.has_work() || has_made_room {
            return now;
        }
        let next_timer = self.tick_timer.next.min(self.upkeep_timer.next);
        self.links.next_work_at(now).map_or(next_timer, |work_at| work_at.min(next_timer))
    }

    /// Releases the effects of all inputs so far: steps 1 to 4 at the top of this file.
    fn release_effects(&mut self) -> Result<()> {
        self.flush_output();
        if !self.replica.has_unsynced() {
            return Ok(());
        }
        let sync_start = Instant::now();
        let is_large = self.replica.log().unsynced_bytes() >= LARGE_SYNC_BYTES;
        match self.replica.sync(&mut self.folder)? {
            SyncOutcome::Synced => {}
            SyncOutcome::Compacted => {
                self.compactor.on_compacted();
                self.clients.unpark();
            }
            SyncOutcome::NotShortened(error) => self.on_compaction_failure(&error),
        }
        self.flush_output();
        if is_large && self.compactor.should_throttle(&self.replica, self.links.reachable()) {
            std::thread::sleep((2 * sync_start.elapsed()).min(self.tick_timer.period));
        }
        Ok(())
    }

    fn flush_output(&mut self) {
        let now = Instant::now();
        self.links.enqueue(&mut self.replica, now);
        self.clients.take_answers(&mut self.replica, &self.links);
        self.replica.flush_record();
        self.links.flush(&mut self.replica, now);
        self.clients.flush();
    }

    fn tick(&mut self) {
        if self.links.founding.is_waiting() {
            return;
        }
        self.replica.tick();
        if let Some(learner) = membership::promote(&mut self.replica, &self.links) {
            self.env
                .notifier
                .info(format!("{learner} has caught up and is being promoted to voter"));
        }
    }

    fn upkeep(&mut self, now: Instant) {
        self.links.upkeep(&mut self.replica, now);
        self.store_check.advance(&self.replica, &self.links);
        self.listener.upkeep();
        self.clients.upkeep();
        if self.clients.take_timeout() {
            self.warnings.write_timed_out(self.replica.node());
        }
        if self.compactor.take_refusal() {
            self.warnings.lacks_room(&self.folder, self.replica.node());
        }
        let reserve = self.compactor.threshold(&self.replica).saturating_mul(DISK_RESERVE_FACTOR);
        self.replica.upkeep(reserve);
        self.compactor.measure_disk(&self.replica);
        self.replica.save_progress(&mut self.folder);
    }

    fn on_mail(&mut self, mail: Mail) -> Result<Option<LifeEnd>> {
        match mail {
            Mail::Stop => return Ok(self.on_stop()),
            Mail::Peer(mail) => return self.on_peer_mail(mail),
            Mail::IncomingCall(handshake) => {
                self.listener.on_handshake_done();
                if let Ok((stream, caller)) = handshake {
                    return self.on_incoming_call(stream, caller);
                }
            }
            Mail::StoreCheck(step) => {
                let difference = self.store_check.on_step(step, self.replica.node(), &self.links);
                return Ok(difference.map(LifeEnd::DifferentStore));
            }
            Mail::Compactor(Ok(written)) => self.compactor.on_written(written),
            Mail::Compactor(Err(error)) => {
                self.compactor.on_write_failed();
                self.on_compaction_failure(&error);
            }
        }
        Ok(None)
    }

    fn on_peer_mail(&mut self, mail: PeerMail) -> Result<Option<LifeEnd>> {
        match mail {
            PeerMail::Dialed { peer, life, answer } => {
                let notice = self.links.on_dialed(
                    peer,
                    life,
                    answer,
                    &mut self.folder,
                    &mut self.replica,
                )?;
                return Ok(notice.map(|notice| self.on_notice(notice)));
            }
            PeerMail::SnapshotSent { peer, life, number } => {
                self.links.on_snapshot_sent(peer, life, number);
            }
            PeerMail::SnapshotReceived(Ok(received)) => {
                match self.links.on_snapshot_received(&received) {
                    Freshness::New => self.install_snapshot(*received)?,
                    Freshness::Stale => {
                        self.folder.space().free_in_background(move || drop(received));
                    }
                }
            }
            PeerMail::SnapshotReceived(Err(error)) => {
                self.replica.make_room_after_failed_snapshot(&error);
                self.warnings.snapshot_not_received(&self.folder, &error);
            }
        }
        Ok(None)
    }

    fn on_notice(&self, notice: PeerNotice) -> LifeEnd {
        match notice {
            PeerNotice::Amnesia { found_by, amnesia } => LifeEnd::Refused { by: found_by, amnesia },
            PeerNotice::Removed => LifeEnd::Exit(Exit::Removed),
            PeerNotice::LaterRun(run) => {
                match last_copy::find_running_damage(&self.folder, &self.env.cluster) {
                    Some(damage) => {
                        LifeEnd::Exit(Exit::Refused(last_copy::later_run_refusal(&damage)))
                    }
                    None => LifeEnd::NewRun(run),
                }
            }
        }
    }

    fn on_incoming_call(
        &mut self,
        mut stream: TcpStream,
        caller: Caller,
    ) -> Result<Option<LifeEnd>> {
        if let Call::Snapshot(_, offer) = &caller.call
            && caller.is_signed
            && (self.links.founding.is_waiting()
                || self.compactor.admit_snapshot(&self.replica, offer.length) != LogRoom::Enough)
        {
            return Ok(None);
        }
        let Call::Admin(request) = &caller.call else {
            let notice = self.links.on_incoming_call(
                stream,
                &caller,
                &mut self.folder,
                &mut self.replica,
            )?;
            return Ok(notice.map(|notice| self.on_notice(notice)));
        };
        if !caller.is_signed {
            let _ = caller.answer(&mut stream, &CallReply::Refused(CallRefusal::OtherCluster));
            return Ok(None);
        }
        if let AdminRequest::StoreHash { .. } = request {
            self.store_check.answer(stream, caller, &self.replica);
            return Ok(None);
        }
        self.links.directory.update(&self.replica, &self.env.cluster);
        let mut membership = Membership {
            replica: &mut self.replica,
            links: &self.links,
            roll_call: &mut self.roll_call,
        };
        let mut reply = membership.answer(request);
        if *request == AdminRequest::Backup && reply.status == AdminStatus::Begun {
            self.backup_sender.on_call(BackupCall { stream, caller, reply }, &mut self.replica);
            return Ok(None);
        }
        if request.checks_files()
            && let Some(damage) = last_copy::find_running_damage(&self.folder, &self.env.cluster)
        {
            reply.status =
                AdminStatus::Refused(last_copy::new_run_refusal(&damage, self.folder.id()));
        }
        let begins_run = *request == AdminRequest::NewRun && reply.status == AdminStatus::Done;
        let _ = caller.answer(&mut stream, &CallReply::Admin(reply));
        if begins_run {
            return Ok(Some(LifeEnd::NewRun(self.folder.run().saturating_add(1))));
        }
        Ok(None)
    }

    fn close_as_refused(&mut self, peer: NodeId, amnesia: Amnesia) -> Exit {
        let node = self.replica.node();
        let log = Watermark { term: node.hard_state().term.0, index: node.log().last_index().0 };
        let address = self.links.directory.address(peer).map(ToString::to_string);
        self.folder.close_as_refused(amnesia, RefusedBy { server: peer.0, address, log });
        Exit::Refused(amnesia_message(self.folder.id(), peer, amnesia))
    }

    fn install_snapshot(&mut self, received: ReceivedSnapshot) -> Result<()> {
        let ReceivedSnapshot { arrival, envelope, file, reservation, connection } = received;
        self.folder.check_message(&envelope, self.replica.node())?;
        let old_base = self.replica.node().log().base();
        self.replica.receive_snapshot(
            arrival,
            &envelope,
            StagedSnapshot { snapshot: file, log: None },
        );
        self.release_effects()?;
        drop(reservation);
        let id = self.folder.id();
        let base = self.replica.node().log().base();
        if base != old_base {
            self.env.notifier.info(format!(
                "{id} has installed a snapshot up to #{} from {}",
                base.index, arrival.from
            ));
        }
        in_background(move || drop((connection, envelope)));
        Ok(())
    }

    fn on_compaction_failure(&mut self, error: &anyhow::Error) {
        let has_freed_space = self.replica.make_room_after_failed_snapshot(error);
        self.compactor.schedule_retry(error);
        self.warnings.compaction_failed(&self.folder, error, has_freed_space);
    }

    fn report_leader(&mut self) {
        let node = self.replica.node();
        let Some(leader) = node.leader() else { return };
        let term = node.hard_state().term;
        if self.reported_leader == Some((leader, term)) {
            return;
        }
        self.reported_leader = Some((leader, term));
        let id = self.folder.id();
        self.env.notifier.info(if leader == id {
            format!("{id} leads term {term}")
        } else {
            format!("{id} follows {leader}, leader of term {term}")
        });
    }
}
