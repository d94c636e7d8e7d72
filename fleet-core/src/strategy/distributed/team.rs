//! Teams, where robots choose: a robot claims its task of a team when there are robots for all others.

use super::Distributed;
use crate::allocate::consensus::Choice;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::sorted::SortedSet;
use crate::standing::Urgency;
use crate::task::Task;
use crate::time::{Time, pause};

/// This many times [`Config::commit`](crate::Config::commit) a robot waits for others to choose the rest of a team, and
/// this long it then leaves the team alone, so that others may be chosen.
const PATIENCE: u32 = 4;

/// How far two teams may be apart that are equally urgent, as a part of their urgency: less than matters to people, more
/// than a rounding error.
const TRACE: f64 = 1e-9;
/// Less than a step of waiting, so that no team passes an older task.
const MOST_TRACE: f64 = 0.5;

impl Distributed {
    /// How urgent a bid is for a task of a team that is to begin together: as one for the most urgent task of the team, and
    /// a trace more or less than one for any other team. So the robots fill one team after the other, where they would
    /// otherwise begin several and complete none.
    pub(super) fn urgency_of_team(&self, task: &Task, cx: &Context<'_>) -> Option<Urgency> {
        let lead = task.lead().filter(|_| self.board.is_bound(task.id()))?;
        let team = task.team().iter().copied().chain([task.id()]);
        let contents = team.filter_map(|one| self.board.get(one)?.content());
        let urgencies = contents.map(|(one, submitted)| self.bidding.standing(one, *submitted, cx).urgency);
        let most = urgencies.max()?.value();
        let share = lead.scrambled() as f64 / u64::MAX as f64;
        Some(Urgency::new(
            most + (most.abs().max(1.0) * TRACE).min(MOST_TRACE) * share,
        ))
    }

    /// Whether a task is of a team that the adviser has yet to hand out. A robot that took it would wait for fellows who follow
    /// their advice. The adviser may also see no way to do the team, so a robot is not patient for ever.
    pub(super) fn waits_for_its_turn(&self, task: TaskId, cx: &Context<'_>) -> bool {
        let is_untried = |task: TaskId| {
            self.board
                .get(task)
                .is_none_or(|post| post.epoch() == Epoch::ZERO)
        };
        self.advice.tasks().is_some()
            && self.board.is_bound(task)
            && self.board.fellows(task).into_iter().chain([task]).all(is_untried)
            && !self.bidding.is_idle_for(cx.config.team_there, cx.now.time)
    }

    /// Takes note of which of the teams among its choices there are robots for.
    pub(super) fn see_teams(&mut self, choices: &[Choice], cx: &Context<'_>) {
        let tasks = choices.iter().map(|choice| choice.task);
        let teams = tasks.filter(|task| self.board.is_bound(*task));
        let teams = teams.map(|task| (task, self.is_found(task))).collect();
        self.bidding.see_teams(teams, cx.now.time);
    }

    /// Whether each of the others of its team is another robot's, or wanted by another one. A coordinator advises whole
    /// teams; and of what was left over for long somebody has to take the first.
    fn is_found(&self, task: TaskId) -> bool {
        let fellows = self.board.fellows(task);
        let open = |fellow: &TaskId| self.board.get(*fellow).is_some_and(|post| post.is_open());
        let first = || fellows.iter().all(|fellow| *fellow > task || !open(fellow));
        if self.advice.names(task) || (self.bidding.is_stray(task) && first()) {
            return true;
        }
        let mut robots = SortedSet::from([self.me.robot()]);
        fellows.iter().all(|fellow| {
            let owner = self.board.get(*fellow).and_then(|post| post.owner());
            let taker = owner.into_iter().chain(self.consensus.takers(*fellow));
            taker.into_iter().any(|robot| robots.insert(robot))
        })
    }

    /// Whether there are robots for all others of the team of a choice, and when it is claimed if so, once there have been
    /// for long enough. If not: when it leaves the team to itself for a while; soon if another team waits that comes before
    /// it, so that all who wait for different teams come to wait for one.
    pub(super) fn team_is_due(&self, choice: &Choice, cx: &Context<'_>) -> (bool, Time) {
        let task = choice.task;
        let known = self.bidding.team(task);
        let (found, since) = known.unwrap_or((false, cx.now.time));
        let due = match found {
            true => since.max(choice.at) + cx.config.settle,
            false if self.others_wait(task) => since + cx.config.commit,
            false => since + cx.config.commit * PATIENCE,
        };
        (found, due)
    }

    /// Whether another robot bids for a task of a team that comes before this one.
    fn others_wait(&self, task: TaskId) -> bool {
        let mine = self.consensus.urgency(task);
        let me = self.me.robot();
        let others = self.consensus.bundles().filter(|(robot, _)| *robot != me);
        let mut bids = others.flat_map(|(_, bundle)| bundle.bids().map(|bid| bid.task));
        bids.any(|other| self.board.is_bound(other) && self.consensus.urgency(other) > mine)
    }

    /// A task of a team that it does not bid for for a while: others may come together for another team meanwhile.
    pub(super) fn back_off_team(&mut self, task: TaskId, owned: bool, cx: &Context<'_>) {
        let seed = task.uuid().as_u128() as u64 ^ self.me.uuid().as_u128() as u64;
        let span = pause(cx.config.commit * PATIENCE, 0, seed ^ cx.now.time.as_micros());
        let lease = if owned {
            cx.config.lease.guard()
        } else {
            cx.config.retry
        };
        self.bidding.rest(task, cx.now.time + lease.max(span), 0);
    }
}
