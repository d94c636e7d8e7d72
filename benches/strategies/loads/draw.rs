//! The robots and tasks of a row, drawn from a seed.

use std::f64::consts::TAU;
use std::sync::LazyLock;
use std::time::Duration;

use fleet_core::resource::{Kind, Resource};
use fleet_core::{
    Ability, BatterySpec, Load, Place, Point, Priority, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, UtcTime,
};
use fleet_simulator::scenario::{Floor, NamedRobot, Scenario, TimedTask};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::problem::travel;
use super::rows::{Arrivals, Extra, Places, Row};

/// The open floor, in metres.
const WIDTH: f64 = 80.0;
const HEIGHT: f64 = 50.0;
const SERVICE: Duration = Duration::from_secs(5);
/// When the first task comes, in seconds. By then all robots have joined, and rely on a leader.
const START: f64 = 15.0;
/// How many stations or clusters there are.
const CENTRES: usize = 8;
/// The standard deviation of a cluster along each axis, in metres.
const SPREAD: f64 = 4.0;
/// Seconds from the submission of a task to its due time or deadline. A delivery takes about a minute.
const ALLOWED: (f64, f64) = (90.0, 300.0);
/// In a wave, the times spread over this many seconds for each task of a robot: about as long as the wave takes.
const ALLOWED_IN_WAVE: f64 = 50.0;
/// Among overruns, every fifth task is critical, and is due this many seconds after its submission.
const CRITICAL_EVERY: u128 = 5;
const ALLOWED_CRITICAL: f64 = 90.0;
/// Behind a backlog, every fifth task is a call, and comes within this many seconds. Every second call is critical, and
/// is due this many seconds after its submission.
const CALL_EVERY: u128 = 5;
const CALLS_WITHIN: f64 = 3_600.0;
const ALLOWED_CALL: f64 = 180.0;
/// The priorities of twenty tasks.
const PRIORITIES: [(Priority, usize); 4] = [
    (Priority::Low, 4),
    (Priority::Normal, 12),
    (Priority::High, 3),
    (Priority::Critical, 1),
];
/// Robots take turns at having these. One task in five needs each.
const ABILITIES: [&str; 2] = ["lift", "cool"];
/// With teams, robots take turns at being of this many kinds. A team needs up to four of them.
const KINDS: usize = 5;
/// It lasts for about 40 minutes of work, so that most robots have to charge.
const BATTERY: BatterySpec = BatterySpec {
    capacity: 5e5,
    level: 1.0,
    reserve: 0.1,
    per_metre: 140.0,
    per_second: 80.0,
};
const LEVELS: (f64, f64) = (0.3, 0.9);
const CHARGERS: [Point; 2] = [Point::new(0.0, HEIGHT / 2.0), Point::new(WIDTH, HEIGHT / 2.0)];
/// With scarce chargers, all robots begin just above the level at which they go to charge. A charger gives 1,000 W, and a robot
/// that has work for half of its time uses about 150 W.
const LOW_BATTERY: BatterySpec = BatterySpec {
    capacity: 1.8e6,
    level: 0.26,
    reserve: 0.15,
    ..BATTERY
};
/// This charger lies between the two others, so it is the nearest for many robots.
pub(super) const DEAD_CHARGER: Point = Point::new(WIDTH / 2.0, 0.0);

static WAREHOUSE: LazyLock<Floor> = LazyLock::new(|| Scenario::bundled(1).floor);

pub(super) fn scenario(row: &Row, seed: u64) -> Scenario {
    let mut draw = Draw::new(row, seed);
    let robots = (1..=row.robots).map(|number| draw.robot(number)).collect();
    let stops: Vec<_> = (0..row.robots * row.tasks_per_robot)
        .map(|_| draw.stops())
        .collect();
    let gap = draw.mean_gap(&stops);
    let mut at = START;
    let mut tasks = Vec::new();
    for (stops, number) in stops.into_iter().zip(1..) {
        match row.arrivals == Arrivals::Backlog && u128::is_multiple_of(number, CALL_EVERY) {
            true => tasks.push(draw.call(number, stops[0])),
            false => tasks.push(draw.task(number, stops, at)),
        }
        at -= gap * libm::log(1.0 - draw.random.random::<f64>());
    }
    tasks.sort_by_key(|timed| timed.at);
    if row.has(Extra::Teams) {
        draw.form_teams(&mut tasks);
    }
    let mut scenario = Scenario::calm(row.name, draw.floor, robots, tasks);
    scenario.seed = seed;
    if row.has(Extra::ScarceChargers) {
        let places = CHARGERS.into_iter().chain([DEAD_CHARGER]);
        scenario.deployment.config.resources = places.zip(1..).map(shared_charger).collect();
    }
    if row.has(Extra::Batteries) {
        scenario.chargers = CHARGERS.to_vec();
    }
    scenario
}

fn shared_charger((at, number): (Point, u32)) -> Resource {
    let mut charger = Resource::new(format!("charger-{number}"), Kind::Charger);
    charger.stops.push(at.into());
    charger
}

struct Draw<'a> {
    row: &'a Row,
    floor: Floor,
    random: Xoshiro256PlusPlus,
    /// The stations, or the middles of the clusters.
    centres: Vec<Point>,
}

impl<'a> Draw<'a> {
    fn new(row: &'a Row, seed: u64) -> Self {
        let floor = match row.has(Extra::Warehouse) {
            true => WAREHOUSE.clone(),
            false => Floor::Open {
                width: WIDTH,
                height: HEIGHT,
            },
        };
        let mut draw = Draw {
            row,
            floor,
            random: Xoshiro256PlusPlus::seed_from_u64(seed),
            centres: Vec::new(),
        };
        draw.centres = (0..CENTRES).map(|_| draw.anywhere()).collect();
        draw
    }

    /// Draws points until a robot can be at one. On a map, returns the middle of its cell.
    fn free(&mut self, point: impl Fn(f64, f64) -> Point) -> Point {
        loop {
            let point = point(self.random.random(), self.random.random());
            let place = Place::Point(point);
            if self.floor.check(place).is_ok() {
                let centre = self
                    .floor
                    .map()
                    .and_then(|map| Some(map.centre(map.cell_at(place).ok()?)));
                return centre.unwrap_or(point);
            }
        }
    }

    fn anywhere(&mut self) -> Point {
        self.free(|x, y| Point::new(x * WIDTH, y * HEIGHT))
    }

    fn place(&mut self) -> Place {
        let centre = self.centres[self.random.random_range(0..CENTRES)];
        Place::Point(match self.row.places {
            Places::Even => self.anywhere(),
            Places::Stations => centre,
            // Box and Muller (1958).
            Places::Clustered => self.free(|far, turn| {
                let metres = SPREAD * (-2.0 * libm::log(1.0 - far)).sqrt();
                let (sin, cos) = libm::sincos(TAU * turn);
                Point::new(centre.x() + metres * cos, centre.y() + metres * sin)
            }),
        })
    }

    fn robot(&mut self, number: usize) -> NamedRobot {
        let place = Place::Point(self.anywhere());
        let mut spec = RobotSpec::new(RobotId::from_u128(number as u128), place);
        spec.capacity = vec![1.0];
        if self.row.has(Extra::Batteries) {
            let level = self.random.random_range(LEVELS.0..LEVELS.1);
            spec.battery = Some(BatterySpec { level, ..BATTERY });
        }
        if self.row.has(Extra::ScarceChargers) {
            spec.battery = Some(LOW_BATTERY);
        }
        if self.row.has(Extra::Abilities) {
            spec.abilities.extend(ability((number - 1) % 3));
        }
        if self.row.has(Extra::Teams) {
            spec.abilities.extend(kind((number - 1) % KINDS));
        }
        NamedRobot {
            name: format!("robot-{number}"),
            robot: Robot::new(spec).expect("all values are in their ranges"),
        }
    }

    fn stops(&mut self) -> Vec<Stop> {
        let stop = |place| Stop::at(place).lasting(SERVICE);
        let from = self.place();
        if self.row.has(Extra::Visits) {
            return vec![stop(from)];
        }
        let mut to = self.place();
        while to == from {
            to = self.place();
        }
        let load = |amount| Load::new(&[amount]).expect("it is finite");
        vec![stop(from).loading(load(1.0)), stop(to).loading(load(-1.0))]
    }

    /// The mean time from one task to the next, in seconds.
    fn mean_gap(&self, tasks: &[Vec<Stop>]) -> f64 {
        let Arrivals::Stream(share) = self.row.arrivals else {
            return 0.0;
        };
        let mut travel = travel(&self.floor);
        let legs = tasks.iter().flat_map(|stops| stops.windows(2));
        // At 1 m/s, metres are seconds.
        let driving: f64 = legs
            .filter_map(|leg| travel.distance(leg[0].place, leg[1].place))
            .sum();
        let standing: f64 = tasks
            .iter()
            .flatten()
            .map(|stop| stop.service.as_secs_f64())
            .sum();
        (driving + standing) / tasks.len() as f64 / (share * self.row.robots as f64)
    }

    fn task(&mut self, number: u128, stops: Vec<Stop>, at: f64) -> TimedTask {
        let mut spec = TaskSpec::new(TaskId::from_u128(number), stops);
        if self.row.has(Extra::Priorities) {
            let mut all = PRIORITIES
                .iter()
                .flat_map(|(class, count)| std::iter::repeat_n(*class, *count));
            let count = all.clone().count();
            spec.priority = all.nth(self.random.random_range(0..count)).unwrap_or_default();
        }
        let most = match self.row.arrivals {
            Arrivals::Stream(_) => ALLOWED.1,
            Arrivals::Wave | Arrivals::Backlog => {
                ALLOWED.1.max(ALLOWED_IN_WAVE * self.row.tasks_per_robot as f64)
            }
        };
        let end = UtcTime::from_secs_f64(at + self.random.random_range(ALLOWED.0..most));
        spec.due = if self.row.has(Extra::DueTimes) { end } else { None };
        spec.deadline = if self.row.has(Extra::Deadlines) { end } else { None };
        if self.row.has(Extra::Overruns) && number.is_multiple_of(CRITICAL_EVERY) {
            spec.priority = Priority::Critical;
            spec.due = UtcTime::from_secs_f64(at + ALLOWED_CRITICAL);
        }
        if self.row.has(Extra::Abilities) {
            // The smallest fleets lack an ability.
            let kind = Some(self.random.random_range(0..5)).filter(|kind| *kind < self.row.robots);
            spec.needs.extend(kind.and_then(ability));
        }
        timed(number, spec, at)
    }

    fn call(&mut self, number: u128, stop: Stop) -> TimedTask {
        let at = START + self.random.random_range(0.0..CALLS_WITHIN);
        let mut spec = TaskSpec::new(TaskId::from_u128(number), vec![stop.loading(Load::ZERO)]);
        (spec.priority, spec.due) = match number.is_multiple_of(2 * CALL_EVERY) {
            true => (Priority::Critical, UtcTime::from_secs_f64(at + ALLOWED_CALL)),
            false => (Priority::High, None),
        };
        timed(number, spec, at)
    }

    /// Makes teams of tasks that follow each other. Each works at the stop of its first task.
    fn form_teams(&mut self, mut rest: &mut [TimedTask]) {
        while !rest.is_empty() {
            let mut kinds: Vec<usize> = (0..KINDS.min(self.row.robots)).collect();
            let size = self
                .random
                .random_range(1..KINDS)
                .min(kinds.len())
                .min(rest.len());
            let (team, others) = rest.split_at_mut(size);
            let stop = team[0].task.stops()[0].lasting(Duration::from_secs(self.random.random_range(5..=50)));
            let ids: Vec<TaskId> = team.iter().map(|timed| timed.task.id()).collect();
            for (timed, id) in team.iter_mut().zip(&ids) {
                let mut spec = TaskSpec::new(*id, vec![stop]);
                spec.team = ids.iter().copied().filter(|other| other != id).collect();
                spec.needs
                    .extend(kind(kinds.swap_remove(self.random.random_range(0..kinds.len()))));
                timed.task = Task::new(spec).expect("all values are in their ranges");
            }
            rest = others;
        }
    }
}

fn timed(number: u128, spec: TaskSpec, at: f64) -> TimedTask {
    TimedTask {
        at: Duration::from_micros((at * 1e6) as u64),
        task: Task::new(spec).expect("all values are in their ranges"),
        name: format!("task-{number}"),
    }
}

fn kind(number: usize) -> Option<Ability> {
    Ability::new(&format!("kind-{number}")).ok()
}

fn ability(kind: usize) -> Option<Ability> {
    Ability::new(ABILITIES.get(kind)?).ok()
}
