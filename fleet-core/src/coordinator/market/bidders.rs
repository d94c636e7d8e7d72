//! Which robots are asked to bid for a task.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::Facts;
use crate::config::Config;
use crate::context::Context;
use crate::ids::RobotId;
use crate::membership::Member;
use crate::sorted::{Sort, SortedSet};
use crate::task::Task;
use crate::time::Time;
use crate::travel::Travel;

/// While there is work that robots do not know of, this many are asked for a planned task. The others would often win by
/// what they do not know, and each bid costs messages. Up to 3, routes hardly differ.
const RIVALS: usize = 3;

#[derive(Default)]
pub(crate) struct Bidders {
    /// The robots that will do more than they know of.
    pub(crate) booked: SortedSet<RobotId>,
    /// The robots that teams count on.
    pub(crate) kept: SortedSet<RobotId>,
    /// Whether tasks wait that no robot is to have yet, in the plan or outside it.
    pub(crate) is_more_to_come: bool,
}

impl Bidders {
    /// Returns the robots that are asked for a task, by id, and those that are able but too booked. The task has gone
    /// unsold if its `reach` is above 0.
    pub(crate) fn invite(
        &self,
        task: &Task,
        planned: Option<RobotId>,
        reach: usize,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) -> (Vec<RobotId>, Vec<RobotId>) {
        let (is_team, invited) = (facts.is_bound(task.id()), cx.config.limits.invited);
        // A booked robot would take a task for which its route has no place. And with a price on the makespan it would
        // bid the end of its route, which it does not know.
        let needs_whole_route = !is_team && (planned.is_none() || cx.config.objective.makespan > 0.0);
        // A robot that waits for its team looks idle, and would outbid the planned one.
        let is_kept = |robot: &RobotId| !is_team && planned.is_some() && self.kept.contains(robot);
        let is_booked = |robot: &RobotId| {
            Some(*robot) != planned && (is_kept(robot) || (needs_whole_route && self.booked.contains(robot)))
        };
        let (booked, able): (Vec<_>, Vec<_>) = facts
            .able(task, cx.now.time, cx.config)
            .partition(|(robot, _)| is_booked(robot));
        let is_open_to_all = !self.is_more_to_come || planned.is_none() || is_team;
        let most = if is_open_to_all {
            invited
        } else {
            RIVALS.min(invited)
        };
        let booked = booked.into_iter().map(|(robot, _)| robot).collect();
        (first_there(able, task, planned, most.max(reach), cx), booked)
    }
}

impl Facts {
    /// The responsive robots that are able to do the task, can get there, and did not fail at it a while ago.
    fn able<'a>(
        &'a self,
        task: &'a Task,
        now: Time,
        config: &'a Config,
    ) -> impl Iterator<Item = (RobotId, &'a Member)> {
        let row = self.tasks.get(task.id());
        self.members.iter().filter(move |(robot, member)| {
            member.is_responsive(now, config)
                && member.is_fit()
                && member.robot().lacks(task.needs()).is_none()
                && !row.is_some_and(|row| row.bars(*robot, now))
                && self.floor.objection(*robot, task).is_none()
        })
    }
}

/// Returns this many of the `robots` that could be at the first stop of `task` first, by id. The `planned` one is among
/// them.
fn first_there(
    robots: Vec<(RobotId, &Member)>,
    task: &Task,
    planned: Option<RobotId>,
    most: usize,
    cx: &mut Context<'_>,
) -> Vec<RobotId> {
    if robots.len() <= most {
        return robots.into_iter().map(|(robot, _)| robot).collect();
    }
    let first = task.stops()[0].place;
    cx.travel.prepare(first);
    let mut arrival = |member: &Member| {
        let (place, wait) = member.free(cx.now.time);
        let metres = cx.travel.distance(place, first)?;
        Some(OrderedFloat(wait.as_secs_f64() + metres / member.robot().speed()))
    };
    let times = robots
        .into_iter()
        .filter_map(|(robot, member)| Some((planned != Some(robot), arrival(member)?, robot)));
    let mut times: Vec<_> = times.collect();
    if times.len() > most {
        times.select_nth_unstable(most);
        times.truncate(most);
    }
    let mut nearest: Vec<RobotId> = times.into_iter().map(|(_, _, robot)| robot).collect();
    nearest.order();
    nearest
}
