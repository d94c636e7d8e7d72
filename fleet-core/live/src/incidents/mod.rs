//! One incident for each cause, from the troubles of an overview.

mod cost;
mod groups;
mod log;
mod safety;
mod sources;
mod step;
mod steps;

use std::cmp::Reverse;

use fleet_core::health::Level;
use fleet_site::protocol::{Acknowledged, Incident, IncidentAlert};

use crate::shapes::Fleet;
use crate::troubles::{Cause, NAMED, Subject};
use crate::{Acknowledgements, Causes};
use cost::Costs;
use groups::{Group, Part};
pub use log::IncidentLog;
pub(crate) use safety::add_levels;

/// Returns who has each trouble, and which of them belong to each incident.
pub(crate) fn causes(fleet: &Fleet) -> Causes {
    let (troubles, mut causes) = (sources::troubles(fleet), Causes::default());
    for group in groups::of(&troubles) {
        let id = group.id();
        for part in &group.parts {
            for subject in &part.subjects {
                causes.add_to_incident(&id, &part.trouble.id, &subject.name);
            }
        }
    }
    causes
}

/// Returns the incidents: the most costly first, and those that people have seen last.
pub(crate) fn all(fleet: &Fleet, acknowledgements: &Acknowledgements) -> Vec<Incident> {
    let (troubles, costs) = (sources::troubles(fleet), Costs::of(fleet));
    let seen =
        |part: &Part<'_>| acknowledgements.of(&part.trouble.id, part.subjects.iter().map(|one| &*one.name));
    let incident = |group: &Group<'_>| {
        let mut incident = Incident::default();
        incident.id = group.id();
        let mut levels = group.parts.iter().map(|part| part.trouble.level);
        incident.level = match levels.clone().any(|level| level == Level::Error) {
            true => Level::Error,
            false => levels.next().unwrap_or_default(),
        };
        incident.alerts = closure(group)
            .into_iter()
            .chain(group.parts.iter().map(alert))
            .collect();
        incident.steps = steps::of(group, fleet);
        costs.add_to(&mut incident, group);
        // Who has seen another incident of one of these kinds is in that kind's entry too, and came later.
        let all_seen: Option<Vec<Acknowledged>> = group.parts.iter().map(seen).collect();
        incident.acknowledged = all_seen
            .into_iter()
            .flatten()
            .min_by(|a, b| a.at.total_cmp(&b.at));
        incident
    };
    let mut incidents: Vec<Incident> = groups::of(&troubles).iter().map(incident).collect();
    incidents.sort_by_key(|it| {
        let cost = Reverse((it.critical, it.held_robots, it.held_tasks));
        (it.acknowledged.is_some(), cost, rank(it.level))
    });
    incidents
}

const fn rank(level: Level) -> u8 {
    match level {
        Level::Error => 0,
        Level::Stale => 1,
        _ => 2,
    }
}

fn alert(part: &Part<'_>) -> IncidentAlert {
    let (mut alert, trouble) = (IncidentAlert::default(), part.trouble);
    (alert.id, alert.text, alert.kind) = (trouble.id.clone(), trouble.text.clone(), trouble.kind.clone());
    let name = |subject: &&Subject| subject.name.clone();
    alert.subjects = part.subjects.iter().take(NAMED).map(name).collect();
    alert.total = part.total();
    alert.detail = part.subjects.first().and_then(|first| first.detail.clone());
    alert
}

/// Closed floor is no trouble by itself, but its incident must name it.
fn closure(group: &Group<'_>) -> Option<IncidentAlert> {
    let Cause::Closure(name) = &group.cause else {
        return None;
    };
    let mut alert = IncidentAlert::default();
    (alert.id, alert.kind) = (group.id(), "closure".to_owned());
    alert.text = "Closed floor holds up work".to_owned();
    (alert.subjects, alert.total) = (vec![name.clone()], 1);
    Some(alert)
}

#[cfg(test)]
mod tests;
