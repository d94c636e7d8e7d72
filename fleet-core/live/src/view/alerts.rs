//! What needs an operator's attention.

use std::collections::BTreeMap;

use fleet_core::ledger::{Commitment, TaskRecord};
use fleet_core::{Ability, Condition, NodeId, RobotId, TaskId, Waiting};

use super::View;
use crate::acknowledgements::CAUSES;
use crate::shapes::{Alert, Stranded, position};
use crate::{Causes, Names};

/// An alert names this many robots or tasks, and counts the others.
const NAMED: usize = 5;

impl View<'_> {
    /// One alert for each kind of trouble, so that a failed access point does not bury the others.
    pub(super) fn alerts(
        &self,
        active: &[&TaskRecord],
        conditions: &[(RobotId, Condition)],
    ) -> (Vec<Alert>, Causes) {
        let node = self.node;
        let me = |is: bool| Subjects::Nodes(Vec::from_iter(is.then(|| node.id())));
        let tasks = |records: Vec<&TaskRecord>| {
            Subjects::Tasks(records.iter().map(|record| record.task.id()).collect())
        };
        let robots = |is: fn(&Condition) -> bool| {
            let found = conditions.iter().filter(|(_, condition)| is(condition));
            Subjects::Robots(found.map(|(robot, _)| *robot).collect())
        };
        let is_late = |record: &&TaskRecord| record.task.due().is_some_and(|due| due < self.utc);
        let (mut alerts, mut causes) = (Vec::new(), Causes::default());
        let mut add = |id: &str, level: &str, text: &str, subjects: Subjects| {
            let (kind, total, mut names) = subjects.named(self.names);
            names.iter().for_each(|name| causes.add(id, name));
            names.truncate(NAMED);
            alerts.extend((total > 0).then(|| Alert {
                id: id.to_owned(),
                level: level.to_owned(),
                text: text.to_owned(),
                kind: kind.to_owned(),
                names,
                total,
            }));
        };
        add(
            "no-majority",
            "ERROR",
            "Hears no majority, so no task is accepted",
            me(!node.hears_majority()),
        );
        add(
            "kept-out",
            "ERROR",
            "Kept out of the fleet, see its log",
            me(node.kept_out().is_some()),
        );
        let silent = Subjects::Nodes(node.silent_witnesses().collect());
        add("silent-orchestrator", "WARN", "Silent orchestrators", silent);
        let silent = robots(|it| matches!(it, Condition::Silent { .. }));
        add("silent", "WARN", "Silent robots", silent);
        let halted = robots(|it| matches!(it, Condition::Halting | Condition::Halted));
        add("halted", "WARN", "Halted robots", halted);
        let blocked = robots(|it| matches!(it, Condition::Blocked(_)));
        add("blocked", "WARN", "Blocked robots", blocked);
        let empty = robots(|it| *it == Condition::Empty);
        add("empty", "ERROR", "Robots with an empty battery", empty);
        let committed = Subjects::Tasks(self.committed().collect());
        add("needs-person", "WARN", "Tasks that wait for a person", committed);
        let loaded = Subjects::Robots(self.loaded());
        add("stranded", "WARN", "Robots with a stranded load", loaded);
        let impossible = tasks(self.impossible(active));
        add(
            "impossible",
            "WARN",
            "No robot has what these tasks need",
            impossible,
        );
        let is_cut_off =
            |record: &&TaskRecord| !record.state.phase.is_owned() && node.is_cut_off(record.task.id());
        let cut_off = tasks(active.iter().copied().filter(is_cut_off).collect());
        add("unreachable", "WARN", "No robot can reach these tasks", cut_off);
        let late = tasks(active.iter().copied().filter(is_late).collect());
        add("overdue", "WARN", "Overdue tasks", late);
        (alerts, causes)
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

    /// Open tasks that need abilities or room for a load which no living robot has.
    fn impossible<'a>(&self, active: &[&'a TaskRecord]) -> Vec<&'a TaskRecord> {
        // Most tasks share their needs, so the robots are searched once for each set.
        let mut known = BTreeMap::<Vec<&Ability>, bool>::new();
        let mut capacities = Vec::new();
        for member in self.node.members().filter(|member| member.is_alive()) {
            let capacity = member.robot().capacity();
            capacities.extend((!capacities.contains(&capacity)).then_some(capacity));
        }
        let is_impossible = |record: &&'a TaskRecord| {
            let needs = record.task.needs();
            let mut alive = self.node.members().filter(|member| member.is_alive());
            let all_lack = || alive.all(|member| member.robot().lacks(needs).is_some());
            let is_too_heavy = || !capacities.iter().any(|capacity| record.task.fits(capacity));
            !record.state.phase.is_owned()
                && ((!capacities.is_empty() && is_too_heavy())
                    || (!needs.is_empty() && *known.entry(needs.iter().collect()).or_insert_with(all_lack)))
        };
        active.iter().copied().filter(is_impossible).collect()
    }
}

/// Who or what has one kind of trouble.
enum Subjects {
    Nodes(Vec<NodeId>),
    Robots(Vec<RobotId>),
    Tasks(Vec<TaskId>),
}

impl Subjects {
    /// Their kind, their number, and the names of those that can be acknowledged.
    fn named(self, names: &dyn Names) -> (&'static str, usize, Vec<String>) {
        fn first<T>(all: Vec<T>, name: impl Fn(T) -> String) -> Vec<String> {
            all.into_iter().take(CAUSES).map(name).collect()
        }
        match self {
            Subjects::Nodes(all) => ("node", all.len(), first(all, |node| names.node(node))),
            Subjects::Robots(all) => ("robot", all.len(), first(all, |robot| names.robot(robot))),
            Subjects::Tasks(all) => ("task", all.len(), first(all, |task| names.task(task))),
        }
    }
}
