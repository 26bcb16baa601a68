//! `n` and `N` go from milestone to milestone, and a replay stops where they do.

mod agreement;
mod conclusions;
mod dead_ends;
mod keys;
mod order;
mod outdated;
mod projector;
mod random;
mod rest;
mod stories;

use crate::support::window::TestWindow;
use granary::play::parse_play;
use granary::rng::SeededRng;
use granary::session::OpenPlay;
use granary::session::saved::saving::saved_text;
use granary::session::{At, Simulation};
use granary::tui::screen::screen_reader::screen_reader_text;
use ratatui::style::Modifier;

/// s3 has just won. s1 and s2 have a write that it lacks, and the network is whole again.
const BEFORE_REPAIR: &str = "elect s1; tick 6; split 12|345; submit s1 exam=monday; tick 2; elect s4; tick 4; \
    submit s4 exam=friday; tick 4; elect s3; tick 4; heal";

/// The caption of the current milestone, in one line.
pub(super) fn caption(window: &mut TestWindow) -> String {
    window.app.ui.status.clear();
    window.layout();
    let text = screen_reader_text(&window.app.view());
    let lines =
        text.lines().skip(1).filter(|line| !line.starts_with("This is where the run ended"));
    lines.collect::<Vec<_>>().join(" / ")
}

/// Presses a key until the run no longer moves, or is at its start, and returns the captions on the way.
fn captions(window: &mut TestWindow, key: &str) -> Vec<String> {
    let mut captions = Vec::new();
    for _ in 0..500 {
        let before = window.app.simulation.history().here();
        let history = window.keys(key).app.simulation.history();
        if history.here() == before || history.is_at_start() {
            return captions;
        }
        captions.push(caption(window));
    }
    panic!("the milestones do not end: {captions:#?}");
}

/// Saves the run, and opens it for a replay.
fn replay_of(window: &TestWindow) -> TestWindow {
    let text = saved_text(&window.app.simulation, "run").expect("it can be saved");
    let mut simulation =
        Simulation::open(OpenPlay::named("run.play", parse_play(&text).expect("it is a play")));
    simulation.open_at(At::StartWithStory);
    simulation.finish_opening().expect("it holds");
    TestWindow::at(simulation)
}

/// The sentence of the caption that the frame shows in bold, if any.
fn bold_sentence(window: &mut TestWindow) -> Option<String> {
    /// Even the narrowest text has this much of a sentence in its first line.
    const PREFIX_CHARS: usize = 18;
    let caption = caption(window);
    let frame = window.frame();
    let mut bold_text = String::new();
    // The top line has bold text too.
    for cell in &frame.content[frame.area.width.into()..] {
        bold_text.push_str(if cell.modifier.contains(Modifier::BOLD) {
            cell.symbol()
        } else {
            " "
        });
    }
    let words = bold_text.split_whitespace().collect::<Vec<_>>().join(" ");
    // Other bold text can lie between the lines of a sentence, so only its start is sure to be found.
    let found_len = |sentence: &str| {
        let ends = sentence.char_indices().map(|(start, it)| start + it.len_utf8());
        ends.take_while(|end| words.contains(&sentence[..*end])).last().unwrap_or_default()
    };
    let best = caption.split(" / ").max_by_key(|it| found_len(it))?;
    (found_len(best) >= PREFIX_CHARS.min(best.len())).then(|| best.to_owned())
}

/// A window with three to nine servers, and with some of these settings.
pub(super) fn random_window(seed: u64, settings: &[&str], rng: &mut SeededRng) -> TestWindow {
    let mut header = vec![format!("cluster {}; seed {seed}", 3 + seed % 7)];
    header.extend(settings.iter().filter(|_| rng.percent(35)).map(|it| format!("set {it}")));
    TestWindow::at(Simulation::new(parse_play(&header.join("\n")).expect("it is a header").setup))
}

/// Runs one of these statements, for a random server and the newest message, and returns it.
pub(super) fn act_at_random(
    window: &mut TestWindow,
    actions: &[&str],
    rng: &mut SeededRng,
) -> String {
    let message = window.view().messages_in_flight().last().map_or(1, |it| it.number.0);
    let mut action = (*pick(rng, actions)).replace("MESSAGE", &format!("m{message}"));
    for name in ["SERVER", "OTHER"] {
        if action.contains(name) {
            let server = rng.range(1..=window.view().node_count() as u64);
            action = action.replace(name, &format!("s{server}"));
        }
    }
    // Two random servers may be the same, which some statements refuse.
    if window.app.simulation.queue_line(&action).is_ok() {
        window.app.simulation.run_until_idle();
    }
    action
}

fn pick<T: Copy>(rng: &mut SeededRng, choices: &[T]) -> T {
    choices[usize::try_from(rng.range(1..=choices.len() as u64)).expect("it is small") - 1]
}
