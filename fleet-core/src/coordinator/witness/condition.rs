//! What a robot does, as a coordinator sees it.

use crate::condition::{Awaited, Condition};
use crate::config::Config;
use crate::context::Moment;
use crate::coordinator::facts::Facts;
use crate::ids::TaskId;
use crate::ledger::{Phase, TaskRecord};
use crate::membership::{HaltState, Member};
use crate::message::Activity;
use crate::place::Place;
use crate::resource::{self, Need, Queue};
use crate::time::Time;

impl Facts {
    /// The condition of a robot. Resources are without their holders, which cost a pass over the `queue`.
    pub(crate) fn condition(
        &self,
        member: &Member,
        queue: &Queue,
        now: Moment,
        config: &Config,
    ) -> Condition {
        let robot = member.robot();
        if !member.is_responsive(now.time, config) {
            let lost = !member.is_alive();
            return Condition::Silent { lost };
        }
        match self.services.halt_of(robot.id()) {
            HaltState::Halting => return Condition::Halting,
            HaltState::Halted => return Condition::Halted,
            HaltState::Resuming => return Condition::Resuming,
            HaltState::Free => {}
        }
        let wanted = queue.wanted_by(robot.id().node(), member.boot(), now.time);
        let shared = resource::chargers(&config.resources).flat_map(|charger| &charger.stops);
        let activity = match member.activity() {
            Activity::Idle if queue.tops_up(robot.id().node(), &config.resources, now.time) => {
                Activity::Charging
            }
            activity => activity,
        };
        let charges = activity == Activity::Charging
            && wanted.is_none()
            && shared.chain(&config.chargers).any(|place| is_at(member, *place));
        if !charges && robot.battery().is_some_and(|battery| battery.level() <= 0.0) {
            return Condition::Empty;
        }
        if queue.lacks_path(robot.id().node()) {
            return Condition::NoPath;
        }
        match (wanted, activity) {
            (Some((Need::Any(_), [charger, ..])), _) => Condition::WaitingForCharger(Awaited::new(charger)),
            (Some((_, names)), _) => {
                Condition::Waiting(names.iter().map(|name| Awaited::new(name)).collect())
            }
            (None, Activity::Charging) if charges => Condition::Charging,
            (None, Activity::Charging) => Condition::GoingToCharger,
            (None, Activity::Working) => Condition::Working,
            (None, Activity::Travelling) => self
                .awaited_start(member, now)
                .map_or(Condition::Travelling, Condition::WaitingToBegin),
            (None, Activity::Idle) if !member.is_fit() => Condition::Unhealthy,
            (None, Activity::Idle) if self.services.drain_of(robot.id()).value.is_some() => {
                Condition::Drained
            }
            (None, Activity::Idle) => Condition::Idle,
        }
    }

    /// When the robot will have done the work at its stop. `None` if it does not work, or takes longer than planned.
    pub(crate) fn end_of_work(&self, member: &Member, now: Time) -> Option<Time> {
        let since = member.works_since?;
        let service = |record: &TaskRecord| match record.state.phase {
            Phase::Running(done) if !record.order.paused => record
                .task
                .stops()
                .get(done as usize)
                .filter(|stop| is_at(member, stop.place))
                .map(|stop| stop.service),
            _ => None,
        };
        let service = self.held_by(member).find_map(service)?;
        Some(since + service).filter(|end| *end > now)
    }

    /// The task at whose first stop the robot stands, and which it may not begin alone or now.
    fn awaited_start(&self, member: &Member, now: Moment) -> Option<TaskId> {
        let mut awaited = None;
        for record in self.held_by(member) {
            let task = &record.task;
            if matches!(record.state.phase, Phase::Running(_)) && !record.order.paused {
                return None;
            }
            let must_wait =
                !task.team().is_empty() || task.release().is_some_and(|release| release > now.utc);
            if must_wait && task.stops().first().is_some_and(|stop| is_at(member, stop.place)) {
                awaited = awaited.or(Some(task.id()));
            }
        }
        awaited
    }
}

fn is_at(member: &Member, goal: Place) -> bool {
    member.robot().pose().place.is_at(goal)
}
