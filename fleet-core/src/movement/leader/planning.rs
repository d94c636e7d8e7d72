//! One step of planning: sorts the robots into kinds, brings them onto the roadmap, and books their ways.

use alloc::vec::Vec;

use super::dispatcher::Dispatcher;
use super::entry::Entrant;
use super::exits;
use super::grants::{Applicant, Grants};
use super::robots::{Robots, Tracked};
use super::roster::Roster;
use super::spots::Spots;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::kinds::{Build, Rights};
use crate::movement::roadmap::rest_of;
use crate::movement::table::Table;
use crate::planted::{self, Bug};
use crate::sorted::SortedSet;

pub(super) struct Planning<'a> {
    pub(super) table: &'a mut Table,
    pub(super) robots: &'a mut Robots,
    pub(super) dispatcher: &'a mut Dispatcher,
    pub(super) spots: &'a Spots,
    /// Whether the table has changed.
    pub(super) has_granted: bool,
}

impl Planning<'_> {
    /// Returns whether more is to be done at once.
    pub(super) fn step(&mut self, roster: &Roster<'_>, cx: &mut Context<'_>) -> bool {
        self.sort_into_kinds(roster, cx);
        self.bring_in(cx);
        self.dispatcher
            .step((self.table, self.spots), self.robots, roster, cx)
    }

    fn sort_into_kinds(&mut self, roster: &Roster<'_>, cx: &mut Context<'_>) {
        let kinds = self.dispatcher.kinds().clone();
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
        let is_new = self.dispatcher.follow_builds(unusual, cx);
        let kinds = self.dispatcher.kinds();
        for ((robot, tracked), build) in self.robots.iter_mut().zip(&builds) {
            // A witness that has just started can hear a robot's report before its abilities, which name its lanes.
            let knows_lanes = kinds.rules.typed_lanes.is_empty() || (roster.robot)(*robot).is_some();
            let kind = kinds.of(build).filter(|_| knows_lanes);
            if core::mem::replace(&mut tracked.kind, kind) != kind || is_new {
                tracked.find_stop(tracked.intent(), kinds);
            }
        }
    }

    /// Helps the robots that stand where the planner cannot move them.
    fn bring_in(&mut self, cx: &mut Context<'_>) {
        let (kinds, now) = (&**self.dispatcher.kinds(), cx.now.time);
        let mut grants = Grants::new(self.table, self.robots, kinds);
        for (robot, tracked) in &mut *self.robots {
            let Some(base) = self.table.bases.get_mut(robot) else {
                continue;
            };
            if planted::is(Bug::ExpiringGrants) && now.since(tracked.heard) > cx.config.lease.guard() {
                base.remove();
            }
            let is_enclosed = base
                .start
                .is_some_and(|start| exits::depth(&grants, start.point).is_some());
            if !base.steps.is_empty() || (self.dispatcher.has_way(*robot) && !is_enclosed) {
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
            entrant.anchor(now.since(tracked.heard) <= cx.config.suspicion);
            if !is_fixed && entrant.bring_in(cx) {
                self.has_granted = true;
                // The lane that it was put on may be the one that it could not drive on.
                if let Some((_, goal)) = tracked.obstruction.filter(|_| here.vertex.is_none()) {
                    let (rules, mut turned) = (&kinds.rules, base.clone());
                    let closed = self.dispatcher.router.obstacles.closed();
                    self.spots
                        .turn_back(&mut turned, here.point, goal, &closed, rules);
                    // The router learns of a new closure only after this.
                    let rest = rest_of(turned.lines(), here.point, rules.tolerance_for(who.size));
                    if !grants.is_closed(rest, who.kind) {
                        *base = turned;
                    }
                }
            }
        }
    }
}
