//! The window of a web page, without a browser: what a person does goes in, what the page is told comes out.
//!
//! `tests/browser/same.js` does the first test again in WebAssembly, and `tests/browser/student.js` uses the real page.

use granary::simulation::all_shipped;
use granary::tui::browser::{Browser, Opening, Page, open};
use granary::tui::svg::Paper;
use granary::tui::window::Window;
use serde_json::json;
use std::cell::RefCell;
use std::fs;
use std::num::NonZeroU16;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

const SIZE: (u16, u16) = (120, 40);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// All that a page was told, and what it keeps.
struct Told {
    /// Microseconds.
    now: u64,
    /// Every call, in a line with its texts.
    calls: Vec<u8>,
    screen: vt100::Parser,
    said: String,
    needed_keys: String,
    saved: Vec<(String, String)>,
    link: Option<String>,
    run: Vec<u8>,
    course: (String, Duration),
}

impl Default for Told {
    fn default() -> Self {
        let cells = |size| NonZeroU16::new(size).expect("a screen has cells");
        Self {
            now: 0,
            calls: Vec::new(),
            screen: vt100::Parser::new(cells(SIZE.1), cells(SIZE.0), 0),
            said: String::new(),
            needed_keys: String::new(),
            saved: Vec::new(),
            link: None,
            run: Vec::new(),
            course: Default::default(),
        }
    }
}

#[derive(Clone, Default)]
struct TestPage(Rc<RefCell<Told>>);

impl TestPage {
    fn tell(&self, call: &[&str]) -> std::cell::RefMut<'_, Told> {
        let mut told = self.0.borrow_mut();
        told.calls.extend(call.join("\0").bytes().chain([b'\n']));
        told
    }
}

impl Page for TestPage {
    /// It goes on whenever somebody looks.
    fn now(&self) -> u64 {
        let mut told = self.0.borrow_mut();
        told.now += 50;
        told.now
    }

    fn draw(&mut self, paper: Paper, changes: &str) {
        let paper = [paper.ground, paper.ink].concat();
        self.tell(&["draw", &paper, changes]).screen.process(changes.as_bytes());
    }

    fn say(&mut self, words: &str) {
        words.clone_into(&mut self.tell(&["say", words]).said);
    }

    fn listen(&mut self, is_typing: bool, keys: &str) {
        let typing = if is_typing { "1" } else { "0" };
        keys.clone_into(&mut self.tell(&["listen", typing, keys]).needed_keys);
    }

    fn save(&mut self, name: &str, text: &str) {
        self.tell(&["save", name, text]).saved.push((name.to_owned(), text.to_owned()));
    }

    fn copy_link(&mut self, statements: &str) -> bool {
        self.tell(&["copy_link", statements]).link = Some(statements.to_owned());
        true
    }

    fn keep_run(&mut self, from: usize, text: &str) {
        let mut told = self.tell(&["keep_run", &from.to_string(), text]);
        told.run.truncate(from);
        told.run.extend(text.bytes());
    }

    fn course(&self) -> (String, Duration) {
        self.0.borrow().course.clone()
    }

    fn keep_course(&mut self, text: &str) {
        self.tell(&["keep_course", text]).course = (text.to_owned(), Duration::ZERO);
    }
}

/// A tab with the page in it.
struct Tab {
    window: Window<Browser<TestPage>>,
    page: TestPage,
}

impl Tab {
    fn open(address: &str) -> Self {
        Self::load(address, "", TestPage::default())
    }

    fn load(address: &str, run: &str, page: TestPage) -> Self {
        let window = open(&Opening { address, run, size: SIZE }, page.clone());
        let mut tab = Self { window, page };
        tab.press(&[""]);
        tab
    }

    /// The same page loaded again.
    fn load_again(&self, address: &str) -> Self {
        let told = self.page.0.borrow();
        let run = String::from_utf8(told.run.clone()).expect("a run is text");
        let page = TestPage::default();
        page.0.borrow_mut().run.clone_from(&told.run);
        page.0.borrow_mut().course.clone_from(&told.course);
        Self::load(address, &run, page)
    }

    /// Keys as a terminal sends them, each with up to 60 turns after it.
    fn press(&mut self, keys: &[&str]) -> &mut Self {
        for key in keys {
            let mut wait = self.window.take_turn(key.as_bytes());
            for _ in 0..60 {
                let Some(micros) = wait else { break };
                self.page.0.borrow_mut().now += micros;
                wait = self.window.take_turn(b"");
            }
        }
        self
    }

    fn screen(&self) -> String {
        self.page.0.borrow().screen.screen().contents()
    }

    #[track_caller]
    fn sees(&self, words: &str) -> &Self {
        let screen = self.screen();
        assert!(screen.contains(words), "no `{words}` on:\n{screen}");
        self
    }
}

const PGDN: &str = "\x1b[6~";
const ESC: &str = "\x1b";

const KEYS: [&str; 16] =
    ["", PGDN, PGDN, "1", PGDN, PGDN, "s", "e", " ", " ", "w", ESC, "x", "s", "r", "?"];

/// Writes down what it saw, for the comparison with WebAssembly.
#[test]
fn every_play_opens_on_a_page() {
    let mut plays = Vec::new();
    for play in all_shipped() {
        let page = TestPage::default();
        let window = open(&Opening { address: play.name, run: "", size: SIZE }, page.clone());
        Tab { window, page: page.clone() }.press(&KEYS);
        let told = page.0.borrow();
        assert!(told.calls.len() > 1000, "{} shows nothing", play.name);
        let hash = format!("{:08x}", crc32fast::hash(&told.calls));
        plays.push(json!({ "name": play.name, "bytes": told.calls.len(), "crc32": hash }));
    }
    let seen = json!({ "size": SIZE, "keys": KEYS, "plays": plays });
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("browser.json");
    fs::write(file, seen.to_string()).expect("the target folder can be written to");
}

#[test]
fn an_address_that_asks_for_nothing_there_is_says_so() {
    Tab::open("figure-88").sees("there is no play `figure-88`; did you mean `figure-8`?");
    Tab::open("do=elct s1").sees("link:1:1:").sees("did you mean `elect`?");
    Tab::open("do=cluster 12; tick").sees("the window shows 1 to 9 servers, not 12");
}

/// A question that comes by itself, right when somebody goes on, is not skipped by that key.
#[test]
fn whoever_is_a_server_has_time_to_see_each_question() {
    let mut tab = Tab::open("lessons/be-a-server");
    let look = |tab: &Tab| tab.page.0.borrow_mut().now += 1_000_000;
    tab.press(&[PGDN, PGDN]).sees("question 1");
    look(&tab);
    tab.press(&["A"]).sees("Right.");
    tab.press(&[PGDN]).sees("question 2");
    tab.press(&[PGDN]).sees("question 2").sees("PgDn again to skip it");
    look(&tab);
    tab.press(&[PGDN]).sees("s3 refuses to vote for s2");
    tab.press(&[PGDN]).sees("Two servers wanted your vote");
}

#[test]
fn the_way_to_each_text_is_seen() {
    let mut tab = Tab::open("figure-8");
    tab.press(&[PGDN]);
    while tab.window.app.simulation.next_of_play().is_some() {
        tab.page.0.borrow_mut().now += 3_000_000;
        let (steps, texts) =
            (tab.window.app.simulation.steps_to_text(), tab.window.app.simulation.texts());
        let mut wait = tab.window.take_turn(PGDN.as_bytes());
        let is_seen = tab.window.app.simulation.shows_way();
        assert!(steps < 5 || is_seen, "{steps} steps after {texts:?}");
        while let Some(micros) = wait {
            tab.page.0.borrow_mut().now += micros;
            wait = tab.window.take_turn(b"");
        }
    }
}

/// What is played again is seen as it goes on, without a key.
#[test]
fn time_that_passes_again_is_drawn() {
    let mut tab = Tab::open("");
    tab.press(&["s"; 90]).press(&["b"; 90]).sees("tick    0");
    tab.press(&[" "]);
    let now = tab.window.app.simulation.view().now().0;
    assert!((5..90).contains(&now), "it is still in the past: {now}");
    tab.sees(&format!("tick {now:4}"));
}

#[test]
fn a_link_opens_the_same_moment() {
    let mut tab = Tab::open("lessons/first-election");
    tab.press(&["\x1b", "s", "s", "4", "x", "s", "y"]).sees("copied: a link to this moment");
    let statements = tab.page.0.borrow().link.clone().expect("a link was copied");
    let linked = Tab::open(&format!("do={statements}"));
    let facts = |tab: &Tab| {
        let view = tab.window.app.simulation.view();
        (view.now(), view.trace_hash())
    };
    assert_eq!(facts(&linked), facts(&tab));
}

#[test]
fn what_was_done_survives_loading_again_and_again() {
    let mut tab = Tab::open("");
    tab.press(&["s", "s", "4", "x"]);
    let once = tab.load_again("");
    once.sees("tick    2").sees("✗ DOWN");
    assert_eq!(once.window.app.ui.selected.0, 4);
    // Nothing was done since, so the page still has to keep what it kept.
    let mut twice = once.load_again("");
    twice.press(&["s"]).sees("tick    3").sees("✗ DOWN");
}

#[test]
fn a_saved_run_is_a_play_for_the_page() {
    let mut tab = Tab::open("");
    tab.press(&["s", "2", "x", "W", "\r"])
        .sees("saved as 5-servers-tick-1.play; to open it, drop it on this page");
    let (name, text) = tab.page.0.borrow().saved[0].clone();
    assert_eq!(name, "5-servers-tick-1.play");
    Tab::open(&format!("play={text}")).press(&["."]).sees("tick    1");
    tab.press(&["W", "a/b.play\r"]).sees("a browser chooses the folder itself");
}

#[test]
fn the_course_is_kept_with_what_another_tab_has_written() {
    let mut tab = Tab::open("lessons/first-election");
    tab.page.0.borrow_mut().course.0 = "figure-8 3/18\n".to_owned();
    tab.press(&[PGDN]);
    let course = tab.page.0.borrow().course.0.clone();
    assert!(course.contains("figure-8 3/18") && course.contains("first-election"), "{course}");
}

#[test]
fn a_wrong_guess_is_asked_again_after_a_day() {
    let asked = |age| {
        let page = TestPage::default();
        page.0.borrow_mut().course = ("first-election 8/16 guesses=1,1\n".to_owned(), age);
        let mut tab = Tab::load("", "", page);
        tab.press(&["L"]).screen().contains("Once more")
    };
    assert!(!asked(DAY / 2));
    assert!(asked(DAY));
}

/// Every sentence that a person can meet in the help, and what keys of a terminal answer.
#[test]
fn nothing_speaks_of_a_terminal() {
    let mut tab = Tab::open("");
    tab.press(&["?"]);
    let elsewhere =
        ["terminal", "shell", "command line", "quit", "granary-tui", "mouse", "real servers"];
    for word in elsewhere {
        tab.press(&[word]).sees("no matches");
        tab.press(&["\x7f".repeat(word.len()).as_str()]);
    }
    tab.press(&["link"]).sees("copy a link");
    tab.press(&[ESC, "q"]).sees("q does nothing here");
    tab.press(&["M"]).sees("M does nothing here");
    tab.press(&[ESC]).sees("nothing is open");
    tab.press(&[":", "quit\r"]).sees("to leave, close the tab");
    tab.press(&[":", "break foo\r"]).sees("expected a rule of the rulebook, found `foo`");
    assert!(!tab.screen().contains("granary-tui"), "{}", tab.screen());
    let link = Tab::open("do=break foo").screen();
    assert!(link.contains("found `foo`") && !link.contains("granary-tui"), "{link}");
}

#[test]
fn a_lecture_opens_with_keys_to_tap_and_says_how_a_page_is_enlarged() {
    let mut tab = Tab::open("lecture");
    tab.sees("PgDn");
    assert!(!tab.screen().contains("Enlarge"), "{}", tab.screen());
    tab.press(&["V"]).sees("Enlarge the text until this line fills the window.");
}

#[test]
fn only_keys_that_are_needed_are_taken_from_the_browser() {
    let needed = |tab: &Tab| tab.page.0.borrow().needed_keys.clone();
    let mut tab = Tab::open("");
    assert_eq!(needed(&tab), "Ctrl-U Ctrl-D");
    tab.press(&[":"]);
    let typing = needed(&tab);
    assert!(typing.contains("Ctrl-A") && typing.contains("Alt-b"), "{typing}");
    assert!(!typing.contains("Ctrl-C") && !typing.contains("Ctrl-V"), "{typing}");
}

#[test]
fn what_there_is_to_read_is_said() {
    let said = |tab: &Tab| tab.page.0.borrow().said.clone();
    let mut tab = Tab::open("");
    assert!(said(&tab).contains("There is no leader yet."), "{}", said(&tab));
    tab.press(&["4", "x"]);
    assert_eq!(said(&tab), "tick 0: s4 crashes");
    tab.press(&["L"]);
    assert!(said(&tab).contains("1 What a log is for"), "{}", said(&tab));
    tab.press(&["\x1b[B"]);
    assert!(said(&tab).contains("2 First election"), "{}", said(&tab));
}
