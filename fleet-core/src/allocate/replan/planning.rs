//! The long computations on a plan, as a value that advances in short steps.
//!
//! It owns all that it reads, so it can pause between two steps, and go on in a later call, on another thread or on a
//! scheduler. Its result does not depend on where it has paused.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};

use super::backlog::Backlog;
use super::extend::{Extending, Extension};
use super::groups::{Effort, GroupSearch};
use super::sequence::{Sequence, Sequencing};
use super::snapshot::{Building, Snapshot};
use super::{Change, PLACING, Replanner};
use crate::allocate::search::Rounds;
use crate::computation::Computation;
use crate::ids::RobotId;
use crate::sorted::SortedSet;
use crate::time::UtcTime;
use crate::travel::{HeldUp, StandIns};

/// The auction of a revision has at most this many tasks that fit at the end of no route, and at most this many pairs
/// of such a task and a robot. The next revision takes further ones.
const HOMELESS: usize = 500;
const HOMELESS_PAIRS: usize = 25_000;

/// A plan, what is still to be done with it, and what has come of the stages so far.
#[derive(Clone)]
pub(crate) struct Planning {
    pub(crate) plan: Replanner,
    pub(crate) sequence: Sequence,
    /// What the routes were first filled with, and whether more tasks were homeless than that names.
    pub(crate) extension: Extension,
    pub(crate) has_more_homeless: bool,
    /// The awards of the auction.
    pub(crate) changes: Vec<Change>,
    /// The robots that need no further search.
    pub(crate) searched: SortedSet<RobotId>,
    now: UtcTime,
    backlog: Option<Arc<Backlog>>,
    stages: VecDeque<Stage>,
    /// The holdups of the moment at which it began.
    stand_ins: StandIns,

    steps: u64,
}

#[derive(Clone)]
enum Stage {
    Teams(Box<Sequencing>),
    Build(Building),
    /// Measures what holds up the task of the backlog with this index, and the later ones.
    MindTraffic(usize),
    Fill(Option<Extending>),
    /// Lets the homeless task with this index wait in the plan, and the later ones.
    Admit(usize),
    Auction,
    Choose(RobotId, Effort),
    Search(GroupSearch),
    Refill(Option<Extending>),
}

impl Planning {
    /// Builds the plan of `snapshot`. With a `backlog`, it fills the routes from that. Then it auctions what waits.
    pub(crate) fn new(snapshot: Snapshot, backlog: Option<Backlog>, stand_ins: StandIns) -> Self {
        let now = snapshot.now;
        let (plan, building) = Building::new(snapshot);
        let mut stages = VecDeque::from([Stage::Build(building)]);
        if let Some(backlog) = &backlog {
            if backlog.change.is_some() {
                stages.push_back(Stage::MindTraffic(0));
            }
            stages.extend([Stage::Fill(None), Stage::Admit(0)]);
        }
        stages.push_back(Stage::Auction);
        Planning {
            plan,
            sequence: Sequence::default(),
            extension: Extension::default(),
            has_more_homeless: false,
            changes: Vec::new(),
            searched: SortedSet::new(),
            now,
            backlog: backlog.map(Arc::new),
            stages,
            stand_ins,

            steps: 0,
        }
    }

    /// Before all else it plans the teams.
    pub(crate) fn begin_with(&mut self, teams: Sequencing) {
        self.stages.push_front(Stage::Teams(Box::new(teams)));
    }

    /// Afterwards it searches the group around the robot `middle`.
    pub(crate) fn then_search_around(&mut self, middle: RobotId, effort: Effort) {
        self.stages.push_back(Stage::Choose(middle, effort));
    }

    /// Afterwards it does this search of its plan.
    pub(crate) fn then_search(&mut self, search: GroupSearch) {
        self.stages.push_back(Stage::Search(search));
    }

    /// Afterwards it fills the routes again if one is empty, because a search may take a robot's last task.
    pub(crate) fn then_refill(&mut self) {
        self.stages.push_back(Stage::Refill(None));
    }

    /// Returns whether that was the last step of `stage`.
    fn step(&mut self, stage: &mut Stage, travel: &mut HeldUp<'_>) -> bool {
        match stage {
            Stage::Teams(sequencing) => {
                let Some((sequence, tasks)) = sequencing.step(travel) else {
                    return false;
                };
                if let Some(Stage::Build(building)) = self.stages.front_mut() {
                    building.leave_out(&tasks, &sequence.kept);
                }
                if let Some(backlog) = self.backlog.as_mut().map(Arc::make_mut) {
                    travel.charge(PLACING / 10 * backlog.entries.len() as u32);
                    backlog
                        .entries
                        .retain(|entry| !tasks.contains(&entry.one.task.id()));
                }
                self.sequence = sequence;
                true
            }
            Stage::Build(building) => building.step(&mut self.plan, travel),
            Stage::MindTraffic(next) => {
                *next += 1;
                let backlog = self.backlog.as_mut().map(Arc::make_mut);
                !backlog.is_some_and(|backlog| backlog.measure_holdup(*next - 1, travel))
            }
            Stage::Fill(extending) => {
                if extending.is_none() {
                    self.plan.forget_unheld();
                }
                let extension = self.extend(extending, travel);
                extension.map(|extension| self.keep(extension)).is_some()
            }
            Stage::Admit(next) => {
                let Some(one) = self.extension.homeless.get(*next) else {
                    return true;
                };
                travel.charge(PLACING);
                self.plan.admit(one, travel);
                *next += 1;
                false
            }
            Stage::Auction => {
                travel.charge(PLACING / 4 * self.plan.tasks.len() as u32);
                self.changes = self.plan.replan(self.now, &mut Rounds(0), travel);
                true
            }
            Stage::Choose(middle, effort) => {
                *stage = Stage::Search(self.plan.group_search(*middle, *effort, travel));
                false
            }
            Stage::Search(search) => {
                let is_done = search.step(&mut self.plan, travel);
                if is_done {
                    self.searched.extend(search.searched().iter().copied());
                }
                is_done
            }
            Stage::Refill(extending) => {
                let is_needed =
                    extending.is_some() || self.plan.seats.iter().any(|seat| seat.schedule.is_empty());
                !is_needed || self.extend(extending, travel).is_some()
            }
        }
    }

    fn extend(&mut self, extending: &mut Option<Extending>, travel: &mut HeldUp<'_>) -> Option<Extension> {
        let Some(backlog) = &self.backlog else {
            return Some(Extension::default());
        };
        let extending = extending.get_or_insert_with(|| Extending::new(&self.plan, backlog.clone(), travel));
        extending.step(&mut self.plan, travel)
    }

    /// What fits at the end of no route may fit between other tasks.
    fn keep(&mut self, mut extension: Extension) {
        let most = (HOMELESS_PAIRS / self.plan.seats.len().max(1)).clamp(1, HOMELESS);
        self.has_more_homeless = extension.homeless.len() > most;
        extension.homeless.truncate(most);
        self.extension = extension;
    }
}

impl Computation for Planning {
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool {
        travel.swap(&mut self.stand_ins);
        while let Some(mut stage) = self.stages.pop_front() {
            self.steps += 1;
            if !self.step(&mut stage, travel) {
                self.stages.push_front(stage);
            }
            if travel.is_spent() {
                break;
            }
        }
        travel.swap(&mut self.stand_ins);
        self.stages.is_empty()
    }
}

/// The steps are the same for the same inputs, so the plan and their number tell how far it has come.
impl PartialEq for Planning {
    fn eq(&self, other: &Self) -> bool {
        (self.steps, &self.plan) == (other.steps, &other.plan)
    }
}

impl Eq for Planning {}

impl Hash for Planning {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.steps, &self.plan).hash(state);
    }
}

impl fmt::Debug for Planning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Planning")
            .field("steps", &self.steps)
            .field("stages", &self.stages.len())
            .finish_non_exhaustive()
    }
}
