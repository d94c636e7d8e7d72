//! The table `[vda5050]`.

use std::collections::BTreeSet;
use std::path::PathBuf;

use fleet_vda5050::{Address, Dialect};
use serde::Deserialize;

use crate::Wrong;
use crate::mqtt::{Broker, Login};

/// The `broker` that stands for vehicles in memory.
const SIMULATED: &str = "simulated";
/// The most vehicles of one gateway.
const VEHICLES: usize = 1000;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Vda5050Table {
    /// The broker, as `mqtt://HOST:PORT`, `mqtts://HOST:PORT` or `simulated`. This key must be given.
    pub(crate) broker: Option<String>,
    /// The name with which the gateway logs in to the broker.
    username: Option<String>,
    /// The file with the password for the broker. `FLEET_MQTT_PASSWORD` overrides the file.
    password_file: Option<PathBuf>,
    /// The PEM file of the broker's certificate authority.
    authority: Option<PathBuf>,
    /// The PEM file of a client certificate.
    certificate: Option<PathBuf>,
    /// The PEM file with the key of that certificate.
    key: Option<PathBuf>,
    vehicles: Vec<Group>,
}

/// Vehicles of one type.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Group {
    /// The manufacturer of the vehicles, as in their topics. This key must be given.
    manufacturer: String,
    /// The serial numbers of the vehicles, as in their topics. This key must be given.
    serials: Vec<String>,
    /// Their names as robots, in the same order. The default is the serial numbers.
    names: Option<Vec<String>>,
    /// Their speed, in metres a second. By default, it comes from `[robot]`, or else from the factsheet. If neither
    /// gives a value, the gateway assumes 1 m/s.
    speed: Option<f64>,
    /// What each of them can carry. By default, it comes from `[robot]`, or else from the factsheet. If neither gives a
    /// value, the gateway assumes one load.
    capacity: Option<Vec<f64>>,
    /// Their radius, in metres. By default, it comes from `[robot]`, or else from the factsheet. If neither gives a
    /// value, the gateway assumes `traffic.radius`.
    radius: Option<f64>,
    #[serde(default)]
    dialect: Dialect,
}

/// What the settings say of one vehicle.
#[derive(Clone, Debug)]
pub(crate) struct VehicleSettings {
    pub(crate) name: String,
    pub(crate) address: Address,
    pub(crate) dialect: Dialect,
    pub(crate) speed: Option<f64>,
    pub(crate) capacity: Option<Vec<f64>>,
    pub(crate) radius: Option<f64>,
}

impl super::Settings {
    /// Returns whether the table `[vda5050]` lists a vehicle.
    pub const fn has_vehicles(&self) -> bool {
        !self.vda5050.vehicles.is_empty()
    }
}

impl Vda5050Table {
    /// Returns `None` for simulated vehicles.
    pub(crate) fn broker(&self) -> Result<Option<Broker>, Wrong> {
        let missing = || {
            Wrong::new(
                "vda5050.broker",
                "is missing: write mqtt://HOST:PORT, mqtts://HOST:PORT or simulated",
            )
        };
        let login = Login {
            username: self.username.as_deref(),
            password_file: self.password_file.as_deref(),
            authority: self.authority.as_deref(),
            certificate: self.certificate.as_deref(),
            key: self.key.as_deref(),
        };
        match self.broker.as_deref().ok_or_else(missing)? {
            SIMULATED => Ok(None),
            url => Broker::new(url, &login)
                .map(Some)
                .map_err(|wrong| wrong.within("vda5050")),
        }
    }

    pub(crate) fn vehicles(&self) -> Result<Vec<VehicleSettings>, Wrong> {
        let (mut all, mut taken) = (Vec::new(), BTreeSet::new());
        for (number, group) in self.vehicles.iter().enumerate() {
            let wrong =
                |key: &str, message: String| Wrong::new(format!("vda5050.vehicles[{number}].{key}"), message);
            group.dialect.check().map_err(|error| wrong("dialect", error))?;
            let names = group.names.as_ref().unwrap_or(&group.serials);
            if names.len() != group.serials.len() {
                return Err(wrong(
                    "names",
                    "must have one name for each of `serials`".to_owned(),
                ));
            }
            for (serial, name) in group.serials.iter().zip(names) {
                let address =
                    Address::new(&group.manufacturer, serial).map_err(|error| wrong("serials", error))?;
                let id = crate::names::id(name).map_err(|error| wrong("names", error.to_string()))?;
                if !taken.insert(format!("{id:?}")) || !taken.insert(group.dialect.topic(&address, "")) {
                    return Err(wrong(
                        "serials",
                        format!(
                            "{name:?} is there twice: list each vehicle once, and give `names` if serial numbers are equal"
                        ),
                    ));
                }
                all.push(VehicleSettings {
                    name: name.clone(),
                    address,
                    dialect: group.dialect.clone(),
                    speed: group.speed,
                    capacity: group.capacity.clone(),
                    radius: group.radius,
                });
            }
        }
        match all.len() <= VEHICLES {
            true => Ok(all),
            false => Err(Wrong::new(
                "vda5050.vehicles",
                format_args!("has more than {VEHICLES} vehicles: use several gateways"),
            )),
        }
    }
}
