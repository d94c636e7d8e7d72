use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem, positive};
use crate::limits;
use crate::place::Point;
use crate::sorted::Sort;
use alloc::collections::BTreeSet;

/// Which nodes are direct neighbours. A node receives what its neighbours send, unless a fault prevents it.
///
/// Other nodes forward a frame for a node that is no neighbour, along a way with the fewest hops. Each hop has its own
/// delay and its own faults. Nodes that are down forward nothing; paused nodes still do. No way uses a link that a
/// partition cuts at that moment.
///
/// Some variants depend on the order of the nodes. Witnesses that are not robots come first, in the order of the
/// settings. Then come the robots, in the order of the setup.
#[derive(Clone, Default, PartialEq, Debug)]
pub enum Topology {
    /// All nodes are neighbours of each other.
    #[default]
    Full,
    /// Each node is a neighbour of the nodes before and after it.
    Line,
    /// As in a line, and the first and the last node are neighbours, too.
    Ring,
    /// The first node is a neighbour of all others. The others have no other neighbour.
    Star,
    /// Exactly these pairs of nodes are neighbours.
    Links(BTreeSet<(NodeId, NodeId)>),
    /// Nodes are neighbours while they are in radio range of each other. A node without a known place is a neighbour of
    /// all nodes.
    Radio {
        /// Radio range in metres, in a straight line. Walls do not shorten it.
        range: f64,
    },
}

impl Topology {
    /// Checks that the radio range is above zero, and that each link joins two different nodes that exist. `there`
    /// returns whether a node exists.
    ///
    /// # Errors
    /// Names the first value that is invalid.
    pub fn check(&self, there: impl Fn(&NodeId) -> bool) -> Result<(), Invalid> {
        match self {
            Topology::Radio { range } => positive("range", *range, limits::DISTANCE).map(|_| ()),
            Topology::Links(links) => links.iter().enumerate().try_for_each(|(k, (a, b))| {
                let wrong = |problem| Err(Invalid::new(format!("links[{k}]"), problem));
                match [a, b].into_iter().find(|node| !there(node)) {
                    Some(stranger) => wrong(Problem::Unknown(stranger.to_string())),
                    None if a == b => wrong(Problem::Other("must be of two different nodes")),
                    None => Ok(()),
                }
            }),
            _ => Ok(()),
        }
    }

    /// The direct neighbours of each of `nodes`, which are at `places`, by their numbers and in their order. Without
    /// any for [`Full`](Self::Full), where they need no list.
    pub(super) fn neighbours(&self, nodes: &[NodeId], places: &[Option<Point>]) -> Vec<Vec<usize>> {
        let count = nodes.len();
        let mut neighbours = vec![Vec::new(); count];
        let mut link = |a: usize, b: usize| {
            neighbours[a].push(b);
            neighbours[b].push(a);
        };
        match self {
            Topology::Full => {}
            Topology::Line => (1..count).for_each(|k| link(k - 1, k)),
            Topology::Ring => (0..count).for_each(|k| link(k, (k + 1) % count)),
            Topology::Star => (1..count).for_each(|k| link(0, k)),
            Topology::Links(links) => links.iter().for_each(|(a, b)| {
                let number = |id: &NodeId| nodes.iter().position(|node| node == id);
                if let (Some(a), Some(b)) = (number(a), number(b)) {
                    link(a, b);
                }
            }),
            Topology::Radio { range } => in_range(places, *range, link),
        }
        for (node, list) in neighbours.iter_mut().enumerate() {
            list.retain(|other| *other != node);
            list.order();
            list.dedup();
        }
        neighbours
    }
}

fn in_range(places: &[Option<Point>], range: f64, mut link: impl FnMut(usize, usize)) {
    let far = |(a, b): (Point, Point)| a.distance(b) > range;
    for (b, there) in places.iter().enumerate() {
        for (a, here) in places[..b].iter().enumerate() {
            if !here.zip(*there).is_some_and(far) {
                link(a, b);
            }
        }
    }
}
