//! Where plays come from: a file, standard input, the plays that are shipped, or the command line itself.
//!
//! Every refusal is one line that begins with the name that was asked for. Nothing is run here.

use super::options::RulesOff;
use anyhow::{Context, Result, bail};
use granary::play::mistake::{Mistake, nearest};
use granary::play::statement::{Place, TEXT_BYTES_MAX};
use granary::play::{Play, parse_bytes};
use granary::serve::Recording;
use granary::simulation::journal::folder_of_servers;
use granary::simulation::retelling::is_saved_run;
use granary::simulation::{all_shipped, shipped_play};
use granary::text::visible_bytes;
use std::ffi::OsStr;
use std::fmt;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// What stands for standard input.
pub const STDIN: &str = "-";

/// A play and the name that its lines are told by, made harmless.
pub struct NamedPlay {
    /// A file's name as it was given, or a shipped play's.
    pub name: String,
    pub play: Play,
    /// It is a run that somebody saved.
    pub is_saved_run: bool,
}

/// What a word on the command line can mean.
pub enum Source {
    Play(Box<NamedPlay>),
    /// The records of server processes, and the name of their folder.
    Records(String, Box<Recording>),
}

/// A play that cannot be read: one line that begins with its name.
#[derive(Debug)]
pub struct Unreadable {
    /// Its name, made harmless.
    pub name: String,
    /// Where in its text; none where it is no matter of the text.
    pub place: Option<Place>,
    /// Why, in a sentence without its full stop.
    pub why: String,
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, place, why } = self;
        match place {
            Some(place) => write!(f, "{name}:{place}: {why}"),
            None => write!(f, "{name}: {why}"),
        }
    }
}

impl std::error::Error for Unreadable {}

/// Reads the play that a word on the command line means.
pub fn read(word: &OsStr) -> Result<NamedPlay, Unreadable> {
    match read_any(word, &RulesOff::default())? {
        Source::Play(play) => Ok(*play),
        Source::Records(name, _) => Err(Unreadable {
            name,
            place: None,
            why: "this is the folder of a cluster, not a play".to_owned(),
        }),
    }
}

/// The same, or the records in a folder; with some rules switched off.
pub fn read_any(word: &OsStr, rules: &RulesOff) -> Result<Source, Unreadable> {
    let name = match word.as_encoded_bytes() {
        b"" => "''".to_owned(),
        bytes => visible_bytes(bytes).into_owned(),
    };
    if Recording::exists(Path::new(word)) {
        return read_records(name, Path::new(word), rules);
    }
    let bytes = match bytes_of(word) {
        Ok(bytes) => bytes,
        Err(error) => return Err(Unreadable { name, place: None, why: format!("{error:#}") }),
    };
    // A window on real servers writes down only where their records are.
    match str::from_utf8(&bytes).ok().and_then(folder_of_servers) {
        Some(folder) => read_records(name, Path::new(folder), rules),
        None => parse(name, &bytes).map(|play| Source::Play(Box::new(play))),
    }
}

fn read_records(asked: String, folder: &Path, off: &RulesOff) -> Result<Source, Unreadable> {
    match Recording::open(folder, |rules| off.off(rules)) {
        Ok(recording) => {
            let name = visible_bytes(folder.as_os_str().as_encoded_bytes()).into_owned();
            Ok(Source::Records(name, Box::new(recording)))
        }
        Err(error) => Err(Unreadable { name: asked, place: None, why: format!("{error:#}") }),
    }
}

/// Reads a play that stands on the command line after `option`.
pub fn read_line(option: &str, text: &str) -> Result<NamedPlay, Unreadable> {
    parse(option.to_owned(), text.as_bytes())
}

fn parse(name: String, bytes: &[u8]) -> Result<NamedPlay, Unreadable> {
    match parse_bytes(bytes) {
        Ok(play) => {
            let is_saved_run = is_saved_run(bytes);
            Ok(NamedPlay { name, play, is_saved_run })
        }
        Err(Mistake { place, fault }) => {
            Err(Unreadable { name, place: Some(place), why: fault.to_string() })
        }
    }
}

/// A file wins over a shipped play of the same name; last comes a file whose name lacks its end, as whoever saved it
/// may remember it.
pub fn bytes_of(word: &OsStr) -> Result<Vec<u8>> {
    if word == STDIN {
        return read_all(io::stdin().lock());
    }
    let path = Path::new(word);
    match File::open(path) {
        Ok(file) => {
            if path.is_dir() {
                bail!(
                    "this is a directory; name the files in it, as in `granary-tui run DIRECTORY/*.play`"
                );
            }
            read_all(file)
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let mut named = word.to_owned();
            named.push(".play");
            match File::open(&named) {
                Ok(file) if !is_shipped(word) => read_all(file),
                _ => shipped(word),
            }
        }
        Err(error) => Err(error).context("cannot be opened"),
    }
}

fn is_shipped(word: &OsStr) -> bool {
    word.to_str().and_then(shipped_play).is_some()
}

/// The text of a shipped play.
pub fn shipped(word: &OsStr) -> Result<Vec<u8>> {
    let word = word.to_str().unwrap_or_default();
    let stem = word.strip_suffix(".play").unwrap_or(word);
    if let Some(play) = shipped_play(word) {
        return Ok(play.text.as_bytes().to_vec());
    }
    let names = all_shipped().map(|play| play.name);
    let meant = if shipped_play(stem).is_some() { Some(stem) } else { nearest(stem, names) };
    let hint = meant.map_or_else(
        || "`granary-tui plays` lists them".to_owned(),
        |name| format!("did you mean the play `{name}`?"),
    );
    bail!("there is no file or built-in play of that name; {hint}");
}

/// Reads to the end, but no more than what tells that it is too much.
fn read_all(source: impl Read) -> Result<Vec<u8>> {
    let most = TEXT_BYTES_MAX as u64;
    let mut bytes = Vec::new();
    source.take(most + 1).read_to_end(&mut bytes).context("cannot be read")?;
    if bytes.len() as u64 > most {
        bail!("this is more than the {TEXT_BYTES_MAX} bytes (1 MiB) that a play may have");
    }
    Ok(bytes)
}
