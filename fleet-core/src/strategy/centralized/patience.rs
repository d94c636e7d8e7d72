//! While tasks arrive quickly, the coordinator puts off long trips for a few seconds. A nearer task is likely to come,
//! or one that makes another robot pass there anyway.
//!
//! This saves metres and costs time. So it applies only to tasks whose time has no price in the objective. The default
//! objective prices all time, so under it no task is put off.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::time::Duration;

use super::fleet::Fleet;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::travel::way;

/// Tasks count as a stream if some have come in each of the last two such spans.
const SPAN: Duration = Duration::from_millis(1_500);
/// A trip is long if it takes more than this share of the time between two new tasks for one robot.
const LONG: f64 = 0.5;
/// A task is put off for so many seconds for each further second of the trip.
const FACTOR: f64 = 2.5;
/// No task is put off for longer than so many times [`Config::reoffer`](crate::Config::reoffer).
const LONGEST: u32 = 3;
/// Routes get room for the tasks that the stream will bring in so many seconds.
const HORIZON: f64 = 40.0;

impl Fleet {
    /// Returns how many more tasks each of so many robots can expect soon.
    pub(super) fn expected_tasks(&self, robots: usize, cx: &Context<'_>) -> f64 {
        self.interval(robots, cx)
            .map_or(0.0, |interval| HORIZON / interval)
    }

    /// Returns the queued tasks that are not to be awarded yet, with these planned `routes`. O(tasks).
    pub(super) fn postponed(
        &self,
        routes: &[(RobotId, Vec<TaskId>)],
        cx: &mut Context<'_>,
    ) -> BTreeSet<TaskId> {
        let mut postponed = BTreeSet::new();
        let Some(interval) = self.interval(routes.len(), cx) else {
            return postponed;
        };
        let mut unplanned: BTreeSet<TaskId> = self.tasks.queue().keys().copied().collect();
        for (robot, route) in routes {
            route.iter().for_each(|task| _ = unplanned.remove(task));
            // The robot drives as far as its last task that cannot wait in any case.
            let tail = route
                .iter()
                .rposition(|task| self.age_if_patient(*task, cx).is_none());
            let mut tail = tail.map_or(0, |last| last + 1)..route.len();
            let cut = tail.find(|k| {
                let waited = self.age_if_patient(route[*k], cx).unwrap_or_default();
                let trip = self.trip(*robot, &route[..*k], route[*k], cx).unwrap_or(0.0);
                waited.as_secs_f64() < FACTOR * (trip - LONG * interval)
            });
            postponed.extend(&route[cut.unwrap_or(route.len())..]);
        }
        // The next plan tells whether the trip to a new task is long.
        unplanned.retain(|task| self.age_if_patient(*task, cx).is_some_and(|age| age < SPAN));
        &postponed | &unplanned
    }

    /// Returns the seconds between two new tasks for one of so many robots. `None` without a stream, or if all time
    /// has a price.
    fn interval(&self, robots: usize, cx: &Context<'_>) -> Option<f64> {
        let objective = &cx.config.objective;
        if objective.flowtime > 0.0 || objective.makespan > 0.0 || robots == 0 {
            return None;
        }
        let mut counts = [0u32; 2];
        for record in self.tasks.ids().filter_map(|task| self.record(task)) {
            let age = cx.now.utc.since(record.submitted);
            counts[usize::from(age >= SPAN)] += u32::from(age < SPAN * 2);
        }
        let count = counts[0].min(counts[1]);
        (count > 0).then(|| robots as f64 * SPAN.as_secs_f64() / f64::from(count))
    }

    /// Returns for how long a task has waited, if it is queued and may wait longer.
    fn age_if_patient(&self, task: TaskId, cx: &Context<'_>) -> Option<Duration> {
        let (record, queued) = (self.record(task)?, self.tasks.queue().get(&task)?);
        // The calendar may have been set back.
        let age = cx.now.utc.since(record.submitted).max(cx.now.time.since(*queued));
        let (task, standing) = (
            &record.task,
            cx.scheme.standing(&record.task, record.submitted, cx.now.utc),
        );
        let is_timeless = task.due().or(task.deadline()).is_none() && standing.haste() == 0.0;
        (is_timeless && task.team().is_empty() && age < cx.config.reoffer * LONGEST).then_some(age)
    }

    /// Returns the seconds that `robot` drives to `task`, after the tasks `before` it.
    fn trip(&self, robot: RobotId, before: &[TaskId], task: TaskId, cx: &mut Context<'_>) -> Option<f64> {
        let member = self.members.get(robot)?;
        let from = match before.last() {
            Some(last) => self.record(*last)?.task.stops().last()?.place,
            None => member.free(cx.now.time).0,
        };
        Some(way(cx.travel, from, self.record(task)?.task.stops()[0].place)? / member.robot().speed())
    }
}
