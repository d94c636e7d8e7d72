//! The calls by which an application sets up [traffic control](crate::movement), and looks at the floor.

use alloc::boxed::Box;
use core::time::Duration;

use crate::condition::{Condition, LoadMismatch};
use crate::ids::{RobotId, TaskId};
use crate::invalid::{Invalid, Problem};
use crate::membership::HaltState;
use crate::movement::{
    BodyNews, FloorError, FloorOrder, FloorView, Follower, Leader, Message, Posture, Rules, Way,
};
use crate::node::Node;
use crate::node::recording::Input;
use crate::node::turn::Turn;
use crate::place::{Place, Point};
use crate::task::Task;
use crate::time::Time;
use crate::travel::{self, Travel};

impl Node {
    /// Makes this witness control the [traffic](crate::movement) of its fleet. Call this on each witness, after
    /// [`joining`](Self::joining) and before its first step. It takes as long as up to 1,000 searches of the roadmap.
    /// After [`manage_witnesses`](Self::manage_witnesses), call it on each robot that may become a witness too.
    ///
    /// Robots learn of traffic control from the witnesses. A witness whose roadmap or tolerance differs from most others, or
    /// that has none, is [kept out](Self::kept_out). After a change of those, robots keep what they were granted.
    ///
    /// # Errors
    /// If this node is no witness, or the [resources](crate::resource) cover too many lanes.
    pub fn control_movement(&mut self, rules: Rules) -> Result<(), Invalid> {
        let may_change = self.extensions.rotation.rules.is_some();
        if self.coordinator.is_none() && !may_change {
            return Err(Invalid::new("witnesses", Problem::Other("must name this node")));
        }
        let leader = Box::new(Leader::new(rules.clone(), &self.config().resources)?);
        self.gate.agreed.set_traffic(&rules.summary());
        self.note(|| Input::Movement);
        self.extensions.movement.spare = may_change.then(|| leader.clone());
        self.extensions.movement.leader = Some(leader).filter(|_| self.coordinator.is_some());
        self.extensions.movement.resource_changes = self.resource_changes();
        self.expect_movement_control();
        Ok(())
    }

    /// Gives traffic control `stations` and `parking` places beside those of its rules, in place of those of the last call.
    /// Call this on each witness, at any time. A place without a [vertex](Rules::vertex_for) has no effect.
    pub fn set_floor_places(&mut self, stations: &[Point], parking: &[Point]) {
        let places = [stations.to_vec(), parking.to_vec()];
        if self.extensions.movement.leader.is_some() {
            self.note(|| Input::Places(places.clone()));
        }
        let movement = &mut self.extensions.movement;
        for leader in movement.leader.iter_mut().chain(&mut movement.spare) {
            leader.set_places(places.clone());
        }
    }

    /// Tells a robot that its fleet has [traffic control](crate::movement), so that it drives only on granted floor.
    ///
    /// Without this call, the robot learns that from the first witness that it hears. If it starts while it hears none,
    /// it could drive to a charger before.
    pub const fn expect_movement_control(&mut self) {
        self.extensions.movement.is_expected = true;
        self.extensions.movement.follower.is_on = self.robot.is_some();
    }

    /// Gives the leader an order about the floor. It holds once a majority has stored it: repeat it until
    /// [`floor`](Self::floor) shows its effect.
    ///
    /// # Errors
    /// If this node does not lead a fleet with traffic control, or cannot follow the order. Nothing has changed then.
    pub fn order_floor(
        &mut self,
        now: Time,
        order: FloorOrder,
        travel: &mut dyn Travel,
    ) -> Result<(), FloorError> {
        self.note(|| Input::Floor(now, order.clone()));
        let is_admitted = self.is_admitted();
        self.with(now, travel, |parts, cx| {
            let leader = parts.extensions.movement.leader.as_mut();
            let (leader, coordinator) = leader
                .zip(parts.coordinator.as_ref())
                .ok_or(FloorError::NoControl)?;
            if !is_admitted {
                return Err(FloorError::NotLeader);
            }
            leader.order(order, |robot| coordinator.halt_of(robot) == HaltState::Halted, cx)
        })
    }

    /// Returns who holds which floor, and who waits. `None` if this node does not
    /// [control the traffic](Self::control_movement). Ask the witness that leads, which knows most.
    pub fn floor(&self, now: Time) -> Option<FloorView> {
        let (movement, store) = (&self.extensions.movement, &self.extensions.store);
        let leader = movement.leader.as_ref()?;
        let mut view = leader.view(store, movement.refused(), now, self.config());
        for holder in &mut view.holders {
            holder.wait = movement
                .bodies
                .wait(holder.robot, now, self.config())
                .or(holder.wait.take());
        }
        Some(view)
    }

    /// Returns whether closures, robots that will not move or the lanes keep all robots from a stop of `task` now.
    /// Only the witness that leads knows. [`why_waiting`](Self::why_waiting) has the cause.
    pub fn is_cut_off(&self, task: TaskId) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|coordinator| coordinator.is_cut_off(task))
    }

    /// A known task of the team of a new `task`, whose robot would stand in the way of this one's.
    pub(in crate::node) fn crowding_fellow(&self, task: &Task) -> Option<TaskId> {
        let rules = self.extensions.movement.leader.as_ref()?.rules();
        let ledger = self.coordinator.as_ref()?.witness().ledger();
        let is_too_near = |fellow: &TaskId| {
            let known = ledger.get(*fellow);
            known.is_some_and(|known| rules.start_too_near([task, &known.record.task]))
        };
        let fellow = task.team().iter().copied().find(is_too_near);
        fellow.filter(|_| ledger.state(task.id()).is_none())
    }

    /// Tells the node the state of the body. Returns what the body may do, or `None` without traffic control.
    pub(crate) fn way(&mut self, now: Time, posture: Posture, travel: &mut dyn Travel) -> Option<Way> {
        let movement = &mut self.extensions.movement;
        let way = movement.follower.way(posture, now, self.config.stopping);
        if let Some(robot) = &mut self.robot {
            // A body that stops after each drive gives its way back for a new goal.
            let kept = way.as_ref().filter(|_| !movement.own_body.news().stops_at_ends);
            robot.note_granted_way(
                kept.zip(posture.here)
                    .and_then(|(way, here)| end_of_drive(way, here)),
            );
        }
        let way = way?;
        Some(match self.takes_part() {
            true => self.with(now, travel, |parts, cx| {
                if let Some(robot) = parts.robot.as_mut() {
                    robot.note_lack_of_floor(way == Way::End, cx);
                }
                parts.through_resources(way, posture.is_still, cx)
            }),
            false => way,
        })
    }

    /// Returns whether the body of `robot` has [fallen](Condition::Fallen), has a [doubted pose](Condition::DoubtedPose) or
    /// is in [manual mode](Condition::Manual). Unlike [`condition`](Self::condition), this also tells it of a halted robot.
    pub fn body_condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        self.extensions.movement.bodies.trouble(robot, now, self.config())
    }

    /// The restart count of `robot` and the number of its doubt, unless it has reported the end of that.
    pub(in crate::node) fn last_doubt(&self, robot: RobotId) -> Option<(u32, u32)> {
        self.extensions.movement.bodies.last_doubt(robot)
    }

    pub(in crate::node) fn confirm_pose(
        &mut self,
        now: Time,
        robot: RobotId,
        (boot, number): (u32, u32),
        travel: &mut dyn Travel,
    ) {
        self.with(now, travel, |_, cx| {
            Message::ConfirmPose(boot, number).send(robot.node(), cx)
        });
    }

    /// The number of this robot's latest doubt that a person has ended.
    pub(crate) const fn confirmed_pose(&self) -> Option<u32> {
        self.extensions.movement.own_body.confirmed
    }

    pub(crate) const fn follower(&self) -> &Follower {
        &self.extensions.movement.follower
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
        self.extensions.movement.follower.is_on
    }

    /// Tells the node what is unusual about the body. The node adds where an obstructed body was driving to.
    pub(crate) fn set_body_news(&mut self, now: Time, mut news: BodyNews, travel: &mut dyn Travel) {
        let movement = &mut self.extensions.movement;
        news.stops_at_ends &= movement.follower.is_on;
        if let Some(found) = &mut news.obstruction {
            found.towards = match &movement.own_body.news().obstruction {
                Some(known) if known.numbers == found.numbers => known.towards,
                _ => movement.follower.stop_short(found.at),
            };
        }
        if movement.own_body.set(news, now) && self.takes_part() {
            self.with(now, travel, |_, _| ());
        }
    }

    /// A drive without traffic control has `taken` this long. The robot learns from it what stops and turns cost.
    pub(crate) fn note_drive(&mut self, [from, to]: [Place; 2], taken: Duration, travel: &mut dyn Travel) {
        let Some(robot) = &self.robot else { return };
        let free = travel::way(travel, from, to).map(|metres| metres / robot.speed() * robot.slowness());
        if let Some(Ok(free)) = free.filter(|free| *free > 0.0).map(Duration::try_from_secs_f64) {
            self.extensions.movement.pace.note(taken, free);
        }
    }

    /// The condition of a robot that is on its way, if it does not get on.
    pub(in crate::node) fn hindrance(&self, robot: RobotId, now: Time) -> Option<Condition> {
        let (movement, config) = (&self.extensions.movement, self.config());
        let in_traffic = || movement.leader.as_ref()?.blockage(robot, now, config);
        let found = movement.bodies.obstacle(robot, now, config);
        found.or_else(|| in_traffic().map(Condition::Blocked))
    }

    pub(in crate::node) fn load_mismatch(&self, robot: RobotId, now: Time) -> Option<LoadMismatch> {
        self.extensions
            .movement
            .bodies
            .of(robot, now, self.config())?
            .mismatch
    }

    /// How often the moves that this witness planned have waited for each other in a circle.
    #[cfg(feature = "sim")]
    pub(crate) fn circles(&self) -> u64 {
        self.extensions
            .movement
            .leader
            .as_ref()
            .map_or(0, |leader| leader.circles())
    }
}

/// Where the drive along `way` ends, and the metres from `here`. The ends of a ride say nothing of its length.
fn end_of_drive(way: &Way, here: Point) -> Option<(Place, f64)> {
    let Way::Drive(path) = way else { return None };
    let add = |(from, metres): (Point, f64), to: &Point| (*to, metres + from.distance(*to));
    let (end, metres) = path.points.iter().fold((here, 0.0), add);
    (!path.by_lift).then_some((end.into(), metres))
}

/// Traffic control.
impl Turn<'_> {
    /// Gives the leader an order about the floor.
    ///
    /// # Errors
    /// As [`Node::order_floor`].
    pub fn order_floor(&mut self, order: FloorOrder) -> Result<(), FloorError> {
        self.node.order_floor(self.now, order, self.travel)
    }
}
