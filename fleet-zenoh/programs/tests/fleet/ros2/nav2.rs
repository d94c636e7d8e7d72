//! What Nav2's answers mean: its error codes, and the success of a goal that has replaced another.

use std::sync::atomic::AtomicBool;
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::drive::{BodyCommand, Target};
use fleet_core::{Place, Point, Progress};
use fleet_deploy::body::{Body, Doing, Ros2};
use fleet_deploy::setup::Settings;
use zenoh::Session;

use super::server::{ABORTED, NAVIGATE, SUCCEEDED, Server, target};
use super::{Site, amcl, settings, submit, wait_for_phase};
use crate::bodies::vehicle::{Pallet, START};
use crate::processes::{LONG, free_port, until};
use crate::stock;

/// A body without a fleet, its server and their router.
pub(super) fn body(more: &str) -> (Session, Server, Ros2) {
    let (router, endpoint) = stock::router(free_port);
    let server = Server::new(&endpoint, NAVIGATE);
    let more = format!("robot.id = 'r'\nros2.namespace = 'robot_7'\nros2.domain = 0\n{more}");
    let settings = Settings::parse(&settings(&endpoint, &more)).unwrap();
    let (table, robot) = (settings.ros2.as_ref().unwrap(), settings.as_robot().unwrap());
    let body = Ros2::open(table, &robot, &AtomicBool::new(false));
    (router, server, body.unwrap().unwrap())
}

/// How the command of `body` ends while `serve` plays Nav2.
fn end_of(body: &mut Ros2, serve: impl FnOnce()) -> Progress {
    thread::scope(|scope| {
        let end = scope.spawn(|| {
            until("the drive ends", || match body.look(Instant::now()) {
                Doing::Busy => None,
                Doing::Finished => Some(Progress::Finished),
                Doing::Failed(why) => Some(body.classify(why)),
            })
        });
        serve();
        end.join().unwrap()
    })
}

#[test]
fn only_the_codes_of_obstacles_block_a_drive() {
    let (_router, server, mut body) = body("");
    assert_eq!(body.read_state().stops_by_itself, Some(false));
    let mut check = |codes: &[u16], kind: fn(String) -> Progress| {
        for &code in codes {
            body.drive(Place::at(1.0, 0.0), Instant::now());
            let end = end_of(&mut body, || server.abort(&server.next(true), code));
            assert_eq!(
                end,
                kind(format!("the robot gave up the drive: error code {code}"))
            );
        }
    };
    check(&[104, 105, 106, 206, 208, 405], Progress::Blocked);
    check(&[101, 201, 204, 309, 407, 713, 724, 9001], Progress::Impossible);
    check(&[100, 207, 12345], Progress::Failed);
}

#[test]
fn a_goal_is_sent_again_after_a_transform_error_until_the_patience_is_over() {
    let (_router, server, mut body) = body("ros2.patience = 5");
    for code in [102, 202] {
        body.drive(Place::at(1.0, 0.0), Instant::now());
        let end = end_of(&mut body, || {
            server.abort(&server.next(true), code);
            server.end(&server.next(true), SUCCEEDED, "");
        });
        assert_eq!(end, Progress::Finished);
    }
    let end = end_of_aborts(&mut body, &server, 102);
    assert!(matches!(end, Progress::Failed(_)), "{end:?}");
}

/// How a drive ends of which Nav2 aborts each goal with this `code`.
fn end_of_aborts(body: &mut Ros2, server: &Server, code: u16) -> Progress {
    body.drive(Place::at(1.0, 0.0), Instant::now());
    thread::scope(|scope| {
        let end = scope.spawn(|| end_of(body, || ()));
        until("the patience is over", || {
            server.accept_waiting().inspect(|goal| server.abort(goal, code));
            end.is_finished().then_some(())
        });
        end.join().unwrap()
    })
}

#[test]
fn a_robot_on_an_occupied_cell_has_a_fault_and_no_obstacle() {
    let (_router, server, mut body) = body("ros2.patience = 5");
    for code in [205, 305] {
        let end = end_of_aborts(&mut body, &server, code);
        assert!(matches!(end, Progress::Failed(_)), "{code}: {end:?}");
    }
}

#[test]
fn a_goal_has_the_heading_of_its_stop_and_a_turn_is_a_goal() {
    let (_router, server, mut body) = body("");
    let kinds = [
        (BodyCommand::Drive as fn(Target) -> _, 90.0_f64),
        (BodyCommand::Follow, -45.0),
        (BodyCommand::Turn, 135.0),
    ];
    for (command, degrees) in kinds {
        let mut to = Target::new(Place::at(1.0, 0.0));
        to.heading = Some(degrees.to_radians());
        assert!(body.obey(command(to), Instant::now()));
        let end = end_of(&mut body, || {
            let goal = server.next(true);
            server.end(&goal, SUCCEEDED, "");
            assert_eq!(target(&goal), [1.0, 0.0, degrees]);
        });
        assert_eq!(end, Progress::Finished);
        assert!(
            !body.obey(BodyCommand::Turn(to), Instant::now()),
            "Nav2 has turned already"
        );
    }
}

#[test]
fn a_goal_that_succeeds_at_the_end_of_the_one_before_is_sent_once_more() {
    let (_router, server, mut body) = body("ros2.replaces_goals = true");
    body.obey(
        BodyCommand::Follow(Target::new(Place::at(2.0, 0.0))),
        Instant::now(),
    );
    until("the first goal comes", || {
        body.look(Instant::now());
        server.accept_waiting()
    });
    assert!(body.extend(Point::new(4.0, 0.0), Instant::now()));
    let end = end_of(&mut body, || {
        for _ in 0..2 {
            let goal = server.next(true);
            server.feed_back(&goal, 2.0, 0.0);
            server.end(&goal, SUCCEEDED, "");
            assert_eq!(target(&goal)[0], 4.0);
        }
    });
    assert_eq!(end, Progress::Finished);
}

#[test]
fn an_empty_hall_has_no_obstacles_for_a_server_that_plans_late() {
    let settings = format!(
        "ros2.replaces_goals = true\n{}",
        Pallet::Goes.settings("ros2-late-plan")
    );
    let site = Site::start(
        "ros2-late-plan",
        &format!("robot.drain_within = 0\n{settings}"),
        |ros| amcl(ros, START[0], START[1]),
    );
    let server = Server::new(&site.endpoint, NAVIGATE);
    site.wait_for_robot();
    submit(&site.fleet, "id,x,y\nt,11.5,0.5\n");
    let ([mut x, y], began) = (START, Instant::now());
    let (mut open, mut path_end, mut early) = (None::<Vec<u8>>, x, 0);
    while x < 11.5 {
        assert!(began.elapsed() < LONG, "it stands at {x}");
        thread::sleep(Duration::from_millis(20));
        if let Some(goal) = server.accept_waiting() {
            // The worst case: the old path always ends before the next plan.
            match open.replace(goal.clone()) {
                Some(former) => server.end(&former, ABORTED, ""),
                None => path_end = target(&goal)[0],
            }
        }
        let Some(goal) = &open else { continue };
        x = path_end.min(x + 0.03);
        server.feed_back(goal, x, y);
        if let Some(goal) = open.take_if(|_| x == path_end) {
            early += usize::from(target(&goal)[0] > x);
            server.end(&goal, SUCCEEDED, "");
        }
    }
    wait_for_phase(&site.fleet, "t", "done");
    site.robot.signal("TERM");
    let (_, said) = site.robot.end();
    assert!(early > 0 && !said.contains("cannot drive on"), "{early}: {said}");
}
