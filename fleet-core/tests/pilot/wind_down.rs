//! A body that needs time to wind down work that is cancelled.

use fleet_core::drive::{Outcome, Standstill};
use fleet_core::{Condition, Progress, RobotId, TaskId};

use super::rig::{Cart, Site, config, task};
use super::traffic::corridor;

/// Cancels the work of a cart that has another task, and stays busy until `work_ends` is taken.
fn cancel_work(site: &mut Site) {
    site.submit(task(1, &[2.0]));
    site.until("it works", |site| site.cart(0).works());
    site.submit(task(2, &[5.0]));
    site.wait(3);
    site.cart_mut(0).record = Some(Outcome::NotDone);
    site.cart_mut(0).work_ends = Some(Progress::Busy);
    site.chief_turn().cancel(TaskId::from_u128(1)).unwrap();
}

fn is_healthy(site: &Site) -> bool {
    site.chief.node().condition(site.now, RobotId::from_u128(10)) != Some(Condition::Unhealthy)
}

#[test]
fn no_drive_comes_before_cancelled_work_has_wound_down() {
    for mut site in [corridor([Cart::at(0.0)], 1), Site::new(config(), [Cart::at(0.0)])] {
        cancel_work(&mut site);
        let drives = site.cart(0).drives;
        site.wait(20);
        assert_eq!(site.cart(0).drives, drives);
        assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::Work));
        assert!(is_healthy(&site));
        site.cart_mut(0).work_ends = None;
        site.until("the other task is done", |site| site.is_done(2));
    }
}

#[test]
fn a_wind_down_that_does_not_end_leaves_the_other_tasks_to_other_robots() {
    let mut site = Site::new(config(), [Cart::at(0.0), Cart::at(40.0)]);
    cancel_work(&mut site);
    let drives = site.cart(0).drives;
    site.until("the other task is done", |site| site.is_done(2));
    assert_eq!(
        (site.cart(0).drives, &site.cart(1).worked_at[..]),
        (drives, &[5.0][..])
    );
    assert!(!is_healthy(&site));
    site.cart_mut(0).work_ends = None;
    site.wait(30);
    assert!(is_healthy(&site));
}
