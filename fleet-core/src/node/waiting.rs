//! What a witness knows of tasks that are not done, and of what its robots do.

use alloc::vec::Vec;

use super::Node;
use crate::condition::{Awaited, Condition, Occupant};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskState;
use crate::resource::{self, User};
use crate::time::Time;
use crate::waiting::Waiting;

impl Node {
    /// Returns how far a task has come, as this witness knows it. `None` if the witness does not know the task.
    ///
    /// After a task has ended, this is known for longer than its [record](Self::record): for
    /// [`Config::remember`](crate::Config::remember), and not only for [`Config::keep`](crate::Config::keep).
    pub fn state(&self, task: TaskId) -> Option<&TaskState> {
        self.coordinator.as_ref()?.witness().ledger().state(task)
    }

    /// Returns whether this witness has granted or promised an epoch of a task that it keeps.
    ///
    /// After a restart, the [state](Self::state) of an owned task can be `Open` until its robot reports. This outlasts
    /// the restart.
    pub fn has_promised(&self, task: TaskId) -> bool {
        let known = self
            .coordinator
            .as_ref()
            .and_then(|it| it.witness().ledger().get(task));
        known.is_some_and(|known| known.promise.epoch > Epoch::ZERO)
    }

    /// Returns why no robot works on a task. `None` means that a robot does, that the task has ended, or that this node
    /// does not know it. Ask the witness that leads, which knows most.
    pub fn why_waiting(&self, now: Time, task: TaskId) -> Option<Waiting> {
        let (queue, moment) = (self.extensions.resources.queue(), self.calendar.at(now));
        let why = self
            .coordinator
            .as_ref()?
            .why_waiting(task, queue, moment, self.config());
        let owner = self
            .state(task)
            .filter(|state| state.phase.is_owned())
            .and_then(|state| state.robot);
        if let Some((robot, condition)) =
            owner.and_then(|robot| Some((robot, self.body_condition(now, robot)?)))
        {
            return Some(Waiting::RobotHindered { robot, condition });
        }
        let goes_on = matches!(
            why,
            None | Some(Waiting::Planned { .. } | Waiting::RobotCharging(_))
        );
        if let Some(robot) = owner.filter(|_| goes_on)
            && let Some(condition) = self.hindrance(robot, now).or_else(|| self.overdue(robot, now))
        {
            return Some(Waiting::RobotHindered { robot, condition });
        }
        let mut why = why?;
        if let Waiting::RobotHindered { robot, condition } = &mut why {
            self.add_holders(*robot, condition, now);
        }
        Some(why)
    }

    /// Returns what `robot` does, or why it stands. `None` if this node is no witness, or the robot has not reported to it.
    pub fn condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        let mut condition = self.bare_condition(now, robot)?;
        if matches!(condition, Condition::Travelling | Condition::GoingToCharger)
            && let Some(hindrance) = self.hindrance(robot, now)
        {
            return Some(hindrance);
        }
        if matches!(condition, Condition::Travelling | Condition::Working)
            && let Some(overdue) = self.overdue(robot, now)
        {
            return Some(overdue);
        }
        if matches!(
            condition,
            Condition::Unhealthy | Condition::Drained | Condition::Idle
        ) && let Some(mismatch) = self.load_mismatch(robot, now)
        {
            return Some(Condition::WrongLoad(mismatch));
        }
        self.add_holders(robot, &mut condition, now);
        Some(condition)
    }

    fn overdue(&self, robot: RobotId, now: Time) -> Option<Condition> {
        let member = self.coordinator.as_ref()?.member(robot)?;
        let overdue = Condition::Overdue(member.overrun()?);
        member.is_responsive(now, self.config()).then_some(overdue)
    }

    fn bare_condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        let (queue, now) = (self.extensions.resources.queue(), self.calendar.at(now));
        Some(
            match self
                .coordinator
                .as_ref()?
                .condition(robot, queue, now, self.config())?
            {
                first @ (Condition::Silent { .. }
                | Condition::Halting
                | Condition::Halted
                | Condition::Resuming) => first,
                other => self.body_condition(now.time, robot).unwrap_or(other),
            },
        )
    }

    /// Says who holds the resources that `robot` waits for. If some of them are full, only those are the reason.
    fn add_holders(&self, robot: RobotId, condition: &mut Condition, now: Time) {
        let occupant = |user: &User| match &user.watched {
            Some(watched) => Occupant::Watched(watched.clone()),
            None => {
                let stuck = self
                    .bare_condition(now, user.node.robot())
                    // A witness that has restarted knows a lost robot only as a holder.
                    .or(Some(Condition::Silent { lost: !self.is_heard_elsewhere(user.node.robot()) }))
                    .filter(Condition::is_stuck);
                Occupant::Robot(user.node.robot(), stuck)
            }
        };
        let fill = |awaited: &mut Awaited| {
            let resource = resource::find(&self.config().resources, &awaited.resource);
            let Some(usage) = resource.map(|resource| self.usage_of(resource, now)) else {
                return false;
            };
            let others = usage
                .holders
                .iter()
                .filter(|user| user.watched.is_some() || user.node != robot.node());
            awaited.holders = others.map(occupant).collect();
            awaited.holders.len() >= usage.resource.capacity as usize
        };
        match condition {
            Condition::WaitingForCharger(charger) => {
                fill(charger);
            }
            Condition::Waiting(awaited) => {
                let full = awaited
                    .iter_mut()
                    .filter_map(|one| fill(one).then(|| one.clone()));
                let full: Vec<Awaited> = full.collect();
                if !full.is_empty() {
                    *awaited = full;
                }
            }
            _ => {}
        }
    }
}
