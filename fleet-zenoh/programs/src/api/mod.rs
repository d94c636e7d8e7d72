//! `/v1`, the stable HTTP interface of an orchestrator.
//!
//! One table of [`operations`] gives the routes, the checks of requests, and the OpenAPI description.

mod alerts;
mod bodies;
mod events;
mod history;
mod openapi;
mod operations;
mod rate;
mod refusal;
mod relay;
mod request;
mod schemas;
mod shapes;
mod site;
mod tasks;

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, get, on};
use fleet_live::Backend;
use fleet_live::v1::{self, Caller, Failure};
use serde_json::Value;
use tokio::sync::Semaphore;

use crate::feed::Feeds;
use crate::names;
use crate::page::Views;
use operations::{Handler, Operation};
use rate::Rate;
use refusal::failure;
use relay::Relay;
use request::Call;
use schemas::Schemas;

/// Requests a second for each user, unless `--http-rate` says otherwise.
pub(crate) const RATE: u32 = 200;
/// The number of threads for orders and questions, and of those for halts. Further requests wait.
const WORKERS: [usize; 2] = [24, 8];

struct Api {
    backend: Arc<dyn Backend>,
    relay: Relay,
    feeds: Feeds,
    rate: Rate,
    workers: [Arc<Semaphore>; 2],
}

/// Returns the routes. Each user may send `rate` requests a second.
pub(crate) fn router(backend: Arc<dyn Backend>, views: Views, feeds: Feeds, rate: u32) -> Router {
    let mut schemas = Schemas::new();
    let operations = operations::all(&mut schemas);
    let description = openapi::describe(&operations, schemas);
    let api = Arc::new(Api {
        backend,
        relay: Relay { views },
        feeds,
        rate: Rate::new(rate),
        workers: WORKERS.map(|workers| Arc::new(Semaphore::new(workers))),
    });
    let mut router = Router::new().route(v1::DESCRIPTION, get(([JSON], format!("{description:#}\n"))));
    for operation in operations.into_iter().map(Arc::new) {
        let filter = MethodFilter::try_from(operation.method.clone()).expect("a standard method");
        let (api, path) = (api.clone(), operation.path.clone());
        router = router.route(&path, on(filter, move |request| api.serve(operation, request)));
    }
    router
}

const JSON: (&str, &str) = ("content-type", "application/json");

impl Api {
    async fn serve(
        self: Arc<Self>,
        operation: Arc<Operation>,
        request: Request,
    ) -> Result<Response, Failure> {
        let caller = request.extensions().get::<Caller>().cloned();
        let caller = caller.ok_or_else(|| failure(StatusCode::UNAUTHORIZED, "", "nobody was admitted"))?;
        let verb = operation.verb;
        let is_urgent = |order: &Value| verb.is_some_and(|verb| verb.is_urgent(|| order));
        // Robots must halt also while a faulty program of the same user floods the server.
        let may_halt = is_urgent(&serde_json::json!({ "all": true })) && caller.user().may_order();
        if !may_halt {
            self.rate.take(caller.user())?;
        }
        if let Some(verb) = verb
            && let Err(why) = caller.user().check_order(verb.name())
        {
            self.backend.forbidden(caller.user(), verb.name());
            let message = format_args!("{why}: use the token of an operator");
            return Err(failure(StatusCode::FORBIDDEN, "", message));
        }
        let call = Call::read(caller, &operation, request).await?;
        if may_halt && !is_urgent(&call.body) {
            self.rate.take(call.caller.user())?;
        }
        let handler = match &operation.handler {
            Handler::Events => return events::serve(&self.feeds, call).await,
            Handler::History => return history::page(self.feeds.history.clone(), call).await,
            Handler::HistoryFile => return history::file(self.feeds.history.clone(), call).await,
            Handler::Blocking(handler) => handler.clone(),
        };
        // The work holds its permit until it ends, even if the client disconnects.
        let permit = self.workers[usize::from(is_urgent(&call.body))]
            .clone()
            .acquire_owned()
            .await;
        let work = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            let (status, mut json) = handler(&self.relay, call)?;
            names::json::in_names(&mut json);
            Ok((status, [JSON], json.to_string()).into_response())
        });
        work.await
            .map_err(|error| failure(StatusCode::INTERNAL_SERVER_ERROR, "", error))?
    }
}
