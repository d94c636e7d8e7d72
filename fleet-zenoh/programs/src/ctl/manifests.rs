//! `fleetctl manifests`: writes the files that start a site.

use std::fs;
use std::path::{Component, Path, PathBuf};

use serde::Serialize;

use super::{Failure, show};
use crate::manifests::{Files, HEADER, render_and_check};
use crate::out::outln;
use crate::placement::PlacedSite;
use crate::setup::Common;

/// The list of the files that the last run wrote.
const LIST: &str = ".written";

/// Which site, and where its files go.
#[derive(clap::Args, Clone)]
#[command(next_help_heading = "Manifests")]
pub(crate) struct Manifests {
    /// A placement file, or a pattern: single-robot, robot-edge, robot-cloud, fleet
    site: PathBuf,
    /// The folder for the files
    #[arg(long, value_name = "FOLDER", default_value = "manifests")]
    into: PathBuf,
    /// Write only the fleet's own programs, and none of the other services
    #[arg(long)]
    programs_only: bool,
}

/// The files that were written.
#[derive(Serialize)]
struct Written<'a> {
    files: Vec<&'a String>,
}

pub(super) fn run(args: &Manifests, common: &Common, json: bool) -> Result<(), Failure> {
    let site = PlacedSite::open(&args.site)?;
    let (files, mut warnings) = render_and_check(&site, overrides(common), args.programs_only)
        .map_err(|wrong| Failure::Input(format!("{}: {wrong}", args.site.display())))?;
    let before = PlacedSite::open(&args.into.join("compose/config/site.toml")).ok();
    replace(&args.into, &files)?;
    warnings.extend(before.iter().flat_map(|before| moved(before, &site, &files)));
    for warning in warnings {
        crate::out::remark(format_args!("warning: {warning}"));
    }
    warn(&site, common);
    let folder = args.into.display();
    match json {
        true => show::as_json(&Written {
            files: files.keys().collect(),
        }),
        false => outln!(
            "Wrote {} files. First issue certificates: sh {folder}/certificates.sh\n\
             Kubernetes: kubectl apply -k {folder}/kubernetes/overlays/tls && kubectl apply -k {folder}/certs\n\
             Compose, on each machine: docker compose -f {folder}/compose/MACHINE.tls.yaml up -d --no-recreate\n\
             These commands restart no orchestrator and no robot: restart them one by one, as the manual's section \"Upgrade containers\" says",
            files.len()
        ),
    }
    Ok(())
}

/// Names the services in `files` that the placement takes from a machine. Even one more robot can cause that.
fn moved(before: &PlacedSite, site: &PlacedSite, files: &Files) -> Vec<String> {
    let machines = |site: &PlacedSite, name: &str| -> Vec<String> {
        let shared = site
            .planned()
            .filter(|one| one.component == name && one.robot.is_none());
        shared.filter_map(|one| one.machine.clone()).collect()
    };
    let written = site
        .file
        .services
        .keys()
        .filter(|name| files.contains_key(&format!("kubernetes/base/workloads/{name}.yaml")));
    let moves = written.filter_map(|name| {
        let (old, new) = (machines(before, name), machines(site, name));
        let (from, to) = (old.join(", "), new.join(", "));
        (!new.starts_with(&old)).then(|| {
            format!("{name} moves from {from} to {to}: it must restart, and its volumes stay behind")
        })
    });
    moves.collect()
}

fn overrides(common: &Common) -> toml::Table {
    let flags = [("fleet", common.fleet.clone()), ("zone", common.zone.clone())];
    flags
        .into_iter()
        .chain(common.choices())
        .filter_map(|(key, value)| Some((key.to_owned(), value?.into())))
        .collect()
}

fn warn(site: &PlacedSite, common: &Common) {
    if common.config.is_some() || common.size.is_some() || common.map.is_some() {
        eprintln!(
            "warning: --config, --size and --map do not apply: use `settings` and `machines` of the placement file"
        );
    }
    let strategy = overrides(common)
        .remove("strategy")
        .or(site.file.settings.get("strategy").cloned());
    if let Some(strategy) = strategy.filter(|strategy| strategy.as_str() != Some("centralized")) {
        eprintln!(
            "warning: with certificates, the strategy {strategy} needs a router, which these files do not have"
        );
    }
}

/// Writes `files`, and deletes those of the last run that the site no longer has. Touches no file of the user.
fn replace(folder: &Path, files: &Files) -> Result<(), Failure> {
    let is_generated =
        |path: &Path| fs::read(path).is_ok_and(|bytes| bytes.starts_with(HEADER.trim_end().as_bytes()));
    let names: Vec<&str> = files.keys().map(String::as_str).chain([LIST]).collect();
    if let Some(path) = names
        .iter()
        .map(|name| folder.join(name))
        .find(|path| path.exists() && !is_generated(path))
    {
        return Err(Failure::Input(format!(
            "{} was not written by this command: move it, or give --into",
            path.display()
        )));
    }
    let before = fs::read_to_string(folder.join(LIST)).unwrap_or_default();
    let is_inside = |name: &str| {
        Path::new(name)
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
    };
    let stale = before
        .lines()
        .filter(|name| is_inside(name) && !names.contains(name));
    for path in stale
        .map(|name| folder.join(name))
        .filter(|path| is_generated(path))
    {
        fs::remove_file(&path).map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))?;
    }
    write(&folder.join(LIST), &format!("{HEADER}{}\n", names.join("\n")))?;
    files
        .iter()
        .try_for_each(|(name, text)| write(&folder.join(name), text))
}

/// Writes a file, and creates its folder.
pub(super) fn write(path: &Path, text: &str) -> Result<(), Failure> {
    let written = path
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(path, text));
    written.map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))
}
