//! Fleet control for one vehicle: [`Vehicle`].

mod body;
mod cargo;
mod commands;
mod driving;
mod ready;

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::{Ability, Point, Progress, Time, UtcTime};
use fleet_maps::SiteMap;
use serde_json::json;

use crate::actions;
use crate::brake::Brake;
use crate::dialect::{Address, Dialect};
use crate::drive::Drive;
use crate::factsheet::Factsheet;
use crate::ids::Kind;
use crate::layout::Layout;
use crate::link::{Link, Publish};
use crate::orders::Orders;
use crate::state::State;
use crate::trouble::Trouble;
use crate::write;
use cargo::Cargo;
use commands::Command;

/// Carries out the commands of a [`Body`](fleet_core::Body) with a VDA 5050 vehicle.
///
/// After each step of the robot loop, publish all that [`poll_output`](Self::poll_output) returns. Use the same clock for
/// [`handle_message`](Self::handle_message) as for the robot loop. Connect only while the robot takes part in its fleet.
#[derive(Debug)]
pub struct Vehicle {
    link: Link,
    layout: Layout,
    orders: Orders,
    brake: Brake,
    command: Command,
    /// The end of its drive, if that is a stop with a heading.
    facing: Option<(Point, f64)>,
    /// Whether the vehicle must stand before it gets the command.
    must_stop: bool,
    /// Whether its work must end then. Otherwise it finishes that, since work that is broken off can leave a load half on.
    ends_work: bool,
    /// The time that the robot loop has allowed since the last look, and when the permit ends.
    renewed: Option<Duration>,
    permit: Time,
    /// When the vehicle last had trouble.
    troubled: Time,
    /// Until when, and why, it gets no orders although its state shows no trouble.
    aside: Option<(Time, Trouble)>,
    /// How many orders in a row it has refused or dropped.
    setbacks: u32,
    /// The fewest actions that it has listed since it was last given a new order.
    listed: usize,
    number: u64,
    speed_limit: Option<f64>,
    cargo: Cargo,
    /// The node of each action that the layout requires in the present drive, and one whose action has not finished.
    passing: BTreeMap<String, String>,
    owed: Option<String>,
    /// Since when the vehicle could have begun its work, and has not.
    hesitates: Option<Time>,
    /// Whether it has got a node that its layout lacks.
    has_left_layout: bool,
    has_news: bool,
}

impl Vehicle {
    /// Creates fleet control for the vehicle at `address`. Draw `seed` at random at each start: ids are counted from it.
    ///
    /// # Errors
    /// If the dialect is [not valid](Dialect::check).
    pub fn new(address: Address, dialect: Dialect, seed: u64) -> Result<Self, String> {
        dialect.check()?;
        Ok(Vehicle {
            layout: Layout::new(None, None, &dialect),
            link: Link::new(address, dialect, seed),
            orders: Orders::new(seed),
            brake: Brake::default(),
            command: Command::Stand,
            facing: None,
            must_stop: true,
            ends_work: false,
            renewed: None,
            permit: Time::ZERO,
            troubled: Time::ZERO,
            aside: None,
            setbacks: 0,
            listed: 0,
            number: 0,
            speed_limit: None,
            cargo: Cargo::default(),
            passing: BTreeMap::new(),
            owed: None,
            hesitates: None,
            has_left_layout: false,
            has_news: false,
        })
    }

    /// Makes the vehicle follow the ways of `map`, with the ids of its [track](SiteMap::track). `level` names the level that
    /// the vehicle stays on, if the map has several. Without a map it drives in straight lines.
    pub fn set_map(&mut self, map: Option<SiteMap>, level: Option<&str>) {
        self.layout = Layout::new(map, level, &self.link.dialect);
    }

    /// Sets the calendar for the timestamps of messages.
    pub fn set_utc(&mut self, now: Time, utc: UtcTime) {
        self.link.origin = utc - now.since(Time::ZERO);
    }

    /// Returns the topics to subscribe to.
    pub fn subscriptions(&self) -> [String; 3] {
        ["state", "connection", "factsheet"].map(|name| self.link.dialect.topic(&self.link.address, name))
    }

    /// The broker has accepted a new connection and its subscriptions.
    pub fn handle_connected(&mut self) {
        self.link.set_connected(true);
        self.orders.handle_connected();
    }

    /// The connection to the broker has ended.
    pub fn handle_disconnected(&mut self) {
        self.link.set_connected(false);
    }

    /// Takes a message. `is_retained` is the flag with which the broker delivers what it had kept.
    pub fn handle_message(&mut self, now: Time, topic: &str, payload: &[u8], is_retained: bool) {
        self.link.now = self.link.now.max(now);
        let Some(state) = self.link.receive(topic, payload, is_retained) else {
            return;
        };
        if self.orders.handle_state(&state, &mut self.link) {
            self.brake.adopt(&state);
            self.start_over();
        }
        self.brake.handle_state(&state);
        self.note_passing(&state);
    }

    /// Returns the next message to publish.
    pub fn poll_output(&mut self) -> Option<Publish> {
        self.link.outbox.pop_front()
    }

    /// Asks the vehicle for its state and its factsheet, when that is due, and orders nothing. Call this in place of the
    /// robot loop's steps while the robot does not take part in its fleet.
    pub fn watch(&mut self, now: Time) {
        self.link.now = self.link.now.max(now);
        self.link.poll();
    }

    /// Cancels the order of a vehicle that may still drive, because the program ends. Publish the output once more.
    pub fn shut_down(&mut self) {
        let drives = self.state().is_none_or(State::has_base) || self.orders.is_unsure();
        let reports_only_nodes = self.state().is_some_and(|state| state.position.is_none());
        if drives && !reports_only_nodes && !self.orders.record.is_working() {
            self.link.send_instant(Kind::Cancel, "cancelOrder");
        }
    }

    /// Sends the vehicle its position: it stands on the node at `point`, with this `heading` in radians. Only a person who has seen
    /// it there may say so. Publish the output.
    ///
    /// # Errors
    /// If the vehicle is silent, drives or is in no automatic mode, or its layout has no node there.
    pub fn init_position(&mut self, point: Point, heading: f64) -> Result<(), String> {
        let state = self.state().ok_or_else(|| self.link.silence())?;
        if !state.is_automatic() {
            return Err(format!(
                "the vehicle is in the mode {}: switch it to AUTOMATIC first",
                state.mode
            ));
        }
        if state.has_base() {
            return Err("the vehicle drives, or has an order: halt it first".to_owned());
        }
        let node = self.layout.node_at(point, self.link.dialect.deviation);
        let id = node.map_or("", |node| &node.id);
        if self.layout.lacks(id) {
            return Err("the layout has no node there: put the vehicle on one".to_owned());
        }
        let map = node.map(|node| node.map_id.as_str()).filter(|id| !id.is_empty());
        let parameters = [
            ("x", json!(point.x())),
            ("y", json!(point.y())),
            ("theta", write::angle(heading)),
            ("mapId", json!(map.or(state.map_id()).unwrap_or_default())),
            ("lastNodeId", json!(id)),
        ];
        let name = self
            .link
            .dialect
            .version
            .word("initPosition", "initializePosition");
        let parameters = parameters.map(|(key, value)| (key.to_owned(), value));
        self.link
            .send_instant_with(Kind::Instant, name, parameters.into());
        Ok(())
    }

    /// Returns the dialect. Its `updates` end when the vehicle refuses one, or drops its base for one.
    pub const fn dialect(&self) -> &Dialect {
        &self.link.dialect
    }

    /// Returns the ability that keeps the robot to the edges of its `layout_type`, if the map has edges for others. Give it to the robot.
    pub const fn ability(&self) -> Option<&Ability> {
        self.layout.ability.as_ref()
    }

    /// Returns whether the vehicle has got a node that its layout lacks, because a way has ended between two.
    pub const fn has_left_layout(&self) -> bool {
        self.has_left_layout
    }

    /// Returns why the vehicle is set aside, if it is.
    pub fn trouble(&self) -> Option<Trouble> {
        let aside = self.aside.as_ref().filter(|(until, _)| self.link.now < *until);
        Trouble::find(&self.link, &self.layout, self.brake.has_paused).or_else(|| Some(aside?.1.clone()))
    }

    /// Returns the latest state, unless the vehicle is out of reach or starts up.
    pub fn state(&self) -> Option<&State> {
        self.link.state().map(|state| &**state)
    }

    /// Returns the factsheet, if the vehicle has sent one.
    pub const fn factsheet(&self) -> Option<&Factsheet> {
        self.link.factsheet.as_ref()
    }

    /// Returns the names by which tasks can ask for the actions of the factsheet and of the dialect.
    pub fn actions(&self) -> Vec<String> {
        actions::names(&self.link.dialect, self.factsheet())
    }

    /// What is left of the stop's service time, while the vehicle works or charges.
    #[cfg(feature = "sim")]
    pub(crate) fn work_left(&self) -> Option<Duration> {
        match &self.command {
            Command::Work(work) => {
                let is_done = self.orders.outcome(work.tag) == Some(fleet_core::drive::Outcome::Done);
                let goes_on = self.link.now <= work.until || (work.request.is_some() && !is_done);
                goes_on.then(|| work.until.since(self.link.now))
            }
            Command::Charge(charge) => charge.has_begun.then_some(Duration::ZERO),
            _ => None,
        }
    }

    /// The vehicle has lost the order of the command, or part of it.
    fn start_over(&mut self) {
        self.must_stop = true;
        self.orders.close(self.link.now);
        match &mut self.command {
            Command::Drive(drive) => match drive.goal {
                Some(goal) => *drive = Drive::to(goal, drive.asked).stepwise(drive.is_stepwise),
                // Only the robot loop knows which of the granted points are still ahead.
                None => self.command = Command::End(Progress::Finished),
            },
            Command::Charge(charge) => charge.action = None,
            _ => {}
        }
    }
}
