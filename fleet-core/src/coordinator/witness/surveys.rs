//! What follows from a survey of the floor: tasks are held back or offered again, and the plan is revised.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::holdup::Holdups;
use crate::ids::{RobotId, TaskId};
use crate::ledger::Phase;
use crate::membership::{HaltState, Member};
use crate::movement::Survey;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;

impl Coordinator {
    /// Takes a survey. `None` if this node does not lead the traffic any more.
    pub(crate) fn see_floor(&mut self, survey: Option<Survey>, cx: &mut Context<'_>) {
        self.see_trouble(survey.as_ref(), cx);
        if self.facts.chargers.take_survey(survey.as_ref(), cx.config) {
            self.briefings.send_soon(cx);
        }
        let (was_plain, was_known) = (self.facts.floor.is_plain(), self.facts.floor.division().is_some());
        if (survey.is_none() && !was_known) || !self.facts.take_survey(survey, cx.now.time) {
            return;
        }
        let has_bars = !(was_plain && self.facts.floor.is_plain());
        if has_bars || !was_known {
            let tasks: Vec<TaskId> = self.facts.tasks.ids().collect();
            for task in tasks {
                self.see_access(task, cx);
                self.see_team(task, cx);
            }
        }
        if has_bars {
            self.market.offer_unsold(&self.facts);
            self.proposals.ask_soon(cx);
            self.horizon.revise_soon(&self.facts, cx);
            self.briefings.send_soon(cx);
        }
        self.catch_up(cx);
    }

    /// What holds robots up, if this witness has measured any.
    pub(crate) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.facts.trouble.holdups()
    }

    fn see_trouble(&mut self, survey: Option<&Survey>, cx: &Context<'_>) {
        let found = survey.map(|it| (it.division.clone(), it.queues.clone()));
        if self.facts.trouble.see(found, cx.now.time) {
            self.horizon.revise_soon(&self.facts, cx);
            self.briefings.send_soon(cx);
        }
        if !self.facts.trouble.is_none() && self.briefings.next_timeout().is_none() {
            self.briefings.send_soon(cx);
        }
    }

    /// Holds a task back that no robot can get to any more, or offers it again.
    fn see_access(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let was_cut_off = self.facts.floor.is_cut_off(task);
        self.facts.judge_access(task);
        let is_open = self.facts.tasks.get(task).is_some_and(|row| !row.is_owned());
        match (was_cut_off, self.facts.floor.is_cut_off(task)) {
            (true, false) => self.offer(task, cx),
            // A robot that has the task, or is about to, gives it back itself.
            (false, true) if is_open && self.market.winner(task).is_none() => {
                self.withdraw(task, cx);
                self.facts.report_if_cut_off(task, cx);
            }
            _ => {}
        }
    }

    pub(crate) fn is_cut_off(&self, task: TaskId) -> bool {
        self.facts.floor.is_cut_off(task)
    }
}

impl Facts {
    /// Returns whether it has news.
    fn take_survey(&mut self, survey: Option<Survey>, now: Time) -> bool {
        let (division, mut robots) = survey.map(|survey| (survey.division, survey.robots)).unzip();
        let robots = robots.get_or_insert_default();
        // A robot that people have halted keeps its tasks.
        robots.retain(|robot, _| self.services.halt_of(*robot) == HaltState::Free);
        let parts = robots.iter().filter_map(|(robot, part)| Some((*robot, (*part)?)));
        let parts: SortedMap<RobotId, u32> = parts.collect();
        let ledger = self.witness.ledger();
        let tasks = self
            .tasks
            .ids()
            .filter_map(|task| Some(&*ledger.get(task)?.record.task));
        let is_news = self.floor.divide(division, parts, tasks);
        let stuck = robots
            .iter()
            .filter(|(robot, part)| part.is_none() || self.cannot_finish(**robot));
        let stuck: SortedSet<RobotId> = stuck.map(|(robot, _)| *robot).collect();
        let is_news = self.floor.set_stuck(stuck) || is_news;
        let fixed = robots.iter().filter(|(_, part)| part.is_none());
        let for_others: Vec<_> = fixed.flat_map(|(robot, _)| self.for_others(*robot)).collect();
        self.floor.hand_on(&for_others, now) || is_news
    }

    /// The tasks that `robot` has not begun, and that another robot could do.
    pub(super) fn for_others(&self, robot: RobotId) -> impl Iterator<Item = (RobotId, TaskId)> + '_ {
        let held = self.held_by_id(robot);
        let has_taker = move |task: &Task| {
            let others = self.working().filter(|other| !self.is_overdue_for(other, task));
            others.map(Member::robot).any(|other| {
                other.id() != robot
                    && other.lacks(task.needs()).is_none()
                    && task.fits(&other.capacity())
                    && self.floor.suits(other.id(), task)
            })
        };
        held.filter(move |record| record.state.phase == Phase::Held && has_taker(&record.task))
            .map(move |record| (robot, record.task.id()))
    }

    /// Whether `robot` has begun a task, and cannot get to the stops that are left.
    fn cannot_finish(&self, robot: RobotId) -> bool {
        self.held_by_id(robot).any(|record| {
            let Phase::Running(done) = record.state.phase else {
                return false;
            };
            let rest = record.task.stops().get(done as usize..).unwrap_or_default();
            record.state.robot == Some(robot) && self.floor.lacks_way(robot, rest)
        })
    }
}
