//! Places 12 components of each robot on the robots, 4 edge servers and a cloud, with all fallbacks.

use std::hint::black_box;

use fleet_benches::{growth, median};
use fleet_core::placement::{Component, Flow, Layer, Link, Machine, Resources, Safety, Site, Tier, solve};

/// The edge servers have room for about half of what prefers them, so the search has work to do.
fn site(robots: u32) -> Site {
    let mut site = Site::default();
    for k in 0..robots {
        site.machines.push(Machine::new(
            &format!("robot-{k}"),
            Tier::Robot,
            Resources::new(6.0, 8.0),
        ));
    }
    for k in 0..5 {
        let (tier, share, latency, bandwidth) = match k {
            4 => (Tier::Cloud, 2.0, 0.05, 100.0),
            _ => (Tier::Edge, 1.0, 0.005, 1_000.0),
        };
        let (name, cores) = (format!("server-{k}"), share * f64::from(robots));
        site.links.extend(
            site.machines
                .iter()
                .map(|other| Link::new(&other.name, &name, latency, bandwidth)),
        );
        site.machines
            .push(Machine::new(&name, tier, Resources::new(cores, 2.0 * cores)));
    }
    for k in 0..12_u8 {
        let safety = [Safety::Critical, Safety::High, Safety::Medium, Safety::Low][usize::from(k / 3)];
        let needs = Resources::new(0.5 + 0.3 * f64::from(k % 4), 0.5 + 0.5 * f64::from(k % 5));
        let mut component = Component::new(Layer::Planning, safety, needs);
        component.rate = Some(if k < 6 { 50.0 } else { 10.0 });
        component.tiers = vec![Tier::Edge, Tier::Cloud, Tier::Robot];
        component.reduced = Some(Resources::new(0.4, 0.4));
        site.components.insert(format!("c{k}"), component);
        site.flows
            .push(Flow::new(&format!("c{}", k / 2), &format!("c{k}"), 20.0));
    }
    site
}

fn main() {
    let points = [25, 50, 100, 200, 1_000].map(|robots| {
        let site = site(robots);
        let seconds = median(3, || {
            black_box(solve(black_box(&site)).expect("the site is valid"));
        });
        println!("{robots:5} robots: {:8.1} ms", seconds * 1e3);
        (f64::from(robots), seconds)
    });
    println!("time grows with robots^{:.2}", growth(&points));
}
