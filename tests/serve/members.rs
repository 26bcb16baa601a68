//! `granary-tui members`: the steps of the manual, and what is refused.

use super::snapshots::with_a_follower_left_behind;
use crate::support::environment::clean_command;
use crate::support::look::server_status;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::{Cluster, PROGRAM, code_and_output, free_address};
use crate::support::servers::redis::{self, Answer};
use crate::support::wait::{wait_for, wait_until};
use std::fs;
use std::process::Stdio;

#[track_caller]
fn assert_refused(cluster: &Cluster, words: &str, why: &str) {
    let said = wait_for("the change to be refused", || {
        let (code, said) = cluster.admin(&format!("members {words}"));
        assert_ne!(code, 0, "{words}: {said}");
        (code == 2).then_some(said)
    });
    assert!(said.contains(why), "{words}: {said}");
}

#[test]
fn a_server_whose_disk_died_is_replaced_at_its_address() {
    let mut cluster = Cluster::stopped(3).start_with("--max-log 16K");
    cluster.fill(100, 5);
    cluster.wait_until_all_have_met();
    cluster.kill(2);
    fs::remove_dir_all(cluster.folder(2)).expect("a folder can be deleted");
    cluster.assert_refused(2, "\"A disk died\"");
    cluster.change_members("remove 2");
    let new = cluster.reserve_server(cluster.address(2));
    cluster.change_members(&format!("add {new} {}", cluster.address(new)));
    cluster.start_server(new);
    cluster.wait_until_it_votes(new);
    cluster.wait_until_all_agree();
    fs::remove_dir_all(cluster.folder(2)).expect("a folder can be deleted");
    cluster.assert_refused(2, "s2 was removed from the cluster");
    assert!(!cluster.folder(2).exists());
    cluster.kill(1);
    cluster.set("after", "1");
    assert_eq!(cluster.ask(&["DBSIZE"]), Answer::Number(6));
    // The run lacks the record that was lost.
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.start_server(1);
    cluster.write_and_wait_until_applied();
    assert_shown_as_removed(&cluster, 2);
    cluster.stop();
    cluster.replay_records(0, &[]);
}

/// The window shows a healthy cluster: a server that is gone for good is not down, and splits no network.
#[track_caller]
fn assert_shown_as_removed(cluster: &Cluster, server: u64) {
    wait_for("the window to show the removal", || {
        let mut window = clean_command(PROGRAM);
        let (_, screen) =
            code_and_output(window.arg(cluster.data_dir()).args(["--print", "--size", "120x30"]));
        let header = screen.lines().next()?;
        let is_healthy = ["split", "silent", "NO QUORUM"].iter().all(|it| !header.contains(it));
        (is_healthy && server_status(&screen, server).ends_with(" out")).then_some(())
    });
}

#[test]
fn a_new_run_knows_from_the_logs_that_a_founder_was_removed() {
    let mut cluster = Cluster::start(3);
    cluster.wait_until_all_have_met();
    cluster.change_members("remove 3");
    assert_eq!(cluster.wait_for_exit(3), Some(0));
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.write_and_wait_until_applied();
    assert_shown_as_removed(&cluster, 3);
    cluster.stop();
    cluster.replay_records(0, &[]);
}

#[test]
fn three_become_five_and_the_founders_may_all_leave() {
    let mut cluster = Cluster::stopped(3).start_with("--max-log 16K");
    cluster.set("x", "5");
    let named = cluster.reserve_server(free_address());
    let name = format!("localhost:{}", cluster.address(named).port());
    cluster.change_members(&format!("add 4 {name}"));
    let (_, table) = cluster.admin("members");
    assert!(table.contains(&format!("s4      learner   {name}  ")), "{table}");
    assert!(table.starts_with("server  role      address") && table.contains("? (unreachable)"));
    cluster.start_server(named);
    cluster.wait_until_it_votes(named);
    let fifth = cluster.add();
    for founder in 1..=3 {
        cluster.change_members(&format!("remove {founder}"));
        assert_eq!(cluster.wait_for_exit(founder), Some(0));
        cluster.wait_for_output(founder, "was removed from the cluster and is shutting down");
    }
    cluster.assert_refused(1, "s1 was removed from the cluster");
    // From now on, only snapshots have the addresses.
    cluster.fill(100, 2);
    for server in [named, fifth] {
        wait_until("a snapshot past index 20", || {
            cluster.info_number(server, "snapshot_index") > 20
        });
    }
    for server in [named, fifth] {
        cluster.kill(server);
        cluster.start_server(server);
    }
    wait_for("a redirection to s4", || {
        cluster.change_members("lead 4");
        let moved = redis::ask(&cluster.endpoint(fifth), &["GET", "x"]).ok()?;
        moved.is_error(&format!("MOVED 16287 {name}")).then_some(())
    });
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    cluster.wait_until_all_agree();
    cluster.stop();
    let trace = cluster.replay_records(0, &["--trace"]);
    assert!(trace.contains(" s5 "), "the run has the new servers");
}

#[test]
fn no_message_stays_in_flight_to_a_new_server_that_never_ran() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.change_members(&format!("add 2 {}", free_address()));
    cluster.stop();
    let trace = cluster.replay_records(0, &["--trace"]);
    let [sent, lost] = [" sent ", " lost "].map(|word| trace.matches(word).count());
    assert!(sent > 0 && sent == lost, "{trace}");
}

#[test]
fn a_server_that_was_removed_while_it_was_down_learns_it_from_any_peer() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    cluster.kill(3);
    cluster.change_members("remove 3");
    cluster.start_server(3);
    assert_eq!(cluster.wait_for_exit(3), Some(0));
    cluster.wait_for_output(3, "s3 was removed from the cluster and is shutting down");
}

#[test]
fn a_new_server_joins_a_later_run_without_announcing_a_new_one() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.wait_for_output(1, "s1 begins a new run");
    let second = cluster.add();
    assert!(!cluster.output(second).contains("begins a new run"));
}

#[test]
fn a_new_server_on_another_machine_needs_only_the_file_cluster_and_one_address() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    let second = cluster.add();
    cluster.change_members("remove 1");
    assert_eq!(cluster.wait_for_exit(1), Some(0));
    let third = cluster.reserve_server(free_address());
    cluster.change_members(&format!("add 3 {}", cluster.address(third)));
    let elsewhere = cluster.data_dir().with_file_name("elsewhere");
    fs::create_dir(&elsewhere).expect("a folder can be made");
    fs::copy(cluster.data_dir().join("cluster"), elsewhere.join("cluster"))
        .expect("it can be copied");
    let (code, said) = code_and_output(&mut cluster.command_in(third, &elsewhere));
    assert!(code == 2 && said.contains("--join"), "{said}");
    let mut command = cluster.command_in(third, &elsewhere);
    command.args(["--join", &cluster.address(second).to_string()]);
    cluster.run(third, command);
    cluster.wait_until_it_votes(third);
    cluster.wait_until_all_agree();
}

#[test]
fn listing_the_members_fails_without_a_leader() {
    let mut cluster = Cluster::stopped(3);
    cluster.start_server(1);
    cluster.wait_until_it_listens(1);
    let is_listed = |(_, said): &(i32, String)| said.contains("No leader answers");
    let (code, said) = wait_for("the expected list of members", || {
        Some(cluster.admin("members")).filter(is_listed)
    });
    assert_eq!(code, 1, "{said}");
}

#[test]
fn unsafe_and_impossible_changes_of_members_are_refused() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    let (free, taken) = (free_address(), cluster.address(1));
    let is_member = "s2 is already a member: the next free number is 4";
    assert_refused(&cluster, &format!("add 2 {free}"), is_member);
    assert_refused(&cluster, &format!("add 5 {free}"), "the next one is 4");
    assert_refused(&cluster, &format!("add 4 {taken}"), "s1 has the address");
    assert_refused(&cluster, &format!("add 4 localhost:{}", taken.port()), "s1 has the address");
    assert_refused(&cluster, "add 4 nowhere", "is not an address");
    assert_refused(&cluster, "remove 4", "s4 is not a member");
    assert_refused(&cluster, "lead 4", "s4 is not a member");
    cluster.kill(3);
    cluster.set("x", "5");
    wait_until("an unreachable member", || cluster.admin("members").1.contains("(unreachable)"));
    assert_refused(&cluster, "lead 3", "cannot reach s3");
    assert_refused(&cluster, "remove 2", "there would be no majority");
    cluster.change_members("remove 3");
    assert_refused(&cluster, &format!("add 3 {free}"), "numbers are never reused");
    cluster.change_members("remove 2");
    assert_refused(&cluster, "remove 1", "s1 is the last voter");
    let (code, said) = code_and_output(&mut cluster.command(4));
    assert!(code == 2 && said.contains("`granary-tui members add 4 ADDRESS`"), "{said}");
}

#[test]
fn a_follower_that_is_connected_but_stuck_counts_for_no_majority_and_cannot_lead() {
    let (mut cluster, stuck) = with_a_follower_left_behind();
    let healthy = cluster.running();
    cluster.start_after(stuck, "ulimit -f 100");
    cluster.wait_for_output(stuck, "did not get the snapshot");
    let not_confirmed = format!("s{stuck} did not confirm the committed entries");
    for server in &healthy {
        let refused = || cluster.admin(&format!("members remove {server}"));
        let (code, said) =
            wait_for("a lasting refusal", || Some(refused()).filter(|it| !is_passing(it)));
        assert!(
            code == 2 && said.contains("no majority") && said.contains(&not_confirmed),
            "{said}"
        );
    }
    let lead = || cluster.admin(&format!("members lead {stuck}"));
    let (code, said) = wait_for("a lasting answer", || Some(lead()).filter(|it| !is_passing(it)));
    assert!(code == 2 && said.contains(&format!("s{stuck} did not take over in time")), "{said}");
    cluster.set("x", "5");
    cluster.change_members(&format!("remove {stuck}"));
    cluster.set("x", "6");
}

/// Whether `members` has failed for an election or a new link, as it may on a busy machine.
fn is_passing((code, said): &(i32, String)) -> bool {
    *code == 1 && said.contains("nothing has changed") || said.contains("cannot reach")
}

#[test]
fn a_follower_that_was_just_paused_counts_for_no_majority() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    let leader = cluster.leader();
    let (paused, other) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    cluster.pause(paused);
    assert_refused(&cluster, &format!("remove {other}"), "there would be no majority");
    cluster.set("x", "5");
}

#[test]
fn the_old_list_of_a_follower_is_no_ground_for_a_refusal() {
    let mut cluster = Cluster::start(3);
    let address = free_address();
    cluster.change_members(&format!("add 4 {address}"));
    cluster.wait_until_all_agree();
    cluster.stop_one(3);
    cluster.change_members("remove 4");
    cluster.change_members(&format!("add 5 {}", free_address()));
    cluster.stop();
    cluster.start_server(3);
    cluster.wait_until_it_listens(3);

    let (_, said) = code_and_output(&mut cluster.command(5));
    assert!(
        said.contains("try again later: s3 knows of no leader and cannot reach s1 s2"),
        "{said}"
    );
    let mut add = clean_command(PROGRAM);
    add.args(["members", "add", "6", &address.to_string(), "--data"]).arg(cluster.data_dir());
    let mut add =
        add.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the program runs");
    cluster.start_server(1);
    let added = add.output_or_timeout().expect("it ends");
    assert!(!String::from_utf8_lossy(&added.stderr).contains("has the address"), "{added:?}");
}

#[test]
fn a_server_that_is_no_member_is_told_the_number_that_can_be_added() {
    let cluster = Cluster::start(1);
    cluster.change_members(&format!("add 2 {}", free_address()));
    cluster.change_members("remove 2");
    for (server, why) in [(2, "s2 was removed"), (7, "there is no s7")] {
        let (code, said) = code_and_output(&mut cluster.command(server));
        let advice = "`granary-tui members add 3 ADDRESS` (with the same --data)";
        assert!(code == 2 && said.contains(why) && said.contains(advice), "{said}");
    }
}

#[test]
fn two_spellings_of_an_address_are_one_address() {
    let mut cluster = Cluster::start(1);
    let port = cluster.address(1).port();
    for host in ["LocalHost", "0.0.0.0", "[::ffff:127.0.0.1]"] {
        assert_refused(&cluster, &format!("add 2 {host}:{port}"), "s1 has the address");
    }
    cluster.stop();
    let mut command = clean_command(PROGRAM);
    command
        .args(["serve", "1", "--at", &format!("localhost:{port}"), "--data"])
        .arg(cluster.data_dir());
    cluster.run(1, command);
    cluster.set("x", "5");
}

#[test]
fn only_somebody_with_the_clusters_file_can_list_or_change_members() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let elsewhere = cluster.data_dir().with_file_name("elsewhere");
    fs::create_dir(&elsewhere).expect("a folder can be made");
    let guessed = format!("word 1\ntick 20\ns1 {}\n\ncluster 1\n", cluster.address(1));
    fs::write(elsewhere.join("cluster"), guessed).expect("it can be written");
    for words in
        ["members".to_owned(), format!("members add 2 {}", free_address()), "new-run".into()]
    {
        let (code, said) = code_and_output(
            clean_command(PROGRAM).args(words.split(' ')).arg("--data").arg(&elsewhere),
        );
        assert!(said.contains("has a different file `cluster`"), "{said}");
        assert_eq!(code, 2, "{words}: {said}");
    }
    assert_eq!(cluster.admin("members").1.lines().count(), 2);
    assert!(!cluster.output(1).contains("new run"));
}
