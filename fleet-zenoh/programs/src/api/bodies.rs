//! Which bodies fit their schemas. Any other body gets 400, and the fleet never sees it.
//!
//! Most orders deserialize exactly if they fit. The types here stand in for those whose schema says more or less.
#![expect(dead_code, reason = "the fleet gets the JSON as it came")]

use fleet_site::protocol::from_json;
use fleet_site::protocol::schema::NewTask;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Map, Value};

use crate::Wrong;

pub(super) type Check = fn(&Value) -> Result<(), Wrong>;

pub(super) fn fits<T: DeserializeOwned>(body: &Value) -> Result<(), Wrong> {
    from_json::<T>(body).map(drop)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Submit {
    #[serde(default)]
    tasks: Vec<NewTask>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Update {
    id: u64,
    command: IgnoredAny,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Configure {
    Change(Map<String, Value>),
    Access(String),
}
