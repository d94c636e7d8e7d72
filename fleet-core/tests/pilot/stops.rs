//! A body at its stop faces the heading, and stays in its room.

use fleet_core::Task;
use fleet_core::drive::{Notice, Standstill};

use super::rig::{Cart, Site, config, task};
use super::traffic::corridor;

#[test]
fn a_body_turns_to_each_heading_before_it_works() {
    for mut site in [corridor([Cart::at(0.0)], 1), Site::new(config(), [Cart::at(0.0)])] {
        let turning =
            Task::new(task(1, &[2.0, 2.0])).and_then(|task| task.with_heading(0, 1.5)?.with_heading(1, -3.0));
        site.chief_turn().submit(turning.unwrap()).unwrap();
        for (stops, heading) in [(1, 1.5), (2, -3.0)] {
            site.until("it works", |site| site.cart(0).worked_at.len() == stops);
            assert_eq!(site.cart(0).heading, heading);
        }
    }
}

#[test]
fn a_heading_is_checked_and_survives_text() {
    let plain = Task::new(task(1, &[2.0])).unwrap();
    for (stop, radians) in [(1, 0.0), (0, 90.0), (0, f64::NAN)] {
        assert_eq!(
            plain.clone().with_heading(stop, radians).unwrap_err().field,
            format!("stops[{stop}].heading")
        );
    }
    let turning = plain.clone().with_heading(0, 1.5).unwrap();
    assert!(!turning.stems_from(&plain));
    assert_eq!(
        serde_json::from_value::<Task>(serde_json::to_value(&turning).unwrap()).unwrap(),
        turning
    );
}

#[test]
fn work_is_halted_when_the_body_leaves_its_room_and_fails_if_that_goes_on() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.submit(task(1, &[5.0]));
    for _ in 0..400 {
        if site.cart(0).works() {
            assert!(site.cart(0).x < 5.25);
            site.cart_mut(0).x += 0.02;
        }
        site.tick();
    }
    let has_failed =
        |notice: &Notice| matches!(notice, Notice::Failed(why) if why.contains("leaves its room"));
    assert!(site.cart(0).notices.iter().any(has_failed) && !site.is_done(1));
    assert_eq!(site.cart(0).worked_at[..3], [5.0; 3]);
}

#[test]
fn halted_work_has_its_reason_also_if_the_robot_has_new_floor_by_then() {
    // It begins beside its stop. So it leaves its room, and claims another, well before it is too far from its work.
    let mut site = corridor([Cart::at(2.07)], 1);
    site.submit(task(1, &[2.0]));
    site.until("it works", |site| site.cart(0).works());
    site.cart_mut(0).x = 2.17;
    (0..5).for_each(|_| site.tick());
    assert!(site.cart(0).works());
    site.cart_mut(0).x = 2.24;
    site.tick();
    assert!(!site.cart(0).works());
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::OffWay));
}

#[test]
fn a_body_that_is_pushed_off_its_charger_stops_charging_and_goes_back() {
    let mut site = Site::with_charger(config(), 5.0, 0.1);
    site.chief
        .node_mut()
        .control_movement(super::traffic::rules(1))
        .unwrap();
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    site.cart_mut(0).x = 5.5;
    site.tick();
    assert_eq!(site.cart(0).charges_to, None);
    site.until("it charges again", |site| site.cart(0).charges_to.is_some());
    assert_eq!(site.cart(0).x, 5.0);
}

#[test]
fn a_body_that_stands_just_beside_its_stop_steps_onto_it_before_it_works() {
    let mut site = corridor([Cart::at(2.14)], 1);
    site.submit(task(1, &[2.0]));
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).worked_at, [2.0]);
}
