//! Checks the parts of the site in a change of the settings. Only an orchestrator is sure to have the map.

use std::time::Duration;

use fleet_core::resource::{Region, Resource};
use fleet_core::settings::{Key, Section, Values, differences};
use fleet_maps::SiteMap;
use fleet_site::parts;
use fleet_site::rounds::{Round, Terms};

use super::context::Context;
use crate::Wrong;

/// Checks the site of the values `after` a change, and returns its resources if the site changes. `remember` is that of the witnesses.
pub(super) fn check(
    context: &Context,
    before: &Values,
    after: &Values,
    remember: Duration,
) -> Result<Option<Vec<Resource>>, Wrong> {
    // A part that no longer fits the files must not hold up a limit of the speed.
    if !differences(before, after).any(|(key, ..)| matches!(key, Key::Site(..))) {
        return Ok(None);
    }
    let map = context.site.map_of_files();
    let places: Vec<_> = parts::places(after, map.as_ref()).collect::<Result<_, _>>()?;
    for (name, point) in &places {
        if let Some(rules) = &context.traffic {
            let wrong = |error| Wrong::new(format!("place.{name}"), error);
            rules.check_stop((*point).into()).map_err(wrong)?;
        }
    }
    let map = map.map(|map| map.with_places(places));
    let terms = Terms::new(context.me.zone.clone(), remember, context.on_loss_with_load);
    for round in Round::in_values(after, &terms, map.as_ref()) {
        let round = round?;
        if context.site.has_round_in_files(round.name()) {
            let message = "the orchestrators' files have a round of this name: choose another";
            return Err(Wrong::new(format!("round.{}", round.name()), message));
        }
    }
    let resources = parts::resources(after, map.as_ref())?;
    if let Some(map) = &map {
        let is_changed = |resource: &&Resource| {
            let key = Key::Site(Section::Resource, resource.name.clone());
            before.get(&key) != after.get(&key)
        };
        resources
            .iter()
            .filter(is_changed)
            .try_for_each(|resource| check_regions(resource, map))?;
    }
    Ok(Some(resources))
}

/// A region beside the map guards nothing, while people trust it.
fn check_regions(resource: &Resource, map: &SiteMap) -> Result<(), Wrong> {
    let levels = map.survey().levels();
    let is_off = |region: &Region| {
        let [min, max] = [region.min, region.max].map(|corner| map.locate(corner));
        let mut own = levels
            .iter()
            .filter(|level| min.level.is_none_or(|name| name == level.name));
        !own.any(|level| {
            let [low, high] = level.bounds;
            let (min, max) = (min.point, max.point);
            min.x() <= high.x() && min.y() <= high.y() && low.x() <= max.x() && low.y() <= max.y()
        })
    };
    match resource.regions.iter().position(is_off) {
        Some(k) => Err(Wrong::new(
            format!("resource.{}.regions[{k}]", resource.name),
            "is outside the map: give left, bottom, right and top in metres",
        )),
        None => Ok(()),
    }
}
