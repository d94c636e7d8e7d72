use std::collections::BTreeMap;

use fleet_core::RobotId;

use crate::scenario::{NamedRobot, Wrong};

/// Robots by their names.
pub(super) struct Names<'r> {
    ids: BTreeMap<&'r str, RobotId>,
    present: Vec<RobotId>,
}

impl<'r> Names<'r> {
    pub(super) fn of(robots: &'r [NamedRobot]) -> Self {
        let pair = |named: &'r NamedRobot| (named.name.as_str(), named.robot.id());
        let ids: BTreeMap<_, _> = robots.iter().map(pair).collect();
        let present = ids.values().copied().collect();
        Names { ids, present }
    }

    /// Adds the robots as the file has them. It may name those that a smaller fleet lacks.
    pub(super) fn with_written(mut self, written: &'r [(String, RobotId)]) -> Self {
        self.ids
            .extend(written.iter().map(|(name, id)| (name.as_str(), *id)));
        self
    }

    /// All robots of the run.
    pub(super) fn all(&self) -> Vec<RobotId> {
        self.present.clone()
    }

    /// The robots of the list `key`, which must name none twice.
    pub(super) fn robots(&self, key: &str, names: &[String]) -> Result<Vec<RobotId>, Wrong> {
        super::values::named(key, names, |key, name| self.robot(key, name))
    }

    pub(super) fn robot(&self, key: &str, name: &str) -> Result<RobotId, Wrong> {
        let id = self.ids.get(name).copied();
        id.ok_or_else(|| Wrong::new(key, format_args!("there is no robot {name:?}")))
    }
}
