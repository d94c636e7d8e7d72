//! Switches one robot between prepared placements, by its measured links.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::time::Duration;

use super::answer::{Assignment, Loss, Placement};
use crate::sorted::SortedMap;
use crate::time::Time;

/// How long a link must stay bad, or good, before a [`Follower`] acts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Hysteresis {
    /// Time until the robot leaves a server. Default: 1 s.
    pub degrade: Duration,
    /// Time until the robot returns. Default: 10 s.
    pub restore: Duration,
}

impl Default for Hysteresis {
    fn default() -> Self {
        Hysteresis {
            degrade: Duration::from_secs(1),
            restore: Duration::from_secs(10),
        }
    }
}

/// Says where the components of one robot run now. It looks fallbacks up, and never solves.
///
/// A link is good enough for a component while its round trip is within the component's own bound.
///
/// A robot cannot tell a lost link from a lost server. So it prefers the fallback for the server, which has room for
/// all robots. If each fallback for a single fault needs a bad server, the robot works as if it had no link.
#[derive(Clone, Debug)]
pub struct Follower {
    /// Best first. The last one needs no server.
    plans: Vec<(Option<Loss>, Vec<Assignment>)>,
    current: usize,
    /// The planned round trip to each server.
    servers: SortedMap<String, Duration>,
    /// For each server, and each component that a plan puts there.
    links: SortedMap<(String, String), Link>,
    hysteresis: Hysteresis,
}

#[derive(Clone, Debug)]
struct Link {
    bound: Duration,
    is_good: bool,
    /// Since when all measurements have contradicted `is_good`.
    doubted: Option<Time>,
}

impl Follower {
    /// Starts with the planned placement of `robot`. `None` means that the site has no such robot.
    pub fn new(placement: &Placement, robot: &str, hysteresis: Hysteresis) -> Option<Self> {
        let round_trips = placement.round_trips.get(robot)?;
        let is_own = |assignment: &&Assignment| assignment.robot.as_deref() == Some(robot);
        let planned = placement.decisions.iter().map(|decision| &decision.assignment);
        let planned: Vec<Assignment> = planned.filter(is_own).cloned().collect();
        let (mut plans, own_end) = (vec![(None, planned.clone())], Loss::Machine(robot.into()));
        for fallback in placement
            .fallbacks
            .iter()
            .filter(|fallback| fallback.loss != own_end)
        {
            let moves: Vec<&Assignment> = fallback.moves.iter().filter(is_own).collect();
            if !moves.is_empty() {
                let moved = |old: &Assignment| {
                    moves
                        .iter()
                        .copied()
                        .find(|new| new.component == old.component)
                        .unwrap_or(old)
                        .clone()
                };
                plans.push((Some(fallback.loss.clone()), planned.iter().map(moved).collect()));
            }
        }
        let link = |assignment: &Assignment| {
            let link = Link {
                bound: *placement.bounds.get(&assignment.component)?,
                is_good: true,
                doubted: None,
            };
            Some(((assignment.server()?.into(), assignment.component.clone()), link))
        };
        let links: SortedMap<(String, String), _> =
            plans.iter().flat_map(|(_, plan)| plan).filter_map(link).collect();
        let planned = |(server, _): &(String, String)| Some((server.clone(), *round_trips.get(server)?));
        Some(Follower {
            plans,
            current: 0,
            servers: links.keys().filter_map(planned).collect(),
            links,
            hysteresis,
        })
    }

    /// Returns the servers to measure, each with its planned round trip.
    pub fn servers(&self) -> impl Iterator<Item = (&str, Duration)> {
        self.servers
            .iter()
            .map(|(name, planned)| (name.as_str(), *planned))
    }

    /// Measures each server with `round_trip`, which returns `None` for a server that does not answer. Call this
    /// regularly. Returns whether the robot has switched to another placement.
    pub fn observe(&mut self, now: Time, mut round_trip: impl FnMut(&str) -> Option<Duration>) -> bool {
        let measured: SortedMap<_, _> = self
            .servers
            .keys()
            .filter_map(|name| Some((name, round_trip(name)?)))
            .collect();
        for ((server, _), link) in &mut self.links {
            let is_good = measured
                .get(server)
                .is_some_and(|measured| *measured <= link.bound);
            let wait = if is_good {
                self.hysteresis.restore
            } else {
                self.hysteresis.degrade
            };
            if is_good == link.is_good || now.since(*link.doubted.get_or_insert(now)) >= wait {
                (link.is_good, link.doubted) = (is_good, None);
            }
        }
        let works = |plan: &[Assignment]| {
            plan.iter()
                .filter_map(|one| self.link(one))
                .all(|link| link.is_good)
        };
        let best = self
            .plans
            .iter()
            .position(|(_, plan)| works(plan))
            .unwrap_or(self.current);
        core::mem::replace(&mut self.current, best) != best
    }

    /// `None` unless the instance runs on a server.
    fn link(&self, assignment: &Assignment) -> Option<&Link> {
        self.links
            .get(&(assignment.server()?.into(), assignment.component.clone()))
    }

    /// Returns whether the link to `server` counts as good, for all components that the best plan with this server puts
    /// there.
    pub fn is_good(&self, server: &str) -> bool {
        self.links_to(server)
            .is_some_and(|mut links| links.all(|link| link.is_good))
    }

    /// Returns the longest round trip with which the link to `server` [is good](Self::is_good). `None` if no plan uses
    /// the server, or its components have no bound.
    pub fn bound(&self, server: &str) -> Option<Duration> {
        let bound = self.links_to(server)?.map(|link| link.bound).min();
        bound.filter(|bound| *bound < Duration::from_micros(u64::MAX))
    }

    fn links_to<'a>(&'a self, server: &'a str) -> Option<impl Iterator<Item = &'a Link>> {
        let is_there = move |assignment: &&Assignment| assignment.server() == Some(server);
        let (_, plan) = self
            .plans
            .iter()
            .find(|(_, plan)| plan.iter().any(|one| is_there(&one)))?;
        Some(
            plan.iter()
                .filter(is_there)
                .filter_map(|assignment| self.link(assignment)),
        )
    }

    /// Returns the loss whose fallback is in use. `None` means that everything runs as planned.
    pub fn loss(&self) -> Option<&Loss> {
        self.plans[self.current].0.as_ref()
    }

    /// Returns where the robot's components run now.
    pub fn current(&self) -> &[Assignment] {
        &self.plans[self.current].1
    }

    /// Returns where the robot's components run without a fault.
    pub fn planned(&self) -> &[Assignment] {
        &self.plans[0].1
    }
}
