//! The loop through virtual time: takes the next thing from the agenda, and hands it to its part.

use super::happening::{Happening, Observer};
use super::world::{Sim, SimEvent};
use crate::time::Time;

impl Sim {
    /// Runs until the simulated time `until`, or until [all tasks have ended](Self::is_over). Returns whether they
    /// have.
    pub fn run(&mut self, until: Time, observer: &mut dyn Observer) -> bool {
        while !self.is_over() && self.step(until, observer) {}
        self.is_over()
    }

    /// Handles the next thing that happens and returns `true`, if it is due by `until`. Otherwise sets the simulated
    /// time to `until` and returns `false`.
    pub fn step(&mut self, until: Time, observer: &mut dyn Observer) -> bool {
        if self.agenda.next_at().is_none_or(|at| at > until) {
            self.now = self.now.max(until);
            return false;
        }
        let Some((at, event)) = self.agenda.pop() else {
            return false;
        };
        self.now = at;
        match event {
            SimEvent::Wake(slot) => self.wake(slot, observer),
            SimEvent::Computed(slot) => self.end_computing(slot, observer),
            SimEvent::Frame { from, to, frame } => self.deliver(from, to, &frame, observer),
            SimEvent::Body { robot, turn } => self.milestone(robot, turn, observer),
            SimEvent::Tick(slot) => self.tick(slot, observer),
            SimEvent::Submit => self.submit(observer),
            SimEvent::SubmitAgain(task) => self.submit_again(task, observer),
            SimEvent::Command(what) => self.command(what, observer),
            SimEvent::LookAgain(what) => self.look_again(what, observer),
            SimEvent::Settings => self.operate(observer),
            SimEvent::Watched(sighting) => self.hold_for(&sighting, observer),
            SimEvent::Halt(robot, halt) => self.halt(robot, halt, observer),
            SimEvent::Visit(patience) => self.visit(patience, observer),
            SimEvent::ClearFloor(after) => self.clear_floor(after, observer),
            SimEvent::Blockers => self.move_blockers(observer),
            SimEvent::Safety { robot, fails } => self.set_safety(robot, fails, observer),
            SimEvent::Trouble { slot, what } => self.trouble(slot, what, observer),
            SimEvent::Restart { slot, memory } => self.restart(slot, memory, observer),
            SimEvent::Resume { slot, what } => self.resume(slot, what, observer),
            SimEvent::Partition { number, begins } => {
                observer.observe(self.now, &Happening::Partition { number, begins });
            }
            SimEvent::Incident(number) => self.incident(number, observer),
            SimEvent::Succession => self.stir_succession(observer),
            SimEvent::TendFolders => self.tend_swapped_folders(observer),
            SimEvent::TrustCopies => self.trust_copies(observer),
            SimEvent::EndTwin(number) => self.end_twin(number, observer),
        }
        true
    }
}
