//! Why a task was not changed.

use crate::ids::{NodeId, RobotId};
use crate::invalid::Invalid;

/// Why a [change of a task](crate::Turn::change_task) was not confirmed. The change has no effect, unless the error is
/// [`Unconfirmed`](Self::Unconfirmed).
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ChangeError {
    /// This node is no witness, or does not take part in the fleet yet.
    #[error("this node is no witness, or is starting: ask another one, or again in a moment")]
    NotReady,
    /// This witness knows no such task.
    #[error("there is no such task")]
    Unknown,
    /// The task would not be valid with the new values.
    #[error(transparent)]
    Invalid(#[from] Invalid),
    /// The task is of a team.
    #[error("it is of a team: cancel the team, and submit it with other ids")]
    Team,
    /// This robot has begun the work at the first stop.
    #[error("robot {0} has begun it")]
    Begun(RobotId),
    /// The task has ended, or is being cancelled.
    #[error("it has ended")]
    Ended,
    /// The task has begun or ended, and an earlier change has set the same values. If that change was confirmed, they
    /// hold. Otherwise it may have come too late.
    #[error("it has begun or ended; an earlier change has set these values, and holds if it was confirmed")]
    Repeated,
    /// This robot was granted the task, and does not answer. It may have begun.
    #[error("robot {0} has had it and does not answer, so it may have begun")]
    Silent(RobotId),
    /// This node is heard, but does not say that it can read changed tasks.
    #[error("node {0} does not confirm that it knows changes: upgrade it, or mend its link")]
    EarlierBuild(NodeId),
    /// Another change of the task is under way at this witness, or too many changes are.
    #[error("other changes are under way: ask again")]
    Busy,
    /// Too few witnesses have answered. A [best-effort](crate::Assurance::BestEffort) task needs all of them.
    #[error("too few witnesses answer: a change needs a majority, and all for a best-effort task")]
    NoMajority,
    /// Some witnesses may have stored the change. The task may be done with the old values or with the new ones.
    #[error("the change is not confirmed, and may or may not hold: ask again")]
    Unconfirmed,
}
