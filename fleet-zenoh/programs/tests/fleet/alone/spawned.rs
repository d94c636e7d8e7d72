//! Robots with async bodies, and the news that their programs get.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use fleet_zenoh::prelude::*;
use fleet_zenoh::site::{NewsFeed, Spawned};
use tokio::runtime::{Builder, Runtime};

use super::Site;
use crate::processes::{LONG, until, until_ok};

#[derive(Default)]
struct Counts {
    /// How often work has begun, and how many of these futures are gone.
    begun: AtomicUsize,
    gone: AtomicUsize,
}

struct CountOnDrop<'a>(&'a AtomicUsize);

impl Drop for CountOnDrop<'_> {
    fn drop(&mut self) {
        self.0.fetch_add(1, SeqCst);
    }
}

/// It works at each stop for the planned time, and declines stairs.
struct Inspector(Arc<Counts>);

impl AsyncBody for Inspector {
    const STOPS_BY_ITSELF: bool = true;

    async fn drive(&self, _: Point) -> Result<(), Failure> {
        Ok(())
    }

    async fn work(&self, job: Job) -> Result<String, Failure> {
        self.0.begun.fetch_add(1, SeqCst);
        let _guard = CountOnDrop(&self.0.gone);
        tokio::time::sleep(job.stop().service).await;
        Ok("4.2 bar".into())
    }

    async fn halt(&self) {}

    fn pose(&self) -> Pose {
        Place::at(0.0, 0.0).into()
    }

    fn price(&self, task: &Task) -> OwnPrice {
        match task.priority() {
            Priority::Low => OwnPrice::declined("my knee is hot"),
            _ => OwnPrice::new(),
        }
    }
}

fn runtime() -> Runtime {
    Builder::new_multi_thread()
        .worker_threads(1)
        .enable_time()
        .build()
        .unwrap()
}

fn spawn(runtime: &Runtime, site: &Site, k: usize, counts: &Arc<Counts>) -> Spawned {
    let name = format!("r{k}");
    let joiner = Joiner::read(site.file(&name, "toml"), &name).unwrap();
    runtime.block_on(joiner.spawn(Inspector(counts.clone()))).unwrap()
}

#[track_caller]
fn until_news<T>(feed: &NewsFeed, is_meant: impl Fn(News) -> Option<T>) -> T {
    until("that news comes", || is_meant(feed.next().wait(LONG).unwrap()))
}

#[test]
fn robots_that_find_the_same_thing_share_one_task_and_hear_why_another_waits() {
    let (site, runtime, counts) = (
        Site::new("alone-spawned", 4, false, ""),
        runtime(),
        Arc::default(),
    );
    let mut robots = Vec::from_iter((1..=4).map(|k| spawn(&runtime, &site, k, &counts)));
    let gauge = |x| NewTask::at(x, 0.0).named("gauge-7").build().unwrap();
    let ends = [robots[0].run_once(gauge(0.0)), robots[3].run_once(gauge(0.05))];
    for end in ends.map(|end| runtime.spawn(end)) {
        assert_eq!(
            runtime.block_on(end).unwrap().unwrap().results[0].text(),
            "4.2 bar"
        );
    }
    assert_eq!(
        robots[1].run_once(gauge(0.1)).wait(LONG).unwrap().phase,
        Phase::Done
    );
    assert_eq!(counts.begun.load(SeqCst), 1);

    let (asker, stairs) = (
        robots.remove(3),
        NewTask::at(0.0, 0.0).priority(Priority::Low).named("stairs"),
    );
    let news = asker.news();
    let end = runtime.spawn(asker.run(stairs.build().unwrap()));
    until_news(&news, |item| {
        let said = item.to_string();
        (said.starts_with("stairs waits: ") && said.contains("my knee is hot")).then_some(())
    });
    runtime.block_on(asker.leave()).unwrap();
    assert_eq!(
        runtime.block_on(end).unwrap().unwrap_err().kind(),
        ErrorKind::Stopped
    );
    let error = until("the feed ends", || news.next().wait(LONG).err());
    assert_eq!(error.kind(), ErrorKind::Stopped);
}

/// It has no watchdog, and each task's name says how its work ends.
struct Scanner;

impl AsyncBody for Scanner {
    const STOPS_BY_ITSELF: bool = false;

    async fn drive(&self, _: Point) -> Result<(), Failure> {
        Ok(())
    }

    async fn work(&self, job: Job) -> Result<String, Failure> {
        match job.task().name().unwrap() {
            "empty" => Err(Failure::not_done("the bin is empty")),
            "broken" => Err("the gripper is gone")?,
            "long" => Ok("SN-000150,".repeat(60)),
            "slow" if !job.is_repeated() => std::future::pending().await,
            name => Ok(name.into()),
        }
    }

    async fn halt(&self) {}

    fn pose(&self) -> Pose {
        Place::at(0.0, 0.0).into()
    }
}

#[test]
fn whoever_runs_a_task_learns_how_its_work_has_ended() {
    let (site, runtime) = (Site::new("alone-ends", 4, false, ""), runtime());
    let _witnesses = Vec::from_iter((1..=3).map(|k| site.start_robot(k)));
    let joiner = Joiner::read(site.file("r4", "toml"), "r4").unwrap();
    let robot = runtime.block_on(joiner.spawn(Scanner)).unwrap();
    let task = |name: &str| NewTask::at(0.0, 0.0).named(name);
    let own = |task: NewTask| Task::new(task.build().unwrap().into_spec().only_for(robot.me())).unwrap();
    let run = |name| robot.run(own(task(name))).wait(LONG);
    assert_eq!(run("scan").unwrap().results[0].text(), "scan");
    let end = run("empty").unwrap().phase;
    assert!(
        matches!(&end, Phase::Failed(why) if why.contains("the bin is empty")),
        "{end:?}"
    );

    // Interrupted work is repeated, and the body is told so.
    let slow = task("slow")
        .priority(Priority::Low)
        .lasting(Duration::from_secs(600));
    let slow = own(slow).interruptible(1).unwrap();
    let id = slow.id();
    robot.submit(slow).wait(LONG).unwrap();
    until("the slow task runs", || {
        matches!(robot.status(id).wait(LONG).unwrap().phase, Phase::Running(_)).then_some(())
    });
    let urgent = own(task("urgent").priority(Priority::Critical));
    assert_eq!(robot.run(urgent).wait(LONG).unwrap().phase, Phase::Done);
    assert_eq!(robot.end(id).wait(LONG).unwrap().results[0].text(), "slow");

    for (name, reason) in [("broken", "the gripper is gone"), ("long", "600 bytes")] {
        let error = run(name).unwrap_err();
        assert_eq!(error.kind(), ErrorKind::NeedsPerson);
        assert!(error.to_string().contains(reason), "{error}");
        robot.cancel(task(name).build().unwrap().id()).wait(LONG).unwrap();
    }
}

#[test]
fn a_halt_and_a_lost_majority_end_the_running_future_and_are_news() {
    let site = Site::new("alone-news", 4, false, "");
    let witnesses = Vec::from_iter((1..=3).map(|k| site.start_robot(k)));
    let (runtime, counts) = (runtime(), Arc::<Counts>::default());
    let robot = spawn(&runtime, &site, 4, &counts);
    let until_counts = |begun, gone| {
        until_ok(
            &format!("{begun} futures have begun, and {gone} are gone"),
            || {
                let found = (counts.begun.load(SeqCst), counts.gone.load(SeqCst));
                (found == (begun, gone)).then_some(()).ok_or(format!("{found:?}"))
            },
        );
    };
    let until_halts = |feed: &NewsFeed, halts: &[_]| {
        until_news(feed, |item| (item == News::Halts(halts.into())).then_some(()))
    };
    let long = NewTask::at(0.0, 0.0)
        .lasting(Duration::from_secs(3_600))
        .build()
        .unwrap();
    let own = Task::new(long.into_spec().only_for(robot.me())).unwrap();
    robot.submit(own).wait(LONG).unwrap();
    until_counts(1, 0);

    let news = robot.news();
    let first = robot.halt(Halt::of_site().why("a visitor")).wait(LONG).unwrap();
    until_counts(1, 1);
    until_halts(&news, &[first]);
    let second = robot.halt(Halt::of_robots([robot.me()])).wait(LONG).unwrap();
    robot.resume(Resume::halts([first])).wait(LONG).unwrap();
    until_halts(&news, &[second]);
    until_halts(&robot.news(), &[second]);
    let halts = robot.halts().wait(LONG).unwrap();
    assert_eq!(
        Vec::from_iter(halts.iter().map(|it| (it.id(), it.author()))),
        [(second, "r4")]
    );
    robot.resume(Resume::halts([second])).wait(LONG).unwrap();
    until_halts(&news, &[]);
    until_counts(2, 1);

    drop(witnesses);
    until_counts(2, 2);
    until_news(&news, |item| (item == News::MajorityLost).then_some(()));
    assert_eq!(robot.news().next().wait(LONG), Ok(News::MajorityLost));
    let _witnesses = Vec::from_iter((1..=3).map(|k| site.start_robot(k)));
    until_news(&news, |item| (item == News::MajorityBack).then_some(()));
}
