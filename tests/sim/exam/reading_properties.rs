//! Properties of reading that hold for every text, checked on generated clusters in many forms.

use crate::support::effort::short_or_long;
use granary::exam::{Analysis, Logs};
use granary::rng::{Purpose, SeededRng};
use std::fmt::Write;

const SERVERS_MAX: usize = 4;
type Labels = [&'static str; SERVERS_MAX];

const NO_LABELS: Labels = [""; SERVERS_MAX];
const STRICT_LABELS: [Labels; 8] = [
    NO_LABELS,
    ["s1", "s2", "s3", "s4"],
    ["S0", "S1", "S2", "S3"],
    ["A", "B", "C", "D"],
    ["Ann", "Bob", "Cy", "Di"],
    ["node1", "node2", "node3", "node4"],
    ["Server 0", "Server 1", "Server 2", "Server 3"],
    ["Ann Lee", "Bob Ray", "Cy Twombly", "Di Fox"],
];

/// The brackets around a log, the text between its terms, and the text before each word of its state.
type Form = [&'static str; 4];

const STRICT_FORM: Form = ["", "", " ", " "];
const GUESSED_FORMS: [Form; 7] = [
    ["(", ")", ",", " "],
    ["[", "]", ",", " "],
    ["[", "]", ", ", ", "],
    ["[", "]", " ", " "],
    ["", "", ",", " "],
    ["", "", ", ", " "],
    ["", "", "\t", "\t"],
];

struct Dice(SeededRng);

impl Dice {
    fn below(&mut self, count: usize) -> usize {
        usize::try_from(self.0.range(0..=count as u64 - 1)).expect("it is small")
    }

    fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }
}

fn cases() -> impl Iterator<Item = Dice> {
    (0..short_or_long(300, 3_000)).map(|seed| Dice(SeededRng::new(seed, Purpose::Network, 0, 0)))
}

#[derive(Clone)]
struct Cluster {
    labels: Labels,
    logs: Vec<Vec<String>>,
    states: Vec<Vec<String>>,
    network: Option<String>,
}

impl Cluster {
    /// At least one server has a state word, whose value may contradict its log.
    fn random(dice: &mut Dice) -> Self {
        let labels = dice.one_of(&STRICT_LABELS);
        let size = 2 + dice.below(SERVERS_MAX - 1);
        let name = |slot: usize| match labels[slot] {
            label if label.is_empty() || label.contains(' ') => format!("s{}", slot + 1),
            label => label.to_owned(),
        };
        let mut logs = Vec::new();
        let mut states = Vec::new();
        let leader = dice.below(3 * size);
        for slot in 0..size {
            let log = dice.one_of(&["", "1", "1 1", "1 2", "1 2 3", "1 1 2 2"]);
            logs.push(log.split_whitespace().map(str::to_owned).collect());
            let words = [
                dice.one_of(&["down", "Down", "paused", "PAUSED"]).to_owned(),
                format!("{}={}", dice.one_of(&["term", "Term"]), 2 + dice.below(3)),
                format!("vote={}", [name(dice.below(size)), "None".to_owned()][dice.below(2)]),
                format!("{}={}", dice.one_of(&["commit", "Commit"]), dice.below(3)),
            ];
            let mut state: Vec<_> = words.into_iter().filter(|_| dice.below(4) == 0).collect();
            if slot == leader {
                state.insert(dice.below(state.len() + 1), "leader".to_owned());
            }
            states.push(state);
        }
        if states.iter().all(Vec::is_empty) {
            states[dice.below(size)].push("term=4".to_owned());
        }
        let (from, to) = (name(0), name(size - 1));
        let networks =
            [format!("cut {from} {to}"), format!("cut {to}->{from}"), format!("split {from}|{to}")];
        Self { labels, logs, states, network: networks.into_iter().nth(dice.below(6)) }
    }

    fn text(&self, [open, close, between, before_word]: Form, between_rows: &str) -> String {
        let mut rows = Vec::new();
        for ((label, log), state) in self.labels.iter().zip(&self.logs).zip(&self.states) {
            let mut row = if label.is_empty() { String::new() } else { format!("{label}: ") };
            if log.is_empty() && open.is_empty() {
                row.push('-');
            }
            write!(row, "{open}{}{close}", log.join(between)).expect("it is a string");
            row.extend(state.iter().flat_map(|word| [before_word, word]));
            rows.push(row);
        }
        rows.extend(self.network.clone());
        rows.join(between_rows)
    }

    fn strict_text(&self, dice: &mut Dice) -> String {
        self.text(STRICT_FORM, dice.one_of(&[" / ", "/", "\n", "\r\n"]))
    }

    fn text_to_guess(&self, dice: &mut Dice) -> String {
        self.text(dice.one_of(&GUESSED_FORMS), dice.one_of(&[" / ", "; ", "\n", "\r\n"]))
    }
}

fn read(text: &str) -> Logs {
    Logs::parse(text).unwrap_or_else(|error| panic!("{text:?}: {error}"))
}

fn refusal(text: &str) -> String {
    Logs::parse(text).map(|logs| logs.to_string()).expect_err(text).to_string()
}

/// The logs in the "Read as" line.
fn read_as(logs: &Logs) -> Option<&str> {
    Some(logs.guess()?.split_once(": ")?.1.rsplit_once(". If that is wrong")?.0)
}

/// The logs, the leader, the number of ignored values, and the statements that set up the state and the faults.
fn meaning(logs: &Logs) -> String {
    let ignored = logs.reading_notes().iter().filter(|note| note.contains("ignored, because its"));
    let play = Analysis::new(logs.clone()).finish().start_play();
    let statements = play.lines().filter_map(|line| line.split('#').next()).map(str::trim);
    let statements: Vec<_> = statements.filter(|statement| !statement.is_empty()).collect();
    format!("{logs}, {:?}, {}, {statements:?}", logs.leader(), ignored.count())
}

fn check_read_as_line(text: &str) {
    let logs = read(text);
    let Some(line) = read_as(&logs) else { return };
    assert_eq!(meaning(&read(line)), meaning(&logs), "{text:?} was read as {line:?}");
}

#[test]
fn strict_text_with_a_state_word_is_never_guessed() {
    assert_eq!(read("1 2 3 term=4\n- term=4\n1 2 term=3").to_string(), "1 2 3 / - / 1 2");
    assert_eq!(read_as(&read("11 / 12 / 1")), Some("1 1 / 1 2 / 1"));
    for mut dice in cases() {
        let cluster = Cluster::random(&mut dice);
        let text = cluster.strict_text(&mut dice).replace(' ', dice.one_of(&[" ", " ", "   "]));
        let logs = read(&text);
        let terms =
            logs.terms().into_iter().map(|log| log.iter().map(|it| it.0.to_string()).collect());
        assert_eq!(logs.guess(), None, "{text:?}");
        assert_eq!(terms.collect::<Vec<Vec<_>>>(), cluster.logs, "{text:?}");
    }
}

#[test]
fn single_numbers_beside_state_words_are_digits_only_if_they_cannot_be_terms() {
    for (text, line) in [
        ("11 term=12 / 12 term=12", "[11] term=12 / [12] term=12"),
        ("11 term=2 / 12 term=2", "1 1 term=2 / 1 2 term=2"),
        ("11 commit=2 / 12", "1 1 commit=2 / 1 2"),
        ("112 leader / 11 down", "1 1 2 leader / 1 1 down"),
    ] {
        assert_eq!(read_as(&read(text)), Some(line), "{text}");
    }
}

#[test]
fn the_read_as_line_means_the_same_when_it_is_entered() {
    let odd_labels = [
        ["(a)", "(b)", "(c)", "(d)"],
        ["0", "1", "2", "3"],
        ["S1", "S0", "S3", "S2"],
        ["main", "copy1", "copy2", "copy3"],
        ["old leader", "new leader", "follower", "follower"],
        ["leader for term 2", "a term 4", "b", "c"],
        ["S0 term 4", "S1 (leader, term 4)", "S2 (crashed)", "S3 term 1"],
        ["Leader A", "Leader B", "Follower C", "Follower D"],
    ];
    let mut lines = 0;
    for mut dice in cases() {
        let mut cluster = Cluster::random(&mut dice);
        if dice.below(2) == 0 {
            cluster.labels = dice.one_of(&odd_labels);
        }
        let text = cluster.text_to_guess(&mut dice);
        if Logs::parse(&text).is_ok_and(|logs| logs.guess().is_some()) {
            check_read_as_line(&text);
            lines += 1;
        }
    }
    assert!(lines > 200, "{lines}");
    check_read_as_line("S0: 1 1 / S1: 1 / S2: 1 / cut S0 S1");
    check_read_as_line("12 t=4");
    check_read_as_line("1 t=4 2 t=4");
    check_read_as_line("A: (1, term=4) (2, x=1) / B: 1 x=3");
    check_read_as_line(&vec![format!("{:?}", [1; 100]); 3].join(" / "));
}

#[test]
fn a_value_that_contradicts_its_row_is_ignored_but_stays_in_the_read_as_line() {
    let logs = read("A: [1,3] currentTerm=2 votedFor=B / B: [1] commit=2");
    assert_eq!(read_as(&logs), Some("A: 1 3 term=2 vote=B / B: 1 commit=2"));
    assert_eq!(
        logs.reading_notes()[1..],
        [
            "A's `currentTerm=2` was ignored, because its log has an entry from term 3.",
            "B's `commit=2` was ignored, because its log has no #2."
        ]
    );
}

#[test]
fn state_words_mean_the_same_in_a_guessed_text() {
    for mut dice in cases() {
        let cluster = Cluster::random(&mut dice);
        let text = cluster.text_to_guess(&mut dice);
        let strict = read(&cluster.strict_text(&mut dice));
        assert_eq!(meaning(&read(&text)), meaning(&strict), "{text:?}");
    }
}

#[test]
fn state_words_work_in_the_rarer_forms() {
    for (text, line) in [
        ("1 1 2 leader, 1 1 commit=1, - down", "1 1 2 leader / 1 1 commit=1 / - down"),
        ("[1,1] leader, [1] down, []", "1 1 leader / 1 down / -"),
        ("| A | 1 | 2 | leader |\n| B | 1 | | vote=A |", "A: 1 2 leader / B: 1 vote=A"),
        ("A: 1,2 (term=3, vote=B, commit=1) / B: 1", "A: 1 2 term=3 vote=B commit=1 / B: 1"),
        ("A: vote=B, commit=1, log=[1] / B: paused", "A: 1 vote=B commit=1 / B: - paused"),
        ("A: 1:x=1, 2:y=2 commit=2 down.", "A: 1:x=1 2:y=2 down commit=2"),
        ("A: 1 x=1 2 y=2 commit=2", "A: 1:x=1 2:y=2 commit=2"),
        ("S1: 1 1 down S2: 1", "S1: 1 1 down / S2: 1"),
        ("S1: 1 leader / S2-S3: 1 down", "S1: 1 leader / S2: 1 down / S3: 1 down"),
        ("S2: 1 down / S1: 1", "S1: 1 / S2: 1 down"),
        ("index: 1 2\nA: 1 leader", "A: 1 leader"),
        ("(a) 1 vote=b\n(b) 1\nsplit a|b", "(a): 1 vote=(b) / (b): 1 / split 1|2"),
        ("follower 1 | leader", "follower: 1 / leader: - leader"),
        ("Split brain\nS1: 1\nS2: 1", "S1: 1 / S2: 1"),
        ("follower A: 1, leader B: 1 2", "follower A: 1 / leader B: 1 2 leader"),
    ] {
        assert_eq!(read_as(&read(text)), Some(line), "{text}");
    }
}

#[test]
fn no_server_is_dropped_silently() {
    let odd_rows = [
        "-",
        "- term=4",
        "- currentTerm=4",
        "- (term 4)",
        "- down",
        "- (crashed)",
        "term=4",
        "commit=0",
        "1 2 3",
        "# S9: 1 1",
        "#Zoe: 1",
        "node: 1 2 3",
        "server:",
        "peer 1",
        "name: 1 2",
        "Zoe",
        "Zoe has an empty log.",
        "1 1 <- leader",
    ];
    for mut dice in cases() {
        let mut cluster = Cluster::random(&mut dice);
        cluster.network = None;
        for state in &mut cluster.states {
            state.clear();
        }
        let text = cluster.text(dice.one_of(&GUESSED_FORMS), "\n");
        for odd_row in odd_rows {
            // Beside labels, a line of variables plainly belongs to the log above it.
            if cluster.labels != NO_LABELS && odd_row.contains(['=', '(']) {
                continue;
            }
            let mut rows: Vec<_> = text.lines().collect();
            rows.insert(dice.below(rows.len() + 1), odd_row);
            let text = rows.join(dice.one_of(&["\n", "\n", " / ", "/"]));
            let Ok(logs) = Logs::parse(&text) else { continue };
            let notes = logs.reading_notes().concat();
            let is_noted = ["ignored", "as indexes", "no log"].iter().any(|it| notes.contains(it));
            assert!(logs.labels().len() == rows.len() || is_noted, "{text:?}: {notes}");
        }
    }
}

#[test]
fn a_refusal_names_the_word_or_the_limit() {
    let long = "v".repeat(41);
    let mistakes = [
        ("1?".to_owned(), "`1?`"),
        ("oops".to_owned(), "`oops`"),
        ("2:x=a.b".to_owned(), "`2:x=a.b`"),
        (format!("2:x={long}"), "40 characters"),
        (format!("2:{long}=1"), "40 characters"),
        (format!("2:x=\"a {long}\""), "40 characters"),
        ("100".to_owned(), "99"),
    ];
    for mut dice in cases() {
        let mut cluster = Cluster::random(&mut dice);
        let (word, expected) = &mistakes[dice.below(mistakes.len())];
        let slot = dice.below(cluster.logs.len());
        // The word is beyond the part of the line that a refusal quotes.
        cluster.logs[slot] = vec!["1".to_owned(); 50];
        cluster.logs[slot].extend([word.clone(), "2".to_owned()]);
        for text in [cluster.strict_text(&mut dice), cluster.text_to_guess(&mut dice)] {
            let error = refusal(&text);
            assert!(error.contains(expected), "{text:?}: {error}");
        }
    }
    for (text, expected) in [
        (format!("{long}: 1 / B: 1"), "40 characters"),
        (format!("A: 1 down / {long}: 1"), "40 characters"),
        (["[1] down"; 10].join(" / "), "more than 9 logs"),
        (format!("{:?} down", [1; 101]), "#100"),
        ("A: [\n1,\n1,\n2?,\n]".to_owned(), "line 4: cannot read `2?,` at `2?`"),
        ("[1] / [1] / cut s1 s3".to_owned(), "`cut s1 s3`"),
    ] {
        let error = refusal(&text);
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn every_kind_of_space_is_a_space() {
    for mut dice in cases() {
        let cluster = Cluster::random(&mut dice);
        let space = dice.one_of(&["\u{a0}", "\u{2003}", "\u{2009}", "\u{202f}", "\u{3000}"]);
        for text in [cluster.strict_text(&mut dice), cluster.text_to_guess(&mut dice)] {
            assert_eq!(read(&text.replace(' ', space)), read(&text), "{text:?}");
        }
    }
}

#[test]
fn numbers_that_count_up_get_a_note_that_they_may_be_indexes() {
    for (text, has_note) in [
        ("1 2 3 / 1 1 / 1", true),
        ("1 2 3 4\n1 1 2\n1", true),
        ("A: [1] / B: [1,2,3] / C: []", true),
        ("1 2 3 term=4\n- term=4", true),
        ("1 2 / 1", false),
        ("1 1 / 1 2 3", false),
        ("1 2 3 3 / 1 2 3", false),
        ("index 1 2 3\nA: 1 2 3\nB: 1 2", false),
        ("A: (1,1) (2,2) (3,3)", false),
    ] {
        assert_eq!(read(text).notes().concat().contains("may be indexes"), has_note, "{text}");
    }
}
