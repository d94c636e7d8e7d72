//! The nodes and edges of a map as its file names them, for vehicles that take their orders in these terms.

use fleet_core::Point;
use serde_json::Value;

/// The nodes and edges of a LIF layout or an openTCS plant model. It is empty for other maps.
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct Track {
    /// The nodes.
    pub nodes: Vec<TrackNode>,
    /// The edges. Each leads in one direction.
    pub edges: Vec<TrackEdge>,
}

/// A node of a [`Track`].
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct TrackNode {
    /// The id in the file.
    pub id: String,
    /// The name of the level. It is empty if the file names none.
    pub level: String,
    /// The `mapId`. It is empty if the file names none.
    pub map_id: String,
    /// The position, in the coordinates of the level.
    pub point: Point,
    /// Whether vehicles serve a station from here.
    pub is_station: bool,
    /// What holds here for each type of vehicle.
    pub types: Vec<VehicleRules>,
}

/// An edge of a [`Track`].
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct TrackEdge {
    /// The id in the file.
    pub id: String,
    /// The positions of its first and its last node in [`Track::nodes`].
    pub ends: [usize; 2],
    /// The points between its ends by which the map follows a curve.
    pub curve: Vec<Point>,
    /// What holds here for each type of vehicle.
    pub types: Vec<VehicleRules>,
}

/// What a node or an edge asks of one type of vehicle.
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct VehicleRules {
    /// The `vehicleTypeId`. It is empty if the rules hold for all types.
    pub vehicle_type: String,
    /// The highest speed on an edge, in metres a second.
    pub max_speed: Option<f64>,
    /// How the vehicle must be turned, in radians.
    pub orientation: Option<f64>,
    /// Whether the orientation on an edge counts from the x axis, and not from the direction of travel.
    pub is_global: bool,
    /// Whether the vehicle may turn on an edge.
    pub may_rotate: Option<bool>,
    /// The NURBS curve of an edge, as the file has it.
    pub trajectory: Option<Value>,
    /// The actions that are possible here.
    pub actions: Vec<TrackAction>,
    pub(crate) closed: [bool; 2],
}

/// An action that a node or an edge offers.
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct TrackAction {
    /// The `actionType`.
    pub kind: String,
    /// Whether each order must have it.
    pub is_required: bool,
    /// The `blockingType`. It is empty if the file names none.
    pub blocking: String,
    /// The parameters that the file fixes.
    pub parameters: Vec<(String, Value)>,
}

impl VehicleRules {
    /// Returns whether the `loadRestriction` of an edge lets a vehicle pass that `is_loaded` or not.
    pub const fn allows(&self, is_loaded: bool) -> bool {
        !self.closed[is_loaded as usize]
    }
}

impl TrackNode {
    /// Whether vehicles work or charge here. They only pass a node whose actions are all required.
    pub(crate) fn has_work(&self) -> bool {
        let mut actions = self.types.iter().flat_map(|rules| &rules.actions);
        self.is_station || actions.any(|action| !action.is_required || action.kind == "startCharging")
    }
}

impl Track {
    /// Adds the track of a map that has become the `level` of a site.
    pub(crate) fn add_level(&mut self, level: &str, mut other: Track) {
        let first = self.nodes.len();
        for node in &mut other.nodes {
            level.clone_into(&mut node.level);
        }
        for edge in &mut other.edges {
            edge.ends = edge.ends.map(|end| first + end);
        }
        self.nodes.append(&mut other.nodes);
        self.edges.append(&mut other.edges);
    }
}
