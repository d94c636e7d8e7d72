//! What resources mean for a robot's tasks and battery.

use alloc::string::String;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::{Forfeit, RobotRole};
use crate::config::Config;
use crate::context::Context;
use crate::ids::TaskId;
use crate::place::Place;
use crate::resource;
use crate::task::{Priority, Task};
use crate::time::Time;

impl RobotRole {
    pub(crate) fn task_in_hand(&self) -> Option<&Task> {
        Some(&self.held.get(&self.current.as_ref()?.task)?.task)
    }

    /// The stop that the robot drives to or works at, if `task` is the task in hand.
    pub(crate) fn next_stop(&self, task: TaskId) -> Option<Place> {
        self.current.as_ref().filter(|current| current.task == task)?;
        let held = self.held.get(&task)?;
        Some(
            held.task
                .stops()
                .get(held.stops_done.unwrap_or(0) as usize)?
                .place,
        )
    }

    /// The robot waits for resources until about `turn`, or does not wait.
    ///
    /// Only with a begun task does that delay the whole schedule. Otherwise the robot could do another task first.
    pub(crate) fn expect_turn(&mut self, turn: Option<Time>, cx: &mut Context<'_>) {
        let held = || self.held.get(&self.current.as_ref()?.task);
        let turn = turn.filter(|_| held().is_some_and(|held| held.stops_done.is_some()));
        if core::mem::replace(&mut self.turn, turn) != turn {
            self.replan(cx);
        }
    }

    /// The body has stopped and forgotten its goal, because a lease on a resource is ending.
    pub(crate) fn lose_resource(&mut self, cx: &mut Context<'_>) {
        match self.current.as_ref().map(|current| current.task) {
            Some(task) => {
                let alone = self.task_in_hand().map(Task::alone);
                self.forfeit(task, Forfeit::LeaseLost, cx);
                alone.into_iter().for_each(|alone| self.be_alone(alone, cx));
            }
            None => self.retreat(cx),
        }
        if !self.shares_charger {
            self.hungry |= core::mem::take(&mut self.charging);
        }
        self.steer(cx);
    }

    /// Whether the ways of `task` lead through a resource that this robot may not use.
    pub(crate) fn is_barred_from(&self, task: &Task, cx: &mut Context<'_>) -> bool {
        self.is_barred(task.stops().iter().map(|stop| stop.place), cx)
    }

    fn is_barred(&self, stops: impl Iterator<Item = Place>, cx: &mut Context<'_>) -> bool {
        resource::is_barred(&cx.config.resources, &self.robot, stops, cx.travel)
    }

    /// Whether the robot waits for a charger that is a resource, drives to one, or charges there.
    pub(crate) const fn needs_charger(&self) -> bool {
        self.charging && self.shares_charger
    }

    /// The chargers among the resources that this robot can use, the nearest first. If there is none, the robot stops
    /// waiting for one.
    pub(crate) fn chargers_to_ask_for(&mut self, cx: &mut Context<'_>) -> Option<Vec<String>> {
        let (here, mut chargers) = (self.robot.pose().place, Vec::new());
        for charger in resource::chargers(&cx.config.resources) {
            if charger.admits(&self.robot)
                && !self.is_barred(charger.stops.iter().copied(), cx)
                && let Some(metres) = cx.travel.distance(here, charger.stops[0])
            {
                chargers.push((OrderedFloat(metres), charger.name.clone()));
            }
        }
        chargers.sort();
        self.shares_charger = !chargers.is_empty();
        self.charging &= self.shares_charger;
        self.shares_charger
            .then(|| chargers.into_iter().map(|(_, name)| name).collect())
    }

    /// The emptier the battery, the more urgent.
    pub(crate) fn charging_priority(&self, config: &Config) -> Priority {
        match self.robot.battery().map_or(1.0, |battery| battery.level()) {
            level if level < config.charge_below.0 / 2.0 => Priority::Critical,
            level if level < config.charge_below.0 => Priority::High,
            _ => Priority::Normal,
        }
    }
}
