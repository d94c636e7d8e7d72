//! The teams that a sequence may have, in the order in which they get a place in it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use super::super::backlog::{Backlog, Class, Entry};
use crate::ids::{RobotId, TaskId};
use crate::sorted::{Sort, SortedMap};
use crate::standing::Urgency;
use crate::task::Task;
use crate::time::UtcTime;

/// At most this many single tasks join the teams. The routes are better at planning many.
const SINGLES: usize = 32;
/// Tasks that are submitted within this time count as equally old.
const TOGETHER: Duration = Duration::from_secs(2);

/// What the sequence is to go on from.
#[derive(Clone, Default)]
pub(crate) struct Earlier {
    /// The teams of the last sequence.
    pub(crate) order: Vec<TaskId>,
    /// The tasks of teams that robots hold and have not begun.
    pub(crate) held: Vec<(Arc<Task>, RobotId, Urgency)>,
    /// Open tasks that were committed a moment ago. A change of mind now would leave half a team with each crew.
    pub(crate) promised: SortedMap<TaskId, RobotId>,
}

#[derive(Clone)]
pub(super) struct Waiting {
    pub(super) name: TaskId,
    /// `None` if all its tasks have robots.
    pub(super) class: Option<Class>,
    pub(super) urgency: Urgency,
    pub(super) open: Vec<Arc<Entry>>,
    pub(super) held: Vec<(Arc<Task>, RobotId)>,
    pub(super) is_promised: bool,
    /// Its place in the last sequence.
    pub(super) place: Option<usize>,
}

impl Waiting {
    /// Whether robots have some of its tasks, or are about to. Then it comes before all others.
    pub(super) fn is_under_way(&self) -> bool {
        self.is_promised || !self.held.is_empty()
    }

    pub(super) fn tasks(&self) -> impl Iterator<Item = &Task> {
        let held = self.held.iter().map(|(task, _)| &**task);
        held.chain(self.open.iter().map(|entry| &*entry.one.task))
    }

    pub(super) fn is_for_later(&self, now: UtcTime) -> bool {
        self.tasks().any(|task| task.is_for_later(now))
    }
}

fn name_of(task: &Task, is_bound: bool) -> TaskId {
    match task.lead() {
        Some(lead) if is_bound => lead,
        _ => task.id(),
    }
}

/// Returns the teams, the first last.
///
/// Single tasks take the robots that teams need, so those of the same class join as teams of one, unless they are many.
/// Those that came after the teams do not, because a stream of them could pass a team again and again.
pub(super) fn teams(backlog: &Backlog, earlier: &Earlier) -> Vec<Waiting> {
    let places: SortedMap<TaskId, usize> = earlier.order.iter().copied().zip(0..).collect();
    let bound = || backlog.entries.iter().filter(|entry| entry.one.bound);
    let mut latest = SortedMap::<Class, UtcTime>::new();
    for entry in bound() {
        let since = latest.entry(entry.class).or_insert(entry.one.standing.since);
        *since = entry.one.standing.since.max(*since);
    }
    let mut room = bound().count().min(SINGLES);
    let (mut teams, mut numbers) = (Vec::<Waiting>::new(), SortedMap::new());
    let mut number_of = |name: TaskId, teams: &mut Vec<Waiting>| {
        *numbers.entry(name).or_insert_with(|| {
            teams.push(Waiting {
                name,
                class: None,
                urgency: Urgency::LEAST,
                open: Vec::new(),
                held: Vec::new(),
                is_promised: false,
                place: places.get(&name).copied(),
            });
            teams.len() - 1
        })
    };
    for (task, robot, urgency) in &earlier.held {
        let number = number_of(name_of(task, true), &mut teams);
        teams[number].urgency = teams[number].urgency.max(*urgency);
        teams[number].held.push((task.clone(), *robot));
    }
    for entry in &backlog.entries {
        let (task, is_bound) = (&entry.one.task, entry.one.bound);
        let is_promised = earlier.promised.contains_key(&task.id());
        // The rest of a team that has begun is late already, and a deadline may leave no time to wait for a turn.
        let is_plain = task.team().is_empty() && task.deadline().is_none() && !task.is_for_later(backlog.now);
        let is_no_later = |team: &UtcTime| entry.one.standing.since <= *team + TOGETHER;
        let joins = room > 0 && latest.get(&entry.class).is_some_and(is_no_later);
        if !(is_bound || (is_plain && (joins || is_promised || places.contains_key(&task.id())))) {
            continue;
        }
        room = room.saturating_sub(usize::from(!is_bound));
        let number = number_of(name_of(task, is_bound), &mut teams);
        let team = &mut teams[number];
        team.class = Some(team.class.map_or(entry.class, |class| class.with(entry.class)));
        team.urgency = team.urgency.max(entry.one.standing.urgency);
        team.is_promised |= is_promised;
        team.open.push(entry.clone());
    }
    teams.order_by_key(|team| {
        (
            team.held.is_empty(),
            !team.is_promised,
            Reverse(team.class),
            team.place.unwrap_or(usize::MAX),
        )
    });
    teams.reverse();
    teams
}
