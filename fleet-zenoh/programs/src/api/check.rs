//! Holds a request to its JSON Schema, and names the first field that is wrong as the fleet's own readers do.

use serde_json::Value;

use crate::Wrong;
use crate::answers::texts;

/// Checks `value`. `schemas` has those that `schema` refers to.
pub(super) fn check(value: &Value, schema: &Value, schemas: &Value) -> Result<(), Wrong> {
    let schema = resolved(schema, schemas);
    let wrong = |message: String| Err(Wrong::new("", message));
    if !has_kind(value, schema, schemas) {
        return wrong(format!(
            "must be {}, but is {}",
            kinds(schema, schemas).join(" or "),
            kind(value)
        ));
    }
    if let Some(choices) = choices(schema) {
        let fitting = choices.iter().filter(|choice| has_kind(value, choice, schemas));
        let results = fitting.map(|choice| check(value, choice, schemas));
        results.reduce(Result::or).unwrap_or(Ok(()))?;
    }
    if let Some(words) = schema["enum"].as_array().filter(|words| !words.contains(value)) {
        let words = Vec::from_iter(words.iter().filter_map(Value::as_str));
        return wrong(format!("must be one of {}", words.join(", ")));
    }
    match value {
        Value::Number(number) => within(
            number.as_f64(),
            &schema["minimum"],
            &schema["maximum"],
            "must be",
            "",
        ),
        Value::Array(items) => {
            within(
                Some(items.len() as f64),
                &schema["minItems"],
                &schema["maxItems"],
                "must have",
                " items",
            )?;
            let mut items = items.iter().enumerate();
            items.try_for_each(|(k, item)| {
                check(item, &schema["items"], schemas).map_err(|wrong| below(&format!("[{k}]"), wrong))
            })
        }
        Value::Object(object) => {
            for (key, value) in object {
                let known = &schema["properties"];
                if known[key].is_null() && schema["additionalProperties"] == false {
                    let known = Vec::from_iter(
                        known
                            .as_object()
                            .into_iter()
                            .flatten()
                            .map(|(key, _)| key.as_str()),
                    );
                    let message = match known.is_empty() {
                        true => "is unknown: there are none".to_owned(),
                        false => format!("is unknown: there are {}", known.join(", ")),
                    };
                    return Err(Wrong::new(String::from_iter(key.chars().take(64)), message));
                }
                check(value, &known[key], schemas).map_err(|wrong| below(key, wrong))?;
            }
            let missing = texts(&schema["required"]).find(|key| !object.contains_key(*key));
            missing.map_or(Ok(()), |key| Err(Wrong::new(key, "is missing")))
        }
        _ => Ok(()),
    }
}

fn resolved<'a>(schema: &'a Value, schemas: &'a Value) -> &'a Value {
    let name = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next());
    name.map_or(schema, |name| &schemas[name])
}

/// The variants of an enum exclude each other, so `oneOf` means the same as `anyOf` here.
fn choices(schema: &Value) -> Option<&Vec<Value>> {
    schema["anyOf"].as_array().or(schema["oneOf"].as_array())
}

/// The kinds of value that `schema` takes. None means all.
fn kinds(schema: &Value, schemas: &Value) -> Vec<&'static str> {
    let schema = resolved(schema, schemas);
    if let Some(choices) = choices(schema) {
        return choices.iter().flat_map(|choice| kinds(choice, schemas)).collect();
    }
    let types = schema["type"]
        .as_array()
        .map_or(std::slice::from_ref(&schema["type"]), Vec::as_slice);
    let kind = |name: &str| match name {
        "null" => "null",
        "boolean" => "true or false",
        "integer" => "a whole number",
        "number" => "a number",
        "string" => "a text",
        "array" => "a list",
        _ => "an object",
    };
    types.iter().filter_map(Value::as_str).map(kind).collect()
}

fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "true or false",
        Value::Number(_) => "a number",
        Value::String(_) => "a text",
        Value::Array(_) => "a list",
        Value::Object(_) => "an object",
    }
}

fn has_kind(value: &Value, schema: &Value, schemas: &Value) -> bool {
    let (kinds, is_whole) = (
        kinds(schema, schemas),
        value.as_f64().is_some_and(|number| number.fract() == 0.0),
    );
    kinds.is_empty() || kinds.contains(&kind(value)) || (is_whole && kinds.contains(&"a whole number"))
}

fn within(number: Option<f64>, least: &Value, most: &Value, must: &str, unit: &str) -> Result<(), Wrong> {
    match (least.as_f64(), most.as_f64()) {
        (Some(least), _) if number < Some(least) => {
            Err(Wrong::new("", format_args!("{must} {least} or more{unit}")))
        }
        (_, Some(most)) if number > Some(most) => {
            Err(Wrong::new("", format_args!("{must} {most} or fewer{unit}")))
        }
        _ => Ok(()),
    }
}

fn below(key: &str, Wrong { field, message }: Wrong) -> Wrong {
    let dot = if field.is_empty() || field.starts_with('[') {
        ""
    } else {
        "."
    };
    Wrong::new(format!("{key}{dot}{field}"), message)
}

#[cfg(test)]
mod tests {
    use super::super::operations;
    use super::super::schemas::Schemas;
    use super::*;

    const HEEDED: &str = "$ref anyOf oneOf type enum minimum maximum minItems maxItems items properties required \
                          additionalProperties description format";

    fn assert_heeded(schema: &Value, schemas: &Value) {
        for (key, value) in resolved(schema, schemas).as_object().into_iter().flatten() {
            assert!(
                HEEDED.split(' ').any(|known| known == key),
                "`check` must learn {key}: {schema}"
            );
            let inner = match key.as_str() {
                "anyOf" | "oneOf" => Vec::from_iter(value.as_array().unwrap()),
                "properties" => Vec::from_iter(value.as_object().unwrap().values()),
                "items" => vec![value],
                "additionalProperties" => {
                    assert!(value.is_boolean(), "{schema}");
                    continue;
                }
                _ => continue,
            };
            inner.into_iter().for_each(|inner| assert_heeded(inner, schemas));
        }
    }

    #[test]
    fn requests_use_only_the_keywords_that_are_checked() {
        let mut schemas = Schemas::new();
        let operations = operations::all(&mut schemas);
        let schemas = &schemas.into_named().into();
        for operation in &operations {
            operation
                .body
                .iter()
                .chain([&operation.query])
                .for_each(|schema| assert_heeded(schema, schemas));
        }
    }
}
