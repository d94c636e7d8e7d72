//! What a robot expects of the chargers that are resources, for its bids and for the time at which it is free.

use alloc::vec::Vec;
use core::time::Duration;

use super::RobotRole;
use crate::context::Context;
use crate::limits;
use crate::place::{Place, Pose};
use crate::resource::{self, Bookings, FIRST_CHARGE};
use crate::schedule::Chargers;
use crate::time::Time;

/// The leader repeats its bookings at each heartbeat while there are any. They lapse after so many.
const LAPSE: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Prospects {
    /// When each charger will be free, in the order of the resources.
    free: Vec<Time>,
    lapses: Time,
    filling: Option<Duration>,
    /// While the robot asks for a charger: when it expects its turn.
    turn: Time,
    /// The charger that the robot holds.
    held: Option<Place>,
}

impl RobotRole {
    pub(crate) fn hear_bookings(&mut self, bookings: &Bookings, cx: &Context<'_>) {
        let (now, prospects) = (cx.now.time, &mut self.prospects);
        let waits = bookings.waits.iter().take(resource::MAX_RESOURCES);
        prospects.free = waits.map(|wait| now + limits::SERVICE.min(*wait)).collect();
        prospects.lapses = now + cx.config.heartbeat * LAPSE;
        // A new leader may have measured nothing yet.
        let filling = bookings.filling.map(|filling| filling.min(limits::SERVICE));
        prospects.filling = filling.or(prospects.filling);
    }

    /// The robot waits for a charger until about `turn`, or has `held` one.
    pub(crate) fn expect_charger(&mut self, turn: Option<Time>, held: Option<Place>) {
        (self.prospects.turn, self.prospects.held) = (turn.unwrap_or(Time::ZERO), held);
    }

    /// `None` if the robot has no battery, or may use no charger that is a resource.
    pub(super) fn chargers(&self, cx: &Context<'_>) -> Option<Chargers> {
        self.robot.battery()?;
        let (now, prospects) = (cx.now, &self.prospects);
        let free = |k: usize| match self.needs_charger() {
            true => Some(prospects.turn),
            false => prospects
                .free
                .get(k)
                .copied()
                .filter(|_| now.time < prospects.lapses),
        };
        let held = prospects.held.filter(|_| self.needs_charger());
        let docks: Vec<_> = resource::chargers(&cx.config.resources)
            .enumerate()
            .filter(|(_, charger)| charger.admits(&self.robot))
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

    /// Where and in how long the robot is free, if it charges now or must charge after its tasks.
    pub(super) fn free_after_charging(&mut self, cx: &mut Context<'_>) -> Option<(Pose, Duration)> {
        let (chargers, now) = (self.chargers(cx)?, cx.now.utc);
        if self.needs_charger() {
            let (start, level) = ((self.robot.pose().place, now), self.robot.battery()?.level());
            let visit = chargers.visit(start, level, self.robot.speed(), cx.travel)?;
            return Some((visit.place.into(), visit.span));
        }
        // The robot charges only when it has no task left, and until a task for later begins it is free for others.
        if self.for_later(now).next().is_some() {
            return None;
        }
        self.replan(cx);
        let visit = self.schedule.recharge(cx.travel)?;
        Some((
            visit.place.into(),
            self.schedule.finish().since(now).saturating_add(visit.span),
        ))
    }
}
