//! Checks which user owns a listener on this machine. Only Linux can tell.
//!
//! A signed call does not prove which connection it was meant for, so another user's listener could relay it to a server,
//! and then take over the connection. Such a listener gets no call.

use super::disk::files::cannot;
use anyhow::{Context, Result};
use std::io::{self, ErrorKind};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;
use thiserror::Error;

/// The user who owns the file `cluster`, and so must own every server on this machine.
#[derive(Clone, Debug)]
pub struct ClusterOwner {
    user: u32,
    file: Arc<Path>,
}

/// The error for a listener that belongs to another user.
#[derive(Debug, Error)]
#[error("{0}")]
pub struct UntrustedListener(pub String);

impl ClusterOwner {
    pub fn of(data_dir: &Path) -> Result<Self> {
        let file = data_dir.join("cluster");
        let metadata = file.metadata().with_context(cannot("read", &file))?;
        Ok(Self { user: metadata.uid(), file: file.into() })
    }

    /// Fails with [`UntrustedListener`] if the other end is on this machine, and is not known to belong to this user. On a
    /// system that cannot tell, every listener is trusted. The listener must have accepted the connection, because its
    /// socket has no owner before that.
    pub fn check_listener(&self, stream: &TcpStream, address: &str) -> Result<()> {
        let ends = Ends { local: stream.local_addr()?, remote: stream.peer_addr()? };
        if !ends.is_local() {
            return Ok(());
        }
        let can_tell = ends.local_owner().is_some();
        let user = match ends.remote_owner() {
            Some(user) if user == self.user => return Ok(()),
            Some(user) => format!("user {user}"),
            // A server that has hung up has no owner either.
            None if has_hung_up(stream)? => {
                return Err(io::Error::from(ErrorKind::ConnectionReset).into());
            }
            None if !can_tell => return Ok(()),
            None => "an unknown user".to_owned(),
        };
        let reason = format!(
            "the program at {address} belongs to {user}, but {} belongs to user {}. No request was sent, because that \
             program could relay it. If it is one of your servers or tunnels, run it as the owner of that file",
            self.file.display(),
            self.user
        );
        Err(UntrustedListener(reason).into())
    }
}

/// Whether the listener has closed or reset a connection on which it has nothing to send.
fn has_hung_up(stream: &TcpStream) -> io::Result<bool> {
    stream.set_nonblocking(true)?;
    let is_silent = stream.peek(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock);
    stream.set_nonblocking(false)?;
    Ok(!is_silent)
}

/// The two ends of a connection, as one of its sockets sees them.
#[derive(Clone, Copy, Debug)]
pub struct Ends {
    pub local: SocketAddr,
    pub remote: SocketAddr,
}

impl Ends {
    /// Whether both ends are on this machine. A call to one of this machine's addresses also comes from that address.
    pub fn is_local(self) -> bool {
        let remote_ip = self.remote.ip().to_canonical();
        remote_ip.is_loopback() || remote_ip == self.local.ip().to_canonical()
    }

    /// The user id that owns the socket with these ends, or `None` if that is unknown. A socket has no owner before it
    /// is accepted, or after it is closed.
    #[cfg_attr(
        not(target_os = "linux"),
        expect(clippy::unused_self, reason = "only Linux can tell")
    )]
    fn local_owner(self) -> Option<u32> {
        #[cfg(target_os = "linux")]
        return sock_diag::owner(self);
        #[cfg(not(target_os = "linux"))]
        return None;
    }

    /// Like [`Self::local_owner`], for the socket at the other end.
    fn remote_owner(self) -> Option<u32> {
        Self { local: self.remote, remote: self.local }.local_owner()
    }
}

/// Looks up one socket with netlink. The layouts are those of `sock_diag(7)`.
#[cfg(target_os = "linux")]
mod sock_diag {
    use super::Ends;
    use rustix::net::{
        self, AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType, netlink,
    };
    use std::net::{IpAddr, SocketAddr};

    const SOCK_DIAG_BY_FAMILY: u16 = 20;
    const NLM_F_REQUEST: u16 = 1;
    const IPPROTO_TCP: u8 = 6;
    /// The size of an `nlmsghdr` and an `inet_diag_req_v2`.
    const REQUEST_BYTES: u32 = 72;
    /// The size of an `nlmsghdr` and an `inet_diag_msg`, and the offsets of their fields.
    const REPLY_BYTES: usize = 88;
    const TYPE_OFFSET: usize = 4;
    const STATE_OFFSET: usize = 17;
    const UID_OFFSET: usize = 80;
    const INODE_OFFSET: usize = 84;
    /// `ESTABLISHED`, `FIN_WAIT1` and `FIN_WAIT2`. Other states prove nothing: if the connection is gone, the kernel
    /// may answer with a socket that listens at the same port, or that is just connecting from it.
    const CONNECTED_STATES: [u8; 3] = [1, 4, 5];
    /// Inside a user namespace, all users outside it have this id.
    const OVERFLOW_UID: u32 = 65534;

    pub fn owner(ends: Ends) -> Option<u32> {
        let socket = net::socket_with(
            AddressFamily::NETLINK,
            SocketType::DGRAM,
            SocketFlags::CLOEXEC,
            Some(netlink::SOCK_DIAG),
        )
        .ok()?;
        net::send(&socket, &request(ends), SendFlags::empty()).ok()?;
        // The kernel has answered by the time `send` returns.
        let mut reply = [0; REPLY_BYTES];
        let (length, _) = net::recv(&socket, &mut reply[..], RecvFlags::DONTWAIT).ok()?;
        let field = |offset: usize| reply[offset..].first_chunk().copied().map(u32::from_ne_bytes);
        let is_found = length == REPLY_BYTES
            && reply[TYPE_OFFSET..].starts_with(&SOCK_DIAG_BY_FAMILY.to_ne_bytes());
        // A closed socket has no inode, and is reported as root's.
        let is_open = CONNECTED_STATES.contains(&reply[STATE_OFFSET]) && field(INODE_OFFSET)? != 0;
        let uid = field(UID_OFFSET)?;
        (is_found && is_open && (uid != OVERFLOW_UID || are_all_users_mapped())).then_some(uid)
    }

    fn request(Ends { local, remote }: Ends) -> Vec<u8> {
        // The kernel files a mapped IPv4 address under IPv4.
        let is_ipv4 = local.ip().to_canonical().is_ipv4();
        let family = if is_ipv4 { AddressFamily::INET } else { AddressFamily::INET6 };
        let family = u8::try_from(family.as_raw()).unwrap_or_default();
        let interface = match remote {
            SocketAddr::V4(_) => 0,
            SocketAddr::V6(address) => address.scope_id(),
        };
        let sequence_and_sender = [0; 8];
        let extensions_and_padding = [0; 2];
        let any_state = [0xff; 4];
        let any_cookie = [0xff; 8];
        [
            &REQUEST_BYTES.to_ne_bytes()[..],
            &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
            &NLM_F_REQUEST.to_ne_bytes(),
            &sequence_and_sender,
            &[family, IPPROTO_TCP],
            &extensions_and_padding,
            &any_state,
            &local.port().to_be_bytes(),
            &remote.port().to_be_bytes(),
            &padded_octets(local.ip()),
            &padded_octets(remote.ip()),
            &interface.to_ne_bytes(),
            &any_cookie,
        ]
        .concat()
    }

    fn padded_octets(ip: IpAddr) -> [u8; 16] {
        match ip.to_canonical() {
            IpAddr::V4(ip) => (u128::from(ip.to_bits()) << 96).to_be_bytes(),
            IpAddr::V6(ip) => ip.octets(),
        }
    }

    fn are_all_users_mapped() -> bool {
        let map = std::fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
        map.split_whitespace().eq(["0", "0", "4294967295"])
    }
}
