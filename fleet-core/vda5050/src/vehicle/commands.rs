//! Takes the vehicle from its state to what the latest command wants.

use std::time::Duration;

use fleet_core::drive::Outcome;
use fleet_core::{Point, Progress, Time};

use super::Vehicle;
use crate::actions::{CHARGE, Wish};
use crate::brake::{Leave, acts};
use crate::drive::{Drive, Speed};
use crate::layout::NEAR;
use crate::orders::{Open, Purpose, listed_work};
use crate::state::{State, Status};
use crate::trouble::Trouble;

/// After so many orders that the vehicle has refused or dropped, the command fails.
const SETBACKS: u32 = 3;
/// After so many requests in vain to end an order or a charge, the vehicle is set aside.
const REQUESTS: u32 = 30;
/// How long a vehicle is set aside that takes no order at all.
const ASIDE: Duration = Duration::from_secs(30);
/// The time that the robot loop gets to give a permit again after trouble, before the vehicle is paused.
const RECOVERY: Duration = Duration::from_millis(500);
/// How long a vehicle may take to begin a charge.
const DOCKING: Duration = Duration::from_secs(120);
/// Many chargers stop so far short of the level.
const ALMOST: f64 = 0.02;
/// A vehicle of 2.x lists each instant action until its next order. With more than these, an idle one gets a new order.
const LISTED: usize = 50;
/// The speed of a vehicle whose factsheet has none, in metres a second.
const SPEED: f64 = 2.0;

#[derive(Debug)]
pub(super) enum Command {
    Stand,
    Drive(Drive),
    Work(Work),
    Charge(Charge),
    /// The command has ended in this way, once the vehicle stands.
    End(Progress),
}

#[derive(Debug)]
pub(super) struct Work {
    pub(super) tag: u64,
    pub(super) wish: Option<Wish>,
    pub(super) changes_load: bool,
    /// The end of a stop that has no action.
    pub(super) until: Time,
    pub(super) is_released: bool,
}

#[derive(Debug)]
pub(super) struct Charge {
    pub(super) level: f64,
    /// The id of the action that begins it, and when that was released.
    pub(super) action: Option<(String, Time)>,
    pub(super) has_begun: bool,
}

impl Vehicle {
    pub(super) fn give(&mut self, command: Command) {
        self.orders.take_back(&mut self.link);
        (self.command, self.must_stop, self.has_news) = (command, true, true);
    }

    pub(super) fn advance(&mut self) -> Progress {
        let (now, is_fit) = (self.link.now, self.trouble().is_none());
        if !is_fit {
            self.troubled = now;
        }
        let Some(state) = self.link.state().cloned() else {
            return Progress::Busy;
        };
        if !state.is_automatic() && self.orders.open().is_some() {
            self.orders.close(&mut self.link);
            self.start_over();
        }
        let may_move = is_fit && now < self.permit;
        let is_stuck = listed_work(&state).is_some_and(|(_, work)| work.status == Status::Retriable);
        self.must_stop |= is_stuck;
        let leave = Leave {
            may_move,
            must_pause: !may_move && now > self.troubled + RECOVERY,
            ends_work: self.ends_work || is_stuck,
        };
        self.must_stop = self.must_stop && !self.brake.stop(&state, leave, &mut self.orders, &mut self.link);
        self.ends_work &= self.must_stop;
        let progress = match self.must_stop {
            true => Progress::Busy,
            false => self.obey(&state, may_move),
        };
        if self.brake.take_refusals(REQUESTS) {
            self.set_aside("does not end its order, an action or its charge".to_owned());
        }
        let may_order = is_fit && !state.is_field_violated && (may_move || !self.orders.is_unsure());
        match self.orders.send(&state, may_order, &mut self.link) {
            Some((Purpose::Opening, reason)) => {
                self.set_aside(format!("does not take a new order: {reason}"))
            }
            Some((Purpose::Drive | Purpose::Act, reason)) => {
                self.suffer(format!("the vehicle refuses its order: {reason}"))
            }
            Some((Purpose::Barrier, _)) | None => {}
        }
        progress
    }

    fn obey(&mut self, state: &State, may_move: bool) -> Progress {
        let mut command = std::mem::replace(&mut self.command, Command::Stand);
        let result = match &mut command {
            Command::Stand => Ok(self.stand(state)),
            Command::End(progress) => Ok(progress.clone()),
            Command::Drive(drive) => self.go(drive, state, may_move),
            Command::Work(work) => self.work_at_stop(work, state, may_move),
            Command::Charge(charge) => self.charge_up(charge, state, may_move),
        };
        self.command = command;
        match result {
            Ok(progress) => return progress,
            Err(Problem::Setback(reason)) => self.suffer(reason),
            Err(Problem::Failure(reason)) => self.give(Command::End(Progress::Failed(reason))),
        }
        Progress::Busy
    }

    /// Tries the command again with a new order, a few times.
    fn suffer(&mut self, reason: String) {
        self.orders.close(&mut self.link);
        self.setbacks = (self.setbacks + 1) % SETBACKS;
        match (self.setbacks, &mut self.command) {
            (0, _) => return self.give(Command::End(Progress::Failed(reason))),
            (_, Command::Work(work)) => work.is_released = false,
            _ => {}
        }
        self.start_over();
    }

    fn set_aside(&mut self, what: String) {
        self.aside = Some((self.link.now + ASIDE, Trouble::new(format!("the vehicle {what}"))));
    }

    fn stand(&mut self, state: &State) -> Progress {
        if state.has_base() || self.orders.is_working() {
            self.must_stop = true;
            return Progress::Busy;
        }
        // Some vehicles keep their list over a new order, so its length alone must not cause the next one.
        let is_crowded = state.actions.len() > self.listed + LISTED;
        if is_crowded && self.orders.open().is_some() {
            self.orders.close(&mut self.link);
        }
        self.listed = self.listed.min(state.actions.len());
        if (is_crowded || self.orders.is_record_hidden(state)) && self.trouble().is_none() {
            self.has_order(state, Next::Drive(None));
        }
        Progress::Finished
    }

    /// Returns whether the vehicle has an order that can take an update. Otherwise takes the next step to one.
    fn has_order(&mut self, state: &State, next: Next) -> bool {
        let Some(here) = self.layout.position(state).filter(|_| !self.orders.is_waiting()) else {
            return false;
        };
        let is_at_end = |open: &Open| open.end.point.distance(here.point) <= NEAR + open.end.deviation;
        // The parameters of an action belong to the station's node, and so does the action for the vehicle.
        let station = self.layout.station(&here).filter(|_| matches!(next, Next::Act));
        let is_at_station = |open: &Open| {
            let has_driven_to_node = open.sequence > 0 && self.layout.has_node(&open.end.id);
            has_driven_to_node || station.is_none_or(|station| station.id == open.end.id)
        };
        match self
            .orders
            .open()
            .map(|open| is_at_end(open) && is_at_station(open))
        {
            Some(true) => return true,
            // People have moved the vehicle, or it was halted on its last centimetres.
            Some(false) => self.orders.close(&mut self.link),
            None if self.brake.clear(state, &mut self.orders, &mut self.link) => {
                let ids = &mut self.link.ids;
                let start = match next {
                    Next::Act if station.is_some() => self.layout.start_at(station, &here, ids),
                    Next::Act => self.layout.start(state, &here, None, ids),
                    Next::Drive(first) => self.layout.start(state, &here, first, ids),
                };
                self.orders.begin(start, &mut self.link);
                self.listed = state.actions.len();
            }
            None => {}
        }
        false
    }

    fn go(&mut self, drive: &mut Drive, state: &State, may_move: bool) -> Result<Progress, Problem> {
        let next = drive.points.as_ref().and_then(|points| points.front().copied());
        if self.orders.is_waiting()
            || !(drive.has_begun || may_move && self.has_order(state, Next::Drive(next)))
        {
            return Ok(Progress::Busy);
        }
        let error = || {
            state
                .errors
                .last()
                .map_or("it gives no reason", |error| &error.text)
        };
        let dropped = || Problem::Setback(format!("the vehicle has dropped its order: {}", error()));
        let open = self.orders.open().ok_or_else(dropped)?;
        let is_at_end = open.sequence == 0 || state.last.1 == open.sequence || state.last.0 == open.end.id;
        if drive.has_begun && (state.error_of_level("CRITICAL").is_some() || !state.has_base() && !is_at_end)
        {
            return Err(dropped());
        }
        if let Some(failed) = state
            .actions
            .iter()
            .find(|it| it.status == Status::Failed && drive.actions.contains(&it.id))
        {
            let reason = state.error_about(&failed.id).unwrap_or(&failed.result);
            return Err(Problem::Failure(format!(
                "an action that the layout requires has failed: {reason}"
            )));
        }
        let speed = Speed {
            top: self.factsheet().and_then(|it| it.speed).unwrap_or(SPEED),
            limit: self.speed_limit,
        };
        let update = match may_move {
            true => drive.next(open, state, speed, &self.layout, &mut self.link),
            false => Ok(None),
        };
        if let Some((base, horizon)) = update.map_err(Problem::Failure)? {
            self.orders.drive(base, horizon, &mut self.link);
        } else if drive.is_all_released() && !state.has_base() && !acts(state) {
            self.setbacks *= u32::from(!drive.has_begun);
            return Ok(Progress::Finished);
        }
        Ok(Progress::Busy)
    }

    fn work_at_stop(&mut self, work: &mut Work, state: &State, may_move: bool) -> Result<Progress, Problem> {
        let report = &self.orders.report;
        match (self.orders.outcome(work.tag), self.orders.is_latest(work.tag)) {
            (None, _) => return Ok(Progress::Busy),
            (Some(Outcome::Done), _) => {
                self.setbacks = 0;
                return Ok(Progress::Finished);
            }
            (Some(Outcome::Unknown), true) if work.changes_load => {
                let reason = format!("the vehicle does not tell where its load is. {report}");
                return Err(Problem::Failure(reason.trim_end_matches(['.', ' ']).to_owned()));
            }
            (Some(Outcome::NotDone), true) if work.is_released && listed_work(state).is_some() => {
                return Err(Problem::Failure(format!(
                    "the vehicle's action has failed: {report}"
                )));
            }
            (Some(Outcome::Unknown), true) if work.is_released => {
                return Err(Problem::Setback(
                    "the vehicle does not tell how its action has ended".to_owned(),
                ));
            }
            _ => {}
        }
        if !may_move || !self.has_order(state, Next::Act) {
            return Ok(Progress::Busy);
        }
        let (offered, is_station) = self
            .orders
            .open()
            .map(|open| self.layout.actions_at(&open.end))
            .unwrap_or_default();
        let Some(wish) = work
            .wish
            .clone()
            .or_else(|| Wish::required(offered).filter(|_| is_station))
        else {
            return Ok(if self.link.now < work.until {
                Progress::Busy
            } else {
                Progress::Finished
            });
        };
        let action = wish.for_vehicle(offered, &self.link.dialect, self.factsheet());
        self.orders.act(action, Some(work.tag), state, &mut self.link);
        work.is_released = true;
        Ok(Progress::Busy)
    }

    fn charge_up(&mut self, charge: &mut Charge, state: &State, may_move: bool) -> Result<Progress, Problem> {
        let lacks = charge.level - state.charge.unwrap_or(0.0);
        charge.has_begun |= state.is_charging;
        let fail = |reason: &str| Err(Problem::Failure(format!("the vehicle does not charge: {reason}")));
        let is_over = charge.has_begun && !state.is_charging;
        if (lacks <= 0.0 || is_over && lacks <= ALMOST) && !self.orders.is_unsure() {
            return Ok(Progress::Finished);
        }
        match &charge.action {
            _ if is_over => return fail("it has stopped early"),
            _ if charge.has_begun => {}
            Some((id, _))
                if state
                    .actions
                    .iter()
                    .any(|it| it.id == *id && it.status == Status::Failed) =>
            {
                return fail(state.error_about(id).unwrap_or("its action has failed"));
            }
            Some((_, since)) if self.link.now > *since + DOCKING => return fail("it has not begun in time"),
            None if may_move && self.has_order(state, Next::Act) => {
                let (offered, _) = self
                    .orders
                    .open()
                    .map(|open| self.layout.actions_at(&open.end))
                    .unwrap_or_default();
                let action = Wish::new(CHARGE).for_vehicle(offered, &self.link.dialect, self.factsheet());
                charge.action = Some((
                    self.orders.act(action, None, state, &mut self.link),
                    self.link.now,
                ));
            }
            _ => {}
        }
        Ok(Progress::Busy)
    }
}

/// What an order is needed for.
#[derive(Clone, Copy)]
enum Next {
    /// With the first point of a granted way.
    Drive(Option<Point>),
    Act,
}

/// Why a command cannot go on.
enum Problem {
    /// A new order may help.
    Setback(String),
    Failure(String),
}
