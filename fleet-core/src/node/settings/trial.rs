//! Settings on trial: the robots of the staged group report their health, and the leader promotes or rolls back.
//!
//! A robot that was unhealthy before it got the version is passed over, like a halted one.
//!
//! Each robot measures its own health, so a lost frame can delay a promotion but never cause one. The leader writes its
//! decision as the next version, so of two leaders, or a leader and a person, only one succeeds. This part needs no
//! timer, because every node wakes up at each heartbeat.

use alloc::string::ToString;
use core::time::Duration;

use super::LiveSettings;
use super::decisions::Decision;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::RobotId;
use crate::node::robot::RobotRole;
use crate::rollout::{KIND, Message};
use crate::settings::{DOCUMENT, FleetSettings, Trial, Verdict};
use crate::sorted::{SortedMap, SortedSet};
use crate::store::Store;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

/// What a node has seen of one trial. A restart loses it, and only costs time.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Evidence {
    trial: Trial,
    look: Repeat,
    /// The health of this node's robot on the staged version.
    health: Streak,
    was_healthy: bool,
    before: Before,
    has_relapsed: bool,
    leadership: Streak,
    /// When each robot has last reported that it has been healthy for long enough.
    proven: SortedMap<RobotId, Time>,
    relapsed: SortedSet<RobotId>,
    /// The robots that still have a fault from before the trial.
    excused: SortedSet<RobotId>,
}

/// The health of this node's robot when it got the version on trial.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Before {
    /// Or not known: after a restart, the version may be the cause of a fault.
    Healthy,
    Ill,
    /// The robot was ill, and has been healthy since.
    Recovered,
}

/// Since when something has been true without a break, and when the node last saw that.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Streak(Option<(Time, Time)>);

impl Streak {
    /// Returns the length of the streak. A process that stood still begins a new one.
    fn follow(&mut self, is_true: bool, cx: &Context<'_>) -> Option<Duration> {
        let now = cx.now.time;
        let unbroken = self.0.filter(|(_, seen)| now.since(*seen) <= cx.config.suspicion);
        self.0 = is_true.then(|| (unbroken.map_or(now, |(since, _)| since), now));
        self.0.map(|(since, _)| now.since(since))
    }
}

impl Evidence {
    pub(crate) fn new(trial: Trial, was_ill: bool) -> Self {
        Evidence {
            trial,
            look: Repeat::default(),
            health: Streak::default(),
            was_healthy: false,
            before: if was_ill { Before::Ill } else { Before::Healthy },
            has_relapsed: false,
            leadership: Streak::default(),
            proven: SortedMap::new(),
            relapsed: SortedSet::new(),
            excused: SortedSet::new(),
        }
    }

    pub(crate) const fn version(&self) -> u64 {
        self.trial.version
    }

    /// Whether this node's `robot` takes part in the trial, and has no fault from before it.
    pub(crate) fn blames(&self, robot: RobotId) -> bool {
        self.trial.robots.contains(&robot) && self.before != Before::Ill
    }

    fn receive_excuse(&mut self, robot: RobotId, version: u64, is_excused: bool) {
        if version != self.trial.version || !self.trial.robots.contains(&robot) {
            return;
        }
        match is_excused {
            true => self.excused.insert(robot),
            false => self.excused.remove(&robot),
        };
    }

    fn receive(&mut self, robot: RobotId, version: u64, has_passed: bool, now: Time) {
        if version != self.trial.version || !self.trial.robots.contains(&robot) {
            return;
        }
        if has_passed {
            self.proven.insert(robot, now);
        } else {
            self.relapsed.insert(robot);
        }
    }

    /// Returns what the robot has to tell the witnesses. A halted robot proves nothing.
    fn follow_health(&mut self, is_healthy: bool, is_halted: bool, cx: &Context<'_>) -> Option<Message> {
        self.has_relapsed |= self.was_healthy && !is_healthy;
        self.was_healthy = is_healthy;
        if is_healthy && self.before == Before::Ill {
            self.before = Before::Recovered;
        }
        let has_proof = self.health.follow(is_healthy && !is_halted, cx) >= Some(self.trial.healthy_for);
        let (version, has_passed) = (self.trial.version, !self.has_relapsed);
        let is_excused = self.before == Before::Ill;
        match has_proof || self.has_relapsed {
            true => Some(Message::Trial { version, has_passed }),
            false => (self.before != Before::Healthy).then_some(Message::Excused { version, is_excused }),
        }
    }

    fn verdict(
        &self,
        led: Duration,
        settings: &FleetSettings,
        serves: impl Fn(RobotId) -> bool,
        cx: &Context<'_>,
    ) -> Option<Verdict> {
        if let Some(robot) = self.relapsed.first() {
            return Some(Verdict::Unhealthy(*robot));
        }
        // A silent robot may have died of the new version. Only people can excuse it, with a drain or a halt.
        let is_fresh = |at: &Time| cx.now.time.since(*at) <= cx.config.suspicion;
        let is_proven = |robot: &RobotId| self.proven.get(robot).is_some_and(is_fresh);
        let mut serving = self.trial.robots.iter().copied().filter(|robot| serves(*robot));
        let missing = (serving.clone()).find(|robot| !is_proven(robot) && !self.excused.contains(robot));
        // A robot with a value of its own proves nothing about the fleet's.
        let is_tried = || settings.is_tried_by(|robot| is_proven(&robot));
        if missing.is_none() && serving.any(|robot| is_proven(&robot)) && is_tried() {
            return Some(Verdict::Passed);
        }
        (led >= self.trial.healthy_for.saturating_add(self.trial.timeout)).then_some(Verdict::Late(missing))
    }
}

impl LiveSettings {
    /// Takes what a robot says of its health under the version on trial.
    pub(crate) fn receive(&mut self, robot: RobotId, message: &Message, now: Time) {
        let Some(evidence) = &mut self.evidence else {
            return;
        };
        match *message {
            Message::Trial { version, has_passed } => evidence.receive(robot, version, has_passed, now),
            Message::Excused { version, is_excused } => evidence.receive_excuse(robot, version, is_excused),
            _ => {}
        }
    }

    /// `checks_pass` says whether all health checks pass that the robot's program reports. `leader` is the coordinator of
    /// this node while it leads a majority.
    pub(crate) fn step_trial(
        &mut self,
        robot: Option<&RobotRole>,
        checks_pass: bool,
        leader: Option<&Coordinator>,
        store: &Store,
        cx: &mut Context<'_>,
    ) -> Option<Decision> {
        self.is_ill = robot.is_some_and(|robot| !robot.restriction().is_none() || !checks_pass);
        let evidence = self.evidence.as_mut()?;
        let robot = robot.filter(|robot| evidence.trial.robots.contains(&robot.state().id()));
        let message = robot.and_then(|robot| evidence.follow_health(!self.is_ill, robot.is_halted(), cx));

        let led = evidence.leadership.follow(leader.is_some(), cx);
        if !evidence.look.is_due(cx.now.time, cx.config.heartbeat / 2) {
            return None;
        }
        if let Some(message) = message {
            for witness in cx.config.quorum().all() {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &message);
            }
        }
        if store.is_writing(DOCUMENT) {
            return None;
        }
        let (leader, settings) = (leader?, &self.settings);
        let verdict = evidence.verdict(led?, settings, |robot| leader.is_in_service(robot), cx)?;
        let next = settings.after_trial(verdict, cx.now.utc, crate::store::room(cx.config));
        let value = next.map(|next| next.encode()).map_err(|error| error.to_string());
        Some(Decision::new(DOCUMENT, settings.version(), value))
    }
}
