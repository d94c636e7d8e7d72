//! A robot whose program runs on tokio. `alone_with_tokio FILE` joins the fleet of that settings file.
//!
//! It has three places inspected at once, lists the fleet, and greets the other robots. Then it prints what they send.

use std::env;
use std::error::Error;

use fleet_zenoh::fleet_core::{Body, Place, Pose, Progress, Stop, Task, TaskSpec, Time};
use fleet_zenoh::site::{self, ErrorKind, Fleet, Joiner, RobotMap, Settings};

type Failure = Box<dyn Error + Send + Sync>;

/// Stands in for a real robot: it carries out each command at once.
struct Cart(Place);

impl Body for Cart {
    fn drive(&mut self, to: Place) {
        self.0 = to;
    }

    fn work(&mut self, _task: &Task, _stop: usize) {}

    fn halt(&mut self) {}

    fn look(&mut self, _now: Time) -> Progress {
        Progress::Finished
    }

    fn pose(&self) -> Pose {
        self.0.into()
    }

    /// Return `true` only if a watchdog stops the robot when this program dies.
    fn stops_by_itself(&self) -> bool {
        false
    }
}

async fn inspect(fleet: &Fleet) -> Result<(), Failure> {
    let mut inspections = Vec::new();
    for x in [2.0, 4.0, 6.0] {
        let task = Task::new(TaskSpec::new(
            site::new_task_id(),
            vec![Stop::at(Place::at(x, 5.0))],
        ))?;
        inspections.push(tokio::spawn(fleet.run(task)));
    }
    for inspection in inspections {
        println!("inspection: {:?}", inspection.await??.phase);
    }
    println!("robots: {}", fleet.robots().await?.len());
    Ok(fleet.send_to_all("hello").await?)
}

async fn converse(fleet: Fleet) {
    if let Err(error) = inspect(&fleet).await {
        println!("no inspection: {error}");
    }
    loop {
        match fleet.receive().await {
            Ok(message) => println!("{}: {:?}", message.from, String::from_utf8_lossy(&message.bytes)),
            Err(error) if error.kind() == ErrorKind::Stopped => return,
            Err(error) => println!("{error}"),
        }
    }
}

/// Works until Ctrl-C.
pub fn run(file: &str) -> Result<(), Failure> {
    site::log_to_stderr();
    let (settings, stop) = (Settings::read(file)?, site::stop_on_signal()?);
    let cart = Cart(Place::at(0.0, 0.0));
    let robot = Joiner::new(&settings, &RobotMap::open(&settings)?)?.start(|| cart, &stop)?;
    tokio::runtime::Builder::new_multi_thread()
        .build()?
        .block_on(async {
            tokio::spawn(converse(robot.fleet()));
            // The robot's loop blocks, so it gets a thread of its own.
            Ok(tokio::task::spawn_blocking(move || robot.run(&stop)).await??)
        })
}

fn main() -> Result<(), Failure> {
    run(&env::args().nth(1).ok_or("give the settings file")?)
}
