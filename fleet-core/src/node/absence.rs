//! A node's part when a [witness stays away](crate::ledger::absence): it obeys the document, and writes the next version.

use alloc::vec::Vec;

use super::Node;
use crate::features::Features;
use crate::ids::NodeId;
use crate::ledger::absence::{Absences, Stage, Watch};
use crate::ledger::{Entry, Stamp};
use crate::output::Event;
use crate::store::ABSENCES;
use crate::strategy::Coordinator;
use crate::time::Time;
use crate::travel::Travel;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Attendance {
    /// The version that was read last, and its content.
    stamp: Stamp,
    absences: Absences,
    /// `None` unless this node leads a majority.
    watch: Option<Watch>,
    /// The return for which this process has dropped its records.
    dropped: Option<Stage>,
}

impl Node {
    /// Returns the witnesses that the others have left behind, as far as this witness knows.
    ///
    /// A majority does that to a witness that has been away while it worked for [`remember`](crate::Config::remember), so that
    /// it can forget ended tasks. Such a witness counts as one without memory. When it is back, it drops its tasks, and
    /// gets them from the others. It does that under the next [restart count](Self::boot), which its journal keeps.
    pub fn left_behind(&self) -> impl Iterator<Item = NodeId> + '_ {
        let all = self.extensions.attendance.absences.left_behind();
        all.filter(|witness| self.config.is_witness(*witness))
    }

    /// Lets the ledger go by the latest document. Runs before each input too, since the coordinator may be a new one.
    pub(super) fn obey_absences(&mut self) {
        let (own, store) = (&mut self.extensions.attendance, &self.extensions.store);
        let Some((document, coordinator)) = store.get(ABSENCES).zip(self.coordinator.as_mut()) else {
            return;
        };
        if document.stamp != own.stamp
            && let Some(absences) = Absences::decode(document.value())
        {
            for witness in absences
                .left_behind()
                .filter(|it| !own.absences.is_left_behind(*it))
            {
                self.out.event(Event::LeftBehind(witness));
            }
            (own.stamp, own.absences, own.watch) = (document.stamp, absences, None);
        }
        coordinator.obey_absences(&own.absences);
    }

    pub(super) fn step_absences(&mut self, now: Time, travel: &mut dyn Travel) {
        self.obey_absences();
        let (store, is_witness) = (&self.extensions.store, self.config.is_witness(self.id));
        let document = store.get(ABSENCES);
        let is_read = document.is_none_or(|it| it.stamp == self.extensions.attendance.stamp);
        if !is_witness || !is_read || !self.is_ready() || store.is_writing(ABSENCES) {
            self.extensions.attendance.watch = None;
            return;
        }
        let version = document.map_or(0, |document| document.version());
        let absences = &self.extensions.attendance.absences;
        let next = match absences.stage(self.id) {
            None => self.watch_others(now),
            // The leader may be the only one that does not hear this witness.
            Some(Stage::Away) => self.has_majority(now).then(|| absences.with(self.id, None)),
            Some(_) => self.come_back(version, now, travel),
        };
        if let Some(next) = next {
            self.with(now, travel, |parts, cx| {
                parts.write_decision(ABSENCES, version, Ok(next.encode()), cx)
            });
        }
    }

    fn has_majority(&self, now: Time) -> bool {
        let witness = self.coordinator.as_ref().map(Coordinator::witness);
        witness.is_some_and(|witness| witness.is_current() && witness.has_quorum(now))
    }

    /// The next version of the document, if this node leads and one is due.
    fn watch_others(&mut self, now: Time) -> Option<Absences> {
        let (witness, own) = (
            self.coordinator.as_ref()?.witness(),
            &mut self.extensions.attendance,
        );
        // An earlier build would go on listening to the witness that is left behind.
        let leads = witness.leads(now)
            && witness.has_quorum(now)
            && !witness.one_there_lacks(Features::ABSENCES, now);
        if !leads {
            own.watch = None;
            return None;
        }
        let watch = own.watch.get_or_insert(Watch {
            since: now,
            known_since: None,
        });
        if watch.known_since.is_none() {
            let knows = |node: &NodeId| {
                own.absences.is_left_behind(*node) || self.extensions.store.is_stored_at(ABSENCES, *node)
            };
            watch.known_since = witness.others().iter().all(knows).then_some(now);
        }
        let next = witness.advance(&own.absences, *watch, now);
        if witness.is_absence_due(*watch, now) {
            own.watch = None;
        }
        (next != own.absences).then_some(next)
    }

    /// Takes the next step of a witness that was left behind. Returns the version of the document that says so.
    fn come_back(&mut self, version: u64, now: Time, travel: &mut dyn Travel) -> Option<Absences> {
        let own = &self.extensions.attendance;
        let stage = own.absences.stage(self.id);
        if stage == own.dropped {
            return Some(own.absences.with(self.id, None));
        }
        if !self.coordinator.as_ref()?.witness().others_suffice(now) {
            return None;
        }
        if !matches!(stage, Some(Stage::Returning(_))) {
            return Some(own.absences.with(self.id, Some(Stage::Returning(version))));
        }
        self.extensions.attendance.dropped = stage;
        self.drop_records(now, travel);
        None
    }

    /// Begins anew, under the next restart count, as a witness that has lost its tasks and commitments.
    fn drop_records(&mut self, now: Time, travel: &mut dyn Travel) {
        self.out.store(Entry::Dropped);
        self.leave(now, travel);
        let memory = self.coordinator.iter().flat_map(Coordinator::memory);
        let kept: Vec<Entry> = memory.filter(|entry| !entry.is_dropped_at(self.id)).collect();
        let mut coordinator = Coordinator::new(self.id, self.boot, &self.config);
        coordinator.recover(kept, &self.config);
        coordinator.forget();
        (self.coordinator, self.remembers) = (Some(coordinator), false);
        if !self.gate.asks() {
            self.enter(now, travel);
        }
    }
}
