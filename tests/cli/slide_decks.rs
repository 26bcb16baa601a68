//! The HTML slides that `--slides` and `W` write. `tests/browser/slides.js` uses them in a browser.

use crate::support::cli::{FAILING_PLAY, Folder, PASSING_PLAY, run};
use crate::support::effort::short_or_long;
use crate::support::lectures::lecture_names;
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{CONFLICT, after, chaos};
use crate::support::window::sessions::write_session;
use granary::play::Instruction;
use granary::session::all_shipped;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};
use std::fs;

#[derive(Debug)]
pub(super) struct Slide {
    /// Its number, such as `12a`. The title's is `0`.
    pub(super) id: String,
    /// The title, or the page number.
    pub(super) heading: String,
    /// Its paragraphs, joined by spaces.
    pub(super) text: String,
    /// The cells of each server's row. The lines of a cell are joined by semicolons.
    pub(super) rows: Vec<Vec<String>>,
    /// The list below the table.
    pub(super) facts: Vec<String>,
    /// The picture's texts, without spaces.
    pub(super) drawn: String,
}

impl Slide {
    pub(super) fn shows(&self, words: &str) -> bool {
        self.drawn.contains(&words.replace(' ', ""))
    }

    pub(super) fn is_extra(&self) -> bool {
        self.id.ends_with(char::is_alphabetic)
    }
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Vec<&'a str> {
    text.split(start).skip(1).filter_map(|part| Some(part.split_once(end)?.0)).collect()
}

fn without_tags(html: &str) -> String {
    between(&format!(">{}<", html.replace("<br>", "; ")), ">", "<").concat()
}

pub(super) fn slides(html: &str) -> Vec<Slide> {
    let slide = |line: &str| {
        let (id, rest) = line.strip_prefix("<section id=\"")?.split_once('"')?;
        let (text, picture) = rest.split_once("/style")?;
        let cells = |row: &str| row.replace("</th>", "</td>");
        let cells = |row| cells(row).split_terminator("</td>").map(without_tags).collect();
        Some(Slide {
            id: id.to_owned(),
            heading: without_tags(&between(text, "<h", "</h")[0][2..]),
            text: without_tags(&between(text, "<p>", "</p>").join(" ")),
            rows: between(text, "<tr>", "</tr>").into_iter().skip(1).map(cells).collect(),
            facts: between(text, "<li>", "</li>").into_iter().map(without_tags).collect(),
            drawn: between(picture, "%3E", "%3C").concat().replace(' ', ""),
        })
    };
    html.lines().filter_map(slide).collect()
}

fn texts(html: &str) -> Vec<String> {
    slides(html).into_iter().map(|slide| slide.text).collect()
}

pub(super) fn html(arguments: &[&str]) -> String {
    let ran = run(&[arguments, &["--slides", "-"]].concat());
    assert_eq!(ran.code, 0, "{arguments:?}: {}", ran.err);
    ran.out
}

pub(super) fn html_of_file(text: &str, options: &[&str]) -> String {
    let folder = Folder::with(&[("mine.play", text.as_bytes())]);
    html(&[&[&*folder.path_string("mine.play")], options].concat())
}

pub(super) fn save(window: &mut TestWindow, name: &str) -> String {
    match window.keys(&format!("W {name}")).press(Key::plain(KeyCode::Enter)) {
        LoopRequest::Save { text, over: false, .. } => text,
        _ => panic!("{name} is not saved:\n{}", window.shown()),
    }
}

/// Checks that each slide has its number, its whole text and its servers, and names no key unless `source` does.
fn assert_is_readable(html: &str, source: &str) {
    let slides = slides(html);
    assert!(slides.len() > 1);
    for slide in &slides {
        let Slide { id, heading, text, rows, drawn, .. } = slide;
        assert!(!text.is_empty() && !rows.is_empty(), "{slide:?}");
        assert!(slide.shows(heading), "{slide:?}");
        assert!(id == "0" || heading.starts_with(&format!("{id} of ")), "{slide:?}");
        for word in text.split([' ', '.', ',']).filter(|it| it.chars().all(char::is_alphanumeric)) {
            assert!(slide.shows(word), "{word} of {text} is not in {drawn}");
        }
        let hints = ["Press", "press", "n: next", "space:", "Keys:", "[z]", "[H]", "only the logs"];
        for hint in hints {
            assert!(
                !slide.shows(hint) || (source.contains(hint) && text.contains(hint)),
                "{drawn}"
            );
        }
        for leftover in [ClockState::InPast.label(), "Y returns", "`"] {
            assert!(!slide.shows(leftover) && !text.contains(leftover), "{slide:?}");
        }
    }
}

#[test]
fn every_built_in_play_has_a_slide_for_each_page() {
    for shipped in all_shipped().step_by(short_or_long(7, 1)) {
        let play = shipped.play().expect("it parses");
        let html = html(&[shipped.name]);
        let unconditional =
            play.statements.iter().filter(|it| !matches!(it.what, Instruction::Only(..)));
        let page_count = unconditional.filter(|it| it.what.words().is_some()).count();
        assert!(slides(&html).len() > page_count.max(1), "{}", shipped.name);
        assert_is_readable(&html, &format!("{play:?}"));
    }
    assert_is_readable(&html(&["practice-418"]), "");
    assert_is_readable(&html(&["stale-read"]), "");
}

#[test]
fn a_play_that_fails_without_its_rule_ends_with_that_failure() {
    let texts = texts(&html(&["rules/random-timeouts"]));
    let [_, _, _, last] = &texts[..] else { panic!("{texts:#?}") };
    assert!(last.starts_with("Without random-timeouts") && last.contains("no leader"), "{last}");
}

#[test]
fn a_lecture_takes_less_than_a_megabyte() {
    for name in lecture_names() {
        let size = html(&[name]).len();
        assert!(size < 1_000_000, "{size}");
    }
}

#[test]
fn answers_and_solutions_come_on_the_next_slide() {
    let play = "cluster 3\nask \"Who?\" | \"Ann\" \"Never.\" | *\"Bob\"\nanswer \"Surely.\"\n\
        goal leader s2 \"Elect it.\"\nhint \"Secret\"\nsolve: elect s2\nsolve: settle\n";
    for ending in ["", "note \"Done.\""] {
        let slides = slides(&html_of_file(&format!("{play}{ending}"), &[]));
        let [title, question, answer, task, solution] = &slides[..] else {
            panic!("{}", slides.len())
        };
        assert_eq!(title.heading, "mine");
        assert_eq!(solution.id, if ending.is_empty() { "3a" } else { "4" });
        assert!(question.shows("Ann") && question.shows("Bob"));
        for words in ["Never", "Surely", "✓"] {
            assert!(!question.shows(words) && answer.shows(words), "{words}");
        }
        assert_eq!(task.text, "Elect it.");
        assert!(solution.text.contains("elect s2; settle") && solution.shows("s2 LEADER"));
    }
}

#[test]
fn a_long_text_is_shown_whole_at_any_size() {
    let words: Vec<_> = (0..180).map(|number| format!("w{number}x")).collect();
    let text = words.join(" ");
    for size in ["1x1", "80x24", "200x12"] {
        let play = format!("about \"{text}\"\ncluster 9\nnote \"{text}\"");
        let html = html_of_file(&play, &["--size", size]);
        let [title, note] = &texts(&html)[..] else { panic!("{html}") };
        assert!(title.starts_with(&text), "{title}");
        assert_eq!(*note, text);
        assert_is_readable(&html, "");
    }
}

#[test]
fn size_and_theme_apply() {
    let with = |options: &[&str]| html_of_file(PASSING_PLAY, options);
    assert_eq!(with(&[]), with(&["--size", "80x24", "--theme", "dark"]));
    assert_ne!(with(&[]), with(&["--size", "120x40"]));
    assert!(with(&["--theme", "light"]).contains("background: #ffffff"));
}

#[test]
fn a_run_has_the_same_slides_live_saved_and_as_a_session() {
    let mut window = after(5, "note \"First\"");
    window.line(CONFLICT).line("note \"Mine\"").line("heal; tick 30; crash s5; tick 2");
    let moment = window.app.simulation.history().here();
    let live = save(&mut window, "demo.html");
    assert_eq!(window.app.simulation.history().here(), moment);
    assert_is_readable(&live, "");
    assert_eq!(slides(&live)[0].heading, "Raft with 5 servers");
    let live = texts(&live);
    assert_eq!(live[1], "First");
    for words in ["Mine", "delete"] {
        assert!(live.iter().any(|text| text.contains(words)), "{words}: {live:#?}");
    }
    let [.., crash, ending] = &live[..] else { panic!("{live:#?}") };
    assert!(crash.contains("s5 crashes") && ending == "This is how the run ended.", "{live:#?}");

    let play = save(&mut window, "demo.play");
    for options in [&[][..], &["--at", "end"]] {
        let saved = html_of_file(&play, options);
        assert_eq!(slides(&saved)[0].heading, "demo");
        assert_eq!(texts(&saved), live);
    }
    assert!(texts(&html_of_file(&play, &["--at", "tick 3"])).len() < live.len());
    let mut session = String::new();
    write_session(&mut window, &mut session);
    assert_eq!(texts(&html_of_file(&session, &[])), live);
}

#[test]
fn random_runs_have_readable_slides() {
    for seed in 0..short_or_long(2, 21) {
        let mut window = chaos(3 + seed % 7, seed);
        window.pass_ticks(200);
        let html = save(&mut window, "chaos.html");
        assert!(slides(&html).len() > 3);
        assert_is_readable(&html, "");
    }
}

#[test]
fn w_saves_the_whole_play_until_the_user_leaves_it() {
    let mut window = TestWindow::shipped("first-election");
    window.keys("n n W").sees(".html").keys("Esc");
    assert_eq!(texts(&save(&mut window, "a.HTML")), texts(&html(&["first-election"])));
    let own = save(window.keys("m Enter").line("crash s2"), "a.html");
    assert!(
        texts(&own).last().is_some_and(|text| text.contains("s2 crashes")),
        "{:?}",
        texts(&own)
    );
    assert_is_readable(&own, "");
}

#[test]
fn nothing_is_written_for_too_many_slides_or_a_failing_play() {
    let notes = |count| format!("cluster 1\n{}", "note \"a\"\n".repeat(count));
    assert_eq!(slides(&html_of_file(&notes(999), &[])).len(), 1000);
    let faults = "crash s1; tick 1; restart s1; tick 1\n".repeat(510);
    let too_many = "1000 slides";
    for (play, code, message) in
        [(&*notes(1000), 2, too_many), (&faults, 2, too_many), (FAILING_PLAY, 1, "leader")]
    {
        let folder = Folder::with(&[]);
        let ran = run(&["--do", play, "--slides", &folder.path_string("a.html")]);
        assert!(ran.code == code && ran.err.contains(message), "{}: {}", ran.code, ran.err);
        assert!(!folder.path("a.html").exists());
    }
    TestWindow::playing(&notes(1000)).keys("W a.html Enter").sees(too_many);
    TestWindow::playing(FAILING_PLAY).keys("W a.html Enter").sees("fails in line 2");
}

#[test]
fn only_unedited_slides_are_replaced() {
    let folder = Folder::with(&[("a.play", PASSING_PLAY.as_bytes()), ("a.html", b"mine")]);
    let refused = run(&["--slides", &folder.path_string("a.play")]);
    assert!(refused.code == 2 && refused.err.contains("a.html"), "{}", refused.err);
    for play in ["figure-1", "figure-14"] {
        assert_eq!(run(&[play, "--slides", &folder.path_string("a.html")]).code, 0);
    }
    let files = fs::read_dir(folder.path("")).expect("it exists").flatten();
    let mut texts: Vec<_> = files.flat_map(|file| fs::read_to_string(file.path())).collect();
    texts.sort();
    assert_eq!(texts, [&html(&["figure-14"]), PASSING_PLAY, "mine"]);
}

#[test]
fn the_last_slide_is_a_final_mark_or_the_outcome_of_a_repair() {
    let last =
        |line: &str| slides(&save(&mut after(5, line), "a.html")).pop().expect("it has slides");
    assert_eq!(last("elect s1; tick 10; mark lunch").text, "This moment is called lunch.");
    let crash = html(&["--do", "crash s1"]);
    let paragraphs = "<p><b>s1 crashes</b></p><p>it loses";
    assert!(crash.rsplit("<section").next().is_some_and(|it| it.contains(paragraphs)), "{crash}");
    let ending = last(&format!("{CONFLICT}; heal; tick 30"));
    assert!(
        ending.text == "This is how the run ended." && ending.shows("no answer"),
        "{}",
        ending.drawn
    );
}
