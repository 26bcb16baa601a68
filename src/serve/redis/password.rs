//! The password that every client must send.

use super::output::RedisReply;
use crate::serve::disk::files::TempFile;
use crate::session::saved::saving::shell_word;
use anyhow::Result;
use siphasher::sip128::SipHasher24;
use std::fmt;
use std::path::{Path, PathBuf};

/// What is hashed with the secret. A handshake signs only JSON, so no peer can be made to sign this.
const LABEL: &[u8] = b"granary client password";

pub struct Password {
    text: String,
    path: PathBuf,
}

/// The arguments of `AUTH`.
#[derive(Clone, Copy, Debug)]
pub struct Login<'a> {
    pub user: &'a [u8],
    pub password: &'a [u8],
}

impl Login<'_> {
    /// The only user, whom `AUTH` implies if it names none.
    pub const DEFAULT_USER: &'static [u8] = b"default";
}

impl Password {
    /// Derives the password from the cluster's secret, so that it is the same on every machine.
    pub fn of(secret: u64, data_dir: &Path) -> Self {
        let hash = SipHasher24::new_with_keys(secret, 0).hash(LABEL).as_u128();
        Self { text: format!("{hash:032x}"), path: data_dir.join("password") }
    }

    /// Writes the file `password`. It is not synced, because every start writes it again.
    pub fn save(&self) -> Result<()> {
        let mut file = TempFile::beside(&self.path)?;
        file.append(format!("{}\n", self.text).as_bytes())?;
        file.rename_to(&self.path)
    }

    /// The shell command that gives the password to `redis-cli`, without showing it to other users.
    pub fn export_command(&self) -> String {
        format!("export REDISCLI_AUTH=$(cat {})", shell_word(&self.path.to_string_lossy()))
    }

    /// Whether a login is right. The password may still have the line ending from its file.
    pub fn accepts(&self, login: Login<'_>) -> bool {
        let given = login.password.trim_ascii();
        // Look at every byte, so that the time does not show how many are right.
        let difference = self.text.bytes().zip(given).fold(0, |bits, (a, b)| bits | (a ^ b));
        login.user == Login::DEFAULT_USER && given.len() == self.text.len() && difference == 0
    }

    pub fn missing_error(&self) -> RedisReply {
        self.error("NOAUTH Authentication required.")
    }

    pub fn wrong_error(&self) -> RedisReply {
        self.error("WRONGPASS invalid username-password pair.")
    }

    /// Clients recognise Redis' own wording, so the advice comes after it.
    fn error(&self, redis_text: &str) -> RedisReply {
        let path = crate::raft::text::visible(&self.path.to_string_lossy()).into_owned();
        RedisReply::Error(format!("{redis_text} Send AUTH with the password in {path}"))
    }
}

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password")
    }
}
