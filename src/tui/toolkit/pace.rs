//! Pacing of ticks, frames and work. Ticks are derived from elapsed time and speed, never from the frame count.
//!
//! Callers pass the time in microseconds; the clock is in [`crate::tui::frontends::terminal`]. Time lost to a suspend or to
//! system sleep is not caught up.

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Speed {
    /// As shown in the status line: `x4`.
    pub label: &'static str,
    pub ticks_per_1000_s: u64,
}

impl Speed {
    /// Parses one of the [`SPEEDS`], such as `x2`, `2x`, `2`, `0.5` or `max`. The error lists them.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim().to_ascii_lowercase();
        let factor = match text.trim_matches(['x', '×']) {
            "0.25" | ".25" => "1/4",
            "0.5" | ".5" => "1/2",
            factor => factor.trim_end_matches(".0"),
        };
        let is_named =
            |speed: &Self| speed.label == text || speed.label.strip_prefix('x') == Some(factor);
        SPEEDS.into_iter().find(is_named).ok_or_else(|| {
            format!("type one of the speeds {}", SPEEDS.map(|speed| speed.label).join(", "))
        })
    }
}

/// The speeds that `+` and `-` step through, slowest first. `x1` is four ticks per second, slow enough to read along.
///
/// At `max`, more ticks are due than any machine can run. The caller stops at the end of its time slice and drops the rest.
pub const SPEEDS: [Speed; 10] = [
    Speed { label: "x1/4", ticks_per_1000_s: 1_000 },
    Speed { label: "x1/2", ticks_per_1000_s: 2_000 },
    Speed { label: "x1", ticks_per_1000_s: 4_000 },
    Speed { label: "x2", ticks_per_1000_s: 8_000 },
    Speed { label: "x4", ticks_per_1000_s: 16_000 },
    Speed { label: "x8", ticks_per_1000_s: 32_000 },
    Speed { label: "x16", ticks_per_1000_s: 64_000 },
    Speed { label: "x64", ticks_per_1000_s: 256_000 },
    Speed { label: "x256", ticks_per_1000_s: 1_024_000 },
    Speed { label: "max", ticks_per_1000_s: 1_000_000_000 },
];

/// The index of `x1` in [`SPEEDS`].
pub(crate) const SPEED_DEFAULT: usize = 2;

/// The most time that is caught up at once, in microseconds. A longer gap means that the program was not running.
pub const CATCH_UP_MAX: u64 = 250_000;

/// One tick, in the unit of [`TickPacer::credit`]: microseconds times ticks per 1000 seconds.
const ONE_TICK: u64 = 1_000_000_000;

/// Converts elapsed time into due ticks, and carries the fractional tick over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TickPacer {
    /// When `credit` was last brought up to date.
    updated_at: u64,
    /// Progress towards the next tick, which is due when this reaches [`ONE_TICK`].
    credit: u64,
}

impl TickPacer {
    /// Starts at `now`, in microseconds of any monotonic clock. The first tick is due one period later.
    pub const fn start(now: u64) -> Self {
        Self { updated_at: now, credit: 0 }
    }

    /// Continues from `now` after a pause or a suspend. Keeps the fractional tick, but does not catch up.
    pub fn restart(&mut self, now: u64) {
        self.updated_at = now;
    }

    /// The ticks that became due since the last call, at this speed. Catches up at most [`CATCH_UP_MAX`] or one tick,
    /// whichever is more.
    pub fn due(&mut self, now: u64, speed: Speed) -> u64 {
        let credit = self.credit_at(now, speed);
        self.updated_at = self.updated_at.max(now);
        self.credit = credit % ONE_TICK;
        let ticks_max = CATCH_UP_MAX.saturating_mul(speed.ticks_per_1000_s) / ONE_TICK;
        (credit / ONE_TICK).min(ticks_max.max(1))
    }

    /// Microseconds until the next tick is due: 0 if one is due already, `None` if the speed is 0.
    pub fn until_next(&self, now: u64, speed: Speed) -> Option<u64> {
        if speed.ticks_per_1000_s == 0 {
            return None;
        }
        let missing = ONE_TICK.saturating_sub(self.credit_at(now, speed));
        Some(missing.div_ceil(speed.ticks_per_1000_s))
    }

    /// Progress towards the next tick, from 0 to 1.
    #[expect(clippy::cast_precision_loss, reason = "both numbers are at most a billion")]
    pub(crate) fn tick_fraction(&self, now: u64, speed: Speed) -> f64 {
        self.credit_at(now, speed).min(ONE_TICK) as f64 / ONE_TICK as f64
    }

    fn credit_at(&self, now: u64, speed: Speed) -> u64 {
        now.saturating_sub(self.updated_at)
            .saturating_mul(speed.ticks_per_1000_s)
            .saturating_add(self.credit)
    }
}

/// Adaptive batch size: as many ticks or steps as fit into [`BATCH_TIME`], judged by earlier batches.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BatchSizer {
    max_size: u64,
}

/// Target duration of a batch, in microseconds. It bounds the input latency.
pub const BATCH_TIME: u64 = 1_000;

/// Time spent on a key's work before drawing, in microseconds, so that most keys produce one frame with their full effect.
pub(crate) const ANSWER_TIME: u64 = 1_000;

/// How long requested work may delay the next key, in microseconds. Short enough for Esc to feel immediate.
pub(crate) const DONE_FIRST_TIME: u64 = 50_000;

impl Default for BatchSizer {
    fn default() -> Self {
        Self { max_size: 1 }
    }
}

impl BatchSizer {
    /// How many of the due ticks to run now. The rest are dropped.
    pub fn of(self, due: u64) -> u64 {
        due.min(self.max_size)
    }

    /// Records how long a batch took. The next one is larger if there was time to spare, and smaller if it overran.
    pub fn took(&mut self, ticks: u64, micros: u64) {
        if micros >= BATCH_TIME {
            self.max_size = (ticks / 2).max(1);
        } else if micros < BATCH_TIME / 2 && ticks == self.max_size {
            self.max_size = ticks.saturating_mul(2);
        }
    }
}

/// Minimum interval between frames that no input caused, in microseconds: 30 per second.
pub const FRAME_MIN: u64 = 33_333;

/// Frame rate limiter: keeps frames [`FRAME_MIN`] apart.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FrameLimiter {
    next_frame_at: u64,
}

impl FrameLimiter {
    /// Microseconds until the next frame may be drawn, or 0 if it may be drawn now.
    pub fn wait(&self, now: u64) -> u64 {
        self.next_frame_at.saturating_sub(now)
    }

    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn delay_until(&mut self, time: u64) {
        self.next_frame_at = self.next_frame_at.max(time);
    }

    /// Records that a frame was drawn at `now`.
    pub fn drawn(&mut self, now: u64) {
        self.next_frame_at = now.saturating_add(FRAME_MIN);
    }
}

/// How long a question or task must be visible before it accepts a key, in microseconds, so that a held key does not
/// answer it. This is about the initial delay of key repeat; later repeats come within [`HELD_MAX`].
pub(crate) const SEEN_MIN: u64 = 700_000;

/// The same key within this many microseconds counts as held down.
pub(crate) const HELD_MAX: u64 = 200_000;

/// Formats seconds in the largest unit of which there are at least two: `3 s`, `5 min`, `9 h`.
pub(crate) fn duration_text(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7200 => format!("{} min", seconds / 60),
        _ => format!("{} h", seconds / 3600),
    }
}
