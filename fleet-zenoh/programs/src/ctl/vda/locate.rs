//! `fleetctl vda locate`: sends a vehicle its position.

use std::time::Duration;

use fleet_core::Body;
use serde_json::json;

use super::probe::Probe;
use super::{Target, dialects, place};
use crate::ctl::{Failure, show};
use crate::out::outln;
use crate::setup::Settings;

/// How long the vehicle may take to find itself.
const PATIENCE: Duration = Duration::from_secs(20);
/// It may correct the position by this many metres.
const NEAR: f64 = 0.5;

#[derive(clap::Args)]
pub(crate) struct Locate {
    #[command(flatten)]
    target: Target,
    /// Where it stands: a node of --map, or X,Y
    #[arg(allow_hyphen_values = true)]
    place: String,
    /// Where it faces, in radians from the x axis, counter-clockwise; by default the heading that the map has for the place
    #[arg(long, value_name = "RADIANS", allow_hyphen_values = true)]
    heading: Option<f64>,
}

pub(super) fn run(
    locate: &Locate,
    settings: Settings,
    json: bool,
    timeout: Option<Duration>,
) -> Result<(), Failure> {
    let (map, vehicle) = (settings.open_map()?, &locate.target.vehicle);
    let (point, of_map) = place(&locate.place, map.as_ref()).map_err(Failure::Input)?;
    let heading = locate.heading.or(of_map).filter(|it| it.is_finite());
    let heading = heading
        .ok_or_else(|| Failure::Input("give --heading: the map has none for this place".to_owned()))?;
    let mut probe = locate.target.open(settings, map, timeout)?;
    dialects::find(&mut probe)?;
    probe
        .vehicle
        .init_position(point, heading)
        .map_err(Failure::Refused)?;
    let before = probe.heard.states;
    let is_there = |probe: &mut Probe| {
        let here = probe.vehicle.pose().place.point();
        probe.heard.states > before && here.is_some_and(|here| here.distance(point) <= NEAR)
    };
    let is_there = probe.wait(PATIENCE, is_there).map_err(Failure::Silence)?;
    let words = probe.vehicle.state().and_then(|state| state.words());
    probe.close();
    if !is_there {
        let words = words.unwrap_or_else(|| "it gives no reason".to_owned());
        return Err(Failure::Refused(format!(
            "{vehicle} does not report that position: {words}"
        )));
    }
    let answer = json!({ "vehicle": vehicle, "x": point.x(), "y": point.y(), "heading": heading });
    show::answer(&answer, json, |_| {
        outln!("{vehicle} is at ({}, {})", point.x(), point.y())
    });
    Ok(())
}
