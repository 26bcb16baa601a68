//! Cells of CSV (RFC 4180), written so that a spreadsheet does not evaluate them.

use crate::raft::text::visible;

/// The separators that spreadsheets assume, depending on their region.
const USUAL_SEPARATORS: [char; 2] = [',', ';'];
/// The longest cell that Excel holds, in UTF-16 code units.
const CELL_UNITS_MAX: usize = 32_767;

/// The words for true and false in the most common languages of spreadsheets.
const BOOLEANS: &str =
    "true false wahr falsch vrai faux verdadero verdadeiro vero falso waar onwaar истина ложь";
/// The months in English, German, French and Spanish.
const MONTHS: &str = "january february march april may june july august september october november december \
    märz mai juni juli oktober dezember \
    janvier février mars avril juin juillet août septembre octobre novembre décembre \
    enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre";

pub fn parse_separator(text: &str) -> Result<char, &'static str> {
    match text.to_lowercase().as_str() {
        "comma" | "," => Ok(','),
        "semicolon" | ";" => Ok(';'),
        "tab" | "\t" | "\\t" => Ok('\t'),
        _ => Err("use comma, semicolon or tab"),
    }
}

/// Line breaks and tabs become escapes. Text that looks like a formula or a value gets an apostrophe.
pub fn text_cell(text: &str, separator: char) -> String {
    let text = visible(text);
    let mut cell = String::new();
    // A spreadsheet that expects another separator ignores the quotes, and begins a new cell after each one in the text.
    let is_other_separator =
        |character| character != separator && USUAL_SEPARATORS.contains(&character);
    for (index, piece) in text.split_inclusive(is_other_separator).enumerate() {
        if is_formula(piece) || (index == 0 && is_value(&text)) {
            cell.push('\'');
        }
        cell.push_str(piece);
    }
    truncate(&mut cell);
    if cell.contains(USUAL_SEPARATORS) || cell.contains('"') {
        format!("\"{}\"", cell.replace('"', "\"\""))
    } else {
        cell
    }
}

fn is_formula(text: &str) -> bool {
    let start =
        text.trim_start_matches(|character: char| character.is_whitespace() || character == '"');
    start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
}

/// Whether a spreadsheet may take the text for a number, a date, a time, a boolean or an error such as `#N/A`.
fn is_value(text: &str) -> bool {
    let text = text.trim().to_lowercase();
    let is_error = text == "#n/a" || (text.starts_with('#') && text.ends_with(['!', '?']));
    if is_error || BOOLEANS.split(' ').any(|word| word == text) {
        return true;
    }
    let is_month =
        |word: &str| word.len() >= 3 && MONTHS.split(' ').any(|month| month.starts_with(word));
    // As in `1e5`, `2026-01-02T10:00` and `3 pm`.
    let can_follow_digits = |word: &str| ["e", "t", "am", "pm"].contains(&word);
    let Some(first_digit) = text.find(char::is_numeric) else { return false };
    let (before, after) = text.split_at(first_digit);
    words(before).all(is_month)
        && words(after).all(|word| is_month(word) || can_follow_digits(word))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphabetic()).filter(|word| !word.is_empty())
}

fn truncate(cell: &mut String) {
    let mut units = 0;
    let end = cell.find(|character: char| {
        units += character.len_utf16();
        units >= CELL_UNITS_MAX
    });
    if let Some(end) = end {
        cell.replace_range(end.., "…");
    }
}
