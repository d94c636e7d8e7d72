//! A node's part in [halts](crate::halt).
//!
//! Each node has a table, which it keeps as a document of the store. The witnesses join theirs. A robot's table has only
//! the names of the halts that cover it, so no witness can end a halt of which it has not heard.
//!
//! Earlier builds know only one *flag* for each robot, of which the higher number holds. A witness sets that flag in place
//! of the halts for a robot of such a build, and for all robots beside a witness of such a build.

mod calls;
mod commands;
mod message;
mod robot;
mod witness;

use alloc::vec::Vec;

pub(crate) use self::message::{HaltMessage, KIND};
use super::Parts;
use crate::context::Context;
use crate::halt::{HaltId, Table};
use crate::ids::{NodeId, RobotId};
use crate::ledger::{DocumentChange, Entry, Stamp};
use crate::sorted::SortedMap;
use crate::store::{self, HALTS, Store};
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Halts {
    pub(super) table: Table,
    /// Of the latest version of the document that the table includes.
    stamp: Stamp,
    /// Since when this process knows each halt in force.
    known_since: SortedMap<HaltId, Time>,
    reporter: robot::Reporter,
    robots: witness::Robots,
}

impl Halts {
    pub(super) fn recover(&mut self, entries: &[Entry]) {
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

    /// The node of `robot` is no witness any more.
    pub(super) fn retire(&mut self, robot: RobotId, store: &Store) {
        self.table.keep_only(robot);
        self.robots = witness::Robots::default();
        self.stamp = store
            .get(HALTS)
            .map(|document| document.stamp)
            .unwrap_or_default();
    }

    fn note_times(&mut self, now: Time) {
        let since = |id| self.known_since.get(&id).copied().unwrap_or(now);
        self.known_since = self
            .table
            .in_force()
            .map(|halt| (halt.id(), since(halt.id())))
            .collect();
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.reporter.next.into_iter().chain(self.robots.next).min()
    }
}

impl Parts<'_> {
    pub(super) fn handle_halts(&mut self, from: NodeId, message: HaltMessage, cx: &mut Context<'_>) {
        match message {
            HaltMessage::Cover(cover) if cx.config.is_witness(from) => self.take_cover(&cover, cx),
            HaltMessage::Cover(_) => {}
            HaltMessage::Report(report) => self.take_halt_report(from.robot(), report, cx),
        }
    }

    /// Runs after every input, also while the node does not take part.
    pub(super) fn step_halts(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        let (halts, store) = (&mut self.extensions.halts, &self.extensions.store);
        let new = store.get(HALTS).filter(|document| document.stamp != halts.stamp);
        if new.is_some() && self.extensions.observer.is_some() {
            // The witnesses may forget an ended halt before the observer has seen its end.
            halts.table = Table::default();
        }
        new.inspect(|document| halts.table.join(document.value()));
        let has_changed = halts.table.take_change() || new.is_some();
        let is_due = halts.robots.next.take_if(|next| *next <= cx.now.time).is_some();
        if has_changed || is_due {
            self.cover_members(has_changed, cx);
        }
        if self.extensions.halts.table.take_change() || has_changed {
            self.store_halts(cx);
            self.extensions.halts.note_times(cx.now.time);
            if let Some(robot) = self.robot {
                robot.obey_records(self.extensions.halts.table.covers(self.id.robot()), cx);
            }
        }
        self.report_halts(is_admitted, cx);
    }

    fn store_halts(&mut self, cx: &mut Context<'_>) {
        let (halts, store) = (&mut self.extensions.halts, &mut self.extensions.store);
        let is_stored = |value: &Vec<u8>| store.get(HALTS).is_some_and(|document| document.value() == value);
        // Only a node with news trims. Witnesses with different limits would otherwise undo each other for ever. An observer's
        // own version would hide those of the witnesses from it.
        if !is_stored(&halts.table.encode()) && self.extensions.observer.is_none() {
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
