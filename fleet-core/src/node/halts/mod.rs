//! A node's part in [halts](crate::halt).
//!
//! Each node has a table, which it keeps as a document of the store. The witnesses join theirs. A robot's table has only
//! the names of the halts that cover it, so no witness can end a halt of which it has not heard.
//!
//! Earlier builds know only one *flag* for each robot, of which the higher number holds. A witness sets that flag in place
//! of the halts for a robot of such a build, and for all robots beside a witness of such a build.

mod commands;
mod message;
mod queries;
mod robot;
mod witness;

use alloc::vec::Vec;

use super::admission::process::Process;
use super::part::Part;
use super::robot::RobotRole;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::halt::{HaltId, Table};
use crate::ids::{NodeId, RobotId};
use crate::ledger::{DocumentChange, Entry, Stamp};
use crate::sorted::SortedMap;
use crate::store::{self, HALTS, Store};
use crate::time::{Repeat, Time};

pub(crate) use self::message::{HaltMessage, KIND};
pub(crate) use self::queries::cover_in;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Halts {
    table: Table,
    /// Of the latest version of the document that the table includes.
    stamp: Stamp,
    /// Since when this process knows each halt in force.
    known_since: SortedMap<HaltId, Time>,
    reporter: robot::Reporter,
    robots: witness::Robots,
}

impl Halts {
    fn note_times(&mut self, now: Time) {
        let since = |id| self.known_since.get(&id).copied().unwrap_or(now);
        self.known_since = self
            .table
            .in_force()
            .map(|halt| (halt.id(), since(halt.id())))
            .collect();
    }

    pub(crate) const fn table(&self) -> &Table {
        &self.table
    }

    pub(crate) fn join(&mut self, document: &[u8]) {
        self.table.join(document);
    }
}

/// Gives and ends halts at a witness, and obeys them at a robot.
pub(crate) struct HaltHandler<'a> {
    pub(crate) halts: &'a mut Halts,
    pub(crate) robot: &'a mut Option<RobotRole>,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) store: &'a mut Store,
    pub(crate) me: &'a Process,
    /// Whether this witness has learned from its robots that it has forgotten their fleet.
    pub(crate) relies_on_robots: bool,
}

impl HaltHandler<'_> {
    pub(crate) fn receive(&mut self, from: NodeId, message: HaltMessage, cx: &mut Context<'_>) {
        match message {
            HaltMessage::Cover(cover) if cx.config.is_witness(from) => self.take_cover(&cover, cx),
            HaltMessage::Cover(_) => {}
            HaltMessage::Report(report) => self.take_halt_report(from.robot(), report, cx),
        }
    }

    /// Runs after every input, also while the node does not take part.
    pub(crate) fn step(&mut self, cx: &mut Context<'_>) {
        let (halts, store) = (&mut *self.halts, &*self.store);
        let new = store.get(HALTS).filter(|document| document.stamp != halts.stamp);
        if new.is_some() && self.me.is_observer {
            // The witnesses may forget an ended halt before the observer has seen its end.
            halts.table = Table::default();
        }
        new.inspect(|document| halts.table.join(document.value()));
        let has_changed = halts.table.take_change() || new.is_some();
        if has_changed && self.coordinator.is_none() {
            halts.table.narrow_ended(self.me.id.robot());
        }
        let due = halts.robots.next.take_if(|next| next.has_come(cx.now.time));
        if has_changed || due.is_some() {
            self.cover_members(has_changed, cx);
        }
        if self.halts.table.take_change() || has_changed {
            self.store_halts(cx);
            self.halts.note_times(cx.now.time);
            if let Some(robot) = self.robot {
                robot.obey_records(self.halts.table.covers(self.me.id.robot()), cx);
            }
        }
        self.report_halts(cx);
    }

    fn store_halts(&mut self, cx: &mut Context<'_>) {
        let (halts, store) = (&mut *self.halts, &mut *self.store);
        let is_stored = |value: &Vec<u8>| store.get(HALTS).is_some_and(|document| document.value() == value);
        // Only a node with news trims. Witnesses with different limits would otherwise undo each other for ever. An observer's
        // own version would hide those of the witnesses from it.
        if !is_stored(&halts.table.encode()) && !self.me.is_observer {
            halts.table.trim(store::room(cx.config));
            let value = halts.table.encode();
            if !is_stored(&value) {
                store.commit_joined(HALTS, &value, self.coordinator.is_some(), cx);
            }
        }
        halts.stamp = store
            .get(HALTS)
            .map(|document| document.stamp)
            .unwrap_or_default();
    }
}

impl Part for Halts {
    fn next_timeout(&self) -> Option<Time> {
        let timers = self.reporter.next.into_iter().chain(self.robots.next);
        timers.map(Repeat::next).min()
    }

    fn recover(&mut self, entries: &mut Vec<Entry>) {
        let versions = entries.iter().rev().filter_map(|entry| match entry {
            Entry::Document {
                name,
                change: DocumentChange::Committed(document),
            } if name == HALTS => Some(document),
            _ => None,
        });
        // The journal may end between another witness's version and the join with it.
        versions
            .take(2)
            .for_each(|document| self.table.join(document.value()));
    }

    fn give_up_seat(&mut self, robot: RobotId, store: &Store) {
        self.table.keep_only(robot);
        self.robots = witness::Robots::default();
        self.stamp = store
            .get(HALTS)
            .map(|document| document.stamp)
            .unwrap_or_default();
    }
}
