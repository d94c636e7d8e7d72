//! The follower of velocities, with drawn bodies that lag, drift, sway and tell their pose rarely. The true body is judged.

use std::f64::consts::{PI, TAU};
use std::time::Duration;

use fleet_core::drive::velocity::{Follower, Limits, Velocity};
use fleet_core::drive::{BodyCommand, BodyState, Mode, Target};
use fleet_core::{Place, Point, Pose, Progress, Time};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const TICK: Duration = Duration::from_millis(20);
const SECOND: usize = 50;

struct Walker {
    seed: u64,
    random: Xoshiro256PlusPlus,
    follower: Follower,
    sideways: f64,
    lag: f64,
    /// The share of each velocity that it makes.
    gain: f64,
    drift: [f64; 3],
    sway: f64,
    /// The ticks between two poses. `None` if the localisation hangs.
    period: Option<u64>,
    states_age: bool,
    bias: f64,
    lease: Option<Duration>,
    ticks: u64,
    at: [f64; 3],
    velocity: [f64; 3],
    told: Option<(Time, Velocity)>,
    measured: Time,
    state: BodyState,
}

fn walkers() -> impl Iterator<Item = Walker> {
    (0..160).map(|seed| {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let legs = (seed % 2) as f64;
        let mut walker = Walker {
            seed,
            follower: Follower::new(Limits::new(0.8, 0.4 * legs, 1.2).unwrap()),
            sideways: 0.4 * legs,
            lag: random.random_range(0.1..0.45),
            gain: random.random_range(0.85..1.05),
            drift: [(seed % 3).min(1) as f64, legs, legs].map(|has| has * random.random_range(-0.025..0.025)),
            sway: 0.015 * legs,
            period: Some(if seed & 2 == 0 { 25 } else { 5 }),
            states_age: seed & 4 == 0,
            bias: 0.0,
            lease: Some(Duration::from_secs(1)),
            ticks: 0,
            at: [0.0, 0.0, random.random_range(-PI..PI)],
            velocity: [0.0; 3],
            told: None,
            measured: Time::ZERO,
            state: BodyState::default(),
            random,
        };
        walker.run(3);
        walker
    })
}

impl Walker {
    fn now(&self) -> Time {
        Time::ZERO + TICK * self.ticks as u32
    }

    fn point(&self) -> Point {
        Point::new(self.at[0], self.at[1])
    }

    fn speed(&self) -> f64 {
        libm::hypot(self.velocity[0], self.velocity[1])
    }

    fn tick(&mut self) {
        let (now, seconds) = (self.now(), TICK.as_secs_f64());
        if self
            .period
            .is_some_and(|period| self.ticks.is_multiple_of(period))
        {
            let sway = self.sway * libm::sin(now.as_secs_f64() * TAU / 0.8);
            let place = Place::at(self.at[0] + self.bias, self.at[1] + sway);
            (self.state.pose, self.measured) = (Some(Pose::new(place, self.at[2] + 2.0 * sway)), now);
        }
        if self.ticks.is_multiple_of(5) {
            self.state.pose_age = self.states_age.then(|| now.since(self.measured));
            if let Some(left) = self.lease {
                self.follower.renew(left);
            }
            if let Some(go) = self.follower.step(now, &self.state) {
                assert!(go.ahead <= 0.8 && go.left.abs() <= self.sideways + 1e-9 && go.turn.abs() <= 1.2);
                assert!(go.duration <= Duration::from_millis(500));
                self.told = Some((now + go.duration, go));
            }
        }
        self.told.take_if(|(until, _)| now >= *until);
        let told = self.told.map_or([0.0; 3], |(_, go)| [go.ahead, go.left, go.turn]);
        for ((velocity, told), drift) in self.velocity.iter_mut().zip(told).zip(self.drift) {
            *velocity += (self.gain * told + drift - *velocity) * seconds / self.lag;
            // Friction, so that a cart's pose stays the very same.
            if self.gain * told + drift == 0.0 && velocity.abs() < 0.01 {
                *velocity = 0.0;
            }
        }
        let ((sin, cos), [ahead, left, turn]) =
            (libm::sincos(self.at[2]), self.velocity.map(|it| it * seconds));
        self.at = [
            self.at[0] + cos * ahead - sin * left,
            self.at[1] + sin * ahead + cos * left,
            self.at[2] + turn,
        ];
        self.ticks += 1;
    }

    fn run(&mut self, seconds: usize) {
        (0..seconds * SECOND).for_each(|_| self.tick());
    }

    /// Runs until the command ends. The body must stand then.
    #[track_caller]
    fn finish(&mut self, seconds: usize, mut watch: impl FnMut(&Self)) -> Progress {
        for _ in 0..seconds * SECOND {
            self.tick();
            watch(self);
            if self.follower.progress() != Progress::Busy {
                self.assert_below("speed at the end", self.speed(), 0.13);
                return self.follower.progress();
            }
        }
        panic!("seed {}: still busy at {:?}", self.seed, self.at);
    }

    fn set_out(&mut self) {
        assert!(
            self.follower
                .obey(BodyCommand::Drive(Target::new(Place::at(30.0, 0.0))))
        );
        (0..self.random.random_range(6 * SECOND..7 * SECOND)).for_each(|_| self.tick());
        assert!(self.speed() > 0.6);
    }

    #[track_caller]
    fn assert_below(&self, what: &str, value: f64, limit: f64) {
        assert!(
            value <= limit,
            "seed {}: {what} is {value}, and may be {limit}",
            self.seed
        );
    }

    #[track_caller]
    fn assert_stays(&mut self, seconds: usize, metres: f64) {
        let from = self.point();
        for _ in 0..seconds {
            self.run(1);
            self.assert_below("the way from its place", self.point().distance(from), metres);
        }
    }
}

fn distance_to(line: &[Point], point: Point) -> f64 {
    let [(dx, dy), (x, y)] = [line[1], point].map(|it| (it.x() - line[0].x(), it.y() - line[0].y()));
    let share = ((x * dx + y * dy) / (dx * dx + dy * dy)).clamp(0.0, 1.0);
    libm::hypot(x - share * dx, y - share * dy)
}

#[test]
fn a_body_keeps_its_leeway_arrives_faces_the_heading_and_stays() {
    for mut walker in walkers() {
        let (leeway, heading) = (
            walker.random.random_range(0.12..0.3),
            walker.random.random_range(-PI..PI),
        );
        let mut points = vec![walker.point()];
        for k in 0..6 {
            let (sin, cos) = libm::sincos(f64::from(walker.random.random_range(0..8_u8)) * PI / 4.0);
            let metres: f64 = walker.random.random_range(0.1..3.0);
            points.push(Point::new(
                points[k].x() + cos * metres,
                points[k].y() + sin * metres,
            ));
            let mut to = Target::new(points[k + 1].into());
            (to.leeway, to.heading) = (Some(leeway), Some(heading));
            walker.follower.obey(if k == 0 {
                BodyCommand::Follow(to)
            } else {
                BodyCommand::Extend(to)
            });
        }
        let end = walker.finish(60, |it| {
            let offs = points.windows(2).map(|line| distance_to(line, it.point()));
            it.assert_below("the way to its lines", offs.fold(f64::MAX, f64::min), leeway);
        });
        assert_eq!(end, Progress::Finished, "seed {}", walker.seed);
        for _ in 0..30 {
            walker.assert_below("the miss", walker.point().distance(points[6]), 0.1);
            walker.assert_below(
                "the turn",
                libm::remainder(walker.at[2] - heading, TAU).abs(),
                0.1,
            );
            // The robot loop often halts a body that stands.
            walker.follower.obey(BodyCommand::Halt);
            assert_eq!(walker.follower.progress(), Progress::Finished);
            walker.run(2);
        }
    }
}

#[test]
fn a_body_rounds_a_corner_without_a_stop_and_keeps_the_speed_limit() {
    for mut walker in walkers() {
        walker.follower.set_speed_limit(Some(0.5));
        walker
            .follower
            .obey(BodyCommand::Follow(Target::new(Place::at(3.0, 0.0))));
        walker.run(4);
        walker
            .follower
            .obey(BodyCommand::Extend(Target::new(Place::at(3.0, 3.0))));
        walker.finish(20, |it| {
            it.assert_below("speed", it.speed(), 0.56);
            assert!(
                it.point().distance(Point::new(3.0, 0.0)) > 1.0 || it.speed() > 0.08,
                "seed {}",
                it.seed
            );
        });
    }
}

#[test]
fn a_halt_ends_when_the_body_stands_also_if_that_takes_longer_than_stated() {
    for (lag, seconds) in [(0.3, 2), (1.5, 6)] {
        for mut walker in walkers() {
            walker.set_out();
            walker.lag = lag;
            assert!(!walker.follower.obey(BodyCommand::Halt));
            assert_eq!(walker.finish(seconds, |_| ()), Progress::Finished);
            walker.lag = 0.3;
            walker.assert_stays(20, 0.1);
        }
    }
}

#[test]
fn no_velocity_of_a_drive_outlasts_the_lease() {
    for mut walker in walkers() {
        walker.set_out();
        let end = walker.now() + walker.lease.take().unwrap();
        for _ in 0..3 * SECOND {
            walker.tick();
            assert!(
                walker
                    .told
                    .is_none_or(|(until, go)| until <= end || [go.ahead, go.left, go.turn] == [0.0; 3])
            );
        }
    }
}

#[test]
fn no_body_walks_off_after_a_jump_of_its_pose() {
    for jump in [-22.0, 1.0] {
        for mut walker in walkers() {
            walker.bias = jump;
            walker.assert_stays(20, 0.15);
            walker.set_out();
            walker.bias = 0.0;
            walker.assert_stays(20, 0.9);
            assert!(matches!(walker.follower.progress(), Progress::Failed(_)));
        }
    }
}

#[test]
fn a_body_whose_pose_hangs_stops_and_no_new_drive_moves_it() {
    for mut walker in walkers() {
        walker.set_out();
        (walker.period, walker.drift) = (None, [0.0; 3]);
        walker.assert_stays(15, 1.6);
        walker
            .follower
            .obey(BodyCommand::Drive(Target::new(Place::at(30.0, 0.0))));
        walker.assert_stays(15, 0.01);
        assert!(matches!(
            walker.follower.progress(),
            Progress::Failed(_) | Progress::Blocked(_)
        ));
    }
}

#[test]
fn a_body_that_is_held_back_is_blocked_and_goes_on_later() {
    for mut walker in walkers() {
        walker.set_out();
        (walker.gain, walker.drift) = (0.0, [0.0; 3]);
        assert!(matches!(walker.finish(15, |_| ()), Progress::Blocked(_)));
        walker.gain = 1.0;
        walker.set_out();
    }
}

#[test]
fn a_body_stays_where_a_person_has_put_it() {
    for mode in [Mode::Manual, Mode::Fallen, Mode::Automatic] {
        for mut walker in walkers() {
            if mode != Mode::Automatic {
                walker.set_out();
            }
            walker.state.mode = mode;
            for tick in 0..5 * SECOND {
                walker.at[1] += 0.01;
                walker.tick();
                assert!(tick < 3 * SECOND || walker.told.is_none(), "seed {}", walker.seed);
            }
            walker.state.mode = Mode::Automatic;
            walker.assert_stays(20, 0.15);
        }
    }
}

#[test]
fn a_body_that_holds_its_place_gets_no_steps_while_its_localisation_hangs() {
    for mut walker in walkers() {
        walker.bias = 0.03;
        walker.tick();
        walker.period = None;
        walker.run(3);
        assert!(
            walker
                .told
                .is_none_or(|(_, go)| [go.ahead, go.left, go.turn] == [0.0; 3]),
            "seed {}",
            walker.seed
        );
    }
}

#[test]
fn a_small_new_localisation_moves_no_body_that_holds_its_place() {
    for mut walker in walkers() {
        let before = walker.point();
        (walker.bias, walker.state.localisations) = (0.2, 1);
        walker.run(3);
        walker.assert_below("metres moved", walker.point().distance(before), 0.1);
    }
}
