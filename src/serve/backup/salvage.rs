//! Makes a backup from the folders of stopped servers.
//!
//! It picks a log as an election would: by the highest last term, and then by length (§5.4.1). If the folders come from
//! a majority, that log has every committed entry. Logs are never merged, since the result might be a state that no
//! leader could have reached. Folders whose stores differ where they should be equal are refused, because choosing one would
//! drop the other's writes.

use super::destination::Destination;
use super::progress::Progress;
use super::rebuild;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::config::majority_of;
use crate::raft::node::event::words::count;
use crate::raft::state::Store;
use crate::serve::Notice;
use crate::serve::admin::{AdminError, to_failure, to_refusal};
use crate::serve::advice::{BACK_UP_EACH, never_ran_message};
use crate::serve::disk::backup_file::{Contents, Head};
use crate::serve::disk::stopped_folder::{LoadedStore, StoppedFolder, StoreSource, Survey};
use anyhow::{Context, Result, bail, ensure};
use std::path::{Path, PathBuf};

const UNCOMMITTED_NOTE: &str = "The last writes in a log may or may not be committed. They are included, in case they \
    were acknowledged.";

struct Candidate<'a> {
    folder: &'a StoppedFolder,
    survey: Survey,
    /// The reason to suspect that the folder is an old copy, if any.
    stale_reason: Option<String>,
}

/// The store that was chosen, and what the user must know about it.
struct Salvaged<'a> {
    folder: &'a StoppedFolder,
    contents: Contents,
    notices: Vec<Notice>,
    has_majority: bool,
    lacks_keys: bool,
    may_be_old_copy: bool,
}

pub fn run(
    paths: &[PathBuf],
    accept_damage: bool,
    file: &Path,
    progress: &mut Progress<'_>,
) -> Result<Vec<Notice>, AdminError> {
    let folders = open_all(paths).map_err(to_refusal)?;
    let destination = Destination::new(file, paths).map_err(to_refusal)?;
    let candidates = survey_all(&folders, progress).map_err(to_refusal)?;
    let Some(salvaged) = salvage(&candidates, accept_damage, progress).map_err(to_refusal)? else {
        let mut sentences = vec![damage_refusal(&candidates)];
        if !matches!(destination.earlier_backup(), Ok(None)) {
            sentences.push(format!("Name a new file, since {} may hold more", file.display()));
        }
        sentences.extend(record_advice(&candidates, None, progress));
        return Err(AdminError::Refused(sentences.join(". ")));
    };
    let keys = salvaged.contents.head.keys;
    if let Err(error) = salvaged.check_may_replace(&destination, file) {
        drop(salvaged);
        let mut sentences = vec![format!("{error:#}")];
        sentences.extend(record_advice(&candidates, Some(keys), progress));
        return Err(AdminError::Refused(sentences.join(". ")));
    }
    let Salvaged { folder, contents, mut notices, has_majority, .. } = salvaged;
    let origin = format!("the log in {}", folder.path.display());
    notices.splice(..0, write(&contents, &origin, &destination, progress).map_err(to_failure)?);
    if !has_majority {
        // A replay needs a lot of time and memory, so it runs only after the backup has been written.
        drop(contents);
        notices.extend(record_advice(&candidates, Some(keys), progress).map(Notice::Warning));
    }
    Ok(notices)
}

/// If a folder is damaged, returns advice on recovering more from the records than `--salvage` can.
fn record_advice(
    candidates: &[Candidate<'_>],
    chosen_keys: Option<u64>,
    progress: &mut Progress<'_>,
) -> Option<String> {
    let accept_damage = true;
    let chosen = best_log(candidates, accept_damage).map(|(_, source)| source);
    let mut damaged = candidates.iter().filter(|candidate| candidate.survey.damage.is_some());
    damaged.find_map(|candidate| rebuild::advice(candidate.folder, chosen, chosen_keys, progress))
}

fn open_all(paths: &[PathBuf]) -> Result<Vec<StoppedFolder>> {
    let folders = paths.iter().map(|path| StoppedFolder::open(path)).collect::<Result<Vec<_>>>()?;
    let identity = |folder: &StoppedFolder| {
        let name = folder.path.display();
        folder.cluster_identity().with_context(|| {
            format!("cannot tell which cluster {name} is from: put its file `cluster` beside it")
        })
    };
    let (first, others) = folders.split_first().context("no folder was named")?;
    for other in others {
        ensure!(
            identity(first)? == identity(other)?,
            "{} and {} are from different clusters",
            first.path.display(),
            other.path.display()
        );
    }
    let marked = folders.iter().find_map(|folder| Some((folder, folder.difference()?)));
    if let Some((folder, difference)) = marked {
        ensure!(others.is_empty(), "{} has {difference}. {BACK_UP_EACH}", folder.path.display());
    }
    Ok(folders)
}

fn survey_all<'a>(
    folders: &'a [StoppedFolder],
    progress: &mut Progress<'_>,
) -> Result<Vec<Candidate<'a>>> {
    let mut candidates = Vec::new();
    for folder in folders {
        progress.show(&format!("checking {}", folder.path.display()))?;
        let survey = folder.survey()?;
        candidates.push(Candidate {
            folder,
            stale_reason: folder.stale_reason(&survey, folders),
            survey,
        });
    }
    Ok(candidates)
}

/// Chooses and loads the best store. Returns `None` if the logs are too damaged to use.
fn salvage<'a>(
    candidates: &[Candidate<'a>],
    accept_damage: bool,
    progress: &mut Progress<'_>,
) -> Result<Option<Salvaged<'a>>> {
    let Some((winner, source)) = best_log(candidates, accept_damage) else { return Ok(None) };
    let folder = winner.folder;
    let LoadedStore { store, snapshot_keys, voters } =
        load_if_others_agree(winner, source, candidates, progress)?;

    let intact = candidates.iter().filter(|candidate| candidate.is_intact());
    let intact_voters =
        voters.intersection(intact.filter_map(|candidate| candidate.folder.id()).collect());
    let has_majority = intact_voters.len() >= majority_of(voters.len());
    // Without a majority, a damaged log may be the only one with some acknowledged writes.
    let has_damage = candidates.iter().any(|candidate| candidate.survey.damage.is_some());
    if has_damage && !has_majority && !accept_damage {
        return Ok(None);
    }

    let mut notices = vec![Notice::Info(UNCOMMITTED_NOTE.to_owned())];
    for candidate in candidates {
        let is_chosen = std::ptr::eq(candidate, winner);
        notices.extend(candidate.warning(is_chosen).map(Notice::Warning));
        notices.extend(candidate.alternative_to(source).map(Notice::Warning));
    }
    if source.uses_copy {
        notices.push(Notice::Warning(format!(
            "The snapshot in {} is damaged or missing, so its copy beside `record.log` is used.",
            folder.path.display()
        )));
    }
    if source.lacks_keys {
        let keys = count(snapshot_keys, "key", "keys");
        notices.push(Notice::Warning(format!(
            "The snapshot gave {keys}, so the store is incomplete."
        )));
    }
    notices.push(majority_notice(intact_voters, voters, has_majority));
    let mut contents = Contents::new(source.last, store, folder.cluster.as_ref());
    if let Some((secret, _)) = folder.cluster_identity() {
        contents.head.set_cluster(secret);
    }
    Ok(Some(Salvaged {
        folder,
        contents,
        notices,
        has_majority,
        lacks_keys: source.lacks_keys,
        may_be_old_copy: winner.stale_reason.is_some(),
    }))
}

/// Loads the winner's store. Fails if an undamaged folder had a different store at an entry that it shares with the winner,
/// or knows to be committed. Stores cannot be compared at an entry that a snapshot has replaced.
fn load_if_others_agree(
    winner: &Candidate<'_>,
    source: StoreSource,
    candidates: &[Candidate<'_>],
    progress: &mut Progress<'_>,
) -> Result<LoadedStore> {
    // Only the hashes are kept, so that one store is in memory at a time.
    let mut other_hashes = Vec::new();
    for other in candidates.iter().filter(|other| !std::ptr::eq(*other, winner)) {
        if other.survey.damage.is_some() || source.lacks_keys {
            continue;
        }
        let Some(other_source) = other.survey.source else { continue };
        let shared = other.survey.last_match(&winner.survey).max(other.folder.known_commit());
        let index = shared.min(source.last.index);
        other.load(other_source, progress, |applied, store| {
            if applied == index {
                other_hashes.push((other, index, store.hash()));
            }
        })?;
    }
    let mut difference = None;
    let loaded = winner.load(source, progress, |applied, store| {
        let differs =
            |(_, index, hash): &&(_, Index, u64)| *index == applied && *hash != store.hash();
        difference = difference.or(other_hashes.iter().find(differs));
    })?;
    if let Some((other, index, _)) = difference {
        bail!(
            "{} and {} have different stores at #{index}. {BACK_UP_EACH}",
            winner.folder.path.display(),
            other.folder.path.display()
        );
    }
    Ok(loaded)
}

/// Returns the most up-to-date log, preferring those that yield a complete store. A tie goes to the first intact log.
fn best_log<'a, 'f>(
    candidates: &'a [Candidate<'f>],
    accept_damage: bool,
) -> Option<(&'a Candidate<'f>, StoreSource)> {
    let eligible =
        candidates.iter().filter(|candidate| accept_damage || candidate.survey.damage.is_none());
    let sources = eligible.filter_map(|candidate| Some((candidate, candidate.survey.source?)));
    // Of several maxima, `max_by_key` returns the last.
    sources.rev().max_by_key(|(candidate, source)| {
        (!source.lacks_keys, source.last.recency(), candidate.is_intact())
    })
}

impl Salvaged<'_> {
    /// Fails if the destination is a backup that may hold more than this store. That includes a damaged backup, which
    /// the user may still be able to repair.
    fn check_may_replace(&self, destination: &Destination, file: &Path) -> Result<()> {
        let reason = match destination.earlier_backup() {
            Ok(Some(earlier)) if !self.supersedes(&earlier) => format!("has {}", earlier.summary()),
            Ok(_) => return Ok(()),
            Err(error) => format!("{error:#}"),
        };
        let source = if self.folder.is_unused() {
            never_ran_message(&self.folder.path)
        } else {
            let part = if self.lacks_keys { "an incomplete store of " } else { "" };
            format!("{} gives {part}{}", self.folder.path.display(), self.contents.head.summary())
        };
        bail!(
            "{source}. The backup {} may hold more, so it is kept: it {reason}. To save this store too, name a new file",
            file.display()
        )
    }

    /// Whether this store has everything in an earlier backup, assuming that both are from the same cluster.
    /// ([`Destination`] renames another cluster's backup instead of overwriting it.)
    fn supersedes(&self, earlier: &Head) -> bool {
        let head = &self.contents.head;
        // A higher index proves nothing here: keys may be missing, or the folder may date from before the cluster went
        // back to an earlier backup.
        if self.lacks_keys || self.may_be_old_copy {
            return head.term == earlier.term
                && head.index == earlier.index
                && head.keys >= earlier.keys;
        }
        // A higher term is not enough: servers that run from old copies of their folders can also hold elections.
        head.term >= earlier.term && head.index >= earlier.index
    }
}

impl Candidate<'_> {
    fn is_intact(&self) -> bool {
        self.survey.damage.is_none() && self.stale_reason.is_none()
    }

    fn load(
        &self,
        source: StoreSource,
        progress: &mut Progress<'_>,
        on_applied: impl FnMut(Index, &Store),
    ) -> Result<LoadedStore> {
        let activity = format!("reading {}", self.folder.path.display());
        progress.show(&activity)?;
        self.folder.load(
            source,
            |done, total| progress.show_bytes(&activity, done, total),
            on_applied,
        )
    }

    fn warning(&self, is_chosen: bool) -> Option<String> {
        let name = self.folder.path.display();
        match (&self.survey.damage, &self.stale_reason) {
            (Some(damage), _) if is_chosen => {
                Some(format!("{damage}. {}.", self.loss_text("are")?))
            }
            (Some(damage), _) => Some(format!("{damage}. Nothing is taken from {name}.")),
            (None, Some(reason)) => Some(format!("{name} does not count as intact: {reason}.")),
            (None, None) => None,
        }
    }

    /// Returns advice on recovering this folder's store, if it was skipped only because it lacks keys. It may still
    /// hold far more than the store that was `chosen`.
    fn alternative_to(&self, chosen: StoreSource) -> Option<String> {
        let StoreSource { last, lacks_keys, .. } = self.survey.source?;
        let is_ahead = last.recency() > chosen.last.recency();
        if !lacks_keys || !is_ahead {
            return None;
        }
        Some(format!(
            "The log in {} goes further, up to #{}, but its snapshot is incomplete. To use that store instead, \
             name only that folder, with --salvage and a new file.",
            self.folder.path.display(),
            last.index
        ))
    }

    /// Describes the writes that cannot be recovered from a damaged folder. Returns `None` if it yields no store at
    /// all.
    fn loss_text(&self, verb: &str) -> Option<String> {
        let source = self.survey.source?;
        let last = source.last.index;
        let commit = self.folder.known_commit();
        let extent = if commit > last {
            format!("; its server had committed at least up to #{commit}")
        } else {
            String::new()
        };
        let keys = if source.lacks_keys {
            "The snapshot's keys after the damage (unless the log sets them again) and all"
        } else {
            "All"
        };
        Some(format!("{keys} writes after #{last} {verb} left out{extent}"))
    }
}

/// Returns the error for damaged folders that cannot be skipped. It names the one from which the most can be recovered.
fn damage_refusal(candidates: &[Candidate<'_>]) -> String {
    let damaged = candidates.iter().filter_map(|candidate| {
        let last = candidate.survey.source.map(|source| source.last.recency());
        Some((last, candidate, candidate.survey.damage.as_ref()?))
    });
    let Some((_, candidate, damage)) = damaged.max_by_key(|(last, ..)| *last) else {
        return "no store can be recovered from these folders".to_owned();
    };
    let has_undamaged = candidates.iter().any(|other| other.survey.damage.is_none());
    match candidate.loss_text("would be") {
        Some(_) if has_undamaged => format!(
            "{damage}, and the intact folders are not a majority. Add --salvage to continue anyway"
        ),
        Some(loss) => {
            format!("{damage}. Add --salvage to recover the data before the damage. {loss}")
        }
        None => format!(
            "{damage}, so no store can be recovered from the log in {}. Put the file back, or add other servers' folders",
            candidate.folder.path.display()
        ),
    }
}

fn majority_notice(intact_voters: NodeSet, voters: NodeSet, has_majority: bool) -> Notice {
    let voter_count = count(voters.len() as u64, "voter", "voters");
    let share = format!("{} of {voter_count} ({})", intact_voters.len(), intact_voters.listed());
    if has_majority {
        Notice::Info(format!(
            "The folders of {share} are intact, which is a majority. Unless one is an old copy, or a server has ever run from \
             one, no acknowledged write is missing."
        ))
    } else if voters.is_empty() {
        Notice::Warning(
            "Acknowledged writes may be missing: the folders do not show which servers form a majority."
                .to_owned(),
        )
    } else if intact_voters.is_empty() {
        Notice::Warning(
            "Acknowledged writes may be missing: no voter's folder is intact.".to_owned(),
        )
    } else {
        Notice::Warning(format!(
            "Acknowledged writes may be missing: the folders of only {share} are intact, which is not a majority."
        ))
    }
}

fn write(
    contents: &Contents,
    origin: &str,
    destination: &Destination,
    progress: &mut Progress<'_>,
) -> Result<Vec<Notice>> {
    let mut draft = destination.begin(contents.head.clone())?;
    contents.snapshot.write(|part| draft.append(part, progress))?;
    draft.finish(origin)
}
