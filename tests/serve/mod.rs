//! Server processes on this machine, under Redis clients and kills. Their records must replay to the same logs, byte
//! for byte.

mod backup;
mod clients;
mod clocks;
mod crowds;
mod damage;
mod destinations;
mod different_stores;
mod failover;
mod faults;
mod files;
mod folders;
mod founders;
mod full_disk;
mod handshakes;
mod history;
mod last_copy;
mod links;
mod live_window;
mod machines;
mod members;
mod other_users;
mod passwords;
mod records;
mod recoveries;
mod refusals;
mod rescues;
mod salts;
mod salvage;
mod small_disks;
mod snapshots;
mod stops;
mod upgrade;
mod workload;

use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis::Answer;
use workload::Workload;

#[test]
fn acknowledged_writes_survive_kill_9_and_the_records_replay_to_the_same_logs() {
    let mut cluster = Cluster::start(3);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    let leader = cluster.leader();
    cluster.kill(leader);
    assert_eq!(cluster.ask(&["SET", "y", "6"]), Answer::simple("OK"));
    assert_ne!(cluster.leader(), leader);
    cluster.start_server(leader);
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    assert_eq!(cluster.ask(&["DEL", "x"]), Answer::Number(1));
    assert_eq!(cluster.ask(&["DEL", "x"]), Answer::Number(0));
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::Nothing);
    assert_eq!(cluster.ask(&["GET", "y"]), Answer::bulk("6"));
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_replay_matches_logs();
    let printed = cluster.replay_records(0, &["--state"]);
    assert_eq!(printed.matches("kv={y=6}").count(), 3, "{printed}");
    let printed = cluster.replay_records(0, &["--trace"]);
    assert!(printed.contains(" durable - save="), "{printed}");
    assert!(!printed.contains(" sync - on="), "a sync is no switch");
}

/// The logs are so short that every round has snapshots, and a server that was down needs one. `GRANARY_KILLS` sets the
/// number of rounds.
#[test]
fn histories_are_linearizable_through_kills_pauses_snapshots_and_changes_of_members() {
    let rounds =
        std::env::var("GRANARY_KILLS").ok().and_then(|kills| kills.parse().ok()).unwrap_or(6);
    let mut cluster = Cluster::stopped(3).start_with("--max-log 8K");
    let mut workload = Workload::with_values_of(300);
    for round in 0..rounds {
        workload.round(&mut cluster, |cluster| {
            let (leader, follower) = (cluster.leader(), cluster.follower());
            let victims = match round % 6 {
                0 => vec![leader],
                1 => vec![follower],
                2 => cluster.running(),
                3 => {
                    cluster.pause(leader);
                    // This waits for a successor, so the old leader wakes up stale.
                    cluster.leader();
                    cluster.resume();
                    Vec::new()
                }
                // A cluster has 101 numbers.
                4 if round < 500 => {
                    let leaving = if round % 12 == 4 { leader } else { follower };
                    let new = cluster.add();
                    cluster.change_members(&format!("remove {leaving}"));
                    assert_eq!(
                        cluster.wait_for_exit(leaving),
                        Some(0),
                        "{}",
                        cluster.output(leaving)
                    );
                    let others = cluster.running().into_iter().filter(|it| *it != new);
                    let other = others.max().expect("there is one");
                    cluster.change_members(&format!("lead {other}"));
                    vec![new]
                }
                _ => {
                    cluster.change_members(&format!("lead {follower}"));
                    Vec::new()
                }
            };
            for server in &victims {
                cluster.kill(*server);
            }
            // The downtime is the stimulus: clients keep sending meanwhile. Every length must work.
            std::thread::sleep(std::time::Duration::from_millis(100));
            for server in victims {
                cluster.start_server(server);
            }
        });
    }
    assert!(cluster.info_number(cluster.leader(), "snapshot_index") > 0);
    workload.judge(&cluster);
    cluster.assert_no_store_differed();
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_replay_matches_logs();
}
