//! What needs an operator's attention, and what has caused it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fleet_core::health::Level;
use fleet_core::ledger::{Commitment, Phase, TaskRecord};
use fleet_core::movement::Holder;
use fleet_core::{
    Ability, Blockage, Condition, Load, NodeId, Occupant, OnLoss, Priority, RobotId, TaskId, Waiting,
};

use super::View;
use super::robots::owner;
use crate::acknowledgements::CAUSES;
use crate::shapes::{Alert, Stranded, position};
use crate::troubles::{Cause, Findings, NAMED, Subject, Trouble};

const NO_MAJORITY: &str = "no-majority";
/// A robot that is overdue for less than this needs no person yet.
const OVERRUN: Duration = Duration::from_secs(30);

impl View<'_> {
    pub(super) fn findings(
        &self,
        active: &[&TaskRecord],
        conditions: &[(RobotId, Condition)],
        holders: &[Holder],
    ) -> Findings {
        let mut troubles = self.of_orchestrators();
        troubles.extend(self.of_bodies(holders));
        troubles.extend(self.of_robots(conditions));
        troubles.extend(self.of_begun_work());
        troubles.extend(self.of_tasks(active, conditions));
        troubles.retain(|trouble| trouble.total > 0);
        let may_move = conditions
            .iter()
            .filter(|(_, condition)| *condition == Condition::Silent { lost: false });
        Findings {
            troubles,
            may_move: may_move.map(|(robot, _)| self.names.robot(*robot)).collect(),
        }
    }

    fn of_orchestrators(&self) -> Vec<Trouble> {
        let node = self.node;
        let me = |is: bool| Vec::from_iter(is.then(|| Subject::named(&self.names.node(node.id()))));
        let silent = |witness: NodeId| Subject {
            cause: Some(Cause::Trouble(NO_MAJORITY.to_owned())),
            ..Subject::named(&self.names.node(witness))
        };
        let silent = node.silent_witnesses().map(silent).collect();
        let (alone, out) = (me(!node.hears_majority()), me(node.kept_out().is_some()));
        let error = |id, text, nodes| Trouble::new(id, Level::Error, text, "node", nodes);
        let warning = |id, text, nodes| Trouble::new(id, Level::Warn, text, "node", nodes);
        vec![
            error(NO_MAJORITY, "Hears no majority, so no task is accepted", alone),
            error("kept-out", "Kept out of the fleet, see its log", out),
            warning("silent-orchestrator", "Silent orchestrators", silent),
        ]
    }

    fn of_robots(&self, conditions: &[(RobotId, Condition)]) -> [Trouble; 5] {
        let subject = |(robot, condition): &(RobotId, Condition)| {
            let subject = self.robot_subject(*robot);
            let cause = match condition {
                Condition::Blocked(blockage) => self.behind(blockage),
                Condition::Overdue(_) => None,
                _ => return subject,
            };
            let names = self.names;
            Subject {
                detail: condition.describe(&|id| names.of_node(id.as_u128()), &|id| {
                    names.of_task(id.as_u128())
                }),
                cause,
                ..subject
            }
        };
        let trouble = |id, level, text, is: fn(&Condition) -> bool| {
            let found = Vec::from_iter(conditions.iter().filter(|(_, condition)| is(condition)));
            let first = found.iter().copied().take(CAUSES).map(subject).collect();
            Trouble {
                total: found.len(),
                ..Trouble::new(id, level, text, "robot", first)
            }
        };
        [
            trouble("silent", Level::Warn, "Silent robots", |it| {
                matches!(it, Condition::Silent { .. })
            }),
            trouble("halted", Level::Warn, "Halted robots", |it| {
                matches!(it, Condition::Halting | Condition::Halted)
            }),
            trouble("empty", Level::Error, "Robots with an empty battery", |it| {
                *it == Condition::Empty
            }),
            trouble("blocked", Level::Warn, "Blocked robots", |it| {
                matches!(it, Condition::Blocked(_))
            }),
            trouble("overrun", Level::Warn, "Robots that make no progress", |it| {
                // Work without a service time has no plan that it could overrun.
                matches!(it, Condition::Overdue(it) if it.by() >= OVERRUN && it.planned_work() != Some(Duration::ZERO))
            }),
        ]
    }

    /// The loads and tasks that their robots have left.
    fn of_begun_work(&self) -> [Trouble; 2] {
        let mut loaded = BTreeMap::<RobotId, Subject>::new();
        for load in self.left_loads() {
            loaded.entry(load.robot()).or_insert_with(|| Subject {
                detail: Some(self.load_text(&load)),
                ..self.robot_subject(load.robot())
            });
        }
        let left = |(task, robot): (TaskId, RobotId)| Subject {
            cause: Some(self.robot_cause(robot)),
            ..Subject::named(&self.names.task(task))
        };
        let loaded = loaded.into_values().collect();
        let left = self.committed().map(left).collect();
        let warning = |id, text, kind, subjects| Trouble::new(id, Level::Warn, text, kind, subjects);
        [
            warning("stranded", "Robots with a stranded load", "robot", loaded),
            warning("needs-person", "Tasks that wait for a person", "task", left),
        ]
    }

    fn of_tasks(&self, active: &[&TaskRecord], conditions: &[(RobotId, Condition)]) -> [Trouble; 4] {
        let is_cut_off =
            |record: &TaskRecord| !record.state.phase.is_owned() && self.node.is_cut_off(record.task.id());
        let conditions = BTreeMap::from_iter(conditions.iter().map(|(robot, condition)| (*robot, condition)));
        let impossible = self.impossible(active);
        // A task that no robot could do does not wait for the way to open.
        let hopeless = BTreeSet::from_iter(impossible.iter().map(|record| record.task.id()));
        let is_cut_off = |record: &TaskRecord| is_cut_off(record) && !hopeless.contains(&record.task.id());
        let cause = |record: &TaskRecord| match owner(record) {
            Some(robot) => Some(self.robot_cause(holding_up(robot, conditions.get(&robot).copied()))),
            // To ask why any other task waits would take a pass over all robots.
            None if is_cut_off(record) => match self.node.why_waiting(self.now, record.task.id())? {
                Waiting::Unreachable { cause, .. } => self.behind(&cause),
                _ => None,
            },
            None => None,
        };
        let trouble = |id, text, records: Vec<&TaskRecord>| {
            let subject = |record: &&TaskRecord| Subject {
                cause: cause(record),
                ..Subject::named(&self.names.task(record.task.id()))
            };
            let first = records.iter().take(CAUSES).map(subject).collect();
            Trouble {
                total: records.len(),
                ..Trouble::new(id, Level::Warn, text, "task", first)
            }
        };
        let those =
            |is: &dyn Fn(&TaskRecord) -> bool| active.iter().copied().filter(|record| is(record)).collect();
        let is_late = |record: &TaskRecord| record.task.due().is_some_and(|due| due < self.utc);
        let is_overloaded = self.node.is_overloaded(self.now);
        let starves = |record: &TaskRecord| {
            let has_begun = matches!(record.state.phase, Phase::Running(_));
            is_overloaded && !has_begun && record.task.priority() < Priority::Critical
        };
        [
            trouble(
                "starving",
                "Tasks that critical tasks keep from starting",
                those(&starves),
            ),
            trouble("impossible", "No robot has what these tasks need", impossible),
            trouble(
                "unreachable",
                "No robot can reach these tasks",
                those(&is_cut_off),
            ),
            trouble("overdue", "Overdue tasks", those(&is_late)),
        ]
    }

    fn robot_cause(&self, robot: RobotId) -> Cause {
        Cause::Robot(self.names.robot(robot))
    }

    /// A robot that is the cause of its own trouble.
    fn robot_subject(&self, robot: RobotId) -> Subject {
        Subject {
            cause: Some(self.robot_cause(robot)),
            ..Subject::named(&self.names.robot(robot))
        }
    }

    fn behind(&self, blockage: &Blockage) -> Option<Cause> {
        match blockage {
            Blockage::Robot(other) | Blockage::TooNear(other) | Blockage::NoRoom(other, _) => {
                Some(self.robot_cause(*other))
            }
            Blockage::Closure(name) => Some(Cause::Closure(name.clone())),
            _ => None,
        }
    }

    /// The tasks that no other robot gets until a person says so, each with its robot. The begun ones come first.
    pub(super) fn committed(&self) -> impl Iterator<Item = (TaskId, RobotId)> + '_ {
        let barring = self.node.commitments().into_iter().filter(Commitment::bars);
        let mut tasks = Vec::from_iter(barring.filter_map(|one| Some((one.task()?, one.robot()))));
        // A task that asks also waits for a lost robot that has not begun it.
        let alive = self.node.members().filter(|member| member.is_alive());
        let alive = BTreeSet::from_iter(alive.map(|member| member.robot().id()));
        let begun = BTreeSet::from_iter(tasks.iter().map(|(task, _)| *task));
        let asking = self
            .node
            .records()
            .filter(|record| record.task.on_loss() == OnLoss::Ask);
        let held = asking.filter_map(|record| Some((record.task.id(), owner(record)?)));
        tasks.extend(held.filter(|(task, robot)| !alive.contains(robot) && !begun.contains(task)));
        tasks.into_iter().filter(|(task, _)| {
            let why = self.node.why_waiting(self.now, *task);
            matches!(why, Some(Waiting::Committed { .. } | Waiting::RobotGone { .. }))
        })
    }

    /// The stranded loads, and those of silent robots that are not lost yet. An incident must name those from its first moment.
    fn left_loads(&self) -> Vec<Commitment> {
        let (mut loads, config) = (self.node.stranded_loads(), self.node.config());
        let silent = self
            .node
            .members()
            .filter(|member| !member.is_responsive(self.now, config));
        let silent = BTreeSet::from_iter(silent.map(|member| member.robot().id()));
        for one in self.node.commitments() {
            if silent.contains(&one.robot()) && one.load() != Load::ZERO && !loads.contains(&one) {
                loads.push(one);
            }
        }
        loads
    }

    fn load_text(&self, load: &Commitment) -> String {
        let carries = if load.is_certain() { "carries" } else { "may carry" };
        let task = load.task().map(|task| self.names.task(task));
        let amounts = Vec::from_iter(load.load().amounts().iter().map(f64::to_string));
        format!(
            "{} {carries} the load of {} ({})",
            self.names.robot(load.robot()),
            task.as_deref().unwrap_or("finished tasks"),
            amounts.join(", ")
        )
    }

    pub(super) fn stranded(&self) -> Vec<Stranded> {
        let goes_on = |task| {
            self.node
                .state(task)
                .is_some_and(|state| !state.phase.is_terminal())
        };
        let row = |load: &Commitment| Stranded {
            robot: self.names.robot(load.robot()),
            task: load.task().map(|task| self.names.task(task)),
            load: load.load().amounts(),
            certain: load.is_certain(),
            ended: !load.task().is_some_and(goes_on),
            at: position(load.place()),
        };
        self.left_loads().iter().map(row).collect()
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

/// The stuck robot that holds a resource for which `robot` waits, or else `robot` itself.
fn holding_up(robot: RobotId, condition: Option<&Condition>) -> RobotId {
    let Some(Condition::Waiting(awaited)) = condition else {
        return robot;
    };
    let mut holders = awaited.iter().flat_map(|resource| &resource.holders);
    let stuck = holders.find_map(|holder| match holder {
        Occupant::Robot(other, Some(_)) => Some(*other),
        _ => None,
    });
    stuck.unwrap_or(robot)
}

/// A trouble without its causes.
pub(super) fn plain(trouble: &Trouble) -> Alert {
    let first = trouble.subjects.iter().take(NAMED);
    Alert {
        id: trouble.id.clone(),
        level: trouble.level.name().to_owned(),
        text: trouble.text.clone(),
        kind: trouble.kind.clone(),
        names: first.map(|subject| subject.name.clone()).collect(),
        total: trouble.total,
    }
}
