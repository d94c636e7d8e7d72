//! The answer to a query of the page, and what a program adds to it from sources other than its node.

use std::collections::BTreeSet;

use fleet_core::health::{Level, Status};
use fleet_core::{Point, Travel};
use fleet_maps::SiteMap;
use fleet_site::protocol::{Health, HealthSummary, Incident, Link, NodeHealth, to_json};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::reasons::Reason;
use crate::schedule::{self, Visit};
use crate::shapes::{Cell, Check, Fleet, Robot, RobotHealth, Task, TaskList, TaskRow, Unwell, position};
use crate::{Acknowledgements, Causes, Day, Names, Query, incidents};

/// The answer to a [`Query`]. Each method leaves an answer as it is that it does not concern.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[serde(transparent)]
pub struct Answer(pub(crate) Shape);

#[derive(Clone, PartialEq, Debug, Serialize)]
#[serde(untagged)]
pub(crate) enum Shape {
    Fleet(Box<Fleet>),
    Tasks(TaskList),
    Task(Box<Task>),
    Robot(Box<Robot>),
    Day(Day),
    /// There is no such task or robot.
    Unknown,
}

impl Answer {
    /// Reads another server's answer to `query`. Returns `None` if that is `null`, or no such answer.
    pub fn read(query: &Query, json: &Value) -> Option<Self> {
        let json = json.is_object().then_some(json)?;
        let shape = match query {
            Query::Fleet => Deserialize::deserialize(json).map(Shape::Fleet),
            Query::Tasks(_) => Deserialize::deserialize(json).map(Shape::Tasks),
            Query::Task(_) => Deserialize::deserialize(json).map(Shape::Task),
            Query::Robot(_) => Deserialize::deserialize(json).map(Shape::Robot),
            Query::Day => Deserialize::deserialize(json).map(Shape::Day),
        };
        shape.ok().map(Answer)
    }

    /// Returns the answer as the page gets it.
    pub fn json(&self) -> Value {
        to_json(self)
    }

    /// Adds the health of the fleet, or of the robot. The overview only counts the programs and checks that are OK, so
    /// `health` need not list those programs for it.
    pub fn add_health(&mut self, health: &Health) {
        let check = |status: &Status| Check {
            name: status.name.clone(),
            level: status.level,
            message: status.message.clone(),
        };
        match &mut self.0 {
            Shape::Fleet(fleet) => {
                let unwell = |node: &NodeHealth| Unwell {
                    node: node.node.clone(),
                    level: node.level,
                    checks: node
                        .checks
                        .iter()
                        .filter(|status| status.level != Level::Ok)
                        .map(check)
                        .collect(),
                };
                let cell = |(name, cell): (&String, &HealthSummary)| Cell {
                    name: name.clone(),
                    level: cell.level,
                    ok: cell.ok,
                    total: cell.ok + cell.warn + cell.error + cell.stale,
                };
                let nodes = health.nodes.iter().filter(|node| node.level != Some(Level::Ok));
                fleet.health = Some(nodes.map(unwell).collect());
                fleet.cells = Some(health.cells.iter().map(cell).collect());
                fleet.level = health.fleet.level;
                fleet.incidents = incidents::all(fleet, &Acknowledgements::default());
            }
            Shape::Robot(robot) => {
                let node = health.nodes.iter().find(|node| node.node == robot.name);
                robot.health = Some(node.map(|node| RobotHealth {
                    cell: node.cell.clone(),
                    restriction: node.restriction.clone(),
                    checks: node.checks.iter().map(check).collect(),
                }));
            }
            _ => {}
        }
    }

    /// Returns the causes of the alerts, if this is an overview that this program has made. Add the health first.
    pub fn causes(&self) -> Causes {
        match &self.0 {
            Shape::Fleet(fleet) => incidents::causes(fleet),
            _ => Causes::default(),
        }
    }

    /// Returns the incidents of an overview: the most costly first, and those that people have acknowledged last.
    pub fn incidents(&self) -> &[Incident] {
        match &self.0 {
            Shape::Fleet(fleet) => &fleet.incidents,
            _ => &[],
        }
    }

    /// Adds who has acknowledged the alerts of an overview. Add the health first.
    pub fn add_acknowledgements(&mut self, acknowledgements: &Acknowledgements) {
        if let Shape::Fleet(fleet) = &mut self.0
            && !acknowledgements.is_empty()
        {
            fleet.acknowledged = acknowledgements.shown(&incidents::causes(fleet));
            fleet.incidents = incidents::all(fleet, acknowledgements);
        }
    }

    /// Adds to an overview the named places that the [`Site`](crate::Site) lacks.
    pub fn add_places<'a>(&mut self, places: impl Iterator<Item = (&'a str, Point)>) {
        if let Shape::Fleet(fleet) = &mut self.0 {
            let place = |(name, point): (&str, Point)| (name.to_owned(), position(point.into()));
            fleet.places = places.map(place).collect();
        }
    }

    /// Gives the areas in the steps of incidents their levels on `map`, as the order `floor` needs them. Call this last.
    pub fn add_levels(&mut self, map: &SiteMap) {
        if let Shape::Fleet(fleet) = &mut self.0 {
            incidents::add_levels(&mut fleet.incidents, map);
        }
    }

    /// Fills the gaps in the figures of the last day from another server's answer.
    pub fn add_day(&mut self, other: Answer) {
        if let (Shape::Day(day), Shape::Day(other)) = (&mut self.0, other.0) {
            day.join(other);
        }
    }

    /// Adds to a task, or to a list of tasks, when they will end. `schedule` returns the schedule of the robot of a name.
    pub fn add_ends(&mut self, names: &dyn Names, mut schedule: impl FnMut(&str) -> Option<Vec<Visit>>) {
        let rows = match &mut self.0 {
            Shape::Tasks(list) => &mut list.rows[..],
            Shape::Task(task) => std::slice::from_mut(&mut task.row),
            _ => return,
        };
        let owner = |row: &TaskRow| {
            let is_owned = ["held", "running"].contains(&row.phase.as_str());
            row.robot.clone().filter(|_| is_owned)
        };
        for robot in rows.iter().filter_map(owner).collect::<BTreeSet<_>>() {
            let visits = schedule(&robot).unwrap_or_default();
            for row in rows.iter_mut().filter(|row| owner(row).as_ref() == Some(&robot)) {
                row.end = names
                    .task_id(&row.name)
                    .and_then(|task| schedule::end(&visits, task));
            }
        }
    }

    /// Adds the links to the orchestrators, or to the robot. `link` returns the link to the node of a name.
    pub fn add_links(&mut self, link: impl Fn(&str) -> Option<Link>) {
        match &mut self.0 {
            Shape::Fleet(fleet) => {
                fleet
                    .witnesses
                    .iter_mut()
                    .for_each(|witness| witness.link = Some(link(&witness.name)));
            }
            Shape::Robot(robot) => robot.link = Some(link(&robot.name)),
            _ => {}
        }
    }

    /// Returns whether this is a task that has a robot, and no auction that gave it to that robot.
    pub fn lacks_auction(&self) -> bool {
        matches!(&self.0, Shape::Task(task) if task.row.robot.is_some() && task.row.auction.is_none())
    }

    /// Takes the auction from another server's answer, if the task's robot has won it.
    pub fn add_auction(&mut self, other: Answer) {
        if let (Shape::Task(task), Shape::Task(other)) = (&mut self.0, other.0)
            && let Some(auction) = other.row.auction
            && task.row.robot.as_ref() == Some(&auction.winner)
        {
            task.row.auction = Some(auction);
        }
    }

    /// Returns the name of the robot to ask for its [`Reason`], if this is a task that has a robot and no bids.
    pub fn robot_to_ask(&self) -> Option<&str> {
        let Shape::Task(task) = &self.0 else { return None };
        // The simulator also lists a robot's own choice as an auction, with one bid.
        let has_bids = task
            .row
            .auction
            .as_ref()
            .is_some_and(|auction| auction.bidders > 1);
        task.row.robot.as_deref().filter(|_| !has_bids)
    }

    /// Adds a robot's reason to its task.
    pub fn add_reason(&mut self, reason: &Reason) {
        if let Shape::Task(task) = &mut self.0 {
            reason.add_to(task);
        }
    }

    /// Returns the name of the robot to ask for its schedule, if this is a robot that answers.
    pub fn responsive_robot(&self) -> Option<&str> {
        let Shape::Robot(robot) = &self.0 else { return None };
        robot.silence.is_none().then_some(&robot.name)
    }

    /// Adds its schedule to a robot.
    pub fn add_schedule(&mut self, visits: &[Visit], names: &dyn Names) {
        if let Shape::Robot(robot) = &mut self.0 {
            robot.stops = Some(schedule::planned(visits, names));
        }
    }

    /// Adds to a robot its top speed, which the fleet does not know.
    pub fn add_top_speed(&mut self, speed: Option<f64>) {
        if let Shape::Robot(robot) = &mut self.0 {
            robot.top_speed = speed;
        }
    }

    /// Adds the shortest way along the remaining stops of a robot or a task.
    pub fn add_route(&mut self, travel: &mut dyn Travel) {
        match &mut self.0 {
            Shape::Task(task) => {
                let left = task
                    .stops
                    .as_ref()
                    .map(|stops| stops.iter().filter(|stop| !stop.done).map(|stop| stop.at));
                task.route = left.map(|stops| schedule::route(task.at, stops, travel));
            }
            Shape::Robot(robot) => {
                let left = robot.stops.as_ref().map(|stops| stops.iter().map(|stop| stop.at));
                robot.route = left.map(|stops| schedule::route(robot.at, stops, travel));
            }
            _ => {}
        }
    }
}

/// Returns the name of the robot to ask, if `task` is the view of a task that has a robot and no bids.
pub fn robot_to_ask(task: &Value) -> Option<&str> {
    let answer = Answer::read(&Query::Task(String::new()), task)?;
    // The name must be borrowed from `task`.
    let mut texts = task.as_object()?.values().filter_map(Value::as_str);
    texts.find(|text| answer.robot_to_ask() == Some(*text))
}

/// Adds a robot's reason to the view of its task.
pub fn add_reason(task: &mut Value, reason: &Reason) {
    edit(&Query::Task(String::new()), task, |answer| {
        answer.add_reason(reason)
    });
}

/// Adds a schedule to the view of a robot.
pub fn add_schedule(robot: &mut Value, visits: &[Visit], names: &dyn Names) {
    edit(&Query::Robot(String::new()), robot, |answer| {
        answer.add_schedule(visits, names)
    });
}

/// Adds the shortest way along the remaining stops to the view of a robot or a task. Other views stay as they are.
pub fn add_route(view: &mut Value, travel: &mut dyn Travel) {
    // A robot reads as a task whose stops are not done.
    edit(&Query::Task(String::new()), view, |answer| {
        answer.add_route(travel)
    });
}

/// Changes a view that is JSON. Only the keys that `change` touches are written.
fn edit(query: &Query, view: &mut Value, change: impl FnOnce(&mut Answer)) {
    let Some(mut answer) = Answer::read(query, view) else {
        return;
    };
    let before = answer.json();
    change(&mut answer);
    if let (Value::Object(view), Value::Object(after)) = (view, answer.json()) {
        view.extend(
            after
                .into_iter()
                .filter(|(key, value)| before.get(key) != Some(value)),
        );
    }
}
