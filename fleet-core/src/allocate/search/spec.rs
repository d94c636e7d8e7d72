//! Robots and tasks by number, and what is wrong with them.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::charge::Charger;
use super::ways::Ways;
use crate::invalid::{Invalid, Problem};
use crate::load::Load;

/// An amount for each metre and for each second of a route: a cost, or a draw from the battery.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub struct Rate {
    /// The amount for each metre.
    pub metre: f64,
    /// The amount for each second from the beginning of the shift to the end of the route, driving or not.
    pub second: f64,
}

impl Rate {
    /// The rate zero, for metres and for seconds.
    pub const ZERO: Rate = Rate {
        metre: 0.0,
        second: 0.0,
    };

    /// This many metres in this many seconds.
    #[inline]
    pub(super) fn of(&self, metres: f64, seconds: f64) -> f64 {
        self.metre * metres + self.second * seconds
    }

    fn is_valid(&self) -> bool {
        [self.metre, self.second]
            .iter()
            .all(|amount| amount.is_finite() && *amount >= 0.0)
    }
}

/// A robot, as far as its route is concerned.
#[derive(Clone, PartialEq, Debug)]
pub struct Robot {
    /// The number of the place where the route begins.
    pub start: u32,
    /// The number of the place where the route ends. With `None` it ends at the last stop.
    pub end: Option<u32>,
    /// The shift, in seconds: when the robot becomes free, and when its route must have ended.
    pub shift: (f64, f64),
    /// The largest number of stops that the route may have.
    pub stops: usize,
    /// The largest load that the robot can carry.
    pub capacity: Load,
    /// The load that the robot carries at the start of the route.
    pub aboard: Load,
    /// The speed, in metres per second.
    pub speed: f64,
    /// The charge that the robot draws from its battery, in the unit of `charge`, such as joules.
    pub draw: Rate,
    /// The charge that the robot may draw on its whole route. If there are [chargers](super::Charger), it may draw this
    /// much before its first charge.
    pub charge: f64,
    /// The charge that the robot may draw after it has charged in full.
    pub full: f64,
    /// The cost of this robot's metres and seconds, in addition to the [weights](Weights).
    pub cost: Rate,
    /// The cost of using the robot at all. It counts once if the route has any stop.
    pub fixed: f64,
    /// The index of this robot's service time in [`Stop::service`], below 4,096.
    pub pace: usize,
    /// The abilities of the robot, one bit each. It can do a task only if it has all bits of [`Task::needs`].
    pub abilities: u64,
}

impl Robot {
    /// Creates a robot that is at `start`, is free from time 0 on and drives one metre per second. It has no abilities
    /// and carries no load. Its shift, its charge and its number of stops have no limit.
    pub const fn new(start: u32) -> Self {
        Robot {
            start,
            end: None,
            shift: (0.0, f64::INFINITY),
            stops: usize::MAX,
            capacity: Load::ZERO,
            aboard: Load::ZERO,
            speed: 1.0,
            draw: Rate::ZERO,
            charge: f64::INFINITY,
            full: f64::INFINITY,
            cost: Rate::ZERO,
            fixed: 0.0,
            pace: 0,
            abilities: 0,
        }
    }
}

/// A stop of a task: a place where a robot works, loads or unloads.
#[derive(Clone, PartialEq, Debug)]
pub struct Stop {
    /// The numbers of two places: where the work begins, and where it ends.
    pub place: (u32, u32),
    /// The metres that the robot drives during the work. They take time in addition to `service`.
    pub metres: f64,
    /// The duration of the work in seconds, for robots of each [pace](Robot::pace). A single value applies to all
    /// robots.
    pub service: Vec<f64>,
    /// The time windows in which the work may begin, each from one time to another, in seconds. They must be in order
    /// and must not touch each other. If the list is empty, the work may begin at any time.
    pub windows: Vec<(f64, f64)>,
    /// The deadline in seconds: the work must have ended by then. `f64::INFINITY` if there is none.
    pub finish: f64,
    /// The load that the robot picks up here; negative if it puts load down. A delivery must put down exactly what its
    /// pickup picked up.
    pub load: Load,
    /// The largest load aboard during the work, compared with the load before it. A value below `load` counts as
    /// `load`.
    pub peak: Load,
    /// The smallest load aboard during the work, compared with the load before it: negative or zero. The robot must
    /// have aboard what it puts down.
    pub dip: Load,
}

impl Stop {
    /// Creates a stop at a place that takes no time, may happen at any time, and has no load.
    pub fn new(place: u32) -> Self {
        Stop {
            place: (place, place),
            metres: 0.0,
            service: vec![0.0],
            windows: Vec::new(),
            finish: f64::INFINITY,
            load: Load::ZERO,
            peak: Load::ZERO,
            dip: Load::ZERO,
        }
    }
}

/// A task: one stop, or a pickup and then a delivery, with any other stops between them.
#[derive(Clone, PartialEq, Debug)]
pub struct Task {
    /// The stops of the task, one or two.
    pub stops: Vec<Stop>,
    /// The cost of leaving the task out. [`Model::reasons`](super::Model::reasons) tells why a plan leaves a task out.
    pub prize: f64,
    /// The abilities that a robot needs for the task, one bit each.
    pub needs: u64,
    /// The numbers of the only robots that may do the task, if they have the abilities. With `None` all robots with the
    /// abilities may do it.
    pub robots: Option<Vec<u32>>,
    /// The number of the robot that has the task already, and the cost of giving the task to another robot. `None` if
    /// no robot has it.
    pub home: Option<(u32, f64)>,
    /// Whether the task must stay in the route that has it in the given plan. Then the tasks that it waits for or
    /// begins together with stay too.
    pub fixed: bool,
    /// The numbers of the tasks that must end before this task begins, whichever robots do them. If one of them is left
    /// out, this task is left out too.
    pub after: Vec<u32>,
    /// The team of the task, by a number of your choice; `None` if the task has no team. All tasks of a team begin at
    /// the same moment, each with another robot, or all are left out.
    pub team: Option<u32>,
    /// The time in seconds from which [`waiting`](Task::waiting) counts.
    pub since: f64,
    /// The cost of each second from `since` to the end of the task. It is negative if the task ends before `since`.
    pub waiting: f64,
    /// The time in seconds by which the task should end; `f64::INFINITY` if there is none. The task may end later, at
    /// the cost of `lateness`.
    pub due: f64,
    /// The cost of each second from `due` to the end of the task, if it ends later than `due`.
    pub lateness: f64,
}

impl Task {
    /// Creates a task that any robot may do at any time. Its prize is 10⁹, so that a plan leaves it out only if no
    /// robot can do it.
    pub const fn new(stops: Vec<Stop>) -> Self {
        Task {
            stops,
            prize: 1e9,
            needs: 0,
            robots: None,
            home: None,
            fixed: false,
            after: Vec::new(),
            team: None,
            since: 0.0,
            waiting: 0.0,
            due: f64::INFINITY,
            lateness: 0.0,
        }
    }
}

/// The costs that are the same for all robots, in addition to those of each [robot](Robot) and [task](Task).
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Weights {
    /// The cost of each metre of a route.
    pub travel: f64,
    /// The cost of each second of service at a stop.
    pub work: f64,
    /// The cost of each second from time 0 until the last route ends.
    pub makespan: f64,
}

impl Weights {
    /// Weights with which each metre costs 1, and nothing else costs anything.
    pub const TRAVEL: Weights = Weights {
        travel: 1.0,
        work: 0.0,
        makespan: 0.0,
    };
}
/// A field, and what it must be.
pub(super) type Wrong = (&'static str, &'static str);

pub(super) fn check_robot(ways: &Ways, robot: &Robot) -> Result<(), Wrong> {
    let known = |place: u32| (place as usize) < ways.places;
    let rules = [
        (known(robot.start), "start", "must be a place"),
        (robot.end.is_none_or(known), "end", "must be a place"),
        (robot.shift.0.is_finite(), "shift", "must begin"),
        (
            robot.shift.1 >= robot.shift.0,
            "shift",
            "must not end before it begins",
        ),
        (
            robot.speed.is_finite() && robot.speed > 0.0,
            "speed",
            "must be above zero",
        ),
        (robot.draw.is_valid(), "draw", "must be finite and not negative"),
        (robot.charge >= 0.0, "charge", "must not be negative"),
        (robot.full >= 0.0, "full", "must not be negative"),
        (robot.cost.is_valid(), "cost", "must be finite and not negative"),
        (
            robot.fixed.is_finite() && robot.fixed >= 0.0,
            "fixed",
            "must not be negative",
        ),
        (robot.pace < 4096, "pace", "must be below 4096"),
    ];
    first_wrong(&rules)
}

pub(super) fn check_task(
    ways: &Ways,
    task: &Task,
    paces: usize,
    (robots, tasks): (usize, usize),
) -> Result<(), Wrong> {
    let known = |place: u32| (place as usize) < ways.places;
    let service = |stop: &Stop| {
        let numbers = stop.service.iter().all(|time| time.is_finite() && *time >= 0.0);
        numbers && (stop.service.len() == 1 || stop.service.len() >= paces)
    };
    let stops = &task.stops;
    let rules = [
        ((1..=2).contains(&stops.len()), "stops", "must be one or two"),
        (
            stops.len() != 2
                || (Load::ZERO.fits(&stops[0].load) && stops[0].load + stops[1].load == Load::ZERO),
            "stops.load",
            "must be put down as it was picked up before",
        ),
        (
            stops
                .iter()
                .all(|stop| known(stop.place.0) && known(stop.place.1)),
            "stops.place",
            "must be places",
        ),
        (
            stops.iter().all(|stop| stop.metres >= 0.0),
            "stops.metres",
            "must not be negative",
        ),
        (
            stops.iter().all(service),
            "stops.service",
            "must be one for each pace, not negative",
        ),
        (
            stops.iter().all(|stop| are_apart(&stop.windows)),
            "stops.windows",
            "must not end before they begin, and be apart, the earlier first",
        ),
        (
            stops.iter().all(|stop| !stop.finish.is_nan()),
            "stops.finish",
            "must be a number",
        ),
        (
            task.prize.is_finite() && task.prize >= 0.0,
            "prize",
            "must not be negative",
        ),
        (task.since.is_finite(), "since", "must be finite"),
        (!task.due.is_nan(), "due", "must be a number"),
        (
            task.waiting.is_finite() && task.waiting >= 0.0,
            "waiting",
            "must not be negative",
        ),
        (
            task.lateness.is_finite() && task.lateness >= 0.0,
            "lateness",
            "must not be negative",
        ),
        (
            task.robots
                .iter()
                .flatten()
                .all(|robot| (*robot as usize) < robots),
            "robots",
            "must be robots",
        ),
        (
            task.after.iter().all(|other| (*other as usize) < tasks),
            "after",
            "must be tasks",
        ),
        (
            task.home
                .is_none_or(|(robot, cost)| (robot as usize) < robots && cost.is_finite() && cost >= 0.0),
            "home",
            "must be a robot, at a cost that is not negative",
        ),
    ];
    first_wrong(&rules)
}

pub(super) fn check_charger(ways: &Ways, charger: &Charger) -> Result<(), Wrong> {
    let rules = [
        ((charger.place as usize) < ways.places, "place", "must be a place"),
        (charger.docks > 0, "docks", "must be at least one"),
        (
            charger.power.is_finite() && charger.power > 0.0,
            "power",
            "must be above zero",
        ),
    ];
    first_wrong(&rules)
}

fn are_apart(windows: &[(f64, f64)]) -> bool {
    let forward = windows.iter().all(|window| window.0 <= window.1);
    forward && windows.windows(2).all(|pair| pair[0].1 < pair[1].0)
}

fn first_wrong(rules: &[(bool, &'static str, &'static str)]) -> Result<(), Wrong> {
    let wrong = rules.iter().find(|(holds, ..)| !holds);
    wrong.map_or(Ok(()), |(_, field, what)| Err((field, what)))
}

pub(super) fn wrong(field: impl Into<String>, what: &'static str) -> Invalid {
    Invalid::new(field, Problem::Other(what))
}
