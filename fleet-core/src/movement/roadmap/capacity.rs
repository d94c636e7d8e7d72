//! For how many robots a roadmap has room to let each other pass.

use alloc::vec;
use alloc::vec::Vec;

use super::lists::Lists;
use super::{Floor, Roadmap, VertexUse};

/// About the most lanes that the searches behind one-way lanes follow, all together.
const WORK: usize = 200_000_000;

/// For how many robots the others can always move so that any one gets to its goal.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Capacity {
    /// The number of robots. It holds only if there are no `flaws`.
    ///
    /// It is one less than the vertices of the core. With one-way lanes, it is the fewest vertices of the core that
    /// can be reached from the end of one of its lanes without passing the start. If such a core has more than
    /// 14,000 lanes, the count may stop early, so that the number is too low.
    pub robots: usize,
    /// The lane behind which there is the least room, if that lowers `robots`.
    pub bottleneck: Option<u32>,
    /// The conditions that fail, in the order of their vertices.
    pub flaws: Vec<Flaw>,
}

/// Why robots could block each other for ever on a roadmap.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Flaw {
    /// The roadmap has no loop on which robots could pass each other.
    NoCore,
    /// No way leads to this vertex, or none leads back.
    CutOff(u32),
    /// A robot on this vertex blocks another vertex, or a lane that neither begins nor ends here. Names the first.
    InTheWay(u32, Floor),
}

impl Roadmap {
    /// Finds for how many robots the roadmap has room, and which conditions for that fail.
    ///
    /// O(conflicts) if all lanes of the core are two-way. Otherwise it takes a bounded search for each lane.
    pub fn capacity(&self) -> Capacity {
        let vertices = 0..self.vertex_count() as u32;
        let counts = |vertex: u32| self.use_of(vertex) != VertexUse::Overlapping;
        let core = vertices
            .clone()
            .filter(|vertex| self.is_core(*vertex) && counts(*vertex))
            .count();
        let mut flaws = Vec::from_iter((core == 0).then_some(Flaw::NoCore));
        for vertex in vertices {
            if !self.is_connected(vertex) {
                flaws.push(Flaw::CutOff(vertex));
            }
            let blocked = self
                .conflicts(Floor::Vertex(vertex))
                .iter()
                .find(|other| match other {
                    _ if !counts(vertex) => false,
                    Floor::Vertex(other) => counts(*other),
                    Floor::Lane(lane) => {
                        let ends = [self.lane(*lane).from, self.lane(*lane).to];
                        ends.into_iter().all(|end| end != vertex && counts(end))
                    }
                });
            flaws.extend(blocked.map(|other| Flaw::InTheWay(vertex, *other)));
        }
        let (robots, bottleneck) = self.least_room(core.saturating_sub(1));
        Capacity {
            robots,
            bottleneck,
            flaws,
        }
    }

    /// The fewest vertices of the core behind one of its lanes, up to `most`, and that lane.
    fn least_room(&self, most: usize) -> (usize, Option<u32>) {
        let lanes = (0..self.lane_count() as u32).map(|k| (k, self.lane(k)));
        let lanes = lanes.filter(|(_, lane)| self.is_core(lane.from) && self.is_core(lane.to));
        let next = Lists::of(
            self.vertex_count(),
            lanes.clone().map(|(_, lane)| (lane.from, lane.to)),
        );
        let mut checked = lanes.clone();
        if checked.all(|(_, lane)| next.get(lane.to as usize).binary_search(&lane.from).is_ok()) {
            return (most, None);
        }
        let (share, mut bottleneck) = (WORK / next.total(), None);
        let (mut least, mut seen, mut found) = (most, vec![u32::MAX; self.vertex_count()], Vec::new());
        for (k, lane) in lanes {
            (seen[lane.from as usize], seen[lane.to as usize]) = (k, k);
            found.clear();
            found.push(lane.to);
            let (mut done, mut work) = (0, 0);
            while done < found.len() && found.len() < least && work <= share {
                for &to in next.get(found[done] as usize) {
                    work += 1;
                    if core::mem::replace(&mut seen[to as usize], k) != k {
                        found.push(to);
                    }
                }
                done += 1;
            }
            if found.len() < least {
                (least, bottleneck) = (found.len(), (done == found.len()).then_some(k));
            }
        }
        (least, bottleneck)
    }
}
