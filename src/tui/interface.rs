//! The window's public paths, for the command line, the page and the tests. Code in the window must not use these.
//!
//! Names are listed one by one, because a glob would publish whatever is added to a module. Only `old_names` is
//! re-exported by globs.

/// Exports a pane's definition, converted to the public `PaneRow` type.
macro_rules! released_row {
    ($name:ident = $($path:ident)::+) => {
        pub const $name: $crate::tui::released::PaneRow =
            $crate::tui::released::PaneRow::of(&$crate::tui::$($path)::+);
    };
}

pub mod manual {
    pub use crate::tui::features::help::search::manual::{Block, PAGES, TOPICS, blocks};
}

pub use crate::tui::frontends::printed_help::search_help;
pub use crate::tui::old_names::top::*;

pub mod browser {
    pub use crate::tui::frontends::browser::{Browser, PageOptions, WebPage, open};
    pub use crate::tui::old_names::browser::*;

    pub mod trace {
        pub use crate::tui::frontends::browser::trace::{
            DroppedTrace, TracePage, TraceSummary, is_play,
        };
    }
}

pub mod decode {
    pub use crate::tui::toolkit::input::decode::{
        ANSWER_TIMEOUT, Decoder, KEY_TIMEOUT, PASTE_TIMEOUT, REST_TIMEOUT,
    };
}

pub mod dots {
    pub use crate::tui::toolkit::dots::{Dots, Point};
}

pub mod draw {
    pub use crate::tui::released::draw_frame as draw;
}

pub mod feed_rows {
    pub use crate::tui::feed::filter::FeedFilter;
    pub use crate::tui::feed::rows::{FOLD_LINES_MAX, FeedRow, feed_rows, leaves_client, line_of};
}

pub mod groups {
    pub use crate::tui::parsers::groups::groups;
}

pub mod input {
    pub use crate::tui::toolkit::input::{Input, Key, KeyCode, PASTE_MAX};
}

pub mod keymap {
    pub use crate::tui::app::bindings::BINDINGS;
    pub use crate::tui::features::help::key_list::{HelpLine, HelpRow, help};
    pub use crate::tui::features::lesson::AT_END;
    pub use crate::tui::old_names::keymap::*;
    pub use crate::tui::state::released::Mode;
    pub use crate::tui::toolkit::input::name;
    pub use crate::tui::view_model::keymap::conditions::ONLY_OWN;
    pub use crate::tui::view_model::keymap::refusal::ON_HEADING;
    pub use crate::tui::view_model::keymap::{
        KeyBinding, KeyGroup, KeyHandler, KeyKind, Label, ResolvedKey, chords, footer, meaning,
        needs_message,
    };

    /// The verb that a key stands for, in case the user types the key as a command: `crash` for `x`.
    pub fn verb_of_key(word: &str) -> Option<&'static str> {
        crate::tui::app::bindings::KEYMAP.verb_of_key(word)
    }

    pub fn key_for(statement: &str, with_label: bool) -> String {
        crate::tui::app::bindings::KEYMAP.key_for(statement, with_label)
    }

    pub mod help {
        pub use crate::tui::features::help::key_list::{HelpLine, HelpRow, help};
        pub use crate::tui::view_model::keymap::refusal::ON_HEADING;
    }

    pub mod legend {
        pub use crate::tui::features::help::legend::{LEGEND, LEGEND_TITLE};
    }
}

pub mod layout {
    pub use crate::tui::old_names::layout::*;
    pub use crate::tui::released::{Layout, LayoutNeeds, PanePlace};
    pub use crate::tui::state::layout::{
        ReadingSpace, SIZE_MAX, SIZE_MIN, SizeClass, below_heading, split_left, split_top,
    };
}

pub mod logo {
    pub use crate::tui::toolkit::logo::{HEIGHT, draw_name};
}

pub mod pace {
    pub use crate::tui::old_names::pace::*;
    pub use crate::tui::toolkit::pace::{
        ANSWER_TIME, BATCH_TIME, BatchSizer, CATCH_UP_MAX, DONE_FIRST_TIME, FRAME_MIN,
        FrameLimiter, HELD_MAX, SEEN_MIN, SPEED_DEFAULT, SPEEDS, Speed, TickPacer,
    };
}

pub mod panes {
    pub use crate::tui::old_names::panes::*;
    pub use crate::tui::released::{
        PANES, PLAIN, PaneRow, draw_panes as draw, hit_pane as hit, key_at,
    };
    pub use crate::tui::state::released::Pane;
    pub use crate::tui::toolkit::heading::Heading;
    pub use crate::tui::view_model::{Target, newest_or};

    pub mod footer {
        pub use crate::tui::released::{draw_footer as draw, hit_footer as hit};
    }

    pub mod header {
        pub use crate::tui::screen::bars::header::{draw, draw_too_small};
        pub use crate::tui::view_model::words::{split_in_short, stale_badge};
    }

    pub mod heading {
        pub use crate::tui::toolkit::heading::Heading;
    }

    pub mod logs {
        pub use crate::tui::cluster_panes::logs::{draw_server, entries_from};
        released_row!(PANE = cluster_panes::logs::PANE);
    }

    pub mod network {
        released_row!(PANE = cluster_panes::network::PANE);
    }

    pub mod prompt {
        pub use crate::tui::released::{draw_prompt as draw, hit_prompt as hit};
    }

    pub mod server {
        released_row!(PANE = cluster_panes::server::PANE);
    }

    pub mod store {
        pub use crate::tui::old_names::panes_store::*;
        pub use crate::tui::view_model::store_keys::{Keys, StoreValue, holding};
        released_row!(PANE = cluster_panes::store::PANE);
    }

    pub mod time {
        released_row!(PANE = cluster_panes::time::PANE);
    }

    pub mod why {
        pub use crate::tui::cluster_panes::why::{about_violation, has, origin};
        pub use crate::tui::view_model::step_words::words_of;
        released_row!(PANE = cluster_panes::why::PANE);
    }
}

pub mod pen {
    pub use crate::tui::toolkit::pen::{Pen, cells, columns, digits, wipe};
}

pub mod played_server {
    pub use crate::tui::old_names::played_server::*;
    pub use crate::tui::state::played_server::{PlayedServer, RolePlayStage};
}

pub mod preferences {
    pub use crate::tui::old_names::preferences::*;
    pub use crate::tui::state::preferences::{CourseState, Preferences};
}

pub mod presenter {
    pub use crate::tui::old_names::presenter::*;
    pub use crate::tui::released::{
        draw_presenter as draw, is_presenter_shown as is_shown, presenter_fits as fits,
    };
    pub use crate::tui::state::LogSpace;
}

pub mod print {
    pub use crate::tui::app::frame::{frame, frame_lines};
    pub use crate::tui::toolkit::print::write_changes;
}

pub mod prompt {
    pub use crate::tui::old_names::prompt::*;
    pub use crate::tui::state::prompt::{
        Candidate, CursorMove, EDITS, Edit, HISTORY_MAX, LINE_MAX, Prompt, PromptKind, TypedLines,
    };
}

pub mod recording {
    pub use crate::tui::app::recording::{FRAMES_MAX, cast, frames_so_far, frames_to_end, picture};
}

pub mod scroll {
    pub use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
}

pub mod sequence {
    pub use crate::tui::toolkit::input::sequence::{console_function, control_string, csi, ss3};
}

pub mod sheets {
    pub use crate::tui::old_names::sheets::*;
    pub use crate::tui::screen::reading_column::{height, page_lines, unasked};
    pub use crate::tui::screen::screen_reader::screen_reader_text;
    pub use crate::tui::toolkit::wrap::wrap;
    #[doc(hidden)]
    pub use crate::tui::toolkit::wrap::{wrap_beside, wrap_hanging};
    pub use crate::tui::view_model::sheet::{Sheet, draw, lines};

    pub mod alarm {
        released_row!(PANE = features::alarm::draw::PANE);
    }

    pub mod answers {
        pub use crate::tui::state::Subject;
    }

    pub mod branches {
        pub use crate::tui::features::branches::draw::is_at_its_end;
        released_row!(PANE = features::branches::draw::PANE);
    }

    pub mod details {
        pub use crate::tui::cluster_panes::details::{binding, entry, event, message};
        released_row!(DETAILS = cluster_panes::details::DETAILS);
    }

    pub mod help {
        released_row!(PANE = features::help::draw::PANE);
    }

    pub mod lessons {
        pub use crate::tui::features::lesson_list::draw::{
            LessonSelection, chosen, line_called, line_of, numbered,
        };
        pub use crate::tui::old_names::sheets_lessons::*;
        pub use crate::tui::view_model::play_titles::title_of;
        released_row!(PANE = features::lesson_list::draw::PANE);
    }

    pub mod members {
        pub use crate::tui::cluster_panes::members::sheet;
    }

    pub mod role_play {
        released_row!(PANE = features::role_play::draw::PANE);
    }

    pub mod rules {
        pub use crate::tui::features::rules::draw::is_off;
        pub use crate::tui::view_model::words::guarded;
        released_row!(PANE = features::rules::draw::PANE);
    }

    pub mod safety {
        pub use crate::tui::features::alarm::invariant_list::is_broken;
        released_row!(PANE = features::alarm::invariant_list::PANE);
    }

    pub mod server {
        pub use crate::tui::cluster_panes::details::server::{sheet, word};
    }

    pub mod text {
        pub use crate::tui::features::lesson::draw::introduction;
        pub use crate::tui::screen::welcome::welcome;
        released_row!(PANE = features::lesson::draw::PANE);
    }
}

pub mod step_words {
    pub use crate::tui::view_model::step_words::{StepWords, is_turning_point, receivers};
}

pub mod svg {
    pub use crate::tui::old_names::svg::*;
    pub use crate::tui::toolkit::svg::{DARK, DefaultColors, LIGHT, Picture, indexed_colors, svg};
}

#[cfg(not(target_family = "wasm"))]
pub mod terminal {
    pub use crate::tui::frontends::terminal::clock::Clock;
    pub use crate::tui::frontends::terminal::panics::install_panic_hook;
    pub use crate::tui::frontends::terminal::screen::{Screen, columns};
    pub use crate::tui::frontends::terminal::session_files::RunFiles;
    pub use crate::tui::frontends::terminal::signals::Termination;
    pub use crate::tui::frontends::terminal::{check_terminal, read_surroundings};
    pub use crate::tui::old_names::terminal::*;

    pub mod clock {
        pub use crate::tui::frontends::terminal::clock::Clock;
    }

    pub mod course {
        pub use crate::tui::frontends::terminal::course::CourseFile;
    }

    pub mod files {
        pub use crate::tui::frontends::terminal::files::{
            replace, write, write_beside_others, write_output,
        };
        pub use crate::user_files::{check_folder, is_stdout, sync_if_supported};
    }

    pub mod guard {
        pub use crate::tui::frontends::terminal::guard::{Guard, restore, restore_in_time};
    }

    pub mod panics {
        pub use crate::tui::frontends::terminal::panics::{
            EXIT_CODE, install_panic_hook, print_pending_panic,
        };
        pub use crate::tui::old_names::terminal_panics::*;
    }

    pub mod reader {
        pub use crate::tui::frontends::terminal::reader::{LoopMessage, start};
        pub use crate::tui::old_names::terminal_reader::*;
    }

    pub mod run {
        pub use crate::tui::frontends::terminal::run::{ExitReason, FetchNews, WindowFiles, run};
    }

    pub mod screen {
        pub use crate::tui::frontends::terminal::screen::{NO_SHELL_WAITS, Screen, columns};
    }

    pub mod session_files {
        pub use crate::tui::frontends::terminal::session_files::{RunFiles, read, read_last};
        pub use crate::tui::old_names::terminal_session_files::*;
    }

    pub mod signals {
        pub use crate::tui::frontends::terminal::signals::{
            GRACE, GRACE_TO_SAVE, SIGHUP, SignalFlags, Termination, has_a_shell_that_waits, start,
            stop_the_job,
        };
        pub use crate::tui::old_names::terminal_signals::*;
    }

    pub mod trace {
        pub use crate::tui::frontends::terminal::trace::run;
    }
}

pub mod terminal_info {
    pub use crate::tui::toolkit::terminal_info::{ColorChoice, ColorDepth, TerminalInfo};
}

pub mod theme {
    pub use crate::tui::toolkit::theme::{ASCII, PLAIN, Palette, Signs, Theme, UNICODE};
}

pub mod trace {
    pub use crate::tui::frontends::trace::{TraceLoopRequest, TraceWindow};
}

pub mod ui {
    pub use crate::tui::old_names::ui::*;
    pub use crate::tui::state::{
        AlarmOverlay, BranchEnd, CauseWalk, OpenOverlay, StatusLine, TextState, Ui, WarnedKey,
    };
}

pub mod update {
    pub use crate::tui::app::handlers::export::ExportError;
    pub use crate::tui::old_names::update::*;
    pub use crate::tui::state::{App, LoopRequest};
}

pub mod view {
    pub use crate::tui::old_names::view::*;
    pub use crate::tui::view_model::{ServerStatus, View};
}

pub mod window {
    pub use crate::tui::frontends::window::{Device, Window};
    pub use crate::tui::state::SERVERS_MAX;
}

pub mod window_verbs {
    pub use crate::tui::old_names::window_verbs::*;
    pub use crate::tui::view_model::window_verbs::{
        WINDOW_VERBS, WindowCommand, complete, read, why_no_verb,
    };
}
