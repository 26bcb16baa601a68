//! The start of a server: its options, its port, and the file `cluster` as people edit it.

use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::servers::cluster::{Cluster, PROGRAM, code_and_output, free_address};
use crate::support::servers::folder_copy::edit;
use crate::support::servers::redis::Answer;
use crate::support::wait::wait_for;
use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;

#[test]
fn a_second_process_on_a_folder_and_changed_options_are_refused() {
    let cluster = Cluster::start(1);
    let (code, said) = code_and_output(&mut cluster.command(1));
    assert!(code == 2 && said.contains("s1 is already running"), "{said}");
    let (code, said) = code_and_output(cluster.command(1).args(["--seed", "9"]));
    assert!(
        code == 2 && said.contains("--seed: this cluster was created with a different value"),
        "{said}"
    );
}

#[test]
fn a_folder_that_does_not_exist_is_named_as_such() {
    let (code, said) = Cluster::stopped(1).admin("members");
    assert!(code == 2 && said.contains("granary does not exist"), "{said}");
}

#[test]
fn a_busy_port_or_one_address_twice_leaves_nothing_behind() {
    let mut cluster = Cluster::stopped(1);
    let busy = TcpListener::bind(free_address()).expect("the port is free");
    let (busy, free) = (busy.local_addr().expect("it has one"), cluster.address(1));
    let wrong = [
        (busy.to_string(), "cannot listen at"),
        (format!("{free},{free}"), "--at: two servers cannot have the same address"),
        (format!("{free},localhost:{}", free.port()), "--at: two servers cannot have the same"),
    ];
    for (addresses, why) in wrong {
        let mut command = clean_command(PROGRAM);
        let (code, said) = code_and_output(
            command.args(["serve", "1", "--at", &addresses, "--data"]).arg(cluster.data_dir()),
        );
        assert!(code == 2 && said.contains(why), "{said}");
    }
    cluster.start_server(1);
    cluster.set("x", "5");
}

#[test]
fn the_file_cluster_may_be_saved_by_any_editor() {
    let mut cluster = Cluster::start(2);
    cluster.set("x", "5");
    let path = cluster.data_dir().join("cluster");
    let text = fs::read_to_string(&path).expect("the file is there");
    let variants = [
        format!("\u{feff}# Our cluster\r\n\r\n{}", text.replace('\n', "\r\n")),
        text.replace(' ', "\t").replace('\n', " \t\n"),
        text.replace("tick 20", "  tick  20 # fast").trim_end().to_owned(),
    ];
    let utf16 = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for variant in variants.map(String::into_bytes).into_iter().chain([utf16]) {
        cluster.stop_one(2);
        fs::write(&path, variant).expect("it can be written");
        cluster.start_server(2);
        cluster.write_and_wait_until_applied();
    }
    cluster.stop();
    cluster.assert_replay_matches_logs();
    let mistakes = [
        (text.replace("tick 20", "tick fast"), "cluster: line 2: `tick` needs"),
        (
            text.replace(&cluster.address(2).to_string(), "there"),
            "line 4: `there` is not an address",
        ),
        (text.replace("seed", "sead"), "cluster: line 7: "),
    ];
    for (mistake, why) in mistakes {
        fs::write(&path, mistake).expect("it can be written");
        cluster.assert_refused(1, why);
    }
}

#[test]
fn a_founder_may_have_a_host_name_and_a_rule_that_is_off_gets_a_warning() {
    let mut cluster = Cluster::stopped(1);
    let serve = format!("serve 1 --tick 20 --at localhost:{}", cluster.address(1).port());
    cluster.run(1, cluster.command_in_parent_dir(&serve));
    cluster.stop();
    edit(&cluster.data_dir().join("cluster"), |text| text.extend(b"break vote-survives-crash\n"));
    cluster.run(1, cluster.command_in_parent_dir(&serve));
    cluster.wait_for_output(1, "s1 runs without the rule vote-survives-crash");
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
}

#[test]
fn only_the_owner_can_read_what_a_server_writes() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 16K");
    cluster.fill(100, 2);
    cluster.stop();
    for folder in [cluster.data_dir(), cluster.folder(1)] {
        for entry in fs::read_dir(folder).expect("it can be listed") {
            let entry = entry.expect("it has a name");
            let mode = entry.metadata().expect("it is there").permissions().mode();
            assert_eq!(mode & 0o077, 0, "{}: {mode:o}", entry.path().display());
        }
    }
}

/// With `O_SYNC`, every write of the log would also wait for its inode.
#[test]
#[cfg(target_os = "linux")]
fn a_write_to_the_log_syncs_only_its_data() {
    let cluster = Cluster::start(1);
    let process = std::path::Path::new("/proc").join(cluster.pid(1).to_string());
    let log = cluster.folder(1).join("log").canonicalize().expect("the log is there");
    let descriptors = fs::read_dir(process.join("fd")).expect("Linux lists them").flatten();
    let mut sync_flags = Vec::new();
    for descriptor in descriptors.filter(|it| fs::read_link(it.path()).is_ok_and(|to| to == log)) {
        let info = fs::read_to_string(process.join("fdinfo").join(descriptor.file_name()));
        let info = info.expect("it is still open");
        let octal = info.lines().find_map(|line| line.strip_prefix("flags:"));
        let flags = i32::from_str_radix(octal.expect("it has flags").trim(), 8);
        sync_flags.push(flags.expect("they are octal") & libc::O_SYNC);
    }
    assert_eq!(sync_flags, [libc::O_DSYNC]);
}

/// Starts s1 under `strace` with these options; `None` if that is not installed, or may not trace here.
fn start_traced(cluster: &mut Cluster, options: &[&str]) -> Option<std::path::PathBuf> {
    let trace = cluster.data_dir().with_file_name("trace");
    let works = clean_command("strace").arg("-o").arg(&trace).arg("true").status();
    if !works.is_ok_and(|status| status.success()) {
        left_out("`strace`, or no right to use it");
        return None;
    }
    // With -D the server is the child, so signals reach it.
    let mut command = clean_command("strace");
    command.args(["-D", "-xx", "-o"]).arg(&trace).args(options);
    command.arg(PROGRAM).args(cluster.command(1).get_args());
    cluster.run(1, command);
    Some(trace)
}

#[test]
fn the_secret_word_comes_straight_from_the_systems_generator() {
    let mut cluster = Cluster::stopped(1);
    let Some(trace) = start_traced(&mut cluster, &["-e", "trace=getrandom"]) else { return };
    cluster.stop();
    let text = fs::read_to_string(cluster.data_dir().join("cluster")).expect("the file is there");
    let word = granary::follow::ClusterFile::read(&text).expect("it is one").word;
    let bytes = word.to_ne_bytes().map(|byte| format!("\\x{byte:02x}")).concat();
    let trace = fs::read_to_string(trace).expect("the trace is there");
    // A C library that makes them without a system call only asks for its key.
    assert!(trace.contains(&bytes) || trace.contains(", 32, 0)"), "{trace}");
}

#[test]
fn a_server_runs_where_directories_cannot_be_synced() {
    let mut cluster = Cluster::stopped(1);
    let folder = cluster.folder(1);
    fs::create_dir_all(&folder).expect("a folder can be made");
    let options = ["-P", &folder.to_string_lossy(), "-e", "inject=fsync,fdatasync:error=EINVAL"];
    let Some(trace) = start_traced(&mut cluster, &options) else { return };
    cluster.set("x", "5");
    cluster.stop();
    assert!(fs::read_to_string(trace).expect("the trace is there").contains("(INJECTED)"));
}

#[test]
fn the_record_is_written_out_as_it_grows_and_no_client_waits_for_that() {
    let mut cluster = Cluster::stopped(1);
    let record = cluster.folder(1).join("record");
    fs::create_dir_all(cluster.folder(1)).expect("a folder can be made");
    let options = ["-f", "-P", &record.to_string_lossy(), "-e", "trace=fdatasync"];
    let Some(trace) = start_traced(&mut cluster, &options) else { return };
    (0..12).for_each(|_| cluster.set("Large value", &"v".repeat(500_000)));
    let syncs = wait_for("a sync of the record", || {
        fs::read_to_string(&trace).ok().filter(|trace| trace.contains("fdatasync("))
    });
    // Each line begins with the id of a thread. The event loop runs in the first thread, whose id is the process's.
    let event_loop = format!("{} ", cluster.pid(1));
    assert!(!syncs.lines().any(|line| line.starts_with(&event_loop)), "{syncs}");
}

#[test]
fn a_cluster_file_cannot_turn_pipelining_off() {
    let text = "word 0123456789abcdef\ntick 10\ncluster 1\nset pipeline off\n";
    let error = granary::follow::ClusterFile::read(text).expect_err("it is refused");
    assert!(error.contains("always pipeline"), "{error}");
}

#[test]
fn a_cluster_file_cannot_switch_on_what_only_the_simulator_has() {
    for setting in ["lease", "followerreads"] {
        let text = format!(
            "word 0123456789abcdef\ntick 10\ns1 127.0.0.1:7001\ncluster 1\nset {setting} on\n"
        );
        let error = granary::follow::ClusterFile::read(&text).expect_err("it is refused");
        assert!(error.contains(setting), "{error}");
    }
}
