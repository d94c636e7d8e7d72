use std::collections::BTreeMap;

use fleet_core::RobotId;

use crate::scenario::{NamedRobot, Wrong};

/// Robots by their names.
pub(super) struct Names<'r>(BTreeMap<&'r str, RobotId>);

impl<'r> Names<'r> {
    pub(super) fn of(robots: &'r [NamedRobot]) -> Self {
        let pair = |named: &'r NamedRobot| (named.name.as_str(), named.robot.id());
        Names(robots.iter().map(pair).collect())
    }

    /// All of them.
    pub(super) fn all(&self) -> Vec<RobotId> {
        self.0.values().copied().collect()
    }

    /// The robots of the list `key`, which must name none twice.
    pub(super) fn robots(&self, key: &str, names: &[String]) -> Result<Vec<RobotId>, Wrong> {
        let mut robots = Vec::new();
        for (k, name) in names.iter().enumerate() {
            let key = format!("{key}[{k}]");
            let id = self.robot(&key, name)?;
            if robots.contains(&id) {
                return Err(Wrong::new(key, format_args!("names {name:?} twice")));
            }
            robots.push(id);
        }
        Ok(robots)
    }

    pub(super) fn robot(&self, key: &str, name: &str) -> Result<RobotId, Wrong> {
        let id = self.0.get(name).copied();
        id.ok_or_else(|| Wrong::new(key, format_args!("there is no robot {name:?}")))
    }
}
