//! Which robots the other witnesses hear, although this one does not.
//!
//! Each sign of life has a sum over the robots that its sender hears. A witness with another sum answers with its own
//! robots. So witnesses that hear the same robots send nothing more.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::context::Context;
use crate::features::Features;
use crate::ids::{NodeId, RobotId};
use crate::ledger::Statement;
use crate::membership::{Member, Members};
use crate::sorted::SortedMap;
use crate::time::{Time, micros};
use crate::transport::{Class, Destination};

/// The kind of the frames.
pub(crate) const KIND: u8 = 75;
/// The most bytes of one robot in a frame, with its share of the frame's head.
const BYTES: usize = 32;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum ReachMessage {
    /// Robots that the sender hears, each with the milliseconds since it last did.
    Hears(Vec<(RobotId, u32)>),
}

/// The robots that this witness does not hear, and another one does.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Reach(SortedMap<RobotId, Missed>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Missed {
    /// When this witness first learnt of it.
    since: Time,
    /// When each of the others last heard the robot, by this node's clock.
    heard: SortedMap<NodeId, Time>,
    /// Whether a majority heard it, at the latest news or sign of life.
    has_majority: bool,
}

impl Missed {
    /// When a majority had last heard the robot, if the leases that it granted then can still run.
    fn heard_by_majority(&self, now: Time, config: &Config) -> Option<Time> {
        let quorum = config.quorum();
        let is_majority = |at: &Time| quorum.is_majority(|witness| self.heard.get(&witness) >= Some(at));
        let latest = self.heard.values().copied().filter(is_majority).max();
        latest.filter(|at| now < *at + config.lease.guard())
    }
}

impl Reach {
    /// Notes that `witness` heard `robot` at the time `at`.
    pub(crate) fn note(&mut self, robot: RobotId, witness: NodeId, at: Time, cx: &Context<'_>) {
        if self.0.len() < cx.config.limits.robots || self.0.contains_key(&robot) {
            let missed = self.0.entry(robot).or_insert_with(|| Missed {
                since: cx.now.time,
                heard: SortedMap::new(),
                has_majority: false,
            });
            let heard = missed.heard.entry(witness).or_insert(at);
            *heard = at.max(*heard);
            missed.has_majority = missed.heard_by_majority(cx.now.time, cx.config).is_some();
        }
    }

    /// This witness hears `robot` itself.
    pub(super) fn forget(&mut self, robot: RobotId) {
        self.0.remove(&robot);
    }

    /// When a majority had last heard a robot that this witness does not hear. `None` if that is over a guard ago.
    pub(super) fn heard_by_majority(&self, robot: RobotId, now: Time, config: &Config) -> Option<Time> {
        self.0.get(&robot)?.heard_by_majority(now, config)
    }

    /// Whether a majority hears a robot that this witness does not hear. The answer can be a heartbeat old.
    pub(crate) fn is_heard_by_majority(&self, robot: RobotId) -> bool {
        self.0.get(&robot).is_some_and(|missed| missed.has_majority)
    }

    /// What the next sign of life states.
    pub(crate) fn statement(&mut self, members: &Members, now: Time, config: &Config) -> Statement {
        let guard = config.lease.guard();
        self.0
            .retain(|_, missed| missed.heard.values().any(|at| now < *at + guard));
        for missed in self.0.values_mut() {
            missed.has_majority = missed.heard_by_majority(now, config).is_some();
        }
        // A few lost heartbeats must not move the lead. Nor must a robot that died, whose last words the others still tell of.
        let lasts = |missed: &&Missed| {
            missed
                .heard
                .values()
                .any(|at| *at >= missed.since + config.suspicion)
        };
        Statement {
            features: Features::OWN,
            handicap: 2 * self.0.values().filter(lasts).count() as u32,
            heard: sum(members, now, config),
        }
    }
}

/// Whether this witness has the robot's latest heartbeat. That is stricter than responsive, so that the others can speak
/// for a robot before it would count as lost.
pub(super) fn hears(member: &Member, now: Time, config: &Config) -> bool {
    member.is_responsive(now, config) && now.since(member.heard()) <= config.heartbeat * 3 / 2
}

fn heard<'a>(
    members: &'a Members,
    now: Time,
    config: &'a Config,
) -> impl Iterator<Item = (RobotId, Duration)> + 'a {
    let heard = members
        .iter()
        .filter(move |(_, member)| hears(member, now, config));
    heard.map(move |(robot, member)| (robot, now.since(member.heard())))
}

fn sum(members: &Members, now: Time, config: &Config) -> u64 {
    heard(members, now, config).fold(0, |sum, (robot, _)| sum.wrapping_add(robot.node().scrambled()))
}

/// Sends `witness` the robots that this one hears, if its statement shows that it hears others.
pub(crate) fn answer(witness: NodeId, theirs: Statement, members: &Members, cx: &mut Context<'_>) {
    let (now, config) = (cx.now.time, cx.config);
    if !theirs.features.has(Features::REACH) || theirs.heard == sum(members, now, config) {
        return;
    }
    // Rounded up, so that a robot that has died counts as lost no later than without this.
    let millis = |silence| u32::try_from(micros(silence).div_ceil(1_000)).unwrap_or(u32::MAX);
    let robots = heard(members, now, config).map(|(robot, silence)| (robot, millis(silence)));
    for robots in config.limits.batches(robots, |_| BYTES) {
        let message = ReachMessage::Hears(robots);
        cx.out
            .send_extension(Destination::Node(witness), Class::State, KIND, &message);
    }
}
