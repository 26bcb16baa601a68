//! What a window says of servers whose clocks disagree, and of servers that have ended.

use crate::support::environment::clean_command;
use crate::support::look::server_status;
use crate::support::loops::LoopGuard;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::{FolderCopy, edit};
use crate::support::wait::wait_until;
use granary::follow::record::{HEADER, put_frame, put_item};
use granary::follow::{Item, RecordFrame, read_frame};
use granary::serve::Recording;
use std::fs;
use std::time::Duration;

const TEN_MINUTES_MS: u64 = 600_000;

/// Changes each frame of a server's record, which also gets its position.
fn edit_frames(cluster: &Cluster, server: usize, change: impl Fn(usize, &mut RecordFrame)) {
    edit(&cluster.folder(server).join("record"), |bytes| {
        let mut edited = HEADER.to_vec();
        let mut offset = HEADER.len();
        let mut guard = LoopGuard::for_steps("the end of the record");
        for position in 0.. {
            guard.count();
            let Some(Ok((mut frame, end))) = read_frame(bytes, offset) else { break };
            change(position, &mut frame);
            let mut items = Vec::new();
            frame.items.iter().for_each(|item| put_item(&mut items, item));
            put_frame(&mut edited, frame.since_ms, frame.log_bytes, &items);
            offset = end;
        }
        *bytes = edited;
    });
    fs::remove_file(cluster.folder(server).join("progress")).expect("it can be deleted");
}

fn set_start(frame: &mut RecordFrame, change: fn(u64) -> u64) {
    if let Some(Item::Start(start)) = frame.items.first_mut() {
        start.at_ms = change(start.at_ms);
    }
}

#[test]
fn a_clock_that_is_wrong_or_jumps_makes_no_server_look_silent() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    // The records must span more than the 2.5 s after which a server looks silent. Any longer run works too.
    std::thread::sleep(Duration::from_millis(3500));
    cluster.write_and_wait_until_applied();
    let (leader, follower) = (cluster.leader(), cluster.follower());
    (1..=3).for_each(|server| cluster.kill(server));
    let pauses = || cluster.replay_records(0, &["--trace"]).matches(" paused ").count();
    let real_pauses = pauses();
    let original = FolderCopy::of(&cluster.data_dir());
    let faults: [fn(usize, &mut RecordFrame); 4] = [
        |_, frame| set_start(frame, |ms| ms - TEN_MINUTES_MS),
        |_, frame| set_start(frame, |ms| ms + TEN_MINUTES_MS),
        // Earlier releases recorded these for a clock that was set back, and forward.
        |position, frame| frame.since_ms *= u64::from(position < 10),
        |position, frame| frame.since_ms += TEN_MINUTES_MS * u64::from(position == 10),
    ];
    for (number, fault) in faults.into_iter().enumerate() {
        for server in [leader, follower] {
            original.restore(&cluster.data_dir());
            edit_frames(&cluster, server, fault);
            assert!(pauses() <= real_pauses, "fault {number} of s{server}");
        }
    }
}

#[test]
fn a_record_from_a_clock_that_is_ahead_or_behind_is_followed_as_it_grows() {
    let shifts: [fn(u64) -> u64; 2] = [|ms| ms + TEN_MINUTES_MS, |ms| ms - TEN_MINUTES_MS];
    for shift in shifts {
        let mut cluster = Cluster::start(1);
        cluster.set("x", "5");
        cluster.kill(1);
        edit_frames(&cluster, 1, |_, frame| set_start(frame, shift));
        let mut recording = Recording::open(&cluster.data_dir(), |rules| rules).expect("it opens");
        recording.simulation("granary", 1 << 30, None);
        wait_until("the appended frame to be read", || {
            let mut items = Vec::new();
            put_item(&mut items, &Item::Ticks(1));
            let mut frame = Vec::new();
            put_frame(&mut frame, 20, 0, &items);
            let record = fs::File::options().append(true).open(cluster.folder(1).join("record"));
            record
                .and_then(|mut file| std::io::Write::write_all(&mut file, &frame))
                .expect("it grows");
            let news = recording.news().expect("it fits");
            !news.actions.is_empty() && news.silent.is_empty()
        });
    }
}

#[test]
fn servers_that_have_all_ended_are_shown_as_silent() {
    for is_clean in [true, false] {
        let mut cluster = Cluster::start(3);
        cluster.write_and_wait_until_applied();
        let top = cluster.data_dir();
        let shows_outage = || {
            let mut window = clean_command(crate::support::servers::cluster::PROGRAM);
            let (_, screen) =
                crate::support::servers::cluster::code_and_output(window.arg(&top).arg("--print"));

            (1..=3).all(|server| server_status(&screen, server).ends_with(" silent"))
        };
        wait_until("the window to show running servers", || !shows_outage());
        if is_clean {
            cluster.stop();
            assert!(shows_outage());
        } else {
            (1..=3).for_each(|server| cluster.kill(server));
            wait_until("the window to show the outage", shows_outage);
        }
    }
}

#[test]
fn a_server_with_long_ticks_is_not_taken_for_silent() {
    let mut cluster = Cluster::stopped(1);
    let words = format!("serve 1 --tick 10000 --at {}", cluster.address(1));
    cluster.run(1, cluster.command_in_parent_dir(&words));
    let length = cluster.info_number(1, "record_bytes");
    wait_until("the record to grow", || cluster.info_number(1, "record_bytes") > length);
    cluster.kill(1);
    let record = fs::read(cluster.folder(1).join("record")).expect("the record is there");
    let frame = read_frame(&record, usize::try_from(length).expect("it is small"));
    let (frame, _) = frame.expect("there is one").expect("it is whole");
    assert_eq!(frame.items, [Item::Ticks(0)]);
    cluster.replay_records(0, &[]);
}
