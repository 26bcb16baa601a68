//! Several syntax errors in one play: each mistake is reported once, and nothing that only follows from it.

use granary::play::{parse_play, syntax_errors};
use granary::session::LESSONS;

fn error_lines(text: &str) -> Vec<u64> {
    let errors = syntax_errors(text);
    assert_eq!(errors.first(), parse_play(text).err().as_ref(), "{text}");
    errors.iter().map(|error| error.place.line).collect()
}

#[test]
fn a_mistake_has_no_follow_on_errors_and_does_not_hide_a_later_one() {
    for mistake in [
        "clustr 7\nseed 4\npreset s7 term=2\ncrash s6",
        "servers 7\nseed 4\ncrash S7",
        "set election 50-60\nset heartbeat 20",
        "set loss 5\nelct s1\nset loss 0",
        "submit x=2 named Move\nexpect Move ok",
        "ad s6\ncrash s6",
        "ad s6\ncut s6->s1\ncut s1->s6",
        "members s1 s7\ncrash s7",
        "submit city=New York as Move\nexpect Move ok",
        "repeat 3: sumbit k=$i as w$i\nexpect w2 ok",
        "mark \"calm\"\nback calm",
        "repeat 2: mrk m$i; tick\nback m2",
        "repeat x: mark m$i\nback m2",
        "repeat 3\ncrash s$i\nend",
        "repeat 3 {\ncrash s$i\n}",
        "repeat 3:\ncrsh s$i\nend",
        "repeat 3:\ncrash s$i\ndone",
        "repeat 3:\ncrash s$i",
        "note \"Größe; a long\nstep by step\ntext.\"",
        "note \"No end\nnote \"Fine.\"",
        "ask \"Who?\"\n | \"s1\"\n | *\"s2\"\nanswer \"s2\"",
        "ask \"Who?\"\na) s1\nb) s2\nanswer \"s2\"",
        "ask \"Who?\" |\n s1 |\n *\"s2\"\nanswer \"s2\"",
        "ask \"Who?\" | \"s1\" | *\"s2\"\nanswer s2",
        "goal ledaer \"Go.\"\nallow elect\nhint \"t\"\nsolve: elect s1",
        "goal leader \"Go.\"\nhint \"t\"\nsolve elect s1\nnote \"Done.\"",
    ] {
        assert_eq!(error_lines(mistake).len(), 1, "{:#?}", (mistake, syntax_errors(mistake)));
        let text = format!("{mistake}\ntick soon\n").replace('\n', "\r\n");
        let lines = error_lines(&text);
        assert!(lines.len() == 2 && lines.contains(&(text.lines().count() as u64)), "{text}");
    }
}

#[test]
fn a_typo_in_any_line_of_a_lesson_is_one_error() {
    for lesson in LESSONS {
        let lines: Vec<_> = lesson.text.lines().collect();
        for (index, line) in lines.iter().enumerate() {
            if !line.starts_with(char::is_alphabetic) {
                continue;
            }
            for typo in [line[1..].to_owned(), line.replacen(' ', " @", 1)] {
                let text = [&lines[..index], &[&typo], &lines[index + 1..]].concat().join("\n");
                let errors = syntax_errors(&text);
                assert!(errors.len() <= 1, "{}: {typo}: {errors:#?}", lesson.name);
            }
        }
    }
}

#[test]
fn at_most_ten_errors_are_reported_and_only_one_about_a_whole_text() {
    assert_eq!(error_lines(&"crash s9\n".repeat(30)), (1..=10).collect::<Vec<_>>());
    assert_eq!(error_lines("elct s1; note \"a;b\"; tick x # c; d"), [1, 1]);
    assert_eq!(error_lines("Hello,\nmy homework\nis attached.\n"), [1]);
    assert_eq!(error_lines("repeat 100000: tick\ntick\ntick\n"), [2]);
}

#[test]
fn a_write_with_set_and_answers_on_later_lines_get_advice() {
    for (text, advice) in [
        ("set x 1", "use `submit KEY=VALUE`"),
        ("tick\nSET City = \"New York\"", "use `submit KEY=VALUE`"),
        ("ask \"Who?\"\n  | \"s1\"\n  | *\"s2\"", "end the line before it with `|`"),
        ("ask \"Who?\" |\n \"s1\"\n *\"s2\"", "end the line before it with `|`"),
        ("ask \"Who?\" | \"s1\" | *\"s2\"\n| \"s3\"", "end the line before it with `|`"),
        ("ask \"Who?\"\na) s1\nb) s2", "end the line before it with `|`"),
        ("set pipe@line off", "found `@`"),
        ("set seed 3", "found `seed`"),
        ("set nodes 3", "found `nodes`"),
        ("set timeout 5", "found `timeout`"),
        ("set latency high", "found `latency`"),
        ("set title \"Oak\"", "found `title`"),
        ("set los 1", "did you mean `loss`?"),
        ("set loss much", "found `much`"),
    ] {
        let error = parse_play(text).expect_err(text).to_string();
        assert!(error.ends_with(advice), "{error}");
    }
}

#[test]
fn an_unknown_verb_hides_neither_a_faulty_question_nor_a_wrong_server() {
    let unstarred = "ask \"Who?\" | \"s1\" | \"s2\"\nanswer \"s2\"\n";
    let text = format!("tick\nlinger 5\n{unstarred}{unstarred}crash s7\n");
    assert_eq!(error_lines(&text), [2, 3, 5, 7]);
}

#[test]
fn the_advice_for_a_question_follows_the_cause() {
    let error = |text| parse_play(text).expect_err(text).to_string();
    let advised = error("ask \"Who?\"\n| \"s1\"");
    assert!(advised.starts_with(&error("ask \"Who?\"\n")), "{advised}");
}

#[test]
fn the_search_for_more_errors_ends_early_in_a_play_that_is_costly_to_parse() {
    let answers = "answer \"x\"\n".repeat(9);
    let play = |count| format!("foo\nrepeat {count}: submit x=$i\n{answers}tick soon\n");
    assert_eq!(error_lines(&play(990)), [1, 12]);
    assert_eq!(error_lines(&play(99_000)), [1]);
}
