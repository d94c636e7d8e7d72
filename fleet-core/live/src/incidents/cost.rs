//! What an incident costs: the robots and the tasks that it holds up.

use std::collections::{BTreeMap, BTreeSet};

use fleet_site::protocol::Incident;

use super::groups::{Group, STANDING};
use crate::shapes::Fleet;

/// Counts what the incidents of one overview hold up.
pub(super) struct Costs<'a> {
    /// How many tasks each robot has.
    tasks: BTreeMap<&'a str, usize>,
    active: usize,
    /// Whether most robots are silent. Each of them may have an incident of its own, which alone would look small.
    are_most_silent: bool,
}

impl<'a> Costs<'a> {
    pub(super) fn of(fleet: &'a Fleet) -> Self {
        let tasks = fleet
            .robots
            .iter()
            .map(|(name, .., tasks, _, _)| (name.as_str(), *tasks));
        let silent = fleet
            .robots
            .iter()
            .filter(|(_, _, _, silence, ..)| silence.is_some());
        Costs {
            are_most_silent: 2 * silent.count() > fleet.robots.len(),
            tasks: tasks.collect(),
            active: fleet.active,
        }
    }

    /// Writes the cost of `group` into its `incident`.
    pub(super) fn add_to(&self, incident: &mut Incident, group: &Group<'_>) {
        let standing = group
            .parts
            .iter()
            .filter(|part| STANDING.contains(&&*part.trouble.id));
        let robots = standing
            .flat_map(|part| &part.subjects)
            .map(|robot| robot.name.as_str());
        let robots = BTreeSet::from_iter(robots);
        let owned: usize = robots.iter().filter_map(|robot| self.tasks.get(robot)).sum();
        let total = |id: &str| {
            let part = group.parts.iter().find(|part| part.trouble.id == id);
            part.map_or(0, super::groups::Part::total)
        };
        // The tasks that wait for a person mostly still belong to their robots.
        let tasks = (owned.max(total("needs-person")) + total("unreachable")).min(self.active);
        // A single task is a small matter, also if the fleet has no other.
        let has_most_tasks = tasks > 1 && 2 * tasks > self.active;
        let has_most_robots = !self.tasks.is_empty() && 2 * robots.len() > self.tasks.len();
        let is_outage = self.are_most_silent && total("silent") > 0;
        incident.critical = has_most_robots || has_most_tasks || is_outage || total("no-majority") > 0;
        (incident.held_robots, incident.held_tasks) = (robots.len(), tasks);
    }
}
