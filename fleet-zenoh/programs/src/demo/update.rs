//! `demo --update`: a bad version is rolled back, then a good one reaches all robots. The leader dies during each.
//!
//! A version is a signed script that starts `robot`. In the bad version the robot's self-test fails.
//! Tasks keep coming, and the robots' own logs must show that work went on.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::rollout::{Command, Group, Plan};
use serde_json::{Value, json};

use super::children::Children;
use super::news::News;
use super::overlap::Overlap;
use super::report::Report;
use super::{Demo, kills};
use crate::update::{READ, WRITE, at, signature, symlink};
use crate::{answers, log, node, say};

const KEY: &str = "signing.key";
const FIRST: &str = "initial";
const BAD: &str = "2.0";
const GOOD: &str = "2.1";
/// Unfinished tasks for each robot, so that none runs out of work.
const BACKLOG: u32 = 10;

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
    let mut rollouts = Rollouts {
        demo,
        children,
        news,
        folder,
        tasks,
        report,
        owed: demo.args.tasks as usize,
    };
    rollouts.wait("all robots report a version", |status| {
        count(status, FIRST) == demo.robots
    })?;
    rollouts.roll_out(BAD, "rolled back", FIRST)?;
    rollouts.roll_out(GOOD, "completed", GOOD)?;
    match rollouts.owed {
        0 => Ok(()),
        owed => Err(format!(
            "robots finished {owed} tasks too few during the rollouts"
        )),
    }
}

struct Rollouts<'a> {
    demo: &'a Demo,
    children: &'a mut Children,
    news: &'a News,
    folder: PathBuf,
    /// The number of tasks that were submitted.
    tasks: &'a mut u32,
    report: &'a mut Report,
    /// The number of tasks that robots must still finish during a rollout.
    owed: usize,
}

impl Rollouts<'_> {
    /// The rollout of `version` must come to the stage `end`, with all robots `running` one version.
    fn roll_out(&mut self, version: &str, end: &str, running: &str) -> Result<(), String> {
        let (demo, all, first) = (self.demo, self.demo.robots, self.demo.robots.div_ceil(10));
        let artefact = signature::sign(&self.folder.join(version), version, &self.folder.join(KEY))?;
        self.command(&Command::Start(artefact, Box::new(plan(demo, first, version))))?;
        let (began, logs) = (node::utc().as_secs_f64(), self.children.logs());
        let overlap =
            || log::read(&logs).map(|lines| Overlap::of(&lines, &(began..node::utc().as_secs_f64())));
        self.wait("a robot runs the new version", |status| {
            count(status, version) > 0 || has_ended(status)
        })?;
        say::milestone(format_args!(
            "version {version}: the first robots run it; killing the leader"
        ));
        let pause = kills::kill(demo, self.children, self.news, self.tasks)?;
        self.report.kills.push(pause);
        let owed = self.owed;
        let may_go_on =
            |status: &Value| status["stage"] == "paused" && overlap().is_ok_and(|work| work.tasks >= owed);
        let mut status = self.wait("the rollout has ended, or its last group may begin", |status| {
            has_ended(status) || may_go_on(status)
        })?;
        if !has_ended(&status) {
            self.command(&Command::Resume(None))?;
            status = self.wait("the rollout has ended", has_ended)?;
        }
        let reached = answers::items(&status["robots"])
            .filter(|robot| !robot["group"].is_null())
            .count();
        if status["stage"] != end || (version == BAD && reached > first) {
            return Err(format!("version {version} should be {end}: {status}"));
        }
        self.wait("all robots run one version", |status| {
            count(status, running) == all
        })?;
        let (work, seconds) = (overlap()?, (node::utc().as_secs_f64() - began) as u64);
        work.check(version)?;
        self.owed = owed.saturating_sub(work.tasks);
        let done = demo.until("the tasks are counted", self.children, |status| {
            Some(status["tasks"]["done"].as_u64().unwrap_or(0))
        })?;
        say::milestone(format_args!("version {version}: {end} after {seconds} s"));
        self.report.rollouts.push(json!({
            "version": version, "stage": end, "reason": status["reason"], "robots": reached, "seconds": seconds, "tasks_done": done,
            "tasks_meanwhile": work.tasks, "longest_pause": work.pause,
        }));
        Ok(())
    }

    fn command(&self, command: &Command) -> Result<(), String> {
        let request = json!({ "id": node::process(), "command": command });
        let answer = self.demo.client.seek_named(WRITE, &request, |_| true);
        answer.map(drop).map_err(|error| error.to_string())
    }

    /// Keeps the robots busy until the status of the rollout `holds`, and returns that status.
    fn wait(&mut self, what: &str, holds: impl Fn(&Value) -> bool) -> Result<Value, String> {
        let (demo, tasks) = (self.demo, &mut *self.tasks);
        demo.until(what, self.children, |fleet| {
            let done = fleet["tasks"]["done"].as_u64().unwrap_or(0) as u32;
            let wanted = (done + BACKLOG * demo.robots as u32).max(*tasks);
            if let Err(error) = demo.submit(*tasks..wanted) {
                return Some(Err(error));
            }
            *tasks = wanted;
            let status = demo.client.seek_named(READ, &json!({}), answers::leads);
            status.ok().filter(&holds).map(Ok)
        })?
    }
}

fn plan(demo: &Demo, first: usize, version: &str) -> Plan {
    let (mut plan, robots) = (Plan::default(), demo.robots as u32);
    plan.groups = vec![
        Group::robots(first as u32),
        Group::percent(50),
        Group::percent(100),
    ];
    // The demo lets the last group begin when enough tasks are done, however fast this machine updates.
    plan.groups[2].approve = true;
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
