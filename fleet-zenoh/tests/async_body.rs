//! The adapter for a body of `async fn`s, driven as a robot loop would drive it.

use std::future::pending;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use fleet_core::health::Level;
use fleet_core::ledger::Outcome;
use fleet_core::{Body, Progress, Time};
use fleet_zenoh::prelude::*;
use fleet_zenoh::site::AsyncAdapter;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

use crate::waiting::until;

#[derive(Default)]
struct Shared {
    diary: Mutex<Vec<String>>,
    /// While this is set, a halt does not end.
    brakes: AtomicBool,
    renewals: AtomicUsize,
}

impl Shared {
    fn note(&self, what: impl Into<String>) {
        self.diary.lock().unwrap().push(what.into());
    }
}

struct NoteOnDrop<'a>(&'a Shared);

impl Drop for NoteOnDrop<'_> {
    fn drop(&mut self) {
        self.0.note("dropped");
    }
}

/// It never arrives. Its work ends as the parameter `end` says.
struct Walker(Arc<Shared>);

impl AsyncBody for Walker {
    const STOPS_BY_ITSELF: bool = false;

    async fn drive(&self, to: Point) -> Result<(), Failure> {
        self.0.note(format!("drives to {}", to.x()));
        let _guard = NoteOnDrop(&self.0);
        pending().await
    }

    async fn work(&self, job: Job) -> Result<String, Failure> {
        match job.text("end")? {
            "error" => Err(std::io::Error::other("the gripper is gone"))?,
            "not done" => Err(Failure::not_done("no box")),
            "never" if !job.is_repeated() => {
                self.0.note("works");
                pending().await
            }
            "never" => Err(Failure::not_done("no box")),
            "panic" => panic!("this panic is part of a test"),
            result => Ok(result.to_owned()),
        }
    }

    async fn halt(&self) {
        self.0.note("halts");
        while self.0.brakes.load(SeqCst) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    fn pose(&self) -> Pose {
        Place::at(0.0, 0.0).into()
    }

    fn renew(&self, left: Duration) {
        assert!(Instant::now().checked_add(left).is_some());
        self.0.renewals.fetch_add(1, SeqCst);
    }
}

struct Rig {
    body: AsyncAdapter<Walker>,
    shared: Arc<Shared>,
    motor: JoinHandle<()>,
    runtime: Runtime,
}

impl Rig {
    /// The body has ended its first halt, and has a lease without a limit.
    fn new() -> Self {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_time()
            .build()
            .unwrap();
        let shared = Arc::new(Shared::default());
        let (body, motor) = runtime.block_on(async { AsyncAdapter::spawn(Walker(shared.clone())) });
        let mut rig = Rig {
            body,
            shared,
            motor,
            runtime,
        };
        assert_eq!(rig.end(), Progress::Finished);
        rig.expect(&["halts"]);
        rig.body.renew(Duration::MAX);
        rig
    }

    /// Waits for these entries, which must be all since the last call.
    #[track_caller]
    fn expect(&self, entries: &[&str]) {
        let diary = || self.shared.diary.lock().unwrap();
        until("the body has done that", || diary().len() >= entries.len());
        assert_eq!(std::mem::take(&mut *diary()), entries);
    }

    fn end(&mut self) -> Progress {
        until("the command has ended", || {
            self.body.look(Time::ZERO) != Progress::Busy
        });
        self.body.look(Time::ZERO)
    }

    fn work(&mut self, number: u64, key: &str, value: &str) {
        let task = NewTask::at(0.0, 0.0)
            .action("pick", [(key, value)])
            .build()
            .unwrap();
        self.body.number_work(number);
        self.body.work(&task, 0);
    }
}

#[test]
fn a_halt_drops_the_future_and_the_next_command_waits_until_the_body_stands() {
    let mut rig = Rig::new();
    rig.body.drive(Place::at(1.0, 0.0));
    rig.expect(&["drives to 1"]);
    rig.shared.brakes.store(true, SeqCst);
    rig.body.halt();
    rig.expect(&["dropped", "halts"]);
    assert_eq!(rig.body.look(Time::ZERO), Progress::Busy);
    rig.body.drive(Place::at(2.0, 0.0));
    std::thread::sleep(Duration::from_millis(50));
    rig.expect(&[]);
    rig.shared.brakes.store(false, SeqCst);
    rig.expect(&["drives to 2"]);

    let Rig {
        body,
        shared,
        motor,
        runtime,
    } = rig;
    drop(body);
    runtime.block_on(motor).unwrap();
    assert_eq!(*shared.diary.lock().unwrap(), ["dropped", "halts"]);
}

#[test]
fn the_end_of_the_lease_drops_the_future_without_a_call_of_the_robot_loop() {
    let mut rig = Rig::new();
    rig.body.drive(Place::at(1.0, 0.0));
    rig.expect(&["drives to 1"]);
    rig.body.look(Time::ZERO);
    rig.body.renew(Duration::from_millis(100));
    rig.expect(&["dropped", "halts"]);
    until("it stands", || rig.body.read_state().is_paused);
    // It has not arrived, so it must not say that it has finished.
    assert_eq!(rig.body.look(Time::ZERO), Progress::Busy);
    rig.body.renew(Duration::from_secs(60));
    rig.expect(&["drives to 1"]);
    assert!(!rig.body.read_state().is_paused);
}

#[test]
fn only_a_stated_failure_says_that_the_load_is_as_before() {
    let mut rig = Rig::new();
    let no_text = "the action of this stop has no text under 'end'";
    for (number, (key, value, progress, outcome)) in (1..).zip([
        ("end", "box 7", Progress::Finished, Outcome::Done),
        (
            "end",
            "error",
            Progress::InDoubt("the gripper is gone".into()),
            Outcome::Unknown,
        ),
        (
            "end",
            "panic",
            Progress::InDoubt("the body has panicked".into()),
            Outcome::Unknown,
        ),
        (
            "end",
            "not done",
            Progress::Failed("no box".into()),
            Outcome::NotDone,
        ),
        (
            "other",
            "",
            Progress::Impossible(no_text.into()),
            Outcome::NotDone,
        ),
    ]) {
        rig.work(number, key, value);
        assert_eq!(rig.end(), progress);
        let is_done = outcome == Outcome::Done;
        rig.expect(if is_done { &[] } else { &["halts"] });
        // The robot loop may halt the body before it has seen the end.
        rig.body.halt();
        rig.expect(&["halts"]);
        assert_eq!(
            [number, number + 1].map(|it| rig.body.outcome(it)),
            [Some(outcome), None]
        );
        assert_eq!(rig.body.result().as_deref(), is_done.then_some(value));
    }
}

#[test]
fn work_that_fails_after_a_dropped_attempt_leaves_the_load_in_doubt() {
    let mut rig = Rig::new();
    rig.work(1, "end", "never");
    rig.expect(&["works"]);
    rig.body.halt();
    rig.expect(&["halts"]);
    assert_eq!(rig.body.outcome(1), None);
    rig.work(1, "end", "never");
    assert_eq!(rig.end(), Progress::InDoubt("no box".into()));
}

#[test]
fn a_body_whose_runtime_has_ended_is_unsafe_and_never_counts_as_standing() {
    let mut rig = Rig::new();
    assert_eq!(rig.body.read_state().stops_by_itself, Some(false));
    rig.body.drive(Place::at(1.0, 0.0));
    rig.expect(&["drives to 1"]);
    assert_eq!(rig.body.health(), []);
    drop(rig.runtime);
    rig.body.halt();
    // The halt cannot arrive, so the watchdog must not be fed.
    rig.body.renew(Duration::MAX);
    assert_eq!(rig.shared.renewals.load(SeqCst), 1);
    let readings = rig.body.health();
    assert_eq!((&*readings[0].name, readings[0].level), ("safety", Level::Error));
    assert_eq!(rig.body.look(Time::ZERO), Progress::Busy);
}

#[test]
fn a_new_task_has_the_id_of_its_name_and_names_its_first_mistake() {
    let delivery = |name: &str| {
        let pick = NewTask::at(1.0, 2.0)
            .loading(&[1.0])
            .lasting(Duration::from_secs(5));
        pick.then_at(3.0, 4.0)
            .loading(&[-1.0])
            .action("drop", [("height", 0.5)])
            .named(name)
    };
    let task = delivery("WH/OUT/00012").build().unwrap();
    assert_eq!(Ok(task.id()), fleet_site::names::task_id("WH/OUT/00012"));
    assert_eq!(
        (task.name(), task.service()),
        (Some("WH/OUT/00012"), Duration::from_secs(5))
    );
    assert_eq!([0, 1].map(|stop| task.action(stop).is_some()), [false, true]);
    assert!(task.has_load() && task.stops()[1].place == Place::at(3.0, 4.0));
    for (wrong, words) in [
        (delivery("two words"), "'two words' is neither"),
        (delivery("a").action("Drop", [("height", 1.0)]), "stops[1]: "),
        (delivery("a").then_at(f64::NAN, 0.0), "stops[2]"),
    ] {
        let error = wrong.build().unwrap_err();
        assert!(
            error.kind() == ErrorKind::Refused && error.to_string().contains(words),
            "{error}"
        );
    }
}
