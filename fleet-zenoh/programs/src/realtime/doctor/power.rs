//! Checks of power saving.

use super::{Host, Verdict};

const CPUFREQ: &str = "/sys/devices/system/cpu/cpufreq";
const PROFILE: &str = "/sys/firmware/acpi/platform_profile";
const JETSON_MODES: &str = "/etc/nvpmodel.conf";
const JETSON_STATUS: &str = "/var/lib/nvpmodel/status";

pub(super) fn frequency(host: &Host) -> Result<Verdict, String> {
    let policies = host.entries(CPUFREQ);
    let fixed: Vec<bool> = policies
        .iter()
        .filter_map(|policy| is_fixed(host, policy))
        .collect();
    if fixed.is_empty() {
        return Err("the kernel does not control the frequency, as in a virtual machine".to_owned());
    }
    let scaling = fixed.iter().filter(|is_fixed| !**is_fixed).count();
    if scaling == 0 {
        return Ok(Verdict::Good("no CPU slows down when idle".to_owned()));
    }
    let command = match host.exists(JETSON_MODES) {
        true => "sudo jetson_clocks".to_owned(),
        false => format!("echo performance | sudo tee {CPUFREQ}/policy*/scaling_governor"),
    };
    let found = format!("{scaling} of {} groups of CPUs slow down when idle", fixed.len());
    Ok(Verdict::Bad(
        found,
        vec![format!("{command} # until the next boot")],
    ))
}

fn is_fixed(host: &Host, policy: &str) -> Option<bool> {
    let read = |name: &str| host.text(&format!("{policy}/scaling_{name}")).ok();
    // `jetson_clocks` keeps the governor, and raises the lowest frequency.
    let is_locked = read("min_freq").is_some_and(|lowest| Some(lowest) == read("max_freq"));
    Some(read("governor")? == "performance" || is_locked)
}

pub(super) fn mode(host: &Host) -> Result<Verdict, String> {
    if host.exists(JETSON_MODES) {
        return jetson_mode(host);
    }
    let profile = host
        .text(PROFILE)
        .map_err(|_| "the machine has neither nvpmodel nor an ACPI platform profile")?;
    Ok(match profile.as_str() {
        "performance" | "max-power" => Verdict::Good(profile),
        _ => Verdict::Bad(
            profile,
            vec![format!(
                "echo performance | sudo tee {PROFILE} # until the next boot"
            )],
        ),
    })
}

fn jetson_mode(host: &Host) -> Result<Verdict, String> {
    let (modes, status) = (host.text(JETSON_MODES)?, host.text(JETSON_STATUS)?);
    let modes: Vec<Mode<'_>> = modes.lines().filter_map(Mode::parse).collect();
    let id = word_after("pmode:", &status).and_then(|id| id.parse().ok());
    let current = modes.iter().find(|mode| Some(mode.id) == id);
    let current = current.ok_or_else(|| format!("{JETSON_STATUS} names no mode of {JETSON_MODES}"))?;
    // Mode 0 is not the highest on every model.
    let highest = modes.iter().max_by_key(|mode| mode.watts()).unwrap_or(current);
    Ok(match current.watts() == highest.watts() {
        true => Verdict::Good(current.name.to_owned()),
        false => Verdict::Bad(
            format!("{}, and the highest is {}", current.name, highest.name),
            vec![format!("sudo nvpmodel -m {}", highest.id)],
        ),
    })
}

/// A power mode of a Jetson: `< POWER_MODEL ID=1 NAME=MODE_15W >`.
struct Mode<'a> {
    id: u32,
    name: &'a str,
}

impl<'a> Mode<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let fields = line
            .trim()
            .strip_prefix('<')?
            .strip_suffix('>')?
            .trim()
            .strip_prefix("POWER_MODEL")?;
        Some(Mode {
            id: word_after("ID=", fields)?.parse().ok()?,
            name: word_after("NAME=", fields)?,
        })
    }

    fn watts(&self) -> Option<u32> {
        self.name.split('_').find_map(|part| match part {
            "MAXN" => Some(u32::MAX),
            _ => part.strip_suffix('W')?.parse().ok(),
        })
    }
}

fn word_after<'a>(prefix: &str, text: &'a str) -> Option<&'a str> {
    text.split_whitespace().find_map(|word| word.strip_prefix(prefix))
}
