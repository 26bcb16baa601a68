//! What the live window and `members` say after a stop, a kill, an addition and a removal.

use crate::support::look::server_status;
use crate::support::pty::Pty;
use crate::support::servers::cluster::{Cluster, PROGRAM, free_address};
use crate::support::servers::redis::Answer;
use crate::support::wait::wait_until;
use std::time::{Duration, Instant};

/// Windows of 80 and 120 columns on one cluster.
struct Windows([Pty; 2]);

impl Windows {
    fn on(cluster: &Cluster) -> Self {
        cluster.write_and_wait_until_applied();
        let folder = cluster.data_dir();
        let command = [PROGRAM, folder.to_str().expect("it is text")];
        let mut windows = Self([80, 120].map(|width| Pty::open_with(width, 40, &command, &[])));
        windows.wait_for_servers(3);
        windows
    }

    /// Waits until each of the first `count` servers leads or follows, and none is silent.
    #[track_caller]
    fn wait_for_servers(&mut self, count: u64) {
        for pty in &mut self.0 {
            pty.wait_for_frame_where("running servers", |frame| {
                let runs = |server| {
                    matches!(
                        server_status(frame, server).split(' ').collect::<Vec<_>>()[..],
                        ["LEADER" | "follower", _]
                    )
                };
                (1..=count).all(runs)
            });
        }
    }

    /// Returns the frames that show `text`.
    #[track_caller]
    fn wait_for(&mut self, text: &str) -> [String; 2] {
        let [narrow, wide] = &mut self.0;
        [narrow.wait_for_frame(text), wide.wait_for_frame(text)]
    }
}

#[track_caller]
fn assert_lacks(frame: &str, texts: &[&str]) {
    // The last row has the keys for a crash and a split.
    let (panes, _) = frame.trim_end().rsplit_once('\n').expect("it has rows");
    for text in texts {
        assert!(!panes.contains(text), "{text}:\n{frame}");
    }
}

fn steady_cluster() -> Cluster {
    Cluster::stopped(3).with_steady_leader().start_with("")
}

#[test]
fn a_stopped_server_goes_down_when_it_stops_and_never_crashes() {
    let mut cluster = steady_cluster();
    let mut windows = Windows::on(&cluster);
    let follower = cluster.follower();
    cluster.stop_one(follower);
    for frame in windows.wait_for(&format!("s{follower} goes down")) {
        assert!(server_status(&frame, follower as u64).starts_with("down"), "{frame}");
        assert_lacks(&frame, &["crash", "silent for", "all 3", "split"]);
    }
    cluster.start_server(follower);
    for frame in windows.wait_for(&format!("s{follower} restarts")) {
        assert_lacks(&frame, &["crash", "gone down"]);
    }
    // A window on a cluster that has ended still shows the stores.
    cluster.wait_until_all_agree();
    cluster.stop();
    let (_, frame) = cluster.run_in_parent_dir("granary --print --size 80x24");
    assert!(frame.contains("last known") && frame.contains("something"), "{frame}");
    assert_lacks(&frame, &["crash"]);
    assert!((1..=3).all(|server| !server_status(&frame, server).starts_with("down")), "{frame}");
}

#[test]
fn killed_servers_are_silent_and_a_lost_quorum_is_always_shown() {
    let mut cluster = steady_cluster();
    let mut windows = Windows::on(&cluster);
    let leader = cluster.leader();
    cluster.kill(leader);
    for frame in windows.wait_for(&format!("s{leader} silent for")) {
        assert_lacks(&frame, &["all 3", "split", "fault"]);
    }
    let mut table = String::new();
    wait_until("a new leader", || {
        let code;
        (code, table) = cluster.admin("members");
        code == 0
    });
    let row = table.lines().nth(leader).expect("it has a row");
    assert!(row.contains("voter") && row.contains("unreachable"), "{table}");

    // Time has a lane for each server, and a thick line stands for a leader.
    let (_, frame) = cluster.run_in_parent_dir("granary --print --size 200x50");
    let lane = frame.lines().find_map(|row| {
        row.split_once(&format!(" s{leader}   ")).filter(|(before, _)| before.is_empty())
    });
    let (_, lane) = lane.expect("it has a lane");
    let (past, _) = lane.split_once('│').expect("a line marks the present");
    assert!(past.contains('━') && past.trim_end_matches('/').ends_with(' '), "{frame}");

    let follower = cluster.follower();
    cluster.kill(follower);
    let silent = format!("s{},{} silent for", leader.min(follower), leader.max(follower));
    for frame in windows.wait_for(&silent) {
        assert!(frame.lines().next().is_some_and(|top| top.contains("NO QUORUM")), "{frame}");
    }
    cluster.start_server(leader);
    for frame in windows.wait_for(&format!("s{leader} restarts")) {
        assert!(frame.contains(&format!("s{leader} turns out to have gone down")), "{frame}");
        assert_lacks(&frame, &["crash", "came back"]);
    }
}

#[test]
fn a_member_that_has_not_started_or_was_removed_is_no_fault_of_the_network() {
    let mut cluster = steady_cluster();
    let mut windows = Windows::on(&cluster);
    let new = cluster.reserve_server(free_address());
    let added_at = Instant::now();
    cluster.change_members(&format!("add {new} {}", cluster.address(new)));
    for frame in windows.wait_for("s4 silent for ") {
        let seconds =
            frame.split("silent for ").nth(1).and_then(|it| it.split(' ').next()?.parse().ok());
        assert!(
            Duration::from_secs(seconds.expect("it has a number")) <= added_at.elapsed(),
            "{frame}"
        );
        assert_lacks(&frame, &["split", "fault", "differs"]);
    }
    cluster.start_server(new);
    windows.wait_for_servers(4);

    let removed = cluster.follower();
    cluster.change_members(&format!("remove {removed}"));
    assert_eq!(cluster.wait_for_exit(removed), Some(0));
    cluster.set("harbour", "Bergen");
    cluster.wait_until_all_agree();
    assert_eq!(cluster.ask(&["DBSIZE"]), Answer::Number(2));
    for frame in windows.wait_for("answers the read of the whole store") {
        assert_lacks(&frame, &["split", "fault", "differs", "no such key"]);
        assert!(server_status(&frame, removed as u64).ends_with(" out"), "{frame}");
    }
}

#[test]
fn an_experiment_that_cannot_be_kept_is_not_promised_to_return() {
    let mut cluster = Cluster::start(1);
    let added = cluster.add();
    cluster.stop();
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.start_server(1);
    cluster.start_server(added);
    cluster.set("y", "6");
    let folder = cluster.data_dir();
    let mut window = Pty::open_with(120, 40, &[PROGRAM, folder.to_str().expect("it is text")], &[]);
    window.wait_for("y=6");
    window.press("x");
    window.wait_for("SIMULATED");
    window.press("y");
    window.wait_for("this cannot be saved");
    window.press("q");
    let written = String::from_utf8_lossy(&window.end().written).into_owned();
    assert!(written.contains("To open the servers' run again:"), "{written}");
}
