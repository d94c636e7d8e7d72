//! Readings of the machine.

use std::time::Instant;

use fleet_core::UtcTime;
use fleet_core::health::Status;
use sysinfo::{Components, MemoryRefreshKind, System};

use super::{MEGABYTE, Window, percent};
use crate::node::utc;

const DAY: f64 = 86_400.0;

/// CPU, memory, jumps of the clock, and the time until the certificate `expires`.
pub(super) fn collector(expires: Option<UtcTime>) -> impl FnMut() -> Vec<Status> {
    let (mut system, mut clock, began) = (System::new(), Window::default(), Instant::now());
    move || {
        system.refresh_cpu_usage();
        let cpu =
            Status::measured("cpu", system.global_cpu_usage().into()).with("cores", system.cpus().len());
        let jump = clock.change(utc().as_secs_f64() - began.elapsed().as_secs_f64());
        let mut all = vec![cpu, Status::measured("clock", jump)];
        all.extend(memory(&mut system));
        all.extend(expires.map(|end| Status::measured("certificate", end.since(utc()).as_secs_f64() / DAY)));
        all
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
