//! Checks the questions of the practice problems against the specification.
//!
//! Each question is read as a student would read it. Its right choice must describe the specification's state at the
//! answer. Each wrong choice must differ from that, and be what the mistake in its reply gives; the mistakes are worked
//! out here on plain vectors, from the state at the question.

use super::plays::states_at_texts;
use super::state::{Body, Role, Spec, place};
use crate::support::effort::is_long;
use crate::support::practice::{numbers, problems, shared_len};
use granary::exam::{Analysis, Logs};
use granary::play::pointing::without_pointing;
use granary::play::{Instruction, Question, parse_play};
use std::collections::BTreeSet;

/// Returns the choice of a student who makes these mistakes, given the question and the states before and after it.
type Solver = fn(&str, &Spec, &Spec, &[&str]) -> String;

#[test]
fn the_right_choices_are_right_and_each_wrong_one_is_the_mistake_that_its_reply_names() {
    let solvers: [Solver; 5] = [votes, append, repair, commit, loss];
    let mut mistakes_seen = BTreeSet::new();
    let mut quoted_count = 0;
    for (number, play) in problems() {
        let states = states_at_texts(play).unwrap_or_else(|why| panic!("{number}: {why:?}"));
        let mut kind = 0;
        for pair in states.windows(2) {
            let [(Instruction::Ask(question), before), (_, after)] = pair else { continue };
            let text = without_pointing(&question.text);
            let texts: BTreeSet<_> = question.choices.iter().map(|choice| &choice.text).collect();
            assert_eq!(texts.len(), if kind == 4 { 2 } else { 4 }, "{number}: {question:?}");
            for (index, choice) in question.choices.iter().enumerate() {
                let mistakes = choice.reply.as_deref().map(named_mistakes).unwrap_or_default();
                assert_eq!(mistakes.is_empty(), index == question.right, "{number}: {question:?}");
                match solvers.get(kind) {
                    Some(solve) => assert_eq!(
                        *choice.text,
                        solve(&text, before, after, &mistakes),
                        "{number}: {mistakes:?}"
                    ),
                    None => check_possible_log(&text, before, &numbers(&choice.text), &mistakes),
                }
                mistakes_seen.extend(mistakes.into_iter().map(str::to_owned));
            }
            quoted_count += check_quoted_entries(question, before, *number);
            kind += 1;
        }
        assert_eq!(kind, 6, "{number}");
    }
    assert!(quoted_count >= problems().len(), "{quoted_count}");
    // The generator has 45 mistakes, and the short form may miss the rarest ones.
    assert!(mistakes_seen.len() >= if is_long() { 45 } else { 35 }, "{mistakes_seen:#?}");
}

fn named_mistakes(reply: &str) -> Vec<&str> {
    let (sentence, _) = reply.split_once(" (lesson").expect("a reply names a lesson");
    sentence.strip_prefix("That ").expect("a reply names a mistake").split(", and ").collect()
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

pub(super) fn log(spec: &Spec, server: u64) -> Vec<u64> {
    spec.servers[&server].memory.log.iter().map(|entry| entry.term).collect()
}

/// The last term and the length, which compare as §5.4.1 compares logs.
fn log_end(spec: &Spec, server: u64) -> (u64, u64) {
    let memory = &spec.servers[&server].memory;
    (memory.last_term(), memory.last_index())
}

fn term_list(log: &[u64]) -> String {
    log.iter().map(u64::to_string).collect::<Vec<_>>().join(" ")
}

fn votes(question: &str, before: &Spec, after: &Spec, mistakes: &[&str]) -> String {
    let stated = numbers(question);
    let [ref earlier @ .., candidate, term, _, _] = stated[..] else { panic!("{question}") };
    assert_eq!(before.servers[&candidate].term(), term);
    let others = before.servers.values().filter(|it| it.id != candidate);
    for server in others.clone() {
        let stated_vote = match earlier {
            [rival, term, voters @ ..] if *rival == server.id || voters.contains(&server.id) => {
                Some((*rival, *term))
            }
            _ => None,
        };
        assert_eq!(server.memory.vote.map(|vote| (vote, server.term())), stated_vote, "{question}");
    }
    let makes = |name| mistakes.contains(&name);
    let grants = |id: &u64| {
        if mistakes.is_empty() {
            return after.servers[id].memory.vote == Some(candidate);
        }
        let (own, voters) = (log_end(before, candidate), log_end(before, *id));
        let is_bound = before.servers[id].memory.vote.is_some()
            && !makes("lets a server vote twice")
            && (before.servers[id].term() == term || makes("keeps a vote from an old term"));
        let lacks_entries = !log(before, candidate).starts_with(&log(before, *id));
        if is_bound
            || (own == voters && makes("demands a better log"))
            || (lacks_entries && makes("demands all of a voter's entries"))
        {
            return false;
        }
        let is_up_to_date = if makes("compares lengths first") {
            (own.1, own.0) >= (voters.1, voters.0)
        } else {
            own >= voters
        };
        is_up_to_date || (own.0 == voters.0 && makes("ignores lengths when last terms tie"))
    };
    let mut names: Vec<_> =
        others.map(|it| it.id).filter(grants).map(|id| format!("s{id}")).collect();
    let wins = 2 * (names.len() + 1) > before.servers.len();
    assert!(!mistakes.is_empty() || wins == (after.servers[&candidate].role == Role::Leader));
    let last = names.pop().unwrap_or("None".to_owned());
    let list = if names.is_empty() { last } else { format!("{} and {last}", names.join(", ")) };
    format!("{list}; s{candidate} {}", if wins { "wins" } else { "loses" })
}

fn append(question: &str, before: &Spec, after: &Spec, mistakes: &[&str]) -> String {
    let mut stated = numbers(question);
    let stated_commits =
        question.contains("leaderCommit").then(|| (stated.remove(7), stated.remove(2)));
    let [follower, own_term, leader, term, prev, prev_term, ref sent @ ..] = stated[..] else {
        panic!("{question}")
    };
    let on_link = before.messages.values().filter(|it| (it.from, it.to) == (leader, follower));
    let [packet] = on_link.collect::<Vec<_>>()[..] else { panic!("{question}") };
    let Body::Append { prev_index, prev_term: sent_prev_term, entries, commit: told } =
        &packet.body
    else {
        panic!("{question}")
    };
    let server = &before.servers[&follower];
    assert_eq!(
        (server.term(), packet.term, *prev_index, *sent_prev_term),
        (own_term, term, prev, prev_term)
    );
    assert!(entries.iter().map(|entry| &entry.term).eq(sent), "{question}");
    assert!(stated_commits.is_none_or(|it| it == (*told, server.commit)), "{question}");

    let reply = after.messages.values().find(|it| (it.from, it.to) == (follower, leader));
    let mut accepts = matches!(reply.expect("it has replied").body, Body::Ack { .. });
    let mut new = log(after, follower);
    let mut commit = after.servers[&follower].commit;
    let old = log(before, follower);
    let cut = [&old[..place(prev).min(old.len())], sent].concat();
    let covered = prev + sent.len() as u64;
    for mistake in mistakes {
        match *mistake {
            "replies without comparing terms" => {
                accepts = server.memory.term_at(prev) == Some(prev_term);
            }
            "replies without checking the log" => accepts = term >= own_term,
            "rejects a higher term" => accepts &= term <= own_term,
            "expects the log to end at prevLogIndex" => accepts &= old.len() == place(prev),
            "confuses prevLogTerm with the message's term" => accepts &= prev_term == term,
            "rejects a leaderCommit beyond the log" => accepts &= place(*told) <= old.len(),
            "stores the entries before the check" | "cuts the log where the message ends" => {
                new.clone_from(&cut);
            }
            "deletes the mismatched entries" => new.truncate(place(prev) - 1),
            "adds every entry at the end" => new = [&old, sent].concat(),
            "keeps a conflicting log" => new.clone_from(&old),
            "stores only committed entries" => new.truncate(old.len().max(place(*told))),
            "copies leaderCommit" => commit = *told,
            "commits all that the message brings" => commit = covered,
            "ignores leaderCommit" => commit = server.commit,
            "commits before the check" => commit = covered.min(*told),
            unknown => panic!("{unknown}"),
        }
    }
    let verb = if accepts { "accepts" } else { "rejects" };
    match stated_commits {
        Some(_) => format!("It {verb}; commitIndex {commit}"),
        None => format!("It {verb}; log {}", term_list(&new)),
    }
}

fn repair(question: &str, before: &Spec, after: &Spec, mistakes: &[&str]) -> String {
    let [leader, term, follower, _] = numbers(question)[..] else { panic!("{question}") };
    assert_eq!(
        (before.servers[&leader].role, before.servers[&leader].term()),
        (Role::Leader, term)
    );
    let (old, leaders_log) = (log(before, follower), log(before, leader));
    let shared = shared_len(&old, &leaders_log);
    // Each rejection lowers nextIndex by one, and the reply that accepts is still in flight.
    let next_index = |spec: &Spec| place(spec.servers[&leader].followers[&follower].next);
    let mut rejections = next_index(before) - next_index(after);
    let mut replies = after.messages.values().filter(|it| it.from == follower);
    assert!(matches!(replies.next().expect("it has replied").body, Body::Ack { .. }));
    let mut deleted = shared_len(&old, &log(after, follower))..old.len();
    for mistake in mistakes {
        match *mistake {
            "counts back from the follower's end" => rejections = old.len() - shared,
            "counts the accepted message too" => rejections += 1,
            "does not count the first heartbeat" => rejections -= 1,
            "keeps conflicting entries" => deleted.end = deleted.start,
            "deletes only the first conflict" => deleted.end = deleted.start + 1,
            "keeps the first conflicting entry" => deleted.start += 1,
            "deletes only what is overwritten" => deleted.end = leaders_log.len(),
            "deletes the matching entry too" => deleted.start = shared - 1,
            "cuts the log to the leader's length" => deleted.start = leaders_log.len(),
            unknown => panic!("{unknown}"),
        }
    }
    let deleted = match deleted.len() {
        0 => "none".to_owned(),
        1 => format!("#{}", deleted.end),
        _ => format!("#{}-{}", deleted.start + 1, deleted.end),
    };
    format!("Rejections: {rejections}; deletes {deleted}")
}

fn commit(question: &str, before: &Spec, after: &Spec, mistakes: &[&str]) -> String {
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

    let mut matched: Vec<_> = followers.values().map(|it| it.matched).collect();
    matched.sort_unstable();
    let middle = matched.len() / 2;
    let if_own_term = |index: u64| {
        if leader.memory.term_at(index) == Some(term) { commit.max(index) } else { commit }
    };
    let index = match mistakes {
        [] => after.servers[&id].commit,
        ["commits an old entry by counting its copies"] => matched[middle],
        ["forgets the leader's own copy"] => if_own_term(matched[middle - 1]),
        ["copies the index in the reply"] => raised,
        ["lets one follower's copy suffice"] => if_own_term(matched[matched.len() - 1]),
        ["commits what all servers have"] => matched[0],
        ["commits all that the leader has"] => leader.memory.last_index(),
        ["counts one entry beyond each matchIndex"] => if_own_term(matched[middle] + 1),
        ["confuses matchIndex with nextIndex"] => if_own_term(matched[middle] - 1),
        ["commits just the entries from earlier terms"] => {
            log(before, id).partition_point(|it| *it < term) as u64
        }
        unknown => panic!("{unknown:?}"),
    };
    format!("commitIndex {index}")
}

fn loss(question: &str, before: &Spec, after: &Spec, mistakes: &[&str]) -> String {
    let stated = numbers(question);
    let [ref named @ .., index, term] = stated[..] else { panic!("{question}") };
    let holders = |spec: &Spec, index, term| -> Vec<u64> {
        let servers = spec.servers.values();
        servers.filter(|it| it.memory.term_at(index) == Some(term)).map(|it| it.id).collect()
    };
    assert_eq!(named, holders(before, index, term));
    assert!(2 * named.len() > before.servers.len(), "{question}");
    assert!(before.servers.values().all(|server| server.role == Role::Follower));
    // No run can show that an entry is safe, but this proves it by induction. While every log without the entry is
    // behind it, its holders refuse those logs, so every leader has it. Such a leader never deletes it, and leaves any
    // other log either with the entry or as a prefix that ends before it. The entries before it are then safe too.
    let is_safe = |(index, term): (u64, u64)| {
        let holders = holders(before, index, term);
        let mut others = before.servers.keys().filter(|id| !holders.contains(id));
        2 * holders.len() > before.servers.len()
            && others.all(|id| log_end(before, *id) < (term, index))
    };
    let mut this_and_later =
        named.iter().flat_map(|id| (1..).zip(log(before, *id)).skip(place(index) - 1));
    let was_lost = holders(after, index, term).is_empty();
    assert_ne!(was_lost, this_and_later.any(is_safe), "{question}");
    let says_lost = match mistakes {
        [] => was_lost,
        ["assumes that an entry on a majority is safe"] => false,
        ["assumes that any server can become leader"] => true,
        unknown => panic!("{unknown:?}"),
    };
    if says_lost { "Yes: a later leader may replace it" } else { "No: every later leader has it" }
        .to_owned()
}

/// A wrong log must have the flaw that its reply names. The specification must reach the right one.
fn check_possible_log(question: &str, start: &Spec, choice: &[u64], mistakes: &[&str]) {
    let [server, term_max, _] = numbers(question)[..] else { panic!("{question}") };
    let ids = || start.servers.keys().copied();
    let logs: Vec<_> =
        ids().map(|id| if id == server { choice.to_vec() } else { log(start, id) }).collect();
    let first_of = |term: &u64, log: &[u64]| log.iter().position(|it| it == term);
    let is_confirmed = match mistakes {
        ["lets the terms in a log decrease"] => !choice.is_sorted(),
        ["breaks Log Matching"] => logs.iter().any(|other| {
            other.iter().zip(choice).skip(shared_len(other, choice)).any(|(a, b)| a == b)
        }),
        ["begins one term at two indexes"] => logs.iter().any(|other| {
            choice
                .iter()
                .any(|term| other.contains(term) && first_of(term, other) != first_of(term, choice))
        }),
        [] => {
            let rows: Vec<_> = logs.iter().map(|log| term_list(log)).collect();
            let answers =
                Analysis::new(Logs::parse(&rows.join(" / ")).expect("they are logs")).finish();
            let text = answers.origin_play().expect("the logs can occur") + "\nnote \"The end.\"";
            let states = states_at_texts(&parse_play(&text).expect("it is a play"))
                .expect("the run is legal");
            let (_, end) = states.last().expect("the play ends with a note");
            assert!(end.servers.values().all(|it| it.term() <= term_max), "{logs:?}");
            assert!(!ids().any(|id| log(start, id).starts_with(choice)), "{logs:?}");
            ids().map(|id| log(end, id)).eq(logs.iter().cloned())
        }
        unknown => panic!("{unknown:?}"),
    };
    assert!(is_confirmed, "{mistakes:?}: s{server} in {logs:?}");
}
