//! The tasks that the robot claims or owns, and their leases.
//!
//! This part says which tasks the robot must give up. Its caller gives them up, because the plan and the body must
//! follow.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::team::{Meeting, Team};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::{Claimant, Lease};
use crate::load::Load;
use crate::message::{Claim, Heard, Refusal};
use crate::output::Event;
use crate::place::Place;
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::record::Order;
use crate::sorted::SortedMap;
use crate::task::{Assurance, Task};
use crate::time::{Time, UtcTime};

/// A task that the robot took.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Held {
    task: Arc<Task>,
    epoch: Epoch,
    /// The coordinator that awarded it, or the robot itself if it chose the task.
    from: NodeId,
    /// When it was taken.
    taken: Time,
    /// Stops finished; `None` before work has begun.
    stops_done: Option<u32>,
    /// Other robots have done the stops before this one.
    first_stop: u32,
    /// The last stop at which any robot may have begun the work, apart from the work that goes on now.
    attempted: Option<u32>,
    /// What people ordered of it.
    order: Order,
    /// What is known of the others of its team, until work has begun.
    team: Option<Team>,
}

impl Held {
    pub(super) fn new(task: Arc<Task>, epoch: Epoch, from: NodeId, now: Time) -> Self {
        Held {
            team: Team::of(&task, now),
            task,
            epoch,
            from,
            taken: now,
            stops_done: None,
            first_stop: 0,
            attempted: None,
            order: Order::default(),
        }
    }

    /// The same for a task of which other robots have done the stops before this one.
    pub(super) fn beginning_at(mut self, first_stop: u32) -> Self {
        self.skip_to(first_stop);
        self
    }

    fn skip_to(&mut self, first_stop: u32) {
        self.first_stop = first_stop;
        self.team.take_if(|_| first_stop > 0);
    }

    /// The same for a task that the robot has begun under an earlier epoch.
    pub(super) fn going_on_after(mut self, stops_done: u32) -> Self {
        (self.stops_done, self.team) = (Some(stops_done), None);
        self
    }

    pub(super) fn id(&self) -> TaskId {
        self.task.id()
    }

    pub(super) const fn task(&self) -> &Arc<Task> {
        &self.task
    }

    pub(super) const fn epoch(&self) -> Epoch {
        self.epoch
    }

    pub(super) const fn awarded_by(&self) -> NodeId {
        self.from
    }

    pub(super) const fn order(&self) -> Order {
        self.order
    }

    pub(super) const fn stops_done(&self) -> Option<u32> {
        self.stops_done
    }

    pub(super) const fn has_begun(&self) -> bool {
        self.stops_done.is_some()
    }

    /// Whether the robot has not begun it, and must not begin it yet.
    pub(super) fn is_for_later(&self, now: UtcTime) -> bool {
        !self.has_begun() && self.task.is_for_later(now)
    }

    /// The first stop that is not finished.
    pub(super) fn next_stop(&self) -> Option<Place> {
        Some(self.task.stops().get(self.finished() as usize)?.place)
    }

    /// Whether a robot that carries `aboard` stays between empty and `capacity` at the stops that are left.
    ///
    /// It may always put down. It can seem to carry too much: a witness that restarts tells of loads that are long gone.
    pub(super) fn fits(&self, mut aboard: Load, capacity: Load) -> bool {
        self.task
            .stops()
            .iter()
            .skip(self.finished() as usize)
            .all(|stop| {
                let most = Load::max(&capacity, &aboard);
                aboard = aboard + stop.load;
                stop.load == Load::ZERO || (aboard.fits(&most) && Load::ZERO.fits(&aboard))
            })
    }

    /// How many stops are finished, by this robot or by others.
    pub(super) fn finished(&self) -> u32 {
        self.stops_done.unwrap_or(self.first_stop)
    }

    /// Whether some robot may have begun the work at the next stop before.
    pub(super) fn is_repeated(&self) -> bool {
        self.attempted >= Some(self.finished())
    }

    fn is_there(&self) -> bool {
        self.team.as_ref().is_some_and(Team::is_there)
    }

    fn is_exclusive(&self) -> bool {
        self.task.assurance() == Assurance::Exclusive
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Tasks {
    held: SortedMap<TaskId, Held>,
    claimant: Claimant,
    /// Whether a claim is new, or has changed, since the last heartbeat.
    has_new_claim: bool,
    /// Why the witnesses refused tasks that the robot chose itself.
    refusals: SortedMap<TaskId, Refusal>,
}

/// Taking tasks, and working on them.
impl Tasks {
    pub(super) const fn new(claimant: Claimant) -> Self {
        Tasks {
            held: SortedMap::new(),
            claimant,
            has_new_claim: false,
            refusals: SortedMap::new(),
        }
    }

    pub(super) fn get(&self, task: TaskId) -> Option<&Held> {
        self.held.get(&task)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Held> {
        self.held.values()
    }

    pub(super) fn len(&self) -> usize {
        self.held.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.held.is_empty()
    }

    /// The tasks that pass the test, in the order of their ids.
    pub(super) fn select(&self, test: impl Fn(&Held) -> bool) -> Vec<TaskId> {
        self.iter().filter(|held| test(held)).map(Held::id).collect()
    }

    pub(super) fn claim(&mut self, held: Held) {
        self.claimant.claim(held.id(), held.epoch);
        self.has_new_claim = true;
        self.held.insert(held.id(), held);
    }

    pub(super) fn remove(&mut self, task: TaskId) -> Option<Held> {
        let held = self.held.remove(&task)?;
        self.claimant.drop(task);
        Some(held)
    }

    /// Work at a stop begins. Returns the epoch if that is the first work on the task.
    pub(super) fn begin(&mut self, task: TaskId) -> Option<Epoch> {
        let held = self.held.get_mut(&task).filter(|held| !held.has_begun())?;
        held.stops_done = Some(held.first_stop);
        Some(held.epoch)
    }

    /// Some robot may have begun the work at this stop of `task`.
    pub(super) fn note_attempt(&mut self, task: TaskId, stop: u32) {
        if let Some(held) = self.held.get_mut(&task) {
            held.attempted = held.attempted.max(Some(stop));
        }
    }

    /// Other robots have done the stops of `task` before this one.
    pub(super) fn skip_to(&mut self, task: TaskId, first_stop: u32) {
        self.held.entry(task).and_modify(|held| held.skip_to(first_stop));
    }

    /// Work at a stop is finished. Returns the number of finished stops, and the task.
    pub(super) fn finish_stop(&mut self, task: TaskId) -> Option<(u32, &Held)> {
        let held = self.held.get_mut(&task)?;
        let done = held.finished() + 1;
        held.stops_done = Some(done);
        Some((done, held))
    }

    /// Keeps what people ordered of a task. Returns the task if the order is new.
    pub(super) fn keep_order(&mut self, task: TaskId, order: Order) -> Option<&Held> {
        let held = self.held.get_mut(&task).filter(|held| held.order < order)?;
        held.order = order;
        Some(held)
    }

    /// The tasks that the robot must not begin yet, but for those of teams, which others wait for.
    pub(super) fn for_later(&self, now: UtcTime) -> impl Iterator<Item = &Held> {
        self.iter()
            .filter(move |held| held.team.is_none() && held.is_for_later(now))
    }

    /// What a robot with a full plan gives back to take `task`: the last of its tasks for later, if `task` can begin now.
    pub(super) fn gives_way_to(&self, task: &Task, now: UtcTime) -> Option<TaskId> {
        let last = self.for_later(now).max_by_key(|held| held.task.release())?;
        (!task.is_for_later(now)).then(|| last.id())
    }
}

/// Leases.
impl Tasks {
    pub(super) const fn claimant(&self) -> &Claimant {
        &self.claimant
    }

    pub(super) const fn quorum(&self) -> &Quorum {
        self.claimant.quorum()
    }

    pub(super) fn change_quorum(&mut self, quorum: Quorum) {
        self.claimant.change_quorum(quorum);
    }

    pub(super) const fn has_new_claim(&self) -> bool {
        self.has_new_claim
    }

    /// A heartbeat is about to ask for all leases. Returns its number.
    pub(super) fn ask(&mut self, now: Time) -> u32 {
        self.has_new_claim = false;
        self.claimant.ask(now)
    }

    pub(super) fn claims(&self) -> impl Iterator<Item = Claim> {
        self.iter().map(|held| Claim {
            task: held.id(),
            epoch: held.epoch,
            leased: self.was_granted(held.id()),
            stops_done: held.stops_done,
            there: held.is_there(),
        })
    }

    /// Counts a witness's answer. Returns the tasks that so many witnesses refuse that the robot cannot have them.
    pub(super) fn count_answer(&mut self, from: NodeId, heard: &Heard, now: Time) -> Vec<(TaskId, Refusal)> {
        self.claimant.answered(from, heard.ask, &heard.refused, now)
    }

    /// Lets the robot act on the best-effort tasks that no witness has answered for, and returns them.
    pub(super) fn take_without_grant(&mut self, now: Time) -> Vec<Arc<Task>> {
        let is_unanswered = |held: &Held| !self.may_act(held.id(), now) && self.barrier(held.id()).is_none();
        let tasks = self.select(|held| !held.is_exclusive() && is_unanswered(held));
        tasks.iter().for_each(|task| self.claimant.touch(*task));
        tasks
            .iter()
            .filter_map(|task| Some(self.get(*task)?.task.clone()))
            .collect()
    }

    /// Whether a majority has granted the task, once at least.
    pub(super) fn was_granted(&self, task: TaskId) -> bool {
        self.claimant.get(task).and_then(Lease::until).is_some()
    }

    /// Whether the robot may begin the task, or go on with it.
    pub(super) fn may_act(&self, task: TaskId, now: Time) -> bool {
        let touched = || self.claimant.get(task).is_some_and(Lease::is_touched);
        self.claimant.permit(task, now).is_some()
            || (self.get(task).is_some_and(|held| !held.is_exclusive()) && touched())
    }

    /// Whether the robot may act, and people do not want the task to stop.
    pub(super) fn may_begin(&self, task: TaskId, now: Time) -> bool {
        !self.get(task).is_some_and(|held| held.order.stops()) && self.may_act(task, now)
    }

    /// Under which epoch the task is this robot's now.
    pub(super) fn owned(&self, task: TaskId, now: Time) -> Option<Epoch> {
        let held = self.get(task)?;
        self.may_act(task, now).then_some(held.epoch)
    }

    /// Whether the task is this robot's or has been, and is not a mere claim.
    pub(super) fn has_owned(&self, task: TaskId, now: Time) -> bool {
        self.was_granted(task) || self.may_act(task, now)
    }

    /// The highest epoch that a witness has named against the robot's claim.
    pub(super) fn barrier(&self, task: TaskId) -> Option<Epoch> {
        self.claimant.get(task).and_then(Lease::barrier)
    }

    /// Keeps a refusal for the strategy, if the robot `me` chose the task itself.
    pub(super) fn note_refusal(&mut self, task: TaskId, refusal: Refusal, me: NodeId) {
        if self
            .get(task)
            .is_some_and(|held| held.from == me && !self.is_resumed(held))
        {
            // Of all that was said against it, the highest epoch tells under which it may be had.
            let refusal = match (refusal, self.barrier(task)) {
                (Refusal::Stale(_) | Refusal::Taken(_), Some(barrier)) => Refusal::Stale(barrier),
                _ => refusal,
            };
            self.refusals.insert(task, refusal);
        }
    }

    /// Whether the robot claims a begun task again. Its strategy has not chosen that.
    fn is_resumed(&self, held: &Held) -> bool {
        held.has_begun() && held.is_exclusive() && !self.was_granted(held.id())
    }

    pub(super) fn take_refusals(&mut self) -> SortedMap<TaskId, Refusal> {
        core::mem::take(&mut self.refusals)
    }

    /// The tasks that were taken long ago and never granted; sooner if a witness will never grant them, for those who
    /// are silent by then are thought to be gone. For a best-effort task the grant of one witness is enough, but not to
    /// keep it from another robot: if that is on its way to it, and this one has not begun.
    pub(super) fn never_granted(&self, now: Time, config: &Config) -> Vec<TaskId> {
        self.select(|held| {
            let patience = match self.claimant.get(held.id()).is_some_and(Lease::is_barred) {
                true => config.suspicion.min(config.lease.length()),
                false => config.lease.length(),
            };
            let needs_grant = held.is_exclusive() || (!held.has_begun() && self.barrier(held.id()).is_some());
            needs_grant && held.taken + patience <= now && !self.was_granted(held.id())
        })
    }

    /// The best-effort tasks that have had no lease for long and that a witness has passed on, each with its barrier. While
    /// another witness is silent, no majority may ever refuse them, and other robots would wait for this one.
    pub(super) fn passed_on(&self, now: Time, config: &Config) -> Vec<(TaskId, Epoch)> {
        let passed_on = |(task, lease): (TaskId, &Lease)| {
            // On the small side of a split, a robot begins such a task by the grant of one witness.
            let begun = self
                .get(task)
                .filter(|held| held.has_begun() && !held.is_exclusive());
            let until = lease
                .until()
                .or(begun.map(|held| held.taken + config.lease.length()));
            let is_old = until? + config.suspicion <= now;
            (is_old && lease.is_barred()).then_some((task, lease.barrier()?))
        };
        self.claimant.leases().filter_map(passed_on).collect()
    }

    /// The tasks whose lease ends so soon that the robot must stop now.
    pub(super) fn expiring(&self, now: Time, config: &Config) -> Vec<TaskId> {
        let ending = self
            .lease_ends()
            .filter(|(_, until)| *until <= now + config.stopping);
        ending.map(|(task, _)| task).collect()
    }

    pub(super) fn next_expiry(&self, config: &Config) -> Time {
        let stopping = config.stopping.as_micros() as u64;
        let stop = |(_, until): (TaskId, Time)| Time::from_micros(until.as_micros().saturating_sub(stopping));
        self.lease_ends().map(stop).min().unwrap_or(Time::NEVER)
    }

    /// When the granted leases of exclusive tasks end.
    pub(super) fn lease_ends(&self) -> impl Iterator<Item = (TaskId, Time)> {
        let exclusive = self
            .iter()
            .filter(|held| held.is_exclusive() && !planted::is(Bug::NoFencing));
        exclusive.filter_map(|held| Some((held.id(), self.claimant.get(held.id())?.until()?)))
    }
}

/// Teams.
impl Tasks {
    /// Whether a task of a team is one too many: a robot has one at a time that has not begun, so that no two teams
    /// wait for each other, and never two of one team.
    pub(super) fn is_one_team_too_many(&self, task: &Task) -> bool {
        let waits = self
            .iter()
            .any(|held| held.id() != task.id() && held.team.is_some());
        !task.team().is_empty() && (waits || self.has_fellow_of(task))
    }

    /// Whether the robot has another task of the same team.
    pub(super) fn has_fellow_of(&self, task: &Task) -> bool {
        task.team().iter().any(|fellow| self.held.contains_key(fellow))
    }

    /// Whether the robot has a task of a team that has not begun.
    pub(super) fn has_waiting_team(&self) -> bool {
        self.iter().any(|held| held.team.is_some())
    }

    /// Whether the body is at a first stop, and waits there for others.
    pub(super) fn waits_at_first_stop(&self) -> bool {
        self.iter().any(Held::is_there)
    }

    /// Takes what a witness says of the others of each team.
    pub(super) fn receive_team_status(&mut self, from: NodeId, heard: &Heard, cx: &mut Context<'_>) {
        for (task, word) in &heard.fellows {
            let is_of_claim = self
                .claimant
                .get(*task)
                .is_some_and(|lease| lease.since() <= heard.ask);
            if is_of_claim
                && let Some(team) = self.held.get_mut(task).and_then(|held| held.team.as_mut())
                && team.receive(from, heard.ask, *word, &self.claimant, cx.now.time)
            {
                cx.out.event(Event::Together(*task));
            }
        }
    }

    /// The robot is at the first stop of `task`, or further. Once the team is together, the robot forgets it.
    pub(super) fn meet_team(&mut self, task: TaskId, now: Time) -> Option<Meeting> {
        let team = &mut self.held.get_mut(&task)?.team;
        let meeting = team
            .as_mut()
            .map_or(Meeting::Together, |team| team.meet(&self.claimant, now));
        if meeting == Meeting::Together {
            *team = None;
        }
        Some(meeting)
    }

    pub(super) fn expect_team(&mut self, task: TaskId, wait: Duration, now: Time) {
        if let Some(team) = self.held.get_mut(&task).and_then(|held| held.team.as_mut()) {
            team.expect(wait, now);
        }
    }

    /// When the other robots of the team of `task` will be there at the earliest, if that is known.
    pub(super) fn team_due(&self, task: TaskId, now: Time, config: &Config) -> Option<Time> {
        self.get(task)?.team.as_ref()?.due(now, config)
    }

    /// The body turns away from `task`. If it waited there for a team, the witnesses must hear that it has left.
    pub(super) fn leave_team(&mut self, task: TaskId) {
        let team = self.held.get_mut(&task).and_then(|held| held.team.as_mut());
        if let Some(team) = team.filter(|team| team.is_there()) {
            team.leave();
            self.has_new_claim = true;
        }
    }

    /// The tasks whose teams did not come together in time.
    pub(super) fn with_late_teams(&self, now: Time, config: &Config) -> Vec<TaskId> {
        self.select(|held| held.team.as_ref().is_some_and(|team| team.is_late(now, config)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::task::{Stop, TaskSpec};

    #[test]
    fn a_robot_that_seems_overloaded_puts_down_and_picks_nothing_up() {
        let load = |amount| Load::new(&[amount]).unwrap();
        let stops = [1.0, -1.0].map(|amount| Stop::at(Place::at(0.0, 0.0)).loading(load(amount)));
        let task = Task::new(TaskSpec::new(TaskId::from_u128(1), stops.into())).unwrap();
        let held = Held::new(Arc::new(task), Epoch::ZERO, NodeId::default(), Time::ZERO);
        assert!(!held.fits(load(2.0), load(1.0)));
        assert!(held.going_on_after(1).fits(load(3.0), load(1.0)));
    }
}
