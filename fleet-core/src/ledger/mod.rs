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
//!
//! # Changing a task
//! Before a task is changed, each robot that was ever granted the task must give it back undone. An expired lease is
//! not enough, because the robot may have finished the task while it was cut off. A majority then stores the new
//! *revision*, and grants the task only to robots that have that revision.
//!
//! # A witness that has lost its journal
//! Such a witness waits for one guard, and then gets the data from all other witnesses. The loss has further costs:
//!
//! - The recovered witness renews no lease from before. If another witness then fails too, the robots with such leases
//!   stop once, and claim their tasks anew.
//! - It does not know to which robots it had granted a task, so a change of that task may not wait for them. A fleet's
//!   only witness may lose the change itself.
//! - A fleet's only witness recovers tasks from the robots only if it asks to join the fleet, as the programs do.
//!   Otherwise it revokes each task that you do not submit again.
//!
//! # Forgetting ended tasks
//! A witness forgets the content of an ended task after `keep`, and its id after a further `2 * remember`. It keeps the
//! id while open tasks depend on it. These times count only while the witness runs, so restarts and a wrong calendar do
//! no harm.
//!
//! An absent witness still takes ended tasks for open, so the other witnesses wait for it before they forget them. Once
//! a majority has worked without it for `remember`, the absent witness is *left behind*. The other witnesses then
//! ignore it, and stop waiting after another half of `remember`. When it returns and reaches a majority that has its
//! data, it drops its own tasks and fetches those of the majority.
//!
//! # Bounds
//! The promises L5 and L8 bound the waits once faults have stopped. The names in the formulas are those of
//! [`Config`](crate::Config), and the seconds hold for its defaults. To allow for the slowest clock, divide each time
//! by `1 - drift`.
//!
//! An idle robot and an open task that the robot can do (L5) wait at most this long:
//!
//! - Under `centralized`, `suspicion + lease + guard + reoffer + auction + gather + 32 retry`, which is 27 s.
//! - Under `distributed`, the time for `centralized` plus `absence + settle + 4 commit`, which is 57 s in all.
//! - Under `hybrid`, the time for `centralized` plus `2 absence + settle + 6 commit + 8 heartbeat`, or 85 s in all.
//!
//! Three cases add to that wait:
//!
//! - If the fleet uses shortlists, and the nearby robots do not take the task, add `commit` (5 s). Add a further
//!   `2 commit` (10 s) for each time that the task is listed for twice as many robots.
//! - For a team that waits, add `2 team_found + 32 (reoffer + commit)` (380 s). There must be one idle robot for each
//!   of the team's tasks, and each of these robots must be able to do any of the tasks. Add the same time for any other
//!   task while a team is open.
//! - If the robot has failed at this task before, add `reoffer`. This time doubles after each further failure, up to
//!   `16 reoffer` (5 to 80 s).
//!
//! A node that asks to join (L8) is admitted within `3 suspicion + 4 retry + heartbeat`, which is 11 s. If the nodes of
//! a fleet ask to join, add this time to the other waits too.
//!
//! The number of frames (L7) grows at most with the time, the number of auctions and the square of the number of nodes.
//! The source file `sim/frame_budget.rs` has the formula.
//!
//! # Leases on lossy links
//! Short leases need good links. With the default settings, 14 requests for renewal fit into one lease. If frames are
//! lost independently of each other, the chance that one renewal fails is at most:
//!
//! | frames lost | one witness | three witnesses |
//! |---|--:|--:|
//! | 5 % | 7e-15 | 1e-22 |
//! | 20 % | 6e-7 | 4e-8 |
//! | 50 % | 2 % | 9 % |
//!
//! # When a witness comes back
//! These rules hold for a witness that [asks to join](crate::Node::joining).
//!
//! - A witness that starts from a copied journal counts as without memory (A5) until it has asked. It keeps the copy,
//!   but takes no part until it reaches a witness that has a memory of its own.
//! - A witness that starts under a name that another process has used also counts as without memory until it has asked.
//! - A witness asks again after it was frozen, or has received nothing, for almost `suspicion`, because another process
//!   may have replaced it meanwhile. For one `retry` after a freeze, it ignores the answers that admit it, because they
//!   may be old answers that have waited in a queue.
//!
//! # Two tasks with one id
//! If witnesses have different tasks under one id, and no task has a majority, all witnesses together choose the task
//! that most of them have. That choice has two limits:
//!
//! - A witness may lose its journal during the conflict. If only that witness knew which task was accepted, the other
//!   task may win. The frames that the witness sent before the loss can still count towards a majority, if they arrive
//!   after it has asked for its data.
//! - A witness that returns more than `keep` after the winning task has ended learns only how that task ended. It shows
//!   this end with its own task, unless it was away for so long that it is stale and drops its tasks.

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

pub use crate::identity::Youth;
pub use crate::record::{Order, Phase, TaskRecord, TaskState};
