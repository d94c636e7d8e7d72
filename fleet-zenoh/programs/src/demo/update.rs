//! `demo --update`: a bad version is rolled back, then a good one reaches all robots. The leader dies during each.
//!
//! A version is a signed script that starts `robot`. In the bad version the robot's self-test fails.
//! Tasks keep coming, and the robots' own logs must show that work went on.

use std::path::PathBuf;

use fleet_core::rollout::{Command, Group, Plan};
use fleet_site::protocol::{GetRollout, Rollout, Update, to_json};

use super::children::Children;
use super::news::News;
use super::overlap::Overlap;
use super::releases::{BAD, FIRST, GOOD, KEY, Releases};
use super::report::{Report, RolledOut};
use super::{Demo, kills};
use crate::update::signature;
use crate::{log, node, say};

/// Unfinished tasks for each robot, so that none runs out of work.
const BACKLOG: u32 = 10;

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
        owed: demo.first_tasks as usize,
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
        self.command(Command::Start(artefact, Box::new(plan(demo, first, version))))?;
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
        let may_go_on = |status: &Rollout| {
            status.stage.as_deref() == Some("paused") && overlap().is_ok_and(|work| work.tasks >= owed)
        };
        let mut status = self.wait("the rollout has ended, or its last group may begin", |status| {
            has_ended(status) || may_go_on(status)
        })?;
        if !has_ended(&status) {
            self.command(Command::Resume(None))?;
            status = self.wait("the rollout has ended", has_ended)?;
        }
        let reached = status.robots.iter().filter(|robot| robot.group.is_some()).count();
        if status.stage.as_deref() != Some(end) || (version == BAD && reached > first) {
            return Err(format!("version {version} should be {end}: {}", to_json(&status)));
        }
        self.wait("all robots run one version", |status| {
            count(status, running) == all
        })?;
        let (work, seconds) = (overlap()?, (node::utc().as_secs_f64() - began) as u64);
        work.check(version)?;
        self.owed = owed.saturating_sub(work.tasks);
        let done = demo.until("the tasks are counted", self.children, |status| {
            Some(status.tasks.done)
        })?;
        say::milestone(format_args!("version {version}: {end} after {seconds} s"));
        self.report.rollouts.push(RolledOut {
            version: version.to_owned(),
            stage: end.to_owned(),
            reason: status.reason,
            robots: reached,
            seconds,
            tasks_done: done,
            tasks_meanwhile: work.tasks,
            longest_pause: work.pause,
        });
        Ok(())
    }

    fn command(&self, command: Command) -> Result<(), String> {
        let answer = self.demo.client.request(&Update::new(node::process(), command));
        answer.map(drop).map_err(|error| error.to_string())
    }

    /// Keeps the robots busy until the status of the rollout `holds`, and returns that status.
    fn wait(&mut self, what: &str, holds: impl Fn(&Rollout) -> bool) -> Result<Rollout, String> {
        let (demo, tasks) = (self.demo, &mut *self.tasks);
        demo.until(what, self.children, |fleet| {
            let done = fleet.tasks.done as u32;
            let wanted = (done + BACKLOG * demo.robots as u32).max(*tasks);
            if let Err(error) = demo.submit(*tasks..wanted) {
                return Some(Err(error));
            }
            *tasks = wanted;
            let status = demo.client.request(&GetRollout::default()).ok();
            status.map(|status| status.into_inner()).filter(&holds).map(Ok)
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
        plan.timeout = (5.0 + demo.floor.crossing() + 2.0 * demo.args.service) as u32;
    }
    plan
}

fn has_ended(status: &Rollout) -> bool {
    matches!(status.stage.as_deref(), Some("completed" | "rolled back"))
}

fn count(status: &Rollout, version: &str) -> usize {
    status
        .robots
        .iter()
        .filter(|robot| robot.version.as_deref() == Some(version))
        .count()
}
