//! The auction in one call: robots and tasks in, awards and their reasons out.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use uuid::Uuid;

use super::auction::Rule;
use super::problem::Problem;
use super::sequential::sell_all;
use crate::bid::{Bid, Decline};
use crate::ids::{RobotId, TaskId};
use crate::invalid::{self, Invalid, refuse};
use crate::objective::Objective;
use crate::robot::Robot;
use crate::schedule::Schedule;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::Travel;
use crate::urgency::Scheme;
use crate::waiting::Obstacle;

/// Gives each task to the robot with the lowest bid, and says why. The most urgent tasks are sold first.
///
/// A bid is what the task adds to the cost of a robot's route, by the [default objective](Objective::balanced), in which
/// an urgent task also pays for each second until its end. All robots are
/// free at `now`, from which the release times and deadlines of the tasks are counted. [`Awards::of`] takes another objective
/// or priority scheme. The [crate's first page](crate) has an example.
///
/// # Errors
/// If two robots or two tasks have the same id. Also if a task has predecessors or a team, which this auction cannot respect.
pub fn auction(
    robots: &[Robot],
    tasks: &[Task],
    now: UtcTime,
    travel: &mut (impl Travel + ?Sized),
) -> Result<Awards, Invalid> {
    let (objective, scheme) = (Objective::default(), Scheme::FixedClasses);
    let problem = Problem::new(robots.to_vec(), tasks.to_vec(), objective, &scheme, now);
    Awards::of(&problem, Rule::default(), travel)
}

/// The result of an [`auction`]: a decision for each task, and a route for each robot.
#[derive(Clone, PartialEq, Debug)]
pub struct Awards {
    decisions: Vec<Decision>,
    routes: SortedMap<RobotId, Vec<TaskId>>,
}

/// Which robot has won a task, and why. As text it shows ids as UUIDs: use [`describe`](Self::describe) for your own names.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Decision {
    /// The task.
    pub task: TaskId,
    /// The robot that gets the task, and its bid. `None` if no robot can take the task.
    pub winner: Option<(RobotId, Bid)>,
    /// The lowest bid of another robot at that moment.
    pub runner_up: Option<(RobotId, Bid)>,
    /// Why robots did not bid, with one entry for each reason.
    pub obstacles: Vec<Obstacle>,
}

impl Awards {
    /// Solves `problem` as [`sequential_auction`](super::sequential_auction) does, and explains each award.
    ///
    /// For that, all robots bid for each task once more. Call `sequential_auction` itself if you need only the plan.
    ///
    /// # Errors
    /// As [`auction`].
    pub fn of(problem: &Problem, rule: Rule, travel: &mut (impl Travel + ?Sized)) -> Result<Self, Invalid> {
        check(problem)?;
        let (plan, sales) = sell_all(problem, rule, travel);
        let (jobs, mut schedules) = (problem.jobs(travel), problem.empty_schedules());
        let mut decisions = Vec::new();
        // The auction skips bids that cannot win, so the reasons come from a replay of its sales.
        for (winner, task) in sales {
            let Some(job) = &jobs[task] else { continue };
            let ask = |(robot, schedule): (usize, &Schedule)| match problem.unable(robot, task) {
                Some(decline) => Err(decline),
                None => schedule.best_insertion(job, travel),
            };
            let answers = Vec::from_iter(schedules.iter().enumerate().map(ask));
            if let Ok(insertion) = &answers[winner] {
                schedules[winner].insert(job, insertion);
            }
            let bids = answers.into_iter().map(|answer| Ok(Bid { terms: answer?.terms }));
            decisions.push(Decision::new(problem, task, Some(winner), bids));
        }
        for unserved in plan.unserved {
            let declines = unserved.reasons.into_iter().map(Err);
            decisions.push(Decision::new(problem, unserved.task, None, declines));
        }
        let route = |(robot, schedule): (&Robot, &Schedule)| {
            let tasks = schedule.keys().map(|key| problem.tasks()[key as usize].id());
            (robot.id(), tasks.collect())
        };
        let routes = problem.robots().iter().zip(&plan.schedules).map(route).collect();
        Ok(Awards { decisions, routes })
    }

    /// Returns one decision for each task: the awards in the order of their sale, and then the tasks that no robot takes.
    pub fn decisions(&self) -> &[Decision] {
        &self.decisions
    }

    /// Returns the tasks that `robot` has won, in the order in which it should do them.
    pub fn route(&self, robot: RobotId) -> &[TaskId] {
        self.routes.get(&robot).map_or(&[], Vec::as_slice)
    }
}

fn check(problem: &Problem) -> Result<(), Invalid> {
    check_distinct("robots", problem.robots().iter().map(|robot| robot.id().uuid()))?;
    check_distinct("tasks", problem.tasks().iter().map(|task| task.id().uuid()))?;
    let is_bound = |task: &Task| !task.after().is_empty() || !task.team().is_empty();
    if let Some(k) = problem.tasks().iter().position(is_bound) {
        let why = "has predecessors or a team, which only a running fleet and `search::Model` can plan";
        return refuse(format!("tasks[{k}]"), why);
    }
    Ok(())
}

fn check_distinct(field: &str, mut ids: impl Iterator<Item = Uuid>) -> Result<(), Invalid> {
    let mut seen = SortedSet::new();
    match ids.find(|id| !seen.insert(*id)) {
        Some(id) => Err(Invalid::new(field, invalid::Problem::Duplicate(id.to_string()))),
        None => Ok(()),
    }
}

impl Decision {
    /// `answers` has the bid or the decline of each robot, in the order of the problem.
    fn new(
        problem: &Problem,
        task: usize,
        winner: Option<usize>,
        answers: impl Iterator<Item = Result<Bid, Decline>>,
    ) -> Self {
        let (mut bids, mut declines) = (Vec::new(), Vec::new());
        for (robot, answer) in problem.robots().iter().zip(answers) {
            match answer {
                Ok(bid) => bids.push((robot.id(), bid)),
                Err(decline) => declines.push((robot.id(), decline)),
            }
        }
        bids.order_by_key(|(_, bid)| ordered_float::OrderedFloat(bid.cost()));
        let winner = winner.map(|robot| problem.robots()[robot].id());
        Decision {
            task: problem.tasks()[task].id(),
            winner: bids.iter().copied().find(|(robot, _)| Some(*robot) == winner),
            runner_up: bids.iter().copied().find(|(robot, _)| Some(*robot) != winner),
            obstacles: Obstacle::of(&declines),
        }
    }

    /// Returns the decision as a sentence. `name` gives the name for the id of a task or a robot.
    pub fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        let bidder = |(robot, bid): (RobotId, Bid)| (name(robot.uuid()), bid.cost());
        let task = name(self.task.uuid());
        let mut parts = Vec::from([match self.winner.map(bidder) {
            Some((robot, cost)) => format!("task {task} goes to robot {robot} for {cost:.1}"),
            None => format!("no robot takes task {task}"),
        }]);
        if let Some((robot, cost)) = self.runner_up.map(bidder) {
            parts.push(format!("robot {robot} asks {cost:.1}"));
        }
        let declined = |obstacle: &Obstacle| format!("robot {}", obstacle.describe(name));
        parts.extend(self.obstacles.iter().map(declined));
        parts.join("; ")
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(&|id| id.to_string()))
    }
}
