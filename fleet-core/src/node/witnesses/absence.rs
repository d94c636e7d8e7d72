//! A node's part when a [witness stays away](crate::ledger::absence): it obeys the document, and writes the next version.

use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::{NodeId, RobotId};
use crate::ledger::absence::{Absences, Stage, Watch};
use crate::ledger::{Stamp, Witness};
use crate::node::part::Part;
use crate::node::settings::decisions::Decision;
use crate::output::{Event, Outbox};
use crate::store::{ABSENCES, Store};
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Attendance {
    /// The version that was read last, and its content.
    stamp: Stamp,
    absences: Absences,
    /// `None` unless this node leads a majority.
    watch: Option<Watch>,
    /// The return for which this process has dropped its records.
    dropped: Option<Stage>,
}

/// What a witness must do next about absences.
pub(crate) enum Duty {
    Write(Decision),
    /// Begin anew as a witness that has lost its tasks and commitments.
    DropRecords,
}

impl Attendance {
    pub(crate) fn left_behind(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.absences.left_behind()
    }

    /// Lets the ledger go by the latest document. Runs before each input too, since the coordinator may be a new one.
    pub(crate) fn obey(&mut self, store: &Store, coordinator: Option<&mut Coordinator>, out: &mut Outbox) {
        let Some((document, coordinator)) = store.get(ABSENCES).zip(coordinator) else {
            return;
        };
        if document.stamp != self.stamp
            && let Some(absences) = Absences::decode(document.value())
        {
            for witness in absences
                .left_behind()
                .filter(|it| !self.absences.is_left_behind(*it))
            {
                out.event(Event::LeftBehind(witness));
            }
            (self.stamp, self.absences, self.watch) = (document.stamp, absences, None);
        }
        coordinator.obey_absences(&self.absences);
    }

    /// `witness` is the ledger of this node, if the node is a witness that has its memory.
    pub(crate) fn step(&mut self, witness: Option<&Witness>, store: &Store, now: Time) -> Option<Duty> {
        let document = store.get(ABSENCES);
        let can_write = document.is_none_or(|it| it.stamp == self.stamp) && !store.is_writing(ABSENCES);
        let (Some(witness), true) = (witness, can_write) else {
            self.watch = None;
            return None;
        };
        let (me, version) = (witness.id(), document.map_or(0, |document| document.version()));
        let next = match self.absences.stage(me) {
            None => self.watch_others(witness, store, now)?,
            // The leader may be the only one that does not hear this witness.
            Some(Stage::Away) if !witness.is_current() || !witness.has_quorum(now) => return None,
            stage if stage == Some(Stage::Away) || stage == self.dropped => self.absences.with(me, None),
            _ if !witness.others_suffice(now) => return None,
            stage @ Some(Stage::Returning(_)) => {
                self.dropped = stage;
                return Some(Duty::DropRecords);
            }
            _ => self.absences.with(me, Some(Stage::Returning(version))),
        };
        Some(Duty::Write(Decision::new(ABSENCES, version, Ok(next.encode()))))
    }

    /// The next version of the document, if this node leads and one is due.
    fn watch_others(&mut self, witness: &Witness, store: &Store, now: Time) -> Option<Absences> {
        // An earlier build would go on listening to the witness that is left behind.
        let leads = witness.leads(now)
            && witness.has_quorum(now)
            && !witness.one_there_lacks(Features::ABSENCES, now);
        if !leads {
            self.watch = None;
            return None;
        }
        let watch = self.watch.get_or_insert(Watch {
            since: now,
            known_since: None,
        });
        if watch.known_since.is_none() {
            let knows =
                |node: &NodeId| self.absences.is_left_behind(*node) || store.is_stored_at(ABSENCES, *node);
            watch.known_since = witness.others().iter().all(knows).then_some(now);
        }
        let next = witness.advance(&self.absences, *watch, now);
        if witness.is_absence_due(*watch, now) {
            self.watch = None;
        }
        (next != self.absences).then_some(next)
    }
}

impl Part for Attendance {
    fn give_up_seat(&mut self, _: RobotId, _: &Store) {
        *self = Attendance::default();
    }
}
