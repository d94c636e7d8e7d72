//! What the demo asks its fleet.

use std::sync::atomic::Ordering;
use std::thread;
use std::time::Instant;

use fleet_site::protocol::{GetStatus, Received, Status, Submit, TASKS, TaskState, to_json};

use super::children::Children;
use super::{Demo, LOOK, work};

impl Demo {
    /// The status of each orchestrator that answers.
    pub(super) fn statuses(&self) -> Vec<Status> {
        let answers = self.client.request_all(&GetStatus::default()).unwrap_or_default();
        answers.into_iter().map(Received::into_inner).collect()
    }

    /// All tasks that the orchestrators keep.
    pub(super) fn tasks(&self) -> Result<Vec<TaskState>, String> {
        let tasks = crate::ctl::list(&self.client, &[]).map_err(|failure| failure.to_string())?;
        serde_json::from_value(tasks.into()).map_err(|error| error.to_string())
    }

    /// Submits the tasks of these numbers, in as few questions as will do.
    pub(super) fn submit(&self, numbers: std::ops::Range<u32>) -> Result<(), String> {
        let numbers: Vec<u32> = numbers.collect();
        for part in numbers.chunks(TASKS) {
            let tasks = part
                .iter()
                .map(|k| work::task(*k, &self.floor, self.args.service))
                .collect();
            let answer = self
                .client
                .request(&Submit::new(tasks))
                .map_err(|error| error.to_string())?;
            if answer.accepted.len() != part.len() {
                return Err(format!("not all were accepted: {}", to_json(&answer.refused)));
            }
        }
        Ok(())
    }

    /// Asks how the fleet is, until `found` has what it looks for in what the one that leads says.
    pub(super) fn until<T>(
        &self,
        what: &str,
        children: &mut Children,
        mut found: impl FnMut(&Status) -> Option<T>,
    ) -> Result<T, String> {
        loop {
            if self.stop.load(Ordering::Relaxed) {
                return Err("interrupted".to_owned());
            }
            children.check()?;
            let status = self.client.request(&GetStatus::default());
            if let Ok(status) = &status
                && let Some(found) = found(status)
            {
                return Ok(found);
            }
            if Instant::now() >= self.end {
                let status = status.map_or_else(
                    |error| error.to_string(),
                    |status| to_json(&status.tasks).to_string(),
                );
                return Err(format!(
                    "given up after {} s, waiting until {what}: {status}",
                    self.args.limit
                ));
            }
            thread::sleep(LOOK);
        }
    }
}
