//! Books each second that a robot waits to a cause, while a run goes.

use std::collections::BTreeMap;

use fleet_core::drive::Standstill;
use fleet_core::resource::{Change, Purpose, Resource};
use fleet_core::sim::{BodyView, Doing, Happening, Sim};
use fleet_core::{Blockage, Condition, Event, Node, NodeId, Point};

use super::buckets::Buckets;
use super::cause::Cause;
use super::jams::Jams;
use crate::report::Rooms;
use crate::simulate::input::Input;

/// The seconds between two looks at the bodies. These count their seconds exactly: a look only finds the cause.
const PERIOD: f64 = 1.0;
/// Fewer seconds are a rounding error.
const NOTHING: f64 = 1e-9;
/// Crowds and obstacles within this many metres of an earlier one count as that.
const SAME_SPOT: f64 = 8.0;
/// The report shows this many waits. They take about 2 MB of the page.
const SHOWN: usize = 100_000;

pub(crate) struct Waits {
    /// Only with traffic control.
    jams: Option<Jams>,
    resources: Vec<Resource>,
    /// The resources that each robot has last asked for on its way.
    wanted: BTreeMap<NodeId, Vec<String>>,
    spots: (Buckets, Vec<Point>),
    looked: f64,
    robots: Vec<Account>,
    seconds: BTreeMap<Cause, f64>,
    /// The idle seconds in which robots had no goal because no charger was free.
    without_charger: f64,
    /// How many more waits the report can show.
    room: usize,
}

#[derive(Default)]
struct Account {
    /// The robot's seconds of waiting and of being idle at the last look, and the cause of its wait then.
    waiting: f64,
    idle: f64,
    cause: Option<Cause>,
    shown: Vec<(f64, f64, Cause)>,
}

impl Waits {
    /// Single waits are only kept `for_report`.
    pub(crate) fn new(input: &Input, for_report: bool) -> Self {
        let resources = &input.scenario.deployment.config.resources;
        let travel = || input.travel(&crate::run::Choices::default());
        Waits {
            jams: input
                .control
                .rules()
                .map(|rules| Jams::new(rules, resources, travel())),
            resources: resources.clone(),
            wanted: BTreeMap::new(),
            spots: (Buckets::new(SAME_SPOT, []), Vec::new()),
            looked: 0.0,
            robots: input.scenario.robots.iter().map(|_| Account::default()).collect(),
            seconds: BTreeMap::new(),
            without_charger: 0.0,
            room: if for_report { SHOWN } else { 0 },
        }
    }

    pub(crate) fn observe(&mut self, happening: &Happening<'_>) {
        if let Happening::Event { node, event } = happening
            && let Event::Resource {
                purpose: Purpose::Way,
                change: Change::Waiting(names),
            } = event
        {
            self.wanted.insert(*node, names.clone());
        }
    }

    pub(crate) fn after_step(&mut self, sim: &Sim) {
        if sim.now().as_secs_f64() >= self.looked + PERIOD {
            self.look(sim);
        }
    }

    /// Books the waits since the last look.
    pub(crate) fn look(&mut self, sim: &Sim) {
        let now = sim.now().as_secs_f64();
        let span = [std::mem::replace(&mut self.looked, now), now];
        let bodies: Vec<BodyView> = sim.bodies().collect();
        let waited: Vec<f64> = bodies
            .iter()
            .enumerate()
            .map(|(robot, body)| self.take_seconds(robot, body))
            .collect();
        let cause = |robot: usize| (waited[robot] > NOTHING).then(|| self.stated_cause(sim, &bodies[robot]));
        let mut causes: Vec<Option<Cause>> = (0..bodies.len()).map(cause).collect();
        if let Some(jams) = &mut self.jams {
            jams.explain(span, &bodies, &mut causes);
        }
        for (robot, cause) in causes.into_iter().enumerate() {
            let before = self.robots[robot].cause.take();
            if let Some(cause) = cause {
                let cause = clearest(cause, before, || blockage(sim, &bodies, robot));
                self.book(robot, cause, waited[robot], span);
            }
        }
    }

    fn take_seconds(&mut self, robot: usize, body: &BodyView) -> f64 {
        let (account, time) = (&mut self.robots[robot], body.time);
        let idle = time.idle - std::mem::replace(&mut account.idle, time.idle);
        let queued = if lacks_charger(body) { idle } else { 0.0 };
        self.without_charger += queued;
        queued + time.waiting - std::mem::replace(&mut account.waiting, time.waiting)
    }

    /// The cause that the robot itself knows.
    fn stated_cause(&self, sim: &Sim, body: &BodyView) -> Cause {
        match body.standstill {
            _ if lacks_charger(body) => Cause::Chargers,
            Some(Standstill::Resource) => self.awaited(sim, body).unwrap_or(Cause::Fleet),
            Some(Standstill::Blocked) => body
                .place
                .and_then(|place| place.point())
                .map_or(Cause::NoWay, Cause::Obstacle),
            Some(Standstill::Release) => Cause::Release,
            Some(Standstill::Team) => Cause::Team,
            Some(Standstill::Path) => Cause::NoWay,
            _ => Cause::Fleet,
        }
    }

    /// Of the resources that a robot has asked for together, the one with the most demand for each slot.
    fn awaited(&self, sim: &Sim, body: &BodyView) -> Option<Cause> {
        let names = self.wanted.get(&body.robot.node())?;
        let busiest = || {
            let leader = leader(sim)?;
            let usages = leader
                .resource_usage(sim.clock_of(leader.id()))
                .filter(|it| names.contains(&it.resource.name));
            let busiest =
                usages.max_by_key(|it| (it.holders.len() + it.waiting.len()) / it.resource.capacity as usize);
            Some(&busiest?.resource.name)
        };
        let name = (names.len() > 1).then(busiest).flatten().or(names.first())?;
        let index = self
            .resources
            .iter()
            .position(|resource| resource.name == *name)?;
        Some(Cause::of_resource(&self.resources, index))
    }

    fn book(&mut self, robot: usize, mut cause: Cause, seconds: f64, [since, now]: [f64; 2]) {
        if let Cause::Crowd(point) | Cause::Obstacle(point) = &mut cause {
            *point = self.spot(*point);
        }
        *self.seconds.entry(cause).or_default() += seconds;
        let account = &mut self.robots[robot];
        account.cause =
            Some(cause).filter(|cause| !matches!(cause, Cause::Fleet | Cause::Release | Cause::Team));
        match account.shown.last_mut() {
            _ if 2.0 * seconds < now - since => {}
            Some((_, until, known)) if *until == since && *known == cause => *until = now,
            _ if self.room > 0 => {
                account.shown.push((since, now, cause));
                self.room -= 1;
            }
            _ => {}
        }
    }

    fn spot(&mut self, point: Point) -> Point {
        let (buckets, points) = &mut self.spots;
        if let Some(known) = buckets.nearest(point) {
            return points[known];
        }
        buckets.add(points.len(), point);
        points.push(point);
        point
    }

    pub(super) const fn seconds(&self) -> &BTreeMap<Cause, f64> {
        &self.seconds
    }

    pub(super) const fn without_charger(&self) -> f64 {
        self.without_charger
    }

    pub(crate) fn add_to(&self, rooms: &mut Rooms, input: &Input) {
        let causes: Vec<Cause> = self.seconds.keys().copied().collect();
        let numbered = |&(from, until, cause): &(f64, f64, Cause)| {
            (from, until, causes.partition_point(|other| *other < cause))
        };
        rooms.set_waits(
            causes.iter().map(|cause| cause.describe(input).1).collect(),
            self.robots
                .iter()
                .map(|account| account.shown.iter().map(numbered).collect()),
        );
    }
}

/// The cause that is `found` now, unless that is vague. A wait that goes on after its place has cleared keeps the cause that
/// it had `before`. The leader is asked last.
fn clearest(found: Cause, before: Option<Cause>, of_leader: impl FnOnce() -> Option<Cause>) -> Cause {
    let mut known = [Some(found), before].into_iter().flatten();
    known
        .find(|cause| !cause.is_vague())
        .or_else(of_leader)
        .or(before)
        .unwrap_or(found)
}

fn leader(sim: &Sim) -> Option<&Node> {
    sim.nodes().find(|node| node.leads(sim.clock_of(node.id())))
}

/// What the leader names for a robot that has stood for long. It knows the sizes of robots, which the bodies' places do not show.
fn blockage(sim: &Sim, bodies: &[BodyView], robot: usize) -> Option<Cause> {
    let leader = leader(sim)?;
    match leader.condition(sim.clock_of(leader.id()), bodies[robot].robot)? {
        Condition::Blocked(Blockage::Robot(other)) => {
            let is_broken = |body: &BodyView| body.robot == other && body.doing == Doing::Broken;
            bodies.iter().position(is_broken).map(Cause::Broken)
        }
        Condition::Blocked(
            Blockage::NoWay | Blockage::NoRoom(..) | Blockage::Closure(_) | Blockage::OffRoadmap,
        ) => Some(Cause::NoWay),
        _ => None,
    }
}

fn lacks_charger(body: &BodyView) -> bool {
    body.needs_charge && body.doing == Doing::Idle && body.goal.is_none()
}
