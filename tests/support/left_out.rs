//! A test that cannot run on this machine passes, but says so. `.ci/run` ends with a list of these lines.

use super::environment::program_folders;
use std::fs::OpenOptions;
use std::io::Write;

/// Reports that the calling test, or a part of it, does not run "because there is no" `missing`.
pub fn left_out(missing: &str) {
    let thread = std::thread::current();
    let test = thread.name().expect("a test's thread has its name");
    let line = format!("LEFT OUT, because there is no {missing}: the test {test}\n");
    // The test harness would hide what `eprintln!` prints.
    std::io::stderr().write_all(line.as_bytes()).expect("errors can be printed");
    if let Some(list) = std::env::var_os("GRANARY_LEFT_OUT") {
        let list = OpenOptions::new().create(true).append(true).open(list);
        list.and_then(|mut list| list.write_all(line.as_bytes())).expect("the list is writable");
    }
}

/// Whether `program` is on the path. If not, the calling test is reported as left out.
pub fn is_installed(program: &str) -> bool {
    let name = format!("{program}{}", std::env::consts::EXE_SUFFIX);
    let is_found = program_folders().iter().any(|folder| folder.join(&name).is_file());
    if !is_found {
        left_out(&format!("`{program}`"));
    }
    is_found
}
