//! Why a task is not being done, as a coordinator sees it.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::tasks::Row;
use crate::bid::Decline;
use crate::condition::Condition;
use crate::config::Config;
use crate::context::Moment;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::owner_of;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Phase, TaskRecord};
use crate::membership::{HaltState, Member};
use crate::message::{Activity, News};
use crate::resource::Queue;
use crate::task::{Assurance, OnLoss, Task};
use crate::waiting::{Obstacle, Unfit, Waiting};

impl Coordinator {
    /// Why nobody works at a task; none if somebody does, it has ended, or is unknown.
    pub(crate) fn why_waiting(
        &self,
        task: TaskId,
        queue: &Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Waiting> {
        let (record, row) = (self.facts.record(task)?, self.facts.tasks.get(task)?);
        let owner = owner_of(record);
        let begun = matches!(record.state.phase, Phase::Running(_));
        if record.order.cancelled || record.state.phase.is_terminal() {
            return Some(Waiting::Ending);
        }
        if let Some(awaited) = self.facts.witness.awaited_in_contest(task, now.time) {
            return Some(Waiting::Conflict { awaited });
        }
        let exclusive = record.task.assurance() == Assurance::Exclusive;
        let has_quorum = self.facts.witness.has_quorum(now.time);
        if record.state.phase == Phase::Submitted || (owner.is_none() && exclusive && !has_quorum) {
            let silent = self.facts.witness.silent(now.time);
            return Some(Waiting::NoMajority { silent });
        }
        if record.order.paused {
            return Some(Waiting::Paused);
        }
        let barring = self.facts.commitments.barring(task);
        if let Some(waiting) = barring.and_then(|barring| self.why_committed(barring)) {
            return Some(waiting);
        }
        let first = if begun { None } else { self.not_yet(record, now) };
        match owner {
            Some(robot) => self.why_owned(record, robot, first, queue, now, config),
            None => first.or_else(|| Some(self.why_open(record, row, queue, now, config))),
        }
    }

    /// Why `robot` does not work at its task. `first` is what must come before the task in any case.
    fn why_owned(
        &self,
        record: &TaskRecord,
        robot: RobotId,
        first: Option<Waiting>,
        queue: &Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Waiting> {
        let member = self.facts.members.get(robot);
        let condition = member.map(|member| self.facts.condition(member, queue, now, config));
        let begun = matches!(record.state.phase, Phase::Running(_));
        match condition {
            // No person is needed while a majority renews its lease.
            None | Some(Condition::Silent { .. }) if self.facts.reach.is_heard_by_majority(robot) => {
                let condition = Condition::Silent { lost: false };
                Some(Waiting::RobotHindered { robot, condition })
            }
            None | Some(Condition::Silent { .. }) => {
                let ask = record.task.on_loss() == OnLoss::Ask;
                Some(Waiting::RobotGone { robot, ask })
            }
            Some(Condition::Halted | Condition::Halting) => Some(Waiting::RobotHalted(robot)),
            Some(condition) if condition.is_stuck() => Some(Waiting::RobotHindered { robot, condition }),
            _ if first.is_some() => first,
            Some(Condition::Charging | Condition::GoingToCharger) => Some(Waiting::RobotCharging(robot)),
            Some(Condition::Working | Condition::Travelling | Condition::Drained | Condition::Idle) => {
                let tasks = member.map_or(1, |member| member.holds.len());
                (!begun).then_some(Waiting::Planned { robot, tasks })
            }
            Some(condition) => Some(Waiting::RobotHindered { robot, condition }),
        }
    }

    /// Why the robot does not go on with a task that no other robot may have; none if it does.
    fn why_committed(&self, commitment: &Commitment) -> Option<Waiting> {
        let robot = commitment.robot();
        if !self.facts.is_there(robot) {
            return Some(Waiting::RobotGone { robot, ask: true });
        }
        let (why, has_failed) = match commitment.report.left.as_ref()? {
            News::Failed(reason) => (reason.clone(), true),
            News::Forfeited(why) => (why.to_string(), false),
            _ => return None,
        };
        Some(Waiting::Committed {
            robot,
            why,
            has_failed,
        })
    }

    /// What must come before it, for any robot.
    fn not_yet(&self, record: &TaskRecord, now: Moment) -> Option<Waiting> {
        let ledger = self.facts.witness.ledger();
        let phase = |task: &TaskId| ledger.state(*task).map(|state| state.phase.clone());
        let undone = |task: &&TaskId| phase(task) != Some(Phase::Done);
        if let Some(before) = record.task.after().iter().find(undone) {
            let (task, phase) = (*before, phase(before));
            return Some(Waiting::After { task, phase });
        }
        if let Some(release) = record.task.release().filter(|release| *release > now.utc) {
            return Some(Waiting::Release(release));
        }
        if !self.facts.is_bound(record.task.id()) {
            return None;
        }
        let missing: Vec<TaskId> = self.facts.missing_fellows(record.task.id()).collect();
        (!missing.is_empty()).then_some(Waiting::Team { missing })
    }

    /// Why nobody has it who could.
    fn why_open(
        &self,
        record: &TaskRecord,
        row: &Row,
        queue: &Queue,
        now: Moment,
        config: &Config,
    ) -> Waiting {
        let task = &record.task;
        if task.lacks_actions() {
            return Waiting::ActionsLost;
        }
        let (facts, id) = (&self.facts, task.id());
        let is_able = |robot| {
            let member = facts.members.get(robot);
            member.is_some_and(|member| member.robot().lacks(task.needs()).is_none())
        };
        if let Some(why) = facts.floor.why_cut_off(task, is_able) {
            return why;
        }
        let nobody = || Waiting::NoRobot(self.why_nobody(task, queue, now, config));
        let is_unfit = |(robot, member)| self.unfit(robot, member, task, queue, now, config).is_some();
        let are_all_unfit = || facts.members.iter().all(is_unfit);
        if !facts.sells() {
            // This witness asks no robot, but it knows those that cannot take the task.
            let has_candidates = facts.members.len() > 0 || task.robot().is_some();
            return match facts.strategy.robots_choose() {
                _ if has_candidates && are_all_unfit() => nobody(),
                true => Waiting::RobotsChoose,
                false => Waiting::Elsewhere,
            };
        }
        if let Some(robot) = self.market.winner(id) {
            return Waiting::Offered(robot);
        }
        let rest = row.apart.or(self.market.backoff_until(id));
        match rest.filter(|until| *until > now.time) {
            Some(until) if row.apart.is_some() || self.market.obstacles(id).is_none() => Waiting::Rests {
                until: now.utc + until.since(now.time),
            },
            Some(_) => nobody(),
            None if are_all_unfit() => nobody(),
            None if self.market.is_queued(id) && self.horizon.keeps_waiting(id, facts, now.time, config) => {
                Waiting::Queued
            }
            None => Waiting::Auction,
        }
    }

    /// Why no robot takes it: what is known of each now, and what those said who were asked.
    fn why_nobody(&self, task: &Task, queue: &Queue, now: Moment, config: &Config) -> Vec<Obstacle> {
        let mut found = Vec::new();
        if let Some(robot) = task.robot()
            && self.facts.members.get(robot).is_none()
        {
            Obstacle::add(&mut found, Unfit::Unknown, robot);
            return found;
        }
        let only = |robot: RobotId| task.robot().is_none_or(|only| only == robot);
        for (robot, member) in self.facts.members.iter().filter(|(robot, _)| only(*robot)) {
            if let Some(why) = self.unfit(robot, member, task, queue, now, config) {
                Obstacle::add(&mut found, why, robot);
            }
        }
        // Of these the present state of the robot is the better account.
        let outdated = |decline: &Decline| {
            matches!(
                decline,
                Decline::Needs(_)
                    | Decline::NotTaking
                    | Decline::Charging
                    | Decline::Failed
                    | Decline::OutOfRange
                    | Decline::Own(_)
            )
        };
        let said = self
            .market
            .obstacles(task.id())
            .into_iter()
            .flatten()
            .filter(|obstacle| match &obstacle.why {
                Unfit::Declined(Decline::Load | Decline::Unreachable) => {
                    found.iter().all(|known| known.why != obstacle.why)
                }
                Unfit::Declined(decline) => !outdated(decline),
                _ => true,
            });
        let said: Vec<Obstacle> = said.cloned().collect();
        found.extend(said);
        found
    }

    fn unfit(
        &self,
        robot: RobotId,
        member: &Member,
        task: &Task,
        queue: &Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Unfit> {
        if let Some(need) = member.robot().lacks(task.needs()) {
            Some(Unfit::Declined(Decline::Needs(need.clone())))
        } else if !task.fits(&member.robot().capacity()) {
            Some(Unfit::Declined(Decline::Load))
        } else if self.ranges.is_out_of_range(task.id())
            && member.is_alive()
            && member.robot().battery().is_some()
        {
            Some(Unfit::Declined(Decline::OutOfRange))
        } else if self.facts.is_barred(task.id(), robot, now.time) {
            Some(Unfit::Declined(Decline::Failed))
        } else if !member.is_responsive(now.time, config) {
            Some(Unfit::Silent)
        } else if let Some(own) = self.facts.prices.objection(robot, task.id()) {
            Some(Unfit::Declined(own))
        } else if self.facts.services.halt_of(robot) != HaltState::Free {
            Some(Unfit::Halted)
        } else if self.facts.services.drain_of(robot).value.is_some() {
            Some(Unfit::Drained)
        } else if !member.is_fit() {
            Some(Unfit::Unhealthy)
        } else {
            match self.facts.condition(member, queue, now, config) {
                Condition::Empty => Some(Unfit::Empty),
                _ if self.facts.floor.is_stuck(robot) => Some(Unfit::Stuck),
                _ if member.is_paused && self.facts.is_overdue_for(member, task) => Some(Unfit::Paused),
                _ if self.facts.is_overdue_for(member, task) => Some(Unfit::Overdue),
                _ if self.facts.floor.objection(robot, task).is_some() => {
                    Some(Unfit::Declined(Decline::Unreachable))
                }
                Condition::WaitingForCharger(_) => Some(Unfit::WaitingForCharger),
                Condition::Charging => Some(Unfit::Declined(Decline::Charging)),
                // On its way to the charger it may wait for a door.
                _ => (member.activity() == Activity::Charging).then_some(Unfit::GoingToCharger),
            }
        }
    }
}
