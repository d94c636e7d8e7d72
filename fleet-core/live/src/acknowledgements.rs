//! Which alerts people have seen.
//!
//! An acknowledgement holds for the robots, tasks or programs that the alert had then. Each one drops out when its trouble
//! ends. So another robot with the same trouble alerts anew, and so does the same robot the next time.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::UtcTime;
use fleet_site::Wrong;
use fleet_site::protocol::{Acknowledge, Acknowledged};
use serde::{Deserialize, Serialize};

/// The version of the stored form. New optional fields do not change it.
const FORMAT: u32 = 1;
/// This many robots, tasks or programs of one alert can be acknowledged.
pub(crate) const CAUSES: usize = 1_000;

/// The robots, tasks or programs of each alert that a fleet has now.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Causes {
    alerts: Subjects,
    /// The share that each incident has of them.
    incidents: BTreeMap<String, Subjects>,
}

/// The fingerprints of robots, tasks or programs, by the id of their alert.
type Subjects = BTreeMap<String, BTreeSet<u32>>;

impl Causes {
    pub(crate) fn add_to_incident(&mut self, incident: &str, alert: &str, name: &str) {
        let causes = self.alerts.entry(alert.to_owned()).or_default();
        if causes.len() < CAUSES {
            causes.insert(fingerprint(name));
            let share = self.incidents.entry(incident.to_owned()).or_default();
            share
                .entry(alert.to_owned())
                .or_default()
                .insert(fingerprint(name));
        }
    }

    /// All that the id of an alert or of an incident stands for.
    fn of(&self, id: &str) -> Subjects {
        let mut subjects = self.incidents.get(id).cloned().unwrap_or_default();
        subjects.extend(self.alerts.get(id).map(|all| (id.to_owned(), all.clone())));
        subjects
    }
}

/// FNV-1a. Names would not fit into one document.
pub(crate) fn fingerprint(name: &str) -> u32 {
    let step = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    name.bytes().fold(0x811c_9dc5, step)
}

/// The latest acknowledgement of each alert.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Acknowledgements {
    format: u32,
    alerts: BTreeMap<String, Entry>,
}

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
struct Entry {
    by: String,
    at: f64,
    causes: BTreeSet<u32>,
}

impl Default for Acknowledgements {
    fn default() -> Self {
        Acknowledgements {
            format: FORMAT,
            alerts: BTreeMap::new(),
        }
    }
}

impl Acknowledgements {
    /// Reads what [`encode`](Self::encode) has written. `None` if a later release has written it.
    pub fn decode(stored: &[u8]) -> Option<Self> {
        let read: Self = serde_json::from_slice(stored).ok()?;
        (read.format == FORMAT).then_some(read)
    }

    /// Returns the form in which orchestrators store them.
    pub fn encode(&self) -> Vec<u8> {
        fleet_site::protocol::to_json(self).to_string().into_bytes()
    }

    /// Returns whether no alert is acknowledged.
    pub fn is_empty(&self) -> bool {
        self.alerts.is_empty()
    }

    /// Carries out the order of the caller `by`. Nothing changes if all that it names is acknowledged already.
    ///
    /// # Errors
    /// If the fleet has no such alert or incident now.
    pub fn add(
        &mut self,
        order: &Acknowledge,
        by: &str,
        at: UtcTime,
        causes: &Causes,
    ) -> Result<Acknowledged, Wrong> {
        let mut seen = causes.of(&order.alert);
        if seen.is_empty() {
            return Err(Wrong::new("alert", "the fleet has no such alert now"));
        }
        if let Some(names) = &order.names {
            let named: BTreeSet<u32> = names.iter().map(|name| fingerprint(name)).collect();
            seen.retain(|_, subjects| {
                subjects.retain(|subject| named.contains(subject));
                !subjects.is_empty()
            });
        }
        let mut answer = None;
        for (alert, seen) in seen {
            let entry = self.alerts.entry(alert.clone()).or_default();
            if !seen.is_subset(&entry.causes) {
                *entry = Entry {
                    by: by.to_owned(),
                    at: at.as_secs_f64(),
                    causes: &(&entry.causes & &causes.alerts[&alert]) | &seen,
                };
            }
            if answer.is_none() || alert == order.alert {
                answer = Some(entry.shown(&order.alert));
            }
        }
        answer.ok_or_else(|| Wrong::new("names", "the alert has none of them now"))
    }

    /// The acknowledgement of `alert`, if it holds for all these names.
    pub(crate) fn of<'a>(
        &self,
        alert: &str,
        mut names: impl Iterator<Item = &'a str>,
    ) -> Option<Acknowledged> {
        let entry = self.alerts.get(alert)?;
        let is_full = entry.causes.len() >= CAUSES;
        (is_full || names.all(|name| entry.causes.contains(&fingerprint(name)))).then(|| entry.shown(alert))
    }

    /// Forgets the causes that have ended. Call this about once a second, while there are acknowledgements.
    pub fn keep_only(&mut self, causes: &Causes) {
        self.alerts.retain(|alert, entry| {
            let now = causes.alerts.get(alert);
            entry
                .causes
                .retain(|cause| now.is_some_and(|now| now.contains(cause)));
            !entry.causes.is_empty()
        });
    }

    pub(crate) fn shown(&self, causes: &Causes) -> Vec<Acknowledged> {
        let mut current = self.clone();
        current.keep_only(causes);
        let alerts = current.alerts.iter();
        alerts.map(|(alert, entry)| entry.shown(alert)).collect()
    }
}

impl Entry {
    fn shown(&self, alert: &str) -> Acknowledged {
        let mut shown = Acknowledged::default();
        (shown.alert, shown.by) = (alert.to_owned(), self.by.clone());
        (shown.at, shown.total) = (self.at, self.causes.len());
        shown
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn halted(robots: &[&str]) -> Causes {
        let mut causes = Causes::default();
        robots
            .iter()
            .for_each(|robot| causes.add_to_incident("halted", "halted", robot));
        causes
    }

    #[test]
    fn an_acknowledgement_holds_only_for_what_was_seen_and_until_that_ends() {
        let (mut list, mut order) = (Acknowledgements::default(), Acknowledge::new("halted"));
        let (at, both) = (UtcTime::from_secs(7), halted(&["a", "b"]));
        assert_eq!(
            list.add(&order, "anna", at, &halted(&[])).unwrap_err().field,
            "alert"
        );
        order.names = Some(vec!["a".into()]);
        assert_eq!(
            list.add(&order, "anna", at, &halted(&["b"])).unwrap_err().field,
            "names"
        );
        assert_eq!(list.add(&order, "anna", at, &both).unwrap().total, 1);
        assert_eq!(list.add(&order, "bob", at, &both).unwrap().by, "anna");
        assert_eq!(list.shown(&halted(&["b"])), []);

        let stored = r#"{"alerts":{"halted":{"at":7.0,"by":"anna","causes":[3826002220]}},"format":1}"#;
        assert_eq!(Acknowledgements::decode(stored.as_bytes()).as_ref(), Some(&list));
        assert_eq!(
            Acknowledgements::decode(stored.replace(":1}", ":2}").as_bytes()),
            None
        );

        list.keep_only(&halted(&["b"]));
        assert_eq!(list.shown(&both), []);
    }
}
