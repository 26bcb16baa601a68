//! Which slides a deck has, how they are numbered, and what they say.

use super::slide_decks::{Slide, html, html_of_file, save, slides};
use crate::support::cli::{Folder, run};
use crate::support::window::scenarios::{CONFLICT, after};

fn slides_of(statements: &str) -> Vec<Slide> {
    slides(&html(&["--do", statements]))
}

fn with_text<'a>(slides: &'a [Slide], words: &str) -> &'a Slide {
    let found = slides.iter().find(|slide| slide.text.contains(words));
    found.unwrap_or_else(|| panic!("no slide says {words}: {slides:#?}"))
}

#[test]
fn every_page_of_the_projector_has_a_slide_with_its_number() {
    let mut window = after(5, CONFLICT);
    let saved = save(window.line("heal; tick 30; crash s5; tick 2"), "demo.play");
    let folder = Folder::with(&[("demo.play", saved.as_bytes())]);
    for name in [&*folder.path_string("demo.play"), "figure-7", "lessons/figure-8"] {
        let slides = slides(&html(&[name]));
        let pages: Vec<_> = slides[1..].iter().filter(|slide| !slide.is_extra()).collect();
        assert!(!slides[0].shows(&format!("of {}", pages.len())), "{:?}", slides[0]);
        let frame = run(&[name, "--print"]).out;
        assert!(frame.contains(&format!(" {} pages", pages.len())), "{}: {frame}", pages.len());
        for (number, slide) in (1..).zip(&pages) {
            assert_eq!(slide.heading, format!("{number} of {}", pages.len()));
            assert!(slide.shows(&slide.heading), "{slide:?}");
        }
    }
}

#[test]
fn the_title_says_how_to_turn_the_slides_and_explains_only_the_signs_in_use() {
    let election = &slides_of("cluster 3; elect s1; settle")[0];
    for words in [
        "arrow",
        "swipe",
        "timer: the ticks",
        "a message to that server",
        "no-op: an entry without a command",
    ] {
        assert!(election.text.contains(words) && election.shows(words), "{words}: {election:?}");
    }
    let faults = ["it conflicts with", "a cut link"];
    assert!(!faults.iter().any(|words| election.text.contains(words)), "{election:?}");
    let conflict =
        &slides(&save(after(5, CONFLICT).line("cut s3 s5; tick; heal; tick 30"), "a.html"))[0];
    assert!(faults.iter().all(|words| conflict.text.contains(words)), "{conflict:?}");
    assert!(!slides_of("cluster 3; crash s1")[0].text.contains("no-op"));
}

#[test]
fn the_table_has_the_role_the_term_and_the_log_of_each_server() {
    let play = "cluster 3\nelect s1\nsettle\nsubmit set x \"<i>\"\nsettle\nsnapshot s2\ncrash s3\n\
        submit set y 2\nnote \"Here\"";
    let slides = slides(&html_of_file(play, &[]));
    let rows: Vec<_> = with_text(&slides, "Here").rows.iter().map(|row| row.join(" | ")).collect();
    assert_eq!(
        rows,
        [
            "s1 | leader | 1 | #1-3 from term 1: no-op, x=&lt;i&gt;, y=2; committed up to #2",
            "s2 | follower; timer 10 | 1 | snapshot up to #2 of term 1; committed up to #2",
            "s3 | down | 1 | #1-2 from term 1: no-op, x=&lt;i&gt;",
        ]
    );
}

#[test]
fn the_table_of_a_long_log_says_what_it_leaves_out() {
    let slides = slides_of("cluster 1; elect s1; load 1; tick 150; note \"Here\"");
    let log = &with_text(&slides, "Here").rows[0][3];
    assert!(log.starts_with("#1-") && log.contains("not listed") && log.len() < 1000, "{log}");
}

#[test]
fn the_table_marks_a_conflict_only_if_the_picture_does() {
    let play = format!(
        "cluster 5\n{CONFLICT}\nnote \"Seen\"\nnote \"Next\"\ntick 1\nask \"Hidden?\" | \"A\" | *\"B\"\nanswer \"B\""
    );
    let slides = slides(&html_of_file(&play, &[]));
    let has_conflict =
        |words| with_text(&slides, words).rows.concat().concat().contains("conflict");
    assert!(has_conflict("Seen") && !has_conflict("Hidden"));
}

#[test]
fn rejections_and_deletions_between_two_pages_get_extra_slides() {
    let slides = slides(&html(&["figure-7"]));
    let page = &with_text(&slides, "are left to repair").id;
    let extras: Vec<_> = slides.iter().filter(|slide| slide.is_extra()).collect();
    let ids: Vec<_> = extras.iter().map(|slide| slide.id.clone()).collect();
    let expected: Vec<_> = ('a'..).take(ids.len()).map(|it| format!("{page}{it}")).collect();
    assert_eq!(ids, expected);
    let count = |words: &[&str]| {
        extras.iter().filter(|slide| words.iter().all(|it| slide.text.contains(it))).count()
    };
    // The pages themselves show the first two of s7's seven rejections.
    assert_eq!(count(&["s7", "reject"]), 5, "{extras:#?}");
    assert_eq!([count(&["s6 deletes"]), count(&["s7 deletes"])], [1, 1], "{extras:#?}");
    assert!(extras.iter().all(|slide| slide.shows(&slide.heading) && slide.rows.len() == 7));
}

#[test]
fn extra_slides_follow_the_projector_through_a_jump_and_skip_the_setup() {
    let has_deletion = |play: &str| {
        let slides = slides(&html_of_file(&format!("cluster 5\n{CONFLICT}\n{play}"), &[]));
        slides.iter().any(|slide| slide.is_extra() && slide.text.contains("delete"))
    };
    assert!(!has_deletion("heal; tick 30\nnote \"A\""));
    assert!(has_deletion("mark m\nnote \"A\"\nheal; tick 30\nback m\nnote \"B\""));
    assert!(has_deletion("mark m\ntick 90\nnote \"A\"\nback m\nheal; tick 30\nnote \"B\""));
}

#[test]
fn extra_slides_give_way_at_the_limit() {
    let notes = "note \"a\"\n".repeat(998);
    let play = format!("cluster 5\n{CONFLICT}\n{notes}heal; tick 30\nnote \"b\"");
    let slides = slides(&html_of_file(&play, &[]));
    assert_eq!((slides.len(), &*slides[999].text), (1000, "b"));
    assert!(slides[0].text.contains("have no slide"), "{:?}", slides[0]);
}

#[test]
fn a_new_write_does_not_show_an_earlier_check() {
    let repair = "cluster 3; set pipeline off; preset s1 log=[1 1 1]; preset s2 log=[1 1 1]; \
        preset s3 log=[1]; elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all; \
        deliver s1->s3 append; deliver s3->s1 append-reply; deliver s1->s3 append";
    for ending in ["", "; note \"A new write\""] {
        let slides = slides_of(&format!("{repair}; submit set x 1{ending}"));
        let write = slides.last().expect("it has slides");
        assert!(write.shows("x=1") && !write.shows("prevLogIndex"), "{write:?}");
    }
    assert!(slides_of(repair).iter().any(|slide| slide.shows("prevLogIndex 1, prevLogTerm 1")));
}

#[test]
fn backticks_mark_code_but_stay_in_a_value() {
    let failure = slides(&html(&["rules/ask-before-campaigning"]));
    assert!(with_text(&failure, "so expect all term=1 fails").shows("so expect all term=1 fails"));
    let long = "a very long piece of code that is wrapped to the next line of the slide";
    let slides = slides_of(&format!("note \"Try `{long}`, or one ` alone.\""));
    assert_eq!(slides[1].text, format!("Try {long}, or one ` alone."));
    assert_eq!(slides[1].drawn.matches('`').count(), 1);
    let slides = slides_of("cluster 1; elect s1; submit set x \"a `b` c\"");
    with_text(&slides, "a `b` c");
}

/// The slides' texts, without those of the title and the last slide.
fn inner_texts(slides: &[Slide]) -> Vec<&str> {
    slides[1..slides.len() - 1].iter().map(|slide| &*slide.text).collect()
}

#[test]
fn a_run_whose_first_events_are_no_longer_kept_has_all_its_milestones() {
    let start = "elect s1; tick 5; load 10; tick 50; crash s5";
    let short = slides_of(&format!("cluster 5; {start}; tick 45"));
    with_text(&short, "s5 crashes");
    let long = format!("{start}; tick 14400; crash s4");
    let saved = save(&mut after(5, &long), "long.play");
    let folder = Folder::with(&[("long.play", saved.as_bytes())]);
    let introduction = run(&[&folder.path_string("long.play"), "--print"]).out;
    assert!(introduction.contains("too long"), "{introduction}");

    let long = format!("cluster 5; {long}");
    let early = slides(&html(&["--do", &long, "--at", "tick 100"]));
    assert_eq!(inner_texts(&early), inner_texts(&short));
    let whole = slides_of(&long);
    assert!(inner_texts(&whole).starts_with(&inner_texts(&short)), "{whole:#?}");
    for slides in [whole, slides(&html_of_file(&saved, &[]))] {
        for words in ["s1 becomes leader", "s5 crashes", "s4 crashes"] {
            with_text(&slides, words);
        }
    }
}

#[test]
fn too_many_slides_name_a_moment_that_fits() {
    let faults = ["crash s1; tick 1; restart s1; tick 1\n", "crash s1\nrestart s1\n"];
    let [with_ticks, without_ticks] = faults.map(|it| format!("cluster 1\n{}", it.repeat(510)));
    // Its elections never end, and its first events are no longer kept.
    let slow_network = "cluster 5\nset delay 12\ntick 30000".to_owned();
    for play in [with_ticks, without_ticks, slow_network] {
        let saved = format!("# Saved by granary-tui\n{play}");
        let folder = Folder::with(&[("long.play", saved.as_bytes())]);
        let path = folder.path_string("long.play");
        for input in [&["--do", &play][..], &[&path]] {
            let error = run(&[input, &["--slides", "-"]].concat()).err;
            let moment = error.split("--at '").nth(1).and_then(|rest| rest.split('\'').next());
            let moment = moment.unwrap_or_else(|| panic!("{error}"));
            let slides = slides(&html(&[input, &["--at", moment]].concat()));
            assert!((990..=1000).contains(&slides.len()), "{moment}: {}", slides.len());
            assert!(!slides[0].text.contains("too long"), "{moment}: {:?}", slides[0]);
        }
    }
}

#[test]
fn joined_scripts_are_drawn_as_phrases() {
    for phrase in ["שלום, s1 עולם", "مرحبا بالعالم", "नमस्ते दुनिया"]
    {
        let svg = run(&["--do", &format!("note \"{phrase}\""), "--svg", "-"]).out;
        assert!(svg.contains(phrase), "{svg}");
    }
}

#[test]
fn a_slide_labels_heartbeats_only_if_its_text_speaks_of_them() {
    let slides = slides_of("elect s1; settle; heartbeat s1; note \"Look.\"; note \"A heartbeat.\"");
    let count = |words| with_text(&slides, words).drawn.matches("beat").count();
    // The text has the word once, and four followers get a heartbeat.
    assert_eq!([count("Look."), count("A heartbeat.")], [0, 5]);
}

#[test]
fn the_table_tells_deleted_entries_from_those_that_have_their_indexes_now() {
    let slides = slides(&html(&["figure-7"]));
    let rows = &slides.last().expect("it has slides").rows;
    assert!(
        rows[3][3].ends_with("no-op; deleted its old #11 from term 6; committed up to #11"),
        "{rows:?}"
    );
    assert!(rows[4][3].contains("deleted its old #11-12 from term 7; committed"), "{rows:?}");
}

#[test]
fn the_text_has_the_stores_and_the_faults_of_the_network() {
    let slides = slides_of(
        "cluster 5; elect s1; settle; note \"Empty\"; submit set x 1; tick 5; partition s1 s2 s3 | s4 s5; submit set x 2; \
        submit set y 3; tick 5; cut s2->s3; crash s5; note \"Here\"; be s4; note \"Alone\"",
    );
    assert!(with_text(&slides, "Empty").facts.is_empty());
    assert_eq!(
        with_text(&slides, "Here").facts,
        [
            "Store of s1, s2 and s3: x=2, y=3",
            "Store of s4: x=1, no y",
            "The network is split: s1, s2 and s3; s4 and s5.",
            "Messages from s2 to s3 are lost.",
        ]
    );
    assert_eq!(with_text(&slides, "Alone").facts, ["Store of s4: x=1"]);
}

#[test]
fn the_text_tells_long_values_apart() {
    let start = "z".repeat(70);
    let slides = slides_of(&format!(
        "cluster 3; elect s1; settle; submit set x {start}a; tick 9; isolate s3; submit set x {start}b; tick 5; note \"Here\""
    ));
    let facts = &with_text(&slides, "Here").facts;
    assert!(
        facts[0].starts_with("Store of s1 and s2: x=") && facts[0].ends_with("zb"),
        "{facts:?}"
    );
    assert!(facts[1].starts_with("Store of s3: x=") && facts[1].ends_with("za"), "{facts:?}");
}

#[test]
fn the_text_says_which_choices_were_wrong_once_the_answer_is_shown() {
    let play =
        "ask \"Who?\" | \"Ann\" \"Never.\" | *\"Bob\" | \"Cy\" \"Hardly.\"\nanswer \"Surely.\"";
    let slides = slides(&html_of_file(play, &[]));
    assert!(!slides[1].text.contains("wrong"), "{}", slides[1].text);
    for words in ["B  ✓ Surely.", "A (wrong) Ann", "C (wrong) Cy"] {
        assert!(slides[2].text.contains(words), "{}", slides[2].text);
    }
}

#[test]
fn a_sentence_from_the_right_stays_whole_around_a_command() {
    let command = "&#x2066;x=5&#x2069;";
    for (note, expected) in [
        ("הלקוח כותב x=5 ומחכה", format!("הלקוח כותב {command} ומחכה")),
        ("הלקוח כותב `x=5` ומחכה", format!("הלקוח כותב {command} ומחכה")),
        ("x=5 נשמר (x=5).", format!("{command} נשמר ({command}).")),
        ("يكتب العميل x=5، ثم ينتظر", format!("يكتب العميل {command}، ثم ينتظر")),
        ("ב-x=5 יש ערך", format!("ב-{command} יש ערך")),
        ("שלח AppendEntries אל s2", "שלח AppendEntries אל s2".to_owned()),
    ] {
        let html = html_of_file(&format!("note \"{note}\""), &[]);
        let in_text = format!("&#x2067;{expected}&#x2069;");
        let in_picture = in_text.replace('&', "%26").replace('#', "%23");
        assert!(html.contains(&in_text) && html.contains(&in_picture), "{note}");
    }
    for english in ["The key שלום is set", "x=שלום עולם", "שם פרטי=דוד לוי"]
    {
        assert!(!html_of_file(&format!("note \"{english}\""), &[]).contains("x2067"), "{english}");
    }
}

#[test]
fn keys_that_run_from_the_right_keep_their_order() {
    let html =
        html(&["--do", r#"cluster 3; elect s1; settle; submit del "א"; submit "ב"=1; settle"#]);
    assert!(html.contains("del א&#x200e;, ב&#x200e;=1"));
    let html = html_of_file(r#"note "s1 gets set \"א\" \"ב\" first""#, &[]);
    assert!(html.contains("\"א&#x200e;\" \"ב&#x200e;\""));
}

#[test]
fn an_entry_is_no_sentence_from_the_right_however_many_words_it_has() {
    for command in [r#"del "א ב ג""#, r#"get "مفتاح طويل جدا""#, r#"x="אב גד הו זח""#]
    {
        let statements = format!("cluster 3; elect s1; settle; submit {command}; settle");
        for options in [&[][..], &["--ascii"]] {
            let svg =
                run(&[&["--do", &statements, "--size", "120x30", "--svg", "-"], options].concat())
                    .out;
            let isolated = svg.split("&#x2067;").skip(1).filter_map(|rest| rest.split('<').next());
            for phrase in isolated {
                assert!(!["del ", "get ", "="].iter().any(|it| phrase.contains(it)), "{phrase}");
            }
            assert!(svg.contains(command.rsplit(' ').nth(1).expect("it has several words")));
        }
    }
}

#[test]
fn the_text_has_the_links_that_lose_or_hold_messages() {
    let slides = slides_of("cluster 3; lose s1->s2; hold s3->s1; note \"Here\"");
    assert_eq!(
        with_text(&slides, "Here").facts,
        ["Messages from s1 to s2 are lost.", "Messages from s3 to s1 are held."]
    );
}
