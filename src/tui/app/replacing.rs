//! Decides by its contents whether a file may be replaced without asking. [`crate::user_files`] states the rule.

use crate::session::Simulation;

/// Whether `old` is an earlier output of the same kind as `new`.
///
/// A saved run counts only if it is identical, because people edit their plays, and an edited one looks like any other.
pub(crate) fn is_same_kind(old: &[u8], new: &str) -> bool {
    let Ok(old) = str::from_utf8(old) else { return false };
    old == new || (is_picture(old) && is_picture(new)) || (is_recording(old) && is_recording(new))
}

/// Whether a text is one of Granary's pictures, with nothing appended.
fn is_picture(text: &str) -> bool {
    text.starts_with("<svg ")
        && text.lines().nth(1).is_some_and(|line| line.starts_with("<style>text{font"))
        && text.split_once("</svg>").is_some_and(|(_, rest)| rest.trim().is_empty())
}

/// Whether a text is one of Granary's recordings. Those that asciinema makes have a timestamp.
fn is_recording(text: &str) -> bool {
    let mut lines = text.lines();
    let header = lines.next().unwrap_or_default();
    header.starts_with(r#"{"version":2,"width":"#)
        && !header.contains("timestamp")
        && lines.next().is_some_and(|event| event.contains(r#""\u001b[?25l\u001b[2J"#))
        && lines.all(|event| event.starts_with('['))
}

/// What the user would lose if a file were replaced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Loss {
    Nothing,
    /// The answer in an earlier hand-in for the current task.
    Answer,
    OtherFile,
}

impl Loss {
    pub(crate) fn of_replacing(old: &[u8], new: &str, simulation: &Simulation) -> Self {
        if old.is_empty() || is_same_kind(old, new) {
            return Self::Nothing;
        }
        match str::from_utf8(old).ok().and_then(|old| simulation.compare_hand_ins(old, new)) {
            Some(order) if order.is_gt() => Self::Answer,
            Some(_) => Self::Nothing,
            None => Self::OtherFile,
        }
    }
}
