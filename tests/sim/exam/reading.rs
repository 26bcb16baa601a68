//! Reading logs in the forms that people type and paste.

use crate::support::choices::{Choices, random};
use granary::exam::Logs;

fn read(text: &str) -> Logs {
    Logs::parse(text).unwrap_or_else(|error| panic!("{text:?}: {error}"))
}

/// Ways to write `1 1 2 / 1 1 / -`.
const FORMS: &[&str] = &[
    "1 1 2 / 1 1 / -",
    "112/11/-",
    "primary\t1\t1\t2\nreplica\t1\t1\nbackup\t-",
    "leader (node1): 1 1 2\nfollower (node2): 1 1\nfollower (node3):",
    "[\n(a) [1 1 2],\n(b) [1 1],\n(c) []\n]",
    "S1,1 -> 1 -> 2\nS2,1 -> 1\nS3,",
    "[\nA: 1 1 2\nB: 1 1\nC:\n]",
    "primary: 1 1 2\nreplica: 1 1\nbackup: -",
    "Server,Term,Term,Term\nA,1,1,2\nB,1,1,\nC,,,",
    "S1 (leader): 1 1 2\nS2: 1 1\nS3 (down): (empty)",
    "- 1 1 2\n- 1 1\n- -",
    "Logs:\n+ [1, 1, 2]\n+ [1, 1]\n+ []",
    "A: 1 1 2.\nB: [1 1].\nC: -.",
    "Leader: 1 1 2, Follower: 1 1, Follower: -",
    "// index: 1 2 3\n// ============\n// A:     1 1 2\n// B:     1 1\n// C:",
    "   1 2 3 4 5 6 7 8\nA: 1 1 2 (term 5)\nB: 1 1   (term 5)\nC: -     (term 2)",
    "    1 2 3 4 5\nS1: 1   1   2\nS2: 1   1\nS3:",
    "S1: 1 -> 1 -> 2\nS2 → 1 → 1\nS3:",
    "n-a: 1 1 2 / n-b: 1 1 / n-c:",
    "a-b: 1 1 2 / a-c: 1 1 / a-d:",
    "node (east): 1 1 2\nnode (west): 1 1\nnode (north): -",
    "1,1,2; 1,1; [];",
    "[1 1 2] | [1 1] | []",
    "[[1,1,2],[1,1],[]]",
    "[1, 1, 2] [1, 1] []",
    "[\n  [1, 1, 2],\n  [1, 1],\n  []\n]\n",
    "\u{feff}1\u{a0}1\u{a0}2\r\n\r\n1\t1\r\n–\r\n",
    "1 1 2 /\n1 1 / -",
    "1 1 2 | 1 1\n∅",
    "S1: 1 1 2\nS2: 1 1\nS3:",
    "S1: 1 1 2 S2: 1 1 S3: (empty)",
    "s1:112, s2:11, s3:",
    "s3\ns1 1 1 2\ns2 1 1",
    "S0 : 1 1 2\nS1 : 1 1\nS2 : none",
    "A = [1, 1, 2]\nB = [1, 1]\nC = []",
    "(a) 1 1 2\n(b) 1 1\n(c)",
    "a) T1 T1 T2\nb) T1 T1\nc) -",
    "Server 1 1 1 2\nServer 2 1 1\nServer 3",
    "server 1:1 1 2\nserver 2:1 1\nserver 3:",
    "1: 1 1 2\n2: 1 1\n3:",
    "leader: 1 1 2\nfollower: 1 1\nfollower:",
    "S1 (leader): 1 1 2\nS2 (follower): 1 1\nS3 (follower):",
    "S1: 1 1 2 (leader)\nS2 (follower) 1 1\nS3:",
    "Alice: 1 1 2\nBob: 1 1\nCarol:",
    "- **S₁**: `1 1 2`\n- **S₂**: `1 1`\n- **S₃**:",
    "S1: [1][1][2]\nS2: [1][1]\nS3: []",
    "# From the slide\nLogs:\n```text\ns1 1n 1 2n\ns2 1n 1\ns3 -\n```",
    "     #1 #2 #3\ns1    1  1  2\ns2    1  1\ns3    -",
    "    1 2 3\nS1: 1 1 2\nS2: 1 1\nS3:",
    "1 2 3 4 log index\nleader for term 8 1 1 2\n(a) 1 1\n(b)\npossible followers",
    "log index 1 2 3\nterm\nleader for term 2 1 1 2\nfollowers 1 1\n-",
    "  1 2 3  <- entry #\nS1 -> 1 1 2  ← leader\nS2 → 1 1\nS3 ->",
    "index: 1 2 3\n1 1 2\n1 1\n-",
    "\t1\t2\t3\ns1\t1\t1\t2\ns2\t1\t1\t\n\t\t\t\ns3\t\t\t",
    "\"Server\",\"1\",\"2\",\"3\"\n1,1,1,2\n2,1,1,\n3,,,",
    "sep=,\ns1,1,1,2\ns2,1,1,n/a\ns3,N/A,,",
    ";1;2;3\nA;1;1;2\nB;1;1;\nC;;;",
    "| Server | 1 | 2 | 3 |\n|:--|---|---|---|\n| S1 | 1 | 1 | 2 |\n| S2 | 1 | 1 |   |\n| S3 | - | - | - |",
    "| | 1 | 2 | 3 |\n|-|-|-|-|\n| server 1 | 1 | 1 | 2 |\n| server 2 | 1 | 1 | |\n| server 3 | | | |",
    "| Server | Log |\n| --- | --- |\n| S1 | 1 1 2 |\n| S2 | 1, 1 |\n| S3 | |",
    "// s1: 1 1 2\n//\n// s2: 1 1\n// s3:",
    "# s1: 1 1 2\n# s2: 1 1\n# s3:",
    "> S1：１，1，2\n> S2：1、1\n> S3：",
    "(b)\nS1: 1 1 2\nS2: 1 1\nS3:",
    "Question 3:\n    1 2 3\nS1: 1 1 2\nS2: 1 1\nS3:",
    "| host | 1 | 2 | 3 |\n|---|---|---|---|\n| Ann | 1 | 1 | 2 |\n| Bob | 1 | 1 | |\n| Cy | | | |",
    "machine,1,2,3\nA,1,1,2\nB,1,1,\nC,,,",
    "node 1 2 3\nA    1 1 2\nB    1 1\nC",
    "| Node | Index 1 | Index 2 | Index 3 |\n|-|-|-|-|\n| S1 | Term 1 | Term 1 | Term 2 |\n| S2 | 1 | 1 | |\n| S3 | | | |",
    "S1: 1 1 2  (offline)\nS2: [1][1] ✓ has 2/3\n     ↑ here\nS3: - // lost its disk",
    "Leader:\n  [T1] [T1] [T2]\nFollower A (slow):\nIndex: 1 2\nTerm: 1 1\nFollower B:",
    "S1: [1:t1] [2:t1] [3:t2]\nS2: [1:t1] [2:t1]\nS3:",
    "S1: [1:1, 2:1, 3:2]\nS2: [1:1, 2:1]\nS3: []",
    "S1: (1,1) (1,2) (2,3)\nS2: (1,1) (1,2)\nS3:",
    "A 1:1 2:1 3:2\nB 1:1 2:1\nC",
    "a: <1,1> <2,1> <3,2>\nb: 1:1 2:1\nc:",
    "a: 1:term1 2:term1 3:term2\nb: 1:term1 2:term1\nc:",
    "Logs after the crash\npos 1 2 3\nS1 1 1 2\nS2 1 1\nS3",
    "(a)\nA: 1 1 2\nB: 1 1\nC:",
    "(a) [1 1 2] (b) [1 1] (c) []",
    "1,1 1,2 2,3 / 1,1 1,2 / -",
    "1/1 2/1 3/2\n1/1 2/1\n-",
    "a: 1.1 1.2 2.3; b: 1.1 1.2; c:",
    r#"{"leader":[1,1,2],"Bob":[1,1],"Cy":[]}"#,
    "{\n \"s1\": [\n  1,\n  1,\n  2\n ],\n \"s2\": [1, 1],\n \"s3\": []\n}",
    r#"[[{"term":1,"done":true},{"term":1},{"term":2}],[{"term":1,"done":false},{"term":1}],[]]"#,
    "s1: [{Op:{Put a 7} Term:1} {Op:<nil> Term:1} {Op:9 Term:2}]\ns2: [Entry { term: 1 }, Entry(term=1)]\ns3: []",
    "leader:\n1 1 2\nfollowers:\n1 1\n-",
    "s1,1.0,1.0,2.0\ns2,1.0,1.0,\ns3,,,",
    "```json\n{\"a\": [1, 1, 2], \"b\": [1, 1], \"c\": []}\n```",
    "S1: log=[1,1,2]\nS2: Log = [1, 1]\nS3: log: []",
    "S1: log=1,1,2 / S2: log [1 1] / S3: log[]=[]",
    "1 2 3 / S1: 1 1 2 / S2: 1 1 / S3: -",
    "S1 │1│1│2│ (crashed)\nS2 │1│1│\nS3 │-│ (down)",
    "│1│1│2│ (crashed)\n│1│1│\n-",
    "S1: │1│1│2│ (crashed) / S2: │1│1│ / S3: -",
    "S1 1 1 2\nS2 1 1\nfollower",
    "A 1 1 2\nB 1 1\nS3",
    "S1 1 1 2\nS2 1 1\nnode 3",
    "s1 1 -> 1 -> 2\ns2 1 -> 1\ns3",
    "S1: Term 1, Term 1, Term 2\nS2: Term 1, Term 1\nS3: -",
    "{Term:1 Index:1} {Term:1 Index:2} {Term:2 Index:3}; {Term:1 Index:1} {Term:1 Index:2}; -",
    "S1 | 1 1 2\nS2 | 1 1\nS3 |",
    "+----+---+---+---+\n| S1 | 1 | 1 | 2 |\n+----+---+---+---+\n| S2 | 1 | 1 |   |\n| S3 |   |   |   |",
];

#[test]
fn every_form_gives_the_same_logs() {
    let wrong = FORMS.iter().map(|text| (text, Logs::parse(text).map(|logs| logs.to_string())));
    let wrong: Vec<_> =
        wrong.filter(|(_, logs)| logs.as_deref() != Ok("1 1 2 / 1 1 / -")).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_title_and_a_caption_are_skipped_with_a_note() {
    let titles = [
        "Figure 7",
        "Problem 2:",
        "3) Raft's logs",
        "Exercise 4 (10 points)",
        "CS 244B, Spring 2020",
    ];
    let captions = [
        "Table 1",
        "Figure 7: the logs after a crash",
        "Which entries are safe?",
        "(from an exam)",
    ];
    // A prefix such as `//` counts only if every line has it.
    for form in FORMS.iter().filter(|form| !form.starts_with(['/', '#', '>'])) {
        for (title, caption) in titles.iter().zip(captions.iter().cycle()) {
            let text = format!("{title}\n{form}\n{caption}");
            let logs = read(&text);
            assert_eq!(logs.to_string(), "1 1 2 / 1 1 / -", "{text}");
            assert!(logs.notes().concat().contains(caption), "{text}");
        }
    }
}

#[test]
fn digits_are_terms_only_if_no_log_has_a_separator() {
    let cases = [
        ("11 / 1", "1 1 / 1"),
        ("11 / 1 1", "[11] / 1 1"),
        ("10 / 11", "[10] / [11]"),
        ("[11] / [1]", "[11] / 1"),
        ("[112] / [11]", "1 1 2 / 1 1"),
        ("1 2 3\n1 2\n1", "1 2 3 / 1 2 / 1"),
        ("log index 1 2 3\nterm 1 1 4", "1 1 4"),
        ("10 11 12 / S1: 3 / S2: 3 3 4", "3 3 3 3 3 3 3 3 3 3 / 3 3 3 3 3 3 3 3 3 3 3 4"),
        ("1 2 / leader: 1 2", "1 2 / 1 2"),
        ("```\nS1 | 1 1\n```", "1 1"),
        ("```\n1 | 1\n```", "1 / 1"),
        ("[(1,a), (1,b)]", "1:cmd=a 1:cmd=b"),
        ("[(2,a)] / [(2, a), (3, put)]", "2:cmd=a / 2:cmd=a 3:cmd=put"),
        ("S1: [(1,a), (2,b)]\nS2: [(1,a)]\nS3: []", "1:cmd=a 2:cmd=b / 1:cmd=a / -"),
        ("1 2 3\ns1 112\ns2 11", "1 1 2 / 1 1"),
    ];
    for (text, expected) in cases {
        assert_eq!(read(text).to_string(), expected, "{text}");
    }
}

#[test]
fn commands_follow_their_terms() {
    for text in ["1:x=3 2:y=1", "1 x←3 2 y ← 1", "s1: 1: x<-3, 2: y<-1", "A (1, x=3) (2, y=1)"]
    {
        assert_eq!(read(text).to_string(), "1:x=3 2:y=1", "{text}");
    }
    assert_eq!(read("S1,2: T1<-y 3: T2<-z").to_string(), "2:T1=y 3:T2=z");
}

#[test]
fn a_named_command_is_kept_without_the_fields_after_it() {
    for text in [
        "A: [Entry(term=2, cmd='set x=1', done=True)]",
        r#"{"A":[{"command":"x=1","done":true,"term":2}]}"#,
        "A: [{Term:2 Command:set x=1 Done:true}]",
        "A: [{term=2 cmd=x=1 done=true}]",
    ] {
        assert_eq!(read(text).to_string(), "2:x=1", "{text}");
    }
}

#[test]
fn notes_tell_what_became_of_labels_and_indexes() {
    let logs = read("    4 5\nS1: 3\nS2: 3 4\nS3:");
    assert_eq!(logs.to_string(), "3 3 3 3 / 3 3 3 3 4 / 3 3 3");
    assert_eq!(
        logs.notes()[1..],
        ["The header starts at 4, so every log was given #1-3 from term 3, the lowest term shown."]
    );
    let logs = read("leader: 1 2 / s1: 1 / s2: -");
    assert_eq!(logs.to_string(), "1 / - / 1 2");
    assert_eq!(logs.notes()[1..], ["Your labels: s3 = leader."]);
    let notes = read("0 1\nS1 1\nS0 1 1").notes();
    assert_eq!(
        notes[1..],
        ["Indexes start at 1 here, so your index 0 is #1.", "Your labels: s1 = S0, s2 = S1."]
    );
}

#[test]
fn a_label_keeps_a_remark_of_one_word() {
    assert_eq!(read("A (leader): 1 / B: 1").labels(), [Some("A (leader)"), Some("B")]);
    assert_eq!(read("A (leader) 1 / B: (follower) 1").labels(), [Some("A"), Some("B")]);
}

#[test]
fn a_row_stands_for_each_server_that_it_names() {
    for label in [
        "S2, S3, S4:",
        "S2-S4:",
        "S2–4:",
        "S2/S3/S4:",
        "S2 S3 S4:",
        "servers 2, 3 and 4:",
        "B..D:",
        "S2-S4 (followers):",
        "S2 & S3-S4 |",
    ] {
        assert_eq!(read(&format!("S1: 2 6\n{label} 2")).to_string(), "2 6 / 2 / 2 / 2", "{label}");
    }
}

#[test]
fn a_choice_between_readings_gets_a_note() {
    let cases = [
        (
            "1:501 2:502 / 1:501",
            "1:cmd=501 2:cmd=502 / 1:cmd=501",
            "Read as 2 logs: 1:cmd=501 2:cmd=502 / 1:cmd=501.",
        ),
        (
            "[{2 40} {2 41} {3 42}]",
            "2:cmd=40 2:cmd=41 3:cmd=42",
            "Read as 1 log: 2:cmd=40 2:cmd=41 3:cmd=42.",
        ),
        ("a: [{0 <nil>} {2 7}]\nb: [{0 <nil>}]", "2:cmd=7 / -", "placeholder"),
        (
            "1:t1 1:t2 / 1:t1",
            "1:cmd=t1 1:cmd=t2 / 1:cmd=t1",
            "Read as 2 logs: 1:cmd=t1 1:cmd=t2 / 1:cmd=t1.",
        ),
        ("1:i4 1:i5", "1:cmd=i4 1:cmd=i5", "Read as 1 log: 1:cmd=i4 1:cmd=i5."),
        ("2:T7 3:T8", "2:cmd=T7 3:cmd=T8", "Read as 1 log: 2:cmd=T7 3:cmd=T8."),
        ("A: (1, i=4) (3, t=2)", "1:i=4 3:t=2", "Read as 1 log: A: 1:i=4 3:t=2."),
        ("1:t4 2:t6", "4 6", "Read as 1 log: 4 6."),
        ("2:t4 3:t4", "4 4 4", "Read as 1 log: 4 4 4."),
        ("(1,1) (1,2)", "1 1", "Read as 1 log: 1 1."),
        ("a-c: 1", "1 / 1 / 1", "Read as 3 logs: a: 1 / b: 1 / c: 1."),
        ("S1: 1 / S2-S12: 1", "1 / 1", "Read as 2 logs: S1: 1 / S2-S12: 1."),
        ("S1: 2 2 5\nS2:   2 5", "2 2 5 / 2 5", "Read as 2 logs: S1: 2 2 5 / S2: 2 5."),
        (
            "a: [1:p] [2:q] [3:r] [4:s]",
            "1:cmd=p 2:cmd=q 3:cmd=r 4:cmd=s",
            "Read as 1 log: a: 1:cmd=p 2:cmd=q 3:cmd=r 4:cmd=s.",
        ),
        ("(1,4) (2,4)", "4 4", "Read as 1 log: 4 4."),
        ("a: (3,1) (4,1) / b: (3,1)", "1 1 1 1 / 1 1 1", "indexes start at 3"),
        ("[[1,4],[2,4]]", "1 4 / 2 4", "Read as 2 logs: 1 4 / 2 4."),
        (
            "a: [1:set x=1] [2:get y] [3:z]",
            "1:x=1 2:cmd=get_y 3:cmd=z",
            "Read as 1 log: a: 1:x=1 2:cmd=get_y 3:cmd=z.",
        ),
        ("S1: 2 5 (offline) / S2: 2", "2 5 / 2", "S1: 2 5 down"),
        ("leader:\n1 2\n1", "1 2 / 1", "Read as 2 logs: leader: 1 2 leader / s2: 1."),
        ("L:\nF1: 1\nF2: 1", "1 / 1 / -", "Read as 3 logs: F1: 1 / F2: 1 / L: -."),
        ("leader: 1 2\nfollowers: 1", "1 2 / 1", "Read as 2 logs: leader: 1 2 leader / s2: 1."),
        (
            "main: 1 2\ncopy1: 1\ncopy2: 1",
            "1 / 1 / 1 2",
            "Read as 3 logs: copy1: 1 / copy2: 1 / main: 1 2.",
        ),
        ("a: 5:x 6:y 7:z", "5:cmd=x 6:cmd=y 7:cmd=z", "Read as 1 log: a: 5:cmd=x 6:cmd=y 7:cmd=z."),
        ("1,4,4\n2,4", "1 4 4 / 2 4", "Read as 2 logs: 1 4 4 / 2 4."),
        ("a: 1.1 1.2 3.3", "1 1 3", "Read as 1 log: a: 1 1 3."),
        ("Q2 (4 points). Which entries are safe?\nA: 1", "1", "ignored: `Q2"),
        ("1 (leader) / 2 (leader)", "1 / 2", "Several servers"),
    ];
    for (text, expected, note) in cases {
        let logs = read(text);
        assert_eq!(logs.to_string(), expected, "{text}");
        assert!(logs.notes().concat().contains(note), "{text}: {:?}", logs.notes());
    }
}

#[test]
fn a_label_or_a_remark_states_the_leader_and_its_term() {
    let cases = [
        ("A: 1 / B (leader, term 4): 1", Some(("B", 4))),
        ("1 / 1 (leader for term 4)", Some(("s2", 4))),
        ("Leader (term 3) log: 1\nFollower log: 1", Some(("Leader", 3))),
        ("S1: 1 <- from the old leader\nS2: 1 <- leader", Some(("S2", 1))),
        ("non-leader: 1 / B (leader): 1", Some(("B", 1))),
        ("old leader: 1 / new leader: 1 2", Some(("new leader", 2))),
        ("S1 (leader, crashed): 1 / S2: 1 (matches the leader)", None),
    ];
    for (text, expected) in cases {
        let answers = super::analyse(text);
        let logs = answers.logs();
        let leader = logs.leader().map(|leader| (logs.name(leader), answers.repair(leader).term.0));
        assert_eq!(leader, expected.map(|(name, term)| (name.to_owned(), term)), "{text}");
    }
}

/// Asserts that each text is refused at the given line, with a message that contains the given cause.
fn assert_errors(cases: &[(&str, usize, &str)]) {
    let mut wrong = Vec::new();
    for &(text, line, cause) in cases {
        let result =
            Logs::parse(text).map(|logs| logs.to_string()).map_err(|error| error.to_string());
        if !result
            .as_ref()
            .is_err_and(|it| it.starts_with(&format!("line {line}: ")) && it.contains(cause))
        {
            wrong.push((text, result));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_error_names_the_line_and_the_cause() {
    let too_long = format!("1\n{}", "1 ".repeat(101));
    assert_errors(&[
        ("", 1, "there are no logs"),
        ("1 1 2\n- 1 2", 2, "cannot have gaps"),
        ("index 1 2 3 4\nS1:   2 2   5\nS2:   2", 2, "cannot have gaps"),
        ("    1 2 3\nS1: 2 2 5\nS2:   2 5", 3, "cannot have gaps"),
        ("S1: 1:2 2:2\nS2: 1:2 3:2", 2, "cannot have gaps"),
        ("Server,Term,Index\nS1,3,5\nS2,3,4", 1, "cannot have columns"),
        ("server,index,term,command\n1,1,1,x=1\n1,2,1,y=2", 1, "cannot have columns"),
        ("1 1 2\n– 1 2", 2, "cannot have gaps"),
        ("|S1|1|1|\n|S2| |1|", 2, "cannot have gaps"),
        ("leader for term 0: 1", 1, "the leader's term"),
        ("S1: 1 1\nS2: 1, applied: 1", 2, "at `applied:`"),
        ("Ann: 1 1\nBob: one one", 2, "at `one`"),
        ("S1: 1 1\nS2: same as S1", 2, "at `same`"),
        ("S1: 1 1\nS2 has 1 1", 2, "at `S2 has`"),
        ("S1 1 1 2 S3 S2 1 1", 1, "at `S3`"),
        ("a: [{<nil> 0} {7 2} {8 2}]", 1, "at `<nil>`"),
        ("A: [1,2] colour=red", 1, "at `colour=red`"),
        ("1 commit=7 2 commit=8", 1, "the entries come before"),
        ("A: [T1] [T1]\n   1    2\nB: [T1]", 2, "this one has none"),
        ("commitIndex=1\nA: 1\nB: 1", 1, "unclear which server"),
        ("S1: 1 1 term 3\nS2: term 3", 2, "an entry or the server's"),
        ("S1 S2\n1 1\n2 2", 1, "not a column"),
        ("S1: 1 1\nS2: 1\ncommitIndex: 1", 3, "unclear which server"),
        ("1 1\n1\u{7}", 2, "`1\\x07`"),
        ("1 1 // 1", 1, "write `-` for an empty log"),
        ("1 1 / 1 /", 1, "write `-` for an empty log"),
        ("1,1\n,,\n1,", 2, "only empty cells"),
        ("s1,1,1\ns2,1,,2", 2, "cannot have gaps"),
        ("x,1,2\ns1,1\ns2,1 - 2", 3, "cannot have gaps"),
        (",1,2\ns1,1,1\ns2,,1", 3, "cannot have gaps"),
        ("1 2\nleader: 1 2\n1", 1, "could be a header of indexes or a log"),
        ("s1: 1 1\n1 2\ns2: 1", 2, "this one has none"),
        ("1 1 2\ns2: 1", 1, "neither a header"),
        ("1 2\ns1 1 1 1", 2, "more entries than the header"),
        ("s1: 1\n\nS1: 2", 3, "the same label"),
        ("s1: 1\ns3: 1", 2, "list every server"),
        ("follower 1 1 1\nfollower 2 1", 1, "its name or a term"),
        ("[1] [1] [2]", 1, "could enclose logs or entries"),
        ("A: [1 1] 2", 1, "brackets must enclose"),
        ("1) 1 1\n2) 1", 1, "at `)`"),
        ("0 1 1 / 0 1", 1, "terms start at 1"),
        ("1 1 2\n112", 2, "above the highest term, 99"),
        ("1 99999999999999999999999", 1, "above the highest term"),
        ("1\n1\n1\n1\n1\n1\n1\n1\n1\n1", 10, "more than 9 logs"),
        ("#18446744073709551615\ns1 1", 2, "beyond #100"),
        (&too_long, 2, "beyond #100"),
        (&"1 ".repeat(60_000), 1, "too long"),
    ]);
}

#[test]
fn an_error_without_a_known_cause_names_the_line_and_shows_the_notation() {
    // The notation directly follows the quoted line or word.
    const NO_REASON: &str = "`; write logs like `A: 1 1 2 leader / B: 1 / C: - down / split AB|C`";
    assert_errors(&[
        ("1 -> 1 -> 2", 1, NO_REASON),
        ("a/b", 1, NO_REASON),
        ("S1: 1 2\nothers: 1", 2, NO_REASON),
        ("S1 (L): 1 2\nS2 (F): 1", 1, NO_REASON),
        ("S1: 1 (term 2) 2 (term 2)", 1, NO_REASON),
        ("Leader: [A:T1, B:T2]", 1, NO_REASON),
        ("s1: [{2 7} {3 9}]", 1, NO_REASON),
        ("S1: 1\nS2 (same as S1)", 2, NO_REASON),
        ("S1: 1\nS2 = S3 = [1]", 2, NO_REASON),
        ("S1: 1\nS2 → S₃ → [1]", 2, NO_REASON),
        ("S1: 1\nS2: 1 x←a.b", 2, NO_REASON),
        ("S1: 1\nS2: 1 x <- a.b", 2, NO_REASON),
        ("S1: 1 Commit Index = 1 2", 1, NO_REASON),
        ("S1: 1 1\nS2: 1 (x3)", 2, NO_REASON),
        ("S1: 1*3 2", 1, NO_REASON),
        ("S1: 1 1 -> 1 2", 1, NO_REASON),
        ("S1: 1\nQuestion 3:\nS2: 1", 2, NO_REASON),
        ("1 1\n1 1.5", 2, NO_REASON),
        ("1:1 2", 1, NO_REASON),
        ("1 \u{1b}[2J", 1, NO_REASON),
        ("s1: (1,1) (2,1,1)", 1, NO_REASON),
        ("1:x=a.b", 1, NO_REASON),
        ("1 1 / 1:x=1 y=2", 1, NO_REASON),
    ]);
}

/// Random logs in a random form, and their terms.
fn written_logs(choices: &mut Choices<'_>) -> (String, Vec<Vec<u64>>) {
    let term_max = choices.one_of(&[3, 9, 99]);
    let mut logs = choices.several(1..=9, |it| it.several(0..=12, |it| it.within(1, term_max)));
    // With a separator in one log, no number is taken for several terms.
    logs[0].extend([1, 1]);
    let label = choices.one_of(&["", "sN: ", "SN ", "server N: ", "L: ", "(L) ", "Node N\t"]);
    let between_terms = choices.one_of(&[" ", ",", ", ", "\t", "   "]);
    let between_logs = choices.one_of(&["\n", "\r\n", "\n\n", " / ", "/", "; ", " | "]);
    let (open, close) = choices.one_of(&[("", ""), ("[", "]"), ("[ ", " ]"), ("(", ")")]);
    let mut rows = Vec::new();
    for ((number, letter), log) in (1..).zip('a'..).zip(&logs) {
        let label = label.replace("N:", "#:").replace("N ", "# ").replace("N\t", "#\t");
        let label = label.replace('#', &format!("{number}")).replace('L', &letter.to_string());
        let terms: Vec<_> =
            log.iter().map(|term| format!("{term}{}", choices.one_of(&["", "", ":x=3"]))).collect();
        let terms = if log.is_empty() && open.is_empty() {
            "-".to_owned()
        } else {
            terms.join(between_terms)
        };
        rows.push(format!("{label}{open}{terms}{close}"));
    }
    (rows.join(between_logs) + choices.one_of(&["", "\n"]), logs)
}

fn terms(logs: &Logs) -> Vec<Vec<u64>> {
    logs.terms().iter().map(|log| log.iter().map(|term| term.0).collect()).collect()
}

/// Whatever is accepted can be printed, on one line or as a table, and reads back the same.
fn check_printing(logs: &Logs) {
    let line = logs.to_string();
    assert_eq!(read(&line).to_string(), line);
    if logs.terms().iter().any(|log| log.len() > 1) {
        let table = logs.table().join("\n");
        assert_eq!(read(&table).to_string(), line, "{table}");
    }
}

#[test]
fn a_table_is_read_back_with_its_names() {
    for text in [
        "Ann: 1 2 / Bob: 1",
        "leader: 2 3 / follower: 2 / follower: -",
        "R: 1 1 / S: 1 2",
        "1: 4 4 / 2: 4",
    ] {
        let table = read(text).table();
        assert_eq!(read(&table.join("\n")).table(), table);
        check_printing(&read(text));
    }
}

#[test]
fn random_logs_are_read_in_any_form_and_damage_never_panics() {
    random!(400, 20_000, |script: &Vec<u8>| {
        let mut choices = Choices::of(script);
        let (text, expected) = written_logs(&mut choices);
        let logs = read(&text);
        assert_eq!(terms(&logs), expected, "{text:?}");
        check_printing(&logs);
        let mut bytes = text.into_bytes();
        choices.mutate(&mut bytes);
        match Logs::parse(&String::from_utf8_lossy(&bytes)) {
            Ok(logs) => check_printing(&logs),
            Err(error) => assert!(!error.to_string().contains(char::is_control)),
        }
    });
}

#[test]
fn logs_on_one_line_are_not_checked_for_gaps() {
    assert_eq!(terms(&read("S1 [1 1] | S2 [27]")), [vec![1, 1], vec![27]]);
}
