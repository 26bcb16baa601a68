//! Reads the environment: whether the session is remote, and where the home folder is.

/// Whether the user is connected through SSH.
pub(super) fn is_remote() -> bool {
    ["SSH_CONNECTION", "SSH_CLIENT", "SSH_TTY"].into_iter().any(is_set)
}

pub(super) fn is_set(variable: &str) -> bool {
    std::env::var_os(variable).is_some_and(|value| !value.is_empty())
}

pub(super) fn home_folder() -> Option<String> {
    std::env::home_dir()?.into_os_string().into_string().ok()
}
