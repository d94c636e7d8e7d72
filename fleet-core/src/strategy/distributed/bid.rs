//! The robot's side: which tasks it may bid for, and when it claims what it chose.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::Distributed;
use super::bidding::{Claims, STRAY};
use super::choice::{Choosing, Steps, Unmeasured};
use crate::allocate::consensus::Choice;
use crate::bid::Decline;
use crate::computation::Running;
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::ids::TaskId;
use crate::message::Refusal;
use crate::message::briefing::Briefing;
use crate::output::{Awarded, Event};
use crate::place::Place;
use crate::schedule::{Job, Schedule, Surcharge};
use crate::sorted::SortedMap;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::{UtcTime, pause};
use crate::travel::StandIns;

/// An idle robot with an empty battery looks at this many tasks before it believes that it must charge.
const LOOKED_AT: usize = 16;

/// The work of looking at one task, beside the questions to the map.
const LOOK: Duration = Duration::from_micros(1);

/// The robot on this node, as far as it is needed here.
pub(crate) trait Robot {
    /// What it claims or owns. `None` if all is as `known`.
    fn new_claims(&self, known: &Claims) -> Option<Claims>;
    /// What was refused to it since it was last asked, and why.
    fn take_refusals(&mut self) -> SortedMap<TaskId, Refusal>;
    /// What it failed at since it was last asked.
    fn take_failures(&mut self) -> Vec<TaskId>;
    /// Its plan, as of now.
    fn plan(&mut self, cx: &mut Context<'_>) -> Schedule;
    /// How many tasks more it takes, and whether these must be such as can begin now: what it has for later makes room for them.
    fn room(&self, now: UtcTime, config: &Config) -> (usize, bool);
    /// Whether it is able to do the task, and has not done it already.
    fn may_do(&self, task: &Task) -> bool;
    /// Whether it has not finished a charge that it needs, and would break that off for a critical task.
    fn takes_only_critical(&self) -> bool;
    /// Whether the robot cannot take the task for now: its application or its commitments forbid that, or its way there crosses a resource
    /// that it may not use, or floor that it will not get.
    fn is_barred_from(&self, task: &Task, cx: &mut Context<'_>) -> bool;
    /// Whether it adds a price of its own to its bid for the task.
    fn adds_to(&self, task: &Task) -> bool;
    /// What the leader has last said of the floor, and of inherited urgency.
    fn briefing(&self) -> &Briefing;
    /// What the robot's health forbids.
    fn restriction(&self) -> &Restriction;
    /// A number for a task that may come into its plan.
    fn new_key(&mut self) -> u32;
    /// What it adds to the price of the task.
    fn surcharge(&self, task: &Task) -> Surcharge;
    /// Takes a task that it chose, from this stop on, and claims it; `false` if it does not fit any more.
    fn claim(
        &mut self,
        task: (Arc<Task>, u32),
        standing: Standing,
        epoch: Epoch,
        cx: &mut Context<'_>,
    ) -> bool;
    /// Under a later epoch somebody else had a task that it claims, and it is open again: lets it go, if it has not begun
    /// it.
    fn let_go(&mut self, task: TaskId, cx: &mut Context<'_>);
    /// Whether it has a battery, and no task that may begin now.
    fn has_time_to_charge(&self, now: UtcTime) -> bool;
    /// It lacks the charge for `job`. Returns whether it will charge for that.
    fn charge_for(&mut self, job: &Job, cx: &mut Context<'_>) -> bool;
    /// Whether it has a task of a team that has not begun.
    fn waits_for_team(&self) -> bool;
    /// Where it is, and how fast it goes, in metres a second.
    fn whereabouts(&self) -> (Place, f64);
}

impl Distributed {
    /// Takes note of what the robot claims now.
    pub(super) fn see_claims(&mut self, robot: &mut dyn Robot, cx: &mut Context<'_>) {
        for (task, refusal) in robot.take_refusals() {
            match refusal {
                Refusal::Stale(epoch) | Refusal::Taken(epoch) => {
                    self.bidding.raise_epoch_bound(task, epoch);
                }
                Refusal::Ended => {
                    if let Some(post) = self.board.get(task) {
                        self.bidding.end(task, post.epoch());
                    }
                }
                // A witness that is the only one may have lost its memory, and will perhaps be given the task again.
                Refusal::Unknown if !cx.config.has_one_witness() => self.end(task, cx),
                _ => {}
            }
        }
        for task in robot.take_failures() {
            self.bidding.fail(task, cx);
        }
        if self.bidding.restrict(robot.restriction()) {
            self.agenda.look_at_all(&self.board);
            self.agenda.stir(cx);
        }
        if self.choosing.is_idle() {
            self.see_briefing(robot.briefing(), cx);
        }
        let Some(claims) = robot.new_claims(self.bidding.claimed()) else {
            return;
        };
        let before = self.bidding.see_claims(claims);
        for (task, (_, owned)) in &before {
            if !self.bidding.claims(*task) {
                self.back_off(*task, *owned, cx);
                self.agenda.look_anew(*task, &self.board);
            }
        }
        let claimed = self.bidding.claimed().keys().copied();
        let new = claimed.clone().filter(|task| !before.contains_key(task));
        self.agenda.look_at(new);
        if !before.keys().copied().eq(claimed.clone()) {
            self.consensus.claim(claimed.collect());
            self.window.see_plan(true);
            self.agenda.stir(cx);
        }
    }

    /// Looks again at the tasks of which the leader says something new.
    fn see_briefing(&mut self, briefing: &Briefing, cx: &mut Context<'_>) {
        let Some(before) = self.bidding.brief(briefing) else {
            return;
        };
        if (before.part, &before.access) != (briefing.part, &briefing.access)
            || before.handed_on != briefing.handed_on
        {
            self.agenda.look_at_all(&self.board);
        }
        let named = before.inherited.keys().chain(briefing.inherited.keys());
        let changed = named.filter(|task| before.inherited.get(task) != briefing.inherited.get(task));
        let changed: Vec<TaskId> = changed.copied().collect();
        changed.iter().for_each(|task| self.consensus.forget(*task));
        self.agenda.look_at(changed);
        self.agenda.stir(cx);
    }

    /// Most witnesses have forgotten a task. So it ended long ago, and only nodes that were cut off meanwhile still tell of
    /// it. All are told, or each robot would try to get the task again and again.
    fn end(&mut self, task: TaskId, cx: &Context<'_>) {
        if self.board.end(task, cx.now.time) {
            self.agenda.queue_to_send(task, false);
            self.agenda.look_anew(task, &self.board);
            self.agenda.stir(cx);
        }
    }

    /// A task that it owned goes on by what the witnesses say; one that it was not granted it tries again a little later,
    /// and not when a rival does.
    pub(super) fn back_off(&mut self, task: TaskId, owned: bool, cx: &Context<'_>) {
        let now = cx.now.time;
        if self.board.is_bound(task) {
            return self.back_off_team(task, owned, cx);
        }
        if owned {
            return self.bidding.rest(task, now + cx.config.lease.guard(), 0);
        }
        let tries = self.bidding.next_try(task);
        let seed = task.uuid().as_u128() as u64 ^ self.me.uuid().as_u128() as u64;
        let until = now + pause(cx.config.retry, tries, seed);
        self.bidding.rest(task, until, tries);
    }

    /// Chooses, and claims what is settled.
    pub(super) fn think(&mut self, robot: Option<&mut (dyn Robot + '_)>, cx: &mut Context<'_>) {
        let Some(robot) = robot else {
            self.choosing = Running::Idle;
            self.agenda.take_to_look_at();
            self.consensus.think(cx.now.time, &mut cx.travel);
            return;
        };
        let now = cx.now.time;

        if let Some(choosing) = self.choosing.poll(now, &mut cx.travel) {
            self.consensus.take_over(choosing.consensus, now);
            (self.steps, self.has_chosen) = (Steps::default(), true);
        } else if !self.choosing.is_idle() {
            // The open tasks must stay as they are in its copy, so their news waits on the agenda.
            return;
        }
        self.agenda.look_at(self.bidding.rested(now));
        let (room, only_now) = robot.room(cx.now.utc, cx.config);
        if self.bidding.set_only_now(only_now) {
            self.agenda.look_at_all(&self.board);
        }
        if self.bidding.set_only_critical(robot.takes_only_critical()) {
            // The prices of the critical tasks change too, by the way back to the charger.
            self.board
                .iter()
                .for_each(|(task, _)| self.consensus.forget(task));
            self.agenda.look_at_all(&self.board);
        }
        let mut tasks = self.agenda.take_to_look_at().into_iter();
        while let Some(task) = tasks.next() {
            if self.has_moved_on(task) {
                robot.let_go(task, cx);
            }
            cx.travel.charge(LOOK);
            self.look_at(task, robot, cx);
            if cx.travel.is_spent() {
                self.agenda.look_at(tasks);
                return self.agenda.interrupt(now);
            }
        }
        self.see_claims(robot, cx);
        // A new plan makes all prices unknown, so the robot first claims what it has chosen with the last one.
        if !self.has_chosen {
            if self.bidding.see_holdups(cx.travel.holdups()) {
                self.steps.outdated = Some(0);
            }
            if self.bidding.takes_plan(cx) {
                self.steps.plan = Some(robot.plan(cx));
                self.window.see_plan(false);
            }
            self.move_window(robot, cx);
        }
        let room = if self.holds_back { 0 } else { room };
        // Who is advised does its part, and no more than one task that nobody else came for.
        let most = self.advice.tasks().map(|tasks| tasks.len().max(1));
        self.consensus
            .set_limit(room.min(most.unwrap_or(cx.config.limits.bundle)));
        self.consensus.set_bound(robot.waits_for_team());
        if !self.steps.advance(&mut self.consensus, now, &mut cx.travel) {
            let choosing = Choosing {
                steps: self.steps.clone(),
                consensus: self.consensus.clone(),
                now,
                stand_ins: StandIns::of(cx.travel.holdups().cloned()),
            };
            self.choosing = Running::next(choosing, now);
            return;
        }
        let has_skipped_plan = core::mem::take(&mut self.has_chosen);
        self.claim_what_is_settled(robot, cx);
        let finds_nothing = room > 0 && self.consensus.choices().next().is_none();
        if (finds_nothing && self.window.turn_page(now, cx.config.reoffer)) || has_skipped_plan {
            self.agenda.stir(cx);
        }
        let idle = room > 0 && self.bidding.claimed().is_empty() && self.consensus.choices().next().is_none();
        if room > 0 && robot.has_time_to_charge(cx.now.utc) && self.consensus.choices().next().is_none() {
            self.see_whether_it_starves(robot, cx);
        }
        if let Some(strays) = self.bidding.see_strays(idle, self.cells.is_some(), cx) {
            self.agenda.look_at(strays);
            self.agenda.stir(cx);
        }
        self.agenda.think_by(self.bidding.next(now));
    }

    /// Drops the jobs of the tasks that have left the window, and lets those be measured that have come into it.
    fn move_window(&mut self, robot: &mut dyn Robot, cx: &Context<'_>) {
        let advised = self.advice.tasks().unwrap_or_default();
        let (left, come) = self.window.choose(&self.consensus, advised);
        for task in left {
            if let Some(urgency) = self.consensus.urgency(task) {
                self.consensus.open(task, urgency, None);
            }
        }
        for task in come {
            if let Some(post) = self.board.get(task)
                && let Some((content, submitted)) = post.content()
            {
                self.steps.unmeasured.push_back(Unmeasured {
                    key: robot.new_key(),
                    task: Task::rest(content, post.first_stop()),
                    standing: self.bidding.standing(content, *submitted, cx),
                    surcharge: robot.surcharge(content),
                });
            }
        }
    }

    /// Whether a task that the robot claims is open under a later epoch.
    fn has_moved_on(&self, task: TaskId) -> bool {
        let claim = self.bidding.claimed().get(&task);
        let post = self.board.get(task).filter(|post| post.is_open());
        claim
            .zip(post)
            .is_some_and(|((epoch, _), post)| post.epoch() > *epoch)
    }

    /// Sees whether the robot may bid for a task.
    fn look_at(&mut self, task: TaskId, robot: &mut dyn Robot, cx: &mut Context<'_>) {
        let post = self.board.get(task);
        if self.bidding.see_revision(task, post) {
            self.consensus.close(task);
        }
        let free = self.bidding.see_task(task, post, cx.now.time);
        let content = post.filter(|_| free).and_then(|post| post.content()).cloned();
        let may =
            |task: &Task| robot.may_do(task) && !(self.bidding.only_now() && task.is_for_later(cx.now.utc));
        let mut content = content.filter(|(content, _)| may(content));
        if content
            .take_if(|(content, _)| robot.is_barred_from(content, cx))
            .is_some()
        {
            // That can end without any news of the task.
            self.bidding.rest(task, cx.now.time + cx.config.reoffer, 0);
        }
        match content.filter(|(content, _)| self.is_left_to_it(content, cx)) {
            Some((content, submitted)) => {
                let urgency = self.urgency_of_team(&content, cx);
                let known = self.consensus.urgency(task);
                if known.is_none() || urgency.is_some_and(|urgency| known != Some(urgency)) {
                    let standing = self.bidding.standing(&content, submitted, cx);
                    self.consensus
                        .open(task, urgency.unwrap_or(standing.urgency), None);
                    self.window.offer(&content);
                }
            }
            None => {
                self.consensus.close(task);
                self.window.close(task);
            }
        }
        self.consensus.bind(task, self.board.is_bound(task));
    }

    /// Claims choices that have stood long enough: the next tasks of the plan, the advice, and what has been open for long.
    fn claim_what_is_settled(&mut self, robot: &mut dyn Robot, cx: &mut Context<'_>) {
        let (now, commit) = (cx.now.time, cx.config.commit);
        let next = self.consensus.plan().into_iter().flat_map(Schedule::keys);
        let next: Vec<u32> = next.take(cx.config.limits.ahead).collect();
        // Each was chosen on top of those before it.
        let choices: Vec<Choice> = self.consensus.choices().collect();
        self.see_teams(&choices, cx);
        for choice in choices {
            let settled = choice.at + cx.config.settle;
            let opened = self.bidding.since(choice.task).unwrap_or(now);
            let patient = (choice.at + commit).min(opened + commit * STRAY);
            let (may, due) = match next.contains(&choice.key) {
                _ if self.board.is_bound(choice.task) => self.team_is_due(&choice, cx),
                // It may have won only because the bundles of better robots are full. Until it claims, they can outbid it.
                _ if next.first() != Some(&choice.key) && self.is_marked_up(choice.task, robot) => continue,
                true => (true, settled),
                // The robot orders what it holds by itself, and finds the planned order only if it holds all of its advice.
                false if self.advice.names(choice.task) => (true, settled),
                false => (true, settled.max(patient)),
            };
            if due > now {
                self.agenda.think_by(due);
            } else if !(may && self.claim(&choice, robot, cx)) {
                self.back_off(choice.task, false, cx);
                self.agenda.look_at([choice.task]);
                self.agenda.stir(cx);
            }
        }
        self.see_claims(robot, cx);
    }

    fn is_marked_up(&self, task: TaskId, robot: &dyn Robot) -> bool {
        let content = self.board.get(task).and_then(|post| post.content());
        content.is_some_and(|(task, _)| robot.adds_to(task))
    }

    fn claim(&mut self, choice: &Choice, robot: &mut dyn Robot, cx: &mut Context<'_>) -> bool {
        let task = choice.task;
        let Some(post) = self.board.get(task) else {
            return false;
        };
        let Some((content, submitted)) = post.content().cloned() else {
            return false;
        };
        let epoch_bound = self.bidding.epoch_bound(task);
        let epoch = post.epoch().max(epoch_bound).next(self.boot, self.me);
        self.bidding.raise_epoch_bound(task, epoch);
        let standing = self.bidding.standing(&content, submitted, cx);
        let claimed = robot.claim((content, post.first_stop()), standing, epoch, cx);
        if claimed {
            let me = self.me.robot();
            let others = self.consensus.bids_for(task);
            let others = others.filter(|(robot, _)| *robot != me).map(|(_, cost)| cost);
            cx.out.event(Event::Awarded(Box::new(Awarded {
                task,
                epoch,
                robot: me,
                cost: choice.cost,
                second: others.min(),
                opened: submitted,
                bids: alloc::vec![(me, choice.bid)],
                declined: Vec::new(),
                silent: Vec::new(),
            })));
        }
        claimed
    }

    /// If it is for want of charge that an idle robot chooses nothing, it must charge.
    fn see_whether_it_starves(&mut self, robot: &mut dyn Robot, cx: &mut Context<'_>) {
        let Some(plan) = self.consensus.plan() else {
            return;
        };
        let open = self.board.iter().filter(|(_, post)| post.is_open());
        let contents = open.filter_map(|(_, post)| post.content());
        let able: Vec<_> = contents
            .filter(|(task, _)| robot.may_do(task))
            .take(LOOKED_AT)
            .filter(|(task, _)| !robot.is_barred_from(task, cx))
            .collect();
        for (task, submitted) in able {
            let unmeasured = Unmeasured {
                key: u32::MAX,
                task: task.clone(),
                standing: cx.standing(task, *submitted),
                surcharge: robot.surcharge(task),
            };
            let job = unmeasured.measure(&mut cx.travel);
            // A task that may not go behind the robot's later ones is refused for that, even if only the charge keeps it from going first.
            let lacks_charge = |why| matches!(why, Decline::Battery | Decline::MoreUrgent);
            let job = job.filter(|job| plan.best_insertion(job, &mut cx.travel).is_err_and(lacks_charge));
            if job.is_some_and(|job| robot.charge_for(&job, cx)) {
                return;
            }
        }
    }
}
