//! A robot that can stop before a closed area does not enter it, whatever it was granted before.

use fleet_core::Point;
use fleet_core::movement::{Closure, FloorOrder};

use super::rig::{Cart, Site, task};
use super::traffic::corridor;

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
fn a_robot_goes_on_from_within_a_closure_and_from_just_behind_one() {
    for [from, to] in [[5.0, 6.2], [5.1, 5.3]] {
        let mut site = driving_past(5.45);
        site.halt(0, true);
        site.wait(3);
        close(&mut site, [from, to]);
        site.halt(0, false);
        site.until("the task is done", |site| site.is_done(1));
    }
}
