//! The reference of the play language, built from the parser's tables.
//!
//! Each word has a description and a runnable example. The examples of fields and events come from running short plays, so
//! they cannot go stale.

use crate::cli::wrap::{HELP_COLUMNS, wrapped};
use granary::check::INVARIANTS;
use granary::cluster::ClusterEvent;
use granary::cluster::event::EVENTS;
use granary::ids::NodeId;
use granary::node::RULES;
use granary::play::condition::{CONDITIONS, MESSAGE_FIELDS};
use granary::play::field::{FIELDS, Field, FieldRow, FieldShape};
use granary::play::field_value::FieldValue;
use granary::play::parse_play;
use granary::play::settings::SETTINGS;
use granary::play::verbs::{GROUPS, verbs};
use granary::session::{BUDGET, Observer, RULE_PLAYS, Run, run_play};
use granary::transport::MessageKind;

const INTRODUCTION: &str = "\
A play is a text, one statement per line; `;` separates several on one line, and # begins a comment. It begins with its \
header: title, size, seed, settings. NODES are `s1 s2 ..`, `all`, `live` or `leader`. A LINK is `s1->s2`, with * for \
any server. A MESSAGE is a link with or without its kind, or a number such as `m17`. OP is =, !=, <, <=, > or >=. Each \
example below is a whole play, or a command line. `granary-tui plays figure-8` prints a longer play.";

/// A play after which every field of a server has an interesting value.
const AFTER_WRITE: &str = "elect s1; settle; submit x=5; settle";

/// Plays that leave messages of different kinds in flight.
const SENDING: [&str; 4] = [
    "elect s1",
    "elect s1; deliver s1->s2 vote",
    "elect s1; flush; submit x=5",
    "elect s1; flush; submit x=5; deliver s1->s2 append",
];

/// Plays for events that no verb's example causes.
const RARE_EVENTS: [&str; 13] = [
    "elect s1; flush; submit x=5; flush",
    "elect s1; flush; elect s1",
    "elect s1; elect s2; flush",
    "elect s1; elect s1; flush",
    "cluster 3; elect s1; deliver s1->s2 vote; elect s2; flush",
    "cluster 3; elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply; dup s1->s2 append; flush",
    "cluster 3; elect s1; flush; lose s1->s2 append; submit x=5; keep; submit y=6; flush",
    "set inflight 1; elect s1; flush; submit x=5; submit y=6",
    "elect s1; settle; sync s2 off; submit x=5; flush; tear s2; restart s2",
    "elect s1; settle; submit x=5; settle; rot s2 1; crash s2; restart s2",
    "elect s1; settle; crash s2; transfer s1 s2; tick 10",
    "tick; set loss 10",
    "cluster 3; break candidate-yields; elect s1; elect s2; flush; settle",
];

/// Lists every verb, setting, condition, field, rule, invariant and event.
pub fn page() -> String {
    let mut page = LanguagePage(wrapped(INTRODUCTION, HELP_COLUMNS).join("\n") + "\n");
    for group in GROUPS {
        page.heading(group.title);
        for verb in group.verbs {
            page.entry(verb.usage, verb.sentence, verb.example);
        }
    }
    page.heading("Settings, with their defaults");
    for row in SETTINGS {
        let (default, example) = (row.default_text(), format!("set {} {}", row.word, row.example));
        page.entry(&[&format!("set {default}")], row.sentence, &example);
    }
    page.conditions();
    page.fields();
    page.heading("Rules, for `break` and `mend`; the plays show what happens without them");
    for row in RULES {
        let example = format!("granary-tui run rules/{}", row.word);
        page.entry(&[row.word], row.sentence, &example);
    }
    page.heading("Invariants, for `violation`");
    for row in INVARIANTS {
        let broken = format!("expect violation {}\n", row.word);
        let play = RULE_PLAYS.iter().find(|play| play.text.contains(&broken));
        let example = play.map_or_else(
            || format!("elect s1; settle; expect no violation {}", row.word),
            |play| format!("granary-tui run {}", play.name),
        );
        page.entry(&[row.word], row.sentence, &example);
    }
    page.events();
    page.0
}

struct LanguagePage(String);

impl LanguagePage {
    fn heading(&mut self, title: &str) {
        self.0.extend(["\n", title, "\n\n"]);
    }

    /// Adds an entry: syntax, description, and an example unless it is empty.
    fn entry(&mut self, usage: &[&str], sentence: &str, example: &str) {
        for line in usage {
            self.0.extend(["  ", line, "\n"]);
        }
        for line in wrapped(sentence, HELP_COLUMNS - 4) {
            self.0.extend(["    ", &line, "\n"]);
        }
        if !example.is_empty() {
            let example = example.replace('\n', "\n             ");
            self.0.extend(["    Example: ", &example, "\n"]);
        }
    }

    fn conditions(&mut self) {
        self.heading("Conditions, for `expect` and `until`");
        self.entry(
            &["s1 FIELD OP VALUE .."],
            "The server is like this.",
            "elect s1; flush; expect s1 role=leader term=1",
        );
        self.entry(
            &["NAME = OUTCOME"],
            "What the request of that name got: ok, \"VALUE\", none, pending, refused or unknown.",
            "elect s1; settle; submit x=5 as write; settle; expect write = ok",
        );
        self.entry(
            &["CONDITION and CONDITION .."],
            "All of them hold.",
            "elect s1; flush; expect leader s1 and leaders = 1",
        );
        for row in CONDITIONS {
            self.entry(row.usage, row.sentence, row.example);
        }
    }

    fn fields(&mut self) {
        self.heading("Fields of a server");
        let written = run_example(AFTER_WRITE, &mut EventNames::default());
        let node = written.view().node(NodeId(1)).expect("there is a first node");
        for row in FIELDS {
            let (usage, field) = example_of(row);
            let example = format!("{AFTER_WRITE}; expect s1 {field}={}", field.read(node));
            self.entry(&[&usage], row.sentence, &example);
        }
        self.heading("Fields of a message");
        let sending = SENDING.map(|play| (play, run_example(play, &mut EventNames::default())));
        for field in MESSAGE_FIELDS {
            let word = field.word;
            let mut examples = sending.iter().flat_map(|(play, run)| {
                let flights = run.view().flights();
                flights.filter_map(move |flight| {
                    let envelope = &flight.envelope;
                    let reading = FieldValue::of_message(envelope, field)?;
                    let (from, to) = (envelope.from, envelope.to);
                    let kind = envelope.message.kind().word();
                    Some(format!("{play}; expect message {from}->{to} {kind} {word}={reading}"))
                })
            });
            self.entry(&[word], field.sentence, &examples.next().unwrap_or_default());
        }
        let kinds: Vec<_> = MessageKind::ALL.iter().map(|(_, word)| *word).collect();
        self.entry(&["KIND"], &format!("A kind of message: {}.", kinds.join(", ")), "");
    }

    fn events(&mut self) {
        self.heading("Events, for `event`");
        let plays = RARE_EVENTS.into_iter().chain(verbs().map(|verb| verb.example));
        let plays = plays.filter(|play| !play.is_empty() && !play.contains('\n'));
        let seen: Vec<_> = plays
            .map(|play| {
                let mut seen = EventNames::default();
                run_example(play, &mut seen);
                (play, seen)
            })
            .collect();
        for row in EVENTS.iter() {
            let shows = seen.iter().filter(|(_, seen)| seen.0.contains(&row.word));
            let play = shows.min_by_key(|(play, _)| play.len());
            let example = play.map(|(play, _)| format!("{play}; expect event {}", row.word));
            self.entry(&[row.word], row.sentence, &example.unwrap_or_default());
        }
    }
}

/// A field's syntax, and an instance of it.
fn example_of(row: &FieldRow) -> (String, Field) {
    let word = row.word;
    match &row.shape {
        FieldShape::Plain(field) => (word.to_owned(), field.clone()),
        FieldShape::OfKey(field) => (format!("{word}.KEY"), field("x".into())),
        FieldShape::OfNode(field) => (format!("{word}.s1"), field(NodeId(2))),
    }
}

/// Runs one of this page's plays to its end.
fn run_example(play: &str, seen: &mut EventNames) -> Run {
    let play = parse_play(play).expect("a play of this page is one");
    run_play(&play, BUDGET, seen).0
}

/// Collects the names of the events that occur.
#[derive(Default)]
struct EventNames(Vec<&'static str>);

impl Observer for EventNames {
    fn happened(&mut self, events: &[ClusterEvent]) {
        self.0.extend(events.iter().map(|event| event.fact.word()));
    }
}
