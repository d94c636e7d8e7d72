//! Strict vehicles work in a fleet with traffic control, on usual layouts.

use fleet_core::health::Level;
use fleet_core::{Body, Condition, LoadMismatch, Phase, Point};
use serde_json::{Value, json};

use crate::site::{Site, ladder, robot, rules, strict};

const WAY: [&str; 4] = ["c0r1.c0r0", "c0r0.c0r1", "c0r1.c1r1", "c1r1.c1r0"];

fn delivering(layout: &Value) -> Site {
    let mut site = Site::new(layout);
    site.deliver(1, ["c0r0", "c1r0"]);
    site
}

/// Waits until the loaded vehicle is in the middle of the edge across.
fn until_between_nodes(site: &mut Site) {
    assert!(site.within(60, |site| site.vehicle(0).position().x() > 2.0));
}

#[test]
fn long_edges_are_sent_whole_and_once() {
    for metres in [2.0, 5.0, 20.0] {
        let mut site = delivering(&ladder(metres, &[1]));
        site.finish();
        assert_eq!(site.edges()[..4], WAY);
    }
}

#[test]
fn a_vehicle_on_edges_that_take_a_minute_is_not_blocked() {
    let mut site = Site::with(&ladder(30.0, &[1]), &["c0r1"], strict(), 0.5);
    site.deliver(1, ["c0r0", "c1r0"]);
    assert!(site.within(300, |site| {
        assert!(!matches!(site.condition(), Some(Condition::Blocked(_))));
        site.phase(1) == Some(Phase::Done)
    }));
}

#[test]
fn a_vehicle_that_is_halted_between_nodes_goes_on_from_its_last_node() {
    let mut site = delivering(&ladder(5.0, &[1]));
    until_between_nodes(&mut site);
    site.order(|turn| drop(turn.halt(robot(0), true)));
    site.run(10);
    let (halted_at, before) = (site.vehicle(0).position(), site.orders().len());
    assert!(halted_at.x() < 4.0 && site.was_sent("cancelOrder"));
    site.order(|turn| drop(turn.halt(robot(0), false)));
    site.finish();
    let first = &site.orders()[before]["nodes"][0];
    assert_eq!(first["nodeId"], "c0r1");
    assert!(first["nodePosition"]["allowedDeviationXY"].as_f64().unwrap() > halted_at.x());
}

#[test]
fn an_order_that_is_lost_between_nodes_is_begun_anew() {
    let mut site = delivering(&ladder(5.0, &[1]));
    until_between_nodes(&mut site);
    site.vehicle(0).restart();
    site.finish();
}

#[test]
fn an_edge_for_other_types_or_loads_is_avoided_or_keeps_the_task_away() {
    let closures = [
        json!({ "vehicleTypeId": "cart" }),
        json!({ "vehicleTypeId": "truck", "loadRestriction": { "unloaded": true, "loaded": false } }),
    ];
    for (closure, rungs) in closures.iter().flat_map(|it| [(it, &[1, 2][..]), (it, &[1])]) {
        let mut layout = ladder(5.0, rungs);
        rules(&mut layout, "c0r1.c1r1").clone_from(closure);
        let mut site = delivering(&layout);
        if rungs.len() == 2 {
            site.finish();
            assert!(site.edges().contains(&"c0r2.c1r2".to_owned()));
        } else {
            site.run(60);
            assert_eq!(
                (site.phase(1).unwrap().name(), site.was_sent("pick")),
                ("open", false)
            );
        }
    }
}

#[test]
fn a_station_may_have_one_way_in_for_loaded_vehicles_and_one_out_for_empty_ones() {
    let mut layout = ladder(5.0, &[1]);
    rules(&mut layout, "c1r1.c1r0")["loadRestriction"] = json!({ "unloaded": false, "loaded": true });
    rules(&mut layout, "c1r0.c1r1")["loadRestriction"] = json!({ "unloaded": true, "loaded": false });
    let mut site = delivering(&layout);
    site.finish();
    site.deliver(2, ["c0r2", "c1r0"]);
    assert!(site.within(90, |site| site.phase(2) == Some(Phase::Done)));
    assert_eq!(site.vehicle(0).take_refusals(), [""; 0]);
}

#[test]
fn a_stitching_node_is_sent_again_with_its_actions() {
    let mut layout = ladder(5.0, &[1]);
    for id in ["c0r1", "c1r1"] {
        rules(&mut layout, id)["actions"] =
            json!([{ "actionType": "door", "requirementType": "REQUIRED", "blockingType": "NONE" }]);
    }
    let mut site = delivering(&layout);
    site.finish();
    let updates = site
        .orders()
        .into_iter()
        .filter(|order| order["orderUpdateId"] != 0);
    assert_ne!(
        updates
            .filter(|it| it["nodes"][0]["actions"][0]["actionType"] == "door")
            .count(),
        0
    );
    let deeds = site.vehicle(0).take_deeds().into_iter();
    let begun = Vec::from_iter(
        deeds
            .filter(|deed| deed.status == "RUNNING")
            .map(|deed| deed.kind),
    );
    assert_eq!(begun, ["pick", "door", "door", "drop"]);
}

#[test]
fn a_vehicle_that_ignores_updates_gets_each_base_as_an_order() {
    let mut quirks = strict();
    quirks.ignores_updates = true;
    let mut site = Site::with(&ladder(5.0, &[1]), &["c0r1"], quirks, 2.0);
    site.deliver(1, ["c0r0", "c1r0"]);
    site.finish();
    assert!(!site.gateway().dialect().updates);
}

#[test]
fn a_vehicle_with_a_load_that_no_task_explains_gets_no_pick() {
    let mut site = Site::new(&ladder(5.0, &[1]));
    site.vehicle(0).set_loaded(true);
    site.deliver(1, ["c0r0", "c1r0"]);
    site.run(40);
    assert!(!site.was_sent("pick"));
    assert_eq!(
        site.condition(),
        Some(Condition::WrongLoad(LoadMismatch::Unexplained))
    );
    site.vehicle(0).set_loaded(false);
    site.finish();
}

#[test]
fn a_vehicle_charges_on_until_it_is_needed() {
    let mut site = Site::new(&ladder(5.0, &[1]));
    site.vehicle(0).set_charging(true);
    site.run(400);
    assert!(!site.was_sent("stopCharging") && site.orders().is_empty());
    site.deliver(1, ["c0r0", "c1r0"]);
    assert!(site.within(20, |site| !site.orders().is_empty()));
    assert!(site.was_sent("stopCharging") && !site.gateway().state().unwrap().is_charging());
    site.finish();
}

#[test]
fn a_vehicle_before_an_obstacle_is_quoted_and_goes_on_by_itself() {
    let mut site = delivering(&ladder(5.0, &[1]));
    until_between_nodes(&mut site);
    site.vehicle(0).set_obstacle(Some("a box is in the way"));
    site.run(40);
    let health = site.gateway().health();
    let words = health.iter().find(|check| check.level == Level::Warn).unwrap();
    assert_eq!(words.message, "noRouteError: a box is in the way");
    site.vehicle(0).set_obstacle(None);
    site.finish();
}

#[test]
fn an_idle_vehicle_leaves_a_dead_end_at_once() {
    let mut site = Site::with(&ladder(2.0, &[1, 2]), &["c1r1", "c0r0"], strict(), 2.0);
    assert!(
        site.within(30, |site| site.vehicle(1).position() != Point::default()
            || site.condition() == Some(Condition::Idle))
    );
    site.order(|turn| drop(turn.drain(robot(1), Some(fleet_core::Drain::Finish))));
    site.deliver(1, ["c0r0", "c1r0"]);
    assert!(site.within(15, |site| site.vehicle(0).position() == Point::default()));
    site.finish();
}

#[test]
fn a_person_gives_a_vehicle_its_position() {
    let mut site = Site::new(&ladder(5.0, &[1]));
    site.vehicle(0).lose_position();
    site.deliver(1, ["c0r0", "c1r0"]);
    site.run(20);
    assert!(site.orders().is_empty());
    let beside = site.gateway().init_position(Point::new(0.0, 4.0), 0.0);
    assert!(beside.unwrap_err().contains("no node there"));
    site.gateway().init_position(Point::new(0.0, 5.0), 0.0).unwrap();
    site.finish();
}

#[test]
fn a_required_action_that_a_halt_has_ended_is_done_again() {
    let mut layout = ladder(5.0, &[1]);
    rules(&mut layout, "c1r1")["actions"] =
        json!([{ "actionType": "door", "requirementType": "REQUIRED", "blockingType": "HARD" }]);
    let mut site = delivering(&layout);
    assert!(site.within(60, |site| {
        site.vehicle(0)
            .take_deeds()
            .iter()
            .any(|deed| deed.kind == "door")
    }));
    site.order(|turn| drop(turn.halt(robot(0), true)));
    site.run(10);
    site.order(|turn| drop(turn.halt(robot(0), false)));
    site.finish();
    let doors = site
        .vehicle(0)
        .take_deeds()
        .into_iter()
        .filter(|deed| deed.kind == "door");
    assert_eq!(
        Vec::from_iter(doors.map(|deed| deed.status)),
        ["FAILED", "RUNNING", "FINISHED"]
    );
}

#[test]
fn a_vehicle_is_empty_again_between_two_loads_of_one_task() {
    let mut layout = ladder(5.0, &[1]);
    rules(&mut layout, "c1r0.c1r1")["loadRestriction"] = json!({ "unloaded": true, "loaded": false });
    let mut site = Site::new(&layout);
    site.deliver(1, ["c0r0", "c1r0", "c1r2", "c0r2"]);
    site.finish();
}

#[test]
fn a_vehicle_that_reports_only_nodes_keeps_its_edge_until_it_is_on_one() {
    for loses_order in [false, true] {
        let mut quirks = strict();
        quirks.hides_position = true;
        let mut site = Site::with(&ladder(5.0, &[1]), &["c0r1"], quirks, 2.0);
        // The gateway connects when the new fleet has let it in.
        let place = Point::new(0.0, 5.0);
        assert!(site.within(10, |site| site.gateway().init_position(place, 0.0).is_ok()));
        site.deliver(1, ["c0r0", "c1r0"]);
        until_between_nodes(&mut site);
        site.order(|turn| drop(turn.halt(robot(0), true)));
        site.run(5);
        if loses_order {
            site.vehicle(0).set_manual(true);
            site.vehicle(0).set_manual(false);
        }
        site.run(20);
        assert!(site.vehicle(0).position().x() < 4.0 && !site.was_sent("cancelOrder"));
        assert!(site.held().contains(&Point::new(5.0, 5.0)), "{:?}", site.held());
        site.order(|turn| drop(turn.halt(robot(0), false)));
        if loses_order {
            assert!(
                site.gateway()
                    .trouble()
                    .unwrap()
                    .to_string()
                    .contains("does not know its position")
            );
            site.gateway().init_position(Point::new(0.0, 5.0), 0.0).unwrap();
        }
        site.finish();
    }
}
