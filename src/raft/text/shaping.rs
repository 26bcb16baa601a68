//! Detects invisible characters that are part of an emoji or of a word's spelling, and so must not be escaped.

const NON_JOINER: char = '\u{200c}';
const JOINER: char = '\u{200d}';
const AS_TEXT: char = '\u{fe0e}';
const AS_EMOJI: char = '\u{fe0f}';
const KEYCAP: char = '\u{20e3}';

/// How many following characters [`affects_shaping`] may examine.
pub(super) const LOOK_AHEAD: usize = 5;

/// The flags of England, Scotland and Wales. Other sequences of Unicode tag characters are escaped, as they can hide
/// text.
const TAGGED_FLAGS: [&str; 3] = [
    "🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
    "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}",
    "🏴\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}",
];

/// Whether an invisible character changes the look of its neighbours.
pub(super) fn affects_shaping(before: &str, character: char, after: &str) -> bool {
    match character {
        NON_JOINER | JOINER if before.ends_with(is_spelled_with_joiners) => true,
        JOINER => {
            before.strip_suffix(AS_EMOJI).unwrap_or(before).ends_with(is_pictograph)
                && after.starts_with(is_pictograph)
        }
        AS_EMOJI if after.starts_with(KEYCAP) => {
            before.ends_with(|key| matches!(key, '0'..='9' | '#' | '*'))
        }
        AS_TEXT | AS_EMOJI => before.ends_with(is_pictograph),
        // These select a variant of an ideograph, as in Japanese names.
        '\u{e0100}'..='\u{e01ef}' => before.ends_with(is_ideograph),
        _ => TAGGED_FLAGS.iter().any(|flag| {
            flag.match_indices(character).any(|(offset, tag)| {
                before.ends_with(&flag[..offset]) && after.starts_with(&flag[offset + tag.len()..])
            })
        }),
    }
}

/// The scripts from Arabic to Sinhala, which include those of India.
fn is_spelled_with_joiners(character: char) -> bool {
    matches!(character, '\u{620}'..='\u{dff}')
}

/// The blocks that have emoji, and the few emoji outside them.
fn is_pictograph(character: char) -> bool {
    matches!(character, '\u{2100}'..='\u{2bff}' | '\u{1f000}'..='\u{1faff}')
        || "©®‼⁉〰〽㊗㊙".contains(character)
}

fn is_ideograph(character: char) -> bool {
    matches!(character, '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}
