//! Sends a backup from the leader of a running cluster.
//!
//! The leader first confirms its leadership, as for a read. Then a thread sends a copy-on-write clone of the store,
//! which needs extra memory only for keys that are overwritten meanwhile. To bound that memory, only one backup is sent
//! at a time.

use crate::raft::log::LogPosition;
use crate::serve::disk::backup_file::{Contents, Encoder};
use crate::serve::mailbox::in_background;
use crate::serve::peers::admin_call::{AdminReply, AdminStatus, BACKUP_TIMEOUT};
use crate::serve::peers::handshake::{CallReply, Caller};
use crate::serve::replica::{Confirmation, Replica};
use crate::serve::socket;
use crate::sim::follow::cluster_file::ClusterSpec;
use std::io::{self, Write};
use std::net::TcpStream;
use std::sync::Arc;

#[derive(Debug, Default)]
pub struct BackupSender {
    /// The call that waits until leadership is confirmed.
    waiting: Option<BackupCall>,
    /// The sending thread holds a second reference while a backup is in progress.
    in_use: Arc<()>,
}

#[derive(Debug)]
pub struct BackupCall {
    pub stream: TcpStream,
    pub caller: Caller,
    /// The reply to the caller, whose status is filled in later.
    pub reply: AdminReply,
}

impl BackupSender {
    pub fn on_call(&mut self, call: BackupCall, replica: &mut Replica) {
        if Arc::strong_count(&self.in_use) > 1 {
            call.decline(AdminStatus::Busy);
            return;
        }
        // The new call replaces a waiting one, whose caller may have given up. It needs its own confirmation, to cover
        // the writes acknowledged in between.
        if let Some(earlier) = self.waiting.replace(call) {
            earlier.decline(AdminStatus::Later);
        }
        replica.confirm_leadership();
    }

    /// Answers the waiting call once leadership is confirmed or lost. Call [`Replica::flush_record`] first.
    pub fn advance(&mut self, replica: &Replica, cluster: &ClusterSpec) {
        let confirmation = replica.confirmation();
        let is_decided = !matches!(confirmation, Confirmation::Waiting(_));
        let Some(mut call) = self.waiting.take_if(|_| is_decided) else { return };
        if confirmation == Confirmation::None {
            call.decline(AdminStatus::Later);
            return;
        }
        // The store may have applied more entries since the confirmation, which is harmless.
        let index = replica.node().applied_index();
        let term = replica.node().log().term_at(index).unwrap_or_default();
        let store = replica.store().clone();
        let contents = Contents::new(LogPosition { index, term }, store, Some(cluster));
        let in_use = Arc::clone(&self.in_use);
        in_background(move || {
            // The caller notices a failure, and tries again.
            let _ = call.send(&contents);
            drop((contents, in_use));
        });
    }
}

impl BackupCall {
    fn decline(mut self, status: AdminStatus) {
        let _ = self.answer(status);
    }

    fn answer(&mut self, status: AdminStatus) -> io::Result<()> {
        let reply = AdminReply { status, ..self.reply.clone() };
        self.caller.answer(&mut self.stream, &CallReply::Admin(reply))
    }

    fn send(&mut self, contents: &Contents) -> io::Result<()> {
        socket::set_timeout(&self.stream, BACKUP_TIMEOUT)?;
        self.answer(AdminStatus::Done)?;
        let mut encoder = Encoder::default();
        self.stream.write_all(&encoder.head(&contents.head))?;
        contents.snapshot.write(|part| self.stream.write_all(encoder.part(part)))?;
        self.stream.write_all(encoder.end())
    }
}
