use std::time::{Duration, Instant};

use fleet_core::drive::BodyCommand;
use fleet_core::settings::Parameters;
use fleet_core::travel::{Dynamics, Profile};
use fleet_core::{Battery, Place, Point, Pose, Progress, Robot, Stop, Task};

use super::way::Way;
use super::{Body, Doing};
use crate::map::RobotMap;

/// A simulated body. It drives at the robot's speed or the fleet's limit, works for the service time of each stop, and
/// drains and charges its battery. The result of an action is `simulated`, followed by the action.
/// The turn to the heading of a stop takes no time.
#[derive(Clone, Debug)]
pub struct Simulated {
    place: Place,
    heading: f64,
    speed: f64,
    /// The speed without a limit.
    top_speed: f64,
    /// How it brakes and turns, and the time in which it stands after a halt. `None` for an ideal body.
    dynamics: Option<(Dynamics, Duration)>,
    /// The speed at this moment.
    moves_at: f64,
    /// The way on which it still brakes after a halt, and how hard. Its next command waits for that.
    braking: Option<(Way, Dynamics)>,
    battery: Option<Battery>,
    /// From empty to full.
    charging_time: Duration,
    doing: Act,
    way: Option<Way>,
    /// Whether its latest command was to follow straight lines.
    follows: bool,
    /// The map, and its hash when it was last looked at. Without one, ways are straight.
    map: Option<(RobotMap, u64)>,
    /// When it was last looked at.
    seen: Instant,
    /// What it will say of its latest work.
    result: Option<String>,
}

#[derive(Clone, Copy, Debug)]
enum Act {
    Nothing,
    Driving,
    Working(Duration),
    Charging(f64),
}

impl Simulated {
    /// Creates a body at the robot's pose. Its battery charges from empty to full in `charging_time`.
    pub fn new(robot: &Robot, charging_time: Duration, now: Instant) -> Self {
        Simulated {
            place: robot.pose().place,
            heading: robot.pose().heading(),
            speed: robot.speed(),
            top_speed: robot.speed(),
            dynamics: None,
            moves_at: 0.0,
            braking: None,
            battery: robot.battery().copied(),
            charging_time: charging_time.max(Duration::from_secs(1)),
            doing: Act::Nothing,
            way: None,
            follows: false,
            map: None,
            seen: now,
            result: None,
        }
    }

    /// Makes the body drive around the walls of this map, and ride its lifts.
    #[must_use]
    pub fn with_map(mut self, map: RobotMap) -> Self {
        self.map = Some((map, 0));
        self.follow_map();
        self
    }

    /// Makes the body accelerate, brake and turn. After a halt it brakes so hard that it stands within `stopping`.
    #[must_use]
    pub const fn with_dynamics(mut self, dynamics: Dynamics, stopping: Duration) -> Self {
        self.dynamics = Some((dynamics, stopping));
        self
    }

    fn act(&mut self, doing: Act, now: Instant) {
        self.look(now);
        if let (Act::Driving, Some(way), Some((dynamics, stopping))) = (self.doing, &self.way, self.dynamics)
            && self.moves_at > 0.0
            && self.braking.is_none()
        {
            let (harder, metres) = dynamics.for_halt(self.moves_at, stopping.as_secs_f64());
            self.braking = Some((way.beginning(self.place, metres), harder));
        }
        (self.doing, self.follows) = (doing, false);
    }

    fn use_up(&mut self, metres: f64, seconds: f64) {
        if let Some(battery) = self.battery {
            self.battery = Some(battery.at_level(battery.level_after(battery.energy(metres, seconds))));
        }
    }

    /// Where it will stand when it has braked.
    fn standpoint(&self) -> Place {
        let mut place = self.place;
        if let Some((way, _)) = &self.braking {
            way.clone().advance(&mut place, f64::INFINITY);
        }
        place
    }

    fn profile(&self, way: &Way, dynamics: Dynamics) -> Profile {
        dynamics.profile(self.speed, (self.moves_at, self.heading), way.legs(self.place))
    }

    /// Drives along `way` for `seconds`. Returns those that are left at its end, if the body has come there.
    fn drive_along(&mut self, way: &mut Way, dynamics: Option<Dynamics>, seconds: f64) -> Option<f64> {
        let (profile, ideal) = (
            self.profile(way, dynamics.unwrap_or(Dynamics::IDEAL)),
            self.speed * seconds,
        );
        let (metres, speed, heading) = profile.at(seconds);
        let (metres, left) = match dynamics {
            Some(_) => (metres, seconds - profile.seconds()),
            None => (ideal, seconds - self.seconds_without_dynamics(way)),
        };
        let metres = way.advance(&mut self.place, if left >= 0.0 { f64::INFINITY } else { metres });
        (self.moves_at, self.heading) = (speed, heading);
        self.use_up(metres, 0.0);
        (left >= 0.0).then_some(left)
    }

    fn seconds_without_dynamics(&self, way: &Way) -> f64 {
        way.legs(self.place).map(|(metres, _)| metres).sum::<f64>() / self.speed
    }

    /// Returns the `seconds` that are left when the body has braked, if it has.
    fn brake_for(&mut self, seconds: f64) -> Option<f64> {
        let Some((mut way, dynamics)) = self.braking.take() else {
            return Some(seconds);
        };
        let left = self.drive_along(&mut way, Some(dynamics), seconds);
        self.braking = left.is_none().then_some((way, dynamics));
        left
    }

    fn drive_for(&mut self, seconds: f64) -> Doing {
        let Some(mut way) = self.way.take() else {
            return Doing::Failed("there is no way there".into());
        };
        let left = self.drive_along(&mut way, self.dynamics.map(|(dynamics, _)| dynamics), seconds);
        self.way = Some(way);
        left.map_or(Doing::Busy, |_| Doing::Finished)
    }

    /// On a new map the body goes to its start, unless it has driven to a place that is still free.
    fn follow_map(&mut self) {
        let Some((map, seen)) = self.map.as_mut().filter(|(map, seen)| map.0.hash() != *seen) else {
            return;
        };
        if let Some((_, start)) = map
            .0
            .with_start()
            .filter(|(map, _)| self.way.is_none() || map.check(self.place).is_err())
        {
            self.place = start.into();
        }
        *seen = map.0.hash();
        (self.braking, self.moves_at) = (None, 0.0);
        if matches!(self.doing, Act::Driving) {
            self.way = None;
        }
    }
}

impl Body for Simulated {
    fn is_simulated(&self) -> bool {
        true
    }

    fn stops_by_itself(&self) -> bool {
        true
    }

    fn obey(&mut self, command: BodyCommand<'_>, now: Instant) -> bool {
        let BodyCommand::Turn(to) = command else {
            return super::give(command, self, now);
        };
        self.act(Act::Nothing, now);
        self.heading = to.heading.unwrap_or(self.heading);
        true
    }

    fn drive(&mut self, to: Place, now: Instant) {
        self.act(Act::Driving, now);
        let map = self.map.as_ref().and_then(|(map, _)| map.get());
        self.way = Way::find(map.as_ref(), self.standpoint(), to);
    }

    fn follow(&mut self, to: Point, now: Instant) {
        self.act(Act::Driving, now);
        (self.way, self.follows) = (Way::find(None, self.standpoint(), to.into()), true);
    }

    fn extend(&mut self, to: Point, now: Instant) -> bool {
        // The time up to now must not count for the new line.
        self.look(now);
        let way = self.way.as_mut().filter(|_| self.follows);
        let is_extended = way.is_some_and(|way| way.extend(self.place, to));
        if is_extended {
            self.doing = Act::Driving;
        }
        is_extended
    }

    fn execute(&mut self, task: &Task, stop: &Stop, now: Instant) {
        self.result = super::action(task, stop).map(|action| format!("simulated {action}"));
        self.act(Act::Working(stop.service), now);
    }

    fn result(&mut self) -> Option<String> {
        self.result.take()
    }

    fn charge(&mut self, to: f64, now: Instant) {
        self.act(Act::Charging(to), now);
    }

    fn halt(&mut self, now: Instant) {
        self.act(Act::Nothing, now);
    }

    fn look(&mut self, now: Instant) -> Doing {
        self.follow_map();
        let passed = now.saturating_duration_since(self.seen);
        self.seen = now;
        let seconds = passed.as_secs_f64();
        self.use_up(0.0, seconds);
        let flat = self.battery.is_some_and(|battery| battery.level() <= 0.0);
        let Some(seconds) = self.brake_for(seconds) else {
            return Doing::Busy;
        };
        let doing = match self.doing {
            Act::Nothing => Doing::Finished,
            Act::Driving | Act::Working(_) if flat => Doing::Failed("the battery is empty".into()),
            Act::Driving => self.drive_for(seconds),
            Act::Working(left) if left > passed => {
                self.doing = Act::Working(left - passed);
                Doing::Busy
            }
            Act::Working(_) => Doing::Finished,
            Act::Charging(to) => {
                let gained = seconds / self.charging_time.as_secs_f64();
                self.battery = self
                    .battery
                    .map(|battery| battery.at_level(battery.level() + gained));
                match self.battery.is_some_and(|battery| battery.level() < to) {
                    true => Doing::Busy,
                    false => Doing::Finished,
                }
            }
        };
        if doing != Doing::Busy {
            (self.doing, self.moves_at) = (Act::Nothing, 0.0);
        }
        doing
    }

    fn classify(&self, reason: String) -> Progress {
        Progress::Impossible(reason)
    }

    fn time_left(&self) -> Option<Duration> {
        match self.doing {
            _ if self.braking.is_some() => None,
            Act::Driving => Duration::try_from_secs_f64(match (self.way.as_ref()?, self.dynamics) {
                (way, Some((dynamics, _))) => self.profile(way, dynamics).seconds(),
                (way, None) => self.seconds_without_dynamics(way),
            })
            .ok(),
            Act::Working(left) => Some(left),
            Act::Nothing | Act::Charging(_) => None,
        }
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.speed = self
            .top_speed
            .min(parameters.speed_limit().unwrap_or(f64::INFINITY));
    }

    fn pose(&self) -> Pose {
        Pose::new(self.place, self.heading)
    }

    fn rides_lifts(&self) -> bool {
        self.map.is_some()
    }

    fn battery(&self) -> Option<f64> {
        self.battery.map(|battery| battery.level())
    }
}

#[cfg(test)]
mod tests {
    use fleet_core::{BatterySpec, RobotId, RobotSpec, TaskId, TaskSpec};

    use super::*;

    fn body(joules: f64, start: Instant) -> Simulated {
        let mut spec = RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0));
        spec.speed = 2.0;
        spec.battery = Some(BatterySpec {
            capacity: joules,
            level: 1.0,
            reserve: 0.0,
            per_metre: 1.0,
            per_second: 0.0,
        });
        Simulated::new(&Robot::new(spec).unwrap(), Duration::from_secs(10), start)
    }

    #[test]
    fn it_drives_works_and_charges() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs_f64(seconds);
        let mut body = body(20.0, start);
        body.drive(Place::at(10.0, 0.0), start);
        assert_eq!(
            (body.look(at(1.0)), body.pose().place),
            (Doing::Busy, Place::at(2.0, 0.0))
        );
        assert_eq!(
            (body.look(at(6.0)), body.pose().place),
            (Doing::Finished, Place::at(10.0, 0.0))
        );
        assert_eq!(body.battery(), Some(0.5));
        let stop = Stop::at(Place::at(10.0, 0.0)).lasting(Duration::from_secs(3));
        let task = Task::new(TaskSpec::new(TaskId::from_u128(1), vec![stop])).unwrap();
        body.execute(&task, &stop, at(6.0));
        assert_eq!(
            (body.look(at(8.0)), body.look(at(9.0))),
            (Doing::Busy, Doing::Finished)
        );
        body.charge(0.9, at(9.0));
        assert_eq!(
            (body.look(at(12.0)), body.look(at(13.5))),
            (Doing::Busy, Doing::Finished)
        );
    }

    #[test]
    fn the_body_finishes_when_it_said() {
        let start = Instant::now();
        let mut body = body(20.0, start);
        assert_eq!(body.time_left(), None);
        body.drive(Place::at(10.0, 0.0), start);
        let looked = start + Duration::from_secs(1);
        body.look(looked);
        assert_eq!(body.time_left(), Some(Duration::from_secs(4)));
        assert_eq!(body.look(looked + Duration::from_secs(4)), Doing::Finished);
        assert_eq!(body.time_left(), None);
    }

    #[test]
    fn a_way_grows_without_a_stop_until_a_halt() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut body = body(100.0, start);
        body.follow(Point::new(4.0, 0.0), start);
        assert!(body.extend(Point::new(4.0, 4.0), at(1)));
        assert_eq!(
            (body.look(at(3)), body.pose().place),
            (Doing::Busy, Place::at(4.0, 2.0))
        );
        // It has stood at the end of its way since second 4.
        assert!(body.extend(Point::new(0.0, 4.0), at(9)));
        assert_eq!(
            (body.look(at(10)), body.pose().place),
            (Doing::Busy, Place::at(2.0, 4.0))
        );
        body.halt(at(10));
        assert!(!body.extend(Point::new(0.0, 0.0), at(10)));
        assert_eq!(
            (body.look(at(20)), body.pose().place),
            (Doing::Finished, Place::at(2.0, 4.0))
        );
    }

    #[test]
    fn a_body_with_dynamics_turns_before_it_sets_out_and_brakes_after_a_halt() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs_f64(seconds);
        let dynamics = Dynamics::new(1.0, std::f64::consts::FRAC_PI_2).unwrap();
        let mut body = body(100.0, start).with_dynamics(dynamics, Duration::from_secs(1));
        body.drive(Place::at(0.0, 20.0), start);
        let mut look = |seconds, halts| {
            let doing = body.look(at(seconds));
            if halts {
                body.halt(at(seconds));
            }
            (
                doing,
                (body.pose().place.point().unwrap().y() * 100.0).round() / 100.0,
            )
        };
        assert_eq!(look(1.0, false), (Doing::Busy, 0.0));
        assert_eq!(look(4.0, true), (Doing::Busy, 4.0));
        assert_eq!(look(4.5, false), (Doing::Busy, 4.75));
        assert_eq!(look(5.1, false), (Doing::Finished, 5.0));
    }

    #[test]
    fn an_empty_battery_is_a_failure() {
        let start = Instant::now();
        let mut body = body(4.0, start);
        body.drive(Place::at(10.0, 0.0), start);
        assert_eq!(body.look(start + Duration::from_secs(2)), Doing::Busy);
        assert!(matches!(
            body.look(start + Duration::from_secs(3)),
            Doing::Failed(_)
        ));
    }
}
