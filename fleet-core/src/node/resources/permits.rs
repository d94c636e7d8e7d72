//! What a node holds of the resources, and what its application can do about them.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::Resources;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::invalid::{Invalid, at_most};
use crate::resource::{Grant, Purpose};
use crate::time::Time;

/// The most resources that one node holds for watched robots.
const MAX_WATCHED: usize = 256;

impl Resources {
    pub(crate) const fn lacks_path(&self) -> bool {
        self.reporter.lacks_path
    }

    /// Tells whether the body may be driving on by itself.
    pub(crate) const fn set_drives_on(&mut self, drives_on: bool) {
        self.reporter.drives_on = drives_on;
    }

    pub(crate) fn permit(&self, purpose: &Purpose, now: Time) -> Option<&Grant> {
        self.requests.get(purpose)?.permit(now)
    }

    /// Whether the robot holds the resource of this `name`, for its way or as its charger.
    pub(crate) fn holds(&self, name: &str, now: Time) -> bool {
        let held = [Purpose::Way, Purpose::Charging].map(|purpose| self.permit(&purpose, now));
        held.iter().flatten().any(|grant| grant.slot(name).is_some())
    }

    /// Whether the lease for the robot's way has ended.
    pub(crate) fn has_lost_way(&self, now: Time) -> bool {
        let way = self.requests.get(&Purpose::Way);
        way.is_some_and(|claim| claim.grant().is_some() && claim.permit(now).is_none())
    }

    /// When the leases for the robot's way and for its charger end.
    pub(crate) fn lease_ends(&self) -> impl Iterator<Item = Time> {
        let end = |purpose| self.requests.get(&purpose)?.lease_end();
        [Purpose::Way, Purpose::Charging].map(end).into_iter().flatten()
    }

    /// Holds `resource` for a watched `robot` for this `span` from `now`.
    pub(crate) fn hold_for(
        &mut self,
        robot: &str,
        resource: &str,
        span: Duration,
        now: Time,
    ) -> Result<(), Invalid> {
        let (key, watched) = (
            (robot.to_string(), resource.to_string()),
            &mut self.requests.watched,
        );
        let count = watched.len() + usize::from(!watched.contains_key(&key));
        at_most("watched robots", count, MAX_WATCHED)?;
        watched.insert(key, now + span);
        self.requests.next = Some(now);
        Ok(())
    }

    /// Frees the resources that `robot` stands in, or only the one that is `meant`. Returns their names.
    pub(crate) fn free(
        &mut self,
        robot: RobotId,
        meant: Option<&str>,
        me: NodeId,
        cx: &mut Context<'_>,
    ) -> Vec<String> {
        let is_meant = |name: &str| meant.is_none_or(|meant| meant == name);
        self.witness.occupants.free(robot.node(), is_meant, me, cx)
    }
}
