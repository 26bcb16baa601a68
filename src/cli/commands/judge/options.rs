//! Options that `judge` shares with `drive` and the window.

use crate::judge::FieldSpelling;
use crate::session::saved::saving::in_shell_quotes;
use clap::{Args, ValueHint};
use std::ffi::OsString;

/// How reports are printed.
#[derive(Args, Debug)]
pub struct ReportArgs {
    /// Print the facts about a stall for every run without a verdict
    #[arg(long)]
    pub stalls: bool,
    /// Print a JSON line per trace
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
}

/// How the lines of a trace are spelled.
#[derive(Args, Debug, Default, Clone)]
pub struct FieldArgs {
    /// Say what a field of your trace means (can be repeated)
    ///
    /// `Tip.Slot=last_index` names a field, `Err:OK=success` the value that means yes, and `type:Sync=append` a
    /// type of message. `NAME=ignore` skips a field.
    #[arg(long = "field", value_name = "NAME=MEANING", value_parser = parse_spelling)]
    pub fields: Vec<(String, FieldSpelling)>,
}

/// Parses the value of `--field`. Also returns the original text, for use in suggested commands.
fn parse_spelling(text: &str) -> Result<(String, FieldSpelling), String> {
    Ok((text.to_owned(), text.parse()?))
}

impl FieldArgs {
    pub fn spellings(&self) -> Vec<FieldSpelling> {
        self.fields.iter().map(|(_, spelling)| spelling.clone()).collect()
    }

    /// Formats these options for a shell command.
    pub fn shell_words(&self) -> Vec<String> {
        self.fields.iter().map(|(text, _)| field_option(text)).collect()
    }
}

/// The option `--field` with the value `text`, quoted for a shell if necessary.
fn field_option(text: &str) -> String {
    // Use `=` if the value starts with a dash, which would otherwise be read as another option.
    let separator = if text.starts_with('-') { '=' } else { ' ' };
    let is_plain = text.chars().all(|c| c.is_alphanumeric() || "._-:=".contains(c));
    let value = if is_plain { text.to_owned() } else { in_shell_quotes(text) };
    format!("--field{separator}{value}")
}

/// The window's options that are only for traces.
#[derive(Args, Debug)]
pub struct TraceArgs {
    /// Open the trace of one run, with a file for each server
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with_all = ["file", "statements", "last"],
        hide_short_help = true, value_hint = ValueHint::FilePath)]
    pub merge: Vec<OsString>,
    #[command(flatten)]
    pub field_args: FieldArgs,
}

impl TraceArgs {
    /// Whether `--merge` or `--field` is given, which implies that the input is a trace.
    pub fn are_given(&self) -> bool {
        !self.merge.is_empty() || !self.field_args.fields.is_empty()
    }
}
