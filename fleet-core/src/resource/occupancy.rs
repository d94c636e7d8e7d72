//! The bodies that one witness knows in the resources, whether they have a lease or not.

use alloc::string::String;
use alloc::vec::Vec;

use super::presence::{Presence, PresenceRecord, Stamp};
use super::{Grant, Kind, Resource, find};
use crate::ids::NodeId;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Occupancy {
    robots: SortedMap<NodeId, Presence>,
}

/// A robot that stands in a resource, or may stand there.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Occupant<'a> {
    pub(crate) robot: NodeId,
    pub(crate) resource: &'a str,
    /// One bit for each slot that it keeps. None if it came without a grant.
    pub(super) slots: u64,
    /// Whether it has reported that it is inside.
    pub(super) stands: bool,
    /// The stamp of its latest report.
    pub(super) reported: Stamp,
    /// Since when it has been there without a lease.
    pub(crate) lapsed: Option<Time>,
    /// Whether nobody knows when it will leave.
    pub(crate) is_stuck: bool,
}

/// A witness keeps records of this many robots, in these resources.
#[derive(Clone, Copy)]
pub(crate) struct Bounds<'a> {
    pub(crate) robots: usize,
    pub(crate) resources: &'a [Resource],
}

impl Occupancy {
    pub(crate) fn recover(&mut self, PresenceRecord(robot, presence): PresenceRecord) {
        self.robots.insert(robot, presence);
    }

    /// Robots that are outside are left out, so that earlier builds can open the journal of an empty site.
    pub(crate) fn memory(&self) -> impl Iterator<Item = PresenceRecord> + '_ {
        let inside = self.robots.iter().filter(|(_, presence)| !presence.is_outside());
        inside.map(|(robot, presence)| PresenceRecord(*robot, presence.clone()))
    }

    pub(crate) fn get(&self, robot: NodeId) -> Option<&Presence> {
        self.robots.get(&robot)
    }

    pub(crate) fn occupants(&self) -> impl Iterator<Item = Occupant<'_>> {
        let robots = self.robots.iter().filter(|_| !planted::is(Bug::ForgetBodies));
        robots.flat_map(|(robot, presence)| {
            presence.occupied().map(|(resource, mark)| Occupant {
                robot: *robot,
                resource,
                slots: mark.slots,
                stands: mark.stands,
                reported: presence.reported(),
                lapsed: None,
                is_stuck: false,
            })
        })
    }

    /// Whether there is room for a record of `robot`. A robot that is outside gives way.
    pub(crate) fn make_room(&mut self, robot: NodeId, limit: usize) -> bool {
        if self.robots.len() < limit || self.robots.contains_key(&robot) {
            return true;
        }
        let outside = self.robots.iter().find(|(_, presence)| presence.is_outside());
        let outside = outside.map(|(robot, _)| *robot);
        outside.is_some_and(|robot| self.robots.remove(&robot).is_some())
    }

    /// Whether the bodies leave room for `grant`. `asker` is the robot that claims it, and when it began to ask.
    pub(crate) fn admits(
        &self,
        asker: Option<(NodeId, Stamp)>,
        grant: &Grant,
        resources: &[Resource],
    ) -> bool {
        grant.slots.iter().all(|slot| {
            let there = self.occupants().filter(|it| it.resource == slot.resource);
            let (own, others): (Vec<_>, Vec<_>) =
                there.partition(|it| asker.is_some_and(|(robot, _)| robot == it.robot));
            // A robot stands still while it asks, so a report from that time is still true.
            let is_fresh = asker.is_some_and(|(robot, since)| {
                self.get(robot)
                    .is_some_and(|presence| presence.reported() >= since)
            });
            find(resources, &slot.resource).is_some_and(|resource| {
                (is_fresh && own.iter().any(|own| own.may_leave(resource)))
                    || (others.len() < resource.capacity as usize
                        && others.iter().all(|other| (other.slots >> slot.number) & 1 == 0))
            })
        })
    }

    /// Notes a grant, and returns what must be stored before the answer leaves. A renewal needs nothing new.
    pub(crate) fn grant(
        &mut self,
        robot: NodeId,
        stamp: Stamp,
        grant: &Grant,
        is_new: bool,
    ) -> Option<PresenceRecord> {
        let presence = self.robots.entry(robot).or_default();
        let mut granted = Presence::default();
        granted.grant(stamp, grant);
        (is_new || !presence.covers(&granted)).then(|| {
            presence.grant(stamp, grant);
            PresenceRecord(robot, presence.clone())
        })
    }

    pub(crate) fn report(
        &mut self,
        robot: NodeId,
        stamp: Stamp,
        resources: &SortedMap<String, bool>,
        bounds: Bounds<'_>,
    ) -> Option<PresenceRecord> {
        self.change(robot, bounds, |presence| presence.report(stamp, resources))
    }

    pub(crate) fn narrow(
        &mut self,
        robot: NodeId,
        stamp: Stamp,
        claimed: &SortedMap<String, u64>,
        bounds: Bounds<'_>,
    ) -> Option<PresenceRecord> {
        self.change(robot, bounds, |presence| presence.narrow(stamp, claimed))
    }

    pub(crate) fn join(
        &mut self,
        robot: NodeId,
        copy: &Presence,
        bounds: Bounds<'_>,
    ) -> Option<PresenceRecord> {
        self.change(robot, bounds, |presence| presence.join(copy))
    }

    pub(crate) fn free(
        &mut self,
        robot: NodeId,
        names: &[String],
        bounds: Bounds<'_>,
    ) -> Option<PresenceRecord> {
        self.change(robot, bounds, |presence| {
            names.iter().for_each(|name| presence.free(name))
        })
    }

    /// Returns what must be stored. Later stamps alone are not: they come with each heartbeat.
    fn change(
        &mut self,
        robot: NodeId,
        bounds: Bounds<'_>,
        change: impl FnOnce(&mut Presence),
    ) -> Option<PresenceRecord> {
        if !self.make_room(robot, bounds.robots) {
            return None;
        }
        let presence = self.robots.entry(robot).or_default();
        let before = presence.clone();
        change(presence);
        presence.fit(bounds.resources);
        let is_same = before.covers(presence) && presence.covers(&before);
        (!is_same).then(|| PresenceRecord(robot, presence.clone()))
    }
}

impl Occupant<'_> {
    pub(crate) const fn keeps_several_slots(&self) -> bool {
        self.slots.count_ones() > 1
    }

    /// A robot that is inside gets a lease whoever else stands there, or two of them would block each other for ever.
    /// It adds no body. To leave a charger it needs no lease.
    pub(super) fn may_leave(&self, resource: &Resource) -> bool {
        self.stands && resource.kind != Kind::Charger
    }
}
