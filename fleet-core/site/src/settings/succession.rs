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
    /// Whether another robot replaces a witness robot that leaves or stays silent. The default is `true`.
    pub enabled: bool,
    /// How many seconds a witness robot may be silent before it is replaced. By default, this is ten times `suspicion`.
    pub after: Option<f64>,
    /// The robots that may become witnesses, in addition to those in `witnesses`. By default, all robots may, but with
    /// certificates only the first witnesses.
    pub among: Option<Vec<String>>,
    /// Whether programs with empty data folders wait until a person *founds the fleet* (see
    /// `docs/src/operations.md#one-fleet-for-life`). Without `orchestrators` and `witnesses`, the fleet has no servers, and the
    /// founding chooses the first witnesses among the robots that run. The default is `false`.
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
