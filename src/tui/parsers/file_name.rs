//! The names of files that the window saves: their types, and names made from other text.

use super::path;
use std::path::is_separator;

pub(crate) const PLAY_EXTENSION: &str = ".play";
pub(crate) const PICTURE_EXTENSION: &str = ".svg";
pub(crate) const LOGS_PICTURE_EXTENSION: &str = ".logs.svg";
pub(crate) const SLIDES_EXTENSION: &str = ".html";
pub(crate) const RECORDING_EXTENSION: &str = ".cast";
/// Each extension with its description.
pub(crate) const FILE_TYPES: [(&str, &str); 5] = [
    (PLAY_EXTENSION, "the run as a play that you can open again"),
    (PICTURE_EXTENSION, "this moment as a picture"),
    (LOGS_PICTURE_EXTENSION, "only the logs, for a slide"),
    (SLIDES_EXTENSION, "slides of the play or the run, for a browser"),
    (RECORDING_EXTENSION, "the run up to here as a recording, for asciinema"),
];
/// Extensions that people try for a picture or a recording.
const UNSUPPORTED_PICTURE_EXTENSIONS: [&str; 11] =
    [".png", ".jpg", ".jpeg", ".gif", ".pdf", ".webp", ".bmp", ".tif", ".tiff", ".eps", ".heic"];
const UNSUPPORTED_RECORDING_EXTENSIONS: [&str; 5] = [".mp4", ".mov", ".webm", ".mkv", ".avi"];

/// The file that the user means by `input`, with an extension that the window can save.
pub(crate) fn parse(input: &str, home: Option<&str>) -> Result<String, String> {
    let input = &path::expand_home(&path::unquote(input), home);
    let (stem, extension) = split_extension(input);
    if stem.is_empty() || stem.ends_with(is_separator) {
        return Err("a file needs a name, such as run.play".to_owned());
    }
    if cfg!(windows) && path::is_windows_device(stem) {
        return Err("Windows reserves this name for a device: choose another".to_owned());
    }
    if UNSUPPORTED_PICTURE_EXTENSIONS.contains(&extension) {
        return Err(format!("pictures are saved only as SVG: type {stem}{PICTURE_EXTENSION}"));
    }
    if UNSUPPORTED_RECORDING_EXTENSIONS.contains(&extension) {
        return Err(format!(
            "recordings are saved only for asciinema: type {stem}{RECORDING_EXTENSION}"
        ));
    }
    Ok(format!("{stem}{extension}"))
}

/// Whether the input has a known extension, or begins with a folder. A person's name may have a slash further on.
pub(crate) fn is_file_name(input: &str) -> bool {
    let input = path::unquote(input);
    let first_word = input.split(' ').next().unwrap_or_default();
    known_extension(&input).is_some() || first_word.contains(is_separator)
}

/// The name's extension in lower case, if it is a known format of a play, picture or recording. The longest match wins.
fn known_extension(name: &str) -> Option<&'static str> {
    let supported = FILE_TYPES.into_iter().map(|(extension, _)| extension);
    let known =
        supported.chain(UNSUPPORTED_PICTURE_EXTENSIONS).chain(UNSUPPORTED_RECORDING_EXTENSIONS);
    let lower_case = name.to_ascii_lowercase();
    let matching = known.filter(|extension| lower_case.ends_with(extension));
    matching.max_by_key(|extension| extension.len())
}

/// Splits a file name into its stem and its known extension. The default extension is `.play`.
pub(crate) fn split_extension(name: &str) -> (&str, &'static str) {
    match known_extension(name) {
        Some(extension) => (&name[..name.len() - extension.len()], extension),
        None => (name, PLAY_EXTENSION),
    }
}

/// A file's name without its folder and its known extension.
pub(crate) fn title(name: &str) -> &str {
    let (stem, _) = split_extension(name);
    stem.rsplit(is_separator).next().unwrap_or(stem)
}

/// Turns text into part of a file name: `Two leaders` becomes `two-leaders`.
pub(crate) fn slug(text: &str) -> String {
    let words = text.split(|c: char| !c.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
    words.join("-")
}

/// The next name in a series: after `mine.play` comes `mine_2.play`.
pub(crate) fn next_name(name: &str) -> String {
    let (stem, extension) = split_extension(name);
    if let Some((base, suffix)) = stem.rsplit_once('_')
        && let Ok(number) = suffix.parse::<u64>()
    {
        return format!("{base}_{}{extension}", number.saturating_add(1));
    }
    format!("{stem}_2{extension}")
}
