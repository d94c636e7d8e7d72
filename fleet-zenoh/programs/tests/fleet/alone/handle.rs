//! What a robot's own code can do with its handle. The robots run on threads of the test.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use fleet_core::halt::{Halt, Resume};
use fleet_core::membership::HaltState;
use fleet_core::urgency::{PriorityScheme, Urgency};
use fleet_core::{Body, Phase, Place, Pose, Progress, Stop, Task, TaskId, TaskSpec, Time, UtcTime};
use fleet_zenoh::key::Topic;
use fleet_zenoh::site::{
    Error, ErrorKind, Fleet, Joiner, RobotMap, Settings, new_task_id, robot_id, robot_name,
};
use zenoh::{Session, Wait};

use super::Site;
use crate::processes::{LONG, out, until, until_ok};

const MOMENT: Duration = Duration::from_millis(300);

struct Cart(Place);

impl Body for Cart {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn drive(&mut self, to: Place) {
        self.0 = to;
    }

    fn work(&mut self, _: &Task, _: usize) {}

    fn halt(&mut self) {}

    fn look(&mut self, _: Time) -> Progress {
        Progress::Finished
    }

    fn pose(&self) -> Pose {
        self.0.into()
    }

    fn result(&mut self) -> Option<String> {
        Some("21 degrees".into())
    }
}

/// Notes that a node has asked it.
#[derive(Debug, Default)]
struct Scheme(AtomicBool);

impl PriorityScheme for Scheme {
    fn urgency(&self, _: &Task, _: UtcTime, _: UtcTime) -> Urgency {
        self.0.store(true, Relaxed);
        Urgency::new(1.0)
    }
}

struct Robot {
    fleet: Fleet,
    session: Session,
    chat: Topic,
    scheme: Arc<Scheme>,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

fn joiner(site: &Site, k: usize) -> Result<Joiner, Error> {
    let settings = Settings::read(site.file(&format!("r{k}"), "toml"))?;
    Joiner::new(&settings, &RobotMap::open(&settings)?)
}

impl Robot {
    fn start(site: &Site, k: usize) -> Self {
        let (stop, scheme) = (Arc::new(AtomicBool::new(false)), Arc::new(Scheme::default()));
        let joiner = joiner(site, k).unwrap().with_scheme(scheme.clone());
        let mut member = joiner.start(|| Cart(Place::at(0.0, 0.0)), &stop).unwrap();
        Robot {
            fleet: member.fleet(),
            session: member.session().clone(),
            chat: Topic::new(member.fleet_id(), "chat").unwrap(),
            scheme,
            stop: stop.clone(),
            thread: Some(thread::spawn(move || {
                while !stop.load(Relaxed) && member.step().is_some() {}
            })),
        }
    }
}

impl Drop for Robot {
    fn drop(&mut self) {
        self.stop.store(true, Relaxed);
        self.thread.take().map(JoinHandle::join);
    }
}

fn task(x: f64) -> Task {
    Task::new(TaskSpec::new(new_task_id(), vec![Stop::at(Place::at(x, 1.0))])).unwrap()
}

fn kind<T>(result: Result<T, Error>) -> Option<ErrorKind> {
    result.err().map(|error| error.kind())
}

/// A message may be lost, so `send` is repeated.
fn hears(to: &Fleet, send: impl Fn(), bytes: &[u8]) -> fleet_core::NodeId {
    until("the message arrives", || {
        send();
        to.receive()
            .wait(MOMENT)
            .ok()
            .filter(|it| it.bytes == bytes)
            .map(|it| it.from)
    })
}

#[test]
fn names_and_ids_of_robots_lead_to_each_other() {
    for name in ["r4", "humanoid-of-the-night-shift"] {
        assert_eq!(robot_name(robot_id(name).unwrap()), name);
    }
    assert_eq!(kind(robot_id("r 4")), Some(ErrorKind::Refused));
}

#[test]
fn a_robot_and_a_laptop_learn_why_all_robots_decline_a_task() {
    let knee = "robot.actions = ['climb']\nrobot.prices.actions.climb.decline = 'my knee is hot'";
    let site = Site::new("alone-declined", 4, false, knee);
    let _witnesses = Vec::from_iter((1..=3).map(|k| site.start_robot(k)));
    let (asker, _laptop) = (Robot::start(&site, 4), site.start_laptop(&[]));
    site.ctl(&["submit"], "id,x,y,action\nstairs,1,0,climb\n");
    let stairs = TaskId::from_u128(fleet_site::names::id("stairs").unwrap());
    let has_reason = |words: String| match words.contains("my knee is hot") && words.contains("r1") {
        true => Ok(()),
        false => Err(words),
    };
    until_ok("the laptop knows", || has_reason(out(&site.ctl(&["list"], ""))));
    until_ok("the robot knows", || {
        let status = asker.fleet.status(stairs).wait(LONG).unwrap();
        has_reason(status.waiting.unwrap_or_default())
    });
    let unknown = asker.fleet.status(new_task_id()).wait(LONG);
    assert_eq!(kind(unknown), Some(ErrorKind::Refused));
}

#[test]
fn a_robot_that_is_no_witness_submits_cancels_halts_lists_and_sends() {
    let site = Site::new("alone-handle", 4, false, "");
    let finder = Robot::start(&site, 4);
    let fleet = finder.fleet.clone();
    assert_eq!(kind(fleet.submit(task(9.0)).wait(MOMENT)), Some(ErrorKind::Late));
    assert_eq!(kind(joiner(&site, 4)), Some(ErrorKind::Storage));
    let others = Vec::from_iter((1..=3).map(|k| Robot::start(&site, k)));

    let ends = [1.0, 2.0].map(|x| (fleet.clone(), task(x)));
    for end in ends.map(|(fleet, task)| thread::spawn(move || fleet.run(task).wait(LONG))) {
        let end = end.join().unwrap().unwrap();
        assert_eq!((&end.phase, end.results[0].text()), (&Phase::Done, "21 degrees"));
    }
    assert!(others.iter().any(|robot| robot.scheme.0.load(Relaxed)));
    assert_eq!(
        kind(fleet.end(new_task_id()).wait(LONG)),
        Some(ErrorKind::Refused)
    );

    let halt = fleet.halt(Halt::of_site()).wait(LONG).unwrap();
    until("all four stand", || {
        let robots = fleet.robots().wait(LONG).unwrap();
        (robots
            .iter()
            .filter(|robot| robot.halt == HaltState::Halted)
            .count()
            == 4)
            .then_some(())
    });
    let (kept, dropped) = (task(3.0), task(4.0));
    for task in [&kept, &dropped, &kept] {
        fleet.submit(task.clone()).wait(LONG).unwrap();
    }
    let other = Task::new(TaskSpec::new(kept.id(), dropped.stops().to_vec())).unwrap();
    assert_eq!(kind(fleet.submit(other).wait(LONG)), Some(ErrorKind::Refused));
    assert_eq!(fleet.cancel(dropped.id()).wait(LONG), Ok(Phase::Cancelled));
    fleet.resume(Resume::halts([halt])).wait(LONG).unwrap();
    assert_eq!(
        others[0].fleet.end(kept.id()).wait(LONG).unwrap().phase,
        Phase::Done
    );

    let first = &others[0].fleet;
    assert_eq!(
        hears(first, || drop(fleet.send(first.me(), "one")), b"one"),
        fleet.me().node()
    );
    assert_eq!(
        hears(&fleet, || drop(first.send_to_all("all")), b"all"),
        first.me().node()
    );
    assert_eq!(
        kind(fleet.send_to_all(vec![0; 20_000]).wait(LONG)),
        Some(ErrorKind::Refused)
    );

    drop(finder);
    assert_eq!(kind(fleet.robots().wait(LONG)), Some(ErrorKind::Stopped));
    until("the inbox is empty", || {
        (kind(fleet.receive().wait(LONG)) == Some(ErrorKind::Stopped)).then_some(())
    });
}

#[test]
fn with_certificates_robots_may_only_what_the_site_allows() {
    for (more, may_submit) in [("", false), ("robots_may = ['submit']", true)] {
        let site = Site::new(&format!("alone-rights-{may_submit}"), 4, true, more);
        let robots = Vec::from_iter((1..=4).map(|k| Robot::start(&site, k)));
        for fleet in [&robots[0].fleet, &robots[3].fleet] {
            let refusal = (!may_submit).then_some(ErrorKind::NotAllowed);
            assert_eq!(kind(fleet.run(task(1.0)).wait(LONG)), refusal);
            assert_eq!(
                kind(fleet.halt(Halt::of_site()).wait(LONG)),
                Some(ErrorKind::NotAllowed)
            );
            assert_eq!(kind(fleet.robots().wait(LONG)), Some(ErrorKind::NotAllowed));
        }
    }
}

#[test]
fn robots_behind_a_router_with_certificates_hear_each_other_under_proven_names() {
    let site = Site::new("alone-router", 3, true, "");
    site.write("hub", &[], &format!("link.listen = [{:?}]", site.addresses[0]));
    for name in ["r1", "r2", "r3"] {
        site.write(
            name,
            &site.addresses[..1],
            &format!("robot.id = '{name}'\nlink.mode = 'client'"),
        );
    }
    let _router = site.start("hub", &mut site.command("router", "hub"));
    let [one, two, _three] = [1, 2, 3].map(|k| Robot::start(&site, k));
    let (own, other) = (one.fleet.me().node(), two.fleet.me().node());
    assert_eq!(
        hears(&two.fleet, || drop(one.fleet.send(two.fleet.me(), "hi")), b"hi"),
        own
    );

    let samples = two
        .session
        .declare_subscriber(two.chat.key_of_all())
        .wait()
        .unwrap();
    let mut heard = 0;
    until("20 samples arrive", || {
        one.session
            .put(one.chat.key_of(other), "under another name")
            .wait()
            .unwrap();
        one.session.put(one.chat.key_of(own), "hello").wait().unwrap();
        let sample = samples.recv_timeout(MOMENT).unwrap()?;
        assert_eq!(two.chat.sender(sample.key_expr()), Some(own));
        heard += 1;
        (heard == 20).then_some(())
    });
}
