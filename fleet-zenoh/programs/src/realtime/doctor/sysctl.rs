//! Checks of kernel parameters.

use super::{Host, Verdict};

const RUNTIME: &str = "kernel.sched_rt_runtime_us";
const MAX_SWAPPINESS: i64 = 10;
const MIN_BUFFERS: [(&str, i64); 4] = [
    ("net.core.rmem_max", 128 << 20),
    ("net.core.wmem_max", 128 << 20),
    ("net.core.rmem_default", 256 << 10),
    ("net.core.wmem_default", 256 << 10),
];

pub(super) fn scheduler(host: &Host) -> Result<Verdict, String> {
    let (runtime, period) = (host.sysctl(RUNTIME)?, host.sysctl("kernel.sched_rt_period_us")?);
    let found = match runtime {
        -1 => "real-time tasks have no limit".to_owned(),
        _ => format!("real-time tasks may run for {runtime} of {period} microseconds"),
    };
    let wanted = period - period / 20;
    Ok(match (wanted..period).contains(&runtime) {
        true => Verdict::Good(found),
        false => Verdict::Bad(found, vec![set(RUNTIME, wanted)]),
    })
}

pub(super) fn swappiness(host: &Host) -> Result<Verdict, String> {
    let value = host.sysctl("vm.swappiness")?;
    let found = format!("vm.swappiness is {value}");
    Ok(match value <= MAX_SWAPPINESS {
        true => Verdict::Good(found),
        false => Verdict::Bad(found, vec![set("vm.swappiness", MAX_SWAPPINESS)]),
    })
}

pub(super) fn network_buffers(host: &Host) -> Result<Verdict, String> {
    let (mut found, mut fix) = (Vec::new(), Vec::new());
    for (key, least) in MIN_BUFFERS {
        let value = host.sysctl(key)?;
        found.push(format!("{} {value}", key.trim_start_matches("net.core.")));
        fix.extend((value < least).then(|| set(key, least)));
    }
    Ok(match fix.is_empty() {
        true => Verdict::Good(found.join(", ")),
        false => Verdict::Bad(found.join(", "), fix),
    })
}

/// The command that sets a parameter now and at each boot: `sysctl` prints the line that the file needs.
fn set(key: &str, value: i64) -> String {
    format!("sudo sysctl -w {key}={value} | sudo tee -a /etc/sysctl.d/99-fleet.conf")
}
