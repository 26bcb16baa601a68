//! Names that earlier releases gave to public items of the simulator. Each module below is re-exported, hidden, by the
//! module that it is named after. New code must not use them.

pub mod check {
    pub use crate::check::DiskLosses as Outside;
}

pub mod cluster {
    pub use crate::cluster::ClusterEvent as Stamped;
    pub use crate::cluster::EventBuffer as Happenings;
    pub use crate::cluster::NoEffect as Idle;
    pub use crate::cluster::PlanStatus as Progress;
    pub use crate::cluster::StateHash as FutureHash;
    pub use crate::cluster::StepOutcome as Performed;
}

pub mod cluster_action {
    pub use crate::cluster::action::MessageFilter as Traffic;
    pub use crate::cluster::action::NodeSelector as Nodes;
    pub use crate::cluster::action::RequestTarget as Asked;
}

pub mod cluster_cluster {
    pub use crate::cluster::cluster::EventBuffer as Happenings;
}

pub mod cluster_event {
    pub use crate::cluster::event::ClusterEvent as Stamped;
    pub use crate::cluster::event::TransferFailure as TransferDoubt;
}

pub mod cluster_plan {
    pub use crate::cluster::plan::PlanStatus as Progress;
}

pub mod cluster_state_hash {
    pub use crate::cluster::state_hash::StateHash as FutureHash;
}

pub mod cluster_step {
    pub use crate::cluster::step::NoEffect as Idle;
    pub use crate::cluster::step::StepOutcome as Performed;
}

pub mod explain {
    pub use crate::explain::Explanation as Explained;
    pub use crate::explain::mentions as spoken;
}

pub mod explain_facts {
    pub use crate::explain::facts::UncommittedReason as Open;
}

pub mod explain_fields {
    pub use crate::explain::fields::JsonType as Takes;
}

pub mod explain_mentions {
    pub use crate::explain::mentions::Mentions as Spoken;
}

pub mod explain_why {
    pub use crate::explain::why::EventHistory as Past;
    pub use crate::explain::why::NextStep as Next;
    pub use crate::explain::why::WhyQuestion as Question;
}

pub mod follow {
    pub use crate::follow::RecordFrame as Frame;
    pub use follower::{Follower, Misfit, Silence};
    pub mod follower {
        pub use crate::follow::replayer::{
            Divergence as Misfit, Replayer as Follower, SILENCE_MS, Stall as Silence,
        };
        pub use crate::follow::{detach, is_replay};
    }
}

pub mod follow_record {
    pub use crate::follow::record::RecordFrame as Frame;
}

pub mod fuzz {
    pub use crate::fuzz::CoverageMark as Mark;
    pub use crate::fuzz::FaultKind as Fault;
    pub use crate::fuzz::FuzzOptions as Options;
    pub use crate::fuzz::LivenessGoal as Goal;
    pub use crate::fuzz::RunResult as Ending;
    pub use crate::fuzz::SeedOutcome as Outcome;
    pub use crate::fuzz::StopCondition as Sought;
}

pub mod fuzz_faults {
    pub use crate::fuzz::faults::FaultKind as Fault;
}

pub mod fuzz_goals {
    pub use crate::fuzz::goals::LivenessGoal as Goal;
}

pub mod fuzz_marks {
    pub use crate::fuzz::marks::CoverageMark as Mark;
}

pub mod fuzz_options {
    pub use crate::fuzz::options::FuzzOptions as Options;
}

pub mod fuzz_run {
    pub use crate::fuzz::run::NodeSummary as Standing;
    pub use crate::fuzz::run::RunResult as Ending;
    pub use crate::fuzz::run::SeedOutcome as Outcome;
}

pub mod fuzz_trial {
    pub use crate::fuzz::trial::StopCondition as Sought;
}

pub mod history_spelling {
    pub use crate::history::spelling::PathInstruction as Spelled;
}

pub mod history_tree {
    pub use crate::history::tree::HistoryRecord as Record;
    pub use crate::history::tree::PathRecord as Done;
    pub use crate::history::tree::RunSummary as Stand;
}

pub mod play {
    pub use crate::play::ParseError as Mistake;
    pub use crate::play::SourcePosition as Place;
    pub use crate::play::parse_error as mistake;
    pub mod reading {
        pub use crate::play::field_value::{FieldValue as Reading, state_line};
    }
}

pub mod play_condition {
    pub use crate::play::field::{FIELDS, Field, FieldRow, FieldShape, FieldType as Takes};
}

pub mod play_field {
    pub use crate::play::field::FieldType as Takes;
}

pub mod play_lesson {
    pub use crate::play::lesson::ActionNotAllowed as Refusal;
}

pub mod play_log_literal {
    pub use crate::play::log_literal::EntryRun as Run;
}

pub mod play_parse_error {
    pub use crate::play::parse_error::ParseError as Mistake;
    pub use crate::play::parse_error::ParseErrorKind as Fault;
}

pub mod play_script {
    pub use crate::play::script::ScriptStep as Next;
}

pub mod play_statement {
    pub use crate::play::statement::SourcePosition as Place;
}

pub mod play_token {
    pub use crate::play::token::TokenText as Spelling;
}

pub mod search {
    pub use crate::search::BreadthFirstSearch as Walk;
    pub use crate::search::SearchStatus as WalkStatus;
}

pub mod search_walk {
    pub use crate::search::walk::BreadthFirstSearch as Walk;
    pub use crate::search::walk::SearchStatus as WalkStatus;
}

pub mod search_wanted {
    pub use crate::search::wanted::ConditionGoal as Wanted;
    pub use crate::search::wanted::PathMemory as Remembered;
}
