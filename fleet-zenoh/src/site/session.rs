//! From the settings to a session.

use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use fleet_core::NodeId;
use fleet_core::orders::Rights;
use fleet_site::settings::{LinkTable, Mode, Settings, SettingsFile, span};
use fleet_site::{Wrong, names};
use zenoh::Session;

use super::{access, node};
use crate::certs::{Identity, Role};
use crate::{Access, Discovery, Tls, ZenohSettings, loopback, own_address};

/// The file with long names, in the folder of a certificate or of an authority. Certificates have only ids.
pub const NAMES: &str = "holders.names";

/// Opens a session. A client waits for its first link, and says so, until `stop` is set.
pub fn open(link: &ZenohSettings, stop: &AtomicBool) -> Result<Session, String> {
    static SAID: Once = Once::new();
    if link.discovery.is_some() && link.is_closed() && link.config().is_ok() {
        tracing::info!(
            "discovery stays on this machine. To reach others, give each a certificate, or declare the network trusted: \
             link.trusted_network = true, or Joiner::on_trusted_network()"
        );
    }
    let session = link.open_unless(|| {
        SAID.call_once(|| tracing::warn!("waits for a link: nobody answers at {}", link.connect.join(", ")));
        stop.load(Ordering::Relaxed)
    });
    session.map_err(|error| format!("link: {error}"))
}

/// Returns what is wrong with the certificate at an address that `link` connects to, and what to do. Each step of a handshake
/// may take `within`.
pub fn wrong_certificate(link: &ZenohSettings, within: Duration) -> Option<String> {
    crate::handshake::first_wrong(link.tls.as_ref()?, &link.connect, within)
}

/// Returns the settings of the session of the robot `id`.
pub fn of_robot(settings: &Settings, id: NodeId) -> Result<ZenohSettings, Wrong> {
    let tls = certificate(settings)?;
    check_holder(tls.as_ref(), Role::Robot, id)?;
    of_site(settings, &settings.link.connect, tls)
}

/// Returns what a witness with this certificate lets other nodes ask.
pub fn rights(settings: &Settings, tls: Option<&Tls>) -> Rights {
    let holders = tls.into_iter().flat_map(|tls| tls.access.live());
    let orchestrators = holders.filter(|holder| holder.role() == Role::Orchestrator);
    if tls.is_none() && !settings.robots_may.is_empty() {
        tracing::warn!(
            "robots_may: has no effect without certificates: any program on the network can give any order"
        );
    }
    settings.rights(orchestrators.filter_map(Identity::node))
}

/// Returns the settings of a session that connects to `connect`, and discovers other nodes if the site says so.
pub fn of_site(site: &Settings, connect: &[String], tls: Option<Tls>) -> Result<ZenohSettings, Wrong> {
    of_table(&site.link, discovery(site)?, connect, tls)
}

/// Returns the settings of a session that connects only to `connect`. Discovery needs the fleet's name: see [`of_site`].
pub fn zenoh(table: &LinkTable, connect: &[String], tls: Option<Tls>) -> Result<ZenohSettings, Wrong> {
    of_table(table, None, connect, tls)
}

fn of_table(
    table: &LinkTable,
    discovery: Option<Discovery>,
    connect: &[String],
    tls: Option<Tls>,
) -> Result<ZenohSettings, Wrong> {
    let mut settings = ZenohSettings {
        mode: match table.mode {
            Some(Mode::Client) => crate::Mode::Client,
            Some(Mode::Router) => crate::Mode::Router,
            _ => crate::Mode::Peer,
        },
        listen: table.listen.clone(),
        connect: connect.to_vec(),
        discovery,
        trusted_network: table.trusted_network,
        ..ZenohSettings::default()
    };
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
    check_addresses(&settings)?;
    // Says which field no session would take. Whether it may open is asked only then: a program may not use all of a shared file.
    let Err(error) = settings.config() else {
        return Ok(settings);
    };
    Err(match error {
        crate::SettingsError::Closed { .. } | crate::SettingsError::Unpatched { .. } => return Ok(settings),
        crate::SettingsError::TooShort { field, least, is } => Wrong::new(
            format!("link.{field}"),
            format_args!("is at least {least:?}, not {is:?}"),
        ),
        crate::SettingsError::Protocol {
            field, protocol, is, ..
        } => {
            let hint = match protocol {
                "tcp" => ", or give a certificate: tls.folder, --certs, FLEET_CERTS",
                _ => "",
            };
            let message =
                format!("takes quic/HOST:PORT or {protocol}/HOST:PORT with these settings, not '{is}'{hint}");
            Wrong::new(format!("link.{field}"), message)
        }
        error => Wrong::new("link", error),
    })
}

fn discovery(site: &Settings) -> Result<Option<Discovery>, Wrong> {
    let table = &site.link;
    if !table.discovers() {
        return Ok(None);
    }
    let mut discovery = Discovery::new(site.fleet.parse().map_err(|error| Wrong::new("fleet", error))?);
    (discovery.multicast, discovery.seeds) = (table.discover, table.seeds.clone());
    discovery.port = table.discovery_port.unwrap_or(discovery.port);
    Ok(Some(discovery))
}

/// Zenoh's own error for a mistyped address is a dump of its parser's state, and it takes one without a port.
fn check_addresses(link: &ZenohSettings) -> Result<(), Wrong> {
    let is_address = |endpoint: &&String| {
        let parts = own_address::parts(endpoint);
        parts.is_some_and(|(_, address, port)| {
            !loopback::host_of(address).is_empty() && !address.contains('/') && port.parse::<u16>().is_ok()
        })
    };
    for (field, endpoints) in [("link.listen", &link.listen), ("link.connect", &link.connect)] {
        if let Some(wrong) = endpoints.iter().find(|endpoint| !is_address(endpoint)) {
            let message = format!("'{wrong}' is no address: write quic/HOST:PORT");
            return Err(Wrong::new(field, message));
        }
    }
    Ok(())
}

/// Takes the fleet's name from the certificate, unless `file` has one.
pub fn take_fleet(file: &mut SettingsFile) {
    if let (None, Some(tls)) = (&file.fleet, &file.tls) {
        // What is wrong with the folder is said when the session opens.
        let access = Access::read(&tls.folder.join("access.json")).ok();
        file.fleet = access.map(|access| access.fleet().to_string());
    }
}

/// Returns whose certificate this is, in words such as `the robot r1`.
pub fn holder(identity: &Identity) -> String {
    format!("the {} {}", identity.role(), names::readable(identity.id()))
}

/// Warns if the programs that find this one by gossip or multicast will refuse its certificate. It is no error, as links by
/// `connect` still work.
pub fn warn_of_missing_address(link: &ZenohSettings) {
    let is_address = |endpoint: &String| {
        loopback::address_of(endpoint)
            .parse::<std::net::SocketAddr>()
            .is_ok()
    };
    if link.discovery.as_ref().is_some_and(|it| it.accepts)
        && link.tls.as_ref().is_some_and(|tls| !tls.names_host())
    {
        tracing::warn!(
            "tls.folder: the certificate names no host, so this program gets links only with those whose certificates do: \
             issue one with --host NAME, where any name will do"
        );
    }
    let is_found_by_address = (link.gossip || link.multicast) && link.listen.iter().any(is_address);
    if is_found_by_address && link.tls.as_ref().is_some_and(|tls| !tls.names_address()) {
        tracing::warn!(
            "tls.folder: the certificate names no IP address, so programs that find this one by gossip or multicast \
             cannot connect: issue one with --host ADDRESS"
        );
    }
}

/// Reads the certificate that the settings name, if they name one.
pub fn certificate(settings: &Settings) -> Result<Option<Tls>, Wrong> {
    let Some(table) = &settings.tls else {
        return Ok(None);
    };
    names::load(&table.folder.join(NAMES));
    let mut tls = Tls::open(&table.folder, node::utc()).map_err(|error| Wrong::new("tls.folder", error))?;
    if let Some(why) = tls.why_invalid(node::utc()) {
        tracing::error!("tls.folder: no link works with this certificate: {why}");
    }
    if tls.fleet().to_string() != settings.fleet {
        let message = format!(
            "is of the fleet {0}, and this is {1}: write --fleet {0}, or use a certificate of {1}",
            tls.fleet(),
            settings.fleet
        );
        return Err(Wrong::new("tls.folder", message));
    }
    if let Some(published) = access::kept(&tls, &settings.data) {
        if published.holder(&tls.identity().to_string()).is_none() {
            return Err(Wrong::new(
                "tls.folder",
                "the published access list has revoked this certificate: issue a new one",
            ));
        }
        tls.access = published;
    }
    Ok(Some(tls))
}

/// Checks that the certificate is that of `id`. Nobody would hear a node with another's certificate.
pub fn check_holder(tls: Option<&Tls>, role: Role, id: NodeId) -> Result<(), Wrong> {
    match tls.map(Tls::identity) {
        Some(is) if is.role() != role || is.node() != Some(id) => {
            let (is, name) = (holder(is), names::shown(id.uuid().as_u128()));
            let message = format!(
                "has the certificate of {is}, and this is {name}: fleetctl certs issue {role} {name}"
            );
            Err(Wrong::new("tls.folder", message))
        }
        _ => Ok(()),
    }
}
