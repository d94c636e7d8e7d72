//! The ways of bodies without traffic control.

use fleet_core::Robot;
use fleet_core::sim::{BodyModel, Setup};
use fleet_maps::QuickWays;

use crate::scenario::{Floor, Site};

/// Lets the bodies of `setup` drive as sensible robots would. Their nodes ask for resources along the same lines.
pub(in crate::simulate) fn with_quick_ways(
    mut setup: Setup,
    floor: &Floor,
    site: Option<&Site>,
    bodies: Option<BodyModel>,
) -> Setup {
    let mut ways = match (site, floor.map()) {
        (Some(site), _) => QuickWays::new(setup.travel, site.map()).counting_from(site.corner()),
        (None, Some(grid)) if bodies.is_some() => QuickWays::of_grid(setup.travel, grid),
        // The shortest way is the quickest.
        _ => return setup,
    };
    if let Some(model) = bodies {
        // All robots of a simulation share one map.
        let speed = setup.robots.iter().map(Robot::speed).sum::<f64>() / setup.robots.len().max(1) as f64;
        ways = ways.with_dynamics(model.dynamics(), speed);
    }
    setup.travel = Box::new(ways.with_resources(&setup.config.resources));
    setup
}
