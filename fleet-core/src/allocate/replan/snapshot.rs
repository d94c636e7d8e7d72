//! A plan as plain data, from which a coordinator or a scheduler builds a [`Replanner`].

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use super::{KnownTask, PLACING, Replanner, Replanning};
use crate::ids::{RobotId, TaskId};
use crate::objective::Objective;
use crate::place::Place;
use crate::pricing::OwnPrices;
use crate::robot::Robot;
use crate::schedule::{Schedule, Start};
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::{HeldUp, Travel};

/// The tasks of each robot, in order.
pub(crate) type Routes = Vec<(RobotId, Vec<TaskId>)>;

/// The robots and tasks of a plan at one moment.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    pub(crate) now: UtcTime,
    pub(crate) objective: Objective,
    /// How many visits are searched together.
    pub(crate) group: usize,
    pub(crate) robots: Vec<RobotInPlan>,
    pub(crate) tasks: Vec<TaskInPlan>,
    /// The routes that were planned before.
    pub(crate) routes: Routes,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct RobotInPlan {
    pub(crate) robot: Robot,
    /// Where and when the robot ends the work that is not part of this plan.
    pub(crate) free: (Place, UtcTime),
    pub(crate) waits_for_team: bool,
    /// How many tasks the robot may get.
    pub(crate) room: usize,
    /// The chargers of which the robot must reach one after its tasks. The encoding is frozen and lacks them. That is safe,
    /// because the coordinator checks each route of a scheduler again.
    #[serde(skip)]
    pub(crate) docks: Vec<Place>,
    /// The slowness that the robot states, if any. Its speed includes that. A request has it beside the snapshot.
    #[serde(skip)]
    pub(crate) slowness: Option<OrderedFloat<f64>>,
    /// The urgency of the team that counts on the robot. A scheduler lacks it, as it lacks the chargers.
    #[serde(skip)]
    pub(crate) kept_for: Option<Urgency>,
}

impl RobotInPlan {
    /// Returns its empty schedule.
    pub(super) fn schedule(&self, objective: Objective) -> Schedule {
        let mut schedule = Schedule::new(&self.robot, objective, Start::new(self.free.0, self.free.1));
        schedule.set_docks(&self.docks);
        schedule.set_slowness(self.slowness.map_or(1.0, |factor| factor.0));
        schedule
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct TaskInPlan {
    pub(crate) task: Arc<Task>,
    pub(crate) standing: Standing,
    /// Whether the task belongs to a team that has not begun.
    pub(crate) bound: bool,
    pub(crate) holder: Option<RobotId>,
    /// The robots that failed at the task, or decline it.
    pub(crate) barred: SortedSet<RobotId>,
    /// A request has them beside the snapshot.
    #[serde(skip)]
    pub(crate) prices: Option<OwnPrices>,
}

/// The cost of the metres and seconds that are lost when a task changes robots. Each second delays a few other tasks too.
fn cost_of_move(objective: &Objective, metres: f64, seconds: f64) -> f64 {
    metres * objective.travel
        + 3.0 * seconds * objective.flowtime
        + seconds * objective.makespan
        + seconds * objective.tardiness
}

/// What of a snapshot is not yet in its plan. In the end, each task is on its former route if it fits there, or else
/// with its holder, or waits.
#[derive(Clone)]
pub(super) struct Building {
    now: UtcTime,
    robots: VecDeque<RobotInPlan>,
    tasks: VecDeque<TaskInPlan>,
    routes: VecDeque<(RobotId, Vec<TaskId>)>,
    held: VecDeque<(TaskId, RobotId)>,
}

impl Building {
    /// Returns the empty plan too.
    pub(super) fn new(snapshot: Snapshot) -> (Replanner, Self) {
        let plan = Replanner::new(Replanning {
            group: snapshot.group,
            stay: cost_of_move(&snapshot.objective, 1.0, 1.0),
            ..Replanning::new(snapshot.objective)
        });
        let building = Building {
            now: snapshot.now,
            robots: snapshot.robots.into(),
            tasks: snapshot.tasks.into(),
            routes: snapshot.routes.into(),
            held: VecDeque::new(),
        };
        (plan, building)
    }

    /// Leaves all teams, these `tasks` and the `kept` robots to the sequence of teams.
    pub(super) fn leave_out(&mut self, tasks: &SortedSet<TaskId>, kept: &SortedMap<RobotId, Urgency>) {
        self.tasks
            .retain(|one| !one.bound && !tasks.contains(&one.task.id()));
        for one in &mut self.robots {
            one.kept_for = kept.get(&one.robot.id()).copied();
        }
    }

    /// Puts one robot, task or route into the plan. Returns whether nothing was left.
    pub(super) fn step(&mut self, plan: &mut Replanner, travel: &mut HeldUp<'_>) -> bool {
        if let Some(one) = self.robots.pop_front() {
            travel.charge(PLACING);
            plan.add_robot(one, self.now);
        } else if let Some(one) = self.tasks.pop_front() {
            travel.charge(PLACING);
            if plan.add(&one, travel) {
                self.held.extend(one.holder.map(|robot| (one.task.id(), robot)));
            }
        } else if let Some((robot, tasks)) = self.routes.pop_front() {
            travel.charge(PLACING * tasks.len() as u32);
            plan.give_route(&tasks, robot, travel);
        } else if let Some((task, robot)) = self.held.pop_front() {
            plan.give(task, robot, travel);
        } else {
            return true;
        }
        false
    }
}

impl Snapshot {
    /// Takes these first tasks of routes out, as work that their robots do before. Each ends at a place and a time.
    pub(crate) fn fix_first(&mut self, firsts: &SortedMap<TaskId, (RobotId, Place, UtcTime)>) {
        let ends: SortedMap<RobotId, _> = firsts
            .values()
            .map(|(robot, place, at)| (*robot, (*place, *at)))
            .collect();
        for one in &mut self.robots {
            if let Some(end) = ends.get(&one.robot.id()) {
                (one.free, one.room) = (*end, one.room.saturating_sub(1));
            }
        }
        self.tasks.retain(|one| !firsts.contains_key(&one.task.id()));
        for (_, tasks) in &mut self.routes {
            tasks.retain(|task| !firsts.contains_key(task));
        }
    }
}

impl Replanner {
    fn add_robot(&mut self, one: RobotInPlan, now: UtcTime) {
        let (id, schedule) = (one.robot.id(), one.schedule(self.settings.objective));
        if self.join(one.robot, now).is_ok()
            && let Some(seat) = self.seat(id)
        {
            (seat.schedule, seat.waits) = (schedule, one.waits_for_team);
            (seat.room, seat.kept_for) = (one.room, one.kept_for);
        }
    }

    /// Lets a task wait in the plan. Returns `false` if the plan has it already, or there is no way between its stops.
    pub(super) fn add<T: Travel + ?Sized>(&mut self, one: &TaskInPlan, travel: &mut T) -> bool {
        let id = one.task.id();
        if self.submit((*one.task).clone(), one.standing, travel).is_err() {
            return false;
        }
        if !one.bound {
            self.begun(id);
        }
        if let Some(known) = self.known(id) {
            // A coordinator plans a task only after its predecessors are done.
            known.after.clear();
            (known.settled, known.barred) = (one.holder.is_some(), one.barred.clone());
            known.holder = one.holder;
            known.job.prices.clone_from(&one.prices);
        }
        true
    }

    /// The search takes `task` from its robot only if that also pays for these `metres` at this `speed`.
    pub(crate) fn set_under_way(&mut self, task: TaskId, metres: f64, speed: f64) {
        let cost = cost_of_move(&self.settings.objective, metres, metres / speed);
        if let Some(known) = self.known(task) {
            known.turning = cost.into();
        }
    }

    pub(crate) const fn set_group(&mut self, visits: usize) {
        self.settings.group = visits;
    }

    /// Returns the `snapshot` from which this plan was built, with the tasks and routes that the plan has now.
    pub(crate) fn update_snapshot(&self, mut snapshot: Snapshot) -> Snapshot {
        let holders = snapshot
            .tasks
            .iter()
            .filter_map(|one| Some((one.task.id(), one.holder?)));
        let holders: SortedMap<TaskId, RobotId> = holders.collect();
        let in_plan = |known: &KnownTask| TaskInPlan {
            // A plan needs no name and no actions, and a scheduler may be of an earlier build.
            task: Task::without_details(&Arc::new(known.task.clone())),
            standing: Standing::new(
                known.job.urgency(),
                known.job.weight(),
                UtcTime::from_micros(known.job.since),
            ),
            bound: known.bound,
            holder: holders.get(&known.task.id()).copied(),
            barred: known.barred.clone(),
            prices: known.job.prices.clone(),
        };
        (snapshot.tasks, snapshot.routes) = (self.tasks.values().map(in_plan).collect(), self.routes());
        for one in &mut snapshot.robots {
            if let Some(seat) = self.places.get(&one.robot.id()).map(|seat| &self.seats[*seat]) {
                (one.room, one.kept_for) = (seat.room, seat.kept_for);
            }
        }
        snapshot
    }
}
