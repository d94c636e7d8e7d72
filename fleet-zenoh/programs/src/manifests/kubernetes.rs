//! The Kustomize base, and the overlays `plain` and `tls`.

use serde_json::{Value, json};

use super::workload::{Deployment, PORT, Workload};
use super::{Files, pod, security, yaml};
use crate::placement::service::Program;

pub(super) fn files(deployment: &Deployment<'_>) -> Files {
    let (mut files, mut resources, mut patches) = (Files::new(), Vec::new(), Vec::new());
    let mut add = |path: String, objects: &[Value]| {
        files.insert(format!("kubernetes/{path}"), yaml::documents(objects))
    };
    for workload in &deployment.workloads {
        let file = format!("workloads/{}.yaml", workload.name);
        add(format!("base/{file}"), &objects(deployment, workload));
        if workload.service.program.is_some() {
            let spec = json!({ "template": pod::tls_patch(deployment, workload) });
            add(
                format!("overlays/tls/{file}"),
                &[object("apps/v1", kind(workload), &workload.name, spec)],
            );
            patches.push(json!({ "path": file }));
        }
        resources.push(file);
    }
    let namespace = &deployment.options.namespace;
    let priority = json!({
        "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": { "name": pod::CRITICAL }, "value": 1_000_000,
    });
    add(
        "base/cluster.yaml".to_owned(),
        &[labelled(namespace, "warn"), priority],
    );
    resources.push("cluster.yaml".to_owned());
    // With certificates, robots need a folder of their host.
    let is_restricted =
        deployment.options.user.is_some() && deployment.workloads.iter().all(security::is_restricted);
    let enforce = is_restricted.then(|| {
        add(
            "overlays/plain/namespace.yaml".to_owned(),
            &[labelled(namespace, "enforce")],
        );
        json!({ "path": "namespace.yaml" })
    });
    let settings = deployment.settings_files();
    let maps = json!([
        { "name": pod::NAMES, "literals": [format!("FLEET_ID={}", deployment.fleet)] },
        { "name": pod::SETTINGS, "files": settings.iter().map(|(name, _)| *name).collect::<Value>() },
        {
            "name": pod::SITE, "files": ["site.toml"], "literals": [deployment.size().map(|size| format!("FLEET_SIZE={size}"))],
            "options": { "disableNameSuffixHash": true },
        },
    ]);
    for (folder, fields) in [
        (
            "base",
            json!({ "resources": resources, "configMapGenerator": maps }),
        ),
        (
            "overlays/plain",
            json!({ "resources": ["../../base"], "namespace": namespace, "patches": [enforce] }),
        ),
        (
            "overlays/tls",
            json!({ "resources": ["../../base"], "namespace": namespace, "patches": patches }),
        ),
    ] {
        add(format!("{folder}/kustomization.yaml"), &[kustomization(fields)]);
    }
    for (name, table) in settings {
        files.insert(format!("kubernetes/base/{name}"), table.to_string());
    }
    let has_majority =
        |workload: &Workload| workload.is(Program::Orchestrator) && workload.machines.len() > 1;
    if deployment.workloads.iter().any(has_majority) {
        let script = include_str!("restart.sh").replace("@NAMESPACE@", namespace);
        files.insert("restart.sh".to_owned(), script);
    }
    files
}

/// The namespace, with the Pod Security Standard `restricted` in this mode.
fn labelled(namespace: &str, mode: &str) -> Value {
    let mut object = object("v1", "Namespace", namespace, Value::Null);
    object["metadata"]["labels"] = json!({ format!("pod-security.kubernetes.io/{mode}"): "restricted" });
    object
}

pub(super) fn kustomization(mut fields: Value) -> Value {
    fields["apiVersion"] = json!("kustomize.config.k8s.io/v1beta1");
    fields["kind"] = json!("Kustomization");
    fields
}

fn object(version: &str, kind: &str, name: &str, spec: Value) -> Value {
    json!({ "apiVersion": version, "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn kind(workload: &Workload) -> &'static str {
    match (workload.service.volumes.is_empty(), workload.service.replicas) {
        (false, _) => "StatefulSet",
        (true, None) => "DaemonSet",
        (true, Some(_)) => "Deployment",
    }
}

fn objects(deployment: &Deployment<'_>, workload: &Workload) -> Vec<Value> {
    let (name, kind, replicas) = (&workload.name, kind(workload), workload.machines.len());
    let mut spec = match kind {
        // Orchestrators become ready only together, so they must start together.
        "StatefulSet" => json!({
            "replicas": replicas, "serviceName": name, "ordinals": { "start": 1 }, "podManagementPolicy": "Parallel",
            "volumeClaimTemplates": claims(workload),
            "persistentVolumeClaimRetentionPolicy": { "whenDeleted": "Retain", "whenScaled": "Retain" },
        }),
        // The placement has no room for an extra replica.
        "Deployment" => {
            json!({ "replicas": replicas, "strategy": { "rollingUpdate": { "maxSurge": 0, "maxUnavailable": 1 } } })
        }
        _ => json!({}),
    };
    // People decide when a robot is in a safe state for an update. And a rolling update ignores disruption budgets: it
    // would stop an orchestrator while another one is down.
    if workload.is_critical || workload.is_on_each_robot() || workload.listens() {
        spec["updateStrategy"] = json!({ "type": "OnDelete" });
    }
    let selector = json!({ "matchLabels": pod::labels(workload) });
    spec["selector"] = selector.clone();
    spec["template"] = pod::template(deployment, workload);
    spec["minReadySeconds"] = json!(10);
    let mut objects = vec![object("apps/v1", kind, name, spec)];
    if kind != "DaemonSet" {
        objects.push(object("v1", "Service", name, service(workload)));
    }
    if let Some(ingress) = security::ingress(&workload.service) {
        let spec = json!({ "podSelector": selector, "policyTypes": ["Ingress"], "ingress": ingress });
        objects.push(object("networking.k8s.io/v1", "NetworkPolicy", name, spec));
    }
    // One robot that is switched off would use up the budget of all.
    if !workload.is_on_each_robot() {
        objects.push(object(
            "policy/v1",
            "PodDisruptionBudget",
            name,
            json!({ "selector": selector, "maxUnavailable": 1 }),
        ));
    }
    if workload.is(Program::Robot) {
        objects.extend(robot_disks(deployment, workload));
    }
    objects
}

fn service(workload: &Workload) -> Value {
    json!({
        "clusterIP": "None", "selector": pod::labels(workload), "publishNotReadyAddresses": workload.listens(),
        "ports": [
            workload.listens().then(|| json!({ "name": "zenoh", "port": PORT, "protocol": "UDP" })),
            workload.service.health_port.map(|port| json!({ "name": "health", "port": port })),
        ],
    })
}

fn claims(workload: &Workload) -> Vec<Value> {
    let claims = workload.service.volumes.iter().map(|(name, volume)| json!({
        "metadata": { "name": name },
        "spec": {
            "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": volume.size.quantity() } },
            "storageClassName": workload.is(Program::Robot).then_some(""),
        },
    }));
    claims.collect()
}

/// Folders on each robot, reserved for the pod of the same name. They keep the pod `robot-7` on the machine `robot-7`.
fn robot_disks(deployment: &Deployment<'_>, workload: &Workload) -> Vec<Value> {
    let (namespace, mut disks) = (&deployment.options.namespace, Vec::new());
    for (robot, machine) in workload.replicas() {
        for (name, volume) in &workload.service.volumes {
            let spec = json!({
                "accessModes": ["ReadWriteOnce"], "capacity": { "storage": volume.size.quantity() },
                "persistentVolumeReclaimPolicy": "Retain", "storageClassName": "", "local": { "path": volume.path },
                "claimRef": { "namespace": namespace, "name": format!("{name}-{robot}") },
                "nodeAffinity": { "required": { "nodeSelectorTerms": [pod::on_machines([machine])] } },
            });
            disks.push(object(
                "v1",
                "PersistentVolume",
                &format!("{namespace}-{name}-{robot}"),
                spec,
            ));
        }
    }
    disks
}
