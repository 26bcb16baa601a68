//! Each dead end, and the way out of it by the manual's own commands.

use super::salvage::damage_value;
use crate::support::servers::cluster::{Cluster, code_and_output};
use crate::support::servers::folder_copy::edit;
use crate::support::servers::redis::Answer;
use crate::support::wait::wait_until;
use std::fs;
use std::os::unix::fs::symlink;

fn manual_section() -> &'static str {
    let page = include_str!("../../assets/manual/servers.md");
    let (_, rest) =
        page.split_once("\n## Backup and restore\n").expect("the manual has the section");
    rest.split("\n## ").next().expect("it has text")
}

/// Runs the command in the table's row about a situation, and returns what it said.
#[track_caller]
fn back_up_as_told(cluster: &Cluster, situation: &str) -> String {
    let mut rows = manual_section().lines().filter(|line| line.starts_with('|'));
    let row = rows.find(|row| row.contains(situation)).expect("the table has the situation");
    let (_, command) = row.split_once("`granary-tui ").expect("the row has a command");
    let command = command.split('`').next().expect("it ends");
    // The manual's `restore` is shown with only one name for the file.
    let (code, said) =
        cluster.run_in_parent_dir(&command.replace("rescued.backup", "store.backup"));
    assert_eq!(code, 0, "{said}");
    said
}

/// Runs the manual's `restore` beside the old cluster, with free addresses, and starts the new servers as it says.
#[track_caller]
fn restore_as_told(old: &Cluster) -> Cluster {
    let command_line = |verb: &str| {
        let mut commands =
            manual_section().lines().filter_map(|it| it.strip_prefix("granary-tui "));
        commands.find(|words| words.starts_with(verb)).expect("the manual has that command")
    };
    let mut new = Cluster::stopped(3);
    // The clients of `new` look for the password in its own folder.
    symlink(old.data_dir().with_file_name("new"), new.data_dir()).expect("a link can be made");
    let (restore, _) = command_line("restore").split_once("--at ").expect("it names addresses");
    let (code, said) = old.run_in_parent_dir(&format!("{restore}--at {}", new.founders_option()));
    assert_eq!(code, 0, "{said}");
    for server in 1..=3 {
        let words = command_line("serve").replace('1', &server.to_string());
        assert!(said.contains(&words), "{said}");
        new.run(server, old.command_in_parent_dir(&words));
    }
    new
}

#[test]
fn a_lost_majority() {
    let mut cluster = Cluster::stopped(3).start_with("--max-log 16K");
    cluster.fill(50, 50);
    cluster.wait_until_all_agree();
    for server in [2, 3] {
        cluster.kill(server);
        fs::remove_dir_all(cluster.folder(server)).expect("a folder can be deleted");
    }
    cluster.wait_for_output(1, "`granary-tui backup --from`");
    wait_until("the advice to use --from", || {
        cluster.admin("members").1.contains("`granary-tui backup --from`")
    });
    cluster.stop();
    back_up_as_told(&cluster, "majority");
    let new = restore_as_told(&cluster);
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(50));
    new.write_and_wait_until_applied();
}

#[test]
fn a_damaged_log_of_a_lone_server() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "old");
    cluster.set("y", "damaged");
    cluster.set("x", "new");
    cluster.stop();
    damage_value(&cluster, 1, "damaged");
    cluster.assert_refused(1, "save what is left with `granary-tui backup --from ");
    let said = back_up_as_told(&cluster, "damaged");
    assert!(
        said.contains("after #2 are left out; its server had committed at least up to #4"),
        "{said}"
    );
    let new = restore_as_told(&cluster);
    assert_eq!(
        new.ask(&["MGET", "x", "y"]),
        Answer::List(vec![Answer::bulk("old"), Answer::Nothing])
    );
}

#[test]
fn a_lone_server_that_has_lost_the_file_cluster() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.stop();
    fs::remove_file(cluster.data_dir().join("cluster")).expect("it can be deleted");
    cluster.assert_refused(1, "If no copy is left, `granary-tui backup --from`");
    let (code, said) = cluster.run_in_parent_dir("backup --from granary/s1 store.backup");
    assert_eq!(code, 0, "{said}");
    assert_eq!(restore_as_told(&cluster).ask(&["GET", "x"]), Answer::bulk("5"));
}

#[test]
fn a_move_of_a_cluster_that_has_replaced_a_member() {
    let mut cluster = Cluster::start(2);
    cluster.add();
    cluster.change_members("remove 2");
    cluster.wait_for_exit(2);
    cluster.write_and_wait_until_applied();
    back_up_as_told(&cluster, "moves");
    cluster.stop();
    let old_address = cluster.address(1).to_string();
    edit(&cluster.data_dir().join("cluster"), |bytes| {
        *bytes = String::from_utf8_lossy(bytes).replace(&old_address, "127.0.0.1:1").into_bytes();
    });
    cluster
        .assert_refused(1, "was added (s3). To move the whole cluster, use `granary-tui backup`");
    assert_eq!(restore_as_told(&cluster).ask(&["GET", "something"]), Answer::bulk("new"));
}

#[test]
fn a_leaked_secret() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    back_up_as_told(&cluster, "secret");
    cluster.stop();
    let new = restore_as_told(&cluster);
    assert_eq!(new.ask(&["GET", "x"]), Answer::bulk("5"));

    // The leaked secret opens nothing at the new addresses.
    let word_line = |text: &str| text.lines().next().expect("it has lines").to_owned();
    let path = cluster.data_dir().join("cluster");
    let old_text = fs::read_to_string(&path).expect("the file is there");
    let new_text =
        fs::read_to_string(cluster.data_dir().with_file_name("new/cluster")).expect("it is there");
    fs::write(&path, new_text.replace(&word_line(&new_text), &word_line(&old_text)))
        .expect("it can be written");
    let (code, said) = cluster.run_in_parent_dir("backup stolen.backup");
    assert!(code == 2 && said.contains("has a different file `cluster`"), "{said}");

    fs::write(&path, old_text.replace(&word_line(&old_text), "word 1")).expect("it can be written");
    let (code, said) = code_and_output(&mut cluster.command(1));
    assert!(code == 2 && said.contains("To change the secret, use `granary-tui backup`"), "{said}");
}
