//! `fleetctl vda locate`: sends a vehicle its position.

use std::f64::consts::TAU;
use std::time::Duration;

use fleet_core::Body;
use serde_json::json;

use super::dialects;
use super::probe::Probe;
use super::target::{Spot, Target, place};
use crate::ctl::{Failure, show};
use crate::out::outln;
use crate::setup::Settings;

/// How long the vehicle may take to find itself.
const PATIENCE: Duration = Duration::from_secs(20);
/// It may correct the position by this many metres, and the heading by this many radians.
const NEAR: f64 = 0.5;
const TURNED: f64 = 0.5;

#[derive(clap::Args)]
pub(crate) struct Locate {
    #[command(flatten)]
    target: Target,
    /// Where it stands: a node of the map, or X,Y on a site without a layout
    #[arg(allow_hyphen_values = true)]
    place: String,
    /// Where it faces, in radians from the x axis, counter-clockwise; by default the heading that the map has for the place
    #[arg(long, value_name = "RADIANS", allow_hyphen_values = true)]
    heading: Option<f64>,
    /// Send it also if the vehicle reports a position elsewhere
    #[arg(long)]
    force: bool,
}

pub(super) fn run(
    locate: &Locate,
    settings: Settings,
    json: bool,
    timeout: Option<Duration>,
) -> Result<(), Failure> {
    let (map, vehicle) = (settings.open_map()?, &locate.target.vehicle);
    let Spot {
        point,
        level,
        heading,
    } = place(&locate.place, map.as_ref()).map_err(Failure::Input)?;
    let heading = locate.heading.or(heading);
    let heading = heading
        .ok_or_else(|| Failure::Input("give --heading: the map has none for this place".to_owned()))?;
    if !(-TAU..=TAU).contains(&heading) {
        return Err(Failure::Input(format!(
            "--heading: must be radians from -6.28 to 6.28, but is {heading}"
        )));
    }
    let mut nodes = map.iter().flat_map(|map| &map.track().nodes).peekable();
    if nodes.peek().is_some() && nodes.all(|node| node.point.distance(point) > NEAR) {
        return Err(Failure::Input(
            "the layout has no node there: put the vehicle on one".to_owned(),
        ));
    }
    let mut probe = locate.target.open(settings, map, timeout)?;
    probe.level = level;
    dialects::find(&mut probe)?;
    let known = probe
        .vehicle
        .pose()
        .place
        .point()
        .filter(|here| here.distance(point) > NEAR);
    if let Some(here) = known.filter(|_| !locate.force) {
        return Err(Failure::Refused(format!(
            "{vehicle} reports that it is at ({:.1}, {:.1}), {:.1} m from there: look where it stands, and give --force if it is wrong",
            here.x(),
            here.y(),
            here.distance(point)
        )));
    }
    probe
        .vehicle
        .init_position(point, heading)
        .map_err(Failure::Refused)?;
    let before = probe.heard.states;
    let is_there = |probe: &mut Probe| {
        let pose = probe.vehicle.pose();
        // A vehicle that reports only nodes has no heading.
        let has_heading = probe
            .vehicle
            .state()
            .is_some_and(|state| state.map_id().is_some());
        let here = pose
            .place
            .point()
            .filter(|_| !has_heading || (pose.heading() - heading).cos() >= TURNED.cos());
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
