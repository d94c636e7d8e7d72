//! Work is done once, and its end is known to each process.

use fleet_core::drive::Outcome;
use fleet_core::{Body, Place, Progress};
use fleet_vda5050::sim::Quirks;
use fleet_vda5050::{Dialect, State, Version};
use serde_json::json;

use crate::rig::{Rig, dialect};

fn rigs() -> [Rig; 3] {
    [Version::V2_0, Version::V2_1, Version::V3_0].map(|version| Rig::new(dialect(version), None))
}

#[test]
fn a_pick_that_nobody_has_heard_is_not_done_again() {
    for mut rig in rigs() {
        rig.work(5);
        while rig.begun() == 0 {
            rig.step();
        }
        rig.is_deaf = true;
        rig.run(10);
        assert!(rig.control.trouble().unwrap().is_silence());
        assert!(rig.control.pose().place.point().unwrap().x().is_nan());
        assert_eq!(rig.control.outcome(5), None);
        rig.is_deaf = false;
        rig.work(5);
        assert_eq!((rig.finish(), rig.begun()), (Progress::Finished, 0));
    }
}

#[test]
fn another_process_reads_the_end_of_the_work_also_after_a_drive() {
    for mut rig in rigs() {
        rig.work(5);
        rig.finish();
        rig.control.drive(Place::at(30.0, 0.0));
        rig.run(2);
        for _ in 0..2 {
            rig.replace_control();
            assert_eq!(rig.finish(), Progress::Finished);
            rig.run(2);
            assert_eq!(
                [5, 6].map(|it| rig.control.outcome(it)),
                [Some(Outcome::Done), Some(Outcome::NotDone)]
            );
        }
        assert!(rig.vehicle.position().x() < 5.0, "it drives its base to the end");
    }
}

#[test]
fn a_release_that_is_late_is_waited_for() {
    for mut rig in rigs() {
        rig.control.drive(Place::at(1.0, 0.0));
        rig.finish();
        rig.held = Some(Vec::new());
        rig.work(5);
        rig.step();
        rig.control.halt();
        assert_eq!((rig.run(3), rig.control.outcome(5)), (Progress::Busy, None));
        rig.deliver_held();
        rig.finish();
        assert_eq!((rig.control.outcome(5), rig.begun()), (Some(Outcome::Done), 1));
    }
}

/// Too few storms have the sequence of faults that this bug needs, so the test above must find it.
#[cfg(debug_assertions)]
#[test]
fn the_test_of_a_late_release_finds_a_missing_barrier() {
    use fleet_core::planted::{Bug, plant};

    plant(Some(Bug::NoBarrier));
    let outcome = std::panic::catch_unwind(a_release_that_is_late_is_waited_for);
    plant(None);
    assert!(outcome.is_err());
}

#[test]
fn a_vehicle_that_restarts_during_its_work_proves_nothing() {
    for mut rig in rigs() {
        rig.work(5);
        rig.run(1);
        rig.vehicle.restart();
        assert!(matches!(rig.finish(), Progress::Failed(reason) if reason.contains("does not tell")));
        assert_eq!((rig.control.outcome(5), rig.begun()), (Some(Outcome::Unknown), 1));
    }
}

#[test]
fn a_failed_action_is_undone_only_for_the_process_that_has_watched_it() {
    for mut rig in rigs() {
        rig.vehicle.fail_next_action();
        rig.work(5);
        while rig.begun() == 0 {
            rig.step();
        }
        rig.is_deaf = true;
        rig.run(3);
        rig.replace_control();
        rig.is_deaf = false;
        rig.finish();
        assert_eq!(rig.control.outcome(5), Some(Outcome::Unknown));

        rig.vehicle.fail_next_action();
        rig.work(6);
        assert!(matches!(rig.finish(), Progress::Failed(reason) if reason.contains("has failed")));
        assert_eq!(rig.control.outcome(6), Some(Outcome::NotDone));

        rig.work(7);
        rig.run(1);
        rig.vehicle.set_manual(true);
        rig.run(1);
        assert_eq!(rig.control.outcome(7), Some(Outcome::Unknown));
    }
}

#[test]
fn a_vehicle_that_takes_no_orders_for_long_is_not_asked_for_ever() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.vehicle.set_manual(true);
    rig.run(900);
    assert!(rig.sent.len() < 320, "{}", rig.sent.len());
    assert!(!rig.control.trouble().unwrap().is_silence());
    rig.vehicle.set_manual(false);
    rig.control.drive(Place::at(2.0, 0.0));
    assert_eq!(rig.finish(), Progress::Finished);
}

#[test]
fn a_halt_pauses_at_once_and_a_pause_of_a_person_stays() {
    for mut rig in rigs() {
        rig.control.drive(Place::at(30.0, 0.0));
        rig.run(2);
        let at = rig.vehicle.position();
        rig.may_move = false;
        rig.control.halt();
        assert_eq!((rig.finish(), rig.vehicle.position()), (Progress::Finished, at));
        assert!(!rig.control.state().unwrap().is_paused());

        rig.vehicle.set_paused(true);
        rig.may_move = true;
        rig.control.drive(Place::at(30.0, 0.0));
        assert_eq!((rig.run(20), rig.vehicle.position()), (Progress::Busy, at));
        assert!(rig.control.trouble().unwrap().to_string().contains("paused"));
    }
}

#[test]
fn a_vehicle_charges_and_then_drives() {
    for mut rig in rigs() {
        rig.vehicle.set_charge(0.2);
        rig.run(2);
        rig.control.charge(0.9);
        assert_eq!(rig.finish(), Progress::Finished);
        assert!(rig.control.battery().unwrap() >= 0.9);
        rig.control.drive(Place::at(2.0, 0.0));
        assert_eq!(
            (rig.finish(), rig.vehicle.position().x()),
            (Progress::Finished, 2.0)
        );
    }
}

#[test]
fn a_vehicle_that_takes_no_order_is_set_aside() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.held = Some(Vec::new());
    rig.control.drive(Place::at(2.0, 0.0));
    rig.run(15);
    assert!(
        rig.control
            .trouble()
            .unwrap()
            .to_string()
            .contains("does not take a new order")
    );
    rig.held = None;
    assert_eq!(rig.finish(), Progress::Finished);
}

#[test]
fn a_release_that_is_lost_is_undone_only_when_a_later_order_has_arrived() {
    for mut rig in rigs() {
        rig.control.drive(Place::at(1.0, 0.0));
        rig.finish();
        rig.held = Some(Vec::new());
        rig.work(5);
        rig.step();
        rig.control.halt();
        assert_eq!((rig.run(60), rig.control.outcome(5)), (Progress::Busy, None));
        rig.held = None;
        rig.finish();
        assert_eq!((rig.control.outcome(5), rig.begun()), (Some(Outcome::NotDone), 0));
    }
}

#[test]
fn another_process_waits_for_a_release_that_is_late() {
    for mut rig in rigs() {
        rig.work(4);
        rig.finish();
        rig.vehicle.set_loaded(false);
        rig.held = Some(Vec::new());
        rig.work(5);
        rig.step();
        rig.replace_control();
        rig.run(20);
        assert_eq!(
            [4, 5].map(|it| rig.control.outcome(it)),
            [Some(Outcome::Done), None]
        );
        rig.deliver_held();
        rig.finish();
        assert_eq!(rig.control.outcome(5), Some(Outcome::Done));
    }
}

#[test]
fn a_vehicle_that_clears_its_actions_unseen_proves_nothing() {
    for mut rig in rigs() {
        let mut quirks = Quirks::default();
        quirks.forgets_actions = true;
        rig.vehicle = rig.vehicle.with_quirks(quirks);
        rig.work(4);
        rig.finish();
        rig.work(5);
        rig.is_deaf = true;
        rig.run(4);
        rig.vehicle.set_manual(true);
        rig.vehicle.set_manual(false);
        rig.replace_control();
        rig.is_deaf = false;
        rig.finish();
        assert_eq!(rig.control.outcome(5), Some(Outcome::Unknown));
    }
}

/// The ids are those that builds with a horizon wrote: the work 5 is done, and no other was released.
#[test]
fn the_order_of_an_earlier_build_is_read_while_it_has_its_horizon() {
    let number = 100_000_000_050_007_u64;
    let id = format!("{number}{:03}", number % 997);
    for (has_horizon, outcome) in [(true, Outcome::Done), (false, Outcome::Unknown)] {
        let mut rig = Rig::new(Dialect::default(), None);
        let position = json!({ "x": 0, "y": 0, "mapId": "hall" });
        let node = |sequence: u32| json!({ "nodeId": "n", "sequenceId": sequence, "released": sequence == 0, "nodePosition": position });
        let edge = json!({ "edgeId": "e", "sequenceId": 1, "released": false });
        let order =
            json!({ "orderId": id, "orderUpdateId": 0, "nodes": [node(0), node(2)], "edges": [edge] });
        rig.vehicle
            .handle_message("uagv/v2/acme/a1/order", order.to_string().as_bytes());
        if !has_horizon {
            rig.vehicle.set_manual(true);
            rig.vehicle.set_manual(false);
        }
        rig.replace_control();
        rig.finish();
        assert_eq!(rig.control.outcome(5), Some(outcome));
        rig.control.drive(Place::at(2.0, 0.0));
        assert_eq!(
            (rig.finish(), rig.vehicle.position().x()),
            (Progress::Finished, 2.0)
        );
    }
}

#[test]
fn a_vehicle_that_begins_to_charge_while_its_order_is_lost_goes_on() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.control.drive(Place::at(1.0, 0.0));
    rig.finish();
    rig.held = Some(Vec::new());
    rig.work(5);
    rig.step();
    rig.held = None;
    rig.vehicle.set_charging(true);
    assert_eq!((rig.finish(), rig.begun()), (Progress::Finished, 1));
}

#[test]
fn a_vehicle_that_takes_no_order_while_it_is_paused_is_not_left_paused() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.control.drive(Place::at(1.0, 0.0));
    rig.finish();
    rig.held = Some(Vec::new());
    rig.control.drive(Place::at(2.0, 0.0));
    rig.step();
    rig.may_move = false;
    rig.control.halt();
    rig.run(3);
    assert!(rig.control.state().unwrap().is_paused());
    assert_eq!(rig.finish(), Progress::Finished);
    assert!(!rig.control.state().unwrap().is_paused());
}

#[test]
fn a_takeover_pauses_no_idle_vehicle() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.control.drive(Place::at(1.0, 0.0));
    rig.finish();
    rig.may_move = false;
    rig.replace_control();
    assert!((0..100).all(|_| {
        rig.step();
        !rig.control.state().is_some_and(State::is_paused)
    }));
}

#[test]
fn a_drive_that_is_halted_as_it_is_sent_needs_no_barrier() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.control.drive(Place::at(1.0, 0.0));
    rig.finish();
    rig.held = Some(Vec::new());
    rig.control.drive(Place::at(9.0, 0.0));
    rig.step();
    rig.control.halt();
    rig.sent.clear();
    rig.step();
    rig.deliver_held();
    assert_eq!(rig.finish(), Progress::Finished);
    assert!(rig.sent.iter().all(|message| !message.topic.ends_with("order")));
    assert!(rig.vehicle.position().x() < 1.5);
}

#[test]
fn a_failed_pick_of_a_vehicle_that_tells_no_loads_may_have_moved_the_load() {
    let hiding = |hides| {
        let mut quirks = Quirks::default();
        quirks.hides_loads = hides;
        quirks
    };
    for [before, after] in [[true, true], [true, false], [false, true]] {
        let mut rig = Rig::new(Dialect::default(), None);
        rig.vehicle = rig.vehicle.with_quirks(hiding(before));
        rig.vehicle.fail_next_action();
        rig.work(5);
        rig.run(1);
        rig.vehicle = rig.vehicle.with_quirks(hiding(after));
        assert!(matches!(rig.finish(), Progress::Failed(reason) if reason.contains("where its load is")));
        assert_eq!((rig.control.outcome(5), rig.begun()), (Some(Outcome::Unknown), 1));
    }
}
