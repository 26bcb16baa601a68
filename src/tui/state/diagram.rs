//! The user's choice between the Time pane, the States pane and neither.

use super::Pane;
use super::layout::SizeClass;

/// Which diagram the user wants to see above the Why pane.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum DiagramChoice {
    /// The user has not chosen, so the size of the screen decides.
    #[default]
    Automatic,
    Hidden,
    Shown(Pane),
}

impl DiagramChoice {
    /// The choice that follows the diagram on the screen: Time, then States, then neither.
    pub(crate) fn after(shown: Option<Pane>) -> Self {
        match shown {
            None => Self::Shown(Pane::Time),
            Some(Pane::Time) => Self::Shown(Pane::States),
            Some(_) => Self::Hidden,
        }
    }

    /// The diagram that the user has asked for.
    pub(crate) fn chosen(self) -> Option<Pane> {
        if let Self::Shown(pane) = self { Some(pane) } else { None }
    }

    /// The diagram to show. By default that is Time, on a large screen and outside lessons.
    pub(crate) fn shown(self, size_class: SizeClass, is_lesson: bool) -> Option<Pane> {
        let shows_default = self == Self::Automatic && size_class >= SizeClass::Wide && !is_lesson;
        if shows_default { Some(Pane::Time) } else { self.chosen() }
    }
}
