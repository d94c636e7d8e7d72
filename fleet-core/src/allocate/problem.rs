use alloc::vec::Vec;

use crate::bid::Decline;
use crate::objective::{Objective, Terms};
use crate::robot::Robot;
use crate::schedule::{Job, Schedule, Start};
use crate::standing::Standing;
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::Travel;
use crate::urgency::PriorityScheme;

/// A planning problem: robots, tasks, and the objective that says what a good plan is.
#[derive(Clone, Debug)]
pub struct Problem {
    robots: Vec<Robot>,
    tasks: Vec<Task>,
    standings: Vec<Standing>,
    objective: Objective,
    now: UtcTime,
}

impl Problem {
    /// Creates a problem in which all `tasks` are open at `now`, and all `robots` are free where they stand.
    ///
    /// Solvers ignore the predecessors and the teams of tasks. If tasks have an order, offer a task only when those
    /// before it are done.
    pub fn new(
        robots: Vec<Robot>,
        tasks: Vec<Task>,
        objective: Objective,
        scheme: &dyn PriorityScheme,
        now: UtcTime,
    ) -> Self {
        let standings: Vec<Standing> = tasks.iter().map(|task| scheme.standing(task, now, now)).collect();
        let least = standings
            .iter()
            .map(Standing::weight)
            .fold(f64::INFINITY, f64::min);
        let standings = standings
            .into_iter()
            .map(|standing| standing.beside(least))
            .collect();
        Problem {
            robots,
            tasks,
            standings,
            objective,
            now,
        }
    }

    /// Returns the robots, in the given order.
    pub fn robots(&self) -> &[Robot] {
        &self.robots
    }

    /// Returns the tasks, in the given order.
    pub fn tasks(&self) -> &[Task] {
        &self.tasks
    }

    /// Returns the objective.
    pub const fn objective(&self) -> &Objective {
        &self.objective
    }

    /// Returns the standing of each task: its urgency, its weight, and since when it has waited.
    pub fn standings(&self) -> &[Standing] {
        &self.standings
    }

    pub(crate) fn empty_schedules(&self) -> Vec<Schedule> {
        let start = |robot: &Robot| Start::new(robot.pose().place, self.now);
        self.robots
            .iter()
            .map(|robot| Schedule::new(robot, self.objective, start(robot)))
            .collect()
    }

    /// The tasks as jobs, numbered as they come; `None` where there is no way between the stops.
    pub(crate) fn jobs<T: Travel + ?Sized>(&self, travel: &mut T) -> Vec<Option<Job>> {
        let pairs = self.tasks.iter().zip(&self.standings).enumerate();
        pairs
            .map(|(k, (task, standing))| Job::new(k as u32, task, standing, travel))
            .collect()
    }

    /// Why `robot` cannot do `task` whatever its schedule.
    pub(crate) fn unable(&self, robot: usize, task: usize) -> Option<Decline> {
        self.robots[robot]
            .lacks(self.tasks[task].needs())
            .cloned()
            .map(Decline::Needs)
    }
}

/// A task that is in no schedule of a [`Plan`].
#[derive(Clone, PartialEq, Debug)]
pub struct Unserved {
    /// Index of the task in the [`Problem`].
    pub task: usize,
    /// Why each robot does not do the task, in the order of the robots.
    pub reasons: Vec<Decline>,
}

/// The answer of a solver: a schedule for each robot, and the tasks left out.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    /// One schedule for each robot, in the order of the robots. The number of a task is its index in the [`Problem`].
    pub schedules: Vec<Schedule>,
    /// The tasks that are in no schedule.
    pub unserved: Vec<Unserved>,
}

impl Plan {
    /// Returns the cost of the plan, split into terms. `problem` must be the one that the plan solves.
    pub fn terms(&self, problem: &Problem) -> Terms {
        let mut terms: Terms = self.schedules.iter().map(Schedule::terms).sum();
        let spans = self.schedules.iter().map(|schedule| schedule.terms().makespan);
        terms.makespan = spans.fold(0.0, f64::max);
        let missing =
            |unserved: &Unserved| problem.objective.unserved * problem.standings[unserved.task].weight();
        // A sum of nothing would be minus zero.
        terms.unserved = self
            .unserved
            .iter()
            .map(missing)
            .fold(0.0, |sum, price| sum + price);
        terms
    }
}
