//! A robot that joins the site of `robot.toml`. Put your navigation and your tools behind its `Body`.

use fleet_core::{Body, Place, Pose, Progress, Task, Time};

/// Stands in for a real robot: it carries out each command at once.
struct Cart {
    at: Place,
}

impl Body for Cart {
    fn drive(&mut self, to: Place) {
        println!("drives to {to:?}");
        self.at = to;
    }

    fn work(&mut self, task: &Task, stop: usize) {
        println!("works at {:?}", task.stops()[stop].place);
    }

    fn halt(&mut self) {} // a real robot brakes here

    fn stops_by_itself(&self) -> bool {
        false // say `true` only if the motors stop when this program dies: see `renew`
    }

    fn look(&mut self, _now: Time) -> Progress {
        Progress::Finished // a real robot is `Busy` until it has done the latest command
    }

    fn pose(&self) -> Pose {
        self.at.into()
    }
}

/// Takes tasks until Ctrl-C.
pub fn main() -> Result<(), fleet_zenoh::site::Error> {
    let at = Place::at(-3.0, -2.0);
    fleet_zenoh::site::join("robot.toml", Cart { at })
}
