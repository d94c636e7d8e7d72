//! Finds events by task, robot and time, in the history's feed and its archive.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use fleet_site::protocol::{TaskEvent, to_json};

use super::archive::Archive;
use super::stored::Stored;

/// Which events are wanted. Times are seconds since 1970; `until` is not included.
pub(crate) struct Search {
    /// The ways to write the name of the task, and of the robot. Empty for any.
    pub(crate) task: Vec<String>,
    pub(crate) robot: Vec<String>,
    pub(crate) since: f64,
    pub(crate) until: f64,
    pub(crate) limit: usize,
}

impl Search {
    pub(super) fn wants(&self, event: &TaskEvent) -> bool {
        let is_any = |names: &[String], name: Option<&String>| {
            names.is_empty() || name.is_some_and(|name| names.contains(name))
        };
        (self.since..self.until).contains(&event.at)
            && is_any(&self.task, Some(&event.task))
            && is_any(&self.robot, event.robot.as_ref())
    }

    /// The oldest events that are wanted, of those in `archive` and the `recent` ones.
    pub(super) fn run(
        &self,
        archive: &Archive,
        recent: Vec<Arc<Stored>>,
        remember: Duration,
    ) -> Result<Vec<Arc<Stored>>, String> {
        let names = if self.task.is_empty() {
            &self.robot
        } else {
            &self.task
        };
        let names = Vec::from_iter(names.iter().map(|name| to_json(name).to_string()));
        let may_match = |line: &str| names.is_empty() || names.iter().any(|name| line.contains(name));
        let mut found: Vec<Arc<Stored>> = Vec::new();
        for part in archive.parts() {
            let last = found.last().filter(|_| found.len() >= self.limit);
            if part.until >= self.since && part.since <= last.map_or(self.until, |last| last.at) {
                archive.events(&part, may_match, |event| {
                    found.extend(self.wants(&event).then(|| Arc::new(event)));
                })?;
                self.keep_oldest(&mut found, remember);
            }
        }
        found.extend(recent);
        self.keep_oldest(&mut found, remember);
        Ok(found)
    }

    /// An event is found twice if it was archived during the search, or by an earlier build too.
    fn keep_oldest(&self, events: &mut Vec<Arc<Stored>>, remember: Duration) {
        events.sort_by(|a, b| a.at.total_cmp(&b.at));
        let mut latest = HashMap::new();
        events.retain(|event| {
            let before = latest.insert(event.id.clone(), event.span(remember));
            before.is_none_or(|before| !before.meets(event.span(remember)))
        });
        events.truncate(self.limit);
    }
}

#[cfg(test)]
mod tests {
    use super::super::archive::tests::Trial;
    use super::super::stored::tests::event;
    use super::*;

    #[test]
    fn a_story_is_whole_and_in_order_across_files_and_has_no_event_twice() {
        let trial = Trial::new("search", u64::MAX);
        let old = [
            event("a", "submitted", 1.0),
            event("ab", "submitted", 2.0),
            event("a", "started", 4.0),
        ];
        trial.add(&old);
        trial.add(&[event("a", "started", 4.0), event("a", "awarded", 3.0)]);
        let find = |since, limit| {
            let search = Search {
                task: vec!["a".to_owned()],
                robot: Vec::new(),
                since,
                until: f64::MAX,
                limit,
            };
            let found = search.run(
                &trial.0,
                vec![Arc::new(event("a", "done", 5.0))],
                Duration::from_secs(100),
            );
            Vec::from_iter(found.unwrap().iter().map(|event| event.what.clone()))
        };
        assert_eq!(find(0.0, 10), ["submitted", "awarded", "started", "done"]);
        assert_eq!(find(0.0, 2), ["submitted", "awarded"]);
        assert_eq!(find(3.5, 10), ["started", "done"]);
    }
}
