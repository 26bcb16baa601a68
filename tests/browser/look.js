// How the page paints the clock. `tests/support/look.rs` is its counterpart for the tests in Rust.

/** The clock in the text of the screen, or `undefined` if there is none. */
function readClock(screen) {
  const found = screen.match(/^ *(?:granary +)?(PAUSED|IN PAST|RUN \S+|SLOW) +(in )?tick +(\d+)/m);
  if (!found) return undefined;
  const [, state, midTick, tick] = found;
  return { isPaused: state === 'PAUSED', isInPast: state === 'IN PAST', tick: Number(tick), isMidTick: Boolean(midTick) };
}

/** Whether this tick is over, and the next one has not begun. */
function showsTick(screen, tick) {
  const clock = readClock(screen);
  return clock?.tick === tick && !clock.isMidTick;
}

module.exports = { readClock, showsTick };
