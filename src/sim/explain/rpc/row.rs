//! The rows that describe an RPC.

use std::fmt;

/// A row's priority. If space is short, the least important rows are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Importance {
    /// A check that passed, or a value that stayed the same.
    Routine,
    Detail,
    Change,
    /// The hint in a rejection, or the jump that it causes. Figure 2 has neither.
    Hint,
    /// The name of the message that arrived.
    Title,
    Arguments,
    /// The step that decided the outcome, or the reply.
    Decisive,
}

/// One row of an RPC's description: a step number, a text, and named values. Each may be empty.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct RpcRow {
    /// The number of the receiver's step in Figure 2, or a range such as `1-2`.
    pub(crate) number: &'static str,
    /// The row above shows the same number, so this one is only indented.
    pub(crate) continues_step: bool,
    pub(crate) text: String,
    pub(crate) fields: Vec<(&'static str, String)>,
    pub(crate) importance: Importance,
    /// Whether the row reports a refusal, a deletion or a fault.
    pub(crate) is_warning: bool,
}

impl RpcRow {
    pub(super) fn new(importance: Importance, text: impl Into<String>) -> Self {
        Self {
            number: "",
            continues_step: false,
            text: text.into(),
            fields: Vec::new(),
            importance,
            is_warning: false,
        }
    }

    pub(super) fn step(number: &'static str, importance: Importance, text: String) -> Self {
        Self { number, ..Self::new(importance, text) }
    }

    pub(super) fn warning(self) -> Self {
        Self { is_warning: true, ..self }
    }

    /// Marks the rows that continue the step above them. Call it again after leaving rows out.
    pub(crate) fn mark_continuations(rows: &mut [Self]) {
        let mut previous_number = "";
        for row in rows {
            row.continues_step = !row.number.is_empty() && row.number == previous_number;
            previous_number = row.number;
        }
    }
}

impl fmt::Display for RpcRow {
    /// Formats the row for a screen reader.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.number.is_empty() && !self.continues_step {
            write!(f, "step {}: ", self.number)?;
        }
        f.write_str(&self.text.replace('→', "to"))?;
        self.fields.iter().try_for_each(|(name, value)| write!(f, " {name} {value}"))
    }
}
