//! Where a robot's body stands or may stand, as the robot reports it and the witnesses keep it.
//!
//! These types are formats: enums get new variants at the end only.

use alloc::string::String;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Grant, Resource, find};
use crate::ids::NodeId;
use crate::sorted::SortedMap;
use crate::time::Time;

/// The kind of frame that holds a [`PresenceMessage`].
pub(crate) const PRESENCE_KIND: u8 = 71;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum PresenceMessage {
    /// From a robot to the witnesses.
    Report(Stamp, Position),
    /// A witness asks a robot for a report that is later than this stamp.
    Ask(Stamp),
    /// From one witness to another, which answers with `Copied`.
    Copy(NodeId, Presence),
    /// What the witness with this restart count knows after a `Copy`.
    Copied(u32, NodeId, Presence),
    /// A witness asks a robot which resources of the fleet's settings it knows.
    AskVersion,
    /// The robot's restart count, and the version of the settings that has last changed its resources.
    Version(u32, u64),
    /// A witness that keeps several slots of one resource for a robot asks for `Slots`.
    AskSlots,
    /// One bit for each slot that the robot has claimed since it was last outside of the resource.
    Slots(Stamp, SortedMap<String, u64>),
}

/// Orders what one robot has said: its restart count, then its own clock.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename = "PresenceStamp")] // The recorded formats have another `Stamp`.
pub(crate) struct Stamp {
    pub(crate) boot: u32,
    pub(crate) at: Time,
}

/// What a robot reports of its body.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Position {
    /// The resources that the body stands in (`true`), or may enter (`false`). `None` without a pose.
    pub(crate) resources: Option<SortedMap<String, bool>>,
    pub(crate) stall: Option<Stall>,
}

/// Why a robot will not get anywhere by itself.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Stall {
    /// It must not move, or it cannot.
    Stands,
    /// The map has no path to its goal.
    NoPath,
}

/// What a witness knows of one robot's body. Only the robot's report or a person takes a resource out of it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Presence {
    /// The latest report. The robot was then in no resource but those with a mark of this stamp or a later one.
    reported: Stamp,
    marks: SortedMap<String, Mark>,
}

/// What a witness stores about a robot's body, in [`Entry::Presence`](crate::ledger::Entry::Presence).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct PresenceRecord(pub(crate) NodeId, pub(crate) Presence);

/// One robot in one resource. With no slot, and unless it `stands`, the robot has only claimed the resource.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Mark {
    stamp: Stamp,
    /// A person has freed the resource of all marks before this stamp.
    freed: Stamp,
    /// One bit for each slot that the robot was granted since it was last outside.
    pub(super) slots: u64,
    /// Whether the latest report has the body inside.
    pub(super) stands: bool,
}

impl Default for Position {
    fn default() -> Self {
        Position {
            resources: Some(SortedMap::new()),
            stall: None,
        }
    }
}

impl Mark {
    const fn occupies(&self) -> bool {
        self.slots != 0 || self.stands
    }
}

impl Presence {
    /// The resources that the robot keeps from others.
    pub(super) fn occupied(&self) -> impl Iterator<Item = (&String, &Mark)> {
        self.marks.iter().filter(|(_, mark)| mark.occupies())
    }

    pub(crate) fn is_outside(&self) -> bool {
        self.occupied().next().is_none()
    }

    pub(super) const fn reported(&self) -> Stamp {
        self.reported
    }

    /// The highest stamp. Only a later report can change all of this record.
    pub(crate) fn latest(&self) -> Stamp {
        let stamps = self.marks.values().map(|mark| mark.stamp);
        stamps.fold(self.reported, Stamp::max)
    }

    /// Whether this record keeps all from others that `other` keeps.
    pub(crate) fn covers(&self, other: &Presence) -> bool {
        other.occupied().all(|(name, theirs)| {
            let mine = self.marks.get(name);
            mine.is_some_and(|mine| mine.occupies() && theirs.slots & !mine.slots == 0)
        })
    }

    /// Drops what the site does not have. This bounds what a witness keeps.
    pub(super) fn fit(&mut self, resources: &[Resource]) {
        self.marks.retain(|name, _| find(resources, name).is_some());
    }

    /// Notes a grant for the request of this `stamp`. A request that is older than a report counts all the same: a
    /// needless mark costs one question.
    pub(super) fn grant(&mut self, stamp: Stamp, grant: &Grant) {
        for slot in &grant.slots {
            let mark = self.marks.entry(slot.resource.clone()).or_default();
            mark.stamp = mark.stamp.max(stamp).max(self.reported);
            mark.slots |= slot.bit();
        }
    }

    pub(super) fn report(&mut self, stamp: Stamp, resources: &SortedMap<String, bool>) {
        if stamp < self.reported {
            return;
        }
        self.reported = stamp;
        self.marks.retain(|name, mark| {
            mark.stands = false;
            mark.stamp >= stamp || resources.contains_key(name)
        });
        for (name, stands) in resources {
            let mark = self.marks.entry(name.clone()).or_default();
            (mark.stamp, mark.stands) = (mark.stamp.max(stamp), *stands && stamp >= mark.freed);
        }
    }

    /// Drops the slots of earlier visits. A mark that is as late as `stamp` may have a slot that the robot claimed since.
    pub(super) fn narrow(&mut self, stamp: Stamp, claimed: &SortedMap<String, u64>) {
        for (name, slots) in claimed {
            if let Some(mark) = self.marks.get_mut(name).filter(|mark| mark.stamp < stamp) {
                mark.slots &= slots;
            }
        }
    }

    /// The robot is not in this resource, whatever it has said so far.
    pub(super) fn free(&mut self, name: &str) {
        if let Some(mark) = self.marks.get_mut(name) {
            mark.stamp.at = mark.stamp.at + Duration::from_micros(1);
            (mark.freed, mark.slots, mark.stands) = (mark.stamp, 0, false);
        }
    }

    /// Adds what another witness knows.
    pub(super) fn join(&mut self, other: &Presence) {
        let reported = self.reported.max(other.reported);
        for (name, theirs) in &other.marks {
            let mine = self.marks.entry(name.clone()).or_default();
            (mine.stamp, mine.freed, mine.slots, mine.stands) = {
                let freed = mine.freed.max(theirs.freed);
                let sides = [(*mine, self.reported), (*theirs, other.reported)];
                let valid = || sides.iter().filter(|(mark, _)| mark.stamp >= freed);
                (
                    mine.stamp.max(theirs.stamp),
                    freed,
                    valid().fold(0, |slots, (mark, _)| slots | mark.slots),
                    valid().any(|(mark, of)| mark.stands && *of == reported),
                )
            };
        }
        let is_behind = self.reported < reported;
        self.marks.retain(|name, mark| {
            mark.stands &= !is_behind || other.marks.contains_key(name);
            mark.stamp >= reported
        });
        self.reported = reported;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resource::Slot;

    fn at(second: u64) -> Stamp {
        let at = Time::from_secs(second);
        Stamp { boot: 1, at }
    }

    fn granted(second: u64) -> Presence {
        let (resource, mut presence) = ("bay".into(), Presence::default());
        let slots = alloc::vec![Slot { resource, number: 1 }];
        presence.grant(at(second), &Grant { slots, epoch: 1 });
        presence
    }

    fn reported(second: u64, stands: Option<bool>) -> Presence {
        let mut presence = Presence::default();
        let resources = stands.map(|stands| ("bay".into(), stands));
        presence.report(at(second), &resources.into_iter().collect());
        presence
    }

    /// The slots that are occupied after the two have met, in either order.
    fn joined(a: &Presence, b: &Presence) -> Option<u64> {
        let (mut one, mut other) = (a.clone(), b.clone());
        one.join(b);
        other.join(a);
        assert_eq!(one, other);
        one.occupied().next().map(|(_, mark)| mark.slots)
    }

    #[test]
    fn only_a_later_report_without_the_resource_ends_a_grant() {
        assert_eq!(joined(&granted(5), &reported(4, None)), Some(0b10));
        assert_eq!(joined(&granted(5), &reported(5, None)), Some(0b10));
        assert_eq!(joined(&granted(5), &reported(6, Some(false))), Some(0b10));
        assert_eq!(joined(&granted(5), &reported(6, None)), None);
        assert_eq!(joined(&reported(5, Some(true)), &reported(6, Some(false))), None);
    }

    #[test]
    fn only_a_later_word_of_the_robot_drops_a_slot() {
        let claimed = [("bay".into(), 0b100)].into_iter().collect();
        for (second, kept) in [(4, Some(0b10)), (5, Some(0b10)), (6, None)] {
            let mut presence = granted(5);
            presence.narrow(at(second), &claimed);
            assert_eq!(joined(&presence, &presence), kept);
        }
    }

    #[test]
    fn a_person_frees_the_past_and_not_the_future() {
        let mut freed = granted(5);
        freed.free("bay");
        assert_eq!(joined(&freed, &granted(5)), None);
        assert_eq!(joined(&freed, &reported(5, Some(true))), None);
        assert_eq!(joined(&freed, &granted(6)), Some(0b10));
        assert_eq!(joined(&freed, &reported(6, Some(true))), Some(0));
    }
}
