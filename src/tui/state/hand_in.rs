//! A hand-in between the request to write it and the result.

use crate::session::course::grading::Judgement;

/// A hand-in that the event loop is about to write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PendingHandIn {
    input: String,
    names: Vec<String>,
    judgement: Option<Judgement>,
}

impl PendingHandIn {
    /// `names` are the files to try, in order. There must be at least one.
    pub(crate) fn new(input: &str, names: Vec<String>, judgement: Option<Judgement>) -> Self {
        Self { input: input.to_owned(), names, judgement }
    }

    /// What the student has typed.
    pub(crate) fn input(&self) -> &str {
        &self.input
    }

    /// Its grade, if it holds an attempt that has reached the goal.
    pub(crate) fn judgement(&self) -> Option<&Judgement> {
        self.judgement.as_ref()
    }

    pub(crate) fn preferred_name(&self) -> &str {
        &self.names[0]
    }

    pub(crate) fn name_after(&self, existing_name: &str) -> Option<String> {
        self.names.iter().skip_while(|name| *name != existing_name).nth(1).cloned()
    }
}
