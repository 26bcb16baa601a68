//! Checks the questions of the practice problems against the specification.
//!
//! Each question is read as a student would read it. Its right choice must describe the specification's state at the
//! answer. Each wrong choice must differ from that, and be what the mistake in its reply gives; the mistakes are worked
//! out here on plain vectors, from the state at the question.

use super::plays::states_at_texts;
use super::state::{Body, Role, Spec, place};
use crate::support::practice::problems;
use granary::play::pointing::without_pointing;
use granary::play::{Instruction, Question};
use std::collections::BTreeSet;

/// The choice that is right, and for each mistake the beginning of its reply and the choice that it leads to.
struct Key {
    right: String,
    mistakes: Vec<(&'static str, String)>,
}

#[test]
fn the_right_choices_are_right_and_each_wrong_one_is_the_mistake_that_its_reply_names() {
    let mut mistakes_seen = BTreeSet::new();
    let mut quoted_count = 0;
    for (number, play) in problems() {
        let states = states_at_texts(play).unwrap_or_else(|why| panic!("{number}: {why:?}"));
        let mut keys = [votes, append, repair, commit, loss].into_iter();
        for pair in states.windows(2) {
            let [(Instruction::Ask(question), before), (_, after)] = pair else { continue };
            let key = keys.next().expect("there are five questions");
            let key = key(&without_pointing(&question.text), before, after);
            quoted_count += check_quoted_entries(question, before, *number);
            mistakes_seen.extend(check(question, &key, *number));
        }
        assert!(keys.next().is_none(), "{number}");
    }
    assert!(quoted_count >= problems().len(), "{quoted_count}");
    assert_eq!(mistakes_seen.len(), 14, "{mistakes_seen:#?}");
}

/// Returns the mistakes that the question uses.
fn check(question: &Question, key: &Key, number: u64) -> Vec<&'static str> {
    assert!(question.choices.len() >= 2, "{number}: {question:?}");
    let mut used = Vec::new();
    for (index, choice) in question.choices.iter().enumerate() {
        assert_eq!(*choice.text == key.right, index == question.right, "{number}: {question:?}");
        if index != question.right {
            let reply = choice.reply.as_deref().unwrap_or_default();
            let named = key.mistakes.iter().find(|(start, _)| reply.starts_with(start));
            let (mistake, result) = named.unwrap_or_else(|| panic!("{number}: {reply}"));
            assert_eq!(*choice.text, *result, "{number}: {question:?}");
            assert!(reply.contains('#') && reply.contains("(lesson "), "{number}: {reply}");
            used.push(*mistake);
        }
    }
    used
}

/// Checks each entry that a reply quotes with its term, as in `s2's #5 has term 3`. Returns their number.
fn check_quoted_entries(question: &Question, before: &Spec, number: u64) -> usize {
    let mut count = 0;
    for reply in question.choices.iter().filter_map(|choice| choice.reply.as_deref()) {
        let words: Vec<_> = reply.split(' ').collect();
        for start in 0..words.len() {
            let ([owner, index, "has", "term", term, ..]
            | [owner, index, "is", "from", "term", term, ..]) = words[start..]
            else {
                continue;
            };
            if let [server, index, term] = numbers(&format!("{owner} {index} {term}"))[..] {
                let actual = before.servers[&server].memory.term_at(index);
                assert!(!owner.ends_with("'s") || actual == Some(term), "{number}: {reply}");
                count += 1;
            }
        }
    }
    count
}

/// The numbers in a text, including those in the names of servers.
fn numbers(text: &str) -> Vec<u64> {
    text.split(|it: char| !it.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect()
}

fn log(spec: &Spec, server: u64) -> Vec<u64> {
    spec.servers[&server].memory.log.iter().map(|entry| entry.term).collect()
}

/// The last term and the length, which compare as §5.4.1 compares logs.
fn log_end(spec: &Spec, server: u64) -> (u64, u64) {
    let memory = &spec.servers[&server].memory;
    (memory.last_term(), memory.last_index())
}

fn shared_len(left: &[u64], right: &[u64]) -> usize {
    left.iter().zip(right).take_while(|(left, right)| left == right).count()
}

fn votes(question: &str, before: &Spec, after: &Spec) -> Key {
    let [candidate, term, _, _] = numbers(question)[..] else { panic!("{question}") };
    assert_eq!(before.servers[&candidate].term(), term);
    let choice = |grants: &dyn Fn(u64) -> bool| {
        let voters = before.servers.keys().filter(|id| **id != candidate && grants(**id));
        let mut names: Vec<_> = voters.map(|id| format!("s{id}")).collect();
        let result = if 2 * (names.len() + 1) > before.servers.len() { "wins" } else { "loses" };
        let last = names.pop().unwrap_or("None".to_owned());
        let list = if names.is_empty() { last } else { format!("{} and {last}", names.join(", ")) };
        format!("{list}; s{candidate} {result}")
    };
    let right = choice(&|id| after.servers[&id].memory.vote == Some(candidate));
    assert_eq!(right.ends_with("wins"), after.servers[&candidate].role == Role::Leader);
    let end = |id| log_end(before, id);
    let mistakes = vec![
        ("That compares only lengths", choice(&|id| end(candidate).1 >= end(id).1)),
        ("That demands a better log", choice(&|id| end(candidate) > end(id))),
    ];
    Key { right, mistakes }
}

fn append(question: &str, before: &Spec, after: &Spec) -> Key {
    let stated = numbers(question);
    let [follower, leader, term, prev, prev_term, ref sent @ .., _] = stated[..] else {
        panic!("{question}")
    };
    let on_link = before.messages.values().filter(|it| (it.from, it.to) == (leader, follower));
    let [packet] = on_link.collect::<Vec<_>>()[..] else { panic!("{question}") };
    let Body::Append { prev_index, prev_term: sent_prev_term, entries, .. } = &packet.body else {
        panic!("{question}")
    };
    assert_eq!((packet.term, *prev_index, *sent_prev_term), (term, prev, prev_term));
    assert!(entries.iter().map(|entry| &entry.term).eq(sent), "{question}");

    let choice = |verb: &str, log: &[u64]| {
        let terms: Vec<_> = log.iter().map(u64::to_string).collect();
        format!("It {verb}; log {}", terms.join(" "))
    };
    let reply = after.messages.values().find(|it| (it.from, it.to) == (follower, leader));
    let is_accepted = matches!(reply.expect("it has replied").body, Body::Ack { .. });
    let right = choice(if is_accepted { "accepts" } else { "rejects" }, &log(after, follower));
    let old = log(before, follower);
    let cut = [&old[..place(prev)], sent].concat();
    let merged = if old.starts_with(&cut) { &old } else { &cut };
    let with_tail = [&cut, old.get(cut.len()..).unwrap_or_default()].concat();
    let mut mistakes = vec![
        ("That ignores prevLogTerm", choice("accepts", merged)),
        ("That keeps a conflicting entry", choice("accepts", &old)),
        ("That keeps entries after a conflict", choice("accepts", &with_tail)),
        ("That cuts the log where the message ends", choice("accepts", &cut)),
    ];
    if question.contains("a late copy") {
        mistakes.push(("That rejects a message for being old", choice("rejects", &old)));
    }
    if old.len() > log(before, leader).len() {
        mistakes.push(("That lets the longer log win", choice("rejects", &old)));
    }
    Key { right, mistakes }
}

fn repair(question: &str, before: &Spec, after: &Spec) -> Key {
    let [leader, term, follower, _] = numbers(question)[..] else { panic!("{question}") };
    assert_eq!(
        (before.servers[&leader].role, before.servers[&leader].term()),
        (Role::Leader, term)
    );
    let old = log(before, follower);
    let choice = |rejections: usize, kept: usize| {
        let deleted = match old.len() - kept {
            0 => "none".to_owned(),
            1 => format!("#{}", old.len()),
            _ => format!("#{}-{}", kept + 1, old.len()),
        };
        format!("Rejections: {rejections}; deletes {deleted}")
    };
    // Each rejection lowers nextIndex by one, and the reply that accepts is still in flight.
    let next_index = |spec: &Spec| place(spec.servers[&leader].followers[&follower].next);
    let rejections = next_index(before) - next_index(after);
    let mut replies = after.messages.values().filter(|it| it.from == follower);
    assert!(matches!(replies.next().expect("it has replied").body, Body::Ack { .. }));
    let leaders_log = log(before, leader);
    let shared = shared_len(&old, &leaders_log);
    let mut mistakes =
        vec![("That counts one rejection per entry", choice(old.len() - shared, shared))];
    if old.len() > leaders_log.len() {
        mistakes.push(("That keeps the longer log", choice(rejections, old.len())));
    }
    Key { right: choice(rejections, shared_len(&old, &log(after, follower))), mistakes }
}

fn commit(question: &str, before: &Spec, after: &Spec) -> Key {
    let stated = numbers(question);
    let [id, term, commit, ref values @ .., follower, raised, _] = stated[..] else {
        panic!("{question}")
    };
    let leader = &before.servers[&id];
    assert_eq!((leader.role, leader.term(), leader.commit), (Role::Leader, term, commit));
    let known = leader.followers.iter().flat_map(|(id, follower)| [follower.matched, *id]);
    assert_eq!(values, known.collect::<Vec<_>>(), "{question}");
    let followers = &after.servers[&id].followers;
    assert_eq!(followers[&follower].matched, raised);

    let choice = |own_copies: usize, is_any_term_enough: bool| {
        let is_committed = |index: &u64| {
            let copies = followers.values().filter(|it| it.matched >= *index).count();
            leader.is_majority(copies + own_copies)
                && (is_any_term_enough || leader.memory.term_at(*index) == Some(term))
        };
        let highest = (commit..=leader.memory.last_index()).rfind(is_committed);
        format!("commitIndex {}", highest.unwrap_or(commit))
    };
    let mistakes = vec![
        ("That commits an old entry by counting", choice(1, true)),
        ("That forgets the leader's own copy", choice(0, false)),
    ];
    Key { right: format!("commitIndex {}", after.servers[&id].commit), mistakes }
}

fn loss(question: &str, before: &Spec, after: &Spec) -> Key {
    const YES: &str = "Yes: a later leader may replace it";
    const NO: &str = "No: every later leader has it";
    let stated = numbers(question);
    let [ref named @ .., index, term] = stated[..] else { panic!("{question}") };
    let holders = |spec: &Spec| -> Vec<u64> {
        let servers = spec.servers.values();
        servers.filter(|it| it.memory.term_at(index) == Some(term)).map(|it| it.id).collect()
    };
    assert_eq!(named, holders(before));
    assert!(2 * named.len() > before.servers.len(), "{question}");
    assert!(before.servers.values().all(|server| server.role == Role::Follower));
    if holders(after).is_empty() {
        let mistakes = vec![("That assumes that an entry on a majority is safe", NO.to_owned())];
        return Key { right: YES.to_owned(), mistakes };
    }
    // No run can show that an entry is safe, but this proves it by induction. While every log without the entry is
    // behind it, its holders refuse those logs, so every leader has it. Such a leader never deletes it, and leaves any
    // other log either with the entry or as a prefix that ends before it.
    let mut others = before.servers.keys().filter(|id| !named.contains(id));
    assert!(others.all(|id| log_end(before, *id) < (term, index)), "{question}");
    let mistakes = vec![("That assumes that an entry is safe only once all", YES.to_owned())];
    Key { right: NO.to_owned(), mistakes }
}
