//! The check that bodies get the right actions.

use super::happening::Doing;
use super::world::Sim;
use crate::ids::TaskId;
use crate::task::Task;

impl Sim {
    /// S6: each body at work was given the action that was `submitted` for its stop, and its robot announces it.
    pub(super) fn check_actions<'a>(
        &self,
        submitted: impl Fn(TaskId) -> Option<&'a Task>,
    ) -> Result<(), String> {
        for slot in &self.slots {
            let (Some(body), Some(robot)) = (&slot.body, slot.node.body()) else {
                continue;
            };
            let Some(Doing::Working(id)) = body.occupation() else {
                continue;
            };
            let Some(task) = submitted(id) else { continue };
            let (stop, given) = (body.action.0, body.action.1.as_ref());
            let is_announced = given.is_none_or(|action| robot.abilities().contains(&action.need()));
            if given != task.action(stop) || !is_announced {
                let (robot, wanted) = (robot.id(), task.action(stop));
                return Err(format!(
                    "{robot:?} works at stop {stop} of {id:?} with {given:?}; it was submitted with {wanted:?}"
                ));
            }
        }
        Ok(())
    }
}
