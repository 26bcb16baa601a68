//! A minimal Redis client.

use crate::support::wait::TIMEOUT;
use std::io::{BufRead, BufReader, Error, ErrorKind, Read, Result, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};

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

pub struct Connection(BufReader<TcpStream>);

impl Connection {
    pub fn open(address: SocketAddr) -> Result<Self> {
        let stream = connect(address)?;
        stream.set_nodelay(true)?;
        Ok(Self::over(stream))
    }

    pub fn over(stream: TcpStream) -> Self {
        Self(BufReader::new(stream))
    }

    /// Sends commands in one write.
    pub fn send<C: AsRef<[W]>, W: AsRef<str>>(&mut self, commands: &[C]) -> Result<()> {
        self.0.get_mut().write_all(&encode(commands))
    }

    pub fn send_bytes(&mut self, bytes: &[u8]) -> Result<()> {
        self.0.get_mut().write_all(bytes)
    }

    pub fn read(&mut self) -> Result<Answer> {
        read(&mut self.0)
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
pub fn ask(address: SocketAddr, words: &[&str]) -> Result<Answer> {
    let mut connection = Connection::open(address)?;
    connection.send(&[words])?;
    connection.read()
}

/// Sends lines of words as one pipeline, and reads as many replies.
pub fn pipeline(address: SocketAddr, lines: &[&str]) -> Vec<Answer> {
    let commands: Vec<Vec<_>> = lines.iter().map(|line| line.split(' ').collect()).collect();
    let mut connection = Connection::open(address).expect("the server listens");
    connection.send(&commands).expect("it takes what is sent");
    lines.iter().map(|_| connection.read().expect("it answers")).collect()
}

/// Sends raw bytes, and returns everything that the server sends until it closes the connection.
pub fn exchange(address: SocketAddr, bytes: &[u8]) -> Vec<u8> {
    let mut stream = connect(address).expect("the server listens");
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
