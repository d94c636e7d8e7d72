//! Readings of the machine.

use std::fs;
use std::time::Instant;

use fleet_core::health::Status;
use fleet_zenoh::Tls;
use sysinfo::{Components, MemoryRefreshKind, System};

use super::MEGABYTE;
use super::readings::{Window, percent};
use crate::node::utc;

const DAY: f64 = 86_400.0;

/// CPU, memory, and jumps of the clock.
pub(super) fn collector() -> impl FnMut() -> Vec<Status> {
    let (mut system, mut clock, began) = (System::new(), Window::default(), Instant::now());
    move || {
        system.refresh_cpu_usage();
        let cpu =
            Status::measured("cpu", system.global_cpu_usage().into()).with("cores", system.cpus().len());
        let jump = clock.change(utc().as_secs_f64() - began.elapsed().as_secs_f64());
        let mut all = vec![cpu, Status::measured("clock", jump)];
        all.extend(memory(&mut system));
        all
    }
}

/// The days until the certificate expires. An operator can renew it while the program runs.
pub(super) fn certificate(mut tls: Tls) -> impl FnMut() -> Vec<Status> {
    let mut loaded = None;
    move || {
        let modified = fs::metadata(&tls.certificate)
            .and_then(|file| file.modified())
            .ok();
        if modified != loaded
            && let Ok(renewed) = tls.reload()
        {
            (tls, loaded) = (renewed, modified);
        }
        vec![Status::measured(
            "certificate",
            tls.expires().since(utc()).as_secs_f64() / DAY,
        )]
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

/// The hottest sensor.
pub(super) fn temperature() -> Option<impl FnMut() -> Vec<Status>> {
    let mut sensors = Components::new_with_refreshed_list();
    (!sensors.is_empty()).then_some(move || {
        let readings = sensors.iter_mut().filter_map(|sensor| {
            sensor.refresh();
            Some((
                sensor.temperature().filter(|degrees| degrees.is_finite())?,
                sensor.label(),
            ))
        });
        let hottest = readings.max_by(|a, b| a.0.total_cmp(&b.0));
        Vec::from_iter(
            hottest.map(|(degrees, label)| {
                Status::measured("temperature", degrees.into()).with("sensor", label)
            }),
        )
    })
}
