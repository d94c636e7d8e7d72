//! Starts the programs with exactly the command, environment, files and host names of the manifests.
//!
//! Each container gets its own network namespace and mount namespace. No cluster or container engine takes part.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::{compose, has_tools, items, kustomize, named, object, text, validate};
use crate::namespaces::Network;
use crate::place::{copied, edit, fleetctl, succeeds};
use crate::processes::{Process, copy, err, fed, out, outside_of_fleets, path, until, until_ok};

const IMAGE: &str = "example.invalid/fleet:0.1.0";

struct Container {
    /// The host name.
    host: String,
    /// The folder with the container's files.
    root: PathBuf,
    command: Vec<String>,
    environment: Vec<String>,
    /// The sidecar that brings its certificate, if it has one.
    key_copier: Option<Process>,
}

fn words(list: &Value) -> Vec<String> {
    items(list).map(|word| text(word).to_owned()).collect()
}

fn programs() -> &'static Path {
    Path::new(path("fleetctl")).parent().unwrap()
}

fn write(path: &Path, content: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

/// Writes manifests, and issues their certificates twice: the second run must find nothing to do.
fn generate(folder: &Path) {
    succeeds(fleetctl(folder, &["manifests", "site.toml"]));
    for _ in 0..2 {
        let mut shell = outside_of_fleets(Command::new("sh"));
        shell.env("PATH", format!("{}:/usr/bin:/bin", programs().display()));
        succeeds(
            shell
                .arg(folder.join("manifests/certificates.sh"))
                .output()
                .unwrap(),
        );
    }
}

/// The files of a volume from a config map or from secrets.
fn content(objects: &[Value], volume: &Value) -> Vec<(String, String)> {
    let data = |kind, name: &Value| {
        name.as_str()
            .map(|name| object(objects, kind, name)["data"].as_object().unwrap())
    };
    let decode = |value: &Value| succeeds(fed(Command::new("base64").arg("-d"), text(value)));
    let sources = || items(&volume["projected"]["sources"]);
    let maps = sources()
        .filter_map(|source| data("ConfigMap", &source["configMap"]["name"]))
        .flatten();
    let mut files: Vec<_> = maps
        .map(|(key, value)| (key.clone(), text(value).to_owned()))
        .collect();
    files.extend(
        data("Secret", &volume["secret"]["secretName"])
            .into_iter()
            .flatten()
            .map(|(key, value)| (key.clone(), decode(value))),
    );
    for secret in sources().filter_map(|source| source.get("secret")) {
        let data = data("Secret", &secret["name"]).unwrap();
        files.extend(
            items(&secret["items"])
                .map(|item| (text(&item["path"]).to_owned(), decode(&data[text(&item["key"])]))),
        );
    }
    files
}

/// The folder with the files that only the sidecar of a container has.
fn sidecar_root(root: &Path) -> PathBuf {
    root.with_extension("sidecar")
}

/// Starts the sidecar of the `pod` with the files `root`, and waits until its probe succeeds.
fn start_key_copier(sidecar: &Value, root: &Path, pod: &str) -> Process {
    let mut command = words(&sidecar["command"]);
    let (own, secrets) = (command.pop().unwrap(), command.pop().unwrap());
    let (own, secrets) = (root.join(&own[1..]), sidecar_root(root).join(&secrets[1..]));
    fs::create_dir_all(&own).unwrap();
    let mut shell = Command::new(&command[0]);
    shell.args(&command[1..]).args([secrets, own]);
    let process = Process(shell.env(text(&sidecar["env"][0]["name"]), pod).spawn().unwrap());
    let mark = words(&sidecar["startupProbe"]["exec"]["command"]).pop().unwrap();
    until("the sidecar is ready", || {
        root.join(&mark[1..]).exists().then_some(())
    });
    process
}

/// The private keys below `folder`.
fn keys(folder: &Path) -> Vec<String> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let keys = |path: PathBuf| match path.is_dir() {
        true => keys(&path),
        false => Vec::from_iter(
            fs::read_to_string(path)
                .ok()
                .filter(|text| text.contains("PRIVATE KEY")),
        ),
    };
    paths.flat_map(keys).collect()
}

/// Each orchestrator can read one key, its own, and gets a renewed file without a restart.
fn assert_only_own_keys(folder: &Path, containers: &[Container]) {
    let orchestrators = Vec::from_iter(containers.iter().filter(|one| one.key_copier.is_some()));
    assert_eq!(orchestrators.len(), 3);
    for Container { root, .. } in orchestrators {
        let name = root.file_name().unwrap();
        assert_eq!(keys(root), keys(&folder.join("manifests/certs").join(name)));
        let secret = sidecar_root(root)
            .join("run/fleet/secrets")
            .join(name)
            .join("access.json");
        let renewed = fs::read_to_string(&secret).unwrap() + "\n";
        fs::write(secret, &renewed).unwrap();
        let own = || fs::read_to_string(root.join("run/fleet/certs/access.json")).unwrap();
        until("the file is renewed", || (own() == renewed).then_some(()));
    }
}

fn of_pod(folder: &Path, objects: &[Value], workload: &Value, ordinal: u64) -> Container {
    let (name, pod) = (
        format!("{}-{ordinal}", text(&workload["metadata"]["name"])),
        &workload["spec"]["template"]["spec"],
    );
    let (root, container) = (folder.join(&name), &pod["containers"][0]);
    let sidecar = &pod["initContainers"][0];
    let value = |variable: &Value| match (
        variable["valueFrom"].get("configMapKeyRef"),
        &variable["valueFrom"]["fieldRef"],
    ) {
        (Some(map), _) => {
            text(&object(objects, "ConfigMap", text(&map["name"]))["data"][text(&map["key"])]).to_owned()
        }
        (_, field) if field["fieldPath"] == "metadata.name" => name.clone(),
        _ => text(&variable["value"]).to_owned(),
    };
    for volume in items(&pod["volumes"]) {
        let is_its = |mount: &&Value| mount["name"] == volume["name"];
        let (root, mount) = match items(&container["volumeMounts"]).find(is_its) {
            Some(mount) => (&root, mount),
            None => (
                &sidecar_root(&root),
                named(&sidecar["volumeMounts"], text(&volume["name"])),
            ),
        };
        let target = root.join(&text(&mount["mountPath"])[1..]);
        // Such a mount would never get a renewed certificate.
        assert!(
            mount.get("subPath").or(mount.get("subPathExpr")).is_none(),
            "{mount}"
        );
        for (file, content) in content(objects, volume) {
            write(&target.join(file), &content);
        }
        if volume.get("hostPath").is_some() {
            copy(&folder.join("manifests/certs").join(&name), &target);
        }
    }
    // As the kubelet does, a value gets only the variables before it.
    let mut variables: Vec<(&str, String)> = Vec::new();
    for one in items(&container["env"]) {
        let filled = variables.iter().fold(value(one), |text, (name, value)| {
            text.replace(&format!("$({name})"), value)
        });
        variables.push((text(&one["name"]), filled));
    }
    Container {
        key_copier: (sidecar["name"] == "copy-key").then(|| start_key_copier(sidecar, &root, &name)),
        host: workload["spec"]["serviceName"]
            .as_str()
            .map_or(name.clone(), |service| format!("{name}.{service}")),
        command: words(&container["command"]),
        environment: variables
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect(),
        root,
    }
}

fn of_service(folder: &Path, project: &Value, name: &str) -> Container {
    let (root, service) = (folder.join(name), &project["services"][name]);
    let target = |mount: &Value| root.join(&text(&mount["target"])[1..]);
    for bind in items(&service["volumes"]).filter(|volume| volume["type"] == "bind") {
        copy(Path::new(text(&bind["source"])), &target(bind));
    }
    // A secret is a single file, which a container keeps after a renewal.
    assert!(service.get("secrets").is_none(), "{service}");
    let variables = service["environment"].as_object().unwrap().iter();
    let environment = variables
        .map(|(name, value)| format!("{name}={}", text(value)))
        .collect();
    Container {
        host: name.to_owned(),
        command: words(&service["entrypoint"]),
        environment,
        key_copier: None,
        root,
    }
}

struct Running {
    processes: Vec<Process>,
    containers: Vec<Container>,
    folder: PathBuf,
    network: Network,
}

impl Running {
    /// Starts all containers, and waits until each one is ready.
    fn new(name: &str, folder: &Path, containers: Vec<Container>) -> Option<Self> {
        let network = Network::new(name, containers.len())?;
        let hosts: Vec<_> = containers
            .iter()
            .zip(1..)
            .map(|(one, k)| format!("10.0.0.{k} {}\n", one.host))
            .collect();
        write(&folder.join("hosts"), &hosts.concat());
        let mut running = Running {
            processes: Vec::new(),
            containers,
            folder: folder.to_owned(),
            network,
        };
        running.processes = (0..hosts.len()).map(|k| running.start(k)).collect();
        running.until_ready();
        Some(running)
    }

    fn index(&self, name: &str) -> usize {
        self.containers
            .iter()
            .position(|one| one.root.ends_with(name))
            .unwrap()
    }

    fn inside(&self, k: usize, program: &str) -> Command {
        let enter = "mount -n --bind ../hosts /etc/hosts && mount -n --bind var/lib /var/lib && mount -n --bind run /run && exec env -i \"$@\"";
        let (container, mut command) = (&self.containers[k], self.network.on(k + 1, Path::new("unshare")));
        fs::create_dir_all(container.root.join("var/lib")).unwrap();
        command
            .current_dir(&container.root)
            .args(["--mount", "sh", "-c", enter, "sh"]);
        // Only the containers of this test are on its network.
        command.arg("FLEET_TRUSTED_NETWORK=true");
        command.args(&container.environment).arg(programs().join(program));
        command
    }

    fn start(&self, k: usize) -> Process {
        let Container { command, root, .. } = &self.containers[k];
        Process(
            self.inside(k, &command[0])
                .args(&command[1..])
                .stderr(fs::File::create(root.join("log")).unwrap())
                .spawn()
                .unwrap(),
        )
    }

    fn until_ready(&self) {
        let check = words(&compose(&self.folder, &["robot-1"])["services"]["robot-1"]["healthcheck"]["test"]);
        for (container, k) in self.containers.iter().zip(1..) {
            until_ok(&container.host, || {
                let output = self
                    .network
                    .on(k, Path::new(&check[1]))
                    .args(&check[2..])
                    .output()
                    .unwrap();
                output
                    .status
                    .success()
                    .then_some(())
                    .ok_or_else(|| fs::read_to_string(container.root.join("log")).unwrap())
            });
        }
    }

    /// Repeats a command in the robot's container until its output has `words`.
    fn until_prints(&self, program: &str, arguments: &str, words: &str) {
        until_ok(arguments, || {
            let output = self
                .inside(self.index("robot-1"), program)
                .args(arguments.split(' '))
                .output()
                .unwrap();
            (output.status.success() && out(&output).contains(words))
                .then_some(())
                .ok_or(out(&output) + &err(&output))
        });
    }

    fn does(&self, task: &str) {
        write(&self.folder.join("tasks.csv"), &format!("id,x,y\n{task},0.1,0\n"));
        self.until_prints(
            "fleetctl",
            "--certs ../manifests/certs/admin submit ../tasks.csv",
            "",
        );
        self.has_done(task);
    }

    fn has_done(&self, task: &str) {
        self.until_prints(
            "fleetctl",
            "--certs ../manifests/certs/admin list --phase done",
            task,
        );
    }
}

#[test]
fn the_pods_work_offload_and_survive_a_lost_folder() {
    if !has_tools() {
        return;
    }
    let folder = copied("manifests-pods", "robot-cloud");
    edit(
        &folder.join("site.toml"),
        "fleet = \"fleet\"",
        "fleet = \"hall-7\"",
    );
    generate(&folder);
    let mut objects = kustomize(&folder, "certs");
    succeeds(validate(&objects));
    objects.extend(kustomize(&folder, "kubernetes/overlays/tls"));
    let mut containers = Vec::new();
    for workload in objects
        .iter()
        .filter(|one| one["spec"]["template"]["spec"]["containers"][0]["image"] == IMAGE)
    {
        let ordinals = workload["spec"]["ordinals"]["start"].as_u64().unwrap_or(0)..;
        containers.extend(
            ordinals
                .take(workload["spec"]["replicas"].as_u64().unwrap() as usize)
                .map(|k| of_pod(&folder, &objects, workload, k)),
        );
    }
    assert_eq!(containers.len(), 7);
    assert_only_own_keys(&folder, &containers);
    let Some(mut running) = Running::new("pods", &folder, containers) else {
        return;
    };
    running.does("before");
    write(&folder.join("a.pgm"), "P5 1 1 255 0");
    running.until_prints("offload", "ask ../a.pgm", "\"server\":\"cloud-1\"");
    let first = running.index("orchestrator-1");
    drop(running.processes.remove(first));
    fs::remove_dir_all(folder.join("orchestrator-1/var/lib/fleet")).unwrap();
    running.processes.push(running.start(first));
    running.until_ready();
    running.does("after");
    running.has_done("before");
}

#[test]
fn the_compose_services_of_a_single_robot_work() {
    if !has_tools() {
        return;
    }
    let folder = copied("manifests-compose", "single-robot");
    generate(&folder);
    let project = compose(&folder, &["robot-1.tls"]);
    let containers = ["orchestrator-1", "robot-1"].map(|name| of_service(&folder, &project, name));
    if let Some(running) = Running::new("compose", &folder, containers.into()) {
        running.does("shelf");
    }
}
