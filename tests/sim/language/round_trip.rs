//! Round trips of the play language: a printed statement, header or play parses back to the same value.

use crate::sim::language::play;
use crate::support::choices::{Choices, random};
use granary::cluster::Setup;
use granary::cluster::action::Links;
use granary::cluster::action::{
    Action, Cut, Damage, Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction,
    NodeAction, NodeSelector, Pick, Request, RequestTarget, Tear,
};
use granary::cluster::event::{ArmedCrash, Setting};
use granary::command::Serial;
use granary::ids::{Index, NodeId, Term};
use granary::node::settings::Backtrack;
use granary::node::{ChangeKind, MemberChange, RULES, Role, Rules};
use granary::play::condition::{
    Bound, Comparison, Condition, ExpectedOutcome, FieldTest, MESSAGE_FIELDS, Operator, Same, Value,
};
use granary::play::field::{FIELDS, Field, FieldShape, FieldType};
use granary::play::log_literal::{EntryKind, EntryRun};
use granary::play::print::{header_text, play_text, statement_text};
use granary::play::statement::{Allowed, Choice};
use granary::play::{
    Half, Instruction, LogLiteral, Name, NamesInUse, ParseError, Question, SourcePosition,
    Statement, Text, parse_line,
};
use granary::transport::{MessageKind, MessageNumber};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

fn node(choices: &mut Choices<'_>) -> NodeId {
    NodeId(choices.within(1, 5))
}

fn two_nodes(choices: &mut Choices<'_>) -> (NodeId, NodeId) {
    let (one, further) = (choices.within(1, 5), choices.within(0, 3));
    (NodeId(one), NodeId((one + further) % 5 + 1))
}

fn node_list(choices: &mut Choices<'_>) -> Vec<NodeId> {
    choices.several(1..=4, node).into_iter().collect::<BTreeSet<_>>().into_iter().collect()
}

fn nodes(choices: &mut Choices<'_>) -> NodeSelector {
    match choices.below(4) {
        0 => NodeSelector::All,
        1 => NodeSelector::Live,
        2 => NodeSelector::Leader,
        _ => NodeSelector::These(node_list(choices)),
    }
}

fn up_to(choices: &mut Choices<'_>, most: u64) -> u64 {
    choices.number() % (most + 1)
}

fn count(choices: &mut Choices<'_>) -> u64 {
    1 + up_to(choices, 999_999)
}

/// A range within 1 to a million, at most 8 wide.
fn range(choices: &mut Choices<'_>) -> (u64, u64) {
    let (least, more) = (count(choices), choices.within(0, 8));
    (least, (least + more).min(1_000_000))
}

fn index(choices: &mut Choices<'_>) -> Index {
    Index(1 + up_to(choices, (1 << 63) - 1))
}

fn link(choices: &mut Choices<'_>) -> Link {
    let (from, to) = (choices.maybe(node), choices.maybe(node));
    Link { from, to: to.filter(|to| from != Some(*to)) }
}

fn traffic(choices: &mut Choices<'_>) -> MessageFilter {
    let link = link(choices);
    MessageFilter { link, kind: choices.maybe(|choices| choices.one_of(&MessageKind::ALL).0) }
}

fn message(choices: &mut Choices<'_>) -> MessageChoice {
    if choices.boolean() {
        MessageChoice::On(traffic(choices))
    } else {
        MessageChoice::Number(MessageNumber(choices.number().max(1)))
    }
}

fn pick(choices: &mut Choices<'_>) -> Pick {
    choices.one_of(&[Pick::First, Pick::Last, Pick::All])
}

/// Any character except a line feed.
fn letter(choices: &mut Choices<'_>) -> char {
    let wide = match choices.below(3) {
        0 => u64::from(choices.byte()),
        1 => choices.seed(),
        _ => up_to(choices, u64::from(u32::from(char::MAX))),
    };
    let letter = u32::try_from(wide).ok().and_then(char::from_u32);
    letter.filter(|letter| *letter != '\n').unwrap_or('x')
}

/// A text that is hard to quote, or a random one.
fn words(choices: &mut Choices<'_>) -> Arc<str> {
    const HARD: [&str; 25] = [
        "s1",
        "m17",
        "none",
        "$i",
        "$",
        "\\",
        "\"",
        "a b",
        "ü",
        "\t",
        "x.y",
        "a-",
        "-a",
        "#",
        "set",
        "as",
        "leader",
        "\u{feff}",
        "a$i",
        "\r",
        "007",
        "\u{feff}x",
        "=",
        "max",
        "from",
    ];
    if choices.boolean() {
        choices.one_of(&HARD).into()
    } else {
        choices.several(1..=12, letter).into_iter().collect::<String>().into()
    }
}

fn text(choices: &mut Choices<'_>) -> Arc<[u8]> {
    words(choices).as_bytes().into()
}

/// A lowercase word.
fn word(choices: &mut Choices<'_>) -> String {
    choices.several(1..=4, |choices| char::from(b'a' + choices.byte() % 26)).into_iter().collect()
}

fn mark(choices: &mut Choices<'_>) -> Arc<str> {
    format!("{}-{}", word(choices), choices.below(1000)).into()
}

fn request(choices: &mut Choices<'_>) -> Action {
    let asked = choices.maybe(node).map_or(RequestTarget::Leader, RequestTarget::Node);
    let key = text(choices);
    let set = |choices: &mut Choices<'_>| {
        let (key, value) = (text(choices), text(choices));
        Request::Set { key, value }
    };
    let request = match choices.below(9) {
        0 => Request::Set { key, value: text(choices) },
        1 => Request::Set { key, value: Arc::from(&b""[..]) },
        2 => Request::Delete { key },
        3 => Request::Get { key },
        4 => Request::Read { key },
        5 => {
            let serial = Serial { client: count(choices), number: count(choices) };
            Request::Numbered { serial, what: Arc::new(Request::Delete { key }) }
        }
        6 => Request::Together(choices.several(2..=4, set).into()),
        7 => Request::Increment { key, by: choices.one_of(&[i64::MIN, -1, 0, 7, i64::MAX]) },
        _ => {
            let kinds =
                [ChangeKind::Learner, ChangeKind::Promote, ChangeKind::Add, ChangeKind::Remove];
            Request::Members(MemberChange { what: choices.one_of(&kinds), node: node(choices) })
        }
    };
    Action::Submit(asked, request)
}

fn on_nodes(choices: &mut Choices<'_>) -> Action {
    let nodes = nodes(choices);
    let action = match choices.below(18) {
        0 => NodeAction::Tick(count(choices)),
        1 => NodeAction::Elect,
        2 => NodeAction::Timeout(choices.maybe(count)),
        3 => NodeAction::Heartbeat,
        4 => NodeAction::Snapshot(choices.maybe(index)),
        5 => NodeAction::Tear(tear(choices)),
        6 => NodeAction::Rot(index(choices), choices.one_of(&[Damage::Zeros, Damage::Bit])),
        7 => NodeAction::Crash,
        8 => NodeAction::CrashAt(ArmedCrash::AtSync),
        9 => NodeAction::CrashAt(ArmedCrash::AtSend(count(choices))),
        10 => NodeAction::Restart,
        11 => NodeAction::Wipe,
        12 => NodeAction::Pause,
        13 => NodeAction::Resume,
        14 => NodeAction::Clock(choices.maybe(|choices| choices.within(100, 10_000)).unwrap_or(0)),
        15 => NodeAction::Sync(choices.boolean()),
        16 => NodeAction::CrashAt(ArmedCrash::WriteFails),
        _ => NodeAction::SyncNow,
    };
    Action::Node(nodes, action)
}

fn tear(choices: &mut Choices<'_>) -> Tear {
    match choices.below(3) {
        0 => Tear::Half,
        1 => Tear::Bytes(count(choices)),
        _ => {
            let sectors = choices.several(1..=4, |choices| choices.within(0, 8));
            Tear::Zero(sectors.into_iter().collect::<BTreeSet<_>>().into_iter().collect())
        }
    }
}

fn on_cluster(choices: &mut Choices<'_>) -> Action {
    match choices.below(13) {
        0 => Action::Tick(count(choices)),
        1 => Action::Step(count(choices)),
        2 => Action::Flush,
        3 => Action::Settle,
        4 => Action::Load(choices.maybe(count)),
        5 => {
            let (least, most) = range(choices);
            Action::Set(Setting::Delay(least, most))
        }
        6 => Action::Set(Setting::Loss(choices.within(0, 100))),
        7 => Action::Set(Setting::Duplicate(choices.within(0, 100))),
        8 => Action::Set(Setting::Sync(up_to(choices, 1_000_000))),
        9 => Action::Set(feature(choices)),
        10 => Action::Set(Setting::Election(choices.maybe(range))),
        11 => Action::SetRule(RULES[choices.below(RULES.len())].name, choices.boolean()),
        _ => Action::Isolate(nodes(choices)),
    }
}

fn on_messages(choices: &mut Choices<'_>) -> Action {
    let (which, pick) = (message(choices), pick(choices));
    match choices.below(4) {
        0 => Action::Message(which, pick, MessageAction::Deliver),
        1 => Action::Message(which, pick, MessageAction::Drop),
        2 => {
            let one = choices.one_of(&[Pick::First, Pick::Last]);
            Action::Message(which, one, MessageAction::Duplicate)
        }
        _ => Action::Message(which, pick, MessageAction::Delay(count(choices))),
    }
}

fn on_network(choices: &mut Choices<'_>) -> Action {
    let (a, b) = two_nodes(choices);
    Action::Network(match choices.below(14) {
        0 => NetworkAction::Hold(traffic(choices)),
        1 => NetworkAction::Release(choices.maybe(traffic)),
        2 => NetworkAction::Lose(traffic(choices)),
        3 => NetworkAction::Keep(choices.maybe(traffic)),
        4 => NetworkAction::Cut(Cut::Between(a, b)),
        5 => NetworkAction::Cut(Cut::OneWay(a, b)),
        6 => NetworkAction::Heal(Heal::Everything),
        7 => NetworkAction::Heal(Heal::Between(a, b)),
        8 => NetworkAction::Heal(Heal::OneWay(a, b)),
        9 => NetworkAction::Heal(Heal::Node(a)),
        10 => NetworkAction::Latency(Links::Of(a), choices.within(0, 200)),
        11 => NetworkAction::Latency(Links::OneWay(traffic(choices).link), choices.within(0, 2)),
        12 => {
            let groups = [a, b].map(|node| [node].into_iter().collect());
            NetworkAction::Latency(Links::Between(groups.into()), choices.within(0, 200))
        }
        _ => NetworkAction::Partition(groups(choices)),
    })
}

fn groups(choices: &mut Choices<'_>) -> Vec<Vec<NodeId>> {
    let mut groups = vec![vec![NodeId(1)], Vec::new(), Vec::new()];
    for node in (2..=5).map(NodeId) {
        // Some are in no group.
        if let Some(group) = groups.get_mut(choices.below(4)) {
            group.push(node);
        }
    }
    groups.retain(|group| !group.is_empty());
    groups
}

fn any_action(choices: &mut Choices<'_>) -> Action {
    match choices.below(5) {
        0 => on_cluster(choices),
        1 => on_messages(choices),
        2 => on_network(choices),
        3 => request(choices),
        _ => on_nodes(choices),
    }
}

fn action(choices: &mut Choices<'_>) -> Instruction {
    if choices.below(10) == 0 {
        let name = Name::new(&format!("{}_{}", word(choices), choices.below(1000)));
        let action = request(choices);
        // A batch of requests cannot have a name.
        let are_several = matches!(action, Action::Submit(_, Request::Together(_)));
        return Instruction::Act { action, name: name.filter(|_| !are_several) };
    }
    Instruction::act(any_action(choices))
}

fn rules(choices: &mut Choices<'_>) -> Rules {
    let broken = choices.several(0..=3, |choices| RULES[choices.below(RULES.len())].name);
    broken.into_iter().fold(Rules::ALL, |rules, rule| rules.with(rule, false))
}

fn bound(choices: &mut Choices<'_>) -> Bound {
    let operators = [
        Operator::Equal,
        Operator::NotEqual,
        Operator::Less,
        Operator::AtMost,
        Operator::More,
        Operator::AtLeast,
    ];
    Bound { operator: choices.one_of(&operators), number: up_to(choices, 1 << 63) }
}

fn log(choices: &mut Choices<'_>) -> LogLiteral {
    let kinds = [EntryKind::Command, EntryKind::Noop, EntryKind::Members];
    LogLiteral::new(choices.several(0..=5, |choices| EntryRun {
        term: Term(choices.within(1, 4)),
        kind: choices.one_of(&kinds),
        count: choices.within(1, 3),
    }))
}

fn comparison(choices: &mut Choices<'_>, takes: FieldType) -> Comparison {
    const ROLES: [Role; 5] =
        [Role::Follower, Role::Candidate, Role::Leader, Role::PreCandidate, Role::Learner];
    let is = choices.boolean();
    let value = match takes {
        FieldType::Number => return Comparison::Number(bound(choices)),
        FieldType::Role => Value::Role(choices.maybe(|choices| choices.one_of(&ROLES))),
        FieldType::Node => Value::Node(choices.maybe(node)),
        FieldType::Log => Value::Log(log(choices)),
        FieldType::Bindings => {
            let bindings = choices.several(0..=3, |choices| (text(choices), text(choices)));
            Value::Bindings(bindings.into_iter().collect::<BTreeMap<_, _>>().into())
        }
        FieldType::Text => Value::Text(choices.maybe(text)),
        FieldType::Nodes => Value::Nodes(choices.several(0..=3, node).into_iter().collect()),
        FieldType::YesNo => Value::YesNo(choices.boolean()),
        other => panic!("no value is generated for {other:?}"),
    };
    Comparison::Value { is, value }
}

fn test(choices: &mut Choices<'_>) -> FieldTest {
    let plain = FIELDS.iter().filter_map(|row| match &row.shape {
        FieldShape::Plain(field) => Some((field.clone(), row.takes)),
        _ => None,
    });
    let plain: Vec<_> = plain.collect();
    let (field, takes) = match choices.below(6) {
        0 => (Field::Key(choices.several(1..=3, word).join(".").into()), FieldType::Text),
        1 => (Field::Match(node(choices)), FieldType::Number),
        2 => (Field::Next(node(choices)), FieldType::Number),
        _ => choices.one_of(&plain),
    };
    FieldTest { field, with: comparison(choices, takes) }
}

fn expected(choices: &mut Choices<'_>) -> ExpectedOutcome {
    match choices.below(6) {
        0 => ExpectedOutcome::Ok,
        1 => ExpectedOutcome::None,
        2 => ExpectedOutcome::Pending,
        3 => ExpectedOutcome::Refused,
        4 => ExpectedOutcome::Unknown,
        _ => ExpectedOutcome::Value(text(choices)),
    }
}

fn condition(choices: &mut Choices<'_>) -> Condition {
    if choices.below(4) == 0 {
        Condition::Each(choices.several(2..=3, single_condition))
    } else {
        single_condition(choices)
    }
}

fn single_condition(choices: &mut Choices<'_>) -> Condition {
    match choices.below(12) {
        0 => Condition::Leader(choices.maybe(node)),
        1 => Condition::NoLeader,
        2 => Condition::Leaders(bound(choices)),
        3 => Condition::Quiet,
        4 => {
            let one = match nodes(choices) {
                NodeSelector::These(nodes) => NodeSelector::These(vec![nodes[0]]),
                others => others,
            };
            Condition::At(one, choices.several(1..=3, test))
        }
        5 => {
            let several = Some(nodes(choices)).filter(|nodes| *nodes != NodeSelector::Leader);
            Condition::Same(
                choices.one_of(&[Same::Log, Same::Kv]),
                several.unwrap_or(NodeSelector::All),
            )
        }
        6 => Condition::Request {
            name: Name::new("r1").expect("a free word"),
            is: choices.boolean(),
            outcome: expected(choices),
        },
        7 => Condition::Inflight(traffic(choices), bound(choices)),
        8 => Condition::Sent(traffic(choices), bound(choices)),
        9 => Condition::Rejected(link(choices), bound(choices)),
        10 => {
            let field = &MESSAGE_FIELDS[choices.below(MESSAGE_FIELDS.len())];
            Condition::Message(traffic(choices), field, comparison(choices, field.takes))
        }
        _ => Condition::Event {
            kind: "vote-denied",
            node: choices.maybe(node),
            detail: choices.maybe(|choices| format!("{}-{}", word(choices), word(choices)).into()),
        },
    }
}

fn instruction(choices: &mut Choices<'_>) -> Instruction {
    match choices.below(12) {
        0 => {
            let max = choices.maybe(|choices| up_to(choices, 1_000_000)).unwrap_or(1000);
            Instruction::Until { condition: condition(choices), max }
        }
        1 => Instruction::ResetCounters,
        2 => Instruction::Note(note_text(choices)),
        3 => {
            let half = choices.one_of(&[Half::Broken, Half::Whole]);
            let of_half = if choices.boolean() {
                Instruction::Expect(condition(choices))
            } else {
                Instruction::Note(note_text(choices))
            };
            Instruction::Only(half, Box::new(of_half))
        }
        4 => Instruction::Mark(mark(choices)),
        5..=7 => Instruction::Expect(condition(choices)),
        _ => action(choices),
    }
}

fn note_text(choices: &mut Choices<'_>) -> Text {
    Text { words: words(choices), kv: choices.boolean() }
}

fn question(choices: &mut Choices<'_>) -> Question {
    let choice =
        |choices: &mut Choices<'_>| Choice { text: words(choices), reply: choices.maybe(words) };
    let (text, answers) = (words(choices), choices.several(2..=4, choice));
    Question { text, right: choices.below(answers.len()), choices: answers }
}

/// Statements that are valid only together.
fn lesson(choices: &mut Choices<'_>) -> Vec<Instruction> {
    match choices.below(3) {
        0 => vec![
            Instruction::Ask(question(choices).into()),
            Instruction::Answer(note_text(choices)),
        ],
        1 => {
            let name = mark(choices);
            vec![Instruction::Mark(name.clone()), Instruction::Back(name)]
        }
        _ => {
            let allowed = |choices: &mut Choices<'_>| Allowed {
                beginning: choices.one_of(&["crash", "set delay", "submit s1"]).into(),
                times: choices.maybe(count),
            };
            vec![
                Instruction::Goal(condition(choices), note_text(choices)),
                Instruction::Allow(choices.several(1..=3, allowed)),
                Instruction::Need(condition(choices), words(choices)),
                Instruction::Hint(choices.maybe(words)),
                Instruction::Solve(Box::new(action(choices))),
            ]
        }
    }
}

fn setup(choices: &mut Choices<'_>) -> Setup {
    let mut setup = Setup {
        nodes: choices.within(1, 9),
        seed: choices.number(),
        sync_ticks: up_to(choices, 1_000_000),
        rules: rules(choices),
        ..Setup::default()
    };
    setup.node.election_ticks = choices.maybe(|choices| {
        let least = choices.within(50, 59);
        (least, least + choices.within(0, 8))
    });
    setup.node.heartbeat_ticks = choices.within(1, 49);
    setup.node.noop = choices.boolean();
    setup.node.batch_entries_max = count(choices);
    setup.node.snapshot_entries = choices.maybe(count);
    setup.node.inflight_max = count(choices);
    setup.node.backtrack = choices.one_of(&[Backtrack::One, Backtrack::Term]);
    setup.network.delay_min = choices.within(1, 8);
    setup.network.delay_max = setup.network.delay_min + choices.within(0, 2);
    setup.network.loss_percent = choices.within(0, 100);
    setup.network.duplicate_percent = choices.within(0, 100);
    setup.network.link_queue_max = count(choices);
    setup
}

/// Random cases per test.
const EXECUTIONS: usize = 3000;

/// Prints the instructions, and returns the text with the result of parsing it.
fn read_back(instructions: &[Instruction]) -> (String, Result<Vec<Instruction>, ParseError>) {
    let place = SourcePosition { line: 1, column: 1 };
    let text = |what: &Instruction| statement_text(&Statement { place, what: what.clone() });
    let text = instructions.iter().map(text).collect::<Vec<_>>().join("\n");
    let mut names = NamesInUse::default();
    names.insert(Name::new("r1").expect("a free word"));
    let read = parse_line(&text, &Setup::default(), &names);
    let read = read.map(|all| all.into_iter().map(|one| one.what).collect());
    (text, read)
}

#[test]
fn a_printed_statement_parses_back_to_itself() {
    random!(150, EXECUTIONS, |input| {
        let instruction = instruction(&mut Choices::of(input));
        let (text, read) = read_back(std::slice::from_ref(&instruction));
        assert_eq!(read, Ok(vec![instruction]), "{text}");
    });
}

#[test]
fn printed_lesson_statements_parse_back_to_themselves() {
    random!(250, EXECUTIONS, |input| {
        let lesson = lesson(&mut Choices::of(input));
        let needs_violation = matches!(&lesson[..], [Instruction::Goal(..), .., Instruction::Solve(what)]
            if matches!(**what, Instruction::Act { action: Action::SetRule(_, false), .. }));
        if !needs_violation {
            let (text, read) = read_back(&lesson);
            assert_eq!(read, Ok(lesson), "{text}");
        }
    });
}

#[test]
fn a_printed_header_parses_back_to_itself() {
    random!(150, EXECUTIONS, |input| {
        let mut choices = Choices::of(input);
        let (setup, title) = (setup(&mut choices), words(&mut choices));
        let text = header_text(Some(&title), None, &setup);
        let read = play(&text);
        assert_eq!(read.title.as_deref(), Some(&*title));
        assert_eq!(read.setup, setup, "{text}");
    });
}

#[test]
fn a_printed_play_parses_back_with_its_presets() {
    let text = "title \"T\"\nabout \"A\"\ncluster 3\npreset s1 s2 term=4 vote=s1 log=[1 2n 4] commit=2\n\
                preset s3 term=0\nrepeat 2: tick $i; submit x=5 as r$i\nuntil leader max 3";
    let first = play(text);
    let printed = play_text(&first);
    let again = play(&printed);
    assert_eq!((&again.title, &again.about), (&first.title, &first.about));
    assert_eq!(again.setup, first.setup, "{printed}");
    let instructions = |statements: &[Statement]| -> Vec<Instruction> {
        statements.iter().map(|s| s.what.clone()).collect()
    };
    assert_eq!(instructions(&again.statements), instructions(&first.statements));
    assert_eq!(play_text(&again), printed);
    assert!(printed.contains("preset s3 term=0\n"), "{printed}");
}

#[test]
fn alternative_spellings_are_printed_in_canonical_form() {
    for (text, canonical) in [
        ("tick 1", "tick"),
        ("tick s2 s1 01", "tick s1 s2"),
        ("step 007", "step 7"),
        ("crash s1 at send 1", "crash s1 at send"),
        ("clock s1 2.50", "clock s1 2.5"),
        ("clock s1 10.000", "clock s1 10"),
        ("clock s1 0.0", "clock s1 0"),
        ("submit leader x = 5 as r", "submit set x 5 as r"),
        ("submit s1 \"s2\"=\"s3\"", "submit s1 set \"s2\" s3"),
        ("set delay 2..2", "set delay 2"),
        ("partition s2 s1|s4", "partition s1 s2 | s4"),
        ("hold s1 -> * append", "hold s1->* append"),
        ("until leader max 1000", "until leader"),
        ("expect inflight *->* = 0", "expect inflight = 0"),
        ("expect inflight *->* vote=0", "expect inflight *->* vote = 0"),
        ("expect s1 log=[1x2 2nx2] kv.x=\"5\"", "expect s1 log=[1 1 2n 2n] kv.x=5"),
        ("expect s1 kv.x != \"none\" votes={s2 s1}", "expect s1 kv.x!=\"none\" votes={s1 s2}"),
        ("expect s1 kv={ y=1 \"x y\"=2 }", "expect s1 kv={\"x y\"=2 y=1}"),
        ("expect same log all", "expect same log"),
        ("note \"\\$i $ \\\\\"", "note \"\\$i $ \\\\\""),
    ] {
        let statements = parse_line(text, &Setup::default(), &NamesInUse::default());
        let statements = statements.expect("a line");
        assert_eq!(statement_text(&statements[0]), canonical, "{text}");
    }
}

fn feature(choices: &mut Choices<'_>) -> Setting {
    let is_on = choices.boolean();
    let number = choices.within(1, 1_000_000);
    match choices.within(0, 7) {
        0 => Setting::Noop(is_on),
        1 => Setting::PreVote(is_on),
        2 => Setting::CheckQuorum(is_on),
        3 => Setting::Lease(is_on),
        4 => Setting::FollowerReads(is_on),
        5 => Setting::Heartbeat(number),
        6 => Setting::Snapshot(is_on.then_some(number)),
        _ => Setting::Backtrack(if is_on { Backtrack::Term } else { Backtrack::One }),
    }
}
