//! Where a window and a search begin: a play at one of its moments, or a cluster of its own; and what is looked for.

use super::options::{RulesOff, Start};
use super::sources::{self, NamedPlay, Source};
use anyhow::{Context, Result, bail};
use granary::cluster::Setup;
use granary::ids::Tick;
use granary::play::{Condition, Instruction, NamesInUse, Play, Statement, parse_line};
use granary::serve::Recording;
use granary::simulation::finding::ONE_CONDITION;
use granary::simulation::simulation::OpenPlay;
use granary::simulation::{At, Simulation, Unreached};

/// A simulation on its way to a moment.
pub struct Begun {
    /// It still has to go there.
    pub simulation: Simulation,
    /// How its play was asked for, if it has one.
    pub name: Option<String>,
    /// That is a run that somebody saved.
    pub is_saved_run: bool,
    /// The records of the server processes that did this.
    pub servers: Option<Box<Recording>>,
}

impl Begun {
    /// What the words mean, with these rules out of force from the start. `usual` is the moment where they name none.
    pub fn of(start: &Start, rules: &RulesOff, usual: &str, memory: u64) -> Result<Self> {
        let source = match (&start.file, &start.statements) {
            (Some(file), _) => Some(sources::read_any(file, rules)?),
            (None, Some(statements)) => {
                Some(Source::Play(sources::read_line("--do", statements)?.into()))
            }
            (None, None) => None,
        };
        let read_at = |play: Option<&Play>| {
            At::read(start.at.as_deref().unwrap_or(usual), play)
                .map_err(anyhow::Error::msg)
                .context("--at")
        };
        let (mut simulation, name, is_saved_run, servers) = match source {
            Some(Source::Play(named)) => {
                let NamedPlay { name, mut play, is_saved_run } = *named;
                play.setup.rules = rules.off(play.setup.rules);
                (Simulation::open(OpenPlay::named(&name, play)), Some(name), is_saved_run, None)
            }
            Some(Source::Records(name, mut recording)) => {
                let wanted = match read_at(None) {
                    Ok(At::End) => None,
                    Ok(At::Tick(tick)) => Some(tick),
                    _ => Some(Tick(0)),
                };
                (recording.simulation(&name, memory, wanted), Some(name), false, Some(recording))
            }
            None => {
                let usual = Setup::default();
                let setup = Setup {
                    nodes: start.nodes.unwrap_or(usual.nodes),
                    seed: start.seed.unwrap_or(usual.seed),
                    rules: rules.off(usual.rules),
                    ..usual
                };
                (Simulation::new(setup), None, false, None)
            }
        };
        simulation.open_at(read_at(simulation.play().map(|(open, _)| &open.play))?);
        simulation.set_bytes_max(memory);
        Ok(Self { simulation, name, is_saved_run, servers })
    }

    /// Marks the run as that of server processes, if it is; gives their records, if these can be followed on.
    pub fn join_servers(&mut self) -> Option<Box<Recording>> {
        let (servers, folder) = (self.servers.take()?, self.name.as_ref()?);
        let path = std::path::absolute(folder).unwrap_or_else(|_| folder.into());
        self.simulation.join_servers(&path.to_string_lossy());
        if servers.why_over().is_some() {
            self.simulation.leave_servers();
            return None;
        }
        Some(servers)
    }

    /// What is not shown of a recorded run: its older steps, or its end.
    pub fn gaps(&self) -> Option<String> {
        let over = self.servers.as_ref()?.why_over().map(str::to_owned);
        let gaps: Vec<_> = over.into_iter().chain(self.simulation.dropped_steps()).collect();
        (!gaps.is_empty()).then(|| gaps.join("; "))
    }

    /// Why the moment was not reached, with the name of the play before its line and column.
    pub fn told(&self, why: &Unreached) -> String {
        match (&self.name, why) {
            (Some(name), Unreached::Failed { .. }) => format!("{name}:{why}"),
            (_, Unreached::Full(_)) => format!("{why}; `--memory` raises the limit"),
            _ => why.to_string(),
        }
    }
}

/// A condition as it stands after `expect`, about a cluster of so many nodes.
pub fn condition(text: &str, nodes: u64) -> Result<Condition> {
    let setup = Setup { nodes, ..Setup::default() };
    let statements = parse_line(&format!("expect {text}"), &setup, &NamesInUse::default());
    match &statements.map_err(|mistake| anyhow::Error::msg(mistake.fault.to_string()))?[..] {
        [Statement { what: Instruction::Expect(condition), .. }] => Ok(condition.clone()),
        _ => bail!(ONE_CONDITION),
    }
}
