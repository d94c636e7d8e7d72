//! What the robot's requests for resources need to know of its work.

use alloc::string::String;
use alloc::vec::Vec;

use super::super::charging;
use super::RobotRole;
use crate::config::Config;
use crate::context::Context;
use crate::ids::TaskId;
use crate::place::Place;
use crate::resource::Bookings;
use crate::task::{Priority, Task};
use crate::time::Time;

impl RobotRole {
    pub(crate) fn task_in_hand(&self) -> Option<&Task> {
        Some(self.work.in_hand()?.task())
    }

    /// The priority of a task, or the one that it has inherited.
    pub(crate) fn priority_of(&self, task: &Task) -> Priority {
        self.work.priority_of(task)
    }

    /// The stop that the robot drives to or works at, if `task` is the task in hand.
    pub(crate) fn next_stop(&self, task: TaskId) -> Option<Place> {
        self.work.in_hand().filter(|held| held.id() == task)?.next_stop()
    }

    /// The robot waits for resources until about `turn`, or does not wait.
    pub(crate) fn expect_turn(&mut self, turn: Option<Time>, cx: &mut Context<'_>) {
        self.work.plan_for_turn(turn, cx);
    }

    /// The body has stopped and forgotten its goal, because a lease on a resource is ending.
    pub(crate) fn lose_resource(&mut self, cx: &mut Context<'_>) {
        self.work.lose_way(&self.service, cx);
        self.work.steer(&self.service, cx);
    }

    /// Whether the robot waits for a charger that is a resource, drives to one, or charges there.
    pub(crate) const fn needs_charger(&self) -> bool {
        self.work.charging().needs_resource()
    }

    /// Whether the robot waits for any charger, drives to one, or charges.
    pub(crate) const fn is_charging(&self) -> bool {
        self.work.charging().is_on()
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn will_retry_charging(&self) -> bool {
        self.work.charging().will_retry()
    }

    /// The chargers among the resources that this robot can use, the nearest first. If there is none, the robot stops
    /// waiting for one.
    pub(crate) fn chargers_to_ask_for(&mut self, cx: &mut Context<'_>) -> Option<Vec<String>> {
        self.work.choose_chargers(cx)
    }

    /// Whether the chargers that the robot can reach have changed since it asked for one.
    pub(crate) fn must_choose_charger_again(&mut self) -> bool {
        self.work.charging_mut().take_stale_request()
    }

    /// Whether the body was called off its charger since the last call.
    pub(crate) const fn take_call_off(&mut self) -> bool {
        self.work.charging_mut().take_call_off()
    }

    /// Under traffic control: whether the robot stands at the end of its floor, short of any goal.
    pub(crate) fn note_lack_of_floor(&mut self, lacks_floor: bool, cx: &mut Context<'_>) {
        self.work.limit_wait_for_charger(lacks_floor, cx);
    }

    pub(crate) fn charging_priority(&self, config: &Config) -> Priority {
        charging::priority_at(self.work.charge(), config)
    }

    /// That of the request for the charger itself. A top-up comes after all others, and witnesses know it by that.
    pub(crate) fn charger_priority(&self, config: &Config) -> Priority {
        match self.work.charging().is_top_up() {
            true => Priority::Low,
            false => self.charging_priority(config),
        }
    }

    /// The robot waits for a charger until about `turn`, or has `held` one.
    pub(crate) fn expect_charger(&mut self, turn: Option<Time>, held: Option<Place>) {
        self.work.charging_mut().keep_request(turn, held);
    }

    pub(crate) fn receive_bookings(&mut self, bookings: &Bookings, cx: &Context<'_>) {
        self.work.charging_mut().keep_bookings(bookings, cx);
    }
}
