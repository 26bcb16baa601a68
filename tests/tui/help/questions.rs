//! Questions in the help: each finds its answer, and no key acts while one is typed.

use crate::support::look::MARK;
use crate::support::window::TestWindow;
use granary::ids::{Index, Term};
use granary::session::shipped_play;
use granary::tui::features::help::search::manual::{self, Block};
use granary::tui::frontends::printed_help::search_help;
use granary::tui::toolkit::input::{Input, Key, KeyCode};

const ANSWERS: &str = include_str!("../../../assets/help-answers.txt");

/// The heading of an answer that is not certain.
const GUESS: &str = "Closest match (a guess)";

/// Questions that `assets/help-answers.txt` does not have in these words, each with a part of the title of its answer.
const QUESTIONS: [(&str, &str); 69] = [
    ("what does the next column mean", "next and match"),
    ("why is this entry struck out", "crossed-out"),
    ("which server can get elected", "Who can be elected"),
    ("is a committed entry ever deleted", "committed entry be lost"),
    ("what if two writes are sent at once", "concurrent writes"),
    ("nodes in separate datacenters", "different data centres"),
    ("can a replaced leader still commit", "has been replaced"),
    ("enter the logs from an exam", "Enter the logs from your homework"),
    ("could these logs occur", "my own logs"),
    ("use the logs on my slide", "my own logs"),
    ("how do I get out of this", "How do I quit"),
    ("how can I reconnect everything", "and heal it"),
    ("uninstalling granary", "uninstall it"),
    ("hand leadership to s3", "hand over leadership"),
    ("does it work in PowerShell", "on Windows"),
    ("Windows?", "on Windows"),
    ("WSL", "on Windows"),
    ("where does it save my sessions", "sessions saved"),
    ("reset my lesson progress", "my progress"),
    ("where is my progress stored", "my progress"),
    ("odd number of nodes", "Why an odd number"),
    ("how is the leader chosen", "How is a leader elected"),
    ("run with 3 nodes", "change the number of servers"),
    ("how do i make logs conflict", "make logs conflict"),
    ("homework for my students", "grade it"),
    ("see whats inside a message", "inside a message"),
    ("follower hears the others but has lost the leader", "only some links fail"),
    ("screen is garbled", "screen is garbled"),
    ("how to install", "install it"),
    ("is there a library", "as a library"),
    ("what if a message is delayed", "messages are lost, late"),
    ("delay this message", "How do I drop, delay"),
    ("what happens after the network heals", "when a partition heals"),
    ("make node 4 time out", "election by hand"),
    ("large term", "term keep growing"),
    ("uncommitted", "uncommitted entries"),
    ("why does the leader step down", "Why does a leader step down"),
    ("what is a term", "What is a term"),
    ("Is it safe? explain", "What does Raft guarantee"),
    ("what is the point of raft consensus", "What is Raft"),
    ("what does ‖ mean", "a link that holds"),
    ("quorum", "majority, or quorum"),
    ("What happens if the master dies?", "when the leader crashes"),
    ("my replica died, what now", "when a follower crashes"),
    ("what if 2 nodes time out at the same time", "split vote"),
    ("why doesn't the longest log win", "more up-to-date"),
    ("Why do I need match_index if I have next_index?", "nextIndex and matchIndex"),
    ("commitIndex vs. lastApplied", "committed and applied"),
    ("can a node with an empty log get elected", "outdated log"),
    ("why not just use timestamps", "synchronized clocks"),
    ("are stale reads possible on a replica", "read from a follower"),
    ("wich state has to be persistant", "What must be on disk"),
    ("heartbeet", "What is a heartbeat"),
    ("what is the check mark", "check mark in a log"),
    ("why are some entries hidden", "hidden"),
    ("why do entries have different colors", "colour of an entry"),
    ("what is the line next to the nodes", "bar beside a server"),
    ("why is the line beside a server shrinking", "bar beside a server"),
    ("what are the little arrows", "arrows that move"),
    ("what is the red exclamation mark", "red ! in a log"),
    ("what is Fig. 2", "What is Figure 2"),
    ("big box at the start of my log", "long cell"),
    ("why does it say slow", "say SLOW"),
    ("what is a snaps", "What is a snapshot"),
    ("I really don't get figure 8, please help", "earlier terms"),
    ("could an evil peer cheat", "a server lies"),
    ("how do i kill a node", "crash or restart"),
    ("how can I slow this down", "change the speed"),
    ("ｗｈａｔ　ｉｓ　ａ　ｔｅｒｍ？", "What is a term"),
];

fn help_with_query(question: &str) -> TestWindow {
    let mut window = TestWindow::of(5);
    window.keys("?");
    for character in question.chars() {
        window.press(Key::char(character));
    }
    window
}

/// The line of the help that has the cursor.
fn selected_line(window: &mut TestWindow) -> String {
    window.shown().lines().find(|line| line.starts_with(MARK)).unwrap_or_default().to_owned()
}

fn blocks() -> impl Iterator<Item = &'static str> {
    let is_answer =
        |block: &&str| !["#", "manual: ", "rule: "].iter().any(|it| block.starts_with(it));
    ANSWERS.split("\n\n").filter(is_answer)
}

fn collapse_whitespace(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_question_in_other_words_has_its_answer_first() {
    let mut misses = Vec::new();
    for (question, title) in QUESTIONS {
        let line = selected_line(&mut help_with_query(question));
        if !line.contains(title) {
            misses.push(format!("{question}: {line}"));
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}

/// Asserts that the first result of each question has this in its title, in the window and on the command line.
#[track_caller]
fn assert_first_results(cases: &[(&str, &str)]) {
    let mut misses = Vec::new();
    for (question, title) in cases {
        let mut window = TestWindow::of(5);
        window.keys("?").send(&Input::Paste((*question).to_owned()));
        let printed = search_help(question, 1000);
        if !selected_line(&mut window).contains(title) || !printed[1].contains(title) {
            misses.push(format!("{question}: {}", printed[1]));
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}

#[test]
fn questions_on_interrupted_changes_disks_and_repairs_have_their_answers_first() {
    let lines = include_str!("first-answers.txt").lines().filter(|line| !line.starts_with('#'));
    let cases: Vec<_> = lines.filter_map(|line| line.split_once(" => ")).collect();
    assert_first_results(&cases);
}

#[test]
fn a_question_how_to_do_something_gets_the_instructions_first() {
    assert_first_results(&[
        ("how do I split the network into two halves", "How do I split the network"),
        ("how do I start the lessons over", "How do I start a lesson"),
        ("how do I crash the leader", "How do I crash"),
        ("how can I bring a crashed server back", "How do I crash or restart"),
        ("how do I heal a partition", "and heal it"),
        ("how do I force an election", "election by hand"),
        ("how can I drop a message", "How do I drop"),
        ("how to delay a message", "How do I drop, delay"),
        ("how do I add a server to the cluster", "How do I add or remove"),
        ("how do I remove a server", "How do I add or remove"),
        ("how can I take a snapshot", "How do I take a snapshot"),
        ("how do I read a value", "How do I write, read"),
        ("how do I write a value to the log", "How do I write"),
        ("how to isolate the leader", "How do I split the network"),
        ("how can I switch off a rule", "How do I switch off"),
        ("how do I cause a split vote", "How do I cause a split vote"),
        ("how do I go back in time", "How do I go back"),
        ("how can I save my run", "How do I save"),
        ("how do I change the election timeout", "How do I change a timeout"),
        ("how to turn on pre-vote", "How do I turn on pre-vote"),
        ("how do I make a follower fall behind", "How do I split the network"),
        ("how can I kill the leader during an election", "or restart a server"),
        ("how to take a snapshot on a follower that is behind", "How do I take a snapshot"),
        ("how can I duplicate a message", "or duplicate"),
    ]);
}

#[test]
fn a_question_how_to_do_something_in_raft_itself_still_gets_the_theory() {
    assert_first_results(&[
        ("how to choose the election timeout", "How long should the timeouts be"),
        ("how to know that an entry is committed", "What does committed mean"),
        ("how to prevent a disruptive server", "What is pre-vote"),
        ("how to keep the log small", "What is a snapshot"),
        ("how to find the leader as a client", "How does a client find"),
        ("how to change several members at once", "Why not change several"),
        ("how to avoid split brain", "Is that split brain"),
        ("how to handle duplicate client requests", "and tries again"),
        ("how to detect that the leader has failed", "When does an election start"),
        ("how to commit entries from previous terms", "earlier terms"),
    ]);
}

#[test]
fn a_link_that_works_one_way_is_told_from_other_sending_and_receiving() {
    let title = "only some links fail";
    assert_first_results(&[
        ("leader can send but not receive", title),
        ("the leader can send messages but cannot receive any", title),
        ("follower can receive but not send", title),
        ("a node can only send", title),
        ("messages only go one way", title),
        ("simplex link", title),
        ("unidirectional connection between two nodes", title),
        ("inbound packets blocked but outbound work", title),
        ("traffic flows from s1 to s2 but not back", title),
        ("followers hear the leader, but the leader does not hear them", title),
        ("how do I make a one-way cut", "How do I split the network"),
        ("what does a follower do when it receives a snapshot", "send its snapshot"),
        ("client sends a write but never receives an answer", "a client gets no answer"),
        ("does the leader only send heartbeats", "What is a heartbeat"),
    ]);
}

#[test]
fn an_answer_that_lists_cases_has_the_rarer_ones_too() {
    for (question, cases) in [
        ("When is the election timer reset?", &["steps down", "snapshot", "pre-vote"][..]),
        ("does a candidate that steps down restart its timer", &["higher term alone"]),
        ("when does a deposed leader start its election timer", &["a leader steps down"]),
        ("When does a follower delete entries?", &["snapshot"]),
        ("When does an election start?", &["handed the leadership"]),
        ("When does a server grant its vote?", &["check-quorum"]),
        ("Why was my request refused?", &["is down", "handing over"]),
        ("Which messages does Raft use?", &["PreVote", "TimeoutNow"]),
    ] {
        let lines = search_help(question, 1000);
        assert!(cases.iter().all(|case| lines[2].contains(case)), "{question}: {lines:#?}");
    }
}

#[test]
fn questions_about_a_lost_election_have_answers() {
    assert_first_results(&[
        ("does a candidate lower its term after losing", "lower its term"),
        ("does the term go back when a candidate loses the election", "lower its term"),
        ("does a defeated candidate return to its old term", "lower its term"),
        ("is currentTerm decremented after a failed election", "lower its term"),
        ("must a leader that steps down vote for the candidate", "steps down vote"),
        ("does a deposed leader have to grant its vote", "steps down vote"),
        ("can a leader step down and still refuse the vote", "steps down vote"),
        ("does a higher term force a server to vote for the candidate", "steps down vote"),
    ]);
}

#[test]
fn a_question_about_the_order_of_work_has_an_answer() {
    assert_first_results(&[
        ("in which order should I implement Raft", "order should I implement"),
        ("what should I implement first", "order should I implement"),
        ("where do I start with my own raft implementation", "order should I implement"),
        ("how do I implement raft step by step", "order should I implement"),
        ("classic mistakes in each step", "An order of work"),
    ]);
}

#[test]
fn the_words_of_other_courses_and_of_the_code_find_their_answers() {
    assert_first_results(&[
        ("fast backup", "go back one entry at a time"),
        ("how does fast backup work", "go back one entry at a time"),
        ("conflictTerm", "go back one entry at a time"),
        ("what is conflictIndex", "go back one entry at a time"),
        ("XLen", "go back one entry at a time"),
        ("memory transport", "real or simulated"),
        ("MemTransport", "real or simulated"),
        ("view change", "How is a leader elected"),
    ]);
}

#[test]
fn the_answer_on_adding_a_note_has_the_command() {
    assert!(search_help("add a note", 1000)[2].contains(":note"));
    help_with_query("add a note").sees(":note");
}

#[test]
fn a_student_finds_the_practice_problems() {
    let title = "How do I practise";
    let questions = [
        "practice problems",
        "exam questions",
        "how do I prepare for the exam",
        "more exercises",
        "quiz me",
    ];
    assert_first_results(&questions.map(|question| (question, title)));
    // The command `:practice` and the other worksheets come first for these words.
    for word in ["practice", "worksheet"] {
        assert!(search_help(word, 1000).concat().contains(title), "{word}");
    }
}

#[test]
fn the_rows_of_a_table_do_not_run_together() {
    let glossary = search_help("glossary", 1000);
    assert!(glossary[0].starts_with("Glossary"), "{glossary:#?}");
    for word in ["alarm", "branch", "tick"] {
        let start = format!("  {word}: ");
        assert!(glossary.iter().any(|line| line.starts_with(&start)), "{glossary:#?}");
    }
    // A guess shows only the row that matches.
    let guess = search_help("incarnation", 1000);
    assert_eq!(guess[0], GUESS);
    assert!(guess[2].contains("life: an incarnation"), "{guess:#?}");
    assert!(!guess[2].contains("moment"), "{guess:#?}");
}

#[test]
fn the_words_of_the_readme_and_of_upgrading_find_their_answers() {
    for (question, title) in [
        ("what if", "edit a log"),
        ("ask what if", "edit a log"),
        ("what changed", "how do I upgrade"),
        ("breaking changes", "how do I upgrade"),
        ("rolling upgrade", "how do I upgrade"),
        ("security", "replace the secret"),
        ("my secret has leaked", "replace the secret"),
    ] {
        let line = selected_line(&mut help_with_query(question));
        assert!(line.contains(title), "{question}: {line}");
    }
}

#[test]
fn every_answer_is_found_by_its_question_and_shown_whole_in_a_small_window() {
    assert!(blocks().count() > 100);
    for block in blocks() {
        let mut lines = block.lines().filter(|line| !line.starts_with("also: "));
        let question = lines.next().expect("a block begins with its question");
        let (plays, text): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with("play: "));
        let mut window = TestWindow::of(5).sized(60, 20);
        window.keys("?").send(&Input::Paste(question.to_owned()));
        let shown = window.shown();
        let expected = format!("{MARK}{question} {}", text.join(" ").replace("terminal: ", ""));
        assert!(collapse_whitespace(&shown).contains(&expected), "{shown}");
        for play in plays {
            assert!(shipped_play(&play["play: ".len()..]).is_some(), "{play}");
        }
    }
}

#[test]
fn a_search_never_ends_with_nothing() {
    help_with_query("knead sourdough")
        .sees("No answer matches these words")
        .click_on("What is Raft")
        .sees("Raft keeps the same data");
    help_with_query("что такое кворум").sees("The help is in English").sees("What is Raft");
    help_with_query("change the colours of my laptop").sees("How do I change the colours?");
}

#[test]
fn the_help_says_when_no_answer_fits() {
    help_with_query("does it work with a screen reader").sees(GUESS);
    help_with_query("can the leader use a gpu").sees("No answer mentions \"gpu\"");
    help_with_query("how does a lagging follower catch up")
        .sees("The leader finds the last entry")
        .misses(GUESS);
}

#[test]
fn the_topic_of_a_question_counts_more_than_its_verb() {
    assert!(selected_line(&mut help_with_query("can matchIndex decrease")).contains("matchIndex"));
    assert!(
        selected_line(&mut help_with_query("what does a heartbeat contain")).contains("heartbeat")
    );
}

#[test]
fn a_fact_that_only_the_manual_has_is_found() {
    for (question, section, fact) in [
        ("are inline commands supported", "Not supported (manual: servers)", "inline"),
        ("what is the maximum size of a value", "Limits", "1 MiB"),
        ("how do I stop a server cleanly", "Stopping a server", "SIGTERM"),
        ("can students cheat on the exercises", "Grade a folder", "own steps"),
    ] {
        let mut window = help_with_query(question);
        assert!(selected_line(&mut window).contains(section), "{}", window.shown());
        window.click_on(section).sees(fact).keys("Esc").app.preferences.in_browser = true;
        window.misses("(manual: ");
    }
}

#[test]
fn american_and_british_spellings_find_the_same() {
    for (american, british) in [
        ("gray", "grey"),
        ("colors", "colours"),
        ("behavior", "behaviour"),
        ("data center", "data centre"),
        ("synchronized", "synchronised"),
    ] {
        let found = search_help(american, 80);
        assert!(!found.is_empty(), "{american}");
        assert_eq!(found, search_help(british, 80));
    }
}

#[test]
fn what_explains_stands_above_what_acts() {
    let shown = help_with_query("snapshot").shown();
    let explanation = shown.find("What is a snapshot?").expect("it is explained");
    assert!(shown[explanation..].contains("snapshot NODES"), "{shown}");
}

#[test]
fn no_key_acts_while_the_search_holds_text() {
    let everything: String = (' '..='~').chain(['？', 'ж']).collect();
    let mut window = help_with_query(&format!("a{everything}"));
    window.press(Key::char('x').with_alt());
    assert_eq!(window.help_search(), format!("a{everything}"));
    assert!(!window.app.ui.prompt.is_open() && window.app.simulation.history().is_at_start());
    window.keys("Ctrl-U").sees("type to search").keys("?").misses("Help");
}

#[test]
fn the_enter_that_ends_a_question_leaves_its_answer_on_the_screen() {
    let mut window = help_with_query("can there be two leaders?");
    window.press(Key::plain(KeyCode::Enter));
    window.sees("never in the same term").sees("Enter opens the play minority-leader");
    window.keys("Enter").misses("Help");
    assert!(window.app.simulation.play().is_some());
}

#[test]
fn a_certain_answer_can_be_clicked_and_has_choices_below_it() {
    let mut window = help_with_query("what happens when the leader crashes");
    let first = selected_line(&mut window);
    window.keys("Down");
    assert_ne!(selected_line(&mut window), first);
    assert_eq!(selected_line(window.click_on("Its heartbeats stop")), first);
    window
        .sees("See also")
        .keys("Down Down Enter")
        .misses("Its heartbeats stop")
        .sees("Esc goes back");
}

#[test]
fn a_web_page_leaves_out_what_only_a_terminal_has() {
    for block in blocks() {
        let for_both = block.lines().filter(|line| !line.starts_with("terminal: "));
        assert!(!for_both.collect::<String>().contains("granary-tui"), "{block}");
    }
    let mut window = help_with_query("how do I change the seed");
    window.sees("--seed").app.preferences.in_browser = true;
    window.sees("All chance comes").misses("--seed");
    let mut window = help_with_query("install");
    window.sees("cargo install").app.preferences.in_browser = true;
    window.misses("How do I install it").misses("cargo install");
}

#[test]
fn the_steps_in_the_answers_work() {
    let mut window = TestWindow::of(5);
    window.line("new seed 7; set heartbeat 5");
    let setup = window.app.view().cluster.setup().clone();
    assert_eq!((setup.seed, setup.node.heartbeat_ticks), (7, 5));

    TestWindow::of(5).keys("1 t 3 t 5 t 2 < 3 s").sees("The vote is split");

    let mut window = TestWindow::of(5);
    window.line("set prevote on; set checkquorum on");
    assert!(window.view().setup().node.prevote && window.view().setup().node.checkquorum);

    let mut window = TestWindow::of(5);
    window.keys("1 t s s s s i c x=1 Enter").line("until leader term>=2 max 99");
    window.keys("F c x=2 Enter H").line("tick 20");
    for node in window.app.view().cluster.nodes() {
        assert!(node.log().term_at(Index(2)) > Some(Term(1)));
    }
}

#[test]
fn nearly_every_question_has_its_answer_among_five_and_none_a_certain_wrong_one() {
    let cases: Vec<_> =
        include_str!("questions.txt").lines().filter_map(|line| line.split_once(" => ")).collect();
    let mut misses = Vec::new();
    for (question, labels) in &cases {
        let is_right = |title: &&String| {
            labels.to_lowercase().split('|').any(|label| title.to_lowercase().contains(label))
        };
        let lines = search_help(question, 1000);
        let below_heading = lines.iter().skip_while(|line| *line != "Answer").skip(1);
        let answers = below_heading.take_while(|line| !line.starts_with(char::is_alphabetic));
        let certain: Vec<_> =
            answers.filter(|line| line.starts_with("  ") && !line.starts_with("   ")).collect();
        let choices: Vec<_> = lines.iter().filter(|line| line.starts_with("  -")).collect();
        assert!(certain.len() + choices.len() <= 5, "{question}: {lines:#?}");
        assert!(certain.is_empty() || certain.iter().any(is_right), "{question}: {certain:?}");
        if certain.is_empty() && !choices.iter().any(is_right) {
            misses.push(question);
        }
    }
    assert!(cases.len() >= 200 && misses.len() <= cases.len() / 40, "{misses:#?}");
}

#[test]
fn an_unsure_help_has_five_choices_that_open_and_close() {
    for (width, height) in [(60, 20), (80, 24), (200, 60)] {
        let mut window = help_with_query("can I get the marks of my class as a spreadsheet")
            .sized(width, height);
        let shown = window.sees(GUESS).shown();
        let others = shown.lines().skip_while(|line| !line.contains("Or is it one of these?"));
        assert_eq!(
            others
                .skip(1)
                .take_while(|line| line.starts_with("   "))
                .filter(|line| !line.trim().is_empty())
                .count(),
            4,
            "{shown}"
        );
        let third = selected_line(window.keys("Down Down Down"));
        window.keys("Enter").misses(GUESS).sees("Esc goes back to the choices");
        assert_eq!(selected_line(window.keys("Esc")), third);
        window.click_on("Grade a folder").sees("granary-tui grade");
        window.keys("s").sees(GUESS).keys("Esc").misses("Help");
    }
}

#[test]
fn an_unsure_help_shows_the_start_of_its_best_answer_above_the_other_choices() {
    for (question, start) in [
        ("how do I enter the logs from my homework", "type or paste them"),
        ("what if two servers disagree", "Each append names the entry"),
    ] {
        for (width, height) in [(60, 20), (80, 24), (120, 30)] {
            help_with_query(question)
                .sized(width, height)
                .sees(GUESS)
                .sees(start)
                .sees("Or is it one of");
        }
        let printed = search_help(question, 80).join("\n");
        let places = [GUESS, "  -1  ", start, "  -2  ", "  -5  "].map(|text| printed.find(text));
        assert!(places[0] == Some(0) && places.is_sorted(), "{printed}");
        let whole = search_help(&format!("{question} -1"), 80).join("\n");
        assert!(whole.contains(start) && !whole.contains(GUESS), "{whole}");
    }
}

#[test]
fn a_guess_leaves_room_for_all_choices_in_a_small_window() {
    for (question, _) in
        include_str!("questions.txt").lines().filter_map(|it| it.split_once(" => "))
    {
        let printed = search_help(question, 1000);
        if printed.first().is_some_and(|heading| heading.contains(GUESS)) {
            let last = printed.iter().rev().find_map(|line| line.strip_prefix("  -"));
            let title: String = last.expect("there is a choice").chars().skip(3).take(40).collect();
            let mut window = TestWindow::of(5);
            window.keys("?").send(&Input::Paste(question.to_owned()));
            window.sees(GUESS).sees(&title);
        }
    }
}

#[test]
fn an_answer_and_a_section_with_the_same_title_take_one_choice() {
    let printed = search_help("shut down the leader", 80).join("\n").to_lowercase();
    assert_eq!(printed.matches("crash or restart a server").count(), 1, "{printed}");
}

#[test]
fn an_answer_is_not_certain_if_its_phrasings_lack_a_word() {
    help_with_query("log is slow").sees(GUESS);
    help_with_query("no timeout").sees(GUESS);
}

#[test]
fn an_unknown_word_stands_for_its_root() {
    help_with_query("redirection").sees("How does a client find the leader?");
}

#[test]
fn every_section_with_phrasings_exists_once_and_is_printed_by_its_heading() {
    let blocks: Vec<_> = manual::PAGES.iter().flat_map(|(_, page)| manual::blocks(page)).collect();
    let headings: Vec<_> =
        ANSWERS.lines().filter_map(|line| line.strip_prefix("manual: ")).collect();
    assert!(headings.len() > 40);
    for heading in headings {
        let is_own = |block: &&Block<'_>| matches!(block, Block::Heading(own) if *own == heading);
        assert_eq!(blocks.iter().filter(is_own).count(), 1, "{heading}");
        let printed = search_help(heading, 1000);
        assert!(printed[0].starts_with(heading), "{printed:#?}");
    }
}

#[test]
fn what_the_answers_predict_happens() {
    for (claim, statements) in [
        (
            "commits as fast as before",
            "sync s1 off; crash s5; submit x=1 as w; tick 2; expect w = ok",
        ),
        ("so it is not replaced", "sync s1 off; submit x=1; tick 200; expect all term=1"),
        (
            "writes wait for its disk",
            "sync s1 off; crash s4 s5; submit x=1 as w; tick 99; expect w = pending; sync s1 on; expect w = ok",
        ),
        (
            "s3 usually asks first",
            "timeout s3 6; tick 99; expect all term=1; crash s1; until leader; expect leader s3",
        ),
        (
            "an election, which it can lose",
            "crash s2; submit x=1; settle; restart s2; elect s2; flush; expect no leader",
        ),
        (
            "until the winner is one that all can hear",
            "cut s1 s2; tick 400; expect s1 role=follower; reset counters; tick 400; expect sent *->* vote = 0",
        ),
        (
            "keeps its followers quiet and commits nothing",
            "cut s2->s1; cut s3->s1; cut s4->s1; submit s1 set x 1 as w; tick 99; expect all term=1; expect w = pending",
        ),
        (
            "A leader that cannot send is replaced",
            "cut s1->s2; cut s1->s3; cut s1->s4; cut s1->s5; tick 99; expect s1 role=follower",
        ),
        (
            "still has an older value",
            "submit x=1; settle; isolate s2; submit x=2; settle; expect s1 kv.x=2; expect s2 kv.x=1; heal; settle; expect same kv",
        ),
        (
            "keeps the term that it began",
            "crash s2; submit x=1; settle; restart s2; elect s2; flush; expect s2 term=2; expect s2 role=candidate",
        ),
        (
            "can depose a leader and still be refused",
            "crash s2; submit x=1; settle; restart s2; elect s2; flush; expect s1 role=follower term=2; expect s2 votes={s2}",
        ),
        (
            "adds 5 ticks to all messages to and from s2",
            "latency s2 5; submit x=1; tick 5; expect s2 len=1; tick; expect s2 len=2",
        ),
        (
            "the others pass its higher term on",
            "cut s1 s2; until s1 role=follower; expect s1 term>=2",
        ),
        (
            "A repeated read is done again",
            "submit x=1; submit get x from c1 1; submit x=2; settle; submit get x from c1 1 as r; settle; expect r = \"2\"",
        ),
        (
            "gives a repeated write its first answer",
            "submit bal+=10 c1:1; drop answer; settle; retry as r; settle; expect r = \"10\"",
        ),
        (
            "commits wait until a majority of the new voters has caught up",
            "members s1 s6 s7; pause s6 s7; submit x=1 as w; tick 9; expect w = pending; resume all; settle; expect w = ok",
        ),
        (
            "If it has the change, that leader finishes it",
            "members s2 s3 s4; deliver s1->s2 append; drop s1->* all; crash s1; elect s2; settle; expect s3 voters={s2 s3 s4}",
        ),
        (
            "falls back to the previous configuration",
            "isolate s1; members s1 s2 s3; elect s2; settle; heal; settle; expect s1 voters={s1 s2 s3 s4 s5} log=[1n 2n]",
        ),
        ("Index 1 holds the no-op", "submit x=1; until all commit>=2; expect all len=2"),
    ] {
        assert!(collapse_whitespace(ANSWERS).contains(claim), "{claim}");
        let ran = crate::support::cli::run(&[
            "run",
            "--do",
            &format!("set pipeline off; elect s1; settle; {statements}"),
        ]);
        assert_eq!(ran.code, 0, "{claim}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn an_example_of_the_manual_is_printed_as_it_is_written() {
    let printed = search_help("add notes and questions to a demonstration", 80).join("\n");
    let example = printed.split("\n\n").find(|part| part.starts_with("    title"));
    let example = example.expect("the section has a play");
    assert!(example.contains("|\n        *") && example.contains("\n    answer "), "{printed}");
}
