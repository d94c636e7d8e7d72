//! Finds events by task, robot and time, in the history's feed and its archive.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use fleet_site::protocol::{TaskEvent, to_json};

use super::archive::Archive;
use super::kinds::Kinds;
use super::stored::Stored;

/// Which events are wanted. Times are seconds since 1970; `until` is not included.
pub(crate) struct Search {
    /// The ways to write the name of the task, and of the robot. Empty for any.
    pub(crate) task: Vec<String>,
    pub(crate) robot: Vec<String>,
    pub(crate) since: f64,
    pub(crate) until: f64,
    /// Without any, the events of tasks are wanted.
    pub(crate) kinds: Kinds,
    pub(crate) limit: usize,
    /// Whether the limit keeps the newest events, and not the oldest.
    pub(crate) is_newest: bool,
}

impl Search {
    pub(super) fn wants(&self, event: &TaskEvent) -> bool {
        let is_any = |names: &[String], name: Option<&String>| {
            names.is_empty() || name.is_some_and(|name| names.contains(name))
        };
        (self.since..self.until).contains(&event.at)
            && self.kinds.have(&event.what)
            && (self.kinds.are_named() || event.is_of_task())
            && is_any(&self.task, Some(&event.task))
            && is_any(&self.robot, event.robot.as_ref())
    }

    /// The events that are wanted, oldest first, of those in `archive` and the `recent` ones.
    pub(super) fn run(
        &self,
        archive: &Archive,
        mut recent: Vec<Arc<Stored>>,
        remember: Duration,
    ) -> Result<Vec<Arc<Stored>>, String> {
        let names = if self.task.is_empty() {
            &self.robot
        } else {
            &self.task
        };
        let names = Vec::from_iter(names.iter().map(|name| to_json(name).to_string()));
        let may_match = |line: &str| names.is_empty() || names.iter().any(|name| line.contains(name));
        let (mut found, mut parts) = (Vec::<Arc<Stored>>::new(), archive.parts());
        if self.is_newest {
            parts.reverse();
            found.append(&mut recent);
            self.trim(&mut found, remember);
        }
        for part in parts {
            // Once the answer is full, only a part that could push an event out of it is read.
            let (since, until) = match found.first().zip(found.last()) {
                Some((first, _)) if found.len() >= self.limit && self.is_newest => (first.at, self.until),
                Some((_, last)) if found.len() >= self.limit => (self.since, last.at),
                _ => (self.since, self.until),
            };
            if part.until >= since && part.since <= until {
                archive.events(&part, may_match, |event| {
                    found.extend(self.wants(&event).then(|| Arc::new(event)));
                })?;
                self.trim(&mut found, remember);
            }
        }
        found.extend(recent);
        self.trim(&mut found, remember);
        Ok(found)
    }

    /// An event is found twice if it was archived during the search, or by an earlier build too.
    fn trim(&self, events: &mut Vec<Arc<Stored>>, remember: Duration) {
        events.sort_by(|a, b| a.at.total_cmp(&b.at));
        let mut latest = HashMap::new();
        events.retain(|event| {
            let before = latest.insert(event.id.clone(), event.span(remember));
            before.is_none_or(|before| !before.meets(event.span(remember)))
        });
        if self.is_newest {
            events.drain(..events.len().saturating_sub(self.limit));
        }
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
        let trial = Trial::new(u64::MAX);
        let old = [
            event("a", "submitted", 1.0),
            event("ab", "submitted", 2.0),
            event("a", "started", 4.0),
        ];
        trial.add(&old);
        trial.add(&[event("a", "started", 4.0), event("a", "awarded", 3.0)]);
        let find = |since, limit, is_newest| {
            let search = Search {
                task: vec!["a".to_owned()],
                robot: Vec::new(),
                since,
                until: f64::MAX,
                kinds: Kinds::default(),
                limit,
                is_newest,
            };
            let found = search.run(
                &trial.0,
                vec![Arc::new(event("a", "done", 5.0))],
                Duration::from_secs(100),
            );
            Vec::from_iter(found.unwrap().iter().map(|event| event.what.clone()))
        };
        assert_eq!(find(0.0, 10, false), ["submitted", "awarded", "started", "done"]);
        assert_eq!(find(0.0, 2, false), ["submitted", "awarded"]);
        assert_eq!(find(3.5, 10, false), ["started", "done"]);
        assert_eq!(find(0.0, 3, true), ["awarded", "started", "done"]);
    }
}
