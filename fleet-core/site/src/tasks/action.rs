//! The action of a stop, as people write it.

use fleet_core::{Action, Parameter};
use serde_json::{Map, Value};

use super::fields::{Fields, kind, mismatch};
use crate::Wrong;

const PARAMETERS: &str = "parameters";

/// Reads the keys `action` and `parameters` of a stop.
pub(super) fn of_stop(stop: &Value) -> Result<Option<Action>, Wrong> {
    let fields = Fields::of(stop)?;
    let parameters = match fields.get(PARAMETERS) {
        None => Map::new(),
        Some(Value::Object(parameters)) => parameters.clone(),
        Some(Value::String(text)) => of_text(text).map_err(|message| Wrong::new(PARAMETERS, message))?,
        Some(other) => return Err(mismatch(PARAMETERS, "an object", other)),
    };
    let Some(name) = fields.text("action")? else {
        return match parameters.is_empty() {
            true => Ok(None),
            false => Err(Wrong::new("action", "is missing: parameters belong to an action")),
        };
    };
    let mut action = Action::new(name.trim())?;
    for (key, value) in parameters.iter().filter(|(_, value)| !value.is_null()) {
        let field = || format!("{PARAMETERS}.{}", key.chars().take(64).collect::<String>());
        action = action.with(
            key,
            parameter(value).map_err(|message| Wrong::new(field(), message))?,
        )?;
    }
    Ok(Some(action))
}

fn parameter(value: &Value) -> Result<Parameter, String> {
    if value.is_u64() && !value.is_i64() {
        return Err("is too large for a whole number: write it as a text".into());
    }
    let wrong = |_| format!("must be a text, a number, true or false, but is {}", kind(value));
    serde_json::from_value(value.clone()).map_err(wrong)
}

/// Reads the parameters in a cell of a table or a field of a form: `item=box-7; force=2.5`, or a JSON object.
fn of_text(text: &str) -> Result<Map<String, Value>, String> {
    if text.trim_start().starts_with('{') {
        return serde_json::from_str(text).map_err(|error| format!("is no JSON: {error}"));
    }
    let mut parameters = Map::new();
    for pair in text
        .split([';', '\n'])
        .map(str::trim)
        .filter(|pair| !pair.is_empty())
    {
        let wrong = || {
            format!(
                "must be like \"item=box-7; force=2.5\", but has {}",
                kind(&pair.into())
            )
        };
        let (key, text) = pair.split_once('=').ok_or_else(wrong)?;
        if parameters
            .insert(key.trim().to_owned(), scalar(text.trim()))
            .is_some()
        {
            return Err(format!("has {} twice", kind(&key.trim().into())));
        }
    }
    Ok(parameters)
}

/// Codes such as `007`, `12E3` and long serial numbers stay text, because a number would not give them back.
fn scalar(text: &str) -> Value {
    match serde_json::from_str(text) {
        Ok(value @ (Value::Bool(_) | Value::String(_))) => value,
        Ok(Value::Number(number))
            if number.is_i64() || (text.contains('.') && !text.contains(['e', 'E'])) =>
        {
            number.into()
        }
        _ => text.into(),
    }
}
