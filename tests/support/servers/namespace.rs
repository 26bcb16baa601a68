//! A network of its own for a test, in which one machine can stand for several.

use super::cluster::outcome;
use crate::support::left_out::left_out;
use std::process::Command;

const INSIDE: &str = "GRANARY_TEST_IN_NAMESPACE";
/// Both are addresses of the loopback device in there.
pub const HERE: &str = "192.0.2.1";
pub const ELSEWHERE: &str = "192.0.2.2";

/// Runs the calling test again in new namespaces, and `test` in there. It is left out where the system allows none.
pub fn in_own_network(test: impl FnOnce()) {
    if std::env::var_os(INSIDE).is_some() {
        return test();
    }
    let set_up = format!(
        "PATH=$PATH:/sbin:/usr/sbin; ip link set lo up && ip address add {HERE}/32 dev lo && \
         ip address add {ELSEWHERE}/32 dev lo && mount --bind /etc/hosts /etc/hosts && exec \"$@\""
    );
    let unshare = || {
        let mut command = Command::new("unshare");
        command.args(["--map-root-user", "--net", "--mount", "sh", "-c", &set_up, "sh"]);
        command
    };
    if !unshare().arg("true").output().is_ok_and(|ran| ran.status.success()) {
        return left_out("`unshare` and `ip`, or no right to use them");
    }
    let program = std::env::current_exe().expect("the tests are a program");
    let thread = std::thread::current();
    let name = thread.name().expect("a test's thread has its name");
    let (code, said) = outcome(unshare().arg(program).args(["--exact", name]).env(INSIDE, "1"));
    assert!(code == 0 && said.contains(" 1 passed"), "{said}");
}
