//! `fleetctl vda`: commands for one VDA 5050 vehicle. They need its broker, and no fleet.

mod check;
mod departures;
mod dialects;
mod locate;
mod motion;
mod probe;

use std::time::Duration;

use fleet_core::Point;
use fleet_maps::SiteMap;
use fleet_vda5050::Address;

use super::Failure;
use crate::setup::{Common, Settings};
use probe::Probe;

/// The commands for VDA 5050 vehicles.
#[derive(clap::Subcommand)]
pub(crate) enum Vda {
    /// Try one vehicle: what it supports, where it departs from the standard, and the settings that suit it
    ///
    /// The vehicle is only asked for its state and its factsheet, unless you give --move. A silent one gets about 40 s, or --timeout. Exit codes: 0 it can work in a
    /// fleet; 1 it cannot; 2 wrong input; 3 no answer.
    Check(check::Check),
    /// Send a vehicle its position, with initPosition. Look first that it really stands there
    ///
    /// Its gateway may run meanwhile, and THE VEHICLE MAY THEN DRIVE OFF AT ONCE. Exit codes: 0 it reports that position; 1 it does not; 2 wrong input; 3 no answer.
    Locate(locate::Locate),
}

/// Which vehicle is meant.
#[derive(clap::Args)]
struct Target {
    /// The vehicle, as its topics name it
    #[arg(value_name = "MANUFACTURER/SERIAL")]
    vehicle: String,
    /// The broker, as mqtt://HOST:PORT; by default vda5050.broker of --config, which also has the login
    #[arg(long, value_name = "URL")]
    broker: Option<String>,
}

pub(super) fn run(
    command: &Vda,
    common: &Common,
    json: bool,
    timeout: Option<Duration>,
) -> Result<(), Failure> {
    let settings = Settings::read(common)?;
    match command {
        Vda::Check(check) => check::run(check, settings, json, timeout),
        Vda::Locate(locate) => locate::run(locate, settings, json, timeout),
    }
}

impl Target {
    fn parts(&self) -> Result<(&str, &str), Failure> {
        let parts = self.vehicle.split_once('/');
        parts.ok_or_else(|| Failure::Input("name the vehicle as MANUFACTURER/SERIAL".to_owned()))
    }

    /// Connects to the broker, with the dialect that the settings have for the vehicle.
    fn open(
        &self,
        mut settings: Settings,
        map: Option<SiteMap>,
        timeout: Option<Duration>,
    ) -> Result<Probe, Failure> {
        settings.vda5050.broker = self.broker.clone().or(settings.vda5050.broker.take());
        let simulated =
            || Failure::Input("vda5050.broker: is `simulated`, so there is no vehicle".to_owned());
        let broker = settings.vda5050.broker()?.ok_or_else(simulated)?;
        let (manufacturer, serial) = self.parts()?;
        let address = Address::new(manufacturer, serial).map_err(Failure::Input)?;
        let listed = settings
            .vda5050
            .vehicles()?
            .into_iter()
            .find(|it| it.address == address);
        let dialect = listed.map(|it| it.dialect).unwrap_or_default();
        map.iter()
            .try_for_each(|map| dialect.check_type(map))
            .map_err(Failure::Input)?;
        Probe::open(&broker, address, dialect, map, timeout)
    }
}

/// A place that a person has named.
struct Spot {
    /// In the coordinates of its level.
    point: Point,
    level: Option<String>,
    heading: Option<f64>,
}

/// Reads `X,Y`, or the name of a place.
fn place(text: &str, map: Option<&SiteMap>) -> Result<Spot, String> {
    let number = |part: &str| part.trim().parse().ok().filter(|it: &f64| it.is_finite());
    let point = text
        .split_once(',')
        .and_then(|(x, y)| Some(Point::new(number(x)?, number(y)?)));
    match (point, map) {
        (Some(point), _) => Ok(Spot {
            point,
            level: None,
            heading: None,
        }),
        (None, Some(map)) => {
            let location = map.locate(map.place(text)?);
            Ok(Spot {
                point: location.point,
                level: location.level.map(str::to_owned),
                heading: location.heading,
            })
        }
        (None, None) => Err("give two numbers, as 1.5,-2, or a place and --map".to_owned()),
    }
}
