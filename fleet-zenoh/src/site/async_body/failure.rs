//! Why a future of an async body has not done its job.

use std::error::Error;
use std::fmt;

use fleet_core::Progress;

/// Why an [`AsyncBody`](super::AsyncBody) could not drive, work or charge.
///
/// `?` makes one from any error or text. The robot then tries a drive again for a minute, and lets work fail. But such an error
/// does not say how far the work has come, so the task waits until a person has looked. Return [`not_done`](Self::not_done) if
/// you know that nothing was done: the task is then tried again, and fails with your text when no attempt is left. After this
/// body's future for the same work was dropped, any failure leaves the work in doubt.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure(pub(super) Progress);

impl Failure {
    /// The work has failed, and none of it was done.
    pub fn not_done(why: impl fmt::Display) -> Self {
        Failure(Progress::Failed(why.to_string()))
    }

    /// Something is in the way of the drive. The robot keeps its task, and tries again with growing pauses.
    pub fn blocked(why: impl fmt::Display) -> Self {
        Failure(Progress::Blocked(why.to_string()))
    }

    /// It is of no use to try again, as with a place that the body's map lacks. None of the work was done.
    pub fn impossible(why: impl fmt::Display) -> Self {
        Failure(Progress::Impossible(why.to_string()))
    }

    pub(super) fn in_doubt(self) -> Self {
        match self.0 {
            Progress::Failed(why) | Progress::Blocked(why) | Progress::Impossible(why) => {
                Failure(Progress::InDoubt(why))
            }
            _ => self,
        }
    }
}

impl<E: Into<Box<dyn Error + Send + Sync>>> From<E> for Failure {
    fn from(error: E) -> Self {
        Failure(Progress::InDoubt(error.into().to_string()))
    }
}
