//! What the robot loop makes of a vehicle's position and mode, and of another body on its way.

use std::time::Duration;

use fleet_core::drive::{Mode, Standstill};
use fleet_core::{Body, Drain, Phase, Place, Point, Stop, Task, TaskId, TaskSpec};
use fleet_vda5050::Dialect;
use fleet_vda5050::sim::Quirks;
use serde_json::json;

use crate::rig::Rig;
use crate::site::{Site, ladder, robot, rules, strict};

fn is_doubted(site: &mut Site) -> bool {
    site.sim.standstill(robot(0)) == Some(Standstill::DoubtedPose)
}

#[test]
fn the_position_has_an_age_only_at_rest() {
    let mut rig = Rig::new(Dialect::default(), None);
    rig.is_deaf = true;
    let before = rig.control.read_state().pose_age.unwrap();
    rig.run(1);
    assert_eq!(
        rig.control.read_state().pose_age,
        Some(before + Duration::from_secs(1))
    );
    rig.is_deaf = false;
    rig.control.drive(Place::at(30.0, 0.0));
    rig.run(5);
    assert_eq!(rig.control.read_state().pose_age, None);
}

#[test]
fn a_jump_is_doubted_until_the_position_is_initialised() {
    // One that lists no instant actions shows it only by `positionInitialized`.
    for hides_instant_actions in [false, true] {
        let mut quirks = strict();
        quirks.hides_instant_actions = hides_instant_actions;
        let mut site = Site::with(&ladder(5.0, &[1]), &["c0r1"], quirks, 2.0);
        site.run(20);
        site.vehicle(0).set_position(Point::new(5.0, 10.0));
        assert!(site.within(1, is_doubted));
        site.deliver(1, ["c0r0", "c1r0"]);
        site.run(30);
        assert!(is_doubted(&mut site) && site.edges().is_empty());
        assert_eq!(site.held(), [Point::new(0.0, 5.0)]);
        if hides_instant_actions {
            site.vehicle(0).lose_position();
            site.run(1);
        }
        site.gateway().init_position(Point::new(5.0, 10.0), 0.0).unwrap();
        site.finish();
    }
}

#[test]
fn a_vehicle_that_is_driven_by_hand_needs_nobody_afterwards() {
    let mut site = Site::new(&ladder(5.0, &[1]));
    site.run(20);
    site.vehicle(0).set_manual(true);
    site.run(1);
    assert_eq!(site.gateway().read_state().mode, Mode::Manual);
    for step in 1..=4 {
        site.vehicle(0)
            .set_position(Point::new(1.25 * f64::from(step), 5.0));
        assert!(!site.within(1, is_doubted));
    }
    site.vehicle(0).set_manual(false);
    site.deliver(1, ["c0r0", "c1r0"]);
    site.finish();
}

#[test]
fn states_that_are_sparse_or_come_in_bursts_raise_no_doubt() {
    for link in [[0.5, 0.0], [0.0, 2.0], [0.3, 1.0]] {
        let mut site = Site::linked(&ladder(30.0, &[1]), &["c0r1"], strict(), 2.0, link);
        site.deliver(1, ["c0r0", "c1r0"]);
        assert!(
            site.within(600, |site| {
                assert!(!is_doubted(site), "{link:?}: {:?}", site.condition());
                site.vehicle(0).position() == Point::new(30.0, 0.0)
            }),
            "{link:?}: {:?}",
            site.condition()
        );
    }
}

#[test]
fn a_vehicle_that_drives_on_while_it_is_out_of_reach_raises_no_doubt() {
    for seconds in [8, 40] {
        let mut site = Site::new(&ladder(30.0, &[1]));
        site.deliver(1, ["c0r0", "c1r0"]);
        assert!(site.within(90, |site| site.vehicle(0).position().x() > 2.0));
        site.gateway().handle_disconnected();
        site.run(seconds);
        assert!(site.vehicle(0).position().x() > 15.0);
        site.gateway().handle_connected();
        assert!(!site.within(20, is_doubted));
        site.finish();
    }
}

#[test]
fn the_heading_of_a_stop_is_the_theta_of_its_node_unless_the_layout_has_one() {
    for of_layout in [None, Some(-1.5)] {
        let mut layout = ladder(5.0, &[1]);
        if let Some(theta) = of_layout {
            rules(&mut layout, "c1r0")["theta"] = json!(theta);
        }
        let mut site = Site::new(&layout);
        let spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(Place::at(5.0, 0.0))]);
        site.sim
            .add_task(Task::new(spec).unwrap().with_heading(0, 0.5).unwrap(), &mut ());
        site.finish();
        let orders = site.orders();
        let nodes = orders.iter().flat_map(|order| order["nodes"].as_array().unwrap());
        let headings = nodes
            .filter_map(|node| Some((node["nodeId"].as_str()?, node["nodePosition"]["theta"].as_f64()?)));
        assert_eq!(Vec::from_iter(headings), [("c1r0", of_layout.unwrap_or(0.5))]);
    }
}

/// Another vehicle turns up on the edge along which the first drives. Returns where that has stood.
fn meet_a_body(quirks: Quirks) -> (Site, Point) {
    let mut site = Site::with(&ladder(10.0, &[1]), &["c0r1", "c1r2"], quirks, 2.0);
    site.run(20);
    site.gateway().init_position(Point::new(0.0, 10.0), 0.0).unwrap();
    site.run(20);
    site.order(|turn| drop(turn.drain(robot(1), Some(Drain::Finish))));
    site.run(2);
    site.deliver(1, ["c0r0", "c1r0"]);
    assert!(site.within(60, |site| site.vehicle(0).position().x() > 2.0));
    assert!(!site.was_sent("startPause"));
    site.vehicle(1).set_position(Point::new(7.0, 10.5));
    assert!(site.within(1, |site| site.was_sent("startPause")));
    assert!(site.held().contains(&Point::new(10.0, 10.0)), "{:?}", site.held());
    site.run(1);
    let stood = site.vehicle(0).position();
    (site, stood)
}

#[test]
fn a_vehicle_whose_way_a_body_touches_is_paused_at_once_and_goes_on_later() {
    for hides_position in [false, true] {
        let mut quirks = strict();
        (quirks.stops_only_at_nodes, quirks.hides_position) = (true, hides_position);
        let (mut site, stood) = meet_a_body(quirks);
        assert!(stood.x() < 3.5, "{stood:?}");
        assert!(!site.within(30, |site| site.vehicle(0).position().x() > stood.x()));
        assert_ne!(site.phase(1), Some(Phase::Done));
        site.vehicle(1).set_position(Point::new(10.0, 20.0));
        site.finish();
    }
}
