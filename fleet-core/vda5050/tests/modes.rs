//! What a vehicle is sent in each operating mode, and which of its states are believed.

use fleet_core::drive::Mode;
use fleet_core::{Body, Place, Point, Progress};
use fleet_vda5050::Version;
use serde_json::{Value, json};

use crate::rig::{Rig, dialect};

fn rig() -> Rig {
    Rig::new(dialect(Version::V3_0), None)
}

/// The vehicle reports this mode from now on.
fn switch(rig: &mut Rig, mode: &str) {
    rig.overrides["operatingMode"] = mode.into();
    rig.vehicle.set_position(rig.vehicle.position());
    rig.step();
    rig.sent.clear();
}

/// What the vehicle was sent since its mode has changed: `order`, or the name of an instant action.
fn sent(rig: &Rig) -> Vec<String> {
    let name = |message: Value| {
        let action = message["actions"][0]["actionType"].as_str();
        action.unwrap_or("order").to_owned()
    };
    let messages = rig.sent.iter().map(|it| serde_json::from_slice(&it.payload));
    messages.map(|it| name(it.unwrap())).collect()
}

fn halt(rig: &mut Rig) {
    rig.may_move = false;
    rig.control.halt();
}

#[test]
fn a_vehicle_that_is_not_automatic_is_sent_nothing_and_does_not_count_as_silent() {
    for mode in ["MANUAL", "STARTUP", "SERVICE", "TEACH_IN", "INTERVENED"] {
        let mut rig = rig();
        // In an automatic mode, so long a list is cleared.
        let done = json!({ "actionId": "x", "actionStatus": "FINISHED" });
        rig.overrides["instantActionStates"] = vec![done; 30].into();
        switch(&mut rig, mode);
        halt(&mut rig);
        for _ in 0..100 {
            rig.run(1);
            assert_eq!(sent(&rig), [""; 0], "{mode}");
            assert!(!rig.control.trouble().unwrap().is_silence(), "{mode}");
        }
        let refusal = rig.control.init_position(Point::default(), 0.0).unwrap_err();
        assert!(refusal.contains("is in the mode"), "{refusal}");
        switch(&mut rig, "AUTOMATIC");
        rig.run(2);
        assert_eq!(sent(&rig)[0], "clearInstantActions");
    }
}

#[test]
fn a_vehicle_whose_states_end_in_manual_mode_is_silent_and_is_asked_again() {
    let mut rig = rig();
    switch(&mut rig, "MANUAL");
    rig.is_deaf = true;
    rig.run(34);
    assert_eq!(sent(&rig), [""; 0]);
    rig.run(2);
    assert!(rig.control.trouble().unwrap().is_silence());
    assert_eq!(sent(&rig)[0], "stateRequest");
}

#[test]
fn a_halt_cancels_the_drive_that_would_go_on_after_an_intervention() {
    let mut rig = rig();
    rig.control.drive(Place::at(30.0, 0.0));
    rig.run(3);
    rig.vehicle.set_obstacle(Some("a person holds it"));
    switch(&mut rig, "INTERVENED");
    halt(&mut rig);
    rig.run(5);
    assert_eq!(sent(&rig), ["cancelOrder"]);
    let stood = rig.vehicle.position();
    rig.vehicle.set_obstacle(None);
    switch(&mut rig, "AUTOMATIC");
    assert_eq!((rig.run(5), rig.vehicle.position()), (Progress::Finished, stood));
}

#[test]
fn work_that_is_halted_during_an_intervention_is_paused_once_the_mode_allows_it() {
    let mut rig = rig();
    rig.work(1);
    assert!((0..100).any(|_| rig.step() == Progress::Busy && rig.begun() == 1));
    rig.vehicle.set_emergency_stop(true);
    switch(&mut rig, "INTERVENED");
    halt(&mut rig);
    assert_eq!(rig.run(10), Progress::Busy);
    assert_eq!(sent(&rig), [""; 0]);
    rig.vehicle.set_emergency_stop(false);
    switch(&mut rig, "AUTOMATIC");
    rig.run(1);
    assert_eq!(sent(&rig)[0], "startPause");
    assert!(rig.control.state().unwrap().is_paused());
}

#[test]
fn the_states_of_a_vehicle_that_starts_up_are_not_believed() {
    let mut rig = rig();
    rig.overrides["errors"] = json!([{ "errorType": "laserWarmsUp" }]);
    for driving in [json!(false), Value::Null] {
        rig.overrides["driving"] = driving;
        switch(&mut rig, "STARTUP");
        let read = rig.control.read_state();
        assert_eq!((read.pose, read.battery, read.load), (None, None, None));
        assert_eq!(read.mode, Mode::Unavailable);
        assert_eq!(
            rig.control.trouble().unwrap().to_string(),
            "the vehicle is in the mode STARTUP: laserWarmsUp"
        );
    }
    rig.overrides = json!({});
    switch(&mut rig, "AUTOMATIC");
    let read = rig.control.read_state();
    assert!(read.pose.is_some() && read.localisations == 0, "{read:?}");
}

#[test]
fn a_vehicle_that_finds_its_position_while_it_starts_up_is_localised_anew() {
    let mut rig = rig();
    for (mode, is_localized) in [("STARTUP", false), ("STARTUP", true), ("AUTOMATIC", true)] {
        assert_eq!(rig.control.read_state().localisations, 0);
        rig.overrides["mobileRobotPosition"] = json!({ "x": 9, "y": 9, "localized": is_localized });
        switch(&mut rig, mode);
    }
    assert_eq!(rig.control.read_state().localisations, 1);
}
