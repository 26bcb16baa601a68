//! Opens what the end of the page's URL asks for.

use crate::session::OpenPlay;
use crate::session::course::lookup;
use crate::session::course::practice::Problem;
use crate::session::journal::MAGIC;
use crate::session::saved::page_link;
use crate::session::saved::saving::is_saved_run;
use crate::session::{At, ShippedPlay, Simulation, all_shipped, shipped_play};
use crate::sim::cluster::Setup;
use crate::sim::play::parse_error::nearest;
use crate::sim::play::parse_play;
use crate::tui::state::SERVERS_MAX;

/// The address of a new cluster with random faults.
pub(super) const CHAOS: &str = "chaos";
/// The address of a new cluster that does only what Figure 2 says.
const TEXTBOOK: &str = "textbook";

/// Starts the simulation that the URL asks for. `entropy` picks a practice problem if the URL has no number.
pub(super) fn simulation_for(address: &str, entropy: u64) -> Result<Simulation, String> {
    if let Some((name, page)) = address.strip_prefix("do=").and_then(page_link::parse) {
        let mut simulation = open_built_in(name, entropy)?;
        simulation.enter_at_text(page);
        return Ok(simulation);
    }
    let (name, text, position) = match address.split_once('=') {
        Some(("do", text)) => ("link", text, At::EndWithStory),
        Some(("play", text)) if is_saved_run(text.as_bytes()) => ("play", text, At::StartWithStory),
        Some(("play", text)) => ("play", text, At::Start),
        _ if address.is_empty() || address == CHAOS => {
            return Ok(Simulation::new(Setup::paper()));
        }
        _ if address == TEXTBOOK => return Ok(Simulation::new(Setup::textbook())),
        _ => return open_built_in(address, entropy),
    };
    // A long run is saved as its journal, and resumes where it was left.
    if text.starts_with(MAGIC)
        && let Some(simulation) = Simulation::from_session(text)
    {
        return Ok(simulation);
    }
    let play = parse_play(text)
        .map_err(|error| format!("{name}:{}: {}", error.place, error.fault.without_help()))?;
    if play.setup.nodes > SERVERS_MAX {
        return Err(format!(
            "the window shows 1 to {SERVERS_MAX} servers, not {}",
            play.setup.nodes
        ));
    }
    let mut simulation = Simulation::open(OpenPlay::named(name, play));
    simulation.open_at(position);
    Ok(simulation)
}

fn open_built_in(request: &str, entropy: u64) -> Result<Simulation, String> {
    let usual_name = match shipped_play(request) {
        Some(_) => None,
        None => lookup::usual_name(&with_spaces(request), entropy).transpose()?,
    };
    let name = usual_name.as_deref().unwrap_or(request);
    if let Some(problem) = Problem::with_name(name) {
        return Ok(Simulation::open(problem.open()));
    }
    if let Some(play) = shipped_play(name).and_then(ShippedPlay::open) {
        return Ok(Simulation::open(play));
    }
    let hint = match nearest(name, all_shipped().map(|play| play.name)) {
        Some(suggestion) => format!("did you mean `{suggestion}`?"),
        None => "L lists them".to_owned(),
    };
    Err(format!("there is no play `{name}`; {hint}"))
}

/// Spaces are awkward in an address, so `lesson-1`, `lessons/1` and `lesson1` all stand for `lesson 1`.
fn with_spaces(request: &str) -> String {
    let word_end = request.find(|it: char| !it.is_alphabetic()).unwrap_or(request.len());
    let (word, rest) = request.split_at(word_end);
    format!("{word} {}", rest.trim_start_matches(['-', '_', '/', '+'])).trim().to_owned()
}
