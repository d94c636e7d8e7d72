//! Urgency: which task goes first.
//!
//! A [`PriorityScheme`] gives each task an [`Urgency`]. Its effect is the same for all schemes. Auctions award the most
//! urgent tasks first, and no schedule lets a less urgent task make a more urgent one late (see
//! [`Schedule`](crate::schedule::Schedule)).

use alloc::sync::Arc;
use core::fmt;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::panics::catch;
pub use crate::standing::{Standing, Urgency};
use crate::task::{Priority, Task};
use crate::time::UtcTime;

/// A rule that gives a task its urgency, from its fields and the time it has waited.
///
/// An implementation must depend on its arguments alone, because coordinators that take over from each other must
/// agree.
pub trait PriorityScheme: fmt::Debug {
    /// Returns how urgent `task` is at `now`, if it was submitted at `submitted`.
    fn urgency(&self, task: &Task, submitted: UtcTime, now: UtcTime) -> Urgency;

    /// Returns the standing of `task` at `now`, if it was submitted at `submitted`: its urgency, its weight, and since
    /// when it has waited.
    fn standing(&self, task: &Task, submitted: UtcTime, now: UtcTime) -> Standing {
        let since = waits_since(task, submitted);
        Standing::new(self.urgency(task, submitted, now), self.weight(task), since)
    }

    /// Returns how much a second of lateness or waiting of `task` counts in the [`Objective`](crate::Objective). By
    /// default this is the [`class_weight`] of its priority.
    fn weight(&self, task: &Task) -> f64 {
        class_weight(task.priority())
    }

    /// Returns by how much `task` may be less urgent than another waiting task of its priority, and still count as
    /// equally urgent. This must not reach the urgency of a higher priority. By default it is 0.
    ///
    /// A coordinator that awards tasks uses this to choose among more tasks, which shortens the ways between them.
    fn leeway(&self, _task: &Task) -> f64 {
        0.0
    }

    /// Returns an urgency that goes before all tasks of `priority`, and before none of a higher priority. The leader gives it
    /// to one less urgent task whenever a robot has begun [`RUN`] tasks of `priority` in a row.
    ///
    /// By default there is no such urgency, so less urgent tasks get no share of the work.
    fn ahead_of(&self, _priority: Priority) -> Option<Urgency> {
        None
    }
}

/// After a robot has begun this many tasks of one priority in a row, a task of a lower priority gets its turn.
pub const RUN: u32 = 8;

/// Returns the weight of a priority: 1 for low, 2 for normal, 4 for high, 8 for critical.
pub fn class_weight(priority: Priority) -> f64 {
    f64::from(1_u8 << (priority as u8))
}

/// The priority schemes that come with the library.
///
/// # Example
/// ```
/// use fleet_core::urgency::{PriorityScheme, Scheme};
/// use fleet_core::{Place, Priority, Stop, Task, TaskId, TaskSpec, UtcTime};
/// use std::time::Duration;
///
/// let task = |priority| {
///     let mut spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(Place::at(0.0, 0.0))]);
///     spec.priority = priority;
///     Task::new(spec).unwrap()
/// };
/// let (old, new) = (UtcTime::from_secs(0), UtcTime::from_secs(3600));
/// let ageing = Scheme::Ageing { patience: Duration::from_secs(600) };
/// let waited = ageing.urgency(&task(Priority::Normal), old, new);
/// // After an hour a task goes before new tasks of its own priority, but not before more important ones.
/// assert!(waited > ageing.urgency(&task(Priority::Normal), new, new));
/// assert!(waited < ageing.urgency(&task(Priority::High), new, new));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scheme {
    /// The priority alone decides. A steady stream of urgent tasks starves the others.
    FixedClasses,
    /// The task that is due earlier is more urgent (Jackson 1955, "earliest due date"). A deadline counts where there
    /// is no due time, and a task with neither comes last. The priority does not matter.
    EarliestDue,
    /// The task with less time left to begin the work is more urgent: the due time minus the service time. As for
    /// `EarliestDue`, a deadline may stand in for the due time. Waiting shrinks all slacks alike, so the order of two
    /// tasks never changes.
    Slack,
    /// The priority decides, and within a priority the task that has waited longer is more urgent. A task waits from its
    /// submission or its release, whichever is later.
    ///
    /// Times are cut into steps of a quarter of `patience`. Tasks of the same step are equally urgent, so that cost may
    /// decide between them. Lower priorities get [a share of the work](PriorityScheme::ahead_of), so only a steady
    /// overload of critical tasks can starve a task.
    ///
    /// The programs and the simulator call this scheme `urgency-based`.
    #[doc(alias = "urgency-based")]
    Ageing {
        /// How much older than a task the tasks of its priority may be that it overtakes, to shorten the ways. A high task
        /// may overtake by this time, a normal task by twice, and a low task by three times as much. It is at least 4 s.
        patience: Duration,
    },
}

impl PriorityScheme for Scheme {
    fn urgency(&self, task: &Task, submitted: UtcTime, _now: UtcTime) -> Urgency {
        match self {
            Scheme::FixedClasses => Urgency::new(f64::from(task.priority() as u8)),
            Scheme::EarliestDue => due(task).map_or(Urgency::LEAST, |due| Urgency::new(-due.as_secs_f64())),
            Scheme::Slack => due(task).map_or(Urgency::LEAST, |due| {
                Urgency::new(-(due - task.service()).as_secs_f64())
            }),
            Scheme::Ageing { patience } => aged(*patience, task.priority(), waits_since(task, submitted)),
        }
    }

    fn leeway(&self, task: &Task) -> f64 {
        match self {
            Scheme::Ageing { .. } => (STEPS * (Priority::Critical as i64 - task.priority() as i64)) as f64,
            _ => 0.0,
        }
    }

    fn ahead_of(&self, priority: Priority) -> Option<Urgency> {
        matches!(self, Scheme::Ageing { .. })
            .then(|| Urgency::new((priority as i64 * CLASS + CLASS / 2) as f64))
    }
}

/// A scheme of the application. A task at which it panics goes last.
#[derive(Debug)]
pub(crate) struct Guarded(pub(crate) Arc<dyn PriorityScheme + Send + Sync>);

impl PriorityScheme for Guarded {
    fn urgency(&self, task: &Task, submitted: UtcTime, now: UtcTime) -> Urgency {
        catch(|| self.0.urgency(task, submitted, now)).unwrap_or(Urgency::LEAST)
    }

    fn standing(&self, task: &Task, submitted: UtcTime, now: UtcTime) -> Standing {
        let last = |_| Standing::new(Urgency::LEAST, class_weight(task.priority()), submitted);
        catch(|| self.0.standing(task, submitted, now)).unwrap_or_else(last)
    }

    fn leeway(&self, task: &Task) -> f64 {
        catch(|| self.0.leeway(task)).unwrap_or_default()
    }

    fn ahead_of(&self, priority: Priority) -> Option<Urgency> {
        catch(|| self.0.ahead_of(priority)).unwrap_or_default()
    }
}

fn waits_since(task: &Task, submitted: UtcTime) -> UtcTime {
    submitted.max(task.release().unwrap_or(submitted))
}

fn due(task: &Task) -> Option<UtcTime> {
    task.due().or(task.deadline())
}

/// Into how many steps a `patience` is cut.
const STEPS: i64 = 4;

/// The steps between two priorities. A quarter of them last for centuries, and an `f64` still has room for parts of a step.
const CLASS: i64 = 1 << 35;

/// The urgency is `CLASS` for each priority, minus one for each step of the calendar before the task began to wait.
///
/// A task's number never changes. Later tasks get lower ones, so a task that waits overtakes those of its priority.
fn aged(patience: Duration, priority: Priority, since: UtcTime) -> Urgency {
    let step = i64::try_from(patience.as_micros()).map_or(i64::MAX, |micros| micros / STEPS);
    let steps = since.as_micros().div_euclid(step.max(1_000_000));
    Urgency::new((priority as i64 * CLASS - steps.clamp(-CLASS / 4, CLASS / 4)) as f64)
}
