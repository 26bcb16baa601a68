//! The pictures that the presenter view can give its space to.

use super::layout::{Layout, split_left, split_top};

use ratatui::layout::Rect;

/// The widths of the text beside the ring. The minimum has room for a field of an RPC and its value.
const TEXT_WIDTH_MIN: u16 = 32;
const TEXT_WIDTH_MAX: u16 = 64;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Scene {
    /// The servers' table, the ring and a text.
    #[default]
    Overview,
    /// The ring, at the full height.
    Election,
    /// The logs of the leader and one follower, at the full width.
    Repair,
    /// The old and the new voters of a change. The user cannot choose it, because it needs a change.
    Members,
}

/// The two columns of [`Scene::Election`], between the headline and the footer.
pub(crate) struct ElectionAreas {
    pub(crate) ring: Rect,
    pub(crate) text: Rect,
}

impl ElectionAreas {
    pub(crate) fn of(layout: &Layout) -> Self {
        let above_footer =
            Rect { height: layout.area.height - layout.footer.height, ..layout.area };
        let (_, area) = split_top(above_footer, 1);
        let text_width =
            (area.width * 2 / 5).clamp(TEXT_WIDTH_MIN, TEXT_WIDTH_MAX).min(area.width / 2);
        let (ring, text) = split_left(area, area.width - text_width);
        Self { ring, text: split_top(text, text.height / 8).1 }
    }
}
