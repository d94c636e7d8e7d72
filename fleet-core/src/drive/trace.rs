//! The events of a node as events of the crate `tracing`.

use core::fmt::Debug;

use tracing::Level;

use crate::ids::{RobotId, TaskId};
use crate::ledger::Phase;
use crate::node::Node;
use crate::output::Event;
use crate::robot::Robot;

/// What is said of an event.
struct Line<'a> {
    level: Level,
    text: &'static str,
    task: Option<TaskId>,
    robot: Option<RobotId>,
    /// What else there is to know.
    detail: Option<&'a dyn Debug>,
}

/// Says that `event` happened at `node`.
pub(super) fn log(node: &Node, event: &Event) {
    let line = Line::of(event, node);
    // The macros of `tracing` take a level that is known when the program is built.
    macro_rules! say {
        ($level:expr) => {
            tracing::event!(
                target: "fleet_core",
                $level,
                node = display(node.id()),
                task = line.task.map(display),
                robot = line.robot.map(display),
                detail = line.detail.map(debug),
                "{}",
                line.text
            )
        };
    }
    match line.level {
        Level::ERROR => say!(Level::ERROR),
        Level::WARN => say!(Level::WARN),
        Level::INFO => say!(Level::INFO),
        _ => say!(Level::DEBUG),
    }
}

impl<'a> Line<'a> {
    const fn new(level: Level, text: &'static str) -> Self {
        Line {
            level,
            text,
            task: None,
            robot: None,
            detail: None,
        }
    }

    /// An error needs people: the node cannot do its part.
    const fn error(text: &'static str) -> Self {
        Line::new(Level::ERROR, text)
    }

    /// People should know, and the fleet goes on.
    const fn warn(text: &'static str) -> Self {
        Line::new(Level::WARN, text)
    }

    const fn info(text: &'static str) -> Self {
        Line::new(Level::INFO, text)
    }

    /// What happens to each task in normal work: there may be thousands.
    const fn debug(text: &'static str) -> Self {
        Line::new(Level::DEBUG, text)
    }

    const fn task(mut self, task: TaskId) -> Self {
        self.task = Some(task);
        self
    }

    fn robot(mut self, robot: impl Into<Option<RobotId>>) -> Self {
        self.robot = robot.into();
        self
    }

    const fn detail(mut self, detail: &'a dyn Debug) -> Self {
        self.detail = Some(detail);
        self
    }

    fn of(event: &'a Event, node: &Node) -> Self {
        let me = node.body().map(Robot::id);
        match event {
            Event::Start { task, .. } => Line::debug("start this task").task(task.id()).robot(me),
            Event::Stop { task, why } => Line::debug("stop this task").task(*task).robot(me).detail(why),
            Event::Together(task) => Line::debug("the team is complete").task(*task).robot(me),
            Event::Committed(task) => Line::debug("the commitment is stored").task(*task).robot(me),
            Event::Stranded(load) => Line::warn("a load is stranded").robot(load.robot()).detail(load),
            Event::Carried { commitment, .. } => Line::debug("what the robot carries may have changed")
                .robot(commitment.robot())
                .detail(commitment),
            Event::Charge { at } => Line::debug("go and charge").robot(me).detail(at),
            Event::Resource { change, .. } => {
                Line::debug("a request for resources has changed").detail(change)
            }
            Event::Retreat { at } => Line::debug("go to a refuge").robot(me).detail(at),
            Event::PlanRequested(request) => {
                Line::debug("a scheduler is to search this plan").detail(request)
            }
            Event::Halted => Line::warn("people ordered this robot to stand still").robot(me),
            Event::Resumed => Line::info("people ordered this robot to go on").robot(me),
            Event::Mode { before, now } => {
                let level = if now < before { Level::INFO } else { Level::WARN };
                let line = Line::new(level, "the robot gets its tasks in another way");
                line.robot(me).detail(now)
            }
            Event::Joined { heard, .. } if heard.is_empty() && node.unanswered().next().is_some() => {
                Line::warn("the node takes part, and no witness has answered yet")
            }
            Event::Joined { heard, .. } => Line::info("the node takes part").detail(heard),
            Event::KeptOut(why) => Line::error("the node is kept out of the fleet").detail(why),
            Event::Adopted { differences, .. } => {
                Line::info("the node takes over the settings of its fleet").detail(differences)
            }
            Event::Namesake { node, .. } => {
                Line::error("two processes have the name of this node").detail(node)
            }
            Event::Recalled { tasks } => {
                Line::warn("the witness had no memory, and learned of this many tasks").detail(tasks)
            }
            Event::Leader(Some(leader)) => Line::info("this witness leads").detail(leader),
            Event::Leader(None) => Line::warn("the node hears no witness that leads"),
            Event::WitnessSilent(witness) => Line::warn("a witness is silent").detail(witness),
            Event::WitnessHeard(witness) => Line::info("a witness is heard again").detail(witness),
            Event::Majority(true) => Line::info("the node hears a majority of the witnesses"),
            Event::Majority(false) => Line::error("the node hears no majority of the witnesses: tasks wait"),
            Event::Strategy(strategy) => Line::info("the strategy was changed").detail(strategy),
            Event::CalendarUnset(task) => {
                Line::error("the task has a time, and the node was not told the time").task(*task)
            }
            Event::CalendarCorrected { own, fleet } if own == fleet => {
                Line::info("the calendar is right again")
            }
            Event::CalendarCorrected { fleet, .. } => {
                Line::warn("the calendar is wrong: the node goes by the fleet's").detail(fleet)
            }
            Event::Document { name, .. } => Line::debug("a document has a new version").detail(name),
            Event::LeftBehind(witness) => Line::warn("a witness was away for too long").detail(witness),
            Event::NotStored { why, .. } => Line::error("the leader cannot store its decision").detail(why),
            Event::Parameters(values) => Line::info("the settings of the fleet have changed").detail(values),
            Event::Accepted(task) => Line::debug("a majority has stored the task").task(*task),
            Event::Conflict(task) => Line::warn("two different tasks have this id").task(*task),
            Event::Displaced(task) => Line::warn("the task is refused for another with its id").task(*task),
            Event::Lost { task, robot } => {
                let line = Line::warn("the task waits for its robot, which is lost");
                line.task(*task).robot(*robot)
            }
            Event::Duplicated { task, robot, other } => {
                let line = Line::warn("another robot worked on the task too");
                line.task(*task).robot(*robot).detail(other)
            }
            Event::Drained(robot) => {
                Line::info("the robot is out of service and has no task left").robot(*robot)
            }
            Event::Stranger(stranger) => Line::error("a node of another fleet is in reach").detail(stranger),
            Event::NotAccepted(task) => Line::error("the task has never reached a majority").task(*task),
            Event::Overloaded(robot) => {
                Line::warn("critical tasks keep all other work from the robot").robot(*robot)
            }
            Event::JobOverdue => {
                Line::warn("a job is overdue, so the node computes on its own thread for now")
            }
            Event::Way => Line::debug("the robot's granted floor has changed"),
            Event::RobotRefused(robot) => {
                Line::error("the robot does not keep to traffic control, and gets no tasks").robot(*robot)
            }
            Event::RobotOutdated(robot) => {
                Line::error("the robot lacks the resources of the settings, and gets no tasks").robot(*robot)
            }
            Event::TaskChanged(task) => Line::debug("people have changed the task").task(*task),
            Event::RobotJoined(robot) => Line::info("the robot has joined").robot(*robot),
            Event::RobotLost(robot) => Line::warn("the robot is lost").robot(*robot),
            Event::Awarded(awarded) => {
                let line = Line::debug("the robot gets the task");
                line.task(awarded.task).robot(awarded.robot)
            }
            Event::Holdups { task, robots } => Line::debug("the bids included detours or queues")
                .task(*task)
                .detail(robots),
            Event::OwnPrices { task, robots } => {
                Line::debug("robots had own prices").task(*task).detail(robots)
            }
            Event::Witnesses(edition) => Line::info("the fleet replaces a witness").detail(edition),
            Event::MajorityLost(silent) => {
                Line::error("most witnesses are lost: a person must bring them back").detail(silent)
            }
            Event::Message { from, .. } => Line::debug("a message has arrived").detail(from),
            Event::LinkTooNarrow => Line::error("the link is too narrow: widen it, or raise `heartbeat`"),
            Event::OtherFormat { .. } => {
                Line::error("a node of another wire format is refused: upgrade the older one").detail(event)
            }
            Event::LeaveCharger => Line::debug("leave the charger").robot(me),
            Event::Unsold { task, declined } => {
                let line = Line::debug("no robot can take the task now");
                line.task(*task).detail(declined)
            }
            Event::Task {
                task, phase, robot, ..
            } => {
                let line = match phase {
                    Phase::Failed(_) => Line::warn("the task has failed"),
                    _ => Line::debug("the task has come further"),
                };
                line.task(*task).robot(*robot).detail(phase)
            }
        }
    }
}
