//! `demo --update`: a bad version is rolled back, then a good one reaches all robots. The leader dies during each.
//!
//! A version is a signed script that starts `robot`. In the bad version the robot's self-test fails.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

use fleet_core::rollout::{Command, Group, Plan};
use serde_json::{Value, json};

use super::children::Children;
use super::news::News;
use super::report::Report;
use super::{Demo, kills};
use crate::update::{READ, WRITE, at, signature, symlink};
use crate::{answers, node, say};

const KEY: &str = "signing.key";
const FIRST: &str = "initial";
const BAD: &str = "2.0";
const GOOD: &str = "2.1";

/// The folder with the signing key, the versions, and each robot's link and settings.
#[derive(Clone)]
pub(super) struct Releases(PathBuf);

impl Releases {
    /// Writes the versions of `program`.
    pub(super) fn create(folder: &Path, program: &Path) -> Result<Self, String> {
        let folder = std::path::absolute(folder.join("releases")).map_err(at(folder))?;
        fs::create_dir(&folder).map_err(at(&folder))?;
        signature::generate(&folder.join(KEY))?;
        let permissions = fs::metadata(program).map_err(at(program))?.permissions();
        let quoted = program.to_string_lossy().replace('\'', r"'\''");
        for (version, result) in [(FIRST, "OK"), (BAD, "ERROR"), (GOOD, "OK")] {
            let script = format!(
                "#!/bin/sh\n# version {version}\nexport SELF_TEST={result}\nexec '{quoted}' \"$@\"\n"
            );
            let path = folder.join(version);
            fs::write(&path, script)
                .and_then(|()| fs::set_permissions(&path, permissions.clone()))
                .map_err(at(&path))?;
        }
        Ok(Releases(folder))
    }

    /// Installs the first version for the robot `name`. Returns its program and its settings.
    pub(super) fn install(&self, name: &str, shared: &Path) -> Result<(PathBuf, PathBuf), String> {
        let (link, settings) = (self.0.join(name), self.0.join(format!("{name}.toml")));
        symlink(FIRST, &link).map_err(at(&link))?;
        let [source, program] =
            [&self.0, &link].map(|path| toml::Value::from(path.to_string_lossy().as_ref()));
        let text = format!(
            "{}\n[update]\nkeys = ['{}']\nsource = {source}\nprogram = {program}\n\n\
             [health.checks.self-test]\ncommand = ['printenv', 'SELF_TEST']\nstale_after = 60\n",
            signature::read_text(shared)?,
            signature::public_key(&self.0.join(KEY))?
        );
        fs::write(&settings, text).map_err(at(&settings))?;
        Ok((link, settings))
    }
}

/// Runs both rollouts, if the demo has releases.
pub(super) fn run(
    demo: &Demo,
    children: &mut Children,
    news: &News,
    tasks: &mut u32,
    report: &mut Report,
) -> Result<(), String> {
    let Some(Releases(folder)) = children.releases.clone() else {
        return Ok(());
    };
    let (all, first) = (demo.robots, demo.robots.div_ceil(10));
    wait(demo, children, "all robots report a version", |status| {
        count(status, FIRST) == all
    })?;
    for (version, end, running) in [(BAD, "rolled back", FIRST), (GOOD, "completed", GOOD)] {
        let began = Instant::now();
        let artefact = signature::sign(&folder.join(version), version, &folder.join(KEY))?;
        let command = Command::Start(artefact, Box::new(plan(demo, first, version)));
        let request = json!({ "id": node::process(), "command": command });
        demo.client
            .seek_named(WRITE, &request, |_| true)
            .map_err(|error| error.to_string())?;
        wait(demo, children, "a robot runs the new version", |status| {
            count(status, version) > 0 || has_ended(status)
        })?;
        say::milestone(format_args!(
            "version {version}: the first robots run it; killing the leader"
        ));
        report.kills.push(kills::kill(demo, children, news, tasks)?);
        let status = wait(demo, children, "the rollout has ended", has_ended)?;
        let reached = answers::items(&status["robots"])
            .filter(|robot| !robot["group"].is_null())
            .count();
        if status["stage"] != end || (version == BAD && reached > first) {
            return Err(format!("version {version} should be {end}: {status}"));
        }
        wait(demo, children, "all robots run one version", |status| {
            count(status, running) == all
        })?;
        let done = demo.until("the tasks are counted", children, |status| {
            Some(status["tasks"]["done"].as_u64().unwrap_or(0))
        })?;
        let seconds = began.elapsed().as_secs();
        say::milestone(format_args!("version {version}: {end} after {seconds} s"));
        report.rollouts.push(json!({
            "version": version, "stage": end, "reason": status["reason"], "robots": reached, "seconds": seconds, "tasks_done": done,
        }));
    }
    Ok(())
}

fn plan(demo: &Demo, first: usize, version: &str) -> Plan {
    let (mut plan, robots) = (Plan::default(), demo.robots as u32);
    plan.groups = vec![
        Group::robots(first as u32),
        Group::percent(50),
        Group::percent(100),
    ];
    (plan.at_once, plan.min_robots, plan.healthy_for) = (robots.div_ceil(2), robots / 2, 1);
    if version == BAD {
        // The fleet waits this long for the self-test to pass. A robot must be able to finish a task in that time.
        plan.timeout = (5.0 + demo.args.side / 3.0 + 2.0 * demo.args.service) as u32;
    }
    plan
}

fn has_ended(status: &Value) -> bool {
    status["stage"] == "completed" || status["stage"] == "rolled back"
}

fn count(status: &Value, version: &str) -> usize {
    answers::items(&status["robots"])
        .filter(|robot| robot["version"] == version)
        .count()
}

fn wait(
    demo: &Demo,
    children: &mut Children,
    what: &str,
    holds: impl Fn(&Value) -> bool,
) -> Result<Value, String> {
    demo.until(what, children, |_| {
        demo.client
            .seek_named(READ, &json!({}), answers::leads)
            .ok()
            .filter(&holds)
    })
}
