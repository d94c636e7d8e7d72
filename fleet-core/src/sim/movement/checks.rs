//! The promises T1, T2, T4 and T6, checked from the bodies and from what people are told.

use std::time::Duration;

use super::closures::Closures;
use crate::condition::Condition;
use crate::drive::Standstill;
use crate::ids::RobotId;
use crate::movement::{Rules, discs_overlap, reaches};
use crate::place::Point;
use crate::resource::{Purpose, Region};
use crate::sim::happening::{Doing, Happening, Observer};
use crate::sim::world::Sim;
use crate::sorted::SortedMap;
use crate::time::Time;

/// T4: a robot that is on its way for this long after the calm, on a small map, was reported as blocked.
const REPORTED: Duration = Duration::from_secs(200);

#[derive(Default)]
pub(super) struct Checks {
    radius: f64,
    calm: Time,
    /// The robots whose bodies have got a command since the last look.
    commanded: Vec<RobotId>,
    /// What each robot on its way drives to, and since when without a report that it is blocked.
    trips: SortedMap<RobotId, (Doing, Time)>,
    next_look: Time,
    pub(super) closures: Closures,
    pub(super) has_reported: bool,
    pub(super) has_made_way: bool,
    pub(super) has_met_obstacle: bool,
}

impl Checks {
    pub(super) fn new(rules: &Rules, calm: Time) -> Self {
        Checks {
            radius: rules.body_radius(),
            closures: Closures::new(rules.roadmap()),
            calm,
            next_look: calm,
            ..Checks::default()
        }
    }

    /// Returns the promise that is broken, and how.
    pub(super) fn look(&mut self, sim: &Sim) -> Option<(&'static str, String)> {
        self.closures.look(sim);
        while let Some(robot) = self.commanded.pop() {
            let body = sim.slots[sim.index[&robot.node()]].body.as_ref();
            self.has_met_obstacle |= body.is_some_and(|body| body.standstill() == Some(Standstill::Blocked));
            if let Some(other) = self.in_the_way(sim, robot) {
                return Some(("T1", format!("{robot:?} is sent onto floor of {other:?}")));
            }
            if self
                .closures
                .is_entered(&ahead(sim, sim.index[&robot.node()]), sim)
            {
                return Some(("T6", format!("{robot:?} is sent into a closure")));
            }
            if let Some(name) = trespass(sim, robot) {
                return Some(("R1", format!("{robot:?} is sent through {name} without a lease")));
            }
        }
        let now = sim.now();
        if now < self.next_look {
            return None;
        }
        self.next_look = now + Duration::from_secs(5);
        let (leader, shown) = sim.leader()?;
        for (robot, (_, since)) in &mut self.trips {
            if matches!(leader.condition(shown, *robot), Some(Condition::Blocked(_))) {
                (*since, self.has_reported) = (now, true);
            }
            if now.since(self.calm.max(*since)) > REPORTED {
                return Some(("T4", format!("{robot:?} does not arrive, and is not reported")));
            }
        }
        None
    }

    /// Another body that is, or is told to be, where this one is told to drive.
    fn in_the_way(&self, sim: &Sim, robot: RobotId) -> Option<RobotId> {
        let own = sim.index[&robot.node()];
        let body = |slot: usize| sim.slots[slot].body.as_ref();
        let radius = |slot: usize| body(slot).and_then(|body| body.radius()).unwrap_or(self.radius);
        let mut room: Vec<([Point; 2], f64)> = ahead(sim, own)
            .into_iter()
            .map(|line| (line, radius(own)))
            .collect();
        // A body may steer anywhere within its leeway, although this one does so only for an obstacle.
        if let Some(body) = body(own).filter(|body| body.is_driving() && body.footprint.leeway() > 0.0) {
            room.extend(
                body.destination()
                    .map(|end| ([end; 2], radius(own) + body.last_leeway)),
            );
        }
        let meets = |slot: &&usize| {
            let is_near = |its: &[Point; 2]| {
                room.iter()
                    .any(|(line, own)| discs_overlap(*line, *its, (own + radius(**slot)) / 2.0))
            };
            **slot != own && ahead(sim, **slot).iter().any(is_near)
        };
        sim.robots
            .iter()
            .find(meets)
            .map(|slot| sim.slots[*slot].node.id().robot())
    }
}

/// A resource that the body of `robot` is told to drive through, and that its node does not hold.
fn trespass(sim: &Sim, robot: RobotId) -> Option<&String> {
    let slot = sim.index[&robot.node()];
    let (place, lines) = (&sim.slots[slot], ahead(sim, slot));
    // The node ends its permit so early that a halted body stands before the lease is over.
    place.body.as_ref().filter(|body| !body.is_braking())?;
    let grant = place
        .node
        .resource_permit(&Purpose::Way, place.clock.show(sim.now()));
    let is_crossed = |region: &Region| lines.iter().skip(1).any(|line| reaches(*line, *region, 0.0));
    let mut crossed = sim
        .config
        .resources
        .iter()
        .filter(|it| it.regions.iter().any(is_crossed));
    crossed
        .find(|it| grant.is_none_or(|grant| grant.slot(&it.name).is_none()))
        .map(|it| &it.name)
}

/// The lines that the body in `slot` will still drive, or its point.
pub(super) fn ahead(sim: &Sim, slot: usize) -> Vec<[Point; 2]> {
    let body = sim.slots[slot]
        .body
        .as_ref()
        .filter(|_| !sim.floor.removed.contains(&slot));
    let Some((body, here)) = body.and_then(|body| Some((body, body.place_at(sim.now()).point()?))) else {
        return Vec::new();
    };
    let further = body.moves_along().iter().filter(|(at, _)| *at > sim.now());
    let points: Vec<Point> = [here; 2]
        .into_iter()
        .chain(further.map(|(_, point)| *point))
        .collect();
    points.windows(2).map(|pair| [pair[0], pair[1]]).collect()
}

impl Observer for Checks {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        let Happening::Body {
            robot, doing, route, ..
        } = happening
        else {
            return;
        };
        self.commanded.push(*robot);
        self.has_made_way |= *doing == Doing::Idle && !route.is_empty();
        match doing {
            Doing::Travelling(_) | Doing::ToCharger => {
                let trip = self.trips.entry(*robot).or_insert((*doing, now));
                if trip.0 != *doing {
                    *trip = (*doing, now);
                }
            }
            _ => _ = self.trips.remove(robot),
        }
    }
}
