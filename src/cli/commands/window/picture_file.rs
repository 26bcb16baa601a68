//! Checks and writes the file for `--svg`, `--cast` or `--slides`. `format` is the file's extension.

use crate::cli::output;
use crate::cli::sources::{self, display_name};
use crate::session::saved::saving::shell_word;
use crate::tui::frontends::terminal::files;
use crate::user_files;
use anyhow::{Context, Result, ensure};
use std::fs::File;
use std::io::Read;
use std::path::Path;

/// Fails if writing `file` would overwrite a play, or if its folder is missing. Without an input, it also rejects a
/// play's name, as in `--svg figure-7`, which was probably meant as the input.
pub(super) fn check(file: &Path, option: &str, format: &str, has_input: bool) -> Result<()> {
    let name = display_name(file.as_os_str());
    let is_play = if user_files::is_stdout(file) {
        false
    } else if file.exists() {
        holds_play(file)
    } else {
        !has_input && sources::exists(file.as_os_str())
    };
    ensure!(
        !is_play,
        "{name} is a play, but --{option} takes the name of the file to write. To draw the play, run `granary-tui {} --{option} {}`",
        shell_word(&name),
        shell_word(&display_name(file.with_extension(format).as_os_str()))
    );
    user_files::check_folder(file).with_context(|| format!("{name} cannot be written"))
}

/// Whether `file` is an existing `.play` file, unless its contents show that one of these options wrote it.
fn holds_play(file: &Path) -> bool {
    let has_play_extension =
        file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("play"));
    has_play_extension && file.is_file() && !starts_like_picture(file)
}

/// Whether a file begins as an SVG picture or an HTML page does, or as a recording with its JSON header.
fn starts_like_picture(file: &Path) -> bool {
    let mut start = [0; 4];
    File::open(file).and_then(|mut file| file.read_exact(&mut start)).is_ok()
        && (&start == b"<svg" || &start == b"<!DO" || start[0] == b'{')
}

/// Writes the file, and warns if its extension suggests another format.
pub(super) fn write(file: &Path, format: &str, text: &str) -> Result<()> {
    if user_files::is_stdout(file) {
        output::Output::open().write_raw(text.as_bytes());
        return Ok(());
    }
    let name = display_name(file.as_os_str());
    files::write_output(file, text, output::print_error)
        .with_context(|| format!("{name} cannot be written"))?;
    if file.extension().is_some_and(|extension| !extension.eq_ignore_ascii_case(format)) {
        output::print_error(&format!(
            "{name} was written in the {format} format. If other programs cannot open it, rename it to end in .{format}"
        ));
    }
    Ok(())
}
