//! When and where the robot charges, and what it expects of the chargers that are resources.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use crate::config::Config;
use crate::context::Context;
use crate::limits;
use crate::output::Event;
use crate::place::Place;
use crate::resource::{self, Bookings, FIRST_CHARGE};
use crate::robot::Robot;
use crate::schedule::Chargers;
use crate::task::Priority;
use crate::time::Time;

/// The leader repeats its bookings at each heartbeat while there are any. They lapse after so many.
const LAPSE: u32 = 3;
/// A robot within so many metres of a charger is at that charger.
const DOCKED: f64 = 0.5;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Charging {
    /// Whether the robot waits for a charger, drives to one, or charges.
    is_on: bool,
    /// Whether its charger is a resource, which it must hold first.
    is_shared: bool,
    /// Whether the robot charges as soon as it is idle, though its battery may not be low: it lacked the charge for a
    /// task, or had to leave its charger.
    is_wanted: bool,
    /// The charger that the robot was last sent to, if that is no resource.
    plain: Option<Place>,
    prospects: Prospects,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Prospects {
    /// When each charger will be free, in the order of the resources.
    free: Vec<Time>,
    lapses: Time,
    filling: Option<Duration>,
    /// While the robot asks for a charger: when it expects its turn.
    turn: Time,
    /// The charger that the robot holds.
    held: Option<Place>,
}

impl Charging {
    pub(super) const fn is_on(&self) -> bool {
        self.is_on
    }

    /// Whether the robot waits for a charger that is a resource, drives to one, or charges there.
    pub(super) const fn needs_resource(&self) -> bool {
        self.is_on && self.is_shared
    }

    /// Whether the robot is at the charger that it was sent to.
    pub(super) fn has_arrived(&self, robot: &Robot, cx: &mut Context<'_>) -> bool {
        let charger = if self.is_shared {
            self.prospects.held
        } else {
            self.plain
        };
        let metres = charger.and_then(|at| cx.travel.distance(robot.pose().place, at));
        metres.is_some_and(|metres| metres <= DOCKED)
    }

    pub(super) const fn set_wanted(&mut self, is_wanted: bool) {
        self.is_wanted = is_wanted;
    }

    /// The robot is idle. It goes to charge if its battery is low, or too low for an update, or if it wants to. Returns
    /// whether it goes.
    pub(super) fn begin_if_low(&mut self, robot: &Robot, for_update: bool, cx: &mut Context<'_>) -> bool {
        let Some(level) = robot.battery().map(|battery| battery.level()) else {
            return false;
        };
        let is_due = level < cx.config.charge_below.0 || for_update || self.is_wanted;
        if !is_due || level >= cx.config.charge_to.0 {
            return false;
        }
        if self.choose_shared(robot, cx).is_none() {
            let here = robot.pose().place;
            let way = |at: &Place| Some((OrderedFloat(cx.travel.distance(here, *at)?), *at));
            let Some((_, at)) = cx.config.chargers.iter().filter_map(way).min() else {
                return false;
            };
            self.plain = Some(at);
            cx.out.event(Event::Charge { at });
        }
        (self.is_on, self.is_wanted) = (true, false);
        true
    }

    pub(super) fn end_if_full(&mut self, level: f64, config: &Config) {
        if level >= config.charge_to.0 {
            self.is_on = false;
        }
    }

    /// The body has stopped. It goes back to a charger when it may.
    pub(super) fn interrupt(&mut self) {
        self.is_wanted |= core::mem::take(&mut self.is_on);
    }

    /// The chargers among the resources that the robot can use, the nearest first. If there is none, the robot stops
    /// waiting for one.
    pub(super) fn choose_shared(&mut self, robot: &Robot, cx: &mut Context<'_>) -> Option<Vec<String>> {
        let (here, resources) = (robot.pose().place, &cx.config.resources);
        let mut chargers = Vec::new();
        for charger in resource::chargers(resources) {
            if charger.admits(robot)
                && !resource::is_barred(resources, robot, charger.stops.iter().copied(), cx.travel)
                && let Some(metres) = cx.travel.distance(here, charger.stops[0])
            {
                chargers.push((OrderedFloat(metres), charger.name.clone()));
            }
        }
        chargers.sort();
        self.is_shared = !chargers.is_empty();
        self.is_on &= self.is_shared;
        self.is_shared
            .then(|| chargers.into_iter().map(|(_, name)| name).collect())
    }

    pub(super) fn keep_bookings(&mut self, bookings: &Bookings, cx: &Context<'_>) {
        let (now, prospects) = (cx.now.time, &mut self.prospects);
        let waits = bookings.waits.iter().take(resource::MAX_RESOURCES);
        prospects.free = waits.map(|wait| now + limits::SERVICE.min(*wait)).collect();
        prospects.lapses = now + cx.config.heartbeat * LAPSE;
        // A new leader may have measured nothing yet.
        let filling = bookings.filling.map(|filling| filling.min(limits::SERVICE));
        prospects.filling = filling.or(prospects.filling);
    }

    /// The robot waits for a charger until about `turn`, or has `held` one.
    pub(super) fn keep_request(&mut self, turn: Option<Time>, held: Option<Place>) {
        (self.prospects.turn, self.prospects.held) = (turn.unwrap_or(Time::ZERO), held);
    }

    /// The chargers that the schedule counts on. `None` if the robot has no battery, or may use no charger that is a
    /// resource.
    pub(super) fn expected(&self, robot: &Robot, cx: &Context<'_>) -> Option<Chargers> {
        robot.battery()?;
        let (now, prospects) = (cx.now, &self.prospects);
        let free = |k: usize| match self.needs_resource() {
            true => Some(prospects.turn),
            false => prospects
                .free
                .get(k)
                .copied()
                .filter(|_| now.time < prospects.lapses),
        };
        let held = prospects.held.filter(|_| self.needs_resource());
        let docks: Vec<_> = resource::chargers(&cx.config.resources)
            .enumerate()
            .filter(|(_, charger)| charger.admits(robot))
            .map(|(k, charger)| {
                (
                    charger.stops[0],
                    now.utc + free(k).unwrap_or(Time::ZERO).since(now.time),
                )
            })
            .filter(|(place, _)| held.is_none_or(|held| held == *place))
            .collect();
        (!docks.is_empty()).then_some(Chargers {
            docks,
            below: cx.config.charge_below,
            to: cx.config.charge_to,
            filling: prospects.filling.unwrap_or(FIRST_CHARGE),
        })
    }
}

/// The emptier the battery, the more urgent is the request for a charger.
pub(super) fn priority_at(level: f64, config: &Config) -> Priority {
    match level {
        level if level < config.charge_below.0 / 2.0 => Priority::Critical,
        level if level < config.charge_below.0 => Priority::High,
        _ => Priority::Normal,
    }
}
