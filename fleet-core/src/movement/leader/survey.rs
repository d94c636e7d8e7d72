//! What allocation must know of the floor: which robots will not move, in which part each of the others is, and
//! where robots queue.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::dispatcher::Dispatcher;
use super::queues::{Queues, Waits};
use super::robots::Tracked;
use super::waits::{BLOCKED, Scene};
use crate::condition::{Blockage, Condition};
use crate::ids::RobotId;
use crate::movement::division::{Division, Fits, Obstacles};
use crate::movement::message::Intent;
use crate::movement::roadmap::is_on;
use crate::movement::table::Base;
use crate::sorted::SortedMap;
use crate::time::Time;

/// Within this many metres of where it was stopped, a robot still stands before the obstacle.
const AT_OBSTACLE: f64 = 1.5;

/// The floor at one moment.
#[derive(Debug)]
pub(crate) struct Survey {
    pub(crate) division: Arc<Division>,
    /// The part of each robot that is heard. `None` for one that will not move.
    pub(crate) robots: SortedMap<RobotId, Option<u32>>,
    pub(crate) queues: Queues,
}

#[derive(Clone, Default, Debug)]
pub(super) struct Surveyor {
    /// When the next survey is due, and how many robots held floor at the last.
    next: Time,
    holders: usize,
    /// The robots that should have finished a step: its number, and since when.
    overdue: SortedMap<RobotId, (u32, Time)>,
    /// The waits at the bottlenecks, and when they were measured.
    waits: (Waits, Time),
    /// The latest division, what it was made from, and how many there were.
    division: Option<Arc<Division>>,
    obstacles: Obstacles,
    fits: Fits,
    pub(super) divisions: u64,
}

impl Surveyor {
    /// Surveys the floor once in a heartbeat, and at once after a change of the closures or a new robot.
    pub(super) fn survey(
        &mut self,
        scene: &Scene<'_>,
        dispatcher: &Dispatcher,
        pace: Option<u16>,
        condition: &dyn Fn(RobotId) -> Option<Condition>,
    ) -> Option<Survey> {
        let (table, now) = (scene.table, scene.now);
        if now < self.next
            && self.obstacles.closures == table.head.closures
            && self.holders == table.bases.len()
        {
            return None;
        }
        let holders = || {
            let tracked = |(robot, base)| Some((robot, base, scene.robots.get(&robot)?));
            table.holders().filter_map(tracked)
        };
        // A new leader cannot tell yet whether such a robot is dead. Meanwhile the others go by their last briefing.
        if holders().any(|(robot, _, tracked)| tracked.report.is_none() && scene.hears(robot)) {
            return None;
        }
        (self.next, self.holders) = (now + scene.config.heartbeat, table.bases.len());
        let (before, mut fixed) = (core::mem::take(&mut self.overdue), Vec::new());
        for (robot, base, tracked) in holders() {
            let mut is_stalled = false;
            if is_overdue(base, tracked, scene) && !matches!(condition(robot), Some(Condition::Waiting(_))) {
                let known = before.get(&robot).filter(|(step, _)| *step == base.first);
                let since = known.map_or(now, |(_, since)| *since);
                self.overdue.insert(robot, (base.first, since));
                is_stalled = now.since(since) >= BLOCKED;
            }
            // A gap in the radio is no reason to move tasks. A robot that is silent for longer has lost its own.
            let is_lost = tracked.report.is_none() || now.since(tracked.heard) > scene.config.lease.guard();
            let stands = match condition(robot) {
                // A robot is still called blocked while it tries another side of an obstacle, but it does move then.
                Some(Condition::Blocked(Blockage::Obstacle(drive))) => {
                    base.lines().any(|line| is_on(drive.at, line, AT_OBSTACLE))
                }
                Some(Condition::Blocked(_)) => true,
                None | Some(Condition::Silent { .. }) => false,
                Some(condition) => condition.is_stuck() && tracked.intent() == Intent::Stand,
            };
            if is_lost || is_stalled || stands {
                fixed.push((robot, base.clone()));
            }
        }
        let closures = table.head.closures.clone();
        let obstacles = Obstacles { closures, fixed };
        if obstacles != self.obstacles {
            (self.obstacles, self.division) = (obstacles, None);
        }
        let fit = |(robot, base, tracked): (RobotId, &Base, &Tracked)| {
            let kind = tracked.kind.filter(|kind| *kind > 0)?;
            // A robot beside the roadmap will come back to the part that it was in.
            let part = base.end().map(|end| scene.kinds.part(kind, end));
            Some((
                robot,
                part.map(|part| (kind, part)).or(self
                    .fits
                    .get(&robot)
                    .copied()
                    .filter(|(its, _)| *its == kind))?,
            ))
        };
        let fits: Fits = holders().filter_map(fit).collect();
        let is_current = |division: &Arc<Division>| division.is_for(dispatcher.kinds()) && fits == self.fits;
        if !self.division.as_ref().is_some_and(is_current) {
            (self.divisions, self.fits) = (self.divisions + 1, fits);
            let barred = self.barred_lanes(scene);
            let division = Division::new(
                self.divisions,
                dispatcher.kinds().clone(),
                self.fits.clone(),
                (barred, self.obstacles.clone()),
            );
            self.division = Some(Arc::new(division));
        }
        let division = self.division.clone()?;
        let place = |(robot, base, tracked): (RobotId, &Base, &Tracked)| {
            let is_fixed = self.is_fixed(robot);
            // A robot that must stop will not get to its end, which may lie under the other body.
            let end = base.end().filter(|_| !tracked.must_stop);
            let tip = base.tip().zip(end).filter(|_| !is_fixed);
            let part = tip.map_or(division.main(), |(tip, end)| division.part_at(tip.point, end));
            (!is_fixed || scene.hears(robot)).then_some((robot, (!is_fixed).then_some(part)))
        };
        let robots = holders().filter_map(place).collect();
        let queues = self.measure_queues(scene, dispatcher, pace);
        Some(Survey {
            division,
            robots,
            queues,
        })
    }

    /// A term has ended. The time until the next begins is no robot's wait.
    pub(super) fn forget_waits(&mut self) {
        self.overdue = SortedMap::new();
        self.waits = Default::default();
    }

    /// Whether `robot` will not move.
    fn is_fixed(&self, robot: RobotId) -> bool {
        self.obstacles
            .fixed
            .binary_search_by_key(&robot, |(fixed, _)| *fixed)
            .is_ok()
    }

    fn measure_queues(&mut self, scene: &Scene<'_>, dispatcher: &Dispatcher, pace: Option<u16>) -> Queues {
        // A robot keeps its place in a queue while it is silent or must stand, but no other waits for it.
        let robots = scene.robots.iter();
        let robots: Vec<_> = robots
            .filter(|(robot, _)| scene.hears(**robot) && !self.is_fixed(**robot))
            .collect();
        let stands = |robot| {
            scene
                .table
                .bases
                .get(robot)
                .is_some_and(|base| base.steps.is_empty())
        };
        let ahead = robots
            .iter()
            .filter(|(_, it)| it.goal.is_some())
            .map(|(robot, _)| (**robot, dispatcher.bottleneck_ahead(**robot), stands(*robot)));
        let (waits, measured) = &mut self.waits;
        waits.note(ahead, scene.now.since(core::mem::replace(measured, scene.now)));
        let speed = robots.iter().map(|(_, it)| it.speed()).sum::<f64>() / robots.len().max(1) as f64;
        waits.queues(
            dispatcher.router.layout.clone(),
            speed * 100.0 / f64::from(pace.unwrap_or(100)),
        )
    }

    /// The lanes that no robot will get, each with the cause.
    fn barred_lanes(&self, scene: &Scene<'_>) -> SortedMap<u32, Blockage> {
        let (roadmap, zones) = (&scene.kinds.rules.roadmap, &scene.kinds.zones);
        let (lanes, mut barred) = (0..roadmap.lane_count() as u32, SortedMap::new());
        let mut bar = |lane: u32, cause: &Blockage| {
            // The planner lets no robot into a zone that it might not get across.
            let planned = zones.planned.lane(lane);
            let is_in_hub = planned.from == planned.to;
            let entrances = if is_in_hub {
                zones.planned.lanes_to(planned.to)
            } else {
                &[]
            };
            for lane in entrances.iter().chain([&lane]) {
                barred.entry(*lane).or_insert_with(|| cause.clone());
            }
        };
        for closure in &self.obstacles.closures {
            let cause = Blockage::Closure(closure.name.clone());
            let closed = lanes
                .clone()
                .filter(|lane| closure.bars(roadmap, *lane, roadmap.radius()));
            closed.for_each(|lane| bar(lane, &cause));
        }
        for (robot, base) in &self.obstacles.fixed {
            let cause = Blockage::Robot(*robot);
            let held = scene
                .kinds
                .lanes_held(base, base.radius())
                .into_iter()
                .chain(scene.kinds.lanes_sighted(base));
            held.filter(|(_, size)| *size == 0)
                .for_each(|(lane, _)| bar(lane, &cause));
        }
        barred
    }
}

/// Whether a robot that may drive is late with its step, or has not got onto the roadmap. A lift takes its own time.
fn is_overdue(base: &Base, tracked: &Tracked, scene: &Scene<'_>) -> bool {
    let rides = base.steps.first().is_some_and(|step| step.by_lift);
    let is_late = base.end().is_none() || !tracked.delay(base, &scene.kinds.rules, scene.now).is_zero();
    is_late && !rides && tracked.intent() != Intent::Stand && scene.table.is_started()
}
