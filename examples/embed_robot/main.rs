//! A robot and a coordinator in one thread: what an application writes to take part.
//!
//! `cargo run --example embed_robot`. Network, clock and body are simulated here. The body is the one in
//! the API documentation of `Pilot`. With `--features tracing` the nodes also tell what happens.

mod cart;

use std::error::Error;
use std::time::{Duration, SystemTime};

use cart::Cart;
use fleet_core::{
    Config, Driver, Euclidean, Event, MemoryNetwork, Node, NodeId, Pilot, Place, Time, UtcTime,
};
use fleet_core::{Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec};

/// Time between two turns of the control loop.
const TICK: Duration = Duration::from_millis(100);

fn main() -> Result<(), Box<dyn Error>> {
    #[cfg(feature = "tracing")]
    tracing_subscriber::fmt()
        .with_max_level(tracing_subscriber::filter::LevelFilter::DEBUG)
        .init();
    let folder = std::env::temp_dir().join(format!("embed-robot-{}", std::process::id()));
    std::fs::create_dir_all(&folder)?;
    let (network, id, mut map) = (MemoryNetwork::new(), NodeId::from_u128(100), Euclidean);
    let (config, start) = (Config::new(id), UtcTime::from(SystemTime::now()));
    let mut chief = Driver::open(folder.join("coordinator.journal"), network.join(id), |boot| {
        Node::coordinator(config.clone(), id, boot)
    })?;
    let mut first = chief.turn(Time::ZERO, &mut map);
    first.set_utc(start);
    for (id, from, to) in [(7, 3.0, 6.0), (8, 2.0, 0.0)] {
        let stops = [from, to].map(|x| Stop::at(Place::at(x, 0.0))).to_vec();
        first.submit(Task::new(TaskSpec::new(TaskId::from_u128(id), stops))?)?;
    }

    let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
    let (journal, link) = (folder.join("robot.journal"), network.join(robot.id().node()));
    let process = start.as_micros().unsigned_abs(); // a real robot draws this at random
    let mut pilot = Pilot::open(journal, config, robot, process, link, Euclidean, Cart::default())?;

    let (mut now, mut ended) = (Time::ZERO, 0);
    while ended < 2 && now < Time::from_secs(120) {
        chief.step(now, &mut map);
        pilot.step(|| now, start + now.since(Time::ZERO));
        while let Some(event) = chief.next_event() {
            if let Event::Task { task, phase, .. } = event {
                println!("{now:?} coordinator: {task} is {phase:?}");
                ended += usize::from(phase.is_terminal());
            }
        }
        now = now + TICK;
    }
    drop((pilot, chief)); // they have their journals open
    std::fs::remove_dir_all(folder)?;
    println!("{ended} of 2 tasks ended");
    Ok(())
}
