//! A robot of ROS 2 under traffic control.

use super::server::{NAVIGATE, SUCCEEDED, Server, target};
use super::{Site, amcl, status_of_robot, submit, wait_for_phase};
use crate::processes::{folder, until};
use crate::traffic::TRAFFIC;
use crate::traffic::hall::rooms;

#[test]
fn nav2_gets_only_goals_on_floor_that_the_robot_holds() {
    let map = rooms(&folder("ros2-traffic-map"));
    let settings = format!("map = {map:?}\n{TRAFFIC}robots = 1\n");
    let site = Site::start("ros2-traffic", &settings, |ros| amcl(ros, 0.5, 0.5));
    let (fleet, server) = (&site.fleet, Server::new(&site.endpoint, NAVIGATE));
    site.wait_for_robot();
    submit(fleet, "id,site\nt,east\n");
    let mut at = [0.5, 0.5];
    while at != [8.5, 3.5] {
        let goal = server.next(true);
        let [x, y, _] = target(&goal);
        let way = fleet.json(&["traffic"])["robots"][0]["way"].take();
        assert!(
            way.as_array().unwrap().contains(&serde_json::json!([x, y])),
            "({x}, {y}) {way}"
        );
        assert!(x == at[0] || y == at[1], "from {at:?} to ({x}, {y}) is no lane");
        at = [x, y];
        // Nav2 ends a drive beside its goal.
        until("the fleet knows the pose", || {
            server.feed_back(&goal, x + 0.05, y);
            let robot = status_of_robot(fleet);
            (robot["x"] == x + 0.05 && robot["y"] == y).then_some(())
        });
        server.end(&goal, SUCCEEDED, "");
    }
    wait_for_phase(fleet, "t", "done");
}
