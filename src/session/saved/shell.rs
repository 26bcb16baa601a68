//! Quotes commands that are printed or copied: for POSIX shells and fish or, on Windows, for PowerShell and cmd.

const IS_WINDOWS: bool = cfg!(windows);

/// The punctuation that needs no quotes.
const SAFE_PUNCTUATION: &str = if IS_WINDOWS { r"._-/+:=\" } else { "._-/+,:@%=" };

/// PowerShell reads these specially between double quotes, and cmd cannot quote a line break.
const SPECIAL_IN_DOUBLE_QUOTES: [char; 7] = ['$', '`', '"', '“', '”', '„', '\n'];
const POWERSHELL_SINGLE_QUOTES: [char; 5] = ['\'', '‘', '’', '‚', '‛'];

/// A PowerShell operation that escapes double quotes where needed. Before 7.3, PowerShell passes them to a program only
/// if they are escaped; later versions escape them automatically. No literal suits both, so this checks at run time.
const ESCAPE_DOUBLE_QUOTES: &str = r#"-replace '(\\*)"',('$1$1\"','$0')[$PSNativeCommandArgumentPassing -in 'Windows','Standard']"#;

/// Quotes any text as one word of this system's shell. On Unix, a plain word gets no quotes.
pub fn in_shell_quotes(text: &str) -> String {
    if IS_WINDOWS {
        return in_windows_quotes(text);
    }
    shlex::Quoter::new()
        .allow_nul(true)
        .quote(text)
        .expect("only a NUL can be refused")
        .into_owned()
}

/// A file name as a shell word that no program mistakes for an option, quoted only if necessary.
pub fn shell_word(file: &str) -> String {
    let is_plain =
        |character: char| character.is_alphanumeric() || SAFE_PUNCTUATION.contains(character);
    // zsh expands a word that begins with `=`.
    let file = if file.starts_with(['-', '=']) { format!("./{file}") } else { file.to_owned() };
    if file.chars().all(is_plain) {
        return file;
    }
    match file.strip_suffix('\\') {
        // A folder's final backslash would escape the closing quote.
        Some(folder) if IS_WINDOWS => in_shell_quotes(&format!("{folder}/")),
        _ => in_shell_quotes(&file),
    }
}

/// Uses double quotes if PowerShell and cmd both read the result literally, and otherwise PowerShell's single quotes.
///
/// PowerShell 5.1 still mishandles two cases. It splits an argument whose spaces are all within double quotes, such as
/// `k="a b"`. It also garbles the final backslash of an argument that contains spaces.
fn in_windows_quotes(text: &str) -> String {
    if !text.contains(SPECIAL_IN_DOUBLE_QUOTES) && !text.ends_with('\\') && !has_cmd_variable(text)
    {
        return format!("\"{text}\"");
    }
    let mut literal = String::from("'");
    for character in text.chars() {
        if POWERSHELL_SINGLE_QUOTES.contains(&character) {
            literal.push(character);
        }
        literal.push(character);
    }
    literal.push('\'');
    if text.contains('"') { format!("({literal} {ESCAPE_DOUBLE_QUOTES})") } else { literal }
}

/// Whether the text has something like `%PATH%`, which cmd replaces even between quotes.
fn has_cmd_variable(text: &str) -> bool {
    let Some((before_last, _)) = text.rsplit_once('%') else { return false };
    before_last.split('%').skip(1).any(|name| !name.is_empty() && !name.contains(' '))
}
