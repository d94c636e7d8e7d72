//! The rows of all robots, and the details of one.

use std::collections::BTreeMap;

use fleet_core::ledger::TaskRecord;
use fleet_core::membership::Member;
use fleet_core::{Condition, RobotId};

use super::View;
use super::progress::{load_after, stops_done};
use crate::shapes::{Robot, RobotRow, position, rounded};

impl View<'_> {
    /// One short row for each robot.
    pub(super) fn robots(&self, active: &[&TaskRecord]) -> Vec<RobotRow> {
        let mut owned = BTreeMap::<RobotId, usize>::new();
        for robot in active.iter().copied().filter_map(owner) {
            *owned.entry(robot).or_default() += 1;
        }
        let row = |member: &Member| {
            let (robot, id) = (member.robot(), member.robot().id());
            (
                self.names.robot(id),
                position(robot.pose().place),
                member.activity().name().to_owned(),
                self.silence(member),
                robot.battery().map(|battery| rounded(battery.level())),
                owned.get(&id).copied().unwrap_or(0),
                self.node.drain_of(id),
                self.node.halt_of(id).name().to_owned(),
            )
        };
        self.roster.members().map(row).collect()
    }

    pub(super) fn headings(&self) -> Vec<i16> {
        let degrees = |member: &Member| member.robot().pose().heading().to_degrees().rem_euclid(360.0) as i16;
        self.roster.members().map(degrees).collect()
    }

    /// The word and the sentence for each robot.
    pub(super) fn conditions(
        &self,
        conditions: &[(RobotId, Condition)],
    ) -> BTreeMap<String, (String, Option<String>)> {
        let names = self.names;
        let words = |(robot, condition): &(RobotId, Condition)| {
            let why = condition.describe(&|id| names.of_node(id.as_u128()), &|id| {
                names.of_task(id.as_u128())
            });
            // A halt must not hide a fall.
            let body = self
                .node
                .body_condition(self.now, *robot)
                .filter(|body| body != condition);
            let why = why.or_else(|| body.as_ref().map(fleet_site::names::condition));
            (names.robot(*robot), (condition.name().to_owned(), why))
        };
        conditions.iter().map(words).collect()
    }

    /// The details of a selected robot, in addition to its row.
    pub(super) fn robot(&self, name: &str) -> Option<Robot> {
        let id = self.names.robot_id(name)?;
        let member = self.member(id)?;
        let robot = member.robot();
        let abilities = robot
            .abilities()
            .iter()
            .filter(|ability| ability.robot().is_none());
        let owned = self.node.records().filter(|record| owner(record) == Some(id));
        let load = |record: &TaskRecord| {
            let load = load_after(&record.task, stops_done(record)).amounts();
            (!load.is_empty()).then(|| (self.names.task(record.task.id()), load))
        };
        let owned = Vec::from_iter(owned);
        Some(Robot {
            load_capacity: robot.capacity().amounts(),
            loads: owned.iter().copied().filter_map(load).collect(),
            name: self.names.robot(id),
            at: position(robot.pose().place),
            speed: robot.speed(),
            body_kind: self.node.stated_body(id).map(|body| body.name().to_owned()),
            abilities: abilities.map(|ability| ability.as_str().to_owned()).collect(),
            tasks: owned
                .iter()
                .map(|record| self.names.task(record.task.id()))
                .collect(),
            silence: self.silence(member),
            software: self.software(id),
            ..Robot::default()
        })
    }

    pub(super) fn member(&self, robot: RobotId) -> Option<&Member> {
        self.roster.members().find(|member| member.robot().id() == robot)
    }

    /// Seconds since the last sign of a robot that does not answer.
    pub(super) fn silence(&self, member: &Member) -> Option<u64> {
        let answers = member.is_responsive(self.now, self.node.config());
        (!answers).then(|| member.silence(self.now).as_secs())
    }
}

pub(super) fn owner(record: &TaskRecord) -> Option<RobotId> {
    record.state.robot.filter(|_| record.state.phase.is_owned())
}
