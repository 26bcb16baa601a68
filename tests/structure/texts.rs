//! The texts of all shipped plays: what they point at is there, and they name no symbol that varies.

use crate::support::loops::LoopGuard;
use granary::cluster::ClusterView;
use granary::ids::{Index, NodeId};
use granary::play::pointing::without_pointing;
use granary::play::print::statement_text;
use granary::play::{Instruction, Play, parse_play};
use granary::session::OpenPlay;
use granary::session::{Simulation, all_shipped};

/// The logs have room for the tags of this many phrases.
const PHRASES_MAX: usize = 2;
/// The words with which a phrase says that its servers do not have its entries.
const LACKING: [&str; 5] = ["lacks ", "misses ", "missed ", "needs ", "has no "];

/// Square brackets that begin like a server's name. This is more lenient than the window, so that it finds markup with a slip.
pub struct Phrase<'a> {
    pub text: &'a str,
    pub servers: Vec<NodeId>,
    /// The highest index that it names.
    last_index: Option<Index>,
    /// What stands beside the logs.
    pub tag: &'a str,
}

impl<'a> Phrase<'a> {
    pub fn all_in(text: &'a str) -> Vec<Self> {
        let bracketed = text.split('[').skip(1).filter_map(|rest| rest.split(']').next());
        bracketed.map(Self::read).filter(|phrase| !phrase.servers.is_empty()).collect()
    }

    fn read(text: &'a str) -> Self {
        let mut servers = Vec::new();
        let mut tag = text;
        for word in text.split_inclusive(' ') {
            let number = word.strip_prefix('s').and_then(|rest| numbers(rest).next());
            let follows_name = !servers.is_empty() && (word == "and " || word.starts_with('#'));
            if number.is_none() && !follows_name {
                break;
            }
            servers.extend(number.map(NodeId));
            tag = &tag[word.len()..];
        }
        let range = text.split(' ').find_map(|word| word.strip_prefix('#')).unwrap_or_default();
        Self { text, servers, last_index: numbers(range).last().map(Index), tag }
    }
}

fn numbers<T: std::str::FromStr>(word: &str) -> impl Iterator<Item = T> {
    word.split(|character: char| !character.is_ascii_digit()).map_while(|part| part.parse().ok())
}

#[test]
fn every_phrase_points_at_servers_and_entries_that_are_there() {
    let mut wrong = Vec::new();
    for shipped in all_shipped() {
        let play = shipped.play().expect("it is a play");
        // A rule's play has other texts with the rule on.
        let mended = shipped.name.starts_with("rules/").then(|| play.clone().with_all_rules_on());
        for play in mended.into_iter().chain([play]) {
            wrong.extend(faults(play).iter().map(|fault| format!("{}:{fault}", shipped.name)));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn each_kind_of_bad_pointing_is_detected() {
    for (statement, wanted) in [
        ("note \"[s1 and s2 stored #1-2], and [s3 lacks #2].\"", ""),
        ("note \"[s1], [s2] and [s3]\"", "3 phrases"),
        ("note \"[s1->s2 is cut]\"", "stays on the screen"),
        ("note \"[s1 leads\"", "stays on the screen"),
        ("note \"[s4 leads]\"", "no server s4"),
        ("note \"[s1 and s3 stored #2]\"", "s3 has no #2"),
        ("note \"[s1's #2-3]\"", "s1 has no #3"),
        ("note \"[s1 lacks #2]\"", "s1 has #2"),
        ("ask \"Who?\" | *\"[s1]\" | \"s2\"\nanswer \"s1\"", "cannot point"),
        ("goal leader s1 \"Go.\"\nhint \"[s1]\"\nsolve: flush", "cannot point"),
    ] {
        let text = format!("cluster 3\npreset s1 s2 log=[1 1]\nelect s1\n{statement}");
        let faults = faults(parse_play(&text).expect("it is a play")).join("\n");
        assert!(
            faults.contains(wanted) && faults.is_empty() == wanted.is_empty(),
            "{statement}: {faults}"
        );
    }
}

/// Only a narrow snapshot is drawn as `~`, and a check mark is `*` in ASCII.
#[test]
fn no_text_names_a_symbol_that_the_window_may_draw_differently() {
    for play in all_shipped() {
        for line in play.text.lines() {
            assert!(!line.contains(['~', '✓']), "{}: {line}", play.name);
        }
    }
}

/// Runs a play, and returns what is wrong with its pointing, each with its line number.
fn faults(play: Play) -> Vec<String> {
    let statements = play.statements.clone();
    let mut faults = Vec::new();
    for statement in &statements {
        let all_phrases = Phrase::all_in(&statement_text(statement)).len();
        let text = match &statement.what {
            Instruction::Only(_, instruction) => instruction.words(),
            instruction => instruction.words(),
        };
        if all_phrases > text.map_or(0, |text| Phrase::all_in(text).len()) {
            faults.push(format!("{}: a choice, reply or hint cannot point", statement.place.line));
        }
    }
    let mut simulation = Simulation::open(OpenPlay::new("", play));
    let mut guard = LoopGuard::new("the end of the play");
    while simulation.queue_next_statement() {
        guard.count();
        simulation.run_until_idle();
        let Some((_, statements_done)) = simulation.play() else { break };
        let Some(text) = simulation.narrator().text_at(statements_done - 1) else { continue };
        let line = statements[statements_done - 1].place.line;
        let of_text = faults_of_text(text, simulation.view());
        faults.extend(of_text.iter().map(|fault| format!("{line}: {fault}")));
    }
    faults
}

fn faults_of_text(text: &str, cluster: ClusterView<'_>) -> Vec<String> {
    let mut faults = Vec::new();
    let phrases = Phrase::all_in(text);
    if phrases.len() > PHRASES_MAX {
        faults.push(format!("{} phrases", phrases.len()));
    }
    if without_pointing(text).contains(['[', ']']) {
        faults.push("markup stays on the screen".to_owned());
    }
    for phrase in &phrases {
        let says_lacking = LACKING.iter().any(|words| phrase.tag.starts_with(words));
        for id in &phrase.servers {
            let Some(server) = cluster.nodes().find(|server| server.id() == *id) else {
                faults.push(format!("there is no server {id}"));
                continue;
            };
            // A range is lacking if its end is: it may begin with an entry in conflict.
            let Some(last) = phrase.last_index else { continue };
            match (last <= server.log().last_index(), says_lacking) {
                (false, false) => faults.push(format!("{id} has no #{}", last.0)),
                (true, true) => faults.push(format!("{id} has #{}", last.0)),
                _ => {}
            }
        }
    }
    faults
}
