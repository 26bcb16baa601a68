//! A minimal Redis client.

use crate::support::wait::TIMEOUT;
use std::io::{BufRead, BufReader, Error, ErrorKind, Read, Result, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::path::PathBuf;

/// What a server answered.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Answer {
    Simple(String),
    Error(String),
    Number(i64),
    Bulk(String),
    Nothing,
    List(Vec<Answer>),
}

impl Answer {
    pub fn simple(word: &str) -> Self {
        Self::Simple(word.to_owned())
    }

    pub fn bulk(text: &str) -> Self {
        Self::Bulk(text.to_owned())
    }

    pub fn is_error(&self, beginning: &str) -> bool {
        matches!(self, Self::Error(text) if text.starts_with(beginning))
    }
}

/// Opens a TCP connection whose reads and writes fail after [`TIMEOUT`].
pub fn connect(address: SocketAddr) -> Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    Ok(stream)
}

/// A server, and the file with its password.
#[derive(Clone, Debug)]
pub struct Endpoint {
    pub address: SocketAddr,
    pub password_file: PathBuf,
}

impl Endpoint {
    /// Connects and sends `AUTH`, without waiting for the reply.
    fn connect(&self) -> Result<TcpStream> {
        // A server writes the file before it accepts a client, but after it has opened its port.
        let password = std::fs::read_to_string(&self.password_file)?;
        let mut stream = connect(self.address)?;
        stream.set_nodelay(true)?;
        stream.write_all(&encode(&[["AUTH", password.trim_end()]]))?;
        Ok(stream)
    }

    /// Returns a connection whose password has been accepted.
    pub fn log_in(&self) -> TcpStream {
        let mut stream = self.connect().expect("the server listens");
        let mut reply = [0; 5];
        stream.read_exact(&mut reply).expect("it answers");
        assert_eq!(&reply, b"+OK\r\n");
        stream
    }
}

pub struct Connection {
    stream: BufReader<TcpStream>,
    /// The next reply is that to `AUTH`.
    awaits_login: bool,
}

impl Connection {
    /// Opens a connection that has sent the password. This also works while the server is paused.
    pub fn open(server: &Endpoint) -> Result<Self> {
        Ok(Self { stream: BufReader::new(server.connect()?), awaits_login: true })
    }

    pub fn over(stream: TcpStream) -> Self {
        Self { stream: BufReader::new(stream), awaits_login: false }
    }

    /// Sends commands in one write.
    pub fn send<C: AsRef<[W]>, W: AsRef<str>>(&mut self, commands: &[C]) -> Result<()> {
        self.send_bytes(&encode(commands))
    }

    pub fn send_bytes(&mut self, bytes: &[u8]) -> Result<()> {
        self.stream.get_mut().write_all(bytes)
    }

    /// Reads the next reply. The reply to the first `AUTH` is skipped, unless it is an error.
    pub fn read(&mut self) -> Result<Answer> {
        let answer = read(&mut self.stream)?;
        if std::mem::take(&mut self.awaits_login) && answer == Answer::simple("OK") {
            return read(&mut self.stream);
        }
        Ok(answer)
    }
}

pub fn encode<C: AsRef<[W]>, W: AsRef<str>>(commands: &[C]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for words in commands.iter().map(AsRef::as_ref) {
        bytes.extend(format!("*{}\r\n", words.len()).bytes());
        for word in words.iter().map(AsRef::as_ref) {
            bytes.extend(format!("${}\r\n{word}\r\n", word.len()).bytes());
        }
    }
    bytes
}

/// Asks a server once.
pub fn ask(server: &Endpoint, words: &[&str]) -> Result<Answer> {
    let mut connection = Connection::open(server)?;
    connection.send(&[words])?;
    connection.read()
}

/// Sends lines of words as one pipeline, and reads as many replies.
pub fn pipeline(server: &Endpoint, lines: &[&str]) -> Vec<Answer> {
    let commands: Vec<Vec<_>> = lines.iter().map(|line| line.split(' ').collect()).collect();
    let mut connection = Connection::open(server).expect("the server listens");
    connection.send(&commands).expect("it takes what is sent");
    lines.iter().map(|_| connection.read().expect("it answers")).collect()
}

/// Sends raw bytes, and returns everything that the server sends until it closes the connection.
pub fn exchange(mut stream: TcpStream, bytes: &[u8]) -> Vec<u8> {
    stream.write_all(bytes).expect("it takes what is sent");
    let mut back = Vec::new();
    // A server that closes with unread input resets the connection, which also ends the reply.
    let _ = stream.shutdown(Shutdown::Write).and(stream.read_to_end(&mut back));
    back
}

fn read(from: &mut impl BufRead) -> Result<Answer> {
    let mut line = String::new();
    from.read_line(&mut line)?;
    let line = line.trim_end();
    let Some(mark) = line.chars().next() else { return Err(ErrorKind::UnexpectedEof.into()) };
    let rest = line[1..].to_owned();
    let number = || rest.parse().map_err(|_| Error::other(rest.clone()));
    Ok(match mark {
        '+' => Answer::Simple(rest),
        '-' => Answer::Error(rest),
        ':' => Answer::Number(number()?),
        '$' if rest == "-1" => Answer::Nothing,
        '$' => {
            let mut bytes = vec![0; usize::try_from(number()?).map_err(Error::other)? + 2];
            from.read_exact(&mut bytes)?;
            bytes.truncate(bytes.len() - 2);
            Answer::Bulk(String::from_utf8(bytes).map_err(Error::other)?)
        }
        '*' => Answer::List((0..number()?).map(|_| read(from)).collect::<Result<_>>()?),
        _ => return Err(Error::other(line.to_owned())),
    })
}
