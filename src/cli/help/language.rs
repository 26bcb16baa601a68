//! The reference of the play language, built from the parser's tables.
//!
//! Each word has a description and a runnable example. The examples of fields and events come from running short plays, so
//! they cannot go stale.

use crate::cli::wrap::wrapped;
use crate::raft::ids::NodeId;
use crate::raft::node::RULES;
use crate::raft::transport::MessageKind;
use crate::session::{BUDGET, Observer, RULE_PLAYS, Run, run_play};
use crate::sim::check::INVARIANTS;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EVENTS;
use crate::sim::play::condition::{CONDITIONS, MESSAGE_FIELDS, MessageField};
use crate::sim::play::field::{FIELDS, Field, FieldRow, FieldShape};
use crate::sim::play::field_value::FieldValue;
use crate::sim::play::parse_play;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::verbs::{GROUPS, verbs};

const INTRODUCTION: &str = "\
A play is a text, one statement per line; `;` separates several on one line, and # begins a comment. It begins with its \
header: title, size, seed, settings. NODES are `s1 s2 ..`, `all`, `live` or `leader`. A LINK is `s1->s2`, with * for \
any server. A MESSAGE is a link with or without its kind, or a number such as `m17`. OP is =, !=, <, <=, > or >=. A \
quoted string can hold the escapes \\\", \\\\, \\$, \\n, \\r, \\t, \\e, \\x00 to \\x7f, and \\u{9b}. In a key or \
a value, \\x80 to \\xff are single bytes. Each \
example below is a whole play, or a command line. `granary-tui plays figure-8` prints a longer play.";

/// A play after which every field of a server has an interesting value.
const AFTER_WRITE: &str = "elect s1; settle; submit x=5; settle";

/// Plays that leave messages of different kinds in flight.
const MESSAGE_PLAYS: [&str; 4] = [
    "elect s1",
    "elect s1; deliver s1->s2 vote",
    "elect s1; flush; submit x=5",
    "elect s1; flush; submit x=5; deliver s1->s2 append",
];

/// Plays for events that no verb's example causes.
const RARE_EVENT_PLAYS: [&str; 13] = [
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
    let mut page = LanguagePage { text: wrapped("", INTRODUCTION).join("\n") + "\n" };
    for group in GROUPS {
        page.heading(group.title);
        for verb in group.verbs {
            page.entry(verb.usage, verb.sentence, verb.example);
        }
    }
    page.heading("Settings, with their defaults");
    for row in SETTINGS {
        let default = row.default_text();
        let example = format!("set {} {}", row.word, row.example);
        page.entry(&[&format!("set {default}")], row.sentence, &example);
    }
    page.text += "\nA new window without a play or --do begins with `set pipeline off`.\n";
    page.conditions();
    page.server_fields();
    page.message_fields();
    page.heading("Rules, for `break` and `mend`; the plays show what happens without them");
    for row in RULES {
        let example = format!("granary-tui run rules/{}", row.word);
        page.entry(&[row.word], row.sentence, &example);
    }
    page.heading("Invariants, for `violation`");
    for row in INVARIANTS {
        let expectation = format!("expect violation {}\n", row.word);
        let example = match RULE_PLAYS.iter().find(|play| play.text.contains(&expectation)) {
            Some(play) => format!("granary-tui run {}", play.name),
            None => format!("elect s1; settle; expect no violation {}", row.word),
        };
        page.entry(&[row.word], row.sentence, &example);
    }
    page.events();
    page.text
}

struct LanguagePage {
    text: String,
}

impl LanguagePage {
    fn heading(&mut self, title: &str) {
        self.text.extend(["\n", title, "\n\n"]);
    }

    /// Adds an entry: syntax, description, and an example unless it is empty.
    fn entry(&mut self, usage: &[&str], sentence: &str, example: &str) {
        for line in usage {
            self.text.extend(["  ", line, "\n"]);
        }
        let indent = "    ";
        for line in wrapped(indent, sentence) {
            self.text.extend([&line, "\n"]);
        }
        if !example.is_empty() {
            // Align further lines with the first.
            let example = example.replace('\n', "\n             ");
            self.text.extend([indent, "Example: ", &example, "\n"]);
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
            "What the request of that name got: ok, \"VALUE\", none, error, pending, refused, unknown or lost.",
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

    fn server_fields(&mut self) {
        self.heading("Fields of a server");
        let example_run = ExampleRun::new(AFTER_WRITE);
        let node = example_run.run.view().node(NodeId(1)).expect("every cluster has s1");
        for row in FIELDS {
            let (usage, field) = usage_and_instance(row);
            let example = format!("{AFTER_WRITE}; expect s1 {field}={}", field.read(node));
            self.entry(&[&usage], row.sentence, &example);
        }
    }

    fn message_fields(&mut self) {
        self.heading("Fields of a message");
        let example_runs = MESSAGE_PLAYS.map(ExampleRun::new);
        for field in MESSAGE_FIELDS {
            let example = example_runs.iter().find_map(|run| run.message_example(field));
            self.entry(&[field.word], field.sentence, &example.unwrap_or_default());
        }
        let kinds: Vec<_> = MessageKind::ALL.iter().map(|(_, word)| *word).collect();
        self.entry(&["KIND"], &format!("A kind of message: {}.", kinds.join(", ")), "");
    }

    fn events(&mut self) {
        self.heading("Events, for `event`");
        let example_runs: Vec<_> = RARE_EVENT_PLAYS
            .into_iter()
            .chain(verbs().map(|verb| verb.example))
            .filter(|play| !play.is_empty() && !play.contains('\n'))
            .map(ExampleRun::new)
            .collect();
        for row in EVENTS.iter() {
            let runs_with_event =
                example_runs.iter().filter(|run| run.event_names.contains(&row.word));
            let example = match runs_with_event.min_by_key(|run| run.play.len()) {
                Some(shortest) => format!("{}; expect event {}", shortest.play, row.word),
                None => String::new(),
            };
            self.entry(&[row.word], row.sentence, &example);
        }
    }
}

/// Returns a field's syntax, such as `kv.KEY`, and a concrete field for the example.
fn usage_and_instance(row: &FieldRow) -> (String, Field) {
    let word = row.word;
    match &row.shape {
        FieldShape::Plain(field) => (word.to_owned(), field.clone()),
        FieldShape::OfKey(field) => (format!("{word}.KEY"), field("x".into())),
        FieldShape::OfNode(field) => (format!("{word}.s1"), field(NodeId(2))),
    }
}

/// One of this page's plays, run to its end.
struct ExampleRun {
    play: &'static str,
    run: Run,
    event_names: Vec<&'static str>,
}

impl ExampleRun {
    fn new(play: &'static str) -> Self {
        let parsed_play = parse_play(play).expect("the examples are valid plays");
        let mut event_names = EventNames::default();
        let (run, _) = run_play(&parsed_play, BUDGET, &mut event_names);
        Self { play, run, event_names: event_names.0 }
    }

    /// The play with an expectation about `field`, for the first message in flight that has this field.
    fn message_example(&self, field: MessageField) -> Option<String> {
        self.run.view().messages_in_flight().find_map(|flight| {
            let envelope = &flight.envelope;
            let value = FieldValue::of_message(envelope, field)?;
            let link = format!("{}->{}", envelope.from, envelope.to);
            let kind = envelope.message.kind().word();
            Some(format!("{}; expect message {link} {kind} {}={value}", self.play, field.word))
        })
    }
}

#[derive(Default)]
struct EventNames(Vec<&'static str>);

impl Observer for EventNames {
    fn happened(&mut self, events: &[ClusterEvent]) {
        self.0.extend(events.iter().map(|event| event.fact.word()));
    }
}
