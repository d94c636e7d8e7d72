//! The decisions of a leader: a function of the stored rollout and of what the leader sees.

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};
use core::cmp::Reverse;

use super::message::{Activity, Status};
use super::plan::OnFailure;
use super::state::{Outcome, Progress, Rollout, Stage, Step};
use super::verdict::{Verdict, judge};
use super::view::{Seen, View};
use crate::ability::Ability;
use crate::ids::RobotId;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;

/// Why a robot whose turn has come is not updated yet.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Wait {
    /// The robot is silent or halted.
    #[error("silent or halted")]
    Away,
    /// No time window is open.
    #[error("outside the time windows")]
    Window,
    /// The last time window has closed.
    #[error("no time window is left: pause the rollout, and start it again")]
    NoWindow,
    /// Too few robots would stay in service.
    #[error("needed for min_robots")]
    MinRobots,
    /// Fewer than the minimum of robots with this ability would stay in service.
    #[error("needed for the floor of {0}")]
    Floor(Ability),
    /// The robot is a witness, and another witness is being updated.
    #[error("another witness is being updated")]
    Witness,
    /// As many robots as allowed are being updated.
    #[error("waits for other robots")]
    Others,
    /// A health check of the robot fails, so the robot could not show that the new version works.
    #[error("a health check fails")]
    Unhealthy,
}

/// Where a robot is to go. Earlier variants go first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Move {
    /// The last group goes back first.
    Back(Reverse<Option<usize>>),
    /// The robot has gone back to make way for the right file, and has kept its place in this group.
    Continue(usize),
    /// The robot takes a place in this group, and goes back because it runs another file under the same version.
    Replace(usize),
    Forward(usize),
}

impl Move {
    const fn group(self) -> Option<usize> {
        match self {
            Move::Back(_) => None,
            Move::Continue(group) | Move::Replace(group) | Move::Forward(group) => Some(group),
        }
    }
}

/// Counts that each admission needs.
#[derive(Default)]
struct Census {
    /// Robots that need the update, or needed it.
    total: usize,
    members: Vec<usize>,
    active: u32,
    is_witness_active: bool,
    serving: u32,
    /// Serving robots for each ability that has a minimum.
    able: Vec<u32>,
}

impl Rollout {
    /// Takes all decisions that are due.
    pub(crate) fn advance(&mut self, view: &View<'_>) {
        self.enrol(view);
        let ready: Vec<_> = view
            .robots
            .iter()
            .filter(|(robot, seen)| self.follow(**robot, seen))
            .collect();
        // Outcomes count before any further robot may install.
        if let Some(reason) = self.excess().filter(|_| !planted::is(Bug::NoThreshold)) {
            self.fail(reason);
        }
        self.release_blocked(view);
        for (robot, seen) in ready {
            self.install(*robot, seen);
        }
        self.end_stage(view);
        self.admit(view);
    }

    pub(super) fn enrol(&mut self, view: &View<'_>) {
        let capacity = self.capacity(view.room);
        for (robot, seen) in &view.robots {
            if let Some(status) = seen.status
                && !self.robots.contains_key(robot)
                && self.robots.len() < capacity
            {
                self.set_step(*robot, Step::Idle, seen.status).has_new =
                    status.version == self.artefact.version;
            }
        }
    }

    /// Applies the verdict on a robot. Returns whether the robot is ready to install.
    fn follow(&mut self, robot: RobotId, seen: &Seen<'_>) -> bool {
        let Some(progress) = self.robots.get_mut(&robot) else {
            return false;
        };
        if let Some(status) = settled(progress, seen) {
            progress.set_has_new(status.version == self.artefact.version);
        }
        let keeps_place = progress.step == Step::Idle && progress.outcome.is_none() && self.stage.goes_on();
        if keeps_place && seen.is_passed_over(&self.plan) {
            progress.group = None;
        }
        match judge(progress, seen, &self.artefact.version, &self.plan) {
            Verdict::Wait => {}
            Verdict::Install => return seen.is_fresh,
            Verdict::Postpone => self.postpone(robot, seen),
            Verdict::Prove => _ = self.set_step(robot, Step::Proving, seen.status),
            Verdict::End(outcome) => {
                let progress = self.set_step(robot, Step::Idle, seen.status);
                match (progress.reverts, outcome) {
                    (false, _) => progress.outcome = Some(outcome),
                    (true, Outcome::Updated) => progress.set_has_new(false),
                    (true, _) => {
                        progress.failed_reverts = progress.failed_reverts.saturating_add(1);
                        // The robot keeps the wrong file, so its turn in the group has failed.
                        if progress.has_other_file && progress.group.is_some() {
                            progress.outcome.get_or_insert(outcome);
                        }
                    }
                }
            }
        }
        false
    }

    /// Sends a robot back to work. Another robot may take its place in the group.
    fn postpone(&mut self, robot: RobotId, seen: &Seen<'_>) {
        let progress = self.set_step(robot, Step::Idle, seen.status);
        if !progress.reverts {
            progress.group = None;
        }
    }

    fn install(&mut self, robot: RobotId, seen: &Seen<'_>) {
        if self.robots[&robot].step == Step::Preparing {
            let running = seen.status.map(|status| status.version.clone());
            let old = running.filter(|version| *version != self.artefact.version);
            self.versions
                .extend(old.clone().filter(|old| !self.versions.contains(old)));
            let old = self
                .versions
                .iter()
                .position(|version| Some(version) == old.as_ref());
            let progress = self.set_step(robot, Step::Installing, seen.status);
            (progress.previous, progress.has_new) = (old.or(progress.previous), true);
        }
    }

    /// Describes the first threshold that a group exceeds.
    fn excess(&self) -> Option<String> {
        let mut counts = vec![[0; 4]; self.plan.groups.len()];
        for progress in self.robots.values().filter(|progress| !progress.skipped) {
            match (progress.group, progress.outcome) {
                (Some(group), Some(Outcome::Failed(_))) => counts[group][0] += 1,
                (Some(group), Some(Outcome::Refused)) => counts[group][1] += 1,
                (Some(group), Some(Outcome::TimedOut)) => counts[group][2] += 1,
                (Some(group), Some(Outcome::Updated)) => counts[group][3] += 1,
                _ => {}
            }
        }
        let plan = &self.plan;
        let kinds = [
            ("failed", plan.failed),
            ("refused", plan.refused),
            ("timed out", plan.timed_out),
        ];
        counts.iter().zip(1..).find_map(|(counts, group)| {
            let judged = counts.iter().sum();
            let ((kind, _), count) = kinds
                .iter()
                .zip(counts)
                .find(|((_, limit), count)| limit.is_exceeded(**count, judged))?;
            Some(format!("group {group}: {count} of {judged} robots {kind}"))
        })
    }

    fn fail(&mut self, reason: String) {
        if self.stage.goes_on() || self.stage == Stage::Paused {
            self.reason = reason;
            self.stage = match self.plan.on_failure {
                OnFailure::Rollback => Stage::RollingBack,
                OnFailure::Stop => Stage::Stopped,
            };
        }
    }

    /// Sends preparing robots back to work if they could not be admitted now. A rollback does not wait for a proof.
    fn release_blocked(&mut self, view: &View<'_>) {
        let census = self.census(view);
        for (robot, seen) in &view.robots {
            let Some(progress) = self.robots.get(robot) else {
                continue;
            };
            let may_go = progress.reverts || (self.stage.goes_on() && self.window(view.utc).is_none());
            match progress.step {
                Step::Preparing if !may_go || self.shortage(seen, &census, 0).is_some() => {
                    self.postpone(*robot, seen)
                }
                Step::Proving if self.stage.goes_back() => _ = self.set_step(*robot, Step::Idle, seen.status),
                _ => {}
            }
        }
    }

    /// Ends the group or the rollback, when only robots that are away have something left to do.
    fn end_stage(&mut self, view: &View<'_>) {
        let census = self.census(view);
        let moves = self.moves(view, &census);
        let is_away = |(way, robot): &(Move, RobotId)| match way {
            _ if planted::is(Bug::WaitForAbsent) => false,
            Move::Back(_) => view.robots[robot].is_away(&self.plan),
            _ => view.robots[robot].is_passed_over(&self.plan),
        };
        if census.active > 0 || !moves.iter().all(is_away) {
            return;
        }
        let is_tested = self.robots.values().any(has_passed);
        match self.stage {
            Stage::RollingBack => self.stage = Stage::RolledBack,
            Stage::Running if !is_tested && self.robots.values().any(Progress::is_faulty) => {
                self.fail(format!("group {}: no robot was updated", self.group + 1))
            }
            // An outage must not carry an untested version past the first group.
            Stage::Running if is_tested || moves.is_empty() => {
                let (group, needs_person) = (self.group, self.proves_nothing(view, &moves, is_tested));
                self.next_group();
                if needs_person && self.stage != Stage::Completed {
                    self.stage = Stage::Paused;
                    self.reason = format!("no robot of group {} was updated: resume to go on", group + 1);
                }
            }
            _ => {}
        }
    }

    /// Whether the current group ends without the proof that the robots after it depend on.
    fn proves_nothing(&self, view: &View<'_>, moves: &[(Move, RobotId)], is_tested: bool) -> bool {
        let members = || (self.robots.values()).filter(|progress| progress.group == Some(self.group));
        // A small fleet can have a group that earlier groups have filled.
        let is_empty =
            members().next().is_none() && moves.iter().all(|(way, _)| way.group() != Some(self.group));
        let is_next = |(robot, progress): (&RobotId, &Progress)| {
            let is_there = view
                .robots
                .get(robot)
                .is_some_and(|seen| !seen.is_passed_over(&self.plan));
            progress.outcome.is_none() && !progress.is_ahead() && (is_there || !is_tested)
        };
        let has_proof = members().any(has_passed) || (is_empty && is_tested);
        !has_proof && self.robots.iter().any(is_next)
    }

    fn next_group(&mut self) {
        let Some(next) = self.plan.groups.get(self.group + 1) else {
            // A robot that returns weeks later and fails must not roll the whole fleet back.
            (self.stage, self.plan.on_failure) = (Stage::Completed, OnFailure::Stop);
            return;
        };
        self.group += 1;
        if next.approve {
            self.stage = Stage::Paused;
        }
    }

    fn admit(&mut self, view: &View<'_>) {
        loop {
            let census = self.census(view);
            let moves = self.moves(view, &census).into_iter();
            let free = moves.filter(|(way, robot)| self.wait(*robot, *way, view, &census).is_none());
            let Some((way, robot)) = free.min() else { return };
            let progress = self.set_step(robot, Step::Preparing, view.robots[&robot].status);
            progress.reverts = matches!(way, Move::Back(_) | Move::Replace(_));
            progress.group = way.group().or(progress.group);
        }
    }

    /// Why each robot waits whose turn has come.
    pub(crate) fn waits(&self, view: &View<'_>) -> SortedMap<RobotId, Wait> {
        let census = self.census(view);
        let moves = self.moves(view, &census).into_iter();
        moves
            .filter_map(|(way, robot)| Some((robot, self.wait(robot, way, view, &census)?)))
            .collect()
    }

    /// The robots whose turn has come.
    fn moves(&self, view: &View<'_>, census: &Census) -> Vec<(Move, RobotId)> {
        let way = |robot, progress: &Progress| {
            let seen = view.robots.get(robot)?;
            // After a retry, a robot that the new version has made ill must not wait for a place in a group.
            let is_ill = progress.has_new && progress.outcome.is_none() && seen.is_ill();
            if self.stage.goes_back() || progress.is_faulty() || is_ill {
                let is_due = progress.has_new && !progress.is_stuck();
                return is_due.then_some(Move::Back(Reverse(progress.group)));
            }
            if !self.stage.goes_on() || progress.outcome.is_some() {
                return None;
            }
            let free = || (0..=self.group).find(|group| self.has_room(*group, seen, census));
            match (progress.has_other_file, progress.group) {
                (true, group) => group.or_else(free).map(Move::Replace),
                (false, Some(group)) => Some(Move::Continue(group)),
                (false, None) => free().map(Move::Forward),
            }
        };
        let idle = self
            .robots
            .iter()
            .filter(|(_, progress)| progress.step == Step::Idle && !progress.is_ahead());
        idle.filter_map(|(robot, progress)| Some((way(robot, progress)?, *robot)))
            .collect()
    }

    fn has_room(&self, index: usize, seen: &Seen<'_>, census: &Census) -> bool {
        let group = &self.plan.groups[index];
        match (group.robots, group.percent) {
            (Some(robots), _) => census.members[index] < robots as usize,
            (_, Some(percent)) => {
                census.members.iter().sum::<usize>() * 100 < census.total * percent as usize
            }
            // A robot that this witness has not heard yet may be in the cell.
            _ => seen
                .status
                .is_none_or(|status| group.cells.contains(&status.cell)),
        }
    }

    fn wait(&self, robot: RobotId, way: Move, view: &View<'_>, census: &Census) -> Option<Wait> {
        let seen = &view.robots[&robot];
        if settled(&self.robots[&robot], seen).is_none_or(|status| status.halted) {
            return Some(Wait::Away);
        }
        let unhealthy = seen.is_ill().then_some(Wait::Unhealthy);
        way.group()
            .and_then(|_| unhealthy.or_else(|| self.window(view.utc)))
            .or((census.active >= self.plan.at_once).then_some(Wait::Others))
            .or((seen.is_witness && census.is_witness_active).then_some(Wait::Witness))
            .or_else(|| self.shortage(seen, census, 1))
    }

    pub(super) fn window(&self, utc: i64) -> Option<Wait> {
        let left = self.plan.windows.iter().filter(|[_, until]| utc < *until);
        match left.map(|[from, _]| *from).min() {
            Some(from) => (utc < from).then_some(Wait::Window),
            None => (!self.plan.windows.is_empty()).then_some(Wait::NoWindow),
        }
    }

    /// The minimum that needs this robot. `own` is 1 if the census counts the robot as serving.
    fn shortage(&self, seen: &Seen<'_>, census: &Census, own: u32) -> Option<Wait> {
        if !seen.serves || planted::is(Bug::NoFloor) {
            return None;
        }
        if census.serving < self.plan.min_robots.saturating_add(own) {
            return Some(Wait::MinRobots);
        }
        let mut minimums = self.plan.floor.iter().zip(&census.able);
        let short =
            minimums.find(|((ability, least), able)| seen.has(ability) && **able < least.saturating_add(own));
        short.map(|((ability, _), _)| Wait::Floor(ability.clone()))
    }

    fn census(&self, view: &View<'_>) -> Census {
        let mut census = Census {
            members: vec![0; self.plan.groups.len()],
            able: vec![0; self.plan.floor.len()],
            ..Census::default()
        };
        for (robot, seen) in &view.robots {
            let progress = self.robots.get(robot);
            if seen.serves
                && seen.is_fresh
                && progress.is_none_or(|progress| settled(progress, seen).is_some())
            {
                census.serving += 1;
                for (ability, able) in self.plan.floor.keys().zip(&mut census.able) {
                    *able += u32::from(seen.has(ability));
                }
            }
            let Some(progress) = progress else { continue };
            census.total += usize::from(!progress.is_ahead() || progress.group.is_some());
            census.active += u32::from(progress.step != Step::Idle);
            census.is_witness_active |= seen.is_witness && progress.step != Step::Idle;
            if let Some(group) = progress.group {
                census.members[group] += 1;
            }
        }
        census
    }
}

/// Whether the robot has proven the new version, or a person has chosen to go on without that.
fn has_passed(progress: &Progress) -> bool {
    progress.skipped || progress.outcome == Some(Outcome::Updated)
}

/// The status of a robot that is back at work, and that no late order can take out again.
fn settled<'a>(progress: &Progress, seen: &Seen<'a>) -> Option<&'a Status> {
    let status = seen
        .status
        .filter(|_| seen.is_fresh && progress.step == Step::Idle)?;
    (progress.is_confirmed(status) && status.activity == Activity::Idle).then_some(status)
}
