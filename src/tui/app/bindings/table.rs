//! Table of all key bindings, in help order.
//!
//! To add a key, add a row here. Keys that type text are elsewhere: line editing is in [`crate::tui::state::prompt`], and
//! help search in `App::edit_help_search`. The longer conditions are in [`super::conditions`]. In a refusal, `NODE` stands for
//! the selected server.
//!
//! A row is `row(heading in the help, keys with their handlers, label in the footer)`, and then its options:
//!
//! - `Unless(label, condition, other)` shows `label`, or `other` while the condition holds.
//! - `.id(..)` names the row, so that the footer, the action menu and other code can refer to it.
//! - `.footer(rank)` lists the key in the footer, rank 1 first. `.urgent_if(..)` keeps it there in free play.
//! - `.verb(..)` is the statement that does the same at the prompt.
//! - `.within(..)` names the modes in which the key applies; the default is the panes.
//! - `.has_priority(..)`: while the condition holds, the row gets its keys even if a higher mode binds them too.
//! - `.refusal(..)` gives the reason why the key is unavailable, which the footer and the help also use.
//! - `.keeps_walk()`: the key does not end a walk from event to cause (`[` and `]`), as other keys do.
//!
//! A handler that returns a `KeyResult` is bound as `|app| app.run_handler(App::handler)`.

use super::conditions::{
    AT_START, damaged, down, ends_role_play, hidden_in_role_play, is_task_done, no_details_to_open,
    no_election_timer, no_message, no_next_statement, no_question_open, nothing_to_close,
    nothing_to_deliver, refuse_if, shows_choices, shows_story_page, unless_cut,
};
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{Heal, MessageAction, NetworkAction, NodeAction};
use crate::tui::features::alarm::invariant_list as safety;
use crate::tui::features::branches::draw as branches;
use crate::tui::features::rules::draw as rules;
use crate::tui::features::what_if::{answer_keys as answers, keys as editor};
use crate::tui::screen::bars::footer::urgency;
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, HelpPage, LoopRequest, Mode, Pane, StatusTopic, modes};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::Label::{Always, Unless};
use crate::tui::view_model::keymap::row::{
    PANES_AND_LISTS, char_key, ctrl_key, digits, named_key, row,
};
use crate::tui::view_model::keymap::{BindingId, KeyBinding, KeyGroup, KeyHandler};

// Names for the direction that some handlers take as a `bool`.
const FASTER: bool = true;
const SLOWER: bool = false;
const BACKWARD: bool = true;
const FORWARD: bool = false;
const NEWER: bool = true;
const OLDER: bool = false;

/// The handler that gives the answer at this position, from 0.
fn answer<const POSITION: usize>(app: &mut App) {
    app.run_handler(|app| app.answer_question(POSITION));
}

/// The keys that answer a question.
const ANSWERS: &[(Key, KeyHandler)] = &[
    char_key('a', answer::<0>),
    char_key('b', answer::<1>),
    char_key('c', answer::<2>),
    char_key('d', answer::<3>),
    char_key('A', answer::<0>),
    char_key('B', answer::<1>),
    char_key('C', answer::<2>),
    char_key('D', answer::<3>),
];

const TO_CAUSE: KeyHandler = |app| app.run_handler(|app| app.walk_causes(BACKWARD));
const TO_EFFECT: KeyHandler = |app| app.run_handler(|app| app.walk_causes(FORWARD));
const PREVIOUS_TEXT: KeyHandler = |app| app.run_handler(App::go_to_previous_text);
const NEXT_TEXT: KeyHandler = |app| app.run_handler(App::go_to_next_text);

/// The keys that advance a play. Presentation clickers send `PgDn`, but many laptops lack that key.
const NEXT: &[(Key, KeyHandler)] =
    &[char_key('n', NEXT_TEXT), named_key(KeyCode::PageDown, NEXT_TEXT)];

pub static BINDINGS: &[KeyBinding] = &[
    row(
        KeyGroup::Time,
        &[char_key(' ', App::run_or_pause)],
        Unless("run", |view| view.ui.is_running, "pause"),
    )
    .id(BindingId::RunOrPause)
    .help("run or pause the clock, except while a play shows one of its pages")
    .has_priority(|view| {
        view.ui.is_running || !(shows_story_page(view) || answers::are_presented(view))
    })
    .footer(2),
    row(
        KeyGroup::Time,
        &[char_key('s', |app| app.run_handler(App::advance_one_tick))],
        Always("tick"),
    )
    .id(BindingId::Tick)
    .help("advance the clock by one tick; in the past, also replay your actions")
    .verb("tick")
    .footer(2),
    row(KeyGroup::Time, &[char_key('e', |app| app.run_handler(App::step_forward))], Always("step"))
        .id(BindingId::Step)
        .help("go on to the next event, such as a delivery or a timeout")
        .verb("step")
        .footer(11)
        .urgent_if(urgency::is_step_urgent),
    row(
        KeyGroup::Time,
        &[char_key('J', |app| app.run_handler(App::follow_selected_server))],
        Always("follow"),
    )
    .id(BindingId::FollowServer)
    .help("follow the selected server: jump to the next message that affects it")
    .refusal(hidden_in_role_play)
    .footer(22)
    .urgent_if(|view| urgency::server_to_follow(view).is_some()),
    row(
        KeyGroup::Time,
        &[char_key('b', |app| app.run_handler(App::go_back_one_tick))],
        Always("back"),
    )
    .id(BindingId::Back)
    .help("go back by one tick; at tick 0, undo one action instead")
    .refusal(|view| refuse_if(view.simulation.history().is_at_start(), AT_START))
    .footer(9),
    row(
        KeyGroup::Time,
        &[char_key('E', |app| app.run_handler(App::step_back))],
        Always("step back"),
    )
    .id(BindingId::StepBack)
    .help("go back one step, which is the reverse of e")
    .refusal(|view| refuse_if(view.simulation.history().is_at_start(), AT_START))
    .footer(21),
    row(
        KeyGroup::Time,
        &[char_key('u', |app| app.run_handler(App::undo_or_leave_play))],
        Always("undo"),
    )
    .id(BindingId::Undo)
    .help("undo the last action; at a play's start or end, leave the play")
    .refusal(|view| {
        refuse_if(
            view.simulation.history().is_at_start() && !view.has_earlier_run(),
            "there is nothing to undo",
        )
    })
    .footer(11),
    row(KeyGroup::Time, &[char_key('U', |app| app.run_handler(App::redo))], Always("redo"))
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
        .help("in the past: start a branch without any of your later actions")
        .refusal(|view| {
            refuse_if(
                view.simulation.known_next_actions().is_none(),
                "nothing that you did lies ahead of this moment: go back first (u, b)",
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
    row(
        KeyGroup::Time,
        &[char_key('m', |app| app.open_line(PromptKind::Mark, ""))],
        Always("mark"),
    )
    .help("name this moment")
    .keeps_walk()
    .verb("mark NAME"),
    row(
        KeyGroup::Time,
        &[char_key('\'', |app| app.open_line(PromptKind::GoTo, ""))],
        Always("go to"),
    )
    .help("go to a moment by its name, or to a tick by its number")
    .keeps_walk()
    .footer(22),
    row(KeyGroup::Time, &[char_key('B', App::open_branches)], Always("branches"))
        .help("show all that you tried: go to a branch, or compare two")
        .footer(23),
    row(
        KeyGroup::Time,
        &[named_key(KeyCode::End, |app| app.run_handler(App::return_to_servers))],
        Always("live"),
    )
    .help("while watching server processes: return to their live state")
    .within(modes![Mode::Away])
    .footer(1)
    .not_in_browser(),
    row(KeyGroup::Time, &[char_key('R', App::start_over)], Always("start over"))
        .id(BindingId::StartOver)
        .help("reset the run, or restart the last edit, question or task"),
    editor::LEAVE_EDIT,
    row(KeyGroup::Lesson, ANSWERS, Always("answer"))
        .spelled("A-D")
        .id(BindingId::AnswerQuestion)
        .help("at a question: choose this answer")
        .answers()
        .within(modes![Mode::Question])
        .footer(1),
    row(KeyGroup::Lesson, ANSWERS, Always("not now"))
        .spelled("A-D")
        .help("between two questions: these keys wait for the next one")
        .within(modes![Mode::Answered])
        .refusal(|view| Some(no_question_open(view))),
    row(KeyGroup::Lesson, NEXT, Always("skip"))
        .spelled_in_help("n PgDn")
        .help("at a question: skip it")
        .advances_play()
        .within(modes![Mode::Question])
        .footer(1),
    row(
        KeyGroup::Lesson,
        &[
            named_key(KeyCode::Down, |app| app.select_answer(Motion::Down)),
            named_key(KeyCode::Right, |app| app.select_answer(Motion::Down)),
            named_key(KeyCode::Up, |app| app.select_answer(Motion::Up)),
            named_key(KeyCode::Left, |app| app.select_answer(Motion::Up)),
        ],
        Always("select"),
    )
    .spelled("arrows")
    .help("at a question: select an answer")
    .within(modes![Mode::Question])
    .footer(1),
    row(
        KeyGroup::Lesson,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::answer_or_skip))],
        Always("confirm"),
    )
    .help("at a question: give the selected answer")
    .answers()
    .within(modes![Mode::Question])
    .refusal(|view| {
        refuse_if(
            view.ui.choice_cursor.selected().is_none(),
            "answer first: press a letter, or select with the arrows; n skips",
        )
    })
    .footer(1),
    row(
        KeyGroup::Lesson,
        &[char_key(' ', |app| app.run_handler(App::answer_or_skip))],
        Always("next"),
    )
    .help("at a question: give the selected answer, or else skip")
    .advances_play()
    .within(modes![Mode::Question]),
    row(
        KeyGroup::Lesson,
        &[
            char_key('w', App::explain_selection),
            named_key(KeyCode::Enter, |app| app.ui.open_pane(Pane::Details)),
            char_key('K', App::toggle_stores),
            char_key('[', TO_CAUSE),
            char_key(']', TO_EFFECT),
        ],
        Always("not now"),
    )
    .spelled("w Enter K")
    .help("at a question: these keys wait, because they would show the answer")
    .within(modes![Mode::Unanswered])
    .refusal(|_| Some("answer first: press its letter; n skips the question")),
    row(KeyGroup::Lesson, &[char_key('?', App::show_next_hint)], Always("hint"))
        .help("at a task: show the next hint, and after the last one this help")
        .within(modes![Mode::Task])
        .footer(1),
    row(KeyGroup::Lesson, NEXT, Unless("show me", is_task_done, "next"))
        .spelled_in_help("n PgDn")
        .help("at a task: show how it is done, and go on")
        .advances_play()
        .within(modes![Mode::Task])
        .refusal(|view| {
            let attempt = view.simulation.attempt();
            refuse_if(
                attempt.is_some_and(|attempt| !attempt.has_solution() && !attempt.is_done()),
                "your turn: W saves your hand-in",
            )
        })
        .footer(1),
    row(KeyGroup::Lesson, &[char_key('R', App::start_over)], Always("again"))
        .id(BindingId::RestartTask)
        .help("at a task: begin it again")
        .within(modes![Mode::Task])
        .footer(12),
    row(
        KeyGroup::Lesson,
        &[char_key('0', |app| app.run_handler(App::claim_task_impossible))],
        Always("impossible"),
    )
    .help("at a task: claim that it cannot be done")
    .within(modes![Mode::Task])
    .footer(12),
    row(KeyGroup::Play, NEXT, Always("next"))
        .spelled_in_help("n PgDn")
        .id(BindingId::NextPage)
        .help("go on to the next page (also Right), or return from an experiment")
        .advances_play()
        .within(modes![Mode::Play, Mode::Of(Pane::Be)])
        .footer(1),
    row(
        KeyGroup::Play,
        &[char_key('N', PREVIOUS_TEXT), named_key(KeyCode::PageUp, PREVIOUS_TEXT)],
        Always("back"),
    )
    .spelled_in_help("N PgUp")
    .id(BindingId::PreviousPage)
    .help("go back to the page before (also Left), with the cluster as it was")
    .within(modes![Mode::Play])
    .footer(1),
    row(KeyGroup::Play, &[named_key(KeyCode::Enter, NEXT_TEXT)], Always("next"))
        .help("on a page: go on to the next one")
        .advances_play()
        .within(modes![Mode::Text, Mode::Of(Pane::Be)])
        .footer(25),
    row(KeyGroup::Play, &[char_key(' ', NEXT_TEXT)], Always("next"))
        .help("on a page: go on; in a task or a saved run, it runs the clock")
        .advances_play()
        .within(modes![Mode::Play, Mode::Of(Pane::Be)]),
    row(
        KeyGroup::Play,
        &[char_key('.', |app| app.run_handler(App::run_next_statement))],
        Always("next line"),
    )
    .id(BindingId::NextStatement)
    .help("run the next statement of the open play")
    .advances_play()
    .refusal(no_next_statement)
    .footer(4)
    .urgent_if(|_| true),
    row(KeyGroup::Nodes, digits!(select_server_by_number), Always("select"))
        .spelled("1-9")
        .id(BindingId::SelectServer)
        .help("select the server with this number")
        .within(modes![Mode::Panes, Mode::Of(Pane::Actions)])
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
        damaged(view).or(refuse_if(!view.selected().is_up(), "NODE is already down: r starts it"))
    })
    .footer(8),
    row(
        KeyGroup::Nodes,
        &[char_key('r', |app| app.act_on_server(NodeAction::Restart))],
        Always("start"),
    )
    .id(BindingId::Restart)
    .help("restart the selected server from its disk")
    .verb("restart s1")
    .refusal(|view| refuse_if(view.selected().is_up(), "NODE is up: x crashes it"))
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
    .footer(13)
    .urgent_if(urgency::is_election_urgent),
    row(
        KeyGroup::Nodes,
        &[char_key('<', |app| app.run_handler(App::ask_for_sender))],
        Always("deliver"),
    )
    .id(BindingId::Deliver)
    .help("deliver a message to the selected server now: the sender's digit chooses")
    .verb("deliver s3->s2")
    .refusal(nothing_to_deliver)
    .footer(13)
    .urgent_if(urgency::is_delivery_urgent),
    row(KeyGroup::Nodes, &[char_key('A', App::open_actions)], Always("actions"))
        .id(BindingId::Actions)
        .help("list what can be done to the selected server, message or entry")
        .refusal(hidden_in_role_play)
        .footer(6),
    row(
        KeyGroup::Network,
        &[char_key('p', |app| app.run_handler(App::begin_partition))],
        Always("split"),
    )
    .id(BindingId::Split)
    .help("split the network: type the groups, such as 12|345")
    .keeps_walk()
    .verb("partition s1 s2 | s3 s4 s5")
    .footer(11),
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
    row(
        KeyGroup::Messages,
        &[named_key(KeyCode::Enter, App::deliver_shown_message)],
        Always("deliver"),
    )
    .help("in the details of a message: deliver it now")
    .verb("deliver m7")
    .within(modes![Mode::Message])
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
        &[char_key('o', |app| app.run_handler(App::toggle_hold))],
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
    row(
        KeyGroup::Clients,
        &[char_key('c', |app| app.run_handler(App::begin_request))],
        Always("write"),
    )
    .id(BindingId::Write)
    .help("set, get or delete a key; select a stale leader to send it there")
    .keeps_walk()
    .verb("submit set x 5")
    .footer(5),
    row(
        KeyGroup::Clients,
        &[char_key('a', |app| app.run_handler(App::toggle_load))],
        Unless("load", |view| view.cluster.load().is_some(), "load off"),
    )
    .id(BindingId::Load)
    .help("let a client write all the time, or stop it")
    .verb("load 5, load off")
    .footer(14),
    row(
        KeyGroup::Clients,
        &[char_key(':', |app| app.open_line(PromptKind::Verb, ""))],
        Always("command"),
    )
    .id(BindingId::CommandPrompt)
    .help("type any statement, with completion and history")
    .keeps_walk()
    .within(modes![Mode::Panes, Mode::List, Mode::Of(Pane::Be), Mode::Of(Pane::Help)])
    .footer(11),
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
    .within(modes![Mode::Panes, Mode::List, Mode::Of(Pane::Help)]),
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
    .help("move, like the arrows")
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
    .within(modes![Mode::Panes, Mode::List, Mode::Of(Pane::Help)]),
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
            named_key(KeyCode::Tab, |app| app.next_pane(FORWARD)),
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
        &[named_key(KeyCode::Enter, |app| app.ui.open_pane(Pane::Details))],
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
    row(
        KeyGroup::Moving,
        &[char_key('f', |app| app.open_line(PromptKind::Verb, "filter "))],
        Always("filter"),
    )
    .help("show only events of a server, of a kind, or with a text")
    .keeps_walk()
    .verb("filter s1"),
    row(KeyGroup::Moving, &[char_key('F', App::follow_leader_and_events)], Always("newest"))
        .help("keep the leader selected, and scroll to the newest events again")
        .refusal(|view| {
            refuse_if(
                view.ui.follows_leader && view.ui.follows_newest && !view.ui.on_entry,
                "the window already follows the leader and the newest events",
            )
        })
        .footer(11),
    row(
        KeyGroup::Moving,
        &[char_key('/', |app| app.open_line(PromptKind::Search, ""))],
        Always("search"),
    )
    .help("search in the pane, or in a list")
    .keeps_walk()
    .within(PANES_AND_LISTS)
    .footer(20),
    row(
        KeyGroup::Moving,
        &[
            char_key('n', |app| app.run_handler(|app| app.repeat_search(FORWARD))),
            char_key('N', |app| app.run_handler(|app| app.repeat_search(BACKWARD))),
        ],
        Always("next match"),
    )
    .spelled("n N")
    .help("after a search: go to the next match, or to the one before")
    .has_priority(|view| view.ui.status_topic() == Some(StatusTopic::SearchMatch))
    .within(PANES_AND_LISTS)
    .refusal(|view| {
        refuse_if(
            view.ui.preferences.searched.lines().is_empty(),
            "there is no search yet: press /",
        )
    }),
    row(KeyGroup::Alarm, &[char_key('E', App::go_before_violation)], Always("last good"))
        .help("go to the moment right before the violation")
        .within(modes![Mode::Of(Pane::Alarm)])
        .footer(1),
    row(KeyGroup::Alarm, &[named_key(KeyCode::Enter, App::dismiss_and_resume)], Always("go on"))
        .help("close the alarm, and resume the clock if it was running")
        .within(modes![Mode::Of(Pane::Alarm)])
        .footer(1),
    row(
        KeyGroup::Lists,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::run_chosen_action))],
        Always("do it"),
    )
    .help("on an action: do it")
    .within(modes![Mode::Of(Pane::Actions)])
    .footer(1),
    row(KeyGroup::Lists, &[char_key('A', App::close_or_cancel)], Always("close"))
        .help("close the list of actions")
        .leaves()
        .within(modes![Mode::Of(Pane::Actions)]),
    row(
        KeyGroup::Lists,
        &[
            named_key(KeyCode::Enter, App::go_before_violation),
            char_key('E', App::go_before_violation),
        ],
        Always("last good"),
    )
    .spelled("Enter E")
    .help("on an invariant: go to the last moment before it was violated")
    .within(modes![Mode::Of(Pane::Invariants)])
    .refusal(|view| refuse_if(!safety::is_broken(view), "this invariant has held up to now"))
    .footer(1),
    row(
        KeyGroup::Lists,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::open_selected_lesson))],
        Always("open"),
    )
    .help("on a lesson, a challenge or a play: open it")
    .within(modes![Mode::Of(Pane::Lessons)])
    .footer(1),
    row(KeyGroup::Lists, &[char_key('u', App::leave_play)], Always("go back"))
        .help("in the list of lessons: go back to what was open before")
        .within(modes![Mode::Of(Pane::Lessons)])
        .refusal(|view| refuse_if(view.ui.earlier_runs == 0, "nothing was open before this"))
        .footer(2),
    row(KeyGroup::Lists, digits!(type_lesson_digit), Always("choose"))
        .spelled("0-9")
        .help("in the list of lessons: choose the lesson with this number")
        .within(modes![Mode::Of(Pane::Lessons)])
        .footer(2),
    row(KeyGroup::Lists, &[char_key('f', App::go_to_figures)], Always("figures"))
        .help("in the list of lessons: go to the figures of the Raft paper")
        .within(modes![Mode::Of(Pane::Lessons)])
        .footer(2),
    row(
        KeyGroup::Lists,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::open_rule_example))],
        Always("example"),
    )
    .help("on a rule: open a play that shows what goes wrong without it")
    .within(modes![Mode::Of(Pane::Rules)])
    .footer(1),
    row(
        KeyGroup::Lists,
        &[char_key('b', |app| app.run_handler(App::toggle_selected_rule))],
        Unless("switch off", rules::is_off, "switch on"),
    )
    .help("on a rule: switch it off, or on again")
    .verb("break RULE, mend RULE")
    .within(modes![Mode::Of(Pane::Rules)])
    .footer(3),
    answers::ACTIVATE,
    answers::ADD_SERVERS,
    answers::NEXT,
    answers::PREVIOUS,
    answers::CHOOSE_LEADER,
    answers::SELECT,
    answers::TOGGLE_HIDDEN,
    row(
        KeyGroup::Lists,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::go_to_selected_branch))],
        Always("go there"),
    )
    .help("on a branch: go to its end")
    .within(modes![Mode::Of(Pane::Branches)])
    .footer(1),
    row(
        KeyGroup::Lists,
        &[char_key('c', |app| app.run_handler(App::compare_selected_branch))],
        Always("compare"),
    )
    .help("on a branch: compare it with this moment")
    .within(modes![Mode::Of(Pane::Branches)])
    .refusal(|view| {
        refuse_if(
            branches::is_at_its_end(view),
            "you are already at the end of this branch: choose another one",
        )
    })
    .footer(3),
    row(
        KeyGroup::Help,
        &[char_key('*', App::toggle_all_keys)],
        Unless("all keys", |view| view.ui.help.page() == HelpPage::AllKeys, "fewer keys"),
    )
    .help("list all keys; press again for the essential ones")
    .within(modes![Mode::Of(Pane::Help)])
    .footer(1),
    row(KeyGroup::Help, &[named_key(KeyCode::Tab, App::toggle_legend)], Always("signs"))
        .help("explain the signs on the screen; press again for the keys")
        .within(modes![Mode::Of(Pane::Help)])
        .footer(1),
    row(
        KeyGroup::Help,
        &[char_key('/', |app| app.run_handler(App::clear_help_search))],
        Always("search"),
    )
    .help("begin a new search; you can also just start typing")
    .within(modes![Mode::Of(Pane::Help)])
    .footer(2),
    row(
        KeyGroup::Help,
        &[ctrl_key('u', |app| app.run_handler(App::clear_help_search))],
        Always("clear"),
    )
    .help("clear the search")
    .within(modes![Mode::Of(Pane::Help)])
    .refusal(|view| refuse_if(!view.has_help_search(), "type to search"))
    .footer(2),
    row(
        KeyGroup::Help,
        &[named_key(KeyCode::Enter, |app| app.run_handler(App::run_selected_help_line))],
        Always("run"),
    )
    .help("do what the chosen line says")
    .within(modes![Mode::Of(Pane::Help)])
    .footer(1),
    row(KeyGroup::Typing, &[named_key(KeyCode::Enter, App::run_line)], Always("run"))
        .help("run the line")
        .within(modes![Mode::Prompt])
        .footer(1),
    row(KeyGroup::Typing, &[named_key(KeyCode::Tab, App::complete)], Always("accept"))
        .help("complete the word; press again for the next match")
        .keeps_walk()
        .within(modes![Mode::Prompt])
        .footer(2),
    row(
        KeyGroup::Typing,
        &[
            named_key(KeyCode::Up, |app| app.browse_history(OLDER)),
            named_key(KeyCode::Down, |app| app.browse_history(NEWER)),
        ],
        Always("earlier"),
    )
    .spelled("Up Down")
    .help("go through the lines that you typed before, or the formats to save in")
    .keeps_walk()
    .within(modes![Mode::Prompt])
    .footer(3),
    editor::ACCEPT,
    editor::TOGGLE_NEW_RUN,
    editor::CLOSE,
    editor::UNDO,
    editor::CHOOSE_ROW,
    editor::ADD_ROW,
    editor::REMOVE_ROW,
    editor::CLEAR,
    editor::TOGGLE_ANSWERS,
    editor::RECALL,
    row(KeyGroup::Window, &[char_key('L', App::open_lessons)], Always("lessons"))
        .id(BindingId::Lessons)
        .help("list all lessons, challenges, figures of the paper and plays")
        .verb("lessons")
        .footer(3),
    answers::ENTER_LOGS,
    answers::SHOW,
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
    .help("show the time diagram, then the states of Figure 4, then neither")
    .keeps_walk()
    .footer(14),
    row(KeyGroup::Window, &[char_key('S', App::open_invariants)], Always("invariants"))
        .id(BindingId::Invariants)
        .help("list the invariants: what must never happen, and what did")
        .verb("safety"),
    row(KeyGroup::Window, &[char_key('!', App::open_rules)], Always("rules"))
        .id(BindingId::Rules)
        .help("list the rules of Raft, to read them or to switch one off")
        .verb("rules"),
    row(KeyGroup::Window, &[char_key('W', App::prompt_for_save)], Always("save"))
        .id(BindingId::Save)
        .help("save the run as a play, recording or picture, or save a hand-in")
        .keeps_walk(),
    row(
        KeyGroup::Window,
        &[char_key('y', |app| app.run_handler(App::copy_replay_command))],
        Always("copy"),
    )
    .help("copy the command that opens this moment again")
    .in_browser("copy a link to this moment"),
    row(
        KeyGroup::Window,
        &[char_key('?', App::open_help), named_key(KeyCode::Function(1), App::open_help)],
        Always("help"),
    )
    .spelled_in_help("? F1")
    .id(BindingId::Help)
    .help("show the help: type a question there, or a word")
    .keeps_walk()
    .within(modes![Mode::Panes, Mode::List, Mode::Of(Pane::Be)])
    .footer(10),
    row(
        KeyGroup::Window,
        &[
            char_key('?', App::close_or_cancel),
            named_key(KeyCode::Function(1), App::close_or_cancel),
        ],
        Always("close"),
    )
    .spelled_in_help("? F1")
    .help("close the help if it is open; in a search, ? types a question mark")
    .leaves()
    .within(modes![Mode::Of(Pane::Help)]),
    row(
        KeyGroup::Window,
        &[char_key('q', |app| app.send_loop_request(LoopRequest::Quit))],
        Always("quit"),
    )
    .id(BindingId::Quit)
    .help("quit")
    .not_in_browser()
    .leaves()
    .within(modes![Mode::Panes, Mode::List, Mode::Of(Pane::Be)])
    .footer(11),
    row(
        KeyGroup::Window,
        &[char_key('V', |app| app.run_handler(App::toggle_presenter_view))],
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
        &[named_key(KeyCode::Esc, App::close_or_cancel)],
        Unless("close", ends_role_play, "end game"),
    )
    .id(BindingId::Close)
    .help("close what is open, or cancel what has begun; never quits")
    .in_browser("close what is open, or cancel what has begun")
    .leaves()
    .within(modes![Mode::Everywhere])
    .refusal(nothing_to_close)
    .footer(2),
    row(
        KeyGroup::Window,
        &[ctrl_key('c', |app| app.send_loop_request(LoopRequest::Quit))],
        Always("quit"),
    )
    .help("quit, even while you type a line")
    .not_in_browser()
    .leaves()
    .within(modes![Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('z', |app| app.send_loop_request(LoopRequest::Suspend))],
        Always("suspend"),
    )
    .help("return to the shell for a while; the cluster's clock stops too")
    .not_in_browser()
    .leaves()
    .within(modes![Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('l', |app| app.send_loop_request(LoopRequest::Redraw))],
        Always("redraw"),
    )
    .help("draw the whole window again")
    .not_in_browser()
    .changes_nothing()
    .within(modes![Mode::Everywhere]),
];
