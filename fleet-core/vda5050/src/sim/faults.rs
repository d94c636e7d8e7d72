//! What goes wrong in a storm of vehicles.

use std::time::Duration;

use fleet_core::Time;
use rand::RngExt;

use super::site::Random;
use super::world::{World, durable};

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
    /// Whether it waits until that vehicle is at a stop, where most can go wrong.
    pub(super) is_aimed: bool,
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
                is_aimed: random.random_bool(0.7),
            }
        };
        (0..4 * units).map(fault).collect()
    }

    pub(super) fn begin(&self, world: &mut World) {
        let (now, until) = (world.now, world.now + self.span);
        let unit = &mut world.units[self.unit];
        let (id, task) = (
            unit.id,
            unit.gateway.running.as_ref().and_then(|pilot| pilot.task()),
        );
        match self.kind {
            Kind::Broker => {
                for unit in &mut world.units {
                    unit.broker.cut(until);
                    unit.connects = Some(until);
                    unit.gateway
                        .running
                        .iter_mut()
                        .for_each(|pilot| pilot.body_mut().handle_disconnected());
                }
            }
            Kind::CutOff => drop(world.network.borrow_mut().cut.insert(id.node(), until)),
            Kind::Killed | Kind::Replaced => {
                if let Some(mut pilot) = unit.gateway.running.take() {
                    let is_same_disk = self.kind == Kind::Killed;
                    unit.gateway.journal = if is_same_disk {
                        durable(pilot.driver_mut())
                    } else {
                        Vec::new()
                    };
                    unit.gateway.starts = until;
                }
            }
            Kind::LinkDown => unit.broker.cut(until),
            Kind::Late if now > unit.broker.stalled + Duration::from_secs(5) => {
                unit.broker.stalled = until.min(now + Duration::from_secs_f64(LATE));
            }
            Kind::Late => {}
            Kind::Cancel => drop(task.map(|task| world.command(|turn| turn.cancel(task)))),
            Kind::Halt => drop(world.command(|turn| turn.halt(id, true))),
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
                let leads = |driver: &fleet_core::Driver<_>| driver.node().leads(now);
                for witness in &mut world.witnesses {
                    if let Some(mut driver) = witness.running.take_if(|driver| leads(driver)) {
                        (witness.journal, witness.starts) = (durable(&mut driver), until);
                    }
                }
            }
        }
    }

    pub(super) fn end(&self, world: &mut World) {
        let unit = &mut world.units[self.unit];
        let id = unit.id;
        match self.kind {
            Kind::Halt => drop(world.command(|turn| turn.halt(id, false))),
            Kind::EmergencyStop => unit.vehicle.set_emergency_stop(false),
            Kind::Manual => unit.vehicle.set_manual(false),
            Kind::Paused => unit.vehicle.set_paused(false),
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
