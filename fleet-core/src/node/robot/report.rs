//! What a robot's program reports to its node, and why a node refuses a report.

use alloc::string::String;

use crate::limits;

/// What a robot's program reports about its task.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Report {
    /// The robot is at the next stop, and its work there begins. This does not wait for a commitment: prefer
    /// [`Ready`](Self::Ready).
    Begun,
    /// The work at this stop is finished. After the last stop the task is done.
    StopDone,
    /// The robot cannot do the task for this reason, and has done nothing at this stop. Another robot can try, until
    /// [`Config::attempts`](crate::Config::attempts) attempts have failed. The node keeps the first 1,024 bytes of the
    /// reason.
    Failed(String),
    /// The robot returns the task undone. This does not count as a failed attempt.
    GiveBack,
    /// As [`StopDone`](Self::StopDone), with a [result](crate::Node::results) of the work. If that has more than
    /// [`limits::RESULT_BYTES`], the stop fails.
    StopDoneWith(String),
    /// As [`Begun`](Self::Begun), but the node refuses this until a majority of the witnesses has stored the
    /// [commitment](crate::ledger::Commitment) that the task needs, if it needs one.
    Ready {
        /// What [`Body::stops_by_itself`](crate::Body::stops_by_itself) returns.
        stops_by_itself: bool,
    },
    /// The work has ended for this reason, and nobody knows how much of it is done. By default the task then waits for a
    /// person.
    InDoubt(String),
}

/// Why a node refused a report. Nothing has changed, unless the result was too long.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReportError {
    /// The robot does not own the task, or not any more. It must not continue with the task.
    #[error("the task is not this robot's: stop it")]
    NotOwned,
    /// Another task comes first. Wait for the [`Event::Start`](crate::Event::Start) of this task.
    #[error("the task was not started: wait for its start event")]
    NotStarted,
    /// The release time of the task has not come. Stay at the stop and report [`Begun`](Report::Begun) again later.
    #[error("the task is not released yet: wait")]
    NotReleased,
    /// Not all robots of the task's team are at their first stops. Stay at the stop and report [`Begun`](Report::Begun)
    /// again after [`Event::Together`](crate::Event::Together).
    #[error("not all robots of the team are there: wait for the event that tells so")]
    NotTogether,
    /// The reports are in the wrong order. Work at a stop must begin before it ends, and can begin only once.
    #[error("out of order: report that work began at a stop, then that it is done")]
    OutOfOrder,
    /// The stop is in a resource that the robot does not hold. Follow [`Node::next_move`](crate::Node::next_move).
    #[error("the stop is in a resource that the robot does not hold: ask for the next move first")]
    NoResource,
    /// No majority of the witnesses has stored the robot's commitment yet. Stay at the stop and report
    /// [`Ready`](Report::Ready) again after [`Event::Committed`](crate::Event::Committed).
    #[error("the commitment is not stored yet: wait for the event that tells so")]
    NotCommitted,
    /// The result has this many bytes, which is more than [`limits::RESULT_BYTES`]. The stop has failed for that reason, and
    /// the robot has left the task.
    #[error("the work is done, but its result has {0} bytes, and the limit is {limit}", limit = limits::RESULT_BYTES)]
    LongResult(usize),
}

/// At most [`limits::NOTE_BYTES`] of it: it is repeated with every heartbeat until it is noted.
pub(super) fn shortened(reason: String) -> String {
    limits::shortened_to(reason, limits::NOTE_BYTES)
}
