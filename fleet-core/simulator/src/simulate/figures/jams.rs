//! Finds the place that holds up a robot which waits for floor.
//!
//! This judges only from where the bodies are, and asks the planner nothing. A robot waits for the next passage on its way
//! that another robot is in, or for its station if that is taken: of the two, for the one that is taken more often.
//! Robots that stand together form a crowd, and share its most common cause. So a robot that a queue has walled in counts for
//! the place of that queue.

use std::collections::BTreeMap;

use fleet_core::drive::Standstill;
use fleet_core::movement::Rules;
use fleet_core::resource::Resource;
use fleet_core::sim::{BodyView, Doing};
use fleet_core::{Place, Point, Travel};

use super::buckets::Buckets;
use super::cause::Cause;
use super::groups::Groups;
use super::passages::Passages;

/// Robots within this many steps of the roadmap hinder each other. Floor is granted about twice as far ahead.
const NEAR: f64 = 2.5;
/// A robot can wait for a passage that is up to this many metres ahead.
const AHEAD: f64 = 30.0;
/// How often a place is taken is a mean over about this many seconds.
const MEMORY: f64 = 120.0;

pub(super) struct Jams {
    passages: Passages,
    /// By passage.
    causes: Vec<Cause>,
    resources: Vec<Resource>,
    groups: Groups,
    travel: Box<dyn Travel>,
    /// By robot: where it was when its way was last looked at, its goal, and the passages ahead.
    ways: BTreeMap<usize, (Point, Point, Vec<Cause>)>,
    /// The share of the recent time in which each place was taken, as of a moment.
    shares: BTreeMap<Cause, (f64, f64)>,
}

/// The floor at one moment. Robots are named by their indices.
struct Scene<'a> {
    bodies: &'a [BodyView],
    robots: Buckets,
    users: BTreeMap<Cause, Vec<usize>>,
}

impl Jams {
    pub(super) fn new(rules: &Rules, resources: &[Resource], travel: Box<dyn Travel>) -> Self {
        Jams {
            passages: Passages::new(rules.roadmap()),
            groups: Groups::new(rules),
            causes: Vec::new(),
            resources: resources.to_vec(),
            travel,
            ways: BTreeMap::new(),
            shares: BTreeMap::new(),
        }
    }

    /// Looks at the `bodies`, which stand for the time from `since` to `now`. Of the robots with a [`Cause::Fleet`], this
    /// finds out whether something else holds them up.
    pub(super) fn explain(
        &mut self,
        [since, now]: [f64; 2],
        bodies: &[BodyView],
        causes: &mut [Option<Cause>],
    ) {
        let scene = self.scene(bodies);
        for place in scene.users.keys() {
            let (share, at) = self.shares.entry(*place).or_default();
            (*share, *at) = (
                *share * libm::exp((*at - now) / MEMORY) + (now - since) / MEMORY,
                now,
            );
        }
        let mut is_judged: Vec<bool> = causes.iter().map(|cause| *cause != Some(Cause::Fleet)).collect();
        for first in 0..bodies.len() {
            if is_judged[first] {
                continue;
            }
            let (crowd, beside) = self.crowd(&scene, first, &mut is_judged);
            let own: Vec<_> = crowd.iter().map(|robot| self.own_cause(&scene, *robot)).collect();
            let others = beside
                .iter()
                .filter_map(|robot| self.cause_of_stay(bodies, *robot).or(causes[*robot]));
            let shared = most_common(own.iter().flatten().copied()).or_else(|| most_common(others));
            for (robot, own) in crowd.into_iter().zip(own) {
                // Queues for different stations can stand side by side.
                let queued = own.filter(|own| Some(*own) == self.station(&bodies[robot]));
                let met = || point(bodies[robot].place).filter(|here| scene.robots.near(*here).len() > 1);
                causes[robot] = queued
                    .or(shared)
                    .or_else(|| met().map(Cause::Crowd))
                    .or(causes[robot]);
            }
        }
    }

    fn near(&self) -> f64 {
        NEAR * self.passages.step()
    }

    fn scene<'a>(&mut self, bodies: &'a [BodyView]) -> Scene<'a> {
        let points = bodies
            .iter()
            .enumerate()
            .filter_map(|(robot, body)| Some((robot, point(body.place)?)));
        let mut users = BTreeMap::<Cause, Vec<usize>>::new();
        for (robot, here) in points.clone() {
            let is_there = point(bodies[robot].goal).is_some_and(|goal| goal.distance(here) <= self.near());
            let station = is_there.then(|| self.station(&bodies[robot])).flatten();
            for place in self.passage(here).into_iter().chain(station) {
                users.entry(place).or_default().push(robot);
            }
        }
        Scene {
            bodies,
            robots: Buckets::new(2.0 * self.near(), points),
            users,
        }
    }

    fn passage(&mut self, here: Point) -> Option<Cause> {
        if let Some(group) = self.groups.at(here) {
            // A robot's wait for the lease of a door in the group is booked to that door too.
            return Cause::of_zone(&self.resources, &[here]).or(Some(group));
        }
        let Some(number) = self.passages.at(here) else {
            return Cause::of_zone(&self.resources, &[here]);
        };
        if number == self.causes.len() {
            self.causes
                .push(Cause::of_passage(&self.resources, self.passages.points(number)));
        }
        Some(self.causes[number])
    }

    /// How many robots shut a `passage`. In a narrow one that is one, whatever its resource admits.
    fn capacity(&self, passage: Cause) -> usize {
        match passage {
            Cause::Resource(index) if !self.causes.contains(&passage) => {
                self.resources[index].capacity as usize
            }
            _ => 1,
        }
    }

    /// The station or charger that a robot is bound for, or at.
    fn station(&self, body: &BodyView) -> Option<Cause> {
        match body.doing {
            Doing::ToCharger | Doing::Charging => Some(Cause::Chargers),
            _ => Some(Cause::of_station(&self.resources, point(body.goal)?)),
        }
    }

    /// Why a robot will not move for others.
    fn cause_of_stay(&self, bodies: &[BodyView], robot: usize) -> Option<Cause> {
        match bodies[robot].doing {
            Doing::Working(_) | Doing::Charging => self.station(&bodies[robot]),
            Doing::Broken => Some(Cause::Broken(robot)),
            _ if matches!(
                bodies[robot].standstill,
                Some(Standstill::Release | Standstill::Team)
            ) =>
            {
                self.station(&bodies[robot])
            }
            _ => None,
        }
    }

    /// The robots that wait for floor together with `first`, and the other robots beside them.
    fn crowd(&self, scene: &Scene<'_>, first: usize, is_judged: &mut [bool]) -> (Vec<usize>, Vec<usize>) {
        let (mut crowd, mut beside, mut open) = (Vec::new(), Vec::new(), vec![first]);
        is_judged[first] = true;
        while let Some(robot) = open.pop() {
            crowd.push(robot);
            let near = point(scene.bodies[robot].place)
                .into_iter()
                .flat_map(|here| scene.robots.near(here));
            for (other, _) in near.filter(|(_, metres)| *metres <= self.near()) {
                match std::mem::replace(&mut is_judged[other], true) {
                    true => beside.push(other),
                    false => open.push(other),
                }
            }
        }
        crowd.sort_unstable();
        beside.retain(|robot| crowd.binary_search(robot).is_err());
        (crowd, beside)
    }

    /// What holds up a robot, judged from its own way.
    fn own_cause(&mut self, scene: &Scene<'_>, robot: usize) -> Option<Cause> {
        let body = &scene.bodies[robot];
        let (here, goal) = (point(body.place)?, point(body.goal)?);
        self.look_ahead(robot, here, goal);
        let users = |place: &Cause| {
            scene
                .users
                .get(place)
                .into_iter()
                .flatten()
                .copied()
                .filter(|other| *other != robot)
        };
        let passage = self.ways[&robot]
            .2
            .iter()
            .copied()
            .find(|place| users(place).count() >= self.capacity(*place));
        let station = self
            .station(body)
            .filter(|place| users(place).any(|other| scene.bodies[other].goal == body.goal));
        let places = passage.into_iter().chain(station);
        let place = places.max_by(|a, b| self.shares[a].0.total_cmp(&self.shares[b].0));
        let mut at_goal = scene
            .robots
            .near(goal)
            .into_iter()
            .filter(|(_, metres)| *metres < self.passages.step());
        match place {
            // A robot that works or has broken down in a passage is the reason why that is shut.
            Some(place) => users(&place)
                .find_map(|other| self.cause_of_stay(scene.bodies, other))
                .or(Some(place)),
            None => at_goal.find_map(|(other, _)| self.cause_of_stay(scene.bodies, other)),
        }
    }

    /// Brings the passages ahead of a robot up to date.
    fn look_ahead(&mut self, robot: usize, here: Point, goal: Point) {
        let known = self.ways.get(&robot);
        if known.is_some_and(|(from, to, _)| *to == goal && from.distance(here) <= self.near()) {
            return;
        }
        let paths = self.travel.paths(here.into(), goal.into()).unwrap_or_default();
        let (mut ahead, mut left) = (Vec::new(), AHEAD);
        for line in paths.iter().flat_map(|path| path.windows(2)) {
            let (from, to, length) = (line[0], line[1], line[0].distance(line[1]));
            let mut metres = 0.0;
            while metres < length.min(left) {
                let mix = |a: f64, b: f64| a + (b - a) * metres / length;
                ahead.extend(self.passage(Point::new(mix(from.x(), to.x()), mix(from.y(), to.y()))));
                metres += self.passages.step();
            }
            left -= length;
        }
        ahead.dedup();
        self.ways.insert(robot, (here, goal, ahead));
    }
}

fn point(place: Option<Place>) -> Option<Point> {
    place?.point()
}

fn most_common(causes: impl Iterator<Item = Cause>) -> Option<Cause> {
    let mut counts = BTreeMap::<Cause, usize>::new();
    causes.for_each(|cause| *counts.entry(cause).or_default() += 1);
    counts
        .into_iter()
        .max_by_key(|(_, count)| *count)
        .map(|(cause, _)| cause)
}
