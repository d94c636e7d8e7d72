//! The results of tasks: how they reach a witness, and how the application reads them.

use super::{Node, Parts};
use crate::context::Context;
use crate::ids::TaskId;
use crate::stop_result::StopResult;

impl Node {
    /// Returns what the robots' bodies have [said](crate::Body::result) of their work at the stops of `task`, in the
    /// order of the stops. If the work at a stop was repeated, this is its latest result.
    ///
    /// A witness keeps the results as long as the task's [`record`](Self::record). It has them when it reports that the
    /// task is done. Other nodes have none.
    pub fn results(&self, task: TaskId) -> &[StopResult] {
        self.coordinator
            .as_ref()
            .map_or(&[], |coordinator| coordinator.results(task))
    }
}

impl Parts<'_> {
    pub(super) fn keep_results(&mut self, results: &[StopResult], cx: &mut Context<'_>) {
        if let Some(coordinator) = self.coordinator.as_mut().filter(|_| !results.is_empty()) {
            coordinator.keep_results(results, cx);
        }
    }
}
