//! Runs a test in a private network namespace, where several addresses simulate several machines.

use super::cluster::code_and_output;
use crate::support::environment::{clean_command, inherited};
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;

const INSIDE: &str = "GRANARY_TEST_IN_NAMESPACE";
/// Both are addresses of the loopback device inside the namespace.
pub const HERE: &str = "192.0.2.1";
pub const ELSEWHERE: &str = "192.0.2.2";

/// Runs the calling test again in new namespaces, where it calls `test`. The test is left out if the system forbids
/// namespaces.
pub fn in_own_network(test: impl FnOnce()) {
    if std::env::var_os(INSIDE).is_some() {
        return test();
    }
    let set_up = format!(
        "PATH=$PATH:/sbin:/usr/sbin; ip link set lo up && ip address add {HERE}/32 dev lo && \
         ip address add {ELSEWHERE}/32 dev lo && mount --bind /etc/hosts /etc/hosts && exec \"$@\""
    );
    let unshare = || {
        let mut command = clean_command("unshare");
        command.args(["--map-root-user", "--net", "--mount", "sh", "-c", &set_up, "sh"]);
        command.envs(inherited(&["GRANARY_LEFT_OUT", "GRANARY_LONG"]));
        command
    };
    if !unshare().arg("true").output_or_timeout().is_ok_and(|ran| ran.status.success()) {
        return left_out("`unshare` and `ip`, or no right to use them");
    }
    let program = std::env::current_exe().expect("the tests are a program");
    let thread = std::thread::current();
    let name = thread.name().expect("a test's thread has its name");
    let (code, said) =
        code_and_output(unshare().arg(program).args(["--exact", name]).env(INSIDE, "1"));
    assert!(code == 0 && said.contains(" 1 passed"), "{said}");
}
