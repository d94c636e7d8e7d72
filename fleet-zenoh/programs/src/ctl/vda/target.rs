//! The vehicle and the place that a person names.

use std::time::Duration;

use fleet_core::Point;
use fleet_maps::SiteMap;
use fleet_vda5050::Address;

use super::probe::Probe;
use crate::ctl::Failure;
use crate::ctl::args::numbers;
use crate::setup::Settings;

/// Which vehicle is meant.
#[derive(clap::Args)]
pub(super) struct Target {
    /// The vehicle, as its topics name it
    #[arg(value_name = "MANUFACTURER/SERIAL")]
    pub(super) vehicle: String,
    /// The broker, as mqtt://HOST:PORT; by default vda5050.broker of --config, which also has the login
    #[arg(long, value_name = "URL")]
    broker: Option<String>,
}

impl Target {
    pub(super) fn parts(&self) -> Result<(&str, &str), Failure> {
        let parts = self.vehicle.split_once('/');
        parts.ok_or_else(|| Failure::Input("name the vehicle as MANUFACTURER/SERIAL".to_owned()))
    }

    /// Connects to the broker, with the dialect that the settings have for the vehicle.
    pub(super) fn open(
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
pub(super) struct Spot {
    /// In the coordinates of its level.
    pub(super) point: Point,
    pub(super) level: Option<String>,
    pub(super) heading: Option<f64>,
}

/// Reads `X,Y`, or the name of a place.
pub(super) fn place(text: &str, map: Option<&SiteMap>) -> Result<Spot, String> {
    match (numbers(text).map(|[x, y]| Point::new(x, y)), map) {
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
