//! The broker between one vehicle and its gateway. It keeps the order within a topic, but topics overtake each other.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use fleet_core::Time;
use rand::RngExt;

use super::site::Random;
use super::vehicle::SimulatedVehicle;
use crate::{Publish, Vehicle};

#[derive(Default, Debug)]
pub(super) struct Broker {
    /// The share of messages that is lost, and the longest delay in seconds.
    pub(super) loss: f64,
    pub(super) delay: f64,
    /// The vehicle's link is down until then, and loses all.
    pub(super) down: Time,
    /// Messages to the vehicle are held back until then.
    pub(super) stalled: Time,
    /// While this is set, it gets all that gateways publish.
    pub(super) sent: Option<Vec<Publish>>,
    was_down: bool,
    to_vehicle: BTreeMap<String, VecDeque<(Time, Publish)>>,
    to_gateway: VecDeque<(Time, Publish)>,
    retained: BTreeMap<String, Publish>,
}

impl Broker {
    /// A new connection of a gateway gets nothing that was meant for the one before.
    pub(super) fn connect(&mut self, gateway: &mut Vehicle) {
        self.to_gateway.clear();
        gateway.handle_connected();
    }

    /// The vehicle connects again at `until`, with a clean session.
    pub(super) fn cut(&mut self, until: Time) {
        (self.down, self.was_down) = (self.down.max(until), true);
        self.to_vehicle.clear();
    }

    pub(super) fn step(
        &mut self,
        now: Time,
        vehicle: &mut SimulatedVehicle,
        mut gateway: Option<&mut Vehicle>,
        random: &mut Random,
    ) {
        let (is_up, loss, delay) = (now >= self.down, self.loss, self.delay);
        let mut carry = |message: Publish, queue: &mut VecDeque<_>| {
            let at = now + Duration::from_secs_f64(random.random_range(0.0..=delay));
            queue.extend((is_up && !random.random_bool(loss)).then_some((at, message)));
        };
        while let Some(message) = gateway.as_mut().and_then(|gateway| gateway.poll_output()) {
            if let Some(sent) = &mut self.sent {
                sent.push(message.clone());
            }
            if message.retain {
                self.retained.insert(message.topic.clone(), message.clone());
            }
            let queue = self.to_vehicle.entry(message.topic.clone()).or_default();
            carry(message, queue);
        }
        if is_up && std::mem::take(&mut self.was_down) {
            self.retained
                .values()
                .for_each(|it| vehicle.handle_message(&it.topic, &it.payload));
        }
        for (topic, queue) in &mut self.to_vehicle {
            // Orders are the slow topic, so that a cancel can overtake them.
            let is_held = now < self.stalled && topic.ends_with("order");
            while let Some(message) = next(queue, now)
                .filter(|_| !is_held)
                .and_then(|()| queue.pop_front())
            {
                vehicle.handle_message(topic, &message.1.payload);
            }
        }
        vehicle.step(now);
        while let Some(message) = vehicle.poll_output() {
            carry(message, &mut self.to_gateway);
        }
        while let Some((_, message)) = next(&self.to_gateway, now).and_then(|()| self.to_gateway.pop_front())
        {
            if let Some(gateway) = &mut gateway {
                gateway.handle_message(now, &message.topic, &message.payload, false);
            }
        }
    }
}

/// Whether the first message has arrived.
fn next(queue: &VecDeque<(Time, Publish)>, now: Time) -> Option<()> {
    queue.front().filter(|(at, _)| *at <= now).map(drop)
}
