//! Bodies that fall, that a person steers, or that are unavailable.

use std::time::Duration;

use fleet_core::Condition;
use fleet_core::drive::{Mode, Progress, Standstill};
use fleet_core::movement::Footprint;

use super::blocked::delivery;
use super::poses::{condition, id};
use super::rig::{Cart, Site, config, task};
use super::traffic::{corridor, way};

#[test]
fn a_robot_stops_for_a_body_that_falls_across_its_way_and_keeps_its_floor_until_it_stands() {
    // The first body tells of its fall only by its radius.
    for mode in [Mode::Automatic, Mode::Fallen] {
        let mut site = corridor([Cart::at(0.0), Cart::at(10.0)], 2);
        (site.cart_mut(0).brakes_for, site.cart_mut(1).y) = (Duration::from_secs(2), 1.5);
        site.cart_mut(1).mode = Mode::Unavailable;
        site.submit(task(1, &[20.0]));
        site.until("it may pass", |site| site.cart(0).target.get() >= Some(10.0));
        let cart = site.cart_mut(1);
        (cart.y, cart.mode, cart.footprint) = (0.3, mode, Footprint::new().with_radius(0.8).unwrap());
        (0..3).for_each(|_| site.tick());
        assert_eq!(site.cart(0).target.get(), None);
        site.wait(1);
        assert!(way(&site, 0).contains(&10.0));
        site.assert_stands(1, Standstill::Fallen);
        assert!(way(&site, 0).iter().all(|x| *x < 8.8), "{:?}", way(&site, 0));
        assert_eq!((condition(&site, 1), site.cart(1).drives), (Condition::Fallen, 0));

        let cart = site.cart_mut(1);
        (cart.y, cart.mode, cart.footprint) = (1.5, Mode::Unavailable, Footprint::new());
        site.until("the task is done", |site| site.is_done(1));
        assert_eq!(site.robots[1].pilot.standstill(), Some(Standstill::Unavailable));
    }
}

#[test]
fn a_loaded_robot_goes_on_after_a_fall_and_after_manual_mode() {
    for (mode, why) in [
        (Mode::Fallen, Standstill::Fallen),
        (Mode::Manual, Standstill::Manual),
    ] {
        for mut site in [corridor([Cart::at(0.0)], 1), Site::new(config(), [Cart::at(0.0)])] {
            site.submit(delivery());
            site.until("it carries", |site| site.cart(0).x > 4.0);
            site.cart_mut(0).mode = mode;
            (0..6).for_each(|_| site.assert_stands(0, why));
            site.cart_mut(0).mode = Mode::Automatic;
            site.until("the task is done", |site| site.is_done(1));
            assert_eq!(site.cart(0).worked_at, [1.0, 9.0]);
        }
    }
}

#[test]
fn work_that_begins_anew_after_a_fall_is_not_overdue() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    let mut long = task(1, &[1.0]);
    long.stops[0].service = Duration::from_secs(10);
    site.submit(long);
    site.until("it works", |site| site.cart(0).works());
    site.cart_mut(0).mode = Mode::Fallen;
    site.wait(30);
    site.cart_mut(0).mode = Mode::Automatic;
    site.until("it works again", |site| site.cart(0).worked_at.len() == 2);
    site.wait(5);
    assert_eq!(condition(&site, 0), Condition::Working);

    site.cart_mut(0).work_ends = Some(Progress::Busy);
    site.wait(15);
    assert!(matches!(condition(&site, 0), Condition::Overdue(_)));
}

#[test]
fn another_robot_gets_the_task_that_a_fallen_one_has_not_begun() {
    let mut site = corridor([Cart::at(0.0), Cart::at(20.0)], 2);
    site.submit(task(1, &[8.0]));
    site.until("it drives", |site| site.cart(0).x > 1.0);
    site.cart_mut(0).mode = Mode::Fallen;
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(1).worked_at, [8.0]);
}

#[test]
fn an_unavailable_body_finishes_its_task_and_does_not_make_way() {
    let mut site = corridor([Cart::at(0.0), Cart::at(20.0)], 2);
    site.submit(delivery());
    site.until("it carries", |site| site.cart(0).x > 4.0);
    site.cart_mut(0).mode = Mode::Unavailable;
    site.until("the task is done", |site| site.is_done(1));
    site.submit(task(2, &[9.0]).only_for(id(1)));
    site.assert_stands(0, Standstill::Unavailable);
    site.cart_mut(0).mode = Mode::Automatic;
    site.until("it has made way", |site| site.is_done(2));
}

#[test]
fn a_body_that_takes_no_drive_is_not_sent_to_charge() {
    for mode in [Mode::Unavailable, Mode::Manual, Mode::Fallen] {
        let mut site = Site::with_charger(config(), 5.0, 0.1);
        site.cart_mut(0).mode = mode;
        site.wait(30);
        assert_eq!(site.cart(0).drives, 0);
        site.cart_mut(0).mode = Mode::Automatic;
        site.until("it charges", |site| site.cart(0).charges_to.is_some());
    }
}

#[test]
fn a_body_that_falls_in_its_dock_gets_room_for_its_length() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).footprint = Footprint::new().with_dock(0.3).unwrap();
    site.submit(task(1, &[2.0]));
    site.until("it works", |site| site.cart(0).works());
    let cart = site.cart_mut(0);
    (cart.mode, cart.footprint) = (Mode::Fallen, cart.footprint.with_radius(0.9).unwrap());
    site.wait(2);
    assert!(site.chief.node().floor(site.now).unwrap().holders[0].room[0] > 0.9);
}

#[test]
fn a_body_that_falls_at_its_charger_is_halted() {
    let mut site = Site::with_charger(config(), 1.0, 0.1);
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    site.cart_mut(0).mode = Mode::Fallen;
    site.tick();
    assert_eq!(site.cart(0).charges_to, None);
}

#[test]
fn a_jump_after_the_pick_of_a_wide_load_is_doubted_and_no_fall() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(delivery());
    site.until("it picks", |site| site.cart(0).works());
    site.cart_mut(0).footprint = Footprint::new().with_radius(0.6).unwrap();
    site.tick();
    site.cart_mut(0).x += 1.5;
    site.tick();
    site.assert_stands(0, Standstill::DoubtedPose);
    site.cart_mut(0).localisations += 1;
    site.until("the task is done", |site| site.is_done(1));
}
