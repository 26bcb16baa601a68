//! The optional features of Raft that the rule list switches, and the rules that apply only with them.

use crate::raft::node::event::words::ticks;
use crate::raft::node::rules::reads::LEASE_RULES;
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{NodeSettings, RuleName};
use crate::sim::cluster::{Setting, Setup};
use crate::sim::play::settings::{SETTINGS, SettingRow};
use crate::tui::view_model::words::count;

/// The entries between snapshots when the list switches them on. So few that an audience soon sees one.
const SNAPSHOT_ENTRIES: u64 = 4;

pub(super) struct Feature {
    /// The keyword of its setting.
    pub(super) word: &'static str,
    /// Its name in a sentence.
    pub(super) name: &'static str,
    pub(super) brief: &'static str,
    /// The section of the paper or the dissertation.
    source: &'static str,
    /// The play that shows what it is for.
    pub(super) play: &'static str,
    /// The rules that apply only while it is in force.
    rules: &'static [RuleName],
}

#[rustfmt::skip]
pub(super) const FEATURES: &[Feature] = &[
    Feature {
        word: "prevote", name: "pre-vote", brief: "Pre-vote", source: "diss. 9.6", play: "returning-server-prevote",
        rules: &[RuleName::AskBeforeCampaigning],
    },
    Feature {
        word: "checkquorum", name: "check-quorum", brief: "Check-quorum", source: "diss. 6.2", play: "rules/quorum-keeps-leading",
        rules: &[RuleName::QuorumKeepsLeading, RuleName::LeaderStickiness],
    },
    Feature {
        word: "lease", name: "leases", brief: "Leases", source: "diss. 6.4.1", play: "lessons/leases",
        rules: LEASE_RULES,
    },
    Feature {
        word: "followerreads", name: "follower reads", brief: "Reads at followers", source: "diss. 6.4", play: "follower-read",
        rules: &[RuleName::FollowerAppliesFirst],
    },
    Feature {
        word: "snapshot", name: "snapshots", brief: "Automatic snapshots", source: "§7", play: "figure-12",
        rules: &[],
    },
    Feature {
        word: "backtrack", name: "fast backtracking", brief: "Backtracking by a whole term", source: "§5.3", play: "rules/next-backs-off",
        rules: &[],
    },
    Feature {
        word: "noop", name: "no-ops", brief: "No-ops of new leaders", source: "§8", play: "rules/new-leader-noop",
        rules: &[RuleName::NewLeaderNoop],
    },
    Feature {
        word: "heartbeat", name: "heartbeats", brief: "Heartbeat interval", source: "§5.2", play: "rules/heartbeats-keep-followers",
        rules: &[],
    },
];

impl Feature {
    /// The feature that is off, and without which a rule does not apply.
    pub(super) fn missing_for(rule: RuleName, settings: &NodeSettings) -> Option<&'static Self> {
        FEATURES.iter().find(|it| it.rules.contains(&rule) && !it.is_in_force(settings))
    }

    /// Whether its own setting is on.
    pub(super) fn is_set(&self, settings: &NodeSettings) -> bool {
        self.switch(settings).is_none_or(|(_, switches_on)| !switches_on)
    }

    pub(super) fn is_in_force(&self, settings: &NodeSettings) -> bool {
        self.is_set(settings) || self.is_needed_by_leases(settings)
    }

    pub(super) fn is_needed_by_leases(&self, settings: &NodeSettings) -> bool {
        settings.lease && matches!(self.setting(settings), Setting::CheckQuorum(_))
    }

    /// The opposite of its current setting, and whether that is "on". `None` for a number, which has no opposite.
    pub(super) fn switch(&self, settings: &NodeSettings) -> Option<(Setting, bool)> {
        Some(match self.setting(settings) {
            Setting::PreVote(on) => (Setting::PreVote(!on), !on),
            Setting::CheckQuorum(on) => (Setting::CheckQuorum(!on), !on),
            Setting::Lease(on) => (Setting::Lease(!on), !on),
            Setting::FollowerReads(on) => (Setting::FollowerReads(!on), !on),
            Setting::Noop(on) => (Setting::Noop(!on), !on),
            Setting::Snapshot(None) => (Setting::Snapshot(Some(SNAPSHOT_ENTRIES)), true),
            Setting::Snapshot(Some(_)) => (Setting::Snapshot(None), false),
            Setting::Backtrack(Backtrack::One) => (Setting::Backtrack(Backtrack::Term), true),
            Setting::Backtrack(Backtrack::Term) => (Setting::Backtrack(Backtrack::One), false),
            _ => return None,
        })
    }

    /// Its value, for the end of its row.
    pub(super) fn value(&self, settings: &NodeSettings) -> String {
        match self.setting(settings) {
            Setting::Heartbeat(interval) => ticks(interval),
            Setting::Snapshot(Some(entries)) => {
                format!("on, {} apart", count(entries, "entry", "entries"))
            }
            _ if self.is_set(settings) => "on".to_owned(),
            _ if self.is_in_force(settings) => "on, because of leases".to_owned(),
            _ => "off".to_owned(),
        }
    }

    pub(super) fn description(&self) -> String {
        format!("set {} ({}): {}", self.word, self.source, self.row().sentence)
    }

    /// Its current setting.
    pub(super) fn setting(&self, settings: &NodeSettings) -> Setting {
        let setup = Setup { node: *settings, ..Setup::default() };
        self.row().current(&setup).expect("a feature can be switched during a run")
    }

    fn row(&self) -> &'static SettingRow {
        SETTINGS.iter().find(|row| row.word == self.word).expect("a feature is a setting")
    }
}
