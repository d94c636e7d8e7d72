//! Applies the [trouble](super::trouble) on the floor to the fleet's tasks and robots.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::holdup::{Holdup, Holdups};
use crate::ids::RobotId;
use crate::ledger::Phase;
use crate::membership::Member;
use crate::place::Place;
use crate::sorted::SortedSet;
use crate::task::Task;

/// One measurement looks at this many open tasks, and as many others.
const TASKS: usize = 256;

impl Facts {
    /// Measures what holds robots up on the ways to the tasks and the chargers. All plans of this node count that from now on.
    pub(crate) fn measure_trouble(&mut self, cx: &mut Context<'_>) {
        if !self.trouble.is_none() {
            let mut trouble = core::mem::take(&mut self.trouble);
            let open = self.records().filter(|record| self.is_free(record.task.id()));
            let taken = self.records().filter(|record| record.state.phase.is_owned());
            let tasks = open.take(TASKS).chain(taken.take(TASKS));
            let stops = tasks
                .flat_map(|record| record.task.stops())
                .map(|stop| stop.place);
            let most = most_stops(cx.config.limits.frame);
            let chargers = cx.config.docks().take(most / 4);
            let mut seen = SortedSet::new();
            let estimated = self.estimated.iter().filter(|(_, end)| cx.now.time <= *end);
            let stops = chargers.chain(estimated.map(|(stop, _)| *stop)).chain(stops);
            let stops: Vec<Place> = stops.filter(|stop| seen.insert(*stop)).collect();
            let starts = self.members.iter().map(|(_, member)| self.sets_out_from(member));
            cx.travel.charge(trouble.measure(&stops, starts, most));
            self.trouble = trouble;
        }
        cx.travel.replace(self.trouble.holdups().cloned());
    }

    /// While `task` is being estimated, its stops are measured as those of an open task are.
    pub(super) fn note_estimate(&mut self, task: &Task, cx: &Context<'_>) {
        let end = cx.now.time + cx.config.auction;
        let stops = task.stops().iter().map(|stop| (stop.place, end));
        let most = most_stops(cx.config.limits.frame) / 2;
        self.estimated = stops.chain(self.estimated.iter().copied()).take(most).collect();
    }

    /// Where a robot is, or where the task ends that it has begun.
    pub(super) fn sets_out_from(&self, member: &Member) -> Place {
        let mut holds = self.held_by(member);
        let begun = holds.find(|record| matches!(record.state.phase, Phase::Running(_)));
        let last = begun.and_then(|record| record.task.stops().last());
        last.map_or(member.robot().pose().place, |stop| stop.place)
    }

    /// What holds up `robot` if it does `task` next.
    pub(crate) fn holdup(&self, robot: RobotId, task: &Task, cx: &mut Context<'_>) -> Holdup {
        let explain = |member| {
            self.trouble
                .explain(self.sets_out_from(member), task.stops(), &mut cx.travel)
        };
        self.members.get(robot).map(explain).unwrap_or_default()
    }
}

/// With this many stops, holdups take at most a quarter of a `frame`. A place takes 17 bytes, and a number up to 3.
fn most_stops(frame: usize) -> usize {
    let bytes = |stops: &usize| (stops + 1) * (3 * 17 + 4 + 3 * stops);
    (0..=Holdups::MOST)
        .rfind(|stops| bytes(stops) <= frame / 4)
        .unwrap_or(0)
}
