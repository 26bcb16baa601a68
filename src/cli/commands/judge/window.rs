//! Opens a trace in the window, or prints one frame of that window.

use super::files::{command_line, open};
use crate::cli::commands::window::args::WindowArgs;
use crate::cli::commands::window::screen::{open_screen, printing_theme};
use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use crate::cli::pipe::Pipe;
use crate::cli::sources::{STDIN, display_name};
use crate::judge::TraceOutcome;
use crate::judge::replay::TraceReplay;
use crate::tui::frontends::terminal::run::ExitReason;
use crate::tui::frontends::terminal::{self, trace};
use crate::tui::frontends::trace::TraceWindow;
use crate::tui::toolkit::theme::Palette;
use anyhow::{Context, Result, anyhow, bail};
use std::path::Path;

/// Opens the trace that the options name, and returns the exit code. Returns `None` if the file is not a trace. `pipe` is the
/// first file, if that was opened already.
pub fn open_trace(args: &WindowArgs, pipe: Option<Pipe>) -> Result<Option<u8>> {
    let has_trace_options = args.trace.are_given();
    let files: Vec<_> = args.start.file.iter().chain(&args.trace.merge).collect();
    let may_be_trace = has_trace_options
        || pipe.is_some()
        || files.first().is_some_and(|file| Path::new(file).is_file());
    if !may_be_trace {
        return Ok(None);
    }
    if files.is_empty() || (!args.print && files.iter().any(|file| *file == STDIN)) {
        bail!("name the file of a trace: the window needs standard input for its keys");
    }
    if files.iter().filter(|file| **file == STDIN).count() > 1 {
        bail!("-: standard input can be read only once");
    }
    let names: Vec<_> = files.iter().map(|file| display_name(file)).collect();
    let mut sources = Vec::from_iter(pipe.map(Pipe::into_reader));
    for file in &files[sources.len()..] {
        sources.push(open(file).map_err(|reason| anyhow!("{}: {reason}", display_name(file)))?);
    }
    let replay = TraceReplay::of(sources, &args.trace.field_args.spellings());
    if replay.steps.is_empty() {
        if !has_trace_options {
            return Ok(None);
        }
        if let TraceOutcome::CannotJudge(obstacle) = &replay.judgement.outcome {
            bail!("{}: cannot be judged: {}", names[0], obstacle.why);
        }
    }
    if args.wants_picture() || args.hand_out || args.from.is_some() {
        bail!(
            "{}: --svg, --cast, --slides, --hand-out and --from are for plays; --print shows a trace as text",
            names[0]
        );
    }
    let judge_command = command_line(&["judge"], &names, &args.trace.field_args);
    let mut window = TraceWindow::new(replay, names);
    match args.start.at.as_deref() {
        None => {}
        Some("start") => window.go_to(0),
        Some("end") => window.go_to(usize::MAX),
        Some(moment) => {
            let line = moment.strip_prefix("line ").and_then(|number| number.parse().ok());
            let line = line.context("--at: in a trace, use `start`, `end` or `line N`")?;
            window.go_before_line(line);
        }
    }
    run_window(window, args, judge_command.as_deref()).map(Some)
}

/// Runs the window, or prints its frame. `judge_command` is suggested if there is no terminal.
fn run_window(
    mut window: TraceWindow,
    args: &WindowArgs,
    judge_command: Option<&str>,
) -> Result<u8> {
    let terminal_info = terminal::read_surroundings();
    if args.print {
        window.preferences.theme = printing_theme(args, &terminal_info);
        let has_colors = window.preferences.theme.palette != Palette::Never;
        let lines = window.frame_lines(args.size, has_colors);
        Output::open().write_raw((lines.join("\n") + "\n").as_bytes());
        return Ok(SUCCESS);
    }
    if let Err(message) = terminal::check_terminal(&terminal_info) {
        // Keep only the first sentence: the advice after it is for plays.
        let reason = message.split_once(". ").map_or(&*message, |(reason, _)| reason);
        match judge_command {
            Some(command) => bail!("{reason}. Without a window, use `{command}`"),
            None => bail!("{reason}"),
        }
    }
    window.set_speed(args.speed);
    let screen = open_screen(args, &terminal_info, &mut window.preferences)?;
    Ok(match trace::run(window, screen) {
        ExitReason::Quit => SUCCESS,
        ExitReason::Ended(termination) => termination.end_program(),
    })
}
