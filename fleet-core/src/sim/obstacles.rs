//! Pallets and people on the floor, and the bodies that meet them.

use std::sync::Arc;
use std::time::Duration;

use super::happening::Observer;
use super::physics::{BodyModel, Disc, Physics, between};
use super::piloted::Piloted;
use super::world::{Sim, SimEvent};
use crate::ids::RobotId;
use crate::invalid::{Invalid, in_range};
use crate::movement::Footprint;
use crate::place::{Place, Point};
use crate::time::Time;
use crate::travel::Dynamics;

/// Bodies see a person who walks at this interval.
const STRIDE: Duration = Duration::from_millis(500);
/// The radius of a person, and of a body in a simulation that counts no overlaps, in metres.
const RADIUS: f64 = 0.25;

/// Something on the floor that the fleet does not know of. Bodies stop before it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Blocker {
    /// It goes to and fro between these.
    ends: [Point; 2],
    speed: f64,
    radius: f64,
    words: &'static str,
    from: Time,
    until: Time,
}

impl Blocker {
    /// Creates a pallet that covers a disc, for the whole run.
    ///
    /// # Errors
    /// If the point is out of range, or the radius is not from 0.01 to 100 metres.
    pub fn pallet(at: Point, radius: f64) -> Result<Self, Invalid> {
        Place::Point(at).check().map_err(|invalid| invalid.within("at"))?;
        Ok(Blocker {
            ends: [at; 2],
            speed: 0.0,
            radius: in_range("radius", radius, 0.01, 100.0)?,
            words: "a pallet is in the way",
            from: Time::ZERO,
            until: Time::NEVER,
        })
    }

    /// Creates a person who walks to and fro between two points, for the whole run. People mind neither walls nor robots.
    ///
    /// # Errors
    /// If a point is out of range, or the speed is not from 0 to 10 metres a second.
    pub fn person(ends: [Point; 2], speed: f64) -> Result<Self, Invalid> {
        Blocker::pallet(ends[1], RADIUS)?;
        Ok(Blocker {
            ends,
            speed: in_range("speed", speed, 0.0, 10.0)?,
            words: "a person is in the way",
            ..Blocker::pallet(ends[0], RADIUS)?
        })
    }

    /// Lets it be there only `from` one time `until` another.
    #[must_use]
    pub const fn during(mut self, from: Time, until: Time) -> Self {
        (self.from, self.until) = (from, until);
        self
    }

    fn disc(&self, now: Time, body_radius: f64) -> Option<Disc> {
        let length = self.ends[0].distance(self.ends[1]);
        let laps = now.since(self.from).as_secs_f64() * self.speed / length;
        (self.from..self.until).contains(&now).then(|| Disc {
            centre: between(self.ends[0], self.ends[1], 1.0 - (laps % 2.0 - 1.0).abs()),
            radius: self.radius + body_radius,
            words: self.words,
        })
    }

    /// When it next comes, goes or moves.
    fn next_change(&self, now: Time) -> Time {
        match (self.from..self.until).contains(&now) {
            true if self.speed > 0.0 => {
                // All people step at the same moments, so that bodies look once for all of them.
                let stride = STRIDE.as_micros() as u64;
                Time::from_micros((now.as_micros() / stride + 1) * stride).min(self.until)
            }
            true => self.until,
            false if now < self.from => self.from,
            false => Time::NEVER,
        }
    }
}

impl Sim {
    /// Lets all bodies move by `model`. Call this before the first step. Otherwise they neither brake nor turn.
    ///
    /// A halted body brakes as hard as [`Config::stopping`](crate::Config::stopping) demands. One whose process dies or
    /// hangs stands at once.
    pub fn set_bodies(&mut self, model: BodyModel) {
        (0..self.slots.len()).for_each(|slot| self.set_model(slot, model));
    }

    /// Like [`set_bodies`](Self::set_bodies), for the body of one `robot`.
    pub fn set_body(&mut self, robot: RobotId, model: BodyModel) {
        if let Some(&slot) = self.index.get(&robot.node()) {
            self.set_model(slot, model);
        }
    }

    fn set_model(&mut self, slot: usize, model: BodyModel) {
        let seed = self.floor.seed ^ self.slots[slot].node.id().scrambled();
        if let Some(body) = &mut self.slots[slot].body {
            body.physics = Some(Box::new(Physics::new(model, seed, self.config.stopping)));
        }
    }

    /// Gives the body of `robot` this `footprint`. Call this before the first step. With leeway, a body that has a
    /// [model](Self::set_bodies) steers around pallets and people.
    pub fn set_footprint(&mut self, robot: RobotId, footprint: Footprint) {
        let Some(&slot) = self.index.get(&robot.node()) else {
            return;
        };
        if let Some(body) = &mut self.slots[slot].body {
            body.footprint = footprint;
            self.floor.see(slot, self.now, body);
        }
    }

    /// Lets the battery of `robot` charge from empty to full in `time`, whatever the [`Setup`](super::Setup) says. Call this
    /// before the first step.
    pub fn set_charging_time(&mut self, robot: RobotId, time: Duration) {
        if let Some(body) = self.body_mut(robot) {
            body.set_charging_time(time);
        }
    }

    /// Puts a pallet or a person on the floor. Call this before the first step.
    ///
    /// A body stops before it, waits for three seconds, and then ends its drive as [blocked](crate::Progress::Blocked). Its
    /// radius is that of its [footprint](Self::set_footprint), or of the [count of overlaps](Self::count_overlaps), or else 0.25 m.
    pub fn add_blocker(&mut self, blocker: Blocker) {
        for slot in 0..self.slots.len() {
            if self.slots[slot]
                .body
                .as_ref()
                .is_some_and(|body| body.physics.is_none())
            {
                self.set_model(slot, BodyModel::new(Dynamics::IDEAL));
            }
        }
        if self.floor.blockers.is_empty() {
            self.agenda.enter(self.now, SimEvent::Blockers);
        }
        self.floor.blockers.push(blocker);
    }

    pub(super) fn move_blockers(&mut self, observer: &mut dyn Observer) {
        let (now, blockers) = (self.now, &self.floor.blockers);
        let radius = self.floor.body_radius().unwrap_or(RADIUS);
        let blockers = blockers.clone();
        let discs_for =
            |radius| -> Arc<[Disc]> { blockers.iter().filter_map(|one| one.disc(now, radius)).collect() };
        let usual = discs_for(radius);
        let next = blockers.iter().map(|one| one.next_change(now)).min();
        if let Some(next) = next.filter(|next| *next < Time::NEVER) {
            self.agenda.enter(next, SimEvent::Blockers);
        }
        for slot in self.robots.clone() {
            let body = self.slots[slot].body.as_mut();
            let sees = |body: &mut Piloted| {
                let discs = body.radius().map_or_else(|| usual.clone(), discs_for);
                body.see(now, discs)
            };
            if body.is_some_and(sees) {
                self.show(slot, observer);
            }
        }
    }
}
