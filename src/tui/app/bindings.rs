//! The table of all key bindings, in the order of the help.
//!
//! A feature's rows are in its `keys.rs`, and are only named here. [`crate::tui::view_model::keymap::row`] explains how to
//! write one. Keys that type text have no rows: a [`Layer`](crate::tui::view_model::Layer) takes them.
//!
//! A key without a feature has its whole row here, and the trace window's keys are in `frontends/trace/keys.rs`. Messages
//! and lessons name keys in plain text, so update them by hand if you change a key.

use crate::raft::node::Role;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{Heal, MessageAction, NetworkAction, NodeAction};
use crate::tui::features::lesson::keys::{shows_choices, shows_story_page};
use crate::tui::features::{
    alarm, branches, delivery, help, lesson, lesson_list, menu, milestones, prompt, role_play,
    rules, what_if,
};
use crate::tui::state::LoopRequest;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::Keymap;
use crate::tui::view_model::keymap::conditions::{
    NO_MESSAGE, damaged, down, server_not_running, server_to_restart,
};
use crate::tui::view_model::keymap::row::prelude::*;
use std::sync::LazyLock;

// Names for the direction that some handlers take as a `bool`.
const FASTER: bool = true;
const SLOWER: bool = false;
const BACKWARD: bool = true;
const FORWARD: bool = false;

const TO_CAUSE: KeyHandler = fallible!(App::walk_causes, BACKWARD);
const TO_EFFECT: KeyHandler = fallible!(App::walk_causes, FORWARD);

const AT_START: &str = "this is the start of the run";

pub(crate) static KEYMAP: LazyLock<Keymap> = LazyLock::new(|| Keymap::new(BINDINGS));

pub static BINDINGS: &[KeyBinding] = &[
    row(
        KeyGroup::Time,
        &[char_key(' ', App::run_or_pause)],
        Unless("run", |view| view.ui.is_running, "pause"),
    )
    .id(BindingId::RunOrPause)
    .help("run or pause the clock, except while a play shows one of its pages")
    .has_priority(|view| {
        view.ui.is_running || !(shows_story_page(view) || what_if::answer_keys::are_presented(view))
    })
    .footer(2),
    row(KeyGroup::Time, &[char_key('s', fallible!(App::advance_one_tick))], Always("tick"))
        .id(BindingId::Tick)
        .help("advance the clock by one tick; in the past, also replay your actions")
        .verb("tick")
        .footer(2),
    milestones::keys::NEXT,
    milestones::keys::PREVIOUS,
    row(KeyGroup::Time, &[char_key('e', fallible!(App::step_forward))], Always("step"))
        .id(BindingId::Step)
        .help("go on to the next event, such as a delivery or a timeout")
        .verb("step")
        .footer(11),
    row(KeyGroup::Time, &[char_key('J', fallible!(App::follow_selected_server))], Always("follow"))
        .id(BindingId::FollowServer)
        .help("follow the selected server: jump to the next message that affects it")
        .refusal(hidden_in_role_play)
        .footer(22),
    row(KeyGroup::Time, &[char_key('b', fallible!(App::go_back_one_tick))], Always("back"))
        .id(BindingId::Back)
        .help("go back by one tick; at tick 0, undo one action instead")
        .refusal(|view| refuse_if(view.simulation.history().is_at_start(), AT_START))
        .footer(9),
    row(KeyGroup::Time, &[char_key('E', fallible!(App::step_back))], Always("step back"))
        .id(BindingId::StepBack)
        .help("go back one step, which is the reverse of e")
        .refusal(|view| refuse_if(view.simulation.history().is_at_start(), AT_START))
        .footer(21),
    row(KeyGroup::Time, &[char_key('u', fallible!(App::undo_or_leave_play))], Always("undo"))
        .id(BindingId::Undo)
        .help("undo the last action or tick; at a play's start or end, leave the play")
        .refusal(|view| {
            refuse_if(
                view.simulation.history().is_at_start() && !view.has_earlier_run(),
                "there is nothing to undo",
            )
        })
        .footer(11),
    row(KeyGroup::Time, &[char_key('U', fallible!(App::redo))], Always("redo"))
        .id(BindingId::Redo)
        .help("redo the action that was undone")
        .refusal(|view| {
            refuse_if(
                !view.simulation.is_in_past(),
                "there is nothing to redo: this is the newest moment",
            )
        })
        .footer(12),
    row(KeyGroup::Time, &[char_key('O', App::fork)], Always("without it"))
        .id(BindingId::Fork)
        .help("in the past: start a branch without anything that lies ahead")
        .refusal(|view| {
            refuse_if(
                !view.simulation.is_in_past() && !view.simulation.has_own_play_ahead(),
                "nothing lies ahead of this moment: go back first (u, b)",
            )
        })
        .footer(3),
    row(
        KeyGroup::Time,
        &[
            char_key('+', |app| app.change_speed(FASTER)),
            char_key('=', |app| app.change_speed(FASTER)),
        ],
        Always("faster"),
    )
    .id(BindingId::Faster)
    .help("raise the speed: run the clock faster")
    .refusal(|view| refuse_if(!view.ui.preferences.has_speed(FASTER), "this is the highest speed"))
    .footer(15),
    row(KeyGroup::Time, &[char_key('-', |app| app.change_speed(SLOWER))], Always("slower"))
        .id(BindingId::Slower)
        .help("lower the speed: run the clock slower")
        .refusal(|view| {
            refuse_if(!view.ui.preferences.has_speed(SLOWER), "this is the lowest speed")
        })
        .footer(16),
    prompt::keys::MARK,
    prompt::keys::GO_TO,
    branches::keys::OPEN,
    row(
        KeyGroup::Time,
        &[named_key(KeyCode::End, fallible!(App::return_to_servers))],
        Always("live"),
    )
    .help("while watching server processes: return to their live state")
    .within(&[Mode::Away])
    .footer(1)
    .not_in_browser(),
    row(KeyGroup::Time, &[char_key('R', App::start_over)], Always("start over"))
        .id(BindingId::StartOver)
        .help("reset the run, or restart the last edit, question or task"),
    what_if::keys::RETURN,
    lesson::keys::ANSWER,
    lesson::keys::ANSWER_LATER,
    lesson::keys::SKIP_QUESTION,
    lesson::keys::SELECT_ANSWER,
    lesson::keys::CONFIRM_ANSWER,
    lesson::keys::CONFIRM_OR_SKIP,
    lesson::keys::withheld_at_question(&[
        char_key('w', App::explain_selection),
        named_key(Enter, |app| app.ui.open_pane(Pane::Details)),
        char_key('K', App::toggle_stores),
        char_key('[', TO_CAUSE),
        char_key(']', TO_EFFECT),
    ]),
    lesson::keys::HINT,
    lesson::keys::SHOW_SOLUTION,
    lesson::keys::RESTART_TASK,
    lesson::keys::CLAIM_IMPOSSIBLE,
    lesson::keys::NEXT_PAGE,
    lesson::keys::PREVIOUS_PAGE,
    lesson::keys::NEXT_PAGE_BY_ENTER,
    lesson::keys::NEXT_PAGE_BY_SPACE,
    lesson::keys::NEXT_STATEMENT,
    row(KeyGroup::Nodes, digits!(App::select_server_by_number), Always("select"))
        .spelled("1-9")
        .id(BindingId::SelectServer)
        .help("select the server with this number")
        .within(&[Mode::Panes, Mode::Of(Pane::Actions)])
        .footer(17),
    row(
        KeyGroup::Nodes,
        &[char_key('x', |app| app.act_on_server(NodeAction::Crash))],
        Always("crash"),
    )
    .id(BindingId::Crash)
    .help("crash the selected server: it loses its memory and keeps its disk")
    .verb("crash s1")
    .refusal(|view| {
        damaged(view).or(refuse_if(!view.selected().is_up(), "NODE is already down: r restarts it"))
    })
    .footer(8),
    row(KeyGroup::Nodes, &[char_key('r', fallible!(App::restart_server))], Always("restart"))
        .id(BindingId::Restart)
        .help("restart the selected server from its disk, or the only one that is down")
        .verb("restart s1")
        .refusal(|view| server_to_restart(view).err())
        .footer(5),
    row(
        KeyGroup::Nodes,
        &[char_key('P', App::pause_or_resume)],
        Unless("pause", |view| view.selected().is_paused(), "resume"),
    )
    .id(BindingId::PauseServer)
    .help("pause the selected server's process, or resume it")
    .verb("pause s1, resume s1")
    .refusal(down),
    row(
        KeyGroup::Nodes,
        &[char_key('t', |app| app.act_on_server(NodeAction::Elect))],
        Always("elect"),
    )
    .id(BindingId::Elect)
    .help("make the selected server's election timer run out now")
    .verb("elect s1")
    .refusal(no_election_timer)
    .footer(13),
    delivery::keys::ASK_FOR_SENDER,
    menu::keys::OPEN,
    prompt::keys::SPLIT,
    row(
        KeyGroup::Network,
        &[char_key('i', App::isolate_or_heal)],
        Unless(
            "isolate",
            |view| view.cluster.network().isolated().contains(view.selected().id()),
            "rejoin",
        ),
    )
    .id(BindingId::Isolate)
    .help("cut off the selected server, or connect it again")
    .verb("isolate s1, heal s1")
    .footer(12),
    row(
        KeyGroup::Network,
        &[char_key('H', |app| app.act(Action::Network(NetworkAction::Heal(Heal::Everything))))],
        Always("heal"),
    )
    .id(BindingId::Heal)
    .help("heal all links")
    .verb("heal")
    .refusal(unless_cut)
    .footer(4),
    row(KeyGroup::Messages, &[named_key(Enter, App::deliver_shown_message)], Always("deliver"))
        .help("in the details of a message: deliver it now")
        .verb("deliver m7")
        .within(&[Mode::Message])
        .footer(1),
    row(
        KeyGroup::Messages,
        &[char_key('d', |app| app.act_on_message(MessageAction::Drop))],
        Always("drop"),
    )
    .id(BindingId::DropMessage)
    .help("drop the selected message: it is lost")
    .verb("drop m7")
    .refusal(no_message)
    .footer(4),
    row(
        KeyGroup::Messages,
        &[char_key('D', |app| app.act_on_message(MessageAction::Duplicate))],
        Always("dup"),
    )
    .id(BindingId::DuplicateMessage)
    .help("send a second copy of the message")
    .verb("dup m7")
    .refusal(no_message)
    .footer(4),
    row(
        KeyGroup::Messages,
        &[char_key('o', fallible!(App::toggle_hold))],
        Unless("hold", |view| view.selected_message().is_some_and(|flight| flight.held), "release"),
    )
    .id(BindingId::HoldMessages)
    .help("hold messages of this kind on this link, or release them")
    .verb("hold s1->s2 append, release s1->s2 append")
    .refusal(no_message)
    .footer(5),
    row(
        KeyGroup::Messages,
        &[char_key('>', |app| app.act_on_message(MessageAction::Delay(1)))],
        Always("delay"),
    )
    .id(BindingId::DelayMessage)
    .help("delay the message by one tick")
    .verb("delay m7 1")
    .refusal(no_message)
    .footer(4),
    prompt::keys::WRITE,
    row(
        KeyGroup::Clients,
        &[char_key('a', fallible!(App::toggle_load))],
        Unless("load", |view| view.cluster.load().is_some(), "load off"),
    )
    .id(BindingId::Load)
    .help("let a client write all the time, or stop it")
    .verb("load 5, load off")
    .footer(14),
    prompt::keys::COMMAND,
    row(
        KeyGroup::Moving,
        &[
            named_key(KeyCode::Up, |app| app.move_by(Motion::Up)),
            named_key(KeyCode::Down, |app| app.move_by(Motion::Down)),
            named_key(KeyCode::Left, |app| app.move_by(Motion::Left)),
            named_key(KeyCode::Right, |app| app.move_by(Motion::Right)),
        ],
        Always("move"),
    )
    .spelled("arrows")
    .help("move; Right and Left step if there is nothing to move")
    .has_priority(|view| !shows_choices(view) && view.top_pane() != Some(Pane::Answers))
    .within(&[Mode::Panes, Mode::List, Mode::Of(Pane::Help)]),
    row(
        KeyGroup::Moving,
        &[
            char_key('h', |app| app.move_by(Motion::Left)),
            char_key('j', |app| app.move_by(Motion::Down)),
            char_key('k', |app| app.move_by(Motion::Up)),
            char_key('l', |app| app.move_by(Motion::Right)),
        ],
        Always("move"),
    )
    .spelled("h j k l")
    .help("move left, down, up or right; these keys do not turn pages")
    .within(PANES_AND_LISTS),
    row(
        KeyGroup::Moving,
        &[
            char_key('g', |app| app.move_by(Motion::First)),
            char_key('G', |app| app.move_by(Motion::Last)),
            named_key(KeyCode::Home, |app| app.move_by(Motion::First)),
            named_key(KeyCode::End, |app| app.move_by(Motion::Last)),
        ],
        Always("ends"),
    )
    .spelled("g G Home End")
    .help("go to the first line, or to the last")
    .within(PANES_AND_LISTS),
    row(
        KeyGroup::Moving,
        &[
            named_key(KeyCode::PageUp, |app| app.move_by(Motion::PageUp)),
            named_key(KeyCode::PageDown, |app| app.move_by(Motion::PageDown)),
        ],
        Always("page"),
    )
    .spelled("PgUp PgDn")
    .help("go a screen up or down, unless these keys turn a play's pages")
    .within(&[Mode::Panes, Mode::List, Mode::Of(Pane::Help)]),
    row(
        KeyGroup::Moving,
        &[
            ctrl_key('u', |app| app.move_by(Motion::HalfPageUp)),
            ctrl_key('d', |app| app.move_by(Motion::HalfPageDown)),
        ],
        Always("half page"),
    )
    .spelled("Ctrl-U Ctrl-D")
    .help("go half a screen up or down")
    .within(PANES_AND_LISTS),
    row(
        KeyGroup::Moving,
        &[
            named_key(Tab, |app| app.next_pane(FORWARD)),
            named_key(KeyCode::BackTab, |app| app.next_pane(BACKWARD)),
        ],
        Always("pane"),
    )
    .spelled("Tab Shift-Tab")
    .help("go to the next pane, or the one before; Network lists its messages")
    .keeps_walk()
    .footer(18),
    row(
        KeyGroup::Moving,
        &[named_key(Enter, |app| app.ui.open_pane(Pane::Details))],
        Always("details"),
    )
    .id(BindingId::Details)
    .help("show all details of the selected thing")
    .only_finishes_animation()
    .refusal(no_details_to_open)
    .footer(19),
    row(KeyGroup::Moving, &[char_key('w', App::explain_selection)], Always("why"))
        .id(BindingId::Explain)
        .help("explain the selected thing: why it is so, and what it waits for")
        .keeps_walk()
        .verb("why")
        .refusal(hidden_in_role_play)
        .footer(7),
    row(KeyGroup::Moving, &[char_key('[', TO_CAUSE), char_key(']', TO_EFFECT)], Always("cause"))
        .spelled("[ ]")
        .help("go from the selected event to its cause, or to what it led to")
        .keeps_walk()
        .refusal(hidden_in_role_play),
    prompt::keys::FILTER,
    row(KeyGroup::Moving, &[char_key('F', App::follow_leader_and_events)], Always("newest"))
        .help("keep the leader selected, and scroll to the newest events again")
        .refusal(|view| {
            refuse_if(
                view.ui.follows_leader && view.ui.follows_newest && !view.ui.on_entry,
                "the window already follows the leader and the newest events",
            )
        })
        .footer(11),
    prompt::keys::SEARCH,
    row(
        KeyGroup::Moving,
        &[
            char_key('n', fallible!(App::repeat_search, FORWARD)),
            char_key('N', fallible!(App::repeat_search, BACKWARD)),
        ],
        Always("next match"),
    )
    .spelled("n N")
    .help("right after a search: go to the next match, or to the one before")
    .within(&[Mode::Search, Mode::List])
    .refusal(|view| {
        refuse_if(
            view.ui.preferences.searched.lines().is_empty(),
            "there is no search yet: press /",
        )
    }),
    alarm::keys::GO_BEFORE_VIOLATION,
    alarm::keys::DISMISS,
    menu::keys::RUN_SELECTED,
    menu::keys::CLOSE,
    alarm::keys::GO_BEFORE_SELECTED,
    lesson_list::keys::OPEN_SELECTED,
    lesson_list::keys::GO_BACK,
    lesson_list::keys::CHOOSE_BY_NUMBER,
    lesson_list::keys::GO_TO_FIGURES,
    rules::keys::OPEN_EXAMPLE,
    rules::keys::TOGGLE,
    what_if::answer_keys::ACTIVATE,
    what_if::answer_keys::ADD_SERVERS,
    what_if::answer_keys::NEXT,
    what_if::answer_keys::PREVIOUS,
    what_if::answer_keys::CHOOSE_LEADER,
    what_if::answer_keys::SELECT,
    what_if::answer_keys::TOGGLE_HIDDEN,
    branches::keys::GO_TO_SELECTED,
    branches::keys::COMPARE,
    help::keys::TOGGLE_ALL_KEYS,
    help::keys::TOGGLE_LEGEND,
    help::keys::NEW_SEARCH,
    help::keys::CLEAR_SEARCH,
    help::keys::RUN_SELECTED,
    prompt::keys::RUN_LINE,
    prompt::keys::COMPLETE,
    prompt::keys::BROWSE_HISTORY,
    what_if::keys::ACCEPT,
    what_if::keys::TOGGLE_NEW_RUN,
    what_if::keys::CLOSE,
    what_if::keys::UNDO,
    what_if::keys::CHOOSE_ROW,
    what_if::keys::ADD_ROW,
    what_if::keys::REMOVE_ROW,
    what_if::keys::CLEAR,
    what_if::keys::TOGGLE_ANSWERS,
    what_if::keys::RECALL,
    lesson_list::keys::OPEN,
    what_if::answer_keys::ENTER_LOGS,
    what_if::answer_keys::SHOW,
    row(KeyGroup::Window, &[char_key('K', App::toggle_stores)], Always("stores"))
        .id(BindingId::Stores)
        .help("show all stored values and client requests; press again to return")
        .refusal(hidden_in_role_play)
        .footer(24),
    row(
        KeyGroup::Window,
        &[char_key('v', App::next_diagram)],
        Unless("next view", |view| !view.shows_diagram(), "time"),
    )
    .help("show the next diagram (time, Figure 4), or the projector's next picture")
    .keeps_walk()
    .footer(14),
    alarm::keys::OPEN_INVARIANTS,
    rules::keys::OPEN,
    prompt::keys::SAVE,
    row(KeyGroup::Window, &[char_key('y', fallible!(App::copy_replay_command))], Always("copy"))
        .help("copy the command that opens this moment again")
        .in_browser("copy a link to this moment"),
    help::keys::OPEN,
    help::keys::CLOSE,
    row(
        KeyGroup::Window,
        &[char_key('q', |app| app.send_loop_request(LoopRequest::Quit))],
        Always("quit"),
    )
    .id(BindingId::Quit)
    .help("quit")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Panes, Mode::List, Mode::Of(Pane::Be)])
    .footer(11),
    row(
        KeyGroup::Window,
        &[char_key('V', fallible!(App::toggle_presenter_view))],
        Unless("presenter", |view| view.ui.presents, "back"),
    )
    .help("show only the essentials, for a projector; press again to return"),
    row(KeyGroup::Window, &[char_key('z', App::toggle_zoom)], Always("zoom"))
        .id(BindingId::Zoom)
        .help("zoom in on the pane with the focus; press again to return"),
    row(KeyGroup::Window, &[char_key('T', App::next_theme)], Always("theme"))
        .help("change the colours: dark, light, 16 colours, none"),
    row(
        KeyGroup::Window,
        &[char_key('Z', App::toggle_motion)],
        Unless("motion", |view| view.ui.preferences.has_motion(), "no motion"),
    )
    .help("turn motion between ticks off, or on again"),
    row(
        KeyGroup::Window,
        &[char_key('M', App::toggle_mouse_capture)],
        Unless("free mouse", |view| view.ui.preferences.gives_mouse, "take mouse"),
    )
    .help("give the mouse to the terminal, to select text, or take it back")
    .not_in_browser(),
    row(
        KeyGroup::Window,
        &[named_key(Esc, App::close_or_cancel)],
        Unless("close", role_play::is_ended_by_escape, "end game"),
    )
    .id(BindingId::Close)
    .help("close what is open, or cancel what has begun; never quits")
    .in_browser("close what is open, or cancel what has begun")
    .leaves()
    .within(&[Mode::Everywhere])
    .refusal(nothing_to_close)
    .footer(2),
    row(
        KeyGroup::Window,
        &[ctrl_key('c', |app| app.send_loop_request(LoopRequest::Quit))],
        Always("quit"),
    )
    .id(BindingId::QuitAnywhere)
    .help("quit, even while you type a line")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('z', |app| app.send_loop_request(LoopRequest::Suspend))],
        Always("suspend"),
    )
    .id(BindingId::Suspend)
    .help("return to the shell for a while; the cluster's clock stops too")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('l', |app| app.send_loop_request(LoopRequest::Redraw))],
        Always("redraw"),
    )
    .help("draw the whole window again")
    .not_in_browser()
    .changes_nothing()
    .within(&[Mode::Everywhere]),
];

fn no_message(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.focused_message().is_none(), NO_MESSAGE)
}

fn no_election_timer(view: &View<'_>) -> Option<&'static str> {
    let is_leader = view.selected().role() == Some(Role::Leader);
    server_not_running(view)
        .or(refuse_if(is_leader, "NODE is the leader, and a leader has no election timer"))
}

fn no_details_to_open(view: &View<'_>) -> Option<&'static str> {
    if view.top_pane() == Some(Pane::Details) {
        return Some("these are the details: Esc closes");
    }
    hidden_in_role_play(view)
}

fn nothing_to_close(view: &View<'_>) -> Option<&'static str> {
    if view.has_something_to_leave() || view.stepped_rpc().is_some() {
        None
    } else if view.ui.preferences.in_browser {
        Some("nothing is open")
    } else {
        Some("nothing is open: q quits")
    }
}

/// Refuses to heal the network unless a link is cut.
fn unless_cut(view: &View<'_>) -> Option<&'static str> {
    let network = view.cluster.network();
    if network.has_cuts() {
        return None;
    }
    let loses_by_chance = network.settings().loss_percent > 0;
    Some(match (loses_by_chance, network.has_filters()) {
        (false, false) => "no link is cut",
        (false, true) => "no link is cut: :keep ends a `lose`, and :release ends a `hold`",
        (true, false) => "no link is cut: :set loss 0 stops the network from losing messages",
        (true, true) => {
            "no link is cut: :set loss 0 and :keep end losses, and :release ends a `hold`"
        }
    })
}
