//! `/metrics` for Prometheus, and `/healthz` and `/readyz` for probes.

mod counters;
mod incidents;
mod scrape;

use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
pub(crate) use counters::Counters;
use fleet_live::http::Server;
use tokio::sync::Semaphore;
use tracing::info;

use crate::health::State;

const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

type Shared = axum::extract::State<Arc<State>>;

pub(crate) fn serve(address: SocketAddr, state: Arc<State>) -> Result<Server, String> {
    let router = Router::new()
        .route("/metrics", get(metrics))
        .route(
            "/healthz",
            get(async |state: Shared| probe(state.liveness().map(|()| None))),
        )
        .route("/readyz", get(async |state: Shared| probe(state.readiness())))
        .fallback(async || (StatusCode::NOT_FOUND, "try /metrics, /healthz or /readyz\n"))
        .with_state(state);
    let server = Server::start(address, router).map_err(|error| format!("metrics: {error}"))?;
    info!("metrics: at http://{}/metrics", server.address());
    Ok(server)
}

async fn metrics(state: Shared) -> Response {
    // One scrape at a time, so that many callers cannot fill the node's queue.
    static TURN: Semaphore = Semaphore::const_new(1);
    let turn = TURN.acquire().await;
    let text = tokio::task::spawn_blocking(move || {
        let _turn = turn;
        scrape::text(&state).map(|text| crate::names::readable(&text))
    });
    match text.await {
        Ok(Ok(text)) => ([(header::CONTENT_TYPE, OPEN_METRICS)], text).into_response(),
        _ => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

fn probe(result: Result<Option<String>, impl Display>) -> (StatusCode, String) {
    match result {
        Ok(None) => (StatusCode::OK, "ok\n".to_owned()),
        Ok(Some(remark)) => (StatusCode::OK, format!("ok, but {remark}\n")),
        Err(why) => (StatusCode::SERVICE_UNAVAILABLE, format!("{why}\n")),
    }
}
