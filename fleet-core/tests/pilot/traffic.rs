//! A body that knows only `drive`, in a corridor with traffic control. Only the witness was told of that.

use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::movement::{FloorOrder, Roadmap, RoadmapBuilder, Rules};
use fleet_core::travel::RoadMapSpec;
use fleet_core::{Blockage, Node, Point};

use super::rig::{CHIEF, Cart, Site, config, task, utc};

/// A corridor with a vertex at each metre. The table waits for this many `robots`.
pub(super) fn rules(robots: usize) -> Rules {
    let mut roads = RoadMapSpec::default();
    let [from, to] = [0.0, 20.0].map(|x| roads.vertex(Point::new(x, 0.0)));
    roads.two_way(from, to, 20.0);
    Rules::new(Roadmap::of_roads(&roads, 0.45).unwrap(), 0.15)
        .unwrap()
        .with_robots(robots)
}

pub(super) fn corridor(carts: impl IntoIterator<Item = Cart>, robots: usize) -> Site {
    let mut site = Site::new(config(), carts);
    site.chief.node_mut().control_movement(rules(robots)).unwrap();
    site
}

pub(super) fn way(site: &Site, robot: usize) -> Vec<f64> {
    let holder = site.chief.node().floor(site.now).unwrap().holders.remove(robot);
    holder.way.into_iter().map(Point::x).collect()
}

#[test]
fn a_body_is_sent_only_to_granted_floor_and_not_to_each_vertex() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[20.0]));
    let mut targets = std::collections::BTreeSet::new();
    for _ in 0..600 {
        site.tick();
        if let Some(target) = site.cart(0).target.get() {
            assert!(way(&site, 0).contains(&target), "{target}");
            targets.insert(target as u32);
        }
    }
    assert!(site.is_done(1) && targets.len() < 20, "{targets:?}");
}

#[test]
fn nothing_moves_until_all_robots_have_reported_or_a_person_says_so() {
    let mut site = corridor([Cart::at(0.0)], 2);
    site.submit(task(1, &[3.0]));
    site.assert_stands(0, Standstill::Traffic);
    let floor = site.chief.node().floor(site.now).unwrap();
    assert_eq!((floor.is_started, floor.expected), (false, Some(2)));
    assert_eq!(floor.holders[0].wait.as_ref().unwrap().1, Blockage::NotStarted);
    site.chief_turn().order_floor(FloorOrder::Start).unwrap();
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_halted_robot_gives_back_the_floor_ahead_only_when_it_stands() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).brakes_for = Duration::from_secs(3);
    site.submit(task(1, &[20.0]));
    site.until("it has two lanes ahead", |site| {
        site.cart(0).x > 5.0 && way(site, 0).len() > 2
    });
    site.halt(0, true);
    site.wait(2);
    assert!(way(&site, 0).len() > 2);
    site.wait(3);
    assert!(way(&site, 0).len() <= 2, "{:?}", way(&site, 0));
    site.halt(0, false);
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_body_that_leaves_its_floor_is_halted_and_goes_on_from_where_it_stands() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).brakes_for = Duration::from_secs(1);
    site.submit(task(1, &[3.0]));
    site.until("it drives", |site| site.cart(0).x > 1.2);
    site.cart_mut(0).x = 12.5;
    site.cart_mut(0).localisations += 1;
    site.tick();
    assert_eq!(site.cart(0).target.get(), None);
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::OffWay));
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).worked_at, [3.0]);
}

#[test]
fn a_robot_that_is_cut_off_keeps_its_floor_and_nobody_drives_into_it() {
    let mut site = corridor([Cart::at(0.0), Cart::at(10.0)], 2);
    site.wait(5);
    site.robots[1].is_cut.set(true);
    site.submit(task(1, &[15.0]).only_for(fleet_core::RobotId::from_u128(10)));
    site.wait(100);
    assert!(site.cart(0).x < 9.1 && site.cart(1).x == 10.0);
    let holders = site.chief.node().floor(site.now).unwrap().holders;
    assert_eq!([holders[0].is_silent, holders[1].is_silent], [false, true]);
    site.robots[1].is_cut.set(false);
    site.until("the task is done", |site| {
        assert!(site.cart(1).x - site.cart(0).x >= 0.6);
        site.is_done(1)
    });
}

#[test]
fn a_pose_that_trembles_within_half_the_tolerance_never_halts_the_body() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).speed = 0.3;
    site.submit(task(1, &[9.0]));
    for tick in 0..900 {
        site.cart_mut(0).noise = if tick % 2 == 0 { 0.035 } else { -0.035 };
        site.tick();
        assert_ne!(site.robots[0].pilot.standstill(), Some(Standstill::OffWay));
    }
    assert!(site.is_done(1));
}

#[test]
fn robots_drive_freely_again_when_the_witnesses_end_traffic_control() {
    let mut site = corridor([Cart::at(0.0)], 2);
    site.wait(5);
    let mut chief = Node::coordinator(config(), CHIEF, 2).unwrap().joining(2);
    chief.set_utc(site.now, utc(site.now));
    *site.chief.node_mut() = chief;
    site.wait(20);
    site.submit(task(1, &[30.0]));
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_table_from_a_backup_is_replaced() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    let backup: Vec<_> = site.chief.node().memory().collect();
    site.submit(task(1, &[9.0]));
    site.until("the task is done", |site| site.is_done(1));
    let mut chief = Node::coordinator(config(), CHIEF, 2)
        .unwrap()
        .with_memory(backup)
        .unwrap();
    chief.control_movement(rules(1)).unwrap();
    chief.set_utc(site.now, utc(site.now));
    *site.chief.node_mut() = chief;
    site.wait(10);
    assert_eq!(way(&site, 0), [9.0]);
    site.submit(task(2, &[3.0]));
    site.assert_stands(0, Standstill::Traffic);
    site.chief_turn().order_floor(FloorOrder::Start).unwrap();
    site.until("the task is done", |site| site.is_done(2));
}

#[test]
fn a_table_that_follows_a_lost_one_waits_for_a_person() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    let mut chief = Node::coordinator(config(), CHIEF, 2).unwrap();
    chief.control_movement(rules(1)).unwrap();
    chief.set_utc(site.now, utc(site.now));
    *site.chief.node_mut() = chief;
    site.wait(20);
    let floor = site.chief.node().floor(site.now).unwrap();
    assert_eq!(
        (floor.is_started, floor.expected, floor.holders.len()),
        (false, None, 1)
    );
}

#[test]
fn robots_that_stand_in_one_place_are_told_so() {
    let mut site = corridor([Cart::at(0.0), Cart::at(0.0)], 2);
    let [one, other] = [10, 11].map(fleet_core::RobotId::from_u128);
    site.submit(task(1, &[5.0]).only_for(one));
    site.wait(10);
    let holder = site.chief.node().floor(site.now).unwrap().holders.remove(0);
    assert_eq!(holder.wait.unwrap().1, Blockage::TooNear(other));
}

#[test]
fn a_door_that_is_added_while_traffic_control_works_is_obeyed() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(1);
    site.set_resources(&[super::rig::door()]).unwrap();
    site.submit(task(1, &[10.0]));
    site.until("it is in the door", |site| site.cart(0).x > 5.2);
    let usage = site.chief.node().resource_usage(site.now).next().unwrap();
    assert_eq!(usage.holders.len(), 1);
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_parking_place_that_is_added_while_traffic_control_works_is_used() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(10);
    site.chief
        .node_mut()
        .set_floor_places(&[], &[Point::new(7.0, 0.0)]);
    site.until("it has parked", |site| site.cart(0).x == 7.0);
}

#[test]
fn a_robot_whose_task_is_cancelled_gives_back_its_stretch() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[20.0]));
    site.until("it drives to the end", |site| {
        site.cart(0).target.get() == Some(20.0)
    });
    let x = site.cart(0).x;
    site.chief_turn()
        .cancel(fleet_core::TaskId::from_u128(1))
        .unwrap();
    site.wait(30);
    assert!(x < 5.0 && site.cart(0).x < x + 2.0, "{x} {}", site.cart(0).x);
}

#[test]
fn a_person_can_remove_a_halted_robot_whose_body_was_lost_in_a_drive() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[20.0]));
    site.until("it drives", |site| site.cart(0).x > 1.0);
    (site.cart_mut(0).is_lost, site.cart_mut(0).brakes_for) = (true, Duration::MAX);
    site.halt(0, true);
    site.wait(3);
    let robot = fleet_core::RobotId::from_u128(10);
    assert!(!site.chief.node().stands_still(robot));
    assert_eq!(
        site.chief.node().condition(site.now, robot),
        Some(fleet_core::Condition::Halted)
    );
    site.chief_turn().order_floor(FloorOrder::Remove(robot)).unwrap();
}

#[test]
fn a_body_slows_down_before_a_slow_lane_and_stays_slow_on_it_after_a_halt() {
    let mut roads = RoadmapBuilder::new(0.45).unwrap();
    let [east, west] = [20.0, 0.0].map(|x| roads.vertex(Point::new(x, 0.0)).unwrap());
    let bends = [5.5, 8.5].map(|x| Point::new(x, 0.0));
    roads
        .road_with_limits(west, east, &bends, 20.0, &[None, Some(0.3), Some(0.8)])
        .unwrap();
    let rules = Rules::new(roads.build().unwrap(), 0.15).unwrap().with_robots(1);
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.chief.node_mut().control_movement(rules).unwrap();
    site.submit(task(1, &[20.0]));
    let mut pass = |x: f64, halts: bool| {
        site.until("it gets there", |site| site.cart(0).x >= x);
        let limit = site.cart(0).limit;
        if halts {
            site.halt(0, true);
            site.wait(3);
            site.halt(0, false);
        }
        limit
    };
    assert_eq!(pass(3.0, false), None);
    assert!(pass(4.4, false).is_some_and(|limit| limit > 0.3 && limit < 1.0));
    assert_eq!(
        [
            pass(5.0, false),
            pass(6.3, true),
            pass(6.6, false),
            pass(8.5, false)
        ],
        [Some(0.3); 4]
    );
    assert_eq!(pass(9.5, false), Some(0.8));
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).limit, None);
}
