//! Two Compose files for each machine: one without certificates, one with.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::Files;
use super::workload::{CERTS, CONFIG, Deployment, PORT, TOOLS, Workload};
use super::yaml::{self, literal};
use crate::placement::service::{Bytes, Program, Range};

/// Where a file serves all robots of a group, the person who starts it names the robot.
const ANY_ROBOT: &str = "${ROBOT_ID:?name this robot}";

pub(super) fn files(deployment: &Deployment<'_>) -> Files {
    let mut projects = BTreeMap::new();
    for (tls, ending) in [(false, "yaml"), (true, "tls.yaml")] {
        for workload in &deployment.workloads {
            let is_shared = is_shared(deployment, workload);
            let replicas = match is_shared {
                true => vec![(workload.name.clone(), &workload.name)],
                false => workload.replicas().collect(),
            };
            for (name, machine) in replicas {
                let project = projects.entry(format!("compose/{machine}.{ending}"));
                let project = project.or_insert_with(
                    || json!({ "name": format!("{}-{machine}", deployment.options.namespace) }),
                );
                Container {
                    deployment,
                    workload,
                    id: if is_shared {
                        ANY_ROBOT.to_owned()
                    } else {
                        name.clone()
                    },
                    name,
                    machine,
                    tls,
                }
                .add_to(project);
            }
        }
    }
    let settings = deployment.settings_files().into_iter().map(|(name, mut table)| {
        // As a variable, the number would change the orchestrators' containers with each new robot.
        table.extend(
            deployment
                .size()
                .map(|size| ("size".to_owned(), toml::Value::Integer(size as i64))),
        );
        (format!("compose/config/{name}"), table.to_string())
    });
    projects
        .into_iter()
        .map(|(path, project)| (path, yaml::documents(&[project])))
        .chain(settings)
        .collect()
}

/// Whether one file, with the name of their group, serves these robots. They must run nothing else.
fn is_shared(deployment: &Deployment<'_>, robots: &Workload) -> bool {
    let others = deployment
        .workloads
        .iter()
        .filter(|other| other.name != robots.name);
    let mut used = others.flat_map(|other| &other.machines);
    deployment.programs_only
        && robots.is(Program::Robot)
        && used.all(|machine| *machine != robots.name && !robots.machines.contains(machine))
}

/// Asks `/readyz` with Bash, because slim images have no HTTP client.
fn ready(port: u16) -> String {
    format!(
        r"exec 3<>/dev/tcp/127.0.0.1/{port} && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP/... 200' <&3"
    )
}

/// One replica.
struct Container<'a> {
    deployment: &'a Deployment<'a>,
    workload: &'a Workload,
    name: String,
    /// The name of the replica in the fleet.
    id: String,
    machine: &'a String,
    tls: bool,
}

impl Container<'_> {
    fn add_to(&self, project: &mut Value) {
        let mut service = self.service();
        for volume in self.workload.service.volumes.keys() {
            project["volumes"][format!("{volume}-{}", self.name)] = json!({});
        }
        // Parameters like net.core.rmem_max belong to the host, so the container's own `sysctls` cannot set them.
        if let Some(command) = self.workload.sysctl() {
            let name = format!("{}-sysctl", self.name);
            service["depends_on"][&name] = json!({ "condition": "service_completed_successfully" });
            project["services"][name] =
                json!({ "image": TOOLS, "command": command, "privileged": true, "network_mode": "host" });
        }
        project["services"][&self.name] = service;
    }

    fn service(&self) -> Value {
        let service = &self.workload.service;
        let literals = |texts: &[String]| texts.iter().map(|text| literal(text)).collect::<Value>();
        let volumes = service.volumes.iter().map(|(name, volume)| json!({
            "type": "volume", "source": format!("{name}-{}", self.name), "target": literal(&volume.path), "read_only": volume.read_only,
        }));
        let settings = service
            .program
            .map(|_| json!({ "type": "bind", "source": "./config", "target": CONFIG, "read_only": true }));
        // The whole folder: a container keeps a single file, also when a renewed one has replaced it.
        let holder = self.workload.holder(&self.id).filter(|_| self.tls);
        let certs = holder.map(|holder| json!({ "type": "bind", "source": format!("../certs/{holder}"), "target": CERTS, "read_only": true }));
        // Capabilities have no effect for a user other than root, but limits do.
        let ulimits = json!({
            "rtprio": service.has_capability("SYS_NICE").then_some(99), "memlock": service.has_capability("IPC_LOCK").then_some(-1),
        });
        let listener = self
            .deployment
            .listeners()
            .into_iter()
            .find(|listener| listener.name == self.name);
        json!({
            "image": service.image.as_deref().map(literal),
            "entrypoint": literals(&service.command),
            "environment": self.environment(),
            "volumes": volumes.chain(settings).chain(certs).collect::<Value>(),
            "network_mode": self.workload.has_host_network().then_some("host"),
            "runtime": service.runtime,
            "user": service.user.filter(|_| service.program.is_none()).map(|user| format!("{user}:{user}")),
            "ulimits": ulimits,
            "labels": { "fleet-core/body": self.deployment.body(self.workload).map(literal) },
            "devices": literals(&service.devices),
            "cap_add": literals(&service.capabilities),
            "ports": [listener.map(|listener| format!("{}:{PORT}/udp", listener.published))],
            "deploy": { "resources": self.resources() },
            "restart": "always",
            "stop_grace_period": format!("{}s", self.deployment.grace),
            "healthcheck": service.health_port.map(|port| json!({
                "test": ["CMD", "bash", "-c", ready(port.get())],
                "interval": "5s", "timeout": "3s", "start_period": "60s",
            })),
        })
    }

    fn environment(&self) -> BTreeMap<String, String> {
        let values = self.deployment.environment(self.workload, self.tls, |peer| {
            // The host does not know the names of containers.
            match peer.machine == self.machine && !self.workload.has_host_network() {
                true => format!("{}:{PORT}", peer.name),
                false => format!("{}:{}", self.deployment.address(peer.machine), peer.published),
            }
        });
        let fleet = self
            .workload
            .service
            .program
            .map(|_| ("FLEET_ID".to_owned(), literal(&self.deployment.fleet)));
        let id = self
            .workload
            .id_variable()
            .map(|name| (name.to_owned(), self.id.clone()));
        fleet
            .into_iter()
            .chain(id)
            .chain(values.into_iter().map(|(name, value)| (name, literal(&value))))
            .collect()
    }

    fn resources(&self) -> Value {
        let service = &self.workload.service;
        // What a server needs grows with each robot, and a new amount would replace its container.
        if self.workload.is(Program::Offload) {
            let gpus = service
                .gpu
                .map(|_| json!({ "driver": "nvidia", "count": "all", "capabilities": ["gpu"] }));
            return json!({ "reservations": { "devices": [gpus] } });
        }
        let amounts = |cpu: Option<f64>, memory: Option<Bytes>| {
            json!({
                "cpus": cpu.map(|cores| cores.to_string()), "memory": memory.map(|bytes| bytes.0.to_string()),
            })
        };
        let mut reservations = amounts(
            service.cpu.map(Range::request),
            service.memory.map(Range::request),
        );
        // Containers share the GPUs that they see, so the count is a limit.
        let gpus = service
            .gpu
            .map(|gpu| gpu.most().ceil() as u64)
            .filter(|count| *count > 0);
        reservations["devices"] =
            json!([gpus.map(|count| json!({ "driver": "nvidia", "count": count, "capabilities": ["gpu"] }))]);
        json!({ "reservations": reservations, "limits": amounts(service.cpu.and_then(Range::limit), service.memory.and_then(Range::limit)) })
    }
}
