//! The loop of the trace window on a terminal. Nothing is written down: the trace's file is all there is to keep.

use super::run::ExitReason;
use super::{Clock, Screen, Termination};
use crate::tui::pace::{FRAME_MIN, TickPacer};
use crate::tui::trace::{TraceLoopRequest, TraceWindow};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Shows a trace until the person quits, or the terminal or a panic ends it. Then the terminal is restored.
pub fn run(mut window: TraceWindow, mut screen: Screen) -> ExitReason {
    match catch_unwind(AssertUnwindSafe(|| until_left(&mut window, &mut screen))) {
        Ok(Ok(())) => ExitReason::Quit,
        Ok(Err(ending)) => ExitReason::Ended(ending),
        Err(_) => ExitReason::Ended(Termination::Panic),
    }
}

fn until_left(window: &mut TraceWindow, screen: &mut Screen) -> Result<(), Termination> {
    let clock = Clock::start();
    let mut pace = TickPacer::start(clock.now());
    loop {
        let area = screen.area();
        screen.paint(|buffer| window.draw(area, buffer));
        screen.show(|| {})?;
        let speed = window.speed();
        let wait = speed.and_then(|speed| pace.until_next(clock.now(), speed));
        let inputs = screen.next_inputs(wait.map(|wait| wait.max(FRAME_MIN)))?;
        match speed {
            Some(speed) => window.run(pace.due(clock.now(), speed)),
            None => pace.restart(clock.now()),
        }
        for input in &inputs {
            match window.update(input, area) {
                TraceLoopRequest::Nothing => {}
                TraceLoopRequest::Redraw => screen.forget(),
                TraceLoopRequest::Suspend => screen.suspend().unwrap_or_else(|why| window.say(why)),
                TraceLoopRequest::Quit => return Ok(()),
            }
        }
    }
}
