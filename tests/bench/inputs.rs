//! Keys and typed lines that reach every feature of the window.

use granary::tui::toolkit::input::{Key, KeyCode, name};

/// Keys that are written by name in [`PHRASES`]. Any other word there is a character.
pub const NAMED_KEYS: [KeyCode; 16] = [
    KeyCode::Char(' '),
    KeyCode::Enter,
    KeyCode::Esc,
    KeyCode::Tab,
    KeyCode::BackTab,
    KeyCode::Backspace,
    KeyCode::Delete,
    KeyCode::Up,
    KeyCode::Down,
    KeyCode::Left,
    KeyCode::Right,
    KeyCode::Home,
    KeyCode::End,
    KeyCode::PageUp,
    KeyCode::PageDown,
    KeyCode::Function(1),
];

/// Keys that belong together, and that chance would rarely put in this order. `wait` lets time pass, and `#` is a digit.
pub const PHRASES: &str = "n | n n | n n n n | N | PgDn wait wait | s s s | e e e | E | b | u | u U | u u O | . . | R | \
    space wait wait wait | space wait x wait wait space | + space wait wait - | # x | r | # t e e | # i | H | # P | # J J | \
    a s s | Tab Down d | Tab Down Enter Enter | Tab D o > | < # | # < # | A Down Down Enter | A # Esc | w Down Enter | \
    Enter Down Esc | [ [ ] | Tab Tab Up Up w | Right Enter | F | K Down | z | z Down z | v | V | V n v | V z | T | Z | y | \
    ? Down Tab | ? l o g Down Enter | L Down Enter | L # Enter | L PgDn Down Enter | B Down c Enter | Y Down Enter | \
    ! Down Enter | S Down space | X Down Enter | X n n Esc | I Down # Enter | I Backspace Ctrl-Z Ctrl-O Esc | \
    I Down Backspace Enter Down Enter | : Up Enter | : c r Tab Enter | W Enter | b n | c n | Down Enter | ? ? | 0 | Esc";

/// Lines for the prompt that their first character opens. `#` is a digit.
pub const LINES: &[&str] = &[
    "cx=#",
    "ccity=paris#",
    "p12|345",
    "p1|23",
    "mhere",
    "'here",
    "fs#",
    "/vote",
    ":elect s#; settle",
    ":elect s#; settle; submit a=# b=2; settle",
    ":elect s1; settle; isolate s1; submit s1 pet=cat; elect s2; settle; submit s2 pet=dog",
    ":heal; tick 9",
    ":tick #0",
    ":crash leader; tick 30",
    ":restart all",
    ":snapshot s#",
    ":add s6; tick 5",
    ":remove s#",
    ":transfer s#",
    ":wipe s#",
    ":set loss 20",
    ":set prevote on",
    ":note \"Look here.\"",
    ":expect leaders = 1",
    ":break one-vote-per-term; elect s1; elect s2; settle",
    ":break majority; isolate s1; elect s1; elect s2; settle",
    ":be s#",
    ":be s2; elect s1; tick 9",
    ":be nobody",
    ":chaos",
    ":chaos on",
    ":chaos off",
    ":find leaders >= 1 max 2000",
    ":find s# commit >= 1 max 2000",
    ":why",
    ":why s#",
    ":why leader s#",
    ":why commit #",
    ":why nothing",
    ":why what if crash s#",
    ":filter commit",
    ":filter off",
    ":goto #",
    ":goto -#",
    ":help election",
    ":lessons",
    ":lesson #",
    ":challenge #",
    ":figure #",
    ":practice #",
    ":logs 1 1 2 / 1 1 / 1",
    ":logs 1 1 # / 1 2 2 2 / 1 3",
    ":new",
    ":new cluster #",
    ":textbook",
    ":textbook off",
    ":plan",
    ":rules",
    ":safety",
    ":speed 2",
    ":theme light",
    ":save run",
    ":save run",
    ":save picture.svg",
    ":open run.play",
    ":open lecture",
    ":reload",
    ":elct s1",
];

pub fn key_named(word: &str) -> Key {
    if let Ok(character) = word.parse() {
        return Key::char(character);
    }
    let mut keys = NAMED_KEYS.map(Key::plain).into_iter().chain(('a'..='z').map(Key::ctrl));
    keys.find(|key| name(*key) == word).expect("a key has this name")
}
