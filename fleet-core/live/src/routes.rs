//! The HTTP interface of the page.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, Path, Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Router};
use fleet_core::Point;
use fleet_site::Wrong;
use fleet_site::protocol::{Verb, to_json};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::Semaphore;

use crate::shapes::position;
use crate::v1::{self, Caller, Failure};
use crate::{Backend, Query, User, assets, origin, timeline};

/// The largest body of a request, in bytes.
const BODY: usize = 64 << 10;
/// How long browsers share an answer. So more screens do not mean more work for the node.
const FRESH: Duration = Duration::from_millis(300);
/// The number of answers in the cache.
const CACHED: usize = 32;
/// The number of threads for views, for orders, and for halts. Further requests wait.
const WORKERS: usize = 8;
const JSON: &str = "application/json";

const HEADERS: [(&str, &str); 8] = [
    (
        "content-security-policy",
        // The page learns the other servers of the fleet while it runs, so `connect-src` cannot list them.
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src http: https:; \
         base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ),
    ("x-content-type-options", "nosniff"),
    ("cache-control", "no-store"),
    ("vary", "origin"),
    ("www-authenticate", "Bearer"),
    ("access-control-allow-headers", "authorization, content-type"),
    ("access-control-allow-credentials", "true"),
    ("access-control-max-age", "600"),
];

struct App {
    backend: Arc<dyn Backend>,
    cache: Mutex<VecDeque<(Query, Instant, Bytes)>>,
    views: Arc<Semaphore>,
    orders: Arc<Semaphore>,
    halts: Arc<Semaphore>,
}

type Shared = State<Arc<App>>;

struct Refusal(StatusCode, String);

/// The body of a refusal.
#[derive(Serialize)]
struct Error {
    error: String,
}

/// What the page loads once.
#[derive(Serialize)]
struct Welcome<'a> {
    site: &'a crate::Site,
    user: User,
}

impl Refusal {
    /// The refusal in the form of the interface that `uri` belongs to.
    fn at(self, uri: &Uri) -> Response {
        match uri.path().starts_with("/v1/") {
            true => Failure::new(self.0, Wrong::new("", self.1)).into_response(),
            false => self.into_response(),
        }
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        (self.0, reply(to_json(&Error { error: self.1 }).to_string())).into_response()
    }
}

/// Returns the page and its interface. The files of the page say nothing about the fleet, so they need no credentials.
///
/// Of [`/v1`](v1) it has only what the page uses: `POST /v1/orders/{verb}`, and the [history](Backend::history).
pub fn router(backend: Arc<dyn Backend>) -> Router {
    routes(backend, None)
}

/// Returns the page, and the program's own routes of [`/v1`](v1). Requests reach them with a [`Caller`].
pub fn router_with(backend: Arc<dyn Backend>, v1: Router) -> Router {
    routes(backend, Some(v1))
}

fn routes(backend: Arc<dyn Backend>, v1: Option<Router>) -> Router {
    let app = Arc::new(App {
        backend,
        cache: Mutex::default(),
        views: Arc::new(Semaphore::new(WORKERS)),
        orders: Arc::new(Semaphore::new(WORKERS)),
        halts: Arc::new(Semaphore::new(WORKERS)),
    });
    let file = |kind: &str, parts: &[&str]| {
        get((
            [("content-type", format!("text/{kind}; charset=utf-8"))],
            Bytes::from(parts.concat()),
        ))
    };
    let orders = || {
        Router::new()
            .route("/v1/orders/{verb}", post(order_v1))
            .with_state(app.clone())
            .merge(timeline::routes(&app.backend))
    };
    let v1 = v1.unwrap_or_else(orders).with_state(());
    let wrong_method = async |uri: Uri| {
        let message = "this path does not take this method";
        Refusal(StatusCode::METHOD_NOT_ALLOWED, message.into()).at(&uri)
    };
    Router::new()
        .merge(v1.route_layer(from_fn_with_state(app.clone(), refresh)))
        .route("/api/site", get(site))
        .route("/api/view", post(view))
        .route("/api/stop", post(stop))
        .route("/api/order/{verb}", post(order))
        // Before the next layer, so that a stranger is refused as such with any method.
        .method_not_allowed_fallback(wrong_method)
        .route_layer(from_fn_with_state(app.clone(), admit))
        .route("/", file("html", &[assets::PAGE]))
        .route("/live.css", file("css", &[assets::SHARED_STYLE, assets::STYLE]))
        .route(
            "/live.js",
            file("javascript", &[assets::SHARED_SCRIPT, assets::SCRIPT]),
        )
        .method_not_allowed_fallback(wrong_method)
        .fallback(async |uri: Uri| Refusal(StatusCode::NOT_FOUND, "there is no such path".into()).at(&uri))
        .layer(DefaultBodyLimit::max(BODY))
        .layer(from_fn_with_state(app.clone(), guard))
        .with_state(app)
}

/// Refuses requests for other hosts and from other sites.
async fn guard(State(app): Shared, request: Request, next: Next) -> Response {
    let (servers, headers) = (app.backend.servers(), request.headers());
    let host = header(headers, "host");
    if !origin::is_own_host(host, &servers) {
        let message = "unknown host name: use the IP address, or start the orchestrator with --http-url";
        return Refusal(StatusCode::MISDIRECTED_REQUEST, message.into()).at(request.uri());
    }
    let from = headers.get("origin").cloned();
    if from.is_some() && !origin::is_own_origin(header(headers, "origin"), host, &servers) {
        let message = "pages of other sites may not use this server";
        return Refusal(StatusCode::FORBIDDEN, message.into()).at(request.uri());
    }
    let mut response = match *request.method() {
        Method::OPTIONS => StatusCode::NO_CONTENT.into_response(),
        _ => next.run(request).await,
    };
    for (name, value) in HEADERS {
        response
            .headers_mut()
            .insert(name, HeaderValue::from_static(value));
    }
    if let Some(from) = from {
        response.headers_mut().insert("access-control-allow-origin", from);
    }
    response
}

async fn admit(State(app): Shared, mut request: Request, next: Next) -> Response {
    if request.uri().path() == v1::DESCRIPTION {
        return next.run(request).await;
    }
    let token = bearer(header(request.headers(), "authorization"));
    match Caller::admit(&app.backend, token, request.extensions()) {
        Ok(caller) => {
            request.extensions_mut().insert(caller.user().clone());
            request.extensions_mut().insert(caller);
            next.run(request).await
        }
        Err(why) => Refusal(StatusCode::UNAUTHORIZED, why).at(request.uri()),
    }
}

async fn site(State(app): Shared, Extension(user): Extension<User>) -> Response {
    reply(
        to_json(&Welcome {
            site: app.backend.site(),
            user,
        })
        .to_string(),
    )
}

async fn view(State(app): Shared, headers: HeaderMap, body: Bytes) -> Result<Response, Refusal> {
    let query: Query = read(&headers, &body)?;
    let (room, work) = (app.views.clone(), move || app.view(query));
    blocking(room, work, StatusCode::SERVICE_UNAVAILABLE).await
}

/// Answers a point of the map with the nearest one at which robots can stop.
async fn stop(State(app): Shared, headers: HeaderMap, body: Bytes) -> Result<Response, Refusal> {
    let [x, y]: [f64; 2] = read(&headers, &body)?;
    let room = app.views.clone();
    let work = move || {
        let stop = app.backend.site().stop_near(Point::new(x, y));
        Ok(to_json(&position(stop.into())).to_string().into())
    };
    blocking(room, work, StatusCode::SERVICE_UNAVAILABLE).await
}

async fn order(
    State(app): Shared,
    Extension(user): Extension<User>,
    Path(verb): Path<String>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Response, Refusal> {
    if !app.backend.site().takes(&verb) {
        return Err(Refusal(StatusCode::NOT_FOUND, "there is no such order".into()));
    }
    if let Err(why) = user.check_order(&verb) {
        app.backend.forbidden(&user, &verb);
        return Err(Refusal(
            StatusCode::FORBIDDEN,
            format!("{why}: sign in as an operator"),
        ));
    }
    let order: Value = read(&headers, &body)?;
    let is_urgent = Verb::named(&verb).is_some_and(|verb| verb.is_urgent(|| &order));
    let room = if is_urgent { &app.halts } else { &app.orders }.clone();
    let work = move || {
        let answer = app.backend.order(&user, &verb, &order)?;
        // The next view must show what the order has changed.
        app.cache().clear();
        Ok(answer.to_string().into())
    };
    blocking(room, work, StatusCode::UNPROCESSABLE_ENTITY).await
}

async fn order_v1(
    app: Shared,
    user: Extension<User>,
    verb: Path<String>,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    match order(app, user, verb, headers, body).await {
        Ok(answer) => answer,
        Err(Refusal(StatusCode::UNPROCESSABLE_ENTITY, why)) => Refusal(StatusCode::CONFLICT, why).at(&uri),
        Err(refusal) => refusal.at(&uri),
    }
}

/// The next view must show what an order has changed.
async fn refresh(State(app): Shared, request: Request, next: Next) -> Response {
    let is_order = !request.method().is_safe();
    let response = next.run(request).await;
    if is_order && response.status().is_success() {
        app.cache().clear();
    }
    response
}

impl App {
    fn cache(&self) -> std::sync::MutexGuard<'_, VecDeque<(Query, Instant, Bytes)>> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        cache.retain(|(_, made, _)| made.elapsed() < FRESH);
        cache.truncate(CACHED);
        cache
    }

    fn view(&self, query: Query) -> Result<Bytes, String> {
        if let Some((_, _, answer)) = self.cache().iter().find(|(asked, ..)| *asked == query) {
            return Ok(answer.clone());
        }
        let mut answer = self.backend.view(&query)?;
        if let (Query::Fleet, Some(fleet)) = (&query, answer.as_object_mut()) {
            fleet.insert("servers".into(), self.backend.servers().into());
        }
        let answer = Bytes::from(serde_json::to_vec(&answer).map_err(|error| error.to_string())?);
        self.cache().push_front((query, Instant::now(), answer.clone()));
        Ok(answer)
    }
}

/// Runs `work` off the server's thread. The work holds a permit of `room` until it ends, even if the client disconnects.
/// Its error is refused with the status `failed`.
async fn blocking(
    room: Arc<Semaphore>,
    work: impl FnOnce() -> Result<Bytes, String> + Send + 'static,
    failed: StatusCode,
) -> Result<Response, Refusal> {
    let permit = room.acquire_owned().await;
    let done = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        work()
    });
    let answer = done.await.unwrap_or_else(|error| Err(error.to_string()));
    answer.map(reply).map_err(|why| Refusal(failed, why))
}

fn read<T: DeserializeOwned>(headers: &HeaderMap, body: &[u8]) -> Result<T, Refusal> {
    // A form of another site cannot send this type.
    if header(headers, "content-type").split(';').next() != Some(JSON) {
        return Err(Refusal(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            format!("Content-Type must be {JSON}"),
        ));
    }
    serde_json::from_slice(body).map_err(|error| Refusal(StatusCode::BAD_REQUEST, error.to_string()))
}

/// The token of an `Authorization` header. RFC 9110 allows any case for the scheme, and several spaces after it.
fn bearer(authorization: &str) -> Option<&str> {
    let (scheme, token) = authorization.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim_start())
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> &'a str {
    headers
        .get(name)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
}

fn reply(json: impl Into<Bytes>) -> Response {
    ([("content-type", JSON)], json.into()).into_response()
}
