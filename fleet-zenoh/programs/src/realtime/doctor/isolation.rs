//! The check of isolated CPUs.

use super::{Host, Verdict};
use crate::realtime::Cpus;

const EXTLINUX: &str = "/boot/extlinux/extlinux.conf";

/// Checks the `pinned` CPUs; by default those that are isolated already, or else CPUs 1 to 3.
pub(super) fn check(host: &Host, pinned: Option<&Cpus>) -> Result<Verdict, String> {
    let list = |name: &str| host.value::<Cpus>(&format!("/sys/devices/system/cpu/{name}"));
    let online = list("online")?;
    let isolated = list("isolated").unwrap_or_default();
    // The kernel offloads the RCU callbacks of all tickless CPUs, so `rcu_nocbs` needs no check of its own.
    let tickless = list("nohz_full").unwrap_or_default();
    let wanted = match pinned {
        Some(pinned) => pinned.clone(),
        None if isolated.is_empty() => online.iter().skip(1).take(3).collect(),
        None => isolated.clone(),
    };
    let all: Cpus = wanted.iter().chain(isolated.iter()).collect();
    if wanted.is_empty() || !wanted.without(&online).is_empty() || online.without(&all).is_empty() {
        let advice = "# Choose --cpus that are online, and leave one CPU to the system.";
        return Ok(Verdict::Bad(
            format!("only CPU {online} is online"),
            vec![advice.to_owned()],
        ));
    }
    let found = match (wanted.without(&isolated), wanted.without(&tickless)) {
        (shared, _) if !shared.is_empty() => format!("CPU {shared} is not isolated"),
        (_, ticking) if !ticking.is_empty() => format!("CPU {ticking} is isolated, but has timer ticks"),
        _ => return Ok(Verdict::Good(format!("CPU {wanted} is isolated and tickless"))),
    };
    Ok(Verdict::Bad(found, isolate(host, &all)))
}

fn isolate(host: &Host, cpus: &Cpus) -> Vec<String> {
    let parameters = format!("isolcpus={cpus} nohz_full={cpus} rcu_nocbs={cpus}");
    let edit = if host.exists(EXTLINUX) {
        let remove_old = r"s/ (isolcpus|nohz_full|rcu_nocbs)=\S*//g";
        format!(r"sudo sed -E -i.bak '/^\s*APPEND/I {{ {remove_old}; s/$/ {parameters}/ }}' {EXTLINUX}")
    } else if host.exists("/etc/default/grub.d") {
        let line = format!("GRUB_CMDLINE_LINUX=\"$GRUB_CMDLINE_LINUX {parameters}\"");
        format!("echo '{line}' | sudo tee /etc/default/grub.d/99-fleet.cfg && sudo update-grub")
    } else {
        format!("# Add to the kernel's command line, in your boot loader: {parameters}")
    };
    vec![
        edit,
        "# Then reboot. nohz_full needs a kernel with CONFIG_NO_HZ_FULL.".to_owned(),
    ]
}
