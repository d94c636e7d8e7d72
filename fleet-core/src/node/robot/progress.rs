//! Judges whether the robot is getting on with the task in hand, and how much longer it will need if it is not.
//!
//! Nobody knows when overdue work will end. Most overruns are short and a few are very long, so the robot expects to need
//! as long again as it is overdue already.

use core::time::Duration;

use crate::ids::TaskId;
use crate::overrun::Overrun;
use crate::place::Point;
use crate::time::Time;

/// Work is not overdue during this time, in which a body reports its end.
const REPORT: Duration = Duration::from_secs(2);
/// A body that has not moved for an earlier task gets this long to move for the next one.
const RETRY: Duration = Duration::from_secs(5);
/// After it has left a drive to others because it did not move, a robot counts as late for at most this long.
const LONGEST_DOUBT: Duration = Duration::from_secs(600);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Progress {
    /// When the latest work at a stop began, and how long it was planned to take.
    work: (Time, Duration),
    standstill: Option<Standstill>,
}

/// A body stays in one place although it tries to drive.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Standstill {
    at: Point,
    /// How long the body has tried in all, and how long for the `task` that it has in hand.
    tried: Duration,
    tried_for_task: Duration,
    task: Option<TaskId>,
    /// The time of the latest look at the body, if it was trying then.
    seen_trying: Option<Time>,
    /// When another robot last had to take over, because the body did not move.
    failed: Option<Time>,
}

/// What the body does about a drive at one moment.
pub(super) struct Drive {
    pub(super) task: Option<TaskId>,
    /// Whether the body tries to drive to a stop. One that waits for floor, a resource or people does not.
    pub(super) is_trying: bool,
    pub(super) here: Option<Point>,
    /// The body has moved when it has come this many metres.
    pub(super) step: f64,
}

impl Progress {
    pub(super) const fn begin_work(&mut self, now: Time, planned: Duration) {
        (self.work, self.standstill) = ((now, planned), None);
    }

    pub(super) const fn restart_work(&mut self, now: Time) {
        self.work.0 = now;
    }

    pub(super) const fn note_motion(&mut self) {
        self.standstill = None;
    }

    pub(super) fn watch(&mut self, drive: &Drive, now: Time) {
        let has_moved = |at: Point| drive.here.is_none_or(|here| here.distance(at) >= drive.step);
        self.standstill.take_if(|standstill| has_moved(standstill.at));
        if self.standstill.is_none() && drive.is_trying {
            self.standstill = drive.here.map(Standstill::new);
        }
        if let Some(standstill) = &mut self.standstill {
            standstill.watch(drive, now);
        }
    }

    pub(super) fn leave_drive_to_others(&mut self, now: Time) {
        if let Some(standstill) = self.standstill.as_mut().filter(|it| it.overrun().is_some()) {
            standstill.failed = Some(now);
        }
    }

    /// Returns how far the robot is behind with the task in hand. `is_at_work` says whether the body works at a stop.
    pub(super) fn overrun(&self, is_at_work: bool, now: Time) -> Option<Overrun> {
        let (begun, planned) = self.work;
        if is_at_work {
            let by = now.since(begun + planned);
            return (by >= REPORT).then_some(Overrun::of_work(planned, by));
        }
        self.standstill.as_ref()?.overrun()
    }

    /// Returns how much later than planned the robot expects to be free.
    pub(super) fn delay(&self, is_at_work: bool, now: Time) -> Duration {
        let overrun = self.overrun(is_at_work, now).map(Overrun::by);
        // Nothing shows whether an idle body can move again. The longer it could not, the longer it is doubted.
        let doubt = || {
            let standstill = self.standstill.as_ref()?;
            Some((standstill.failed? + standstill.tried.saturating_mul(2).min(LONGEST_DOUBT)).since(now))
        };
        overrun.or_else(doubt).unwrap_or_default()
    }
}

impl Standstill {
    fn new(at: Point) -> Self {
        Standstill {
            at,
            ..Standstill::default()
        }
    }

    fn watch(&mut self, drive: &Drive, now: Time) {
        let before = core::mem::replace(&mut self.seen_trying, drive.is_trying.then_some(now));
        let span = before.map_or(Duration::ZERO, |before| now.since(before));
        (self.tried, self.tried_for_task) = (self.tried + span, self.tried_for_task + span);
        if core::mem::replace(&mut self.task, drive.task) != drive.task {
            self.tried_for_task = Duration::ZERO;
        }
    }

    fn overrun(&self) -> Option<Overrun> {
        let by = self.tried.checked_sub(Overrun::STANDSTILL)?;
        (self.tried_for_task >= RETRY).then_some(Overrun::of_drive(by))
    }
}
