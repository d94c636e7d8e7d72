use fleet_core::{Body, Place, Pose, Progress, Task, Time};

/// A cart on a rail, which drives 1 m/s. Your body calls its navigation and its gripper.
#[derive(Default)]
pub(crate) struct Cart {
    x: f64,
    goal: f64,
    now: Time,
    works_until: Time,
}

impl Body for Cart {
    fn drive(&mut self, to: Place) {
        self.goal = to.point().expect("a site without numbered places").x();
    }

    fn work(&mut self, task: &Task, stop: usize) {
        println!("robot: works at {} m", self.x);
        self.works_until = self.now + task.stops()[stop].service;
    }

    fn halt(&mut self) {
        (self.goal, self.works_until) = (self.x, self.now);
    }

    fn look(&mut self, now: Time) -> Progress {
        let metres = now.since(self.now).as_secs_f64();
        (self.x, self.now) = (self.goal.clamp(self.x - metres, self.x + metres), now);
        match self.x == self.goal && now >= self.works_until {
            true => Progress::Finished,
            false => Progress::Busy,
        }
    }

    fn pose(&self) -> Pose {
        Place::at(self.x, 0.0).into()
    }

    fn stops_by_itself(&self) -> bool {
        true // it is simulated by this program. A real body needs a watchdog for that
    }
}
