//! Turns the events of a node into entries of the log.

use std::collections::BTreeMap;

use fleet_core::membership::Member;
use fleet_core::output::Awarded;
use fleet_core::{Decline, Event, Phase, RobotId, Task, TaskId, UtcTime};

use super::line::rounded;
use super::{Award, LogEvent, Map, Names, Progress, RobotState, TaskDetails};

/// Bids that the log keeps of each auction.
const BIDS: usize = 5;

pub(super) fn task_of(event: &Event) -> Option<TaskId> {
    match event {
        Event::Accepted(task) | Event::Unsold { task, .. } | Event::Task { task, .. } => Some(*task),
        Event::Awarded(awarded) => Some(awarded.task),
        _ => None,
    }
}

pub(super) fn entry(event: &Event, names: &dyn Names) -> Option<LogEvent> {
    Some(match event {
        Event::Accepted(task) => LogEvent::Accepted {
            task: names.task(*task),
        },
        Event::Awarded(awarded) => LogEvent::Awarded(Box::new(Award::of(awarded, names))),
        Event::Unsold { task, declined } => LogEvent::Unsold {
            task: names.task(*task),
            declined: by_reason(declined, names),
        },
        Event::Task {
            task,
            epoch,
            phase,
            robot,
            reopened,
        } => {
            let (stops_done, reason) = match phase {
                Phase::Running(stops) => (Some(*stops), None),
                Phase::Failed(reason) => (None, Some(reason.clone())),
                _ => (None, None),
            };
            LogEvent::Phase(Box::new(Progress {
                task: names.task(*task),
                phase: phase.name().to_owned(),
                epoch: epoch.count,
                robot: robot.map(|robot| names.robot(robot)),
                stops_done,
                reason,
                reopened: reopened.clone(),
            }))
        }
        Event::RobotJoined(robot) => LogEvent::Joined {
            robot: names.robot(*robot),
        },
        Event::RobotLost(robot) => LogEvent::Gone {
            robot: names.robot(*robot),
        },
        _ => return note(event, names),
    })
}

fn note(event: &Event, names: &dyn Names) -> Option<LogEvent> {
    let (fault, text) = match event {
        Event::Joined { boot, .. } => (false, format!("joined the fleet, start {boot}")),
        Event::KeptOut(why) => (true, format!("kept out of the fleet: {why}")),
        Event::Namesake { node, .. } => (true, format!("two processes are named {}", names.node(*node))),
        Event::Leader(Some(leader)) => (false, format!("{} leads", names.node(*leader))),
        Event::Leader(None) => (true, "no orchestrator leads".to_owned()),
        Event::WitnessSilent(node) => (true, format!("{} is silent", names.node(*node))),
        Event::LeftBehind(node) => (true, format!("{} is left behind", names.node(*node))),
        Event::WitnessHeard(node) => (false, format!("{} is heard again", names.node(*node))),
        Event::Majority(true) => (false, "a majority of the orchestrators is heard".to_owned()),
        Event::Majority(false) => (true, "no majority of the orchestrators is heard".to_owned()),
        Event::Strategy(strategy) => (false, format!("the strategy is now {strategy:?}").to_lowercase()),
        Event::Parameters(parameters) => (
            false,
            format!("the settings are now version {}", parameters.version()),
        ),
        Event::NotStored { name, why } => (true, format!("the leader cannot change {name}: {why}")),
        Event::Conflict(task) => (
            true,
            format!("two different tasks are named {}", names.task(*task)),
        ),
        Event::Lost { task, robot } => (
            true,
            format!(
                "{} waits for {}, which is lost",
                names.task(*task),
                names.robot(*robot)
            ),
        ),
        Event::Duplicated { task, .. } => (true, format!("two robots worked on {}", names.task(*task))),
        Event::CalendarCorrected { own, fleet, .. } => match own == fleet {
            true => (false, "the clock of this machine is right again".to_owned()),
            false => (
                true,
                format!("the clock of this machine shows {own}, and the fleet's {fleet}"),
            ),
        },
        Event::RobotRefused(robot) => (
            true,
            format!(
                "{} is refused: it does not follow grants of floor",
                names.robot(*robot)
            ),
        ),
        Event::TaskChanged(task) => (false, format!("{} is changed", names.task(*task))),
        Event::RobotOutdated(robot) => (
            true,
            format!(
                "{} is refused: it lacks the resources of the settings",
                names.robot(*robot)
            ),
        ),
        Event::Drained(robot) => (false, format!("{} is drained", names.robot(*robot))),
        _ => return None,
    };
    Some(LogEvent::Note { text, fault })
}

impl Award {
    /// Returns an award as the log has it.
    pub fn of(awarded: &Awarded, names: &dyn Names) -> Self {
        let mut bids = awarded.bids.clone();
        bids.sort_by(|a, b| a.1.cost().total_cmp(&b.1.cost()));
        bids.sort_by_key(|(robot, _)| *robot != awarded.robot);
        bids.truncate(BIDS);
        Award {
            task: names.task(awarded.task),
            robot: names.robot(awarded.robot),
            epoch: awarded.epoch.count,
            cost: awarded.cost.value(),
            opened: awarded.opened.as_secs_f64(),
            bids: bids
                .iter()
                .map(|(robot, bid)| (names.robot(*robot), bid.terms))
                .collect(),
            more_bids: awarded.bids.len() - bids.len(),
            declined: by_reason(&awarded.declined, names),
            silent: awarded.silent.iter().map(|robot| names.robot(*robot)).collect(),
        }
    }
}

fn by_reason(declined: &[(RobotId, Decline)], names: &dyn Names) -> Vec<(Decline, Vec<String>)> {
    let mut groups = BTreeMap::<Decline, Vec<String>>::new();
    for (robot, why) in declined {
        groups.entry(why.clone()).or_default().push(names.robot(*robot));
    }
    groups.into_iter().collect()
}

pub(super) fn details(task: &Task, submitted: UtcTime, map: &Map, names: &dyn Names) -> LogEvent {
    LogEvent::Task(Box::new(TaskDetails {
        task: names.task(task.id()),
        name: task
            .name()
            .filter(|name| task.id().name() != Some(name))
            .map(str::to_owned),
        submitted: submitted.as_secs_f64(),
        priority: task.priority(),
        needs: task.needs().clone(),
        stops: task
            .stops()
            .iter()
            .filter_map(|stop| map.position(stop.place))
            .collect(),
        release: task.release().map(UtcTime::as_secs_f64),
        due: task.due().map(UtcTime::as_secs_f64),
        deadline: task.deadline().map(UtcTime::as_secs_f64),
    }))
}

pub(super) fn state(member: &Member, map: &Map, names: &dyn Names) -> RobotState {
    let robot = member.robot();
    RobotState {
        robot: names.robot(robot.id()),
        activity: member.activity().name().to_owned(),
        position: map.position(robot.pose().place),
        heading: rounded(robot.pose().heading()),
        battery: robot.battery().map(|battery| rounded(battery.level())),
    }
}
