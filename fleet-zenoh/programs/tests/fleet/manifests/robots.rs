//! What the manifests give to real robots, and what a change leaves alone. `.ci/kubernetes.py` asks a real cluster.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::{compose, has_tools, items, kustomize, named, object, text, validate};
use crate::place::{copied, edit, fleetctl, succeeds};
use crate::processes::err;

const ROS2: (&str, &str) = ("# robot.body", "robot.body");

/// Writes the manifests, and returns the warnings.
fn write(folder: &Path, flags: &[&str]) -> String {
    let output = fleetctl(folder, &[&["manifests", "site.toml"], flags].concat());
    let warnings = err(&output);
    succeeds(output);
    warnings
}

fn read(folder: &Path, name: &str) -> String {
    fs::read_to_string(folder.join("manifests").join(name)).unwrap()
}

fn pod<'a>(objects: &'a [Value], name: &str) -> &'a Value {
    &object(objects, "apps/v1", name)["spec"]["template"]["spec"]
}

#[test]
fn files_that_the_settings_name_are_not_left_out_in_silence() {
    let folder = copied("manifests-map", "fleet");
    edit(
        &folder.join("site.toml"),
        "[settings]\n",
        "[settings]\nmap = '/maps/hall.yaml'\n",
    );
    let warnings = write(&folder, &["--programs-only"]);
    assert!(
        warnings.contains("names files in map, which are not copied"),
        "{warnings}"
    );
}

#[test]
fn programs_only_writes_few_files_and_names_what_is_not_real() {
    let folder = copied("manifests-programs", "fleet");
    let warnings = write(&folder, &[]);
    for words in ["are simulated", "manifests.image", "camera-processing"] {
        assert!(warnings.contains(words), "{warnings}");
    }
    let services = folder.join("services.toml");
    edit(&services, "example.invalid/fleet", "fleet");
    assert!(write(&folder, &["--programs-only"]).contains("manifests.image"));
    edit(&services, "\"fleet:", "\"registry.example/fleet:");
    edit(&folder.join("site.toml"), ROS2.0, ROS2.1);
    assert_eq!(write(&folder, &["--programs-only"]), "");
    let list = read(&folder, ".written");
    assert!(list.lines().count() < 45, "{list}");
    for name in list.lines().skip(1).filter(|name| !name.ends_with("site.toml")) {
        assert!(!read(&folder, name).contains("example.invalid"), "{name}");
    }
    if has_tools() {
        let robot = &compose(&folder, &["robot.tls"])["services"]["robot"];
        assert_eq!(robot["environment"]["ROBOT_ID"], "robot-7");
        assert!(items(&robot["volumes"]).any(|one| text(&one["source"]).ends_with("certs/robot-7")));
        let objects = kustomize(&folder, "kubernetes/overlays/tls");
        assert!(!json!(objects).to_string().contains("nvidia.com/gpu.shared\":"));
    }
}

#[test]
fn a_new_robot_changes_no_other_container_and_has_a_certificate_already() {
    for (pattern, count) in [("fleet", 50), ("robot-edge", 1), ("robot-cloud", 1)] {
        let folder = copied("manifests-grow", pattern);
        write(&folder, &[]);
        let issue = format!("issue robot robot-{}\n", count + 1);
        assert!(read(&folder, "certificates.sh").contains(&issue));
        let list = read(&folder, ".written");
        let files = list
            .lines()
            .filter(|name| name.starts_with("compose/") && name.ends_with(".yaml"));
        let before: Vec<_> = files.map(|name| (name, read(&folder, name))).collect();
        assert!(before.len() >= 4);
        edit(
            &folder.join("site.toml"),
            &format!("count = {count}"),
            &format!("count = {}", count + 1),
        );
        write(&folder, &[]);
        for (name, content) in before {
            assert_eq!(read(&folder, name), content, "{pattern}: {name}");
        }
    }
}

#[test]
fn only_a_move_changes_the_schedulers_and_a_move_is_named() {
    let folder = copied("manifests-moves", "fleet");
    let grow = |from: u8, to: u8| {
        edit(
            &folder.join("site.toml"),
            &format!("count = {from} "),
            &format!("count = {to} "),
        );
        let warnings = write(&folder, &["--programs-only"]);
        (
            warnings.contains("scheduler moves from"),
            read(&folder, "kubernetes/base/workloads/scheduler.yaml"),
        )
    };
    grow(50, 2);
    let (is_moved, pods) = grow(2, 3);
    assert!(is_moved);
    assert_eq!(grow(3, 50), (false, pods));
}

#[test]
fn a_real_body_reaches_ros_on_its_host() {
    if !has_tools() {
        return;
    }
    let folder = copied("manifests-ros", "single-robot");
    let (site, services) = (folder.join("site.toml"), folder.join("services.toml"));
    edit(&site, ROS2.0, "ros2.domain = 3\nrobot.body");
    assert!(!write(&folder, &["--programs-only"]).contains("simulated"));
    let objects = kustomize(&folder, "kubernetes/overlays/tls");
    assert_eq!(pod(&objects, "robot")["hostNetwork"], true);
    assert_eq!(pod(&objects, "robot")["dnsPolicy"], "ClusterFirstWithHostNet");
    let project = &compose(&folder, &["robot-1"])["services"];
    assert_eq!(project["robot-1"]["network_mode"], "host");
    // The router of ROS 2 has port 7447 of that host.
    assert_eq!(project["orchestrator-1"]["ports"][0]["published"], "7450");
    assert_eq!(
        project["robot-1"]["environment"]["FLEET_CONNECT"],
        "quic/robot-1:7450"
    );
    for (name, has_ros) in [("robot-1", true), ("orchestrator-1", false)] {
        let file = text(&project[name]["environment"]["FLEET_CONFIG"]).replace("/run/fleet", "compose");
        assert_eq!(read(&folder, &file).contains("domain = 3"), has_ros, "{name}");
    }

    edit(
        &services,
        "program = \"robot\"",
        "program = \"robot\"\nhost_network = false",
    );
    assert!(write(&folder, &[]).contains("cannot reach ROS 2"));
    edit(&services, "host_network = false", "");
    edit(&site, "ros2.domain = 3", "ros2.connect = ['tcp/10.1.1.1:7447']");
    write(&folder, &[]);
    assert!(compose(&folder, &["robot-1"])["services"]["robot-1"]["network_mode"].is_null());
    edit(&services, "cpu = 0.5", "cpu = 0.5\nhost_network = true");
    edit(
        &services,
        "memory = \"512M\"",
        "memory = \"512M\"\nhost_network = true",
    );
    assert!(err(&fleetctl(&folder, &["manifests", "site.toml"])).contains("both need port 8080"));
}

#[test]
fn real_time_runtimes_and_closed_probes_reach_the_containers() {
    if !has_tools() {
        return;
    }
    let folder = copied("manifests-rights", "single-robot");
    let services = folder.join("services.toml");
    edit(&services, "# gpu_runtime", "gpu_runtime");
    edit(
        &services,
        "program = \"robot\"",
        "program = \"robot\"\ncapabilities = [\"SYS_NICE\"]",
    );
    write(&folder, &[]);
    let (objects, project) = (
        kustomize(&folder, "kubernetes/overlays/plain"),
        compose(&folder, &["robot-1"]),
    );
    succeeds(validate(&objects));
    assert_eq!(pod(&objects, "camera-processing")["runtimeClassName"], "nvidia");
    assert_eq!(project["services"]["camera-processing-1"]["runtime"], "nvidia");
    assert!(project["services"]["robot-1"]["runtime"].is_null());
    assert_eq!(project["services"]["robot-1"]["ulimits"]["rtprio"], 99);
    let robot = named(&pod(&objects, "robot")["containers"], "robot");
    assert_eq!(
        robot["securityContext"]["capabilities"]["add"],
        json!(["SYS_NICE", "IPC_LOCK"])
    );
    let setcap = format!(
        "cap_sys_nice,cap_ipc_lock+ep /usr/local/bin/{}\n",
        text(&robot["command"][0])
    );
    assert!(include_str!("../../../packaging/Containerfile").contains(&setcap));

    let rules = &object(&objects, "NetworkPolicy", "orchestrator")["spec"]["ingress"];
    let is_open = |port: u64| {
        let for_all = items(rules).filter(|rule| rule["from"].is_null());
        let mut ranges = for_all
            .flat_map(|rule| items(&rule["ports"]))
            .filter(|one| one["protocol"] == "TCP");
        ranges.any(|one| (one["port"].as_u64()..=one["endPort"].as_u64()).contains(&Some(port)))
    };
    assert_eq!([7447, 8080, 9464, 9465].map(is_open), [true, true, false, true]);
}

#[test]
fn the_images_of_a_site_without_a_user_keep_their_own() {
    let folder = copied("manifests-users", "single-robot");
    let has_user = || {
        write(&folder, &[]);
        read(&folder, "kubernetes/base/workloads/safety-monitor.yaml").contains("runAsUser")
    };
    assert!(has_user());
    edit(&folder.join("services.toml"), "user = 65532", "");
    assert!(!has_user());
}
