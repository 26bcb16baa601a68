//! How the window is arranged: the kind of screen, and which optional panes it has.

use super::layout::SizeClass;
use super::{Medium, Pane};

#[derive(Clone, Debug, Default)]
pub struct Display {
    screen: Screen,
    shows_stores: bool,
    is_tight: bool,
    diagram: DiagramChoice,
    medium: Medium,
}

/// What fills the window, unless an overlay needs the room.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Screen {
    #[default]
    Panes,
    /// The focused pane alone.
    ZoomedPane,
    Presenter,
    /// The presenter view, reduced to the logs.
    PresenterLogs,
    /// The zoomed Logs pane in place of the presenter view, to show a conflict's commands.
    PresenterZoomedLogs,
}

impl Display {
    pub fn screen(&self) -> Screen {
        self.screen
    }

    pub fn set_screen(&mut self, screen: Screen) {
        self.screen = screen;
    }

    /// Whether the presenter view is on, in any of its forms.
    pub fn presents(&self) -> bool {
        !matches!(self.screen, Screen::Panes | Screen::ZoomedPane)
    }

    /// Turns the presenter view on or off. If that changes nothing, the zoom stays.
    pub fn set_presenting(&mut self, presents: bool) {
        if presents != self.presents() {
            self.screen = if presents { Screen::Presenter } else { Screen::Panes };
        }
    }

    /// Whether the focused pane fills the window.
    pub fn is_zoomed(&self) -> bool {
        matches!(self.screen, Screen::ZoomedPane | Screen::PresenterZoomedLogs)
    }

    /// Whether the screen is reduced to one pane, or to the logs.
    pub(crate) fn is_reduced(&self) -> bool {
        !matches!(self.screen, Screen::Panes | Screen::Presenter)
    }

    /// Returns to all panes, or to the whole presenter view.
    pub(crate) fn zoom_out(&mut self) {
        self.screen = if self.presents() { Screen::Presenter } else { Screen::Panes };
    }

    /// Whether the rows give their blank lines to the reports on steps. This lasts until `Esc`, or until the clock runs.
    pub(crate) fn is_tight(&self) -> bool {
        self.is_tight
    }

    pub(crate) fn set_tight(&mut self, is_tight: bool) {
        self.is_tight = is_tight;
    }

    /// Whether the Store pane replaces the Now pane.
    pub fn shows_stores(&self) -> bool {
        self.shows_stores
    }

    /// Leaves the focus alone, unlike [`Ui::show_stores`](super::Ui::show_stores).
    pub(super) fn set_shows_stores(&mut self, shows_stores: bool) {
        self.shows_stores = shows_stores;
    }

    pub(crate) fn diagram(&self) -> DiagramChoice {
        self.diagram
    }

    pub(crate) fn set_diagram(&mut self, diagram: DiagramChoice) {
        self.diagram = diagram;
    }

    pub(crate) fn medium(&self) -> &Medium {
        &self.medium
    }

    /// Returns the previous medium.
    pub(crate) fn set_medium(&mut self, medium: Medium) -> Medium {
        std::mem::replace(&mut self.medium, medium)
    }
}

/// Which diagram the user wants to see: Ring, Time or States.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum DiagramChoice {
    /// The user has not chosen, so the size of the screen decides.
    #[default]
    Automatic,
    Hidden,
    Shown(Pane),
}

impl DiagramChoice {
    /// The next choice: Ring, Time, States, and then none.
    pub(crate) fn next(self) -> Self {
        match self.chosen() {
            None => Self::Shown(Pane::Ring),
            Some(Pane::Ring) => Self::Shown(Pane::Time),
            Some(Pane::Time) => Self::Shown(Pane::States),
            Some(_) => Self::Hidden,
        }
    }

    /// The diagram that the user has asked for.
    pub(crate) fn chosen(self) -> Option<Pane> {
        if let Self::Shown(pane) = self { Some(pane) } else { None }
    }

    /// The diagram to show. By default that is Time, on a large screen and outside plays with pages.
    pub(crate) fn shown(self, size_class: SizeClass, has_pages: bool) -> Option<Pane> {
        let shows_default = self == Self::Automatic && size_class >= SizeClass::Wide && !has_pages;
        if shows_default { Some(Pane::Time) } else { self.chosen() }
    }
}
