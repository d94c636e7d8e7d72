//! A robot chooses among the chargers that it can reach, and chooses again when that changes.

use fleet_core::movement::{Closure, FloorOrder, Footprint, Ground, Roadmap, Rules, Walls};
use fleet_core::resource::{Kind, Resource};
use fleet_core::sim::{Arrivals, Breakdown, Doing, Setup, Sim};
use fleet_core::travel::{GridMap, GridTravel};
use fleet_core::{BatterySpec, Config, NodeId, Place, Point, Robot, RobotSpec, Strategy, Time};

use crate::movement::floor::id;
use crate::strategies::cases;

/// The rows at which the wall of the left room is open.
const ONE_GAP: &[u32] = &[1];
const TWO_GAPS: &[u32] = &[1, 4, 5, 6];
const GAP: Point = Point::new(3.5, 1.5);
const START: Point = Point::new(7.5, 1.5);
/// The chargers. The near one is in the left room.
const NEAR: Point = Point::new(1.5, 1.5);
const FAR: Point = Point::new(16.5, 1.5);

/// All robots must charge. One that starts in the gap breaks down at once.
fn site((strategy, are_resources): (Strategy, bool), gaps: &[u32], starts: &[Point]) -> Sim {
    let is_free = |x: u32, y: u32| x != 3 || gaps.contains(&y);
    let grid = GridMap::from_fn(18, 7, |cell| is_free(cell.column, 6 - cell.row)).unwrap();
    let ground = |x, y| if is_free(x, y) { Ground::Open } else { Ground::Wall };
    let walls = Walls::new().with_level(Point::default(), 1.0, [18, 7], ground);
    let rules = Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), 0.1).unwrap();
    let mut config = Config {
        strategy,
        ..Config::new(NodeId::from_u128(100))
    };
    for (name, at) in [("near", NEAR), ("far", FAR)] {
        let mut charger = Resource::new(name, Kind::Charger);
        charger.stops.push(at.into());
        match are_resources {
            true => config.resources.push(charger),
            false => config.chargers.push(at.into()),
        }
    }
    let robot = |(k, start): (usize, &Point)| {
        let mut spec = RobotSpec::new(id(k), Place::Point(*start));
        spec.battery = (*start != GAP).then_some(BatterySpec {
            capacity: 1e6,
            level: 0.2,
            reserve: 0.1,
            per_metre: 1.0,
            per_second: 1.0,
        });
        Robot::new(spec).unwrap()
    };
    let robots = starts.iter().enumerate().map(robot).collect();
    let mut setup = Setup::new(
        config,
        Box::new(GridTravel::new(grid)),
        robots,
        Arrivals::Timed(Vec::new()),
    );
    let dead = starts.iter().position(|start| *start == GAP);
    setup.breakdowns.extend(dead.map(|dead| Breakdown {
        robot: id(dead),
        at: Time::from_secs(1),
        repair: None,
    }));
    Sim::new(setup)
        .unwrap()
        .with_movement(rules.with_walls(walls.unwrap()))
        .unwrap()
}

fn widen(sim: &mut Sim) {
    sim.set_footprint(id(0), Footprint::new().with_radius(0.6).unwrap());
}

fn close(sim: &mut Sim, name: &str, [from, to]: [Point; 2]) {
    while sim.step(Time::from_secs(1), &mut ()) {}
    assert!(sim.order_floor(&FloorOrder::Close(Closure::new(name, from, to).unwrap()), &mut ()));
}

/// Where the robots charge at this `second`.
fn charging_at(sim: &mut Sim, second: u64) -> Vec<Point> {
    while sim.step(Time::from_secs(second), &mut ()) {}
    let charging = sim.bodies().filter(|body| body.doing == Doing::Charging);
    charging.filter_map(|body| body.goal?.point()).collect()
}

#[test]
fn only_a_robot_that_fits_the_way_goes_to_the_near_charger() {
    for case in cases() {
        assert_eq!(
            charging_at(&mut site(case, ONE_GAP, &[START]), 30),
            [NEAR],
            "{case:?}"
        );
        let mut sim = site(case, ONE_GAP, &[START]);
        widen(&mut sim);
        assert_eq!(charging_at(&mut sim, 30), [FAR], "{case:?}");
    }
}

#[test]
fn a_robot_chooses_again_when_a_broken_one_cuts_its_charger_off() {
    for case in cases() {
        assert_eq!(
            charging_at(&mut site(case, ONE_GAP, &[START, GAP]), 60),
            [FAR],
            "{case:?}"
        );
    }
}

#[test]
fn a_robot_that_reaches_no_charger_holds_none_and_takes_the_first_that_opens() {
    for case in cases() {
        let mut sim = site(case, ONE_GAP, &[START]);
        close(&mut sim, "near", [NEAR; 2]);
        close(&mut sim, "far", [FAR; 2]);
        assert_eq!(charging_at(&mut sim, 30), [], "{case:?}");
        let chief = sim.nodes().next().unwrap();
        assert!(
            chief
                .resource_usage(sim.now())
                .all(|usage| usage.holders.is_empty())
        );
        assert_eq!(sim.bodies().all(|body| body.goal.is_none()), case.1);
        assert!(sim.order_floor(&FloorOrder::Open("far".into()), &mut ()));
        assert_eq!(charging_at(&mut sim, 60), [FAR], "{case:?}");
    }
}

#[test]
fn a_robot_that_waits_for_a_taken_charger_goes_to_one_that_opens() {
    for case in cases() {
        let mut sim = site(case, ONE_GAP, &[START, FAR]);
        close(&mut sim, "near", [NEAR; 2]);
        assert_eq!(charging_at(&mut sim, 20), [FAR], "{case:?}");
        assert!(sim.order_floor(&FloorOrder::Open("near".into()), &mut ()));
        assert_eq!(charging_at(&mut sim, 70), [NEAR, FAR], "{case:?}");
    }
}

#[test]
fn a_robot_does_not_wait_for_ever_where_only_smaller_ones_still_get_through() {
    for case in cases().take(2) {
        let mut sim = site(case, TWO_GAPS, &[Point::new(8.5, 1.5)]);
        widen(&mut sim);
        close(&mut sim, "gap", [4.5, 6.5].map(|y| Point::new(3.5, y)));
        assert_eq!(charging_at(&mut sim, 170), [FAR], "{case:?}");
    }
}
