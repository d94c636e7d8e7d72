//! A closure keeps out a robot that was halted before it, and names one that is inside.

use super::hall::{Hall, rooms};
use super::{TRAFFIC, errand, start_robots};
use crate::processes::{err, until};

fn last_x(hall: &Hall) -> f64 {
    hall.poses("r1").last().unwrap().1[0]
}

#[test]
fn a_robot_that_is_halted_before_a_spill_stays_out_of_it_when_it_is_resumed() {
    let settings = format!("robot.speed = 1.0\n{TRAFFIC}robots = 1\n");
    let mut hall = Hall::open("traffic-spill", rooms, &settings);
    start_robots(&mut hall, 1);
    until("grants have started", || hall.floor().started.then_some(()));
    hall.submit([errand("across", "r1", "p3", 0.0)]);
    until("it is on its way", || (last_x(&hall) > 1.6).then_some(()));

    let mistyped = hall.ctl("halt r-1");
    assert!(err(&mistyped).contains("Did you mean r1?"), "{}", err(&mistyped));
    assert_eq!(mistyped.status.code(), Some(4));
    hall.prints("halt --all");
    let edge = last_x(&hall) + 0.2;
    let said = hall.prints(&format!("traffic close spill {edge},-1 {},8", edge + 0.8));
    assert!(
        said.contains("r1 is inside spill, or may be too near to stop"),
        "{said}"
    );
    hall.prints("resume --all");
    hall.until_prints("explain across", "spill");
    assert!(hall.poses("r1").iter().all(|(_, [x, _])| *x < edge));

    hall.prints("traffic open spill");
    hall.until_done(1);
}
