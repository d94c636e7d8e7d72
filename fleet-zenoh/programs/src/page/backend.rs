//! The page's [`Backend`] in an orchestrator.

use std::sync::{Arc, Mutex, PoisonError};

use fleet_core::{Euclidean, Point, Travel};
use fleet_live::{Backend, Credentials, Query, Site, User};
use fleet_site::protocol::Verb;
use serde_json::Value;

use super::{Directory, Login, Views};
use crate::names;
use crate::setup::Settings;

const ORDERS: &[&str] = &[
    "submit",
    "cancel",
    "pause",
    "resume",
    "reopen",
    "drain",
    "halt",
    "clear",
    "hold",
    "free",
    "floor",
    "acknowledge",
    "charge",
    "place",
    "change",
    "unload",
    "retire",
    "confirm-pose",
];
/// Bytes for the routes that the page draws.
const ROUTE_CACHE: usize = 16 << 20;

pub(super) struct Orchestrator {
    site: Site,
    views: Views,
    routes: Mutex<Box<dyn Travel + Send>>,
    login: Option<Login>,
    directory: Arc<Directory>,
}

impl Orchestrator {
    pub(super) fn new(
        settings: &Settings,
        views: Views,
        login: Option<Login>,
        directory: Arc<Directory>,
    ) -> Self {
        let mut site = Site::new(
            &settings.fleet.to_string(),
            &names::shown(views.id.uuid().as_u128()),
            &settings.config,
            ORDERS,
        );
        site.set_size(settings.size);
        if let Some(radius) = settings.traffic.as_ref().and_then(|traffic| traffic.radius) {
            site.set_radius(radius);
        }
        if let Some(rules) = &views.traffic {
            site.set_traffic(rules.rules().clone());
        }
        let mut routes: Box<dyn Travel + Send> = Box::new(Euclidean);
        if let Some(map) = &views.map {
            site.set_map(map, Point::default());
            routes = Box::new(map.travel().with_cache_bytes(ROUTE_CACHE));
        }
        Orchestrator {
            site,
            views,
            routes: Mutex::new(routes),
            login,
            directory,
        }
    }
}

impl Backend for Orchestrator {
    fn admit(&self, credentials: Credentials<'_>) -> Result<User, String> {
        self.login
            .as_ref()
            .map_or(Ok(User::ANYBODY), |login| login.admit(credentials))
    }

    fn site(&self) -> &Site {
        &self.site
    }

    fn view(&self, query: &Query) -> Result<Value, String> {
        let mut view = self.views.best(query)?;
        if matches!(query, Query::Task(_) | Query::Robot(_)) {
            view.add_route(&mut **self.routes.lock().unwrap_or_else(PoisonError::into_inner));
        }
        Ok(view.json())
    }

    /// Asks the request servers of all orchestrators, as `fleetctl` does. They check the order and write the audit.
    fn order(&self, user: &User, verb: &str, order: &Value) -> Result<Value, String> {
        let client = self.views.peers.client(user);
        let verb = Verb::named(verb).ok_or("there is no such order")?;
        client.relay(verb, order, None).map_err(|error| error.to_string())
    }

    fn forbidden(&self, user: &User, verb: &str) {
        if let Some(login) = &self.login {
            login.forbidden(user, verb);
        }
    }

    fn servers(&self) -> Vec<String> {
        self.directory.urls()
    }
}
