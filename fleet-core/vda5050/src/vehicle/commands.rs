//! Takes the vehicle from its state to what the latest command wants.

use std::time::Duration;

use fleet_core::drive::Outcome;
use fleet_core::{Progress, Time};

use super::Vehicle;
use super::ready::Problem;
use crate::actions::{ActionRequest, CHARGE};
use crate::brake::{Leave, acts};
use crate::drive::Drive;
use crate::ids::Kind;
use crate::link::Link;
use crate::orders::{Purpose, listed_work};
use crate::state::{State, Status};
use crate::trouble::Trouble;

/// After this many orders that the vehicle has refused or dropped, the command fails.
const SETBACKS: u32 = 3;
/// After this many requests in vain to end an order or a charge, the vehicle is set aside.
const REQUESTS: u32 = 30;
/// How long a vehicle is set aside that takes no order at all.
const ASIDE: Duration = Duration::from_secs(30);
/// The time that the robot loop gets to give a permit again after trouble, before the vehicle is paused.
const RECOVERY: Duration = Duration::from_millis(500);
/// How long a vehicle may take to begin a charge.
const DOCKING: Duration = Duration::from_secs(120);
/// Work that a vehicle leaves `WAITING` for this long is cancelled.
const HESITATION: Duration = Duration::from_secs(60);
/// Many chargers stop this far short of the level.
const ALMOST: f64 = 0.02;
/// A vehicle of 2.x lists each instant action until its next order. With more than these, an idle one gets a new order.
const LISTED: usize = 50;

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
    pub(super) request: Option<ActionRequest>,
    pub(super) changes_load: bool,
    /// Whether the work must not be repeated if it may have happened.
    pub(super) has_effect: bool,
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
        self.orders.close(self.link.now);
        (self.command, self.must_stop, self.has_news) = (command, true, true);
        self.facing = None;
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
            self.start_over();
        }
        // The vehicle has begun to charge by itself, and must be stopped before it takes the message.
        if state.is_charging && self.orders.is_waiting() {
            self.orders.abandon(now);
            self.start_over();
        }
        let may_move = is_fit && now < self.permit;
        let status = listed_work(&state).map(|(_, work)| work.status);
        let could_begin = status == Some(Status::Waiting) && may_move && !state.is_paused;
        self.hesitates = could_begin.then(|| self.hesitates.unwrap_or(now));
        let is_stuck =
            status == Some(Status::Retriable) || self.hesitates.is_some_and(|since| now > since + HESITATION);
        self.must_stop |= is_stuck;
        let leave = Leave {
            may_move,
            must_pause: !may_move && now > self.troubled + RECOVERY,
            ends_work: self.ends_work || is_stuck,
        };
        self.must_stop = self.must_stop && !self.brake.stop(&state, leave, &mut self.orders, &mut self.link);
        self.ends_work &= self.must_stop;
        self.clear_doubt(&state);
        let progress = match self.must_stop {
            true => Progress::Busy,
            false => self.carry_out(&state, may_move),
        };
        if self.brake.take_refusals(REQUESTS) {
            self.set_aside("does not end its order, an action or its charge".to_owned());
        }
        let may_order = is_fit && !state.is_field_violated && (may_move || !self.orders.is_unsure());
        match self.orders.send(&state, may_order, &mut self.link) {
            Some((Purpose::Stay | Purpose::Barrier, reason)) => {
                self.set_aside(format!("does not take a new order: {reason}"))
            }
            Some((Purpose::Drive | Purpose::Update | Purpose::Act, reason)) => {
                self.suffer(format!("the vehicle refuses its order: {reason}"))
            }
            None => {}
        }
        progress
    }

    fn clear_doubt(&mut self, state: &State) {
        if !self.orders.has_doubt() {
            return;
        }
        let is_fit = Trouble::find(&self.link, &self.layout, self.brake.has_paused).is_none();
        let is_idle = is_fit && !state.is_charging && !state.has_base() && !acts(state);
        let here = self.layout.position(state);
        let here = here.filter(|_| is_idle && self.brake.clear(state, &self.orders, &mut self.link));
        let layout = &self.layout;
        let start = here.map(|here| move |link: &mut Link| layout.start_to_stay(state, &here, &mut link.ids));
        self.orders.clear_doubt(start, &mut self.link);
    }

    fn carry_out(&mut self, state: &State, may_move: bool) -> Progress {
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
            Err(Problem::Blocked(reason)) => self.give(Command::End(Progress::Blocked(reason))),
            Err(Problem::Failure(reason)) => self.give(Command::End(Progress::Failed(reason))),
            Err(Problem::Doubt(reason)) => self.give(Command::End(Progress::InDoubt(reason))),
        }
        Progress::Busy
    }

    /// Tries the command again with a new order, a few times.
    fn suffer(&mut self, reason: String) {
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
        if state.has_base() || self.orders.record.is_working() {
            self.must_stop = true;
            return Progress::Busy;
        }
        // Some vehicles keep their list over a new order, so its length alone must not cause the next one.
        let is_crowded = state.actions.len() > self.listed + LISTED;
        self.listed = self.listed.min(state.actions.len());
        // An order would end the charge.
        let is_free = !state.is_charging && self.trouble().is_none();
        if is_free
            && (is_crowded || self.orders.record.is_hidden(state))
            && let Some(here) = self.make_ready(state)
        {
            self.stay(state, &here);
        }
        Progress::Finished
    }

    fn work_at_stop(&mut self, work: &mut Work, state: &State, may_move: bool) -> Result<Progress, Problem> {
        let report = &self.orders.record.report;
        match (
            self.orders.outcome(work.tag),
            self.orders.record.is_latest(work.tag),
        ) {
            (None, _) => return Ok(Progress::Busy),
            (Some(Outcome::Done), _) => {
                self.setbacks = 0;
                return Ok(Progress::Finished);
            }
            (Some(Outcome::Unknown), true) if work.changes_load => {
                let reason = format!("the vehicle does not tell where its load is. {report}");
                return Err(Problem::Failure(reason.trim_end_matches(['.', ' ']).to_owned()));
            }
            // Work that changes no load has simply failed, also if the vehicle tells no loads.
            (Some(outcome), true)
                if (outcome == Outcome::NotDone || state.loads.is_none())
                    && work.is_released
                    && listed_work(state).is_some() =>
            {
                // Only a load that is as before shows that nothing was done.
                let is_unknown = work.has_effect && !work.changes_load;
                let problem = if is_unknown {
                    Problem::Doubt
                } else {
                    Problem::Failure
                };
                return Err(problem(format!("the vehicle's action has failed: {report}")));
            }
            (Some(Outcome::Unknown), true) if work.is_released => {
                let problem = if work.has_effect {
                    Problem::Failure
                } else {
                    Problem::Setback
                };
                return Err(problem(
                    "the vehicle does not tell how its action has ended".to_owned(),
                ));
            }
            _ => {}
        }
        let Some(here) = self.layout.position(state).filter(|_| may_move) else {
            return Ok(Progress::Busy);
        };
        let at = self.layout.start_to_act(state, &here, &mut self.link.ids);
        let (offered, is_station) = self.layout.actions_at(&at);
        let Some(request) = work
            .request
            .clone()
            .or_else(|| ActionRequest::required(offered).filter(|_| is_station))
        else {
            return Ok(if self.link.now < work.until {
                Progress::Busy
            } else {
                Progress::Finished
            });
        };
        let action = request.for_vehicle(offered, &self.link.dialect, self.factsheet());
        if self.make_ready(state).is_some() {
            self.orders.work(at, action, work.tag, state);
            work.is_released = true;
        }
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
            None if may_move => {
                if let Some(here) = self.make_ready(state) {
                    let at = self.layout.start_to_act(state, &here, &mut self.link.ids);
                    let (offered, _) = self.layout.actions_at(&at);
                    let mut action =
                        ActionRequest::new(CHARGE).for_vehicle(offered, &self.link.dialect, self.factsheet());
                    action.id = self.link.ids.next(Kind::Part);
                    charge.action = Some((action.id.clone(), self.link.now));
                    self.orders.act(at, action);
                }
            }
            _ => {}
        }
        Ok(Progress::Busy)
    }
}
