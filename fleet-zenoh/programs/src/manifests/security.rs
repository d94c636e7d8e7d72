//! The rights of a pod, and who may connect to it.

use serde_json::{Value, json};

use super::workload::{Deployment, Workload};
use crate::placement::service::{Program, Service};

/// The label of namespaces whose pods may ask for metrics.
const MONITORING: &str = "fleet-core/monitoring";
/// The copy of `robot` in the image that has [`REAL_TIME`] as file capabilities.
const REAL_TIME_ROBOT: &str = "robot-realtime";
const REAL_TIME: [&str; 2] = ["SYS_NICE", "IPC_LOCK"];

fn is_unprivileged(service: &Service) -> bool {
    service.user.is_some_and(|user| user != 0)
}

/// Whether the pod passes the Pod Security Standard `restricted`, as long as it has no certificate on the host.
pub(super) fn is_restricted(workload: &Workload) -> bool {
    let service = &workload.service;
    is_unprivileged(service)
        && !service.needs_rights()
        && !workload.has_host_network()
        && service.sysctls.is_empty()
}

/// Whether the container runs our image, which writes only to its data folder.
pub(super) fn is_read_only(deployment: &Deployment<'_>, service: &Service) -> bool {
    service.program.is_some() && service.image.as_ref() == Some(&deployment.options.image)
}

pub(super) fn of_pod(service: &Service) -> Option<Value> {
    service.user.map(|user| {
        json!({
            "runAsUser": user, "runAsGroup": user, "fsGroup": user, "fsGroupChangePolicy": "OnRootMismatch",
            "runAsNonRoot": user != 0, "seccompProfile": { "type": "RuntimeDefault" },
        })
    })
}

pub(super) fn of_container(deployment: &Deployment<'_>, service: &Service) -> Value {
    let mut added = service.capabilities.clone();
    if is_real_time(service) {
        // Linux does not start a program that cannot get all of its file capabilities.
        let missing = REAL_TIME.into_iter().filter(|name| !service.has_capability(name));
        added.extend(missing.map(String::from));
    }
    json!({
        // Only a privileged container may open a device of the host.
        "privileged": !service.devices.is_empty(),
        "allowPrivilegeEscalation": (is_unprivileged(service) && !service.needs_rights()).then_some(false),
        "readOnlyRootFilesystem": is_read_only(deployment, service).then_some(true),
        "capabilities": { "add": added, "drop": [is_unprivileged(service).then_some("ALL")] },
    })
}

/// The command of a pod. A user other than root gets added capabilities only through a file that has them.
pub(super) fn command(service: &Service) -> Vec<String> {
    let mut command = service.command.clone();
    if is_real_time(service) {
        REAL_TIME_ROBOT.clone_into(&mut command[0]);
    }
    command
}

fn is_real_time(service: &Service) -> bool {
    service.program == Some(Program::Robot)
        && service.command.first().is_some_and(|program| program == "robot")
        && REAL_TIME.iter().any(|name| service.has_capability(name))
}

/// The rules that close the port of a program's probes to other pods, and no other port. The kubelet always gets through.
pub(super) fn ingress(service: &Service) -> Option<Value> {
    let port = service.program.and(service.health_port)?.get();
    let others = [
        (1, u32::from(port) - 1),
        (u32::from(port) + 1, u32::from(u16::MAX)),
    ];
    let others = others.into_iter().filter(|(first, last)| first <= last);
    let others = others.map(|(first, last)| json!({ "protocol": "TCP", "port": first, "endPort": last }));
    Some(json!([
        { "ports": others.chain([json!({ "protocol": "UDP" })]).collect::<Value>() },
        {
            "ports": [{ "protocol": "TCP", "port": port }],
            "from": [{ "namespaceSelector": { "matchLabels": { MONITORING: "true" } } }],
        },
    ]))
}
