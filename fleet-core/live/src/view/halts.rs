//! The halts in force.

use std::collections::BTreeSet;

use fleet_core::halt::Halt;
use fleet_core::membership::HaltState;
use fleet_site::protocol::HaltRecord;

use super::View;

impl View<'_> {
    pub(super) fn halts(&self) -> Vec<HaltRecord> {
        let record = |halt: &Halt| {
            let mut record = HaltRecord::listed_by(halt, self.node);
            record.robots = halt.robots().map(|robot| self.names.robot(robot)).collect();
            record.resumed = halt.released().map(|robot| self.names.robot(robot)).collect();
            record
        };
        self.node.halts().iter().map(record).collect()
    }

    /// The robots under a halt whose bodies have not reported that they stand still.
    pub(super) fn unreported(&self) -> Vec<String> {
        let halts = self.node.halts();
        if halts.is_empty() {
            return Vec::new();
        }
        // Some have not reported since this node started.
        let mut robots = BTreeSet::from_iter(self.node.holders(self.now));
        robots.extend(halts.iter().flat_map(Halt::robots));
        robots.extend(self.roster.members().map(|member| member.robot().id()));
        robots
            .into_iter()
            .filter(|robot| !self.roster.is_retired(*robot))
            .filter(|robot| matches!(self.node.halt_of(*robot), HaltState::Halting | HaltState::Halted))
            .filter(|robot| !self.node.stands_still(*robot))
            .map(|robot| self.names.robot(robot))
            .collect()
    }
}
