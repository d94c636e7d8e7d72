//! `fleetctl token`: a token for the live page.

use std::time::Duration;

use fleet_zenoh::Tls;
use fleet_zenoh::certs::Role;
use serde::Serialize;

use super::{Failure, show};
use crate::out::outln;
use crate::page::token;
use crate::setup::{Common, Settings};
use crate::{Wrong, node};

/// How long a token is valid.
#[derive(clap::Args, Clone)]
pub(crate) struct Token {
    /// Hours until the token expires. It also ends with your certificate
    #[arg(long, default_value = "12", value_parser = hours)]
    hours: Duration,
}

/// A token, whose it is, and when it expires.
#[derive(Serialize)]
struct Issued<'a> {
    token: &'a str,
    role: Role,
    name: &'a str,
    expires: f64,
}

fn hours(text: &str) -> Result<Duration, String> {
    let hours = text
        .parse()
        .ok()
        .filter(|hours: &f64| *hours > 0.0 && *hours <= 100_000.0);
    let hours = hours.ok_or_else(|| format!("'{text}' is no number above 0 and up to 100000"))?;
    Ok(Duration::from_secs_f64(hours * 3600.0))
}

/// A shell creates the file of `> wms.token` so that everybody can read it.
fn make_output_private() -> std::io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::fd::AsFd;
        let output = std::fs::File::from(std::io::stdout().as_fd().try_clone_to_owned()?);
        if output.metadata()?.is_file() {
            fleet_files::durable::make_private(&output)?;
        }
    }
    Ok(())
}

pub(super) fn run(args: &Token, common: &Common, json: bool) -> Result<(), Failure> {
    let missing = || {
        Wrong::new(
            "--certs",
            "is missing: name the folder with your certificate. A fleet without certificates needs no token",
        )
    };
    let folder = match &common.certs {
        Some(folder) => folder.clone(),
        None if common.config.is_some() => Settings::read(common)?.site.tls.ok_or_else(missing)?.folder,
        None => return Err(missing().into()),
    };
    let tls = Tls::open(&folder, node::utc()).map_err(|error| Wrong::new("--certs", error))?;
    let (role, name) = (tls.identity().role(), tls.identity().id());
    if !role.is_client() {
        return Err(Wrong::new(
            "--certs",
            format_args!("has the role {role}, but tokens are for submitters, operators and observers"),
        )
        .into());
    }
    let (token, expires) = token::issue(&tls, args.hours).map_err(Failure::Input)?;
    let answer = Issued {
        token: &token,
        role,
        name,
        expires: expires.as_secs_f64(),
    };
    if let Err(error) = make_output_private() {
        crate::out::remark(format_args!(
            "warning: other users may be able to read the file that gets the token: {error}"
        ));
    }
    show::answer(&answer, json, |_| {
        crate::out::remark(format_args!(
            "token of {role} {name}, valid until {expires}; keep it secret"
        ));
        outln!("{token}");
    });
    Ok(())
}
