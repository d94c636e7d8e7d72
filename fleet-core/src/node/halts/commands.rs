//! A witness carries out the commands that give and end halts.

use alloc::vec::Vec;

use super::HaltHandler;
use crate::context::Context;
use crate::coordinator::{Coordinator, SubmitError};
use crate::halt::{Halt, HaltId, Resume, Table};
use crate::ids::RobotId;
use crate::orders::{Outcome, Refusal};
use crate::planted::{self, Bug};
use crate::sorted::SortedSet;

/// The flags that are set, and stand for no halt of the `table`.
pub(super) fn flags_as_halts(coordinator: Option<&Coordinator>, table: &Table) -> Vec<Halt> {
    let flags = coordinator.into_iter().flat_map(Coordinator::flags);
    flags
        .filter(|flag| flag.halted && !table.has_flag(*flag))
        .map(Halt::of_flag)
        .collect()
}

impl HaltHandler<'_> {
    /// Adds a halt, under a name that follows from `seed`, if it fits into a document with this `room`.
    pub(crate) fn add_halt(
        &mut self,
        halt: &Halt,
        (seed, room): (u64, usize),
        outcome: &mut Outcome,
        cx: &mut Context<'_>,
    ) -> Result<(), Refusal> {
        let robots = self.robots_of(halt);
        let table = &mut self.halts.table;
        // People may use the id of an order again when its receipt has run out.
        let is_old = |known: &Halt| {
            known
                .since
                .is_some_and(|since| cx.now.utc.since(since) > cx.config.remember)
        };
        let mut id = HaltId::of(seed);
        while table.get(id).is_some_and(is_old) {
            id = id.next();
        }
        let known = planted::is(Bug::HaltOfKnownRobots)
            .then(|| Halt::of_robots(robots.clone()).locked(halt.is_locked()));
        let halt = known.as_ref().unwrap_or(halt).given(id, cx.now.utc);
        if !halt.is_in_force() {
            return Err(Refusal::NoRobot);
        }
        outcome.robots.extend(&robots);
        if table.has_room_for(&halt, room) {
            table.add(halt.clone());
            outcome.given = table.get(id).cloned();
            // This witness may not have heard them yet.
            halt.robots().for_each(|robot| self.cover(robot, true, cx));
            return Ok(());
        }
        if let Some(coordinator) = self.coordinator {
            robots.iter().for_each(|robot| coordinator.halt(*robot, true, cx));
        }
        match halt.is_of_site() || halt.is_locked() {
            true => Err(Refusal::TooManyHalts),
            false => Ok(()),
        }
    }

    /// The halts that `resume` is about: those that it names, and some of those that were there `before` it.
    pub(crate) fn halts_meant(&self, resume: &Resume, before: &[HaltId]) -> Result<Vec<Halt>, Refusal> {
        let table = &self.halts.table;
        let flags = flags_as_halts(self.coordinator.as_ref(), table);
        let find = |id: HaltId| {
            table
                .get(id)
                .or_else(|| flags.iter().find(|flag| flag.id() == id))
        };
        if let Some(unknown) = resume.halts.iter().find(|id| find(**id).is_none()) {
            return Err(Refusal::UnknownHalt(*unknown));
        }
        let ids = SortedSet::from_iter(before.iter().chain(&resume.halts).copied());
        let meant = Vec::from_iter(
            ids.into_iter()
                .filter_map(find)
                .filter(|halt| resume.is_about(halt))
                .cloned(),
        );
        match meant.is_empty() && resume.robots.is_empty() {
            true => Err(Refusal::NoRobot),
            false => Ok(meant),
        }
    }

    /// Ends the halts that are `meant`. Returns the robots that this is about.
    pub(crate) fn end_halts(
        &mut self,
        resume: &Resume,
        meant: &[Halt],
        cx: &mut Context<'_>,
    ) -> SortedSet<RobotId> {
        let mut robots = resume.robots.clone();
        for halt in meant {
            if resume.halts.contains(&halt.id()) {
                robots.extend(self.robots_of(halt));
            }
            self.halts.table.resume(halt.id(), resume);
        }
        for robot in &robots {
            let (table, Some(coordinator)) = (&mut self.halts.table, self.coordinator.as_mut()) else {
                break;
            };
            let flag = coordinator.orders_to(*robot).0;
            let is_meant = flag.halted && meant.contains(&Halt::of_flag(flag));
            // A new number makes the robot try again.
            let tries_again = !flag.halted && resume.robots.contains(robot);
            match table.covers(*robot) {
                true if is_meant => table.note_flag(flag),
                false if is_meant || tries_again => coordinator.clear_flag(*robot, cx),
                _ => {}
            }
            self.cover(*robot, false, cx);
        }
        robots
    }

    fn robots_of(&self, halt: &Halt) -> Vec<RobotId> {
        let mut robots = Vec::from_iter(halt.robots());
        if halt.is_of_site() {
            let members = self.coordinator.iter().flat_map(Coordinator::members);
            robots.extend(members.map(|member| member.robot().id()));
        }
        robots
    }

    /// Halts `robot` without a record, or releases it from all halts that are not locked.
    pub(crate) fn set_flag(
        &mut self,
        robot: RobotId,
        halt: bool,
        cx: &mut Context<'_>,
    ) -> Result<(), SubmitError> {
        let (Some(coordinator), false) = (self.coordinator.as_mut(), self.me.is_observer) else {
            return Err(SubmitError::NotCoordinator);
        };
        let table = &mut self.halts.table;
        if !halt {
            for id in Vec::from_iter(table.covering(robot).map(Halt::id)) {
                table.resume(id, &Resume::robots([robot]));
            }
        }
        match halt || !table.covers(robot) {
            true => coordinator.halt(robot, halt, cx),
            false => table.note_flag(coordinator.orders_to(robot).0),
        }
        Ok(())
    }
}
