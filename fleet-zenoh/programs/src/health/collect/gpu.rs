//! Readings of NVIDIA's GPUs. The driver's library is loaded at run time. What it does not have comes from `/sys`.

use std::path::Path;

use fleet_core::health::{Level, Status};
use nvml_wrapper::enum_wrappers::device::TemperatureSensor;
use nvml_wrapper::error::NvmlError;
use nvml_wrapper::{Device, Nvml};
use tracing::debug;

use super::readings::percent;
use super::sysfs;

type Sensor = fn(&Device<'_>) -> Result<f64, NvmlError>;

pub(super) const SENSORS: [(&str, Sensor); 3] = [
    ("gpu", |gpu| Ok(gpu.utilization_rates()?.gpu.into())),
    ("gpu-memory", |gpu| {
        gpu.memory_info().map(|memory| percent(memory.used, memory.total))
    }),
    ("gpu-temperature", |gpu| {
        Ok(gpu.temperature(TemperatureSensor::Gpu)?.into())
    }),
];

pub(super) fn collector(root: &Path) -> impl FnMut() -> Vec<Status> + use<> {
    let nvml = Nvml::init().inspect_err(|error| debug!("health: NVML does not start: {error}"));
    let nvml = nvml.ok().and_then(|nvml| Some((nvml.device_count().ok()?, nvml)));
    let zones = sysfs::zones(root).into_iter().filter(sysfs::Sensor::is_of_gpu);
    // In the order of `SENSORS`. An integrated GPU has no memory of its own.
    let files = [Vec::from_iter(sysfs::gpu_load(root)), Vec::new(), zones.collect()];
    move || {
        let read = |((name, sensor), files): (&(&str, Sensor), &Vec<sysfs::Sensor>)| {
            let of_nvml = nvml
                .as_ref()
                .and_then(|(count, nvml)| worst(nvml, *count, name, *sensor));
            of_nvml.or_else(|| sysfs::highest(name, files))
        };
        SENSORS.iter().zip(&files).filter_map(read).collect()
    }
}

/// The highest reading among `count` GPUs, or the first failure. `None` if no GPU has this sensor.
fn worst(nvml: &Nvml, count: u32, name: &str, sensor: Sensor) -> Option<Status> {
    let mut readings = Vec::new();
    for index in 0..count {
        match nvml.device_by_index(index).and_then(|gpu| sensor(&gpu)) {
            Ok(value) => readings.push((value, index)),
            Err(NvmlError::NotSupported | NvmlError::NoPermission | NvmlError::FailedToLoadSymbol(_)) => {}
            Err(error) => {
                return Some(Status::new(name, Level::Error, error.to_string()).with("device", index));
            }
        }
    }
    let (value, index) = readings.into_iter().max_by(|a, b| a.0.total_cmp(&b.0))?;
    Some(Status::measured(name, value).with("device", index))
}
