//! Real servers: processes on this machine, killed at any moment, spoken to as Redis clients do. What they wrote down
//! is a run, and in it every server has the log that its real one has, byte for byte.

mod bytes;
mod cluster;
mod faults;
mod folders;
mod history;
mod inside;
mod redis;
mod schedules;
mod upgrade;
mod workload;

use cluster::Cluster;
use granary::cluster::Setup;
use granary::simulation::Simulation;
use granary::simulation::journal::Change;
use redis::Answer;
use workload::Workload;

#[test]
fn what_was_promised_is_there_after_kill_9_and_the_records_are_the_run() {
    let mut cluster = Cluster::start(3);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    let leader = cluster.leader();
    cluster.kill(leader);
    assert_eq!(cluster.ask(&["SET", "y", "6"]), Answer::simple("OK"));
    assert_ne!(cluster.leader(), leader);
    cluster.start_again(leader);
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    assert_eq!(cluster.ask(&["DEL", "x"]), Answer::Number(1));
    assert_eq!(cluster.ask(&["DEL", "x"]), Answer::Number(0));
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::Nothing);
    assert_eq!(cluster.ask(&["GET", "y"]), Answer::bulk("6"));
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_that_records_are_the_run();
    let told = cluster.run_records(0, &["--state"]);
    assert_eq!(told.matches("kv={y=6}").count(), 3, "{told}");
    let told = cluster.run_records(0, &["--trace"]);
    assert!(told.contains(" durable - save="), "{told}");
    assert!(!told.contains(" sync - on="), "a sync is no switch");
}

/// `GRANARY_KILLS` sets the number of rounds.
#[test]
fn pipelines_of_reads_and_writes_are_linearizable_through_kills_and_pauses() {
    let rounds =
        std::env::var("GRANARY_KILLS").ok().and_then(|kills| kills.parse().ok()).unwrap_or(4);
    let (mut cluster, mut workload) = (Cluster::start(3), Workload::default());
    for round in 0..rounds {
        workload.round(&mut cluster, |cluster| {
            let leader = cluster.leader();
            let victims = match round % 4 {
                0 => vec![leader],
                1 => vec![leader % 3 + 1],
                2 => vec![1, 2, 3],
                _ => {
                    cluster::signal(cluster.process(leader), "-STOP");
                    std::thread::sleep(std::time::Duration::from_millis(600));
                    cluster::signal(cluster.process(leader), "-CONT");
                    Vec::new()
                }
            };
            for server in &victims {
                cluster.kill(*server);
            }
            for server in victims {
                cluster.start_again(server);
            }
        });
    }
    workload.judge(&cluster);
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_that_records_are_the_run();
}

#[test]
fn the_commands_of_a_connection_take_effect_in_their_order() {
    let cluster = Cluster::start(3);
    cluster.set("k", "0");
    let lines = ["GET k", "SET k 1", "SET k 2", "GET k", "DEL k", "GET k", "SET k 3", "GET k"];
    let (ok, value) = (|| Answer::simple("OK"), Answer::bulk);
    let expected =
        [value("0"), ok(), ok(), value("2"), Answer::Number(1), Answer::Nothing, ok(), value("3")];
    let answers = cluster::within_patience(|| {
        let answers = redis::pipeline(cluster.address(cluster.leader()), &lines);
        // On a busy machine, leadership can change in between.
        if answers.iter().any(|answer| matches!(answer, Answer::Error(_))) {
            cluster.set("k", "0");
            return None;
        }
        Some(answers)
    });
    assert_eq!(answers, expected);
}

#[test]
fn a_transaction_is_refused_whole() {
    let cluster = Cluster::start(1);
    cluster.set("kept", "1");
    let lines = ["MULTI", "SET m 1", "DEL kept", "EXEC", "multi", "SET m 2", "DISCARD", "EXEC"];
    let answers =
        redis::pipeline(cluster.address(1), &[&lines[..], &["GET m", "GET kept"]].concat());
    let words = answers.iter().map(|answer| match answer {
        Answer::Error(text) | Answer::Simple(text) | Answer::Bulk(text) => text.split(' ').next(),
        _ => Some("nil"),
    });
    let expected = ["ERR", "ERR", "ERR", "EXECABORT", "ERR", "ERR", "OK", "ERR", "nil", "1"];
    assert_eq!(words.flatten().collect::<Vec<_>>(), expected);
}

#[test]
fn a_second_process_on_a_folder_and_other_options_are_refused() {
    let cluster = Cluster::start(3);
    let second = cluster.command(1).output().expect("the program runs");
    let said = String::from_utf8_lossy(&second.stderr);
    assert_eq!(second.status.code(), Some(2), "{said}");
    assert!(said.contains("another process has"), "{said}");
    let other = cluster.command(1).args(["--seed", "9"]).output().expect("the program runs");
    let said = String::from_utf8_lossy(&other.stderr);
    assert_eq!(other.status.code(), Some(2), "{said}");
    assert!(said.contains("--seed: this cluster was made with another one"), "{said}");
}

#[test]
fn requests_that_are_none_do_no_harm() {
    let cluster = Cluster::start(1);
    let long = "v".repeat((1 << 20) + 1);
    let many = vec!["x"; 20];
    let wrong: [&[&str]; 6] =
        [&["FLUSHALL"], &["SET", "x"], &["SET", "", "1"], &["SET", "x", &long], &many, &["GET"]];
    for words in wrong {
        assert!(matches!(cluster.ask(words), Answer::Error(_)), "{:?}", words.first());
    }
    // What a web page can make a browser send ends the connection.
    assert_eq!(redis::talk(cluster.address(1), b"POST / HTTP/1.1\r\n\r\n"), b"");
    assert_eq!(cluster.ask(&["PING"]), Answer::simple("PONG"));
}

#[test]
fn a_run_without_one_of_its_records_is_none() {
    let mut cluster = Cluster::start(3);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    cluster.stop();
    std::fs::remove_file(cluster.folder(2).join("record")).expect("the record can be deleted");
    let said = cluster.run_records(1, &[]);
    assert!(said.contains("others heard more from s2 than its record says"), "{said}");
}

#[test]
fn a_run_that_a_window_wrote_down_of_real_servers_is_theirs() {
    let mut cluster = Cluster::start(1);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    cluster.stop();
    let mut simulation = Simulation::new(Setup::default());
    simulation.join_servers(&cluster.top().to_string_lossy());
    let Some(Change::Whole(text)) = simulation.write_down() else { panic!("nothing is written") };
    let file = cluster.folder(1).join("written.play");
    std::fs::write(&file, text).expect("a file can be written");
    let told = Cluster::run_file(0, &["--state"], &file);
    assert!(told.contains("kv={x=5}"), "{told}");
    std::fs::remove_file(cluster.top().join("cluster")).expect("a file can be deleted");
    let told = Cluster::run_file(2, &[], &file);
    assert!(told.contains("written.play: ") && told.contains("granary/cluster"), "{told}");
}
