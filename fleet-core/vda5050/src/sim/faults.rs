//! What goes wrong in a storm of vehicles.

use std::time::Duration;

use fleet_core::sim::{Direction, Partition, Trouble};
use fleet_core::{Node, Time};
use rand::RngExt;

use super::fleet::{Fleet, robot_of};
use super::site::Random;

/// All names that the coverage of a [`storm`](super::storm()) can have.
pub const COVERED: &[&str] = &[
    "broker: restart",
    "gateway: cut off",
    "gateway: killed",
    "gateway: replaced",
    "link: down",
    "link: orders are late",
    "order: cancel",
    "order: halt",
    "site: traffic control",
    "site: zone",
    "task: done",
    "task: waits for a person",
    "vehicle: action fails",
    "vehicle: emergency stop",
    "vehicle: manual mode",
    "vehicle: paused by a person",
    "vehicle: restart",
    "witness: killed",
];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Broker,
    CutOff,
    Killed,
    Replaced,
    LinkDown,
    Late,
    Cancel,
    Halt,
    ActionFails,
    EmergencyStop,
    Manual,
    Paused,
    Restart,
    Witness,
}

const KINDS: [(Kind, &str); 14] = [
    (Kind::Broker, "broker: restart"),
    (Kind::CutOff, "gateway: cut off"),
    (Kind::Killed, "gateway: killed"),
    (Kind::Replaced, "gateway: replaced"),
    (Kind::LinkDown, "link: down"),
    (Kind::Late, "link: orders are late"),
    (Kind::Cancel, "order: cancel"),
    (Kind::Halt, "order: halt"),
    (Kind::ActionFails, "vehicle: action fails"),
    (Kind::EmergencyStop, "vehicle: emergency stop"),
    (Kind::Manual, "vehicle: manual mode"),
    (Kind::Paused, "vehicle: paused by a person"),
    (Kind::Restart, "vehicle: restart"),
    (Kind::Witness, "witness: killed"),
];

/// The longest delay of an order, in seconds. The guarantees assume less than five.
const LATE: f64 = 3.0;

#[derive(Clone, Copy, Debug)]
pub(super) struct Fault {
    pub(super) kind: Kind,
    pub(super) name: &'static str,
    pub(super) at: Time,
    pub(super) span: Duration,
    pub(super) unit: usize,
    /// If it waits until that vehicle is at a stop, where most can go wrong: for how long after that.
    pub(super) aim: Option<Duration>,
}

impl Fault {
    /// Draws the faults of a storm. They use a few kinds only, so that these meet often.
    pub(super) fn draw(units: usize, last: Time, random: &mut Random) -> Vec<Self> {
        let kinds = Vec::from_iter(
            (0..random.random_range(1..=5)).map(|_| KINDS[random.random_range(0..KINDS.len())]),
        );
        let fault = |_| {
            let (kind, name) = kinds[random.random_range(0..kinds.len())];
            let longest = [1.0, 8.0, 20.0][random.random_range(0..3)];
            Fault {
                kind,
                name,
                at: Time::from_micros(random.random_range(0..last.as_micros())),
                span: Duration::from_secs_f64(random.random_range(0.2..longest)),
                unit: random.random_range(0..units),
                aim: random
                    .random_bool(0.7)
                    .then(|| Duration::from_millis(100 * random.random_range(0..8))),
            }
        };
        (0..4 * units).map(fault).collect()
    }

    pub(super) fn begin(&self, fleet: &mut Fleet<'_>) {
        let (now, id) = (fleet.sim.now(), robot_of(self.unit));
        let (until, task) = (now + self.span, fleet.sim.task_in_hand(id));
        let (restart, memory) = (Some(self.span), self.kind != Kind::Replaced);
        let (crash, unit) = (Trouble::Crash { restart, memory }, fleet.unit(self.unit));
        match self.kind {
            Kind::Broker => {
                for number in 0..fleet.units {
                    fleet.unit(number).broker.cut(until);
                    fleet.unit(number).connects = Some(until);
                    if let Some(gateway) = fleet.gateway(number) {
                        gateway.handle_disconnected();
                    }
                }
            }
            Kind::CutOff => fleet.sim.add_partition(Partition {
                from: now,
                until,
                nodes: [id.node()].into(),
                direction: Direction::Both,
            }),
            Kind::Killed | Kind::Replaced => fleet.sim.cause(id.node(), crash, fleet.observer),
            Kind::LinkDown => unit.broker.cut(until),
            Kind::Late if now > unit.broker.stalled + Duration::from_secs(5) => {
                unit.broker.stalled = until.min(now + Duration::from_secs_f64(LATE));
            }
            Kind::Late => {}
            Kind::Cancel => drop(task.map(|task| fleet.command(|turn| turn.cancel(task)))),
            Kind::Halt => drop(fleet.command(|turn| turn.halt(id, true))),
            Kind::ActionFails => unit.vehicle.fail_next_action(),
            Kind::EmergencyStop => unit.vehicle.set_emergency_stop(true),
            Kind::Manual => unit.vehicle.set_manual(true),
            Kind::Paused => unit.vehicle.set_paused(true),
            Kind::Restart => {
                unit.vehicle.restart();
                // No vehicle starts faster than a message travels.
                unit.broker.cut(until + Duration::from_secs(1));
            }
            Kind::Witness => {
                for leader in Vec::from_iter(fleet.leaders().map(Node::id)) {
                    fleet.sim.cause(leader, crash, fleet.observer);
                }
            }
        }
    }

    pub(super) fn end(&self, fleet: &mut Fleet<'_>) {
        let vehicle = &mut fleet.unit(self.unit).vehicle;
        match self.kind {
            Kind::Halt => drop(fleet.command(|turn| turn.halt(robot_of(self.unit), false))),
            Kind::EmergencyStop => vehicle.set_emergency_stop(false),
            Kind::Manual => vehicle.set_manual(false),
            Kind::Paused => vehicle.set_paused(false),
            _ => {}
        }
    }

    /// Whether it can leave a task to a person: the record of the work is lost, or the work ends undone. Only the gateway has
    /// that record until the vehicle `has_worked`.
    pub(super) fn may_need_person(&self, has_worked: bool) -> bool {
        match self.kind {
            Kind::Killed | Kind::Replaced => !has_worked,
            kind => matches!(
                kind,
                Kind::ActionFails | Kind::Manual | Kind::Restart | Kind::Cancel
            ),
        }
    }
}
