//! Sends administrative requests to a running cluster: to change its members or its leader, to begin new records, or to
//! get a backup.
//!
//! Every request is signed with the secret in the file `cluster`, so only somebody who can read that file can ask.

use super::advice::{LOST_MAJORITY, amnesia_message};
use super::disk::last_copy::StoppedServers;
use super::disk::{cluster_file, folder};
use super::identity::Amnesia;
use super::peers::admin_call::{
    AdminReply, AdminRequest, AdminStatus, BACKUP_TIMEOUT, Change, Member, MemberList,
};
use super::peers::handshake::{Call, CallReply, ClusterKey, Greeting};
use super::socket;
use super::socket_owner::{ClusterOwner, UntrustedListener};
use crate::raft::ids::{NODES_MAX, NodeId, NodeSet};
use crate::sim::follow::cluster_file::{ClusterSpec, read_address};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};
use thiserror::Error;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const FILE_CHECK_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum AdminError {
    /// Nothing has changed, and asking again will not help.
    #[error("{0}")]
    Refused(String),
    /// No server or no leader answered in time, or a file could not be written. The message says whether a change may
    /// still happen.
    #[error("{0}")]
    Unavailable(String),
}

/// A client for the servers of one cluster.
#[derive(Debug)]
pub struct Admin {
    data_dir: PathBuf,
    pub(super) cluster: ClusterSpec,
    owner: ClusterOwner,
    /// Where servers may listen, the most promising first.
    contacts: Vec<String>,
    /// The address at which a server of another cluster has answered.
    foreign_address: Option<String>,
    /// Why a local listener was not trusted during the last `fetch_members`.
    distrust: Option<String>,
}

impl Admin {
    /// Reads the folder of a cluster. The client will ask the servers that have run there, the founders (the
    /// cluster's first members), and any server that they name.
    pub fn open(data: &Path) -> Result<Self, AdminError> {
        let cluster = cluster_file::require(data).map_err(to_refusal)?;
        let mut addresses = Vec::new();
        for id in folder::local_servers(data) {
            match cluster.addresses.get(id.slot()) {
                Some(founder_address) => addresses.push(founder_address.to_string()),
                None => addresses.extend(folder::saved_address(data, id)),
            }
        }
        addresses.extend(cluster.addresses.iter().map(ToString::to_string));
        let mut admin = Self {
            data_dir: data.to_owned(),
            cluster,
            owner: ClusterOwner::of(data).map_err(to_refusal)?,
            contacts: Vec::new(),
            foreign_address: None,
            distrust: None,
        };
        for address in addresses {
            admin.add_contact(&address);
        }
        Ok(admin)
    }

    /// Names a member to ask first, as `HOST:PORT`. That is needed once all founders have been replaced.
    pub fn join(&mut self, address: &str) -> Result<(), AdminError> {
        let address = read_address(address)
            .map_err(|reason| AdminError::Refused(format!("--join: {reason}")))?;
        self.contacts.retain(|contact| **contact != *address);
        self.contacts.insert(0, address.to_string());
        Ok(())
    }

    /// Returns the leader's list of members, or another server's list if no leader answers.
    pub fn members(&mut self) -> Result<MemberList, AdminError> {
        Ok(self.fetch_members()?.reply.list)
    }

    /// Adds a server as a learner. The leader promotes it to voter once it is running and has caught up.
    pub fn add(&mut self, server: NodeId, address: &str) -> Result<(), AdminError> {
        let address = read_address(address).map_err(AdminError::Refused)?;
        self.change(&Change::Add(server.0, address.to_string()))
    }

    /// Removes a server permanently. If the server is running, it shuts down.
    pub fn remove(&mut self, server: NodeId) -> Result<(), AdminError> {
        self.change(&Change::Remove(server.0))
    }

    /// Hands leadership to a server.
    pub fn lead(&mut self, server: NodeId) -> Result<(), AdminError> {
        self.change(&Change::Lead(server.0))
    }

    /// Deletes the servers' input records, so that a new recording (a *run*) begins. Returns `false` if no server is
    /// running. Refuses if the log or snapshot of a server that answers, or of a stopped one in this folder, is damaged,
    /// because the records may then be the last copy.
    ///
    /// One running server is told to restart within its process, and the others do the same when they next connect to
    /// it. The records of stopped servers in this folder are deleted directly.
    pub fn new_run(&mut self) -> Result<bool, AdminError> {
        let stopped = StoppedServers::lock(&self.data_dir, &self.cluster).map_err(to_refusal)?;
        self.check_running_servers()?;
        let mut has_begun = false;
        for address in self.contacts.clone() {
            let Ok(reply) = self.ask(&address, AdminRequest::NewRun) else { continue };
            if let AdminStatus::Refused(reason) = reply.status {
                return Err(AdminError::Refused(reason));
            }
            has_begun = true;
            break;
        }
        if !has_begun && !stopped.are_all_stopped {
            return Err(self.no_answer_error());
        }
        stopped.delete_records().map_err(to_refusal)?;
        Ok(has_begun)
    }

    /// Fails if a server says that its log or snapshot is damaged.
    fn check_running_servers(&mut self) -> Result<(), AdminError> {
        let mut asked_addresses = Vec::new();
        while let Some(address) = self.next_contact(&mut asked_addresses) {
            if let Ok(AdminReply { status: AdminStatus::Refused(reason), .. }) =
                self.ask(&address, AdminRequest::CheckFiles)
            {
                return Err(AdminError::Refused(reason));
            }
        }
        Ok(())
    }

    /// Returns the best contact that is not in `asked_addresses`, and adds it there. Replies may name further contacts.
    fn next_contact(&self, asked_addresses: &mut Vec<String>) -> Option<String> {
        let address = self.contacts.iter().find(|contact| !asked_addresses.contains(contact))?;
        asked_addresses.push(address.clone());
        Some(address.clone())
    }

    /// Asks the cluster for the address with which `server` was added. `contact` is an extra address to ask first.
    pub(super) fn address_of(
        &mut self,
        server: NodeId,
        contact: Option<&str>,
    ) -> Result<String, AdminError> {
        if let Some(contact) = contact {
            self.contacts.insert(0, contact.to_owned());
        }
        let error_prefix =
            format!("{server} is not a founder, and must ask the cluster for its address");
        let MembersReport { reply, .. } = self
            .fetch_members()
            .map_err(|error| AdminError::Unavailable(format!("{error_prefix}: {error}")))?;
        if let Some(member) = reply.member(server) {
            // Only a server that has run gets a vote, and its folder has held its address since then.
            if member.is_voter {
                let peer = NodeId(reply.list.reported_by);
                return Err(AdminError::Refused(amnesia_message(
                    server,
                    peer,
                    Amnesia::LostFolder,
                )));
            }
            return Ok(member.address.clone());
        }
        if !reply.is_authoritative() {
            let reason = describe_obstacle(&reply);
            return Err(AdminError::Unavailable(format!(
                "{error_prefix}, so try again later: {reason}"
            )));
        }
        let next_number = reply.next_number.unwrap_or(server.0);
        let problem = if server.0 < next_number {
            format!("{server} was removed from the cluster, and cannot come back")
        } else {
            format!("there is no {server} in this cluster")
        };
        if next_number > NODES_MAX {
            return Err(AdminError::Refused(problem));
        }
        let add_command = self.quote_command(&format!("members add {next_number} ADDRESS"));
        Err(AdminError::Refused(format!("{problem}: {add_command} adds the next server")))
    }

    /// Whether the leader knows that a server is not a member.
    pub(super) fn is_removed(&mut self, server: NodeId) -> bool {
        let Ok(MembersReport { reply, .. }) = self.fetch_members() else { return false };
        reply.is_authoritative() && reply.member(server).is_none()
    }

    /// Asks one server after the other, until the leader answers. Without a leader, returns the last answer.
    fn fetch_members(&mut self) -> Result<MembersReport, AdminError> {
        let mut asked_addresses = Vec::new();
        let mut last_report = None;
        self.distrust = None;
        while let Some(address) = self.next_contact(&mut asked_addresses) {
            let Ok(reply) = self.ask(&address, AdminRequest::List) else { continue };
            if reply.is_from_leader() {
                return Ok(MembersReport { address, reply });
            }
            // A new server knows no members at first.
            if !reply.list.members.is_empty() {
                last_report = Some(MembersReport { address, reply });
            }
        }
        // The listener that was not trusted may be the leader, so it would be wrong to report that there is none.
        last_report.filter(|_| self.distrust.is_none()).ok_or_else(|| self.no_answer_error())
    }

    /// Repeats a change request until it is done, is refused or times out.
    ///
    /// The request goes only to a known leader, because after any unanswered request we must assume that the change has
    /// begun.
    fn change(&mut self, change: &Change) -> Result<(), AdminError> {
        let mut report = self.fetch_members()?;
        let deadline = Instant::now() + self.change_timeout();
        let mut has_begun = false;
        let mut checked_members = None;
        while Instant::now() < deadline {
            let MembersReport { address, reply } = &report;
            let is_ready = match change {
                Change::Lead(_) => reply.is_from_leader(),
                Change::Add(..) | Change::Remove(_) => reply.is_authoritative(),
            };
            if is_ready {
                // The check resolves host names, which may be slow, so it is repeated only if the members change.
                let members: Vec<_> =
                    reply.list.members.iter().map(|member| member.number).collect();
                if checked_members.as_ref() != Some(&members) {
                    check_address_is_free(change, &reply.list)?;
                    checked_members = Some(members);
                }
                let request = AdminRequest::Change { change: change.clone(), has_begun };
                match self.ask(address, request).map(|reply| reply.status) {
                    Ok(AdminStatus::Done) => return Ok(()),
                    Ok(AdminStatus::Refused(reason)) => return Err(AdminError::Refused(reason)),
                    Ok(AdminStatus::Begun) | Err(Unanswered { may_have_arrived: true }) => {
                        has_begun = true;
                    }
                    Ok(AdminStatus::Later | AdminStatus::Busy) | Err(_) => {}
                }
            }
            self.fetch_again(&mut report);
        }
        let mut reason = describe_obstacle(&report.reply);
        if report.reply.list.leader.is_none() && report.reply.list.awaited_founders.is_empty() {
            reason = format!("{reason}. {LOST_MAJORITY}");
        }
        Err(AdminError::Unavailable(if has_begun {
            let members = self.quote_command("members");
            format!(
                "the change was not committed in time, but it still may be: {reason}. Check with {members}"
            )
        } else {
            format!("no leader accepted the change, so nothing has changed: {reason}")
        }))
    }

    /// Sleeps for [`RETRY_INTERVAL`], and then refreshes `report`.
    fn fetch_again(&mut self, report: &mut MembersReport) {
        thread::sleep(RETRY_INTERVAL);
        match self.fetch_members() {
            Ok(latest) => *report = latest,
            Err(_) => report.reply.obstacle = Some("the servers have stopped answering".to_owned()),
        }
    }

    /// Returns the leader, and a connection on which it sends a backup. Between attempts, `on_wait` is called with a
    /// status message, and can cancel the request by returning an error.
    pub(super) fn request_backup(
        &mut self,
        mut on_wait: impl FnMut(&str) -> anyhow::Result<()>,
    ) -> Result<(NodeId, TcpStream), AdminError> {
        let mut report = match self.fetch_members() {
            Err(AdminError::Unavailable(reason)) => return Err(no_backup_error(&reason)),
            result => result?,
        };
        let mut deadline = Instant::now() + self.change_timeout();
        while Instant::now() < deadline {
            let mut status = "waiting for a leader";
            if report.reply.is_from_leader() {
                let leader = NodeId(report.reply.list.reported_by);
                match self.call(&report.address, AdminRequest::Backup) {
                    Ok((stream, reply)) if reply.status == AdminStatus::Done => {
                        socket::set_timeout(&stream, BACKUP_TIMEOUT)
                            .map_err(|error| to_failure(error.into()))?;
                        return Ok((leader, stream));
                    }
                    Ok((_, reply)) if reply.status == AdminStatus::Busy => {
                        status = "waiting for another backup to end";
                        deadline = Instant::now() + self.change_timeout();
                    }
                    Ok(_) | Err(_) => {}
                }
            }
            on_wait(status).map_err(to_failure)?;
            self.fetch_again(&mut report);
        }
        Err(no_backup_error(&describe_obstacle(&report.reply)))
    }

    /// How long a change may take: long enough for a few elections, and for a few servers that do not answer.
    fn change_timeout(&self) -> Duration {
        let election_ticks_max = self.cluster.setup.node.election_ticks.map_or(0, |(_, max)| max);
        let election_timeout =
            Duration::from_millis(self.cluster.tick_ms.saturating_mul(election_ticks_max));
        4 * election_timeout.max(ANSWER_TIMEOUT)
    }

    /// Formats a `granary-tui` command for an error message, with a reminder about `--data` if that is needed.
    fn quote_command(&self, arguments: &str) -> String {
        let absolute = |path: &Path| std::path::absolute(path).ok();
        let is_default = absolute(&self.data_dir) == absolute(Path::new("granary"));
        let data_hint = if is_default { "" } else { " (with the same --data)" };
        format!("`granary-tui {arguments}`{data_hint}")
    }

    /// Sends one request. The members listed in the reply are added to `contacts`, with the leader first.
    fn ask(&mut self, address: &str, request: AdminRequest) -> Result<AdminReply, Unanswered> {
        self.call(address, request).map(|(_, reply)| reply)
    }

    /// Like [`Self::ask`], but also returns the connection.
    fn call(
        &mut self,
        address: &str,
        request: AdminRequest,
    ) -> Result<(TcpStream, AdminReply), Unanswered> {
        let not_sent = |_| Unanswered { may_have_arrived: false };
        let mut stream =
            socket::connect(address, CONNECT_TIMEOUT, ANSWER_TIMEOUT).map_err(not_sent)?;
        let greeting = Greeting::exchange(&mut stream).map_err(not_sent)?;
        if request.checks_files() {
            socket::set_timeout(&stream, FILE_CHECK_TIMEOUT).map_err(not_sent)?;
        }
        if let Err(error) = self.owner.check_listener(&stream, address) {
            if let Ok(UntrustedListener(reason)) = error.downcast() {
                self.distrust = Some(reason);
            }
            return Err(Unanswered { may_have_arrived: false });
        }
        let reply =
            greeting.call(&mut stream, ClusterKey::of(&self.cluster), &Call::Admin(request));
        let CallReply::Admin(answer) = reply.map_err(|_| Unanswered { may_have_arrived: true })?
        else {
            self.foreign_address = Some(address.to_owned());
            return Err(Unanswered { may_have_arrived: false });
        };
        for member in &answer.list.members {
            if answer.list.leader == Some(member.number) {
                self.contacts.retain(|address| *address != member.address);
                self.contacts.insert(0, member.address.clone());
            }
            self.add_contact(&member.address);
        }
        Ok((stream, answer))
    }

    fn add_contact(&mut self, address: &str) {
        if !self.contacts.iter().any(|contact| contact == address) {
            self.contacts.push(address.to_owned());
        }
    }

    fn no_answer_error(&self) -> AdminError {
        if let Some(reason) = &self.distrust {
            return AdminError::Refused(reason.clone());
        }
        let advice = "If the founders have been replaced, name a member with --join";
        match &self.foreign_address {
            Some(address) => AdminError::Refused(format!(
                "the server at {address} has a different file `cluster`. {advice}"
            )),
            None => AdminError::Unavailable(format!(
                "no server answers at {}. {advice}",
                self.contacts.join(", ")
            )),
        }
    }
}

/// A server's list of members, and where that server was reached.
struct MembersReport {
    address: String,
    reply: AdminReply,
}

/// A request that got no usable reply. If it may have arrived, the server may have acted on it.
struct Unanswered {
    may_have_arrived: bool,
}

/// Refuses to add a server at another member's address, however it is spelled. The leader only compares spellings,
/// since it cannot wait for DNS.
fn check_address_is_free(change: &Change, list: &MemberList) -> Result<(), AdminError> {
    let Change::Add(new_number, new_address) = change else { return Ok(()) };
    for Member { number, address, .. } in &list.members {
        if number != new_number && socket::is_same_address(address, new_address) {
            return Err(AdminError::Refused(format!("s{number} has the address {address}")));
        }
    }
    Ok(())
}

/// Explains why the cluster cannot make a change, as far as this reply shows.
fn describe_obstacle(reply: &AdminReply) -> String {
    if let Some(obstacle) = &reply.obstacle {
        return obstacle.clone();
    }
    let server = NodeId(reply.list.reported_by);
    let voters = reply.list.members.iter().filter(|member| member.is_voter);
    let unreachable: NodeSet =
        voters.filter(|voter| !voter.is_reachable).map(|voter| NodeId(voter.number)).collect();
    match reply.list.leader.map(NodeId) {
        Some(leader) if leader == server => format!("{leader} led when it last answered"),
        Some(leader) => format!("{server} follows {leader}, which does not answer here"),
        None if unreachable.is_empty() => {
            format!("{server} can reach all voters, but knows of no leader")
        }
        None => format!(
            "{server} knows of no leader and cannot reach {}; a majority of the voters must be up",
            unreachable.listed()
        ),
    }
}

fn no_backup_error(reason: &str) -> AdminError {
    AdminError::Unavailable(format!(
        "no leader could send a backup: {reason}. To back up stopped servers, name their folders with --from"
    ))
}

#[expect(clippy::needless_pass_by_value, reason = "it is made for `map_err`")]
pub(super) fn to_refusal(error: anyhow::Error) -> AdminError {
    AdminError::Refused(format!("{error:#}"))
}

#[expect(clippy::needless_pass_by_value, reason = "it is made for `map_err`")]
pub(super) fn to_failure(error: anyhow::Error) -> AdminError {
    AdminError::Unavailable(format!("{error:#}"))
}
