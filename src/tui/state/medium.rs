//! What a frame is drawn for.

use crate::session::slide_show::{PageCounter, SlideKind};

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) enum Medium {
    /// A screen, whose reader can press keys.
    #[default]
    Window,
    /// An exported picture or recording.
    Picture,
    Slide(SlidePage),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct SlidePage {
    /// The title has none.
    pub(crate) counter: Option<PageCounter>,
    pub(crate) kind: SlideKind,
}

impl Medium {
    pub(crate) fn has_keys(&self) -> bool {
        matches!(self, Self::Window)
    }

    pub(crate) fn slide(&self) -> Option<&SlidePage> {
        if let Self::Slide(page) = self { Some(page) } else { None }
    }
}
