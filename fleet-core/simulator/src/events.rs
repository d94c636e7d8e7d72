//! The event log of a simulated run.

use std::mem;
use std::time::Duration;

use fleet_core::sim::{Happening, Observer, Sim};
use fleet_core::{Event, NodeId, Time, UtcTime};
use fleet_site::events::{EventLog, Map, Names, Observation, Options};

use crate::scenario::{Labels, Scenario, Site};

/// Writes the log of the first witness, as an orchestrator would. A witness that is a robot makes no recording.
pub struct SimulatedLog {
    log: EventLog,
    witness: NodeId,
    events: Vec<Event>,
    next_tick: Time,
}

impl SimulatedLog {
    /// Starts the log. Call this before the first step of `sim`, and let the log observe every step.
    ///
    /// # Errors
    /// If the folder cannot be written.
    pub fn create(
        mut options: Options,
        scenario: &Scenario,
        site: Option<&Site>,
        sim: &mut Sim,
    ) -> Result<Self, String> {
        let witness = scenario.deployment.config.witnesses[0];
        let records = sim.start_recording(witness);
        options.keep_recordings.take_if(|_| !records);
        let map = match (site, scenario.floor.map()) {
            (Some(site), _) => Map::SimulatedSite(site.map().clone()),
            (None, Some(grid)) => Map::Grid(grid.clone()),
            (None, None) => Map::None,
        };
        let names = Box::new(Labels::of(scenario, "coordinator"));
        Ok(SimulatedLog {
            log: EventLog::create(&options, &scenario.name, &names.node(witness), &map, names)?,
            witness,
            events: Vec::new(),
            next_tick: Time::ZERO,
        })
    }

    /// Writes what has happened. Call this after each step.
    ///
    /// # Errors
    /// As for [`EventLog::add`].
    pub fn update(&mut self, sim: &mut Sim) -> Result<(), String> {
        let is_due = sim.now() >= self.next_tick;
        let recording = is_due.then(|| sim.take_recording(self.witness));
        let Some(node) = sim.nodes().find(|node| node.id() == self.witness) else {
            return Ok(());
        };
        let at = UtcTime::from_micros(sim.now().as_micros() as i64);
        let mut result = Ok(());
        for event in mem::take(&mut self.events) {
            result = result.and(self.log.add(Observation::event(at, node, &event)));
        }
        if let Some(recording) = recording {
            self.next_tick = sim.now() + Duration::from_secs(1);
            let tick = Observation::tick(at, sim.clock_of(self.witness), node, recording);
            result = result.and(self.log.add(tick));
        }
        result
    }

    /// Ends the log.
    ///
    /// # Errors
    /// If a write failed.
    pub fn close(mut self, sim: &mut Sim) -> Result<(), String> {
        self.next_tick = Time::ZERO;
        self.update(sim).and(self.log.close())
    }
}

impl Observer for SimulatedLog {
    fn observe(&mut self, _now: Time, happening: &Happening<'_>) {
        if let Happening::Event { node, event } = happening
            && *node == self.witness
        {
            self.events.push((*event).clone());
        }
    }
}
