//! Where a window and a search begin: a play at one of its moments, or a cluster of its own; and what is looked for.

use super::options::{RulesOff, Start};
use super::records::Servers;
use super::sources::{self, NamedPlay};
use anyhow::{Context, Result, bail};
use granary::cluster::Setup;
use granary::play::{Condition, Instruction, NamesInUse, Statement, parse_line};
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
    /// The real servers that did this, to be followed on, or why that is not possible.
    pub servers: Option<Result<Servers, String>>,
}

impl Begun {
    /// What the words mean, with these rules out of force from the start. `usual` is the moment where they name none.
    pub fn of(start: &Start, rules: &RulesOff, usual: &str) -> Result<Self> {
        let named = match (&start.file, &start.statements) {
            (Some(file), _) => Some(sources::read(file)?),
            (None, Some(statements)) => Some(sources::read_line("--do", statements)?),
            (None, None) => None,
        };
        let play = named.as_ref().map(|named| &named.play);
        let at = At::read(start.at.as_deref().unwrap_or(usual), play).map_err(anyhow::Error::msg);
        let at = at.context("--at")?;
        let (mut simulation, name, is_saved_run, servers) =
            if let Some(NamedPlay { name, mut play, is_saved_run, servers }) = named {
                play.setup.rules = rules.off(play.setup.rules);
                let simulation = Simulation::open(OpenPlay::named(&name, play));
                (simulation, Some(name), is_saved_run, servers)
            } else {
                let usual = Setup::default();
                let setup = Setup {
                    nodes: start.nodes.unwrap_or(usual.nodes),
                    seed: start.seed.unwrap_or(usual.seed),
                    rules: rules.off(usual.rules),
                    ..usual
                };
                (Simulation::new(setup), None, false, None)
            };
        simulation.open_at(at);
        Ok(Self { simulation, name, is_saved_run, servers })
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
