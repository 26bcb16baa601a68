//! The file that `--svg` or `--cast` writes. Each option has the name of its format's extension.

use crate::cli::output;
use crate::cli::sources::{self, display_name};
use anyhow::{Context, Result, ensure};
use granary::session::saved::saving::shell_word;
use granary::tui::terminal::files;
use std::path::Path;

/// Fails if writing `file` would replace or hide a play, or if its folder is missing. Without an input to draw
/// (`has_input`), the name of a play was probably meant as that input.
pub(super) fn check(file: &Path, format: &str, has_input: bool) -> Result<()> {
    let name = display_name(file.as_os_str());
    let is_play = if file.exists() {
        file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("play"))
    } else {
        !has_input && sources::exists(file.as_os_str())
    };
    ensure!(
        !is_play,
        "{name} is a play, but --{format} takes the name of the file to write. To draw the play, run `granary-tui {} --{format} {}`",
        shell_word(&name),
        shell_word(&display_name(file.with_extension(format).as_os_str()))
    );
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
    ensure!(
        folder.is_none_or(|folder| !matches!(folder.try_exists(), Ok(false))),
        "{name} cannot be written: its folder does not exist"
    );
    Ok(())
}

/// Writes the file, and warns if its extension suggests another format.
pub(super) fn write(file: &Path, format: &str, text: &str) -> Result<()> {
    let name = display_name(file.as_os_str());
    files::replace(file, text).with_context(|| format!("{name} cannot be written"))?;
    if file.extension().is_some_and(|extension| !extension.eq_ignore_ascii_case(format)) {
        output::print_error(&format!(
            "{name} was written in the {format} format. If other programs cannot open it, rename it to end in .{format}"
        ));
    }
    Ok(())
}
