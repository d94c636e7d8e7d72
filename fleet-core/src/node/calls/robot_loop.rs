//! What the [robot loop](crate::drive) tells its node and asks it, beyond the public calls.

use alloc::vec::Vec;
use core::time::Duration;

use crate::health::Effect;
use crate::ids::TaskId;
use crate::ledger::{Commitment, Outcome};
use crate::load::Load;
use crate::movement::{BodyNews, Follower, Posture, Way};
use crate::node::Node;
use crate::node::robot::RobotRole;
use crate::node::turn::Turn;
use crate::place::Place;
use crate::resource::{self, Purpose};
use crate::time::{Time, UtcTime};
use crate::travel::{self, Travel};

impl Node {
    /// Returns the work that this node has counted since it was created.
    pub(crate) const fn work(&self) -> Duration {
        self.meter.total()
    }

    pub(crate) fn is_halted(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.is_halted())
    }

    /// What [`take_tasks`](Self::take_tasks) was last told.
    pub(crate) fn takes_tasks(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.wants_tasks())
    }

    /// The stop that the robot drives to or works at, if `task` is the task in hand.
    pub(crate) fn next_stop(&self, task: TaskId) -> Option<Place> {
        self.robot.as_ref()?.next_stop(task)
    }

    /// The time by which the node releases tasks, also if nobody has set its calendar.
    pub(crate) fn calendar_time(&self, now: Time) -> UtcTime {
        self.calendar.at(now).utc
    }

    /// How long from `now` until the robot must begin to stop, for the lease on `task` or on one of its resources.
    pub(crate) fn time_to_act(&self, task: Option<TaskId>, now: Time) -> Duration {
        let lease = self.robot.as_ref().zip(task);
        let lease = lease.and_then(|(robot, task)| robot.lease_end(task));
        let end = lease.into_iter().chain(self.parts.resources.lease_ends()).min();
        end.map_or(Duration::MAX, |end| end.since(now + self.config.stopping))
    }

    /// Whether this robot surely carries a load, and whether it may.
    pub(crate) fn carries(&self) -> (bool, bool) {
        let own = || self.robot.iter().flat_map(|robot| robot.commitments());
        let is_sure = own().all(Commitment::is_certain);
        let load = own().fold(Load::ZERO, |sum, one| sum + one.load());
        // A task may pick something up and name no load.
        let may_have = |one: &Commitment| {
            one.has_load() || (!one.is_cleared && (one.stops_done() > 0 || one.open_work().is_some()))
        };
        let has_begun = self.robot.as_ref().is_some_and(|robot| robot.has_begun_a_task());
        (
            is_sure && !load.fits(&Load::ZERO),
            has_begun || own().any(may_have),
        )
    }

    /// Whether the robot on this node has announced a pick, a drop or an action for `task`, and has not reported the end.
    pub(crate) fn has_open_effect(&self, task: TaskId) -> bool {
        self.robot
            .as_ref()
            .is_some_and(|robot| robot.has_open_effect(task))
    }

    /// Whether an earlier owner of `task` may have begun the work at its next stop.
    pub(crate) fn is_repeated(&self, task: TaskId) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.is_repeated(task))
    }

    /// The number of the work to which the robot on this node has committed for `task`.
    pub(crate) fn work_of(&self, task: TaskId) -> Option<u64> {
        self.robot.as_ref()?.work_of(task)
    }

    /// The numbers of the work that the robot on this node has left open.
    pub(crate) fn unsettled_work(&self) -> Vec<u64> {
        let robot = self.robot.iter();
        robot.flat_map(|robot| robot.unsettled_work()).collect()
    }

    /// The body knows how such work has ended.
    pub(crate) fn settle_work(&mut self, now: Time, number: u64, outcome: Outcome, travel: &mut dyn Travel) {
        self.with_robot(now, travel, |robot, cx| robot.settle_work(number, outcome, cx));
    }

    /// Whether the robot is to charge, and holds its charger if that is a resource.
    pub(crate) fn may_charge(&self, now: Time) -> bool {
        let holds = || self.parts.resources.permit(&Purpose::Charging, now).is_some();
        let robot = self.robot.as_ref();
        robot.is_some_and(|robot| robot.is_charging() && (!robot.needs_charger() || holds()))
    }

    /// The level to which the robot charges: `charge_to`, or more for a long task.
    pub(crate) fn charge_to(&self) -> f64 {
        let (robot, config) = (self.robot.as_ref(), self.config());
        robot.map_or(config.charge_to.0, |robot| robot.charge_to(config))
    }

    /// The number of the latest such order that this robot has got.
    pub(crate) fn latest_order(&self) -> u64 {
        self.robot.as_ref().map_or(0, |robot| robot.latest_order())
    }

    /// The robot loop says whether the body stands. `None` if the body cannot say that.
    pub(crate) fn set_body_stands(&mut self, now: Time, stands: Option<bool>, travel: &mut dyn Travel) {
        let is_news = self.robot.as_mut().is_some_and(|robot| robot.note_body(stands));
        if is_news && self.takes_part() {
            self.with_robot(now, travel, |robot, cx| robot.confirm_flag(cx));
        }
    }

    /// Whether the robot's health forbids every drive.
    pub(crate) fn is_unsafe(&self) -> bool {
        self.robot.as_ref().is_some_and(RobotRole::is_unsafe)
    }

    /// The body reports whether its safety check fails. That counts as `Effect::Abort`, whatever the program restricts.
    pub(crate) fn set_body_effect(&mut self, now: Time, effect: Effect, travel: &mut dyn Travel) {
        if self
            .robot
            .as_ref()
            .is_some_and(|robot| robot.body_effect() != effect)
        {
            let takes_part = self.takes_part();
            self.with_robot(now, travel, |robot, cx| {
                robot.set_body_effect(effect, takes_part, cx)
            });
        }
    }

    /// The body moves, although its pose does not show that.
    pub(crate) fn note_unseen_motion(&mut self) {
        if let Some(robot) = &mut self.robot {
            robot.note_unseen_motion();
        }
    }

    /// The drive out of a resource has failed. The robot lets go of what it does not stand in.
    pub(crate) fn cannot_leave(&mut self, now: Time, travel: &mut dyn Travel) {
        self.with(now, travel, |node, cx| node.resources().cannot_leave(cx));
    }

    pub(crate) const fn set_drives_on(&mut self, drives_on: bool) {
        self.parts.resources.set_drives_on(drives_on);
    }

    /// How often the node's resources have changed.
    pub(crate) const fn resource_changes(&self) -> u64 {
        self.parts.resources.changes()
    }

    /// Whether the robot holds all that it needs to drive on to `goal`.
    pub(crate) fn holds_way_to(&self, now: Time, goal: Place, travel: &mut dyn Travel) -> bool {
        let is_held = |name: &str| self.parts.resources.holds(name, now);
        self.robot.as_ref().is_some_and(|robot| {
            resource::is_open(
                &self.config().resources,
                [robot.state().pose().place, goal],
                is_held,
                travel,
            )
        })
    }

    /// Tells the node the state of the body. Returns what the body may do, or `None` without traffic control.
    pub(crate) fn way(&mut self, now: Time, posture: Posture, travel: &mut dyn Travel) -> Option<Way> {
        let way = self
            .parts
            .movement
            .way(posture, self.robot.as_mut(), now, &self.config)?;
        Some(match self.takes_part() {
            true => self.with(now, travel, |node, cx| {
                if let Some(robot) = node.robot.as_mut() {
                    robot.note_lack_of_floor(way == Way::End, cx);
                }
                node.resources().through_resources(way, posture.is_still, cx)
            }),
            false => way,
        })
    }

    /// The number of this robot's latest doubt that a person has ended.
    pub(crate) const fn confirmed_pose(&self) -> Option<u32> {
        self.parts.movement.confirmed_pose()
    }

    pub(crate) const fn follower(&self) -> &Follower {
        self.parts.movement.follower()
    }

    /// Whether this robot has lately left `task` only because its plan has changed.
    pub(crate) fn has_replanned(&self, task: TaskId) -> bool {
        self.robot
            .as_ref()
            .is_some_and(|robot| robot.has_left_for_plan(task))
    }

    /// The speed of this robot without any limit.
    pub(crate) fn top_speed(&self) -> f64 {
        self.robot.as_ref().map_or(0.0, |robot| robot.top_speed())
    }

    /// Whether this robot knows that its fleet has traffic control.
    pub(crate) const fn keeps_to_grants(&self) -> bool {
        self.parts.movement.follower().is_on
    }

    /// A drive without traffic control has `taken` this long. The robot learns from it what stops and turns cost.
    pub(crate) fn note_drive(&mut self, [from, to]: [Place; 2], taken: Duration, travel: &mut dyn Travel) {
        let Some(robot) = &self.robot else { return };
        let free = travel::way(travel, from, to).map(|metres| metres / robot.speed() * robot.slowness());
        if let Some(Ok(free)) = free.filter(|free| *free > 0.0).map(Duration::try_from_secs_f64) {
            self.parts.movement.note_drive(taken, free);
        }
    }

    /// Tells the node what is unusual about the body. The node adds where an obstructed body was driving to.
    pub(crate) fn set_body_news(&mut self, now: Time, news: BodyNews, travel: &mut dyn Travel) {
        if self.parts.movement.set_body_news(news, now) && self.takes_part() {
            self.step(now, travel);
        }
    }
}

impl Turn<'_> {
    /// The body is at its charger, and is told to charge. From now on its level must rise.
    pub(crate) fn begin_charge(&mut self) {
        if let Some(robot) = self.node.robot.as_mut() {
            robot.begin_charge(self.now);
        }
    }

    /// The body says that it has charged.
    pub(crate) fn finish_charge(&mut self) {
        self.node
            .with_robot(self.now, self.travel, RobotRole::finish_charge);
    }
}
