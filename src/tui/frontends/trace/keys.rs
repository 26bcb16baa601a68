//! The keys of the trace window: one table, which the dispatch, the footer and the help all read.

use super::{OverlayKind, TraceLoopRequest};
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::input::KeyCode::{
    self, Char, Down, End, Enter, Esc, Function, Home, Left, PageDown, PageUp, Right, Up,
};

/// What a key does.
#[derive(Clone, Copy)]
pub(super) enum Command {
    NextStep,
    PreviousStep,
    NextNotableStep,
    PreviousNotableStep,
    NextCitedLine,
    PreviousCitedLine,
    GoToStart,
    GoToEnd,
    AskForLine,
    RunOrPause,
    Faster,
    Slower,
    PreviousIndex,
    NextIndex,
    NextDiagram,
    NextTheme,
    OpenOverlay(OverlayKind),
    ScrollOverlay(OverlayScroll),
    CloseOverlay,
    /// Says why a key of the main window does nothing here.
    Refuse(&'static str),
    /// Leaves the work to the event loop.
    AskLoop(TraceLoopRequest),
}

#[derive(Clone, Copy)]
pub(super) enum OverlayScroll {
    RowDown,
    RowUp,
    PageDown,
    PageUp,
}

/// Where a key works.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Panes,
    Overlay,
    Everywhere,
}

/// How the help or the footer shows a row.
#[derive(Clone, Copy)]
pub(super) struct Hint {
    /// The keys as they are written: `s Down`.
    pub(super) keys: &'static str,
    pub(super) text: &'static str,
}

/// One row of the table: related commands, each with its keys.
struct Binding {
    commands: &'static [(&'static [KeyCode], Command)],
    needs_ctrl: bool,
    mode: Mode,
    help: Option<Hint>,
    /// The position in the footer, from 1, and the hint there.
    footer: Option<(u8, Hint)>,
    /// The text of both hints in a web page, if it differs.
    browser_text: Option<&'static str>,
}

const CANNOT_ACT: &str = "this is a recording of other servers, so no key can act on them";
const CANNOT_EXPLAIN: &str =
    "a trace shows what the servers did, not why; Enter shows all that is known";

/// All keys, in the order of the help.
static BINDINGS: &[Binding] = &[
    row(&[(&[Char('s'), Char('e'), Char('j'), Down], Command::NextStep)])
        .help("s Down", "go to the next step")
        .footer(1, "s", "next"),
    row(&[(&[Char('b'), Char('E'), Char('k'), Char('u'), Up], Command::PreviousStep)])
        .help("b Up", "go back one step")
        .footer(2, "b", "back"),
    row(&[
        (&[Char('n'), PageDown], Command::NextNotableStep),
        (&[Char('N'), PageUp], Command::PreviousNotableStep),
    ])
    .help("n N", "go to the next or previous refusal, or change of role or term")
    .footer(8, "n", "next change"),
    row(&[(&[Char('[')], Command::PreviousCitedLine), (&[Char(']')], Command::NextCitedLine)])
        .help("[ ]", "go to the previous or next line that the report cites")
        .footer(3, "[ ]", "cited lines"),
    row(&[(&[Home, Char('g')], Command::GoToStart), (&[End, Char('G')], Command::GoToEnd)])
        .help("Home End", "go to the first or the last step"),
    row(&[(&[Char('\'')], Command::AskForLine)]).help("'", "go to a line by its number"),
    row(&[(&[Char(' ')], Command::RunOrPause)])
        .help("space", "run or pause the steps")
        .footer(7, "space", "run"),
    row(&[(&[Char('+'), Char('=')], Command::Faster), (&[Char('-')], Command::Slower)])
        .help("+ -", "raise or lower their speed"),
    row(&[(&[Left, Char('h')], Command::PreviousIndex), (&[Right, Char('l')], Command::NextIndex)])
        .help("Left Right", "move along the logs, to see earlier or later commands")
        .footer(9, "Left Right", "logs"),
    row(&[(&[Char('v')], Command::NextDiagram)]).help(
        "v",
        "show or hide the ring, and Time where there is no room for it below the servers",
    ),
    row(&[(&[Enter], Command::OpenOverlay(OverlayKind::Details))])
        .help("Enter", "show the whole report and the whole line")
        .footer(4, "Enter", "details"),
    row(&[]).help("click", "on a step or in Time: go there"),
    row(&[(&[Char('T')], Command::NextTheme)]).help("T", "change the colours"),
    row(&[(&[Char('?'), Function(1)], Command::OpenOverlay(OverlayKind::Help))])
        .footer(5, "?", "help"),
    // A web page cannot quit, so there `q` goes back to the cluster.
    row(&[(&[Char('q')], Command::AskLoop(TraceLoopRequest::Quit))])
        .within(Mode::Everywhere)
        .help("q", "quit")
        .footer(6, "q", "quit")
        .in_browser("leave the trace"),
    // The web page handles this key itself.
    row(&[]).help("Ctrl-O", "").footer(6, "Ctrl-O", "").in_browser("next file"),
    row(&[
        (&[Char('c')], Command::AskLoop(TraceLoopRequest::Quit)),
        (&[Char('z')], Command::AskLoop(TraceLoopRequest::Suspend)),
        (&[Char('l')], Command::AskLoop(TraceLoopRequest::Redraw)),
    ])
    .with_ctrl()
    .within(Mode::Everywhere),
    row(&[
        (&[Down, Char('j')], Command::ScrollOverlay(OverlayScroll::RowDown)),
        (&[Up, Char('k')], Command::ScrollOverlay(OverlayScroll::RowUp)),
        (&[PageDown], Command::ScrollOverlay(OverlayScroll::PageDown)),
        (&[PageUp], Command::ScrollOverlay(OverlayScroll::PageUp)),
    ])
    .within(Mode::Overlay),
    row(&[(&[Esc], Command::CloseOverlay)]).within(Mode::Overlay).footer(1, "Esc", "close"),
    // Users may try these keys of the main window here, so say why they do nothing.
    row(&[(&[Char('w')], Command::Refuse(CANNOT_EXPLAIN))]),
    row(&[
        (&[Char('x'), Char('r'), Char('P'), Char('t'), Char('A')], Command::Refuse(CANNOT_ACT)),
        (&[Char('p'), Char('i'), Char('H')], Command::Refuse(CANNOT_ACT)),
        (&[Char('d'), Char('D'), Char('o'), Char('>')], Command::Refuse(CANNOT_ACT)),
        (&[Char('c'), Char('a'), Char(':'), Char('R'), Char('O')], Command::Refuse(CANNOT_ACT)),
    ]),
];

/// A key's command in this mode, or `None` if it has none.
pub(super) fn command(key: Key, mode: Mode) -> Option<Command> {
    let bindings = bindings_in(mode).filter(|binding| binding.needs_ctrl == key.ctrl);
    let mut commands = bindings.flat_map(|binding| binding.commands);
    commands.find(|(codes, _)| codes.contains(&key.code)).map(|(_, command)| *command)
}

/// The lines of the help.
pub(super) fn help(in_browser: bool) -> impl Iterator<Item = Hint> {
    BINDINGS.iter().filter_map(move |binding| binding.adapt(binding.help?, in_browser))
}

/// The hints of the footer in this mode, from left to right.
pub(super) fn footer(mode: Mode, in_browser: bool) -> impl Iterator<Item = Hint> {
    let mut hints = Vec::new();
    for binding in bindings_in(mode) {
        if let Some((position, hint)) = binding.footer {
            hints.extend(binding.adapt(hint, in_browser).map(|hint| (position, hint)));
        }
    }
    hints.sort_by_key(|(position, _)| *position);
    hints.into_iter().map(|(_, hint)| hint)
}

fn bindings_in(mode: Mode) -> impl Iterator<Item = &'static Binding> {
    BINDINGS.iter().filter(move |binding| binding.mode == mode || binding.mode == Mode::Everywhere)
}

/// A binding with the defaults: for the panes, and in neither the help nor the footer.
const fn row(commands: &'static [(&'static [KeyCode], Command)]) -> Binding {
    Binding {
        commands,
        needs_ctrl: false,
        mode: Mode::Panes,
        help: None,
        footer: None,
        browser_text: None,
    }
}

impl Binding {
    const fn with_ctrl(self) -> Self {
        Self { needs_ctrl: true, ..self }
    }

    const fn within(self, mode: Mode) -> Self {
        Self { mode, ..self }
    }

    const fn help(self, keys: &'static str, text: &'static str) -> Self {
        Self { help: Some(Hint { keys, text }), ..self }
    }

    const fn footer(self, position: u8, keys: &'static str, text: &'static str) -> Self {
        Self { footer: Some((position, Hint { keys, text })), ..self }
    }

    const fn in_browser(self, text: &'static str) -> Self {
        Self { browser_text: Some(text), ..self }
    }

    /// Replaces the hint's text with `browser_text` in a web page. Elsewhere, a hint without a text is left out.
    fn adapt(&self, hint: Hint, in_browser: bool) -> Option<Hint> {
        match self.browser_text {
            Some(text) if in_browser => Some(Hint { text, ..hint }),
            _ => Some(hint).filter(|hint| !hint.text.is_empty()),
        }
    }
}
