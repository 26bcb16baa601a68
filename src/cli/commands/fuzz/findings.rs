//! Reports of what `fuzz` finds: the seed, its options, a command that reproduces it, and a shrunk play.
//!
//! Only the first finding of each kind is printed and saved. With `--json`, every finding gets a line.

use super::args::{FuzzArgs, OUT_DEFAULT};
use super::records::FindingLine;
use crate::cli::json::Record;
use crate::cli::output::{Output, print_error};
use crate::session::saved::saving::{in_shell_quotes, shell_word};
use crate::sim::fuzz::{Alarm, FuzzOptions, Profile, SeedOutcome, StopCondition, script, shrink};
use crate::sim::play::print::{condition_text, play_text};
use crate::tui::frontends::terminal::files;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The maximum number of runs for shrinking a violation or a reached condition.
const SHRINK_RUNS_MAX: u64 = 4000;
/// The same for a missed liveness goal, whose runs are far longer.
const LIVENESS_SHRINK_RUNS_MAX: u64 = 300;

pub struct Findings<'a> {
    args: &'a FuzzArgs,
    options: FuzzOptions,
    stop_condition: &'a StopCondition,
    first_by_alarm: BTreeMap<Alarm, FirstFinding>,
}

struct FirstFinding {
    seed: u64,
    /// Why its play was not saved; `None` if it was.
    save_error: Option<String>,
}

struct SavedPlay {
    path: PathBuf,
    statement_count: usize,
    /// The number of actions in the run before it was shrunk.
    action_count: usize,
}

impl<'a> Findings<'a> {
    pub fn new(
        args: &'a FuzzArgs,
        options: FuzzOptions,
        stop_condition: &'a StopCondition,
    ) -> Self {
        Self { args, options, stop_condition, first_by_alarm: BTreeMap::new() }
    }

    pub fn report(&mut self, alarm: Alarm, outcome: &SeedOutcome, out: &mut Output) {
        let seed = outcome.swarm.setup.seed;
        let first_finding = self.first_by_alarm.get(&alarm);
        let saved = match first_finding {
            None => self.save(alarm, outcome),
            Some(FirstFinding { seed: first_seed, save_error: None }) => {
                Err(format!("{alarm} was already reported; see seed {first_seed}"))
            }
            Some(FirstFinding { seed: first_seed, save_error: Some(error) }) => {
                Err(format!("as with seed {first_seed}: {error}"))
            }
        };
        if self.args.json {
            let record = FindingLine {
                seed,
                seed_text: seed.to_string(),
                alarm: alarm.to_string(),
                tick: outcome.ending.tick.0,
                text: describe(alarm, outcome),
                options: outcome.swarm.to_string(),
                again: self.rerun_command(seed),
                play: saved.as_ref().ok().map(|saved| saved.path.display().to_string()),
                why: saved.as_ref().err().cloned(),
            };
            out.json(&record.to_json(None));
        } else if first_finding.is_none() {
            out.line(&format!("seed {seed}: {}", describe(alarm, outcome)));
            out.line(&format!("  options: {}", outcome.swarm));
            out.line(&format!("  again:   {}", self.rerun_command(seed)));
            match &saved {
                Ok(saved) => print_saved(saved, out),
                Err(error) => out.line(&format!("  not saved: {error}")),
            }
        }
        self.first_by_alarm.entry(alarm).or_insert(FirstFinding { seed, save_error: saved.err() });
        out.flush();
    }

    /// Shrinks a finding, and saves it as a play.
    fn save(&self, alarm: Alarm, outcome: &SeedOutcome) -> Result<SavedPlay, String> {
        let seed = outcome.swarm.setup.seed;
        let runs_max = match alarm {
            Alarm::Broken(_) | Alarm::Reached => SHRINK_RUNS_MAX,
            Alarm::Missed(_) => LIVENESS_SHRINK_RUNS_MAX,
        };
        let target = match alarm {
            Alarm::Reached => self.stop_condition.clone(),
            alarm => StopCondition::OneOf(vec![alarm]),
        };
        let Some(shrunk) = shrink(&outcome.case, &target, runs_max) else {
            return Err(
                "the same actions do not reproduce it, which is a bug in Granary".to_owned()
            );
        };
        let title = format!("{alarm}, from seed {seed}");
        let Some(play) = script(&shrunk.case, &shrunk.ending, &title) else {
            return Err("a play cannot describe a flawed disk".to_owned());
        };
        let path = self.args.out.join(format!("fuzz-{seed}-{alarm}.play"));
        let statement_count = play.statements.len();
        let action_count = outcome.ending.done.len();
        files::write_output(&path, &play_text(&play), print_error)
            .map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(SavedPlay { path, statement_count, action_count })
    }

    /// The command that reruns this seed, with the same output folder.
    fn rerun_command(&self, seed: u64) -> String {
        let options = &self.options;
        let mut parts = vec![format!("granary-tui fuzz --seeds {seed}..{}", seed + 1)];
        if let Some(condition) = &self.args.until {
            parts.push(format!("--until {}", in_shell_quotes(condition)));
        }
        if options.profile != Profile::Quick {
            parts.push(format!("--profile {}", options.profile));
        }
        if let Some(nodes) = options.nodes {
            parts.push(format!("--nodes {nodes}"));
        }
        if let Some(ticks) = options.ticks {
            parts.push(format!("--ticks {ticks}"));
        }
        if !options.rules.is_pipelining() {
            parts.push("--no-pipeline".to_owned());
        }
        let features = [
            (options.joint, "--joint"),
            (options.leases, "--leases"),
            (options.follower_reads, "--follower-reads"),
        ];
        parts.extend(
            features.iter().filter(|(is_on, _)| *is_on).map(|(_, flag)| (*flag).to_owned()),
        );
        for rule in options.rules.off() {
            parts.push(format!("--break {rule}"));
        }
        if let Some(flaw) = options.flaw {
            parts.push(format!("--flaw {flaw}"));
        }
        if self.args.out != Path::new(OUT_DEFAULT) {
            parts.push(format!("--out={}", quoted(&self.args.out)));
        }
        parts.join(" ")
    }
}

fn print_saved(saved: &SavedPlay, out: &mut Output) {
    let SavedPlay { path, statement_count, action_count } = saved;
    out.line(&format!(
        "  saved:   {}, {statement_count} statements for {action_count} actions",
        path.display()
    ));
    out.line("           shortened from the run, so its servers, terms and indexes may differ");
    out.line(&format!("  look:    granary-tui {} --at end", quoted(path)));
}

/// A path quoted for a shell.
fn quoted(path: &Path) -> String {
    let name = path.display().to_string();
    // On Windows, a final backslash would escape the closing quote. `shell_word` handles that.
    if name.ends_with('\\') { shell_word(&name) } else { in_shell_quotes(&name) }
}

fn describe(alarm: Alarm, outcome: &SeedOutcome) -> String {
    let ending = &outcome.ending;
    match alarm {
        Alarm::Broken(invariant) => {
            let violation =
                ending.violations.iter().find(|violation| violation.invariant == invariant);
            let Some(violation) = violation else { return String::new() };
            format!("{invariant} is broken at tick {}: {violation}", violation.tick)
        }
        Alarm::Missed(goal) => {
            format!("{goal} is missed at tick {}: {}", ending.tick, goal.row().sentence)
        }
        Alarm::Reached => {
            let condition = ending.reached.as_ref().map(condition_text).unwrap_or_default();
            format!("{condition} holds at tick {}", ending.tick)
        }
    }
}
