//! Leads a robot to its goal in steps, so that it never waits while it is in a resource.

use alloc::vec::Vec;

use super::way::{Needs, Ways, is_near};
use super::{Grant, Move, Resource};
use crate::ids::TaskId;
use crate::place::Place;
use crate::planted::{self, Bug};
use crate::travel::Travel;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Guide {
    /// The free floor where the robot last stood.
    outside: Option<Place>,
    /// Places that the robot can leave its resources by, the best first.
    exits: Vec<Place>,
    /// Whether the robot has moved since it got its resources.
    has_entered: bool,
    /// Where the robot asked for its resources, and for which task.
    asked: Option<(Place, Option<TaskId>)>,
    /// Whether the robot leaves the resources that it stands in, before it goes on to its goal.
    makes_room: bool,
}

pub(crate) struct Situation<'a> {
    pub(crate) resources: &'a [Resource],
    pub(crate) here: Place,
    pub(crate) goal: Option<Place>,
    pub(crate) task: Option<TaskId>,
    pub(crate) held: Option<&'a Grant>,
    /// The charger that the robot holds to charge there.
    pub(crate) charger: Option<&'a Grant>,
    /// Whether the robot has waited long for a resource that it does not stand in.
    pub(crate) has_waited: bool,
}

pub(crate) struct Step {
    /// What the robot does when it has its resources.
    pub(crate) then: Move,
    /// The robot releases what it holds, and asks for these. `None` if it keeps what it holds.
    pub(crate) needs: Option<Needs>,
    /// Whether the step ends at a goal in a resource.
    pub(crate) stays: bool,
}

impl Guide {
    /// `None` if the map has no path, so that nobody knows what the way needs.
    pub(crate) fn step(&mut self, situation: &Situation<'_>, travel: &mut dyn Travel) -> Option<Step> {
        let &Situation {
            resources,
            here,
            goal,
            task,
            held,
            charger,
            has_waited,
        } = situation;
        let holds = |k: &usize| held.is_some_and(|grant| grant.slot(&resources[*k].name).is_some());
        let held: Needs = (0..resources.len()).filter(holds).collect();
        let is_inside = held.iter().any(|k| resources[*k].covers(here));
        let stops: Vec<Place> = goal.into_iter().chain(is_inside.then_some(here)).collect();
        let charger =
            charger.and_then(|grant| resources.iter().position(|it| grant.slot(&it.name).is_some()));
        let mut ways = Ways::new(resources, &stops, charger, travel);
        let is_in_the_way = resources.iter().any(|resource| resource.covers(here));
        if !is_in_the_way {
            self.outside = Some(here);
        }
        self.has_entered |= self.asked.is_some_and(|(place, _)| !is_near(place, here));

        // A body keeps its place without a lease, so two that wait for each other's place would wait for ever.
        self.makes_room = is_in_the_way && (self.makes_room || has_waited);
        let room = self
            .makes_room
            .then(|| ways.step_aside(here, self.outside))
            .flatten();
        let goal = goal.filter(|_| room.is_none());

        // An idle robot leaves. If it finds no way out, it holds the region that it blocks.
        let aside = || {
            is_in_the_way.then(|| {
                ways.way_out(here, self.outside)
                    .or(here.point().map(Place::Point))
            })?
        };
        let Some(target) = goal.or(room).or_else(aside) else {
            return Some(Step {
                then: Move::Direct,
                needs: Some(Needs::new()),
                stays: false,
            });
        };
        let halt = ways.next_halt(here, target);
        let mut needs = ways.between(here, halt)?;
        let stays = !ways.at(halt).is_empty();
        let exit = stays.then(|| ways.way_out(halt, self.outside)).flatten();
        needs.extend(exit.and_then(|exit| ways.between(halt, exit)).unwrap_or_default());
        // Behind a resource the robot must ask again even at its goal, because that releases the resource.
        let is_last = match goal {
            Some(goal) => halt == goal && (stays || needs.is_empty() || is_near(here, goal)),
            None => halt == here,
        };
        let then = if is_last { Move::Direct } else { Move::Via(halt) };

        // Each task queues for itself. Otherwise a robot with many tasks in one bay would keep the bay.
        let is_same_task = self.asked.is_some_and(|(_, asked_for)| asked_for == task);
        let may_keep = if is_inside {
            is_same_task || !stays
        } else {
            !self.has_entered
        };
        if may_keep && !needs.is_empty() && needs.is_subset(&held) {
            self.exits = [exit, self.outside, Some(halt)].into_iter().flatten().collect();
            return Some(Step {
                then,
                needs: None,
                stays,
            });
        }
        if let Some(then) = is_inside.then(|| self.back_out(here, &held, &mut ways)).flatten() {
            return Some(Step {
                then,
                needs: None,
                stays: false,
            });
        }
        (self.asked, self.has_entered) = (Some((here, task)), false);
        self.exits = exit.into_iter().chain([halt]).collect();
        Some(Step {
            then,
            needs: Some(needs),
            stays,
        })
    }

    /// How the robot gets out with the resources that it holds.
    fn back_out(&self, here: Place, held: &Needs, ways: &mut Ways<'_>) -> Option<Move> {
        if planted::is(Bug::HoldAndWait) {
            return Some(Move::Wait);
        }
        let mut exits = self.exits.iter().copied().filter(|exit| !is_near(*exit, here));
        exits
            .find(|exit| ways.is_within(here, *exit, held))
            .map(Move::Via)
    }
}
