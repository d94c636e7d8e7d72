//! A scenario with a given number of chargers.

use fleet_core::resource::{self, Kind, Resource};

use crate::scenario::Scenario;

/// All chargers: resources, plain places, and marks of the map.
pub(super) fn count(scenario: &Scenario) -> usize {
    let resources = scenario.deployment.config.resources.iter();
    resources.filter(|it| it.kind == Kind::Charger).count() + scenario.chargers.len()
}

pub(super) fn are_needed(scenario: &Scenario) -> bool {
    scenario
        .robots
        .iter()
        .any(|named| named.robot.battery().is_some())
}

/// Keeps the first chargers, of which the resources come first.
pub(super) fn keep(scenario: &mut Scenario, wanted: usize) -> Result<(), String> {
    if !are_needed(scenario) {
        return Err("--chargers: no robot has a `battery`, so none would charge: give them one".into());
    }
    let known = count(scenario);
    if wanted > known {
        return Err(format!(
            "--chargers {wanted}: the site has places for {known}: list every possible position in `chargers`, the best first"
        ));
    }
    let mut seen = 0;
    scenario.deployment.config.resources.retain(|it| {
        seen += usize::from(it.kind == Kind::Charger);
        it.kind != Kind::Charger || seen <= wanted
    });
    scenario.chargers.truncate(wanted.saturating_sub(seen));
    Ok(())
}

/// Makes resources of the plain chargers. Otherwise their number would say little: all robots go to the nearest one, and
/// without traffic control they all charge there at once.
pub(super) fn give_queues(scenario: &mut Scenario) -> Result<(), String> {
    if !scenario.chargers.is_empty() {
        let note = "each charger serves one robot at a time, and has a queue: at the real site, make them resources of the kind \"charger\"";
        scenario.notes.push(note.into());
    }
    let config = &mut scenario.deployment.config;
    config.chargers.clear();
    let mut names = (1..).map(|k| format!("charger-{k}"));
    for place in scenario.chargers.drain(..) {
        let name = names.find(|name| config.resources.iter().all(|it| it.name != *name));
        let mut charger = Resource::new(name.unwrap_or_default(), Kind::Charger);
        charger.stops.push(place.into());
        config.resources.push(charger);
    }
    resource::check(&config.resources).map_err(|invalid| format!("{invalid}: take fewer with --chargers"))
}
