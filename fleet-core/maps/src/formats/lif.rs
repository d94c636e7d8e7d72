//! The Layout Interchange Format of the VDMA.

use std::collections::{BTreeMap, BTreeSet};

use super::names::{Kind, Names};
use super::tree::Node;
use super::{Options, Reading, lif_rules, nurbs};
use crate::error::some_of;
use crate::layout::{Draft, Mark};
use crate::limit::Limit;
use crate::track::{TrackEdge, TrackNode};

struct Reader<'a> {
    options: &'a Options,
    draft: &'a mut Draft,
    /// The vertex and the heading of each node; `None` if the vehicle may not go there.
    nodes: BTreeMap<String, Option<(usize, Option<f64>)>>,
    /// The position of each of these vertices among the nodes of the track.
    on_track: BTreeMap<usize, usize>,
    /// The vehicle types of each of these vertices.
    users: BTreeMap<usize, Limit>,
    vehicles: BTreeSet<String>,
    names: Names,
}

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let layouts = root.get("layouts").items()?;
    let mut reader = Reader {
        options,
        draft,
        nodes: BTreeMap::new(),
        on_track: BTreeMap::new(),
        users: BTreeMap::new(),
        vehicles: BTreeSet::new(),
        names: Names::default(),
    };
    // Edges and stations may name the nodes of later layouts.
    for layout in &layouts {
        layout
            .get("nodes")
            .items()?
            .iter()
            .try_for_each(|node| reader.node(node, layout))?;
    }
    for layout in &layouts {
        layout
            .get("edges")
            .items()?
            .iter()
            .try_for_each(|edge| reader.edge(edge))?;
        layout
            .get("stations")
            .items()?
            .iter()
            .try_for_each(|station| reader.station(station))?;
    }
    let Reader { vehicles, names, .. } = reader;
    names.give(options.reading, draft);
    match &options.vehicle {
        Some(vehicle) if !vehicles.contains(vehicle) => {
            return Err(format!(
                "has no vehicle type '{vehicle}'; it has {}",
                some_of(vehicles)
            ));
        }
        None if vehicles.len() > 1 => draft.remark(format!(
            "the edges of all vehicle types are used ({}): choose one with `vehicle` in a site file, or keep each robot to its own with traffic control and an ability",
            some_of(vehicles)
        )),
        _ => {}
    }
    Ok(())
}

impl Reader<'_> {
    /// The entry of `list` for the chosen vehicle, or the first one if none is chosen.
    fn properties<'n>(&mut self, list: &Node<'n>) -> Result<Option<Node<'n>>, String> {
        let types: Vec<String> = list
            .items()?
            .iter()
            .map(|entry| entry.get("vehicleTypeId").label())
            .collect();
        if types.is_empty() && self.options.vehicle.is_none() {
            self.draft.remark("nodes and edges without vehicleTypeNodeProperties or vehicleTypeEdgeProperties are open to all robots: choose a `vehicle` in a site file to leave them out");
        }
        let chosen = self
            .options
            .vehicle
            .as_ref()
            .map_or(Some(0), |vehicle| types.iter().position(|other| other == vehicle));
        self.vehicles
            .extend(types.into_iter().filter(|name| !name.is_empty()));
        for entry in self.used(list)? {
            self.draft.pass_over(entry.other_keys(&[
                "vehicleTypeId",
                "theta",
                "trajectory",
                "orientationType",
            ]));
            if entry.get("maxSpeed").number() == Ok(0.0) {
                self.draft
                    .remark("a `maxSpeed` of 0 is taken as no limit: remove an edge to close it");
            }
        }
        Ok(chosen.map(|k| list.at(k)))
    }

    /// The entries of `list` for the chosen vehicle, or all if none is chosen.
    fn used<'n>(&self, list: &Node<'n>) -> Result<Vec<Node<'n>>, String> {
        let (mut entries, vehicle) = (list.items()?, self.options.vehicle.as_ref());
        entries.retain(|entry| vehicle.is_none_or(|vehicle| *vehicle == entry.get("vehicleTypeId").label()));
        Ok(entries)
    }

    /// The vehicle types that these `entries` let pass. Without a type they are for all.
    fn users_of(&mut self, entries: &[Node<'_>]) -> Limit {
        let users = entries
            .iter()
            .map(|entry| match entry.get("vehicleTypeId").label() {
                name if name.is_empty() => Limit::default(),
                name => {
                    let bit = self.draft.type_named("vehicle", &name);
                    match lif_rules::closed(entry) {
                        [true, true] => Limit::of_types(0),
                        closed => Limit {
                            closed: closed.map(|is_closed| if is_closed { bit } else { 0 }),
                            ..Limit::of_types(bit)
                        },
                    }
                }
            });
        users.reduce(Limit::or).unwrap_or_default()
    }

    fn known(&self, id: &Node<'_>) -> Result<Option<(usize, Option<f64>)>, String> {
        self.nodes
            .get(&id.label())
            .copied()
            .ok_or_else(|| id.must_be("the id of a node"))
    }

    fn node(&mut self, node: &Node<'_>, layout: &Node<'_>) -> Result<(), String> {
        let id = node.get("nodeId").text()?;
        let mut entry = None;
        if let Some(properties) = self.properties(&node.get("vehicleTypeNodeProperties"))? {
            let level = Some(layout.get("layoutLevelId").label()).filter(|name| !name.is_empty());
            let level = self
                .draft
                .level(&level.unwrap_or_else(|| node.get("mapId").label()))?;
            let vertex = self.draft.vertex(level, node.get("nodePosition").point()?);
            let theta = properties.get("theta");
            let heading = theta.within(-6.3, 6.3).ok();
            if heading.is_none() && theta.is_there() {
                self.draft
                    .remark("values of `theta` that are no angles in radians are ignored");
            }
            self.names.add(Kind::NodeId, id.clone(), vertex, heading);
            self.names
                .add(Kind::NodeName, node.get("nodeName").label(), vertex, heading);
            entry = Some((vertex, heading));
            let used = self.used(&node.get("vehicleTypeNodeProperties"))?;
            let (users, types) = (self.users_of(&used), lif_rules::read(&used));
            self.users.insert(vertex, users);
            let mut actions = types.iter().flat_map(|rules| &rules.actions);
            if actions.any(|action| action.kind == "startCharging") {
                self.draft.mark(Mark::Charger, vertex);
            }
            let Draft { track, layout, .. } = &mut *self.draft;
            self.on_track.insert(vertex, track.nodes.len());
            track.nodes.push(TrackNode {
                id: id.clone(),
                level: layout.levels[level].name.clone(),
                map_id: node.get("mapId").label(),
                point: layout.vertices[vertex].point,
                is_station: false,
                types,
            });
        }
        match self.nodes.insert(id, entry) {
            Some(_) => Err(node.get("nodeId").must_be("different for each node")),
            None => Ok(()),
        }
    }

    fn edge(&mut self, edge: &Node<'_>) -> Result<(), String> {
        let ends = self
            .known(&edge.get("startNodeId"))?
            .zip(self.known(&edge.get("endNodeId"))?);
        let properties = self.properties(&edge.get("vehicleTypeEdgeProperties"))?;
        let (Some(((mut from, _), (to, _))), Some(properties)) = (ends, properties) else {
            return Ok(());
        };
        let used = self.used(&edge.get("vehicleTypeEdgeProperties"))?;
        let users = self.users_of(&used).and(self.users[&from]).and(self.users[&to]);
        // A chosen type has only its own edges left.
        let users = Limit {
            types: users.types.filter(|_| self.options.vehicle.is_none()),
            ..users
        };
        let draft = &mut *self.draft;
        let first = draft.layout.lanes.len();
        draft.pass_over(edge.other_keys(&[
            "edgeId",
            "edgeName",
            "edgeDescription",
            "startNodeId",
            "endNodeId",
            "vehicleTypeEdgeProperties",
        ]));
        if self.options.reading == Reading::Corrected
            && !used.is_empty()
            && used.iter().all(|entry| lif_rules::closed(entry) == [true; 2])
        {
            draft.remark(
                "edges whose `loadRestriction` allows neither loaded nor unloaded vehicles are left out",
            );
            return Ok(());
        }
        let (start, end) = (draft.layout.vertices[from], draft.layout.vertices[to]);
        if start.level != end.level {
            draft.lane(from, to, Some(self.options.ride()))?;
            draft.reserve(first, users);
            return Ok(());
        }
        let mut named = TrackEdge {
            id: edge.get("edgeId").label(),
            ends: [from, to].map(|vertex| self.on_track[&vertex]),
            curve: Vec::new(),
            types: lif_rules::read(&used),
        };
        // One type of vehicle without a limit is enough to use the edge at full speed.
        let limits: Option<Vec<f64>> = named.types.iter().map(|rules| rules.max_speed).collect();
        let limit = limits.and_then(|limits| limits.into_iter().reduce(f64::max));
        let trajectory = properties.get("trajectory");
        if trajectory.get("controlPoints").at(2).is_there() {
            let mut points = nurbs::points(&trajectory).unwrap_or_else(|| {
                draft.remark("edges whose `trajectory` is no valid NURBS curve count as straight");
                Vec::new()
            });
            // Some files give both directions of an edge the same curve.
            if let [first, .., last] = points[..]
                && start.point.distance(last) + end.point.distance(first)
                    < start.point.distance(first) + end.point.distance(last)
            {
                points.reverse();
            }
            for point in points {
                let next = draft.vertex(start.level, point);
                draft.limited_lane(from, next, None, limit)?;
                named.curve.push(draft.layout.vertices[next].point);
                from = next;
            }
        }
        draft.track.edges.push(named);
        draft.limited_lane(from, to, None, limit)?;
        draft.reserve(first, users);
        Ok(())
    }

    /// A station names the first node from which the vehicle can serve it.
    fn station(&mut self, station: &Node<'_>) -> Result<(), String> {
        let ids = station.get("interactionNodeIds").items()?;
        for (vertex, _) in ids.iter().filter_map(|id| *self.nodes.get(&id.label())?) {
            self.draft.track.nodes[self.on_track[&vertex]].is_station = true;
        }
        for id in ids {
            if let Some((vertex, heading)) = self.known(&id)? {
                self.names
                    .add(Kind::StationId, station.get("stationId").text()?, vertex, heading);
                self.names.add(
                    Kind::StationName,
                    station.get("stationName").label(),
                    vertex,
                    heading,
                );
                // LIF 1.0 has no such key, but editors write it.
                match station.get("stationType").label().as_str() {
                    "CHARGING" => self.draft.mark(Mark::Charger, vertex),
                    "PARKING" => self.draft.mark(Mark::Parking, vertex),
                    _ => {}
                }
                break;
            }
        }
        Ok(())
    }
}
