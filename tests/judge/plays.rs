//! The plays of the rules as traces, and the manual's list of the rules that messages cannot show.

use super::{causes, judged, verdict_of};
use crate::cli::text_of;
use granary::cluster::{ClusterEvent, ClusterView};
use granary::judge::{TraceVerdict, TraceWriter};
use granary::node::RULES;
use granary::play::Play;
use granary::session::{BUDGET, Observer, ShippedPlay, run_play, shipped_play};

#[derive(Default)]
struct Tracer(TraceWriter, Vec<serde_json::Value>);

impl Observer for Tracer {
    fn stepped(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        self.1.extend(self.0.lines(events, view));
    }
}

fn verdict_on(play: &Play) -> Option<TraceVerdict> {
    let mut tracer = Tracer::default();
    run_play(play, BUDGET, &mut tracer);
    verdict_of(judged(&super::random::text(&tracer.1)))
}

/// The rules that the manual says messages cannot show.
fn unseen() -> Vec<String> {
    let page = text_of("assets/manual/your-raft.md");
    let block =
        page.split("<!-- unseen -->").nth(1).and_then(|rest| rest.split("<!-- /unseen -->").next());
    block
        .expect("the manual has the list")
        .split('`')
        .skip(1)
        .step_by(2)
        .map(str::to_owned)
        .collect()
}

#[test]
fn the_play_of_a_rule_is_accused_of_that_rule_and_only_without_it() {
    // Their plays end before a message shows the mistake; longer runs do.
    let shown_elsewhere = [
        "commit-never-back",
        "last-term-first",
        "match-starts-unknown",
        "newer-term-steps-down",
        "snapshot-replaces-conflict",
    ];
    let unseen = unseen();
    for rule in RULES.iter().map(|rule| rule.word) {
        let play = shipped_play(&format!("rules/{rule}"))
            .and_then(ShippedPlay::play)
            .expect("each rule has a play");
        let is_named = verdict_on(&play).map(|verdict| causes(&verdict).contains(&rule));
        let is_seen = !unseen.iter().any(|word| word == rule) && !shown_elsewhere.contains(&rule);
        assert_eq!(is_named, is_seen.then_some(true), "{rule}");
        assert_eq!(verdict_on(&play.mended()), None, "{rule}");
    }
}

#[test]
fn the_manual_lists_exactly_the_rules_that_no_verdict_can_name() {
    let files = crate::play_files::files_below(&["src/sim/judge/facts"], "rs");
    let source: String =
        files.iter().map(|file| std::fs::read_to_string(file).expect("source is text")).collect();
    let never_named =
        RULES.iter().filter(|rule| !source.contains(&format!("Rule::{:?}", rule.name)));
    let (mut never_named, mut listed): (Vec<_>, _) =
        (never_named.map(|rule| rule.word).collect(), unseen());
    never_named.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, never_named);
}
