//! While a safety check fails, the body gets no drive of any kind.

use fleet_core::drive::Standstill;
use fleet_core::halt::Halt;
use fleet_core::health::{Effect, Restriction};
use fleet_core::membership::HaltState;
use fleet_core::orders::{Command, Order};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::{Alone, Config, Place, Point};

use super::rig::{Cart, Site, config, task};

/// The two ways in which the loop learns of a failed check.
const SOURCES: [fn(&mut Site, bool); 2] = [
    |site, fails| site.cart_mut(0).is_unsafe = fails,
    |site, fails| restrict(site, if fails { Effect::Abort } else { Effect::None }),
];

fn restrict(site: &mut Site, effect: Effect) {
    let mut turn = site.robots[0].pilot.turn(site.now);
    turn.restrict(Restriction::new(effect, [])).unwrap();
}

fn with_plug(level: f64) -> Site {
    let mut plug = Resource::new("plug", Kind::Charger);
    plug.stops = vec![Place::at(20.0, 0.0)];
    let (resources, mut cart) = (vec![plug], Cart::at(0.0));
    cart.level = Some(level);
    Site::new(
        Config {
            resources,
            ..config()
        },
        [cart],
    )
}

#[test]
fn a_robot_does_not_drive_out_of_an_aisle_and_keeps_it() {
    for fail in SOURCES {
        let mut aisle = Resource::new("aisle", Kind::Zone);
        aisle.regions = vec![Region::between(Point::new(5.0, -1.0), Point::new(15.0, 1.0))];
        let resources = vec![aisle];
        let mut site = Site::new(
            Config {
                resources,
                ..config()
            },
            [Cart::at(0.0)],
        );
        site.submit(task(1, &[25.0]));
        site.until("it is in the aisle", |site| site.cart(0).x > 10.0);
        fail(&mut site, true);
        site.assert_stands(0, Standstill::Safety);
        assert_eq!((site.robots[0].pilot.task(), site.holders()), (None, 1));
        fail(&mut site, false);
        site.until("the task is done", |site| site.is_done(1));
    }
}

#[test]
fn a_robot_neither_sets_out_for_a_charger_nor_drives_on_nor_keeps_it() {
    for fail in SOURCES {
        for mut site in [Site::with_charger(config(), 20.0, 0.5), with_plug(0.5)] {
            site.wait(5);
            fail(&mut site, true);
            site.cart_mut(0).level = Some(0.2);
            site.assert_stands(0, Standstill::Safety);
            fail(&mut site, false);
            site.until("it is on its way", |site| site.cart(0).x > 5.0);
            fail(&mut site, true);
            site.assert_stands(0, Standstill::Safety);
            assert_eq!(site.holders(), 0);
            fail(&mut site, false);
            site.until("it charges", |site| site.cart(0).charges_to.is_some());
            assert_eq!(site.cart(0).x, 20.0);
        }
    }
}

#[test]
fn a_robot_at_its_charger_charges_on() {
    let mut site = with_plug(0.1);
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    site.cart_mut(0).is_unsafe = true;
    site.assert_stands(0, Standstill::Safety);
    assert!(site.cart(0).level >= Some(0.9));
    assert_eq!(site.holders(), 1);
}

#[test]
fn a_robot_goes_to_its_refuge_only_when_the_check_passes() {
    for fail in SOURCES {
        let refuges = vec![Place::at(-20.0, 0.0)];
        let mut site = Site::new(Config { refuges, ..config() }, [Cart::at(0.0)]);
        let mut spec = task(1, &[50.0]);
        spec.alone = Alone::Retreat;
        site.submit(spec);
        site.until("it drives", |site| site.cart(0).x > 1.0);
        site.robots[0].is_cut.set(true);
        site.until("it retreats", |site| site.cart(0).x < 0.0);
        fail(&mut site, true);
        site.assert_stands(0, Standstill::Safety);
        fail(&mut site, false);
        site.until("it is there", |site| site.cart(0).x == -20.0);
    }
}

#[test]
fn neither_the_body_nor_the_program_lifts_what_the_other_forbids() {
    let mut site = Site::with_charger(config(), 20.0, 0.2);
    site.cart_mut(0).is_unsafe = true;
    site.wait(5);
    restrict(&mut site, Effect::Drain);
    site.assert_stands(0, Standstill::Safety);
    site.cart_mut(0).is_unsafe = false;
    site.until("a drained robot charges", |site| {
        site.cart(0).charges_to.is_some()
    });
    let node = site.robots[0].pilot.driver().node();
    assert_eq!(node.restriction().unwrap().effect, Effect::Drain);
}

#[test]
fn a_halted_robot_stands_still_only_when_its_body_has_reported_that() {
    let robot = fleet_core::RobotId::from_u128(10);
    for is_record in [false, true] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.cart_mut(0).brakes_for = std::time::Duration::from_secs(3);
        site.submit(task(1, &[50.0]));
        site.until("it drives", |site| site.cart(0).x > 1.0);
        match is_record {
            true => drop(
                site.chief_turn()
                    .give_order(&Order::new(1, Command::Halt(Halt::of_site()))),
            ),
            false => site.halt(0, true),
        }
        let state = |site: &mut Site| {
            site.wait(2);
            (
                site.chief.node().halt_of(robot),
                site.chief.node().stands_still(robot),
            )
        };
        assert_eq!(state(&mut site), (HaltState::Halting, false));
        assert_eq!(state(&mut site), (HaltState::Halted, true));
        site.cart_mut(0).is_lost = true;
        assert_eq!(state(&mut site), (HaltState::Halted, false));
    }
}
