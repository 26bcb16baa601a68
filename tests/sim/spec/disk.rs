//! Rules for persistence: term, vote and log must be on disk before any message depends on them (Figure 2). After a
//! crash, the disk may hold any prefix of the unsynced saves.
//!
//! A save is stored as the whole state that it leads to, so every check is a comparison of states.

use super::state::{Ballot, Disk, Entry, Image, Needs, Owed, Packet, Server, Verdict, place};
use super::{commit, leases, reads};
use granary::cluster::event::{ArmedCrash, CrashKind, Outcome, Refusal, UnknownReason};
use std::collections::BTreeSet;

/// All changes are written as one save, which waits to be synced.
pub fn write(s: &mut Server, save: u64) -> Verdict {
    demand!(
        !matches!(s.armed, Some(ArmedCrash::AtSync | ArmedCrash::WriteFails)),
        "s{} was to end at its next save, and lives",
        s.id
    );
    demand!(save == s.saves + 1, "s{} makes save {save} behind save {}", s.id, s.saves);
    s.saves = save;
    s.disk.unsynced.push((save, s.memory.clone()));
    Ok(())
}

/// The reported term and vote must be those of the last save.
pub fn has_written(s: &Server, told: Ballot) -> Verdict {
    let last = written(&s.disk);
    demand!(
        told == (last.term, last.vote),
        "s{} wrote term and vote {told:?}, not {:?}",
        s.id,
        (last.term, last.vote)
    );
    Ok(())
}

/// The oldest unsynced save becomes durable. If there is none, the current changes are written first.
pub fn sync(s: &mut Server, save: u64, told: Ballot, through: u64) -> Verdict {
    if s.disk.unsynced.is_empty() {
        write(s, save)?;
    }
    let (oldest, image) = s.disk.unsynced.remove(0);
    demand!(
        oldest == save && !s.disk.stopped,
        "s{} has save {save} durable, but {oldest} is older, or its disk has stopped",
        s.id
    );
    (s.disk.synced, s.disk.synced_save) = (image, save);
    let has = (s.disk.synced.term, s.disk.synced.vote);
    demand!(
        told == has && through == durable_through(s),
        "the disk of s{} has term and vote {told:?} and its log up to {through}, not {has:?} and {}",
        s.id,
        durable_through(s)
    );
    let disk = &s.disk;
    for owed in &mut s.owed {
        let older = disk.unsynced.iter().filter(|(save, _)| *save <= owed.older);
        owed.safe |= covers(&disk.synced, &owed.needs)
            && older.into_iter().all(|(_, image)| covers(image, &owed.needs));
    }
    Ok(())
}

/// Queues a message that may leave only once `needs` is on disk.
pub fn owe(s: &mut Server, packet: Packet, needs: Needs) {
    let safe = images(&s.disk).all(|image| covers(image, &needs));
    let older = s.disk.unsynced.last().map_or(0, |(save, _)| *save);
    s.owed.push(Owed { packet, needs, older, safe });
}

/// A crash keeps only `currentTerm`, `votedFor` and the log (as in the TLA+ specification). Of the unsynced writes,
/// nothing or a prefix survives.
pub fn crash(s: &mut Server, how: CrashKind, open: &BTreeSet<u64>) -> Verdict {
    demand!(s.up || how == CrashKind::Wiped, "s{} crashes while it is down", s.id);
    let was_armed = match how {
        CrashKind::AtSync => s.armed == Some(ArmedCrash::AtSync),
        CrashKind::AtSend => s.armed == Some(ArmedCrash::AtSend(1)),
        CrashKind::DiskFailed => s.armed == Some(ArmedCrash::WriteFails),
        _ => true,
    };
    demand!(was_armed, "s{} crashes {how:?}, but no such crash waits", s.id);
    s.disk.survivors = survivors(&s.disk, how);
    s.disk.torn = matches!(how, CrashKind::Torn { .. } | CrashKind::TornZero);
    if how == CrashKind::Wiped {
        (s.disk.rotten, s.disk.times_lost) = (false, s.disk.times_lost + 1);
    }
    reads::stopped(s, UnknownReason::Crashed);
    let mut answers = std::mem::take(&mut s.duties.answers);
    for outcome in answers.values_mut() {
        *outcome = Outcome::Unknown(UnknownReason::Crashed);
    }
    for request in s.waiting.keys() {
        answers.insert(*request, Outcome::Unknown(UnknownReason::Crashed));
    }
    for request in open {
        answers.insert(*request, Outcome::Refused(Refusal::Down));
    }
    forget(s);
    s.duties.answers = answers;
    Ok(())
}

/// Clears the process's memory, and keeps everything outside the process.
fn forget(s: &mut Server) {
    let before = std::mem::take(s);
    s.id = before.id;
    (s.everyone, s.came_later) = (before.everyone, before.came_later);
    s.settings = before.settings;
    s.is_pipelining = before.is_pipelining;
    s.clock = before.clock;
    s.life = before.life;
    s.forced_timeout = before.forced_timeout;
    s.disk = before.disk;
    s.disk.unsynced.clear();
}

/// The state seen on disk after a crash must be one of the possible survivors.
pub fn left(s: &mut Server, is_seen: impl Fn(&Image) -> bool) -> Verdict {
    let survivors = std::mem::take(&mut s.disk.survivors);
    let found = survivors.iter().find(|image| is_seen(image));
    let Some(found) = found else {
        return Err(format!("the crash of s{} left none of {survivors:?}", s.id));
    };
    s.disk.synced = found.clone();
    (s.disk.synced_save, s.disk.replaced_in) = (0, 0);
    Ok(())
}

/// A restarted server is a follower that knows exactly what is on its disk.
pub fn restart(
    s: &mut Server,
    life: u64,
    (told, ends): (Ballot, (u64, u64)),
    found: Image,
) -> Verdict {
    demand!(
        told == (found.term, found.vote) && ends == (found.last_index(), found.last_term()),
        "s{} says it restarts with {told:?} and a log that ends at {ends:?}, but it has {found:?}",
        s.id
    );
    demand!(!s.up && life == s.life + 1, "s{} begins life {life} behind life {}", s.id, s.life);
    demand!(
        s.disk.rotten || s.disk.synced == found,
        "s{} begins with {found:?}, but its disk had {:?}",
        s.id,
        s.disk.synced
    );
    (s.up, s.life, s.timer_earned) = (true, life, true);
    leases::make_promise(s, None);
    s.disk.synced = found.clone();
    (s.disk.synced_save, s.disk.replaced_in) = (0, 0);
    s.disk.torn = false;
    // What a snapshot covers was committed, and is in the store.
    (s.commit, s.applied) = (found.covered, found.covered);
    if s.came_later && found.covered == 0 {
        s.everyone.clear();
    }
    s.memory = found;
    commit::execute_anew(s);
    s.read_members(false);
    Ok(())
}

/// Every state that a crash may find on the disk, now or after pending syncs.
pub fn images(disk: &Disk) -> impl Iterator<Item = &Image> {
    let unsynced = disk.unsynced.iter().map(|(_, image)| image);
    std::iter::once(&disk.synced).chain(unsynced)
}

/// The state of the last save.
pub fn written(disk: &Disk) -> &Image {
    images(disk).last().unwrap_or(&disk.synced)
}

/// The last index that is on disk after any possible crash.
pub fn durable_through(s: &Server) -> u64 {
    // Until an installed snapshot is durable, no part of the new log is.
    if s.disk.synced_save < s.disk.replaced_in {
        return 0;
    }
    let held = images(&s.disk).map(|image| common(&image.log, &s.memory.log));
    held.min().unwrap_or_default() as u64
}

/// Whether the server's vote for itself is on disk after any possible crash.
pub fn has_vote_everywhere(s: &Server) -> bool {
    images(&s.disk).all(|image| image.term == s.memory.term && image.vote == Some(s.id))
}

fn covers(image: &Image, needs: &Needs) -> bool {
    let has_vote = needs.vote.is_none() || (image.term, image.vote) == (needs.term, needs.vote);
    image.term >= needs.term && has_vote && image.log.starts_with(&needs.entries)
}

fn survivors(disk: &Disk, how: CrashKind) -> Vec<Image> {
    let saves: Vec<&Image> = images(disk).collect();
    match how {
        CrashKind::Wiped => vec![Image::default()],
        CrashKind::Torn { kept } if kept > 0 => {
            let between = saves.windows(2).flat_map(|pair| between(pair[0], pair[1]));
            std::iter::once(disk.synced.clone()).chain(between).collect()
        }
        CrashKind::TornZero if saves.len() > 1 => {
            let last = &saves[saves.len() - 2..];
            let before = std::iter::once(last[0].clone());
            before.chain(between(last[0], last[1])).collect()
        }
        _ => vec![disk.synced.clone()],
    }
}

/// The states that a disk passes through during one save: term and vote first, then a snapshot, then entry by entry.
fn between(before: &Image, after: &Image) -> Vec<Image> {
    let with = |log: &[Entry], covered: u64| Image { log: log.to_vec(), covered, ..after.clone() };
    let mut found = vec![with(&before.log, before.covered)];
    let mut held = common(&before.log, &after.log);
    if after.covered > before.covered {
        let covered = place(after.covered);
        // The log continues after the snapshot only if it has the snapshot's last entry.
        let goes_on = held >= covered;
        let log = if goes_on { &before.log } else { &after.log[..covered] };
        found.push(with(log, after.covered));
        held = held.max(covered);
    }
    for count in held + 1..=after.log.len() {
        found.push(Image { log: after.log[..count].to_vec(), ..after.clone() });
    }
    found
}

/// The length of the common prefix of two logs.
fn common(one: &[Entry], other: &[Entry]) -> usize {
    one.iter().zip(other).take_while(|(mine, theirs)| mine == theirs).count()
}
