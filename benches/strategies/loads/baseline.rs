//! The two dispatchers that anyone would write, in a simulation of their own.
//!
//! They give a task only to a free robot, and never move it. They use none of the library's allocation: only its
//! distances, and the plain fields of robots and tasks.

use std::sync::atomic::{AtomicBool, Ordering};

use fleet_core::{BatterySpec, Place, Robot};

use super::figures::{Record, Work};
use super::matching;
use super::problem::Problem;
use crate::nearest::{Pair, nearest};

/// Seconds from one optimal assignment to the next.
pub(super) const PERIOD: f64 = 2.0;
/// In an assignment, one class of priority outweighs this many metres.
const CLASS: f64 = 1e7;
/// After this many seconds a dispatcher takes its task from a robot that cannot move, and never gives it another. It
/// gives up a dead charger as quickly.
const TIMEOUT: f64 = 60.0;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Dispatcher {
    /// Whenever robots are free and tasks wait: in the most urgent class, the pair of robot and first stop that are nearest.
    Nearest,
    /// Every [`PERIOD`]: as many tasks as can be, the most urgent classes first, with the least metres to their first stops.
    Assignment,
}

/// What the baselines take from the settings of the fleet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// Seconds from the submission of a task until a robot can set out.
    pub(super) delay: f64,
    pub(super) charge_below: f64,
    pub(super) charge_to: f64,
    /// Seconds from an empty battery to a full one.
    pub(super) charging_time: f64,
}

/// A robot, as it is when it is next free.
struct Vehicle<'a> {
    robot: &'a Robot,
    battery: Option<BatterySpec>,
    place: Place,
    /// From when on it is free, with the level of `battery`.
    free: f64,
    /// It stands at a charger, and charges on until it is full or gets a task.
    is_docked: bool,
}

struct Run<'a, 'b> {
    problem: &'b mut Problem<'a>,
    rules: Rules,
    now: f64,
    vehicles: Vec<Vehicle<'a>>,
    waiting: Vec<usize>,
    /// When the robot that cannot move loses its order, and which order that is.
    timeout: Option<(f64, usize)>,
    /// For each shared charger, when its queue will be gone.
    queues: Vec<f64>,
    record: Record,
    /// Drives to chargers: when each began, its metres, and the speed.
    detours: Vec<(f64, f64, f64)>,
}

/// Runs until no task is left that can be done, or until `stop`.
pub(super) fn run(
    problem: &mut Problem<'_>,
    dispatcher: Dispatcher,
    rules: Rules,
    stop: &AtomicBool,
) -> Option<Record> {
    let known: Vec<f64> = problem
        .orders
        .iter()
        .map(|order| order.submitted + rules.delay)
        .collect();
    let mut run = Run::new(problem, rules);
    let mut next = 0;
    // The rounds begin with the first task, so that a wave does not wait for one.
    let mut round = known.first().copied().unwrap_or_default();
    let mut progress = known.last().copied().unwrap_or_default();
    while next < known.len() || !run.waiting.is_empty() || run.timeout.is_some() {
        if stop.load(Ordering::Relaxed) {
            return None;
        }
        while known.get(next).is_some_and(|known| *known <= run.now) {
            run.waiting.push(next);
            next += 1;
        }
        if let Some((_, order)) = run.timeout.take_if(|(at, _)| *at <= run.now) {
            run.waiting.push(order);
            run.waiting.sort_unstable();
        }
        let is_round = run.now >= round;
        round += if is_round { PERIOD } else { 0.0 };
        if is_round || dispatcher == Dispatcher::Nearest {
            run.update_batteries();
            // A task can take no time at all: then its robot is free again.
            while let Some(end) = run.dispatch(dispatcher) {
                progress = progress.max(end);
            }
            // As in the fleet, a low battery sends only a robot to charge that has nothing to do.
            run.charge_if_low();
        }
        // Every robot has had the time to charge: none will ever do the tasks that are left.
        if run.now > progress + 2.0 * rules.charging_time {
            break;
        }
        let ends = run
            .vehicles
            .iter()
            .map(|vehicle| vehicle.free)
            .filter(|free| *free > run.now);
        run.now = ends.chain(known.get(next).copied()).fold(round, f64::min);
    }
    Some(run.finish())
}

impl<'a, 'b> Run<'a, 'b> {
    fn new(problem: &'b mut Problem<'a>, rules: Rules) -> Self {
        let vehicle = |robot: &&'a Robot| Vehicle {
            robot,
            battery: robot.battery().copied().map(BatterySpec::from),
            place: robot.pose().place,
            free: 0.0,
            is_docked: false,
        };
        Run {
            rules,
            now: 0.0,
            vehicles: problem.robots.iter().map(vehicle).collect(),
            waiting: Vec::new(),
            timeout: None,
            queues: vec![0.0; problem.shared_chargers.len()],
            record: Record::new(problem.orders.len()),
            detours: Vec::new(),
            problem,
        }
    }

    fn free(&self) -> Vec<usize> {
        (0..self.vehicles.len())
            .filter(|k| self.vehicles[*k].free <= self.now)
            .collect()
    }

    fn update_batteries(&mut self) {
        for k in self.free() {
            self.vehicles[k].stand(self.now, self.rules.charging_time);
        }
    }

    fn charge_if_low(&mut self) {
        for k in self.free() {
            let vehicle = &self.vehicles[k];
            let Some(battery) = vehicle.battery else { continue };
            let Some((_, metres)) = self.problem.charger(vehicle.place) else {
                continue;
            };
            if battery.level < self.rules.charge_below || !vehicle.lasts(metres, PERIOD) {
                self.charge(k);
            }
        }
    }

    /// Sends a robot to the nearest charger, unless it has enough.
    fn charge(&mut self, k: usize) {
        let (vehicle, rules) = (&mut self.vehicles[k], self.rules);
        let is_low = vehicle
            .battery
            .is_some_and(|battery| battery.level < rules.charge_to);
        if !is_low {
            return;
        }
        if !self.queues.is_empty() {
            return self.queue_up(k);
        }
        let Some((charger, metres)) = self.problem.charger(vehicle.place) else {
            return;
        };
        self.detours.push((self.now, metres, vehicle.robot.speed()));
        vehicle.go(charger, metres, 0.0);
        if let Some(battery) = &mut vehicle.battery {
            vehicle.free += (rules.charge_to - battery.level) * rules.charging_time;
            battery.level = rules.charge_to;
        }
        vehicle.is_docked = true;
    }

    /// Sends a robot to the shared charger at which it can begin first, and lets it wait for its turn there.
    fn queue_up(&mut self, k: usize) {
        let (vehicle, rules) = (&mut self.vehicles[k], self.rules);
        let speed = vehicle.robot.speed();
        let turns = (0..self.queues.len()).map(|number| {
            let charger = self.problem.shared_chargers[number];
            let metres = self.problem.metres(vehicle.place, charger);
            let wait = (self.queues[number] - self.now - metres / speed).max(0.0);
            (metres / speed + wait, number, charger, metres, wait)
        });
        let Some((_, number, charger, metres, wait)) = turns.min_by(|a, b| a.0.total_cmp(&b.0)) else {
            return;
        };
        self.detours.push((self.now, metres, speed));
        if self.problem.surprises.dead_charger == Some(charger) {
            self.queues[number] = f64::INFINITY;
            return vehicle.go(charger, metres, wait + TIMEOUT);
        }
        vehicle.go(charger, metres, wait);
        match &mut vehicle.battery {
            Some(battery) if battery.level > 0.0 => {
                vehicle.free += (rules.charge_to - battery.level) * rules.charging_time;
                (battery.level, self.queues[number]) = (rules.charge_to, vehicle.free);
            }
            _ => (vehicle.free, self.record.ran_empty) = (f64::INFINITY, self.record.ran_empty + 1),
        }
    }

    /// Gives tasks to free robots. Returns when the last of these tasks ends, if there are any.
    fn dispatch(&mut self, dispatcher: Dispatcher) -> Option<f64> {
        let (now, free) = (self.now, self.free());
        self.waiting
            .retain(|order| self.problem.orders[*order].deadline > now);
        let (pairs, mut short) = self.pairs(&free);
        let chosen = match dispatcher {
            Dispatcher::Nearest => nearest(pairs),
            Dispatcher::Assignment => assignment(&pairs, &free, &self.waiting),
        };
        let mut last = None;
        for pair in chosen {
            let (vehicle, order) = (&mut self.vehicles[pair.vehicle], &self.problem.orders[pair.order]);
            if self.problem.surprises.immobile == Some(vehicle.robot.id()) {
                (vehicle.free, self.timeout) = (f64::INFINITY, Some((now + TIMEOUT, pair.order)));
                self.waiting.retain(|order| *order != pair.order);
                last = last.or(Some(now));
                continue;
            }
            let begun = now + pair.metres / vehicle.robot.speed();
            vehicle.go(order.last, pair.metres + order.metres, order.service);
            let ended = vehicle.free;
            self.record.work[pair.order] = Some(Work { begun, ended });
            self.record.metres += pair.metres + order.metres;
            self.waiting.retain(|order| *order != pair.order);
            short.retain(|other| other.vehicle != pair.vehicle && other.order != pair.order);
            last = Some(ended.max(last.unwrap_or(ended)));
        }
        // A robot that only lacks the charge for a task that is left goes to get it.
        short.dedup_by_key(|pair| pair.vehicle);
        for pair in short {
            self.charge(pair.vehicle);
        }
        last
    }

    /// The pairs that can set out now, and those that could with more charge.
    fn pairs(&mut self, free: &[usize]) -> (Vec<Pair>, Vec<Pair>) {
        let (mut pairs, mut short) = (Vec::new(), Vec::new());
        for &k in free {
            let vehicle = &self.vehicles[k];
            let speed = vehicle.robot.speed();
            for &number in &self.waiting {
                let metres = self
                    .problem
                    .metres(vehicle.place, self.problem.orders[number].first);
                let last = self.problem.orders[number].last;
                let back = vehicle.battery.and_then(|_| self.problem.charger(last));
                let order = &self.problem.orders[number];
                let end = self.now + metres / speed + order.seconds(speed);
                if !(order.suits(vehicle.robot) && end.is_finite() && end <= order.deadline) {
                    continue;
                }
                let pair = Pair {
                    vehicle: k,
                    order: number,
                    class: order.task.priority() as u8,
                    metres,
                };
                let all = metres + order.metres + back.map_or(0.0, |(_, metres)| metres);
                match vehicle.lasts(all, order.service) {
                    true => pairs.push(pair),
                    false => short.push(pair),
                }
            }
        }
        (pairs, short)
    }

    /// As for the fleet, metres count until the last task ends.
    fn finish(mut self) -> Record {
        let ends = self.record.work.iter().flatten().map(|work| work.ended);
        let last = ends.fold(0.0, f64::max);
        for (begun, metres, speed) in self.detours {
            self.record.metres += ((last - begun) * speed).clamp(0.0, metres);
        }
        self.record
    }
}

impl Vehicle<'_> {
    /// The share of the battery that it takes to drive this far and to stand this long.
    fn need(&self, metres: f64, standing: f64) -> f64 {
        let seconds = metres / self.robot.speed() + standing;
        self.battery.map_or(0.0, |battery| {
            (metres * battery.per_metre + seconds * battery.per_second) / battery.capacity
        })
    }

    fn lasts(&self, metres: f64, standing: f64) -> bool {
        self.battery
            .is_none_or(|battery| battery.level - self.need(metres, standing) >= battery.reserve)
    }

    fn go(&mut self, to: Place, metres: f64, standing: f64) {
        let need = self.need(metres, standing);
        if let Some(battery) = &mut self.battery {
            battery.level = (battery.level - need).max(0.0);
        }
        self.free += metres / self.robot.speed() + standing;
        (self.place, self.is_docked) = (to, false);
    }

    fn stand(&mut self, until: f64, charging_time: f64) {
        let seconds = until - self.free;
        let change = match self.is_docked {
            true => seconds / charging_time,
            false => -self.need(0.0, seconds),
        };
        if let Some(battery) = &mut self.battery {
            battery.level = (battery.level + change).clamp(0.0, 1.0);
            self.is_docked &= battery.level < 1.0;
        }
        self.free = until;
    }
}

/// `free` and `waiting` are sorted.
fn assignment(pairs: &[Pair], free: &[usize], waiting: &[usize]) -> Vec<Pair> {
    let mut table: Vec<Option<Pair>> = vec![None; free.len() * waiting.len()];
    for pair in pairs {
        let row = free.partition_point(|vehicle| *vehicle < pair.vehicle);
        let column = waiting.partition_point(|order| *order < pair.order);
        table[row * waiting.len() + column] = Some(*pair);
    }
    // A pair that cannot be is the same as no pair, and every other pair is a gain. Of equals, the older task gains more.
    let cost = |pair: Pair| pair.metres + pair.order as f64 * 1e-6 - CLASS * f64::from(pair.class + 1);
    let costs: Vec<f64> = table.iter().map(|pair| pair.map_or(0.0, cost)).collect();
    let matched = matching::cheapest(&costs, waiting.len()).into_iter();
    matched
        .filter_map(|(row, column)| table[row * waiting.len() + column])
        .collect()
}
