//! Prepares what moves where after each single fault.

use alloc::vec::Vec;

use super::answer::{Assignment, Fallback, Loss};
use super::model::Model;
use super::network::{Fault, Network};
use super::search;
use super::state::State;
use crate::sorted::{Sort, SortedSet};

/// The fallbacks for machines, then for links, then for isolated robots. A follower prefers them in this order.
pub(super) fn prepare(planned: &State<'_>) -> Vec<Fallback> {
    let (model, start) = (planned.model, planned.for_fallbacks());
    let machines =
        (0..model.site.machines.len()).map(|k| (Fault::Machine(k), Loss::Machine(model.name(k).into())));
    let links = model
        .site
        .links
        .iter()
        .enumerate()
        .map(|(k, link)| (Fault::Link(k), Loss::Link(link.between.clone())));
    let robots = model
        .robots
        .iter()
        .map(|k| (Fault::Isolated(*k), Loss::Isolated(model.name(*k).into())));
    let faults = machines.chain(links).chain(robots);
    faults
        .map(|(fault, loss)| Fallback {
            loss,
            moves: moves(start.clone(), fault),
        })
        .collect()
}

/// The only robot that `fault` affects. Shared instances do not move for one robot of several.
fn affected_robot(model: &Model<'_>, fault: Fault) -> Option<usize> {
    let machines = match fault {
        Fault::None => return None,
        Fault::Link(link) => model.ends[link],
        Fault::Isolated(machine) | Fault::Machine(machine) => [machine; 2],
    };
    machines
        .into_iter()
        .find(|machine| model.is_robot(*machine) && model.robots.len() > 1)
}

fn moves(mut state: State<'_>, fault: Fault) -> Vec<Assignment> {
    let model = state.model;
    let mut free = SortedSet::new();
    for index in displace(&mut state, fault) {
        free.insert(index);
        // The robot's other instances may have to make room.
        let own = model.instances[index]
            .robot
            .iter()
            .flat_map(|robot| &model.owned[*robot]);
        free.extend(
            own.filter(|other| state.hosts[**other].is_some() && !model.instances[**other].is_critical()),
        );
    }
    let free: Vec<usize> = free.into_iter().collect();
    search::optimise(&mut state, &free, search::FALLBACK);
    let moved = free
        .into_iter()
        .filter(|index| state.hosts[*index] != state.planned(*index));
    moved.map(|index| Assignment::of(&state, index)).collect()
}

/// Applies `fault` to the network. Stops and returns the instances that cannot stay where they are.
fn displace(state: &mut State<'_>, fault: Fault) -> Vec<usize> {
    let model = state.model;
    let robot = affected_robot(model, fault);
    let mut affected = robot.map_or_else(
        || (0..model.instances.len()).collect(),
        |robot| model.owned[robot].clone(),
    );
    affected.iter().for_each(|index| state.set(*index, None));
    match robot {
        Some(robot) => state.network.attach(model, robot, fault),
        None => state.network = Network::new(model, fault),
    }
    affected.order_by_key(|index| model.instances[*index].component.safety as u8);
    affected.retain(|index| {
        let planned = state.planned(*index);
        planned.is_some_and(|host| {
            state
                .round_trip(*index, host.machine)
                .and_then(|_| state.put(*index, host))
                .is_err()
        })
    });
    affected
}
