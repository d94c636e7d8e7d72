//! A robot as the planner sees it in one step.

use alloc::vec::Vec;

use super::robots::Tracked;
use crate::ids::RobotId;
use crate::movement::kinds::Kinds;
use crate::movement::roadmap::{Floor, Roadmap};
use crate::movement::table::Base;
use crate::sorted::SortedMap;

pub(super) struct Seen<'a> {
    pub(super) robot: RobotId,
    pub(super) base: &'a Base,
    pub(super) tracked: &'a mut Tracked,
    pub(super) is_fixed: bool,
    /// Whether it is fixed only because its body takes too long for a step.
    pub(super) is_held_up: bool,
}

impl Seen<'_> {
    /// The vertex after its planned moves.
    pub(super) fn end(&self, roadmap: &Roadmap) -> Option<u32> {
        let planned = self
            .tracked
            .horizon
            .back()
            .map(|(_, lane)| roadmap.lane(*lane).to);
        planned.or(self.base.end())
    }

    /// The lanes that it holds, and those that are planned for it.
    pub(super) fn lanes(&self) -> impl Iterator<Item = u32> {
        let planned = self.tracked.horizon.iter().map(|(_, lane)| *lane);
        self.base.lanes().chain(planned)
    }

    pub(super) fn kind(&self) -> u8 {
        self.tracked.kind.unwrap_or(0)
    }

    pub(super) fn steps_ahead(&self) -> usize {
        self.base.steps.len() + self.tracked.horizon.len()
    }

    /// Whether it drives a stretch or a straight way that is longer than the rules want it to have `ahead`.
    pub(super) fn is_on_stretch(&self, ahead: usize) -> bool {
        self.tracked.stops_at_ends && !self.is_fixed && self.base.steps.len() > ahead
    }
}

/// For each robot, whether its base ends on a vertex that is clear of the ends of those before it. The others are fixed.
///
/// Ends conflict only where people have put robots too near to each other.
pub(super) fn keep_apart(all: &mut [Seen<'_>], kinds: &Kinds) -> Vec<bool> {
    let (mut ends, mix) = (SortedMap::new(), &kinds.mix);
    let is_apart = |seen: &mut Seen<'_>| {
        let place = seen.base.end().zip(seen.tracked.kind);
        let place = place.map(|(end, kind)| (Floor::Vertex(kinds.zones.hub(end)), mix.size(kind)));
        let place = place.filter(|&(end, own)| {
            let is_near_one_of = |size: u8| {
                let conflicts = mix.between(own, size).conflicts(end).iter();
                let mut vertices = conflicts.take_while(|floor| matches!(floor, Floor::Vertex(_)));
                vertices.any(|other| ends.get(other) == Some(&size))
            };
            !ends.contains_key(&end) && !(0..=mix.largest()).any(is_near_one_of)
        });
        ends.extend(place);
        seen.is_fixed |= place.is_none();
        place.is_some()
    };
    all.iter_mut().map(is_apart).collect()
}
