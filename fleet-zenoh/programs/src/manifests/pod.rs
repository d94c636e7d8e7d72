//! The pod of a workload.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::certificates::{FILES, secret};
use super::security;
use super::workload::{CERTS, CONFIG, DATA, Deployment, PORT, TOOLS, Workload};
use super::yaml::literal;
use crate::placement::service::{Bytes, Program, Range};

/// The config map with the fleet's name.
pub(super) const NAMES: &str = "fleet-config";
/// The config map with the settings files. Its name changes with its content, so a pod keeps the settings that it began with.
pub(super) const SETTINGS: &str = "fleet-settings";
/// The config map with the site file and the number of robots. It keeps its name, so a new robot changes no pod.
pub(super) const SITE: &str = "fleet-site";
/// The priority class of safety-critical services.
pub(super) const CRITICAL: &str = "fleet-critical";
/// Where each robot keeps its certificate.
pub(super) const ROBOT_CERTS: &str = "/etc/fleet/certs";

/// The volume with a pod's own certificate.
const CERTS_VOLUME: &str = "fleet-certs";
/// The volume with the certificates of all orchestrators, and where the sidecar has it.
const SECRETS_VOLUME: &str = "fleet-secrets";
const SECRETS: &str = "/run/fleet/secrets";

pub(super) fn labels(workload: &Workload) -> Value {
    json!({ "app.kubernetes.io/name": workload.name })
}

pub(super) fn on_machines<'a>(machines: impl IntoIterator<Item = &'a String>) -> Value {
    let machines: BTreeSet<_> = machines.into_iter().collect();
    json!({ "matchExpressions": [{ "key": "fleet-core/machine", "operator": "In", "values": machines }] })
}

pub(super) fn template(deployment: &Deployment<'_>, workload: &Workload) -> Value {
    let service = &workload.service;
    let devices = service.devices.iter().enumerate();
    let devices = devices.map(|(k, path)| json!({ "name": format!("device-{k}"), "hostPath": { "path": path, "type": "CharDevice" } }));
    let sources = [SETTINGS, SITE].map(|name| json!({ "configMap": { "name": name } }));
    let settings = service
        .program
        .map(|_| json!({ "name": SETTINGS, "projected": { "sources": sources } }));
    let scratch = scratch(deployment, workload)
        .into_iter()
        .map(|(name, _)| json!({ "name": name, "emptyDir": {} }));
    // Parameters like net.core.rmem_max belong to the host, so the pod's own `sysctls` cannot set them.
    let sysctl = workload.sysctl().map(|command| json!({ "name": "sysctl", "image": TOOLS, "command": command, "securityContext": { "privileged": true, "runAsUser": 0, "runAsNonRoot": false } }));
    let host_network = sysctl.is_some() || workload.has_host_network();
    // A robot that is out of reach keeps its pods.
    let tolerations = ["unreachable", "not-ready"]
        .map(|taint| json!({ "key": format!("node.kubernetes.io/{taint}"), "operator": "Exists" }));
    json!({
        "metadata": {
            "labels": labels(workload),
            "annotations": {
                "fleet-core/body": deployment.body(workload),
                "fleet-core/gpu-request": service.gpu.map(|gpu| gpu.request().to_string()),
                "fleet-core/gpu-limit": service.gpu.and_then(Range::limit).map(|limit| limit.to_string()),
            },
        },
        "spec": {
            "containers": [container(deployment, workload)],
            "initContainers": [sysctl],
            "hostNetwork": host_network.then_some(true),
            "dnsPolicy": host_network.then_some("ClusterFirstWithHostNet"),
            "runtimeClassName": service.runtime,
            "volumes": devices.chain(settings).chain(scratch).collect::<Value>(),
            "affinity": affinity(workload),
            "tolerations": workload.is_on_each_robot().then_some(tolerations),
            "priorityClassName": workload.is_critical.then_some(CRITICAL),
            "securityContext": security::of_pod(service),
            "restartPolicy": "Always",
            "terminationGracePeriodSeconds": deployment.grace,
            "enableServiceLinks": false,
            "automountServiceAccountToken": false,
        },
    })
}

/// Names and paths of the folders that stay writable in a read-only container, and have no volume of the site.
fn scratch(deployment: &Deployment<'_>, workload: &Workload) -> Vec<(&'static str, &'static str)> {
    let service = &workload.service;
    let mut folders = vec![("fleet-tmp", "/tmp"), ("fleet-data", DATA)];
    folders.retain(|(_, path)| {
        security::is_read_only(deployment, service)
            && service.volumes.values().all(|volume| volume.path != *path)
    });
    folders
}

fn affinity(workload: &Workload) -> Value {
    let allowed = on_machines(workload.machines.iter().chain(&workload.spares));
    let planned = json!({ "weight": 100, "preference": on_machines(&workload.machines) });
    let apart = json!({ "labelSelector": { "matchLabels": labels(workload) }, "topologyKey": "kubernetes.io/hostname" });
    json!({
        "nodeAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": [allowed] },
            "preferredDuringSchedulingIgnoredDuringExecution": [(!workload.spares.is_empty()).then_some(planned)],
        },
        "podAntiAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": [apart] },
    })
}

fn container(deployment: &Deployment<'_>, workload: &Workload) -> Value {
    let service = &workload.service;
    let volumes = service
        .volumes
        .iter()
        .map(|(name, volume)| mount(name, &volume.path, volume.read_only));
    let devices = service
        .devices
        .iter()
        .enumerate()
        .map(|(k, path)| mount(&format!("device-{k}"), path, false));
    let settings = service.program.map(|_| mount(SETTINGS, CONFIG, true));
    let scratch = scratch(deployment, workload)
        .into_iter()
        .map(|(name, path)| mount(name, path, false));
    let probe = |path: &str, failures: u32| {
        let get = json!({ "path": path, "port": service.health_port? });
        Some(json!({ "httpGet": get, "periodSeconds": 5, "timeoutSeconds": 3, "failureThreshold": failures }))
    };
    json!({
        "name": workload.name,
        "image": service.image,
        "command": security::command(service).iter().map(|word| literal(word)).collect::<Value>(),
        "env": environment(deployment, workload, false),
        "resources": resources(deployment, workload),
        "volumeMounts": volumes.chain(devices).chain(settings).chain(scratch).collect::<Value>(),
        "startupProbe": probe("/healthz", 60),
        "livenessProbe": probe("/healthz", 3),
        "readinessProbe": probe("/readyz", 2),
        "securityContext": security::of_container(deployment, service),
    })
}

fn mount(name: &str, path: &str, read_only: bool) -> Value {
    json!({ "name": name, "mountPath": path, "readOnly": read_only })
}

fn environment(deployment: &Deployment<'_>, workload: &Workload, tls: bool) -> Vec<Value> {
    let from_map = |map: &str, key| (key, json!({ "configMapKeyRef": { "name": map, "key": key } }));
    let fleet = workload.service.program.map(|_| from_map(NAMES, "FLEET_ID"));
    let id = workload
        .id_variable()
        .map(|name| (name, json!({ "fieldRef": { "fieldPath": "metadata.name" } })));
    let size = deployment.size().filter(|_| workload.is(Program::Orchestrator));
    let size = size.map(|_| from_map(SITE, "FLEET_SIZE"));
    let values = deployment.environment(workload, tls, |peer| format!("{}:{PORT}", peer.in_cluster()));
    let names = fleet
        .into_iter()
        .chain(id)
        .chain(size)
        .filter(|(name, _)| !values.contains_key(*name));
    let names = names.map(|(name, source)| json!({ "name": name, "valueFrom": source }));
    names
        .chain(
            values
                .iter()
                .map(|(name, value)| json!({ "name": name, "value": literal(value) })),
        )
        .collect()
}

fn resources(deployment: &Deployment<'_>, workload: &Workload) -> Value {
    let (service, options) = (&workload.service, deployment.options);
    // Kubernetes wants a whole number of devices, with the limit equal to the request. Rounding down keeps the sum within
    // the machine.
    let gpus = service.gpu.map(Range::request).filter(|gpus| *gpus > 0.0);
    let slices = gpus.map(|gpus| {
        ((gpus * f64::from(options.gpu_slices.get()) + 1e-6) as u64)
            .max(1)
            .to_string()
    });
    let amounts = |cpu: Option<f64>, memory: Option<Bytes>| {
        json!({
            "cpu": cpu.map(|cores| cores.to_string()), "memory": memory.map(Bytes::quantity), &options.gpu_resource: slices,
        })
    };
    json!({
        "requests": amounts(service.cpu.map(Range::request), service.memory.map(Range::request)),
        "limits": amounts(service.cpu.and_then(Range::limit), service.memory.and_then(Range::limit)),
    })
}

/// What certificates add to the template.
pub(super) fn tls_patch(deployment: &Deployment<'_>, workload: &Workload) -> Value {
    let (mut volume, mut secrets) = (json!({ "name": CERTS_VOLUME }), None);
    let (plain, mut env) = (
        environment(deployment, workload, false),
        environment(deployment, workload, true),
    );
    match workload.service.program {
        // Replicas share their template, so a secret would bring the keys of all robots to each robot.
        Some(Program::Robot) => volume["hostPath"] = json!({ "path": ROBOT_CERTS, "type": "Directory" }),
        Some(Program::Orchestrator) => {
            let sources = workload.replicas().map(|(name, _)| {
                let items = FILES.map(|file| json!({ "key": file, "path": format!("{name}/{file}") }));
                json!({ "secret": { "name": secret(&name), "items": items } })
            });
            let projected = json!({ "sources": sources.collect::<Value>(), "defaultMode": 0o440 });
            secrets = Some(json!({ "name": SECRETS_VOLUME, "projected": projected }));
            volume["emptyDir"] = json!({ "medium": "Memory", "sizeLimit": "8Mi" });
        }
        _ => {
            volume["secret"] = json!({ "secretName": workload.holder(&workload.name).map(|name| secret(&name)), "defaultMode": 0o440 })
        }
    }
    env.retain(|variable| !plain.contains(variable));
    let container =
        json!({ "name": workload.name, "env": env, "volumeMounts": [mount(CERTS_VOLUME, CERTS, true)] });
    let sidecar = secrets.as_ref().map(|_| key_copier());
    json!({ "spec": { "containers": [container], "initContainers": [sidecar], "volumes": [volume, secrets] } })
}

/// A sidecar that copies the files of its own orchestrator, and again after each renewal.
///
/// Replicas share their template, so it must name the secrets of all. Only this container mounts them. A part of a volume,
/// mounted with `subPath`, would never get a renewed certificate.
fn key_copier() -> Value {
    let is_ready = json!({ "command": ["test", "-e", format!("{CERTS}/.ready")] });
    json!({
        "name": "copy-key", "image": TOOLS, "restartPolicy": "Always",
        "command": ["sh", "-c", include_str!("copy-key.sh"), "sh", SECRETS, CERTS],
        "env": [{ "name": "ORCHESTRATOR_ID", "valueFrom": { "fieldRef": { "fieldPath": "metadata.name" } } }],
        "volumeMounts": [mount(SECRETS_VOLUME, SECRETS, true), mount(CERTS_VOLUME, CERTS, false)],
        // A namespace with a quota refuses a container without these.
        "resources": { "requests": { "cpu": "10m", "memory": "16Mi" }, "limits": { "cpu": "100m", "memory": "32Mi" } },
        "startupProbe": { "exec": is_ready, "periodSeconds": 1, "failureThreshold": 60 },
        "securityContext": { "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": { "drop": ["ALL"] } },
    })
}
