//! Shortens a client's key or value so that it cannot be mistaken for another one.
//!
//! An excerpt is used only if it fits no other known text. So two texts never look alike, even if different panes shorten
//! them to different widths.

use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::log::RaftLog;
use crate::raft::log::wire::decode_command;
use crate::raft::text::{escaped_prefix, in_quotes, visible_bytes};
use crate::sim::cluster::action::Request;
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::Range;

/// The least width in which any two texts can be told apart: that of `…(qx)`.
pub(crate) const DISTINCT_WIDTH_MIN: u16 = 5;
/// How many entries or keys are compared on each side of a position. No pane shows more.
pub(crate) const NEIGHBOURS: usize = 100;
/// Comparing a longer text would slow a frame down, so it always gets a checksum.
const COMPARED_BYTES_MAX: usize = 512;
/// An excerpt is tried where a text differs from this many of its neighbours on each side, in alphabetical order.
const SIMILAR_MAX: usize = 3;
const LETTERS: u32 = 26;

/// How a text is measured and cut.
pub(crate) struct Ruler {
    pub(crate) ellipsis: String,
    pub(crate) width: fn(&str) -> usize,
    /// The longest start of a text that fits into a width.
    pub(crate) head: fn(&str, usize) -> &str,
    pub(crate) tail: fn(&str, usize) -> &str,
}

/// The part of a text that is kept if that is enough to identify it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Keep {
    Start,
    End,
    BothEnds,
}

/// The keys and values that may be shown together, escaped.
pub(crate) struct ClientTexts(BTreeSet<String>);

/// The parts of a text that are shown. An ellipsis stands for what lies between them.
struct Excerpt<'t> {
    head: &'t str,
    middle: &'t str,
    tail: &'t str,
}

impl ClientTexts {
    pub(crate) fn new<'a>(texts: impl IntoIterator<Item = &'a [u8]>) -> Self {
        let texts: BTreeSet<_> =
            texts.into_iter().filter(|text| text.len() <= COMPARED_BYTES_MAX).collect();
        Self(texts.into_iter().map(escaped).collect())
    }

    /// Shortens a text that is wider than `width`. If no excerpt identifies it, a checksum follows its start: `aaa…(qx)`.
    pub(crate) fn shorten(&self, bytes: &[u8], width: usize, keep: Keep, ruler: &Ruler) -> String {
        let is_compared = bytes.len() <= COMPARED_BYTES_MAX;
        let text = if is_compared {
            escaped(bytes)
        } else {
            escaped_prefix(bytes, width.max(COMPARED_BYTES_MAX)).0.into_owned()
        };
        let room = width.saturating_sub((ruler.width)(&ruler.ellipsis));
        let start = |width| Excerpt { head: (ruler.head)(&text, width), middle: "", tail: "" };
        if is_compared && let Some(excerpt) = self.unique_excerpt(&text, room, keep, ruler) {
            return excerpt.joined(ruler);
        }
        let Some(start) = room.checked_sub("(qx)".len()).map(start) else {
            return start(room).joined(ruler);
        };
        let earlier = self.matching(&start).take_while(|other| *other < text.as_str());
        let own = if is_compared { text.as_bytes() } else { bytes };
        format!("{}({})", start.joined(ruler), checksum(own, earlier))
    }

    /// `room` is the width without the first ellipsis.
    fn unique_excerpt<'t>(
        &self,
        text: &'t str,
        room: usize,
        keep: Keep,
        ruler: &Ruler,
    ) -> Option<Excerpt<'t>> {
        let half = (ruler.width)((ruler.head)(text, room / 2));
        let [start, end, both] = [(room, 0), (0, room), (half, room - half)];
        let widths = match keep {
            Keep::Start => [start, end, both],
            Keep::End => [end, start, both],
            Keep::BothEnds => [both, start, end],
        };
        let ends = widths.into_iter().map(|(head_width, tail_width)| Excerpt {
            head: (ruler.head)(text, head_width),
            middle: "",
            tail: (ruler.tail)(text, tail_width),
        });
        let is_unique = |excerpt: &Excerpt<'_>| self.matching(excerpt).all(|other| other == text);
        ends.filter(|it| !it.head.is_empty() || !it.tail.is_empty()).find(is_unique).or_else(|| {
            let differences = self.differences(text);
            differences.flat_map(|offset| around(text, offset, room, ruler)).find(is_unique)
        })
    }

    /// The texts for which an excerpt could stand, in order.
    fn matching(&self, excerpt: &Excerpt<'_>) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str).filter(|text| {
            let rest = text.strip_prefix(excerpt.head).and_then(|it| it.strip_suffix(excerpt.tail));
            rest.is_some_and(|rest| !rest.is_empty() && rest.contains(excerpt.middle))
        })
    }

    /// The offsets at which a text first differs from the most similar ones.
    fn differences(&self, text: &str) -> impl Iterator<Item = usize> + use<> {
        let before = self.0.range::<str, _>((Unbounded, Excluded(text))).rev().take(SIMILAR_MAX);
        let after = self.0.range::<str, _>((Excluded(text), Unbounded)).take(SIMILAR_MAX);
        let offset = |other: &String| {
            let offset = text.bytes().zip(other.bytes()).position(|(own, other)| own != other)?;
            (0..=offset).rfind(|it| text.is_char_boundary(*it))
        };
        let offsets: BTreeSet<_> = before.chain(after).filter_map(offset).collect();
        offsets.into_iter().rev()
    }
}

/// Two letters that depend only on the text, unless one of the `earlier` texts has taken them.
fn checksum<'t>(text: &[u8], earlier: impl Iterator<Item = &'t str>) -> String {
    const CODE_COUNT: u32 = LETTERS * LETTERS;
    let mut taken = BTreeSet::new();
    let mut take = |text: &[u8]| {
        let first = crc32fast::hash(text) % CODE_COUNT;
        (first..CODE_COUNT).chain(0..first).find(|code| taken.insert(*code)).unwrap_or(first)
    };
    for other in earlier {
        take(other.as_bytes());
    }
    let code = take(text);
    let letter = |digit| char::from_u32(u32::from('a') + digit);
    [code / LETTERS, code % LETTERS].into_iter().filter_map(letter).collect()
}

impl Excerpt<'_> {
    fn joined(&self, ruler: &Ruler) -> String {
        let ellipsis = ruler.ellipsis.as_str();
        let Self { head, middle, tail } = self;
        let second_ellipsis = if middle.is_empty() { "" } else { ellipsis };
        format!("{head}{ellipsis}{middle}{second_ellipsis}{tail}")
    }
}

/// The excerpts that show the text at `offset`: alone, with its start, or with its end. They begin with the whole word if
/// it is short, or else one character earlier.
fn around<'t>(text: &'t str, offset: usize, room: usize, ruler: &Ruler) -> Vec<Excerpt<'t>> {
    let room = room.saturating_sub((ruler.width)(&ruler.ellipsis));
    let before = &text[..offset];
    let word_start = before.trim_end_matches(|it: char| it.is_ascii_alphanumeric()).len();
    let word_start = Some(word_start).filter(|start| offset - start <= room / 2);
    let mut excerpts = Vec::new();
    for start in word_start.into_iter().chain([offset - (ruler.tail)(before, 1).len()]) {
        for (head_width, tail_width) in [(0, 0), (room / 3, 0), (0, room / 3)] {
            let head = (ruler.head)(text, head_width);
            let middle = (ruler.head)(&text[start..], room - head_width - tail_width);
            let tail = (ruler.tail)(text, tail_width);
            let gaps: [Range<usize>; 2] =
                [head.len()..start, start + middle.len()..text.len() - tail.len()];
            if !middle.is_empty() && !gaps.iter().any(Range::is_empty) {
                excerpts.push(Excerpt { head, middle, tail });
            }
        }
    }
    excerpts
}

/// Escapes a text. Quotes show that it is empty, or that it begins or ends with a space.
pub(crate) fn escaped(bytes: &[u8]) -> String {
    let text = visible_bytes(bytes);
    if text.is_empty() || text.trim() != text { in_quotes(&text) } else { text.into_owned() }
}

/// The keys and values in the entries around an index. Beyond the end of the log, those in its last entries.
pub(crate) fn in_log(log: &RaftLog, index: Index) -> impl Iterator<Item = &[u8]> {
    let count = 2 * NEIGHBOURS;
    let last = index.0.saturating_add(NEIGHBOURS as u64).min(log.last_index().0);
    let entries = log.iter_from(Index(last.saturating_sub(count as u64)).next()).take(count);
    entries.filter_map(|entry| decode_command(entry.payload.as_bytes()).ok()).flat_map(operands)
}

/// The key and the value in a request.
pub(crate) fn in_request(request: &Request) -> impl Iterator<Item = &[u8]> {
    request.key().into_iter().chain(request.as_command().into_iter().flat_map(operands))
}

fn operands(command: Command<'_>) -> impl Iterator<Item = &[u8]> {
    command.value().into_iter().chain([command.key()])
}
