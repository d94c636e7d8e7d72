//! A robot of ROS 2 is driven by its action `NavigateToPose`. The test is the robot's server: it has the keys, attachments
//! and bytes that real nodes of ROS 2 were seen to use.

use std::cell::RefCell;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use fleet_zenoh::ros2::{Drive, Navigator, Ros2Node, Ros2Settings};
use zenoh::query::{Query, Queryable};
use zenoh::{Session, Wait};

use crate::loopback::{LONG, connected, listening, until};

const ACTION: &str = "7/robot_7/navigate_to_pose/_action";
const SUCCEEDED: u8 = 4;
const CANCELED: u8 = 5;
const ABORTED: u8 = 6;

/// What a client asks the server, in the order in which it arrives.
struct Server {
    session: Session,
    asked: Receiver<(&'static str, Query)>,
    /// The ids of the goals that it was sent.
    known: RefCell<Vec<[u8; 16]>>,
    _ends: Vec<Queryable<()>>,
}

impl Server {
    fn new(session: &Session) -> Self {
        let (tell, asked) = channel();
        let end = |what: &'static str| {
            let tell = tell.clone();
            let hear = move |query| drop(tell.send((what, query)));
            let key = format!("{ACTION}/{what}/nav2_msgs::action::dds_::T_/RIHS01_0");
            session.declare_queryable(key).callback(hear).wait().unwrap()
        };
        let ends = ["send_goal", "get_result", "cancel_goal"].map(end);
        Server {
            session: session.clone(),
            asked,
            known: RefCell::default(),
            _ends: ends.into(),
        }
    }

    /// The next question, which has to be this one, while the robot's program looks at how it gets on.
    #[track_caller]
    fn hears(&self, navigator: &Navigator, what: &str) -> (Query, Vec<u8>) {
        let mut heard = None;
        until(what, || {
            navigator.look(Instant::now());
            heard = heard.take().or_else(|| self.asked.try_recv().ok());
            // As a real server, it gives the state 0 for a goal that it does not know.
            if let Some((_, query)) =
                heard.take_if(|(what, query)| *what == "get_result" && !self.knows(query))
            {
                answer(&query, &result(0, ""));
            }
            heard.is_some()
        });
        let (found, query) = heard.unwrap();
        assert_eq!(found, what);
        // Without it a real server answers nobody any more.
        assert_eq!(query.attachment().map(|attachment| attachment.len()), Some(33));
        let payload = query.payload().unwrap().to_bytes().into_owned();
        assert_eq!(payload[..4], [0, 1, 0, 0]);
        (query, payload[4..].to_vec())
    }

    fn knows(&self, query: &Query) -> bool {
        let payload = query.payload().unwrap().to_bytes();
        self.known.borrow().iter().any(|id| payload[4..20] == *id)
    }

    /// Takes the next goal, or not; its id, and the rest of the question.
    #[track_caller]
    fn takes(&self, navigator: &Navigator, takes: bool) -> ([u8; 16], Vec<u8>) {
        let (query, goal) = self.hears(navigator, "send_goal");
        answer(&query, &[u8::from(takes), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        let id = goal[..16].try_into().unwrap();
        self.known.borrow_mut().push(id);
        (id, goal[16..].to_vec())
    }

    /// Takes the next goal, and ends it so.
    #[track_caller]
    fn ends(&self, navigator: &Navigator, status: u8, why: &str) {
        let (id, _) = self.takes(navigator, true);
        let (query, asked) = self.hears(navigator, "get_result");
        assert_eq!(asked, id);
        answer(&query, &result(status, why));
    }

    fn tells(&self, id: [u8; 16], x: f64, y: f64) {
        let mut bytes = vec![0, 1, 0, 0];
        bytes.extend(id);
        bytes.extend([0; 8]);
        bytes.extend([4, 0, 0, 0]);
        bytes.extend(*b"map\0");
        for number in [x, y, 0.0, 0.0, 0.0, 0.0, 1.0] {
            bytes.extend(number.to_le_bytes());
        }
        bytes.extend([0; 24]); // time so far, time left, recoveries, metres left
        let key = format!("{ACTION}/feedback/nav2_msgs::action::dds_::T_/RIHS01_0");
        self.session.put(key, bytes).wait().unwrap();
    }
}

/// Status, code, and why, as from Jazzy on.
fn result(status: u8, why: &str) -> Vec<u8> {
    let mut bytes = vec![status, 0, 9, 0];
    bytes.extend((why.len() as u32 + 1).to_le_bytes());
    bytes.extend(why.as_bytes());
    bytes.push(0);
    bytes
}

fn answer(query: &Query, fields: &[u8]) {
    let bytes = [&[0, 1, 0, 0], fields].concat();
    query.reply(query.key_expr().clone(), bytes).wait().unwrap();
}

fn navigator(session: &Session, patience: Duration) -> Navigator {
    let mut settings = Ros2Settings::default();
    settings.domain = Some(7);
    let node = Ros2Node::open(session, settings).unwrap();
    node.navigator("/robot_7", patience).unwrap()
}

#[track_caller]
fn ends(navigator: &Navigator) -> Drive {
    let mut drive = Drive::Busy;
    until("the drive ends", || {
        drive = navigator.look(Instant::now());
        drive != Drive::Busy
    });
    drive
}

#[test]
fn a_robot_drives_to_a_point_and_tells_where_it_is() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    assert_eq!(navigator.look(Instant::now()), Drive::Idle);
    navigator.drive(3.0, 4.0, Instant::now());
    let (id, goal) = server.takes(&navigator, true);
    // Stamp, the frame `map`, x, y, z, a rotation of none, and no behavior tree.
    let numbers = |bytes: &[u8]| -> Vec<f64> {
        let (numbers, _) = bytes.as_chunks();
        numbers.iter().copied().map(f64::from_le_bytes).collect()
    };
    assert_eq!(goal[8..16], *b"\x04\0\0\0map\0");
    assert_eq!(numbers(&goal[16..72]), [3.0, 4.0, 0.0, 0.0, 0.0, 0.0, 1.0]);
    assert_eq!(goal[72..], [1, 0, 0, 0, 0]);
    until("its place is known", || {
        server.tells(id, 1.0, 2.0);
        navigator.pose().is_some_and(|pose| pose.position.y == 2.0)
    });
    let (query, _) = server.hears(&navigator, "get_result");
    answer(&query, &result(SUCCEEDED, ""));
    assert_eq!(ends(&navigator), Drive::Arrived);
    let measured = navigator.pose().unwrap().position;
    assert_eq!([measured.x, measured.y], [1.0, 2.0]);

    // To the next point it looks in the direction of travel: a quarter turn to the left.
    navigator.drive(3.0, 9.0, Instant::now());
    let (_, goal) = server.takes(&navigator, true);
    let half = std::f64::consts::FRAC_PI_4;
    assert_eq!(numbers(&goal[56..72]), [half.sin(), half.cos()]);
}

#[test]
fn a_drive_that_fails_says_why() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    server.takes(&navigator, false);
    assert_eq!(
        ends(&navigator),
        Drive::Failed("the robot does not accept the goal".into())
    );
    navigator.drive(3.0, 4.0, Instant::now());
    server.ends(&navigator, ABORTED, "a wall");
    assert_eq!(
        ends(&navigator),
        Drive::Failed("the robot gave up the drive: a wall".into())
    );
}

#[test]
fn a_robot_that_is_told_to_stop_stands_still_when_its_goal_has_ended() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    let (id, _) = server.takes(&navigator, true);
    let (end, _) = server.hears(&navigator, "get_result");
    navigator.stop(Instant::now());
    let (query, goal) = server.hears(&navigator, "cancel_goal");
    assert_eq!(goal, [&id[..], &[0; 8]].concat());
    answer(&query, &[&[0, 0, 0, 0, 1, 0, 0, 0], &id[..], &[0; 8]].concat());
    assert_eq!(navigator.look(Instant::now()), Drive::Busy);
    answer(&end, &result(CANCELED, ""));
    assert_eq!(ends(&navigator), Drive::Idle);
}

#[test]
fn the_next_server_is_asked_for_the_rest_if_one_dies_on_the_way() {
    let (ours, endpoint) = listening(&[]);
    let other = connected(&endpoint);
    let first = Server::new(&other);
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    let (id, _) = first.takes(&navigator, true);
    drop(first.hears(&navigator, "get_result"));
    drop(first);
    let second = Server::new(&other);
    second.ends(&navigator, SUCCEEDED, "");
    assert_eq!(ends(&navigator), Drive::Arrived);
    assert_ne!(id, [0; 16]);
}

#[test]
fn a_server_that_dies_late_has_as_much_time_to_come_back() {
    let (ours, endpoint) = listening(&[]);
    let (other, patience) = (connected(&endpoint), Duration::from_secs(4));
    let first = Server::new(&other);
    let navigator = navigator(&ours, patience);
    navigator.drive(3.0, 4.0, Instant::now());
    first.takes(&navigator, true);
    let (end, _) = first.hears(&navigator, "get_result");
    let begun = Instant::now();
    until("it drives for longer than a server is waited for", || {
        assert_eq!(navigator.look(Instant::now()), Drive::Busy);
        begun.elapsed() > patience
    });
    drop((end, first));
    let second = Server::new(&other);
    second.ends(&navigator, SUCCEEDED, "");
    assert_eq!(ends(&navigator), Drive::Arrived);
}

#[test]
fn a_drive_fails_if_no_server_answers() {
    let (ours, _) = listening(&[]);
    let navigator = navigator(&ours, Duration::from_millis(100));
    navigator.drive(1.0, 1.0, Instant::now());
    navigator.drive(3.0, 4.0, Instant::now()); // instead of the first
    let Drive::Failed(why) = ends(&navigator) else {
        panic!("it ends")
    };
    assert!(
        why.contains("no server of NavigateToPose") && why.contains("robot_7"),
        "{why}"
    );
}

#[test]
fn a_goal_whose_reply_was_lost_is_still_cancelled() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    let (id, _) = server.takes(&navigator, true);
    // As when the link breaks: the robot drives on, and must get no second goal.
    drop(server.hears(&navigator, "get_result"));
    let (_open, again) = server.hears(&navigator, "get_result");
    assert_eq!(again, id);
    navigator.stop(Instant::now());
    assert_eq!(server.hears(&navigator, "cancel_goal").1[..16], id);
}

#[test]
fn a_new_goal_replaces_one_that_the_server_does_not_cancel() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    server.takes(&navigator, true);
    let (first, _) = server.hears(&navigator, "get_result");
    navigator.drive(5.0, 4.0, Instant::now());
    answer(
        &server.hears(&navigator, "cancel_goal").0,
        &[1, 0, 0, 0, 0, 0, 0, 0],
    );
    server.takes(&navigator, true);
    // Nav2 aborts a goal that was replaced. That is no failure of the new one.
    answer(&first, &result(ABORTED, ""));
    answer(&server.hears(&navigator, "get_result").0, &result(SUCCEEDED, ""));
    assert_eq!(ends(&navigator), Drive::Arrived);
}

#[test]
fn a_dead_server_is_noticed_although_its_request_stays_open() {
    let (ours, endpoint) = listening(&[]);
    let server = Server::new(&connected(&endpoint));
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    server.takes(&navigator, true);
    // As behind a bridge, where the server is restarted before its first feedback.
    let _open = server.hears(&navigator, "get_result");
    server.known.borrow_mut().clear();
    navigator.look(Instant::now() + Duration::from_secs(11));
    server.ends(&navigator, SUCCEEDED, "");
    assert_eq!(ends(&navigator), Drive::Arrived);
}

#[test]
fn a_robot_whose_server_is_silent_may_move_until_one_says_that_its_goal_has_ended() {
    let (ours, endpoint) = listening(&[]);
    let other = connected(&endpoint);
    let first = Server::new(&other);
    let navigator = navigator(&ours, LONG);
    navigator.drive(3.0, 4.0, Instant::now());
    let (id, _) = first.takes(&navigator, true);
    let (end, _) = first.hears(&navigator, "get_result");
    until("it drives", || {
        first.tells(id, 1.0, 2.0);
        navigator.pose().is_some()
    });
    // Feedback that is still on its way would be a sign of life. It comes in order.
    first.tells(id, 1.0, 2.5);
    until("its last feedback is read", || {
        navigator.pose().is_some_and(|pose| pose.position.y == 2.5)
    });
    navigator.stop(Instant::now());
    assert_eq!(navigator.look(Instant::now() + LONG * 2), Drive::Idle);
    assert!(navigator.may_move());
    drop(end);
    until("the goal has ended", || {
        for (_, query) in first.asked.try_iter().filter(|(what, _)| *what == "get_result") {
            answer(&query, &result(CANCELED, ""));
        }
        navigator.look(Instant::now() + LONG * 2);
        !navigator.may_move()
    });
}
