//! The listener: it accepts connections, and tells peers from clients by their first byte.
//!
//! Clients never take the descriptors that peers and files need. A connection that cannot be a client, because it comes
//! from another machine or there are too many, waits in the *lobby*, where it gets a moment to show that it is a peer.
//! Time is counted in calls of [`Listener::upkeep`], which the event loop makes periodically.

use super::descriptors::Descriptors;
use super::mailbox::Mailbox;
use super::peers::handshake::{self, Caller, ClusterKey};
use super::peers::links;
use super::redis::clients::Clients;
use super::socket::{self, Socket};
use super::socket_owner::Ends;
use mio::event::Event;
use mio::net::TcpListener;
use mio::{Interest, Registry, Token};
use std::collections::BTreeMap;
use std::convert::identity;
use std::io::{self, ErrorKind};
use std::net::{Shutdown, TcpStream};
use std::time::Duration;

const LISTENER: Token = Token(links::TOKENS);
pub const WAKER: Token = Token(links::TOKENS + 1);

/// A connection in the lobby is refused after this many periods of upkeep, and closed after twice as many.
const LOBBY_UPKEEPS: u32 = 5;
const ACCEPTS_PER_TURN: usize = 16;
/// How much of a refused connection's input is read and dropped at once.
const DISCARD_BYTES: usize = 64 << 10;

/// An incoming connection whose caller has sent its part of the handshake, or the error.
pub type IncomingCall = anyhow::Result<(TcpStream, Caller)>;

#[derive(Debug)]
pub struct Listener {
    socket: TcpListener,
    limits: Descriptors,
    /// Connections may be waiting to be accepted.
    may_accept: bool,
    next_token: usize,
    /// Connections that have sent nothing yet, and may be clients.
    silent: BTreeMap<usize, Socket>,
    /// Connections that cannot be clients, and may still show that they are peers.
    lobby: BTreeMap<usize, LobbyEntry>,
    /// The connections in `silent` and `lobby` that have had an event.
    woken: Vec<usize>,
    /// The number of handshakes that are running in threads.
    handshakes: usize,
    key: ClusterKey,
    timeout: Duration,
    registry: Registry,
    mailbox: Mailbox<IncomingCall>,
}

#[derive(Debug)]
struct LobbyEntry {
    socket: Socket,
    /// The error reply to send if this is a client; `None` once it has been sent.
    pending_refusal: Option<&'static str>,
    /// The periods of upkeep since it was accepted.
    upkeeps: u32,
}

impl Listener {
    pub fn new(
        mut socket: TcpListener,
        limits: Descriptors,
        key: ClusterKey,
        timeout: Duration,
        registry: Registry,
        mailbox: Mailbox<IncomingCall>,
    ) -> io::Result<Self> {
        registry.register(&mut socket, LISTENER, Interest::READABLE)?;
        Ok(Self {
            socket,
            limits,
            may_accept: true,
            next_token: WAKER.0 + 1,
            silent: BTreeMap::new(),
            lobby: BTreeMap::new(),
            woken: Vec::new(),
            handshakes: 0,
            key,
            timeout,
            registry,
            mailbox,
        })
    }

    pub fn has_work(&self) -> bool {
        self.may_accept
    }

    /// Whether a token is that of the listener, or of a connection that it still holds.
    pub fn owns(&self, token: Token) -> bool {
        token == LISTENER || self.silent.contains_key(&token.0) || self.lobby.contains_key(&token.0)
    }

    pub fn on_event(&mut self, event: &Event) {
        let token = event.token().0;
        if event.token() == LISTENER {
            self.may_accept = true;
        } else if let Some(socket) = self.socket_mut(token) {
            socket.on_event(event);
            self.woken.push(token);
        }
    }

    /// Hands on the connections that have sent their first byte, and accepts new ones.
    pub fn serve(&mut self, clients: &mut Clients) {
        for token in std::mem::take(&mut self.woken) {
            self.classify(token, clients);
        }
        // Accept no more than the lobby holds, so that no connection is evicted before its first byte could be read.
        for _ in 0..ACCEPTS_PER_TURN.min(self.limits.lobby) {
            if !self.may_accept {
                return;
            }
            match self.socket.accept() {
                Ok((stream, _)) => {
                    // A connection that fails this early is just dropped.
                    let _ = self.admit(stream, clients);
                }
                Err(error) if error.kind() == ErrorKind::ConnectionAborted => {}
                // If descriptors have run out, the next upkeep tries again.
                Err(_) => self.may_accept = false,
            }
        }
    }

    pub fn on_handshake_done(&mut self) {
        self.handshakes -= 1;
    }

    pub fn upkeep(&mut self) {
        self.may_accept = true;
        self.lobby.retain(|_, connection| {
            connection.upkeeps += 1;
            if connection.upkeeps == LOBBY_UPKEEPS {
                connection.refuse();
            }
            connection.upkeeps < 2 * LOBBY_UPKEEPS
        });
    }

    fn admit(&mut self, stream: mio::net::TcpStream, clients: &Clients) -> io::Result<()> {
        let is_local = Ends { local: stream.local_addr()?, remote: stream.peer_addr()? }.is_local();
        let token = self.next_token;
        self.next_token += 1;
        let socket = Socket::register(stream, &self.registry, Token(token))?;
        let refusal = if !is_local {
            "-DENIED this server accepts clients only from its own machine\r\n"
        } else if clients.len() + self.silent.len() >= clients.max() {
            "-ERR max number of clients reached\r\n"
        } else {
            self.silent.insert(token, socket);
            return Ok(());
        };
        if self.lobby.len() >= self.limits.lobby
            && let Some((_, mut oldest)) = self.lobby.pop_first()
        {
            oldest.refuse();
        }
        self.lobby.insert(token, LobbyEntry { socket, pending_refusal: Some(refusal), upkeeps: 0 });
        Ok(())
    }

    /// Finds out from a connection's first byte whether it is a peer or a client, and hands it on.
    fn classify(&mut self, token: usize, clients: &mut Clients) {
        let is_refused = self.lobby.get(&token).is_some_and(LobbyEntry::is_refused);
        let Some(socket) = self.socket_mut(token) else { return };
        if !socket.is_readable {
            return;
        }
        let mut first_byte = [0];
        match socket.stream.peek(&mut first_byte) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            Ok(0) | Err(_) => drop(self.remove(token)),
            Ok(_) if first_byte == [handshake::FIRST_BYTE] && !is_refused => {
                let Some(socket) = self.remove(token) else { return };
                if self.handshakes < self.limits.handshakes {
                    self.spawn_handshake(socket);
                }
            }
            Ok(_) => {
                if let Some(socket) = self.silent.remove(&token) {
                    clients.insert(token, socket);
                } else if let Some(connection) = self.lobby.get_mut(&token) {
                    connection.refuse();
                }
            }
        }
    }

    fn socket_mut(&mut self, token: usize) -> Option<&mut Socket> {
        if let Some(socket) = self.silent.get_mut(&token) {
            return Some(socket);
        }
        self.lobby.get_mut(&token).map(|connection| &mut connection.socket)
    }

    fn remove(&mut self, token: usize) -> Option<Socket> {
        if let Some(socket) = self.silent.remove(&token) {
            return Some(socket);
        }
        self.lobby.remove(&token).map(|connection| connection.socket)
    }

    fn spawn_handshake(&mut self, socket: Socket) {
        let key = self.key;
        let timeout = self.timeout;
        let stream = socket.into_blocking(&self.registry);
        self.handshakes += 1;
        let accept = move || {
            let mut stream = stream?;
            socket::set_timeout(&stream, timeout)?;
            let caller =
                handshake::accept(&mut socket::DeadlineStream::new(&mut stream, 2 * timeout), key)?;
            Ok((stream, caller))
        };
        self.mailbox.spawn(accept, identity);
    }
}

impl LobbyEntry {
    fn is_refused(&self) -> bool {
        self.pending_refusal.is_none()
    }

    /// Sends the error reply once, and discards pending input. Closing a socket with unread input resets the
    /// connection, which could lose the reply.
    fn refuse(&mut self) {
        if let Some(refusal) = self.pending_refusal.take() {
            let _ = self.socket.write(refusal.as_bytes());
            let _ = self.socket.stream.shutdown(Shutdown::Write);
        }
        let _ = self.socket.read(&mut Vec::with_capacity(DISCARD_BYTES));
    }
}
