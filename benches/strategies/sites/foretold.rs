//! How well bids foretell the time from setting out to the end of a task.

use std::collections::BTreeMap;

use fleet_core::schedule::Planned;
use fleet_core::sim::Sim;
use fleet_core::{RobotId, TaskId};

#[derive(Default)]
pub(super) struct Foretold {
    /// The awards whose robots are still to be asked.
    new: Vec<(TaskId, RobotId)>,
    /// The latest award of each task that is not done.
    awards: BTreeMap<TaskId, Award>,
    /// For each task that is done, by which share of its time the bid was wrong.
    errors: Vec<f64>,
}

struct Award {
    robot: RobotId,
    seconds: f64,
    set_out: Option<f64>,
}

impl Foretold {
    pub(super) fn note_award(&mut self, task: TaskId, robot: RobotId) {
        self.new.push((task, robot));
    }

    /// Reads the times of the new awards from the plans of their robots, which have them as they bid.
    pub(super) fn read_plans(&mut self, sim: &Sim) {
        for (task, robot) in self.new.drain(..) {
            let Some(node) = sim.nodes().find(|node| node.id() == robot.node()) else {
                continue;
            };
            let now = sim.now().as_secs_f64();
            let before = node.plan().take_while(|(planned, _)| *planned != task).last();
            let last = node.plan().filter(|(planned, _)| *planned == task).last();
            let award = |(_, last): (TaskId, Planned)| Award {
                robot,
                seconds: last.end.as_secs_f64() - before.map_or(now, |(_, visit)| visit.end.as_secs_f64()),
                set_out: (sim.task_in_hand(robot) == Some(task)).then_some(now),
            };
            self.awards.extend(last.map(|last| (task, award(last))));
        }
    }

    pub(super) fn note_drive(&mut self, task: TaskId, robot: RobotId, now: f64) {
        if let Some(award) = self.awards.get_mut(&task).filter(|award| award.robot == robot) {
            award.set_out.get_or_insert(now);
        }
    }

    pub(super) fn note_end(&mut self, task: TaskId, now: f64) {
        let Some(award) = self.awards.remove(&task) else {
            return;
        };
        let taken = award.set_out.map(|set_out| now - set_out);
        self.errors
            .extend(taken.map(|taken| (award.seconds - taken).abs() / taken));
    }

    pub(super) fn median_error(&self) -> Option<f64> {
        let mut errors = self.errors.clone();
        errors.sort_by(f64::total_cmp);
        errors.get(errors.len() / 2).copied()
    }
}
