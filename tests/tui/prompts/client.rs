//! The client prompt, `c`.

use super::{assert_refused, assert_runs, elected};
use crate::tui::window::TestWindow;
use granary::ids::NodeId;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use granary::session::StatementOutcome;
use granary::session::saved::journal::whole_text;
use granary::session::saved::saving::{replay_statements, saved_text};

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
            ("x=5 c1:2", "submit set x 5 from c1 2"),
            ("del x from c1 2", "submit del x from c1 2"),
            ("set cell c1:2", r#"submit set cell "c1:2""#),
        ],
    );
}

#[test]
fn other_commands_are_refused_with_what_to_type() {
    for line in ["incr x", "EXISTS x", "keys *", "x++", "x+=1", "x += 1", "x==5"] {
        assert_refused("c", &[(line, "the store has only set, get and delete")]);
    }
    assert_refused(
        "c",
        &[
            ("kill 2", "press Esc, then 2 x"),
            ("crash s2", "press Esc, then 2 x"),
            ("put x", "set x VALUE"),
            ("x=", "a value is missing"),
            ("heal", "press Esc, then H"),
            ("SET token abc EX 60", "type token=abc, or"),
            ("set x to 5", "type x=5, or"),
            ("gte name", "did you mean get name?"),
            ("sett a 1", "did you mean set a 1?"),
            ("first name=Ann", r#"type "first name"=Ann"#),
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
        .sees("set KEY VALUE, get KEY or delete KEY")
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

#[test]
fn any_key_and_value_reach_the_store_and_survive_reopening() {
    const PLAIN: [&str; 24] = [
        "a", "Z", "7", "é", "東", "🙂", "#", "$i", "\\", "/", "|", ".", "%", "`", "{", "]", "s1",
        "leader", "as", "del", "o'c", "n\"", "-1", "，",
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
        let expected = vec![(key.clone().into_bytes(), value.into_bytes())];

        let mut window = elected(3);
        window.type_at("c", &line).keys("Enter").line("settle");
        let simulation = &window.app.simulation;
        assert_eq!(store(simulation), expected, "{line}");

        let mut restored =
            TestWindow::at(Simulation::from_session(&whole_text(simulation)).unwrap());
        restored.work_off();
        assert_eq!(store(&restored.app.simulation), expected, "{line}");
        for text in
            [saved_text(simulation, "saved").unwrap(), replay_statements(simulation).unwrap()]
        {
            let mut reopened = TestWindow::playing(&text).app.simulation;
            while reopened.begin_next_of_play() {
                let outcome = reopened.run_until_idle();
                assert!(!matches!(outcome, Some(StatementOutcome::Failed { .. })), "{text}");
            }
            assert_eq!(store(&reopened), expected, "{text}");
        }

        window.type_at("c", &format!("delete {}", typed(&key))).keys("Enter").line("settle");
        assert_eq!(store(&window.app.simulation), [], "{line}");
    }
}

#[test]
fn a_second_command_is_never_stored_as_part_of_a_value() {
    for line in [
        "x = 1 y = 2",
        "set a 1, set b 2",
        "x=1; incr x",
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
            ("KEYS *", "outside this prompt"),
            ("MGET a b", "get a; get b"),
            ("get city from s3", "s3 get city"),
        ],
    );
}
