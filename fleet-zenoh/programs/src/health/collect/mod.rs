//! The collectors.

#[cfg(unix)]
mod disk;
mod external;
mod gpu;
mod host;
mod node;
mod readings;
mod syncs;
mod sysfs;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use fleet_core::health::Status;
use fleet_zenoh::Tls;
use fleet_zenoh::audit::Audit;
use fleet_zenoh::site::shared::disk::DiskWatch;
use tracing::info;

use super::threads::Threads;
use super::{Checks, State};
use crate::setup::Source;

const MEGABYTE: u64 = 1_000_000;
/// Time between two readings.
const EVERY: Duration = Duration::from_secs(1);

/// Starts all collectors that need no node. `tls` has the certificate, and whether the program keeps it until it restarts.
pub(super) fn start(
    threads: &mut Threads,
    state: &State,
    sysfs: PathBuf,
    data: Option<PathBuf>,
    tls: Option<(Tls, bool)>,
) -> Result<(), String> {
    let checks = &state.checks;
    poll(threads, checks, "host", || Some(host::collector()))?;
    poll(threads, checks, "cert", || tls.map(host::certificate))?;
    #[cfg(unix)]
    poll(threads, checks, "disk", || data.map(disk::collector))?;
    let (root, all) = (sysfs.clone(), checks.clone());
    poll(threads, checks, "heat", move || {
        Some(with_source(&all, &["temperature"], host::temperature(&root)))
    })?;
    let all = checks.clone();
    poll(threads, checks, "gpu", move || {
        Some(with_source(
            &all,
            &gpu::SENSORS.map(|(name, _)| name),
            gpu::collector(&sysfs),
        ))
    })?;
    for (name, source) in checks.sources.iter() {
        let (check, checks) = (name.clone(), checks.clone());
        match source.clone() {
            Source::File(path, scale) => threads.spawn(name, move |stop| {
                stop.repeat(EVERY, || external::read_file(&check, &path, scale, &checks));
            })?,
            Source::Command(command, scale) => threads.spawn(name, move |stop| {
                external::supervise(&check, &command, scale, &checks, stop);
            })?,
            Source::Ros2(_) | Source::Body => {}
        }
    }
    Ok(())
}

pub(super) fn start_node(
    threads: &mut Threads,
    state: Arc<State>,
    audit: Option<Audit>,
) -> Result<(), String> {
    poll(threads, &state.checks.clone(), "node", || {
        Some(node::collector(state, audit))
    })
}

pub(super) fn start_disk(threads: &mut Threads, checks: &Checks, disk: DiskWatch) -> Result<(), String> {
    poll(threads, checks, "syncs", || Some(syncs::collector(disk)))
}

/// Says which of the checks `names` get no readings, so that nobody takes their silence for health.
fn with_source<C: FnMut() -> Vec<Status>>(checks: &Checks, names: &[&str], mut collect: C) -> C {
    let first = collect();
    let lacks =
        |name: &&str| !checks.sources.contains_key(*name) && first.iter().all(|status| status.name != *name);
    let lacking: Vec<_> = names.iter().copied().filter(lacks).collect();
    if !lacking.is_empty() {
        let names = lacking.join(", ");
        info!(
            "health: this machine has no source for {names}: health.checks.NAME can give a `file` or a `command`"
        );
    }
    collect
}

/// Runs a built-in collector. `open` returns `None` if this machine has nothing to measure.
fn poll<C: FnMut() -> Vec<Status>>(
    threads: &mut Threads,
    checks: &Checks,
    name: &str,
    open: impl FnOnce() -> Option<C> + Send + 'static,
) -> Result<(), String> {
    let checks = checks.clone();
    threads.spawn(name, move |stop| {
        if let Some(mut collect) = open() {
            stop.repeat(EVERY, || {
                collect()
                    .into_iter()
                    .for_each(|status| checks.observe_built_in(status))
            });
        }
    })
}
