//! `:new` and `:textbook`: the settings of a new cluster, and what it keeps from the current one.
//!
//! In *textbook mode*, each new cluster does only what Figure 2 of the paper says.

use super::command::Command;
use crate::session::{Simulation, given_state};
use crate::sim::cluster::Setup;
use crate::sim::exam::Logs;
use crate::sim::play::parse_play_with_defaults;
use crate::sim::play::statement::Play;
use crate::tui::state::{App, Run, SERVERS_MAX};

/// Whether textbook mode is on, or the user's own run has textbook settings, as a restored session may.
fn is_textbook_mode(app: &App) -> bool {
    let is_built_in = app.simulation.play().is_some_and(|(open, _)| open.shipped.is_some());
    app.ui.prompt.is_textbook_mode || (app.simulation.setup().is_textbook() && !is_built_in)
}

/// Starts textbook mode, without changing the current run.
pub(crate) fn enter_textbook_mode(app: &mut App) {
    app.ui.prompt.is_textbook_mode = true;
}

/// Opens a cluster with the default settings.
pub(crate) fn open_default(app: &mut App) {
    let is_textbook_mode = is_textbook_mode(app);
    app.switch_to(Simulation::new(defaults(is_textbook_mode)));
    app.ui.prompt.is_textbook_mode = is_textbook_mode;
}

pub(crate) fn open_typed_cluster(app: &mut App, cluster: NewCluster) {
    let description = cluster.description;
    let mut simulation = match cluster.start_play {
        Some(play) => given_state::open(Play { setup: cluster.setup, ..play }),
        None => Simulation::new(cluster.setup),
    };
    simulation.own_logs = cluster.own_logs;
    app.switch_to(simulation);
    let is_edit_of_edit =
        app.view().is_what_if() && app.runs.earlier().last().is_some_and(Run::is_edit);
    app.ui.what_if.set_has_original_run(is_edit_of_edit);
    app.ui.prompt.is_textbook_mode = cluster.is_textbook_mode;
    app.ui
        .status
        .say_as_fallback(format!("{description}: u goes back to the run before{}", cluster.advice));
}

/// Reads the settings after `:new`.
pub(super) fn read_new_cluster(app: &App, text: &str) -> Result<Command, String> {
    let is_textbook_mode = is_textbook_mode(app);
    let cluster = NewCluster::read(text, &defaults(is_textbook_mode), is_textbook_mode)?;
    Ok(Command::NewCluster(Box::new(cluster)))
}

/// Reads the settings after `:textbook`. By default, the size, the seed and the initial logs are kept.
pub(super) fn read_textbook_command(
    app: &App,
    text: &str,
    is_textbook_mode: bool,
) -> Result<Command, String> {
    let current = app.simulation.setup();
    let defaults = Setup { nodes: current.nodes, seed: current.seed, ..defaults(is_textbook_mode) };
    let mut cluster = NewCluster::read(text, &defaults, is_textbook_mode)?;
    let can_keep_logs = cluster.setup.presets.is_empty() && cluster.setup.nodes == current.nodes;
    if can_keep_logs && !current.presets.is_empty() {
        cluster.setup.presets.clone_from(&current.presets);
        cluster.own_logs.clone_from(&app.simulation.own_logs);
        cluster.description.push_str(", from the same logs");
        cluster.start_play = app
            .simulation
            .narrator()
            .start_play()
            .filter(|it| !it.statements.is_empty() || app.view().is_what_if())
            .cloned();
    } else if can_keep_logs && app.view().last_index().0 > 0 {
        cluster.advice = ". To keep the logs, press I, Ctrl-O and Enter before :textbook";
    }
    Ok(Command::NewCluster(Box::new(cluster)))
}

/// The error for a setting that can only be chosen when a cluster is created.
pub(super) fn advise_new_cluster(app: &App, header: &str) -> String {
    let nodes = app.simulation.setup().nodes;
    let keeps_size = nodes == Setup::paper().nodes || header.contains("cluster");
    let size = if keeps_size { String::new() } else { format!("cluster {nodes}; ") };
    format!("this setting needs a new cluster: type `new {size}{header}`")
}

fn defaults(is_textbook_mode: bool) -> Setup {
    if is_textbook_mode { Setup::textbook() } else { Setup::paper() }
}

/// A cluster that the user has described at the prompt.
pub(crate) struct NewCluster {
    /// For example, "a new cluster with `seed 7`".
    pub(crate) description: String,
    /// A sentence to append to a message about the current run, or nothing.
    pub(crate) advice: &'static str,
    setup: Setup,
    /// The play whose crashes and cuts go with the initial logs.
    start_play: Option<Play>,
    /// The user's own logs, if the cluster begins with them. Their answers are then shown again.
    own_logs: Option<Logs>,
    is_textbook_mode: bool,
}

impl NewCluster {
    /// Reads settings such as `cluster 3; set prevote on`. A number alone is the cluster's size.
    fn read(text: &str, defaults: &Setup, is_textbook_mode: bool) -> Result<Self, String> {
        let verb = if is_textbook_mode { "textbook" } else { "new" };
        let example = format!("`{verb} cluster 3; set prevote on`");
        let header =
            if text.parse::<u64>().is_ok() { format!("cluster {text}") } else { text.to_owned() };
        let play = parse_play_with_defaults(&header, defaults).map_err(|error| {
            format!("{}; for example, type {example}", error.fault.without_help())
        })?;
        if !play.statements.is_empty() {
            return Err(format!("a new cluster takes only settings, such as {example}"));
        }
        if play.setup.nodes > SERVERS_MAX {
            return Err(format!("the window shows at most {SERVERS_MAX} servers"));
        }
        let mut description =
            if play.setup.is_textbook() { "a new Figure 2 cluster" } else { "a new cluster" }
                .to_owned();
        if !header.is_empty() {
            description.extend([" with `", &header, "`"]);
        }
        Ok(Self {
            description,
            advice: "",
            start_play: None,
            setup: play.setup,
            own_logs: None,
            is_textbook_mode,
        })
    }
}
