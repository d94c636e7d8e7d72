//! Settings on trial: the robots of the staged group report their health, and the leader promotes or rolls back.
//!
//! Each robot measures its own health, so a lost frame can delay a promotion but never cause one. The leader writes its
//! decision as the next version, so of two leaders, or a leader and a person, only one succeeds. This part needs no
//! timer, because every node wakes up at each heartbeat.

use alloc::collections::{BTreeMap, BTreeSet};
use core::time::Duration;

use super::Parts;
use crate::context::Context;
use crate::ids::RobotId;
use crate::rollout::{KIND, Message};
use crate::settings::{Change, DOCUMENT, Trial, Verdict};
use crate::time::Time;
use crate::transport::{Class, Destination};

/// What a node has seen of one trial. A restart loses it, and only costs time.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Evidence {
    trial: Trial,
    next_look: Time,
    /// The health of this node's robot on the staged version.
    health: Streak,
    was_healthy: bool,
    has_relapsed: bool,
    leadership: Streak,
    /// When each robot has last reported that it has been healthy for long enough.
    proven: BTreeMap<RobotId, Time>,
    relapsed: BTreeSet<RobotId>,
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
    pub(super) fn new(trial: Trial) -> Self {
        Evidence {
            trial,
            next_look: Time::ZERO,
            health: Streak::default(),
            was_healthy: false,
            has_relapsed: false,
            leadership: Streak::default(),
            proven: BTreeMap::new(),
            relapsed: BTreeSet::new(),
        }
    }

    pub(super) const fn version(&self) -> u64 {
        self.trial.version
    }

    pub(super) fn hear(&mut self, robot: RobotId, version: u64, has_passed: bool, now: Time) {
        if version != self.trial.version || !self.trial.robots.contains(&robot) {
            return;
        }
        if has_passed {
            self.proven.insert(robot, now);
        } else {
            self.relapsed.insert(robot);
        }
    }

    /// Returns whether the robot has passed, once that is decided.
    fn follow_health(&mut self, is_healthy: bool, cx: &Context<'_>) -> Option<bool> {
        self.has_relapsed |= self.was_healthy && !is_healthy;
        self.was_healthy = is_healthy;
        let has_passed = self.health.follow(is_healthy, cx) >= Some(self.trial.healthy_for);
        (has_passed || self.has_relapsed).then_some(!self.has_relapsed)
    }

    fn verdict(&self, led: Duration, serves: impl Fn(RobotId) -> bool, cx: &Context<'_>) -> Option<Verdict> {
        if let Some(robot) = self.relapsed.first() {
            return Some(Verdict::Unhealthy(*robot));
        }
        // A silent robot may have died of the new version. Only people can excuse it, with a drain or a halt.
        let is_fresh = |at: &Time| cx.now.time.since(*at) <= cx.config.suspicion;
        let mut robots = self.trial.robots.iter().copied();
        let missing = robots.find(|robot| serves(*robot) && !self.proven.get(robot).is_some_and(is_fresh));
        if missing.is_none() && self.proven.values().any(is_fresh) {
            return Some(Verdict::Passed);
        }
        (led >= self.trial.healthy_for.saturating_add(self.trial.timeout)).then_some(Verdict::Late(missing))
    }
}

impl Parts<'_> {
    /// `checks_pass`: whether all health checks pass that the robot's program reports.
    pub(super) fn step_trial(&mut self, checks_pass: bool, cx: &mut Context<'_>) {
        let Some(evidence) = &mut self.extensions.settings.evidence else {
            return;
        };
        let now = cx.now.time;
        let robot = self
            .robot
            .as_ref()
            .filter(|_| evidence.trial.robots.contains(&self.id.robot()));
        let is_healthy = robot.map(|robot| robot.restriction().is_none() && checks_pass);
        let has_passed = is_healthy.and_then(|is_healthy| evidence.follow_health(is_healthy, cx));
        let leader = self.coordinator.as_ref();
        let leader = leader.filter(|coordinator| coordinator.leads(now) && !self.hearing.lacks_majority);
        let led = evidence.leadership.follow(leader.is_some(), cx);
        if now < evidence.next_look {
            return;
        }
        evidence.next_look = now + cx.config.heartbeat / 2;
        if let Some(has_passed) = has_passed {
            let version = evidence.trial.version;
            let message = Message::Trial { version, has_passed };
            for witness in cx.config.quorum().all() {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &message);
            }
        }
        if let Some((leader, led)) = leader.zip(led)
            && !self.extensions.store.is_writing(DOCUMENT)
            && let Some(verdict) = evidence.verdict(led, |robot| leader.is_in_service(robot), cx)
        {
            self.end_trial(verdict, cx);
        }
    }

    fn end_trial(&mut self, verdict: Verdict, cx: &Context<'_>) {
        let settings = &self.extensions.settings.settings;
        let after = |change: Option<Change>| settings.changed(&change?, cx.now.utc).ok();
        let promoted = after(
            settings
                .promotion()
                .filter(|_| matches!(verdict, Verdict::Passed)),
        );
        if let Some(next) = promoted.or_else(|| after(settings.retraction(verdict))) {
            let version = settings.version();
            // If the write fails, the next look decides again.
            let _ = self.write_document(DOCUMENT, version, next.encode(), cx);
        }
    }
}
