//! `fleetctl certs`: who belongs to the fleet, in the folder of its authority.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Subcommand;
use fleet_core::UtcTime;
use fleet_site::protocol::Configure;
use fleet_zenoh::certs::{Authority, CertsError, Identity, Issued, Request, Role, State};
use fleet_zenoh::site::shared::session::NAMES;
use serde::Serialize;

use super::{Asker, CommandLine, Failure, show};
use crate::out::outln;
use crate::setup::{Common, Settings};
use crate::{names, node};

const DAY: u64 = 86_400;
/// A certificate must name some host, or its holder cannot accept the links of discovery. No machine has this one.
const ANY_HOST: &str = "robot.invalid";
/// Lets programs on the machine of a server reach it over loopback.
const OWN_HOST: &str = "127.0.0.1";
const ADMIT: &str = "to admit it, run fleetctl certs publish. That is enough for HTTP. For Zenoh, also restart the \
    programs that it connects to, with the new access.json";

/// The arguments of `fleetctl certs`.
#[derive(clap::Args, Clone)]
pub(crate) struct Certs {
    /// The folder of the authority; its key must not leave it
    #[arg(
        long,
        global = true,
        default_value = "authority",
        env = "FLEET_AUTHORITY",
        value_name = "FOLDER"
    )]
    pub authority: PathBuf,
    /// The command to run.
    #[command(subcommand)]
    pub verb: Verb,
}

/// The commands of `fleetctl certs`.
#[derive(Subcommand, Clone)]
pub(crate) enum Verb {
    /// Make a folder for each machine and person of a fleet, and the authority if there is none. Run it again to add more
    Fleet(Holders),
    /// Create an authority for the fleet
    Init,
    /// Issue a certificate to somebody who has none
    Issue {
        #[command(flatten)]
        whose: Whose,
        /// A name or an address under which others connect to it
        #[arg(long = "host", value_name = "HOSTS", value_delimiter = ',')]
        hosts: Vec<String>,
        /// The folder for the holder's four files; by default certs/NAME
        #[arg(long, value_name = "FOLDER")]
        into: Option<PathBuf>,
        /// Days for which the certificate is valid; by default a year for machines, 90 days for people
        #[arg(long)]
        days: Option<u64>,
    },
    /// Issue the next certificate to somebody who has one; both are valid
    Rotate {
        #[command(flatten)]
        whose: Whose,
        /// A new folder for its four files
        #[arg(long, value_name = "FOLDER")]
        into: PathBuf,
        /// Days for which the certificate is valid; by default a year for machines, 90 days for people
        #[arg(long)]
        days: Option<u64>,
    },
    /// Revoke all certificates of a holder, or one of them
    Revoke {
        #[command(flatten)]
        whose: Whose,
        /// Only the one with this serial number
        #[arg(long)]
        serial: Option<u32>,
    },
    /// List what was issued
    List,
    /// Issue a certificate again with a new key and expiry; only a program that listens for QUIC needs a restart
    Renew {
        #[command(flatten)]
        whose: Whose,
        /// A new folder for its four files
        #[arg(long, value_name = "FOLDER")]
        into: PathBuf,
        /// Days for which the certificate is valid; by default a year for machines, 90 days for people
        #[arg(long)]
        days: Option<u64>,
    },
    /// Sign the access list and give it to the working fleet; needs the certificate of an operator
    Publish,
}

/// Who belongs to a fleet. Each is a name, after which `=` and its hosts may follow.
#[derive(clap::Args, Clone)]
pub(crate) struct Holders {
    /// Orchestrators, each with the hosts under which others connect to it, as north=10.0.0.1,north.example
    #[arg(long, value_name = "NAME=HOSTS", num_args = 1..)]
    orchestrator: Vec<String>,
    /// Robots. One needs hosts only if others list its address
    #[arg(long, value_name = "NAME", num_args = 1..)]
    robot: Vec<String>,
    /// Routers, each with its hosts
    #[arg(long, value_name = "NAME=HOSTS", num_args = 1..)]
    router: Vec<String>,
    /// People who may give all orders
    #[arg(long, value_name = "NAME", num_args = 1..)]
    operator: Vec<String>,
    /// Systems that may submit tasks
    #[arg(long, value_name = "NAME", num_args = 1..)]
    submitter: Vec<String>,
    /// People who may only look
    #[arg(long, value_name = "NAME", num_args = 1..)]
    observer: Vec<String>,
    /// The folder that gets a folder for each of them
    #[arg(long, value_name = "FOLDER", default_value = "certs")]
    into: PathBuf,
}

impl Holders {
    /// Returns the request and the folder of each holder.
    fn requests(&self) -> Result<Vec<(Request, PathBuf)>, Failure> {
        let mut requests = Vec::new();
        for (role, holders) in [
            (Role::Orchestrator, &self.orchestrator),
            (Role::Robot, &self.robot),
            (Role::Router, &self.router),
            (Role::Operator, &self.operator),
            (Role::Submitter, &self.submitter),
            (Role::Observer, &self.observer),
        ] {
            for holder in holders {
                let (name, hosts) = holder.split_once('=').unwrap_or((holder, ""));
                let wrong = |why: String| Failure::Input(format!("--{role}: {why}"));
                let id = names::in_certificate(role, name).map_err(|error| wrong(error.to_string()))?;
                if requests.iter().any(|(other, _): &(Request, _)| other.id == id) {
                    return Err(wrong(format!(
                        "{name} is named twice: give each holder a name of its own"
                    )));
                }
                let mut request = Request::new(role, &id);
                request.hosts = hosts.split_terminator(',').map(str::to_owned).collect();
                match role {
                    Role::Robot if hosts.is_empty() => request.hosts.push(ANY_HOST.to_owned()),
                    Role::Orchestrator | Role::Router if !request.hosts.iter().any(|it| it == OWN_HOST) => {
                        request.hosts.push(OWN_HOST.to_owned());
                    }
                    _ => {}
                }
                // A name may have slashes and dots, and must not lead out of the folder.
                let folder = if name.contains('/') || name.starts_with('.') {
                    &id
                } else {
                    name
                };
                requests.push((request, self.into.join(folder)));
            }
        }
        if requests.is_empty() {
            let example = "--orchestrator north=10.0.0.1 --robot amr-1 amr-2 --operator anna";
            return Err(Failure::Input(format!(
                "name who belongs to the fleet, as {example}"
            )));
        }
        Ok(requests)
    }
}

/// The holder of a certificate.
#[derive(clap::Args, Clone)]
pub(crate) struct Whose {
    /// robot, orchestrator, router, operator, submitter or observer
    #[arg(value_name = "ROLE")]
    role: Role,
    /// The name or UUID of a node, or the name of somebody else
    #[arg(value_name = "NAME")]
    name: String,
}

impl Whose {
    /// The id that a certificate has.
    fn id(&self) -> Result<String, Failure> {
        names::in_certificate(self.role, &self.name).map_err(|error| Failure::Input(format!("NAME: {error}")))
    }
}

/// What `init` has made.
#[derive(Serialize)]
struct NewAuthority<'a> {
    fleet: String,
    authority: &'a str,
}

/// What `revoke` has done.
#[derive(Serialize)]
struct Revoked {
    revoked: Vec<String>,
}

/// A certificate, with times in seconds since 1970.
#[derive(Serialize)]
struct Certificate<'a> {
    common_name: String,
    role: &'a str,
    id: &'a str,
    name: String,
    serial: u32,
    state: State,
    issued: f64,
    expires: f64,
    hosts: &'a [String],
    /// Where it was just written.
    #[serde(skip_serializing_if = "Option::is_none")]
    folder: Option<String>,
}

impl From<CertsError> for Failure {
    fn from(error: CertsError) -> Self {
        match error {
            CertsError::Taken(_) | CertsError::Unknown(_) | CertsError::Full => {
                Failure::Refused(error.to_string())
            }
            error => Failure::Input(error.to_string()),
        }
    }
}

/// Does what the command line says.
///
/// # Errors
/// 1 if the authority refuses, 2 if the input or the folder is wrong.
pub(super) fn run(certs: &Certs, args: &CommandLine) -> Result<(), Failure> {
    let (common, json, now) = (&args.common, args.json, node::utc());
    if matches!(certs.verb, Verb::Init) {
        return init(&certs.authority, common, now, json);
    }
    names::load(&certs.authority.join(NAMES));
    if let Verb::Fleet(holders) = &certs.verb {
        holders.requests()?; // a mistake must leave no authority behind
        if !certs.authority.join("authority.key").exists() {
            Authority::init(&certs.authority, &Settings::read(common)?.fleet, now)?;
        }
    }
    let mut authority = open(&certs.authority)?;
    match &certs.verb {
        Verb::Init => {}
        Verb::Fleet(holders) => fleet(&mut authority, holders, args, now)?,
        Verb::Issue {
            whose,
            hosts,
            into,
            days,
        } => {
            let into = into
                .clone()
                .unwrap_or_else(|| Path::new("certs").join(&whose.name));
            let mut request = Request::new(whose.role, &whose.id()?);
            (request.hosts, request.validity) = (hosts.clone(), validity(*days));
            issued(&authority.issue(&request, now, &into)?, &into, ADMIT, json);
        }
        Verb::Rotate { whose, into, days } => {
            let of = Identity::new(whose.role, &whose.id()?, 0).map_err(CertsError::from)?;
            issued(
                &authority.rotate(&of, validity(*days), now, into)?,
                into,
                ADMIT,
                json,
            );
        }
        Verb::Revoke { whose, serial } => {
            let mut name = format!("{}.{}", whose.role, whose.id()?);
            if let Some(serial) = serial {
                name += &format!(".{serial}");
            }
            revoked(&authority.revoke(&name, now)?, &certs.authority, json);
        }
        Verb::Renew { whose, into, days } => {
            let of = Identity::new(whose.role, &whose.id()?, 0).map_err(CertsError::from)?;
            let renewed = authority.renew(&of, validity(*days), now, into)?;
            issued(
                &renewed,
                into,
                "copy node.key and node.pem over those of the holder. If it listens for QUIC, restart it before the old certificate expires",
                json,
            );
        }
        Verb::Publish => publish(authority.sign_access(now)?, args)?,
        Verb::List => list(authority.list(), now, json),
    }
    names::save(&certs.authority.join(NAMES), 0).map_err(|error| crate::Wrong::new("--authority", error))?;
    Ok(())
}

/// Issues the certificates that are missing, and gives all folders the list of all.
fn fleet(
    authority: &mut Authority,
    holders: &Holders,
    args: &CommandLine,
    now: UtcTime,
) -> Result<(), Failure> {
    if let Some(other) = args
        .common
        .fleet
        .as_ref()
        .filter(|it| **it != authority.fleet().to_string())
    {
        let message = format!(
            "--authority: is of the fleet {}, not of {other}: name another folder",
            authority.fleet()
        );
        return Err(Failure::Input(message));
    }
    let (is_new, mut made) = (authority.list().is_empty(), Vec::new());
    let issue = |(request, into): (Request, PathBuf)| {
        match authority.issue(&request, now, &into) {
            Ok(issued) => made.push((issued, into)),
            Err(CertsError::Taken(has)) if has.role() == request.role => {
                let name = holder(&has);
                crate::out::remark(format_args!(
                    "note: {name} keeps the certificate and the hosts that it has"
                ));
            }
            Err(error) => return Err(error),
        }
        Ok(())
    };
    // The folders that were made before a failure must work too.
    let ended = holders.requests()?.into_iter().try_for_each(issue);
    made.iter().for_each(|(issued, into)| write_name(issued, into));
    let root = std::fs::read(
        made.first()
            .map_or(&holders.into, |(_, into)| into)
            .join("authority.pem"),
    )
    .ok();
    for folder in std::fs::read_dir(&holders.into).into_iter().flatten().flatten() {
        if root.is_some() && std::fs::read(folder.path().join("authority.pem")).ok() == root {
            authority.access(now).write(&folder.path().join("access.json"))?;
        }
    }
    ended?;
    let values = Vec::from_iter(made.iter().map(|(issued, into)| Certificate {
        folder: Some(into.display().to_string()),
        ..certificate(issued, now)
    }));
    show::answer(&values, args.json, |_| {
        for (issued, into) in &made {
            outln!("{} is in {}", described(&issued.identity), into.display());
        }
        outln!(
            "copy each folder to its machine, and name it there with --certs or tls.folder. Keep the authority's folder secret"
        );
        if !is_new && !made.is_empty() {
            outln!("{ADMIT}");
        }
    });
    Ok(())
}

fn publish(signed: String, args: &CommandLine) -> Result<(), Failure> {
    show::ask(&Asker::open(args)?, &Configure::Access(signed), args.json, |_| {
        outln!("stored: orchestrators and robots ignore revoked holders from now on");
        outln!(
            "new certificates work over HTTP. Restart programs to admit them over Zenoh, and to stop revoked holders from listening"
        );
    })
}

fn open(folder: &Path) -> Result<Authority, Failure> {
    Authority::open(folder).map_err(|error| match error {
        CertsError::File { ref source, .. } if source.kind() == std::io::ErrorKind::NotFound => {
            Failure::Input(format!(
                "{error}: begin an authority with fleetctl certs init, or name its folder with --authority"
            ))
        }
        error => error.into(),
    })
}

fn init(folder: &Path, common: &Common, now: UtcTime, json: bool) -> Result<(), Failure> {
    let fleet = Settings::read(common)?.fleet;
    Authority::init(folder, &fleet, now)?;
    let folder = folder.display().to_string();
    let value = NewAuthority {
        fleet: fleet.to_string(),
        authority: &folder,
    };
    show::answer(&value, json, |_| {
        outln!(
            "{folder} issues certificates for the fleet {fleet}; {folder}/authority.key must not leave it"
        );
    });
    Ok(())
}

fn validity(days: Option<u64>) -> Option<Duration> {
    days.map(|days| Duration::from_secs(days.saturating_mul(DAY)))
}

/// Puts a long name beside the certificate, which has only its id.
fn write_name(issued: &Issued, into: &Path) {
    let name = holder(&issued.identity);
    if issued
        .identity
        .node()
        .is_some_and(|node| names::node(node) != name)
    {
        names::keep(&name);
        // Without the file, errors about this certificate show its id.
        let _ = std::fs::write(into.join(NAMES), name + "\n");
    }
}

fn issued(issued: &Issued, into: &Path, advice: &str, json: bool) {
    write_name(issued, into);
    let now = issued.issued;
    let mut value = certificate(issued, now);
    value.folder = Some(into.display().to_string());
    show::answer(&value, json, |_| {
        outln!(
            "{} is in {}, and is valid for {}",
            described(&issued.identity),
            into.display(),
            left(issued, now)
        );
        outln!("{advice}");
    });
}

fn revoked(revoked: &[Identity], folder: &Path, json: bool) {
    let names: Vec<String> = revoked.iter().map(Identity::to_string).collect();
    show::answer(&Revoked { revoked: names }, json, |_| {
        for identity in revoked {
            outln!("{} is revoked", described(identity));
        }
        outln!("fleetctl certs publish makes the working fleet ignore the holder at once");
        outln!(
            "to stop the holder from listening too, give {} to all programs and restart them, orchestrators and routers first",
            folder.join("access.json").display()
        );
    });
}

fn list(issued: &[Issued], now: UtcTime, json: bool) {
    if json {
        let list: Vec<_> = issued.iter().map(|issued| certificate(issued, now)).collect();
        return show::as_json(&list);
    }
    let row = |issued: &Issued| {
        let value = certificate(issued, now);
        vec![
            value.role.to_owned(),
            value.name,
            value.serial.to_string(),
            show::plain(&value.state),
            left(issued, now),
            issued.hosts.join(" "),
        ]
    };
    show::table(
        &["role", "name", "serial", "state", "holds for", "hosts"],
        issued.iter().map(row),
    );
}

/// The name by which people know the holder of a certificate.
fn holder(identity: &Identity) -> String {
    names::readable(identity.id())
}

/// A certificate in words, such as `certificate 3 of the robot robot-17`.
fn described(identity: &Identity) -> String {
    let (serial, role) = (identity.serial(), identity.role());
    format!("certificate {serial} of the {role} {}", holder(identity))
}

fn certificate(issued: &Issued, now: UtcTime) -> Certificate<'_> {
    let identity = &issued.identity;
    Certificate {
        common_name: identity.to_string(),
        role: identity.role().name(),
        id: identity.id(),
        name: holder(identity),
        serial: identity.serial(),
        state: issued.state(now),
        issued: issued.issued.as_secs_f64(),
        expires: issued.expires.as_secs_f64(),
        hosts: &issued.hosts,
        folder: None,
    }
}

/// For how long it still holds.
fn left(issued: &Issued, now: UtcTime) -> String {
    let seconds = issued.expires.as_secs_f64() - now.as_secs_f64();
    match seconds / DAY as f64 {
        _ if !issued.holds(now) => "-".to_owned(),
        days if days < 2.0 => format!("{:.1} hours", seconds / 3_600.0),
        days => format!("{days:.0} days"),
    }
}
