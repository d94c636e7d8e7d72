//! A scenario in plain numbers, for the baselines, the bound and the figures.

use fleet_core::travel::{Euclidean, GridTravel, Travel};
use fleet_core::{Load, Place, Robot, Task, UtcTime};
use fleet_simulator::scenario::{Floor, Scenario, TimedTask};

use super::surprises::Surprises;

pub(super) fn travel(floor: &Floor) -> Box<dyn Travel> {
    match floor.map() {
        Some(map) => Box::new(GridTravel::new(map.clone())),
        None => Box::new(Euclidean),
    }
}

/// One task. Times are seconds from the start of the run.
pub(super) struct Order<'a> {
    pub(super) task: &'a Task,
    pub(super) submitted: f64,
    pub(super) deadline: f64,
    pub(super) first: Place,
    pub(super) last: Place,
    /// From the first stop to the last.
    pub(super) metres: f64,
    /// At all stops together.
    pub(super) service: f64,
    /// The most that the robot carries.
    peak: Load,
}

pub(super) struct Problem<'a> {
    pub(super) robots: Vec<&'a Robot>,
    /// In the order of submission.
    pub(super) orders: Vec<Order<'a>>,
    pub(super) surprises: Surprises,
    chargers: Vec<Place>,
    /// The chargers that take one robot at a time.
    pub(super) shared_chargers: Vec<Place>,
    travel: Box<dyn Travel>,
}

impl<'a> Problem<'a> {
    pub(super) fn new(scenario: &'a Scenario) -> Self {
        let resources = &scenario.deployment.config.resources;
        let mut problem = Problem {
            robots: scenario.robots.iter().map(|named| &named.robot).collect(),
            orders: Vec::new(),
            surprises: Surprises::default(),
            chargers: scenario.chargers.iter().copied().map(Place::Point).collect(),
            shared_chargers: resources.iter().map(|charger| charger.stops[0]).collect(),
            travel: travel(&scenario.floor),
        };
        problem.orders = scenario.tasks.iter().map(|timed| problem.order(timed)).collect();
        problem.orders.sort_by(|a, b| a.submitted.total_cmp(&b.submitted));
        problem
    }

    pub(super) fn add_surprises(&mut self, surprises: Surprises) {
        for order in &mut self.orders {
            order.service += surprises.seconds(order.task);
        }
        self.surprises = surprises;
    }

    fn order(&mut self, timed: &'a TimedTask) -> Order<'a> {
        let (task, stops) = (&timed.task, timed.task.stops());
        let (_, peak) = stops.iter().fold((Load::ZERO, Load::ZERO), |(load, peak), stop| {
            (load + stop.load, peak.max(&(load + stop.load)))
        });
        Order {
            task,
            submitted: timed.at.as_secs_f64(),
            deadline: task.deadline().map_or(f64::INFINITY, UtcTime::as_secs_f64),
            first: stops[0].place,
            last: stops[stops.len() - 1].place,
            metres: stops
                .windows(2)
                .map(|leg| self.metres(leg[0].place, leg[1].place))
                .sum(),
            service: task.service().as_secs_f64(),
            peak,
        }
    }

    /// Infinite if there is no way.
    pub(super) fn metres(&mut self, from: Place, to: Place) -> f64 {
        self.travel.distance(from, to).unwrap_or(f64::INFINITY)
    }

    /// The nearest charger that there is a way to, and the metres to it.
    pub(super) fn charger(&mut self, from: Place) -> Option<(Place, f64)> {
        let ways = self.chargers.iter().chain(&self.shared_chargers);
        let ways = ways.filter_map(|to| Some((*to, self.travel.distance(from, *to)?)));
        ways.min_by(|a, b| a.1.total_cmp(&b.1))
    }

    /// When the first task is submitted.
    pub(super) fn start(&self) -> f64 {
        self.orders.first().map_or(0.0, |order| order.submitted)
    }
}

impl Order<'_> {
    /// Whether `robot` has the abilities and the capacity.
    pub(super) fn suits(&self, robot: &Robot) -> bool {
        robot.lacks(self.task.needs()).is_none() && robot.capacity().max(&self.peak) == robot.capacity()
    }

    /// From the arrival at the first stop to the end.
    pub(super) fn seconds(&self, speed: f64) -> f64 {
        self.metres / speed + self.service
    }
}
