//! The route from each machine to each server.

use alloc::rc::Rc;
use alloc::vec;
use alloc::vec::Vec;

use petgraph::algo::dijkstra;
use petgraph::graph::{NodeIndex, UnGraph};
use petgraph::visit::EdgeRef;

use super::model::{Model, micros};
use crate::sorted::{Sort, SortedMap};

#[derive(Clone)]
pub(super) struct Route {
    pub links: Vec<usize>,
    /// The round trip over the whole route, in microseconds.
    pub round_trip: u64,
    pub availability: f64,
}

impl Route {
    const LOCAL: Route = Route {
        links: Vec::new(),
        round_trip: 0,
        availability: 1.0,
    };

    fn extended(&self, model: &Model<'_>, link: usize) -> Route {
        Route {
            links: self.links.iter().copied().chain([link]).collect(),
            round_trip: self.round_trip + latency(model, link),
            availability: self.availability * model.site.links[link].availability,
        }
    }
}

/// What has failed.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Fault {
    None,
    Link(usize),
    /// All links of this robot.
    Isolated(usize),
    Machine(usize),
}

impl Fault {
    fn cuts(self, model: &Model<'_>, link: usize) -> bool {
        match self {
            Fault::None => false,
            Fault::Link(lost) => lost == link,
            Fault::Isolated(machine) | Fault::Machine(machine) => model.ends[link].contains(&machine),
        }
    }
}

#[derive(Clone)]
pub(super) struct Network {
    /// For each machine: the routes to itself and to the servers that it reaches. Fallbacks share unchanged rows.
    routes: Vec<Rc<SortedMap<usize, Route>>>,
}

impl Network {
    pub(super) fn new(model: &Model<'_>, fault: Fault) -> Self {
        let mut network = Network {
            routes: vec![Rc::default(); model.site.machines.len()],
        };
        let graph = backbone(model, fault);
        for source in graph.node_indices() {
            network.routes[graph[source]] = Rc::new(shortest_routes(model, &graph, source));
        }
        for robot in &model.robots {
            network.attach(model, *robot, fault);
        }
        network
    }

    /// Finds the routes of one robot. No other route depends on them, because robots do not forward.
    pub(super) fn attach(&mut self, model: &Model<'_>, robot: usize, fault: Fault) {
        let mut routes = SortedMap::new();
        if fault != Fault::Machine(robot) {
            routes.insert(robot, Route::LOCAL);
        }
        for (link, first) in model.neighbours[robot]
            .iter()
            .filter(|(link, _)| !fault.cuts(model, *link))
        {
            for (server, rest) in self.routes[*first].iter() {
                let length = (rest.round_trip + latency(model, *link), rest.links.len() + 1);
                if routes
                    .get(server)
                    .is_none_or(|best| length < (best.round_trip, best.links.len()))
                {
                    routes.insert(*server, rest.extended(model, *link));
                }
            }
        }
        self.routes[robot] = Rc::new(routes);
    }

    /// The same route for both directions.
    pub(super) fn route(&self, a: usize, b: usize) -> Option<&Route> {
        let (a, b) = (a.min(b), a.max(b));
        self.routes[a].get(&b).or_else(|| self.routes[b].get(&a))
    }
}

/// Never zero, so that each hop makes a route longer.
fn latency(model: &Model<'_>, link: usize) -> u64 {
    micros(model.site.links[link].latency).max(1)
}

/// The servers, and the working links between them.
fn backbone(model: &Model<'_>, fault: Fault) -> UnGraph<usize, usize> {
    let mut graph = UnGraph::default();
    let nodes: SortedMap<_, _> = model
        .servers
        .iter()
        .map(|server| (server, graph.add_node(*server)))
        .collect();
    for (link, [a, b]) in model.ends.iter().enumerate() {
        if let (Some(a), Some(b), false) = (nodes.get(a), nodes.get(b), fault.cuts(model, link)) {
            graph.add_edge(*a, *b, link);
        }
    }
    graph
}

fn shortest_routes(
    model: &Model<'_>,
    graph: &UnGraph<usize, usize>,
    source: NodeIndex,
) -> SortedMap<usize, Route> {
    let distances = dijkstra(graph, source, None, |edge| latency(model, *edge.weight()));
    let mut nearest_first: Vec<_> = distances
        .into_iter()
        .map(|(node, distance)| (distance, node))
        .collect();
    nearest_first.order();
    let mut routes: SortedMap<usize, Route> = SortedMap::new();
    for (distance, node) in nearest_first {
        let route = graph.edges(node).find_map(|edge| {
            let (before, link) = (routes.get(&graph[edge.target()])?, *edge.weight());
            (before.round_trip + latency(model, link) == distance).then(|| before.extended(model, link))
        });
        routes.insert(graph[node], route.unwrap_or(Route::LOCAL));
    }
    routes
}
