//! The graph of one level, with a vertex more for each end of a trip.

use fleet_core::Point;

use crate::layout::Spot;
use crate::ways::network::Access;
use crate::ways::{Link, Network, metres};

pub(super) struct Links<'a> {
    network: &'a Network,
    /// Where the trip joins the cells or lanes, and where it leaves them.
    feet: [Spot; 2],
    leaving: Vec<Link>,
    arriving: Vec<Link>,
}

impl<'a> Links<'a> {
    pub(super) fn new(network: &'a Network, [from, to]: &[Access; 2]) -> Self {
        let ([leaving, _], [_, arriving]) = (network.links(from), network.links(to));
        Links {
            network,
            feet: [from.spot, to.spot],
            leaving,
            arriving,
        }
    }

    /// The vertices of the feet. They are the last ones.
    pub(super) fn ends(&self) -> [usize; 2] {
        [self.network.spots.len(), self.network.spots.len() + 1]
    }

    fn spot(&self, vertex: usize) -> Spot {
        let spots = &self.network.spots;
        *spots
            .get(vertex)
            .unwrap_or_else(|| &self.feet[vertex - spots.len()])
    }

    pub(super) fn point(&self, vertex: usize) -> Point {
        self.network.plane.point(self.spot(vertex))
    }

    /// The vertices after `vertex`, each with the metres to it.
    pub(super) fn after(&self, vertex: usize) -> impl Iterator<Item = (usize, f64)> {
        let [start, goal] = self.ends();
        let links = match vertex == start {
            true => &self.leaving[..],
            false => self.network.forwards.links_of(vertex),
        };
        let last = self.arriving.iter().filter(move |link| link.0 as usize == vertex);
        let links = links.iter().map(|link| (link.0 as usize, metres(link.1)));
        links
            .filter(|(next, _)| self.spot(*next).level == self.feet[0].level)
            .chain(last.map(move |link| (goal, metres(link.1))))
    }
}
