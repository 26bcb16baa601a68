//! The browser front end, tested without a browser: keys go in, and calls to the page come out.
//!
//! `tests/browser/same.js` repeats the first test in WebAssembly, and `tests/browser/student.js` uses the built page.

use crate::support::effort::short_or_long;
use crate::support::lectures::lecture_names;
use crate::support::look::shows_tick;
use crate::support::loops::LoopGuard;
use granary::cluster::Setup;
use granary::session::all_shipped;
use granary::tui::frontends::browser::trace::DroppedTrace;
use granary::tui::frontends::browser::{Browser, PageOptions, WebPage, open};
use granary::tui::frontends::window::Window;
use granary::tui::toolkit::svg::DefaultColors;
use serde_json::json;
use std::cell::RefCell;
use std::fs;
use std::num::NonZeroU16;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

const SIZE: (u16, u16) = (120, 40);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// The calls that a page has received, and its resulting state.
struct PageLog {
    /// Microseconds.
    now: u64,
    /// Every call with its arguments, one per line.
    calls: Vec<u8>,
    screen: vt100::Parser,
    said: String,
    needed_keys: String,
    saved: Vec<(String, String)>,
    link: Option<String>,
    run: Vec<u8>,
    course: (String, Duration),
    reduces_motion: bool,
}

impl Default for PageLog {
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
            reduces_motion: false,
        }
    }
}

#[derive(Clone, Default)]
struct TestPage(Rc<RefCell<PageLog>>);

impl TestPage {
    fn record_call(&self, call: &[&str]) -> std::cell::RefMut<'_, PageLog> {
        let mut told = self.0.borrow_mut();
        told.calls.extend(call.join("\0").bytes().chain([b'\n']));
        told
    }
}

impl WebPage for TestPage {
    /// Each reading advances the clock.
    fn now(&self) -> u64 {
        let mut told = self.0.borrow_mut();
        told.now += 50;
        told.now
    }

    fn draw(&mut self, paper: DefaultColors, changes: &str) {
        let paper = [paper.ground, paper.ink].concat();
        self.record_call(&["draw", &paper, changes]).screen.process(changes.as_bytes());
    }

    fn say(&mut self, words: &str) {
        words.clone_into(&mut self.record_call(&["say", words]).said);
    }

    fn listen(&mut self, is_typing: bool, keys: &str) {
        let typing = if is_typing { "1" } else { "0" };
        keys.clone_into(&mut self.record_call(&["listen", typing, keys]).needed_keys);
    }

    fn save(&mut self, name: &str, text: &str) {
        self.record_call(&["save", name, text]).saved.push((name.to_owned(), text.to_owned()));
    }

    fn copy_link(&mut self, statements: &str) -> bool {
        self.record_call(&["copy_link", statements]).link = Some(statements.to_owned());
        true
    }

    fn keep_run(&mut self, from: usize, text: &str) {
        let mut told = self.record_call(&["keep_run", &from.to_string(), text]);
        told.run.truncate(from);
        told.run.extend(text.bytes());
    }

    fn course(&self) -> (String, Duration) {
        self.0.borrow().course.clone()
    }

    fn keep_course(&mut self, text: &str) {
        self.record_call(&["keep_course", text]).course = (text.to_owned(), Duration::ZERO);
    }

    fn prefers_reduced_motion(&self) -> bool {
        self.0.borrow().reduces_motion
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
        let window = open(&PageOptions { address, run, size: SIZE }, page.clone());
        let mut tab = Self { window, page };
        tab.press(&[""]);
        tab
    }

    /// Reloads the page, keeping its storage.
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

    #[track_caller]
    fn sees_tick(&self, tick: u64) -> &Self {
        let screen = self.screen();
        assert!(shows_tick(&screen, tick), "not at tick {tick}:\n{screen}");
        self
    }
}

const PGDN: &str = "\x1b[6~";
const ESC: &str = "\x1b";

const KEYS: [&str; 16] =
    ["", PGDN, PGDN, "1", PGDN, PGDN, "s", "e", " ", " ", "w", ESC, "x", "s", "r", "?"];

/// Also writes `browser.json`, for the comparison with WebAssembly.
#[test]
fn every_play_opens_on_a_page() {
    let mut plays = Vec::new();
    // The page runs on a 32-bit target, where a number must give the same problem.
    let problems = ["practice-1", "practice-418", "practice-4294967296", "practice-999999999999"];
    for name in all_shipped().map(|play| play.name).chain(problems).step_by(short_or_long(5, 1)) {
        let page = TestPage::default();
        let window = open(&PageOptions { address: name, run: "", size: SIZE }, page.clone());
        Tab { window, page: page.clone() }.press(&KEYS);
        let told = page.0.borrow();
        assert!(told.calls.len() > 1000, "{name} shows nothing");
        let hash = format!("{:08x}", crc32fast::hash(&told.calls));
        plays.push(json!({ "name": name, "bytes": told.calls.len(), "crc32": hash }));
    }
    let seen = json!({ "size": SIZE, "keys": KEYS, "plays": plays });
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("browser.json");
    fs::write(file, seen.to_string()).expect("the target folder can be written to");
}

#[test]
fn a_page_that_prefers_reduced_motion_is_drawn_only_at_ticks() {
    // Only messages move between ticks, and these take long enough that some are always in flight.
    let mut tab = Tab::open("do=set delay 3; until leader; tick 20");
    let ticks_in_sixty_turns = |tab: &mut Tab, key| {
        let before = tab.window.app.simulation.view().now().0;
        tab.press(&[key]).window.app.simulation.view().now().0 - before
    };
    assert!(ticks_in_sixty_turns(&mut tab, " ") < 10);
    tab.page.0.borrow_mut().reduces_motion = true;
    assert!(ticks_in_sixty_turns(&mut tab, "") > 50);
    assert!(ticks_in_sixty_turns(&mut tab, "Z") < 10, "the key still has the last word");
}

#[test]
fn an_address_can_name_a_practice_problem_or_a_lesson_by_its_number() {
    for address in ["practice 58", "practice-58"] {
        Tab::open(address).sees("Practice 58 (Granary ");
    }
    Tab::open("practice").sees("Six exam questions");
    Tab::open("lesson 6").sees("6 Crashes");
    Tab::open("").press(&[":", "open practice-3", "\r"]).sees("Practice 3 (Granary ");
}

#[test]
fn an_invalid_address_shows_an_error() {
    Tab::open("figure-88").sees("there is no play `figure-88`; did you mean `figure-8`?");
    Tab::open("do=elct s1").sees("link:1:1:").sees("did you mean `elect`?");
    Tab::open("do=elect 1").sees("did you mean `s1`?");
    Tab::open("do=cluster 12; tick").sees("the window shows 1 to 9 servers, not 12");
}

/// The key that leads to a question must not also skip it.
#[test]
fn a_role_play_question_is_not_skipped_by_a_quick_key() {
    let mut tab = Tab::open("lessons/be-a-server");
    let look = |tab: &Tab| tab.page.0.borrow_mut().now += 1_000_000;
    tab.press(&[PGDN, PGDN]).sees("question 1");
    look(&tab);
    tab.press(&["A"]).sees("Right.");
    tab.press(&[PGDN]).sees("question 2");
    tab.press(&[PGDN]).sees("question 2").sees("n again to skip it");
    look(&tab);
    tab.press(&[PGDN]).sees("s3 refuses to vote for s2");
    tab.press(&[PGDN]).sees("Two servers wanted your vote");
}

#[test]
fn the_steps_to_each_text_are_animated() {
    let mut tab = Tab::open("figure-8");
    tab.press(&[PGDN]);
    let mut guard = LoopGuard::new("the end of the play");
    while tab.window.app.simulation.narrator().next_statement().is_some() {
        guard.count();
        tab.page.0.borrow_mut().now += 3_000_000;
        let texts = tab.window.app.simulation.pages().counts();
        let before = tab.window.app.simulation.history().here();
        let mut wait = tab.window.take_turn(PGDN.as_bytes());
        let is_seen = tab.window.app.simulation.narrator().is_playing_to_text();
        let mut guard = LoopGuard::new("the page to go idle");
        while let Some(micros) = wait {
            guard.count();
            tab.page.0.borrow_mut().now += micros;
            wait = tab.window.take_turn(b"");
        }
        let steps = tab.window.app.simulation.history().here().steps.saturating_sub(before.steps);
        assert!(steps < 5 || is_seen, "{steps} steps after {texts:?}");
    }
}

#[test]
fn the_animation_to_a_text_shows_the_ticks_on_the_way_and_is_brief() {
    let mut tab = Tab::open("first-election");
    tab.press(&[PGDN, PGDN]).sees("Timeouts are random");
    let began_at = tab.page.0.borrow().now;
    let mut frames = Vec::new();
    let mut wait = tab.window.take_turn(PGDN.as_bytes());
    let mut guard = LoopGuard::new("the page to go idle");
    while let Some(micros) = wait {
        guard.count();
        frames.push(tab.page.0.borrow().screen.screen().contents());
        tab.page.0.borrow_mut().now += micros;
        assert!(tab.page.0.borrow().now - began_at < 4_000_000);
        wait = tab.window.take_turn(b"");
    }
    assert!(frames.iter().any(|frame| shows_tick(frame, 2)));
    tab.sees_tick(5);
}

/// No key is needed for the frames to update.
#[test]
fn a_clock_running_in_the_past_is_drawn() {
    let mut tab = Tab::open("");
    tab.press(&["s"; 90]).press(&["b"; 90]).sees_tick(0);
    tab.press(&[" "]);
    let now = tab.window.app.simulation.view().now().0;
    assert!((5..90).contains(&now), "it is still in the past: {now}");
    tab.sees_tick(now);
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
fn a_run_survives_repeated_reloads() {
    let mut tab = Tab::open("");
    tab.press(&["s", "s", "4", "x"]);
    let once = tab.load_again("");
    once.sees_tick(2).sees("s4 down");
    assert_eq!(once.window.app.ui.selection.server().0, 4);
    // Nothing has happened since the reload, so the stored run must still be there.
    let mut twice = once.load_again("");
    twice.press(&["s"]).sees_tick(3).sees("s4 down");
}

#[test]
fn a_saved_run_can_be_opened_on_the_page() {
    let mut tab = Tab::open("");
    tab.press(&["s", "2", "x", "W", "\r"])
        .sees("saved as 5-servers-tick-1.play; to open it, drop it on this page");
    let (name, text) = tab.page.0.borrow().saved[0].clone();
    assert_eq!(name, "5-servers-tick-1.play");
    Tab::open(&format!("play={text}")).press(&["."]).sees_tick(1);
    tab.press(&["W", "a/b.play\r"]).sees("the browser chooses the folder");
}

#[test]
fn course_progress_is_merged_with_that_of_other_tabs() {
    let mut tab = Tab::open("lessons/first-election");
    tab.page.0.borrow_mut().course.0 = "figure-8 3/19\n".to_owned();
    tab.press(&[PGDN]);
    let course = tab.page.0.borrow().course.0.clone();
    assert!(course.contains("figure-8 3/19") && course.contains("first-election"), "{course}");
}

#[test]
fn practice_results_are_merged_with_those_of_other_tabs_and_survive_a_reload() {
    let mut tab = Tab::open("practice-41");
    tab.page.0.borrow_mut().course.0 = "practice 7 0000abcd 9/9 right=1 right=2\n".to_owned();
    let question =
        (0..9).find_map(|_| match tab.press(&[PGDN, "", ""]).window.app.simulation.page() {
            Some(granary::session::Page::Question(index)) => {
                tab.window.app.simulation.quiz().question(index).cloned()
            }
            _ => None,
        });
    let wrong = if question.expect("a question comes soon").right == 0 { "b" } else { "a" };
    tab.press(&[wrong]).press(&[""; 20]).sees("You guessed");
    let mut reloaded = tab.load_again("practice-41");
    reloaded.sees("You guessed");
    reloaded.press(&["L"]).sees("2 of 3 right");
    tab.press(&["L"]).sees("2 of 3 right");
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

/// Covers the help, and the responses to keys that only work in a terminal.
#[test]
fn no_text_on_the_page_mentions_a_terminal() {
    let mut tab = Tab::open("");
    tab.press(&["?"]);
    let elsewhere =
        ["terminal", "shell", "command line", "quit", "granary-tui", "mouse", "real servers"];
    for word in elsewhere {
        let screen = tab.press(&[word]).screen();
        let (_, below_search) = screen.split_once(word).expect("the search is shown");
        assert!(!elsewhere.iter().any(|word| below_search.contains(word)), "{screen}");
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
fn the_presenter_view_shows_an_election_and_a_repair_on_a_page() {
    let mut tab = Tab::open("");
    tab.press(&["V", "4", "t", "e"]).sees("has 1 vote, needs 3").sees("voted for s4");
    let conflict = "elect s1; settle; isolate s1; submit s1 Tea=Green; elect s2; settle; heal";
    let mut tab = Tab::open(&format!("do={conflict}"));
    tab.press(&["V", "1", "J", "J"]).sees("nextIndex for s1").sees("Tea=Green");
}

#[test]
fn a_lecture_opens_with_keys_to_tap_and_says_how_to_enlarge_the_page() {
    for name in lecture_names() {
        let mut tab = Tab::open(name);
        tab.sees(" n  next");
        assert!(!tab.screen().contains("Enlarge"), "{}", tab.screen());
        tab.press(&["V"]).sees("Enlarge the text until this line fills the window.");
    }
}

#[test]
fn the_page_captures_only_the_browser_shortcuts_that_it_needs() {
    let needed = |tab: &Tab| tab.page.0.borrow().needed_keys.clone();
    let mut tab = Tab::open("");
    assert_eq!(needed(&tab), "Ctrl-U Ctrl-D");
    tab.press(&[":"]);
    let typing = needed(&tab);
    assert!(typing.contains("Ctrl-A") && typing.contains("Alt-b"), "{typing}");
    assert!(!typing.contains("Ctrl-C") && !typing.contains("Ctrl-V"), "{typing}");
}

#[test]
fn new_content_is_announced_for_screen_readers() {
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

#[test]
fn the_address_chaos_starts_random_faults() {
    let mut tab = Tab::open("chaos");
    let has_cut_links = (0..400).any(|_| {
        tab.page.0.borrow_mut().now += 250_000;
        tab.window.take_turn(b"");
        tab.window.app.simulation.view().network().has_cuts()
    });
    assert!(has_cut_links);
}

#[test]
fn the_address_decides_the_settings() {
    for (address, setup) in [
        ("", Setup::paper()),
        ("chaos", Setup::paper()),
        ("textbook", Setup::textbook()),
        ("do=tick", Setup::default()),
    ] {
        assert_eq!(*Tab::open(address).window.app.simulation.setup(), setup, "{address}");
    }
}

#[test]
fn an_address_needs_no_spaces_to_name_a_lesson_or_a_challenge() {
    let name = |address: &str| {
        let tab = Tab::open(address);
        tab.window.app.simulation.play().map(|(open, _)| open.name.clone())
    };
    for (usual, addresses) in [
        ("lesson 1", &["lesson-1", "Lesson_1", "lesson1", "lessons/1", "lesson-one"][..]),
        ("challenge 1", &["challenge-1", "challenges/1"]),
        ("lessons/figure-8", &["lesson-figure-8", "lesson-11"]),
        ("practice 41", &["practice-41", "practice41"]),
    ] {
        for address in addresses {
            assert!(name(address).is_some() && name(address) == name(usual), "{address}");
        }
    }
    Tab::open("lesson-99").sees("there is no lesson `99`");
}

impl Tab {
    fn turn_page(&mut self) -> &mut Self {
        self.page.0.borrow_mut().now += 3_000_000;
        self.press(&[PGDN]).press(&[""; 10])
    }

    fn copy_link(&mut self) -> String {
        format!(
            "do={}",
            self.press(&["y"]).page.0.borrow().link.as_ref().expect("a link was copied")
        )
    }
}

#[test]
fn a_link_from_any_page_of_a_play_opens_that_page() {
    for address in ["lesson-2", "challenge-1", "practice-41", "figure-7"] {
        let mut tab = Tab::open(address);
        for _ in 0..short_or_long(5, 16) {
            let linked = Tab::open(&tab.copy_link());
            let facts = |tab: &Tab| {
                let simulation = &tab.window.app.simulation;
                (simulation.page(), simulation.pages().counts(), simulation.view().trace_hash())
            };
            assert!(
                facts(&tab).0.is_none() || facts(&linked) == facts(&tab),
                "{}\n{}",
                tab.screen(),
                linked.screen()
            );
            assert!(!tab.sees("copied: a link to this moment").screen().contains(", without the"));
            tab.turn_page();
        }
    }
    Tab::open("play=note \"Mine\"")
        .turn_page()
        .press(&["y"])
        .sees("a link to this moment, without the page");
}

#[test]
fn the_questions_that_a_link_leads_past_can_still_be_answered() {
    let course = |tab: &Tab| tab.page.0.borrow().course.0.clone();
    let address = "do=open practice 41 at page 16";
    let mut tab = Tab::open(address);
    tab.press(&["Z"]).sees("16 of 16");
    let mut reloaded = tab.load_again(address);
    reloaded.sees("16 of 16");
    for tab in [&tab, &reloaded] {
        assert!(course(tab).contains(" 1/16 - - - - - -"), "{}", course(tab));
    }
    reloaded.press(&["R", "", "a"]);
    assert!(
        course(&reloaded).contains("=1") && !course(&reloaded).contains("skipped"),
        "{}",
        course(&reloaded)
    );
    // An answer that is on the screen is spoilt.
    tab.press(&["N"]);
    assert!(course(&tab).contains("- - - - - skipped"), "{}\n{}", course(&tab), tab.screen());
}

#[test]
fn chaos_survives_a_reload_only_if_it_was_still_on() {
    let has_chaos = |tab: &Tab| tab.window.app.ui.clock.is_running();
    let mut tab = Tab::open("chaos");
    assert!(has_chaos(tab.load_again("chaos").load_again("chaos").sees("chaos")));
    tab.press(&[" ", ":", "chaos\r"]).sees("chaos is off");
    assert!(!has_chaos(&tab.load_again("chaos")));
    for tab in [&mut tab, &mut Tab::open("chaos")] {
        let reloaded = tab.press(&[":", "lesson 2\r"]).load_again("chaos");
        assert!(!has_chaos(reloaded.sees("2 First election")));
    }
}

#[test]
fn a_run_that_was_set_aside_survives_a_reload() {
    let mut tab = Tab::open("");
    tab.press(&["s", "s", "4", "x", "s", ":", "lesson 2\r"]).turn_page();
    let mut reloaded = tab.load_again("").load_again("");
    reloaded.sees("1 of ");
    for tab in [&mut tab, &mut reloaded] {
        tab.press(&["L", "u"]).sees("s4 down");
        tab.press(&["s"]);
        tab.load_again("").sees_tick(4).sees("s4 down");
    }
}

#[test]
fn a_message_leaves_the_keys_in_the_bottom_line() {
    let mut tab = Tab::open("");
    tab.press(&["r"]).sees("s1 is up");
    let screen = tab.screen();
    let column =
        screen.lines().last().and_then(|line| line.find("s tick")).expect("the keys are shown");
    tab.press(&[&format!("\x1b[<0;{};{}M", column + 1, SIZE.1)]).sees_tick(1);
}

#[test]
fn a_link_into_a_lesson_counts_only_if_the_pages_before_it_were_read() {
    for (saved, page, wanted) in [
        ("", 11, ""),
        ("", 17, ""),
        ("", 1, "first-election 2/19\n"),
        ("first-election 3/19\n", 11, "first-election 3/19\n"),
        ("first-election 10/19\n", 11, "first-election 12/19\n"),
        ("first-election 10/19\n", 1, "first-election 10/19\n"),
    ] {
        let stored = TestPage::default();
        saved.clone_into(&mut stored.0.borrow_mut().course.0);
        let address = format!("do=open lessons/first-election at page {page}");
        let mut tab = Tab::load(&address, "", stored);
        tab.turn_page().sees(&format!("{} of 19", page + 1));
        let reloaded = tab.load_again(&address);
        assert_eq!(reloaded.page.0.borrow().course.0, wanted, "{saved} {page}");
    }
}

#[test]
fn an_answer_after_a_link_is_kept_although_the_pages_before_it_are_unread() {
    let mut tab = Tab::open("do=open lessons/first-election at page 3");
    tab.press(&["b"]);
    assert_eq!(tab.page.0.borrow().course.0, "first-election 0/19 guesses=2\n");
    let screen = tab.press(&["L", "\r"]).sees("19 pages").screen();
    assert!(!screen.contains("resumed"), "{screen}");
}

#[test]
fn a_teachers_note_that_mentions_an_option_is_shown_whole() {
    let play = "cluster 3; note \"Export it, with --slides, before class.\"; tick";
    Tab::open(&format!("play={play}")).press(&["n"]).sees("before class.");
}

#[test]
fn a_message_names_the_way_of_the_page_instead_of_a_command_line() {
    let mut messages = Vec::new();
    let hand_in = include_str!("../cli/hand-ins/first-election.play");
    messages.push(Tab::open(&format!("play={hand_in}")).sees("a hand-in has no task").screen());
    messages.push(Tab::open("").press(&[":", "wq\r"]).sees("`save NAME`").screen());
    let paste = format!("\x1b[200~{}\x1b[201~", "1 ".repeat(100_000));
    messages.push(Tab::open("").press(&["I", &paste]).sees("too long to paste").screen());
    for (name, last_page) in [("practice 41", 16), ("figure-15", 4)] {
        for page in 1..=last_page {
            messages.push(Tab::open(&format!("do=open {name} at page {page}")).screen());
        }
    }
    let lone_reply = r#"{"raft":"start","node":1}
{"raft":"start","node":2}
{"raft":"send","src":2,"dest":1,"body":{"type":"RequestVote","Term":1,"LastLogIndex":0,"LastLogTerm":0,"msg_id":1}}
{"raft":"recv","src":1,"dest":2,"body":{"in_reply_to":1}}"#;
    for text in ["no trace", lone_reply] {
        let mut trace = DroppedTrace::default();
        trace.add_file("a.log", format!("{text}\n").into_bytes());
        messages.push(trace.summary("").text);
        let page = TestPage::default();
        match trace.open("", SIZE, page.clone()) {
            Ok(mut window) => drop(window.take_turn(b"\r")),
            Err(refusal) => messages.push(refusal),
        }
        messages.push(page.0.borrow().screen.screen().contents());
    }
    for message in &messages {
        let mut options = ["granary-tui", "--last", "--merge"].iter();
        assert!(!options.any(|option| message.contains(option)), "{message}");
    }
    for words in ["with I", "Ctrl-O", "as one run"] {
        assert!(messages.iter().any(|message| message.contains(words)), "{words}: {messages:#?}");
    }
}
