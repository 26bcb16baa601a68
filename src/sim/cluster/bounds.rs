//! Range checks for the numbers in a cluster's setup and steps.
//!
//! The play parser enforces the same limits and reports the source position. These checks are for programs that use the
//! library directly.

use super::action::{NetworkAction, NodeAction, Request};
use super::event::{ArmedCrash, Setting};
use super::latency::LATENCY_MAX;
use super::settings::{BURST_MAX, NetworkSettings, Setup};
use super::step::Step;
use crate::raft::command::{KEY_BYTES_MAX, VALUE_BYTES_MAX};
use crate::raft::ids::NODES_MAX;
use crate::raft::log::addresses::ADDRESS_BYTES_MAX;
use crate::raft::node::NodeSettings;
use crate::raft::node::event::words::ticks;
use std::ops::RangeInclusive;
use thiserror::Error;

/// The error for a number outside its allowed range.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[error("{what} must be {}, not {number}", describe_range(*.least, *.most))]
#[non_exhaustive]
pub struct OutOfBounds {
    /// The name of the number, as the subject of the error message.
    pub what: &'static str,
    pub number: u64,
    /// The lowest allowed value.
    pub least: u64,
    /// The highest allowed value.
    pub most: u64,
}

fn describe_range(min: u64, max: u64) -> String {
    if max == u64::MAX { format!("{min} or more") } else { format!("{min} to {max}") }
}

/// A number that stands for infinity. A replay of real server processes uses it as the sync delay, so that a simulated
/// disk syncs only where the real server recorded a sync.
pub(crate) const NEVER: u64 = 1_000_000;

/// The allowed rates of a running clock, in thousandths of the global clock's rate.
const CLOCK_RATES: RangeInclusive<u64> = 100..=10_000;

fn check(name: &'static str, number: u64, range: RangeInclusive<u64>) -> Result<(), OutOfBounds> {
    if range.contains(&number) {
        return Ok(());
    }
    Err(OutOfBounds { what: name, number, least: *range.start(), most: *range.end() })
}

impl Setup {
    /// Validates the setup, and reports the first number that is out of bounds.
    pub fn check(&self) -> Result<(), OutOfBounds> {
        check("the number of nodes", self.nodes, 1..=NODES_MAX)?;
        check_node(&self.node)?;
        check_network(&self.network)
    }
}

fn check_node(settings: &NodeSettings) -> Result<(), OutOfBounds> {
    if let Some((min, max)) = settings.election_ticks {
        check("the shortest election timeout", min, 1..=u64::MAX)?;
        check("the longest election timeout", max, min..=u64::MAX)?;
    }
    check("heartbeat_ticks", settings.heartbeat_ticks, 1..=u64::MAX)?;
    check("batch_entries_max", settings.batch_entries_max, 1..=u64::MAX)?;
    if let Some(entries) = settings.snapshot_entries {
        check("snapshot_entries", entries, 1..=u64::MAX)?;
    }
    check("inflight_max", settings.inflight_max, 1..=u64::MAX)
}

/// The error for a heartbeat interval that is not shorter than every election timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[error(
    "the heartbeat interval ({}) must be shorter than the minimum election timeout ({}){}",
    ticks(*.heartbeat),
    ticks(*.election_min),
    valid_timers(*.heartbeat, *.election_min)
)]
pub struct SlowHeartbeat {
    heartbeat: u64,
    election_min: u64,
}

/// Names the statements that keep one of the two values, and change the other to fit.
fn valid_timers(heartbeat: u64, election_min: u64) -> String {
    let longer = (heartbeat <= NEVER / 6)
        .then(|| format!("`set election {}..{}`", 3 * heartbeat, 6 * heartbeat));
    let shorter =
        (election_min > 1).then(|| format!("`set heartbeat {}`", (election_min / 3).max(1)));
    let statements: Vec<_> = longer.into_iter().chain(shorter).collect();
    if statements.is_empty() {
        String::new()
    } else {
        format!(", as with {}", statements.join(" or "))
    }
}

/// Checks that the heartbeat interval is shorter than every election timeout.
pub(crate) fn check_timers(settings: &NodeSettings) -> Result<(), SlowHeartbeat> {
    match settings.election_ticks {
        Some((election_min, _)) if settings.heartbeat_ticks >= election_min => {
            Err(SlowHeartbeat { heartbeat: settings.heartbeat_ticks, election_min })
        }
        _ => Ok(()),
    }
}

fn check_network(settings: &NetworkSettings) -> Result<(), OutOfBounds> {
    check("the shortest delay", settings.delay_min, 1..=u64::MAX)?;
    check("the longest delay", settings.delay_max, settings.delay_min..=u64::MAX)?;
    check("loss_percent", settings.loss_percent, 0..=100)?;
    check("duplicate_percent", settings.duplicate_percent, 0..=100)?;
    check("burst", settings.burst, 1..=BURST_MAX)?;
    check("link_queue_max", settings.link_queue_max, 1..=u64::MAX)
}

impl Step {
    pub(super) fn check(&self) -> Result<(), OutOfBounds> {
        match self {
            Self::Load(Some(every)) => check("ticks between requests", *every, 1..=u64::MAX),
            Self::Set(setting) => check_setting(*setting),
            Self::Submit(_, request) => check_request(request),
            Self::Node(_, NodeAction::Clock(rate)) if *rate > 0 => {
                check("the rate of a clock that runs", *rate, CLOCK_RATES)
            }
            Self::Node(_, NodeAction::Flow(batch, inflight)) => {
                let smaller = *batch.min(inflight);
                check("batch and inflight", smaller, 1..=u64::MAX)
            }
            Self::Network(NetworkAction::Address(node, address)) => {
                check("the number of the server", node.0, 1..=NODES_MAX)?;
                check(
                    "the length of the address",
                    address.len() as u64,
                    0..=ADDRESS_BYTES_MAX as u64,
                )
            }
            Self::Network(NetworkAction::Latency(_, ticks)) => {
                check("the latency", *ticks, 0..=LATENCY_MAX)
            }
            Self::Node(_, NodeAction::Timeout(Some(ticks))) => {
                check("the election timeout", *ticks, 1..=u64::MAX)
            }
            Self::Node(_, NodeAction::CrashAt(ArmedCrash::AtSend(nth))) => {
                check("the number of the message", *nth, 1..=u64::MAX)
            }
            _ => Ok(()),
        }
    }
}

/// Checks a setting by applying it to the defaults, which are within bounds.
fn check_setting(setting: Setting) -> Result<(), OutOfBounds> {
    let mut node = NodeSettings::default();
    let mut network = NetworkSettings::default();
    let mut sync_ticks = 0;
    setting.put_into(&mut node, &mut network, &mut sync_ticks);
    check_node(&node)?;
    check_network(&network)
}

fn check_request(request: &Request) -> Result<(), OutOfBounds> {
    if let Request::Together(requests) = request {
        return requests.iter().try_for_each(check_request);
    }
    let Some(key) = request.key().filter(|_| !request.reads_whole_store()) else {
        return Ok(());
    };
    check("the length of the key", key.len() as u64, 1..=KEY_BYTES_MAX as u64)?;
    let value_len = request.as_command().and_then(|it| it.value()).map_or(0, <[u8]>::len);
    check("the length of the value", value_len as u64, 0..=VALUE_BYTES_MAX as u64)
}
