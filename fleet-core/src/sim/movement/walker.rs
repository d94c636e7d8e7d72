//! A simulated humanoid. Its pose is late and can be wrong, and it can drift and fall.

use std::collections::VecDeque;
use std::time::Duration;

use super::maps::{RADIUS, TOLERANCE};
use crate::drive::{Body, BodyState, Mode, Progress};
use crate::movement::Footprint;
use crate::node::Node;
use crate::place::{Place, Point, Pose};
use crate::random::Random;
use crate::sim::hardware::Hardware;
use crate::sim::physics::between;
use crate::task::Task;
use crate::time::Time;

/// The metres of noise that it states, and its radius when it stands and when it lies.
const POSE_ERROR: f64 = 0.02;
pub(super) const UPRIGHT: f64 = RADIUS - TOLERANCE - 2.0 * POSE_ERROR;
pub(super) const LYING: f64 = 0.5;
/// It stands this long after a halt.
pub(super) const BRAKING: Duration = Duration::from_millis(400);

/// How often poses are measured, and how late they arrive. Without a delay, their age is not stated.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Sensor {
    pub(super) period: Duration,
    pub(super) delay: Duration,
}

/// The machine.
#[derive(Debug)]
pub(super) struct Walker {
    pub(super) at: Point,
    /// What its poses are off by, and the metres a second that it drifts while it should stand.
    pub(super) bias: [f64; 2],
    pub(super) drift: [f64; 2],
    pub(super) localisations: u64,
    pub(super) is_fallen: bool,
    /// Whether it has made its last step towards a point that a wrong pose has put elsewhere.
    pub(super) is_misled: bool,
    /// The true points ahead.
    pub(super) way: VecDeque<Point>,
    /// The stop at which it works, and until when.
    pub(super) work: Option<(Point, Time)>,
    /// How many lines it has got from its present process.
    pub(super) lines: u32,
    pub(super) has_process: bool,
    pub(super) starts: u32,
    pub(super) sensor: Sensor,
    speed: f64,
    stands_at: Option<Time>,
    /// The first is the latest that has arrived.
    readings: VecDeque<(Time, Point)>,
    now: Time,
    random: Random,
}

/// The machine as its process has it.
#[derive(Debug, Default)]
pub(super) struct Legs {
    state: BodyState,
    commands: Vec<Command>,
    is_busy: bool,
    /// Whether the watchdog has ended a command.
    has_expired: bool,
}

#[derive(Clone, Copy, Debug)]
enum Command {
    Line(Point),
    Work(Point, Duration),
    Halt,
}

pub(super) fn shifted(point: Point, [x, y]: [f64; 2], times: f64) -> Point {
    Point::new(point.x() + x * times, point.y() + y * times)
}

impl Walker {
    pub(super) fn new(at: Point, speed: f64, sensor: Sensor, seed: u64) -> Self {
        Walker {
            at,
            bias: [0.0; 2],
            drift: [0.0; 2],
            localisations: 0,
            is_fallen: false,
            is_misled: false,
            way: VecDeque::new(),
            work: None,
            lines: 0,
            has_process: true,
            starts: 0,
            sensor,
            speed,
            stands_at: None,
            readings: [(Time::ZERO, at)].into(),
            now: Time::ZERO,
            random: Random::new(seed),
        }
    }

    pub(super) const fn radius(&self) -> f64 {
        if self.is_fallen { LYING } else { UPRIGHT }
    }

    pub(super) fn fall_to(&mut self, point: Point) {
        (self.at, self.is_fallen, self.work) = (point, true, None);
        self.way.clear();
    }

    fn obey(&mut self, command: Command) {
        match command {
            Command::Halt => {
                self.work = None;
                self.stands_at.get_or_insert(self.now + BRAKING);
            }
            _ if self.is_fallen => {}
            Command::Line(to) => {
                (self.stands_at, self.lines) = (None, self.lines + 1);
                self.is_misled |= self.bias != [0.0; 2];
                self.way.push_back(shifted(to, self.bias, -1.0));
            }
            Command::Work(stop, service) => self.work = Some((stop, self.now + service)),
        }
    }

    fn walk(&mut self, seconds: f64) {
        if self.way.is_empty() {
            (self.at, self.is_misled) = (shifted(self.at, self.drift, seconds), false);
        }
        let share = self
            .stands_at
            .map_or(1.0, |at| at.since(self.now).div_duration_f64(BRAKING));
        let mut metres = self.speed * share * seconds;
        while let Some(&next) = self.way.front().filter(|_| metres > 0.0) {
            let left = self.at.distance(next);
            self.at = if left <= metres {
                next
            } else {
                between(self.at, next, metres / left)
            };
            self.way.drain(..usize::from(left <= metres));
            metres -= left;
        }
        self.way.retain(|_| share > 0.0);
    }

    fn measure(&mut self) {
        if self
            .readings
            .back()
            .is_none_or(|(at, _)| self.now >= *at + self.sensor.period)
        {
            let noise = [(); 2].map(|()| self.random.unit() - 0.5);
            self.readings
                .push_back((self.now, shifted(self.at, noise, 1.4 * POSE_ERROR)));
        }
        while self
            .readings
            .get(1)
            .is_some_and(|(at, _)| self.now >= *at + self.sensor.delay)
        {
            self.readings.pop_front();
        }
    }

    fn state(&self) -> BodyState {
        let (measured, point) = self.readings[0];
        let footprint = Footprint::new()
            .with_radius(self.radius())
            .and_then(|it| it.with_pose_error(POSE_ERROR));
        BodyState {
            pose: Some(Place::Point(shifted(point, self.bias, 1.0)).into()),
            pose_age: (!self.sensor.delay.is_zero()).then(|| self.now.since(measured)),
            localisations: self.localisations,
            mode: if self.is_fallen {
                Mode::Fallen
            } else {
                Mode::Automatic
            },
            footprint: footprint.expect("in range"),
            stops_by_itself: Some(true),
            ..BodyState::default()
        }
    }
}

impl Hardware for Walker {
    type Body = Legs;

    fn start(&mut self) -> Legs {
        (self.localisations, self.lines, self.starts) = (0, 0, self.starts + 1);
        Legs::default()
    }

    fn advance(&mut self, now: Time, mut process: Option<(&mut Legs, &Node)>) {
        let seconds = now.since(std::mem::replace(&mut self.now, now)).as_secs_f64();
        let had_process = std::mem::replace(&mut self.has_process, process.is_some());
        match &mut process {
            Some((legs, _)) => {
                legs.has_expired |= !had_process && legs.is_busy;
                let commands = legs.commands.drain(..).filter(|_| !legs.has_expired);
                commands.for_each(|command| self.obey(command));
            }
            None => self.obey(Command::Halt),
        }
        self.walk(seconds);
        self.work.take_if(|(_, until)| now >= *until);
        self.measure();
        if let Some((legs, _)) = process {
            (legs.state, legs.is_busy) = (self.state(), !self.way.is_empty() || self.work.is_some());
        }
    }

    fn pose(&self) -> Pose {
        Place::Point(self.at).into()
    }

    fn is_working(&self, _: &Legs) -> bool {
        self.work.is_some()
    }
}

impl Legs {
    fn send(&mut self, command: Option<Command>) {
        self.commands.extend(command);
        self.is_busy = true;
    }
}

impl Body for Legs {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn drive(&mut self, to: Place) {
        self.send(to.point().map(Command::Line));
    }

    fn extend(&mut self, to: Point) -> bool {
        self.drive(to.into());
        true
    }

    fn work(&mut self, task: &Task, stop: usize) {
        let stop = task.stops()[stop];
        self.send(stop.place.point().map(|at| Command::Work(at, stop.service)));
    }

    fn halt(&mut self) {
        (self.commands, self.has_expired) = (Vec::new(), false);
        self.send(Some(Command::Halt));
    }

    fn look(&mut self, _: Time) -> Progress {
        match (self.is_busy, self.has_expired) {
            (true, _) => Progress::Busy,
            (_, true) => Progress::Failed("the command has expired".into()),
            _ => Progress::Finished,
        }
    }

    fn pose(&self) -> Pose {
        self.state.pose.unwrap_or(Place::at(f64::NAN, f64::NAN).into())
    }

    fn read_state(&self) -> BodyState {
        self.state
    }
}
