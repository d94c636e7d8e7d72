//! The table `[succession]`.

use fleet_core::{NodeId, Succession};
use serde::Deserialize;

use super::timing::span;
use crate::{Wrong, names};

/// How a fleet without servers replaces its witnesses.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct SuccessionTable {
    /// Whether a running robot takes the place of a witness that leaves or stays silent. Default: true.
    pub enabled: bool,
    /// The seconds of silence after which a witness is replaced.
    pub after: Option<f64>,
    /// The robots that may become witnesses, beside the first ones. Default: all, but none with certificates.
    pub among: Option<Vec<String>>,
    /// Whether only a person's order begins the fleet, so that empty data folders never start one. If the settings name
    /// no witnesses, that order chooses them among the robots that run. Default: false.
    pub require_founding: bool,
}

impl Default for SuccessionTable {
    fn default() -> Self {
        SuccessionTable {
            enabled: true,
            after: None,
            among: None,
            require_founding: false,
        }
    }
}

impl SuccessionTable {
    /// Returns the rules for the nodes of a fleet with these `first` witnesses. `None` if the table turns the succession off.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn rules(&self, first: &[NodeId], has_certificates: bool) -> Result<Option<Succession>, Wrong> {
        if self.require_founding && !self.enabled {
            return Err(Wrong::new(
                "succession.require_founding",
                "needs succession.enabled = true",
            ));
        }
        let mut rules = Succession::default();
        if let Some(after) = self.after {
            rules = rules.after(span("succession.after", after)?);
        }
        if has_certificates || self.among.is_some() {
            let named = nodes("succession.among", self.among.as_deref().unwrap_or_default())?;
            rules = rules.among(first.iter().copied().chain(named));
        }
        Ok(self.enabled.then_some(rules))
    }
}

/// The ids of the nodes that the list under `key` names.
pub(super) fn nodes(key: &str, list: &[String]) -> Result<Vec<NodeId>, Wrong> {
    let id = |(k, name): (usize, &String)| {
        let id = names::id(name).map_err(|error| Wrong::new(format!("{key}[{k}]"), error))?;
        Ok(NodeId::from_u128(id))
    };
    list.iter().enumerate().map(id).collect()
}
