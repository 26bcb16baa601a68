//! Places the client's line: the two most important requests, each with its answer or with what it waits for.

use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed};
use crate::tui::toolkit::picture::{ClientRequest, Picture, RequestState};
use ratatui::layout::Rect;

const REQUESTS_MAX: usize = 2;
/// The columns before a request's status, and before the next request.
const STATUS_GAP: u16 = 2;
const REQUEST_GAP: u16 = 4;
/// The columns of ` +12 waiting`.
const OVERFLOW_WIDTH: u16 = 12;

/// For each request, a position in [`RequestWords::statuses`].
type WordingIndexes = [usize; REQUESTS_MAX];
const SHORTEST: WordingIndexes = [2; REQUESTS_MAX];

/// A request in words.
pub struct RequestWords {
    /// `x=5 at s2`.
    pub request: String,
    /// Its state: in full, without how long it took, and also without its reason.
    pub statuses: [String; 3],
}

/// `words` shortens the texts of a request to about the given number of columns.
pub fn client_line(
    picture: &Picture<'_>,
    words: &dyn Fn(&ClientRequest<'_>, u16) -> RequestWords,
    area: Rect,
) -> Placed {
    let mut placed = Placed::new(area);
    let mut x = placed.put((area.x + 1, area.y), "client", Ink::Label, Part::Heading) + STATUS_GAP;
    let requests = picture.requests.iter().take(REQUESTS_MAX);
    let mut shown: Vec<_> = requests.map(|it| (it, words(it, area.width / 4))).collect();
    // A retry beside its original reads "again". `alone` keeps the full text, in case the original does not fit.
    let mut alone = None;
    if let [(retry, text), (earlier, _)] = &mut shown[..]
        && retry.retry_of == Some(earlier.id)
    {
        let again =
            retry.server.map_or_else(|| "again".to_owned(), |server| format!("again at {server}"));
        alone = Some(std::mem::replace(&mut text.request, again));
    }
    let waiting_beside = |shown_count: usize| {
        let others = picture.requests.iter().skip(shown_count);
        let waiting = others.filter(|it| !matches!(it.state, RequestState::Answered(_)));
        picture.unlisted_requests + waiting.count()
    };
    let whole_room = area.right().saturating_sub(x + 1);
    // The first request and its state matter more than the number of the others.
    let first_width = line_width(&shown[..shown.len().min(1)], SHORTEST);
    let counts_others = first_width + usize::from(OVERFLOW_WIDTH) <= whole_room.into();
    let waiting_beside =
        |shown_count: usize| if counts_others { waiting_beside(shown_count) } else { 0 };
    let room = |shown_count: usize| {
        whole_room.saturating_sub(if waiting_beside(shown_count) > 0 { OVERFLOW_WIDTH } else { 0 })
    };
    // Clients of different servers can fare differently, so showing both matters more than the first one's reason.
    if let [(first, _), (second, _)] = shown[..] {
        let keeps_reason = wording_indexes(&shown, room(2))[0] < SHORTEST[0];
        let both_fit = line_width(&shown, SHORTEST) <= room(2).into();
        if !(keeps_reason || (both_fit && (first.server != second.server || alone.is_some()))) {
            shown.truncate(1);
            if let Some(request) = alone {
                shown[0].1.request = request;
            }
        }
    }
    let end = x + room(shown.len());
    let mut items: Vec<_> = shown.iter().zip(wording_indexes(&shown, room(shown.len()))).collect();
    items.sort_by_key(|((request, _), _)| request.id);
    for ((request, words), wording) in items {
        let part = Part::Request(request.id);
        let status = &words.statuses[wording];
        x = placed.put_within((x, area.y), end.saturating_sub(x), &words.request, Ink::Text, part);
        x += STATUS_GAP;
        x = placed.put_within((x, area.y), end.saturating_sub(x), status, ink(request), part);
        x += REQUEST_GAP;
    }
    if let waiting @ 1.. = waiting_beside(shown.len()) {
        let text = format!("+{waiting} waiting");
        let x = area.right().saturating_sub(columns(&text) + 1).max(end);
        placed.put((x, area.y), text, Ink::Label, Part::Heading);
    }
    placed
}

/// The wording of each request's status. The less important request is shortened first.
fn wording_indexes(shown: &[(&ClientRequest<'_>, RequestWords)], room: u16) -> WordingIndexes {
    let fits =
        |wording_indexes: &WordingIndexes| line_width(shown, *wording_indexes) <= room.into();
    [[0, 0], [1, 1], [1, 2]].into_iter().find(fits).unwrap_or(SHORTEST)
}

fn line_width(
    shown: &[(&ClientRequest<'_>, RequestWords)],
    wording_indexes: WordingIndexes,
) -> usize {
    let widths = shown.iter().zip(wording_indexes).map(|((_, words), wording)| {
        let texts = columns(&words.request).saturating_add(columns(&words.statuses[wording]));
        usize::from(texts) + usize::from(STATUS_GAP + REQUEST_GAP)
    });
    widths.sum::<usize>().saturating_sub(REQUEST_GAP.into())
}

fn ink(request: &ClientRequest<'_>) -> Ink {
    match request.state {
        RequestState::Stuck(_) => Ink::Alert,
        RequestState::Answered(answer) if answer.has_failed() => Ink::Alert,
        RequestState::Answered(_) => Ink::Strong,
        RequestState::Waiting(_) => Ink::Label,
    }
}
