//! A robot's body: it drives along the map at its speed, works, and uses and takes up charge.

use std::sync::Arc;
use std::time::Duration;

use super::charger_faults::ChargerFaults;
use super::happening::Doing;
use super::physics::{Disc, Knot, Physics};
use super::route::{along, driven, heading, leg, seconds, timed, under_way};
use super::stalls::Stalls;
use super::time_split::TimeSplit;
use crate::action::Action;
use crate::drive::{self, Progress};
use crate::health::{Level, Status};
use crate::ids::TaskId;
use crate::load::Load;
use crate::movement::Footprint;
use crate::place::{Place, Point, Pose};
use crate::pricing::{Pricing, valid_slowness};
use crate::robot::{Battery, Robot};
use crate::settings::Parameters;
use crate::sorted::SortedMap;
use crate::task::Task;
use crate::time::Time;
use crate::travel::Travel;

/// Hardware within this many metres of its route is on it.
const OFF_ROUTE: f64 = 1e-3;
/// The speed of a body that cannot move, in metres a second. It is above zero so that its route has times.
const CREEP: f64 = 1e-7;

#[derive(Clone, Debug)]
pub(super) struct Body {
    place: Place,
    heading: f64,
    speed: f64,
    /// The speed without a limit.
    pub(super) top_speed: f64,
    /// Says how much longer its work takes.
    skill: Option<Arc<dyn Pricing>>,
    battery: Option<Battery>,
    /// Seconds from empty to full.
    charging_time: f64,
    pub(super) charger_faults: ChargerFaults,
    command: Command,
    /// What observers are told.
    doing: Doing,
    route: Vec<(Time, Point)>,
    metres: f64,
    time: TimeSplit,
    /// When place, charge, metres and time were last brought up to date.
    settled: Time,
    /// When what it does now ends by itself.
    until: Time,
    /// Since when it stands still because its process does, and what it was doing until when.
    frozen: Option<(Time, Doing, Time)>,
    halts: u64,
    /// The stop of its latest work, and the action that it was given for it.
    pub(super) action: (usize, Option<Action>),
    /// What it carries, for each task. `None` stands for all finished tasks.
    cargo: SortedMap<Option<TaskId>, Load>,
    /// The stop of its latest work, how the end of that work changes its load, and whether the stop is the last.
    stop: (usize, Load, bool),
    /// The stops at which it has finished the work, in order.
    pub(super) finished: Vec<(TaskId, usize)>,
    safety: Safety,
    is_empty: bool,
    /// Whether its route is of lines that it was told to follow.
    is_led: bool,
    /// Whether each `drive` is a ride in a lift, as under traffic control, and where the present ride has begun.
    pub(super) drives_are_rides: bool,
    boarded: Option<Place>,
    /// Counts its commands.
    pub(super) commands: u64,
    pub(super) stalls: Option<Stalls>,
    pub(super) footprint: Footprint,
    /// How far it may be from its next line, and from the last one that it has.
    leeway: f64,
    pub(super) last_leeway: f64,
    /// `None` for an ideal body.
    pub(super) physics: Option<Box<Physics>>,
    /// Where hardware was last seen, and the metres that it had driven by then.
    mirrored: Option<(Place, f64)>,
}

/// The body's safety check, and what the body has done under it.
#[derive(Clone, Copy, Default, Debug)]
struct Safety {
    fails: bool,
    has_ever_failed: bool,
    has_failed_in_a_drive: bool,
    is_violated: bool,
}

/// The command that the body follows.
#[derive(Clone, Copy, Debug)]
enum Command {
    Stand,
    /// It has no route yet, because only the simulator has the map.
    SetOut(Place),
    Drive(Place),
    /// It was halted, and will set out to this place when it stands.
    Brake(Option<Place>),
    NoWay,
    /// It has stopped before an obstacle, and says this.
    Blocked(&'static str),
    Work(TaskId),
    Charge,
}

impl Body {
    pub(super) fn new(robot: &Robot, charging_time: Duration) -> Self {
        Body {
            place: robot.pose().place,
            heading: robot.pose().heading(),
            speed: robot.speed(),
            top_speed: robot.speed(),
            skill: None,
            battery: robot.battery().copied(),
            charging_time: charging_time.as_secs_f64().max(1.0),
            charger_faults: ChargerFaults::default(),
            command: Command::Stand,
            doing: Doing::Idle,
            route: Vec::new(),
            metres: 0.0,
            time: TimeSplit::default(),
            settled: Time::ZERO,
            until: Time::NEVER,
            frozen: None,
            halts: 0,
            action: (0, None),
            cargo: SortedMap::new(),
            stop: (0, Load::ZERO, false),
            finished: Vec::new(),
            safety: Safety::default(),
            is_empty: false,
            is_led: false,
            drives_are_rides: false,
            boarded: None,
            commands: 0,
            stalls: None,
            footprint: Footprint::new(),
            leeway: 0.0,
            last_leeway: 0.0,
            physics: None,
            mirrored: None,
        }
    }

    /// Its process stands still: its watchdog stops the body where it is.
    pub(super) fn freeze(&mut self, now: Time) {
        self.settle(now);
        if self.frozen.is_none() && self.doing != Doing::Broken {
            self.frozen = Some((now, self.doing, self.until));
            (self.doing, self.until) = (Doing::Idle, Time::NEVER);
            self.physics.iter_mut().for_each(|physics| physics.freeze(now));
        }
    }

    /// Its process goes on, and so does the body, with what it was doing.
    pub(super) fn thaw(&mut self, now: Time) {
        self.settle(now);
        if let Some((since, doing, until)) = self.frozen.take() {
            let pause = now.since(since);
            self.route.iter_mut().for_each(|(at, _)| *at = *at + pause);
            (self.doing, self.until) = (doing, until + pause);
            match self.command {
                Command::Brake(next) => {
                    self.obey(next.map_or(Command::Stand, Command::SetOut), Duration::MAX)
                }
                Command::Drive(_) if !self.route.is_empty() => _ = self.plan(&[]),
                _ => {}
            }
        }
    }

    /// Whether its process is there to give it commands.
    pub(super) fn is_running(&self) -> bool {
        self.frozen.is_none() && self.doing != Doing::Broken
    }

    pub(super) const fn is_driving(&self) -> bool {
        matches!(self.command, Command::Drive(_))
    }

    /// Its radius with what it carries, unless it has the usual one.
    pub(super) fn radius(&self) -> Option<f64> {
        let loaded = self.footprint.loaded_radius().filter(|_| !self.cargo.is_empty());
        loaded.or(self.footprint.radius())
    }

    /// The end of its drive.
    pub(super) const fn destination(&self) -> Option<Point> {
        match self.command {
            Command::Drive(Place::Point(end)) => Some(end),
            _ => None,
        }
    }

    pub(super) const fn is_braking(&self) -> bool {
        matches!(self.command, Command::Brake(_))
    }

    /// What it does, if it works or charges.
    pub(super) const fn occupation(&self) -> Option<Doing> {
        match self.command {
            Command::Work(task) => Some(Doing::Working(task)),
            Command::Charge => Some(Doing::Charging),
            _ => None,
        }
    }

    /// While it works: the task, and the number of the stop.
    pub(super) const fn stop_at_work(&self) -> Option<(TaskId, usize)> {
        match self.command {
            Command::Work(task) => Some((task, self.stop.0)),
            _ => None,
        }
    }

    pub(super) const fn cargo(&self) -> &SortedMap<Option<TaskId>, Load> {
        &self.cargo
    }

    /// A person takes off the load of `task`.
    pub(super) fn take_off(&mut self, task: Option<TaskId>) {
        self.cargo.retain(|of, _| task != *of);
    }

    pub(super) fn set_unsafe(&mut self, now: Time, fails: bool) {
        self.settle(now);
        self.safety.has_failed_in_a_drive |= fails && self.is_driving();
        (self.safety.fails, self.safety.has_ever_failed) = (fails, true);
    }

    pub(super) const fn is_unsafe(&self) -> bool {
        self.safety.fails
    }

    pub(super) const fn was_stopped_for_safety(&self) -> bool {
        self.safety.has_failed_in_a_drive
    }

    /// Whether it has moved, or was told to, while its safety check failed.
    pub(super) const fn has_driven_unsafely(&self) -> bool {
        self.safety.is_violated
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.is_empty
    }

    pub(super) fn swap_battery(&mut self) {
        (self.is_empty, self.battery) = (false, self.battery.map(|battery| battery.at_level(1.0)));
    }

    pub(super) const fn battery_now(&self) -> Option<Battery> {
        self.battery
    }

    /// How often it was halted.
    pub(super) const fn halts(&self) -> u64 {
        self.halts
    }

    pub(super) const fn set_doing(&mut self, doing: Doing) {
        self.doing = doing;
    }

    pub(super) fn doing(&self) -> Doing {
        self.doing
    }

    pub(super) fn route(&self) -> &[(Time, Point)] {
        &self.route
    }

    /// Its route, unless it is frozen.
    pub(super) fn moves_along(&self) -> &[(Time, Point)] {
        if self.frozen.is_some() { &[] } else { &self.route }
    }

    pub(super) fn pose(&self) -> Pose {
        Pose::new(self.place, self.heading)
    }

    /// Where it is at `now`, which must not be before it was last brought up to date.
    pub(super) fn place_at(&self, now: Time) -> Place {
        let driving = self.frozen.is_none().then(|| along(&self.route, now)).flatten();
        driving.map_or(self.place, |(point, _)| Place::Point(point))
    }

    /// Charge, from 0 to 1.
    pub(super) fn level(&self) -> Option<f64> {
        self.battery.map(|battery| battery.level())
    }

    /// Metres driven so far.
    pub(super) fn metres(&self) -> f64 {
        self.metres
    }

    /// When to call [`advance`](Self::advance): at the end of what it does, or when its charge runs out.
    pub(super) fn end(&self) -> Time {
        // A body that is led must be seen at each point, so that the floor behind it is freed.
        let points = self.moves_along().iter().take_while(|_| self.is_led);
        let point = points.map(|(at, _)| *at).find(|at| *at > self.settled);
        self.until.min(self.flat_at()).min(point.unwrap_or(Time::NEVER))
    }

    /// Brings place and charge up to `now`.
    pub(super) fn settle(&mut self, now: Time) {
        let seconds = now.since(self.settled).as_secs_f64();
        if seconds == 0.0 {
            return;
        }
        let mut metres = 0.0;
        if !self.route.is_empty() && self.frozen.is_none() {
            metres = driven(&self.route, self.settled, now);
            if let Some((point, ahead)) = along(&self.route, now) {
                self.place = Place::Point(point);
                let state = self.physics.as_ref().and_then(|physics| physics.at(now));
                let turned = state.map(|state| state.heading);
                self.heading = turned.or(heading(point, ahead)).unwrap_or(self.heading);
            }
        }
        self.safety.is_violated |= self.safety.fails && metres > 0.0 && !self.is_braking();
        self.metres += metres;
        self.time = self.time_after(now, metres);
        let since = std::mem::replace(&mut self.settled, now);
        if let Some(battery) = self.battery {
            let level = match self.doing {
                Doing::Charging => {
                    let dead = self.charger_faults.dead_seconds(self.place, since, now);
                    let left = battery.level_after(battery.energy(0.0, dead));
                    let charged = left + (seconds - dead) / self.charging_time;
                    charged.min(self.charger_faults.limit().max(left))
                }
                Doing::Broken => battery.level(),
                _ => battery.level_after(battery.energy(metres, seconds)),
            };
            self.battery = Some(battery.at_level(level));
        }
    }

    /// How it has spent its time up to `now`.
    pub(super) fn time_at(&self, now: Time) -> TimeSplit {
        let metres = match self.moves_along() {
            [] => 0.0,
            route => driven(route, self.settled, now),
        };
        self.time_after(now, metres)
    }

    /// The same, if it has driven this many `metres` since it was settled.
    fn time_after(&self, now: Time, metres: f64) -> TimeSplit {
        let seconds = now.since(self.settled).as_secs_f64();
        // A ride in a lift has no route, and neither has a way without a shape.
        let motion = match self.route.is_empty() && self.is_driving() {
            true => [seconds; 2],
            false => [
                under_way(self.moves_along(), self.settled, now),
                metres / self.speed,
            ],
        };
        self.time.after(self.doing, seconds, motion)
    }

    pub(super) fn slow_down(&mut self, truth: Arc<dyn Pricing>) {
        self.top_speed /= valid_slowness(truth.slowness());
        (self.speed, self.skill) = (self.speed.min(self.top_speed), Some(truth));
    }

    pub(super) const fn immobilise(&mut self) {
        (self.speed, self.top_speed) = (CREEP, CREEP);
    }

    pub(super) fn set_charging_time(&mut self, time: Duration) {
        self.charging_time = time.as_secs_f64().max(1.0);
    }

    fn flat_at(&self) -> Time {
        let Some(battery) = self
            .battery
            .filter(|_| !matches!(self.doing, Doing::Charging | Doing::Broken))
        else {
            return Time::NEVER;
        };
        let stands = self.route.is_empty() || self.frozen.is_some();
        let speed = if stands { 0.0 } else { self.speed };
        let watts = battery.energy(speed, 1.0);
        // All of the charge, the reserve included.
        let joules = battery.joules();
        if watts > 0.0 {
            self.settled + seconds(joules / watts)
        } else {
            Time::NEVER
        }
    }

    /// Stands still for good, or until it is repaired.
    pub(super) fn fail(&mut self, now: Time) {
        self.settle(now);
        self.physics.iter_mut().for_each(|physics| physics.forget());
        self.command = Command::Stand;
        drive::Body::halt(self);
        self.doing = Doing::Broken;
    }

    /// A person carries the broken body to `place`.
    pub(super) const fn carry_to(&mut self, place: Place) {
        self.place = place;
    }

    /// Takes the true pose of hardware, and the points `ahead` of it. Returns whether that departs from its route.
    pub(super) fn mirror(&mut self, pose: Pose, mut ahead: Vec<(Time, Point)>) -> bool {
        let apart = |place: Place| Some(place.point()?.distance(pose.place.point()?));
        let (before, metres) = self.mirrored.unwrap_or((self.place, 0.0));
        let is_off = apart(self.place).map_or(self.place != pose.place, |metres| metres > OFF_ROUTE);
        (self.place, self.heading) = (pose.place, pose.heading());
        self.metres = metres + apart(before).unwrap_or(0.0);
        self.mirrored = Some((self.place, self.metres));
        let end = |route: &[(Time, Point)]| route.last().map(|(_, point)| *point);
        let departs = is_off || end(&ahead) != end(&self.route);
        if departs {
            let here = pose.place.point().filter(|_| !ahead.is_empty());
            ahead.splice(..0, here.map(|here| (self.settled, here)));
            self.route = ahead;
        }
        departs
    }

    /// Finds the route for a drive that was just ordered.
    pub(super) fn set_out(&mut self, travel: &mut dyn Travel) {
        let (Command::SetOut(to), now) = (self.command, self.settled) else {
            return;
        };
        let arrival = match travel.path_facing(self.place, self.heading, to) {
            Some(path) if self.plan(&path) => Some(self.until),
            Some(path) => {
                self.route = timed(&path, now, self.speed);
                Some(self.route.last().map_or(now, |(at, _)| *at))
            }
            // Ways without a shape: it is here until it is there.
            None => travel
                .distance(self.place, to)
                .map(|metres| now + seconds(metres / self.speed)),
        };
        (self.command, self.until) = arrival.map_or((Command::NoWay, now), |at| (Command::Drive(to), at));
    }

    /// The obstacles have changed. Returns whether the body has changed its motion for that.
    pub(super) fn see(&mut self, now: Time, obstacles: Arc<[Disc]>) -> bool {
        let is_on_its_way = self.is_driving() && self.frozen.is_none() && now < self.until;
        let Some(physics) = &mut self.physics else {
            return false;
        };
        physics.obstacles = obstacles;
        is_on_its_way && physics.must_plan_again(now) && {
            self.settle(now);
            self.plan(&[])
        }
    }

    /// Plans the rest of its way and `more` points by its physics. Returns `false` if the body is ideal.
    fn plan(&mut self, more: &[Point]) -> bool {
        let Some((physics, here)) = self.physics.as_mut().zip(self.place.point()) else {
            return false;
        };
        physics.drive(
            Knot::standing(self.settled, here, self.heading),
            more,
            self.speed,
            self.is_led,
        );
        (self.route, self.until) = (physics.route(), physics.end().map_or(self.settled, |(at, _)| at));
        true
    }

    /// Finishes its command if that is due. Returns `false` if its battery is empty.
    pub(super) fn advance(&mut self, now: Time) -> bool {
        if now >= self.flat_at() {
            self.fail(now);
            (self.is_empty, self.battery) = (true, self.battery.map(|battery| battery.at_level(0.0)));
            return false;
        }
        self.settle(now);
        if now < self.until {
            return true;
        }
        let words = self.physics.as_ref().and_then(|physics| physics.end()?.1);
        let mut next = Command::Stand;
        match self.command {
            Command::NoWay => return true,
            Command::Drive(to) => match words {
                Some(words) => next = Command::Blocked(words),
                None => (self.place, self.boarded) = (to, None),
            },
            Command::Brake(Some(to)) => next = Command::SetOut(to),
            Command::Work(task) => {
                self.finished.push((task, self.stop.0));
                let ((_, change, is_last), cargo) = (self.stop, &mut self.cargo);
                let load = cargo.remove(&Some(task)).unwrap_or_default() + change;
                let of = (!is_last).then_some(task);
                let load = cargo.remove(&of).unwrap_or_default() + load;
                cargo.extend((load != Load::ZERO).then_some((of, load)));
            }
            // Times are in whole microseconds; full is full.
            Command::Charge => self.battery = self.battery.map(|battery| battery.at_level(1.0)),
            _ => {}
        }
        self.obey(next, Duration::MAX);
        true
    }

    fn add_line(&mut self, to: Point) {
        self.safety.is_violated |= self.safety.fails;
        (self.command, self.is_led, self.commands) = (Command::Drive(to.into()), true, self.commands + 1);
        self.last_leeway = self.leeway;
        if let Some((physics, here)) = self.physics.as_mut().zip(self.place.point()) {
            physics
                .room
                .add(here, to, self.leeway.min(self.footprint.leeway()));
        }
        if self.plan(&[to]) {
            return;
        }
        let (now, here) = (self.settled, self.place.point().unwrap_or(to));
        self.route.retain(|(at, _)| *at > now);
        self.route.insert(0, (now, here));
        let (mut at, from) = self.route[self.route.len() - 1];
        if let Some(stall) = self.stalls.as_mut().and_then(Stalls::draw) {
            at = at + stall;
            self.route.push((at, from));
        }
        self.until = at + seconds(from.distance(to) / self.speed);
        self.route.push((self.until, to));
    }

    fn obey(&mut self, command: Command, lasts: Duration) {
        // A body whose ride ends early is still in the lift. The floor between the levels of the plane does not exist.
        self.place = self.boarded.take().unwrap_or(self.place);
        self.route.clear();
        self.last_leeway = 0.0;
        self.physics.iter_mut().for_each(|physics| physics.forget());
        (self.is_led, self.commands) = (false, self.commands + 1);
        (self.command, self.until) = (command, self.settled + lasts);
    }
}

/// The body is [settled](Body::settle) before each command.
impl drive::Body for Body {
    fn drive(&mut self, to: Place) {
        self.safety.is_violated |= self.safety.fails;
        match &mut self.command {
            Command::Brake(next) => *next = Some(to),
            _ => {
                self.obey(Command::SetOut(to), Duration::MAX);
                self.boarded = self.drives_are_rides.then_some(self.place);
            }
        }
    }

    fn follow(&mut self, to: Point) {
        self.obey(Command::Stand, Duration::MAX);
        self.add_line(to);
    }

    fn extend(&mut self, to: Point) -> bool {
        let extends = self.physics.as_ref().is_none_or(|physics| physics.model.extends);
        if extends {
            self.add_line(to);
        }
        extends
    }

    fn footprint(&self) -> Footprint {
        self.footprint
    }

    fn set_leeway(&mut self, metres: f64) {
        self.leeway = metres;
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.action = (stop, task.action(stop).cloned());
        self.stop = (stop, task.stops()[stop].load, stop + 1 == task.stops().len());
        let skill = self.skill.as_ref().filter(|_| stop == 0);
        let longer = skill.map_or(Duration::ZERO, |skill| skill.price(task).time());
        self.obey(Command::Work(task.id()), task.stops()[stop].service + longer);
    }

    fn result(&mut self) -> Option<String> {
        self.action.1.as_ref().map(|action| format!("simulated {action}"))
    }

    /// It charges until it is full, or gets a task.
    fn charge(&mut self, _level: f64) {
        let missing = 1.0 - self.level().unwrap_or(1.0);
        let lasts = match self.charger_faults.spare(self.place) {
            true => seconds(missing * self.charging_time),
            false => Duration::MAX,
        };
        self.obey(Command::Charge, lasts);
    }

    fn halt(&mut self) {
        (self.frozen, self.halts) = (None, self.halts + 1);
        let (now, is_braking) = (self.settled, self.is_braking());
        let rolls = is_braking || self.physics.as_mut().is_some_and(|physics| physics.brake(now));
        match &self.physics {
            Some(physics) if rolls && self.boarded.is_none() => {
                (self.route, self.until) = (physics.route(), physics.end().map_or(now, |(at, _)| at));
                (self.command, self.is_led, self.commands) = (Command::Brake(None), false, self.commands + 1);
            }
            _ => self.obey(Command::Stand, Duration::MAX),
        }
    }

    fn configure(&mut self, parameters: &Parameters) {
        let speed = self
            .top_speed
            .min(parameters.speed_limit().unwrap_or(f64::INFINITY));
        let (stretch, now) = (std::mem::replace(&mut self.speed, speed) / speed, self.settled);
        // Observers and the count of overlaps must get the new times of its route.
        self.commands += u64::from(self.is_led && stretch != 1.0);
        if stretch == 1.0 || !self.is_driving() || (!self.route.is_empty() && self.plan(&[])) {
            return;
        }
        let later = |at: Time| now + seconds(at.since(now).as_secs_f64() * stretch);
        self.until = later(self.until);
        if let Some((here, _)) = along(&self.route, now) {
            let ahead = self.route[leg(&self.route, now)..].iter();
            let ahead = ahead.map(|(at, point)| (later(*at), *point));
            self.route = [(now, here)].into_iter().chain(ahead).collect();
        }
    }

    fn look(&mut self, _now: Time) -> Progress {
        match self.command {
            Command::Stand => Progress::Finished,
            Command::NoWay => Progress::Impossible("there is no way to it".into()),
            Command::Blocked(words) => Progress::Blocked(words.into()),
            _ => Progress::Busy,
        }
    }

    fn pose(&self) -> Pose {
        let physics = self.physics.as_ref().zip(self.place.point());
        let reading = physics.map(|(physics, point)| physics.reading(point, self.settled).into());
        Pose::new(reading.unwrap_or(self.place), self.heading)
    }

    fn battery(&self) -> Option<f64> {
        self.level()
    }

    fn rides_lifts(&self) -> bool {
        true
    }

    fn stops_by_itself(&self) -> bool {
        true
    }

    fn health(&mut self) -> Vec<Status> {
        let level = if self.safety.fails {
            Level::Error
        } else {
            Level::Ok
        };
        // Most bodies never fail, and a reading in each step would slow every simulation.
        Vec::from_iter(
            self.safety
                .has_ever_failed
                .then(|| Status::new("safety", level, "")),
        )
    }
}
