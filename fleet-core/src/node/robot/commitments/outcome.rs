//! Work that the robot has left open, and whose end its body knows.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;

use super::{Commitments, IN_DOUBT, Own, Stage};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::ledger::{Commitment, Outcome};
use crate::limits::shortened_to;
use crate::message::{Forfeit, News};
use crate::place::Place;
use crate::task::Task;

/// The witnesses store this reason. So no later process takes the record of other work for proof that this did not happen.
const FORGOTTEN: &str = "its body has forgotten how the work at a stop has ended";
/// The same holds for a reason that begins with this.
const FOR_GOOD: &str = "in doubt: ";

impl Own {
    /// The number of the open work, if the body may still tell its end.
    fn unsettled(&self) -> Option<u64> {
        let is_forgotten = matches!(&self.commitment.report.left, Some(News::Failed(why)) if why == FORGOTTEN || why.starts_with(FOR_GOOD));
        let is_left = !self.is_held && self.is_confirmed && self.stage != Stage::NotBegun;
        if !is_left || is_forgotten {
            return None;
        }
        self.commitment.open_work()
    }
}

impl Commitments {
    /// The `reason` for a doubt that only a person can settle, whatever the body remembers.
    pub(in crate::node::robot) fn for_good(reason: &str) -> String {
        shortened_to(format!("{FOR_GOOD}{reason}"), Commitment::REASON)
    }

    /// The number of the work that is announced for a task that the robot claims.
    pub(in crate::node::robot) fn work_of(&self, task: TaskId) -> Option<u64> {
        self.own[self.held(task)?].commitment.open_work()
    }

    pub(in crate::node::robot) fn unsettled(&self) -> impl Iterator<Item = u64> + '_ {
        self.own.iter().filter_map(Own::unsettled)
    }

    /// Takes the end of the work with this `number`. If that has finished its task, returns the task and its epoch.
    pub(in crate::node::robot) fn settle(
        &mut self,
        number: u64,
        outcome: Outcome,
        here: Place,
        cx: &mut Context<'_>,
    ) -> Option<(Arc<Task>, Epoch)> {
        let index = self.own.iter().position(|own| own.unsettled() == Some(number))?;
        let own = &mut self.own[index];
        let goes_on = own.is_in_doubt();
        let finished = match outcome {
            // Work without a load or an action can be done again.
            Outcome::Unknown if !own.has_open_effect() => return None,
            Outcome::Unknown => {
                own.stage = Stage::Unknown;
                let why = News::Failed(match &own.commitment.report.left {
                    Some(News::Failed(reason)) if reason != IN_DOUBT => Commitments::for_good(reason),
                    _ => FORGOTTEN.to_string(),
                });
                self.change(index, here, cx, |report| report.left = Some(why));
                return None;
            }
            Outcome::Done if own.task.is_some() => self.end_work(index, here, cx),
            // The task is on its way from the witnesses, unless it has ended. Then only the load counts.
            Outcome::Done if !own.commitment.is_released => return None,
            Outcome::Done | Outcome::NotDone => {
                own.stage = Stage::NotBegun;
                self.change(index, here, cx, |report| {
                    if let Some(change) = report.work.take()
                        && outcome == Outcome::Done
                    {
                        report.stops_done += 1;
                        report.load = report.load + change;
                    }
                });
                None
            }
        };
        if finished.is_none() && goes_on {
            let why = News::Forfeited(Forfeit::LeaseLost);
            self.change(index, here, cx, |report| report.left = Some(why));
        }
        finished
    }
}
