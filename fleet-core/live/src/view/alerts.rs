//! What needs an operator's attention.

use std::collections::BTreeMap;

use fleet_core::ledger::{Commitment, TaskRecord};
use fleet_core::{Ability, Condition, RobotId, TaskId, Waiting};

use super::View;
use crate::shapes::{Alert, Stranded, position};

/// An alert names this many robots or tasks, and counts the others.
const NAMED: usize = 5;

impl View<'_> {
    /// One alert for each kind of trouble, so that a failed access point does not bury the others.
    pub(super) fn alerts(&self, active: &[&TaskRecord], conditions: &[(RobotId, Condition)]) -> Vec<Alert> {
        let (node, names) = (self.node, self.names);
        let me = |is: bool| is.then(|| node.id());
        let of_nodes =
            |level, text, nodes: Vec<_>| alert(level, text, "node", nodes, |node| names.node(node));
        let of_tasks = |text, tasks: Vec<&TaskRecord>| {
            alert("WARN", text, "task", tasks, |record| names.task(record.task.id()))
        };
        let of_robots = |level, text, is: fn(&Condition) -> bool| {
            let robots = conditions.iter().filter(|(_, condition)| is(condition)).collect();
            alert(level, text, "robot", robots, |(robot, _)| names.robot(*robot))
        };
        let is_late = |record: &&TaskRecord| record.task.due().is_some_and(|due| due < self.utc);
        let alerts = [
            of_nodes(
                "ERROR",
                "Hears no majority, so no task is accepted",
                Vec::from_iter(me(!node.hears_majority())),
            ),
            of_nodes(
                "ERROR",
                "Kept out of the fleet, see its log",
                Vec::from_iter(me(node.kept_out().is_some())),
            ),
            of_nodes("WARN", "Silent orchestrators", node.silent_witnesses().collect()),
            of_robots("WARN", "Silent robots", |it| {
                matches!(it, Condition::Silent { .. })
            }),
            of_robots("WARN", "Halted robots", |it| {
                matches!(it, Condition::Halting | Condition::Halted)
            }),
            of_robots("WARN", "Blocked robots", |it| matches!(it, Condition::Blocked(_))),
            of_robots("ERROR", "Robots with an empty battery", |it| {
                *it == Condition::Empty
            }),
            alert(
                "WARN",
                "Tasks that wait for a person",
                "task",
                self.committed().collect(),
                |task| names.task(task),
            ),
            alert(
                "WARN",
                "Robots with a stranded load",
                "robot",
                self.loaded(),
                |robot| names.robot(robot),
            ),
            of_tasks("No robot has what these tasks need", self.impossible(active)),
            of_tasks("Overdue tasks", active.iter().copied().filter(is_late).collect()),
        ];
        alerts.into_iter().flatten().collect()
    }

    /// The begun tasks that have left their robots, and that no other robot gets.
    pub(super) fn committed(&self) -> impl Iterator<Item = TaskId> + '_ {
        let barring = self.node.commitments().into_iter().filter(Commitment::bars);
        barring.filter_map(|one| one.task()).filter(|task| {
            let why = self.node.why_waiting(self.now, *task);
            matches!(why, Some(Waiting::Committed { .. } | Waiting::RobotGone { .. }))
        })
    }

    fn loaded(&self) -> Vec<RobotId> {
        let mut robots: Vec<RobotId> = self.node.stranded_loads().iter().map(Commitment::robot).collect();
        robots.sort_unstable();
        robots.dedup();
        robots
    }

    pub(super) fn stranded(&self) -> Vec<Stranded> {
        let row = |load: &Commitment| Stranded {
            robot: self.names.robot(load.robot()),
            task: load.task().map(|task| self.names.task(task)),
            load: load.load().amounts(),
            certain: load.is_certain(),
            at: position(load.place()),
        };
        self.node.stranded_loads().iter().map(row).collect()
    }

    /// Open tasks that need abilities which no living robot has.
    fn impossible<'a>(&self, active: &[&'a TaskRecord]) -> Vec<&'a TaskRecord> {
        // Most tasks share their needs, so the robots are searched once for each set.
        let mut known = BTreeMap::<Vec<&Ability>, bool>::new();
        let is_impossible = |record: &&'a TaskRecord| {
            let needs = record.task.needs();
            let mut alive = self.node.members().filter(|member| member.is_alive());
            let all_lack = || alive.all(|member| member.robot().lacks(needs).is_some());
            !needs.is_empty()
                && !record.state.phase.is_owned()
                && *known.entry(needs.iter().collect()).or_insert_with(all_lack)
        };
        active.iter().copied().filter(is_impossible).collect()
    }
}

/// An alert about `subjects`, if there are any.
fn alert<T>(
    level: &str,
    text: &str,
    kind: &str,
    subjects: Vec<T>,
    name: impl Fn(T) -> String,
) -> Option<Alert> {
    let total = subjects.len();
    let names: Vec<String> = subjects.into_iter().take(NAMED).map(name).collect();
    (total > 0).then(|| Alert {
        level: level.to_owned(),
        text: text.to_owned(),
        kind: kind.to_owned(),
        names,
        total,
    })
}
