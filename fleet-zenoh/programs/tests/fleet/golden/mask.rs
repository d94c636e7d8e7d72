//! Takes out of an output what differs from run to run. Keys, their order, nulls and the forms of numbers stay.

use serde_json::Value;

use super::epochs;

/// Keys below which numbers and digits vary.
const NUMBERS: &str = "submitted opened closed now heard round_trip longest jitter loss silence outage bytes_per_second \
                       frames_dropped arrive end issued expires cost second terms bids request turn_in headings";
/// Keys whose values vary altogether.
const VALUES: &str = "servers token frames_dropped_by";
/// Keys that were added after the recording. Readers skip keys that they do not know, and other tests check these.
const ADDED: &str = "parts rates top_speed load_capacity load_change body_kind zone";
/// The one check of health that does not depend on the machine.
const CHECK: &str = "lidar";

/// Masks the output of `step`. A step that begins with `~` prints measurements in plain text.
pub(super) fn lines(step: &str, lines: &[String]) -> Vec<String> {
    let line = |line: &String| match serde_json::from_str::<Value>(line) {
        Ok(mut value) => {
            assert_eq!(
                value.to_string(),
                *line,
                "{step}: keys must be sorted, and numbers short"
            );
            mask(&mut value, step.starts_with('~'));
            value.to_string()
        }
        Err(_) if step.starts_with('~') => digits(line).replace(", 0 % lost", ""),
        Err(_) => line.clone(),
    };
    let mut masked: Vec<String> = lines.iter().map(line).collect();
    // A hold that waits is stored anew every few seconds, and the audit has each time.
    masked.dedup_by(|line, before| line == before && line.contains(r#""what":"hold""#));
    masked
}

fn mask(value: &mut Value, varies: bool) {
    let has = |keys: &str, key: &str| keys.split(' ').any(|other| other == key);
    match value {
        Value::Number(number) if varies => *value = if number.is_f64() { 0.0.into() } else { 0.into() },
        Value::String(text) if varies => *text = digits(text),
        Value::Array(items) => items.iter_mut().for_each(|item| mask(item, varies)),
        Value::Object(fields) => {
            // The recorded build had no `name` beside an id. All ids here are their own names.
            let id = ["id", "task", "robot"]
                .iter()
                .find_map(|key| fields.get(*key)?.as_str());
            if id.is_some()
                && !fields.contains_key("common_name")
                && fields.get("name").and_then(Value::as_str) == id
            {
                fields.remove("name");
            }
            fields.retain(|key, _| !has(ADDED, key));
            let is_user = fields.contains_key("watched");
            for (key, field) in fields {
                match (key.as_str(), &mut *field) {
                    ("checks", Value::Array(checks)) => checks.retain(|check| check["name"] == CHECK),
                    ("incidents", Value::Array(incidents)) => incidents.retain(|incident| {
                        let check = incident["id"].as_str().and_then(|id| id.strip_prefix("check:"));
                        check.is_none_or(|check| check.starts_with(CHECK))
                    }),
                    // A number of tasks has this key too.
                    ("submitted", count) if count.is_u64() => mask(count, varies),
                    ("epoch", epoch) if !varies => epochs::mask(epoch),
                    ("at", moment) if !moment.is_array() => mask(moment, true),
                    ("seconds", time) if is_user => mask(time, true),
                    (key, _) if has(VALUES, key) => *field = "varies".into(),
                    (key, _) => mask(field, varies || has(NUMBERS, key)),
                }
            }
        }
        _ => {}
    }
}

/// Writes each run of digits, with its fraction, as one zero.
fn digits(text: &str) -> String {
    let mut masked = String::new();
    for character in text.chars() {
        match character {
            '0'..='9' | '.' if masked.ends_with('0') => {}
            '0'..='9' => masked.push('0'),
            other => masked.push(other),
        }
    }
    masked
}
