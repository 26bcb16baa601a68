//! The titles and summaries of the built-in plays, for the lesson list, the help and the prompt.

use crate::session::course::figures;
use crate::session::{CHALLENGES, LESSONS, SHIPPED, ShippedPlay};
use std::sync::LazyLock;

pub(crate) struct ListedPlay {
    pub(crate) play: &'static ShippedPlay,
    /// A lesson's title starts with its number.
    pub(crate) title: String,
    pub(crate) about: String,
}

/// All plays, grouped by heading. Their titles are read once, on first use.
pub(crate) static GROUPS: LazyLock<Vec<(&'static str, Vec<ListedPlay>)>> = LazyLock::new(|| {
    vec![
        ("Lessons", read_titles(LESSONS.iter())),
        ("Challenges", read_titles(CHALLENGES.iter())),
        ("Figures", read_titles(SHIPPED.iter().filter(|play| figures::is_figure(play)))),
        ("Plays", read_titles(SHIPPED.iter().filter(|play| !figures::is_figure(play)))),
    ]
});

fn read_titles(plays: impl Iterator<Item = &'static ShippedPlay>) -> Vec<ListedPlay> {
    let mut listed = Vec::new();
    for play in plays {
        let (title, about) = play.title_and_about();
        listed.push(ListedPlay { play, title, about });
    }
    listed
}

fn plays() -> impl Iterator<Item = &'static ListedPlay> {
    GROUPS.iter().flat_map(|(_, plays)| plays)
}

pub(crate) fn plays_with_titles()
-> impl Iterator<Item = (&'static ShippedPlay, &'static str, &'static str)> {
    plays().map(|listed| (listed.play, &*listed.title, &*listed.about))
}

pub(crate) fn named(name: &str) -> Option<&'static ListedPlay> {
    plays().find(|listed| listed.play.name == name)
}

/// The title of the play with this name.
pub(crate) fn title_of(name: &str) -> Option<String> {
    named(name).map(|listed| listed.title.clone())
}
