//! Putting tasks back, each where it costs least; now and then not looking at a gap.
//!
//! Greedy insertion with blinks (Christiaens & Vanden Berghe 2020).

use super::insert::{Blink, Orders, best, price};
use super::model::{Model, NONE};
use super::state::State;
use super::team::place_team;
use crate::random::Random;

/// Of the tasks that were absent before a round, it tries to put back this many.
const SOME: usize = 15;

/// Puts absent tasks back where they fit. Returns `false` as soon as the routes cost `limit` or more, because further
/// tasks make them no cheaper. Then the caller must undo the round.
pub(super) fn recreate(
    state: &mut State,
    model: &Model,
    orders: &mut Orders,
    limit: f64,
    random: &mut Random,
) -> bool {
    let mut tasks = core::mem::take(&mut state.absent);
    // Of the many that were absent before, some at a time.
    let ruined = state.removed.min(tasks.len());
    let before = tasks.len() - ruined;
    let rest = &mut orders.rest;
    rest.clear();
    if before > SOME {
        for k in 0..SOME {
            tasks.swap(k, k + random.below(before - k));
        }
        rest.extend(tasks.drain(SOME..before));
    }
    if model.weights.makespan > 0.0 && orders.near_starts.is_empty() {
        // All routes are to be over as early as can be; now and then only the last, for then others may get longer. In
        // large problems that only takes time.
        state.level = if random.below(8) > 0 { 0.0 } else { state.last() };
    }
    orders.sort(&mut tasks, random);
    model.links.sort(&mut tasks);
    // Some tasks are worth their cost only together. So in half of the rounds a task may cost more than its prize.
    let generous = if random.below(2) == 0 {
        1.0
    } else {
        1.0 + random.exponential()
    };
    let mut blink = Blink::new(random);
    let mut left = 0;
    let spare = limit - state.routes.iter().map(|route| route.cost).sum::<f64>() + state.added_cost();
    for k in 0..tasks.len() {
        if state.added_cost() >= spare {
            state.absent = tasks;
            return false;
        }
        let task = tasks[k];
        if !place(state, model, orders, task, generous, &mut blink) {
            tasks[left] = task;
            left += 1;
        }
    }
    tasks.truncate(left);
    tasks.append(&mut orders.rest);
    if !model.links.is_empty() {
        // Teams come in as a whole, also those of them who were not looked at.
        tasks.retain(|task| state.route_of[model.tasks[*task as usize].first as usize] == NONE);
    }
    state.absent = tasks;
    state.take_deprived(model);
    true
}

/// Puts a task where it costs least, unless it is better left out.
fn place(
    state: &mut State,
    model: &Model,
    orders: &mut Orders,
    task: u32,
    generous: f64,
    blink: &mut Blink<'_>,
) -> bool {
    if !model.links.team(task).is_empty() {
        return place_team(state, model, orders, task, generous, blink);
    }
    let linked = model.links.is_linked(task);
    if linked && !state.wait_for_others(model, task, f64::NEG_INFINITY) {
        return false;
    }
    let Some((route, gap)) = best(state, model, orders, task, &[], blink) else {
        return false;
    };
    if price(state, model, route, gap) >= model.tasks[task as usize].prize * generous {
        return false;
    }
    if !state.put(model, route, task, gap) {
        return false;
    }
    if linked {
        state.make_appointments(model, task);
    }
    true
}
