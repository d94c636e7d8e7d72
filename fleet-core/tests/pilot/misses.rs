//! Drives that end while the pose is not at their goal: the body has stopped short, or its pose is late.

use fleet_core::drive::Notice;

use super::blocked::{delivery, has_failed};
use super::rig::{Cart, Site, task};
use super::traffic::{corridor, way};

/// For this many seconds, the body ends a drive as soon as it is this near to the end.
fn stop_short(site: &mut Site, metres: f64, seconds: u32) {
    for _ in 0..seconds * 10 {
        let cart = site.cart(0);
        cart.target.set(
            cart.target
                .get()
                .filter(|target| (target - cart.x).abs() > metres),
        );
        site.tick();
    }
}

/// The pose stays as it is during the present drive, and for three seconds more. Returns how often the drive is repeated.
fn delay_pose(site: &mut Site) -> usize {
    let cart = site.cart_mut(0);
    let (end, drives) = (cart.target.get().unwrap(), cart.drives);
    (cart.noise, cart.x) = (cart.x - end, end);
    site.wait(3);
    site.cart(0).drives - drives
}

#[test]
fn a_body_that_ends_its_drives_too_early_fails_its_task_after_a_minute_and_says_why() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[3.0]));
    stop_short(&mut site, 0.35, 60);
    assert!(!has_failed(&site));
    stop_short(&mut site, 0.35, 25);
    let says_why = |notice: &Notice| matches!(notice, Notice::Failed(why) if why.contains("tolerance"));
    assert!(site.cart(0).notices.iter().any(says_why) && site.cart(0).worked_at.is_empty());
}

#[test]
fn a_load_is_delivered_however_long_its_goal_is_missed() {
    for seconds in [6, 300] {
        let mut site = corridor([Cart::at(0.0)], 1);
        site.submit(delivery());
        site.until("it is near the drop", |site| site.cart(0).x > 8.2);
        let before = site.cart(0).drives;
        stop_short(&mut site, 0.45, seconds);
        let drives = site.cart(0).drives - before;
        assert!(
            (2..=seconds as usize).contains(&drives),
            "{drives} drives in {seconds} s"
        );
        site.until("the task is done", |site| site.is_done(1));
        assert!(!has_failed(&site));
        assert_eq!(site.cart(0).worked_at, [1.0, 9.0]);
    }
}

#[test]
fn a_robot_keeps_its_floor_while_its_pose_is_late_and_goes_on_when_it_comes() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[9.0]));
    site.until("it drives to the stop", |site| {
        site.cart(0).target.get() == Some(9.0)
    });
    assert_eq!(delay_pose(&mut site), 2);
    assert!(way(&site, 0).contains(&9.0) && site.cart(0).worked_at.is_empty());
    site.cart_mut(0).noise = 0.0;
    site.tick();
    assert_eq!(site.cart(0).worked_at, [9.0]);
}

#[test]
fn a_drive_to_a_door_is_repeated_with_pauses_while_the_pose_is_late() {
    let mut site = Site::with_door([Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it drives", |site| site.cart(0).target.get().is_some());
    assert_eq!(delay_pose(&mut site), 2);
    site.cart_mut(0).noise = 0.0;
    site.until("the task is done", |site| site.is_done(1));
}
