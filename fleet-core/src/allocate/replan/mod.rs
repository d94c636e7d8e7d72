//! A plan that is kept up while robots work.

mod auction;
mod backlog;
mod demand;
mod extend;
mod groups;
mod nearest;
mod passing;
mod planning;
mod room;
mod seats;
mod sequence;
mod snapshot;
mod stations;
mod team;

use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use ordered_float::OrderedFloat;

pub(crate) use self::backlog::Backlog;
pub(crate) use self::groups::{Effort, GroupSearch};
pub(crate) use self::planning::Planning;
use self::seats::unable;
pub(crate) use self::sequence::{Earlier, Sequence, Sequencing};
pub(crate) use self::snapshot::{RobotInPlan, Routes, Snapshot, TaskInPlan};
use super::search::Budget;
use crate::bid::Decline;
use crate::ids::{RobotId, TaskId};
use crate::invalid::{Invalid, Problem, refuse};
use crate::load::Load;
use crate::objective::Objective;
use crate::robot::Robot;
use crate::schedule::{Job, Schedule, Start};
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::Travel;

/// The work of putting one task into a plan or into a route, beside the questions to the map.
const PLACING: Duration = Duration::from_micros(2);

/// The settings of a [`Replanner`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Replanning {
    /// The objective that says what a good plan is.
    pub objective: Objective,
    /// The cost of giving a task to another robot, in the unit of the objective. The search moves a task only if that
    /// saves more.
    pub stay: f64,
    /// How many planned visits are searched together. If the fleet has more, the search takes one group of neighbouring
    /// robots after the other.
    pub group: usize,
    /// Seed of the search. The same seed and budget of rounds give the same plan.
    pub seed: u64,
}

impl Replanning {
    /// Creates settings with this objective, `stay` 2, `group` 200 and `seed` 0.
    pub const fn new(objective: Objective) -> Self {
        Replanning {
            objective,
            stay: 2.0,
            group: 200,
            seed: 0,
        }
    }
}

impl Eq for Replanning {}

impl Hash for Replanning {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.objective, OrderedFloat(self.stay), self.group, self.seed).hash(state);
    }
}

/// A task that has another robot than before, or that began or ceased to wait for one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Change {
    /// The task.
    pub task: TaskId,
    /// The robot that had the task, or `None` if the task was waiting.
    pub from: Option<RobotId>,
    /// The robot that has the task now, or `None` if the task is waiting.
    pub to: Option<RobotId>,
}

/// Keeps up the plan of a working fleet, while robots and tasks come and go.
///
/// Tell it what happens: tasks come, begin, end early or late, and are cancelled. Robots join, leave, become slower,
/// and are not where they were planned to be. [`replan`](Self::replan) then gives tasks to robots in two steps:
///
/// - It auctions the waiting tasks. This keeps [L1](crate::schedule), and less urgent tasks make room.
/// - It searches for better plans for as long as the budget allows. The search does not move work that has
///   begun, nor tasks of a team that has yet to begin.
///
/// A decision costs O(waiting tasks x visits of all robots) for the auction. Each round of the search costs as much as
/// in a fleet with `group` visits, however large the fleet is.
///
/// # Example
/// ```
/// use fleet_core::allocate::search::Rounds;
/// use fleet_core::allocate::{Replanner, Replanning};
/// use fleet_core::travel::Euclidean;
/// use fleet_core::urgency::{PriorityScheme, Scheme};
/// use fleet_core::{Objective, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, UtcTime};
///
/// let now = UtcTime::from_secs(0);
/// let mut fleet = Replanner::new(Replanning::new(Objective::minisum()));
/// let robot = |k, x| Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))).unwrap();
/// fleet.join(robot(1, 0.0), now)?;
/// fleet.join(robot(2, 50.0), now)?;
///
/// let task = Task::new(TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(40.0, 0.0))]))?;
/// let standing = Scheme::FixedClasses.standing(&task, now, now);
/// fleet.submit(task, standing, &mut Euclidean)?;
/// let changes = fleet.replan(now, &mut Rounds(100), &mut Euclidean);
/// assert_eq!(changes[0].to, Some(RobotId::from_u128(2)));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replanner {
    settings: Replanning,
    seats: Vec<Seat>,
    /// The index of each robot in `seats`.
    places: SortedMap<RobotId, usize>,
    /// By the number that schedules know them by.
    tasks: SortedMap<u32, KnownTask>,
    numbers: SortedMap<TaskId, u32>,
    next: u32,
    /// Tasks that no schedule has.
    waiting: SortedSet<u32>,
    /// Whose turn it is to be in the middle of the group that is searched.
    turn: usize,
    /// Whether the plan is mostly new, and much may be tried that costs more at first.
    is_new: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Seat {
    robot: Robot,
    schedule: Schedule,
    /// Whether the schedule is another one than when it was searched last.
    changed: bool,
    /// Whether the robot has a task of a team, besides its schedule, that has not begun.
    waits: bool,
    /// How many tasks that have not begun its schedule may have.
    room: usize,
    /// A team of this urgency counts on the robot, which therefore gets only more urgent tasks.
    kept_for: Option<Urgency>,
}

/// A task that is to be planned, or is.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct KnownTask {
    task: Task,
    job: Job,
    /// Tasks that are to be done before.
    after: Vec<TaskId>,
    /// Whether it is of a team that has not begun.
    bound: bool,
    /// Whether its robot knows that it has it: then it costs something to give it to another one.
    settled: bool,
    /// That robot, in the plan of a coordinator.
    holder: Option<RobotId>,
    /// What that costs beyond `stay`, because its robot is on the way to it.
    turning: OrderedFloat<f64>,
    /// Robots that failed at it: others are to have it.
    barred: SortedSet<RobotId>,
}

impl Replanner {
    /// Creates a plan without robots and tasks.
    pub const fn new(settings: Replanning) -> Self {
        Replanner {
            settings,
            seats: Vec::new(),
            places: SortedMap::new(),
            tasks: SortedMap::new(),
            numbers: SortedMap::new(),
            next: 0,
            waiting: SortedSet::new(),
            turn: 0,
            is_new: false,
        }
    }

    /// Adds a robot, which is free at its place from `now` on.
    ///
    /// # Errors
    /// If the plan already has a robot with this id.
    pub fn join(&mut self, robot: Robot, now: UtcTime) -> Result<(), Invalid> {
        if self.places.contains_key(&robot.id()) {
            return Err(Invalid::new(
                "robot.id",
                Problem::Duplicate(alloc::format!("{}", robot.id())),
            ));
        }
        let start = Start::new(robot.pose().place, now);
        let schedule = Schedule::new(&robot, self.settings.objective, start);
        self.places.insert(robot.id(), self.seats.len());
        self.seats.push(Seat {
            robot,
            schedule,
            changed: true,
            waits: false,
            room: usize::MAX,
            kept_for: None,
        });
        Ok(())
    }

    /// Removes a robot. All its tasks wait for another one, even those that have begun. Returns `false` if the plan
    /// does not have the robot.
    pub fn leave(&mut self, robot: RobotId) -> bool {
        let Some(place) = self.places.remove(&robot) else {
            return false;
        };
        let seat = self.seats.remove(place);
        self.places
            .values_mut()
            .filter(|later| **later > place)
            .for_each(|later| *later -= 1);
        self.waiting.extend(seat.schedule.keys());
        true
    }

    /// Changes where, when and with what load the schedule of a robot begins, because the robot is not as planned.
    /// Returns `false` if the plan does not have the robot, or there is no way from there to its first task.
    pub fn restart<T: Travel + ?Sized>(&mut self, robot: RobotId, start: Start, travel: &mut T) -> bool {
        self.seat_to_change(robot)
            .is_some_and(|seat| seat.schedule.restart(start, travel))
    }

    /// Sets the speed of a robot, in metres a second. Returns `false` if the plan does not have the robot, or `speed`
    /// is not finite and above zero.
    pub fn set_speed(&mut self, robot: RobotId, speed: f64) -> bool {
        let valid = speed > 0.0 && speed.is_finite();
        self.seat_to_change(robot)
            .filter(|_| valid)
            .map(|seat| seat.schedule.set_speed(speed))
            .is_some()
    }

    /// Takes over the abilities, the speed and the battery of a robot, but no new capacity. Returns `false` if the plan
    /// does not have the robot. For its place and load, call [`restart`](Self::restart).
    pub fn update(&mut self, robot: Robot) -> bool {
        let Some(seat) = self.seat(robot.id()) else {
            return false;
        };
        if seat.robot.speed() != robot.speed() {
            seat.schedule.set_speed(robot.speed());
        }
        seat.schedule.set_battery(robot.battery().copied());
        seat.changed |= seat.robot != robot;
        seat.robot = robot;
        true
    }

    /// Records that the robot has begun its first task. Returns `false` if the plan does not have the robot, or the
    /// robot has no task.
    pub fn begin(&mut self, robot: RobotId) -> bool {
        let Some(seat) = self
            .seat_to_change(robot)
            .filter(|seat| !seat.schedule.is_empty())
        else {
            return false;
        };
        seat.schedule.begin();
        let first = seat.schedule.keys().next();
        self.release(first);
        true
    }

    /// Records that the robot's first visit ended at the time `at`. Returns the task if this was its last visit: then
    /// the task is done.
    pub fn complete(&mut self, robot: RobotId, at: UtcTime) -> Option<TaskId> {
        let seat = self.seat_to_change(robot)?;
        let first = seat.schedule.visits().next()?;
        seat.schedule.complete(at);
        first.last.then(|| self.forget(first.key)).flatten()
    }

    /// Adds a task, which waits for a robot until the next [`replan`](Self::replan).
    ///
    /// It waits longer if it names tasks in [`after`](Task::after): until all of these are done. So leave out those
    /// that are done already. Tasks of one [team](Task::team) either get as many robots as they are, or all wait. After
    /// one of them has begun, this no longer applies. Submit all tasks of a team that have no robot before the next
    /// `replan`.
    ///
    /// # Errors
    /// If the plan already has a task with this id, or there is no way between the stops of the task.
    pub fn submit<T: Travel + ?Sized>(
        &mut self,
        task: Task,
        standing: Standing,
        travel: &mut T,
    ) -> Result<(), Invalid> {
        if self.numbers.contains_key(&task.id()) {
            return Err(Invalid::new(
                "task.id",
                Problem::Duplicate(alloc::format!("{}", task.id())),
            ));
        }
        let number = self.next;
        let Some(job) = Job::new(number, &task, &standing, travel) else {
            return refuse("task.stops", "must have ways between them");
        };
        self.next += 1;
        self.numbers.insert(task.id(), number);
        let after = task.after().to_vec();
        let bound = !task.team().is_empty();
        let known = KnownTask {
            task,
            job,
            after,
            bound,
            settled: true,
            holder: None,
            turning: OrderedFloat(0.0),
            barred: SortedSet::new(),
        };
        self.tasks.insert(number, known);
        self.waiting.insert(number);
        Ok(())
    }

    /// Gives a task to this robot, where it costs least, if the task waits and fits.
    fn give<T: Travel + ?Sized>(&mut self, task: TaskId, robot: RobotId, travel: &mut T) {
        let number = self.numbers.get(&task).copied();
        let Some(number) = number.filter(|number| self.waiting.contains(number)) else {
            return;
        };
        let known = &self.tasks[&number];
        let seat = self.places.get(&robot).map(|place| &self.seats[*place]);
        if seat.is_none_or(|seat| unable(seat, known).is_some()) {
            return;
        }
        let job = known.job.clone();
        let Some(seat) = self.seat_to_change(robot) else {
            return;
        };
        if let Ok(place) = seat.schedule.best_insertion(&job, travel) {
            seat.schedule.insert(&job, &place);
            self.waiting.remove(&number);
        }
    }

    /// Gives tasks to this robot as [`give`](Self::give) does. Keeps their order if that is cheaper, and is sure to
    /// break no rule: cheapest insertion alone would lose what an earlier search has found.
    fn give_route<T: Travel + ?Sized>(&mut self, tasks: &[TaskId], robot: RobotId, travel: &mut T) {
        tasks.iter().for_each(|task| self.give(*task, robot, travel));
        let Some(place) = self.places.get(&robot) else {
            return;
        };
        let schedule = &mut self.seats[*place].schedule;
        let keys = tasks.iter().filter_map(|task| self.numbers.get(task));
        let keys = keys.filter(|key| schedule.keys().any(|own| own == **key));
        let jobs: Vec<&Job> = keys.map(|key| &self.tasks[key].job).collect();
        let is_free = |job: &&Job| job.urgency() == jobs[0].urgency() && job.load == Load::ZERO;
        let is_same = schedule.keys().eq(jobs.iter().map(|job| job.key()));
        if is_same || jobs.len() != schedule.not_begun() || !jobs.iter().all(is_free) {
            return;
        }
        if let Some(other) = schedule.rebuilt(&jobs, travel)
            && other.missed().next().is_none()
            && !other.strands(0.0, travel)
            && other.terms().total() < schedule.terms().total()
        {
            *schedule = other;
        }
    }

    fn known(&mut self, task: TaskId) -> Option<&mut KnownTask> {
        self.tasks.get_mut(self.numbers.get(&task)?)
    }

    /// Removes a task, even if it has begun. The load `aboard`, which the robot carries for it, is taken off the robot.
    /// Tasks that come after this one no longer wait for it. Returns `false` if the plan does not have the task.
    pub fn cancel<T: Travel + ?Sized>(&mut self, task: TaskId, aboard: Load, travel: &mut T) -> bool {
        let Some(number) = self.numbers.get(&task).copied() else {
            return false;
        };
        for seat in &mut self.seats {
            seat.changed |= seat.schedule.abandon(number, aboard, travel);
        }
        self.forget(number).is_some()
    }

    /// A task is over; what comes after it may begin.
    fn forget(&mut self, number: u32) -> Option<TaskId> {
        let known = self.tasks.remove(&number)?;
        let id = known.task.id();
        self.numbers.remove(&id);
        self.waiting.remove(&number);
        self.done(id);
        Some(id)
    }

    /// Records that a task has ended, so that no other task waits for it. The plan need not have the task.
    pub fn done(&mut self, task: TaskId) {
        for other in self.tasks.values_mut() {
            other.after.retain(|before| *before != task);
        }
    }

    /// Returns all tasks that have not ended, with and without robots.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.tasks.values().map(|known| &known.task)
    }

    /// Returns the robots and their schedules, in the order in which the robots joined.
    pub fn schedules(&self) -> impl Iterator<Item = (&Robot, &Schedule)> {
        self.seats.iter().map(|seat| (&seat.robot, &seat.schedule))
    }

    /// Returns the tasks of each robot, in order.
    pub(crate) fn routes(&self) -> Routes {
        let part = |schedule: &Schedule| {
            let tasks = schedule.keys().filter_map(|key| self.task(key));
            tasks.map(Task::id).collect()
        };
        let schedules = self.schedules();
        schedules
            .map(|(robot, schedule)| (robot.id(), part(schedule)))
            .collect()
    }

    /// Returns the task that schedules know by the number `key`.
    pub fn task(&self, key: u32) -> Option<&Task> {
        self.tasks.get(&key).map(|known| &known.task)
    }

    /// Returns the tasks that no robot has.
    pub fn waiting(&self) -> impl Iterator<Item = &Task> {
        self.waiting.iter().filter_map(|key| self.task(*key))
    }

    /// Returns for each robot why it would not take this task now, or `None` if it would, or has the task. The list is
    /// empty if the plan does not have the task.
    pub fn reasons<T: Travel + ?Sized>(
        &self,
        task: TaskId,
        travel: &mut T,
    ) -> Vec<(RobotId, Option<Decline>)> {
        let known = self.numbers.get(&task).and_then(|number| self.tasks.get(number));
        let Some(known) = known else { return Vec::new() };
        let reason = |seat: &Seat| {
            let has = seat.schedule.keys().any(|key| key == known.job.key());
            let decline = unable(seat, known).or_else(|| seat.schedule.quote(&known.job, travel).err());
            (seat.robot.id(), decline.filter(|_| !has))
        };
        self.seats.iter().map(reason).collect()
    }

    /// Gives tasks to robots, and returns the tasks whose robots have changed. Robots without tasks are free from `now`
    /// on. The search ends when the budget is spent. The auction is always held, however small the budget is.
    pub fn replan<T: Travel + ?Sized>(
        &mut self,
        now: UtcTime,
        budget: &mut dyn Budget,
        travel: &mut T,
    ) -> Vec<Change> {
        let before = self.holders();
        self.let_go(now, travel);
        self.make_room(travel);
        self.award_teams(travel);
        self.auction_off(travel);
        self.search(budget, travel);
        self.disband(travel);
        let after = self.holders();
        let keys: SortedSet<u32> = before.keys().chain(after.keys()).copied().collect();
        let change = |key: u32| {
            let (from, to) = (before.get(&key).copied(), after.get(&key).copied());
            let task = self.task(key)?.id();
            (from != to).then_some(Change { task, from, to })
        };
        keys.into_iter().filter_map(change).collect()
    }

    fn holders(&self) -> SortedMap<u32, RobotId> {
        let of_seat = |seat: &Seat| {
            let robot = seat.robot.id();
            seat.schedule
                .keys()
                .map(move |key| (key, robot))
                .collect::<Vec<_>>()
        };
        self.seats.iter().flat_map(of_seat).collect()
    }

    /// Robots that have nothing to do are free now; what will miss its deadline where it is, and what is in the way of
    /// something more urgent, is offered anew.
    fn let_go<T: Travel + ?Sized>(&mut self, now: UtcTime, travel: &mut T) {
        for seat in &mut self.seats {
            let start = seat.schedule.start();
            if seat.schedule.is_empty() && start.at < now {
                seat.schedule.restart(Start { at: now, ..start }, travel);
            }
            let missed: Vec<u32> = seat.schedule.missed().collect();
            for key in missed {
                if seat.schedule.remove(key, travel).is_some() {
                    self.waiting.insert(key);
                    seat.changed = true;
                }
            }
            while seat.schedule.first_is_in_the_way(travel) {
                let Some(key) = seat.schedule.keys().next() else {
                    break;
                };
                if seat.schedule.remove(key, travel).is_none() {
                    break;
                }
                self.waiting.insert(key);
                seat.changed = true;
            }
        }
    }
}
