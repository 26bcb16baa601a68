//! Draws the manual's still pictures, in dark and light. `GOLDEN=write cargo test manual_pictures` rewrites their files.

mod parts;
mod screens;

use crate::support::cli::read_package_file;
use crate::support::golden::{check_picture, is_writing};
use crate::support::play_files::files_below;
use granary::tui::features::help::search::manual::PAGES;
use granary::tui::toolkit::theme::Palette;
use std::collections::BTreeSet;

fn check_both_themes(name: &str, mut draw: impl FnMut(Palette) -> String) {
    for palette in [Palette::Dark, Palette::Light] {
        check_picture(&format!("{name}-{}.svg", palette.name()), &draw(palette));
    }
}

/// The value of the first attribute of this name in a piece of HTML.
fn attribute<'a>(html: &'a str, name: &str) -> &'a str {
    let (_, rest) = html.split_once(&format!(" {name}=\"")).expect("the attribute is there");
    rest.split_once('"').expect("the attribute ends").0
}

#[test]
fn every_picture_is_shown_in_both_themes_with_a_description() {
    let readme = read_package_file("README.md");
    let pages = PAGES.iter().map(|(_, page)| (*page, "../pictures/"));
    let mut shown = BTreeSet::new();
    for (page, folder) in pages.chain([(readme.as_str(), "assets/pictures/")]) {
        for picture in page.split("<picture>\n").skip(1) {
            let (dark, light) = (attribute(picture, "srcset"), attribute(picture, "src"));
            let stem = dark.strip_suffix("-dark.svg").expect("the source is the dark picture");
            assert_eq!(light, format!("{stem}-light.svg"));
            assert!(!attribute(picture, "alt").is_empty(), "{light}");
            let name =
                |path: &str| path.strip_prefix(folder).expect("the path is right").to_owned();
            shown.extend([name(dark), name(light)]);
        }
    }
    // The other tests may still be writing new pictures.
    if is_writing() {
        return;
    }
    let files = files_below(&["assets/pictures"], "svg");
    let names = files.iter().filter_map(|path| Some(path.file_name()?.to_str()?.to_owned()));
    assert_eq!(shown, names.collect());
}
