//! A robot that can stop before a closed area does not enter it, whatever it was granted before.

use fleet_core::Point;
use fleet_core::movement::{Closure, FloorOrder, RoadmapBuilder, Rules};

use super::rig::{Cart, Site, config, task};
use super::traffic::{corridor, way};

/// Closes the whole width of the corridor between two points.
fn close(site: &mut Site, [from, to]: [f64; 2]) {
    let closure = Closure::new("spill", Point::new(from, -1.0), Point::new(to, 1.0)).unwrap();
    site.chief_turn().order_floor(FloorOrder::Close(closure)).unwrap();
}

/// A robot that drives to the end of the corridor, and has just passed `x`.
fn driving_past(x: f64) -> Site {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[20.0]));
    site.until("it is there", |site| site.cart(0).x > x);
    site
}

#[track_caller]
fn assert_waits_before(site: &mut Site, x: f64) {
    for _ in 0..200 {
        site.tick();
        assert!(site.cart(0).x < x, "{} of {x}", site.cart(0).x);
    }
    site.chief_turn()
        .order_floor(FloorOrder::Open("spill".into()))
        .unwrap();
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_halted_robot_does_not_finish_its_lane_into_a_closure_when_it_is_resumed() {
    // At the smaller gaps, the room of the robot touches the closure already.
    for (gap, width) in [(0.6, 0.8), (0.4, 0.8), (0.1, 0.8), (0.3, 0.1)] {
        let mut site = driving_past(5.15);
        site.halt(0, true);
        site.wait(3);
        let edge = site.cart(0).x + gap;
        close(&mut site, [edge, edge + width]);
        site.wait(3);
        site.halt(0, false);
        assert_waits_before(&mut site, edge);
    }
}

#[test]
fn a_driving_robot_stops_for_a_closure_on_the_floor_that_it_holds() {
    let mut site = driving_past(5.15);
    assert!(site.cart(0).target.get() >= Some(7.0));
    close(&mut site, [6.6, 7.4]);
    assert_waits_before(&mut site, 6.6);
}

#[test]
fn a_robot_goes_on_from_near_the_end_of_a_closure_and_from_just_behind_one() {
    for [from, to] in [[3.0, 6.2], [5.1, 5.3]] {
        let mut site = driving_past(5.45);
        site.halt(0, true);
        site.wait(3);
        close(&mut site, [from, to]);
        site.halt(0, false);
        site.until("the task is done", |site| site.is_done(1));
    }
}

#[test]
fn a_robot_near_the_beginning_of_a_closure_backs_out_of_it() {
    for is_halted in [true, false] {
        let mut site = driving_past(5.45);
        if is_halted {
            site.halt(0, true);
            site.wait(3);
        }
        close(&mut site, [5.2, 12.0]);
        site.wait(1);
        site.halt(0, false);
        site.until("it is outside", |site| {
            assert!(site.cart(0).x < 6.0, "halted: {is_halted}");
            site.cart(0).x < 4.7
        });
        assert_waits_before(&mut site, 4.7);
    }
}

#[test]
fn an_idle_robot_leaves_a_closure_by_the_shorter_way() {
    let mut site = corridor([Cart::at(10.0)], 1);
    site.wait(5);
    close(&mut site, [2.0, 13.0]);
    site.wait(20);
    assert_eq!(site.cart(0).x, 14.0);
}

#[test]
fn a_robot_ends_its_ride_in_a_lift_and_then_stops_for_a_closure_behind_it() {
    let mut roads = RoadmapBuilder::new(0.45).unwrap();
    let [start, below, above, hall, end] =
        [0.0, 1.0, 11.0, 13.0, 15.0].map(|x| roads.vertex(Point::new(x, 0.0)).unwrap());
    for (one, other, metres) in [(start, below, 1.0), (above, hall, 2.0), (hall, end, 2.0)] {
        roads.road(one, other, &[], metres).unwrap();
        roads.road(other, one, &[], metres).unwrap();
    }
    roads.ride(below, above, 10.0).unwrap();
    roads.ride(above, below, 10.0).unwrap();
    let rules = Rules::new(roads.build().unwrap(), 0.15).unwrap().with_robots(1);
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.chief.node_mut().control_movement(rules).unwrap();
    site.submit(task(1, &[15.0]));
    site.until("it rides", |site| site.cart(0).x > 4.0);
    assert!(way(&site, 0).contains(&13.0));
    close(&mut site, [12.8, 13.2]);
    site.until("it has left the lift", |site| site.cart(0).x >= 11.0);
    assert_waits_before(&mut site, 12.8);
}
