//! Writes a history as MCAP with JSON messages. Poses and notes also use Foxglove's schemas, for its 3D and Log panels.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use fleet_site::events::{History, Line, LogEvent};
use fleet_site::protocol::reopening;
use mcap::records::MessageHeader;
use mcap::{McapResult, Writer};
use serde_json::{Value, json};

const NANOS: u64 = 1_000_000_000;
/// Levels of `foxglove.Log`.
const INFO: u8 = 2;
const WARNING: u8 = 3;

struct Message {
    topic: String,
    schema: String,
    body: Value,
}

pub(super) fn write(path: &Path, history: &History) -> McapResult<()> {
    let mut writer = Writer::new(BufWriter::new(File::create(path)?))?;
    // A field that is null or missing in one message has a type in another, so the schemas take a pass of their own.
    let mut schemas = BTreeMap::<String, Value>::new();
    for (_, message) in messages(history) {
        describe(&message.body, schemas.entry(message.schema).or_default());
    }
    let mut ids = BTreeMap::new();
    for (name, schema) in &schemas {
        ids.insert(
            name,
            writer.add_schema(name, "jsonschema", schema.to_string().as_bytes())?,
        );
    }
    for (time, message) in messages(history) {
        let channel_id =
            writer.add_channel(ids[&message.schema], &message.topic, "json", &BTreeMap::new())?;
        let header = MessageHeader {
            channel_id,
            sequence: 0,
            log_time: time,
            publish_time: time,
        };
        writer.write_to_known_channel(&header, message.body.to_string().as_bytes())?;
    }
    writer.finish()?;
    Ok(writer.into_inner().flush()?)
}

fn messages(history: &History) -> impl Iterator<Item = (u64, Message)> {
    history.lines.iter().flat_map(|line| {
        let time = ((line.at * 1e6).round() as u64).saturating_mul(1_000);
        let messages = [event(line, history), for_panel(&line.entry, time)];
        messages.into_iter().flatten().map(move |message| (time, message))
    })
}

fn event(line: &Line, history: &History) -> Option<Message> {
    let mut body = json!(line);
    let what = body["what"].as_str()?.to_owned();
    let mut topic = format!("/fleet/{what}");
    // Foxglove wants one type for all items of a list, and for all values of a field.
    let reasons = |declined: &[(fleet_core::Decline, Vec<String>)]| {
        declined
            .iter()
            .map(|(why, robots)| json!({ "reason": why.to_string(), "robots": robots }))
            .collect()
    };
    match &line.entry {
        LogEvent::State(state) => topic = format!("/robots/{}/state", state.robot),
        LogEvent::Accepted { task } => {
            if let Some(details) = history.tasks.get(task) {
                body["details"] = json!(details);
                body["details"]["stops"] = details
                    .stops
                    .iter()
                    .map(|[x, y]| json!({ "x": x, "y": y }))
                    .collect();
            }
        }
        LogEvent::Awarded(award) => {
            body["bids"] = award
                .bids
                .iter()
                .map(|(robot, terms)| json!({ "robot": robot, "terms": terms }))
                .collect();
            body["declined"] = reasons(&award.declined);
        }
        LogEvent::Unsold { declined, .. } => body["declined"] = reasons(declined),
        LogEvent::Phase(progress) => body["reopened"] = progress.reopened.as_ref().map(reopening).into(),
        _ => {}
    }
    drop_nulls(&mut body);
    Some(Message {
        topic,
        schema: format!("fleet.{what}"),
        body,
    })
}

fn for_panel(entry: &LogEvent, time: u64) -> Option<Message> {
    let timestamp = json!({ "sec": time / NANOS, "nsec": time % NANOS });
    let (topic, schema, body) = match entry {
        LogEvent::State(state) => {
            let ([x, y], (z, w)) = (state.position?, (state.heading / 2.0).sin_cos());
            let pose = json!({
                "position": { "x": x, "y": y, "z": 0.0 },
                "orientation": { "x": 0.0, "y": 0.0, "z": z, "w": w },
            });
            let body = json!({ "timestamp": timestamp, "frame_id": "map", "pose": pose });
            (
                format!("/robots/{}/pose", state.robot),
                "foxglove.PoseInFrame",
                body,
            )
        }
        LogEvent::Note { text, fault } => {
            let level = if *fault { WARNING } else { INFO };
            let body = json!({
                "timestamp": timestamp, "level": level, "message": text, "name": "fleet", "file": "", "line": 0,
            });
            ("/log".to_owned(), "foxglove.Log", body)
        }
        _ => return None,
    };
    Some(Message {
        topic,
        schema: schema.to_owned(),
        body,
    })
}

fn drop_nulls(value: &mut Value) {
    if let Value::Object(fields) = value {
        fields.retain(|_, field| !field.is_null());
        fields.values_mut().for_each(drop_nulls);
    }
}

/// Extends a JSON schema so that it covers `value`.
fn describe(value: &Value, schema: &mut Value) {
    let kind = match value {
        Value::Null | Value::String(_) => "string",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::Array(items) => {
            // A list that is always empty needs a type of items too.
            if schema["items"].is_null() {
                describe(&Value::Null, &mut schema["items"]);
            }
            items.iter().for_each(|item| describe(item, &mut schema["items"]));
            "array"
        }
        Value::Object(fields) => {
            fields
                .iter()
                .for_each(|(name, field)| describe(field, &mut schema["properties"][name]));
            "object"
        }
    };
    schema["type"] = kind.into();
}
