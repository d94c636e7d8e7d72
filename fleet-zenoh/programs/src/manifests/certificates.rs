//! A script that issues the certificates of a site, and the secrets that hold them.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::kubernetes::kustomization;
use super::pod::ROBOT_CERTS;
use super::workload::{Deployment, USER};
use super::{Files, yaml};
use crate::placement::service::Program;

/// The files of one certificate.
pub(super) const FILES: [&str; 4] = ["node.pem", "node.key", "authority.pem", "access.json"];

pub(super) fn secret(holder: &str) -> String {
    format!("certs-{holder}")
}

pub(super) fn files(deployment: &Deployment<'_>) -> Files {
    let mut roles = BTreeMap::new();
    for workload in &deployment.workloads {
        let role = if workload.is(Program::Robot) {
            "robot"
        } else {
            "orchestrator"
        };
        roles.extend(
            workload
                .replicas()
                .filter_map(|(name, _)| Some((workload.holder(&name)?, role))),
        );
    }
    // Programs admit only the certificates that they knew at their start.
    for robots in deployment
        .workloads
        .iter()
        .filter(|workload| workload.is(Program::Robot))
    {
        for k in 1..=usize::from(deployment.options.spare_robots) {
            roles
                .entry(format!("{}-{}", robots.name, robots.machines.len() + k))
                .or_insert("robot");
        }
    }
    let servers = roles.iter().filter(|(_, role)| **role != "robot");
    let secrets = servers.map(|(holder, _)| json!({ "name": secret(holder), "files": FILES.map(|file| format!("{holder}/{file}")) }));
    let secrets = kustomization(json!({
        "namespace": deployment.options.namespace, "secretGenerator": secrets.collect::<Value>(),
        "generatorOptions": { "disableNameSuffixHash": true },
    }));
    Files::from([
        ("certificates.sh".to_owned(), script(deployment, &roles)),
        ("certs/kustomization.yaml".to_owned(), yaml::documents(&[secrets])),
        (".gitignore".to_owned(), "/authority/\n/certs/*/\n".to_owned()),
    ])
}

/// All names in the script were checked, and need no quotes.
fn script(deployment: &Deployment<'_>, roles: &BTreeMap<String, &str>) -> String {
    let (fleet, listeners) = (&deployment.fleet, deployment.listeners());
    let issue = |(holder, role): (&String, &&str)| {
        let listener = listeners
            .iter()
            .find(|one| one.workload.holder(&one.name).as_ref() == Some(holder));
        let hosts = listener.map(|one| {
            format!(
                " --host {},{},{}",
                one.in_cluster(),
                one.name,
                deployment.address(one.machine)
            )
        });
        format!("issue {role} {holder}{}\n", hosts.unwrap_or_default())
    };
    let issues: String = roles.iter().map(issue).collect();
    format!(
        r#"# Issues the certificates that are missing. Keep the folder `authority` secret.
# Kubernetes: run `kubectl apply -k certs`, and move each robot's folder to {ROBOT_CERTS} on that robot.
# Compose: give each machine only the folders that its file names.
# The user {USER} must own the folders that you move.
set -eu
cd "$(dirname "$0")"
export FLEET_ID={fleet} FLEET_AUTHORITY=authority
[ -d authority ] || fleetctl certs init
issue() {{ grep -qsx "$1 $2" authority/issued || {{ fleetctl certs issue "$@" && echo "$1 $2" >>authority/issued; }}; }}
{issues}issue operator admin
for folder in certs/*/; do cp authority/access.json "$folder"; done
"#
    )
}
