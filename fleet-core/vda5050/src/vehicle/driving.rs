//! Gives the vehicle the orders and updates of a drive.

use fleet_core::Progress;

use super::Vehicle;
use super::ready::Problem;
use crate::actions;
use crate::brake::acts;
use crate::drive::{Drive, Terms};
use crate::message::{Hop, Node};
use crate::orders::Open;
use crate::state::{ActionState, State, Status};

impl Vehicle {
    pub(super) fn go(
        &mut self,
        drive: &mut Drive,
        state: &State,
        may_move: bool,
    ) -> Result<Progress, Problem> {
        if self.orders.is_waiting() {
            return Ok(Progress::Busy);
        }
        if let Some(open) = self.orders.open() {
            check_drive(drive, open, state)?;
        }
        let terms = Terms {
            speed_limit: self.speed_limit,
            facing: self.facing,
            is_loaded: self.cargo.is_loaded(self.loads()),
        };
        // Traffic control finds a way around a spot, and the gateway knows no other.
        let closed = if drive.goal.is_none() {
            Problem::Blocked
        } else {
            Problem::Failure
        };
        let (layout, dialect) = (&self.layout, &self.link.dialect);
        if state.has_base() || acts(state) {
            let takes_update = |open: &&Open| {
                may_move && dialect.updates && (open.end.actions.is_empty() || dialect.stitches_actions())
            };
            self.must_stop = self.orders.open().is_none();
            if let Some(open) = self.orders.open().filter(takes_update) {
                let base = drive.next((&open.end, open.sequence), state, terms, layout, &mut self.link);
                let base = base.map_err(closed)?;
                if !base.is_empty() {
                    self.note_nodes(&base);
                    self.orders.extend(base);
                }
            }
            return Ok(Progress::Busy);
        }
        self.orders.close(self.link.now);
        if drive.is_all_released() {
            self.setbacks *= u32::from(!drive.has_begun);
            return Ok(Progress::Finished);
        }
        let Some(here) = may_move.then(|| self.make_ready(state)).flatten() else {
            return Ok(Progress::Busy);
        };
        if let (None, Some(goal)) = (&drive.points, drive.goal) {
            let lacks_way = || Problem::Failure("the map has no way to the goal".to_owned());
            let way = self
                .layout
                .route(drive.asked.unwrap_or(here.point), here.point, goal);
            drive.points = Some(way.ok_or_else(lacks_way)?);
        }
        let points = drive.points.get_or_insert_default();
        if let Some(mut start) = self
            .layout
            .start_to_drive(state, &here, points, &mut self.link.ids)
        {
            let base = drive.next((&start, 0), state, terms, &self.layout, &mut self.link);
            let base = base.map_err(closed)?;
            if !base.is_empty() {
                self.passing.clear();
                self.repeat_owed(&mut start, drive);
                self.note_nodes(&base);
                self.orders.drive(start, base);
            }
        }
        Ok(Progress::Busy)
    }

    fn note_nodes(&mut self, base: &[Hop]) {
        self.has_left_layout |= base.iter().any(|hop| self.layout.lacks(&hop.to.id));
        base.iter().for_each(|hop| self.note_actions(&hop.to));
    }

    fn note_actions(&mut self, node: &Node) {
        let pairs = node
            .actions
            .iter()
            .map(|action| (action.id.clone(), node.id.clone()));
        self.passing.extend(pairs);
    }

    /// Notes whether the vehicle has finished the required actions of the node that it has reached last.
    pub(super) fn note_passing(&mut self, state: &State) {
        let is_here = |action: &&ActionState| self.passing.get(&action.id) == Some(&state.last.0);
        let mut here = state.actions.iter().filter(is_here).peekable();
        if here.peek().is_some() {
            self.owed = here
                .any(|action| action.status != Status::Finished)
                .then(|| state.last.0.clone());
        }
    }

    /// A cancel may have ended the action that opens a door. The vehicle must not drive on without it.
    fn repeat_owed(&mut self, start: &mut Node, drive: &mut Drive) {
        if self.owed.as_ref() == Some(&start.id) && self.layout.is_at_start(start) {
            start.actions = actions::in_passing(self.layout.actions_at(start).0, &mut self.link.ids);
            drive
                .actions
                .extend(start.actions.iter().map(|action| action.id.clone()));
            self.note_actions(start);
        }
    }
}

/// Checks that the vehicle still carries out its `open` order.
fn check_drive(drive: &Drive, open: &Open, state: &State) -> Result<(), Problem> {
    let is_at_end = state.last.1 == open.sequence || state.last.0 == open.end.id;
    if state.error_of_level("CRITICAL").is_some() || !state.has_base() && !is_at_end {
        let error = state
            .errors
            .last()
            .map_or("it gives no reason", |error| &error.text);
        return Err(Problem::Setback(format!(
            "the vehicle has dropped its order: {error}"
        )));
    }
    let has_failed = |it: &&ActionState| it.status == Status::Failed && drive.actions.contains(&it.id);
    state.actions.iter().find(has_failed).map_or(Ok(()), |failed| {
        let reason = state.error_about(&failed.id).unwrap_or(&failed.result);
        Err(Problem::Failure(format!(
            "an action that the layout requires has failed: {reason}"
        )))
    })
}
