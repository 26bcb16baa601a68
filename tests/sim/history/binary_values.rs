//! Keys and values of arbitrary bytes survive printing and saving.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::sessions::assert_is_reproduced;
use granary::cluster::action::{Request, RequestTarget};
use granary::cluster::{Action, Setup};
use granary::command::{Command, VALUE_BYTES_MAX};
use granary::ids::Term;
use granary::log::wire::put_command;
use granary::play::{Play, parse_play, print};
use granary::rng::{Purpose, SeededRng};
use granary::session::saved::saving::saved_text;
use granary::session::saved::saving::whole_text;
use granary::session::{At, OpenPlay, Simulation};

/// Mixes random bytes with words and characters that mean something in a play.
fn random_bytes(rng: &mut SeededRng) -> Vec<u8> {
    let words =
        "\" \\ $i $ \\xff # ; | = “ é 語 \u{fffd} \u{200d} \r \n s1 leader none as from del get 1";
    let words: Vec<_> = words.split(' ').collect();
    let mut bytes = Vec::new();
    for _ in 0..rng.range(1..=4) {
        if rng.percent(50) {
            bytes.push(rng.bits().to_le_bytes()[0]);
        } else {
            bytes.extend(words[usize::from(rng.bits().to_le_bytes()[0]) % words.len()].bytes());
        }
    }
    bytes
}

fn in_hex_escapes(bytes: &[u8]) -> String {
    let escapes: Vec<_> = bytes.iter().map(|byte| format!("\\x{byte:02x}")).collect();
    format!("\"{}\"", escapes.concat())
}

fn store(simulation: &Simulation) -> Vec<(Vec<u8>, Vec<u8>)> {
    let node = simulation.view().nodes().next().expect("a server");
    node.store().iter().map(|(key, entry)| (key.to_vec(), entry.value.to_vec())).collect()
}

fn run_to_end(play: Play) -> Simulation {
    let mut simulation = Simulation::open(OpenPlay::new("bytes", play));
    simulation.open_at(At::End);
    assert_eq!(simulation.finish_opening(), Ok(()));
    simulation
}

/// Asserts that the files for `W` and for `--last` both bring back the store.
fn assert_store_survives(simulation: &Simulation) {
    for text in [saved_text(simulation, "Saved").expect("it can be saved"), whole_text(simulation)]
    {
        let mut reopened = Simulation::from_session(&text)
            .unwrap_or_else(|| run_to_end(parse_play(&text).expect("it is a play")));
        assert_eq!(reopened.finish_opening(), Ok(()));
        assert!(store(&reopened) == store(simulation));
    }
}

fn after_writes(setup: Setup, writes: &[(&[u8], &[u8])]) -> TestWindow {
    let mut window = TestWindow::at(Simulation::new(setup));
    window.line("elect s1; settle");
    for &(key, value) in writes {
        let request = Request::Set { key: key.into(), value: value.into() };
        window.app.simulation.queue_action(Action::Submit(RequestTarget::Leader, request));
        window.app.simulation.run_until_idle();
        window.line("settle");
    }
    window
}

#[test]
fn any_bytes_survive_in_every_statement_preset_and_condition() {
    for seed in 0..short_or_long(200, 3000) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let (key, value) = (random_bytes(&mut rng), random_bytes(&mut rng));
        let (k, v) = (in_hex_escapes(&key), in_hex_escapes(&value));
        let text = format!(
            "cluster 3; preset all term=1 log=[1:{v}={k} 1:get {v} 1:del {v} 1:{k}={v} from c2 1]
            elect s1; settle; expect all kv={{{k}={v}}}
            submit {v}={k} word={v}; until s1 kv.word={v}; submit del {v}; submit del word
            submit set {k} {v} from c1 1; submit get {k} as got; settle
            read {k} as fresh; peek s2 {k} as local; settle
            expect got = {v} and fresh = {v} and local = {v}"
        );
        let play = parse_play(&text).expect(&text);
        let printed = print::play_text(&play);
        let again = parse_play(&printed).expect(&printed);
        let instructions = |play: &Play| -> Vec<_> {
            play.statements.iter().map(|statement| statement.what.clone()).collect()
        };
        assert_eq!((&again.setup, instructions(&again)), (&play.setup, instructions(&play)));
        let simulation = run_to_end(again);
        assert_eq!(store(&simulation), [(key, value)], "{printed}");
        assert_store_survives(&simulation);
    }
}

#[test]
fn keys_that_differ_only_in_an_invalid_byte_stay_apart_in_a_saved_or_edited_run() {
    let mut window = after_writes(Setup::default(), &[(b"k\xfe", b"a"), (b"k\xff", b"\x80")]);
    let before = store(&window.app.simulation);
    assert_eq!(before.len(), 2);
    assert_is_reproduced(&window, None);
    window.keys("2 I space 1 Enter").sees("what if");
    assert_eq!(store(&window.app.simulation), before);
    assert_store_survives(&window.app.simulation);
}

#[test]
fn the_counter_of_a_repeat_can_stand_between_any_bytes() {
    let text = r#"elect s1; settle; repeat 2: submit "é\xff$i\xfe"="\xc3$i\xa9"; settle"#;
    let simulation = run_to_end(parse_play(text).expect("a play"));
    assert_eq!(store(&simulation)[1], (b"\xc3\xa9\xff2\xfe".to_vec(), b"\xc32\xa9".to_vec()));
}

#[test]
fn only_keys_and_values_can_hold_bytes_that_are_not_text() {
    for text in [
        r#"note "\xff""#,
        r#"title "\xff""#,
        r#"mark "\xff""#,
        r#"expect event vote-denied "\xff""#,
    ] {
        let error = parse_play(text).expect_err(text).to_string();
        assert!(error.contains(r#""\xff" (not UTF-8)"#), "{error}");
    }
}

#[test]
fn the_largest_value_survives() {
    for byte in [b'v', b'\n', 0xff] {
        let window = after_writes(Setup::default(), &[(b"large", &vec![byte; VALUE_BYTES_MAX])]);
        assert_eq!(store(&window.app.simulation).len(), 1);
        assert_store_survives(&window.app.simulation);
    }
}

/// After `new-run`, the servers' logs become the presets of the run.
#[test]
fn a_long_or_large_first_log_survives() {
    for (count, value_bytes) in [(1200, 3), (4, 300_000)] {
        let mut setup = parse_play("cluster 1; preset s1 term=1").expect("a play").setup;
        for number in 0..count {
            let (key, value) = (format!("key {number}"), vec![b'v'; value_bytes]);
            let mut payload = Vec::new();
            put_command(&mut payload, &Command::Set { key: key.as_bytes(), value: &value });
            setup.presets[0].log.append(Term(1), &payload);
        }
        let window = after_writes(setup, &[]);
        assert_eq!(store(&window.app.simulation).len(), count);
        assert_store_survives(&window.app.simulation);
    }
}

#[test]
fn a_preset_keeps_commands_that_resemble_its_placeholders() {
    let log = r#"log=[1 1:k02=t1 1:"k+3"=t1 1:k4=t2 1:k5=t1 from c1 1 1:k1=t1]"#;
    let printed = print::play_text(&parse_play(&format!("preset s1 {log}")).expect("a play"));
    assert!(printed.contains(log), "{printed}");
}
