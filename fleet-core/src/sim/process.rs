//! The program around a node: calls the node, and does what it wants done.

use std::sync::Arc;
use std::time::Duration;

use super::clock::Clock;
use super::happening::{Doing, Happening, Observer};
use super::piloted::Piloted;
use super::slot::Slot;
use super::world::{Sim, SimEvent};
use crate::ids::NodeId;
use crate::message::KINDS;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::output::{Event, Output};
use crate::planted::{self, Bug};
use crate::time::{Time, UtcTime};
use crate::travel::Travel;
use crate::wire;

/// Frames that wait for a process that stands still; more are lost.
const WAITING: usize = 4_096;

impl Sim {
    pub(super) fn wake(&mut self, slot: usize, observer: &mut dyn Observer) {
        if self.slots[slot].wake != self.now {
            return;
        }
        if !self.slots[slot].core.keep(None) {
            self.time_out(slot, observer);
        }
    }

    fn time_out(&mut self, slot: usize, observer: &mut dyn Observer) {
        self.slots[slot].wake = Time::NEVER;
        self.run_timers(slot, observer);
    }

    /// Lets a node look at its clock, and do what is due.
    pub(super) fn run_timers(&mut self, slot: usize, observer: &mut dyn Observer) {
        self.with(slot, observer, |node, now, travel| {
            node.handle_timeout(now, travel)
        });
    }

    pub(super) fn deliver(
        &mut self,
        from: NodeId,
        to: usize,
        frame: &Arc<[u8]>,
        observer: &mut dyn Observer,
    ) {
        if self.slots[to].up
            && self.understands(to, frame)
            && !self.keep_waiting(to, from, frame)
            && !self.slots[to].core.keep(Some((from, frame)))
        {
            let id = self.slots[to].node.id();
            self.notify(to, &Happening::Delivered { from, to: id, frame }, observer);
            self.with(to, observer, |node, now, travel| {
                node.handle_frame(now, from, frame, travel)
            });
        }
    }

    /// The node in `slot` takes what has waited while it computed, until it is busy again.
    pub(super) fn end_computing(&mut self, slot: usize, observer: &mut dyn Observer) {
        let mut waiting = match self.slots[slot].core.release(self.now) {
            Ok(waiting) => waiting,
            Err(done) => return self.agenda.enter(done, SimEvent::Computed(slot)),
        };
        while let Some(next) = waiting.pop_front() {
            match next {
                Some((from, frame)) => self.deliver(from, slot, &frame, observer),
                None => self.time_out(slot, observer),
            }
            if self.slots[slot].core.keep_all(&mut waiting) {
                return;
            }
        }
    }

    /// Whether the program there knows such frames.
    fn understands(&self, slot: usize, frame: &[u8]) -> bool {
        let is_new = |kind: usize| ["introduction", "recall"].contains(&KINDS[kind]);
        let knows_all = !self.human_errors.asks || self.slots[slot].program.asks;
        let is_short = wire::extension(frame) == Some(crate::node::short_introduction::KIND);
        knows_all || !(is_short || wire::kind(frame).is_some_and(is_new))
    }

    /// Keeps a frame for a process that stands still. Whether it does.
    fn keep_waiting(&mut self, slot: usize, from: NodeId, frame: &Arc<[u8]>) -> bool {
        let Some(waiting) = &mut self.slots[slot].asleep else {
            return false;
        };
        if waiting.len() < WAITING {
            waiting.push((from, frame.clone()));
        }
        true
    }

    /// Lets a node that is up do something, after telling it where its body is, and does what it wants done.
    /// `None` from a node that is down.
    pub(super) fn with<R>(
        &mut self,
        slot: usize,
        observer: &mut dyn Observer,
        act: impl FnOnce(&mut Node, Time, &mut dyn Travel) -> R,
    ) -> Option<R> {
        let result = self.call(slot, observer, |node, _, now, travel| act(node, now, travel))?;
        self.perform(slot, observer);
        Some(result)
    }

    /// Like [`with`](Self::with), for calls on a turn of the node.
    pub(super) fn turn<R>(
        &mut self,
        slot: usize,
        observer: &mut dyn Observer,
        calls: impl FnOnce(&mut Turn<'_>) -> R,
    ) -> Option<R> {
        self.with(slot, observer, |node, now, travel| {
            calls(&mut node.turn(now, travel))
        })
    }

    /// Makes `calls` at each witness that takes itself for the leader, whatever comes of them.
    pub(super) fn at_leaders<R>(&mut self, observer: &mut dyn Observer, calls: impl Fn(&mut Turn<'_>) -> R) {
        for witness in self.witnesses.clone() {
            self.turn(witness, observer, |turn| turn.leads().then(|| calls(turn)));
        }
    }

    /// Like [`with`](Self::with), but the node's outputs wait.
    fn call<R>(
        &mut self,
        slot: usize,
        observer: &mut dyn Observer,
        act: impl FnOnce(&mut Node, Option<&mut Piloted>, Time, &mut dyn Travel) -> R,
    ) -> Option<R> {
        let (now, travel) = (self.now, &mut *self.travel);
        let place = &mut self.slots[slot];
        if !place.runs() {
            return None;
        }
        let (node, body, clock) = (&mut place.node, &mut place.body, place.clock);
        observer.enter(node.id());
        let (shown, before) = (clock.show(now), node.work());
        // The site's clock sets all calendars: those of robots always, those of coordinators now and then.
        let is_old = place.calendar > now || now.since(place.calendar) >= Duration::from_secs(1);
        if clock != Clock::default() && (body.is_some() || is_old) {
            place.calendar = now;
            node.set_utc(shown, utc(now));
        }
        if let Some(external) = body.as_mut().and_then(|body| body.external.as_mut()) {
            // The node must not learn the true place. The robot loop deals with a pose that is not valid.
            let _ = external.reading(now).map(|pose| node.moved(pose));
        } else if let Some(body) = body {
            body.settle(now);
            // A body is always at a finite pose with a charge from 0 to 1.
            let _ = node.moved(crate::Body::pose(&**body));
            if let Some(level) = body.level() {
                let _ = node.charged(shown, level, travel);
            }
        }
        let result = act(node, body.as_mut(), shown, travel);
        observer.leave(node.id());
        let work = node.work() - before;
        self.charge(slot, work);
        Some(result)
    }

    /// Does what a node wants done: what it says, and what it tells its application, only when all that it wanted
    /// written down before is durable.
    pub(super) fn perform(&mut self, slot: usize, observer: &mut dyn Observer) {
        let mut unsynced = false;
        let hasty = planted::is(Bug::AckBeforeSync);
        while let Some(output) = self.slots[slot].node.poll_output() {
            if let Output::Store(entry) = output {
                self.slots[slot].append(&entry);
                unsynced = true;
                continue;
            }
            if unsynced && !hasty {
                unsynced = false;
                if !self.slots[slot].sync() {
                    return self.die_of_disk(slot, observer);
                }
            }
            match output {
                Output::Send(outgoing) => self.send(slot, outgoing, observer),
                Output::Event(event) => {
                    let node = self.slots[slot].node.id();
                    self.notify(slot, &Happening::Event { node, event: &event }, observer);
                    self.obey(slot, &event, observer);
                }
                Output::Store(_) => {}
            }
        }
        if unsynced && !self.slots[slot].sync() {
            return self.die_of_disk(slot, observer);
        }
        self.see_memory(slot);
        let Slot {
            node, wake, clock, ..
        } = &mut self.slots[slot];
        if let Some(timeout) = node
            .poll_timeout()
            .map(|timeout| clock.when(timeout).max(self.now))
            .filter(|at| at < wake)
        {
            *wake = timeout;
            self.agenda.enter(timeout, SimEvent::Wake(slot));
        }
    }

    /// What the application around a node does when it is told something.
    fn obey(&mut self, slot: usize, event: &Event, observer: &mut dyn Observer) {
        if let Some(body) = &mut self.slots[slot].body {
            let next = body.next();
            if body.obey(self.now, event) {
                self.set_out(slot);
                self.show(slot, observer);
            } else if body.next() != next {
                match event {
                    // Observers must see the new times of a drive.
                    Event::Parameters(_) => self.show(slot, observer),
                    _ => self.plan_milestone(slot),
                }
            }
        }
        match event {
            Event::Task { task, phase, .. } if phase.is_terminal() => self.ended(*task),
            Event::Accepted(task) => self.client.acknowledged(*task),
            Event::Recalled { .. } => self.submit_lost(slot),
            Event::Witnesses(edition) => self.follow_edition(edition),
            _ => {}
        }
    }

    /// A body with a new goal drives off at once, if it need not ask for resources.
    fn set_out(&mut self, slot: usize) {
        let Slot {
            node, body, clock, ..
        } = &mut self.slots[slot];
        if let Some(body) = body.as_mut().filter(|body| body.can_set_out(self.now)) {
            body.step(self.now, &mut node.turn(clock.show(self.now), &mut *self.travel));
        }
    }

    pub(super) fn milestone(&mut self, slot: usize, turn: u64, observer: &mut dyn Observer) {
        let Some(body) = self.slots[slot].body.as_mut().filter(|body| body.turn == turn) else {
            return;
        };
        let commands = body.is_under_control.then_some(body.commands);
        if !body.advance(self.now) {
            self.floor.lose(slot, self.now);
            return self.go_down(slot, observer);
        }
        let before = (body.is_blocked(), body.doing());
        self.step_body(slot, observer);
        let state = |sim: &Sim| {
            let body = sim.slots[slot].body.as_ref();
            body.map(|body| (body.turn, body.is_blocked(), body.doing()))
        };
        // Observers see work begin before the frames that tell of it.
        if matches!(state(self), Some((.., Doing::Working(_)))) {
            self.show(slot, observer);
        }
        self.perform(slot, observer);
        match state(self) {
            // The body was shown already, or an event has given it another order.
            Some((latest, ..)) if latest != turn => {}
            Some((_, true, doing)) if before == (true, doing) => self.plan_milestone(slot),
            Some((.., doing))
                if doing == before.1
                    && commands == self.slots[slot].body.as_ref().map(|body| body.commands) =>
            {
                self.plan_milestone(slot);
            }
            _ => {
                self.set_out(slot);
                self.show(slot, observer);
            }
        }
    }

    /// One step of the robot loop. The node's outputs wait.
    pub(super) fn step_body(&mut self, slot: usize, observer: &mut dyn Observer) {
        let now = self.now;
        self.call(slot, observer, |node, body, shown, travel| {
            body.map(|body| body.step(now, &mut node.turn(shown, travel)))
        });
    }

    /// The process of a node dies.
    pub(super) fn crash(
        &mut self,
        slot: usize,
        restart: Option<Duration>,
        memory: bool,
        observer: &mut dyn Observer,
    ) {
        match restart {
            Some(after) => self
                .agenda
                .enter(self.now + after, SimEvent::Restart { slot, memory }),
            None => self.floor.lose(slot, self.now),
        }
        self.slots[slot].asleep = None;
        if let Some(body) = &mut self.slots[slot].body {
            body.fail(self.now);
        }
        self.go_down(slot, observer);
    }

    /// The disk of a node has failed it: it dies before it says what it could not write down.
    fn die_of_disk(&mut self, slot: usize, observer: &mut dyn Observer) {
        while self.slots[slot].node.poll_output().is_some() {}
        let restart = self.slots[slot].failing.take();
        self.crash(slot, restart, true, observer);
    }

    fn go_down(&mut self, slot: usize, observer: &mut dyn Observer) {
        self.slots[slot].up = false;
        self.slots[slot].core.clear();
        self.slots[slot]
            .body
            .iter_mut()
            .for_each(|body| body.set_up(false));
        self.network.set_up(slot, false);
        self.show(slot, observer);
    }
}

/// The calendar of a simulation starts with its clock.
fn utc(now: Time) -> UtcTime {
    UtcTime::from_micros(i64::try_from(now.as_micros()).unwrap_or(i64::MAX))
}
