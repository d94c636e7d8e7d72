//! An order as the simulated vehicle reads it. It is strict, and shares no code with the writer.

use fleet_core::Point;
use serde_json::Value;

#[derive(Clone, Debug)]
pub(super) struct Order {
    pub(super) id: String,
    pub(super) update: u64,
    pub(super) nodes: Vec<Node>,
}

#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) id: String,
    pub(super) sequence: u64,
    pub(super) is_released: bool,
    pub(super) point: Point,
    pub(super) deviation: f64,
    /// The id and the speed limit of the edge that leads here.
    pub(super) edge: String,
    pub(super) speed: f64,
    /// The node as the message has it.
    pub(super) sent: Value,
    pub(super) actions: Vec<Action>,
}

#[derive(Clone, Debug)]
pub(super) struct Action {
    pub(super) id: String,
    pub(super) kind: String,
    pub(super) parameters: Value,
    pub(super) status: &'static str,
}

impl Order {
    /// `None` if the message breaks the rules of the standard.
    pub(super) fn read(message: &Value) -> Option<Self> {
        let (nodes, edges) = (message["nodes"].as_array()?, message["edges"].as_array()?);
        let mut read: Vec<Node> = Vec::new();
        for (k, node) in nodes.iter().enumerate() {
            let (position, edge) = (&node["nodePosition"], k.checked_sub(1).and_then(|k| edges.get(k)));
            let deviation = &position["allowedDeviationXY"];
            let actions = edge
                .into_iter()
                .chain([node])
                .flat_map(|it| it["actions"].as_array())
                .flatten();
            let speed = edge.and_then(|edge| edge["maxSpeed"].as_f64().or(edge["maximumSpeed"].as_f64()));
            let node = Node {
                id: node["nodeId"].as_str()?.to_owned(),
                sequence: node["sequenceId"].as_u64()?,
                is_released: node["released"].as_bool()?,
                point: Point::new(position["x"].as_f64()?, position["y"].as_f64()?),
                deviation: deviation.as_f64().or(deviation["a"].as_f64()).unwrap_or(0.0),
                edge: edge.map_or(Some(""), |edge| edge["edgeId"].as_str())?.to_owned(),
                sent: node.clone(),
                speed: speed.unwrap_or(f64::INFINITY),
                actions: actions.map(Action::read).collect::<Option<_>>()?,
            };
            let fits = match read.last().zip(edge) {
                Some((before, edge)) => {
                    let is_counted =
                        edge["sequenceId"] == before.sequence + 1 && node.sequence == before.sequence + 2;
                    is_counted
                        && edge["released"] == node.is_released
                        && (before.is_released || !node.is_released)
                }
                None => node.is_released,
            };
            read.push(fits.then_some(node)?);
        }
        (edges.len() + 1 == read.len()).then_some(Order {
            id: message["orderId"].as_str()?.to_owned(),
            update: message["orderUpdateId"].as_u64()?,
            nodes: read,
        })
    }
}

impl Action {
    pub(super) fn read(action: &Value) -> Option<Self> {
        let pairs = action["actionParameters"].as_array().into_iter().flatten();
        let pairs = pairs.filter_map(|pair| Some((pair["key"].as_str()?, pair["value"].clone())));
        Some(Action {
            id: action["actionId"].as_str()?.to_owned(),
            kind: action["actionType"].as_str()?.to_owned(),
            parameters: pairs.collect(),
            status: "WAITING",
        })
    }

    pub(super) fn has_ended(&self) -> bool {
        ["FINISHED", "FAILED"].contains(&self.status)
    }
}
