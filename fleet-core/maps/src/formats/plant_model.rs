//! Plant models of openTCS. Lengths are in millimetres, and angles in degrees.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::{Point, limits};

use super::names::{Kind, Names};
use super::tree::Node;
use super::{Reading, plant_limits};
use crate::error::some_of;
use crate::layout::{Draft, Mark};
use crate::limit::Limit;
use crate::track::{TrackAction, TrackEdge, TrackNode, VehicleRules};

/// The keys for x, y and z since version 5 of the format, and before.
const AXES: [[&str; 2]; 3] = [
    ["positionX", "xPosition"],
    ["positionY", "yPosition"],
    ["positionZ", "zPosition"],
];

#[derive(Default)]
struct Reader {
    /// The vertex and the heading of each point.
    points: BTreeMap<String, (usize, Option<f64>)>,
    /// For each vertex, the radius of the largest body. Empty unless the model limits sizes.
    radii: Vec<Option<f64>>,
    names: Names,
    /// For each remark, the names of the elements that it is about.
    remarks: BTreeMap<&'static str, BTreeSet<String>>,
}

pub(super) fn read(root: &Node<'_>, draft: &mut Draft) -> Result<(), String> {
    let mut reader = Reader::default();
    let points = elements(root, "point")?;
    if points.iter().any(|(_, point)| plant_limits::has_own_box(point)) {
        reader.radii = points
            .iter()
            .map(|(_, point)| plant_limits::radius(point))
            .collect();
    }
    for (name, point) in points {
        reader.point(name, &point, draft)?;
    }
    if reader.points.is_empty() {
        return Err("is an openTCS plant model without points: draw them in the model editor".to_owned());
    }
    for (name, path) in elements(root, "path")? {
        reader.path(name, &path, draft)?;
    }
    for (name, location) in elements(root, "location")? {
        reader.location(name, &location, root, draft)?;
    }
    for (name, _) in elements(root, "block")? {
        reader.remark(
            "these blocks are not obeyed, unless the settings have them as resources",
            name,
        );
    }
    for (text, names) in reader.remarks {
        draft.remark(format!("{text}: {}", some_of(names)));
    }
    reader.names.give(Reading::Corrected, draft);
    Ok(())
}

/// The elements of one kind, with their names. Messages call them by these.
fn elements<'a>(root: &Node<'a>, kind: &str) -> Result<Vec<(String, Node<'a>)>, String> {
    let named = |mut element: Node<'a>| {
        let name = element.get("name").text()?;
        element.path = format!("{kind} '{name:.60}'");
        Ok((name, element))
    };
    root.get(kind).items()?.into_iter().map(named).collect()
}

/// The operations of a location: those of its first link, or else those of its type.
fn operations(location: &Node<'_>, root: &Node<'_>) -> Vec<TrackAction> {
    let types = root.get("locationType").items().unwrap_or_default();
    let is_its = |kind: &Node<'_>| kind.get("name").label() == location.get("type").label();
    let link = Some(location.get("link").at(0)).filter(|link| link.get("allowedOperation").is_there());
    let owner = link.or_else(|| types.into_iter().find(is_its));
    let allowed = owner.and_then(|owner| owner.get("allowedOperation").items().ok());
    let action = |operation: Node<'_>| TrackAction {
        kind: operation.get("name").label(),
        ..TrackAction::default()
    };
    allowed.into_iter().flatten().map(action).collect()
}

impl Reader {
    fn remark(&mut self, text: &'static str, name: String) {
        self.remarks.entry(text).or_default().insert(name);
    }

    fn known(&self, name: &Node<'_>) -> Result<(usize, Option<f64>), String> {
        let point = self.points.get(&name.label()).copied();
        point.ok_or_else(|| name.must_be("the name of a point"))
    }

    fn point(&mut self, name: String, point: &Node<'_>, draft: &mut Draft) -> Result<(), String> {
        let [x, y, z] = AXES.map(|[key, older]| {
            let older = Some(point.get(older)).filter(Node::is_there);
            older.unwrap_or_else(|| point.get(key))
        });
        let (level, position) = (draft.level("")?, Point::new(x.number()? / 1e3, y.number()? / 1e3));
        let vertex = draft.vertex(level, position);
        if draft.layout.vertices[vertex].point != position {
            self.remark("these points have the position of another point", name.clone());
        }
        if z.optional(Node::number)?.is_some_and(|z| z != 0.0) {
            self.remark(
                "all points are on one level, also those with a `positionZ`",
                name.clone(),
            );
        }
        if point.get("type").label() == "REPORT_POSITION" {
            self.remark(
                "robots may halt at these points, despite REPORT_POSITION",
                name.clone(),
            );
        }
        if point.get("type").label() == "PARK_POSITION" {
            draft.mark(Mark::Parking, vertex);
        }
        // A point without a heading has NaN.
        let degrees = point.get("vehicleOrientationAngle").within(-360.0, 360.0);
        let heading = degrees.ok().map(f64::to_radians);
        let read = [
            "name",
            "type",
            "vehicleOrientationAngle",
            "outgoingPath",
            "pointLayout",
        ];
        let boxes: &[&str] = if self.radii.is_empty() {
            &[]
        } else {
            &[plant_limits::BOX]
        };
        draft.pass_over(point.other_keys(&[&read, AXES.as_flattened(), boxes].concat()));
        // Only points make vertices, so a point has the same number in the track.
        draft.track.nodes.push(TrackNode {
            id: name.clone(),
            point: draft.layout.vertices[vertex].point,
            types: vec![VehicleRules {
                orientation: heading,
                ..VehicleRules::default()
            }],
            ..TrackNode::default()
        });
        self.names.add(Kind::NodeId, name.clone(), vertex, heading);
        match self.points.insert(name, (vertex, heading)) {
            Some(_) => Err(point.get("name").must_be("different for each point")),
            None => Ok(()),
        }
    }

    fn path(&mut self, name: String, path: &Node<'_>, draft: &mut Draft) -> Result<(), String> {
        let (from, _) = self.known(&path.get("sourcePoint"))?;
        let (to, _) = self.known(&path.get("destinationPoint"))?;
        let speed = path.get("maxVelocity").within(0.0, 1e10)?;
        let reverse_speed = path
            .get("maxReverseVelocity")
            .optional(|speed| speed.within(0.0, 1e10))?;
        let reverse_speed = reverse_speed.unwrap_or(0.0);
        let (forwards, backwards) = (speed > 0.0, reverse_speed > 0.0);
        if path.get("locked").flag()? {
            self.remark("these paths are locked, so no robot takes them", name);
            return Ok(());
        }
        if !forwards && !backwards {
            self.remark(
                "these paths have a `maxVelocity` of 0, so no robot takes them",
                name,
            );
            return Ok(());
        }
        let length = path
            .get("length")
            .optional(|length| length.within(0.0, limits::ROAD_LENGTH * 1e3))?;
        let metres = length.filter(|length| *length > 0.0).map(|length| length / 1e3);
        let straight = draft.layout.vertices[from]
            .point
            .distance(draft.layout.vertices[to].point);
        if metres.is_some_and(|metres| metres < 0.99 * straight) {
            self.remark(
                "these paths count with their `length`, which is less than the straight line",
                name.clone(),
            );
        }
        let reversed = Some(std::f64::consts::PI);
        let directions = [([from, to], speed, None), ([to, from], reverse_speed, reversed)];
        let groups = plant_limits::groups(path, draft);
        for ((ends, speed, orientation), types) in directions.into_iter().zip(groups) {
            if speed > 0.0 {
                let (first, radius) = (
                    draft.layout.lanes.len(),
                    self.radii.get(ends[1]).copied().flatten(),
                );
                draft.limited_lane(ends[0], ends[1], metres, Some(speed / 1e3))?;
                draft.reserve(
                    first,
                    Limit {
                        types,
                        radius,
                        ..Limit::default()
                    },
                );
                draft.track.edges.push(TrackEdge {
                    id: name.clone(),
                    ends,
                    curve: Vec::new(),
                    types: vec![VehicleRules {
                        max_speed: Some(speed / 1e3),
                        orientation,
                        ..VehicleRules::default()
                    }],
                });
            }
        }
        draft.remark(
            "`maxVelocity` and `maxReverseVelocity` open or close a direction, and traffic control prices them: only VDA 5050 vehicles are told to slow down",
        );
        draft.pass_over(path.other_keys(&[
            "name",
            "sourcePoint",
            "destinationPoint",
            "length",
            "maxVelocity",
            "maxReverseVelocity",
            "locked",
            "pathLayout",
        ]));
        Ok(())
    }

    /// A location names the first point that it is linked to.
    fn location(
        &mut self,
        name: String,
        location: &Node<'_>,
        root: &Node<'_>,
        draft: &mut Draft,
    ) -> Result<(), String> {
        let link = location.get("link").at(0);
        if location.get("locked").flag()? {
            self.remark("these locations are locked, so they are left out", name);
        } else if link.is_there() {
            let (vertex, heading) = self.known(&link.get("point"))?;
            if location.get("link").at(1).is_there() || link.get("allowedOperation").is_there() {
                self.remark(
                    "each `link` but the first, and `allowedOperation`, are not used for these locations",
                    name.clone(),
                );
            }
            let operations = operations(location, root);
            if operations
                .iter()
                .any(|operation| operation.kind.eq_ignore_ascii_case("charge"))
            {
                draft.mark(Mark::Charger, vertex);
            }
            let node = &mut draft.track.nodes[vertex];
            node.is_station = true;
            node.types[0].actions.extend(operations);
            self.names.add(Kind::StationId, name, vertex, heading);
        } else {
            self.remark(
                "these locations have no link to a point, so they are left out",
                name,
            );
        }
        Ok(())
    }
}
