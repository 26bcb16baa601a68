//! `granary-tui drive`: child processes, also ones that flood, hang or die.

use super::node;
use crate::support::cli::{Folder, RunOutput, program, run, run_command};
use crate::support::environment::clean_command;
use crate::support::process::OutputOrTimeout;
use crate::support::wait::wait_until;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::process::{Child, Command, Stdio};

/// A shell node's first lines: it notes its process, starts another, and reads `init`.
const STARTS: &str = "sleep 600 & echo $$ $! >> pids; read -r line";
const ANSWERS_INIT: &str = r#"echo '{"dest":"c0","body":{"type":"init_ok"}}'"#;

/// The rest of a shell node that keeps all its input.
const KEEPS_INPUT: &str = r#"echo "$line" > "$RAFT_DIR/input"; cat >> "$RAFT_DIR/input""#;

fn driver(folder: &Folder, options: &str, node: &[String]) -> Command {
    let mut command = program(&["drive"]);
    command.args(options.split(' ')).arg("--").args(node).current_dir(folder.path(""));
    command
}

/// A node that answers `init`, and then runs `script`.
fn shell(script: &str) -> Vec<String> {
    shell_with_prelude(":", script)
}

/// Like [`shell`], but runs `prelude` before the answer. The time limit starts only after all answers, so even the
/// shortest run on a slow machine sees the prelude's effect.
fn shell_with_prelude(prelude: &str, script: &str) -> Vec<String> {
    let line = format!("{STARTS}; {prelude}; {ANSWERS_INIT}; {script}");
    ["sh", "-c", &line].map(str::to_owned).into()
}

fn pids(folder: &Folder) -> Vec<String> {
    let text = std::fs::read_to_string(folder.path("pids")).unwrap_or_default();
    text.split_whitespace().map(str::to_owned).collect()
}

fn assert_all_have_ended(folder: &Folder) {
    assert_eq!(pids(folder).len(), 6);
    wait_until("all processes to end", || {
        let states = clean_command("ps")
            .args(["-o", "stat=", "-p", &pids(folder).join(",")])
            .output_or_timeout();
        let by_proc = |pid: &String| {
            std::fs::read_to_string(format!("/proc/{pid}/stat"))
                .map_or(true, |stat| stat.contains(") Z"))
        };
        states.map_or_else(
            |_| pids(folder).iter().all(by_proc),
            |ps| {
                String::from_utf8_lossy(&ps.stdout)
                    .lines()
                    .all(|state| state.trim().starts_with('Z'))
            },
        )
    });
}

/// Drives shell nodes once, and asserts that the result is as expected.
#[track_caller]
fn assert_drive(options: &str, node: &[String], is_expected: impl Fn(&RunOutput) -> bool) {
    let folder = Folder::with(&[]);
    let ran = run_command(&mut driver(&folder, options, node), b"");
    assert_all_have_ended(&folder);
    assert!(ran.code != 101 && is_expected(&ran), "exit code {}\n{}{}", ran.code, ran.out, ran.err);
}

/// The messages that a node with [`KEEPS_INPUT`] has got so far.
fn input_of(folder: &Folder, node: &str) -> Vec<Value> {
    let text = std::fs::read_to_string(folder.path(&format!("drive-1/{node}/input")));
    text.unwrap_or_default().lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

/// A driver that runs beside its test, and ends with it.
struct Background(Child);

impl Background {
    fn start(command: &mut Command) -> Self {
        Self(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it starts"))
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn nodes_are_named_from_n1_or_on_request_from_n0() {
    for (options, names) in [("", ["n1", "n2", "n3"]), (" --from-n0", ["n0", "n1", "n2"])] {
        let folder = Folder::with(&[]);
        let options = format!("--seconds 600{options}");
        let _driver = Background::start(&mut driver(&folder, &options, &shell(KEEPS_INPUT)));
        for name in names {
            wait_until("the node's init", || !input_of(&folder, name).is_empty());
            let init = json!({"type": "init", "msg_id": 1, "node_id": name, "node_ids": names});
            assert_eq!(input_of(&folder, name)[0]["body"], init);
        }
    }
}

#[test]
fn a_node_that_expects_n0_is_told_the_option() {
    let indexes = "case $RAFT_DIR in */n3) exit 1;; esac";
    let addresses = r#"echo '{"dest":"n0","body":{"type":"hello"}}'"#;
    for prelude in [indexes, addresses] {
        assert_drive("--seconds 1", &shell_with_prelude(prelude, "wait"), |ran| {
            ran.err.contains("add --from-n0")
        });
    }
    assert_drive("--seconds 600 --from-n0", &shell("exit 1"), |ran| {
        ran.err.contains("n0 exits") && !ran.err.contains("--from-n0")
    });
}

#[test]
fn a_node_gets_all_requests_of_lin_kv_and_each_message_has_an_id_of_its_own() {
    let folder = Folder::with(&[]);
    let hello = r#"{"id":0,"dest":"n1","body":{"type":"hello"}}"#;
    let node = shell(&format!("while sleep 1; do echo '{hello}'; done & {KEEPS_INPUT}"));
    let _driver = Background::start(&mut driver(&folder, "--seconds 600 --seed 1", &node));
    let shapes = || -> BTreeSet<String> {
        let shape = |message: &Value| {
            let fields = message["body"].as_object().expect("a body is an object").keys();
            let fields: BTreeSet<_> = fields.map(String::as_str).collect();
            format!("{}: {}", message["body"]["type"], Vec::from_iter(fields).join(" "))
        };
        input_of(&folder, "n1").iter().map(shape).collect()
    };
    let expected = [
        r#""cas": from key msg_id to type"#,
        r#""hello": type"#,
        r#""init": msg_id node_id node_ids type"#,
        r#""read": key msg_id type"#,
        r#""write": key msg_id type value"#,
    ];
    wait_until("every type of message", || shapes().len() >= expected.len());
    assert_eq!(Vec::from_iter(shapes()), expected);
    let input = ["n1", "n2", "n3"].map(|name| input_of(&folder, name)).concat();
    let ids: BTreeSet<_> = input.iter().filter_map(|message| message["id"].as_u64()).collect();
    assert_eq!(ids.len(), input.len(), "{input:?}");
}

#[test]
fn under_nohup_the_run_goes_on_after_a_hangup() {
    let folder = Folder::with(&[]);
    let mut nohup = clean_command("nohup");
    nohup.args([env!("CARGO_BIN_EXE_granary-tui"), "drive", "--seconds", "600", "--"]);
    nohup.args(shell(KEEPS_INPUT)).current_dir(folder.path(""));
    let mut driver = Background::start(&mut nohup);
    let messages = || input_of(&folder, "n1").len();
    wait_until("the nodes to start", || pids(&folder).len() == 6 && messages() > 0);
    crate::support::pty::signal(driver.0.id(), "HUP");
    let before = messages();
    wait_until("messages after the hangup", || messages() > before + 5);
    crate::support::pty::signal(driver.0.id(), "TERM");
    assert_eq!(driver.0.output_or_timeout().expect("it ends").status.code(), Some(143));
    assert_all_have_ended(&folder);
}

#[test]
fn a_sound_node_is_not_accused_under_kills_and_its_trace_is_kept() {
    // On a loaded machine, a short run may end before anything is applied.
    let has_kill_and_commit = |seconds: u32| {
        let folder = Folder::with(&[]);
        let options = format!("--seconds {seconds} --kill --seed 2");
        let ran = run_command(&mut driver(&folder, &options, &node::command()), b"");
        assert!(
            matches!(ran.code, 0 | 2) && ran.err.contains(&format!(" of {seconds} s: ")),
            "{}{}",
            ran.out,
            ran.err
        );
        assert!(ran.err.contains("the run had "), "{}", ran.err);
        let again =
            run_command(program(&["judge", "drive-1/run.log"]).current_dir(folder.path("")), b"");
        assert_eq!((again.code, &again.out), (ran.code, &ran.out));
        let trace =
            std::fs::read_to_string(folder.path("drive-1/run.log")).expect("the trace is kept");
        let is_complete =
            trace.contains(r#""raft":"crash""#) && trace.contains(r#""raft":"apply""#);
        let is_cleared = ran.out.starts_with("drive-1/run.log: no broken rule is proved");
        assert!(is_cleared || !is_complete, "{}", ran.out);
        is_complete
    };
    assert!([5, 10, 20, 80].into_iter().any(has_kill_and_commit));
}

#[test]
fn a_node_that_truncates_is_caught_and_the_run_ends_there() {
    let folder = Folder::with(&[]);
    let mut command = driver(&folder, "--seconds 120 --seed 1 --out here", &node::command());
    let ran = run_command(command.env("NODE_MISTAKE", "truncates"), b"");
    assert!(
        ran.code == 1 && ran.out.contains("truncate-only-on-conflict"),
        "{}{}",
        ran.out,
        ran.err
    );
    let again = run_command(&mut driver(&folder, "--out here", &node::command()), b"");
    assert!(again.code == 2 && again.err.contains("here exists"), "{}", again.err);
}

#[test]
fn the_driver_survives_a_node_that_floods() {
    assert_drive(
        "--seconds 1",
        &shell_with_prelude("echo noise", "yes noise >&2 & yes noise"),
        |ran| ran.err.contains("n1 prints lines that are not messages, such as noise"),
    );
    assert_drive("--seconds 1", &shell("exec cat /dev/zero"), |ran| ran.code == 2);
    let message = r#"'{"dest":"n2","body":{"type":"chatter"}}'"#;
    let node = shell_with_prelude(&format!("echo {message}"), &format!("exec yes {message}"));
    assert_drive("--seconds 1", &node, |ran| {
        ran.code == 2 && ran.out.contains("if they have the type chatter")
    });
}

#[test]
fn the_driver_survives_a_node_that_hangs() {
    assert_drive("--seconds 1", &shell_with_prelude("trap '' TERM INT HUP", "wait"), |ran| {
        ran.code == 2 && ran.out.contains("cannot be judged")
    });
}

#[test]
fn a_node_that_dies_is_reported_with_the_end_of_its_stderr() {
    assert_drive("--seconds 600", &shell("echo 'index out of range' >&2; exit 7"), |ran| {
        ran.code == 2
            && ran.err.contains("(exit status: 7)")
            && ran.err.contains("n2: index out of range")
    });
}

#[test]
fn no_process_is_left_however_the_driver_ends() {
    for (signal, code) in [("INT", Some(130)), ("TERM", Some(143)), ("KILL", None)] {
        let folder = Folder::with(&[]);
        let mut child =
            driver(&folder, "--seconds 600", &shell("read -r write; echo > ready; wait"))
                .spawn()
                .expect("it is built");
        wait_until("the nodes to start", || {
            pids(&folder).len() == 6 && folder.path("ready").exists()
        });
        crate::support::pty::signal(child.id(), signal);
        assert_eq!(child.output_or_timeout().expect("it ends").status.code(), code);
        assert_all_have_ended(&folder);
    }
}

#[test]
fn a_program_that_is_not_there_leaves_no_folder() {
    let folder = Folder::with(&[]);
    let ran = run(&["drive", "--out", &folder.path_string("out"), "--", "./no-such-node"]);
    assert!(ran.code == 2 && ran.err.contains("cannot start ./no-such-node"), "{}", ran.err);
    assert!(!folder.path("out").exists());
}

#[test]
fn a_child_from_before_the_run_is_left_alone() {
    let folder = Folder::with(&[]);
    // The child outlives the driver, since it waits until the test deletes the file `hold`.
    let script = r#": > hold; (while [ -e hold ]; do sleep 1; done; echo alive > out) >/dev/null 2>&1 &
        exec "$0" drive --seconds 1 -- "$@""#;
    let node = shell("sleep 600");
    let mut shell = clean_command("sh");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_granary-tui")]).args(node);
    shell.current_dir(folder.path(""));
    shell.output_or_timeout().expect("the shell starts");
    std::fs::remove_file(folder.path("hold")).expect("the script has made it");
    wait_until("the earlier child's file", || folder.path("out").exists());
}
