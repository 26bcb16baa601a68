// How the page paints the clock and the servers. `tests/support/look.rs` is its counterpart for the tests in Rust.

/** The clock in the text of the screen, or `undefined` if there is none. */
function readClock(screen) {
  const found = screen.match(/^ *(PAUSED|IN PAST|RUN \S+|SLOW) +(in )?tick +(\d+)/m);
  if (!found) return undefined;
  const [, state, midTick, tick] = found;
  return { isPaused: state === 'PAUSED', isInPast: state === 'IN PAST', tick: Number(tick), isMidTick: Boolean(midTick) };
}

/** Whether this tick is over, and the next one has not begun. */
function showsTick(screen, tick) {
  const clock = readClock(screen);
  return clock?.tick === tick && !clock.isMidTick;
}

/** The number of servers that have a row. */
function serverCount(screen) {
  return screen.match(/s\d+ +(follower|CANDIDATE|LEADER|down) +\d/g)?.length ?? 0;
}

module.exports = { readClock, serverCount, showsTick };
