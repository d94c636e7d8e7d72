//! Access control: who may send and receive what, and Zenoh's rules for it.
//!
//! An [`Access`] is the list of valid certificates. Each node makes Zenoh's access rules from this list, and applies
//! them to its own links. They allow only what they name. They depend on the direction, and on the common name of the
//! certificate at the other end.
//!
//! | role | sends | receives |
//! |---|---|---|
//! | robot | frames and news, under its own id | frames to itself, to all robots, and to its neighbours |
//! | orchestrator | frames and news, under its own id; answers | frames to itself, and to its neighbours; news; questions |
//! | operator | all questions, under its own id | answers to its own questions; news |
//! | submitter | `submit`, `change`, `cancel` and what an observer sends, under its own id | answers to its own questions; news |
//! | observer | `list`, `status`, `explain`, `estimate`, `settings` and `traffic`, under its own id | answers to its own questions; news |
//! | router | everything | everything |
//!
//! Robots and orchestrators can declare only themselves alive, the other roles nobody. All roles can see which
//! nodes are alive.
//!
//! | key | meaning |
//! |---|---|
//! | `fleet/<fleet>/node/<node>/<class>/<sender>/*`, `.../robots/...`, `.../near/...` | frames, see [`key`](crate::key) |
//! | `fleet/<fleet>/probe/<node>/<sender>/*` | [probes](crate::link), allowed like frames to one node |
//! | `fleet/<fleet>/ask/<verb>/<caller>` | a question: `submit`, `cancel`, `drain`, `reopen`, `clear`, `unload`, `pause`, `resume`, `halt`, `list`, `status`, `explain`, `settings`, `configure`, `traffic`, `floor`, `acknowledge`, `place` |
//! | `fleet/<fleet>/news/<what>/<node>/*` | what a node reports to operators, observers and orchestrators |
//! | `fleet/<fleet>/current/<robot>/*` | the task that a robot drives to, for orchestrators |
//! | `fleet/<fleet>/page/**` | orchestrators ask each other for the live page, and pass on the orders of its users |
//! | `fleet/<fleet>/schedule/<robot>/*` | an orchestrator asks a robot for its schedule |
//! | `fleet/<fleet>/health/<node>/*` | the health of a node, for orchestrators |
//! | `fleet/<fleet>/map/<hash>/<piece>/<robot>` | a robot asks the orchestrators for a piece of their map |
//! | `fleet/<fleet>/plan/<scheduler>/<verb>` | an orchestrator asks a scheduler for its `map`, or to `search` a plan |
//! | `fleet/<fleet>/offload/1/<server>/<kind>/<name>/<robot>` | a robot [asks a server](crate::offload), which has the role orchestrator |
//! | `fleet/<fleet>/alive/<node>/*` | the liveliness token of a node |

mod rules;
mod signed;

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::certs::files::{self, unfit};
use crate::certs::{CertsError, Identity};
use crate::key::FleetId;
pub use signed::SignedAccess;

/// The list of valid certificates of a fleet. Nodes with this list ignore the holders of all other certificates.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Access {
    fleet: FleetId,
    /// By common name.
    live: BTreeMap<String, Identity>,
}

/// As the file has it.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Listed {
    fleet: String,
    live: Vec<Identity>,
}

impl Access {
    /// Creates the list of `fleet` with the certificates in `live`. All others are invalid.
    pub fn new(fleet: FleetId, live: impl IntoIterator<Item = Identity>) -> Self {
        let named = live.into_iter().map(|identity| (identity.to_string(), identity));
        Access {
            fleet,
            live: named.collect(),
        }
    }

    /// Reads the list from an `access.json`.
    ///
    /// # Errors
    /// If the file cannot be read, is damaged, or has one id in two roles.
    pub fn read(path: &Path) -> Result<Self, CertsError> {
        let text = files::read(path)?;
        let listed: Listed = serde_json::from_str(&text).map_err(|error| unfit(path, error))?;
        let fleet = listed.fleet.parse();
        let fleet = fleet.map_err(|error| unfit(path, format_args!("`fleet`: {error}")))?;
        let access = Access::new(fleet, listed.live);
        let mut roles = BTreeMap::new();
        for identity in access.live() {
            let role = *roles.entry(identity.id()).or_insert(identity.role());
            if role != identity.role() {
                let why = format!(
                    "`live`: `{}` is a {role} and a {}",
                    identity.id(),
                    identity.role()
                );
                return Err(unfit(path, why));
            }
        }
        Ok(access)
    }

    /// Writes the list to an `access.json`. Programs that read the file meanwhile get the old list or the new one.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn write(&self, path: &Path) -> Result<(), CertsError> {
        let listed = Listed {
            fleet: self.fleet.to_string(),
            live: self.live().cloned().collect(),
        };
        let text = serde_json::to_string_pretty(&listed).map_err(|error| unfit(path, error))?;
        files::replace(path, &(text + "\n"))
    }

    /// Returns the name of the fleet.
    pub const fn fleet(&self) -> &FleetId {
        &self.fleet
    }

    /// Returns the identities in all valid certificates, ordered by common name.
    pub fn live(&self) -> impl Iterator<Item = &Identity> {
        self.live.values()
    }

    /// Returns the identity with this common name, or `None` if its certificate is not in the list.
    pub fn holder(&self, common_name: &str) -> Option<&Identity> {
        self.live.get(common_name)
    }

    /// Returns Zenoh's access rules as JSON, for routers that this crate does not start. They belong under
    /// `access_control` in Zenoh's configuration.
    pub fn rules(&self) -> String {
        rules::of(&self.fleet.to_string(), &self.live().collect::<Vec<_>>()).to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certs::Role;

    fn listed(robots: u32) -> Access {
        let one = |role: Role, id: u128, serial| {
            let node = fleet_core::NodeId::from_u128(id).to_string();
            Identity::new(role, &node, serial).unwrap()
        };
        let robots = (1..=robots).map(|k| one(Role::Robot, k.into(), k));
        let others = [Role::Orchestrator, Role::Router, Role::Operator, Role::Observer];
        let others = (10_000..).zip(others).map(|(k, role)| one(role, k.into(), k));
        Access::new("blue".parse().unwrap(), robots.chain(others))
    }

    #[test]
    fn a_robot_more_is_four_rules_more_and_zenoh_takes_them_all() {
        let count = |robots| {
            let rules = listed(robots).rules();
            let mut config = zenoh::Config::default();
            config.insert_json5("access_control", &rules).unwrap();
            let rules: serde_json::Value = serde_json::from_str(&rules).unwrap();
            let count = |field: &str| rules[field].as_array().unwrap().len();
            (count("subjects"), count("rules"))
        };
        let (subjects, rules) = count(50);
        assert_eq!(subjects, 54);
        assert_eq!(count(500), (504, rules + 4 * 450));
        assert!(rules < 250, "{rules}");
    }

    #[test]
    fn a_list_in_which_two_have_one_id_is_refused() {
        let robot = "robot.00000000-0000-0000-0000-000000000001";
        let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
        let read = |live: &str| {
            std::fs::write(&path, format!(r#"{{"fleet": "blue", "live": [{live}]}}"#)).unwrap();
            Access::read(&path).map_err(|error| error.to_string())
        };
        let twice = read(&format!(r#""{robot}.1", "{robot}.2""#)).unwrap();
        assert_eq!(twice.live().count(), 2, "it is rotated");
        let other = robot.replace("robot", "orchestrator");
        let mixed = read(&format!(r#""{robot}.1", "{other}.2""#)).unwrap_err();
        assert!(mixed.contains("`live`"), "{mixed}");
        assert!(read(r#""king.a.1""#).unwrap_err().contains("`role`"));
    }
}
