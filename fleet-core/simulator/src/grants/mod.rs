//! What traffic control costs: whole fleets with grants, beside ghosts that pass through each other.
//!
//! Robots drive at 1 m/s, and each has its own list of goals. One witness grants the floor. A report and its grant take
//! about 0.2 s together, and 1 % of the frames are lost. Bodies have a model, or are ideal. With grants, an ideal body
//! stalls for 0.3 to 1.3 s before 3 % of its steps.

mod course;
mod stored;
mod tally;

use std::error::Error;
use std::fmt;
use std::time::{Duration, Instant};

use fleet_core::movement::Rules;
use fleet_core::sim::{Arrivals, BodyModel, Mishap, Setup, Sim, Trouble};
use fleet_core::travel::Dynamics;
use fleet_core::{Node, NodeId, Place, Robot, RobotSpec, Time};

pub use self::course::Course;
use self::stored::Stored;
use self::tally::{Tally, robot_id};
use crate::scenario::Deployment;

/// The share of the roadmap's radius by which a body may be off its line.
const TOLERANCE: f64 = 0.125;

/// What a run has come to.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Figures {
    /// The goals at which robots have arrived.
    pub goals: u64,
    /// The longest time from one goal to the next, also of a trip that has not ended.
    pub longest_trip: Duration,
    /// How often two bodies overlapped.
    pub overlaps: u64,
    /// By which share the times of trips that robots plan and bid with are above the real ones, all trips together.
    pub bias: f64,
    /// The bytes of the floor table that the witness has stored.
    pub stored: u64,
    /// The longest time in which it stored no change of that table.
    pub longest_pause: Duration,
    /// The real time of the run.
    pub wall: Duration,
}

/// The runs of one course. As text it is a row of a table in Markdown, below [`Comparison::HEAD`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// The run without traffic control.
    pub ghosts: Figures,
    /// The run with it.
    pub grants: Figures,
    name: String,
    robots: usize,
}

impl Comparison {
    /// The head of the table.
    pub const HEAD: &str = "\
| course | robots | goals of ghosts | with grants | of ghosts | longest trip, s | of ghosts, s | overlaps | of ghosts | bias of bids | run time, s |
|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|";

    /// Runs `course` with ideal bodies for `duration`, without traffic control and with it. `seed` draws losses, delays and stalls.
    ///
    /// # Errors
    /// If the simulation refuses the course, or a task ends before its last goal.
    pub fn run(course: &Course, duration: Duration, seed: u64) -> Result<Self, Box<dyn Error>> {
        Comparison::run_with(course, None, duration, seed)
    }

    /// Like [`run`](Self::run), with bodies that brake with 0.5 m/s² and turn with 1.5 rad/s.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn run_braking(
        course: &Course,
        growing_drives: bool,
        duration: Duration,
        seed: u64,
    ) -> Result<Self, Box<dyn Error>> {
        let model = BodyModel::new(Dynamics::new(0.5, 1.5)?).with_growing_drives(growing_drives);
        let mut comparison = Comparison::run_with(course, Some(model), duration, seed)?;
        comparison.name += if growing_drives {
            ", braking"
        } else {
            ", braking, fixed drives"
        };
        Ok(comparison)
    }

    fn run_with(
        course: &Course,
        model: Option<BodyModel>,
        duration: Duration,
        seed: u64,
    ) -> Result<Self, Box<dyn Error>> {
        let (rules, end) = (rules(course)?, Time::ZERO + duration);
        let new = |setup| -> Result<Sim, Box<dyn Error>> {
            let mut sim = Sim::new(setup)?;
            model.into_iter().for_each(|model| sim.set_bodies(model));
            Ok(sim)
        };
        let mut free = fleet(course, seed)?;
        if let Some((model, robot)) = model.zip(free.robots.first()) {
            free.travel = Box::new(course.quick_ways().with_dynamics(model.dynamics(), robot.speed()));
        }
        let mut ghosts = new(free)?;
        ghosts.count_overlaps(rules.body_radius());
        let ghosts = drive(&mut ghosts, &mut Tally::new(course), course, end)?;
        let mut grants = new(fleet(course, seed)?)?.with_movement(rules)?;
        grants.delay_steps(0.03, Duration::from_millis(300), Duration::from_millis(1300));
        Ok(Comparison {
            ghosts,
            grants: drive(&mut grants, &mut Tally::new(course), course, end)?,
            name: course.name().to_owned(),
            robots: course.robots(),
        })
    }

    /// Returns the goals with grants as a share of those of ghosts.
    pub fn share(&self) -> f64 {
        self.grants.goals as f64 / self.ghosts.goals.max(1) as f64
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Comparison { ghosts, grants, .. } = self;
        write!(
            f,
            "| {} | {} | {} | {} | {:.1} % | {:.0} | {:.0} | {} | {} | {:+.1} % | {:.1} |",
            self.name,
            self.robots,
            ghosts.goals,
            grants.goals,
            100.0 * self.share(),
            grants.longest_trip.as_secs_f64(),
            ghosts.longest_trip.as_secs_f64(),
            grants.overlaps,
            ghosts.overlaps,
            100.0 * grants.bias,
            grants.wall.as_secs_f64(),
        )
    }
}

/// Returns for how long no robot gets new floor after the leader of three witnesses has died. No link goes down, so the
/// others must wait until they miss it. Frames take as long as on a good local network.
///
/// # Errors
/// As [`Comparison::run`], or if no witness grants floor within a minute.
pub fn takeover(course: &Course, seed: u64) -> Result<Duration, Box<dyn Error>> {
    let mut setup = fleet(course, seed)?;
    setup.faults = Default::default();
    setup.config.witnesses = (1..=3).map(|k| NodeId::from_u128(u128::MAX - k)).collect();
    // Each seed meets the leader's heartbeat at another moment.
    let at = Time::from_secs(20) + Duration::from_millis(seed % 10 * 100);
    let (node, what) = (
        setup.config.witnesses[0],
        Trouble::Crash {
            restart: None,
            memory: true,
        },
    );
    setup.mishaps.push(Mishap { node, at, what });
    let (mut sim, mut tally) = (
        Sim::new(setup)?.with_movement(rules(course)?)?,
        Tally::new(course),
    );
    // By then the last grants of the dead leader have arrived.
    let settled = at + Duration::from_millis(500);
    drive(&mut sim, &mut tally, course, settled)?;
    let before = tally.ends.clone();
    while tally.ends == before && sim.step(at + Duration::from_secs(60), &mut tally) {}
    match tally.ends == before {
        true => Err("no witness has granted floor after the leader's death".into()),
        false => Ok(sim.now().since(at)),
    }
}

fn rules(course: &Course) -> Result<Rules, Box<dyn Error>> {
    let roadmap = course.roadmap();
    Ok(Rules::new(roadmap.clone(), TOLERANCE * roadmap.radius())?)
}

fn fleet(course: &Course, seed: u64) -> Result<Setup, Box<dyn Error>> {
    let starts = course.starts.iter().enumerate();
    let robots = starts.map(|(k, start)| Robot::new(RobotSpec::new(robot_id(k), Place::Point(*start))));
    let mut setup = Setup::new(
        Deployment::default().config,
        course.travel(),
        robots.collect::<Result<_, _>>()?,
        Arrivals::Timed(Vec::new()),
    );
    // Twice this, and the wait for the next write of the table, make 0.2 s.
    setup.faults.delay_min = Duration::from_millis(75);
    setup.faults.delay_max = Duration::from_millis(100);
    setup.faults.loss = 0.01;
    setup.seed = seed;
    Ok(setup)
}

fn drive(
    sim: &mut Sim,
    tally: &mut Tally<'_>,
    course: &Course,
    end: Time,
) -> Result<Figures, Box<dyn Error>> {
    let (began, mut travel) = (Instant::now(), course.travel());
    let mut stored = Stored::default();
    while sim.step(end, tally) {
        stored.look(sim);
        while let Some((robot, from, to)) = tally.arrivals.pop() {
            let body = sim.nodes().filter_map(Node::body).nth(robot);
            let way = travel.distance(from.into(), to.into()).zip(body);
            tally.plan_trip(robot, way.map(|(metres, body)| metres / body.speed()));
        }
        if let Some(failure) = tally.failure.take() {
            return Err(failure.into());
        }
        while let Some(task) = tally.next_task()? {
            sim.add_task(task, tally);
        }
    }
    Ok(Figures {
        goals: tally.goals,
        longest_trip: tally.longest_trip(end),
        overlaps: sim
            .overlaps()
            .ok_or("the simulation has counted no overlaps")?
            .count,
        bias: tally.bias(),
        stored: stored.bytes,
        longest_pause: stored.longest_pause,
        wall: began.elapsed(),
    })
}
