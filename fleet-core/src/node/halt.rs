//! Robots that stand still because people want it so.

use super::Node;
use super::recording::Input;
use crate::ids::RobotId;
use crate::membership::HaltState;
use crate::strategy::SubmitError;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Orders a robot to stand still (`halt` is `true`), or to go on (`false`). Any witness takes this command.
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
            Some(coordinator) => {
                coordinator.halt(robot, halt, cx);
                Ok(())
            }
            None => Err(SubmitError::NotCoordinator),
        })
    }

    /// The number of the latest such order that this robot has got.
    pub(crate) fn latest_order(&self) -> u64 {
        self.robot.as_ref().map_or(0, |robot| robot.latest_order())
    }

    /// Returns whether `robot` has an order to [stand still](Self::halt), and whether it has confirmed the latest
    /// order. A node that is no witness returns [`HaltState::Free`].
    pub fn halt_of(&self, robot: RobotId) -> HaltState {
        let coordinator = self.coordinator.as_ref();
        coordinator.map_or(HaltState::Free, |coordinator| coordinator.halt_of(robot))
    }
}
