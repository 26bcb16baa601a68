//! Log legend in the heading of the server table. Each word is styled like the entries that it explains.

use super::{Heading, entries};
use crate::cluster::NodeView;
use crate::ids::{Index, Term};
use crate::log::Payload;
use crate::tui::pen::{cells, columns};
use crate::tui::view::View;
use crate::tui::words;
use ratatui::text::{Line, Span};

/// The legend explains the no-op only while the log is shorter than this. After that, its cell no longer says `nop`.
const NOOP_UNTIL: u64 = 7;
const NAME: &str = "Servers";
const STORE: &str = "store (K)";

pub(super) fn title(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    if view.is_start() {
        let name = match view.cluster.node_count() {
            1 => "One server".to_owned(),
            count => format!("{} servers", words::number(count)),
        };
        return Heading { name: Some(name), ..Heading::default() };
    }
    // The name and the store label each have two rule characters and two spaces around them.
    let room = width.saturating_sub(columns(NAME) + columns(STORE) + 8);
    // In role play, the server cannot know who else has the entry.
    let says = if view.ui.on_entry && view.playing_as.is_none() {
        let entry = words::chosen_entry(view, width.saturating_sub(columns(NAME) + 6));
        Line::styled(format!(" {entry} "), theme.loud())
    } else if view.last_index() == Index::ZERO {
        Line::styled(" log: no entries yet ", theme.label())
    } else {
        legend(view, room)
    };
    let counts = Line::styled(STORE, theme.label().bold());
    Heading { name: Some(NAME.to_owned()), says, counts, progress: None }
}

/// As much of the legend as fits.
fn legend(view: &View<'_>, room: u16) -> Line<'static> {
    let theme = view.theme;
    let (solid, tint) = (theme.solid(Term::ZERO), theme.tint(Term::ZERO));
    let word = |text: &str, style| vec![Span::styled(text.to_owned(), style)];
    let sign = |sign: String, style, means| {
        vec![Span::styled(sign, style), Span::styled(means, theme.label())]
    };
    let begins_with_noop = |node: NodeView<'_>| {
        node.log().entry(Index::FIRST).is_some_and(|entry| entry.payload == Payload::Noop)
    };
    let is_blind = view.playing_as.is_some();
    let special = if entries::has_numbered_commands(view) {
        sign("c1:2".to_owned(), tint, " client 1, command 2")
    } else if view.seen_nodes().any(|node| node.snapshot().is_some()) {
        sign(
            format!(" {} ", theme.signs.snapshot),
            theme.label().patch(theme.track()),
            " in a snapshot",
        )
    } else if view.last_term() == Term(1)
        && view.last_index().0 < NOOP_UNTIL
        && view.seen_nodes().any(begins_with_noop)
    {
        // There are no conflicts in the first term, and its no-op is the first entry that the user sees.
        sign(if room < 90 { "nop" } else { "no-op" }.to_owned(), tint, ": no command")
    } else if is_blind {
        Vec::new()
    } else {
        vec![Span::styled("!", theme.alarm()), Span::styled("conflict", tint)]
    };
    let committed = word(" committed ", solid);
    let untold = if is_blind { Vec::new() } else { word(" committed, not known here ", tint) };
    let open = word(if is_blind { "(not known yet)" } else { "(not yet)" }, tint);
    let label = |text| word(text, theme.label());
    let [long, medium, short] = ["log (term, command):", "log (term, cmd):", "log:"].map(label);
    let forms: [&[&Vec<Span<'static>>]; 6] = [
        &[&long, &committed, &untold, &open, &special],
        &[&long, &committed, &open, &special],
        &[&medium, &committed, &open, &special],
        &[&short, &committed, &open, &special],
        &[&short, &committed, &open],
        &[&short],
    ];
    let width = |form: &[&Vec<Span<'_>>]| {
        let spans = form.iter().flat_map(|part| part.iter());
        cells(spans.map(Span::width).sum::<usize>() + form.len() + 1)
    };
    let form = forms.into_iter().find(|form| width(form) <= room).unwrap_or_default();
    let parts = form.iter().filter(|part| !part.is_empty());
    let spans = parts.flat_map(|part| std::iter::once(Span::raw(" ")).chain(part.iter().cloned()));
    Line::from(spans.chain([Span::raw(" ")]).collect::<Vec<_>>())
}
