//! How the clock, the servers, the selection and the focus are painted. If their look changes, this is the helper to edit.
//!
//! A test that has the window in memory asks its state instead: see `window/state.rs`.

/// Stands before the selected row of a list, and beside the text of a page.
pub const MARK: char = '▌';
/// A message that leaves a row, and one that goes to it.
pub const ARROWHEADS: [char; 2] = ['◄', '►'];

/// The line in the heading of the pane that gets the keys.
pub const FOCUS_RULE: char = '━';

/// The line in the other headings.
pub const PLAIN_RULE: char = '─';

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClockState {
    Paused,
    /// Paused, after the user has gone back in time.
    InPast,
    Running,
    /// Running, but slowed for an election.
    Slowed,
    /// Following server processes.
    Live,
}

impl ClockState {
    const ALL: [Self; 5] = [Self::Paused, Self::InPast, Self::Running, Self::Slowed, Self::Live];

    /// What the top line calls it.
    pub fn label(self) -> &'static str {
        match self {
            Self::Paused => "PAUSED",
            Self::InPast => "IN PAST",
            Self::Running => "RUN",
            Self::Slowed => "SLOW",
            Self::Live => "LIVE",
        }
    }
}

/// The clock in the top line of a painted frame.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownClock {
    pub state: ClockState,
    /// Such as `x8` or `max`. Only a running clock has it.
    pub speed: Option<String>,
    /// `None` if the number is cut.
    pub tick: Option<u64>,
    pub is_mid_tick: bool,
    /// The words of the top line that follow the clock.
    pub other_words: Vec<String>,
}

impl ShownClock {
    /// Finds the clock in a frame, or in output that includes one. `None` if no line has a whole clock.
    pub fn read(shown: &str) -> Option<Self> {
        shown.lines().find_map(|line| {
            let line = line.trim_start();
            let (state, rest) = ClockState::ALL
                .into_iter()
                .find_map(|state| Some((state, line.strip_prefix(state.label())?)))?;
            let mut words = rest.split_whitespace();
            let speed = if state == ClockState::Running { words.next() } else { None };
            let words: Vec<_> = words.collect();
            let (is_mid_tick, tick, words) = match words.as_slice() {
                ["tick", tick, rest @ ..] => (false, tick, rest),
                ["in", "tick", tick, rest @ ..] => (true, tick, rest),
                _ => return None,
            };
            Some(Self {
                state,
                speed: speed.map(str::to_owned),
                tick: tick.parse().ok(),
                is_mid_tick,
                other_words: words.iter().map(|word| (*word).to_owned()).collect(),
            })
        })
    }

    /// Like [`Self::read`], but fails if there is no clock.
    #[track_caller]
    pub fn of(shown: &str) -> Self {
        let Some(clock) = Self::read(shown) else { panic!("no clock on:\n{shown}") };
        clock
    }

    /// Whether `tick` is over, and the next one has not begun.
    pub fn is_at(&self, tick: u64) -> bool {
        self.tick == Some(tick) && !self.is_mid_tick
    }
}

/// Whether a frame has a clock, and that [is at](ShownClock::is_at) `tick`.
pub fn shows_tick(shown: &str, tick: u64) -> bool {
    ShownClock::read(shown).is_some_and(|clock| clock.is_at(tick))
}

/// Whether a frame has a clock in this state.
pub fn shows_clock(shown: &str, state: ClockState) -> bool {
    ShownClock::read(shown).is_some_and(|clock| clock.state == state)
}

/// A server's row in a frame, from its role on.
pub fn server_row(shown: &str, server: u64) -> Option<&str> {
    let name = format!("s{server} ");
    let mut rests = shown.lines().flat_map(|line| {
        line.match_indices(&name).map(|(start, name)| line[start + name.len()..].trim())
    });
    rests.find(|rest| {
        let roles = ["follower", "CANDIDATE", "LEADER", "down"];
        let after_role = roles.iter().find_map(|role| rest.strip_prefix(role));
        after_role
            .is_some_and(|it| it.trim_start().starts_with(|digit: char| digit.is_ascii_digit()))
    })
}

/// A server's role, its term, and any word in its timer's place: `LEADER 2 stale`. Empty if the frame has no such row.
pub fn server_status(shown: &str, server: u64) -> String {
    const CONDITIONS: [&str; 9] =
        ["stale", "cut off", "paused", "silent", "damaged", "wiped", "new", "out", "learner"];
    let row = server_row(shown, server).unwrap_or_default();
    let words: Vec<_> = row.split([' ', MARK]).filter(|word| !word.is_empty()).collect();
    let [role, term, rest @ ..] = words.as_slice() else { return String::new() };
    let rest = rest.join(" ");
    match CONDITIONS.iter().find(|word| rest.starts_with(**word)) {
        Some(condition) => format!("{role} {term} {condition}"),
        None => format!("{role} {term}"),
    }
}

/// A line without the margin at its left, in which the mark stands.
pub fn without_margin(line: &str) -> &str {
    line.trim_start_matches([MARK, ' '])
}

/// Running text without the marks that stood beside its lines.
pub fn without_marks(text: &str) -> String {
    text.replace(&format!("{MARK} "), "")
}

/// Whether `words` follow a mark, with nothing but spaces between.
pub fn is_marked(shown: &str, words: &str) -> bool {
    shown.split(MARK).skip(1).any(|rest| rest.trim_start_matches(' ').starts_with(words))
}

/// Whether a line has `words` anywhere behind a mark.
pub fn is_in_marked_row(shown: &str, words: &str) -> bool {
    shown.lines().any(|line| line.split(MARK).skip(1).any(|rest| rest.contains(words)))
}

/// The start of the heading of the pane that gets the keys: its name, and then any caption.
pub fn focused_heading(parts: &[&str]) -> String {
    format!("{FOCUS_RULE} {}", parts.join(&format!(" {FOCUS_RULE} ")))
}
