//! The halts that a node knows: those in force, and the latest that have ended.
//!
//! Tables join in any order. A node that has missed the end of a halt for so long that all others have forgotten it brings
//! that halt back. No loss of this kind ends one.

use alloc::vec::Vec;
use core::cmp::Reverse;

use super::record::{Halt, HaltId, Resume};
use crate::agreement::{decode, encode};
use crate::ids::RobotId;
use crate::message;
use crate::sorted::{Sort, SortedMap};

/// The version of the document.
const FORMAT: u8 = 1;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Table {
    halts: SortedMap<HaltId, Halt>,
    has_changed: bool,
}

impl Table {
    pub(crate) fn is_empty(&self) -> bool {
        self.halts.is_empty()
    }

    pub(crate) fn get(&self, id: HaltId) -> Option<&Halt> {
        self.halts.get(&id)
    }

    pub(crate) fn in_force(&self) -> impl Iterator<Item = &Halt> {
        self.halts.values().filter(|halt| halt.is_in_force())
    }

    pub(crate) fn covering(&self, robot: RobotId) -> impl Iterator<Item = &Halt> {
        self.halts.values().filter(move |halt| halt.covers(robot))
    }

    pub(crate) fn covers(&self, robot: RobotId) -> bool {
        self.covering(robot).next().is_some()
    }

    /// Returns whether the table has changed since the last call.
    pub(crate) fn take_change(&mut self) -> bool {
        core::mem::take(&mut self.has_changed)
    }

    /// Halts in force get half of a document's `room`, and ended ones a quarter. The rest is for what other witnesses add
    /// at the same time.
    pub(crate) fn has_room_for(&self, new: &Halt, room: usize) -> bool {
        self.get(new.id).is_some() || self.in_force().chain([new]).map(bytes).sum::<usize>() <= room / 2
    }

    /// Adds a halt of `robot` that another node has listed by its name, if there is `room`.
    pub(crate) fn adopt(&mut self, halt: Halt, robot: RobotId, room: usize) {
        if !self.get(halt.id).is_some_and(|known| known.is_for(robot)) && self.has_room_for(&halt, room) {
            self.add(halt);
        }
    }

    pub(crate) fn add(&mut self, new: Halt) {
        let before = self.get(new.id).cloned();
        let halt = self.halts.entry(new.id).or_insert_with(|| new.clone());
        halt.join(new);
        self.has_changed |= before.as_ref() != Some(halt);
    }

    /// Ends as much of a halt as `resume` may.
    pub(crate) fn resume(&mut self, id: HaltId, resume: &Resume) {
        self.end(id, |halt| match resume.ends_whole(halt) {
            true => halt.is_ended = true,
            false => {
                let robots = Vec::from_iter(resume.releases(halt));
                halt.released.extend(robots);
            }
        });
    }

    /// A witness says that a halt has ended for `robot`.
    pub(crate) fn release(&mut self, id: HaltId, robot: RobotId) {
        self.end(id, |halt| _ = halt.released.insert(robot));
    }

    fn end(&mut self, id: HaltId, change: impl FnOnce(&mut Halt)) {
        let Some(mut halt) = self.get(id).filter(|halt| !halt.is_ended).cloned() else {
            return;
        };
        change(&mut halt);
        if self.get(id) != Some(&halt) {
            let last = self.halts.values().map(|halt| halt.rank).max();
            halt.rank = last.unwrap_or(0).saturating_add(1);
            self.add(halt);
        }
    }

    /// Whether `flag` only stands for halts of this table.
    pub(crate) fn has_flag(&self, flag: message::Halt) -> bool {
        self.halts
            .values()
            .any(|halt| halt.flags.get(&flag.robot) == Some(&flag.number))
    }

    /// Whether a halt covers `robot` for which no flag has stood yet.
    pub(crate) fn lacks_flag(&self, robot: RobotId) -> bool {
        self.covering(robot).any(|halt| !halt.flags.contains_key(&robot))
    }

    /// From now on `flag` stands for the halts that cover its robot.
    pub(crate) fn note_flag(&mut self, flag: message::Halt) {
        for mut halt in Vec::from_iter(self.covering(flag.robot).cloned()) {
            halt.flags.insert(flag.robot, flag.number);
            self.add(halt);
        }
    }

    /// Keeps what a robot knows that is no witness: the names of the halts that cover it. Nobody would tell it of the end
    /// of the others.
    pub(crate) fn keep_only(&mut self, robot: RobotId) {
        let named = |halt: &Halt| (halt.id, Halt::named(halt.id, robot).locked(halt.is_locked()));
        let own = self.covering(robot).map(named).collect();
        self.has_changed |= core::mem::replace(&mut self.halts, own) != self.halts;
    }

    /// Lets a halt of the site count as ended once it has ended for `robot`, which is no witness and hears no more of it.
    pub(crate) fn narrow_ended(&mut self, robot: RobotId) {
        for halt in self.halts.values_mut().filter(|halt| halt.has_ended_for(robot)) {
            self.has_changed |= core::mem::take(&mut halt.is_of_site);
        }
    }

    /// Keeps the ended halts that fit into a quarter of `room`, the latest first.
    pub(crate) fn trim(&mut self, room: usize) {
        let ended = self.halts.values().filter(|halt| !halt.is_in_force());
        let mut ended = Vec::from_iter(ended.map(|halt| (halt.rank, halt.id, bytes(halt))));
        ended.order_by_key(|(rank, id, _)| Reverse((*rank, *id)));
        let mut taken = 0;
        for (_, id, bytes) in ended {
            if taken >= room / 4 {
                self.halts.remove(&id);
            }
            taken += bytes;
        }
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        encode(&(FORMAT, Vec::from_iter(self.halts.values())))
    }

    /// Adds the halts of a document.
    pub(crate) fn join(&mut self, document: &[u8]) {
        if let Some((FORMAT, halts)) = decode::<(u8, Vec<Halt>)>(document) {
            halts.into_iter().for_each(|halt| self.add(halt));
        }
    }
}

fn bytes(halt: &Halt) -> usize {
    encode(halt).len()
}
