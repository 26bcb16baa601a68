//! Memory bound of the parsers: reading any input takes at most 64 MiB plus ten times its size.
//!
//! The kernel reports only a process's peak, so each case runs in its own process. The test binary starts itself, and
//! names the case in [`CASE`].

use crate::support::environment::clean_command;
use crate::support::process::OutputOrTimeout;
use granary::ids::{Index, Term};
use granary::log::codec::Writer;
use granary::log::wal::{Strictness, new_file, put_frame, recover};
use granary::log::wire::WalRecord;
use granary::log::{Entry, HardState, Payload};
use granary::play::parse_bytes;
use granary::play::statement::TEXT_BYTES_MAX;
use granary::transport::wire::decode;
use granary::tui::toolkit::input::decode::Decoder;
use std::fs;

/// The environment variable that names a child's case.
const CASE: &str = "GRANARY_MEMORY_CASE";
/// The only test that a child runs.
const THIS_TEST: &str = "reading_any_input_stays_within_the_memory_bound";
const BASE_KIB: u64 = 64 << 10;

/// A name, a function that builds the input, and the parser.
type Case = (&'static str, fn() -> Vec<u8>, fn(&[u8]));

const GREEDY: Case =
    ("greed", || vec![1; 1 << 20], |bytes| assert!(bytes.repeat(90).iter().all(|byte| *byte == 1)));

const CASES: [Case; 22] = [
    ("nothing", Vec::new, |_| {}),
    ("a log of 100 000 records", || file_of_noops(100_000), wal),
    ("a record of 16 MiB", large_record, wal),
    ("a record that claims 4 GiB", claiming_record, wal),
    ("a file of 0xff", || vec![0xff; 8 << 20], wal),
    ("a message of 600 000 entries", || message(600_000), wire),
    ("a message that claims 2^32", || message(u32::MAX), wire),
    ("ticks", || text("tick;"), play),
    ("quotes", || text("\""), play),
    ("strings", || text("\"\""), play),
    ("braces", || text("{"), play),
    ("arrows", || text("->"), play),
    ("words", || text("a "), play),
    ("letters", || text("x"), play),
    ("repeats", || text("repeat 2: "), play),
    ("slots", || text("$i"), play),
    ("line feeds", || text("\n"), play),
    ("notes", || text("note \"\"\n"), play),
    ("a log of runs", log_of_runs, play),
    ("a repeat bomb", || b"repeat 1000: repeat 1000: tick".to_vec(), play),
    ("a paste of 10 MiB", || pasted("x"), keys),
    ("a paste that nearly ends", || pasted("\u{1b}[201"), keys),
];

fn wal(bytes: &[u8]) {
    drop(recover(bytes, Strictness::Strict));
}

fn wire(bytes: &[u8]) {
    drop(decode(bytes));
}

fn play(bytes: &[u8]) {
    drop(parse_bytes(bytes));
}

fn keys(bytes: &[u8]) {
    let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
    for piece in bytes.chunks(4096) {
        decoder.feed(piece, &mut inputs);
        inputs.clear();
    }
}

fn file_of_noops(count: u64) -> Vec<u8> {
    let mut bytes = new_file(1);
    let hard = HardState { term: Term(1), vote: None };
    put_frame(&mut bytes, &WalRecord::HardState(hard));
    for index in 1..=count {
        let entry = Entry { index: Index(index), term: Term(1), payload: Payload::Noop };
        put_frame(&mut bytes, &WalRecord::Entry(entry));
    }
    bytes
}

fn large_record() -> Vec<u8> {
    let mut bytes = new_file(1);
    Writer::new(&mut bytes).frame(|out| out.bytes(&vec![0; 16 << 20]));
    bytes
}

fn claiming_record() -> Vec<u8> {
    let mut bytes = file_of_noops(1);
    bytes.extend(u32::MAX.to_le_bytes());
    bytes.extend([7; 1000]);
    bytes
}

fn message(count: u32) -> Vec<u8> {
    let mut bytes = Vec::new();
    Writer::new(&mut bytes).frame(|out| {
        out.u8(3);
        for number in [1, 2, 3, 0, 0, 0] {
            out.u64(number);
        }
        out.u32(count);
        for index in 1..=600_000 {
            out.u32(17);
            out.u64(index);
            out.u64(1);
            out.u8(3);
        }
    });
    bytes
}

fn text(word: &str) -> Vec<u8> {
    word.repeat(TEXT_BYTES_MAX / word.len()).into_bytes()
}

fn log_of_runs() -> Vec<u8> {
    format!("preset s1 term=9 log=[{}]", "1 2 ".repeat(200_000)).into_bytes()
}

fn pasted(word: &str) -> Vec<u8> {
    format!("\u{1b}[200~{}", word.repeat((10 << 20) / word.len())).into_bytes()
}

/// This process's peak resident memory, in KiB.
fn peak_kib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").expect("Linux has it");
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let words = line.expect("the kernel counts memory");
    let number = words.split_whitespace().next().expect("a number");
    number.parse().expect("a number")
}

#[test]
fn reading_any_input_stays_within_the_memory_bound() {
    if let Ok(name) = std::env::var(CASE) {
        let case = CASES.iter().chain([&GREEDY]).find(|case| case.0 == name);
        return read(case.expect("it is one of the cases"));
    }
    for (name, _, _) in CASES {
        read_in_child(name).unwrap_or_else(|said| panic!("{name}: {said}"));
    }
}

/// Runs a case in a child process. The error is the child's output.
fn read_in_child(name: &str) -> Result<(), String> {
    let program = std::env::current_exe().expect("this program has a file");
    let ran = clean_command(program).arg(THIS_TEST).env(CASE, name).output_or_timeout();
    let ran = ran.expect("it can be started again");
    let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    if ran.status.success() { Ok(()) } else { Err(said) }
}

fn read((name, make, reader): &Case) {
    let start = peak_kib();
    let input = make();
    reader(&input);
    let took = peak_kib() - start;
    let allowed = BASE_KIB + 10 * (input.len() as u64).div_ceil(1024);
    assert!(took <= allowed, "{name} took {took} KiB and may take {allowed}");
}

/// Guards against a kernel that does not report memory, which would let every case pass.
#[test]
fn exceeding_the_memory_bound_is_detected() {
    let said = read_in_child(GREEDY.0).expect_err("it takes too much");
    assert!(said.contains("KiB and may take"), "{said}");
}
