//! Readings of the machine.

use std::fs;
use std::path::Path;
use std::time::Instant;

use fleet_core::health::Status;
use fleet_zenoh::Tls;
use sysinfo::{Component, Components, MemoryRefreshKind, System};

use super::readings::{Window, percent};
use super::{MEGABYTE, sysfs};
use crate::node::utc;

const DAY: f64 = 86_400.0;

/// CPU, memory, and jumps of the clock.
pub(super) fn collector() -> impl FnMut() -> Vec<Status> {
    let (mut system, mut clock, began) = (System::new().ok(), Window::default(), Instant::now());
    move || {
        let jump = clock.change(utc().as_secs_f64() - began.elapsed().as_secs_f64());
        let mut all = Vec::from_iter(system.as_mut().map(cpu));
        all.push(Status::measured("clock", jump));
        all.extend(system.as_mut().and_then(memory));
        all
    }
}

fn cpu(system: &mut System) -> Status {
    system.refresh_cpu_usage();
    Status::measured("cpu", system.global_cpu_usage().into()).with("cores", system.cpus().len())
}

/// The days until the certificate expires. An operator can renew it while the program runs, unless that `keeps_first`, as a
/// listener for QUIC does.
pub(super) fn certificate((mut tls, keeps_first): (Tls, bool)) -> impl FnMut() -> Vec<Status> {
    let mut loaded = None;
    move || {
        let modified = fs::metadata(&tls.certificate)
            .and_then(|file| file.modified())
            .ok();
        if !keeps_first
            && modified != loaded
            && let Ok(renewed) = tls.reload()
        {
            (tls, loaded) = (renewed, modified);
        }
        let mut status = Status::measured("certificate", tls.expires().since(utc()).as_secs_f64() / DAY);
        if let Some(why) = tls.why_invalid(utc()) {
            (status.level, status.message) = (fleet_core::health::Level::Error, why);
        }
        if keeps_first {
            status = status.with("renewal", "needs a restart, because of QUIC");
        }
        vec![status]
    }
}

/// The use of the machine's memory, or of the container's limit if that is higher.
fn memory(system: &mut System) -> Option<Status> {
    system.refresh_memory_specifics(MemoryRefreshKind::nothing().with_ram());
    let total = Some(system.total_memory()).filter(|total| *total > 0)?;
    let container = system
        .cgroup_limits()
        .map_or(0.0, |limits| percent(limits.rss, limits.total_memory));
    let used = percent(total.saturating_sub(system.available_memory()), total).max(container);
    Some(Status::measured("memory", used).with("total [MB]", total / MEGABYTE))
}

/// The hottest sensor or thermal zone. `sysinfo` reads the zones only if `hwmon` has nothing, not even a disk.
pub(super) fn temperature(root: &Path) -> impl FnMut() -> Vec<Status> + use<> {
    let (mut sensors, zones) = (Components::new_with_refreshed_list().ok(), sysfs::zones(root));
    // Without `hwmon` it has the same zones, also those that have no sensor.
    let is_zone = |sensor: &Component| sensor.id().is_some_and(|id| id.starts_with("thermal_zone"));
    move || {
        let readings = sensors
            .iter_mut()
            .flatten()
            .filter(|sensor| !is_zone(sensor))
            .filter_map(|sensor| {
                sensor.refresh();
                let degrees = sensor.temperature().filter(|degrees| degrees.is_finite())?;
                Some(Status::measured("temperature", degrees.into()).with("sensor", sensor.label()))
            });
        let degrees = |status: &Status| status.value.unwrap_or(f64::MIN);
        let readings = readings.chain(sysfs::highest("temperature", &zones));
        Vec::from_iter(readings.max_by(|a, b| degrees(a).total_cmp(&degrees(b))))
    }
}
