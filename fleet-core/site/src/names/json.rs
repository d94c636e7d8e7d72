//! Names in JSON. An id keeps its key and value. Its object gains `name`, and `names` for its other ids.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Map, Value};

use super::{id, ids_in, long, read, readable};

/// The first of these keys that an object has says what it is about.
const SUBJECTS: [&str; 4] = ["id", "task", "robot", "node"];
/// The lists whose items are read one by one, and so need names of their own.
const LISTS: [&str; 2] = ["tasks", "robots"];
/// The keys of sentences for people.
const SENTENCES: [&str; 6] = ["message", "reason", "waits", "why", "kept_out", "text"];
/// The keys below which users' own data is.
const USERS: [&str; 4] = ["note", "stops", "results", "values"];

/// Adds the long names of its ids to an object, or to each object of a list, and writes names into its sentences.
pub fn add_long(json: &mut Value) {
    add(json, false);
}

/// As [`add_long`], but also adds a `name` that is equal to the id. Answers and news have that.
pub fn add_all(json: &mut Value) {
    add(json, true);
}

fn add(json: &mut Value, all: bool) {
    let object = match json {
        Value::Array(items) => return items.iter_mut().for_each(|item| add(item, all)),
        Value::Object(object) => object,
        _ => return,
    };
    let (subject, mut names) = (subject(object).map(str::to_owned), BTreeMap::new());
    for (key, value) in object.iter_mut() {
        match LISTS.contains(&key.as_str()) && value[0].is_object() {
            true => add(value, all),
            false => visit(key, value, &mut names),
        }
    }
    if let Some(subject) = subject.filter(|_| !object.contains_key("name"))
        && let Some(name) = names.remove(&subject).or(all.then_some(subject))
    {
        object.insert("name".to_owned(), name.into());
    }
    names.retain(|_, name| object.get("name").is_none_or(|own| own != name));
    if !names.is_empty()
        && let Value::Object(known) = object.entry("names").or_insert_with(|| Map::new().into())
    {
        known.extend(names.into_iter().map(|(id, name)| (id, name.into())));
    }
}

fn visit(key: &str, value: &mut Value, names: &mut BTreeMap<String, String>) {
    match value {
        _ if USERS.contains(&key) => {}
        Value::String(text) if SENTENCES.contains(&key) => *text = readable(text),
        Value::String(text) => names.extend(long_in(text)),
        Value::Array(items) => items.iter_mut().for_each(|item| visit(key, item, names)),
        Value::Object(object) => {
            for (key, value) in object {
                names.extend(long_in(key));
                visit(key, value, names);
            }
        }
        _ => {}
    }
}

/// Returns the ids in `text` whose long names this process knows, each with its name.
pub fn long_in(text: &str) -> impl Iterator<Item = (String, String)> {
    ids_in(text).filter_map(|(at, id)| Some((text[at].to_owned(), long(id)?)))
}

/// Returns `message` as one line of JSON, with [its long names](add_long).
///
/// # Panics
/// If `message` has no JSON form.
pub fn line(message: &impl Serialize) -> String {
    let line = serde_json::to_string(message).expect("plain data");
    if long_in(&line).next().is_none() {
        return line;
    }
    let mut json = serde_json::to_value(message).expect("plain data");
    add_long(&mut json);
    json.to_string()
}

/// Notes the names that [`add_long`] has added to `json`.
pub fn note(json: &Value) {
    match json {
        Value::Object(object) => {
            note_own(object);
            LISTS.iter().filter_map(|key| object.get(*key)).for_each(note);
        }
        other => other.as_array().into_iter().flatten().for_each(note),
    }
}

fn note_own(object: &Map<String, Value>) {
    let others = object
        .get("names")
        .and_then(Value::as_object)
        .into_iter()
        .flatten();
    let others = others.map(|(id, name)| (id.as_str(), name));
    for (text, name) in others.chain(subject(object).zip(object.get("name"))) {
        if let (Ok(id), Some(name)) = (id(text), name.as_str()) {
            super::note(id, name);
        }
    }
}

fn subject(object: &Map<String, Value>) -> Option<&str> {
    SUBJECTS.iter().find_map(|key| object.get(*key)?.as_str())
}

/// Undoes [`add_all`], and writes the long name in the place of each id. The HTTP interface answers so.
pub fn in_names(json: &mut Value) {
    match json {
        Value::String(text) => *text = readable(text),
        Value::Array(items) => items.iter_mut().for_each(in_names),
        Value::Object(object) => {
            let name = object.get("name").and_then(Value::as_str);
            if name
                .zip(subject(object))
                .is_some_and(|(name, subject)| name == readable(subject))
            {
                object.remove("name");
            }
            object.remove("names");
            for (key, mut value) in std::mem::take(object) {
                if !USERS.contains(&key.as_str()) {
                    in_names(&mut value);
                }
                object.insert(readable(&key), value);
            }
        }
        _ => {}
    }
}

/// Undoes [`add_all`] for a task, and writes its ids as names. An orchestrator of any build takes the result.
pub fn spell_out(task: &mut Map<String, Value>) {
    note_own(task);
    let of = |value: Option<&Value>| read(value?.as_str()?);
    if of(task.get("name")).is_some_and(|named| Some(named) == of(task.get("id"))) {
        task.remove("name");
    }
    if task.get("names").is_some_and(Value::is_object) {
        task.remove("names");
    }
    let ids = task
        .iter_mut()
        .filter(|(key, _)| ["id", "robot", "after", "team"].contains(&key.as_str()));
    for (_, value) in ids {
        let items = match value {
            Value::Array(items) => &mut items[..],
            one => std::slice::from_mut(one),
        };
        for item in items {
            if let Some(name) = of(Some(item)).and_then(long) {
                *item = name.into();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::names::name;

    const TASK: &str = "WMS-2026-12-26-000417";
    const ROBOT: &str = "humanoid-line-a-07";

    fn uuid(text: &str) -> String {
        name(id(text).unwrap())
    }

    #[test]
    fn ids_and_users_text_stay_and_names_are_added() {
        let (task, robot) = (uuid(TASK), uuid(ROBOT));
        let listed = json!({ "id": task, "robot": robot, "waits": format!("for {robot}"), "note": robot });
        let mut page = json!({ "tasks": [listed, { "id": "short" }] });
        add_all(&mut page);
        let named = json!({
            "id": task, "name": TASK, "robot": robot, "names": { &robot: ROBOT },
            "waits": format!("for {ROBOT}"), "note": robot,
        });
        assert_eq!(
            page,
            json!({ "tasks": [named, { "id": "short", "name": "short" }] })
        );
        let before = page.clone();
        add_long(&mut page);
        assert_eq!(page, before);
    }

    #[test]
    fn names_take_the_place_of_ids_but_not_in_users_text() {
        let (task, robot) = (uuid(TASK), uuid(ROBOT));
        let mut answer =
            json!({ "tasks": [{ "id": task, "robot": robot, "note": task }], "links": { &robot: 1 } });
        add_all(&mut answer);
        in_names(&mut answer);
        assert_eq!(
            answer,
            json!({ "tasks": [{ "id": TASK, "robot": ROBOT, "note": task }], "links": { ROBOT: 1 } })
        );
    }

    #[test]
    fn a_task_is_spelt_out_as_people_wrote_it() {
        let mut task = json!({ "id": uuid(TASK), "robot": uuid(ROBOT), "after": ["short"] });
        add_all(&mut task);
        spell_out(task.as_object_mut().unwrap());
        assert_eq!(task, json!({ "id": TASK, "robot": ROBOT, "after": ["short"] }));
    }

    #[test]
    fn a_name_that_does_not_fit_its_id_is_not_believed() {
        let other = "01234567-89ab-cdef-0123-456789abcdef";
        note(&json!({ "id": other, "name": TASK, "names": { other: ROBOT } }));
        assert_eq!(readable(other), other);
    }
}
