//! What people order of tasks that are to rest or to go on, and of robots that are to stand still or to go on.

use fleet_core::ledger::Phase;
use fleet_core::membership::Member;
use fleet_core::{Abilities, Ability, Node, RobotId, TaskId, Time};
use fleet_maps::SiteMap;
use fleet_zenoh::Turn;
use serde_json::{Value, json};

use super::Worker;
use super::orders::{ids, listed, refused};
use super::waiting::push;
use crate::ask::{Refusal, Verb};
use crate::tasks::Fields;
use crate::{Wrong, names};

/// Which tasks and robots.
#[derive(Debug, Default)]
struct Whom {
    tasks: Vec<TaskId>,
    robots: Vec<RobotId>,
    group: Option<Group>,
}

/// Robots that have all of these abilities, and are in this region.
#[derive(Debug, Default)]
struct Group {
    abilities: Abilities,
    region: Option<[f64; 4]>,
}

impl Worker {
    /// Lets tasks and robots rest, or go on. Robots are told at once; `status` says which have confirmed it.
    pub(super) fn rest(&mut self, verb: Verb, value: &Value) -> Result<Value, Refusal> {
        let whom = whom(value)?;
        let map = self.map.clone();
        let rest = verb != Verb::Resume;
        let (tasks, robots, knows_tasks) = self.ask(move |turn| {
            let mut robots = whom.robots;
            if let Some(group) = &whom.group {
                let members = turn
                    .node
                    .members()
                    .filter(|member| group.has(member, map.as_ref()));
                robots.extend(members.map(|member| member.robot().id()));
            }
            robots.sort_unstable();
            robots.dedup();
            for robot in &robots {
                // It is a witness: nothing else is refused.
                let _ = turn.halt(*robot, rest);
            }
            let knows_tasks = whom.tasks.is_empty() || turn.node.is_ready();
            let order = |task: TaskId| (task, pause(turn, task, rest));
            let ordered: Vec<_> = whom.tasks.into_iter().map(order).collect();
            (ordered, robots, knows_tasks)
        })?;
        if !knows_tasks {
            return Err(self.not_ready());
        }
        if tasks.is_empty() && robots.is_empty() {
            return Err(Wrong::new("", "no robot that has reported is in this group").into());
        }
        let mut answer = json!({ "tasks": [], "robots": [], "refused": [], "how": verb.name() });
        for (task, ordered) in tasks {
            match ordered {
                Ok(()) => push(&mut answer, "tasks", names::task(task).into()),
                Err(message) => push(&mut answer, "refused", refused(task, &message)),
            }
        }
        answer["robots"] = robots.into_iter().map(names::robot).collect();
        Ok(answer)
    }

    /// Lets others have tasks that wait for their lost robot.
    pub(super) fn reopen(&mut self, value: &Value) -> Result<Value, Refusal> {
        let tasks: Vec<TaskId> = listed(value, "tasks")?
            .into_iter()
            .map(TaskId::from_u128)
            .collect();
        let reopened = self.ask(move |turn| {
            let leads = turn.leads();
            let reopen = |task: TaskId| (task, reopen(turn, task));
            leads.then(|| tasks.into_iter().map(reopen).collect::<Vec<_>>())
        })?;
        let not_leading = || Refusal::for_now("the orchestrator that leads must do this, and none is there");
        let mut answer = json!({ "reopened": [], "refused": [] });
        for (task, reopened) in reopened.ok_or_else(not_leading)? {
            match reopened {
                Ok(()) => push(&mut answer, "reopened", names::task(task).into()),
                Err(message) => push(&mut answer, "refused", refused(task, &message)),
            }
        }
        Ok(answer)
    }
}

impl Group {
    fn has(&self, member: &Member, map: Option<&SiteMap>) -> bool {
        let inside = |[x1, y1, x2, y2]: [f64; 4]| {
            let point = member.robot().pose().place.point();
            // A region holds on all levels.
            let point = point.map(|point| map.map_or(point, |map| map.locate(point).point));
            let between = |value: f64, a: f64, b: f64| (a.min(b)..=a.max(b)).contains(&value);
            point.is_some_and(|point| between(point.x(), x1, x2) && between(point.y(), y1, y2))
        };
        // An order to all robots with a lift is also for those whose lift is broken.
        let needs = &self.abilities - member.lost_abilities();
        member.robot().lacks(&needs).is_none() && self.region.is_none_or(inside)
    }
}

/// Why a task is not to be told anything any more, if so.
fn ended(node: &Node, task: TaskId) -> Result<(), String> {
    match node.state(task).map(|state| &state.phase) {
        None => Err(format!("id: there is no task {}", names::task(task))),
        Some(phase) if phase.is_terminal() => Err(format!("id: it has ended: {}", phase.name())),
        Some(_) => Ok(()),
    }
}

fn pause(turn: &mut Turn<'_>, task: TaskId, rest: bool) -> Result<(), String> {
    ended(turn.node, task)?;
    let paused = turn.pause(task, rest);
    paused.map_err(|error| error.to_string())
}

fn reopen(turn: &mut Turn<'_>, task: TaskId) -> Result<(), String> {
    ended(turn.node, task)?;
    if let Some(robot) = works(turn.node, task, turn.now) {
        let robot = names::robot(robot);
        return Err(format!(
            "id: its robot {robot} is there: cancel the task, or drain the robot"
        ));
    }
    match turn.reopen(task) {
        Ok(true) => Ok(()),
        Ok(false) => Err("id: it is open already".to_owned()),
        Err(error) => Err(error.to_string()),
    }
}

/// The robot of a task, if it is not lost.
fn works(node: &Node, task: TaskId, now: Time) -> Option<RobotId> {
    let state = node.state(task)?;
    let owner = state
        .robot
        .filter(|_| matches!(state.phase, Phase::Held | Phase::Running(_)))?;
    let mut members = node.members().filter(|member| member.robot().id() == owner);
    let there = members.any(|member| member.is_responsive(now, node.config()));
    there.then_some(owner)
}

fn whom(value: &Value) -> Result<Whom, Wrong> {
    let fields = Fields::of(value)?;
    fields.only(&["tasks", "robots", "abilities", "region", "all"])?;
    let mut whom = Whom::default();
    if fields.get("tasks").is_some() {
        whom.tasks = ids(&fields, "tasks")?
            .into_iter()
            .map(TaskId::from_u128)
            .collect();
    }
    if fields.get("robots").is_some() {
        whom.robots = ids(&fields, "robots")?
            .into_iter()
            .map(RobotId::from_u128)
            .collect();
    }
    let mut group = Group::default();
    for name in fields.texts("abilities")? {
        let ability = Ability::new(name).map_err(|invalid| Wrong::new("abilities", invalid.problem))?;
        group.abilities.insert(ability);
    }
    group.region = region(&fields)?;
    if fields.flag("all")? || !group.abilities.is_empty() || group.region.is_some() {
        whom.group = Some(group);
    }
    if whom.tasks.is_empty() && whom.robots.is_empty() && whom.group.is_none() {
        return Err(Wrong::new(
            "",
            "names nobody: give tasks, robots, abilities, region or all",
        ));
    }
    Ok(whom)
}

fn region(fields: &Fields<'_>) -> Result<Option<[f64; 4]>, Wrong> {
    let numbers: Option<Vec<f64>> = fields.list("region")?.iter().map(Value::as_f64).collect();
    match numbers.as_deref() {
        Some([]) => Ok(None),
        Some(&[x1, y1, x2, y2]) => Ok(Some([x1, y1, x2, y2])),
        _ => Err(Wrong::new(
            "region",
            "must be four numbers: x, y, x, y of two corners",
        )),
    }
}
