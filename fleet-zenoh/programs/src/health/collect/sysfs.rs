//! Thermal zones and the load of an integrated GPU, from Linux's `/sys`. On a Jetson, NVML and `hwmon` have neither.

use std::path::{Path, PathBuf};
use std::{fs, io};

use fleet_core::health::{Level, Status};

/// The folders with the devices of the chip, and the file with the load within such a device.
const DEVICES: [(&str, &str); 4] = [
    ("class/devfreq", "device/load"),
    ("devices", "load"),
    ("devices/platform", "load"),
    ("devices/platform/bus@0", "load"),
];
/// What the releases of JetPack call the GPU, in names such as `17000000.ga10b` and `gpu.0`.
const GPUS: [&str; 4] = ["gpu", "ga10b", "gv11b", "gp10b"];
/// This zone of the Jetsons before Orin has no sensor, and always says 100 °C.
const FIXED: &str = "PMIC-Die";
/// Degrees below which a reading stands for a sensor without power. Orin says -256.
const OFF: f64 = -200.0;
/// Linux's `ENODATA`. Newer kernels give it for a thermal zone in place of `EAGAIN`.
const NO_DATA: i32 = 61;

/// Whether a read has failed only because the sensor has no power, as that of an idle GPU.
pub(super) fn is_asleep(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::WouldBlock
        || (cfg!(target_os = "linux") && error.raw_os_error() == Some(NO_DATA))
}

/// A sensor that sleeps passes its check. Otherwise no task would come to wake it.
pub(super) fn asleep(check: &str) -> Status {
    Status::new(check, Level::Ok, "the sensor is asleep")
}

/// A file with a number in thousandths: of a degree, or of the full load.
pub(super) struct Sensor {
    label: String,
    file: PathBuf,
    scale: f64,
}

impl Sensor {
    pub(super) fn is_of_gpu(&self) -> bool {
        self.label.to_ascii_lowercase().contains("gpu")
    }

    fn read(&self) -> io::Result<f64> {
        let number: i32 = (fs::read_to_string(&self.file)?.trim().parse()).map_err(io::Error::other)?;
        Some(f64::from(number) * self.scale)
            .filter(|value| *value > OFF)
            .ok_or_else(|| io::ErrorKind::WouldBlock.into())
    }
}

/// The thermal zones, each named by its `type`. Their numbers differ between boards.
pub(super) fn zones(root: &Path) -> Vec<Sensor> {
    let zone = |(_, folder): (String, PathBuf)| {
        let label = fs::read_to_string(folder.join("type")).ok()?.trim().to_owned();
        let (file, scale) = (folder.join("temp"), 0.001);
        (label != FIXED).then_some(Sensor { label, file, scale })
    };
    let folders = entries(&root.join("class/thermal"));
    let zones = folders.filter(|(name, _)| name.starts_with("thermal_zone"));
    zones.filter_map(zone).collect()
}

/// The load of the integrated GPU, in percent.
pub(super) fn gpu_load(root: &Path) -> Option<Sensor> {
    DEVICES.iter().find_map(|(folder, load)| {
        entries(&root.join(folder)).find_map(|(label, device)| {
            let (file, scale) = (device.join(load), 0.1);
            let is_gpu = label.split('.').any(|part| GPUS.contains(&part));
            (is_gpu && file.exists()).then_some(Sensor { label, file, scale })
        })
    })
}

/// The highest reading of `sensors`. `None` if none can be read, or is asleep.
pub(super) fn highest(check: &str, sensors: &[Sensor]) -> Option<Status> {
    let (mut readings, mut sleeps) = (Vec::new(), false);
    for sensor in sensors {
        match sensor.read() {
            Ok(value) => readings.push((value, &sensor.label)),
            Err(error) => sleeps |= is_asleep(&error),
        }
    }
    let highest = readings.into_iter().max_by(|a, b| a.0.total_cmp(&b.0));
    let measured = highest.map(|(value, label)| Status::measured(check, value).with("sensor", label));
    measured.or_else(|| sleeps.then(|| asleep(check)))
}

fn entries(folder: &Path) -> impl Iterator<Item = (String, PathBuf)> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path()))
}
