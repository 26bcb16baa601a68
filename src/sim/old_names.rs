//! Keeps the old names of renamed public items working. Each module below holds the aliases for one public module:
//! `cluster::action`, for example, re-exports the contents of `cluster_action`. New code must not use these names.

use crate::raft::ids::NodeId;
use crate::raft::node::event::words::{Sentence, Wording, ticks};
use crate::raft::transport::memory::{InFlight, MessageNumber};
use crate::sim::check::{Checker, DiskLosses};
use crate::sim::cluster::event::{ArmedCrash, Cause, Fact};
use crate::sim::cluster::{ActionError, ClusterView, EventBuffer, NoEffect, NodeView};
use crate::sim::explain::Facts;
use crate::sim::history::travel::Stop;
use crate::sim::history::{History, TravelError};
use crate::sim::play::statement::Half;
use crate::sim::play::{Condition, Instruction, Play, Run, Unmet};
use crate::sim::search::Move;
use crate::sim::search::goal::Goal;
use crate::sim::search::walk::{BreadthFirstSearch, SearchStatus};

pub mod check {
    pub use crate::sim::check::DiskLosses as Outside;
}

pub mod cluster {
    pub use crate::sim::cluster::ClusterEvent as Stamped;
    pub use crate::sim::cluster::EventBuffer as Happenings;
    pub use crate::sim::cluster::NoEffect as Idle;
    pub use crate::sim::cluster::PlanStatus as Progress;
    pub use crate::sim::cluster::StateHash as FutureHash;
    pub use crate::sim::cluster::StepOutcome as Performed;
}

pub mod cluster_action {
    pub use crate::sim::cluster::action::MessageFilter as Traffic;
    pub use crate::sim::cluster::action::NodeSelector as Nodes;
    pub use crate::sim::cluster::action::RequestTarget as Asked;
}

pub mod cluster_cluster {
    pub use crate::sim::cluster::cluster::EventBuffer as Happenings;
}

pub mod cluster_event {
    pub use crate::sim::cluster::event::ClusterEvent as Stamped;
    pub use crate::sim::cluster::event::TransferFailure as TransferDoubt;
}

pub mod cluster_plan {
    pub use crate::sim::cluster::plan::PlanStatus as Progress;
}

pub mod cluster_state_hash {
    pub use crate::sim::cluster::state_hash::StateHash as FutureHash;
}

pub mod cluster_step {
    pub use crate::sim::cluster::step::NoEffect as Idle;
    pub use crate::sim::cluster::step::StepOutcome as Performed;
}

pub mod explain {
    pub use crate::sim::explain::Explanation as Explained;
    pub use crate::sim::explain::mentions as spoken;
}

pub mod explain_facts {
    pub use crate::sim::explain::facts::UncommittedReason as Open;
}

pub mod explain_fields {
    pub use crate::sim::explain::fields::JsonType as Takes;
}

pub mod explain_mentions {
    pub use crate::sim::explain::mentions::Mentions as Spoken;
    pub use crate::sim::explain::mentions::mentions as spoken;
}

pub mod explain_why {
    pub use crate::sim::explain::why::EventHistory as Past;
    pub use crate::sim::explain::why::NextStep as Next;
    pub use crate::sim::explain::why::WhyQuestion as Question;

    /// Granary itself uses [`crate::raft::node::Tally`].
    #[allow(deprecated)]
    pub mod quorum {
        use crate::raft::ids::{NodeId, NodeSet};
        use crate::raft::log::Entry;
        use crate::raft::node::Tally;
        use crate::sim::cluster::{ClusterView, NodeView};
        use crate::sim::explain::facts::{Committed, Facts};
        use crate::sim::explain::reach::Reach;

        #[deprecated = "`node::Tally`"]
        #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
        pub struct Quorum {
            pub has: NodeSet,
            pub of: usize,
            pub needed: usize,
        }

        impl Quorum {
            pub fn missing(self) -> usize {
                self.needed.saturating_sub(self.has.len())
            }

            pub(crate) fn of(tally: Tally) -> Self {
                Self { has: tally.counted(), of: tally.voters().len(), needed: tally.needed() }
            }
        }

        #[deprecated = "`Facts::votes`"]
        pub fn votes(view: ClusterView<'_>, node: NodeView<'_>) -> Quorum {
            Quorum::of(match node.raft() {
                Some(raft) => raft.election(),
                None => Reach::of(view).authority(),
            })
        }

        #[deprecated = "`Facts::copies`"]
        pub fn disks(view: ClusterView<'_>, entry: Entry<'_>) -> Quorum {
            Quorum::of(Facts::of(view, Committed::default()).copies(entry, None))
        }

        #[doc(hidden)]
        impl Reach {
            #[deprecated = "`Facts::best_reach`"]
            pub fn quorum(&self) -> usize {
                self.members().majority()
            }

            #[deprecated = "`Facts::best_reach`"]
            pub fn largest(&self) -> usize {
                self.best().counted().len()
            }

            #[deprecated = "`Facts::best_reach`"]
            pub fn best_placed(&self) -> Option<NodeId> {
                if self.largest() > 0 { Some(self.best().server()) } else { None }
            }

            #[deprecated = "`Facts::reached`"]
            pub fn quorum_of(&self, node: NodeId) -> usize {
                self.tally(node).needed()
            }

            #[deprecated = "`Facts::reached`"]
            pub fn voters_around(&self, node: NodeId) -> NodeSet {
                self.tally(node).counted()
            }
        }
    }
}

pub mod follow {
    pub use crate::sim::follow::RecordFrame as Frame;
    pub use follower::{Follower, Misfit, Silence};
    pub mod follower {
        pub use crate::sim::follow::replayer::{
            Divergence as Misfit, Replayer as Follower, SILENCE_MS, Stall as Silence,
        };
        pub use crate::sim::follow::{detach, is_replay};
    }
}

pub mod follow_record {
    pub use crate::sim::follow::record::RecordFrame as Frame;
}

pub mod fuzz {
    pub use crate::sim::fuzz::CoverageMark as Mark;
    pub use crate::sim::fuzz::FaultKind as Fault;
    pub use crate::sim::fuzz::FuzzOptions as Options;
    pub use crate::sim::fuzz::LivenessGoal as Goal;
    pub use crate::sim::fuzz::RunResult as Ending;
    pub use crate::sim::fuzz::SeedOutcome as Outcome;
    pub use crate::sim::fuzz::StopCondition as Sought;
}

pub mod fuzz_faults {
    pub use crate::sim::fuzz::faults::FaultKind as Fault;
}

pub mod fuzz_goals {
    pub use crate::sim::fuzz::goals::LivenessGoal as Goal;
}

pub mod fuzz_marks {
    pub use crate::sim::fuzz::marks::CoverageMark as Mark;
}

pub mod fuzz_options {
    pub use crate::sim::fuzz::options::FuzzOptions as Options;
}

pub mod fuzz_run {
    pub use crate::sim::fuzz::run::NodeSummary as Standing;
    pub use crate::sim::fuzz::run::RunResult as Ending;
    pub use crate::sim::fuzz::run::SeedOutcome as Outcome;
}

pub mod fuzz_trial {
    pub use crate::sim::fuzz::trial::StopCondition as Sought;
}

pub mod history_spelling {
    pub use crate::sim::history::spelling::PathInstruction as Spelled;
}

pub mod history_tree {
    pub use crate::sim::history::tree::HistoryRecord as Record;
    pub use crate::sim::history::tree::PathRecord as Done;
    pub use crate::sim::history::tree::RunSummary as Stand;
}

pub mod play {
    pub use crate::sim::play::ParseError as Mistake;
    pub use crate::sim::play::SourcePosition as Place;
    pub use crate::sim::play::parse_error as mistake;
    pub mod reading {
        pub use crate::sim::play::field_value::{FieldValue as Reading, state_line};
    }
}

pub mod play_condition {
    pub use crate::sim::play::field::{FIELDS, Field, FieldRow, FieldShape, FieldType as Takes};
}

pub mod play_field {
    pub use crate::sim::play::field::FieldType as Takes;
}

pub mod play_lesson {
    pub use crate::sim::play::lesson::ActionNotAllowed as Refusal;
}

pub mod play_log_literal {
    pub use crate::sim::play::log_literal::EntryRun as Run;
}

pub mod play_parse_error {
    pub use crate::sim::play::parse_error::ParseError as Mistake;
    pub use crate::sim::play::parse_error::ParseErrorKind as Fault;
}

pub mod play_script {
    pub use crate::sim::play::script::ScriptStep as Next;
}

pub mod play_statement {
    pub use crate::sim::play::statement::SourcePosition as Place;
}

pub mod play_token {
    pub use crate::sim::play::token::TokenText as Spelling;
}

pub mod search {
    pub use crate::sim::search::BreadthFirstSearch as Walk;
    pub use crate::sim::search::SearchStatus as WalkStatus;
}

pub mod search_walk {
    pub use crate::sim::search::walk::BreadthFirstSearch as Walk;
    pub use crate::sim::search::walk::SearchStatus as WalkStatus;
}

pub mod search_wanted {
    pub use crate::sim::search::wanted::ConditionGoal as Wanted;
    pub use crate::sim::search::wanted::PathMemory as Remembered;
}

#[doc(hidden)]
impl Checker {
    pub fn outside(&self) -> DiskLosses {
        self.faults_outside_model()
    }
}

#[doc(hidden)]
impl<'a> ClusterView<'a> {
    pub fn flights(self) -> impl DoubleEndedIterator<Item = &'a InFlight> {
        self.messages_in_flight()
    }

    pub fn flight(self, number: MessageNumber) -> Option<&'a InFlight> {
        self.message_in_flight(number)
    }

    #[deprecated = "servers can disagree about that: count with a `Tally`"]
    pub fn voter_count(self) -> usize {
        self.members().voters.len()
    }
}

#[doc(hidden)]
impl NodeView<'_> {
    pub fn life(self) -> u64 {
        self.incarnation()
    }

    pub fn silent_ticks(self) -> Option<u64> {
        self.ticks_since_heartbeat()
    }

    pub fn armed(self) -> Option<ArmedCrash> {
        self.scheduled_crash()
    }
}

#[doc(hidden)]
impl History {
    pub fn present(&self) -> &Run {
        self.current_run()
    }

    pub fn forth(&mut self, stop: Stop) -> Result<bool, TravelError> {
        self.forward(stop)
    }
}

#[doc(hidden)]
impl Run {
    pub fn judge<'a>(&'a self, condition: &'a Condition) -> Result<(), Unmet<'a>> {
        self.evaluate(condition)
    }

    pub fn carry_out(
        &mut self,
        instruction: &Instruction,
        buffer: &mut EventBuffer,
    ) -> Result<(), ActionError> {
        self.execute(instruction, buffer)
    }

    pub fn remarks(&self) -> &[NoEffect] {
        self.no_effect_reasons()
    }
}

#[doc(hidden)]
impl Play {
    #[must_use]
    pub fn mended(self) -> Self {
        self.with_all_rules_on()
    }
}

#[doc(hidden)]
impl<G: Goal> BreadthFirstSearch<G> {
    pub fn made(&self) -> u64 {
        self.moves_made()
    }

    pub fn way(&self) -> Vec<Move> {
        self.path_to_goal()
    }

    #[deprecated = "`status`"]
    pub fn outlook(&self) -> SearchStatus {
        self.status()
    }
}

#[doc(hidden)]
impl Facts<'_> {
    #[deprecated = "`timer` also says why there is none"]
    pub fn timeout(&self, node: NodeView<'_>) -> Option<String> {
        node.election_timer()?;
        Some(match self.runs_out_in(node) {
            Some(ticks_left) => format!("in {}", ticks(ticks_left)),
            None => "never".to_owned(),
        })
    }
}

#[doc(hidden)]
impl Half {
    /// Both halves, in declaration order.
    #[deprecated = "`under` tells which one is played"]
    pub const ALL: [Self; 2] = [Self::Broken, Self::Whole];

    /// The verb that assigns a statement to this half.
    #[deprecated = "`verbs::instruction_text` writes the whole statement"]
    pub fn word(self) -> &'static str {
        match self {
            Self::Broken => "broken",
            Self::Whole => "whole",
        }
    }
}

#[doc(hidden)]
impl Fact {
    #[deprecated = "`sentence_as`"]
    pub fn sentence(&self, node: Option<NodeId>, cause: Cause) -> Sentence {
        self.sentence_as(node, cause, Wording::ONE)
    }
}
