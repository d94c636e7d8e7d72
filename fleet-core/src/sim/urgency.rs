//! L1, seen from outside: whether a robot sets out for a task that keeps a more urgent one waiting.

use std::sync::Arc;
use std::time::Duration;

use super::invariants::Process;
use super::world::Sim;
use crate::ids::TaskId;
use crate::place::Place;
use crate::robot::Robot;
use crate::schedule::Planned;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{Priority, Task};
use crate::time::UtcTime;
use crate::travel::{Euclidean, Travel};
use crate::urgency::PriorityScheme;

/// Times are rounded, and a robot knows its place only so well.
const NEGLIGIBLE: Duration = Duration::from_millis(10);

impl Sim {
    /// Which of the `tasks` that `robot` has planned waits for `first`, which it sets out for, though it is of a higher
    /// class: its work ends later than it would if `first` were left out of the plan.
    ///
    /// What stands before `first` by now was put there after the robot had set out, at the same moment, and is left out:
    /// a robot sets out for nothing but what comes first, and is judged anew when it turns to something else.
    ///
    /// Robots with a battery are not judged: they do what they have the charge for. Nor are tasks with a due time: these
    /// may wait as long as they are in time. Ways are taken as straight.
    pub(super) fn made_to_wait(
        &self,
        robot: Process,
        first: &Task,
        tasks: &SortedMap<TaskId, Arc<Task>>,
    ) -> Option<TaskId> {
        let node = self.process(robot)?;
        let body = node.body().filter(|body| body.battery().is_none())?;
        let plan = node.plan().skip_while(|(task, _)| *task != first.id());
        let plan: Vec<(TaskId, Planned)> = plan.collect();
        let now = UtcTime::from_micros(self.now().as_micros() as i64);
        let walk = |without: Option<TaskId>| {
            let visits = plan.iter().filter(move |(task, _)| Some(*task) != without);
            ends(body, visits, tasks, now)
        };
        let (with, without) = (walk(None), walk(Some(first.id())));
        let class = |task: &TaskId| tasks.get(task).map_or(Priority::Low, |task| task.priority());
        // A task that was passed over gets the share of its priority (L2).
        let urgency = node.planned_urgency(first.id());
        let is_ahead_of =
            |class: &Priority| urgency.is_some() && urgency == self.config.scheme.ahead_of(*class);
        let first_class = Priority::ALL
            .into_iter()
            .filter(is_ahead_of)
            .fold(inherited_class(first, tasks), Ord::max);
        let has_due = |task: &TaskId| tasks.get(task).is_some_and(|task| task.due().is_some());
        let waits = |(task, end): &(&TaskId, &UtcTime)| {
            class(task) > first_class
                && !has_due(task)
                && without
                    .get(*task)
                    .is_some_and(|early| end.since(*early) > NEGLIGIBLE)
        };
        with.iter().find(waits).map(|(task, _)| *task)
    }
}

/// The highest class of `task` and of all that wait for it, directly or through others.
fn inherited_class(task: &Task, tasks: &SortedMap<TaskId, Arc<Task>>) -> Priority {
    let (mut class, mut open, mut seen) = (task.priority(), vec![task.id()], SortedSet::new());
    while let Some(before) = open.pop() {
        for follower in tasks.values().filter(|other| other.after().contains(&before)) {
            class = class.max(follower.priority());
            open.extend(seen.insert(follower.id()).then(|| follower.id()));
        }
    }
    class
}

/// When each task of a plan ends, if the robot sets out now.
fn ends<'a>(
    body: &Robot,
    visits: impl Iterator<Item = &'a (TaskId, Planned)>,
    tasks: &SortedMap<TaskId, Arc<Task>>,
    now: UtcTime,
) -> SortedMap<TaskId, UtcTime> {
    let mut ends = SortedMap::new();
    let (mut place, mut at) = (body.pose().place, now);
    for (task, visit) in visits {
        let release = tasks.get(task).and_then(|task| task.release());
        at = (at + ride(body, place, visit.place)).max(release.unwrap_or(at));
        at = at + visit.end.since(visit.begin);
        place = visit.place;
        ends.insert(*task, at);
    }
    ends
}

fn ride(body: &Robot, from: Place, to: Place) -> Duration {
    let metres = Euclidean.distance(from, to).unwrap_or(0.0);
    Duration::from_secs_f64(metres / body.speed())
}
