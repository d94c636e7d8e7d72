//! `fleetctl vda`: commands for one VDA 5050 vehicle. They need its broker, and no fleet.

mod check;
mod departures;
mod dialects;
mod locate;
mod motion;
mod probe;
mod target;

use std::time::Duration;

use super::Failure;
use crate::setup::{Common, Settings};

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
