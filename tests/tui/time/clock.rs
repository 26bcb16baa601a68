//! The pacing of ticks and frames, and the limits of the speed.

use crate::support::loops::LoopGuard;
use granary::tui::state::preferences::Preferences;
use granary::tui::toolkit::pace::{
    BATCH_TIME, BatchSizer, CATCH_UP_MAX, FRAME_MIN, FrameLimiter, SPEEDS, Speed, TickPacer,
};

#[test]
fn the_speed_stops_at_its_lowest_and_highest_setting() {
    let mut preferences = Preferences::default();
    assert_eq!(preferences.speed().label, "x1");
    assert!(preferences.set_speed("x4"));
    assert!(!preferences.set_speed("x5"));
    assert_eq!(preferences.speed().label, "x4");
    let mut guard = LoopGuard::new("the last speed");
    while preferences.change_speed(true) {
        guard.count();
    }
    assert_eq!(preferences.speed().label, "max");
    assert!(!preferences.has_speed(true));
    let mut guard = LoopGuard::new("the last speed");
    while preferences.change_speed(false) {
        guard.count();
    }
    assert_eq!(preferences.speed().label, "x1/4");
    assert!(!preferences.has_speed(false));
}

const FOUR_A_SECOND: Speed = SPEEDS[2];

#[test]
fn ticks_fall_due_by_elapsed_time_regardless_of_polling() {
    let mut often = TickPacer::start(0);
    let mut count = 0;
    for now in (0..=10_000_000).step_by(7_000) {
        count += often.due(now, FOUR_A_SECOND);
    }
    assert_eq!(count, 39, "the 40th is due at 10 s, and the last question came before");
    assert_eq!(count + often.due(10_000_000, FOUR_A_SECOND), 40);
}

#[test]
fn exactly_one_tick_is_due_after_the_announced_wait() {
    for speed in SPEEDS {
        let mut pace = TickPacer::start(5);
        let mut now = 5;
        for _ in 0..100 {
            let wait = pace.until_next(now, speed).expect("the speed is not 0");
            assert!(wait > 0);
            assert_eq!(pace.due(now + wait - 1, speed), 0, "{}", speed.label);
            now += wait;
            assert_eq!(pace.due(now, speed), 1, "{}", speed.label);
        }
    }
}

#[test]
fn catching_up_after_a_long_sleep_is_limited() {
    let hour = 3_600_000_000;
    for speed in SPEEDS {
        let mut pace = TickPacer::start(0);
        let most = (CATCH_UP_MAX * speed.ticks_per_1000_s / 1_000_000_000).max(1);
        assert_eq!(pace.due(hour, speed), most, "{}", speed.label);
        assert_eq!(pace.due(hour, speed), 0);
    }
}

#[test]
fn a_speed_change_keeps_the_elapsed_fraction_of_a_tick() {
    let mut pace = TickPacer::start(0);
    assert_eq!(pace.due(200_000, FOUR_A_SECOND), 0);
    let twice = SPEEDS[3];
    assert_eq!(pace.until_next(200_000, twice), Some(25_000));
    assert_eq!(pace.due(225_000, twice), 1);
}

#[test]
fn a_tick_resumes_where_it_was_after_a_suspend() {
    let mut pace = TickPacer::start(0);
    assert_eq!(pace.due(200_000, FOUR_A_SECOND), 0);
    pace.restart(60_000_000);
    assert_eq!(pace.due(60_000_000, FOUR_A_SECOND), 0);
    assert_eq!(pace.until_next(60_000_000, FOUR_A_SECOND), Some(50_000));
}

#[test]
fn frames_are_limited_to_thirty_per_second_and_the_first_is_immediate() {
    let mut frames = FrameLimiter::default();
    let drawn = (0..1_000_000).step_by(1000).filter(|&now| {
        let may = frames.wait(now) == 0;
        if may {
            frames.drawn(now);
        }
        may
    });
    assert_eq!(drawn.count(), 30);
    assert_eq!(frames.wait(5_000_000), 0);
    frames.drawn(5_000_000);
    assert_eq!(frames.wait(5_000_001), FRAME_MIN - 1);
}

#[test]
fn pacing_survives_a_clock_that_jumps_back_or_to_its_maximum() {
    let mut pace = TickPacer::start(1_000_000);
    assert_eq!(pace.due(0, FOUR_A_SECOND), 0);
    assert!(pace.due(u64::MAX, SPEEDS[8]) >= 1);
    let stopped = Speed { label: "x0", ticks_per_1000_s: 0 };
    assert_eq!(TickPacer::start(0).until_next(5, stopped), None);
}

#[test]
fn the_tick_batch_grows_and_shrinks_to_fit_its_time_budget() {
    let mut batch = BatchSizer::default();
    let took = |ticks: u64, per_tick: u64| ticks * per_tick;
    let mut had = Vec::new();
    for per_tick in [10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 5_000, 5_000, 5_000, 5_000, 5_000] {
        let ticks = batch.of(u64::MAX);
        batch.took(ticks, took(ticks, per_tick));
        had.push(ticks);
    }
    assert_eq!(had[..9], [1, 2, 4, 8, 16, 32, 64, 64, 64]);
    assert!(had.iter().take(10).all(|ticks| took(*ticks, 10) < BATCH_TIME));
    for _ in 0..10 {
        let ticks = batch.of(u64::MAX);
        batch.took(ticks, took(ticks, BATCH_TIME));
    }
    assert_eq!(batch.of(u64::MAX), 1, "one tick passes, however long it takes");
    assert_eq!(batch.of(0), 0);
}
