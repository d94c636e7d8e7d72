//! The live page of an orchestrator.
//!
//! Only the leader knows the auctions, and why tasks wait. So every orchestrator answers the others' queries, also
//! if it serves no page itself. These keys follow `fleet/<fleet>/`:
//!
//! | key | query |
//! |---|---|
//! | `page/view/<orchestrator>/*` | a [`fleet_live::Query`] |
//! | `page/urls/<orchestrator>/*` | where browsers find the orchestrators |
//! | `page/ask/<verb>/<caller>` | an order from the page, for the request server |
//! | `page/feed/<orchestrator>/*` | the entries of the feed after a cursor |
//! | `page/history/<orchestrator>/*` | the same for the history |
//! | `schedule/<robot>/*` | the schedule of a robot; with the id of a task, why the robot has it |

mod backend;
mod certificate;
mod directory;
mod figures;
mod login;
mod peers;
mod schedule;
pub(crate) mod token;
mod views;

use std::net::SocketAddr;
use std::sync::Arc;

use fleet_live::http::{self, Server};
use fleet_zenoh::audit::Audit;
use fleet_zenoh::{SettingsError, Tls};
use tracing::warn;

use crate::feed::Feeds;
use crate::setup::Settings;
use crate::{api, say};
use backend::Orchestrator;
use directory::Directory;
pub(crate) use figures::Figures;
use login::Login;
pub(crate) use peers::Peers;
pub(crate) use peers::Responder;
pub(crate) use schedule::{ScheduleServer, Schedules, SharedReasons};
pub(crate) use views::{SharedHistory, Views};

/// Whether and where an orchestrator serves the page.
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Live page")]
#[non_exhaustive]
pub struct PageArgs {
    /// Serve the live page and the HTTP interface: at a PORT of this machine (8080 if none is given), or at ADDRESS:PORT
    #[arg(long, value_name = "ADDRESS", env = "FLEET_HTTP", value_parser = http::address)]
    #[arg(num_args = 0..=1, default_missing_value = "8080")]
    pub http: Option<SocketAddr>,
    /// The URL at which browsers reach this orchestrator, if that is not the address of --http
    #[arg(long, value_name = "URL", env = "FLEET_HTTP_URL", value_parser = fleet_live::url, requires = "http")]
    pub http_url: Option<String>,
    /// Requests a second that each user may send to the HTTP interface; halts are not limited (200 by default)
    #[arg(long, value_name = "NUMBER", env = "FLEET_HTTP_RATE", value_parser = clap::value_parser!(u32).range(1..))]
    pub http_rate: Option<u32>,
}

impl PageArgs {
    /// Refuses to take orders from other machines without certificates, unless the network is trusted.
    pub(crate) fn check_closed(&self, settings: &Settings) -> Result<(), String> {
        let is_closed = settings.tls.is_none() && !settings.link.trusted_network;
        match self
            .http
            .filter(|address| is_closed && !address.ip().is_loopback())
        {
            Some(address) => {
                let what = format!("--http: {address}");
                Err(SettingsError::Closed { what }.to_string())
            }
            None => Ok(()),
        }
    }
}

/// Serves the page and answers the other orchestrators, until it is dropped.
pub(crate) struct Page {
    server: Option<(Server, Arc<Directory>, Responder)>,
    _views: Responder,
}

impl Page {
    pub(crate) fn start(
        settings: &Settings,
        views: Views,
        feeds: Feeds,
        tls: Option<&Tls>,
        list: crate::access::AccessList,
        audit: Audit,
    ) -> Result<Self, String> {
        let (args, peers, id) = (&settings.page, views.peers.clone(), views.id);
        let _views = views.clone().serve()?;
        let Some(address) = args.http else {
            return Ok(Page { server: None, _views });
        };
        let login = tls.map(|tls| Login::new(tls, list, audit)).transpose()?;
        let https = login.as_ref().map(Login::https).transpose()?;
        let directory = Arc::new(Directory::new(peers, id, &settings.config.witnesses));
        let backend = Arc::new(Orchestrator::new(
            settings,
            views.clone(),
            login,
            directory.clone(),
        ));
        let v1 = api::router(backend.clone(), views, feeds, args.http_rate.unwrap_or(api::RATE));
        let router = fleet_live::router_with(backend, v1);
        let (scheme, server) = match https {
            Some(config) => ("https", Server::start_tls(address, router, config)),
            None => ("http", Server::start(address, router)),
        };
        let server = server.map_err(|error| format!("--http: {error}"))?;
        let own = fleet_live::url(&format!("{scheme}://{}", http::reachable(server.address())))?;
        let url = args.http_url.clone().unwrap_or(own);
        warn_of_mistakes(args, address, &url, tls);
        let urls = directory.serve(&url)?;
        say::milestone(format_args!("live page: {url}"));
        Ok(Page {
            server: Some((server, directory, urls)),
            _views,
        })
    }

    /// Keeps the URLs of the other orchestrators up to date. Never blocks.
    pub(crate) fn keep(&self) {
        if let Some((_, directory, _)) = &self.server {
            directory.refresh();
        }
    }
}

fn warn_of_mistakes(args: &PageArgs, address: SocketAddr, url: &str, tls: Option<&Tls>) {
    if address.ip().is_unspecified() && args.http_url.is_none() {
        warn!(
            "--http: give --http-url too, so that browsers on other machines can change to this orchestrator"
        );
    } else if tls.is_some_and(|tls| !login::names_host(tls, url)) {
        warn!(
            "--http: browsers will refuse the certificate, which does not name the host of {url}: issue one with --host"
        );
    }
}
