//! XML as a tree of values. An element is a table of its attributes, and of a list for each name among its children.

use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use serde_json::{Map, Value};

use crate::layout::at_most;

const DEPTH: usize = 64;
const ELEMENTS: usize = 200_000;
const ATTRIBUTES: usize = 1_000_000;

/// The name of the first element.
pub(super) fn root_name(text: &str) -> Option<String> {
    let mut reader = Reader::from_str(text);
    loop {
        match reader.read_event().ok()? {
            Event::Start(tag) | Event::Empty(tag) => return Some(name(&tag)),
            Event::Eof => return None,
            _ => {}
        }
    }
}

/// The root element. Text between tags is left out.
pub(super) fn parse(text: &str) -> Result<Value, String> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().expand_empty_elements = true;
    let mut open: Vec<(String, Map<String, Value>)> = Vec::new();
    let (mut elements, mut attributes) = (0, 0);
    loop {
        let (event, end) = (reader.read_event(), reader.buffer_position() as usize);
        let broken = |message: &dyn std::fmt::Display| {
            let line = 1 + text.bytes().take(end).filter(|byte| *byte == b'\n').count();
            format!("is broken XML: line {line}: {:.200}", message.to_string())
        };
        match event.map_err(|error| broken(&error))? {
            Event::Start(tag) => {
                elements += 1;
                at_most("XML elements", elements, ELEMENTS)?;
                at_most("XML elements within each other", open.len() + 1, DEPTH)?;
                let mut table = Map::new();
                for attribute in tag.attributes() {
                    attributes += 1;
                    at_most("XML attributes", attributes, ATTRIBUTES)?;
                    let attribute = attribute.map_err(|error| broken(&error))?;
                    let value = attribute.normalized_value(XmlVersion::Implicit1_0);
                    let value = value.map_err(|error| broken(&error))?;
                    table.insert(attribute.key.0.to_owned(), value.into());
                }
                open.push((name(&tag), table));
            }
            Event::End(_) => {
                let (name, table) = open.pop().unwrap_or_default();
                let Some((_, parent)) = open.last_mut() else {
                    return Ok(table.into());
                };
                match parent.entry(name).or_insert_with(|| Value::Array(Vec::new())) {
                    Value::Array(siblings) => siblings.push(table.into()),
                    _ => return Err(broken(&"an element has the name of an attribute of its parent")),
                }
            }
            Event::DocType(_) => {
                return Err("has a DOCTYPE, whose entities are never expanded: remove it".to_owned());
            }
            Event::Eof => return Err(broken(&"it ends too early: copy or save it again")),
            _ => {}
        }
    }
}

fn name(tag: &BytesStart<'_>) -> String {
    tag.local_name().as_ref().to_owned()
}
