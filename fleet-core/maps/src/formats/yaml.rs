//! YAML as a tree of values. Scalars stay text, so that names such as `007` and `no` keep their spelling.

use std::collections::BTreeMap;

use saphyr_parser::{Event, Parser, ScalarStyle};
use serde_json::{Map, Value};

use super::order;

const DEPTH: usize = 64;
/// The most bytes that anchors and aliases may copy. A small file could else fill the memory.
const COPIED: usize = 1 << 20;
/// Under this key the root gets the name of the first of its `levels`, as tables do not keep their order.
pub(super) const FIRST_LEVEL: &str = "first level";

/// The first document of `text`.
pub(super) fn parse(text: &str) -> Result<Value, String> {
    // The lists and tables that have begun: the anchor, and the items so far.
    let mut open: Vec<(usize, Vec<Value>)> = Vec::new();
    let (mut anchors, mut copied, mut first_level) = (BTreeMap::<usize, String>::new(), 0, None);
    let mut levels = None;
    for event in Parser::new_from_str(text) {
        let (event, span) =
            event.map_err(|error| format!("line {}: {}", error.marker().line(), error.info()))?;
        let wrong = |message: &str| format!("line {}: {message}", span.start.line());
        let (anchor, mut value) = match event {
            Event::SequenceStart(..) | Event::MappingStart(..) if open.len() >= DEPTH => {
                return Err(wrong("is nested too deeply"));
            }
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                open.push((anchor, Vec::new()));
                continue;
            }
            Event::SequenceEnd => open
                .pop()
                .map(|(anchor, items)| (anchor, items.into()))
                .unwrap_or_default(),
            Event::MappingEnd => {
                let (anchor, items) = open.pop().unwrap_or_default();
                if matches!(&open[..], [(_, root)] if root.last().is_some_and(|key| key == "levels")) {
                    first_level = items.first().cloned();
                }
                let is_levels =
                    |key: &Value| key.as_str().is_some_and(|key| key.eq_ignore_ascii_case("levels"));
                if matches!(&open[..], [(_, root)] if root.last().is_some_and(is_levels)) {
                    let names = items.iter().step_by(2).filter_map(Value::as_str);
                    levels = Some(names.map(str::to_owned).collect());
                }
                (anchor, table(items).map_err(|message| wrong(&message))?)
            }
            Event::Scalar(text, ScalarStyle::Plain, anchor, _) if matches!(&*text, "" | "~" | "null") => {
                (anchor, Value::Null)
            }
            Event::Scalar(text, _, anchor, _) => (anchor, text.into()),
            Event::Alias(anchor) => {
                let json = anchors
                    .get(&anchor)
                    .ok_or_else(|| wrong("an alias is part of itself"))?;
                copied += json.len();
                (
                    0,
                    serde_json::from_str(json).map_err(|_| wrong("is nested too deeply"))?,
                )
            }
            _ => continue,
        };
        if anchor > 0 {
            copied += anchors.entry(anchor).or_insert(value.to_string()).len();
        }
        if copied > COPIED {
            return Err(wrong("anchors and aliases repeat more than 1 MiB"));
        }
        let Some((_, items)) = open.last_mut() else {
            if let (Some(root), Some(name)) = (value.as_object_mut(), first_level) {
                root.insert(FIRST_LEVEL.to_owned(), name);
            }
            return Ok(order::add(value, || levels));
        };
        items.push(value);
    }
    Ok(Value::Null)
}

/// The table of keys and values in turn.
fn table(items: Vec<Value>) -> Result<Value, String> {
    let (mut table, mut items) = (Map::new(), items.into_iter());
    while let (Some(key), Some(value)) = (items.next(), items.next()) {
        let key = key.as_str().unwrap_or_default();
        if table.get(key).is_some_and(|before| *before != value) {
            return Err(format!("the table that ends here has two values for `{key}`"));
        }
        table.insert(key.to_owned(), value);
    }
    Ok(table.into())
}
