//! Decides where software runs: on the robot, on an edge server or in the cloud.
//!
//! Describe a [`Site`], and [`solve`] it. The [`Placement`] says where each component runs and why. It also has a
//! [`Fallback`] for each machine and link that can fail. On each robot, a [`Follower`] switches between these by the
//! measured links, without solving again.
//!
//! ```
//! use fleet_core::placement::{Component, Layer, Link, Loss, Machine, Resources, Safety, Site, Tier, solve};
//!
//! let mut site = Site::default();
//! site.machines.push(Machine::new("robot-1", Tier::Robot, Resources::new(4.0, 8.0)));
//! site.machines.push(Machine::new("edge-1", Tier::Edge, Resources::new(16.0, 64.0)));
//! site.links.push(Link::new("robot-1", "edge-1", 0.005, 1_000.0));
//! let mut vision = Component::new(Layer::Cognition, Safety::Medium, Resources::new(8.0, 16.0));
//! vision.reduced = Some(Resources::new(1.0, 2.0));
//! site.components.insert("vision".into(), vision);
//!
//! let placement = solve(&site)?;
//! assert_eq!(placement.decisions[0].assignment.machine.as_deref(), Some("edge-1"));
//! let fallback = placement.fallback(&Loss::Machine("edge-1".into())).unwrap();
//! assert!(fallback.moves[0].reduced);
//! # Ok::<(), fleet_core::Invalid>(())
//! ```
//!
//! # What is best
//! Each goal counts before all later ones:
//! 1. the fewest stopped instances, from the highest [`Safety`] level down;
//! 2. the fewest reduced instances;
//! 3. in a fallback, the fewest moves;
//! 4. the least sum of positions in [`Component::tiers`];
//! 5. the least sum of round trips.
//!
//! # Method
//! The problem contains bin packing, so it is NP-hard. Branch and bound solves small sites exactly. Large sites get a
//! greedy placement, which the same search then improves, a few instances at a time. Work is counted in steps, so the
//! same site always gives the same placement. With a fixed number of servers, time grows about linearly with the robots.

mod answer;
mod fallback;
mod follow;
mod model;
mod network;
mod search;
mod site;
mod state;

use alloc::vec::Vec;

pub use answer::{Assignment, Decision, Fallback, Loss, Obstacle, Placement};
pub use follow::{Follower, Hysteresis};
pub use site::{Component, Flow, Layer, Link, Machine, Resources, Safety, Site, Tier};

use crate::invalid::{Invalid, Problem};
use model::Model;
use state::{Host, State};

/// Places the components of `site`, and prepares all fallbacks. Instances that fit nowhere are stopped, and their
/// [`Decision`] says why.
///
/// # Errors
/// Names the field that is wrong, or the robot that is too small for its safety-critical components.
pub fn solve(site: &Site) -> Result<Placement, Invalid> {
    let model = Model::new(site)?;
    let mut state = State::new(&model);
    let mut free = Vec::new();
    for (index, instance) in model.instances.iter().enumerate() {
        match instance.robot.filter(|_| instance.is_critical()) {
            None => free.push(index),
            Some(robot) => state.put(index, Host::full(robot)).map_err(|_| {
                let problem = Problem::Other("is too small for the safety-critical components");
                Invalid::new(&site.machines[robot].name, problem).within("machines")
            })?,
        }
    }
    let optimal = search::optimise(&mut state, &free, search::PLAN);
    let decisions = (0..model.instances.len()).map(|index| answer::decision(&mut state, index));
    Ok(Placement {
        decisions: decisions.collect(),
        fallbacks: fallback::prepare(&state),
        optimal,
        round_trips: answer::round_trips(&state),
        bounds: answer::bounds(&state),
    })
}
