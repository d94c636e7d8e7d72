//! The operations that read the site.

use std::time::Duration;

use axum::http::StatusCode;
use fleet_maps::SiteMap;
use fleet_site::protocol::{GetTraffic, to_json};

use super::refusal::refused;
use super::relay::{Answer, Relay};
use super::request::Call;
use super::shapes::{ClosureList, NamedPlace, PlaceList};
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
