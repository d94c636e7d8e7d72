//! The calls about halts.

use alloc::vec::Vec;
use core::time::Duration;

use super::commands::flags_as_halts;
use super::message::{Cover, SETTING, listed};
use crate::agreement::{decode, encode};
use crate::halt::{Halt, HaltId, Resume};
use crate::ids::{NodeId, RobotId};
use crate::membership::HaltState;
use crate::message::{Introduction, Setting};
use crate::node::Node;
use crate::node::recording::Input;
use crate::sorted::Sort;
use crate::strategy::SubmitError;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Orders a robot to stand still (`halt` is `true`), or to go on (`false`). Any witness takes this command.
    ///
    /// Such a halt has no author, and of two calls the later one holds. To go on releases the robot from all halts that
    /// are not locked. [`give_order`](Self::give_order) can do more, and is safe to repeat.
    ///
    /// The robot stops and keeps its tasks. It drives nowhere, not even to a charger, and takes nothing new. The order
    /// goes to the robot at once, before all other traffic, and again until the robot confirms it: see
    /// [`halt_of`](Self::halt_of). A robot out of reach gets the order when it is heard again.
    ///
    /// An order to go on also means "try again", with or without a halt before it. The robot then repeats a blocked drive
    /// at once, and goes on with a task at which its body has failed, if it knows what it carries.
    ///
    /// **This is no safety function of a machine.** The order needs a network and a robot program that obeys
    /// [`Event::Halted`](crate::Event::Halted). Where people can be hurt, the robot needs an emergency stop of its own.
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn halt(
        &mut self,
        now: Time,
        robot: RobotId,
        halt: bool,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
        self.note(|| Input::Halt(now, robot, halt));
        self.with(now, travel, |parts, cx| match &mut parts.coordinator {
            Some(_) if parts.extensions.observer.is_some() => Err(SubmitError::NotCoordinator),
            Some(coordinator) => {
                let (table, resume) = (&mut parts.extensions.halts.table, Resume::robots([robot]));
                let covering = table.covering(robot).filter(|_| !halt).map(Halt::id);
                Vec::from_iter(covering)
                    .into_iter()
                    .for_each(|id| table.resume(id, &resume));
                match halt || !table.covers(robot) {
                    true => coordinator.halt(robot, halt, cx),
                    false => table.note_flag(coordinator.orders_to(robot).0),
                }
                Ok(())
            }
            None => Err(SubmitError::NotCoordinator),
        })
    }

    /// The number of the latest such order that this robot has got.
    pub(crate) fn latest_order(&self) -> u64 {
        self.robot.as_ref().map_or(0, |robot| robot.latest_order())
    }

    /// Returns whether a halt covers `robot`, and whether the robot has confirmed that. A robot with an
    /// [`Executor`](crate::drive::Executor) confirms a halt when its body has stopped. A node that is no witness returns
    /// [`HaltState::Free`].
    pub fn halt_of(&self, robot: RobotId) -> HaltState {
        let halts = &self.extensions.halts;
        let coverage = halts.robots.coverage(robot, &halts.table);
        self.coordinator
            .as_ref()
            .map_or(HaltState::Free, |own| coverage.with_flag(own.flag_of(robot)))
    }

    /// Returns whether `robot` is halted, and its body has reported since that it stands still.
    ///
    /// That stays `false` for a robot of an earlier build, one without an [`Executor`](crate::drive::Executor), and one
    /// whose body has no pose or fails its safety check.
    pub fn stands_still(&self, robot: RobotId) -> bool {
        let halts = &self.extensions.halts;
        self.coordinator
            .as_ref()
            .is_some_and(|own| halts.robots.stands(own.orders_to(robot).0, &halts.table))
    }

    /// Returns the halts in force that this node knows, the oldest first. A robot knows only the names of its own.
    pub fn halts(&self) -> Vec<Halt> {
        let table = &self.extensions.halts.table;
        let mut halts = flags_as_halts(self.coordinator.as_ref(), table);
        halts.extend(table.in_force().cloned());
        halts.order_by_key(|halt| (halt.since(), halt.id()));
        halts
    }

    /// Returns the halts in force, each with the time for which this witness has known it.
    pub(in crate::node) fn ages_of_halts(&self, now: Time) -> Vec<(HaltId, Duration)> {
        let (known_since, utc) = (&self.extensions.halts.known_since, self.calendar.at(now).utc);
        let age = |halt: &Halt| match known_since.get(&halt.id()) {
            Some(since) => now.since(*since),
            // A flag has no record, but its number is the time of its order.
            None => halt.since().map_or(Duration::MAX, |since| utc.since(since)),
        };
        self.halts().iter().map(|halt| (halt.id(), age(halt))).collect()
    }

    /// The robot loop says whether the body stands. `None` if the body cannot say that.
    pub(crate) fn set_body_stands(&mut self, now: Time, stands: Option<bool>, travel: &mut dyn Travel) {
        let is_news = self.robot.as_mut().is_some_and(|robot| robot.note_body(stands));
        if is_news && self.takes_part() {
            self.with(now, travel, |parts, cx| {
                parts.robot.iter().for_each(|robot| robot.confirm_flag(cx))
            });
        }
    }

    /// The halts for a witness's answer to `node`. So a robot has them before it takes part, whatever else is lost.
    pub(in crate::node) fn halts_setting(&self, node: NodeId) -> Option<Setting> {
        let cover = Cover {
            halts: listed(&self.extensions.halts.table, node.robot()),
            ended: Vec::new(),
        };
        (!cover.halts.is_empty()).then(|| Setting {
            key: SETTING.into(),
            value: encode(&cover),
        })
    }

    /// Takes the halts from the introduction of a witness, or sends them to a robot that has begun to take part.
    pub(in crate::node) fn exchange_halts(
        &mut self,
        now: Time,
        (from, is_witness): (NodeId, bool),
        other: &Introduction,
        travel: &mut dyn Travel,
    ) {
        let setting = other.settings.iter().find(|setting| setting.key == SETTING);
        // A robot that is still joining may not know its witnesses yet.
        let obeys =
            self.robot.is_some() && (self.config.is_witness(from) || (is_witness && !self.takes_part()));
        if let Some(cover) = setting
            .filter(|_| obeys)
            .and_then(|setting| decode(&setting.value))
        {
            self.with(now, travel, |parts, cx| parts.take_cover(&cover, cx));
        }
        if !is_witness && other.inside && self.extensions.halts.table.covers(from.robot()) {
            self.with(now, travel, |parts, cx| {
                parts.cover_robot(from.robot(), other.boot, cx)
            });
        }
    }
}
