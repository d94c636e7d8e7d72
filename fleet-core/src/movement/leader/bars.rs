//! The lanes that the planner must not take, because of closures, obstacles and robots that will not move.

use alloc::vec::Vec;

use super::seen::Seen;
use crate::movement::kinds::Kinds;
use crate::movement::order::Closure;
use crate::movement::planner::Bars;

/// The lanes that people have closed. To find them takes a look at all lanes.
#[derive(Clone, Default, Debug)]
pub(super) struct ClosedLanes {
    closures: Vec<Closure>,
    lanes: Vec<(u32, u8)>,
    /// Those that are closed to all robots, in order.
    pub(super) to_all: Vec<u32>,
}

impl ClosedLanes {
    pub(super) fn follow(&mut self, closures: &[Closure], kinds: &Kinds) {
        if self.closures == closures {
            return;
        }
        let roadmap = &kinds.rules.roadmap;
        let least = |lane: u32| {
            let is_barred = |radius: f64| closures.iter().any(|closure| closure.bars(roadmap, lane, radius));
            kinds
                .radii()
                .find(|(radius, _)| is_barred(*radius))
                .map(|(_, size)| (lane, size))
        };
        self.lanes = (0..roadmap.lane_count() as u32).filter_map(least).collect();
        self.to_all = Bars::new(self.lanes.clone()).lanes(0).collect();
        self.closures = closures.to_vec();
    }

    /// These lanes, and those near robots that the planner cannot take for standing on a vertex. `apart` has whether it sees each.
    pub(super) fn and_near(&self, all: &[Seen<'_>], apart: &[bool], kinds: &Kinds) -> Bars {
        let mut lanes = self.lanes.clone();
        for (
            Seen {
                base,
                tracked,
                is_fixed,
                ..
            },
            is_apart,
        ) in all.iter().zip(apart)
        {
            lanes.extend(kinds.lanes_sighted(base));
            if !*is_apart || (*is_fixed && !base.steps.is_empty()) {
                lanes.extend(kinds.lanes_held(base, tracked.planned_radius(base, kinds)));
            }
        }
        Bars::new(lanes)
    }
}

/// The `barred` and the `avoided` lanes, and the ways into and out of zones that these spoil.
pub(super) fn for_planner(
    barred: &Bars,
    mut avoided: Vec<(u32, u8)>,
    all: &[Seen<'_>],
    kinds: &Kinds,
) -> Bars {
    let zones = &kinds.zones;
    avoided.extend(barred.all());
    // The planner does not see the lanes within a zone. No robot may enter one that it might not get across.
    let within = avoided
        .iter()
        .map(|(lane, size)| (zones.planned.lane(*lane), *size));
    let within = within.filter(|(lane, _)| lane.from == lane.to);
    let entrances = within.flat_map(|(lane, size)| {
        zones
            .planned
            .lanes_to(lane.to)
            .iter()
            .map(move |lane| (*lane, size))
    });
    let mut closed: Vec<(u32, u8)> = entrances.chain(avoided.iter().copied()).collect();
    let inside = all
        .iter()
        .filter_map(|seen| Some((seen.base.end()?, seen.kind())));
    closed.extend(exits_out_of_reach(inside, &[barred], kinds));
    Bars::new(closed)
}

/// The way of a robot of this `kind` between two vertices of a zone for one. It takes no lane that is too narrow, or in `bars`.
pub(super) fn way_across(ends: [u32; 2], kind: u8, bars: &[&Bars], kinds: &Kinds) -> Option<Vec<u32>> {
    let size = kinds.mix.size(kind);
    let is_barred = |lane| kinds.mix.is_shut(lane, kind) || bars.iter().any(|bars| bars.has(lane, size));
    kinds.zones.across(&kinds.rules.roadmap, ends, &is_barred)
}

/// The lanes out of zones for one to which the robot inside has no way. Each of the `robots` is a vertex and a kind.
pub(super) fn exits_out_of_reach(
    robots: impl Iterator<Item = (u32, u8)>,
    bars: &[&Bars],
    kinds: &Kinds,
) -> Vec<(u32, u8)> {
    let (zones, has_bars) = (&kinds.zones, bars.iter().any(|bars| !bars.all().is_empty()));
    let mut found = Vec::new();
    for (vertex, kind) in robots.filter(|(vertex, kind)| (has_bars || *kind > 0) && zones.contain(*vertex)) {
        let way = |lane: u32| way_across([vertex, kinds.rules.roadmap.lane(lane).from], kind, bars, kinds);
        let exits = zones.planned.lanes_from(zones.hub(vertex)).iter();
        found.extend(exits.filter(|lane| way(**lane).is_none()).map(|lane| (*lane, 0)));
    }
    found
}
