//! One robot of a fleet without a server. `alone K ADDRESS... [--found]` starts robot K at the K-th address.

use std::{env, error::Error, thread, time::Duration};

use fleet_zenoh::fleet_core::{Body, Place, Pose, Progress, Stop, Task, TaskEnd, TaskSpec, Time};
use fleet_zenoh::site::{self, Joiner, RobotMap, Settings};

/// Stands in for a real robot: it carries out each command at once.
struct Cart(Place);

impl Body for Cart {
    fn drive(&mut self, to: Place) {
        self.0 = to;
    }
    fn work(&mut self, _task: &Task, _stop: usize) {}
    fn halt(&mut self) {} // a real robot brakes here
    fn look(&mut self, _now: Time) -> Progress {
        Progress::Finished // a real robot is `Busy` until it has done the latest command
    }
    fn pose(&self) -> Pose {
        self.0.into()
    }
    fn stops_by_itself(&self) -> bool {
        false // `true` only if a watchdog stops the robot when this program dies
    }
    fn result(&mut self) -> Option<String> {
        Some(format!("all is clean at {:?}", self.0))
    }
}

/// Finds a task, prints its result, and works for the others until Ctrl-C.
pub fn run(arguments: &[String]) -> Result<(), Box<dyn Error>> {
    let k: usize = arguments.first().and_then(|k| k.parse().ok()).unwrap_or(0);
    let address = arguments.get(k).filter(|_| k > 0).ok_or("give K ADDRESS...")?;
    let mut settings = Settings::parse("witnesses = ['r1', 'r2', 'r3']")?; // only the first ones
    settings.succession.require_founding = true;
    settings.robot.id = Some(format!("r{k}"));
    settings.link.listen = vec![address.clone()];
    settings.link.connect = arguments[1..k].to_vec(); // later robots connect to this one
    site::log_to_stderr();

    let (stop, cart) = (site::stop_on_signal()?, Cart(Place::at(k as f64, 0.0)));
    let robot = Joiner::new(&settings, &RobotMap::open(&settings)?)?.start(|| cart, &stop)?;
    let (fleet, spill) = (robot.fleet(), Stop::at(Place::at(k as f64, 9.0)));
    let task = Task::new(TaskSpec::new(site::new_task_id(), vec![spill]))?;
    if arguments.contains(&"--found".into()) {
        fleet.found().wait(Duration::from_secs(60))?; // only at the first start of the site
    }
    thread::spawn(move || match fleet.run(task).wait(Duration::MAX) {
        Ok(TaskEnd { phase, results, .. }) => {
            println!("r{k}: {phase:?}: {:?}", results.first().map(|it| it.text()));
        }
        Err(error) => println!("r{k}: {error}"),
    });
    Ok(robot.run(&stop)?)
}

fn main() -> Result<(), Box<dyn Error>> {
    run(&Vec::from_iter(env::args().skip(1)))
}
