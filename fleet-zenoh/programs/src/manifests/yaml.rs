//! Writes JSON values as YAML. Each text is quoted unless all versions of YAML read it as text.

use serde_json::{Map, Value};

/// One document for each value. Keys without content are left out.
pub(super) fn documents(values: &[Value]) -> String {
    let values = Vec::from_iter(values.iter().filter_map(content));
    let options = serde_saphyr::ser_options! { compact_list_indent: false, prefer_block_scalars: false };
    serde_saphyr::to_string_multiple_with_options(&values, options).expect("YAML can hold any JSON value")
}

/// Returns `value` without nulls and empty lists. An object that was empty from the start stays, as in `emptyDir: {}`.
fn content(value: &Value) -> Option<Value> {
    match value {
        Value::Null => None,
        Value::Array(items) => {
            let items = Vec::from_iter(items.iter().filter_map(content));
            (!items.is_empty()).then(|| items.into())
        }
        Value::Object(fields) if !fields.is_empty() => {
            let field = |(key, value): (&String, &Value)| Some((key.clone(), content(value)?));
            let fields = Map::from_iter(fields.iter().filter_map(field));
            (!fields.is_empty()).then(|| fields.into())
        }
        other => Some(other.clone()),
    }
}

/// Kubernetes and Compose both put variables into commands and environments, unless the `$` is doubled.
pub(super) fn literal(text: &str) -> String {
    text.replace('$', "$$")
}
