//! What a vehicle can do.

use crate::json::{self, Json};

/// The most actions that are read.
const ACTIONS: usize = 200;

/// The parts of a message `factsheet` that fleet control uses. A limit of 0 counts as missing.
#[derive(Clone, Default, PartialEq, Debug)]
#[non_exhaustive]
pub struct Factsheet {
    /// The highest speed, in metres a second.
    pub speed: Option<f64>,
    /// The radius of the disc in which the vehicle turns with its largest load, in metres.
    pub radius: Option<f64>,
    /// How hard it brakes, in m/s².
    pub braking: Option<f64>,
    /// The heaviest load, in kilograms.
    pub load_mass: Option<f64>,
    /// The number of places for loads.
    pub load_positions: Option<usize>,
    /// The types of the actions that the vehicle does at a node.
    pub node_actions: Vec<String>,
    /// The types of its instant actions.
    pub instant_actions: Vec<String>,
    /// The least time between two orders, in seconds.
    pub order_interval: Option<f64>,
    /// The most nodes in an order.
    pub order_nodes: Option<usize>,
    /// The most characters in an id.
    pub id_length: Option<usize>,
}

impl Factsheet {
    /// Reads a message.
    ///
    /// # Errors
    /// If it is no JSON object.
    pub fn read(payload: &[u8]) -> Result<Self, String> {
        let root = json::parse(payload)?;
        let root = Json(&root);
        let within = |value: Json<'_>, most: f64| value.number().filter(|it| (1e-3..=most).contains(it));
        let count = |value: Json<'_>| Some(value.count() as usize).filter(|count| *count > 0);
        let limits = root.get("protocolLimits");
        let strings = limits.either("maxStringLens", "maximumStringLengths");
        let actions = |scope: &str| {
            let all = root
                .get("protocolFeatures")
                .either("agvActions", "mobileRobotActions");
            let has_scope = |it: &Json<'_>| it.get("actionScopes").items().any(|it| it.constant() == scope);
            let kinds = all
                .items()
                .filter(has_scope)
                .map(|it| it.get("actionType").words());
            kinds.take(ACTIONS).collect()
        };
        let positions = root.get("loadSpecification").get("loadPositions").items().count();
        let physical = root.get("physicalParameters");
        let braking = physical.either("decelerationMax", "maximumDeceleration").number();
        let arrays = limits.either("maxArrayLens", "maximumArrayLengths");
        let nodes = [("order.nodes", 0), ("order.edges", 1), ("state.nodeStates", 0)];
        let nodes = nodes.map(|(key, more)| Some(count(arrays.get(key))? + more));
        Ok(Factsheet {
            radius: radius(root),
            braking: braking.map(f64::abs).filter(|it| (0.05..=50.0).contains(it)),
            speed: within(physical.either("speedMax", "maximumSpeed"), 100.0),
            load_mass: within(
                root.get("typeSpecification")
                    .either("maxLoadMass", "maximumLoadMass"),
                1e6,
            ),
            load_positions: (positions > 0).then_some(positions),
            node_actions: actions("NODE"),
            instant_actions: actions("INSTANT"),
            order_interval: within(
                limits
                    .get("timing")
                    .either("minOrderInterval", "minimumOrderInterval"),
                60.0,
            ),
            order_nodes: nodes.into_iter().flatten().min(),
            id_length: count(strings.either("idLen", "maximumIdLength")),
        })
    }
}

/// Only envelopes say where the vehicle's origin is. Without one, that is taken for the middle.
fn radius(root: Json<'_>) -> Option<f64> {
    let corner =
        |it: Json<'_>, [a, b]: [&str; 2]| Some(libm::hypot(it.get(a).number()?, it.get(b).number()?));
    let half_diagonal = |it: Json<'_>| Some(corner(it, ["length", "width"])? / 2.0);
    let envelopes = root
        .either("agvGeometry", "mobileRobotGeometry")
        .get("envelopes2d");
    let corners = envelopes
        .items()
        .flat_map(|it| it.either("polygonPoints", "vertices").items());
    let body = corners.filter_map(|it| corner(it, ["x", "y"]));
    let body = body.chain(half_diagonal(root.get("physicalParameters")));
    let body = body.reduce(f64::max).filter(|metres| *metres > 0.0)?;
    let load = |set: Json<'_>| {
        let offset = corner(set.get("boundingBoxReference"), ["x", "y"]).unwrap_or(0.0);
        Some(offset + half_diagonal(set.get("loadDimensions"))?)
    };
    let loads = root
        .get("loadSpecification")
        .get("loadSets")
        .items()
        .filter_map(load);
    Some(loads.fold(body, f64::max)).filter(|metres| (0.01..=50.0).contains(metres))
}
