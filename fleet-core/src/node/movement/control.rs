//! What the application and the robot loop tell traffic control, and what they can ask it.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use super::Movement;
use super::bodies::Bodies;
use crate::condition::Condition;
use crate::config::Config;
use crate::ids::RobotId;
use crate::movement::{BodyNews, FloorView, Follower, Leader, Posture, Way};
use crate::node::robot::RobotRole;
use crate::place::{Place, Point};
use crate::store::Store;
use crate::time::Time;

impl Movement {
    /// Keeps `leader` for now if this node `is_witness`, and for later if it `may_change` its seat. The leader knows the resources
    /// after this many `changes`.
    pub(crate) fn control(&mut self, leader: Box<Leader>, is_witness: bool, may_change: bool, changes: u64) {
        self.spare = may_change.then(|| leader.clone());
        (self.leader, self.resource_changes) = (is_witness.then_some(leader), changes);
    }

    pub(crate) fn set_places(&mut self, places: &[Vec<Point>; 2]) {
        for leader in self.leader.iter_mut().chain(&mut self.spare) {
            leader.set_places(places.clone());
        }
    }

    pub(crate) const fn expect_control(&mut self, has_robot: bool) {
        (self.is_expected, self.follower.is_on) = (true, has_robot);
    }

    pub(crate) fn leader(&self) -> Option<&Leader> {
        self.leader.as_deref()
    }

    pub(crate) fn leader_mut(&mut self) -> Option<&mut Leader> {
        self.leader.as_deref_mut()
    }

    pub(crate) const fn follower(&self) -> &Follower {
        &self.follower
    }

    pub(crate) const fn bodies(&self) -> &Bodies {
        &self.bodies
    }

    pub(crate) const fn confirmed_pose(&self) -> Option<u32> {
        self.own_body.confirmed
    }

    /// A drive without traffic control has `taken` this long, and would have taken `free` without stops and turns.
    pub(crate) fn note_drive(&mut self, taken: Duration, free: Duration) {
        self.pace.note(taken, free);
    }

    /// Takes the `posture` of the body. Returns what it may do, or `None` without traffic control.
    pub(crate) fn way(
        &mut self,
        posture: Posture,
        robot: Option<&mut RobotRole>,
        now: Time,
        config: &Config,
    ) -> Option<Way> {
        let way = self.follower.way(posture, now, config.stopping);
        if let Some(robot) = robot {
            // A body that stops after each drive gives its way back for a new goal.
            let kept = if self.own_body.news().stops_at_ends {
                None
            } else {
                way.as_ref().zip(posture.here)
            };
            robot.note_granted_way(kept.and_then(|(way, here)| end_of_drive(way, here)));
        }
        way
    }

    pub(crate) fn view(&self, store: &Store, now: Time, config: &Config) -> Option<FloorView> {
        let leader = self.leader.as_ref()?;
        let mut view = leader.view(store, self.refused(), now, config);
        for holder in &mut view.holders {
            holder.wait = self.bodies.wait(holder.robot, now, config).or(holder.wait.take());
        }
        Some(view)
    }

    /// Returns whether the `news` is new.
    pub(crate) fn set_body_news(&mut self, mut news: BodyNews, now: Time) -> bool {
        news.stops_at_ends &= self.follower.is_on;
        if let Some(found) = &mut news.obstruction {
            found.towards = match &self.own_body.news().obstruction {
                Some(known) if known.numbers == found.numbers => known.towards,
                _ => self.follower.stop_short(found.at),
            };
        }
        self.own_body.set(news, now)
    }

    /// The condition of a robot that is on its way, if it does not get on.
    pub(crate) fn hindrance(&self, robot: RobotId, now: Time, config: &Config) -> Option<Condition> {
        let in_traffic = || self.leader.as_ref()?.blockage(robot, now, config);
        let found = self.bodies.obstacle(robot, now, config);
        found.or_else(|| in_traffic().map(Condition::Blocked))
    }
}

/// Where the drive along `way` ends, and the metres from `here`. The ends of a ride say nothing of its length.
fn end_of_drive(way: &Way, here: Point) -> Option<(Place, f64)> {
    let Way::Drive(path) = way else { return None };
    let add = |(from, metres): (Point, f64), to: &Point| (*to, metres + from.distance(*to));
    let (end, metres) = path.points.iter().fold((here, 0.0), add);
    (!path.by_lift).then_some((end.into(), metres))
}
