//! The operations that read the site.

use std::time::Duration;

use axum::http::StatusCode;
use fleet_core::Point;
use fleet_maps::SiteMap;
use fleet_site::protocol::{GetTraffic, to_json};
use serde::Deserialize;
use serde_json::Value;

use super::refusal::refused;
use super::relay::{Answer, Relay};
use super::request::Call;
use super::shapes::{ClosureList, NamedPlace, PlaceList, Rectangle};
use crate::ask::AskError;

/// How long this orchestrator's node may take to answer.
const NODE: Duration = Duration::from_secs(2);

pub(super) fn places(relay: &Relay, _: Call) -> Answer {
    let mut places = relay.views.site.map().as_ref().map(places_of).unwrap_or_default();
    places.sort_by(|one, other| one.name.cmp(&other.name));
    Ok((StatusCode::OK, to_json(&PlaceList { places })))
}

fn places_of(map: &SiteMap) -> Vec<NamedPlace> {
    let place = |(name, point): (&str, _)| {
        let located = map.locate(point);
        NamedPlace {
            name: name.to_owned(),
            x: located.point.x(),
            y: located.point.y(),
            level: located.level.map(str::to_owned),
        }
    };
    map.places().map(place).collect()
}

/// Adds to each resource of a `page` where it is. Its `areas` are in the fleet's plane, in which levels lie side by side.
pub(super) fn locate_resources(page: &mut Value, map: Option<&SiteMap>) {
    for resource in page["resources"].as_array_mut().into_iter().flatten() {
        let areas = Vec::<[f64; 4]>::deserialize(&resource["areas"]).unwrap_or_default();
        let is_inside = |(_, point): &(&str, Point)| {
            let has = |[x1, y1, x2, y2]: &[f64; 4]| {
                (*x1..=*x2).contains(&point.x()) && (*y1..=*y2).contains(&point.y())
            };
            areas.iter().any(has)
        };
        let inside = map.into_iter().flat_map(SiteMap::places).filter(is_inside);
        let mut places = Vec::from_iter(inside.map(|(name, _)| name));
        places.sort_unstable();
        resource["places"] = places.into();
        resource["regions"] = areas.iter().map(|area| to_json(&on_level(*area, map))).collect();
    }
}

fn on_level([x1, y1, x2, y2]: [f64; 4], map: Option<&SiteMap>) -> Rectangle {
    // A corner can reach beyond its level.
    let middle = Point::new(x1.midpoint(x2), y1.midpoint(y2));
    let located = map.map(|map| map.locate(middle));
    let shift = located
        .as_ref()
        .map_or(0.0, |located| middle.x() - located.point.x());
    let moved = |x: f64| ((x - shift) * 100.0).round() / 100.0;
    Rectangle {
        region: [moved(x1), y1, moved(x2), y2],
        level: located.and_then(|located| located.level).map(str::to_owned),
    }
}

pub(super) fn closures(relay: &Relay, call: Call) -> Answer {
    let has_control = relay.views.node.ask(|turn| turn.node.floor(turn.now).is_some());
    let has_control = has_control
        .wait(NODE)
        .map_err(|_| refused(AskError::Silence(NODE)))?;
    let mut closures = Vec::new();
    if has_control {
        closures = relay
            .ask(&call, &GetTraffic::default())
            .map_err(refused)?
            .into_inner()
            .closures;
    }
    closures.sort_by(|one, other| one.name.cmp(&other.name));
    Ok((StatusCode::OK, to_json(&ClosureList { closures })))
}
