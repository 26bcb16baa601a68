//! Legend of the signs in the window, and which of them a frame shows. The manual's table is generated from it.
//!
//! The signs are written in Unicode; the drawing code substitutes ASCII where needed.

pub const LEGEND_TITLE: &str = "Signs on the screen";

/// Every sign with its meaning, and the texts by which it is recognised in a frame without colours. In those texts, `9`
/// stands for any number.
#[rustfmt::skip]
pub const SIGNS: &[(&str, &str, &[&str])] = &[
    ("━━╸ 12", "a timer: the ticks until an election starts, or a lease ends", &["timer"]),
    ("► ◄", "a message to or from that server; heartbeats have no label", &["►", "◄"]),
    ("vote?", "on a wire: a vote request; yes and no are replies, #7-8 entries", &["vote?", "pre?", "◄ yes", "◄ no", "9 ►", "◄ has"]),
    ("╌╌╌", "a server that follows no leader; across the rows: a split", &["╌"]),
    ("× ‖", "a cut link, or something lost; a link that holds messages", &["×", "‖"]),
    ("stale", "a leader whose term is over, although it does not know that yet", &["stale"]),
    ("cut off", "a leader that reaches no majority, or hears none", &["cut off"]),
    ("s2 ·· ┆", "the votes or copies so far; a majority fills the slots before ┆", &["┆"]),
    ("#4 #1-3", "an index; a range of entries from one term, in one column", &["#9"]),
    ("4 x=5", "an entry from term 4, with its command", &["[9", " 9 no-op"]),
    ("✓", "this server knows that its log is committed up to here", &["✓"]),
    ("!", "a conflict: a different entry is committed here or earlier", &["! conflict"]),
    ("»4«", "highlighted: a term that an append or a vote request compares", &["»"]),
    ("no-op", "an entry without a command, which a new leader appends", &["no-op"]),
    ("+s4 -s3", "in a log: s4 gets a vote; s3 is removed; ○s5 makes s5 a learner", &["+s9", " -s9", "○s9"]),
    ("c1:2", "after a command: it is from client 1, with serial number 2", &["c9:9"]),
    ("… (qx)", "something is left out (z shows all logs); a long text's checksum", &["…", "..("]),
    ("s1,3 ·", "in Store: servers that agree; a key that is not set", &["s9,9", "s9-9", "·\n"]),
    ("★ ▴ //", "in Time: a leader; a restart; compressed idle ticks", &["─ Time ", "━ Time "]),
    ("m26 r1", "the 26th message; a client's first request", &[" m9", " r9"]),
];

/// The signs that occur in the text of a frame, which must be drawn in Unicode and without colours.
pub(super) fn signs_in(frame: &str) -> Vec<&'static str> {
    let mut text = String::with_capacity(frame.len());
    for character in frame.chars() {
        if !character.is_ascii_digit() {
            text.push(character);
        } else if !text.ends_with('9') {
            text.push('9');
        }
    }
    let shown = SIGNS.iter().filter(|(.., texts)| texts.iter().any(|it| text.contains(it)));
    shown.map(|(sign, ..)| *sign).collect()
}
