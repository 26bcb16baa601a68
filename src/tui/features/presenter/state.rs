//! The lecture's timer.

const MICROS_PER_MINUTE: u64 = 60_000_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct PresenterState {
    timer: Option<LectureTimer>,
}

#[derive(Clone, Copy, Debug)]
struct LectureTimer {
    /// When the lecturer first turned a page, on the window's clock.
    started_at: u64,
    /// That page's minute in the lecture's plan.
    first_minute: u64,
}

impl PresenterState {
    /// Starts timing the lecture, unless it is being timed already.
    pub(crate) fn start_timer(&mut self, now: u64, first_minute: u64) {
        self.timer.get_or_insert(LectureTimer { started_at: now, first_minute });
    }

    /// The lecture's minute at a time on the window's clock, and when the next minute starts.
    pub(crate) fn minute_at(&self, now: u64) -> Option<(u64, u64)> {
        let LectureTimer { started_at, first_minute } = self.timer?;
        let elapsed_minutes = now.saturating_sub(started_at) / MICROS_PER_MINUTE;
        let next_minute_at = started_at + (elapsed_minutes + 1) * MICROS_PER_MINUTE;
        Some((first_minute + elapsed_minutes, next_minute_at))
    }
}
