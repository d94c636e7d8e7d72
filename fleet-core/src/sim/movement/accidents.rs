//! What befalls the [`Walker`]s of a storm, and the person who mends it.

use std::f64::consts::TAU;
use std::time::Duration;

use super::walker::{LYING, Walker, shifted};
use crate::ids::RobotId;
use crate::place::Point;
use crate::sim::draw::Random;
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::physics::between;
use crate::sim::world::Sim;
use crate::time::Time;

/// A jump that ends outside every hall, in metres. Without a process that watches, a jump onto the robot's own granted
/// way could not be detected.
const FAR: f64 = 60.0;
/// How far a body falls, and how long it waits for a way to fall across.
const FALL: f64 = 1.2;
const AIMING: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, Debug)]
pub(super) struct Accident {
    pub(super) robot: RobotId,
    pub(super) at: Time,
    pub(super) span: Duration,
    pub(super) kind: Kind,
    pub(super) direction: [f64; 2],
    /// Of a jump: its metres, and whether the body says at its end that it was localised anew.
    pub(super) metres: f64,
    pub(super) is_localised: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Fall,
    Drift,
    Jump,
    WrongRestart,
}

pub(super) fn walker(sim: &Sim, robot: RobotId) -> &Walker {
    sim.hardware(robot).expect("all robots walk").0
}

fn walker_mut(sim: &mut Sim, robot: RobotId) -> &mut Walker {
    sim.hardware_mut(robot).expect("all robots walk").0
}

impl Accident {
    /// Draws one that begins within these `seconds`.
    pub(super) fn draw(robots: &[RobotId], seconds: [f64; 2], random: &mut Random) -> Self {
        use Kind::{Drift, Fall, Jump, WrongRestart};
        let (y, x) = libm::sincos(random.between(0.0, TAU));
        Accident {
            robot: random.pick(robots),
            at: random.moment(seconds[0], seconds[1]),
            span: random.span(2.0, 15.0),
            kind: random.pick(&[Fall, Fall, Drift, Jump, WrongRestart]),
            direction: [x, y],
            metres: random.corner(3.0, 8.0),
            is_localised: random.chance(0.5),
        }
    }

    pub(super) const fn name(&self) -> &'static str {
        match self.kind {
            Kind::Fall => "body: falls",
            Kind::Drift => "body: drifts",
            Kind::Jump => "pose: jumps",
            Kind::WrongRestart => "pose: wrong after a restart",
        }
    }

    /// Returns `false` if it waits for a better moment.
    pub(super) fn begin(&self, robots: &[RobotId], sim: &mut Sim, observer: &mut dyn Observer) -> bool {
        let along = |metres: f64| self.direction.map(|part| part * metres);
        match self.kind {
            Kind::Fall => {
                return self
                    .landing(robots, sim)
                    .map(|to| walker_mut(sim, self.robot).fall_to(to))
                    .is_some();
            }
            Kind::Drift => walker_mut(sim, self.robot).drift = along(0.1),
            Kind::Jump => walker_mut(sim, self.robot).bias = along(self.metres),
            Kind::WrongRestart => {
                let what = Trouble::crash(Some(Duration::from_secs(1)));
                sim.cause(self.robot.node(), what, observer);
                walker_mut(sim, self.robot).bias = along(FAR);
            }
        }
        self.go_on(sim);
        true
    }

    pub(super) fn go_on(&self, sim: &mut Sim) {
        let walker = walker_mut(sim, self.robot);
        if self.kind == Kind::Jump && (!walker.has_process || walker.lines == 0) {
            walker.bias = self.direction.map(|part| part * FAR);
        }
    }

    pub(super) fn end(&self, sim: &mut Sim) {
        let walker = walker_mut(sim, self.robot);
        walker.localisations += u64::from(self.is_localised && walker.bias != [0.0; 2]);
        (walker.bias, walker.drift, walker.is_fallen) = ([0.0; 2], [0.0; 2], false);
    }

    /// Where the body comes to lie: across the end of another one's way if it can, and never on another body.
    fn landing(&self, robots: &[RobotId], sim: &Sim) -> Option<Point> {
        let here = walker(sim, self.robot).at;
        let others = || {
            robots
                .iter()
                .filter(|other| **other != self.robot)
                .map(|other| walker(sim, *other))
        };
        let ends =
            others().filter_map(|other| other.way.back().filter(|end| end.distance(other.at) > 2.0 * FALL));
        let aimed = ends
            .filter(|end| end.distance(here) < FALL + LYING)
            .map(|end| between(here, *end, (FALL / end.distance(here)).min(1.0)));
        let anywhere = (sim.now() >= self.at + AIMING).then(|| shifted(here, self.direction, FALL / 2.0));
        aimed
            .chain(anywhere)
            .find(|to| others().all(|other| other.at.distance(*to) > LYING + other.radius()))
    }
}
