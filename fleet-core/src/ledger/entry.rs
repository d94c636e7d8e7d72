//! What a witness writes down before it acts on it.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::{Drain, Halt};
use crate::record::{Order, TaskRecord, TaskState};
use crate::sorted::SortedMap;

/// The version of the encoding of most entries.
const VERSION: u8 = 1;
/// The version of a commitment whose robot began at a later stop. The number of that stop follows the entry.
const WITH_FIRST_STOP: u8 = 2;

/// One entry of a node's journal. A witness that replays all entries in order has its memory back. New variants come
/// last, because the number of a variant is part of the format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Entry {
    /// A task that is new to the witness, or the accepted one of two tasks with the same id.
    Record(TaskRecord),
    /// How a known task stands by now.
    State {
        /// The task that has changed.
        task: TaskId,
        /// The present state of the task.
        state: TaskState,
        /// People's latest order for the task.
        order: Order,
    },
    /// The witness has granted an epoch to a robot, or promised it to a node that decides on the task. After
    /// [`Buried`](Entry::Buried), and with epoch zero, it holds a digest of the task in `to`.
    Promise {
        /// The task that the epoch is for.
        task: TaskId,
        /// The epoch that was granted or promised.
        epoch: Epoch,
        /// The node that got the grant or the promise.
        to: NodeId,
        /// Whether this is a grant, so that the node may act on the task.
        lease: bool,
    },
    /// The witness keeps only a tombstone of an ended task: how it ended.
    Buried {
        /// The ended task.
        task: TaskId,
        /// The state in which the task ended.
        state: TaskState,
    },
    /// The witness keeps nothing of this task any more.
    Forgotten(TaskId),
    /// People's latest order to a robot to leave service or to return.
    Drain {
        /// The robot that the order is for.
        robot: RobotId,
        /// How the robot leaves service; `None` for normal service.
        drain: Option<Drain>,
        /// The number of the order.
        number: u64,
    },
    /// The witness has lost its memory of what was before this start. Until [`Regained`](Entry::Regained), the journal
    /// does not have all of it.
    Lost,
    /// The witness has its whole memory, and no lease from before a loss still runs.
    Regained,
    /// People's latest order to a robot to stand still, or to go on.
    Halt(Halt),
    /// The node's restart count from now on. It is written when the other nodes know of more starts than the journal,
    /// or when the process stops taking part.
    Started(u32),
    /// What the node has learned about a document of the [store](crate::store).
    Document {
        /// The name of the document.
        name: String,
        /// What is new.
        change: super::DocumentChange,
    },
    /// What a witness has granted of a resource. Only sites with resources write this.
    Resource(crate::resource::Record),
    /// What a body has said of its work at a stop. Only fleets whose bodies return results write this.
    Result(crate::stop_result::StopResult),
    /// The resources that a robot stands in, or may stand in. Only sites with resources write this.
    Presence(crate::resource::PresenceRecord),
    /// What a robot may have done for a task, and what it carries. Only tasks that need a commitment write this.
    Commitment(Box<super::Commitment>),
    /// The node goes by these witnesses from now on. Only a fleet that has [replaced](crate::Succession) one writes this.
    Witnesses(crate::edition::Edition),
    /// How long the witness has run. It writes this 64 times in each `remember`, while it keeps ended tasks.
    Uptime(super::UptimeMark),
    /// The witness was [left behind](crate::Node::left_behind). The tasks and commitments before this entry are void, and
    /// its memory is [`Lost`](Entry::Lost).
    Dropped,
    /// The node belongs to this fleet from now on.
    Fleet(Box<crate::identity::Identity>),
    /// The node begins anew in a fleet. The editions before this entry are void, and so is all that it has stored as a witness.
    Unseated,
    /// A person has [recovered](crate::orders::Command::Recover) the fleet without this witness, which stays out for good.
    Superseded,
    /// The witness is losing its seat, and must hand this over to the present witnesses.
    Parcel(super::Parcel),
    /// A majority of them has stored the oldest [`Parcel`](Entry::Parcel).
    HandedOver,
    /// The robot is no witness at this restart count. Until [`Regained`](Entry::Regained) or [`Started`](Entry::Started), it has not voted.
    NoVoteSince(u32),
    /// Robots have come so far with a task that the next one does not begin at the first stop.
    Progress {
        /// The task.
        task: TaskId,
        /// How many of its stops are finished.
        stops: u32,
    },
    /// How far the witness's [fleet](Entry::Fleet) has come in beginning.
    Youth(super::Youth),
}

/// Why bytes could not be read as an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum EntryError {
    /// The entry has this other version of the format.
    #[error("the entry is of version {0}, this library reads up to {WITH_FIRST_STOP}")]
    Version(u8),
    /// The entry is empty, truncated or damaged, or has a value that is not valid.
    #[error("the entry is damaged")]
    Damaged,
}

impl Entry {
    /// Whether it is true whatever else a witness has promised: the end of a task that a majority knows, or people's
    /// order.
    pub(crate) fn is_final(&self) -> bool {
        match self {
            Entry::Record(record) => record.state.settled,
            Entry::Promise { epoch, lease, .. } => *epoch == Epoch::ZERO && !lease, // the digest of an ended task
            Entry::Buried { .. } | Entry::Drain { .. } | Entry::Halt(_) | Entry::Commitment(_) => true,
            Entry::Uptime(_) | Entry::Progress { .. } => true,
            _ => false,
        }
    }

    /// Whether [`Dropped`](Entry::Dropped) makes it void at the node `me`. A robot keeps its own commitments.
    pub(crate) fn is_dropped_at(&self, me: NodeId) -> bool {
        match self {
            Entry::Record(_) | Entry::State { .. } | Entry::Promise { .. } | Entry::Result(_) => true,
            Entry::Buried { .. } | Entry::Forgotten(_) | Entry::Uptime(_) | Entry::Progress { .. } => true,
            Entry::Commitment(commitment) => commitment.robot() != me.robot(),
            _ => false,
        }
    }

    /// Decodes the journal of `me`. The states of a task become one, and so do the versions of another robot's commitment.
    /// They are most of a journal.
    pub(crate) fn decode_all<B: AsRef<[u8]>>(
        journal: impl IntoIterator<Item = B>,
        me: NodeId,
    ) -> Result<Vec<Entry>, EntryError> {
        let (mut entries, mut open, mut live) = (Vec::new(), SortedMap::new(), SortedMap::new());
        for bytes in journal {
            let entry = Entry::decode(bytes.as_ref())?;
            match &entry {
                Entry::Commitment(later) if later.robot() != me.robot() => {
                    let place = open.remove(&later.key).unwrap_or(entries.len());
                    if !later.is_over() {
                        open.insert(later.key, place);
                    }
                    if let Some(Entry::Commitment(earlier)) = entries.get_mut(place) {
                        earlier.join(later);
                        continue;
                    }
                }
                Entry::Record(record) if record.state.settled => drop(live.remove(&record.task.id())),
                Entry::Record(record) => drop(live.insert(record.task.id(), entries.len())),
                Entry::State { task, state, order } => {
                    let place = live.remove(task).unwrap_or(entries.len());
                    if !state.settled {
                        live.insert(*task, place);
                    }
                    match entries.get_mut(place) {
                        Some(Entry::Record(record)) => (record.state, record.order) = (state.clone(), *order),
                        Some(earlier) => *earlier = entry,
                        None => entries.push(entry),
                    }
                    continue;
                }
                Entry::Buried { task, .. } => drop(live.remove(task)),
                // These date the entries before them, or make them void.
                Entry::Uptime(_) | Entry::Dropped | Entry::Witnesses(_) | Entry::Unseated => {
                    (open, live) = Default::default()
                }
                _ => {}
            }
            entries.push(entry);
        }
        Ok(entries)
    }

    /// Takes out of the journal of `me` what it has dropped.
    pub(crate) fn remove_dropped(entries: &mut Vec<Entry>, me: NodeId) {
        if let Some(last) = entries.iter().rposition(|entry| *entry == Entry::Dropped) {
            entries[last] = Entry::Lost;
            entries
                .extract_if(..last, |entry| entry.is_dropped_at(me))
                .for_each(drop);
        }
    }

    /// Encodes the entry as bytes for a [journal](crate::journal).
    pub fn encode(&self) -> Vec<u8> {
        let bytes = match self {
            Entry::Commitment(commitment) if commitment.first_stop > 0 => {
                postcard::serialize_with_flavor(&(self, commitment.first_stop), alloc::vec![WITH_FIRST_STOP])
            }
            _ => postcard::serialize_with_flavor(self, alloc::vec![VERSION]),
        };
        // Every entry is plain data in memory: serialising it into a growing vector cannot fail.
        bytes.expect("entries are serialisable")
    }

    /// Decodes an entry of a journal.
    ///
    /// # Errors
    /// If the bytes are of another version, or no valid entry.
    pub fn decode(bytes: &[u8]) -> Result<Entry, EntryError> {
        let (version, body) = bytes.split_first().ok_or(EntryError::Damaged)?;
        if ![VERSION, WITH_FIRST_STOP].contains(version) {
            return Err(EntryError::Version(*version));
        }
        match (*version, postcard::take_from_bytes(body)) {
            (VERSION, Ok((entry, []))) => Ok(entry),
            // A task has so few stops that the number of one takes a single byte.
            (WITH_FIRST_STOP, Ok((Entry::Commitment(mut commitment), [stop @ 1..128]))) => {
                commitment.first_stop = u32::from(*stop);
                Ok(Entry::Commitment(commitment))
            }
            _ => Err(EntryError::Damaged),
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::place::Place;
    use crate::record::Phase;
    use crate::task::{Stop, Task, TaskSpec};
    use crate::time::UtcTime;

    #[test]
    fn the_states_of_a_task_become_one_up_to_the_next_mark() {
        let task = TaskId::from_u128(7);
        let content = Task::new(TaskSpec::new(task, vec![Stop::at(Place::at(0.0, 0.0))])).unwrap();
        let state = |phase: Phase| TaskState {
            settled: phase.is_terminal(),
            phase,
            ..TaskState::open()
        };
        let record = |phase| {
            let mut record = TaskRecord::new(content.clone().into(), UtcTime::from_secs(0));
            record.state = state(phase);
            Entry::Record(record)
        };
        let change = |phase| Entry::State {
            task,
            state: state(phase),
            order: Order::default(),
        };
        let mark = Entry::Uptime(super::super::UptimeMark {
            uptime: crate::time::Time::ZERO,
            agreed: None,
        });
        let journal = [
            record(Phase::Submitted),
            change(Phase::Open),
            change(Phase::Held),
            mark.clone(),
            change(Phase::Running(0)),
            change(Phase::Done),
        ];
        let read = Entry::decode_all(journal.iter().map(Entry::encode), NodeId::from_u128(1));
        assert_eq!(read, Ok(vec![record(Phase::Held), mark, change(Phase::Done)]));
    }
}
