//! Carries the messages between fleet control and one vehicle, real or simulated.

use std::task::Waker;
use std::time::{Duration, Instant};

use fleet_core::Time;
use fleet_vda5050::Vehicle;
use fleet_vda5050::sim::SimulatedVehicle;
use tracing::{info, warn};

use crate::jitter::jittered;
use crate::mqtt::{Broker, Connection, Inbound};
use crate::node;

/// The time before the next connection. A process that another has replaced learns of that meanwhile.
const RECONNECT: Duration = Duration::from_secs(3);

pub(super) struct Line {
    pub(super) vehicle: Vehicle,
    pub(super) waker: Waker,
    /// Why the last connection has ended, until there is a new one.
    pub(super) failure: Option<String>,
    end: End,
    /// The client id with which the line is to be connected, if it is.
    client: Option<String>,
    began: Instant,
}

pub(super) enum End {
    Broker(Broker, Option<Connection>, Instant),
    Simulated(Box<SimulatedVehicle>),
}

impl Line {
    pub(super) const fn is_simulated(&self) -> bool {
        matches!(self.end, End::Simulated(_))
    }

    pub(super) fn new(vehicle: Vehicle, end: End) -> Self {
        Line {
            vehicle,
            waker: Waker::noop().clone(),
            failure: None,
            end,
            client: None,
            began: Instant::now(),
        }
    }

    pub(super) fn now(&self) -> Time {
        Time::ZERO + self.began.elapsed()
    }

    /// Ends the connection, unless it has this `client` id, and connects with that.
    pub(super) fn set_client(&mut self, client: Option<String>) {
        if self.client == client {
            return;
        }
        self.vehicle.handle_disconnected();
        match &mut self.end {
            End::Broker(_, connection, next) => (*connection, *next) = (None, Instant::now()),
            End::Simulated(_) if client.is_some() => self.vehicle.handle_connected(),
            End::Simulated(_) => {}
        }
        self.client = client;
    }

    /// Gives fleet control what has arrived. A new connection is made only if the line `may_connect`.
    pub(super) fn receive(&mut self, may_connect: bool) {
        let now = self.now();
        self.vehicle.set_utc(now, node::utc());
        let (broker, connection, next) = match &mut self.end {
            End::Broker(broker, connection, next) => (broker, connection, next),
            End::Simulated(simulated) => {
                simulated.step(now);
                while let Some(message) = simulated.poll_output() {
                    self.vehicle
                        .handle_message(now, &message.topic, &message.payload, false);
                }
                return;
            }
        };
        let mut closed = None;
        if let Some(client) = self
            .client
            .clone()
            .filter(|_| connection.is_none() && may_connect && Instant::now() >= *next)
        {
            match broker.connect(client, &self.vehicle.subscriptions(), self.waker.clone()) {
                Ok(new) => *connection = Some(new),
                Err(reason) => closed = Some(reason),
            }
        }
        // A vehicle that floods its topics must not keep the robot loop.
        for heard in std::iter::from_fn(|| connection.as_mut()?.next()).take(100) {
            match heard {
                Inbound::Ready => {
                    self.failure
                        .take()
                        .inspect(|_| info!("{} is connected again", broker.url));
                    self.vehicle.handle_connected();
                }
                Inbound::Message {
                    topic,
                    payload,
                    is_retained,
                } => self.vehicle.handle_message(now, &topic, &payload, is_retained),
                Inbound::Closed(reason) => closed = Some(reason),
            }
        }
        if let Some(reason) = closed.map(|reason| format!("{}: {reason}", broker.url)) {
            (*connection, *next) = (None, Instant::now() + jittered(RECONNECT));
            self.vehicle.handle_disconnected();
            if self.failure.replace(reason.clone()).is_none() {
                warn!("vda5050.broker: {reason}");
            }
        }
    }

    pub(super) fn send(&mut self) {
        while let Some(message) = self.vehicle.poll_output() {
            match &mut self.end {
                End::Broker(_, Some(connection), _) => connection.publish(message),
                End::Broker(..) => {}
                End::Simulated(simulated) => simulated.handle_message(&message.topic, &message.payload),
            }
        }
    }

    /// Sends the last messages.
    pub(super) fn close(&mut self) {
        self.send();
        if let End::Broker(_, connection, _) = &mut self.end {
            connection.take().into_iter().for_each(Connection::close);
        }
    }
}
