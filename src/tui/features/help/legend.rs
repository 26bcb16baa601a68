//! Legend of the signs in the window, and which of them a frame shows. The manual's table is generated from it.
//!
//! The signs are written in Unicode; the drawing code substitutes ASCII where needed.

pub const LEGEND_TITLE: &str = "Signs on the screen";

/// Every sign with its meaning, and the texts by which it is recognised in a frame without colours. In those texts, `9`
/// stands for any number, and `→` for any arrow.
#[rustfmt::skip]
pub const SIGNS: &[(&str, &str, &[&str])] = &[
    ("★ ☆", "a leader; one that is stale, in a minority, or hears no majority", &["★", "☆"]),
    ("◆ ● ✗", "a candidate; a follower; a server that is down", &["◆", "●", "DOWN"]),
    ("○ out", "a server without a vote; `out` if it believes that it has one", &["○"]),
    ("timer", "the bar on a card: the ticks until that server starts an election", &["timer", "━─", "╸"]),
    ("4✓ x=5", "an entry from term 4; it is marked and filled once known to be committed", &["▏9", "▏ 9"]),
    ("match", "the last index that a follower confirmed to the leader; 0: none yet", &["next match"]),
    ("!4", "a conflict: a different entry is committed here or earlier", &["!9", "! 9"]),
    ("✗4 x=5", "below or after a log: an entry that was deleted or lost", &["✗9", "✗ 9", "✗ #9", " deleted"]),
    ("no-op", "an entry without a command, which a new leader appends", &["no-op"]),
    ("hidden", "entries that are out of view (z shows all), or keys in Store (K)", &["9 hidden"]),
    ("· ◂ ≠ =", "a key is not set (·); a store lags or differs (◂ ≠), or agrees (=)", &["│◂", "≠", "·\n", "│="]),
    ("+s4 -s3", "in a log: s4 gets a vote; s3 is removed; ○s5 makes s5 a learner", &["+s9", " -s9", "○s9"]),
    ("next ▸7", "the leader's nextIndex for a follower; a repair is trying nextIndex 7", &["▸#9", "next match"]),
    ("»4«", "highlighted in colour: a term that an append or a vote request compares", &["«", "»"]),
    ("▮▮▯··", "a candidate has two votes and needs one more", &["▮", "▯"]),
    ("▸s3", "beside a role, or on a card in Network: it voted for s3", &["▸s9 ", "voted s9", "CANDIDATE"]),
    ("• ·", "on a link: a heartbeat (an append without entries); its reply", &["•", "heartbeat", "·→", "→·"]),
    ("? #7-8", "on a link: a vote request; entries 7 and 8; #6? checks entry 6", &["vote?", "?→", "→?", "#9?", "#9→", "→#9", "#9-9→", "#→", "→#"]),
    ("yes no", "on a link: a reply, which may be shortened to y, n or a red arrow", &["yes", "no→", "→no", "y→", "→y", "n→", "→n", "repl"]),
    ("◇ 3?", "a pre-candidate; on a link: would you vote for me in term 3?", &["PRE", "PreVote", "pre-vote"]),
    ("★ ▸ ✗", "in the lanes of Why: the sender; who acts on it; who never got it", &["─▸", "◂─"]),
    ("▪ ▴ //", "in Time: a commit; a restart; compressed idle ticks; ◇: a timeout", &["─ Time ", "━ Time "]),
    ("4 of 5", "the size of the largest connected group; split 12│345 lists all groups", &["connected", "split 9", "QUORUM"]),
    ("off", "a rule of Raft is switched off: ! lists the rules", &["rule off", "rules off"]),
    ("SLOW", "the clock has slowed down for an election, a write or a repair", &["SLOW"]),
    ("#4 m26", "index 4 of a log; the 26th message; r1 is a client's first request", &["#9", " m9", " r9"]),
    ("━▶ ━▷ ·", "the delivered message; the selected one, in flight; any other", &["▶", "◀", "▲", "▼", "▷", "◁", "△", "▽"]),
    ("╳ ‖", "on a link: messages from the nearer server are lost; they are held", &["╳", "‖"]),
    ("ok7 ✗", "on a link: a reply that confirms the entries up to 7; a lost message", &["has #9", "ok9", " lost"]),
    ("2× +3", "on a link: two such messages; three more messages follow", &["9×"]),
    ("#1-3", "above a log: these entries are from one term, and share a cell", &["▏9✓ …", "▏9  …"]),
    ("IN PAST", "you have gone back, and the run continues beyond this moment", &["IN PAST"]),
    ("minority", "a leader that reaches too few servers for a majority", &["minority"]),
    ("stale", "a leader whose term is over, although it does not know that yet", &["stale"]),
    ("hears 1", "the number of servers whose messages can reach this leader", &["hears 9"]),
    ("2-way 2", "the number of servers that this leader can both reach and hear", &["9-way 9"]),
    ("#5 term 3", "on a snapshot: the last entry that it replaces", &["snapshot"]),
    ("c1:2", "after a command: it is from client 1, with serial number 2", &["c9:9"]),
    ("s1,3-5", "in Store: these servers agree, so they share a column or row", &["s9,9", "s9-9"]),
    ("+2 keys", "further keys, which do not fit or are dummy keys", &["+9 key"]),
    ("(qx)", "after a shortened key or value: a checksum", &["…(", "..("]),
    ("grey", "an outdated value, a command on a server that is down, a stopped timer", &[]),
];

/// The signs that occur in the text of a frame, which must be drawn in Unicode and without colours.
pub(super) fn signs_in(frame: &str) -> Vec<&'static str> {
    let mut text = String::with_capacity(frame.len());
    for character in frame.chars() {
        if "←↑↓↖↗↘↙".contains(character) {
            text.push('→');
        } else if !character.is_ascii_digit() {
            text.push(character);
        } else if !text.ends_with('9') {
            text.push('9');
        }
    }
    let shown = SIGNS.iter().filter(|(.., texts)| texts.iter().any(|it| text.contains(it)));
    shown.map(|(sign, ..)| *sign).collect()
}
