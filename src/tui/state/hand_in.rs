//! A hand-in between the request to write it and the result.

use crate::session::course::grading::Standing;

/// A hand-in that the event loop is about to write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PendingHandIn {
    input: String,
    names: Vec<String>,
    standing: Standing,
}

impl PendingHandIn {
    /// `names` are the files to try, in order. There must be at least one.
    pub(crate) fn new(input: &str, names: Vec<String>, standing: Standing) -> Self {
        Self { input: input.to_owned(), names, standing }
    }

    /// What the student has typed.
    pub(crate) fn input(&self) -> &str {
        &self.input
    }

    pub(crate) fn standing(&self) -> &Standing {
        &self.standing
    }

    pub(crate) fn preferred_name(&self) -> &str {
        &self.names[0]
    }

    pub(crate) fn name_after(&self, existing_name: &str) -> Option<String> {
        self.names.iter().skip_while(|name| *name != existing_name).nth(1).cloned()
    }
}
