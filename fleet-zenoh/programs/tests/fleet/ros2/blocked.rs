//! A robot of ROS 2 with inertia meets a pallet. Its server takes a new goal in place of the running one, as Nav2 does.

use super::robot::logged;
use super::server::{ABORTED, CANCELED, NAVIGATE, SUCCEEDED, Server, target};
use super::{Site, amcl};
use crate::bodies::vehicle::{Motion, Pallet, START, WORDS};
use crate::effort::is_left_to_long_run;

fn delivers(pallet: Pallet) {
    let name = format!("ros2-pallet-{pallet:?}").to_lowercase();
    let settings = format!("ros2.replaces_goals = true\n{}", pallet.settings(&name));
    let site = Site::start(&name, &settings, |ros| amcl(ros, START[0], START[1]));
    let server = Server::new(&site.endpoint, NAVIGATE);
    site.wait_for_robot();
    let (mut open, mut end) = (None::<Vec<u8>>, SUCCEEDED);
    let vehicle = pallet.meets_a_delivery(&site.fleet, move |vehicle| {
        if let Some(goal) = server.accept_waiting() {
            let [x, y, _] = target(&goal);
            if let Some(former) = open.replace(goal) {
                server.end(&former, ABORTED, "");
                vehicle.grown += usize::from(vehicle.speed > 0.0);
            }
            (vehicle.points, end) = ([[x, y]].into(), SUCCEEDED);
        }
        if server.cancels_waiting(open.as_deref()) {
            vehicle.points.clear();
            end = CANCELED;
        }
        let motion = vehicle.tick();
        if let Some(goal) = &open {
            server.feed_back(goal, vehicle.at[0], vehicle.at[1]);
        }
        if let Some(goal) = open.take_if(|_| motion != Motion::Moves) {
            vehicle.points.clear();
            let (end, why) = if motion == Motion::Blocked {
                (ABORTED, WORDS)
            } else {
                (end, "")
            };
            server.end(&goal, end, why);
        }
    });
    assert!(vehicle.grown > 0);
    let lines = ["begin", "failed", "end"].map(|what| logged(&site.fleet, what, "task").len());
    assert_eq!(lines, [1, 0, 1]);
}

#[test]
fn a_delivery_waits_until_a_pallet_is_taken_away() {
    if is_left_to_long_run() {
        return;
    }
    delivers(Pallet::Goes);
}

#[test]
fn a_delivery_goes_around_a_pallet_that_stays() {
    delivers(Pallet::Stays);
}

#[test]
fn a_server_that_refuses_a_second_goal_gets_it_after_the_first_is_cancelled() {
    let settings = format!(
        "ros2.replaces_goals = true\n{}",
        Pallet::Goes.settings("ros2-one-goal")
    );
    let site = Site::start("ros2-one-goal", &settings, |ros| amcl(ros, START[0], START[1]));
    let server = Server::new(&site.endpoint, NAVIGATE);
    site.wait_for_robot();
    super::submit(&site.fleet, "id,x,y\nt,11.5,0.5\n");
    let first = server.next(true);
    // Granted floor may have run out before the first goal. The way grows when the robot has passed a vertex.
    server.drive(&first, START, [1.5, 0.5]);
    server.next(false);
    server.agree_to_cancel(&first);
    server.end(&first, CANCELED, "");
    assert!(target(&server.next(true))[0] > target(&first)[0]);
}

#[test]
fn a_halt_cancels_the_running_goal_while_the_next_has_no_answer() {
    let settings = format!(
        "ros2.replaces_goals = true\n{}",
        Pallet::Goes.settings("ros2-halt-goal")
    );
    let site = Site::start("ros2-halt-goal", &settings, |ros| amcl(ros, START[0], START[1]));
    let server = Server::new(&site.endpoint, NAVIGATE);
    site.wait_for_robot();
    super::submit(&site.fleet, "id,x,y\nt,11.5,0.5\n");
    let first = server.next(true);
    server.drive(&first, START, [1.5, 0.5]);
    let _unanswered = server.goals.recv_timeout(crate::processes::LONG).unwrap();
    // The command waits until the body stands.
    let _halting = crate::processes::Process(
        site.fleet
            .command("fleetctl")
            .args(["halt", "robot-7"])
            .spawn()
            .unwrap(),
    );
    server.agree_to_cancel(&first);
}
