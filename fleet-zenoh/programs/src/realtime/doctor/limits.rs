//! Checks of the user's limits. The hard limits count, because the robot raises its soft limits.

use super::{Host, Verdict};
use crate::realtime::host::Capability;

pub(super) fn rtprio(host: &Host, wanted: u8) -> Result<Verdict, String> {
    let limit = host.hard_limit("Max realtime priority")?.unwrap_or(99);
    let found = format!("this user's highest real-time priority is {limit}");
    Ok(if limit >= wanted.into() {
        Verdict::Good(found)
    } else if host.has(Capability::SysNice) {
        Verdict::Good(privileged("CAP_SYS_NICE"))
    } else {
        Verdict::Bad(found, raise("rtprio 99", "LimitRTPRIO=99"))
    })
}

pub(super) fn memlock(host: &Host) -> Result<Verdict, String> {
    Ok(match host.hard_limit("Max locked memory")? {
        None => Verdict::Good("this user may lock any amount of memory".to_owned()),
        Some(_) if host.has(Capability::IpcLock) => Verdict::Good(privileged("CAP_IPC_LOCK")),
        Some(bytes) => Verdict::Bad(
            format!("this user may lock {} KiB", bytes / 1024),
            raise("memlock unlimited", "LimitMEMLOCK=infinity"),
        ),
    })
}

fn privileged(capability: &str) -> String {
    format!("{capability} lifts the limit; if the robot runs as another user, check as that user")
}

fn raise(limit: &str, directive: &str) -> Vec<String> {
    vec![
        format!("echo \"$(id -un) - {limit}\" | sudo tee -a /etc/security/limits.d/99-fleet.conf"),
        format!("# Then log in again. A systemd unit needs {directive} instead."),
    ]
}
