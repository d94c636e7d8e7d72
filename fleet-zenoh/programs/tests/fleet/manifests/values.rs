//! Each value of the services of the pattern `fleet`, as the tools read it.

use serde_json::{Value, json};

use super::{compose, has_tools, items, kustomize, named, object, text};
use crate::place::{fleetctl, succeeds};
use crate::processes::folder;

/// Name, tier, replicas, request and limit of CPU, memory and GPU; then variables, mounts and capabilities.
const SERVICES: &str = "\
camera-processing robot 50 2   2   2G   2G   0.1 0.1 /dev/video0
lidar-processing  robot 50 1   1   1G   1G   0.1 0.1 /dev/ttyUSB0
actuator-control  robot 50 1   1   512M 512M -   -   SYS_NICE SYS_TIME
motion-control    robot 50 2   2   1G   1G   -   -
safety-monitor    robot 50 0.5 0.5 256M 256M -   -
robot             robot 50 2   4   4Gi  8Gi  -   -   /var/lib/fleet
ai-processing     edge  1  8   8   32G  32G  1   1   /models:ro /data
planning          edge  1  6   6   16G  16G  0.5 0.5 /maps:ro
data-processing   edge  1  4   4   8G   8G   -   -   /logs /datasets
ai-pipeline       cloud 3  8   16  32Gi 64Gi 1   2   MODEL_PATH=/models BATCH_SIZE=32 /models
data-pipeline     cloud 2  4   8   -    -    -   -   DATA_BUCKET=fleet-data PROCESSING_REGION=local
orchestrator      edge  3  4   8   8Gi  16Gi -   -   COORDINATION_STRATEGY=centralized /run/fleet/config:ro /var/lib/fleet
scheduler         edge  2  2   4   4Gi  8Gi  -   -   SCHEDULING_ALGORITHM=auction-based PRIORITY_SCHEME=urgency-based";

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

fn number(quantity: &str) -> Option<f64> {
    let units = [("Gi", 1_073_741_824.0), ("G", 1e9), ("M", 1e6), ("", 1.0)];
    units
        .iter()
        .find_map(|(unit, size)| Some(quantity.strip_suffix(unit)?.parse::<f64>().ok()? * size))
}

fn mount(path: &Value, read_only: &Value) -> String {
    format!("{}{}", text(path), if *read_only == true { ":ro" } else { "" })
}

/// CPU and memory, and the last columns.
fn check(row: &[&str], amounts: [&Value; 4], found: &[String]) {
    let amounts = amounts.map(|amount| amount.as_f64().or(number(text(amount))));
    assert_eq!(amounts, [3, 4, 5, 6].map(|k| number(row[k])), "{row:?}");
    assert!(
        row[9..].iter().all(|word| found.iter().any(|one| one == word)),
        "{row:?}: {found:?}"
    );
}

fn check_kubernetes(objects: &[Value], row: &[&str]) {
    let spec = &object(objects, "apps/v1", row[0])["spec"];
    let (pod, notes) = (
        &spec["template"]["spec"],
        &spec["template"]["metadata"]["annotations"],
    );
    let (container, affinity) = (&pod["containers"][0], &pod["affinity"]);
    let allowed = &affinity["nodeAffinity"][REQUIRED]["nodeSelectorTerms"][0];
    let preferred =
        affinity["nodeAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"][0].get("preference");
    let machines = preferred.unwrap_or(allowed)["matchExpressions"][0]["values"]
        .as_array()
        .unwrap();
    assert!(
        machines.iter().all(|name| text(name).starts_with(row[1])),
        "{row:?}"
    );
    assert_eq!(
        spec.get("replicas").unwrap_or(&json!(machines.len())).to_string(),
        row[2]
    );
    let (requests, limits) = (
        &container["resources"]["requests"],
        &container["resources"]["limits"],
    );
    let mut found: Vec<_> = items(&container["env"])
        .map(|one| format!("{}={}", text(&one["name"]), text(&one["value"])))
        .collect();
    found.extend(items(&container["volumeMounts"]).map(|one| mount(&one["mountPath"], &one["readOnly"])));
    found.extend(items(&container["securityContext"]["capabilities"]["add"]).map(|one| text(one).to_owned()));
    check(
        row,
        [
            &requests["cpu"],
            &limits["cpu"],
            &requests["memory"],
            &limits["memory"],
        ],
        &found,
    );
    assert_eq!(
        number(text(&limits["nvidia.com/gpu.shared"])),
        number(row[7]).map(|gpus| gpus * 10.0)
    );
    assert_eq!(number(text(&notes["fleet-core/gpu-limit"])), number(row[8]));
    assert_eq!(pod["restartPolicy"], "Always");
    assert_eq!(container["livenessProbe"]["httpGet"]["path"], "/healthz");
    assert_eq!(
        affinity["podAntiAffinity"][REQUIRED][0]["labelSelector"],
        spec["selector"]
    );
    if row[1] == "robot" {
        assert_eq!(spec["updateStrategy"]["type"], "OnDelete");
        assert!(
            !objects
                .iter()
                .any(|one| one["apiVersion"] == "policy/v1" && one["metadata"]["name"] == row[0])
        );
    } else {
        assert_eq!(
            object(objects, "policy/v1", row[0])["spec"],
            json!({ "maxUnavailable": 1, "selector": spec["selector"] })
        );
    }
}

fn check_compose(services: &Value, row: &[&str]) {
    let service = &services[format!("{}-{}", row[0], row[2])];
    let (requests, limits) = (
        &service["deploy"]["resources"]["reservations"],
        &service["deploy"]["resources"]["limits"],
    );
    let variables = service["environment"].as_object().into_iter().flatten();
    let mut found: Vec<_> = variables
        .map(|(name, value)| format!("{name}={}", text(value)))
        .collect();
    found.extend(
        items(&service["volumes"])
            .chain(items(&service["devices"]))
            .map(|one| mount(&one["target"], &one["read_only"])),
    );
    found.extend(items(&service["cap_add"]).map(|one| text(one).to_owned()));
    check(
        row,
        [
            &requests["cpus"],
            &limits["cpus"],
            &requests["memory"],
            &limits["memory"],
        ],
        &found,
    );
    assert_eq!(
        requests["devices"][0]["count"].as_f64(),
        number(row[8]).map(f64::ceil)
    );
    assert_eq!(service["restart"], "always");
}

#[test]
fn each_service_has_its_values() {
    if !has_tools() {
        return;
    }
    let folder = folder("manifests-values");
    succeeds(fleetctl(&folder, &["manifests", "fleet", "--fleet", "hall-7"]));
    let objects = kustomize(&folder, "kubernetes/overlays/tls");
    let services = &compose(
        &folder,
        &[
            "robot-50.tls",
            "edge-1.tls",
            "edge-2.tls",
            "edge-3",
            "edge-4",
            "cloud-1",
        ],
    )["services"];
    for line in SERVICES.lines() {
        let row: Vec<&str> = line.split_whitespace().collect();
        check_kubernetes(&objects, &row);
        check_compose(services, &row);
    }
    let pod = |name| &object(&objects, "apps/v1", name)["spec"]["template"]["spec"];
    let sysctl = json!([
        "sysctl",
        "-w",
        "net.core.rmem_max=134217728",
        "net.core.wmem_max=134217728"
    ]);
    assert_eq!(pod("motion-control")["initContainers"][0]["command"], sysctl);
    assert_eq!(services["motion-control-50-sysctl"]["command"], sysctl);
    let source = |name| &named(&pod("robot")["containers"][0]["env"], name)["valueFrom"];
    assert_eq!(source("ROBOT_ID")["fieldRef"]["fieldPath"], "metadata.name");
    assert_eq!(
        object(
            &objects,
            "ConfigMap",
            text(&source("FLEET_ID")["configMapKeyRef"]["name"])
        )["data"]["FLEET_ID"],
        "hall-7"
    );
    let size =
        &named(&pod("orchestrator")["containers"][0]["env"], "FLEET_SIZE")["valueFrom"]["configMapKeyRef"];
    assert_eq!(
        object(&objects, "ConfigMap", text(&size["name"]))["data"][text(&size["key"])],
        "50"
    );
    let settings = std::fs::read_to_string(folder.join("manifests/compose/config/fleet.toml")).unwrap();
    assert!(settings.contains("\nsize = 50\n"), "{settings}");
    let disk = &object(&objects, "PersistentVolume", "fleet-journal-robot-7")["spec"];
    assert_eq!(disk["claimRef"]["name"], "journal-robot-7");
    assert_eq!(
        disk["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0]["values"],
        json!(["robot-7"])
    );
}
