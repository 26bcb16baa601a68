//! Header verbs. Their parsers are in `crate::sim::play::parse::header`.

use super::arguments::{Argument, spaced, syntax};
use super::{Form, Syntax, Verb, verb};
use crate::sim::cluster::action::Action;
use crate::sim::cluster::event::Setting;
use crate::sim::play::parse::header;
use crate::sim::play::settings;
use crate::sim::play::statement::Instruction;

#[rustfmt::skip]
pub(super) const VERBS: &[Verb] = &[
    verb("title", &["title \"TEXT\""],
        "Names the play in lists.",
        "title \"A quiet cluster\"", Form::Header(header::read_title)),
    verb("about", &["about \"TEXT\""],
        "Tells in one paragraph what the play shows.",
        "about \"No server fails, and the leader stays.\"", Form::Header(header::read_about)),
    verb("cluster", &["cluster N"],
        "Says how many servers there are, 1 to 101.",
        "cluster 3", Form::Header(header::read_cluster)),
    verb("seed", &["seed N"],
        "Sets the seed for everything random.",
        "seed 7", Form::Header(header::read_seed)),
    verb("behaviour", &["behaviour N"],
        "Runs the servers as an earlier release did; every saved run names its own.",
        "behaviour 1", Form::Header(header::read_behaviour)),
    verb("set", &["set SETTING VALUE"],
        "Changes a setting: queue, batch, pipeline and inflight only in the header, the others at any time.",
        "set loss 20", Form::HeaderOrAction(header::read_set, syntax!(
            |setting: SETTING| Instruction::Act { action: Action::Set(setting), name: None }))),
    verb("preset", &["preset NODES [term=T] [vote=s1] [log=[..]] [commit=N] [role=ROLE]"],
        "Gives servers a state to begin with; an entry may name its command. A leader needs a majority's votes, and a candidate its own.",
        "preset s1 s2 s3 term=2 log=[1 1:x=3 2] commit=2", Form::Header(header::read_preset)),
];

/// `SETTING VALUE`, for settings that may change during the run.
const SETTING: Argument<Setting> = Argument {
    read: settings::read_during_run,
    write: |setting| spaced(settings::text_during_run(*setting)),
};
