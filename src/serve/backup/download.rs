//! A backup of a running cluster, on the side of the command. It holds one frame in memory at a time.

use super::destination::Destination;
use super::progress::Progress;
use crate::serve::Notice;
use crate::serve::admin::{Admin, AdminError, to_failure, to_refusal};
use crate::serve::disk::backup_file::Decoder;
use crate::serve::peers::admin_call::BACKUP_TIMEOUT;
use anyhow::{Error, Result, bail};
use std::net::TcpStream;
use std::path::Path;

/// If the leader fails while it sends, the backup begins again with the next one.
const ATTEMPTS_MAX: u32 = 5;

enum Download {
    /// The file is in place, and this says what it holds.
    Whole(String),
    /// The leader's stream has failed in this way.
    BrokenOff(Error),
}

pub fn run(
    mut admin: Admin,
    file: &Path,
    progress: &mut Progress<'_>,
) -> Result<Vec<Notice>, AdminError> {
    let destination = Destination::new(file, &[]).map_err(to_refusal)?;
    let mut attempts = 0;
    loop {
        let (leader, stream) = admin.request_backup(|line| progress.show(line))?;
        attempts += 1;
        match download(stream, &destination, progress).map_err(to_failure)? {
            Download::Whole(summary) => {
                let line = format!("{summary}, from {leader}, the leader");
                return Ok(vec![Notice::Info(line)]);
            }
            Download::BrokenOff(error) if attempts == ATTEMPTS_MAX => {
                return Err(AdminError::Unavailable(format!(
                    "gave up after {attempts} attempts: the backup from {leader} {error:#}"
                )));
            }
            Download::BrokenOff(_) => {}
        }
    }
}

/// An error is one that another attempt cannot cure.
fn download(
    stream: TcpStream,
    destination: &Destination,
    progress: &mut Progress<'_>,
) -> Result<Download> {
    let (mut decoder, head) = match Decoder::open(stream) {
        Ok(opened) => opened,
        Err(error) => return Ok(Download::BrokenOff(error)),
    };
    let mut draft = destination.begin(head)?;
    loop {
        match decoder.next_part() {
            Ok(Some(part)) => draft.append(part, progress)?,
            Ok(None) => return draft.finish().map(Download::Whole),
            Err(error) if destination.is_stream() => bail!(
                "the leader's backup {error:#}, so the output is incomplete. Try again. A leader waits only {} seconds for \
                 a pipe that is not read",
                BACKUP_TIMEOUT.as_secs()
            ),
            Err(error) => return Ok(Download::BrokenOff(error)),
        }
    }
}
