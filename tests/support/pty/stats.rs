//! Process statistics from Linux's `/proc`: sleep state, wake-ups, CPU time and memory.

use super::wait::{Deadline, wait_until};
use std::fs;
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// One sample of a process's statistics.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ProcessStats {
    /// All its threads sleep.
    pub is_asleep: bool,
    /// Context switches of all threads, voluntary or not.
    pub switches: u64,
    /// Resident memory, in KiB.
    pub memory: u64,
}

impl ProcessStats {
    pub fn of(pid: u32) -> Self {
        let threads = fs::read_dir(format!("/proc/{pid}/task")).expect("the process lives");
        let statuses: Vec<String> = threads
            .filter_map(|thread| {
                let path = thread.expect("a thread is listed").path().join("status");
                // The thread that indexes the help may have ended by now.
                fs::read_to_string(path).ok()
            })
            .collect();
        let switches = |status: &String| {
            number(status, "voluntary_ctxt_switches:")
                + number(status, "nonvoluntary_ctxt_switches:")
        };
        Self {
            is_asleep: statuses.iter().all(|status| line(status, "State:").starts_with('S')),
            switches: statuses.iter().map(switches).sum(),
            memory: number(&statuses[0], "VmRSS:"),
        }
    }

    /// Waits until a process has slept for `quiet`.
    pub fn wait_until_asleep(pid: u32, quiet: Duration) -> Self {
        let mut last = Self::of(pid);
        let mut since = Instant::now();
        let deadline = Deadline::start();
        while since.elapsed() < quiet {
            deadline.check("the process to fall asleep");
            std::thread::sleep(POLL_INTERVAL);
            let now = Self::of(pid);
            if now.switches != last.switches || !now.is_asleep {
                (last, since) = (now, Instant::now());
            }
        }
        last
    }

    /// Waits until a process is stopped.
    pub fn wait_until_stopped(pid: u32) {
        wait_until("the process to stop", || {
            let status = fs::read_to_string(format!("/proc/{pid}/status"));
            line(&status.expect("the process lives"), "State:").starts_with('T')
        });
    }
}

/// The CPU time of a process, user and system.
pub fn cpu_time(pid: u32) -> Duration {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).expect("the process lives");
    let (_, behind_the_name) = stat.rsplit_once(')').expect("the name is in brackets");
    let fields = behind_the_name.split_whitespace().skip(11).take(2);
    let hundredths: u64 =
        fields.map(|field| field.parse::<u64>().expect("a count is a number")).sum();
    Duration::from_millis(hundredths * 10)
}

/// The only child of a process. Not every kernel lists a process's children, so this looks at the parent of each process.
pub fn child(pid: u32) -> u32 {
    let processes = fs::read_dir("/proc").expect("Linux lists its processes").flatten();
    let children: Vec<u32> = processes
        .filter_map(|process| fs::read_to_string(process.path().join("status")).ok())
        .filter(|status| number(status, "PPid:") == u64::from(pid))
        .map(|status| line(&status, "Pid:").parse().expect("a process has a number"))
        .collect();
    assert_eq!(children.len(), 1, "{children:?}");
    children[0]
}

fn number(status: &str, name: &str) -> u64 {
    let word = line(status, name).split_whitespace().next();
    let number = word.and_then(|word| word.parse().ok());
    number.expect("the kernel counts")
}

fn line<'a>(status: &'a str, name: &str) -> &'a str {
    let found = status.lines().find_map(|line| line.strip_prefix(name));
    found.expect("the kernel tells").trim()
}
