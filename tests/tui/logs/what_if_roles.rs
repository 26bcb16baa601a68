//! An edit keeps the candidates and leaders of the moment, starts exactly what the editor showed, and is easy to leave.

use super::what_if::{node, random_moment_with, restored, state};
use crate::support::effort::short_or_long;
use crate::support::look::without_margin;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::support::window::sessions::write_session;
use granary::cluster::NodeView;
use granary::exam::{Analysis, Logs, Verdict};
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;

/// s2 is a stale leader with three entries of its own, and s3 leads the other side of a split.
const CONFLICT: &str = "elect s2; settle; submit tea=green; settle; split 12|345; \
    submit s2 cake=lemon pie=apple jam=plum; tick 2; elect s3; tick 5; submit s3 soup=leek fish=cod; tick 4";

fn roles(window: &TestWindow) -> Vec<Option<Role>> {
    window.view().nodes().map(NodeView::role).collect()
}

#[test]
fn a_candidate_asks_again_and_wins_with_a_typed_vote() {
    for setting in ["pipeline off", "pipeline on", "prevote on"] {
        let mut window = TestWindow::playing(&format!("cluster 5; set {setting}"));
        window.line("elect s1 s3");
        if setting == "prevote on" {
            window.line("deliver *->* prevote all; deliver *->* prevote-reply all");
        }
        window.line("deliver s3->s2 vote").keys("4 I vote=s3").sees("s3 can still win term 1");
        window.keys("Enter").sees("s3 is about to ask for votes");
        window.line("why s3 is not leader").sees("s3 has to ask").misses("repeats").keys("Esc");
        assert_eq!([1, 3].map(|it| node(&window, it).role()), [Some(Role::Candidate); 2]);
        assert_eq!(roles(&restored(&window)), roles(&window));
        window.press_until("s", |window| window.view().leader().is_some());
        assert_eq!((window.leader(), node(&window, 3).hard_state().term.0), (NodeId(3), 1));
        assert!(!window.app.ui.alarm.is_open(), "{}", window.shown());
    }
}

#[test]
fn both_leaders_stay_when_a_log_is_shortened() {
    let mut window = after(5, CONFLICT);
    let before = roles(&window);
    window.keys("1 I Backspace").sees("can occur").misses("→").keys("Enter");
    assert_eq!((roles(&window), node(&window, 1).log().last_index().0), (before, 4));
    assert_eq!(state(&restored(&window)), state(&window));
    window.line("heal; tick 30");
    assert_eq!(node(&window, 2).role(), Some(Role::Follower));
    assert!(!window.app.ui.alarm.is_open(), "{}", window.shown());
}

#[test]
fn crashes_and_cuts_alone_continue_the_same_run() {
    for (keys, line) in [
        ("4 I down", "crash s4"),
        ("3 I down", "crash s3"),
        ("5 I paused", "pause s5"),
        ("I /cut space s4->s5", "cut s4->s5"),
        ("5 I Down Ctrl-X", "heal"),
        ("1 I", "mark here"),
    ] {
        let mut edited = after(5, CONFLICT);
        let mut typed = after(5, CONFLICT);
        edited.keys(keys).misses("Not kept").keys("Enter").misses("what if");
        typed.line(line);
        let [edited, typed] =
            [edited, typed].map(|mut it| (it.line("tick 25").view().last_event(), state(&it)));
        assert_eq!(edited, typed, "{keys}");
    }
}

#[test]
fn a_server_that_is_down_can_be_started_in_the_same_run() {
    let mut window = after(3, "elect s1; settle; crash s2");
    window.keys("2 I up Enter");
    assert!(node(&window, 2).is_up() && window.app.runs.earlier_count() == 0);
}

#[test]
fn one_key_returns_to_the_moment_before_any_edit() {
    for (width, height) in [(60, 20), (80, 24), (200, 50)] {
        let mut window = after(5, CONFLICT).sized(width, height);
        let before = (state(&window), window.view().now());
        window.keys("1 I Backspace Enter 4 t s s s");
        assert!(window.shown().lines().next().is_some_and(|it| it.contains("what if")));
        window.sees("Y returns").keys("V").sees("what if").sees("Y returns").keys("V");
        // More edits than the window keeps earlier runs.
        for term in 10..22 {
            window.keys(&format!("1 I term={term} Enter s"));
        }
        window.keys("Y").misses("what if");
        assert_eq!((state(&window), window.view().now()), before);
        window.keys("4 I down Enter").sees("Y returns").keys("s s Y");
        assert_eq!((state(&window), window.view().now()), before);
        assert!(node(window.keys("s s"), 4).is_up());
    }
}

#[test]
fn edits_within_a_run_are_repeated_by_starting_over_and_left_one_by_one() {
    let mut window = after(5, CONFLICT);
    let moment = |window: &TestWindow| (state(window), window.view().now());
    let original = moment(&window);
    let edited = moment(window.keys("1 I down Enter"));
    assert_eq!(moment(window.keys("s H s R")), edited);
    let later = moment(window.keys("s s"));
    assert_eq!(moment(window.keys("5 I down Enter s Y")), later);
    assert_eq!(moment(window.sees("Y returns").keys("Y")), original);
    window.keys("Y").sees("there is nothing to return to");
    assert_eq!(window.keys("1 I down Enter s R").sees("R again").keys("R").view().now().0, 0);
}

#[test]
fn a_fault_that_a_task_forbids_starts_a_new_run() {
    let mut window = TestWindow::shipped("challenges/two-leaders");
    window.keys("PgDn PgDn");
    window.keys("2 I space paused").misses("goes on").keys("Enter").sees("Y returns");
    assert!(node(&window, 2).is_paused() && !node(window.keys("Y"), 2).is_paused());
}

#[test]
fn textbook_mode_keeps_the_mark_and_the_way_back() {
    let mut window = after(3, "elect s1; settle").sized(80, 24);
    let before = state(&window);
    window.keys("2 I space 1 Enter").line("textbook").sees("what if  Y returns  Figure 2");
    assert_eq!(state(window.keys("Y")), before);
    window.line("new preset all term=1 vote=s1; preset s1 role=leader").misses("no leader yet");
}

#[test]
fn a_typed_value_that_contradicts_its_log_is_blamed_and_replaced_by_a_possible_one() {
    let mut window = after(5, "elect s1; settle; submit a=b; settle");
    window.keys("3 I space 2 space term=1").sees("s3 is in term 1, but");
    window.keys("Down Ctrl-X").sees("s3 is in term 1, but").keys("Enter X");
    window.sees("This state can occur");
}

#[test]
fn no_election_is_invented_for_a_leader_whose_log_is_erased() {
    let mut window = after(5, "elect s1; settle; submit a=b; settle");
    window.keys("1 I Backspace Backspace Backspace").sees("leader→follower").sees("can occur");
}

#[test]
fn pasted_labels_may_name_a_former_leader_and_a_candidate() {
    let former = ["S1 (leader of term 1): 1 2", "S2 (leader of term 3): 1 3", "S3: 1 3"];
    assert_eq!(verdict(&former.map(str::to_owned)), Verdict::Yes);
    let logs = Logs::parse("S1 (candidate, term 3): 1 1 2 / S2: 1 1 / S3: 1 1").expect("logs");
    let rows = Analysis::new(logs).finish().rows_in_state();
    assert!(rows[1].text.contains("S1 can still win term 3"), "{}", rows[1].text);
}

#[test]
fn the_verdict_blames_no_fault_wrongly_and_claims_none_that_has_not_happened() {
    let mut window = after(5, CONFLICT);
    window.keys("1 I").sees("this run has reached it").keys("down").misses("reached");
    window.keys("Ctrl-Z candidate space term=2").sees("s1 cannot win term 2.");
    let mut window = after(3, "elect s1; settle; isolate s3");
    window.keys("3 I candidate").sees("s3 cannot win term 2 while");
}

#[test]
fn a_typed_candidate_moves_to_the_next_term_if_it_can() {
    let mut window = after(
        3,
        "elect s1; settle; isolate s1; submit s1 a=b; elect s2; settle; elect s3; settle; heal",
    );
    assert!(window.keys("1 I candidate").row("s1 ").contains("term=1→2"), "{}", window.shown());
}

#[test]
fn starting_over_and_saving_keep_the_edit_with_its_crashes_and_cuts() {
    let mut window = after(5, CONFLICT);
    window.keys("1 I Backspace space down Enter");
    let edited = state(&window);
    assert_eq!(state(window.keys("H 1 r s s s R")), edited);
    assert_eq!(state(restored(&window).sees("what if").keys("s R")), edited);
}

#[test]
fn an_edited_run_is_saved_before_anything_is_done_in_it() {
    let mut window = after(3, "elect s1; settle");
    let mut file = String::new();
    write_session(window.keys("3 I space 1 Enter"), &mut file);
    let mut reopened = TestWindow::at(Simulation::from_session(&file).expect("it is a session"));
    reopened.finish_work();
    assert_eq!(state(&reopened), state(&window));
    reopened.keys("Y").sees("the original run is no longer open");
}

#[test]
fn one_digit_gets_one_verdict_and_the_values_that_follow_are_in_their_rows() {
    let line = "elect s2; settle; submit tea=green; settle; submit jam=plum; settle";
    let mut window = after(5, line).sized(80, 24);
    window.keys("3 I Backspace 2").sees("This state can occur").misses("cannot").misses("by term");
    // Only a leader of term 3 can have copied #3 from term 1 to the voters of term 2.
    assert!(window.row("s4 ").contains("term=1→3"), "{}", window.shown());
    assert!(window.row("s3 ").contains("term=1→2 vote=s2→s3"), "{}", window.shown());
    window.keys("Esc 2 I Ctrl-Z term=20").sees("This state can occur").misses("by term");
}

#[test]
fn a_value_that_is_typed_again_does_not_give_way() {
    let mut window = after(3, "elect s1; settle");
    window.keys("2 I leader").sees("term=1→2").keys("space term=1").sees("leader→follower");
    window.keys("Up leader space term=1").sees("s1 and s2 lead term 1");
}

#[test]
fn values_that_are_dropped_with_impossible_logs_are_shown() {
    let mut window = after(5, "elect s1; settle; isolate s1; submit s1 a=b; elect s2; settle");
    window.keys("1 I space 2").sees("cannot occur").misses("what follows");
    let shown = shown_rows(&mut window);
    assert_eq!(started_rows(window.keys("Enter")), shown);
}

#[test]
fn a_vote_that_follows_from_an_edit_is_one_that_can_occur() {
    let mut window = after(5, "elect s1 s3; step 3").sized(120, 30);
    window.keys("3 I term=2 Up Up term=2 Down Down Down Down 1 space 1").sees("can occur");
    assert!(window.row("s5 ").contains("vote=none→s5"), "{}", window.shown());
    assert_eq!(verdict(&shown_words(&mut window)), Verdict::Yes, "{}", window.shown());
    window.sees("in which s5 won term 1");
}

#[test]
fn values_that_replace_impossible_ones_are_not_said_to_follow_from_the_edit() {
    let mut window = after(5, CONFLICT);
    window.keys("2 I commit=5").sees("cannot occur").sees("commit=5→2").misses("what follows");
    window.sees("Enter starts with the marked values instead.");
    window.keys("Enter").sees("some values were changed to start this run");

    let mut window = after(5, CONFLICT);
    window.keys("1 I Backspace 1:jam=fig").sees("cannot occur").misses("→");
    window.sees("Servers cannot start with these logs.").keys("Enter").sees("1:jam=fig");
}

#[test]
fn a_crash_shows_what_the_disk_does_not_have_yet() {
    let mut window = after(3, "elect s1; settle; sync s1 off; submit Pet=owl");
    window.keys("1 I down").sees("A crash loses what is not on the disk yet.");
    assert!(window.row("s1 ").contains("1 1 → 1 "), "{}", window.shown());
    assert_eq!(node(window.keys("Enter"), 1).log().last_index().0, 1);

    let mut window = after(3, "elect s1; settle; sync s2 off; elect s2");
    assert!(window.keys("2 I down").row("s2 ").contains("term=2→1 vote=s2→s1"));
}

#[test]
fn the_verdict_on_a_crash_is_the_one_that_the_run_gives_after_it() {
    let answers = |window: &mut TestWindow| {
        window.shown().lines().find(|line| line.contains("win a new election")).map(str::to_owned)
    };
    let more = ["submit A k=v; tick 1", "set delay 4; submit A k=v", "elect A; tick 1"];
    let mut count = 0;
    for seed in 0..short_or_long(60, 600) {
        let mut window = random_moment_with(seed, &more).sized(200, 50);
        let server = window.view().leader().unwrap_or(NodeId(1));
        let before = answers(window.keys(&format!("{} I space down", server.0)));
        assert_eq!(before, answers(window.keys("Enter I")), "seed {seed}:\n{}", window.shown());
        count += usize::from(before.is_some());
    }
    assert!(count >= 30, "{count}");
}

#[test]
fn a_new_run_from_an_unchanged_moment_says_what_it_lacks_before_it_starts() {
    let mut window = after(3, "elect s1; settle; submit Pet=owl");
    window.keys("I").misses("Not kept").keys("Ctrl-O").sees("Not kept: messages in flight");
    window.keys("Ctrl-O").misses("Not kept").keys("Ctrl-O Enter").sees("what if");

    let mut window = after(3, "break one-vote-per-term; elect s1 s2; tick 2").sized(200, 50);
    window.keys("Esc I").misses("→").keys("Ctrl-O").sees("candidate→follower").misses("follows");
    let shown = shown_rows(&mut window);
    assert_eq!(started_rows(window.keys("Enter")), shown);
}

#[test]
fn a_new_run_says_that_a_candidate_counts_its_votes_again() {
    let mut window = after(5, "elect s3; deliver s3->s2; deliver s2->s3; crash s2");
    window.keys("4 I vote=s3").sees("the votes that a candidate has counted");
}

#[test]
fn a_play_that_only_has_the_title_of_an_edited_run_starts_over_as_usual() {
    for title in ["What if", "Your logs"] {
        let mut window = TestWindow::playing(&format!("title \"{title}\"; elect s1; tick 50"));
        window.keys(". . R").sees("started again from the beginning");
        assert_eq!(window.view().now().0, 0);
    }
}

/// The [`shown_words`], in a form that can be compared with the [`started_rows`].
fn shown_rows(window: &mut TestWindow) -> Vec<String> {
    let rows = shown_words(window);
    rows.iter().map(|row| normalize(row.split(' ').map(str::to_owned).collect())).collect()
}

/// The servers' rows in the editor, with each value that follows from the edit in place of the old one.
fn shown_words(window: &mut TestWindow) -> Vec<String> {
    let count = window.view().node_count();
    let shown = window.shown();
    let rows = shown.lines().skip(2).take(count).map(|row| {
        let words = without_margin(row).split_whitespace().skip(1);
        let words = words.map(|word| match word.trim_start_matches('+').split_once('→') {
            Some((old, new)) => format!("{}{new}", &old[..old.find('=').map_or(0, |it| it + 1)]),
            None => word.trim_start_matches('+').to_owned(),
        });
        let words: Vec<_> = words.filter(|word| word != "crashed").collect();
        // An empty log that gains entries is shown as `- +1`.
        let has_dash = words.len() > 1 && words[0] == "-" && words[1].starts_with(char::is_numeric);
        words[usize::from(has_dash)..].join(" ")
    });
    rows.collect()
}

fn started_rows(window: &TestWindow) -> Vec<String> {
    let rows = window.view().nodes().map(|node| {
        let mut words: Vec<_> = node.log().iter().map(|entry| entry.term.to_string()).collect();
        words.extend((node.role() == Some(Role::Leader)).then(|| "leader".to_owned()));
        words.extend((node.role() == Some(Role::Candidate)).then(|| "candidate".to_owned()));
        words.extend((!node.is_up()).then(|| "down".to_owned()));
        words.extend(node.is_paused().then(|| "paused".to_owned()));
        words.push(format!("term={}", node.hard_state().term));
        words.extend(node.hard_state().vote.map(|vote| format!("vote={vote}")));
        words.push(format!("commit={}", node.commit_index()));
        normalize(words)
    });
    rows.collect()
}

/// Drops the words that say nothing, and sorts those after the log.
fn normalize(mut words: Vec<String>) -> String {
    let is_down = words.iter().any(|word| word == "down");
    let defaults = ["-", "follower", "crashed", "term=0", "vote=none", "commit=0"];
    words.retain(|it| !(defaults.contains(&it.as_str()) || (is_down && it.starts_with("commit="))));
    for word in &mut words {
        word.retain(|character| !"[]".contains(character));
    }
    let entries = words.iter().take_while(|word| word.starts_with(char::is_numeric)).count();
    words[entries..].sort();
    words.join(" ")
}

/// A random moment with a random small edit in the open editor. Also returns the edited server, and the last key or
/// word.
pub fn random_edit(seed: u64) -> (TestWindow, NodeId, String) {
    let more = ["elect A", "isolate A; elect A; tick 4", "submit A k=v; tick 1", "elect A; settle"];
    let mut window = random_moment_with(seed, &more).sized(200, 50);
    let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
    let servers = window.view().node_count() as u64;
    let highest = window.view().nodes().map(|it| it.hard_state().term.0).max().unwrap_or_default();
    let term = rng.range(highest.saturating_sub(1).max(1)..=highest + 1);
    let edit = match rng.range(0..=7) {
        0 | 1 => "Backspace".to_owned(),
        2 | 3 => format!("space {term}"),
        4 => format!("space term={term}"),
        5 => format!("space vote=s{}", rng.range(1..=servers)),
        6 => "space leader".to_owned(),
        _ => "space candidate".to_owned(),
    };
    let server = rng.range(1..=servers);
    window.keys(&format!("{server} I {edit}"));
    (window, NodeId(server), edit.replace("space ", ""))
}

fn verdict(rows: &[String]) -> Verdict {
    let logs = Logs::parse(&rows.join(" / ")).expect("the rows are logs");
    Analysis::new(logs).finish().rows_in_state()[0].verdict
}

/// The rows as they were typed, without the values that follow.
fn typed_rows(window: &mut TestWindow) -> Vec<String> {
    let count = window.view().node_count();
    let shown = window.shown();
    let rows = shown.lines().skip(2).take(count).map(|row| {
        let words = without_margin(row).split_whitespace().skip(1);
        let typed = words.filter(|word| !word.starts_with('+'));
        typed.filter_map(|word| word.split('→').next()).collect::<Vec<_>>().join(" ")
    });
    rows.collect()
}

fn role_in(row: &str) -> Option<&str> {
    row.split(' ').find(|word| ["leader", "candidate"].contains(word))
}

/// The row with only its log and the words that begin with one of `kept`.
fn only(row: &str, kept: &[&str]) -> String {
    let is_kept = |word: &&str| {
        !word.starts_with(char::is_alphabetic) || kept.iter().any(|it| word.starts_with(it))
    };
    row.split(' ').filter(is_kept).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_small_edit_keeps_every_role_that_is_still_possible_and_starts_what_it_showed() {
    // Kept candidates, kept stale leaders, edits from which other values follow, and roles kept in such edits.
    let mut counts = [0; 4];
    for seed in 0..short_or_long(150, 1500) {
        let (mut window, server, edit) = random_edit(seed);
        // Without the legend, an arrow marks a value that is replaced.
        let editor = window.shown().replace("→ and +", "");
        if editor.contains("cannot read") || editor.contains("Type the term of each entry") {
            continue;
        }
        let (typed, shown) = (typed_rows(&mut window), shown_rows(&mut window));
        let is_possible =
            ["This state can occur", "These logs can occur"].iter().any(|it| editor.contains(it));
        if is_possible {
            assert_eq!(verdict(&shown_words(&mut window)), Verdict::Yes, "seed {seed}:\n{editor}");
        }
        let started = started_rows(window.keys("Enter"));
        if window.app.view().is_typing() {
            assert!(editor.contains("logs cannot occur"), "seed {seed}:\n{}", window.shown());
            continue;
        }
        assert_eq!(started, shown, "seed {seed}:\n{editor}");
        let kept: Vec<_> = started.iter().map(|it| role_in(it)).collect();
        if verdict(&typed) == Verdict::Yes && !editor.contains("→crashed") {
            assert!(is_possible && !editor.contains('→'), "seed {seed}:\n{editor}");
        }
        // Only the logs, the roles in their terms, and the typed word.
        let essentials = (1..).map(NodeId).zip(&typed).map(|(owner, row)| {
            let mut words = vec!["leader", "candidate"];
            words.extend(role_in(row).map(|_| "term="));
            words.extend((owner == server).then_some(edit.as_str()));
            only(row, &words)
        });
        if verdict(&essentials.collect::<Vec<_>>()) == Verdict::Yes && !editor.contains("→crashed")
        {
            let roles: Vec<_> = typed.iter().map(|it| role_in(it)).collect();
            assert_eq!(kept, roles, "seed {seed}:\n{editor}");
            counts[3] += usize::from(editor.contains('→') && roles.iter().any(Option::is_some));
        }
        if is_possible {
            window.keys("X").misses("cannot occur").keys("Esc");
            window.line("heal; restart all; resume all; tick 40");
            assert!(!window.app.ui.alarm.is_open(), "seed {seed}:\n{editor}\n{}", window.shown());
            counts[0] += usize::from(kept.contains(&Some("candidate")));
            counts[1] += usize::from(kept.iter().filter(|it| **it == Some("leader")).count() > 1);
            counts[2] += usize::from(editor.contains('→'));
        }
    }
    assert!(counts.iter().all(|count| *count >= 3), "{counts:?}");
}

#[test]
fn logs_that_can_occur_always_get_values_that_can_occur() {
    let mut count = 0;
    for seed in 0..short_or_long(100, 1000) {
        let mut window = random_moment_with(seed, &["elect A; settle"]).sized(200, 50);
        let mut rng = SeededRng::new(seed, Purpose::Disk, 0, 0);
        let servers = window.view().node_count() as u64;
        let highest = window.view().nodes().map(|it| it.hard_state().term.0).max().unwrap_or(0);
        window.keys(&format!("{} I", rng.range(1..=servers)));
        for _ in 0..rng.range(1..=3) {
            match rng.range(0..=2) {
                0 => window.keys("Up"),
                1 => window.keys(&format!("space {}", rng.range(highest.max(1)..=highest + 2))),
                _ => window.keys("Backspace"),
            };
        }
        let editor = window.shown();
        if editor.contains("cannot read") || editor.contains("Type the term of each entry") {
            continue;
        }
        assert!(!editor.contains("state cannot occur"), "seed {seed}:\n{editor}");
        if editor.contains("This state can occur") {
            assert_eq!(verdict(&shown_words(&mut window)), Verdict::Yes, "seed {seed}:\n{editor}");
        } else if window.view().sync_ticks() == 0 {
            assert!(editor.contains("These logs can"), "seed {seed}:\n{editor}");
        }
        count += usize::from(editor.contains("This state can occur") && editor.contains('→'));
    }
    assert!(count >= 10, "{count}");
}

#[test]
fn candidates_with_the_same_prospect_share_a_sentence() {
    let mut window = after(9, "elect s1 s2 s3 s4 s5 s6 s7 s8").sized(200, 50);
    window.keys("9 I vote=s1").sees("s1, s2, s3, s4, s5, s6, s7 and s8 cannot win term 1.");
    window.sees("Any server can win a new election.");

    let mut window = after(7, "elect s2 s4 s6; cut s6 s1; cut s6 s3").sized(200, 50);
    window.keys("7 I term=1 space down").sees("s2 or s4 can still win term 1.");
    window.sees("s6 cannot win term 1 while voters are out of reach.");
    window.sees("If all were up and connected, any server could win.");
}
