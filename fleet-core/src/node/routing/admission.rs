//! Does what follows from the introductions of other processes, and from the verdict of the gate.

use alloc::vec::Vec;

use crate::agreement;
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::message::Introduction;
use crate::node::Node;
use crate::node::admission::gate::Step;
use crate::node::admission::introduce::Form;
use crate::node::halts::cover_in;
use crate::output::{Event, Outside};
use crate::strategy::Distributed;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Another process says who it is.
    pub(super) fn introduced(
        &mut self,
        now: Time,
        (from, form): (NodeId, Form),
        other: &Introduction,
        travel: &mut dyn Travel,
    ) {
        let is_witness = self.config.is_witness(from) || agreement::names(&other.settings, from);
        // Robots have no say among themselves.
        if from == self.me.id || (!is_witness && !self.config.is_witness(self.me.id)) {
            return;
        }
        if is_witness && other.inside && self.robot.is_some() {
            let controls = agreement::traffic_of(&other.settings).is_some();
            self.parts.movement.learn(from, controls, &self.config);
        }
        let mut met = self.introducer().meet(now, from, other);
        self.exchange_halts(now, (from, is_witness), other, travel);
        // Of two processes of one name, only the one that works has a vote.
        if met.admission.rival.is_none() && self.timekeeper().receive(now, from, other) {
            self.introducer().introduce(now, &[from], None);
        }
        self.introducer().ask_about_rivals(now, from, other, &mut met);
        if met.replaced && self.takes_part() {
            self.replaced(now, from, travel);
        }
        self.introducer().answer(now, (from, form), other, met);
        if other.blank && is_witness && self.takes_part() {
            // The witness has lost its memory, so the robot tells it which tasks it knows.
            let known = self.distributed.as_ref().map(Distributed::records);
            self.with_robot(now, travel, |robot, cx| {
                robot.send_known_tasks(from, known.unwrap_or_default(), cx)
            });
        }
        self.see_gate(now, travel);
    }

    /// Takes the halts from the introduction of a witness, or sends them to a robot that has begun to take part.
    fn exchange_halts(
        &mut self,
        now: Time,
        (from, is_witness): (NodeId, bool),
        other: &Introduction,
        travel: &mut dyn Travel,
    ) {
        // A robot that is still joining may not know its witnesses yet.
        let is_own_witness = self.config.is_witness(from) || (is_witness && !self.takes_part());
        if is_own_witness
            && self.robot.is_some()
            && let Some(cover) = cover_in(other)
        {
            self.with(now, travel, |node, cx| node.halts().take_cover(&cover, cx));
        }
        if !is_witness && other.inside && self.parts.halts.table().covers(from.robot()) {
            self.with(now, travel, |node, cx| {
                node.halts().cover_robot(from.robot(), other.boot, cx)
            });
        }
    }

    /// A witness that stood still, or is heard again by others, may have been replaced by a copy meanwhile, and lets
    /// nobody have anything before it knows. `hears`: it is somebody's frame that arrives now.
    pub(crate) fn confirm_admission(&mut self, now: Time, hears: bool) {
        let was_alone = hears && self.me.gate.note_contact(now, &self.config);
        let has_slept = self.me.gate.has_slept(now, &self.config);
        if (was_alone || has_slept) && self.config.is_witness(self.me.id) {
            if has_slept {
                self.me.gate.wake(now, &self.config);
            }
            let robots = self.coordinator.as_ref().map_or(0, Coordinator::robots);
            self.me.gate.ask_again(now, robots, &self.config);
        }
    }

    /// Another process works under the name of `other`. The former one may still be at work, cut off from this node.
    pub(super) fn replaced(&mut self, now: Time, other: NodeId, travel: &mut dyn Travel) {
        self.with(now, travel, |node, cx| {
            if let Some(coordinator) = &mut node.coordinator {
                coordinator.replaced(other.robot(), cx);
            }
        });
    }

    /// Introduces this process if that is due, and does what follows from the answers.
    pub(crate) fn see_gate(&mut self, now: Time, travel: &mut dyn Travel) {
        if self.me.gate.asks() && self.identity().awaits_fleet() {
            self.review_identity(now, travel);
        }
        if !self.me.gate.asks() || self.me.gate.is_barred() {
            return;
        }
        let mut taught = false;
        loop {
            match self.me.gate.look(self.me.id, self.me.boot, now, &self.config) {
                Step::Wait => break,
                // Others know of later starts than the memory of this one tells.
                Step::Recount(boot) => {
                    self.leave(now, travel);
                    if !self.has_only_copy_of_tasks() {
                        self.forget();
                    } else if !self.parts.lineage.is_restored() {
                        self.parts.lineage.mark_as_outdated(&mut self.out);
                        return self.review_identity(now, travel);
                    }
                    self.recount(boot);
                }
                Step::Adopt(_) if taught => break,
                Step::Adopt(witness) => {
                    taught = true;
                    self.leave(now, travel);
                    let settings = self.me.gate.settings_of(witness).to_vec();
                    let before = self.config.witness_set();
                    let adopted = agreement::adopt(&mut self.config, &settings);
                    self.keep_later_edition(&before, now);
                    self.refresh_config();
                    match adopted {
                        Ok(differences) => self.adopted(witness, differences),
                        Err(invalid) => {
                            let (with, why) = (witness, alloc::format!("{invalid}"));
                            self.stay_outside(Outside::Unfit { with, why }, now, travel);
                            break;
                        }
                    }
                }
                Step::Enter => {
                    self.enter(now, travel);
                    break;
                }
                Step::Stay(outside) => {
                    self.stay_outside(outside, now, travel);
                    break;
                }
            }
        }
        self.introducer().introduce_to_all(now);
    }

    /// Whether this process is the only witness, with open tasks that it could learn from nobody else.
    fn has_only_copy_of_tasks(&self) -> bool {
        let is_only_witness = self.config.quorum().all() == [self.me.id];
        let mut records = self.coordinator.iter().flat_map(Coordinator::records);
        is_only_witness && !self.lacks_memory() && records.any(|record| !record.state.phase.is_terminal())
    }

    fn adopted(&mut self, from: NodeId, differences: Vec<crate::output::Difference>) {
        self.me.gate.note_adoption();
        self.link.begin_with(&self.config);
        if !differences.iter().all(|it| agreement::names_witnesses(&it.key)) {
            self.parts.rotation.note_other_settings();
        }
        if !differences.is_empty() {
            self.out.event(Event::Adopted { from, differences });
        }
    }
}
