//! Turns the surveys of the floor into [`Holdups`], for the stops that matter most.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use crate::holdup::{Holdup, Holdups, WayTable};
use crate::message::briefing::WAYS_PERIOD;
use crate::movement::{Added, Division, Queues};
use crate::place::Place;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Stop;
use crate::time::Time;
use crate::travel::HeldUp;

/// One call searches the ways from this many vertices, and does half of one stop's work at least. So the leader does not fall silent.
const VERTICES: usize = 50_000;
/// What a usual core needs to search the ways from one vertex, and to look up a stop or a start.
const VERTEX: Duration = Duration::from_nanos(600);
const PLACE: Duration = Duration::from_nanos(1300);

/// Empty without traffic control, and at a witness that does not lead.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Trouble {
    floor: Option<Surveyed>,
    /// For each stop, what is added to the way from each vertex. Empty if nothing is.
    ways: SortedMap<Place, Arc<[Added]>>,
    /// The stops whose ways were searched with older queues.
    stale: SortedSet<Place>,
    /// The shortest ways to the vertex whose search is half done.
    shortest: Option<(u32, Vec<Option<u64>>)>,
    /// Counts the changes of the ways that robots should hear of at once.
    edition: u64,
    /// Whether the last survey has divided a large roadmap anew, which is enough work for one call.
    has_divided: bool,
    holdups: Option<Arc<Holdups>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Surveyed {
    division: Arc<Division>,
    queues: Queues,
    /// The queues with which ways are searched, and when they were taken.
    searched: (Queues, Time),
}

impl Surveyed {
    fn holds_up_ways(&self) -> bool {
        self.division.has_bars() || self.searched.0.are_on_ways()
    }

    fn vertex_for(&self, stop: Place) -> Option<u32> {
        self.division.rules().vertex_for(stop.point()?)
    }

    fn wait_at(&self, stop: Place) -> u16 {
        self.vertex_for(stop).map_or(0, |vertex| self.queues.at(vertex))
    }
}

impl Trouble {
    /// Whether the floor holds up no robot.
    pub(crate) fn is_none(&self) -> bool {
        let is_free = |floor: &Surveyed| floor.queues.is_empty() && !floor.holds_up_ways();
        self.floor.as_ref().is_none_or(is_free)
    }

    pub(crate) fn has_bars(&self) -> bool {
        self.floor.as_ref().is_some_and(|floor| floor.division.has_bars())
    }

    pub(crate) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.holdups.as_ref()
    }

    pub(crate) const fn edition(&self) -> u64 {
        self.edition
    }

    /// Takes the findings of a survey. Returns whether other lanes are barred now.
    pub(super) fn see(&mut self, found: Option<(Arc<Division>, Queues)>, now: Time) -> bool {
        let (had_bars, before) = (self.has_bars(), self.floor.take());
        let is_new = before.as_ref().map(|it| &it.division) != found.as_ref().map(|(division, _)| division);
        self.shortest.take_if(|_| is_new);
        self.has_divided = is_new
            && found
                .as_ref()
                .is_some_and(|(division, _)| division.vertex_count() > VERTICES);
        if let Some((division, queues)) = found {
            let is_kept = |(known, at): &(Queues, Time)| {
                !is_new && (now.since(*at) < WAYS_PERIOD || known.are_on_ways_as(&queues))
            };
            let searched = before.map(|it| it.searched).filter(is_kept).unwrap_or_else(|| {
                self.stale = self.ways.keys().copied().collect();
                (queues.clone(), now)
            });
            self.floor = Some(Surveyed {
                division,
                queues,
                searched,
            });
        }
        if is_new || !self.floor.as_ref().is_some_and(Surveyed::holds_up_ways) {
            self.edition += u64::from(!self.ways.is_empty() || (is_new && self.has_bars()));
            (self.ways, self.stale) = Default::default();
        }
        if self.is_none() {
            self.holdups = None;
        }
        is_new && (had_bars || self.has_bars())
    }

    /// Measures for the `most` first of these `stops`, and for robots that set out from these `starts`. Returns about how long
    /// a usual core needs for that.
    pub(super) fn measure(
        &mut self,
        stops: &[Place],
        starts: impl Iterator<Item = Place>,
        most: usize,
    ) -> Duration {
        let vertices = self.search_ways(stops, most);
        let Some(floor) = &self.floor else {
            return Duration::ZERO;
        };
        let mut places = stops.len();
        let starts = starts.inspect(|_| places += 1);
        let queue = |stop: &Place| (*stop, floor.queues.metres([0, floor.wait_at(*stop)]));
        let queues = stops.iter().map(queue).filter(|(_, metres)| *metres > 0);
        let holdups = Holdups::new(Arc::new(self.table(floor, starts)), queues.take(most).collect());
        // Plans compare the addresses first.
        if holdups != self.holdups {
            self.holdups = holdups;
        }
        VERTEX * vertices as u32 + PLACE * places as u32
    }

    /// Returns how many vertices it has searched.
    fn search_ways(&mut self, stops: &[Place], most: usize) -> usize {
        let Some(floor) = self.floor.as_ref().filter(|floor| floor.holds_up_ways()) else {
            return 0;
        };
        // The next task may have a former stop again.
        let (mut known, was_stale) = (core::mem::take(&mut self.ways), !self.stale.is_empty());
        let former: Vec<Place> = known
            .keys()
            .copied()
            .filter(|stop| !stops.contains(stop))
            .collect();
        let (vertices, least) = (floor.division.vertex_count(), usize::from(!self.has_divided));
        let (queues, division) = (&floor.searched.0, &floor.division);
        let allowed = (2 * (VERTICES / vertices)).max(least);
        let mut searches = allowed;
        for &stop in stops.iter().chain(&former).take(most) {
            let mut ways = known.remove(&stop);
            // A stop takes two searches, and on a large roadmap the second one has to wait for the next call.
            while searches > 0 && (self.stale.contains(&stop) || ways.is_none()) {
                searches -= 1;
                let found = match (floor.vertex_for(stop), self.shortest.take()) {
                    (Some(goal), Some((its, shortest))) if its == goal => {
                        queues.added_to(goal, division, &shortest)
                    }
                    (Some(goal), _) => {
                        self.shortest = Some((goal, queues.shortest_to(goal, division)));
                        continue;
                    }
                    (None, _) => {
                        searches = searches.saturating_sub(1);
                        Vec::new()
                    }
                };
                let adds_some = found.iter().any(|added| *added != [0; 2]);
                ways = Some(if adds_some { found } else { Vec::new() }.into());
                self.stale.remove(&stop);
            }
            self.ways.extend(ways.map(|ways| (stop, ways)));
        }
        self.stale.retain(|stop| self.ways.contains_key(stop));
        self.edition += u64::from(was_stale && self.stale.is_empty());
        (allowed - searches) * vertices / 2
    }

    fn table(&self, floor: &Surveyed, starts: impl Iterator<Item = Place>) -> WayTable {
        if self.ways.values().all(|ways| ways.is_empty()) {
            return WayTable::default();
        }
        let row = |from: Place| {
            let vertex = floor.division.vertex_near(from);
            let metres = |ways: &Arc<[Added]>| floor.searched.0.metres(added(ways, vertex));
            let row: Vec<u16> = self.ways.values().map(metres).collect();
            (
                from,
                if row.iter().all(|metres| *metres == 0) {
                    Vec::new()
                } else {
                    row
                },
            )
        };
        let places: SortedSet<Place> = self.ways.keys().copied().chain(starts).collect();
        WayTable {
            stops: self.ways.keys().copied().collect(),
            rows: places.into_iter().map(row).collect(),
        }
    }

    /// The parts of what holds up a robot on its way `from` there through these `stops`.
    pub(super) fn explain(&self, mut from: Place, stops: &[Stop], travel: &mut HeldUp<'_>) -> Holdup {
        let mut sum = Holdup::default();
        let Some(floor) = &self.floor else { return sum };
        for stop in stops.iter().map(|stop| stop.place) {
            if !from.is_at(stop) {
                let ways = travel.stand_in_for(stop).and_then(|stop| self.ways.get(&stop));
                let [detour, seconds] =
                    added(ways.map_or(&[], |ways| ways), floor.division.vertex_near(from));
                sum.detour += u32::from(detour);
                sum.queue += u32::from(seconds) + u32::from(floor.wait_at(stop));
            }
            from = stop;
        }
        sum
    }
}

fn added(ways: &[Added], from: Option<u32>) -> Added {
    from.and_then(|from| ways.get(from as usize))
        .copied()
        .unwrap_or_default()
}
