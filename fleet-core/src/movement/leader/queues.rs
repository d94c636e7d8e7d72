//! How long robots must expect to wait at each bottleneck, and what that and the barred lanes add to the ways to a stop.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use super::layout::{Bottleneck, Layout};
use crate::graph::{BestFirst, rank_u64};
use crate::ids::RobotId;
use crate::movement::division::Division;
use crate::movement::roadmap::{Floor, Lane, Roadmap};
use crate::sorted::SortedMap;

/// A wait counts in steps of this many seconds, since each change makes robots choose anew.
const STEP: f64 = 5.0;
/// No wait counts as more seconds. A longer one comes from a blockage, and says nothing of how long that will last.
const LONGEST: f64 = 300.0;
/// The mean wait follows the present one within about this many seconds.
const MEMORY: f64 = 60.0;

/// Seconds of waiting.
#[derive(Clone, Default, Debug)]
pub(super) struct Waits {
    /// How long each robot has stood before its next bottleneck.
    robots: SortedMap<RobotId, (Bottleneck, f64)>,
    /// At each bottleneck: now, and in the recent mean.
    bottlenecks: SortedMap<Bottleneck, [f64; 2]>,
}

/// What a survey has found of the bottlenecks.
#[derive(Clone, Debug)]
pub(crate) struct Queues {
    layout: Arc<Layout>,
    /// Seconds for the robots that work in a bottleneck, and for those that pass it.
    at_stops: SortedMap<Bottleneck, u16>,
    on_ways: SortedMap<Bottleneck, u16>,
    /// The centimetres that robots drive in a second, in the mean.
    speed: u32,
}

/// What is added to one way: metres of detour, and seconds of waiting.
pub(crate) type Added = [u16; 2];

/// The centimetres of a way, and its seconds of waiting.
type Found = (u64, u16);

impl Waits {
    /// Takes the robots, each with the bottleneck `ahead` of it, and whether it stands. This time has `passed` since the last call.
    ///
    /// A newcomer must expect to wait as long as the robot that has waited longest (Ibrahim and Whitt 2009, "Real-time delay
    /// estimation based on delay history").
    pub(super) fn note(
        &mut self,
        ahead: impl Iterator<Item = (RobotId, Option<Bottleneck>, bool)>,
        passed: Duration,
    ) {
        let before = core::mem::take(&mut self.robots);
        self.bottlenecks.values_mut().for_each(|[now, _]| *now = 0.0);
        for (robot, bottleneck, stands) in ahead {
            let known = before.get(&robot).copied();
            // A robot in a crowd can lose its way for moments.
            let kept = if stands { known } else { None };
            let Some(bottleneck) = bottleneck.or(kept.map(|(bottleneck, _)| bottleneck)) else {
                continue;
            };
            let more = if stands { passed.as_secs_f64() } else { 0.0 };
            let waited = known
                .filter(|(its, _)| *its == bottleneck)
                .map_or(0.0, |(_, waited)| waited + more);
            self.robots.insert(robot, (bottleneck, waited));
            let [now, _] = self.bottlenecks.entry(bottleneck).or_default();
            *now = now.max(waited).min(LONGEST);
        }
        let share = (passed.as_secs_f64() / MEMORY).min(1.0);
        self.bottlenecks.retain(|_, [now, mean]| {
            *mean += share * (*now - *mean);
            now.max(*mean) > 0.1
        });
    }

    /// For robots of this `speed`. A way is planned minutes ahead, so only the mean counts for it.
    pub(super) fn queues(&self, layout: Arc<Layout>, speed: f64) -> Queues {
        let in_steps = |(bottleneck, seconds): (Bottleneck, f64)| {
            (seconds >= STEP).then(|| (bottleneck, (libm::floor(seconds / STEP) * STEP) as u16))
        };
        let passed = self
            .bottlenecks
            .iter()
            .filter(|(bottleneck, _)| !matches!(bottleneck, Bottleneck::Stop(_)));
        let at_stops = self
            .bottlenecks
            .iter()
            .map(|(bottleneck, [now, mean])| (*bottleneck, now.max(*mean)));
        Queues {
            layout,
            at_stops: at_stops.filter_map(in_steps).collect(),
            on_ways: passed
                .map(|(bottleneck, [_, mean])| (*bottleneck, *mean))
                .filter_map(in_steps)
                .collect(),
            speed: (speed * 100.0) as u32,
        }
    }
}

impl Queues {
    pub(crate) fn is_empty(&self) -> bool {
        self.at_stops.is_empty()
    }

    /// Whether a robot can have to wait on its way to a stop.
    pub(crate) fn are_on_ways(&self) -> bool {
        !self.on_ways.is_empty()
    }

    pub(crate) fn are_on_ways_as(&self, other: &Queues) -> bool {
        self.on_ways == other.on_ways
    }

    /// The seconds of waiting to work at `vertex`.
    pub(crate) fn at(&self, vertex: u32) -> u16 {
        self.at_stops
            .get(&self.layout[vertex].bottleneck)
            .copied()
            .unwrap_or(0)
    }

    /// A detour and a wait together, as metres.
    pub(crate) fn metres(&self, [detour, seconds]: Added) -> u16 {
        narrow(u64::from(detour) + self.centimetres(seconds) / 100)
    }

    /// For each vertex, the centimetres of its shortest way to `goal`, as if no lane were barred. It takes one search.
    pub(crate) fn shortest_to(&self, goal: u32, division: &Division) -> Vec<Option<u64>> {
        let ways = self.search(&division.rules().roadmap, goal, &|_, _| Some(0));
        ways.into_iter().map(|way| Some(way?.0)).collect()
    }

    /// For each vertex, what the barred lanes and the bottlenecks add to its `shortest` way to `goal`, but for the wait there. Nothing
    /// is added where there is no way. It takes one search.
    pub(crate) fn added_to(&self, goal: u32, division: &Division, shortest: &[Option<u64>]) -> Vec<Added> {
        let wait = |number, lane: &Lane| (!division.bars(number)).then(|| self.on_lane(lane, goal));
        let quickest = self.search(&division.rules().roadmap, goal, &wait);
        let added = |(quickest, shortest): (Option<Found>, &Option<u64>)| {
            let ((length, seconds), least) = quickest.zip(*shortest)?;
            Some([narrow((length - least + 50) / 100), seconds])
        };
        let all = quickest.into_iter().zip(shortest);
        all.map(|ways| added(ways).unwrap_or_default()).collect()
    }

    fn centimetres(&self, seconds: u16) -> u64 {
        u64::from(seconds) * u64::from(self.speed)
    }

    /// The seconds at the bottlenecks that `lane` leads into, but for that of the `goal`.
    fn on_lane(&self, lane: &Lane, goal: u32) -> u16 {
        let bottlenecks = |vertex: u32| {
            let zones = self.layout.zones(Floor::Vertex(vertex)).iter();
            zones
                .map(|(zone, _)| Bottleneck::Zone(*zone))
                .chain([self.layout[vertex].bottleneck])
        };
        let is_new = |bottleneck: &Bottleneck| {
            *bottleneck != self.layout[goal].bottleneck && bottlenecks(lane.from).all(|it| it != *bottleneck)
        };
        let mut sum = 0_u16;
        for bottleneck in bottlenecks(lane.to) {
            if let Some(seconds) = self.on_ways.get(&bottleneck)
                && is_new(&bottleneck)
            {
                sum = sum.saturating_add(*seconds);
            }
        }
        sum
    }

    /// For each vertex, its quickest way to `goal`. A lane without a `wait` is barred.
    fn search(
        &self,
        roadmap: &Roadmap,
        goal: u32,
        wait: &dyn Fn(u32, &Lane) -> Option<u16>,
    ) -> Vec<Option<Found>> {
        let mut ways = vec![None; roadmap.vertex_count()];
        let (mut costs, mut waits) = (vec![u64::MAX; ways.len()], vec![0_u16; ways.len()]);
        let mut search = BestFirst::new(&mut costs, rank_u64);
        search.reach(goal, 0);
        while let Some((vertex, cost, _)) = search.pop() {
            let waited = waits[vertex as usize];
            let length = cost - self.centimetres(waited);
            ways[vertex as usize] = Some((length, waited));
            for &number in roadmap.lanes_to(vertex) {
                let lane = roadmap.lane(number);
                if ways[lane.from as usize].is_none()
                    && let Some(wait) = wait(number, &lane)
                {
                    let waited = waited.saturating_add(wait);
                    let cost = length + (lane.length * 100.0 + 0.5) as u64 + self.centimetres(waited);
                    if search.reach(lane.from, cost) {
                        waits[lane.from as usize] = waited;
                    }
                }
            }
        }
        ways
    }
}

fn narrow(metres: u64) -> u16 {
    u16::try_from(metres).unwrap_or(u16::MAX)
}

/// The layout comes with a division, which tells layouts apart.
impl PartialEq for Queues {
    fn eq(&self, other: &Self) -> bool {
        (&self.at_stops, &self.on_ways, self.speed) == (&other.at_stops, &other.on_ways, other.speed)
    }
}

impl Eq for Queues {}

impl Hash for Queues {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.at_stops, &self.on_ways, self.speed).hash(state);
    }
}
