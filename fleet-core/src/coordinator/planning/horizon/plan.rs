//! The plan as it was made last: each robot's route, and how much of it the robot is to have now.

use alloc::vec::Vec;

use crate::allocate::Routes;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::sorted::{SortedMap, SortedSet};

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Route {
    tasks: Vec<TaskId>,
    /// The robot is to have this many of the first tasks.
    committed: usize,
    /// The plan is made anew when no more than this many of these are left.
    low: usize,
}

impl Route {
    /// Whether it has tasks that are not committed.
    fn has_more(&self) -> bool {
        self.committed < self.tasks.len()
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Plan {
    routes: SortedMap<RobotId, Route>,
    robots: SortedMap<TaskId, RobotId>,
    /// The tasks for which no route has a place, and the tasks of teams that are due or lack robots.
    pub(super) auctioned: Vec<TaskId>,
    /// The robots that teams count on.
    pub(super) kept: SortedSet<RobotId>,
    pub(super) has_idle_robot: bool,
    /// Whether tasks wait outside the plan.
    pub(super) has_backlog: bool,
}

impl Plan {
    /// A plan with these routes, of which nothing is committed.
    pub(super) fn of(routes: Routes) -> Self {
        let route = |tasks| Route {
            tasks,
            ..Route::default()
        };
        Plan {
            robots: robots_of(&routes),
            routes: routes.into_iter().map(|(id, it)| (id, route(it))).collect(),
            ..Plan::default()
        }
    }

    /// The robots that teams count on.
    pub(crate) const fn kept(&self) -> &SortedSet<RobotId> {
        &self.kept
    }

    /// Whether a robot has nothing planned or in hand that `can_begin`.
    pub(super) fn leaves_idle(&self, member: &Member, can_begin: impl Fn(&TaskId) -> bool) -> bool {
        let keeps = member.holds.iter().filter(|task| !self.robots.contains_key(task));
        !keeps.chain(self.route(member.robot().id())).any(can_begin)
    }

    /// Commits this many of the first tasks of a robot.
    pub(super) fn commit(&mut self, robot: RobotId, tasks: usize) {
        if let Some(route) = self.routes.get_mut(&robot) {
            route.committed = tasks.min(route.tasks.len());
            let has_more = self.has_backlog || route.has_more();
            route.low = if has_more { route.committed / 2 } else { 0 };
        }
    }

    /// Takes a task out. Returns its robot if that now needs further tasks.
    pub(super) fn remove(&mut self, task: TaskId) -> Option<RobotId> {
        let robot = self.robots.remove(&task)?;
        let route = self.routes.get_mut(&robot)?;
        let place = route.tasks.iter().position(|planned| *planned == task)?;
        route.tasks.remove(place);
        route.committed -= usize::from(place < route.committed);
        (route.committed <= route.low).then_some(robot)
    }

    /// Returns the routes, each with the tasks that it `keeps`. It is told the robot and how many it has kept.
    pub(super) fn routes(&self, keeps: impl Fn(TaskId, RobotId, usize) -> bool) -> Routes {
        let route = |(robot, route): (&RobotId, &Route)| {
            let mut kept = Vec::new();
            for task in &route.tasks {
                kept.extend(keeps(*task, *robot, kept.len()).then_some(*task));
            }
            (*robot, kept)
        };
        self.routes.iter().map(route).collect()
    }

    pub(super) fn route(&self, robot: RobotId) -> &[TaskId] {
        self.routes.get(&robot).map_or(&[], |route| &route.tasks)
    }

    pub(super) fn has_robot(&self, robot: RobotId) -> bool {
        self.routes.contains_key(&robot)
    }

    pub(crate) fn robot_of(&self, task: TaskId) -> Option<RobotId> {
        self.robots.get(&task).copied()
    }

    /// All planned tasks, each with its robot.
    pub(crate) fn tasks(&self) -> impl Iterator<Item = (TaskId, RobotId)> + '_ {
        self.robots.iter().map(|(task, robot)| (*task, *robot))
    }

    /// What each robot is to have now, in order.
    pub(crate) fn commitments(&self) -> impl Iterator<Item = (RobotId, &[TaskId])> {
        self.routes
            .iter()
            .map(|(robot, route)| (*robot, &route.tasks[..route.committed]))
    }

    /// What one robot is to have now, in order.
    pub(crate) fn committed(&self, robot: RobotId) -> &[TaskId] {
        self.routes
            .get(&robot)
            .map_or(&[], |route| &route.tasks[..route.committed])
    }

    /// The tasks that are sold by bids, whatever the routes say.
    pub(crate) fn auctioned(&self) -> &[TaskId] {
        &self.auctioned
    }

    /// Whether a task is to be sold now.
    pub(crate) fn is_due(&self, task: TaskId) -> bool {
        let robot = self.robot_of(task);
        robot.is_some_and(|robot| self.committed(robot).contains(&task)) || self.auctioned.contains(&task)
    }

    /// The robots that will do more than they know of: planned tasks, or with `or_waiting` also those of the backlog.
    pub(crate) fn booked(&self, or_waiting: bool) -> SortedSet<RobotId> {
        let goes_on = |route: &Route| or_waiting && self.has_backlog && !route.tasks.is_empty();
        let booked = self
            .routes
            .iter()
            .filter(|(_, route)| route.has_more() || goes_on(route));
        booked.map(|(robot, _)| *robot).collect()
    }

    /// Whether tasks wait that are not committed.
    pub(crate) fn is_more_to_come(&self) -> bool {
        self.has_backlog || self.routes.values().any(Route::has_more)
    }

    /// Whether a robot has nothing that can begin now.
    pub(crate) const fn has_idle_robot(&self) -> bool {
        self.has_idle_robot
    }
}

/// Returns the robot of each planned task.
pub(super) fn robots_of(routes: &[(RobotId, Vec<TaskId>)]) -> SortedMap<TaskId, RobotId> {
    let pairs = routes
        .iter()
        .flat_map(|(robot, tasks)| tasks.iter().map(|task| (*task, *robot)));
    pairs.collect()
}
