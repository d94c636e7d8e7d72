//! A vehicle that exists only in memory.

use std::collections::VecDeque;
use std::time::Duration;

use fleet_core::{Point, Time};
use fleet_maps::SiteMap;
use serde_json::Value;

use super::order::{Action, Node, Order};
use super::quirks::{Quirks, Standards};
use crate::{Address, Dialect, Publish, Version};

/// The least time of an action that has no parameter `duration`.
const ACTION: Duration = Duration::from_secs(2);
/// The share of the battery that a second of charging adds, and that a metre takes.
const CHARGE: [f64; 2] = [0.02, 1e-4];
/// The longest time between two states, while the vehicle drives and otherwise.
const REPORT: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(30)];

/// What a [`SimulatedVehicle`] has really done with an action of an order.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Deed {
    /// The `actionType`.
    pub kind: String,
    /// The parameters, as an object.
    pub parameters: Value,
    /// `RUNNING` when it begins, then `FINISHED` or `FAILED`.
    pub status: &'static str,
}

/// Drives the base of its order in straight lines, and does its actions, whether or not anybody hears it.
#[derive(Debug)]
pub struct SimulatedVehicle {
    pub(super) address: Address,
    pub(super) dialect: Dialect,
    pub(super) quirks: Quirks,
    layout: Option<SiteMap>,
    /// Why its quirks have made it refuse orders.
    refusals: Vec<&'static str>,
    /// The warning of a vehicle that stands before an obstacle.
    pub(super) obstacle: Option<String>,
    pub(super) is_localized: bool,
    pub(super) map_id: String,
    pub(super) at: Point,
    pub(super) heading: f64,
    pub(super) speed: f64,
    pub(super) charge: f64,
    pub(super) is_loaded: bool,
    pub(super) is_manual: bool,
    pub(super) is_stopped: bool,
    pub(super) fails_next: bool,
    /// The time of the next action, if that is more than the least.
    pub(super) service: Duration,
    pub(super) memory: Memory,
    pub(super) outbox: VecDeque<Publish>,
    deeds: Vec<Deed>,
    now: Time,
    reported: Time,
    has_news: bool,
}

/// The type and the description of an error.
pub(super) type Refusal = (&'static str, &'static str);

/// What a restart loses.
#[derive(Default, Debug)]
pub(super) struct Memory {
    pub(super) order: (String, u64),
    pub(super) last: (String, u64),
    pub(super) nodes: VecDeque<Node>,
    pub(super) actions: Vec<Action>,
    pub(super) instant: Vec<Action>,
    /// The last node of the base, as it was sent.
    end: Value,
    /// The type and the description of the latest refusal, and the order that it refers to.
    pub(super) error: Option<(Refusal, String)>,
    pub(super) is_paused: bool,
    pub(super) is_driving: bool,
    pub(super) is_charging: bool,
    pub(super) header: u32,
    is_cancelling: bool,
    is_cancelled: bool,
    /// The ids of the actions that are due, and the time that the first still takes.
    due: VecDeque<String>,
    left: Duration,
}

impl SimulatedVehicle {
    /// Creates a vehicle that stands `at` a point of the map `map_id`, and drives 1.5 m/s.
    pub fn new(address: Address, dialect: Dialect, map_id: &str, at: Point) -> Self {
        SimulatedVehicle {
            address,
            dialect,
            quirks: Quirks::default(),
            layout: None,
            refusals: Vec::new(),
            obstacle: None,
            is_localized: true,
            map_id: map_id.to_owned(),
            at,
            heading: 0.0,
            speed: 1.5,
            charge: 1.0,
            is_loaded: false,
            is_manual: false,
            is_stopped: false,
            fails_next: false,
            service: Duration::ZERO,
            memory: Memory::default(),
            outbox: VecDeque::new(),
            deeds: Vec::new(),
            now: Time::NEVER,
            reported: Time::ZERO,
            has_news: true,
        }
    }

    /// Returns the vehicle with these quirks.
    #[must_use]
    pub fn with_quirks(self, quirks: Quirks) -> Self {
        SimulatedVehicle { quirks, ..self }
    }

    /// Returns the vehicle with the track of `map` as the layout that its quirks compare orders with.
    #[must_use]
    pub fn with_layout(mut self, map: SiteMap) -> Self {
        self.layout = Some(map);
        self
    }

    /// Returns the vehicle with this speed, in metres a second.
    #[must_use]
    pub fn with_speed(self, speed: f64) -> Self {
        SimulatedVehicle { speed, ..self }
    }

    /// Returns where the vehicle is.
    pub const fn position(&self) -> Point {
        self.at
    }

    /// Returns the next message of the vehicle.
    pub fn poll_output(&mut self) -> Option<Publish> {
        self.outbox.pop_front()
    }

    /// Returns what the vehicle has done since the last call.
    pub fn take_deeds(&mut self) -> Vec<Deed> {
        std::mem::take(&mut self.deeds)
    }

    /// Returns why its [quirks](Quirks) have made the vehicle refuse orders since the last call.
    pub fn take_refusals(&mut self) -> Vec<&'static str> {
        std::mem::take(&mut self.refusals)
    }

    /// The vehicle forgets its order. It keeps its place and its load.
    pub fn restart(&mut self) {
        self.drop_order(true);
        (self.memory, self.has_news) = (Memory::default(), true);
    }

    /// A person takes over, which clears the order, or gives the vehicle back.
    pub fn set_manual(&mut self, is_manual: bool) {
        if is_manual {
            self.drop_order(true);
            self.memory.nodes.clear();
            self.memory.actions.retain(|_| !self.quirks.forgets_actions);
        }
        (self.is_manual, self.has_news) = (is_manual, true);
    }

    /// A person presses the emergency stop, or releases it.
    pub const fn set_emergency_stop(&mut self, is_stopped: bool) {
        (self.is_stopped, self.has_news) = (is_stopped, true);
    }

    /// A person pauses the vehicle, or ends its pause.
    pub const fn set_paused(&mut self, is_paused: bool) {
        (self.memory.is_paused, self.has_news) = (is_paused, true);
    }

    /// Sets the level of the battery, from 0 to 1.
    pub const fn set_charge(&mut self, charge: f64) {
        self.charge = charge;
    }

    /// A person puts a load on, or takes it off.
    pub const fn set_loaded(&mut self, is_loaded: bool) {
        (self.is_loaded, self.has_news) = (is_loaded, true);
    }

    /// The vehicle begins to charge by itself, or ends that.
    pub const fn set_charging(&mut self, is_charging: bool) {
        (self.memory.is_charging, self.has_news) = (is_charging, true);
    }

    /// The vehicle stands before an obstacle, with the warning `noRouteError` and this `description`. `None` clears its way.
    pub fn set_obstacle(&mut self, description: Option<&str>) {
        (self.obstacle, self.has_news) = (description.map(str::to_owned), true);
    }

    /// The vehicle does not know its position until fleet control sends it one.
    pub const fn lose_position(&mut self) {
        (self.is_localized, self.has_news) = (false, true);
    }

    /// A person moves the vehicle to this point, and it reports that.
    pub const fn set_position(&mut self, at: Point) {
        (self.at, self.has_news) = (at, true);
    }

    /// The next action of an order fails.
    pub const fn fail_next_action(&mut self) {
        self.fails_next = true;
    }

    /// Takes a message of fleet control.
    pub fn handle_message(&mut self, topic: &str, payload: &[u8]) {
        let message: Value = serde_json::from_slice(payload).unwrap_or_default();
        if topic == self.dialect.topic(&self.address, "order") {
            let taken = Order::read(&message)
                .ok_or(("validationError", ""))
                .and_then(|it| self.take_order(it));
            let id = message["orderId"].as_str().unwrap_or_default().to_owned();
            self.memory.error = taken.err().map(|kind| (kind, id));
        } else if topic == self.dialect.topic(&self.address, "instantActions") {
            let actions = message["actions"].as_array().into_iter().flatten();
            actions
                .filter_map(Action::read)
                .for_each(|action| self.take_instant(action));
        }
        self.has_news = true;
    }

    /// Drives and works until `now`.
    pub fn step(&mut self, now: Time) {
        let passed = now.since(std::mem::replace(&mut self.now, now));
        let was_driving = std::mem::take(&mut self.memory.is_driving);
        if self.memory.is_charging {
            self.charge = (self.charge + CHARGE[0] * passed.as_secs_f64()).min(1.0);
        }
        let stands = self.is_stopped || self.is_manual || self.memory.is_paused;
        if !(stands || self.act(passed) || self.obstacle.is_some()) {
            self.drive(passed.as_secs_f64());
        }
        let memory = &mut self.memory;
        if memory.is_cancelling && memory.nodes.is_empty() && memory.due.is_empty() && !memory.is_driving {
            (memory.is_cancelling, self.has_news) = (false, true);
            let open = memory.instant.iter_mut().filter(|action| !action.has_ended());
            open.for_each(|action| action.status = "FINISHED");
        }
        let is_due = now >= self.reported + REPORT[usize::from(!memory.is_driving)];
        if std::mem::take(&mut self.has_news) || is_due || was_driving != memory.is_driving {
            self.reported = now;
            self.report_state();
        }
    }

    /// The rest of the base while it drives, with the time at which it reaches each node.
    pub(super) fn route(&self) -> Vec<(Time, Point)> {
        let base = self.memory.nodes.iter();
        let base = base.take_while(|node| node.is_released && self.memory.is_driving);
        let reach = |(at, from): &mut (Time, Point), node: &Node| {
            let seconds = from.distance(node.point) / self.speed.min(node.speed);
            (*at, *from) = (*at + Duration::try_from_secs_f64(seconds).ok()?, node.point);
            Some((*at, *from))
        };
        base.scan((self.now, self.at), reach).collect()
    }

    pub(super) fn is_busy(&self) -> bool {
        !self.memory.nodes.is_empty() || self.memory.actions.iter().any(|action| !action.has_ended())
    }

    fn take_order(&mut self, order: Order) -> Result<(), Refusal> {
        let is_update = order.id == self.memory.order.0;
        if is_update && (order.update == self.memory.order.1 || self.quirks.ignores_updates) {
            return Ok(());
        }
        self.check_by_standard(&order, is_update)
            .map_err(|kind| (kind, ""))?;
        self.check_by_quirks(&order, is_update)?;
        let (memory, first) = (&mut self.memory, &order.nodes[0]);
        if is_update {
            memory.nodes.retain(|node| node.is_released);
            let repeated = first
                .actions
                .iter()
                .filter(|_| self.quirks.repeats_stitching_actions);
            memory.actions.extend(repeated.cloned());
        } else {
            (memory.last, memory.is_cancelled) = ((first.id.clone(), first.sequence), false);
            memory.actions.clone_from(&first.actions);
            memory.due = first.actions.iter().map(|action| action.id.clone()).collect();
            memory.instant.retain(|_| self.dialect.version == Version::V3_0);
        }
        memory.order = (order.id, order.update);
        memory.end = first.sent.clone();
        for node in order.nodes.into_iter().skip(1) {
            if node.is_released {
                memory.actions.extend(node.actions.iter().cloned());
                memory.end = node.sent.clone();
            }
            memory.nodes.push_back(node);
        }
        Ok(())
    }

    fn check_by_standard(&self, order: &Order, is_update: bool) -> Result<(), &'static str> {
        let (memory, first) = (&self.memory, &order.nodes[0]);
        let is_third = self.dialect.version == Version::V3_0;
        let base = memory.nodes.iter().rfind(|node| node.is_released);
        let end = base.map_or((&memory.last.0, memory.last.1), |node| (&node.id, node.sequence));
        let is_stitched = order.update > memory.order.1 && end == (&first.id, first.sequence);
        match is_update {
            _ if self.is_manual || memory.is_cancelling || memory.is_charging => Err("orderError"),
            true if !is_stitched || is_third && memory.is_cancelled => Err("orderUpdateError"),
            false if self.is_busy() || is_third && order.update != 0 => Err("orderError"),
            false if first.point.distance(self.at) > first.deviation => Err("noRouteError"),
            _ => Ok(()),
        }
    }

    fn check_by_quirks(&mut self, order: &Order, is_update: bool) -> Result<(), Refusal> {
        let has_horizon = self.memory.nodes.iter().any(|node| !node.is_released);
        let none = fleet_maps::Track::default();
        let standards = Standards {
            track: self.layout.as_ref().map_or(&none, SiteMap::track),
            vehicle_type: self.dialect.layout_type.as_deref(),
            is_loaded: self.is_loaded,
            before: is_update.then_some((&self.memory.end, has_horizon)),
        };
        let refusal = self.quirks.refusal(order, &standards);
        self.refusals.extend(refusal);
        refusal.map_or(Ok(()), |why| Err(("orderError", why)))
    }

    fn take_instant(&mut self, mut action: Action) {
        action.status = "FINISHED";
        match action.kind.as_str() {
            "cancelOrder" if self.is_busy() => {
                self.drop_order(!self.quirks.finishes_actions);
                let rolls = self.quirks.stops_only_at_nodes && self.memory.is_driving;
                self.memory.nodes.truncate(rolls.into());
                (self.memory.is_cancelling, self.memory.is_cancelled) = (true, true);
                action.status = "RUNNING";
            }
            "startPause" | "stopPause" => self.memory.is_paused = action.kind == "startPause",
            "stopCharging" => self.memory.is_charging = false,
            "factsheetRequest" => self.report_factsheet(),
            "clearInstantActions" => self.memory.instant.retain(|action| !action.has_ended()),
            "stateRequest" => {}
            kind if kind == self.dialect.version.word("initPosition", "initializePosition") => {
                let [x, y] = ["x", "y"].map(|key| action.parameters[key].as_f64());
                self.at = x.zip(y).map_or(self.at, |(x, y)| Point::new(x, y));
                self.memory.last = (
                    action.parameters["lastNodeId"]
                        .as_str()
                        .unwrap_or_default()
                        .to_owned(),
                    0,
                );
                self.is_localized = true;
            }
            _ => action.status = "FAILED",
        }
        self.memory.instant.push(action);
    }

    /// Fails the actions that wait, and perhaps the one that runs.
    fn drop_order(&mut self, ends_running: bool) {
        let memory = &mut self.memory;
        for action in memory.actions.iter_mut().filter(|action| !action.has_ended()) {
            let was_running = action.status == "RUNNING";
            if ends_running || !was_running {
                action.status = "FAILED";
                memory.due.retain(|id| *id != action.id);
                self.deeds.extend(was_running.then(|| Deed::of(action)));
            }
        }
    }

    /// Returns whether an action keeps the vehicle from driving.
    fn act(&mut self, passed: Duration) -> bool {
        let memory = &mut self.memory;
        let Some(action) = memory
            .actions
            .iter_mut()
            .find(|it| Some(&it.id) == memory.due.front())
        else {
            return false;
        };
        memory.left = memory.left.saturating_sub(passed);
        if action.status == "WAITING" {
            let seconds = action.parameters["duration"].as_f64();
            memory.left = seconds
                .and_then(|it| Duration::try_from_secs_f64(it).ok())
                .unwrap_or(ACTION.max(self.service));
            action.status = "RUNNING";
        } else if memory.left.is_zero() {
            let is_possible = action.kind != if self.is_loaded { "pick" } else { "drop" };
            let is_done = !std::mem::take(&mut self.fails_next) && is_possible;
            action.status = if is_done { "FINISHED" } else { "FAILED" };
            self.is_loaded ^= is_done && ["pick", "drop"].contains(&action.kind.as_str());
            memory.is_charging |= is_done && action.kind == "startCharging";
            memory.due.pop_front();
        } else {
            return true;
        }
        self.deeds.push(Deed::of(action));
        self.has_news = true;
        true
    }

    fn drive(&mut self, mut seconds: f64) {
        let memory = &mut self.memory;
        while let Some(node) = memory
            .nodes
            .front()
            .filter(|node| node.is_released && memory.due.is_empty())
        {
            let (speed, metres) = (self.speed.min(node.speed), self.at.distance(node.point));
            let (x, y) = (node.point.x() - self.at.x(), node.point.y() - self.at.y());
            let gone = metres.min(speed * seconds);
            if gone > 0.0 {
                self.at = Point::new(self.at.x() + x * gone / metres, self.at.y() + y * gone / metres);
                (self.heading, self.charge) = (libm::atan2(y, x), (self.charge - CHARGE[1] * gone).max(0.0));
            }
            if gone < metres {
                memory.is_driving = true;
                return;
            }
            (self.at, seconds, self.has_news) = (node.point, seconds - metres / speed, true);
            memory.last = (node.id.clone(), node.sequence);
            let waits = |id: &String| memory.actions.iter().any(|it| it.id == *id && !it.has_ended());
            memory.due = node
                .actions
                .iter()
                .map(|action| action.id.clone())
                .filter(waits)
                .collect();
            memory.nodes.pop_front();
        }
    }
}

impl Deed {
    fn of(action: &Action) -> Self {
        Deed {
            kind: action.kind.clone(),
            parameters: action.parameters.clone(),
            status: action.status,
        }
    }
}
