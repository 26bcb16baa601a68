//! Places the remarks on the rows. A row has at most one on its log, one on its role, and one from a play's text.
//!
//! A remark stands behind its row's log where it fits. Otherwise it hangs on the line below, from its entry or its role,
//! and begins with its server's name. Rows that are one line apart share a last line instead.
//! [`super::log_remarks`] and [`super::role_remarks`] have the words.

use super::entries::term_x;
use super::measures::width;
use super::seating::Seat;
use super::{Context, log_remarks, role_remarks};
use crate::raft::ids::{Index, NodeId};
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::placed::{Ink, Part, Phrase, Placed};
use ratatui::layout::Rect;

/// One wording of a remark, for each place at which it may stand.
#[derive(Default)]
pub(super) struct Wording {
    pub(super) behind_log: Option<Phrase>,
    pub(super) hanging: Option<Phrase>,
    /// For the line below, without a hook: the second phrase begins below the entry, and the first leads up to it.
    pub(super) below_entry: Option<[Phrase; 2]>,
    /// For a branch that carries no message.
    pub(super) on_branch: Option<Phrase>,
}

pub(super) struct Remark {
    /// The entry that it is about. Without one, it is about the role.
    pub(super) index: Option<Index>,
    /// Longest first.
    pub(super) wordings: Vec<Wording>,
}

impl Wording {
    /// A text that is too short to make sense anywhere but on its own row.
    pub(super) fn behind_log(phrase: Phrase) -> Self {
        Self { behind_log: Some(phrase), ..Self::default() }
    }

    /// A predicate, such as `has no #5`. It gets a subject where it hangs.
    pub(super) fn about(subject: &str, predicate: Phrase) -> Self {
        let hanging = Phrase::of(format!("{subject} "), predicate.first_ink()).then(&predicate);
        Self { behind_log: Some(predicate), hanging: Some(hanging), ..Self::default() }
    }
}

pub(super) fn place(context: &Context<'_>, placed: &mut Placed) {
    let seats = &context.seating.seats;
    for seat in seats {
        if let Some(tag) = log_remarks::tag(context, seat.row) {
            place_near_row(context, seat, &tag, placed);
        }
    }
    // A remark on a log takes the shared line before it gives up any words.
    for seat in seats {
        let Some(Remark { index, wordings }) = log_remarks::of(context, seat.row, placed) else {
            continue;
        };
        let spot = wordings.iter().find_map(|it| {
            on_own_row(context, seat, index, it, placed)
                .or_else(|| on_shared_line(context, it, placed))
        });
        write(spot, seat.row.server, placed);
    }
    for seat in seats {
        place_near_row(context, seat, &role_remarks::of(context, seat.row), placed);
    }
    let position = (context.measures.logs.start + 1, placed.area.y);
    if let Some(heading) = role_remarks::ballot_heading(context.picture)
        && placed.is_free(position, columns(&heading))
    {
        placed.put(position, heading, Ink::Label, Part::Heading);
    }
}

/// Uses the shared line only if no wording fits on the remark's own row.
fn place_near_row(context: &Context<'_>, seat: &Seat<'_>, remark: &Remark, placed: &mut Placed) {
    let wordings = || remark.wordings.iter();
    let own = wordings().find_map(|it| on_own_row(context, seat, remark.index, it, placed));
    let spot = own.or_else(|| wordings().find_map(|it| on_shared_line(context, it, placed)));
    write(spot, seat.row.server, placed);
}

fn write(spot: Spot, server: NodeId, placed: &mut Placed) {
    if let Some((position, phrase)) = spot {
        placed.write(position, phrase, Part::Remark(server));
    }
}

fn on_own_row(
    context: &Context<'_>,
    seat: &Seat<'_>,
    index: Option<Index>,
    wording: &Wording,
    placed: &Placed,
) -> Spot {
    let behind = wording.behind_log.as_ref().and_then(|it| behind_log(context, seat, it, placed));
    behind
        .or_else(|| below_entry(context, seat, index?, wording.below_entry.as_ref()?, placed))
        .or_else(|| hanging(context, seat, index, wording.hanging.as_ref()?, placed))
        .or_else(|| on_branch(context, seat, wording.on_branch.as_ref()?, placed))
}

/// After the remarks that are on that line already.
fn on_shared_line(context: &Context<'_>, wording: &Wording, placed: &Placed) -> Spot {
    let y = context.seating.shared_line?;
    let ends =
        placed.labels.iter().filter(|label| label.area.y == y).map(|label| label.area.right() + 1);
    let position = (ends.max().unwrap_or(context.measures.branch.start), y);
    // The spaces keep the text apart from a split line that it lies on.
    let phrase = Phrase::of(" ", Ink::Label).then(wording.hanging.as_ref()?).and(" ", Ink::Label);
    placed.is_free(position, phrase.width()).then_some((position, phrase))
}

type Spot = Option<((u16, u16), Phrase)>;

/// Whether a phrase fits at a position, with a free cell on each side.
fn fits(placed: &Placed, (x, y): (u16, u16), phrase: &Phrase) -> bool {
    x > 0 && placed.is_free((x - 1, y), phrase.width().saturating_add(2))
}

fn behind_log(context: &Context<'_>, seat: &Seat<'_>, phrase: &Phrase, placed: &Placed) -> Spot {
    let entries = placed.entries.iter().map(|entry| entry.area);
    let areas = entries.chain(placed.labels.iter().map(|label| label.area));
    let end = areas.filter(|area| area.y == seat.y).map(Rect::right).max().unwrap_or(0);
    let logs_start = context.measures.logs.start;
    let position = (if end > logs_start { end + 2 } else { logs_start + 1 }, seat.y);
    fits(placed, position, phrase).then(|| (position, phrase.clone()))
}

fn below_entry(
    context: &Context<'_>,
    seat: &Seat<'_>,
    index: Index,
    [lead, rest]: &[Phrase; 2],
    placed: &Placed,
) -> Spot {
    let y = context.seating.line_below(seat)?;
    let phrase = Phrase::of(" ", Ink::Label).then(lead).then(rest).and(" ", Ink::Label);
    let x = term_x(context, placed.column_of(index)?).checked_sub(1 + lead.width())?;
    placed.is_free((x, y), phrase.width()).then_some(((x, y), phrase))
}

/// The hook stands below the entry or the role. The text follows it, or else comes before it.
fn hanging(
    context: &Context<'_>,
    seat: &Seat<'_>,
    index: Option<Index>,
    phrase: &Phrase,
    placed: &Placed,
) -> Spot {
    let y = context.seating.line_below(seat)?;
    let hook_x = index.and_then(|index| index_x(context, index, placed));
    let hook_x = hook_x.unwrap_or(context.measures.name.start);
    let [opening, closing] = context.drawing.theme.signs.hooks;
    // The outer spaces keep the text apart from a split line that it lies on.
    let after = Phrase::of(format!(" {opening} "), Ink::Label).then(phrase).and(" ", Ink::Label);
    let before = Phrase::of(" ", Ink::Label).then(phrase).and(format!(" {closing} "), Ink::Label);
    let before_x = (hook_x + 2).checked_sub(before.width());
    let is_right_of_trunk = |x: &u16| *x >= context.measures.branch.start;
    [(Some(hook_x - 1), after), (before_x.filter(is_right_of_trunk), before)]
        .into_iter()
        .filter_map(|(x, phrase)| Some(((x?, y), phrase)))
        .find(|(position, phrase)| placed.is_free(*position, phrase.width()))
}

/// The cell of an index's terms, or the end of the columns for the index after them.
fn index_x(context: &Context<'_>, index: Index, placed: &Placed) -> Option<u16> {
    if let Some(column) = placed.column_of(index) {
        return Some(term_x(context, column));
    }
    let last = placed.columns.last().filter(|column| column.indexes.end().next() == index)?;
    Some((last.x + last.width + 1).min(placed.area.right() - 2))
}

fn on_branch(context: &Context<'_>, seat: &Seat<'_>, phrase: &Phrase, placed: &Placed) -> Spot {
    let branch = &context.measures.branch;
    let is_idle = placed.is_free((branch.start, seat.y), width(branch));
    (is_idle && phrase.width() <= width(branch))
        .then(|| ((branch.end - phrase.width(), seat.y), phrase.clone()))
}
