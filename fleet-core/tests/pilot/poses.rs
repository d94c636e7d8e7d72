//! Poses that a body cannot have reached, and those that it can.

use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::movement::{RoadmapBuilder, Rules};
use fleet_core::orders::{Command, Order, Outcome, Refusal, Stage};
use fleet_core::{Condition, Euclidean, Point, RobotId};

use super::rig::{Cart, Site, config, door, task};
use super::traffic::{corridor, rules, way};

pub(super) const fn id(robot: usize) -> RobotId {
    RobotId::from_u128(10 + robot as u128)
}

pub(super) fn condition(site: &Site, robot: usize) -> Condition {
    site.chief.node().condition(site.now, id(robot)).unwrap()
}

fn is_doubted(site: &Site, robot: usize) -> bool {
    site.robots[robot].pilot.standstill() == Some(Standstill::DoubtedPose)
}

fn confirm(site: &mut Site, order: u64, robots: Option<Vec<RobotId>>) -> Outcome {
    let order = Order::new(order, Command::ConfirmPoses(robots));
    let mut tries = (0..50).map(|_| {
        site.tick();
        site.chief_turn().give_order(&order)
    });
    tries
        .find(|progress| progress.stage == Stage::Done)
        .unwrap()
        .outcome
}

/// With and without traffic control, a robot whose pose has jumped 6 m ahead on its way to a task.
fn jumped() -> [Site; 2] {
    [corridor([Cart::at(0.0)], 1), Site::new(config(), [Cart::at(0.0)])].map(|mut site| {
        site.cart_mut(0).brakes_for = Duration::from_secs(4);
        site.submit(task(1, &[15.0]));
        site.until("it drives", |site| site.cart(0).x > 2.25);
        site.cart_mut(0).noise = 6.0;
        site.assert_stands(0, Standstill::DoubtedPose);
        site
    })
}

#[test]
fn a_doubt_ends_when_the_pose_is_back_the_body_is_localised_or_a_person_confirms_it() {
    fn carry(site: &mut Site) {
        (site.cart_mut(0).x, site.cart_mut(0).noise) = (site.cart(0).x + 6.0, 0.0);
    }
    let ends: [fn(&mut Site); 4] = [
        |site| site.cart_mut(0).noise = 0.0,
        |site| {
            carry(site);
            site.cart_mut(0).localisations += 1;
        },
        |site| {
            carry(site);
            assert_eq!(confirm(site, 1, None).robots, [id(0)]);
        },
        |site| {
            carry(site);
            assert_eq!(confirm(site, 1, Some(vec![id(0)])).robots, [id(0)]);
        },
    ];
    for end in ends {
        for mut site in jumped() {
            assert!(
                matches!(condition(&site, 0), Condition::DoubtedPose(doubt) if doubt.believed.x() < 3.0 && doubt.reported.x() > 8.0)
            );
            end(&mut site);
            site.until("the task is done", |site| site.is_done(1));
            assert_eq!(site.cart(0).worked_at, [15.0]);
        }
    }
}

#[test]
fn a_repeated_confirmation_ends_no_later_doubt() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    assert_eq!(
        confirm(&mut site, 1, Some(vec![id(0)])).refusal,
        Some(Refusal::NoDoubt(id(0)))
    );
    for (x, stays) in [(5.0, false), (10.0, true)] {
        site.cart_mut(0).x = x;
        site.wait(10);
        confirm(&mut site, 2, None);
        site.wait(1);
        assert_eq!(is_doubted(&site, 0), stays);
    }
}

#[test]
fn both_places_of_a_doubted_robot_stay_taken_also_while_it_is_silent() {
    for (truly, jump) in [(8.0, 6.0), (14.0, -6.0)] {
        let mut site = corridor([Cart::at(0.0), Cart::at(truly)], 2);
        site.wait(5);
        site.cart_mut(1).noise = jump;
        site.wait(1);
        site.robots[1].is_cut.set(true);
        site.submit(task(1, &[11.0]).only_for(id(0)));
        site.wait(60);
        assert!(
            site.cart(0).x < 7.2 && way(&site, 1) == [truly],
            "{}",
            site.cart(0).x
        );
        site.robots[1].is_cut.set(false);
        site.cart_mut(1).noise = 0.0;
        site.until("the task is done", |site| site.is_done(1));
    }
}

#[test]
fn a_restart_at_another_place_is_doubted_only_under_traffic_control() {
    for (has_traffic, x, doubts) in [(true, 0.0, true), (true, 8.4, false), (false, 0.0, false)] {
        let mut site = if has_traffic {
            corridor([Cart::at(8.0)], 1)
        } else {
            Site::new(config(), [Cart::at(8.0)])
        };
        site.wait(5);
        site.restart(0, Cart::at(x));
        site.submit(task(1, &[3.0]));
        site.wait(60);
        assert_eq!((is_doubted(&site, 0), site.is_done(1)), (doubts, !doubts));
        if doubts {
            assert_eq!((way(&site, 0), site.cart(0).drives), (vec![8.0], 0));
            site.cart_mut(0).x = 8.0;
            site.until("the task is done", |site| site.is_done(1));
        }
    }
}

#[test]
fn time_without_a_pose_explains_no_jump() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    site.cart_mut(0).is_lost = true;
    site.wait(60);
    (site.cart_mut(0).is_lost, site.cart_mut(0).noise) = (false, 2.0);
    site.assert_stands(0, Standstill::DoubtedPose);
}

#[test]
fn a_robot_that_is_pushed_while_it_reports_twice_a_second_needs_nobody() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    site.halt(0, true);
    for step in 1..=100 {
        site.cart_mut(0).x = f64::from(step / 5) * 0.7;
        site.tick();
        assert!(!is_doubted(&site, 0));
    }
    assert!(!site.chief.node().stands_still(id(0)));
    site.wait(4);
    assert_eq!(
        (way(&site, 0), site.chief.node().stands_still(id(0))),
        (vec![14.0], true)
    );
}

#[test]
fn a_body_that_states_the_age_of_its_pose_is_doubted_for_a_smaller_jump() {
    for (age, error, doubts) in [
        (None, 0.0, false),
        (Some(Duration::ZERO), 0.0, true),
        (Some(Duration::ZERO), 0.3, false),
    ] {
        let mut site = corridor([Cart::at(5.0)], 1);
        let cart = site.cart_mut(0);
        (cart.pose_age, cart.footprint) = (age, cart.footprint.with_pose_error(error).unwrap());
        site.wait(5);
        site.cart_mut(0).noise = 0.6;
        site.wait(1);
        assert_eq!(is_doubted(&site, 0), doubts);
    }
}

#[test]
fn a_jump_halts_work() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[2.0]));
    site.until("it works", |site| site.cart(0).works());
    site.cart_mut(0).noise = 22.0;
    site.tick();
    site.assert_stands(0, Standstill::DoubtedPose);
}

#[test]
fn in_a_lift_a_pose_may_jump_only_to_the_other_level() {
    let mut roads = RoadmapBuilder::new(0.45).unwrap();
    let [start, below, above, end] =
        [0.0, 1.0, 101.0, 102.0].map(|x| roads.vertex(Point::new(x, 0.0)).unwrap());
    for (from, to) in [(start, below), (below, start), (above, end), (end, above)] {
        roads.road(from, to, &[], 1.0).unwrap();
    }
    roads
        .ride(below, above, 20.0)
        .and(roads.ride(above, below, 20.0))
        .unwrap();
    let rules = Rules::new(roads.build().unwrap(), 0.15).unwrap().with_robots(1);
    for (x, y, doubts) in [(100.9, 0.0, false), (1.0, 5.0, true), (106.0, 0.0, true)] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.chief.node_mut().control_movement(rules.clone()).unwrap();
        site.submit(task(1, &[102.0]));
        site.until("it rides", |site| site.cart(0).target.get() == Some(101.0));
        // A marker in the lift does not end the ride.
        (site.cart_mut(0).speed, site.cart_mut(0).localisations) = (0.0, 1);
        site.wait(20);
        let cart = site.cart_mut(0);
        (cart.x, cart.y, cart.speed) = (x, y, 1.0);
        site.wait(30);
        assert_eq!((is_doubted(&site, 0), site.is_done(1)), (doubts, !doubts));
    }
}

#[test]
fn a_robot_that_is_pushed_between_its_start_and_its_first_link_needs_nobody() {
    let mut site = corridor([Cart::at(8.0)], 1);
    site.wait(5);
    site.restart(0, Cart::at(8.0));
    site.robots[0].is_cut.set(true);
    for _ in 0..40 {
        site.cart_mut(0).x += 0.1;
        site.tick();
    }
    site.robots[0].is_cut.set(false);
    site.until("it holds its new place", |site| way(site, 0) == [12.0]);
}

#[test]
fn a_new_map_excuses_no_jump_of_a_body_that_had_no_pose() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    site.cart_mut(0).is_lost = true;
    site.wait(1);
    site.chief.node_mut().set_map(7);
    site.robots[0].pilot.set_map(site.now, Euclidean, 7);
    site.wait(1);
    (site.cart_mut(0).is_lost, site.cart_mut(0).noise) = (false, 9.0);
    site.assert_stands(0, Standstill::DoubtedPose);
}

#[test]
fn a_robot_that_restarts_in_a_door_with_a_wrong_pose_keeps_the_door() {
    let mut config = config();
    config.resources = vec![door()];
    let mut site = Site::new(config, [Cart::at(0.0)]);
    site.chief.node_mut().control_movement(rules(1)).unwrap();
    site.submit(task(1, &[10.0]));
    site.until("it is in the door", |site| site.cart(0).x > 5.0);
    site.restart(0, Cart::at(18.0));
    site.wait(60);
    assert_eq!((is_doubted(&site, 0), site.holders()), (true, 1));
}

#[test]
fn localisations_from_before_a_restart_do_not_vouch_for_the_first_pose() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.wait(5);
    let mut cart = Cart::at(12.0);
    cart.localisations = 3;
    site.restart(0, cart);
    site.wait(20);
    assert!(is_doubted(&site, 0));
    site.cart_mut(0).localisations += 1;
    site.until("it holds its new place", |site| way(site, 0) == [12.0]);
}

#[test]
fn a_confirmation_is_refused_if_the_pose_has_jumped_again_before_it_arrives() {
    for mut site in jumped() {
        site.robots[0].is_cut.set(true);
        let order = Order::new(1, Command::ConfirmPoses(None));
        for _ in 0..5 {
            site.chief_turn().give_order(&order);
            site.tick();
        }
        site.cart_mut(0).noise = 12.0;
        site.tick();
        site.robots[0].is_cut.set(false);
        let outcome = confirm(&mut site, 1, None);
        assert!(outcome.refusal.is_some() && outcome.robots.is_empty());
        assert!(is_doubted(&site, 0));
    }
}
