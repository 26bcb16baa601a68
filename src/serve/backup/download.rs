//! Downloads a backup from the leader of a running cluster, holding one frame in memory at a time.

use super::destination::Destination;
use super::progress::Progress;
use crate::serve::Notice;
use crate::serve::admin::{Admin, AdminError, to_failure, to_refusal};
use crate::serve::disk::backup_file::Decoder;
use crate::serve::peers::admin_call::BACKUP_TIMEOUT;
use anyhow::{Error, Result, bail};
use std::net::TcpStream;
use std::path::Path;

/// Maximum number of attempts. If the leader fails during a download, the next attempt asks the new leader.
const ATTEMPTS_MAX: u32 = 5;

enum Download {
    /// The file is complete. The notices describe it.
    Complete(Vec<Notice>),
    /// The stream from the leader failed with this error.
    Interrupted(Error),
}

pub fn run(
    mut admin: Admin,
    file: &Path,
    progress: &mut Progress<'_>,
) -> Result<Vec<Notice>, AdminError> {
    let destination = Destination::new(file, &[]).map_err(to_refusal)?;
    let secret = admin.cluster.secret;
    let mut attempts = 0;
    loop {
        let (leader, stream) = admin.request_backup(|line| progress.show(line))?;
        attempts += 1;
        let origin = format!("{leader}, the leader");
        match download(stream, secret, &origin, &destination, progress).map_err(to_failure)? {
            Download::Complete(notices) => return Ok(notices),
            Download::Interrupted(error) if attempts == ATTEMPTS_MAX => {
                return Err(AdminError::Unavailable(format!(
                    "gave up after {attempts} attempts: the backup from {leader} {error:#}"
                )));
            }
            Download::Interrupted(_) => {}
        }
    }
}

/// Returns an error only if retrying would not help.
fn download(
    stream: TcpStream,
    secret: u64,
    origin: &str,
    destination: &Destination,
    progress: &mut Progress<'_>,
) -> Result<Download> {
    let (mut decoder, mut head) = match Decoder::open(stream) {
        Ok(opened) => opened,
        Err(error) => return Ok(Download::Interrupted(error)),
    };
    // Set the cluster's fingerprint here, because a leader that runs an earlier release does not set it.
    head.set_cluster(secret);
    let mut draft = destination.begin(head)?;
    loop {
        match decoder.next_part() {
            Ok(Some(part)) => draft.append(part, progress)?,
            Ok(None) => return draft.finish(origin).map(Download::Complete),
            Err(error) if destination.is_stream() => bail!(
                "the leader's backup {error:#}, so the output is incomplete. Try again. The leader gives up if the \
                 pipe is not read for {} seconds",
                BACKUP_TIMEOUT.as_secs()
            ),
            Err(error) => return Ok(Download::Interrupted(error)),
        }
    }
}
