//! Event loop of the trace window. It saves nothing, because the trace is already in a file.

use super::clock::Clock;
use super::run::ExitReason;
use super::screen::Screen;
use super::signals::Termination;
use crate::tui::frontends::trace::{TraceLoopRequest, TraceWindow};
use crate::tui::toolkit::pace::{FRAME_MIN, TickPacer};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Shows a trace until the user quits, or a signal, a hang-up or a panic ends it. Then restores the terminal.
pub(crate) fn run(mut window: TraceWindow, mut screen: Screen) -> ExitReason {
    match catch_unwind(AssertUnwindSafe(|| event_loop(&mut window, &mut screen))) {
        Ok(Ok(())) => ExitReason::Quit,
        Ok(Err(termination)) => ExitReason::Ended(termination),
        Err(_) => ExitReason::Ended(Termination::Panic),
    }
}

fn event_loop(window: &mut TraceWindow, screen: &mut Screen) -> Result<(), Termination> {
    let clock = Clock::start();
    let mut pacer = TickPacer::start(clock.now());
    loop {
        let area = screen.area();
        screen.update_background_color(&mut window.preferences);
        screen.paint(|buffer| window.draw(area, buffer));
        screen.put_cursor(
            window.caret(area),
            |frame| window.selected_row(frame),
            &window.preferences.theme,
        );
        screen.show(|| {})?;
        let speed = window.speed();
        let until_tick = speed.and_then(|speed| pacer.until_next(clock.now(), speed));
        let timeout = until_tick.map(|micros| micros.max(FRAME_MIN));
        let inputs = screen.next_inputs(timeout)?;
        match speed {
            Some(speed) => window.run(pacer.due(clock.now(), speed)),
            None => pacer.restart(clock.now()),
        }
        for input in &inputs {
            match window.update(input, area) {
                TraceLoopRequest::Nothing => {}
                TraceLoopRequest::Redraw => screen.forget(),
                TraceLoopRequest::Suspend => {
                    if let Err(reason) = screen.suspend() {
                        window.say(reason);
                    }
                }
                TraceLoopRequest::Quit => return Ok(()),
            }
        }
    }
}
