//! One step of planning: from the kinds of the robots, over the planner's moves, to the straight ways that replace them.

use alloc::vec::Vec;
use core::time::Duration;

use super::entry::Entrant;
use super::grants::{Applicant, Grants};
use super::horizon::{self, Horizon};
use super::robots::{Robots, Tracked};
use super::shortcuts::Shortcuts;
use super::spots::Spots;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::kinds::{Build, Rights};
use crate::movement::table::{Base, Table};
use crate::planted::{self, Bug};
use crate::robot::Robot;
use crate::sorted::SortedSet;
use crate::task::Priority;

/// When a robot has waited this long on its way, those that stand between the lanes go back onto them. The planner can push
/// them only there.
const WAITING: Duration = Duration::from_secs(5);

/// What the coordinator knows of the robots.
pub(crate) struct Roster<'a> {
    /// That of a robot's most urgent task.
    pub(crate) priority: &'a dyn Fn(RobotId) -> Priority,
    pub(crate) robot: &'a dyn Fn(RobotId) -> Option<&'a Robot>,
}

pub(super) struct Planning<'a> {
    pub(super) table: &'a mut Table,
    pub(super) robots: &'a mut Robots,
    pub(super) horizon: &'a mut Horizon,
    pub(super) spots: &'a Spots,
    /// Whether the table has changed.
    pub(super) has_granted: bool,
}

impl Planning<'_> {
    /// Returns whether any robot wants to go anywhere.
    pub(super) fn step(&mut self, roster: &Roster<'_>, cx: &mut Context<'_>) -> bool {
        self.sort_into_kinds(roster);
        self.bring_in(cx);
        let has_goals = self
            .horizon
            .step(self.table, self.spots.lanes(), self.robots, roster.priority, cx);
        if self.horizon.kinds.rules.walls.have_open_floor() {
            self.cut_short(cx);
        }
        has_goals
    }

    fn sort_into_kinds(&mut self, roster: &Roster<'_>) {
        let kinds = self.horizon.kinds.clone();
        let build = |(robot, tracked): (&RobotId, &Tracked)| {
            let known = (roster.robot)(*robot);
            let zones = kinds.zones.all.iter().enumerate();
            let restricted = zones.filter_map(|(k, zone)| Some((k, zone.restricted.as_ref()?)));
            let forbidden =
                restricted.filter(|(_, resource)| !known.is_some_and(|robot| resource.admits(robot)));
            let types = known.map(|robot| kinds.rules.types_of(robot.abilities()));
            Build {
                radius: self.table.bases.get(robot).map_or(0, |base| base.radius),
                rights: Rights {
                    forbidden: forbidden.map(|(k, _)| k).collect(),
                    types: kinds
                        .rules
                        .with_load(&types.unwrap_or_default(), tracked.size().is_loaded),
                },
            }
        };
        let builds: Vec<Build> = self.robots.iter().map(build).collect();
        let unusual: SortedSet<Build> = builds
            .iter()
            .filter(|build| !kinds.is_plain(build))
            .cloned()
            .collect();
        let is_new = !kinds.are_for(&unusual);
        if is_new {
            self.horizon.set_kinds(kinds.with(unusual));
        }
        let (kinds, mut has_changed) = (&self.horizon.kinds, false);
        for ((robot, tracked), build) in self.robots.iter_mut().zip(&builds) {
            // A witness that has just started can hear a robot's report before its abilities, which name its lanes.
            let knows_lanes = kinds.rules.typed_lanes.is_empty() || (roster.robot)(*robot).is_some();
            let kind = kinds.of(build).filter(|_| knows_lanes);
            if core::mem::replace(&mut tracked.kind, kind) != kind || is_new {
                tracked.find_stop(tracked.intent(), kinds);
                has_changed = true;
            }
        }
        if has_changed {
            horizon::drop_all(self.robots);
        }
    }

    /// Helps the robots that stand where the planner cannot move them.
    fn bring_in(&mut self, cx: &mut Context<'_>) {
        let (kinds, now) = (&*self.horizon.kinds, cx.now.time);
        let (mut grants, mut has_moved) = (Grants::new(self.table, self.robots, kinds), false);
        for (robot, tracked) in &mut *self.robots {
            let Some(base) = self.table.bases.get_mut(robot) else {
                continue;
            };
            if planted::is(Bug::ExpiringGrants) && now.since(tracked.heard) > cx.config.lease.guard() {
                base.remove();
            }
            if let Some(last) = base.steps.last_mut() {
                // A robot that has reported its place anew may stand on the way to the anchor.
                let way = last
                    .end
                    .to_anchor(&kinds.rules.roadmap)
                    .zip(Applicant::new(*robot, tracked));
                if way.is_some_and(|(line, who)| grants.meets_standing(who, line)) {
                    (last.end.vertex, has_moved) = (None, true);
                }
                continue;
            }
            tracked.set_out = now;
            let Some((who, here)) = Applicant::new(*robot, tracked).zip(base.start) else {
                continue;
            };
            let is_fixed = tracked.is_fixed(base, &kinds.rules, now, cx.config);
            let mut entrant = Entrant {
                who,
                base,
                towards: tracked
                    .stop
                    .filter(|_| tracked.size().leeway > 0)
                    .map(|stop| stop.point),
                grants: &mut grants,
                spots: self.spots,
            };
            has_moved |= entrant.anchor(now.since(tracked.heard) <= cx.config.suspicion);
            let is_at_stop =
                tracked.stop.is_some_and(|stop| stop.point == here.point) && tracked.horizon.is_empty();
            if let Some(dock) = tracked.dock(&kinds.rules).filter(|_| !is_fixed && is_at_stop)
                && entrant.grants.dock(*robot, entrant.base, dock)
            {
                self.has_granted = true;
            } else if !is_fixed && entrant.bring_in(cx) {
                (has_moved, self.has_granted) = (true, true);
                // The lane that it was put on may be the one that it could not drive on.
                if let Some((_, goal)) = tracked.obstruction.filter(|_| here.vertex.is_none()) {
                    self.spots
                        .turn_back(base, here.point, goal, self.horizon.closures(), &kinds.rules);
                }
            }
        }
        if has_moved {
            horizon::drop_all(self.robots);
        }
    }

    /// Grants straight ways across open floor, and the steps between the lanes and exact stops.
    fn cut_short(&mut self, cx: &Context<'_>) {
        let (kinds, now) = (&*self.horizon.kinds, cx.now.time);
        let mut grants = Grants::new(self.table, self.robots, kinds);
        for (robot, room) in &self.horizon.cleared {
            grants.keep_for(*robot, *room);
        }
        let mut shortcuts = Shortcuts::new(self.table, self.robots, self.horizon, grants, self.spots);
        self.has_granted |= shortcuts.replace_moves(self.table, self.robots, now);
        let stands = |base: &Base, tracked: &Tracked| base.steps.is_empty() && tracked.course.is_none();
        let waits = |(robot, tracked): (&RobotId, &Tracked)| {
            let is_on_its_way = tracked.goal.is_some() && now.since(tracked.since) >= WAITING;
            is_on_its_way
                && self
                    .table
                    .bases
                    .get(robot)
                    .is_some_and(|base| stands(base, tracked))
        };
        let anyone_waits = self.robots.iter().any(waits);
        for (robot, tracked) in self
            .robots
            .iter()
            .filter(|(_, tracked)| tracked.horizon.is_empty())
        {
            let Some((base, who)) = self
                .table
                .bases
                .get_mut(robot)
                .zip(Applicant::new(*robot, tracked))
            else {
                continue;
            };
            if !tracked.is_fixed(base, &kinds.rules, now, cx.config) {
                let must_return = anyone_waits && stands(base, tracked);
                self.has_granted |= shortcuts.settle(who, base, tracked.stop, must_return);
            }
        }
    }
}
