//! Escape sequences in plays, arguments, file names and write-ahead logs. All output must be plain text: no terminal
//! commands, no broken lines, and valid JSON.

use crate::support::cli::{Folder, RunOutput, run, run_with};
use crate::support::corpus::{Case, corpus};
use crate::support::effort::short_or_long;
use crate::support::terminal_emulator::{emulate, has_control_characters};
use granary::command::Command;
use granary::ids::{Index, Term};
use granary::log::wal::{new_file, put_frame};
use granary::log::wire::{WalRecord, encode_command};
use granary::log::{Entry, HardState, Payload};
use std::ffi::OsString;

/// The terminal's size. Output that would wrap or scroll is not compared.
const SIZE: (u16, u16) = (400, 40);

fn check(case: &Case, ran: &RunOutput, lines: usize) {
    let streams = [(&ran.out, "output"), (&ran.err, "errors")];
    for (text, stream) in streams.into_iter().filter(|(text, _)| !text.is_empty()) {
        let what = format!("{} on {stream}: {text:.300}", case.name);
        assert!(!text.split('\n').any(has_control_characters), "{what}");
        let seen = emulate(text.replace('\n', "\r\n").as_bytes(), SIZE);
        assert!(seen.callbacks().0.is_empty(), "{what}: {:?}", seen.callbacks());
        let fits = |line: &str| line.chars().count() * 2 < usize::from(SIZE.0);
        if !text.lines().all(fits) || text.lines().count() >= usize::from(SIZE.1) {
            continue;
        }
        for (line, row) in text.lines().zip(seen.screen().rows(0, SIZE.0)) {
            let letters = |text: &str| text.chars().filter(char::is_ascii_graphic).count();
            let shown = line.replace('\u{fffd}', "?");
            assert_eq!(letters(&row), letters(&shown), "{what}: a letter stands elsewhere");
        }
    }
    let printed = ran.out.lines().count() + ran.err.lines().count();
    assert!(lines == 0 || printed == lines, "{}: {printed} lines, not {lines}", case.name);
}

/// The case as a string literal of the play language, without line breaks. A play cannot contain NUL itself.
fn quoted(case: &Case) -> String {
    let text = String::from_utf8_lossy(&case.bytes);
    let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "\\$");
    format!("\"{}\"", text.replace(['\n', '\r'], "").replace('\0', "\\x00"))
}

/// The case as a command-line argument, which cannot contain NUL.
fn as_argument(case: &Case) -> String {
    let text = String::from_utf8_lossy(&case.bytes);
    text.replace('\0', "").chars().take(60).collect()
}

#[test]
fn escapes_in_a_play_are_printed_as_plain_text() {
    for case in corpus("escapes").into_iter().step_by(short_or_long(3, 1)) {
        let text = quoted(&case);
        let play = format!(
            "title {text}\nabout {text}\ncluster 1\nnote {text}\nelect s1\nsettle\nsubmit set {text} {text} as a\n\
             submit get {text}\nsettle\nexpect s1 kv={{{text}=\"other\"}}\n"
        );
        for words in [
            &["run", "--state", "-"][..],
            &["run", "--trace", "-"],
            &["run", "--json", "--state", "-"],
        ] {
            let ran = run_with(words, play.as_bytes());
            assert_eq!(ran.code, 1, "{}: {}{}", case.name, ran.out, ran.err);
            check(&case, &ran, 0);
            if words.contains(&"--json") {
                for line in ran.out.lines() {
                    serde_json::from_str::<serde_json::Value>(line).expect("a line of JSON");
                }
            }
        }
    }
}

#[test]
fn escapes_in_error_messages_are_printed_as_plain_text() {
    for case in corpus("escapes").into_iter().step_by(short_or_long(3, 1)) {
        let raw = String::from_utf8_lossy(&case.bytes).into_owned();
        // A `;` or a line end in the case begins another faulty statement.
        let crash_errors = match case.name.as_str() {
            "clipboard" | "clipboard-query" | "link" => 3,
            "bytes-that-are-no-text"
            | "c1-osc"
            | "cr"
            | "crlf"
            | "lf"
            | "query-colour"
            | "save-restore"
            | "scroll-region"
            | "title"
            | "title-st" => 2,
            _ => 1,
        };
        for (play, lines) in [
            (raw.clone(), 1),
            (format!("crash {raw}"), crash_errors),
            (format!("cluster 3; expect {}", quoted(&case)), 1),
        ] {
            let ran = run_with(&["run", "-"], play.as_bytes());
            assert!(matches!(ran.code, 0 | 2), "{}: {}", case.name, ran.err);
            check(&case, &ran, lines);
        }
        let word = as_argument(&case);
        for words in [
            vec![word.clone()],
            vec!["--do".to_owned(), format!("crash {word}")],
            vec!["--seed".to_owned(), word.clone()],
            vec![format!("--{word}")],
            vec!["run".to_owned(), format!("./{word}")],
            vec!["wal".to_owned(), format!("./{word}")],
            vec!["figure-7".to_owned(), "--print".to_owned(), "--at".to_owned(), word.clone()],
            vec![
                "run".to_owned(),
                "--wal".to_owned(),
                word.clone(),
                "x".to_owned(),
                "figure-7".to_owned(),
            ],
        ] {
            let ran = run(&words);
            assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{}: {words:?}", case.name);
            check(&case, &ran, 0);
        }
    }
}

#[cfg(unix)]
#[test]
fn escapes_in_file_names_are_printed_as_plain_text() {
    use std::os::unix::ffi::OsStringExt;
    for case in corpus("escapes").into_iter().step_by(short_or_long(3, 1)) {
        let mut name: Vec<u8> = case.bytes.iter().copied().take(100).collect();
        name.retain(|byte| *byte != 0 && *byte != b'/');
        // The file system of macOS refuses names that are not UTF-8, and some that are.
        if cfg!(target_os = "macos") {
            name.retain(u8::is_ascii);
            name.push(b'x');
        }
        let folder = Folder::with(&[]);
        let path = folder.path("").join(OsString::from_vec(name));
        std::fs::write(&path, "cluster 1\nnote \"n\"\nexpect s1 term=9\n").expect("it is a name");
        for words in [
            vec![OsString::from("run"), path.clone().into()],
            vec!["run".into(), "--json".into(), path.clone().into()],
            vec!["wal".into(), path.clone().into()],
            vec![path.clone().into(), "--print".into(), "--at".into(), "end".into()],
        ] {
            let ran = run(&words);
            assert!(matches!(ran.code, 1 | 2), "{}: {}{}", case.name, ran.out, ran.err);
            check(&case, &ran, 0);
        }
    }
}

#[test]
fn escapes_in_write_ahead_logs_are_printed_as_plain_text() {
    for case in corpus("escapes").into_iter().step_by(short_or_long(3, 1)) {
        let mut bytes = new_file(1);
        let hard = HardState { term: Term(1), vote: None };
        put_frame(&mut bytes, &WalRecord::HardState(hard));
        let set = encode_command(&Command::Set { key: &case.bytes, value: &case.bytes });
        let get = encode_command(&Command::Get { key: &case.bytes });
        for (index, payload) in (1..).zip([&set, &get]) {
            let payload = Payload::from_bytes(payload);
            let entry = Entry { index: Index(index), term: Term(1), payload };
            put_frame(&mut bytes, &WalRecord::Entry(entry));
        }
        // The same bytes again, outside any record.
        bytes.extend(&case.bytes);
        bytes.push(7);
        let folder = Folder::with(&[("s1.wal", &bytes)]);
        let file = folder.path_string("s1.wal");
        for words in [&["wal", &file][..], &["wal", "--json", &file]] {
            let ran = run(words);
            assert_eq!(ran.code, 0, "{}: {}{}", case.name, ran.out, ran.err);
            check(&case, &ran, 0);
        }
    }
}

#[test]
fn control_characters_in_a_note_are_spelled_out() {
    let play = "note \"a\u{1b}]0;b\u{7}\u{9b}31m\u{202e}\u{200b}\"\n";
    let ran = run_with(&["run", "-"], play.as_bytes());
    assert_eq!(
        ran.out,
        "-:1: note: a\\e]0;b\\x07\\u{9b}31m\\u{202e}\\u{200b}\nok -: it expects nothing\n"
    );
}

#[cfg(unix)]
#[test]
fn arguments_that_are_not_utf_8_are_refused_without_echoing_escapes() {
    use std::os::unix::ffi::OsStringExt;
    let odd = OsString::from_vec(b"odd\xff\x1b[31m".to_vec());
    for words in [
        vec![OsString::from("run"), odd.clone()],
        vec![OsString::from("--do"), odd.clone()],
        vec![odd.clone()],
        vec![OsString::from("completions"), odd],
    ] {
        let ran = run(&words);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{words:?}");
        assert!(!ran.err.contains('\u{1b}'), "{:?}", ran.err);
    }
}
