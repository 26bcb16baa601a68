//! Theme: the colours, styles and symbols of everything that is drawn.
//!
//! A colour always stands for a term, except that red means lost, cut, down or violated. Anything that a colour conveys is
//! also shown by a symbol, a word or a number. Each named style is defined here once, for all palettes.
//! [`super::colors`] then adapts the greys to the terminal's background.

use crate::raft::ids::Term;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Color::{self, Cyan, DarkGray, Gray, Green, LightYellow, Magenta, Yellow};
use ratatui::style::{Modifier, Style};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Palette {
    /// No colours: only bold, dim and reverse.
    #[default]
    Never,
    /// The sixteen ANSI colours, as the user configured them.
    Sixteen,
    /// 256 colours on an unknown background.
    Any,
    /// 256 colours on a dark background.
    Dark,
    /// 256 colours on a light background.
    Light,
}

impl Palette {
    /// Every palette with its name, in the order in which they are offered.
    pub const ALL: [(Self, &'static str); 5] = [
        (Self::Dark, "dark"),
        (Self::Light, "light"),
        (Self::Any, "any"),
        (Self::Sixteen, "16"),
        (Self::Never, "none"),
    ];

    /// The name that `--theme` takes.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(palette, _)| *palette == self).map_or("", |(_, name)| name)
    }
}

/// Defines `Signs` and its Unicode and ASCII values from one list.
macro_rules! signs {
    ($($name:ident: $Type:ty = $unicode:expr, $ascii:expr;)*) => {
        /// Every symbol that is drawn. Each is one column wide.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub struct Signs {
            $(pub $name: $Type,)*
        }
        /// The symbols for terminals that show Unicode.
        pub const UNICODE: Signs = Signs { $($name: $unicode,)* };
        /// The fallback symbols, all printable ASCII.
        pub const ASCII: Signs = Signs { $($name: $ascii,)* };
    };
}

signs! {
    leader: char = '★', 'L';
    stale: char = '☆', 'l';     // a leader that is stale or in a minority
    candidate: char = '◆', 'C'; // also: an election
    timeout: char = '◇', 'c';   // an upcoming election timeout
    follower: char = '●', 'o';
    outside: char = '○', 'n';   // a server without a vote
    down: char = '✗', 'x';      // also: a lost message
    selected: char = '▌', '>';  // before the selected row; beside a text
    next: char = '▸', '>';      // between a sender and a receiver
    acts_left: char = '◂', '<'; // in States, an arrow that points left
    yes: char = '✓', '+';       // a vote or an append is accepted; all is safe
    no: char = '✗', 'x';
    votes: [char; 3] = ['▮', '▯', '·'], ['#', '-', '.']; // received, still needed, the rest
    // The left part of a cell, from one eighth to all of it.
    eighths: [char; 8] = ['▏', '▎', '▍', '▌', '▋', '▊', '▉', '█'], [' ', ' ', ' ', '#', '#', '#', '#', '#'];
    commit: char = '▪', '*';
    restart: char = '▴', '^';
    held: char = '‖', '=';
    lanes: [char; 3] = ['━', '╍', '─'], ['=', '~', '-']; // in Time: leader, candidate, follower
    ahead: char = '┈', '.';     // the future, in Time
    upright: char = '│', '|';
    rules: [char; 2] = ['─', '━'], ['-', '=']; // above panes: without and with the focus
    free: char = '·', '.';      // no such key; an empty slot
    snapshot: char = '~', '~';  // a narrow snapshot
    more: char = '…', '~';      // truncated text
    split: char = '│', '|';     // between groups that do not reach each other
    beyond: [char; 2] = ['▴', '▾'], ['^', 'v']; // more lines above, and below
    trunk: [char; 3] = ['┌', '├', '└'], ['+'; 3]; // where the first, a further and the last branch begin
    dashed: char = '╌', '.';    // a branch that leads to no leader; a split
    arrowheads: [char; 2] = ['◄', '►'], ['<', '>']; // a message that leaves a row, or goes to it
    lost: char = '×', 'x';      // a lost message, a cut link
    hooks: [char; 2] = ['╰', '╯'], ['\\', '/']; // before a remark, and after one
    timer: [char; 3] = ['━', '╸', '─'], ['=', '=', '-']; // a full cell of a timer, half of one, an empty one
    majority: char = '┆', ':';  // in a meter, after the slots that are needed
    bar_end: char = '✓', ']';   // the last entry that a server knows to be committed
    edge: Option<char> = Some('▌'), None; // half a cell of a fill
}

impl Signs {
    /// The symbol at a position of a vote meter: a vote received, a vote still needed, or one of the rest.
    pub(crate) fn vote(&self, position: usize, received: usize, needed: usize) -> char {
        let [received_sign, needed_sign, other_sign] = self.votes;
        if position < received {
            received_sign
        } else if position < needed {
            needed_sign
        } else {
            other_sign
        }
    }

    fn in_legend(&self) -> [char; 16] {
        let Self { leader, outside, commit, restart, free, dashed, lost, held, .. } = *self;
        let Self { majority, bar_end, more, arrowheads: [leaves, arrives], .. } = *self;
        let Self { timer: [full, half, _], split, .. } = *self;
        [
            leader, outside, commit, restart, free, dashed, lost, held, majority, bar_end, more,
            leaves, arrives, full, half, split,
        ]
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Theme {
    pub palette: Palette,
    pub(crate) signs: &'static Signs,
    /// Whether the background is light, if known.
    pub(crate) is_on_light: Option<bool>,
}

impl Default for Theme {
    fn default() -> Self {
        let ascii = false;
        Self::new(Palette::Dark, ascii)
    }
}

/// The terminal's default colours.
pub const PLAIN: Style = Style::new();
const BOLD: Style = PLAIN.add_modifier(Modifier::BOLD);
const DIM: Style = PLAIN.add_modifier(Modifier::DIM);
const REVERSED: Style = PLAIN.add_modifier(Modifier::REVERSED);

/// Solid colours of term 0, then of terms 1 to 8, as indexes of the 256 xterm colours. Consecutive terms differ in lightness
/// as well as in hue, because projectors wash hues out, and some people cannot tell them apart.
const SOLID: [u8; 9] = [250, 74, 215, 141, 151, 169, 229, 65, 218];
/// Pairs of a tint (a weaker background than the solid colour) and its text colour, in the same order.
#[rustfmt::skip]
const TINT_DARK: [(u8, u8); 9] =
    [(238, 252), (24, 195), (130, 230), (54, 189), (29, 231), (89, 225), (58, 230), (22, 194), (96, 231)];
#[rustfmt::skip]
const TINT_LIGHT: [(u8, u8); 9] =
    [(254, 238), (117, 17), (223, 94), (147, 54), (194, 22), (175, 16), (229, 58), (108, 16), (225, 89)];
/// [`SOLID`] for a light background, darker where a colour would be too pale to stand out from its tint.
const SOLID_LIGHT: [u8; 9] = [245, 74, 215, 141, 151, 169, 185, 65, 218];
/// Line colours that are visible on a light background.
const LINE_LIGHT: [u8; 9] = [240, 25, 94, 55, 22, 90, 58, 23, 89];
/// Line colours that are visible on any background.
const LINE_ANY: [u8; 9] = [244, 32, 166, 99, 65, 168, 100, 66, 133];
/// Fainter line colours for wires, on a dark and on a light background.
const WIRE_DARK: [u8; 9] = [243, 67, 137, 97, 65, 132, 101, 65, 138];
const WIRE_LIGHT: [u8; 9] = [245, 74, 179, 140, 71, 175, 143, 73, 175];
/// Sixteen colours are enough for only seven terms. Red is reserved, and blue varies too much between terminals.
const SOLID_SIXTEEN: [Color; 8] = [Gray, Cyan, Yellow, Magenta, Green, Gray, LightYellow, DarkGray];

// The greys that `super::colors` refers to.
pub(super) const PAPER_DARK: u8 = 233;
pub(super) const CARD_DARK: u8 = 235;
pub(super) const TRACK_DARK: u8 = 236;
pub(super) const LABEL_DARK: u8 = 246;
pub(super) const LABEL_LIGHT: u8 = 240;

/// Defines styles that differ only in shade. The arguments are the colour for a dark background, the colour for a light one
/// and, for a `foreground`, the style for other palettes.
macro_rules! shades {
    ($($name:ident = $kind:ident($($shade:expr),*);)*) => {
        $(pub fn $name(&self) -> Style { self.$kind($($shade),*) })*
    };
}

impl Theme {
    /// The cells in an area of a frame that have the sign of a selected row. In ASCII, ordinary text may have it too.
    pub(crate) fn selection_markers(
        &self,
        frame: &Buffer,
        area: Rect,
    ) -> impl Iterator<Item = Position> {
        let cells = area.intersection(frame.area).positions();
        cells.filter(|position| frame[*position].symbol().starts_with(self.signs.selected))
    }

    /// A theme that assumes that the background matches the palette.
    pub fn new(palette: Palette, ascii: bool) -> Self {
        let signs = if ascii { &ASCII } else { &UNICODE };
        Self { palette, signs, is_on_light: Some(palette == Palette::Light) }
    }

    /// Default text and background colours to paint, if any. The dark and light palettes paint their own unless the
    /// terminal is known to match, because they are unreadable on the wrong background.
    pub(crate) fn paper(&self) -> Option<(Color, Color)> {
        let (foreground, background) = match self.palette {
            Palette::Dark => (188, PAPER_DARK),
            Palette::Light => (234, 231),
            _ => return None,
        };
        let terminal_matches = self.is_on_light == Some(self.palette == Palette::Light);
        if terminal_matches {
            return None;
        }
        Some((Color::Indexed(foreground), Color::Indexed(background)))
    }

    pub fn is_ascii(&self) -> bool {
        self.signs.leader == ASCII.leader
    }

    /// The arrows that point left and right from a label to what it describes.
    pub(crate) fn arrows(&self) -> [char; 2] {
        if self.is_ascii() { ['<', '>'] } else { ['←', '→'] }
    }

    /// The symbols around an entry that the consistency check compares.
    pub(crate) fn comparison_signs(&self) -> [char; 2] {
        if self.is_ascii() { ['>', '<'] } else { ['»', '«'] }
    }

    /// Replaces the [`UNICODE`] symbols in a text with this theme's.
    pub(crate) fn drawn(&self, text: &str) -> String {
        let unicode_signs = UNICODE.in_legend();
        let theme_signs = self.signs.in_legend();
        let [open, close] = self.comparison_signs();
        let translate = |character| match character {
            '»' => open,
            '«' => close,
            _ => match unicode_signs.iter().position(|sign| *sign == character) {
                Some(index) => theme_signs[index],
                None => character,
            },
        };
        text.chars().map(translate).collect()
    }

    /// Whether background colours are available to add meaning to a symbol.
    pub(crate) fn has_fills(&self) -> bool {
        self.palette != Palette::Never
    }

    /// Whether a card needs brackets, because it has no background of its own or may be copied as plain text.
    pub(crate) fn needs_brackets(&self) -> bool {
        matches!(self.palette, Palette::Never | Palette::Sixteen) || self.is_ascii()
    }

    /// The faint background of a command that is not committed, and of the entries of a server that is down.
    pub(crate) fn card(&self) -> Style {
        self.background(CARD_DARK, 254)
    }

    shades! {
        text = foreground(252, 236, PLAIN);               // sentences and names
        loud = foreground(231, 16, BOLD);                 // values, notes, reasons, anything notable
        label = foreground(LABEL_DARK, LABEL_LIGHT, DIM); // headings, units, ticks
        faint = foreground(243, 243, DIM);                // the next index, future ticks, stopped timers
        rule = foreground(239, 248, DIM);                 // lines above panes
        track = background(TRACK_DARK, 253);              // key caps, and the names of servers that take no part
        row = background(CARD_DARK, 255);                 // the row of the cursor
    }

    /// The strongest style. It is for what a frame is about: a message, a compared entry, a question, the caret.
    pub fn ask(&self) -> Style {
        match self.palette {
            Palette::Dark => filled(231, 16).add_modifier(Modifier::BOLD),
            Palette::Light => filled(16, 231).add_modifier(Modifier::BOLD),
            _ => BOLD.add_modifier(Modifier::REVERSED),
        }
    }

    /// For a key that the window suggests. With colours it is not underlined, because a text's pointers are.
    pub(crate) fn key(&self) -> Style {
        match self.palette {
            Palette::Dark | Palette::Any => filled(240, 231).add_modifier(Modifier::BOLD),
            Palette::Light => filled(251, 16).add_modifier(Modifier::BOLD),
            Palette::Never | Palette::Sixteen => BOLD.add_modifier(Modifier::UNDERLINED),
        }
    }

    /// For a notice about the state of the window.
    pub(crate) fn badge(&self) -> Style {
        match self.palette {
            Palette::Dark | Palette::Light => self.loud().patch(self.track()).patch(BOLD),
            _ => PLAIN.add_modifier(Modifier::UNDERLINED),
        }
    }

    /// For lost, cut, down or violated. Always paired with a symbol or a word.
    pub fn lost(&self) -> Style {
        match self.palette {
            Palette::Never => PLAIN,
            Palette::Sixteen => Style::new().fg(Color::LightRed),
            Palette::Light => Style::new().fg(Color::Indexed(160)),
            Palette::Dark => Style::new().fg(Color::Indexed(203)),
            Palette::Any => Style::new().fg(Color::Indexed(167)),
        }
    }

    /// For what only an observer knows about a server, and for anything unusual about the run.
    pub(crate) fn warning(&self) -> Style {
        match self.palette {
            // No ANSI yellow can be read on a light background.
            Palette::Never | Palette::Sixteen => BOLD,
            Palette::Light => Style::new().fg(Color::Indexed(130)),
            Palette::Dark => Style::new().fg(Color::Indexed(214)),
            Palette::Any => Style::new().fg(Color::Indexed(166)),
        }
    }

    /// For a violated invariant.
    pub(crate) fn alarm(&self) -> Style {
        match self.palette {
            Palette::Never => BOLD.add_modifier(Modifier::REVERSED),
            Palette::Sixteen => BOLD.fg(Color::White).bg(Color::Red),
            _ => filled(124, 231).add_modifier(Modifier::BOLD),
        }
    }

    /// Like [`Self::alarm`], for a rule that is off, or a violation that has done no harm so far.
    pub(crate) fn risk(&self) -> Style {
        match self.palette {
            Palette::Never => PLAIN.add_modifier(Modifier::REVERSED),
            Palette::Sixteen => Style::new().fg(Color::Black).bg(Color::LightYellow),
            _ => filled(214, 16).add_modifier(Modifier::BOLD),
        }
    }

    /// For entries, messages, and a current leader.
    pub fn solid(&self, term: Term) -> Style {
        match self.palette {
            Palette::Never => REVERSED,
            Palette::Sixteen => {
                let background = for_term(&SOLID_SIXTEEN, term);
                let is_dark = background == DarkGray;
                Style::new().fg(if is_dark { Color::White } else { Color::Black }).bg(background)
            }
            Palette::Light => filled(for_term(&SOLID_LIGHT, term), 16),
            _ => filled(for_term(&SOLID, term), 16),
        }
    }

    /// For an entry's term. Without colours it has no fill, so that marks and tags stand out.
    pub(crate) fn entry(&self, term: Term) -> Style {
        if self.has_fills() { self.solid(term) } else { PLAIN }
    }

    /// For the term of an entry on a server that is down.
    pub(crate) fn dimmed_entry(&self, term: Term) -> Style {
        match self.palette {
            Palette::Never | Palette::Sixteen => self.on_disk(),
            // On a light background, the dark tints would stand out more than the solid colours.
            Palette::Any => self.line(term),
            _ => self.tint(term),
        }
    }

    /// For the part of a snapshot's box that belongs to no term.
    pub(crate) fn snapshot(&self) -> Style {
        match self.palette {
            Palette::Light => filled(252, 16),
            _ => self.entry(Term::ZERO),
        }
    }

    /// A weaker fill of a term, for a candidate or a stale leader.
    pub fn tint(&self, term: Term) -> Style {
        let tints = match self.palette {
            Palette::Never | Palette::Sixteen => return PLAIN,
            Palette::Light => &TINT_LIGHT,
            Palette::Dark | Palette::Any => &TINT_DARK,
        };
        let (background, foreground) = for_term(tints, term);
        filled(background, foreground)
    }

    /// For a line or symbol in a term's colour, on the default background.
    pub fn line(&self, term: Term) -> Style {
        let colors = match self.palette {
            Palette::Never | Palette::Sixteen => return PLAIN,
            Palette::Dark => &SOLID,
            Palette::Light => &LINE_LIGHT,
            Palette::Any => &LINE_ANY,
        };
        Style::new().fg(Color::Indexed(for_term(colors, term)))
    }

    /// For a line in a term's colour that should not draw attention.
    pub(crate) fn wire(&self, term: Term) -> Style {
        self.foreground(for_term(&WIRE_DARK, term), for_term(&WIRE_LIGHT, term), self.line(term))
    }

    /// For the data on the disk of a server that is down.
    pub fn on_disk(&self) -> Style {
        self.label().patch(self.card())
    }

    /// The symbol and style of the rule above a pane.
    pub(crate) fn pane_rule(&self, focused: bool) -> (char, Style) {
        let [thin, thick] = self.signs.rules;
        if focused { (thick, self.loud()) } else { (thin, self.rule()) }
    }

    fn foreground(&self, dark: u8, light: u8, fallback: Style) -> Style {
        match self.palette {
            Palette::Dark => Style::new().fg(Color::Indexed(dark)),
            Palette::Light => Style::new().fg(Color::Indexed(light)),
            _ => fallback,
        }
    }

    fn background(&self, dark: u8, light: u8) -> Style {
        match self.palette {
            Palette::Dark => Style::new().bg(Color::Indexed(dark)),
            Palette::Light => Style::new().bg(Color::Indexed(light)),
            _ => PLAIN,
        }
    }
}

/// A term's item in a table of colours. The first item is for term 0, and later terms cycle through the rest.
fn for_term<T: Copy>(table: &[T], term: Term) -> T {
    let Some(terms_before) = term.0.checked_sub(1) else { return table[0] };
    let cycle = &table[1..];
    cycle[usize::try_from(terms_before % cycle.len() as u64).unwrap_or(0)]
}

/// A style from two of the 256 indexed colours.
fn filled(background: u8, foreground: u8) -> Style {
    Style::new().fg(Color::Indexed(foreground)).bg(Color::Indexed(background))
}
