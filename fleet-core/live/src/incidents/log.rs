//! When incidents begin and end, for the timeline.

use std::collections::BTreeMap;

use fleet_core::UtcTime;
use fleet_site::protocol::{Incident, TaskEvent};

/// Turns the incidents that a fleet has at each look into events for its history.
#[derive(Debug, Default)]
pub struct IncidentLog {
    open: BTreeMap<String, Open>,
}

#[derive(Debug)]
struct Open {
    began: TaskEvent,
    /// An incident is told only at its second look, so that a check that flickers does not fill the history.
    is_told: bool,
}

impl IncidentLog {
    /// Returns the events since the last look. Call this every few seconds.
    pub fn look(&mut self, incidents: &[Incident], now: UtcTime) -> Vec<TaskEvent> {
        let (mut before, mut events) = (std::mem::take(&mut self.open), Vec::new());
        // The history has the halt itself, with its author.
        for incident in incidents.iter().filter(|incident| incident.id != "halted") {
            let open = match before.remove(&incident.id) {
                Some(Open { began, is_told }) => {
                    events.extend((!is_told).then(|| began.clone()));
                    Open { began, is_told: true }
                }
                None => Open {
                    began: beginning(incident, now),
                    is_told: false,
                },
            };
            self.open.insert(incident.id.clone(), open);
        }
        for Open { mut began, .. } in before.into_values().filter(|open| open.is_told) {
            (began.action, began.at) = (Some("ended".to_owned()), now.as_secs_f64());
            began.id += " ended";
            events.push(began);
        }
        events
    }
}

fn beginning(incident: &Incident, now: UtcTime) -> TaskEvent {
    let mut event = TaskEvent::default();
    event.id = format!("incident {} {}", incident.id, now.as_micros());
    (event.what, event.at) = (TaskEvent::INCIDENT.to_owned(), now.as_secs_f64());
    event.action = Some("began".to_owned());
    event.robot = incident.id.strip_prefix("robot:").map(str::to_owned);
    event.reason = incident.alerts.first().map(|cause| {
        let more = match cause.total.saturating_sub(cause.subjects.len()) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        format!("{}: {}{more}", cause.text, cause.subjects.join(", "))
    });
    event
}
