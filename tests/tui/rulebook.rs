//! The list of rules: where it opens, and its headings.

use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use granary::session::CHALLENGES;

#[test]
fn the_rulebook_opens_on_the_rule_that_is_off() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").keys("!").sees("one-vote-per-term (§5.2)");
}

#[test]
fn acting_on_a_heading_in_the_rule_list_says_that_it_is_a_heading() {
    let mut window = TestWindow::of(3);
    for key in ["b", "Enter"] {
        window.keys("!").click_on("Begin with these").keys(key);
        assert_eq!(window.status_line(), "this is a heading: choose a line below it");
    }
}

#[test]
fn the_rule_list_opens_on_the_lessons_rule() {
    let mut window = first_task("lessons/figure-8");
    window.keys("!").sees("commit-own-term-only (");
    first_task("lessons/more-than-half-of-all").keys("!").sees("one-vote-per-term (");
}

#[test]
fn the_rule_list_does_not_open_on_the_answer_to_a_question() {
    let play = r#"cluster 3
        note "Here is a question."
        ask "Which rule protects an old entry?" | *"The one about commits" | "None"
        answer "It is commit-own-term-only."
        note "That is all.""#;
    let mut window = TestWindow::playing(play);
    assert!(window.keys("PgDn PgDn").is_at_question());
    window.keys("!").sees("Begin with these").misses("commit-own-term-only");
}

#[test]
fn after_a_right_claim_the_rule_list_offers_to_switch_off_the_named_rule() {
    let mut impossible_count = 0;
    for challenge in CHALLENGES {
        let mut lines = challenge.text.lines();
        let Some(rule) = lines.find_map(|line| line.strip_prefix("solve: break ")) else {
            continue;
        };
        impossible_count += 1;
        let mut window = first_task(challenge.name);
        // Before the claim, the rule must stay on.
        window.keys("!").misses("switch off").keys("Esc");
        window.keys("0").sees("Right: no path").keys("!");
        window.sees(&format!("{rule} (")).sees("b  switch off").keys("b");
        assert_eq!(window.status_line(), format!("{rule} is off; Esc returns to the task"));
        window.keys("Esc").sees("Not yet").keys("!").sees("b  switch on");
    }
    assert!(impossible_count >= 3);
}
