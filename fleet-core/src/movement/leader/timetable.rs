//! Who is planned to be where, and when.
//!
//! Times are only estimates. What binds is their order: of two moves that touch, the later one is granted when the earlier
//! one is driven. So delays cannot make robots wait in a circle (Hönig et al. 2019, "Persistent and robust execution of MAPF
//! schedules in warehouses"). The leader estimates the times anew from that order.

use alloc::vec;
use alloc::vec::Vec;

use super::booking::{Action, Body, Booking, Move, MoveId};
use super::marks::Marks;
use super::squares::Capsule;
use crate::movement::kinds::Kinds;
use crate::planted::{self, Bug};

pub(super) const ALWAYS: [f64; 2] = [f64::NEG_INFINITY, f64::INFINITY];
/// What is late is expected to take this share of its delay once more.
pub(super) const LATER: f64 = 0.5;

/// What a robot gives up for the one that looks for a way.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Yields {
    Nothing,
    /// The place where it rests.
    Place,
    /// All that it was not granted.
    Way,
}

/// A time in which another robot needs a piece of floor.
#[derive(Clone, Copy, Debug)]
pub(super) struct Busy {
    pub(super) begin: f64,
    pub(super) end: f64,
    pub(super) slot: usize,
    /// What that robot must give up if the floor is taken all the same. With `Nothing`, it cannot be taken.
    pub(super) costs: Yields,
}

/// A robot that looks for free times.
pub(super) struct Seeker {
    pub(super) slot: usize,
    /// By slot.
    pub(super) yields: Vec<Yields>,
}

/// A robot is named by its *slot*.
#[derive(Clone, Debug)]
pub(super) struct Timetable {
    bookings: Vec<Booking>,
    marks: Marks,
}

impl core::ops::Index<usize> for Timetable {
    type Output = Booking;

    fn index(&self, slot: usize) -> &Booking {
        &self.bookings[slot]
    }
}

impl Timetable {
    pub(super) fn new(kinds: &Kinds) -> Self {
        Timetable {
            bookings: Vec::new(),
            marks: Marks::new(2.0 * kinds.rules.usual_lane, &kinds.zones),
        }
    }

    pub(super) fn add_slot(&mut self) {
        self.bookings.push(Booking::default());
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (usize, &Booking)> {
        self.bookings.iter().enumerate()
    }

    pub(super) fn size(&self) -> usize {
        self.bookings.iter().map(|booking| booking.moves.len()).sum()
    }

    pub(super) fn body(&mut self, slot: usize) -> &mut Body {
        &mut self.bookings[slot].body
    }

    fn id(&self, slot: usize, k: usize) -> MoveId {
        MoveId {
            slot: slot as u32,
            edition: self[slot].edition,
            number: self[slot].driven + k as u32,
        }
    }

    /// The slot of a move, and its place in the booking.
    fn find(&self, id: MoveId) -> Option<(usize, usize)> {
        let booking = &self[id.slot as usize];
        let k = id
            .number
            .checked_sub(booking.driven)
            .filter(|_| id.edition == booking.edition)?;
        Some((id.slot as usize, k as usize))
    }

    /// Replaces the robot's planned moves. Their times put them in order with those of the others.
    pub(super) fn book(&mut self, slot: usize, planned: Vec<Move>, moves_on: bool) {
        let granted = self[slot].moves.range(..self[slot].granted).cloned().collect();
        self.replace(slot, granted, planned, moves_on);
    }

    pub(super) fn replace(&mut self, slot: usize, granted: Vec<Move>, planned: Vec<Move>, moves_on: bool) {
        while self.pass(slot).is_some() {}
        let booking = &mut self.bookings[slot];
        (booking.granted, booking.driven, booking.moves_on) = (granted.len(), 0, moves_on);
        booking.edition = booking.edition.wrapping_add(1);
        booking.moves = granted.into_iter().chain(planned).collect();
        for k in 0..booking.moves.len() {
            self.put_in_order(slot, k);
            self.marks.add(self.id(slot, k), &self.bookings[slot].moves[k]);
        }
    }

    fn put_in_order(&mut self, slot: usize, k: usize) {
        self.bookings[slot].moves[k].after.clear();
        let (own, mut met) = (&self[slot].moves[k], Vec::new());
        for capsule in own.capsules() {
            self.marks.near(capsule, |mark| {
                met.extend(mark.capsule.overlaps(&capsule).then_some(mark.id))
            });
        }
        met.extend(
            own.zones
                .iter()
                .flat_map(|(zone, _)| self.marks.in_zone(*zone))
                .map(|(id, _)| *id),
        );
        for id in met {
            let Some(other) = self.find(id).filter(|(other, _)| *other != slot) else {
                continue;
            };
            let turn = |(slot, k): (usize, usize)| {
                let start = self[slot].moves[k].start;
                (
                    !self[slot].is_firm(k),
                    if planted::is(Bug::RingOfMoves) {
                        -start
                    } else {
                        start
                    },
                )
            };
            let own = (slot, k);
            let (first, second) = if turn(own) < turn(other) {
                (own, other)
            } else {
                (other, own)
            };
            if !self[second.0].is_firm(second.1) {
                self.add_wait(second, self.id(first.0, first.1));
            }
        }
    }

    fn add_wait(&mut self, (slot, k): (usize, usize), first: MoveId) {
        let second = &mut self.bookings[slot].moves[k];
        match second.after.iter_mut().find(|known| known.slot == first.slot) {
            Some(known) if known.edition == first.edition => known.number = known.number.max(first.number),
            Some(known) => *known = first,
            // The move before it has the same floor.
            None if second.action == Action::Rest => {}
            None => second.after.push(first),
        }
    }

    /// For storms: the robot waits for nobody.
    pub(super) fn forget_order(&mut self, slot: usize) {
        self.bookings[slot]
            .moves
            .iter_mut()
            .for_each(|planned| planned.after.clear());
    }

    /// The robot has driven its first move.
    pub(super) fn pass(&mut self, slot: usize) -> Option<Move> {
        let (id, booking) = (self.id(slot, 0), &mut self.bookings[slot]);
        let driven = booking.moves.pop_front()?;
        (booking.driven, booking.granted) = (booking.driven + 1, booking.granted.saturating_sub(1));
        self.marks.remove(id, &driven);
        Some(driven)
    }

    /// The robot was granted its next move.
    pub(super) fn grant(&mut self, slot: usize, now: f64) {
        let booking = &mut self.bookings[slot];
        let granted = &mut booking.moves[booking.granted];
        granted.after.clear();
        booking.body.direction = granted.last_direction();
        if booking.granted == 0 {
            booking.body.set_out = now;
        }
        booking.granted += 1;
    }

    /// The robot's work, which is its next move, takes these `seconds` more.
    pub(super) fn set_work_left(&mut self, slot: usize, seconds: f64) {
        let booking = &mut self.bookings[slot];
        booking.moves[booking.granted].timing.driving = seconds;
    }

    /// A robot that has yet to drive something before this one's next move.
    pub(super) fn ahead_of(&self, slot: usize) -> Option<usize> {
        let counts =
            |(other, k): &(usize, usize)| *k >= self[*other].granted || !planted::is(Bug::MissingConflict);
        self[slot]
            .next()?
            .after
            .iter()
            .find_map(|id| Some(self.find(*id).filter(counts)?.0))
    }

    /// Each robot that waits for a move of another, with that one's slot and the place of the move.
    pub(super) fn waits(&self) -> impl Iterator<Item = (usize, (usize, usize))> {
        self.all().flat_map(move |(slot, booking)| {
            let ids = booking.planned().flat_map(|planned| &planned.after);
            ids.filter_map(move |id| Some((slot, self.find(*id)?)))
        })
    }

    /// Gives each move the earliest start that the order allows. Returns the robots that wait in a circle, or for one.
    pub(super) fn estimate(&mut self, now: f64) -> Vec<usize> {
        let mut done = vec![0; self.bookings.len()];
        // By slot: the robots that wait for one of its moves, each with the place of that.
        let mut waiting = vec![Vec::<(usize, usize)>::new(); self.bookings.len()];
        let mut open: Vec<usize> = (0..self.bookings.len()).collect();
        while let Some(slot) = open.pop() {
            while done[slot] < self[slot].moves.len() {
                match self.earliest(slot, &done, now) {
                    Ok(start) => self.bookings[slot].moves[done[slot]].start = start,
                    Err((other, k)) => {
                        waiting[other].push((slot, k));
                        break;
                    }
                }
                done[slot] += 1;
            }
            waiting[slot].retain(|(other, k)| {
                open.extend((*k < done[slot]).then_some(*other));
                *k >= done[slot]
            });
        }
        waiting.into_iter().flatten().map(|(slot, _)| slot).collect()
    }

    /// The start of the robot's first move that is not `done`, or else a move whose start must be known before.
    fn earliest(&self, slot: usize, done: &[usize], now: f64) -> Result<f64, (usize, usize)> {
        let (booking, k) = (&self[slot], done[slot]);
        let (own, body) = (&booking.moves[k], &booking.body);
        let mut start = match k.checked_sub(1) {
            Some(before) if booking.moves[before].action == Action::Work => {
                booking.moves[before].end() + body.lingers
            }
            Some(before) => booking.moves[before].end() + own.timing.pause,
            None if booking.granted == 0 => now,
            None => {
                let late = now - body.set_out - own.timing.takes() - body.gait.tail();
                body.set_out + (1.0 + LATER) * late.max(0.0)
            }
        };
        if k == booking.granted {
            start = start.max(now).max(body.not_before);
        }
        for (other, k) in own.after.iter().filter_map(|id| self.find(*id)) {
            if k >= done[other] {
                return Err((other, k));
            }
            start = start.max(self[other].release(k));
        }
        Ok(start)
    }

    /// Adds the times in which others need `capsule` or one of the `zones` to `found`: all that reach into `span`, and some more.
    /// Returns the number of marks that it has looked at.
    pub(super) fn busy(
        &self,
        seeker: &Seeker,
        capsule: Capsule,
        zones: &[(u32, bool)],
        span: [f64; 2],
        found: &mut Vec<Busy>,
    ) -> usize {
        let mut marks = 0;
        let counts = |&(slot, k): &(usize, usize)| {
            let booking = &self[slot];
            let is_over = !booking.is_last(k) && !booking.body.is_fixed && booking.release(k) <= span[0];
            slot != seeker.slot && !is_over && (k <= booking.granted || booking.moves[k - 1].start < span[1])
        };
        self.marks.near(capsule, |mark| {
            marks += 1;
            if let Some((slot, k)) = self.find(mark.id).filter(counts)
                && mark.capsule.overlaps(&capsule)
            {
                let waiting = Capsule {
                    line: [self[slot].moves[k].from; 2],
                    radius: self[slot].body.radius,
                };
                self.add_busy((slot, k), seeker.yields[slot], waiting.overlaps(&capsule), found);
            }
        });
        for (id, begins) in zones.iter().flat_map(|(zone, _)| self.marks.in_zone(*zone)) {
            if let Some((slot, k)) = self.find(*id).filter(counts) {
                self.add_busy((slot, k), seeker.yields[slot], *begins, found);
            }
        }
        marks
    }

    /// With `while_waiting`, the robot is in the way also where it waits for this move.
    fn add_busy(
        &self,
        (slot, k): (usize, usize),
        yields: Yields,
        while_waiting: bool,
        found: &mut Vec<Busy>,
    ) {
        let (booking, [ever, never]) = (&self[slot], ALWAYS);
        let (own, body, end) = (&booking.moves[k], &booking.body, booking.release(k));
        let mut add = |begin, end, costs| {
            found.push(Busy {
                begin,
                end,
                slot,
                costs,
            })
        };
        let begin = match k {
            _ if k < booking.granted || (while_waiting && k == booking.granted) => ever,
            _ if while_waiting => booking.moves[k - 1].start,
            _ => own.start,
        };
        if body.is_fixed {
            add(begin, never, Yields::Nothing);
        } else if yields == Yields::Way && k >= booking.granted {
            add(begin, end, Yields::Way);
            if begin == ever {
                let gone =
                    booking.ready().max(body.not_before) + body.gait.stop + body.gait.leaving(body.radius);
                add(begin, gone + body.gait.tail(), Yields::Nothing);
            }
        } else {
            add(begin, end, Yields::Nothing);
        }
        if own.action == Action::Rest && !booking.moves_on {
            add(end, never, yields.min(Yields::Place));
        }
    }

    /// The floor near `capsule` that other robots are planned to need before this `time`.
    pub(super) fn planned_near(&self, slot: usize, capsule: Capsule, time: f64) -> Vec<Capsule> {
        let mut found = Vec::new();
        let counts = |(other, k): (usize, usize)| {
            other != slot && k >= self[other].granted && self[other].moves[k].start < time
        };
        self.marks.near(capsule, |mark| {
            found.extend(self.find(mark.id).is_some_and(counts).then_some(mark.capsule))
        });
        found
    }
}
