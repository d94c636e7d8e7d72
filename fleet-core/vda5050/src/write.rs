//! Writes orders and instant actions as each version's schema has them.

use std::f64::consts::{PI, TAU};

use fleet_core::UtcTime;
use serde_json::{Value, json};
use time::OffsetDateTime;

use crate::dialect::{Address, Dialect, Version};
use crate::json::Json;
use crate::message::{Action, Hop, Node, Order};

/// Adds the header to `message`.
pub(crate) fn with_header(
    mut message: Value,
    number: u32,
    utc: UtcTime,
    to: &Address,
    version: Version,
) -> Vec<u8> {
    let at = OffsetDateTime::from_unix_timestamp_nanos(i128::from(utc.as_micros()) * 1000);
    let at = at.unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let (hour, minute, second, milli) = at.to_hms_milli();
    message["headerId"] = json!(number);
    message["timestamp"] = json!(format!(
        "{}T{hour:02}:{minute:02}:{second:02}.{milli:03}Z",
        at.date()
    ));
    message["version"] = json!(version.to_string());
    message["manufacturer"] = json!(to.manufacturer);
    message["serialNumber"] = json!(to.serial);
    message.to_string().into_bytes()
}

pub(crate) fn order(order: &Order, dialect: &Dialect) -> Value {
    let (mut from, mut sequence) = (&order.start, u64::from(order.sequence));
    let (mut nodes, mut edges) = (vec![node(from, sequence, dialect)], Vec::new());
    for hop in &order.base {
        edges.push(edge(from, hop, sequence + 1, dialect));
        (from, sequence) = (&hop.to, sequence + 2);
        nodes.push(node(from, sequence, dialect));
    }
    json!({ "orderId": order.id, "orderUpdateId": order.update, "nodes": nodes, "edges": edges })
}

pub(crate) fn instant(instant: &Action, dialect: &Dialect) -> Value {
    let mut message = json!({ "actions": [action(instant, dialect)] });
    if dialect.has_aliases() {
        message["actions"][0]["actionName"] = json!(instant.kind);
        message["instantActions"] = message["actions"].clone();
    }
    message
}

fn actions(actions: &[Action], dialect: &Dialect) -> Value {
    actions.iter().map(|it| action(it, dialect)).collect()
}

fn action(action: &Action, dialect: &Dialect) -> Value {
    let parameter = |(key, value): (&String, &Value)| match dialect.text_parameters && !value.is_string() {
        true => json!({ "key": key, "value": value.to_string() }),
        false => json!({ "key": key, "value": value }),
    };
    json!({
        "actionId": action.id,
        "actionType": action.kind,
        "blockingType": action.blocking,
        "actionParameters": Value::from_iter(action.parameters.iter().map(parameter)),
    })
}

fn node(node: &Node, sequence: u64, dialect: &Dialect) -> Value {
    let mut position = json!({ "x": node.point.x(), "y": node.point.y(), "mapId": node.map });
    position["allowedDeviationXY"] = match dialect.version {
        Version::V3_0 => json!({ "a": node.deviation, "b": node.deviation, "theta": 0.0 }),
        _ => json!(node.deviation),
    };
    if dialect.has_aliases() {
        position["allowedDeviationXy"] = position["allowedDeviationXY"].clone();
    }
    if let Some(heading) = node.heading {
        position["theta"] = angle(heading);
    }
    json!({
        "nodeId": node.id,
        "sequenceId": sequence,
        "released": true,
        "nodePosition": position,
        "actions": actions(&node.actions, dialect),
    })
}

fn edge(from: &Node, hop: &Hop, sequence: u64, dialect: &Dialect) -> Value {
    let (rules, version) = (&hop.rules, dialect.version);
    let mut edge = json!({
        "edgeId": hop.edge,
        "sequenceId": sequence,
        "released": true,
        "actions": actions(&hop.actions, dialect),
    });
    if version != Version::V3_0 {
        (edge["startNodeId"], edge["endNodeId"]) = (json!(from.id), json!(hop.to.id));
    }
    if let Some(speed) = rules.max_speed {
        edge[version.word("maxSpeed", "maximumSpeed")] = json!(speed);
    }
    if let Some(orientation) = rules.orientation {
        edge["orientation"] = angle(orientation);
        edge["orientationType"] = json!(if rules.is_global { "GLOBAL" } else { "TANGENTIAL" });
    }
    match (rules.may_rotate, version) {
        (Some(may), Version::V3_0) => edge["reachOrientationBeforeEntering"] = json!(!may),
        (Some(may), _) => edge["rotationAllowed"] = json!(may),
        (None, _) => {}
    }
    let curve = rules.trajectory.as_ref().filter(|_| dialect.trajectories);
    if let Some(curve) = curve.and_then(|curve| trajectory(Json(curve), from, hop)) {
        edge["trajectory"] = curve;
    }
    edge
}

/// LIF may leave out the degree, have any range of knots, and give both directions of an edge the same curve.
fn trajectory(curve: Json<'_>, from: &Node, hop: &Hop) -> Option<Value> {
    let control = |it: Json<'_>| {
        let weight = it.get("weight").number().unwrap_or(1.0);
        Some((
            fleet_core::Point::new(it.get("x").number()?, it.get("y").number()?),
            weight,
        ))
    };
    let mut controls: Vec<_> = curve
        .get("controlPoints")
        .items()
        .map(control)
        .collect::<Option<_>>()?;
    let mut knots: Vec<_> = curve
        .get("knotVector")
        .items()
        .map(Json::number)
        .collect::<Option<_>>()?;
    let degree = knots
        .len()
        .checked_sub(controls.len() + 1)
        .filter(|degree| *degree > 0)?;
    let (low, high, first) = (knots[0], knots[knots.len() - 1], controls.first()?.0);
    if !knots.is_sorted() || low >= high {
        return None;
    }
    knots
        .iter_mut()
        .for_each(|knot| *knot = (*knot - low) / (high - low));
    if first.distance(hop.to.point) < first.distance(from.point) {
        controls.reverse();
        knots = knots.iter().rev().map(|knot| 1.0 - knot).collect();
    }
    let controls = controls
        .iter()
        .map(|(at, weight)| json!({ "x": at.x(), "y": at.y(), "weight": weight }));
    Some(json!({ "degree": degree, "knotVector": knots, "controlPoints": Value::from_iter(controls) }))
}

/// The same angle from -π to π.
pub(crate) fn angle(radians: f64) -> Value {
    json!((radians - TAU * (radians / TAU).round_ties_even()).clamp(-PI, PI))
}
