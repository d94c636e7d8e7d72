//! An action server with the keys, attachments and bytes of `rmw_zenoh`. It shares no code with the client, and the test
//! decides what becomes of each goal. The server of `NavigateToPose` has Nav2's life cycle.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use zenoh::query::Query;
use zenoh::{Session, Wait};

use super::client;
use crate::processes::{LONG, until};

pub(super) const NAVIGATE: &str = "navigate_to_pose";
pub(super) const SUCCEEDED: u8 = 4;
pub(super) const CANCELED: u8 = 5;
pub(super) const ABORTED: u8 = 6;

/// Dropping it closes its session, as when its process dies.
pub(super) struct Server {
    session: Session,
    pub(super) goals: Receiver<Query>,
    cancels: Receiver<Query>,
    is_active: Arc<AtomicBool>,
    /// The accepted goals, each with the requests for its result.
    results: Arc<Mutex<BTreeMap<Vec<u8>, Vec<Query>>>>,
}

impl Server {
    pub(super) fn new(endpoint: &str, action: &str) -> Self {
        Server::start(endpoint, action, true, action == NAVIGATE)
    }

    /// Nav2 after it is configured: it refuses each goal. `tells_state` is whether its `get_state` can be reached.
    pub(super) fn inactive(endpoint: &str, tells_state: bool) -> Self {
        Server::start(endpoint, NAVIGATE, false, tells_state)
    }

    fn start(endpoint: &str, action: &str, is_active: bool, tells_state: bool) -> Self {
        let session = client(endpoint);
        let results = Arc::<Mutex<BTreeMap<_, Vec<_>>>>::default();
        let known = results.clone();
        let (is_active, (sender, goals)) = (Arc::new(AtomicBool::new(is_active)), channel());
        let active = is_active.clone();
        serve(
            &session,
            &format!("{action}/_action/send_goal"),
            move |query| match active.load(Ordering::SeqCst) {
                true => drop(sender.send(query)),
                false => reply(&query, &[0; 12]),
            },
        );
        if tells_state {
            let active = is_active.clone();
            serve(&session, "bt_navigator/get_state", move |query| {
                assert_eq!(request(&query), [0, 1, 0, 0, 0]);
                match active.load(Ordering::SeqCst) {
                    true => reply(&query, &outcome(3, "active")),
                    false => reply(&query, &outcome(2, "inactive")),
                }
            });
        }
        let cancels = service(&session, &format!("{action}/_action/cancel_goal"));
        serve(
            &session,
            &format!("{action}/_action/get_result"),
            move |query| match known.lock().unwrap().get_mut(&id(&query)) {
                Some(waiting) => waiting.push(query),
                None => reply(&query, &outcome(0, "")),
            },
        );
        Server {
            goals,
            is_active,
            cancels,
            results,
            session,
        }
    }

    pub(super) fn set_active(&self, is_active: bool) {
        self.is_active.store(is_active, Ordering::SeqCst);
    }

    /// Refuses the goals that have come, and returns their number.
    pub(super) fn refuse_waiting(&self) -> usize {
        self.goals
            .try_iter()
            .inspect(|query| reply(query, &[0; 12]))
            .count()
    }

    /// Tells where the robot is on its way to `goal`.
    pub(super) fn feed_back(&self, goal: &[u8], x: f64, y: f64) {
        let pose = [x, y, 0.0, 0.0, 0.0, 0.0, 1.0].map(f64::to_le_bytes).concat();
        // The request begins with the same fields: the id, the stamp and the frame.
        let feedback = [&goal[..36], &pose, &[0; 24]].concat();
        let key = format!("0/robot_7/{NAVIGATE}/_action/feedback/any::dds_::Type_/RIHS01_0");
        self.session.put(key, feedback).wait().unwrap();
    }

    /// Answers the next goal, and returns its request.
    #[track_caller]
    pub(super) fn next(&self, accepts: bool) -> Vec<u8> {
        self.answer(self.goals.recv_timeout(LONG).expect("a goal"), accepts)
    }

    /// Accepts a goal that has come, and returns its request.
    pub(super) fn accept_waiting(&self) -> Option<Vec<u8>> {
        Some(self.answer(self.goals.try_recv().ok()?, true))
    }

    /// Answers the cancellations that have come. Returns whether one was for the `running` goal.
    pub(super) fn cancels_waiting(&self, running: Option<&[u8]>) -> bool {
        let answer = |query: &Query| match running.filter(|goal| id(query) == goal[4..20]) {
            Some(goal) => {
                reply(
                    query,
                    &[&[0, 0, 0, 0, 1, 0, 0, 0], &goal[4..20], &[0; 8]].concat(),
                );
                true
            }
            None => {
                reply(query, &[3, 0, 0, 0, 0, 0, 0, 0]);
                false
            }
        };
        self.cancels.try_iter().filter(answer).count() > 0
    }

    fn answer(&self, query: Query, accepts: bool) -> Vec<u8> {
        if accepts {
            assert!(
                self.results
                    .lock()
                    .unwrap()
                    .insert(id(&query), Vec::new())
                    .is_none()
            );
        }
        reply(&query, &[u8::from(accepts), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        request(&query)
    }

    /// Waits until the client asks for the result of a goal.
    #[track_caller]
    pub(super) fn result_request(&self, goal: &[u8]) -> Query {
        until("the result is asked for", || {
            self.results.lock().unwrap().get_mut(&goal[4..20])?.pop()
        })
    }

    #[track_caller]
    pub(super) fn end(&self, goal: &[u8], status: u8, why: &str) {
        reply(&self.result_request(goal), &outcome(status, why));
    }

    /// Aborts a goal with an error code of Nav2, and without a text, as Iron does.
    #[track_caller]
    pub(super) fn abort(&self, goal: &[u8], code: u16) {
        reply(
            &self.result_request(goal),
            &[[ABORTED, 0], code.to_le_bytes()].concat(),
        );
    }

    /// Drives a straight line at 1 m/s. A robot that jumped would be doubted.
    pub(super) fn drive(&self, goal: &[u8], from: [f64; 2], to: [f64; 2]) {
        let steps = ((to[0] - from[0]).hypot(to[1] - from[1]) / 0.05) as u32 + 1;
        for left in (0..steps).rev() {
            thread::sleep(Duration::from_millis(50));
            let [x, y] = [0, 1].map(|k| to[k] + (from[k] - to[k]) * f64::from(left) / f64::from(steps));
            self.feed_back(goal, x, y);
        }
    }

    /// Waits for the request to cancel a goal, agrees, and returns the request.
    #[track_caller]
    pub(super) fn agree_to_cancel(&self, goal: &[u8]) -> Vec<u8> {
        let query = self.cancels.recv_timeout(LONG).expect("a cancellation");
        assert_eq!(id(&query), goal[4..20]);
        reply(
            &query,
            &[&[0, 0, 0, 0, 1, 0, 0, 0], &goal[4..20], &[0; 8]].concat(),
        );
        request(&query)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.session.close().wait();
    }
}

/// The calls of a service of the robot.
pub(super) fn service(session: &Session, name: &str) -> Receiver<Query> {
    let (sender, calls) = channel();
    serve(session, name, move |query| drop(sender.send(query)));
    calls
}

fn serve(session: &Session, name: &str, on_call: impl Fn(Query) + Send + Sync + 'static) {
    let queryable = session.declare_queryable(format!("0/robot_7/{name}/any::dds_::Type_/RIHS01_0"));
    queryable
        .complete(true)
        .callback(on_call)
        .background()
        .wait()
        .unwrap();
}

pub(super) fn request(query: &Query) -> Vec<u8> {
    let attachment = query
        .attachment()
        .expect("a real server hangs without it")
        .to_bytes();
    assert_eq!((attachment.len(), attachment[16]), (33, 16));
    query.payload().unwrap().to_bytes().into_owned()
}

fn id(query: &Query) -> Vec<u8> {
    request(query)[4..20].to_vec()
}

pub(super) fn reply(query: &Query, fields: &[u8]) {
    let payload = [&[0, 1, 0, 0], fields].concat();
    query.reply(query.key_expr().clone(), payload).wait().unwrap();
}

/// A byte and a text: the result of an action, the reply of a `Trigger`, or a state of the life cycle.
pub(super) fn outcome(status: u8, why: &str) -> Vec<u8> {
    let length = (why.len() as u32 + 1).to_le_bytes();
    [&[status, 0, 0, 0], &length[..], why.as_bytes(), &[0]].concat()
}

/// x, y and the heading in degrees of a `NavigateToPose` goal in the frame `map`.
pub(super) fn target(goal: &[u8]) -> [f64; 3] {
    let number = |k: usize| f64::from_le_bytes(goal[36 + 8 * k..][..8].try_into().unwrap());
    [
        number(0),
        number(1),
        (2.0 * number(5).atan2(number(6))).to_degrees().round(),
    ]
}
