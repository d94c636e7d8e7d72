//! A scheme of urgency that the application has written.

use std::sync::Arc;

use fleet_core::sim::{Happening, Observer, Sim};
use fleet_core::urgency::{PriorityScheme, Urgency};
use fleet_core::{Assurance, Config, Event, Place, Strategy, Task, Time, UtcTime};

use super::rig::{id, setup, task_at};

/// The task with the highest id goes first.
#[derive(Debug)]
struct HighestFirst;

impl PriorityScheme for HighestFirst {
    fn urgency(&self, task: &Task, _: UtcTime, _: UtcTime) -> Urgency {
        Urgency::new(task.id().uuid().as_u128() as f64)
    }
}

#[derive(Default)]
struct Begun(Vec<u128>);

impl Observer for Begun {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Event {
            event: Event::Start { task, .. },
            ..
        } = happening
        {
            self.0.push(task.id().uuid().as_u128());
        }
    }
}

#[test]
fn a_scheme_of_the_application_decides_which_task_goes_first() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let order = |scheme: Option<HighestFirst>| {
            let mut config = Config::new(id(100));
            config.strategy = strategy;
            // The robot starts at (7, 11), so the way alone would put task 1 first.
            let tasks = (1..=3).map(|k| {
                (
                    0,
                    task_at(k, Place::at(7.0 + 10.0 * k as f64, 11.0), Assurance::Exclusive),
                )
            });
            let (mut sim, mut begun) = (Sim::new(setup(config, 1, tasks)).unwrap(), Begun::default());
            if let Some(scheme) = scheme {
                sim = sim.with_scheme(Arc::new(scheme));
            }
            sim.run(Time::from_secs(200), &mut begun);
            begun.0
        };
        assert_eq!(order(None), [1, 2, 3], "{strategy:?}");
        assert_eq!(order(Some(HighestFirst))[0], 3, "{strategy:?}");
    }
}
