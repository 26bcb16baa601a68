//! The client prompt, `c`.

use super::{assert_refused, assert_runs, elected};
use crate::support::cli::{Folder, run, run_with};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::ids::NodeId;
use granary::play::print;
use granary::rng::{Purpose, SeededRng};
use granary::session::saved::saving::whole_text;
use granary::session::saved::saving::{replay_statements, saved_text};
use granary::session::{Simulation, StatementOutcome};
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::Key;
use serde_json::{Value, json};

#[test]
fn verbs_ignore_case_and_keys_keep_it() {
    for line in [
        "Pet=Rex",
        "Pet = Rex",
        "SET Pet Rex",
        "put Pet Rex",
        "write Pet=Rex",
        "Pet Rex",
        "etcdctl put Pet Rex",
    ] {
        assert_runs("c", &[(line, "submit set Pet Rex")]);
    }
    for verb in ["delete", "del", "DEL", "rm", "remove", "unset"] {
        assert_runs("c", &[(&format!("{verb} Pet"), "submit del Pet")]);
    }
    assert_runs(
        "c",
        &[
            ("GET Pet", "submit get Pet"),
            ("read Pet", "read Pet"),
            ("read s2 Pet", "read s2 Pet"),
            ("delete=5", "submit set delete 5"),
            ("get = 5", "submit set get 5"),
            ("node 2 get Pet", "submit s2 get Pet"),
            ("s2=up", r#"submit set "s2" up"#),
        ],
    );
}

#[test]
fn a_value_is_the_rest_of_the_line() {
    assert_runs(
        "c",
        &[
            ("temp=-3", r#"submit set temp "-3""#),
            ("temp -3", r#"submit set temp "-3""#),
            ("user:1=bob", r#"submit set "user:1" bob"#),
            ("/foo/bar=1", r#"submit set "/foo/bar" 1"#),
            ("name=José O'Brien", r#"submit set name "José O'Brien""#),
            ("lang=C#", r#"submit set lang "C#""#),
            ("total=1,000", r#"submit set total "1,000""#),
            ("set job works as cook", r#"submit set job "works as cook""#),
            ("x='a b=c'", r#"submit set x "a b=c""#),
            ("set 'first name' “Ann Lee”", r#"submit set "first name" "Ann Lee""#),
            ("set url http://a.b/?c=1&d=2", r#"submit set url "http://a.b/?c=1&d=2""#),
            ("dn=cn=bob,dc=org", r#"submit set dn "cn=bob,dc=org""#),
            ("x=''", r#"submit set x """#),
        ],
    );
}

#[test]
fn a_line_may_have_several_commands_or_a_session() {
    for line in ["a=1 b=2", "a=1, b=2", "a=1; b=2", "a=1,b=2", "set a=1 b=2", "set a 1; set b 2;"] {
        assert_runs("c", &[(line, "submit a=1 b=2")]);
    }
    assert_runs(
        "c",
        &[
            ("city=New York, n=1,000", r#"submit city="New York" n="1,000""#),
            ("a=1; get a", "submit set a 1; submit get a"),
            ("put s1 room=B7", "submit s1 set room B7"),
            ("x=5 c1:2", "submit set x 5 from c1 2"),
            ("del x from c1 2", "submit del x from c1 2"),
            ("set cell c1:2", r#"submit set cell "c1:2""#),
        ],
    );
}

#[test]
fn other_commands_are_refused_with_what_to_type() {
    for line in ["append x 1", "EXISTS x", "keys *", "x++", "x*=2", "x *= 2", "x==5"] {
        assert_refused("c", &[(line, "the store has only set, get, delete and incr")]);
    }
    assert_refused(
        "c",
        &[
            ("kill 2", "press Esc, then 2 then x"),
            ("crash s2", "press Esc, then 2 then x"),
            ("put x", "set x VALUE"),
            ("x=", "a value is missing"),
            ("heal", "press Esc, then H"),
            ("SET token abc EX 60", r#"token="abc EX 60""#),
            ("set x to 5", "takes only a key and a value"),
            ("gte name", "did you mean get name?"),
            ("sett a 1", "did you mean set a 1?"),
            ("first name=Ann", "quotes around a key that has spaces"),
            ("del a b", r#"delete "a b""#),
            ("x=\"open", r#"x="\"open""#),
            ("s7 x=1", "there is no s7"),
        ],
    );
}

#[test]
fn the_preview_names_the_server_and_the_command() {
    let mut window = TestWindow::of(3);
    window
        .keys("c")
        .sees("there is no leader")
        .sees("KEY=VALUE, KEY+=N, get KEY or del KEY")
        .keys("Esc");
    window.line("elect s2; settle").type_at("c", "city=New York");
    window
        .sees("sends to s2, the leader: set city to \"New York\"")
        .sees("client> city=New York")
        .keys("Enter");
    window
        .line("isolate s2; elect s3; settle")
        .keys("2 c Up")
        .sees("sends to s2, a stale leader: set city");
}

fn random_text(rng: &mut SeededRng, pieces: &[&str]) -> String {
    let last = pieces.len() as u64 - 1;
    (0..rng.range(1..=6)).map(|_| pieces[usize::try_from(rng.range(0..=last)).unwrap()]).collect()
}

fn store(simulation: &Simulation) -> Vec<(Vec<u8>, Vec<u8>)> {
    let node = simulation.view().node(NodeId(2)).unwrap();
    node.store().iter().map(|(key, binding)| (key.to_vec(), binding.value.to_vec())).collect()
}

/// Runs a play that sets one key, reads that key, and checks every line of JSON that has it or its value.
fn assert_json_has(play: &str, key: &str, value: &str) {
    let folder = Folder::with(&[]);
    let wal = folder.path_string("s2.wal");
    let play = format!("{play}; submit get {}; settle", print::quoted(key));
    let words = ["run", "--json", "--state", "--requests", "--wal", "s2", &wal, "-"];
    let output = run_with(&words, play.as_bytes()).out + &run(&["wal", "--json", &wal]).out;
    let lines: Vec<Value> =
        output.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let entries = lines.iter().filter_map(|line| line["log"].as_array()).flatten();
    let objects: Vec<_> = lines.iter().chain(entries).collect();
    // A command is in an event, a request, three logs, and the file's records and verdict. The answer is an event too.
    for (field, expected, count) in [
        ("key", json!(key), 14),
        ("value", json!(value), 8),
        ("found", json!(value), 1),
        ("kv", json!({key: value}), 3),
    ] {
        let found = objects.iter().map(|object| &object[field]).filter(|found| !found.is_null());
        assert_eq!(found.collect::<Vec<_>>(), vec![&expected; count], "{field} in {play}");
    }
}

#[test]
fn text_that_cannot_be_typed_survives_in_json() {
    let pieces =
        ["\t", "\\t", "\\", "\u{1b}", "\u{7f}", "\u{9b}", "\u{202e}", "\u{200d}", "\"", "A b"];
    for seed in 0..40 {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let key = random_text(&mut rng, &pieces);
        let value = random_text(&mut rng, &pieces);
        let command = format!("set {} {}", print::quoted(&key), print::quoted(&value));
        assert_json_has(
            &format!("cluster 3; elect s1; settle; submit {command}; settle"),
            &key,
            &value,
        );
    }
}

#[test]
fn editing_never_splits_a_flag_an_emoji_or_a_syllable() {
    for sign in ["🇩🇪", "❤\u{fe0f}", "👩\u{200d}💻", "👍🏽", "कि", "กำ", "e\u{301}"]
    {
        let mut window = elected(3);
        window
            .type_at("c", &format!("k={}", sign.repeat(4)))
            .keys("Backspace Left Left")
            .misses("\\u");
        window
            .type_at("Delete", "-")
            .type_at("Right", "+")
            .keys("Enter")
            .line("settle")
            .misses("\\u");
        let expected = format!("{sign}-{sign}+").into_bytes();
        assert_eq!(store(&window.app.simulation), [(b"k".to_vec(), expected)], "{sign}");
    }
}

#[test]
fn a_run_with_invisible_characters_is_copied_with_escapes() {
    let mut window = elected(3);
    let request = window.type_at("c", "k=\"a\u{202e}b\"").keys("Enter").press(Key::char('y'));
    assert!(
        matches!(&request, LoopRequest::Copy(text) if text.contains(r"\u{202e}b") && text.is_ascii()),
        "{request:?}"
    );
}

#[test]
fn any_key_and_value_reach_the_store_and_survive_reopening() {
    const PLAIN: [&str; 30] = [
        "a",
        "Z",
        "7",
        "é",
        "東",
        "🙂",
        "#",
        "$i",
        "\\",
        "/",
        "|",
        ".",
        "%",
        "`",
        "{",
        "]",
        "s1",
        "leader",
        "as",
        "del",
        "o'c",
        "n\"",
        "-1",
        "，",
        "\\t",
        "\\xff",
        "❤\u{fe0f}",
        "👩\u{200d}💻",
        "🇩🇪",
        "می\u{200c}روم",
    ];
    let any =
        [&PLAIN[..], &[" ", "  ", "=", ";", ",", "\"", "'", "“", "”", " c1:2", "\u{a0}", "+", "*"]]
            .concat();
    let quoted = |text: &str| format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\""));
    for seed in 0..400 {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let needs_quotes = rng.percent(50);
        let pieces = if needs_quotes { &any[..] } else { &PLAIN[..] };
        let key = random_text(&mut rng, pieces);
        let mut value = random_text(&mut rng, pieces);
        if rng.percent(50) {
            value = format!("{value} {}", random_text(&mut rng, pieces));
        }
        let typed = |text: &str| if needs_quotes { quoted(text) } else { text.to_owned() };
        let line = if rng.percent(50) {
            format!("{}={}", typed(&key), typed(&value))
        } else {
            format!("SET {} {}", typed(&key), typed(&value))
        };
        let expected = vec![(key.clone().into_bytes(), value.clone().into_bytes())];

        let mut window = elected(3);
        window.type_at("c", &line).keys("Enter").line("settle");
        let simulation = &window.app.simulation;
        assert_eq!(store(simulation), expected, "{line}");

        let mut restored =
            TestWindow::at(Simulation::from_session(&whole_text(simulation)).unwrap());
        restored.finish_work();
        assert_eq!(store(&restored.app.simulation), expected, "{line}");
        for text in
            [saved_text(simulation, "saved").unwrap(), replay_statements(simulation).unwrap()]
        {
            let mut reopened = TestWindow::playing(&text).app.simulation;
            let mut guard = LoopGuard::new("the end of the play");
            while reopened.queue_next_statement() {
                guard.count();
                let outcome = reopened.run_until_idle();
                assert!(!matches!(outcome, Some(StatementOutcome::Failed { .. })), "{text}");
            }
            assert_eq!(store(&reopened), expected, "{text}");
        }
        assert_json_has(&replay_statements(simulation).unwrap(), &key, &value);

        window.type_at("c", &format!("delete {}", typed(&key))).keys("Enter").line("settle");
        assert_eq!(store(&window.app.simulation), [], "{line}");
    }
}

#[test]
fn a_second_command_is_never_stored_as_part_of_a_value() {
    for line in [
        "x = 1 y = 2",
        "set a 1, set b 2",
        "x=1; exists x",
        "x=1; s2 y=2",
        "name=Bob age=3 city=New York",
        "a=1 b=2 c1:2",
        "x=1 && get x",
        "x=1; tick 3",
    ] {
        assert_refused("c", &[(line, "one command at a time")]);
    }
    assert_refused(
        "c",
        &[
            ("KEYS *", "K shows all keys"),
            ("MGET a b", "get a; get b"),
            ("get city from s3", "SERVER get KEY"),
        ],
    );
}

#[test]
fn the_retry_that_the_prompt_suggests_is_applied_once() {
    let mut window = TestWindow::of(3);
    window.line("elect s2; settle").keys("c").misses("retry").keys("y=1 Enter");
    window.keys("c").sees("for a retry, send x=5 c1:1 twice").keys("Esc");
    for command in ["x=5 c1:1", "x=Other", "x=5 c1:1"] {
        window.type_at("c", command).keys("Enter").line("settle");
    }
    assert!(window.view().nodes().all(|node| node.log().last_index().0 == 5));
    let leader = window.view().node(granary::ids::NodeId(2)).expect("it exists");
    assert_eq!(leader.store().get(b"x").map(|entry| entry.value.to_vec()), Some(b"Other".to_vec()));
}
