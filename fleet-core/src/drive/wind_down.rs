//! The time in which a body brings work to a safe end that nobody wants any more, as by stowing its arm.

use core::time::Duration;

use super::body::{Body, Notice, Progress};
use super::guarded::Guarded;
use crate::output::StopReason;
use crate::time::Time;

/// After this long the robot counts as unhealthy. Its body still gets no command.
const LONGEST: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(super) enum WindDown {
    #[default]
    None,
    /// Work was halted. The reason can come later, from a node on another thread.
    Halted,
    /// The reason allows a wind-down, and the next look shows whether the body needs one.
    Allowed,
    Until(Time),
}

impl WindDown {
    /// The robot has left its task. If people or a lease want it to stand, it must do so at once.
    pub(super) fn note_stop(&mut self, why: &StopReason) {
        if *self == WindDown::Halted && (*why == StopReason::Cancelled || why.is_change_of_plan()) {
            *self = WindDown::Allowed;
        }
    }

    pub(super) fn note_look(&mut self, now: Time, progress: &Progress, body: &mut Guarded<impl Body>) {
        if *progress != Progress::Busy {
            *self = WindDown::None;
        } else if *self == WindDown::Allowed {
            body.notice(&Notice::WindDown(LONGEST));
            *self = WindDown::Until(now + LONGEST);
        }
    }

    pub(super) const fn goes_on(self) -> bool {
        matches!(self, WindDown::Until(_))
    }

    pub(super) fn is_overdue(self, now: Time) -> bool {
        matches!(self, WindDown::Until(end) if now > end)
    }
}
