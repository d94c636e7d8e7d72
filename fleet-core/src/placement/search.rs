//! Finds good hosts: a greedy start, large neighbourhood search, then branch and bound over everything.

use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::state::{Choice, Cost, Host, State};
use crate::sorted::Sort;

/// How much a search may work.
#[derive(Clone, Copy)]
pub(super) struct Effort {
    /// Neighbourhoods for each instance that lacks its best choice.
    rounds: usize,
    /// Steps of the search over all instances.
    steps: u32,
}

pub(super) const PLAN: Effort = Effort {
    rounds: 6,
    steps: 2_000_000,
};
pub(super) const FALLBACK: Effort = Effort {
    rounds: 2,
    steps: 5_000,
};

/// Most instances of a search over all of them.
const EXACT: usize = 48;
/// Instances of one neighbourhood.
const NEIGHBOURS: usize = 7;
/// Steps for one neighbourhood.
const STEPS: u32 = 300;
/// Random instances that are considered for one neighbourhood.
const DRAWS: usize = 64;

/// An instance that the search may move.
struct Variable {
    index: usize,
    choices: Vec<Choice>,
}

impl Variable {
    fn cost(&self, state: &State<'_>) -> Cost {
        let chosen = self
            .choices
            .iter()
            .filter(|(_, host)| *host == state.hosts[self.index]);
        chosen.map(|(cost, _)| *cost).sum()
    }

    fn has_best(&self, state: &State<'_>) -> bool {
        self.cost(state) == self.choices[0].0
    }
}

/// Places the instances `free`, given in ascending order. Returns whether the result is proven to be the best.
pub(super) fn optimise(state: &mut State<'_>, free: &[usize], effort: Effort) -> bool {
    let before: Vec<_> = free.iter().map(|index| state.hosts[*index]).collect();
    free.iter().for_each(|index| state.set(*index, None));
    let variables: Vec<_> = free
        .iter()
        .map(|index| fitting(state, *index, &state.choices(*index)))
        .collect();
    let all: Vec<_> = variables.iter().collect();
    // Shared instances are large, and find no room once the small ones are spread out. But they can be less important.
    let starts = [false, true].map(|shared_first| {
        assign(state, &all, &before);
        fill(state, &all, shared_first);
        snapshot(state, &all)
    });
    assign(state, &all, &starts[usize::from(starts[1].0 < starts[0].0)].1);
    let mut random = Xoshiro256PlusPlus::seed_from_u64(0);
    for _ in 0..effort.rounds {
        for centre in &variables {
            if !centre.has_best(state) {
                let part = neighbourhood(state, &variables, centre, &mut random);
                improve(state, &part, STEPS);
            }
        }
    }
    all.iter().all(|variable| variable.has_best(state))
        || (all.len() <= EXACT && improve(state, &all, effort.steps))
}

/// A stopped instance with those of `choices` that fit now.
fn fitting(state: &mut State<'_>, index: usize, choices: &[Choice]) -> Variable {
    let fits = |(_, host): &Choice| host.is_none_or(|host| state.fits(index, host).is_ok());
    Variable {
        index,
        choices: choices.iter().copied().filter(fits).collect(),
    }
}

fn snapshot(state: &State<'_>, variables: &[&Variable]) -> (Cost, Vec<Option<Host>>) {
    let hosts = variables.iter().map(|variable| state.hosts[variable.index]);
    (
        variables.iter().map(|variable| variable.cost(state)).sum(),
        hosts.collect(),
    )
}

fn assign(state: &mut State<'_>, variables: &[&Variable], hosts: &[Option<Host>]) {
    for (variable, host) in variables.iter().zip(hosts) {
        state.set(variable.index, *host);
    }
}

/// Gives each stopped instance its cheapest host. Ties go to the emptiest machine, which leaves room for fallbacks.
fn fill(state: &mut State<'_>, variables: &[&Variable], shared_first: bool) {
    let mut stopped = variables.to_vec();
    stopped.retain(|variable| state.hosts[variable.index].is_none());
    stopped.order_by_key(|variable| {
        let instance = &state.model.instances[variable.index];
        let waits = shared_first && instance.robot.is_some();
        (
            waits,
            instance.component.safety as u8,
            variable.choices.len(),
            Reverse(instance.needs),
        )
    });
    for Variable { index, choices } in stopped {
        let choices = fitting(state, *index, choices).choices.into_iter();
        let best = choices
            .min_by_key(|(cost, host)| (*cost, Reverse(host.map(|host| state.headroom(*index, host)))));
        state.set(*index, best.and_then(|(_, host)| host));
    }
}

/// `centre`, some other instances of its robot, and some instances on a machine that `centre` would prefer.
fn neighbourhood<'v>(
    state: &State<'_>,
    variables: &'v [Variable],
    centre: &'v Variable,
    random: &mut Xoshiro256PlusPlus,
) -> Vec<&'v Variable> {
    // Drawn as `u32`, so that machines of all word sizes find the same placement.
    let mut draw = |below: usize| random.random_range(0..below as u32) as usize;
    let machine = |host: Option<Host>| host.map(|host| host.machine);
    let better = centre
        .choices
        .partition_point(|(cost, _)| *cost < centre.cost(state));
    let wanted = machine(centre.choices[draw(better)].1);
    let robot = state.model.instances[centre.index].robot;
    let owned = robot.iter().flat_map(|robot| &state.model.owned[*robot]);
    let mut own: Vec<usize> = owned
        .filter_map(|index| variables.binary_search_by_key(index, |other| other.index).ok())
        .collect();
    let rivals = (0..DRAWS).map(|_| draw(variables.len()));
    let mut others: Vec<usize> = rivals
        .filter(|k| machine(state.hosts[variables[*k].index]) == wanted)
        .take(NEIGHBOURS / 2 + 1)
        .collect();
    while !own.is_empty() {
        others.push(own.swap_remove(draw(own.len())));
    }
    let mut part = vec![centre];
    for other in others.into_iter().map(|k| &variables[k]) {
        if part.len() < NEIGHBOURS && part.iter().all(|known| known.index != other.index) {
            part.push(other);
        }
    }
    part
}

/// Looks for cheaper hosts of `variables`. Returns whether the search was complete within `steps`.
fn improve(state: &mut State<'_>, variables: &[&Variable], steps: u32) -> bool {
    let (cost, hosts) = snapshot(state, variables);
    variables
        .iter()
        .for_each(|variable| state.set(variable.index, None));
    let open: Vec<_> = variables
        .iter()
        .map(|variable| fitting(state, variable.index, &variable.choices))
        .collect();
    let mut bounds = vec![Cost::default(); open.len() + 1];
    for k in (0..open.len()).rev() {
        bounds[k] = bounds[k + 1] + open[k].choices[0].0;
    }
    let mut search = BranchAndBound {
        variables: &open,
        bounds,
        cost,
        hosts,
        steps,
    };
    search.descend(state, 0, Cost::default());
    assign(state, variables, &search.hosts);
    search.steps > 0
}

struct BranchAndBound<'v> {
    variables: &'v [Variable],
    /// The least cost of the variables from each depth on.
    bounds: Vec<Cost>,
    /// The cost of `hosts`.
    cost: Cost,
    /// The best solution so far.
    hosts: Vec<Option<Host>>,
    steps: u32,
}

impl BranchAndBound<'_> {
    fn descend(&mut self, state: &mut State<'_>, depth: usize, spent: Cost) {
        let Some(Variable { index, choices }) = self.variables.get(depth) else {
            self.cost = spent;
            self.hosts = self
                .variables
                .iter()
                .map(|variable| state.hosts[variable.index])
                .collect();
            return;
        };
        for (cost, host) in choices {
            if self.steps == 0 || spent + *cost + self.bounds[depth + 1] >= self.cost {
                return;
            }
            self.steps -= 1;
            if host.is_none_or(|host| state.put(*index, host).is_ok()) {
                self.descend(state, depth + 1, spent + *cost);
                state.set(*index, None);
            }
        }
    }
}
