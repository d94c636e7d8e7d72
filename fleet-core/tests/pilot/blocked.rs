//! Drives that cannot go on, and loads that are not what the fleet knows.

use fleet_core::drive::{Notice, Standstill};
use fleet_core::{Blockage, Condition, Load, LoadMismatch, Progress, RobotId, TaskSpec};

use super::rig::{Cart, Site, config, task};

pub(super) fn delivery() -> TaskSpec {
    let mut delivery = task(1, &[1.0, 9.0]);
    delivery.stops[0].load = Load::new(&[1.0]).unwrap();
    delivery.stops[1].load = Load::new(&[-1.0]).unwrap();
    delivery
}

fn condition(site: &Site) -> Condition {
    site.chief
        .node()
        .condition(site.now, RobotId::from_u128(10))
        .unwrap()
}

pub(super) fn has_failed(site: &Site) -> bool {
    site.cart(0)
        .notices
        .iter()
        .any(|notice| matches!(notice, Notice::Failed(_)))
}

#[test]
fn a_robot_gives_up_only_a_drive_that_is_impossible_or_fails_for_a_minute_without_a_load() {
    let words = || "stuck".to_owned();
    for (says, x, fails_after) in [
        (Progress::Blocked(words()), 0.5, None),
        (Progress::Failed(words()), 5.0, None),
        (Progress::Failed(words()), 0.5, Some(60..75)),
        (Progress::Impossible(words()), 5.0, Some(1..2)),
    ] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.submit(delivery());
        site.until("it is on its way", |site| site.cart(0).x >= x);
        (site.cart_mut(0).is_stuck, site.cart_mut(0).says) = (true, Some(says.clone()));
        let seconds = (1..300).find(|_| {
            site.wait(1);
            has_failed(&site)
        });
        if let Some(range) = fails_after {
            assert!(
                seconds.is_some_and(|seconds| range.contains(&seconds)),
                "{says:?}: {seconds:?}"
            );
            continue;
        }
        assert_eq!(seconds, None, "{says:?}");
        assert!((20..50).contains(&site.cart(0).drives), "{}", site.cart(0).drives);
        site.cart_mut(0).is_stuck = false;
        site.until("it is done", |site| site.is_done(1));
        assert_eq!(site.cart(0).worked_at, [1.0, 9.0]);
    }
}

#[test]
fn people_see_a_blocked_drive_at_once_are_alerted_when_it_lasts_and_can_order_a_new_try() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(delivery());
    site.until("it is on its way", |site| site.cart(0).x >= 4.95);
    site.cart_mut(0).is_stuck = true;
    site.cart_mut(0).says = Some(Progress::Blocked("a\x1bpallet".into()));
    site.wait(1);
    let words = condition(&site).describe(&|_| String::new(), &|_| String::new());
    assert_eq!(words.as_deref(), Some("cannot drive on at (5.0, 0.0): a pallet"));
    site.wait(25);
    assert!(matches!(condition(&site), Condition::Obstructed(_)));
    site.wait(6);
    assert!(matches!(
        condition(&site),
        Condition::Blocked(Blockage::Obstacle(_))
    ));
    let drives = site.cart(0).drives;
    site.until("it has just tried", |site| site.cart(0).drives > drives);
    site.wait(1);
    site.cart_mut(0).is_stuck = false;
    site.halt(0, false);
    site.wait(3);
    assert_eq!(condition(&site), Condition::Travelling);
}

#[test]
fn a_load_that_has_vanished_is_not_delivered() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.cart_mut(0).load = Some(0.0);
    site.submit(delivery());
    site.until("it picks", |site| site.cart(0).works());
    site.cart_mut(0).load = Some(1.0);
    site.until("it is almost there", |site| site.cart(0).x > 8.5);
    site.cart_mut(0).load = Some(0.0);
    site.wait(3);
    site.assert_stands(0, Standstill::Load);
    assert_eq!(condition(&site), Condition::WrongLoad(LoadMismatch::Vanished));
    assert!(!site.is_done(1) && site.cart(0).worked_at == [1.0]);
}

#[test]
fn a_wrong_load_that_is_told_together_with_the_arrival_keeps_the_work_from_beginning() {
    for (x, before, after, mismatch) in [
        (0.5, 0.0, 1.0, LoadMismatch::Unexplained),
        (8.5, 1.0, 0.0, LoadMismatch::Vanished),
    ] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.submit(delivery());
        site.until("it is almost there", |site| site.cart(0).x > x);
        let cart = site.cart_mut(0);
        (cart.load, cart.arrives_with) = (Some(before), Some(after));
        let worked_at = cart.worked_at.clone();
        site.wait(3);
        assert_eq!(site.cart(0).worked_at, worked_at, "{mismatch:?}");
        site.assert_stands(0, Standstill::Load);
        assert_eq!(condition(&site), Condition::WrongLoad(mismatch));
    }
}

#[test]
fn a_load_that_no_task_explains_keeps_the_robot_until_it_is_taken_off() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.cart_mut(0).load = Some(2.0);
    site.wait(5);
    site.submit(task(1, &[1.0]));
    site.assert_stands(0, Standstill::Load);
    assert_eq!(condition(&site), Condition::WrongLoad(LoadMismatch::Unexplained));
    site.cart_mut(0).load = Some(0.0);
    site.until("it is done", |site| site.is_done(1));
}

#[test]
fn a_task_that_names_no_load_explains_one_also_during_a_halt() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[1.0, 9.0]));
    site.until("it picks", |site| site.cart(0).works());
    site.cart_mut(0).load = Some(1.0);
    site.until("it is on its way", |site| site.cart(0).x > 3.0);
    site.halt(0, true);
    site.wait(10);
    site.halt(0, false);
    site.until("it is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).worked_at, [1.0, 9.0]);
}
