//! The OpenAPI description, made from the table of operations and the types of the orders.

use axum::http::Method;
use fleet_site::protocol::TaskEvent;
use serde_json::{Map, Value, json};

use super::JSON;
use super::operations::{Handler, Operation};
use super::relay::ORDER_ID;
use super::schemas::Schemas;
use super::shapes::Refusal;
use crate::ask::has_receipt;

const ABOUT: &str = "Orders for a fleet of robots, and the events of its tasks. Every orchestrator serves the same fleet: \
                     after a 503 or a lost connection, send the request again to any of them. Later releases add keys to \
                     answers, and words to texts such as `what`: skip those that you do not know.";

/// The status and the meaning of each refusal.
const REFUSALS: [(u16, &str); 11] = [
    (400, "The request does not fit its schema."),
    (401, "The token is missing, wrong, expired or revoked."),
    (
        403,
        "The role of the user does not allow the order, or a page of another site has sent the request.",
    ),
    (404, "There is no such task, or it ended too long ago."),
    (409, "The fleet refuses. Do not send the same request again."),
    (410, "The cursor is too old: events after it are gone."),
    (413, "The body has more than 1 MiB."),
    (415, "The body is not `application/json`."),
    (421, "The orchestrator does not know this host name."),
    (
        429,
        "Too many requests. Send it again after `Retry-After` seconds.",
    ),
    (
        503,
        "The fleet cannot answer now. An order may still take effect: send it again.",
    ),
];

pub(super) fn describe(operations: &[Operation], mut schemas: Schemas) -> Value {
    let (refusal, event) = (schemas.answer::<Refusal>(), schemas.answer::<TaskEvent>());
    let refusals =
        REFUSALS.map(|(status, description)| (format!("Status{status}"), response(description, &refusal)));
    let mut paths = json!({});
    for operation in operations {
        paths[&operation.path][operation.method.as_str().to_lowercase()] = one(operation);
    }
    json!({
        "openapi": "3.1.0",
        "info": { "title": "fleet", "version": "1", "description": ABOUT },
        "paths": paths,
        "webhooks": { "event": { "post": {
            "summary": "An event of a task, signed as Standard Webhooks describes",
            "requestBody": { "required": true, "content": content(&event) },
            "responses": { "200": { "description": "Any 2xx takes the event. After another answer it is sent again." } },
        }}},
        // A fleet without certificates needs no token.
        "security": [{ "token": [] }, {}],
        "components": {
            "responses": Map::from_iter(refusals),
            "schemas": schemas.into_named(),
            "securitySchemes": { "token": { "type": "http", "scheme": "bearer", "description": "From `fleetctl token`." } },
        },
    })
}

fn one(operation: &Operation) -> Value {
    let mut parameters = Vec::new();
    if operation.has_id {
        let schema = json!({ "type": "string", "pattern": "^[A-Za-z0-9._/#:-]{1,64}$" });
        parameters.push(json!({ "name": "id", "in": "path", "required": true, "schema": schema }));
    }
    for (name, schema) in operation.query["properties"].as_object().into_iter().flatten() {
        parameters.push(json!({ "name": name, "in": "query", "schema": schema }));
    }
    if operation.verb.is_some_and(has_receipt) {
        let description = "Your id for this order. The same order under the same id takes effect only once.";
        let schema = json!({ "type": "string" });
        parameters
            .push(json!({ "name": ORDER_ID, "in": "header", "description": description, "schema": schema }));
    }
    let tag = if operation.path.starts_with("/v1/orders/") {
        "orders"
    } else {
        "fleet"
    };
    let mut described = json!({
        "operationId": operation.name, "summary": operation.summary, "tags": [tag], "parameters": parameters,
    });
    if let Some((body, _)) = &operation.body {
        described["requestBody"] = json!({ "required": true, "content": content(body) });
    }
    let (responses, answer) = (&mut described["responses"], |description| {
        response(description, &operation.answer)
    });
    responses["200"] = answer("Done.");
    if matches!(operation.handler, Handler::HistoryFile) {
        responses["200"]["content"] = json!({ "text/csv": { "schema": operation.answer } });
    }
    if operation.method == Method::PUT {
        responses["201"] = answer("The task is accepted.");
        for next in ["get_task", "change_task", "cancel_task"] {
            responses["201"]["links"][next] =
                json!({ "operationId": next, "parameters": { "id": "$response.body#/id" } });
        }
        responses["200"] = answer("The same task was submitted before, and is accepted.");
    }
    let can_be = |status: &u16| match status {
        404 => operation.has_id,
        410 => matches!(operation.handler, Handler::Events),
        413 | 415 => operation.body.is_some(),
        _ => true,
    };
    for status in REFUSALS.map(|(status, _)| status).into_iter().filter(can_be) {
        responses[status.to_string()] = json!({ "$ref": format!("#/components/responses/Status{status}") });
    }
    described
}

fn response(description: &str, schema: &Value) -> Value {
    json!({ "description": description, "content": content(schema) })
}

fn content(schema: &Value) -> Value {
    json!({ JSON.1: { "schema": schema } })
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    use super::super::operations;
    use super::*;

    #[test]
    fn the_manual_has_the_description_that_is_served() {
        let mut schemas = Schemas::new();
        let served = format!("{:#}\n", describe(&operations::all(&mut schemas), schemas));
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/src/openapi.json");
        if env::var_os("FLEET_WRITE_SCHEMA").is_some() {
            fs::write(path, &served).unwrap();
        }
        assert!(
            fs::read_to_string(path).unwrap() == served,
            "run this test with FLEET_WRITE_SCHEMA=1"
        );
    }
}
