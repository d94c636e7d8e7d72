//! From the settings to a session: the one place where links are set up.

use fleet_core::NodeId;
use fleet_site::settings::{LinkTable, Mode, span};
use fleet_zenoh::certs::Role;
use fleet_zenoh::{Tls, ZenohSettings};

use super::Settings;
use crate::{Wrong, names, node};

/// Returns the settings of a session that connects to `connect`.
pub(super) fn zenoh(table: &LinkTable, connect: &[String], tls: Option<Tls>) -> Result<ZenohSettings, Wrong> {
    let mut settings = ZenohSettings::default();
    settings.mode = match table.mode {
        Some(Mode::Client) => fleet_zenoh::Mode::Client,
        Some(Mode::Router) => fleet_zenoh::Mode::Router,
        _ => fleet_zenoh::Mode::Peer,
    };
    settings.listen.clone_from(&table.listen);
    settings.connect = connect.to_vec();
    if let Some(retry) = table.retry {
        settings.retry = span("link.retry", retry)?;
    }
    if let Some(lease) = table.lease {
        settings.lease = span("link.lease", lease)?;
    }
    (settings.multicast, settings.gossip) = (table.multicast, table.gossip);
    (settings.send_buffer, settings.batch) = (table.send_buffer, table.batch);
    settings.receive_buffer = table.receive_buffer;
    settings.tls = tls;
    // Says which field no session would take.
    settings.config().map_err(|error| match error {
        fleet_zenoh::SettingsError::TooShort { field, least, is } => Wrong::new(
            format!("link.{field}"),
            format_args!("is at least {least:?}, not {is:?}"),
        ),
        fleet_zenoh::SettingsError::Protocol {
            field, protocol, is, ..
        } => {
            let hint = match protocol {
                "tcp" => ", or give a certificate: tls.folder, --certs, FLEET_CERTS",
                _ => "",
            };
            let message = format!("takes {protocol}/HOST:PORT with these settings, not '{is}'{hint}");
            Wrong::new(format!("link.{field}"), message)
        }
        error => Wrong::new("link", error),
    })?;
    Ok(settings)
}

/// Warns if the programs that find this one by gossip or multicast will refuse its certificate. It is no error, as links by
/// `connect` still work.
pub(crate) fn warn_of_missing_address(link: &ZenohSettings) {
    let is_address = |endpoint: &String| {
        let address = endpoint.split(['/', '#', '?']).nth(1);
        address.is_some_and(|address| address.parse::<std::net::SocketAddr>().is_ok())
    };
    let is_found_by_address = (link.gossip || link.multicast) && link.listen.iter().any(is_address);
    if is_found_by_address && link.tls.as_ref().is_some_and(|tls| !tls.names_address()) {
        tracing::warn!(
            "tls.folder: the certificate names no IP address, so programs that find this one by gossip or multicast \
             cannot connect: issue one with --host ADDRESS"
        );
    }
}

impl Settings {
    /// Returns the Zenoh settings for the robot `id`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_robot(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        let tls = self.certificate()?;
        Self::is_of(tls.as_ref(), Role::Robot, id)?;
        zenoh(&self.link, &self.link.connect, tls)
    }

    /// Returns the Zenoh settings for the client of an operator or an observer.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_people(&self) -> Result<ZenohSettings, Wrong> {
        let tls = self.certificate()?;
        if let Some(tls) = &tls
            && !matches!(tls.identity().role(), Role::Operator | Role::Observer)
        {
            let message = format!(
                "has the certificate of {}, and people need one of an operator or an observer: \
                 fleetctl certs issue operator NAME",
                tls.identity()
            );
            return Err(Wrong::new("tls.folder", message));
        }
        zenoh(&self.link, &self.link.connect, tls)
    }

    /// The session of the orchestrator `id` that stands at `at` among them. Where each of them listens and has its place in
    /// `connect`, it connects to those before it, and those after it connect to it. If robots choose for themselves it passes on what
    /// they say to each other; not with certificates, as nobody is heard through another's.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_orchestrator(&self, at: usize, id: NodeId) -> Result<ZenohSettings, Wrong> {
        // A client, and who does not listen, is connected to by nobody: `connect` has routers then.
        let listens = !self.link.listen.is_empty() && self.link.mode != Some(Mode::Client);
        let connect = match listens && self.link.connect.len() == self.config.witnesses.len() {
            true => &self.link.connect[..at],
            false => &self.link.connect[..],
        };
        let tls = self.certificate()?;
        Self::is_of(tls.as_ref(), Role::Orchestrator, id)?;
        let mut settings = zenoh(&self.link, connect, tls)?;
        if self.link.mode.is_none()
            && self.config.strategy != fleet_core::Strategy::Centralized
            && settings.tls.is_none()
        {
            settings.mode = fleet_zenoh::Mode::Router;
        }
        Ok(settings)
    }

    /// Returns the session of a scheduler, which has a certificate of the role orchestrator.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_scheduler(&self) -> Result<ZenohSettings, Wrong> {
        if self.link.connect.is_empty() && !self.link.multicast {
            let missing = "is missing: give --connect, or FLEET_CONNECT, with all orchestrators";
            return Err(Wrong::new("link.connect", missing));
        }
        let tls = self.certificate()?;
        if let Some(is) = tls
            .as_ref()
            .map(Tls::identity)
            .filter(|is| is.role() != Role::Orchestrator)
        {
            let message = format!("has the certificate of {is}: fleetctl certs issue orchestrator scheduler");
            return Err(Wrong::new("tls.folder", message));
        }
        let mut settings = zenoh(&self.link, &self.link.connect, tls)?;
        // A scheduler may share the settings file of an orchestrator, but not its port.
        settings.listen.clear();
        Ok(settings)
    }

    /// Returns the session of the server `id`, to which robots offload. Its certificate has the role orchestrator.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_service(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        if self.link.listen.is_empty() && self.link.connect.is_empty() {
            return Err(Wrong::new(
                "link.listen",
                "is missing: give --listen, or --connect with a router",
            ));
        }
        let tls = self.certificate()?;
        Self::is_of(tls.as_ref(), Role::Orchestrator, id)?;
        zenoh(&self.link, &self.link.connect, tls)
    }

    /// Returns the Zenoh settings for a router.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_router(&self) -> Result<ZenohSettings, Wrong> {
        if self.link.listen.is_empty() {
            let missing = "is missing: give --listen, or FLEET_LISTEN, for those whom a router connects";
            return Err(Wrong::new("link.listen", missing));
        }
        if !matches!(self.link.mode, None | Some(Mode::Router)) {
            return Err(Wrong::new("link.mode", "is 'router' for a router"));
        }
        let tls = self.certificate()?;
        if let Some(tls) = &tls
            && tls.identity().role() != Role::Router
        {
            let is = tls.identity();
            let message = format!("has the certificate of {is}: fleetctl certs issue router NAME");
            return Err(Wrong::new("tls.folder", message));
        }
        let mut settings = zenoh(&self.link, &self.link.connect, tls)?;
        settings.mode = fleet_zenoh::Mode::Router;
        Ok(settings)
    }

    /// The certificate of this program, if it is to have one.
    fn certificate(&self) -> Result<Option<Tls>, Wrong> {
        let Some(table) = &self.tls else { return Ok(None) };
        let tls = Tls::open(&table.folder, node::utc()).map_err(|error| Wrong::new("tls.folder", error))?;
        if *tls.fleet() != self.fleet {
            let message = format!("is of the fleet {}, and this is {}", tls.fleet(), self.fleet);
            return Err(Wrong::new("tls.folder", message));
        }
        Ok(Some(tls))
    }

    /// Nobody would hear a node with another's certificate.
    fn is_of(tls: Option<&Tls>, role: Role, id: NodeId) -> Result<(), Wrong> {
        match tls.map(Tls::identity) {
            Some(is) if is.role() != role || is.node() != Some(id) => {
                let name = names::node(id);
                let message = format!(
                    "has the certificate of {is}, and this is {name}: fleetctl certs issue {role} {name}"
                );
                Err(Wrong::new("tls.folder", message))
            }
            _ => Ok(()),
        }
    }
}
