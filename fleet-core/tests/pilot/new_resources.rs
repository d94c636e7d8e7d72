//! The settings of the fleet add and remove resources while bodies move.

use fleet_core::Place;
use fleet_core::drive::Standstill;
use fleet_core::resource::{Kind, Resource};
use fleet_core::settings::{Change, SettingsError};

use super::rig::{Cart, Site, config, door, task};

impl Site {
    pub(super) fn set_resources(&mut self, resources: &[Resource]) -> Result<(), SettingsError> {
        let mut change = Change::new(self.chief.node().fleet_settings(), "anna", "a test");
        change.set_resources(resources.into());
        self.chief_turn().change_settings(&change)?;
        self.until("it is stored", |site| {
            site.chief.node().fleet_settings().resources() == resources
        });
        Ok(())
    }
}

#[test]
fn a_robot_on_its_way_waits_at_a_new_door_and_goes_on_when_the_door_is_removed() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it drives", |site| site.cart(0).x > 1.0);
    assert_eq!(site.cart(0).target.get(), Some(9.0));
    site.set_resources(&[door()]).unwrap();
    site.hold_door(40);
    site.wait(6);
    assert!(site.cart(0).x < 5.0);
    site.assert_stands(0, Standstill::Resource);
    let refused = site.set_resources(&[]).unwrap_err().to_string();
    assert!(
        refused.contains("resource.door: is held for forklift"),
        "{refused}"
    );

    site.until("it is in the door", |site| site.cart(0).x > 5.1);
    site.cart_mut(0).speed = 0.1;
    site.set_resources(&[]).unwrap();
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).stopped(), []);
    // Nothing is left of its lease.
    site.set_resources(&[door()]).unwrap();
    assert_eq!(site.holders(), 0);
}

#[test]
fn a_capacity_cannot_fall_below_the_holders() {
    let mut site = Site::new(config(), [Cart::at(5.2), Cart::at(5.8)]);
    (0..2).for_each(|k| site.cart_mut(k).speed = 0.0);
    let mut wide = door();
    wide.capacity = 2;
    site.set_resources(&[wide]).unwrap();
    site.wait(3);
    assert_eq!(site.holders(), 2);
    let refused = site.set_resources(&[door()]).unwrap_err().to_string();
    assert!(refused.contains("a capacity of 1 lacks"), "{refused}");
}

#[test]
fn a_new_door_halts_no_robot_that_drives_elsewhere_and_an_idle_one_leaves_it() {
    let mut site = Site::new(config(), [Cart::at(20.0), Cart::at(5.5)]);
    site.submit(task(1, &[30.0]));
    site.until("it drives", |site| site.cart(0).x > 21.0);
    // A halt would give the body its target again.
    site.cart(0).target.set(Some(29.9));
    site.set_resources(&[door()]).unwrap();
    site.wait(6);
    assert_eq!(site.cart(0).target.get(), Some(29.9));
    assert!(!door().covers(Place::at(site.cart(1).x, 0.0)));
}

#[test]
fn a_robot_goes_to_another_charger_when_its_own_becomes_something_else() {
    let charger = |name: &str, x| {
        let mut charger = Resource::new(name, Kind::Charger);
        charger.stops = vec![Place::at(x, 0.0)];
        charger
    };
    let mut cart = Cart::at(0.0);
    cart.level = Some(0.1);
    let mut site = Site::new(config(), [cart]);
    site.set_resources(&[charger("door", 8.0), charger("far", -12.0)])
        .unwrap();
    site.until("it drives to the near one", |site| site.cart(0).x > 1.0);
    site.set_resources(&[door(), charger("far", -12.0)]).unwrap();
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    assert_eq!(site.cart(0).x, -12.0);
}
