//! What a coordinator makes of batteries: the charge that a plan may count on, and tasks that no charge allows.

use alloc::vec::Vec;

use super::fleet::Fleet;
use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::output::Event;
use crate::place::Place;
use crate::robot::Robot;
use crate::schedule::{Job, Reach, Trip};
use crate::time::UtcTime;
use crate::travel::{Euclidean, way};

/// So many open tasks are looked at in one turn.
const TASKS_PER_LOOK: usize = 64;

impl Fleet {
    /// A robot with a battery was heard. Notes which open tasks no charge allows. Where robots choose for themselves, no
    /// auction shows that.
    pub(super) fn look_at_ranges(&mut self, cx: &mut Context<'_>) {
        let (due, after) = self.range_look;
        if cx.now.time < due {
            return;
        }
        let open = self
            .tasks
            .ids()
            .filter(|task| Some(*task) > after && self.is_free_alone(*task));
        let open: Vec<TaskId> = open.take(TASKS_PER_LOOK).collect();
        self.range_look = (
            cx.now.time + cx.config.reoffer,
            open.get(TASKS_PER_LOOK - 1).copied(),
        );
        for task in open {
            let was_known = self.is_out_of_range(task);
            let robots = self.note_range(task, cx);
            if !robots.is_empty() && !was_known && self.leading && self.strategy.robots_choose() {
                let declined = robots.into_iter().map(|robot| (robot, Decline::OutOfRange));
                let declined = declined.chain(self.unable(task, cx.now.time)).collect();
                cx.out.event(Event::Unsold { task, declined });
            }
        }
    }

    /// Whether no charge allowed any robot to do `task`, when it was looked at last.
    pub(super) fn is_out_of_range(&self, task: TaskId) -> bool {
        self.tasks.get(task).is_some_and(|row| row.is_out_of_range)
    }

    /// Nobody took `task`. If no charge allows it, the reasons say so. If a charge would help, robots are asked next time
    /// also where tasks are given by plan: a robot charges for a task only after it has declined it.
    pub(super) fn explain_lack_of_charge(
        &mut self,
        task: TaskId,
        declined: &mut [(RobotId, Decline)],
        cx: &mut Context<'_>,
    ) {
        let mut lacking = declined
            .iter_mut()
            .filter(|(_, why)| *why == Decline::Battery)
            .peekable();
        if lacking.peek().is_none() {
            return;
        }
        if !self.note_range(task, cx).is_empty() {
            return lacking.for_each(|(_, why)| *why = Decline::OutOfRange);
        }
        let is_idle = |member: &Member| {
            member
                .holds
                .iter()
                .all(|held| self.is_for_later(*held, cx.now.utc))
        };
        let could_charge = lacking.any(|(robot, _)| self.members.get(*robot).is_some_and(is_idle));
        if let Some(row) = self.tasks.get_mut(task) {
            row.by_bids |= could_charge;
        }
    }

    /// Returns the robots that are able to do `task`, if no charge allows any of them to. Otherwise returns none.
    fn note_range(&mut self, task: TaskId, cx: &mut Context<'_>) -> Vec<RobotId> {
        let robots = self.all_out_of_range(task, cx).unwrap_or_default();
        if let Some(row) = self.tasks.get_mut(task) {
            row.is_out_of_range = !robots.is_empty();
        }
        robots
    }

    fn all_out_of_range(&self, task: TaskId, cx: &mut Context<'_>) -> Option<Vec<RobotId>> {
        let record = self.record(task)?;
        let job = Job::new(
            0,
            &record.task,
            &cx.standing(&record.task, record.submitted),
            cx.travel,
        )?;
        let alive = self.members.iter().filter(|(_, member)| member.is_alive());
        let able = alive.filter(|(_, member)| member.robot().lacks(record.task.needs()).is_none());
        let mut found = Vec::new();
        for (id, member) in able {
            let (robot, here) = (member.robot(), member.robot().pose().place);
            if way(cx.travel, here, job.first()).is_none() {
                continue;
            }
            let (docks, trip) = (cx.config.docks_of(robot), Trip::of(&job, robot.speed()));
            let reach = Reach::of(robot, &docks)?;
            if reach.lasts(here, &trip, cx.travel) || reach.refill(here, &trip, cx.travel).is_some() {
                return None;
            }
            found.push(id);
        }
        Some(found)
    }
}

/// The robot with the charge that it has left when it is `free`.
pub(super) fn when_free(
    robot: &Robot,
    free: (Place, UtcTime),
    docks: &[Place],
    cx: &mut Context<'_>,
) -> Robot {
    let mut robot = robot.clone();
    // A robot that is free at a charger has counted a charge into that time.
    if let Some(battery) = robot.battery().filter(|_| !docks.contains(&free.0)) {
        let (here, seconds) = (robot.pose().place, free.1.since(cx.now.utc).as_secs_f64());
        // A robot that drives is beside the map's ways for moments. Without any distance, no charge is counted on.
        let metres = way(cx.travel, here, free.0).or_else(|| way(&mut Euclidean, here, free.0));
        let level = metres.map_or(0.0, |metres| battery.level_after(battery.energy(metres, seconds)));
        // The level is always from 0 to 1.
        let _ = robot.charged(level);
    }
    robot
}
