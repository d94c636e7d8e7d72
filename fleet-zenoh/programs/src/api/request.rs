//! Reads the path, the query and the body of a request, and holds them to the schemas of its operation.

use axum::RequestExt;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, Request};
use axum::http::{HeaderMap, StatusCode};
use fleet_live::v1::{Caller, Failure};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::JSON;
use super::operations::Operation;
use super::refusal::failure;
use crate::ask::QUESTION;
use crate::{Wrong, names};

/// A request that fits its operation.
pub(super) struct Call {
    pub(super) caller: Caller,
    /// The name in the path, if that has one.
    pub(super) id: String,
    pub(super) headers: HeaderMap,
    pub(super) body: Value,
    query: Value,
}

impl Call {
    pub(super) async fn read(
        caller: Caller,
        operation: &Operation,
        mut request: Request,
    ) -> Result<Self, Failure> {
        let bad = |wrong| Failure::new(StatusCode::BAD_REQUEST, wrong);
        let mut id = String::new();
        if operation.has_id {
            id = request
                .extract_parts()
                .await
                .map(|Path(id)| id)
                .unwrap_or_default();
            names::task_id(&id).map_err(|error| bad(Wrong::new("id", error)))?;
        }
        let query = query(request.uri().query().unwrap_or_default(), &operation.query).map_err(bad)?;
        let (headers, mut body) = (request.headers().clone(), Value::Object(Map::new()));
        if let Some((_, check)) = &operation.body {
            body = json(&headers, request.into_body()).await?;
            check(&body).map_err(bad)?;
        }
        Ok(Call {
            caller,
            id,
            headers,
            body,
            query,
        })
    }

    pub(super) fn query<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        T::deserialize(&self.query).map_err(|error| failure(StatusCode::BAD_REQUEST, "", error))
    }
}

/// The parameters as a JSON object. A URL has only texts, so `schema` says which of them are lists, numbers and booleans.
fn query(text: &str, schema: &Value) -> Result<Value, Wrong> {
    let (mut object, known) = (Map::new(), &schema["properties"]);
    for (key, text) in form_urlencoded::parse(text.as_bytes()) {
        let Some(schema) = known.get(&*key) else {
            let keys = known.as_object().into_iter().flat_map(Map::keys);
            let message = format!(
                "is unknown: the parameters are {}",
                Value::from_iter(keys.cloned())
            );
            return Err(Wrong::new(format!("{key:.64}"), message));
        };
        if schema["type"] == "array" {
            let list = object.entry(&*key).or_insert(Value::Array(Vec::new()));
            let list = list.as_array_mut().expect("it was inserted as a list");
            let item = parameter(&text, &schema["items"]);
            list.push(item.map_err(|why| Wrong::new(format!("{key}[{}]", list.len()), why))?);
            continue;
        }
        let value = parameter(&text, schema).map_err(|why| Wrong::new(&*key, why))?;
        if object.insert(key.to_string(), value).is_some() {
            return Err(Wrong::new(key, "is given twice"));
        }
    }
    Ok(object.into())
}

fn parameter(text: &str, schema: &Value) -> Result<Value, String> {
    let (value, wanted) = match (schema["type"].as_str(), schema["enum"].as_array()) {
        (Some("integer"), _) => {
            let least = schema["minimum"].as_i64().unwrap_or(i64::MIN);
            let most = schema["maximum"].as_i64().unwrap_or(i64::MAX);
            let number = text
                .parse::<i64>()
                .ok()
                .filter(|number| (least..=most).contains(number));
            (
                number.map(Value::from),
                format!("a whole number from {least} to {most}"),
            )
        }
        (Some("boolean"), _) => (text.parse::<bool>().ok().map(Value::from), "true or false".into()),
        (_, Some(words)) => (
            words.iter().find(|word| *word == text).cloned(),
            format!("one of {}", schema["enum"]),
        ),
        _ => return Ok(text.into()),
    };
    value.ok_or_else(|| format!("must be {wanted}, but is '{text:.64}'"))
}

async fn json(headers: &HeaderMap, body: Body) -> Result<Value, Failure> {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let too_large = || {
        let message = format_args!("the body has more than {QUESTION} bytes: send fewer tasks at once");
        failure(StatusCode::PAYLOAD_TOO_LARGE, "", message)
    };
    if header("content-length").and_then(|length| length.parse::<u64>().ok()) > Some(QUESTION as u64) {
        return Err(too_large());
    }
    // A form of another site cannot send this type.
    let kind = header(JSON.0).and_then(|kind| kind.split(';').next());
    if !kind.is_some_and(|kind| kind.trim().eq_ignore_ascii_case(JSON.1)) {
        let message = format_args!("Content-Type must be {}", JSON.1);
        return Err(failure(StatusCode::UNSUPPORTED_MEDIA_TYPE, "", message));
    }
    let bytes = to_bytes(body, QUESTION).await.map_err(|_| too_large())?;
    // Some programs on Windows write a byte order mark.
    let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
    serde_json::from_slice(text).map_err(|error| {
        failure(
            StatusCode::BAD_REQUEST,
            "",
            format_args!("the body is no JSON: {error}"),
        )
    })
}
