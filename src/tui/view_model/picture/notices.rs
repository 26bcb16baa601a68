//! Builds the clock and the notices of a picture.

use crate::session::reloading::{self, PlayFile};
use crate::sim::check::Invariant;
use crate::tui::toolkit::picture::{Clock, Notice, Pace};
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::BindingId;

impl View<'_> {
    /// An audience needs the clock only while it runs, or has been turned back.
    pub(super) fn shown_clock(&self) -> Option<Clock> {
        let pace = if self.clock.is_slowed {
            Pace::Slowed
        } else if self.ui.clock.is_running() {
            Pace::Running(self.preferences.speed().label)
        } else if self.ui.display.presents() && !self.shows_past() {
            return None;
        } else {
            Pace::Paused
        };
        Some(Clock { tick: self.cluster.now(), is_mid_tick: self.cluster.is_mid_tick(), pace })
    }

    fn shows_past(&self) -> bool {
        self.has_gone_back() && self.ui.display.medium().slide().is_none()
    }

    pub(super) fn notices(&self) -> Vec<Notice> {
        let simulation = self.simulation;
        // A single server knows neither the other servers' state nor the network's.
        let sees_all = self.shows().viewpoint.is_none();
        let mut notices = Vec::new();
        notices.extend(simulation.servers().is_live().then_some(Notice::Live));
        notices.extend(self.shows_past().then_some(Notice::InPast));
        if sees_all {
            notices.extend(self.process_notices());
        }
        let is_old = reloading::file_of(simulation).is_some_and(PlayFile::has_changed);
        notices.extend(is_old.then_some(Notice::OldVersion));
        notices.extend(self.cluster.rules().off().map(Notice::RuleOff));
        notices.extend(self.shown_violation().map(Notice::Violation));
        let flags = [
            (Notice::NoQuorum, sees_all && self.facts.has_no_quorum()),
            (Notice::Chaos, simulation.chaos().is_some()),
            (Notice::Latency, sees_all && self.cluster.network().has_latency()),
            (Notice::FaultyLinks, !self.shown_faults().is_empty()),
            (Notice::WhatIf, self.is_what_if()),
        ];
        notices.extend(flags.into_iter().filter(|(_, is_set)| *is_set).map(|(notice, _)| notice));
        notices.extend(self.return_notice());
        notices.extend(self.mode_notice());
        notices.extend(self.playing_as.map(|role_play| {
            let (right, answered) = role_play.score();
            Notice::RolePlay { server: role_play.server, right, answered }
        }));
        notices
    }

    /// Says that the window is not showing the current state of real server processes, or else which of them are missing
    /// or silent.
    fn process_notices(&self) -> Vec<Notice> {
        let servers = self.simulation.servers();
        let Some(news) = servers.news() else { return Vec::new() };
        let notices = if servers.is_away() {
            let backlog = servers.backlog().filter(|count| *count > 0);
            [servers.simulated_from().map(Notice::Simulated), backlog.map(Notice::Backlog)]
        } else {
            let silent = news.silent.iter().map(|(server, _)| *server).collect();
            [
                news.missing.map(|(server, seconds)| Notice::NoRecord { server, seconds }),
                news.silent.last().map(|&(_, seconds)| Notice::Silent { servers: silent, seconds }),
            ]
        };
        notices.into_iter().flatten().collect()
    }

    /// The worst violation; the earliest if several tie.
    fn shown_violation(&self) -> Option<Invariant> {
        let violated = self.simulation.violations().iter().map(|it| it.invariant);
        violated.rev().max_by_key(|it| it.harm()).filter(|_| self.shows().violations)
    }

    fn return_notice(&self) -> Option<Notice> {
        // While a role play waits for an answer, the key is not available.
        let is_offered = self.can_return()
            && !self.ui.role_play.pauses_run()
            && self.ui.display.medium().has_keys();
        is_offered.then(|| Notice::Return {
            key: self.keymap.key(BindingId::Return),
            is_to_mark: self.returns_to_mark() && !self.can_leave_edit(),
        })
    }

    /// The replication mode, unless it is the default.
    fn mode_notice(&self) -> Option<Notice> {
        if self.cluster.rules().is_pipelining() {
            Some(Notice::Pipelined)
        } else {
            self.cluster.setup().is_textbook().then_some(Notice::Textbook)
        }
    }
}
