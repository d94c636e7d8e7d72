//! Which robot may do a task: records that only grow, promises with rising epochs, and leases from a majority.
//!
//! Each task is one instance of single-decree Paxos (Lamport 1998) with leases on top:
//!
//! - A *grant* is the promise of an acceptor.
//! - The *owner* of the highest epoch that a majority granted is the only proposer.
//! - The *end* of the task (done, failed, cancelled) is the value that is chosen.
//!
//! A coordinator decides how a task without an owner goes on, or that a task ends. It does so as a proposer like any
//! other.
//!
//! # Why the promises hold
//! The numbers are those of the manual's page on guarantees.
//!
//! - **S1**, one robot at a time: a lease needs the grants of a majority, and any two majorities share a witness. That
//!   witness grants the task to no other robot for a guard after its last grant. The robot counts its lease from when
//!   it *asked*, which is before the witness granted. The guard is longer than the lease by as much as two clocks may
//!   differ. So the robot has stopped before the witness can grant the task to another robot.
//! - **S2**, later starts have higher epochs: a witness grants no epoch below one that it has granted or promised, and
//!   writes that down before it answers. The epoch of a new owner is one that a majority had not granted before. So a
//!   robot with a lower epoch finds a witness that refuses in every majority.
//! - **S3**, what is accepted is kept: a witness writes a task down before it says that it has the task. A witness
//!   reports `Accepted` when a majority has the task, itself included. It gives up a task for another with that id only
//!   if the other is accepted, or if all witnesses have shown that its own has no majority.
//! - **S4**, one end: the owner or coordinator that proposes an end under an epoch has the promise of a majority to
//!   take nothing below that epoch. If one of that majority had taken an end before, a coordinator proposes that end
//!   again. An end that a majority has taken is *settled*: every later proposal finds it. No witness reports an end
//!   before that.
//! - **S5**, teams begin together: a robot begins only when a majority of the witnesses says that the other robots are
//!   there. Each witness says so of a robot only as long as its own grant to that robot holds. A robot takes no second
//!   task of a team.
//! - **L3** and **L5**, nothing waits for ever: nodes repeat what matters until it is noted, and the leases of a lost
//!   robot run out. The leader decides again what was left undecided.
//! - **B1**, no load is lost from sight: a robot works at a stop only when a majority has stored its [`Commitment`]. So
//!   each majority has a witness that knows what the robot may carry, and that refuses the task to others if it must.
//!
//! While the set of witnesses changes, [`Quorum`](crate::Quorum) says which majorities count, and why they still meet.
//!
//! This is stronger than exclusion alone needs: witnesses never report two ends of one task. That holds even if a task
//! was cancelled on one side of a split while it was finished on the other.

pub(crate) mod absence;
mod ages;
pub(crate) mod change;
mod claimant;
pub(crate) mod commitment;
mod commitments;
mod contest;
mod details;
mod digest;
mod document;
mod entry;
mod forget;
mod lease;
mod parcel;
mod peers;
mod pending;
mod records;
mod recovery;
mod room;
mod ruling;
mod sizes;
mod statement;
mod step;
mod store;
mod sync;
mod tombstone;
mod uptime;
mod witness;

pub use claimant::{Claimant, Lease};
pub use commitment::{Commitment, Outcome};
pub(crate) use commitments::Commitments;
pub(crate) use digest::{Differences, Sums, fingerprint};
pub(crate) use document::Stamp;
pub use document::{Document, DocumentChange};
pub use entry::{Entry, EntryError};
pub use lease::LeaseTerms;
pub(crate) use parcel::Content;
pub use parcel::Parcel;
pub(crate) use statement::Statement;
pub use store::{Known, Ledger, Promise};
pub use uptime::UptimeMark;
pub use witness::{Effect, Rules, Said, Witness};

pub use crate::record::{Order, Phase, TaskRecord, TaskState};
