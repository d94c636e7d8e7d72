//! The promises T1, T5 and P1, checked from the true [`Walker`]s.

use std::time::Duration;

use super::accidents::walker;
use super::walker::{BRAKING, Walker};
use crate::drive::Standstill;
use crate::ids::RobotId;
use crate::movement::{FloorView, is_on};
use crate::place::Point;
use crate::sim::world::Sim;
use crate::sorted::SortedMap;
use crate::time::Time;

/// From a pose to another robot's halt, on a good network.
const REACTION: Duration = Duration::from_millis(600);
/// The fleet knows a body outside its room to within this many metres.
const BLUR: f64 = 0.06;
/// A robot notices within this time that its body has left its place.
const NOTICE: Duration = Duration::from_secs(2);
/// Work that is further from its stop is at the wrong place.
const AT_STOP: f64 = 0.5;
/// A right pose is doubted no longer than this.
const RECOVERY: Duration = Duration::from_secs(5);

/// A promise, and how it was broken.
pub(super) type Broken = (&'static str, String);

#[derive(Default)]
pub(super) struct Contacts(SortedMap<RobotId, Seen>);

#[derive(Clone, Copy, Default)]
struct Seen {
    at: Point,
    was_fallen: bool,
    /// When the body last moved without a command, and when its pose was last wrong.
    displaced: Option<Time>,
    biased: Option<Time>,
    /// From when all others have had the time and the link to stop for it.
    known: Time,
    /// Whether it has ever been without its process.
    was_alone: bool,
}

impl Contacts {
    /// Whether the body may have moved while nobody watched it. Only then may a right pose need a person.
    pub(super) fn was_moved_unseen(&self, robot: RobotId) -> bool {
        self.0
            .get(&robot)
            .is_some_and(|seen| seen.was_alone && (seen.displaced.is_some() || seen.biased.is_some()))
    }

    /// A majority has stored this `floor`. No robot drives on for longer than a lease without hearing of it.
    pub(super) fn see_floor(&mut self, floor: &FloorView, sim: &Sim) {
        for holder in &floor.holders {
            let body = walker(sim, holder.robot);
            let mut discs = holder
                .sightings
                .iter()
                .copied()
                .chain([(holder.way[0], holder.room[0])]);
            if let Some(seen) = self.0.get_mut(&holder.robot)
                && discs.any(|(centre, radius)| {
                    is_on(body.at, [centre; 2], radius + BLUR - body.radius()) && radius >= body.radius()
                })
            {
                // A former leader may renew leases for as long again.
                seen.known = seen.known.min(sim.now() + sim.config.lease.guard() * 2 + BRAKING);
            }
        }
    }

    /// Looks at the `robots` on the floor after a step. The network `is_good` or not.
    pub(super) fn look(&mut self, robots: &[RobotId], is_good: bool, sim: &Sim) -> Result<(), Broken> {
        let now = sim.now();
        let before = Vec::from_iter(
            robots
                .iter()
                .map(|robot| self.follow(*robot, walker(sim, *robot), is_good, now)),
        );
        for (robot, before) in robots.iter().zip(before) {
            let (body, seen) = (walker(sim, *robot), self.0[robot]);
            if let Some((stop, _)) = body.work.filter(|(stop, _)| stop.distance(body.at) > AT_STOP) {
                return Err((
                    "P1",
                    format!("{robot:?} works at {:?}, and its stop is at {stop:?}", body.at),
                ));
            }
            let may_doubt =
                self.was_moved_unseen(*robot) || seen.biased.is_some_and(|at| now < at + RECOVERY);
            if !may_doubt && sim.standstill(*robot) == Some(Standstill::DoubtedPose) {
                return Err(("P2", format!("{robot:?} doubts a pose that is right")));
            }
            // Its own robot must first learn where it is.
            if seen.displaced.is_none_or(|at| now > at + NOTICE) {
                robots
                    .iter()
                    .try_for_each(|other| self.check_contact((*robot, before), *other, sim))?;
            }
        }
        Ok(())
    }

    /// Returns where the body was at the last look.
    fn follow(&mut self, robot: RobotId, body: &Walker, is_good: bool, now: Time) -> Point {
        let seen = self.0.entry(robot).or_insert(Seen {
            at: body.at,
            ..Seen::default()
        });
        if (body.is_fallen && !seen.was_fallen) || body.drift != [0.0; 2] {
            (seen.displaced, seen.known) = (Some(now), Time::NEVER);
        }
        if is_good && body.has_process && body.bias == [0.0; 2] {
            seen.known = seen
                .known
                .min(now + body.sensor.period + body.sensor.delay + REACTION + BRAKING);
        }
        seen.biased = (body.bias != [0.0; 2]).then_some(now).or(seen.biased);
        (seen.was_fallen, seen.was_alone) = (body.is_fallen, seen.was_alone || !body.has_process);
        std::mem::replace(&mut seen.at, body.at)
    }

    fn check_contact(
        &self,
        (robot, before): (RobotId, Point),
        other: RobotId,
        sim: &Sim,
    ) -> Result<(), Broken> {
        let (own, its, seen) = (walker(sim, robot), walker(sim, other), self.0[&other]);
        let (promise, blur) = match seen.displaced.or(self.0[&robot].displaced) {
            Some(_) => ("T5", BLUR),
            None => ("T1", 0.0),
        };
        let apart = own.at.distance(its.at);
        let enters = other != robot
            && apart < own.radius() + its.radius() - blur
            && apart < before.distance(its.at) - 1e-9;
        match enters && sim.now() >= seen.known {
            true => Err((promise, format!("{robot:?} walks into {other:?} at {:?}", its.at))),
            false => Ok(()),
        }
    }
}
