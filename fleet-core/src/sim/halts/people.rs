//! The people of a storm, and the way of their orders to the witnesses.

use std::time::Duration;

use super::checks::{Checks, Scope};
use crate::halt::{Halt, HaltId, Resume};
use crate::orders::{Command, Order, Stage};
use crate::sim::draw::Random;
use crate::sim::storm::{LAST, Storm};
use crate::sim::world::Sim;
use crate::time::Time;

/// How long a witness's program asks its node about one copy of an order.
const PATIENCE: Duration = Duration::from_secs(4);

#[derive(Clone, Debug)]
pub(super) struct Plan {
    at: Time,
    scope: Scope,
    what: What,
    /// The slot of the observer that gets the order in place of the witnesses.
    laptop: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum What {
    Halt {
        is_locked: bool,
    },
    /// Ends one of the halts that the witnesses list.
    ResumeByName,
    /// Under a drawn id, by a client that first reads the halts.
    FreshResume,
    /// Under the caller's own id. The caller gives it again after the answer.
    KeyedResume {
        reads_halts: bool,
    },
}

impl Plan {
    pub(super) fn draw(storm: &Storm, random: &mut Random) -> Self {
        let is_site = random.chance(0.4);
        let robots = storm.robots.iter().map(|robot| robot.id());
        let robots = robots.filter(|_| is_site || random.chance(0.4)).collect();
        let what = match random.below(8) {
            0..3 => What::Halt {
                is_locked: random.chance(0.3),
            },
            3..5 => What::ResumeByName,
            5 => What::FreshResume,
            _ => What::KeyedResume {
                reads_halts: random.chance(0.5),
            },
        };
        Plan {
            at: random.moment(3.0, LAST),
            scope: Scope { is_site, robots },
            what,
            laptop: None,
        }
    }

    /// A locked halt of the site, given at this time at the `laptop`.
    pub(super) fn at_laptop(storm: &Storm, (laptop, at): (usize, Time)) -> Self {
        let robots = storm.robots.iter().map(|robot| robot.id()).collect();
        Plan {
            at,
            scope: Scope {
                is_site: true,
                robots,
            },
            what: What::Halt { is_locked: true },
            laptop: Some(laptop),
        }
    }
}

/// One copy of an order, on its way to a witness or there.
struct Delivery {
    plan: usize,
    order: Order,
    witness: usize,
    arrives: Time,
}

pub(super) struct People<'a> {
    plans: &'a [Plan],
    /// For each plan: when it is given next, how often it was, and whether it has an answer.
    next: Vec<Time>,
    attempts: Vec<u32>,
    is_answered: Vec<bool>,
    copies: Vec<Delivery>,
    random: Random,
}

impl<'a> People<'a> {
    pub(super) fn new(plans: &'a [Plan], seed: u64) -> Self {
        People {
            plans,
            next: plans.iter().map(|plan| plan.at).collect(),
            attempts: vec![0; plans.len()],
            is_answered: vec![false; plans.len()],
            copies: Vec::new(),
            random: Random::new(seed),
        }
    }

    pub(super) fn act(&mut self, sim: &mut Sim, checks: &mut Checks<'_>) {
        let now = sim.now();
        for plan in 0..self.plans.len() {
            if self.next[plan] <= now {
                self.give(plan, sim, checks);
            }
        }
        let mut copies = std::mem::take(&mut self.copies);
        copies.retain(|copy| {
            now < copy.arrives || (!self.deliver(copy, sim, checks) && now < copy.arrives + PATIENCE)
        });
        self.copies = copies;
    }

    /// Ends each halt that a witness lists. Returns whether all robots are free.
    pub(super) fn end_all(&mut self, sim: &mut Sim, checks: &mut Checks<'_>) -> bool {
        self.copies.clear();
        for witness in sim.witnesses.clone() {
            for halt in sim.slots[witness].node.halts() {
                checks.allow_by_name(halt.id());
                let order = Order {
                    commands: vec![Command::Resume(Resume::halts([halt.id()]))],
                    ..Order::default()
                };
                sim.with(witness, checks, |node, now, travel| {
                    node.give_order(now, &order, travel)
                });
            }
        }
        sim.nodes()
            .all(|node| !node.is_halted() && node.halts().is_empty())
    }

    fn give(&mut self, index: usize, sim: &Sim, checks: &mut Checks<'_>) {
        let Plan { scope, what, .. } = &self.plans[index];
        let (robots, seen) = (scope.robots.iter().copied(), self.read_halts(sim));
        (self.next[index], self.attempts[index]) = (Time::NEVER, self.attempts[index] + 1);
        let command = match *what {
            What::Halt { is_locked } => {
                checks.note_halt(index, scope, is_locked);
                let halt = if scope.is_site {
                    Halt::of_site()
                } else {
                    Halt::of_robots(robots)
                };
                Command::Halt(halt.by("anna", "a storm").locked(is_locked))
            }
            What::ResumeByName if seen.is_empty() => return,
            What::ResumeByName => {
                let name = self.random.pick(&seen);
                checks.allow_by_name(name);
                Command::Resume(Resume::halts([name]))
            }
            What::FreshResume | What::KeyedResume { .. } => {
                match self.attempts[index] {
                    1 => checks.allow(scope),
                    _ => checks.coverage.count("resume: given again", 1),
                }
                let resume = Resume::robots(robots);
                Command::Resume(if scope.is_site { resume.and_site() } else { resume })
            }
        };
        let order = Order {
            attempt: self.attempts[index],
            seen: (*what != What::KeyedResume { reads_halts: false }).then_some(seen),
            is_fresh: *what == What::FreshResume,
            ..Order::new(index as u64, command)
        };
        if let Some(laptop) = self.plans[index].laptop {
            checks
                .coverage
                .count("halt: given at a laptop that is cut off", 1);
            return self.copies.push(Delivery {
                plan: index,
                order,
                witness: laptop,
                arrives: sim.now(),
            });
        }
        for witness in sim.witnesses.iter().copied() {
            for _ in 0..self.random.below(4) {
                let longest = if self.random.chance(0.4) { 15.0 } else { 0.3 };
                let arrives = sim.now() + self.random.span(0.0, longest);
                self.copies.push(Delivery {
                    plan: index,
                    order: order.clone(),
                    witness,
                    arrives,
                });
            }
        }
    }

    /// The halts that the witnesses list, as far as they answer.
    fn read_halts(&mut self, sim: &Sim) -> Vec<HaltId> {
        let witnesses = sim.witnesses.iter().map(|witness| &sim.slots[*witness]);
        let answering = witnesses.filter(|slot| slot.up && self.random.chance(0.8));
        answering
            .flat_map(|slot| slot.node.halts())
            .map(|halt| halt.id())
            .collect()
    }

    /// Returns whether the witness has answered.
    fn deliver(&mut self, copy: &Delivery, sim: &mut Sim, checks: &mut Checks<'_>) -> bool {
        let Plan { scope, what, .. } = &self.plans[copy.plan];
        // The fleet cannot know when such an order was given, until it has stored it.
        if copy.order.seen.is_none() && !self.is_answered[copy.plan] {
            checks.allow(scope);
        }
        let progress = sim.with(copy.witness, checks, |node, now, travel| {
            node.give_order(now, &copy.order, travel)
        });
        let Some(progress) = progress else { return true };
        let is_done = progress.stage == Stage::Done && sim.slots[copy.witness].up;
        let is_first_answer = is_done && !std::mem::replace(&mut self.is_answered[copy.plan], true);
        if let Some(halt) = progress.outcome.given {
            checks.note_given(copy.plan, halt.id(), is_first_answer.then(|| sim.now()));
            if progress.stage != Stage::Done && sim.slots[copy.witness].up {
                checks.note_taken(copy.plan, sim);
            }
            checks.coverage.count(
                "halt: in force in a minority",
                (progress.stage == Stage::Alone).into(),
            );
        } else if is_first_answer && matches!(what, What::KeyedResume { .. }) {
            checks.coverage.count("resume: answered", 1);
            self.next[copy.plan] = sim.now() + self.random.span(0.0, 20.0);
        }
        is_done || progress.stage == Stage::Alone
    }
}
