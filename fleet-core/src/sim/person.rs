//! A person who comes by at intervals, and does what the fleet cannot do by itself.

use std::time::Duration;

use super::happening::Observer;
use super::world::{Sim, SimEvent};
use crate::time::Time;

impl Sim {
    /// Lets a person come by at the time `from`, and then again after each `patience`.
    ///
    /// The person takes robots that have been down since the last visit out of the resources, and frees these.
    /// The person clears the loads and reopens the tasks that have waited for people since the last visit.
    pub fn attend(&mut self, from: Time, patience: Duration) {
        let patience = patience.max(Duration::from_secs(1));
        self.agenda.enter(from.max(self.now), SimEvent::Visit(patience));
    }

    pub(super) fn visit(&mut self, patience: Duration, observer: &mut dyn Observer) {
        self.rescue_robots(observer);
        self.tend_loads(observer);
        self.agenda.enter(self.now + patience, SimEvent::Visit(patience));
    }
}
