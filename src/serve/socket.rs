//! Wraps non-blocking sockets, and resolves, binds and connects to addresses.

use mio::event::Event;
use mio::net::{TcpListener, TcpStream};
use mio::{Interest, Registry, Token};
use rustix::buffer::spare_capacity;
use std::io::{self, ErrorKind, IoSlice, Read, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs};
use std::time::{Duration, Instant};

/// The listen backlog, large enough for all clients to connect at once. The system may lower it.
const BACKLOG: i32 = 4096;
/// The address that `/etc/hosts` gives a machine's own name on Debian and Ubuntu.
const DEBIAN_HOSTNAME_IP: Ipv4Addr = Ipv4Addr::new(127, 0, 1, 1);

/// A non-blocking connection. Events are edge-triggered, so readiness is remembered until an operation would block.
#[derive(Debug)]
pub struct Socket {
    pub stream: TcpStream,
    pub is_readable: bool,
    pub is_writable: bool,
    /// Whether the peer has closed its end. That event comes only once, perhaps while there is still data to read.
    pub has_hung_up: bool,
}

impl Socket {
    pub fn register(mut stream: TcpStream, registry: &Registry, token: Token) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        registry.register(&mut stream, token, Interest::READABLE | Interest::WRITABLE)?;
        Ok(Self { stream, is_readable: false, is_writable: true, has_hung_up: false })
    }

    /// Makes a blocking connection non-blocking, and registers it.
    pub fn adopt(
        stream: std::net::TcpStream,
        registry: &Registry,
        token: Token,
    ) -> io::Result<Self> {
        stream.set_nonblocking(true)?;
        Self::register(TcpStream::from_std(stream), registry, token)
    }

    /// Deregisters the connection and makes it blocking, for use in a thread.
    pub fn into_blocking(mut self, registry: &Registry) -> io::Result<std::net::TcpStream> {
        registry.deregister(&mut self.stream)?;
        let stream = std::net::TcpStream::from(self.stream);
        stream.set_nonblocking(false)?;
        Ok(stream)
    }

    pub fn on_event(&mut self, event: &Event) {
        self.has_hung_up |= event.is_read_closed() || event.is_error();
        self.is_readable |= event.is_readable() || self.has_hung_up;
        self.is_writable |= event.is_writable() || event.is_write_closed() || event.is_error();
    }

    /// Reads into the spare capacity of a buffer, which must have some. The end of the stream is an error.
    pub fn read(&mut self, buffer: &mut Vec<u8>) -> io::Result<usize> {
        let free_bytes = buffer.capacity() - buffer.len();
        match rustix::io::read(&self.stream, spare_capacity(buffer)).map_err(io::Error::from) {
            Ok(0) => Err(ErrorKind::UnexpectedEof.into()),
            Ok(count) => {
                // A short read has emptied the socket: no second call is needed to find that out.
                self.is_readable = count == free_bytes || self.has_hung_up;
                Ok(count)
            }
            Err(error) => zero_if_blocked(error, &mut self.is_readable),
        }
    }

    /// Writes as much as fits; 0 if nothing does.
    pub fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.write(bytes).or_else(|error| zero_if_blocked(error, &mut self.is_writable))
    }

    pub fn write_vectored(&mut self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        self.stream
            .write_vectored(slices)
            .or_else(|error| zero_if_blocked(error, &mut self.is_writable))
    }
}

/// Turns an error that only means "try again" into 0 bytes. If the call would block, it clears `is_ready`.
fn zero_if_blocked(error: io::Error, is_ready: &mut bool) -> io::Result<usize> {
    match error.kind() {
        ErrorKind::WouldBlock => *is_ready = false,
        ErrorKind::Interrupted => {}
        _ => return Err(error),
    }
    Ok(0)
}

/// Resolves an address, with IPv4 first, because Redis clients use IPv4 for `localhost`.
fn resolve(address: &str) -> io::Result<Vec<SocketAddr>> {
    let mut addresses: Vec<_> = address.to_socket_addrs()?.collect();
    addresses.sort_by_key(SocketAddr::is_ipv6);
    Ok(addresses)
}

/// Whether two addresses reach the same IP address and port, even under different host names. This may query DNS.
pub fn is_same_address(a: &str, b: &str) -> bool {
    let (_, port_a) = host_and_port(a);
    let (_, port_b) = host_and_port(b);
    if port_a != port_b {
        return false;
    }
    a == b || destination_ip(a).is_some_and(|ip| Some(ip) == destination_ip(b))
}

/// The IP address that a connection to this address reaches.
fn destination_ip(address: &str) -> Option<IpAddr> {
    Some(match resolve(address).ok()?.first()?.ip().to_canonical() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    })
}

/// Splits an address. An IPv6 host is returned without brackets, as Redis writes it.
pub fn host_and_port(address: &str) -> (&str, u16) {
    let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
    (host.trim_matches(['[', ']']), port.parse().unwrap_or_default())
}

/// Listens at a server's address, so that the `peers` can reach it.
pub fn listen(address: &str, peers: &[&str]) -> io::Result<TcpListener> {
    let mut last_error = io::Error::from(ErrorKind::AddrNotAvailable);
    for mut local in resolve(address)? {
        if local.ip().is_loopback() && is_machine_name(host_and_port(address).0) {
            local.set_ip(interface_for(local.ip(), peers));
        }
        match TcpListener::bind(local) {
            Err(error) if error.kind() == ErrorKind::AddrNotAvailable => last_error = error,
            Err(error) => return Err(error),
            Ok(listener) => {
                // mio has no argument for the backlog, but calling `listen` again changes it.
                rustix::net::listen(&listener, BACKLOG)?;
                return Ok(listener);
            }
        }
    }
    Err(last_error)
}

/// Formats the configured address, followed by the bound address if that differs.
pub fn describe(listener: &TcpListener, address: &str) -> String {
    match listener.local_addr() {
        Ok(local) if local.to_string() == address => address.to_owned(),
        Ok(local) if local.ip().is_unspecified() => {
            format!("{address} ({local}, all addresses of this machine)")
        }
        Ok(local) if local.ip().is_loopback() => {
            format!("{address} ({local}, which only this machine can reach)")
        }
        Ok(local) => format!("{address} ({local})"),
        Err(_) => address.to_owned(),
    }
}

/// Whether a host is a name that other machines may know too: neither `localhost` nor an IP address.
fn is_machine_name(host: &str) -> bool {
    let is_localhost = host.split('.').any(|label| label.contains("localhost"));
    !is_localhost && host.parse::<IpAddr>().is_err()
}

/// Chooses the IP address to bind when this machine's name resolves locally to `loopback`. Remote peers resolve the
/// name to an address that is unknown here, so if there are any, the server listens on all interfaces.
fn interface_for(loopback: IpAddr, peers: &[&str]) -> IpAddr {
    for peer in peers {
        match destination_ip(peer) {
            Some(ip) if ip.is_loopback() => {}
            Some(IpAddr::V6(_)) => return Ipv6Addr::UNSPECIFIED.into(),
            Some(IpAddr::V4(_)) | None => return Ipv4Addr::UNSPECIFIED.into(),
        }
    }
    // A cluster of one server may get remote peers later.
    if peers.is_empty() && loopback == DEBIAN_HOSTNAME_IP {
        return Ipv4Addr::UNSPECIFIED.into();
    }
    loopback
}

/// A blocking connection, on which no read or write takes longer than `timeout`.
pub fn connect(
    address: &str,
    connect_timeout: Duration,
    timeout: Duration,
) -> io::Result<std::net::TcpStream> {
    let mut result = Err(ErrorKind::AddrNotAvailable.into());
    for candidate in resolve(address)? {
        result = std::net::TcpStream::connect_timeout(&candidate, connect_timeout);
        if result.is_ok() {
            break;
        }
    }
    let stream = result?;
    stream.set_nodelay(true)?;
    set_timeout(&stream, timeout)?;
    Ok(stream)
}

pub fn set_timeout(stream: &std::net::TcpStream, timeout: Duration) -> io::Result<()> {
    stream.set_read_timeout(Some(timeout))?;
    stream.set_write_timeout(Some(timeout))
}

/// A blocking connection that cannot be read after a deadline, however slowly its bytes trickle in.
pub struct DeadlineStream<'a> {
    stream: &'a mut std::net::TcpStream,
    deadline: Instant,
}

impl<'a> DeadlineStream<'a> {
    pub fn new(stream: &'a mut std::net::TcpStream, timeout: Duration) -> Self {
        Self { stream, deadline: Instant::now() + timeout }
    }
}

impl Read for DeadlineStream<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if Instant::now() >= self.deadline {
            return Err(ErrorKind::TimedOut.into());
        }
        self.stream.read(buffer)
    }
}

impl Write for DeadlineStream<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
