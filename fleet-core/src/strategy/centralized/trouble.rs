//! Measures the detours and queues on the ways of the tasks that have not begun, for bids and for the plan.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::holdup::Holdups;
use crate::movement::Division;
use crate::place::{Place, Point};
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::travel::{PlaceError, Travel};

/// One call finds the detours from this many vertices, and to one stop at least. So the leader does not fall silent.
const VERTICES: usize = 50_000;

/// Empty without traffic control, and at a witness that does not lead.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Trouble {
    division: Option<Arc<Division>>,
    /// The seconds of the queue at a vertex.
    queues: SortedMap<u32, u16>,
    /// For each stop, the metres of the detour from each vertex. Empty if none has one.
    detours: SortedMap<Place, Arc<[u16]>>,
    /// The first stops of the open tasks, and what holds up all robots alike.
    firsts: SortedSet<Place>,
    shared: Holdups,
}

impl Trouble {
    /// Whether the floor can hold up no robot.
    pub(super) fn is_none(&self) -> bool {
        self.queues.is_empty() && !self.has_bars()
    }

    pub(super) fn has_bars(&self) -> bool {
        self.division.as_ref().is_some_and(|division| division.has_bars())
    }

    /// Takes the findings of a survey. Returns whether there are other detours now.
    pub(super) fn see(&mut self, division: Option<&Arc<Division>>, queues: SortedMap<u32, u16>) -> bool {
        let (had_bars, is_new) = (self.has_bars(), division != self.division.as_ref());
        if is_new {
            self.division = division.cloned();
            self.detours.clear();
        }
        self.queues = queues;
        if is_new || self.is_none() {
            (self.firsts, self.shared) = Default::default();
        }
        is_new && (had_bars || self.has_bars())
    }

    /// Measures for the `open` tasks, and for the `held` ones that the plan may move. Keeps the `most` holdups of each kind.
    pub(super) fn measure(&mut self, open: &[&Task], held: &[&Task], most: usize) {
        let Some(division) = self.division.clone() else {
            return;
        };
        if division.has_bars() {
            // Only the way to a first stop depends on the robot.
            let firsts = open.iter().chain(held).map(|task| &task.stops()[0]);
            let later = open.iter().chain(held).flat_map(|task| &task.stops()[1..]);
            self.find_detours(&division, firsts.chain(later).map(|stop| stop.place));
        }
        let mut shared = Holdups::default();
        for stops in open.iter().map(|task| task.stops()) {
            for leg in stops.windows(2).map(|pair| (pair[0].place, pair[1].place)) {
                if shared.legs.len() < most && self.has_detours(leg.1) && !shared.legs.contains_key(&leg) {
                    shared.legs.extend(
                        self.detour(self.vertex_near(leg.0), leg.1)
                            .map(|metres| (leg, metres)),
                    );
                }
            }
            for stop in stops.iter().filter(|_| !self.queues.is_empty()) {
                let queue = vertex_for(&division, stop.place).and_then(|vertex| self.queues.get(&vertex));
                if shared.queues.len() < most {
                    shared.queues.extend(queue.map(|seconds| (stop.place, *seconds)));
                }
            }
        }
        let firsts = open.iter().map(|task| task.stops()[0].place);
        let firsts: SortedSet<Place> = firsts.filter(|stop| self.has_detours(*stop)).collect();
        (self.firsts, self.shared) = (firsts.into_iter().take(most).collect(), shared);
    }

    fn find_detours(&mut self, division: &Division, stops: impl Iterator<Item = Place>) {
        let mut known = core::mem::take(&mut self.detours);
        let mut searches = (VERTICES / division.vertex_count()).max(1);
        for stop in stops {
            if self.detours.len() == Holdups::MOST {
                break;
            }
            if let Some(detours) = known.remove(&stop) {
                self.detours.insert(stop, detours);
            } else if searches > 0 && !self.detours.contains_key(&stop) {
                searches -= 1;
                let detours = vertex_for(division, stop).map(|goal| division.detours_to(goal));
                let detours = detours.filter(|detours| detours.iter().any(|metres| *metres > 0));
                self.detours.insert(stop, detours.unwrap_or_default().into());
            }
        }
        // The next task may have one of these stops again.
        let room = Holdups::MOST - self.detours.len();
        self.detours.extend(known.into_iter().take(room));
    }

    fn has_detours(&self, stop: Place) -> bool {
        self.detours.get(&stop).is_some_and(|detours| !detours.is_empty())
    }

    /// The metres that the way to `stop` is longer than on an empty floor, if it is known to be.
    fn detour(&self, from: Option<u32>, stop: Place) -> Option<u16> {
        let detours = self.detours.get(&stop).filter(|detours| !detours.is_empty())?;
        Some(detours[from? as usize]).filter(|metres| *metres > 0)
    }

    fn vertex_near(&self, place: Place) -> Option<u32> {
        self.division.as_ref()?.vertex_near(place)
    }

    /// Whether any open task is held up for any robot.
    pub(super) fn holds_up(&self) -> bool {
        !(self.firsts.is_empty() && self.shared.is_empty())
    }

    /// What holds up a robot that sets out `from` there.
    pub(super) fn holdups(&self, from: Place) -> Holdups {
        let from = self.vertex_near(from);
        let approach = |stop: &Place| Some((*stop, self.detour(from, *stop)?));
        Holdups {
            approaches: self.firsts.iter().filter_map(approach).collect(),
            ..self.shared.clone()
        }
    }
}

fn vertex_for(division: &Division, stop: Place) -> Option<u32> {
    division.rules().vertex_for(stop.point()?)
}

/// Distances with the detours. Queues are left out: the plan would take a task from the robot whose turn is next.
pub(super) struct Around<'a> {
    travel: &'a mut dyn Travel,
    trouble: &'a Trouble,
    /// The search asks for the same few places again and again.
    vertices: SortedMap<Place, Option<u32>>,
}

impl<'a> Around<'a> {
    pub(super) fn new(travel: &'a mut dyn Travel, trouble: &'a Trouble) -> Self {
        Around {
            travel,
            trouble,
            vertices: SortedMap::new(),
        }
    }
}

impl Travel for Around<'_> {
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        let metres = self.travel.distance(from, to)?;
        if !self.trouble.has_detours(to) {
            return Some(metres);
        }
        let vertex = self
            .vertices
            .entry(from)
            .or_insert_with(|| self.trouble.vertex_near(from));
        Some(metres + self.trouble.detour(*vertex, to).map_or(0.0, f64::from))
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.travel.check(place)
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.travel.path(from, to)
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.travel.paths(from, to)
    }

    fn prepare(&mut self, place: Place) {
        self.travel.prepare(place);
    }
}
