//! The simulation, with the names and the history that the page needs.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use fleet_core::orders::{Command, Order, Outcome, Stage};
use fleet_core::sim::updates::Updates;
use fleet_core::sim::{Happening, Observer, Sim, Trouble, Wish};
use fleet_core::{Event, Node, NodeId, Point, RobotId, TaskId, Time, Travel, Turn, UtcTime};
use fleet_live::{Acknowledgements, Answer, History, IncidentLog, Names, Query, Reasons, View};
use fleet_maps::SiteMap;
use fleet_site::events::Names as _;
use fleet_site::protocol::{Acknowledge, TaskEvent, Verb, to_json};
use serde_json::Value;

use super::new_tasks;
use super::timeline::Timeline;
use crate::run::Choices;
use crate::scenario::{Labels, Operations};
use crate::simulate::input::Input;
use crate::simulate::witness::first_witness;
use crate::study::Failure;

/// Bytes for the routes that the page draws.
const ROUTE_CACHE: usize = 16 << 20;
/// The simulated time between two counts of the figures.
const COUNT: Duration = Duration::from_secs(2);
/// The simulated time between two tries of an order, and how many tries it gets.
const RETRY: Duration = Duration::from_millis(100);
const TRIES: usize = 50;
/// The author of all orders. The simulator has no certificates.
pub(super) const VISITOR: &str = "page";

pub(super) struct World {
    sim: Sim,
    updates: Option<Updates>,
    routes: Box<dyn Travel>,
    listener: Listener,
    reasons: BTreeMap<NodeId, Reasons>,
    labels: Labels,
    /// The map of a site, and the origin of the floor on it.
    map: Option<(SiteMap, Point)>,
    acknowledgements: Acknowledgements,
    next_count: Time,
    top_speeds: BTreeMap<RobotId, f64>,
    timeline: Timeline,
    incidents: IncidentLog,
    /// How many orders the page has given. It gives each order its id.
    orders: u64,
}

#[derive(Default)]
struct Listener {
    history: History,
    /// Events for the reasons of their robots. An observer cannot look at the node.
    unnoted: Vec<(NodeId, Event)>,
    /// Events for the timeline. An observer does not know the names.
    untold: Vec<(UtcTime, Event)>,
    /// The witness whose events the page lists. All witnesses report most events.
    shown: Option<NodeId>,
    /// Why the latest order was not taken.
    refusal: Option<String>,
}

impl World {
    pub(super) fn new(input: &Input, choices: &Choices, operations: Operations) -> Result<Self, Failure> {
        let scenario = &input.scenario;
        let setup = |cache_bytes| {
            let choices = Choices {
                cache_bytes,
                ..choices.clone()
            };
            input.for_bodies(input.setup(&choices), &operations)
        };
        let mut sim = input.control.start(Sim::new(setup(choices.cache_bytes))?)?;
        sim.keep_roster();
        let for_page = setup(Some(ROUTE_CACHE));
        Ok(World {
            updates: operations.start(&input.scenario, &mut sim)?,
            sim,
            top_speeds: for_page
                .robots
                .iter()
                .map(|robot| (robot.id(), robot.speed()))
                .collect(),
            routes: for_page.travel,
            timeline: Timeline::default(),
            incidents: IncidentLog::default(),
            orders: 0,
            reasons: BTreeMap::new(),
            map: input
                .site
                .as_ref()
                .map(|site| (site.map().clone(), site.corner())),
            acknowledgements: Acknowledgements::default(),
            next_count: Time::ZERO,
            listener: Listener {
                shown: scenario.deployment.config.witnesses.first().copied(),
                ..Listener::default()
            },
            labels: Labels::of(scenario, "orchestrator"),
        })
    }

    pub(super) fn now(&self) -> Time {
        self.sim.now()
    }

    pub(super) fn calendar(&self) -> UtcTime {
        calendar(self.now())
    }

    pub(super) fn timeline(&self) -> Timeline {
        self.timeline.clone()
    }

    pub(super) fn robots(&self) -> Vec<RobotId> {
        self.top_speeds.keys().copied().collect()
    }

    pub(super) fn known_task(&self, name: &str) -> Result<TaskId, String> {
        self.task_id(name)
            .ok_or_else(|| format!("there is no task {name}"))
    }

    /// Converts a `point` on a `level` of the map to the floor. A point without a level is on the floor already.
    pub(super) fn on_floor(&self, level: Option<&str>, point: Point) -> Result<Point, String> {
        let (Some((map, origin)), Some(_)) = (&self.map, level) else {
            return Ok(point);
        };
        let point = map.point(level, point)?;
        Ok(Point::new(point.x() - origin.x(), point.y() - origin.y()))
    }

    /// Simulates up to `until`, but stops at the `deadline` of the real clock.
    pub(super) fn advance(&mut self, until: Time, deadline: Instant) {
        while self.step(until) && Instant::now() < deadline {}
    }

    fn step(&mut self, until: Time) -> bool {
        let goes_on = match &mut self.updates {
            Some(updates) => updates.step(&mut self.sim, until, &mut self.listener),
            None => self.sim.step(until, &mut self.listener),
        };
        for (id, event) in self.listener.unnoted.drain(..) {
            if let Some(node) = self.sim.nodes().find(|node| node.id() == id) {
                self.reasons
                    .entry(id)
                    .or_default()
                    .note(&event, node, &mut *self.routes);
            }
        }
        for (at, event) in std::mem::take(&mut self.listener.untold) {
            self.timeline.note(at, &event, self);
        }
        if self.sim.now() >= self.next_count {
            self.count();
        }
        goes_on
    }

    /// Counts the figures, notes the incidents, and ends acknowledgements with their causes.
    fn count(&mut self) {
        let sim = &self.sim;
        self.next_count = sim.now() + COUNT;
        let Ok(node) = leader(sim) else { return };
        let history = &mut self.listener.history;
        history.count(node, sim.clock_of(node.id()), calendar(sim.now()));
        self.listener.shown = Some(node.id());
        let overview = self.look(node, &Query::Fleet);
        if !self.acknowledgements.is_empty() {
            self.acknowledgements.keep_only(&overview.causes());
        }
        for event in self.incidents.look(overview.incidents(), calendar(sim.now())) {
            self.timeline.add(event);
        }
    }

    fn look(&self, node: &Node, query: &Query) -> Answer {
        let (now, utc) = (self.sim.clock_of(node.id()), calendar(self.sim.now()));
        View::new(node, now, utc, &self.listener.history, self).look(query)
    }

    pub(super) fn acknowledge(&mut self, order: &Acknowledge) -> Result<Value, String> {
        let causes = self.look(leader(&self.sim)?, &Query::Fleet).causes();
        let now = calendar(self.now());
        let answer = self.acknowledgements.add(order, VISITOR, now, &causes)?;
        self.note(TaskEvent::of_edit(now, VISITOR, Verb::Acknowledge, &order.alert));
        Ok(to_json(&answer))
    }

    /// Answers with what the leader knows, as a site does. So a robot that is cut off stays where it was last heard.
    pub(super) fn view(&mut self, query: &Query) -> Result<Value, String> {
        let sim = &self.sim;
        let node = leader(sim)?;
        self.listener.shown = Some(node.id());
        let mut view = self.look(node, query);
        view.add_acknowledgements(&self.acknowledgements);
        view.add_ends(self, |name| {
            let id = self.robot_id(name)?.node();
            sim.nodes().find(|node| node.id() == id).map(fleet_live::schedule)
        });
        if let Some(id) = view.responsive_robot().and_then(|name| self.robot_id(name))
            && let Some(robot) = sim.nodes().find(|node| node.id() == id.node())
        {
            view.add_schedule(&fleet_live::schedule(robot), self);
            view.add_top_speed(self.top_speeds.get(&id).copied());
        }
        if let Query::Task(name) = query
            && let Some(task) = self.task_id(name)
            && let Some(id) = view.robot_to_ask().and_then(|name| self.robot_id(name))
            && let Some(robot) = sim.nodes().find(|node| node.id() == id.node())
        {
            let reasons = self.reasons.entry(id.node()).or_default();
            view.add_reason(&reasons.of(task, robot, &mut *self.routes));
        }
        view.add_route(&mut *self.routes);
        Ok(view.json())
    }

    /// Submits tasks that are written as for a site, up to the first that is refused.
    pub(super) fn submit(&mut self, written: &[Value]) -> Result<(), String> {
        let mut written = written.to_vec();
        if let Some((map, origin)) = &self.map {
            new_tasks::resolve(&mut written, map, *origin)?;
        }
        for (name, task) in new_tasks::read(&written, self, self.labels.tasks.keys().next_back())? {
            let id = task.id();
            self.listener.refusal = None;
            self.sim.add_task(task, &mut self.listener);
            self.listener.refusal.take().map_or(Ok(()), Err)?;
            self.note_order("submit", &name);
            self.labels.tasks.insert(id, name);
        }
        Ok(())
    }

    pub(super) fn command(&mut self, order: Wish) -> Result<(), String> {
        self.listener.refusal = Some("no witness has taken the order".into());
        self.sim.command(order, &mut self.listener);
        self.listener.refusal.take().map_or(Ok(()), Err)
    }

    /// Gives the leader a command, and lets the simulation run until the command has taken effect.
    pub(super) fn give(&mut self, command: Command) -> Result<Outcome, String> {
        self.orders += 1;
        let order = Order::new(self.orders, command);
        for _ in 0..TRIES {
            let progress = self.at_leader(|turn| turn.give_order(&order))?;
            if let Some(refusal) = &progress.outcome.refusal {
                return Err(refusal.to_string());
            }
            if matches!(progress.stage, Stage::Done | Stage::Alone) {
                return Ok(progress.outcome);
            }
            let until = self.now() + RETRY;
            while self.step(until) {}
        }
        Err("the fleet has not confirmed the command yet: give it again".into())
    }

    pub(super) fn at_leader<R>(&mut self, calls: impl FnOnce(&mut Turn<'_>) -> R) -> Result<R, String> {
        let leader = leader(&self.sim)?.id();
        let answer = self.sim.at_witness(leader, &mut self.listener, calls);
        answer.ok_or_else(|| "the leader stands still: give the command again".into())
    }

    pub(super) fn cause(&mut self, node: NodeId, trouble: Trouble) {
        self.sim.cause(node, trouble, &mut self.listener);
    }

    pub(super) fn note(&self, event: Option<TaskEvent>) {
        if let Some(event) = event {
            self.timeline.add(event);
        }
    }

    /// Notes that the visitor has given a command which concerns no task.
    pub(super) fn note_command(&self, verb: &str, robot: Option<&str>, words: String) {
        self.timeline
            .add(TaskEvent::of_site(self.calendar(), VISITOR, verb, robot, words));
    }

    /// Notes that the visitor has given an order about `task`.
    pub(super) fn note_order(&self, verb: &str, task: &str) {
        let mut event = TaskEvent::default();
        (event.what, event.at) = ("order".to_owned(), self.calendar().as_secs_f64());
        (event.action, event.by) = (Some(verb.to_owned()), Some(VISITOR.to_owned()));
        event.task = task.to_owned();
        self.timeline.add(event);
    }
}

impl Names for World {
    fn task(&self, task: TaskId) -> String {
        self.labels.task(task)
    }

    fn node(&self, node: NodeId) -> String {
        self.labels.node(node)
    }

    fn task_id(&self, name: &str) -> Option<TaskId> {
        let mut tasks = self.labels.tasks.iter();
        tasks.find_map(|(id, known)| (known == name).then_some(*id))
    }

    fn robot_id(&self, name: &str) -> Option<RobotId> {
        let mut nodes = self.labels.nodes.iter();
        nodes.find_map(|(id, known)| (known == name).then_some(id.robot()))
    }
}

impl Observer for Listener {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Event { node, event } = happening
            && Reasons::needs(event)
        {
            self.unnoted.push((*node, (*event).clone()));
        }
        match happening {
            Happening::Event { node, event }
                if self.shown == Some(*node) || matches!(event, Event::Awarded(_)) =>
            {
                self.history.note(calendar(now), event);
                self.untold
                    .extend(Timeline::needs(event).then(|| (calendar(now), (*event).clone())));
            }
            Happening::Rejected { error, .. } => self.refusal = Some(error.clone()),
            Happening::Ordered(_) => self.refusal = None,
            _ => {}
        }
    }
}

fn leader(sim: &Sim) -> Result<&Node, &'static str> {
    first_witness(sim).ok_or("all simulated witnesses are down")
}

/// The calendar of a simulation starts with its clock.
fn calendar(now: Time) -> UtcTime {
    UtcTime::from_micros(0) + now.since(Time::ZERO)
}
