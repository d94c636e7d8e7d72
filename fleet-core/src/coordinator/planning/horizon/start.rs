//! Where, when and with what charge the planned route of a robot begins: after the work that the plan cannot move.

use core::time::Duration;

use super::Facts;
use crate::context::Context;
use crate::ids::TaskId;
use crate::ledger::Phase;
use crate::membership::Member;
use crate::message::Activity;
use crate::overrun::Overrun;
use crate::place::Place;
use crate::robot::Robot;
use crate::time::UtcTime;
use crate::travel::{Euclidean, Travel, way};

impl Facts {
    /// If the robot `member` works at a stop of `task`: the place of the stop, and how much of the work there is done.
    fn work_in_hand(&self, task: TaskId, member: &Member, cx: &mut Context<'_>) -> Option<(Place, Duration)> {
        let (record, (done, since)) = (self.record(task)?, self.tasks.get(task)?.progress?);
        let stops = record.task.stops();
        let stop = stops.get(done as usize)?;
        if record.state.phase != Phase::Running(done) || record.order.stops() {
            return None;
        }
        // Robots report when they begin the first stop, and of the later ones only the end.
        let drive = match stops[..done as usize].last() {
            None => 0.0,
            Some(_) if member.activity() != Activity::Working => return None,
            Some(before) => cx.travel.distance(before.place, stop.place)? / member.robot().speed(),
        };
        let worked = cx
            .now
            .time
            .since(since + Duration::try_from_secs_f64(drive).ok()?);
        Some((stop.place, worked.min(stop.service)))
    }

    /// Where a robot will be when it is through with what is not to be planned.
    pub(in crate::coordinator) fn start_of(
        &self,
        member: &Member,
        is_planned: impl Fn(&TaskId) -> bool,
        cx: &mut Context<'_>,
    ) -> (Place, UtcTime) {
        if !member.holds.iter().any(&is_planned) {
            let (place, busy) = member.free(cx.now.time);
            return (place, cx.now.utc + busy);
        }
        let (mut place, mut busy) = (member.robot().pose().place, 0.0);
        let speed = member.robot().speed();
        for task in member.holds.iter().filter(|task| !is_planned(task)) {
            // Holdings may still name a task that has ended.
            let Some(record) = self.unended(*task) else {
                continue;
            };
            let done = match record.state.phase {
                Phase::Running(stops) => stops as usize,
                _ => 0,
            };
            if let Some((stop, worked)) = self.work_in_hand(*task, member, cx) {
                (place, busy) = (stop, busy - worked.as_secs_f64());
            }
            for stop in record.task.stops().iter().skip(done) {
                let metres = cx.travel.distance(place, stop.place).unwrap_or(0.0);
                busy += metres / speed + stop.service.as_secs_f64();
                place = stop.place;
            }
        }
        let busy = Duration::try_from_secs_f64(busy.max(0.0)).unwrap_or(Duration::MAX); // a robot may say that it hardly moves
        // Without a task that it must finish first, the robot can leave the queue.
        let delay = if busy.is_zero() {
            Duration::ZERO
        } else {
            member.delay.left(cx.now.time)
        };
        let overdue = member.overrun().map_or(Duration::ZERO, Overrun::by);
        (place, cx.now.utc + busy + delay + overdue)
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
    if let Some(battery) = robot.battery()
        && !docks.contains(&free.0)
    {
        let (here, seconds) = (robot.pose().place, free.1.since(cx.now.utc).as_secs_f64());
        // A robot that drives is beside the map's ways for moments. Without any distance, no charge is counted on.
        let metres = way(&mut cx.travel, here, free.0).or_else(|| way(&mut Euclidean, here, free.0));
        let level = metres.map_or(0.0, |metres| battery.level_after(battery.energy(metres, seconds)));
        // The level is always from 0 to 1.
        let _ = robot.charged(level);
    }
    robot
}
