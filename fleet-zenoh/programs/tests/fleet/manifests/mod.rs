//! `fleetctl manifests`, read back by `kubectl kustomize`, `docker-compose config` and `kubernetes-validate`.
//!
//! These tools only render and check files. With `FLEET_REQUIRE_MANIFESTS=1` it is a failure that one is missing.

mod pods;
mod robots;
mod values;

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::place::{PATTERNS, copied, edit, fleetctl, succeeds};
use crate::processes::{err, fed, folder, leave_out};

fn python(code: &str) -> Command {
    let mut python = Command::new(std::env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into()));
    python.args(["-c", code]);
    python
}

fn has_tools() -> bool {
    let works = |command: &mut Command| command.output().is_ok_and(|output| output.status.success());
    let has_all = works(Command::new("kubectl").args(["version", "--client"]))
        && works(Command::new("docker-compose").arg("version"))
        && works(&mut python("import kubernetes_validate"));
    if !has_all {
        leave_out(
            "FLEET_REQUIRE_MANIFESTS",
            "kubectl, docker-compose or Python's kubernetes-validate is missing",
        );
    }
    has_all
}

/// The objects of a kustomization in the manifests of `folder`.
fn kustomize(folder: &Path, path: &str) -> Vec<Value> {
    let yaml = succeeds(
        Command::new("kubectl")
            .arg("kustomize")
            .arg(folder.join("manifests").join(path))
            .output()
            .unwrap(),
    );
    let to_json = "import json, sys, yaml; print(json.dumps(list(yaml.safe_load_all(sys.stdin))))";
    serde_json::from_str(&succeeds(fed(&mut python(to_json), &yaml))).unwrap()
}

fn validate(objects: &[Value]) -> std::process::Output {
    let code = "import json, sys, kubernetes_validate as k\nfor one in json.load(sys.stdin): k.validate(one, '1.31', strict=True)";
    fed(&mut python(code), &serde_json::to_string(objects).unwrap())
}

/// The services of these Compose files.
fn compose(folder: &Path, files: &[&str]) -> Value {
    let mut command = Command::new("docker-compose");
    command
        .current_dir(folder.join("manifests/compose"))
        .env("ROBOT_ID", "robot-7")
        .args(files.iter().map(|name| format!("--file={name}.yaml")));
    serde_json::from_str(&succeeds(
        command.args(["config", "--format", "json"]).output().unwrap(),
    ))
    .unwrap()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[track_caller]
fn named<'a>(list: &'a Value, name: &str) -> &'a Value {
    items(list).find(|item| item["name"] == name).expect(name)
}

/// The object whose kind or version is `kind`.
#[track_caller]
fn object<'a>(objects: &'a [Value], kind: &str, name: &str) -> &'a Value {
    objects
        .iter()
        .find(|one| (one["kind"] == kind || one["apiVersion"] == kind) && one["metadata"]["name"] == name)
        .expect(name)
}

#[test]
fn all_overlays_of_all_patterns_are_valid() {
    if !has_tools() {
        return;
    }
    let (folder, mut objects) = (folder("manifests-valid"), Vec::new());
    for pattern in PATTERNS {
        succeeds(fleetctl(&folder, &["manifests", pattern]));
        objects.extend(
            ["plain", "tls"]
                .iter()
                .flat_map(|name| kustomize(&folder, &format!("kubernetes/overlays/{name}"))),
        );
    }
    objects.sort_by_cached_key(Value::to_string);
    objects.dedup();
    succeeds(validate(&objects));
    objects[0]["spec"]["replicaz"] = 1.into();
    assert!(err(&validate(&objects[..1])).contains("replicaz"));
}

#[test]
fn texts_of_the_user_stay_texts() {
    if !has_tools() {
        return;
    }
    let folder = copied("manifests-texts", "robot-cloud");
    let texts = [
        "no",
        "on",
        "012",
        "12:30",
        "1e3",
        "",
        "a: b\n- \"c\" #\\",
        "größe\u{2028}🤖",
        "$(HOME) ${HOME}",
    ];
    let table: Vec<_> = texts
        .iter()
        .enumerate()
        .map(|(k, text)| format!("V{k} = {}", Value::from(*text)))
        .collect();
    edit(
        &folder.join("services.toml"),
        "BATCH_SIZE = \"32\"",
        &table.join(", "),
    );
    succeeds(fleetctl(&folder, &["manifests", "site.toml"]));
    let (objects, project) = (
        kustomize(&folder, "kubernetes/base"),
        compose(&folder, &["cloud-1"]),
    );
    let env = &object(&objects, "apps/v1", "ai-pipeline")["spec"]["template"]["spec"]["containers"][0]["env"];
    for (k, text) in texts.iter().enumerate() {
        let (name, escaped) = (format!("V{k}"), text.replace('$', "$$"));
        assert_eq!(named(env, &name)["value"], escaped);
        assert_eq!(
            project["services"]["ai-pipeline-1"]["environment"][&name],
            escaped
        );
    }
}

#[test]
fn a_second_run_removes_stale_files_and_keeps_those_of_the_user() {
    let folder = folder("manifests-again");
    let file = |name: &str| folder.join(format!("manifests/compose/{name}.yaml"));
    succeeds(fleetctl(&folder, &["manifests", "robot-edge"]));
    fs::copy(file("edge-1"), file("mine")).unwrap();
    succeeds(fleetctl(&folder, &["manifests", "robot-cloud"]));
    assert!(file("mine").exists() && !file("edge-1").exists());
    fs::write(file("cloud-1"), "mine").unwrap();
    assert_eq!(
        fleetctl(&folder, &["manifests", "robot-cloud"]).status.code(),
        Some(2)
    );
    assert_eq!(fs::read_to_string(file("cloud-1")).unwrap(), "mine");
}
