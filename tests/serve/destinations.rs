//! Where a backup goes and comes from: links, odd folders and pipes.

use super::backup::{fill_with_large_values, restored, small_backup};
use crate::support::process::{OutputOrTimeout, read_stdout};
use crate::support::servers::cluster::{Cluster, signal};
use crate::support::servers::redis::{Answer, Connection};
use crate::support::shell::unprivileged;
use crate::support::wait::{wait_for, wait_until, with_timeout};
use std::fs;
use std::io::Write;
use std::process::Stdio;

#[track_caller]
fn assert_says(cluster: &Cluster, script: &str, expected_code: i32, words: &str) {
    let (code, said) = cluster.shell(script);
    assert!(code == expected_code && said.contains(words), "{script}: {code}: {said}");
}

#[test]
fn a_link_is_followed_even_if_its_file_does_not_exist_yet() {
    let (cluster, _) = small_backup();
    let script =
        "mkdir disk; ln -s today disk/latest; ln -s disk/latest link; granary-tui backup link";
    assert_says(&cluster, &format!("{script} && test -L link && test -f disk/today"), 0, "1 key");
    for (target, why) in [
        ("unmounted/file", "cannot write bad"),
        ("bad", "links"),
        ("granary/s1/new", "a server's folder"),
    ] {
        assert_says(
            &cluster,
            &format!("rm -f bad; ln -s {target} bad; granary-tui backup bad"),
            2,
            why,
        );
    }
}

#[test]
fn a_backup_succeeds_in_a_folder_that_cannot_be_listed() {
    let Some(as_user) = unprivileged() else { return };
    let (cluster, _) = small_backup();
    let script = format!(
        "mkdir -m 300 box; trap 'chmod 700 box' EXIT; {as_user} granary-tui backup box/file"
    );
    assert_says(&cluster, &script, 0, "has 1 key");
}

#[test]
fn a_backup_succeeds_in_a_folder_whose_parent_is_closed() {
    let Some(as_user) = unprivileged() else { return };
    let (cluster, _) = small_backup();
    let script = format!(
        "top=$PWD; mkdir -p closed/open; cd closed/open; chmod 0 ..; trap 'chmod 700 ..' EXIT; \
         {as_user} granary-tui backup file --data \"$top/granary\""
    );
    assert_says(&cluster, &script, 0, "has 1 key");
}

#[test]
fn a_backup_keeps_the_file_that_it_replaces_unless_that_is_a_backup() {
    let (mut cluster, file) = small_backup();
    assert_says(&cluster, "echo tick > a.play; granary-tui backup a.play", 0, "as a.play.bak");
    assert_says(&cluster, "granary-tui backup a.play && test ! -e a.play.2.bak", 0, "1 key");
    cluster.stop();
    let script = "echo heal > a.play; granary-tui backup --from granary/s1 a.play";
    assert_says(&cluster, script, 0, "as a.play.2.bak");
    for (name, text) in [("a.play.bak", "tick\n"), ("a.play.2.bak", "heal\n")] {
        assert_eq!(fs::read_to_string(file.with_file_name(name)).expect("it is kept"), text);
    }
}

#[test]
fn a_log_behind_standard_output_is_neither_replaced_nor_filled_with_a_backup() {
    let (cluster, file) = small_backup();
    for words in ["/dev/stdout >> out", "- >> out", "/dev/stderr 2>> out", "/dev/fd/3 3>> out"] {
        assert_says(&cluster, &format!("echo earlier > out; granary-tui backup {words}"), 2, "");
        let log = fs::read_to_string(file.with_file_name("out")).expect("it is text");
        assert!(log.starts_with("earlier\n"), "{words}: {log}");
    }
    assert_says(&cluster, "granary-tui backup - 2>&1", 2, "standard error");
}

#[test]
#[cfg(target_os = "linux")]
fn a_descriptor_may_stand_for_an_empty_file_or_an_earlier_backup() {
    let (cluster, _) = small_backup();
    cluster.set("y", "6");
    for words in [
        "/dev/fd/3 3> out",
        "/proc/self/fd/3 3>> out",
        "/dev/stderr 2> out",
        "/dev/stdout > out 2>&1",
        "/dev/stdout 1<> out",
    ] {
        assert_says(&cluster, &format!("cp store.backup out; granary-tui backup {words}"), 0, "");
        assert_says(&cluster, "rm -rf new; granary-tui restore out --data new", 0, "2 keys");
    }
    assert_says(&cluster, "granary-tui backup /dev/fd/3 3> granary/s1/out", 2, "a server's folder");
    assert_says(&cluster, "mkfifo pipe; granary-tui backup pipe", 2, "`-`");
}

#[test]
fn a_backup_and_a_restore_work_in_a_pipe() {
    let (mut cluster, file) = small_backup();
    for name in ["-", "/dev/stdout"] {
        assert_says(&cluster, &format!("granary-tui backup {name} > store.backup"), 0, "has 1 key");
        assert_eq!(restored(&file, 1).start_with("").ask(&["GET", "x"]), Answer::bulk("5"));
    }
    cluster.stop();
    let script = "granary-tui backup --from granary/s1 - | granary-tui restore - --data new";
    assert_says(&cluster, script, 0, "3 servers with 1 key");
    assert_says(
        &cluster,
        "cp store.backup ./-; granary-tui restore - --data other",
        0,
        "not standard input",
    );
}

#[test]
fn a_stream_that_is_cut_short_is_refused_and_nothing_is_written() {
    let (cluster, file) = small_backup();
    let whole = fs::read(&file).expect("the file is there");
    let end_frame_bytes = 13;
    for length in [0, 2, 100, whole.len() - end_frame_bytes, whole.len() - 1] {
        fs::write(&file, &whole[..length]).expect("it can be written");
        let why =
            if length == 0 { "standard input is empty" } else { "standard input is cut short" };
        assert_says(&cluster, "cat store.backup | granary-tui restore - --data new", 2, why);
        assert!(!file.with_file_name("new").exists());
    }
}

#[test]
fn a_stream_that_breaks_off_fails_and_does_not_begin_again() {
    let mut cluster = Cluster::start(3);
    fill_with_large_values(&cluster);
    assert_says(&cluster, "(granary-tui backup -; echo code $? >&2) | true", 0, "code 1");
    let mut command = cluster.command_in_parent_dir("backup -");
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it runs");
    read_stdout(&mut child, 8);
    cluster.running().into_iter().for_each(|server| cluster.kill(server));
    let output = child.output_or_timeout().expect("it ends");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(1) && said.contains("is incomplete"), "{said}");
}

#[test]
fn one_signal_ends_a_command_that_waits_for_its_pipe() {
    let cluster = Cluster::start(1);
    fill_with_large_values(&cluster);
    let mut backup =
        cluster.command_in_parent_dir("backup -").stdout(Stdio::piped()).spawn().expect("it runs");
    let mut restore = cluster
        .command_in_parent_dir("restore - --data new")
        .stdin(Stdio::piped())
        .spawn()
        .expect("it runs");
    let beginning = read_stdout(&mut backup, 500_000);
    let mut pipe = restore.stdin.take().expect("it is piped");
    let write = move || pipe.write_all(&beginning).map(|()| pipe);
    let _open_pipe = with_timeout("`restore` to read", write).expect("it reads");
    for mut child in [backup, restore] {
        signal(child.id(), "TERM");
        assert_eq!(
            wait_for("the command to exit", || child.try_wait().expect("it can be waited for"))
                .code(),
            None
        );
    }
}

#[test]
fn a_terminal_is_neither_written_nor_read() {
    let (cluster, _) = small_backup();
    let script = r#""$0" backup - --data "$DATA"; "$0" restore - --data "$DATA/new"; echo "ended with $?"; read line"#;
    let mut terminal = crate::support::pty::Pty::in_a_shell(
        script,
        &[("DATA", &cluster.data_dir().to_string_lossy())],
    );
    terminal.wait_for("ended with 2");
    assert_eq!(terminal.shown().matches("put is a terminal").count(), 2, "{}", terminal.shown());
}

#[test]
fn a_backup_is_kept_if_it_is_write_protected_or_from_another_cluster() {
    let (_other, foreign) = small_backup();
    let (mut cluster, _) = small_backup();
    cluster.set("Home town", "New York");
    for (command, name) in [("backup", "live"), ("backup --from granary/s1", "stopped")] {
        if name == "stopped" {
            cluster.stop();
        }
        let foreign = foreign.display();
        let back_up = format!("granary-tui {command} {name}");
        let script = format!("cp '{foreign}' {name}; {back_up} && cmp '{foreign}' {name}.bak");
        assert_says(&cluster, &script, 0, "kept as");
        let script = format!("cp store.backup {name}; {back_up} && test ! -e {name}.2.bak");
        assert_says(&cluster, &script, 0, "2 keys");
        assert_says(&cluster, &format!("chmod 400 {name}; {back_up}"), 0, ".2.bak");
    }
}

#[test]
fn a_server_deletes_only_its_own_files_from_its_folder() {
    let (mut cluster, _) = small_backup();
    cluster.stop();
    let folder = cluster.folder(1);
    let own = ["log.0badf00d.tmp", "record.log.snapshot-7.0badf00d.tmp", "record.log.snapshot-7"];
    let foreign = ["notes.tmp", "log.old.tmp", "record.log.bak", "record.log.snapshot-7.gz"];
    for name in own.iter().chain(&foreign) {
        fs::write(folder.join(name), "text").expect("it can be written");
    }
    let cluster = cluster.start_with("");
    assert_eq!(cluster.admin("new-run").0, 0);
    wait_until("the files to be deleted", || own.iter().all(|name| !folder.join(name).exists()));
    for name in foreign {
        assert!(folder.join(name).exists(), "{name}");
    }
}

#[test]
fn json_has_a_key_that_is_not_text_beside_one_that_looks_like_its_escape() {
    let mut cluster = Cluster::start(1);
    cluster.set("\\xff", "Text");
    let mut client = Connection::open(&cluster.endpoint(1)).expect("it listens");
    client.send_bytes(b"*3\r\n$3\r\nSET\r\n$1\r\n\xff\r\n$1\r\nA\r\n").expect("it reads");
    assert_eq!(client.read().expect("it answers"), Answer::simple("OK"));
    cluster.stop();
    let state = r#""kv":{"\\xff":"Text"},"kv_hex":{"ff":"41"}"#;
    assert_says(&cluster, "granary-tui run --json --state granary", 0, state);
    assert_says(&cluster, "granary-tui wal --json granary/s1/log", 0, r#""key_hex":"ff""#);
}

#[test]
fn a_backup_keeps_the_owner_and_group_of_the_one_that_it_replaces() {
    let (cluster, _) = small_backup();
    // Only root may give a file away.
    let script = "owner() { ls -n a | awk '{ print $3, $4 }'; }; granary-tui backup a; chown 1234:5678 a; \
                  before=$(owner); granary-tui backup a && test \"$(owner)\" = \"$before\"";
    assert_says(&cluster, script, 0, "1 key");
}
