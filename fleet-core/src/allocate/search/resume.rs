//! The state from which a search goes on with a plan that the caller gives.

use alloc::format;

use super::Solution;
use super::charge::Charge;
use super::model::{Model, NONE, Terms};
use super::spec::wrong;
use super::state::State;
use crate::invalid::Invalid;

impl State {
    /// The routes of a plan, and all else absent.
    pub(super) fn of(model: &Model, plan: &Solution) -> Result<Self, Invalid> {
        let mut state = State::new(model);
        let routes = &plan.routes;
        let named = |robot: usize| format!("routes[{robot}]");
        if routes.len() != model.robots.len() {
            return Err(wrong("routes", "must be one for each robot"));
        }
        // Nobody takes a dock that another one has in the plan.
        for (robot, charges) in plan.charges.iter().enumerate() {
            let known = |charge: &Charge| (charge.charger as usize) < model.chargers.len();
            if robot >= routes.len() || !charges.iter().all(known) {
                return Err(wrong("charges", "must be at chargers that there are"));
            }
            state.docks.book(robot as u32, charges.iter().copied());
        }
        if model.has_chargers() {
            state.given.clone_from(&plan.charges);
        }
        for (robot, route) in routes.iter().enumerate() {
            for (task, which) in route {
                let known = model.tasks.get(*task as usize).filter(|terms| {
                    let stops = if terms.second == NONE { 1 } else { 2 };
                    *which < stops
                });
                let Some(terms) = known else {
                    return Err(wrong(named(robot), "must visit stops of tasks that there are"));
                };
                let stop = terms.first + which;
                let before = *which == 0 || state.route_of[terms.first as usize] == robot as u32;
                if state.route_of[stop as usize] != NONE || !before {
                    return Err(wrong(named(robot), "must visit each stop once, the pickup first"));
                }
                if !model.is_able(robot, *task) {
                    return Err(wrong(
                        named(robot),
                        "must not have tasks that the robot is not able to do",
                    ));
                }
                state.route_of[stop as usize] = robot as u32;
                state.routes[robot].stops.push(stop);
            }
            state.changed(model, robot as u32);
        }
        let visited = |stop: u32| state.route_of[stop as usize] != NONE;
        let half = |terms: &Terms| terms.second != NONE && visited(terms.first) && !visited(terms.second);
        if model.tasks.iter().any(half) {
            return Err(wrong("routes", "must visit the delivery of each pickup"));
        }
        let absent = (0..model.tasks.len() as u32).filter(|task| !visited(model.tasks[*task as usize].first));
        state.absent = absent.collect();
        if !state.is_linked_well(model) {
            return Err(wrong(
                "routes",
                "must have all that a task waits for and begins with",
            ));
        }
        if !model.links.is_empty() && !state.settle(model) {
            return Err(wrong("routes", "must not wait for each other"));
        }
        let kept = |robot: &usize| state.routes[*robot].is_kept(model, *robot);
        if let Some(robot) = (0..routes.len()).find(|robot| !kept(robot)) {
            let rules = "must keep stops, windows, shift, capacity and charge";
            return Err(wrong(named(robot), rules));
        }
        state.given.clear();
        Ok(state)
    }
}
