//! Names a page of a built-in play or a practice problem, for a link: `open practice 41 at page 3`.

use crate::session::course::practice::Problem;
use crate::session::queries::pages::Page;
use crate::session::simulation::Simulation;

const PREFIX: &str = "open ";
const SEPARATOR: &str = " at page ";

/// The text for the current page, or for the last one if the play is between two. `None` if the user has left the play, or
/// if other users do not have it.
pub(crate) fn text(simulation: &Simulation) -> Option<String> {
    let (open, _) = simulation.play()?;
    let is_on_page = match simulation.page()? {
        Page::Way(_) => true,
        Page::Own(_) | Page::Saved(_) | Page::SavedEnd => false,
        _ => simulation.narrator().is_in_play(),
    };
    let name = match open.shipped {
        Some(shipped) => shipped.name.to_owned(),
        None => Problem::with_title(&open.name)?.to_string(),
    };
    let page = simulation.pages().counts().filter(|_| is_on_page)?.told;
    Some(format!("{PREFIX}{name}{SEPARATOR}{page}"))
}

/// The play's name and the page's number in such a text.
pub(crate) fn parse(text: &str) -> Option<(&str, usize)> {
    let (name, page) = text.strip_prefix(PREFIX)?.rsplit_once(SEPARATOR)?;
    Some((name, page.parse().ok()?))
}
