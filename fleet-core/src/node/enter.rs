//! How a process begins to take part in its fleet, and leaves it when another one works under its name.

use alloc::vec::Vec;

use super::gate::Step;
use super::introduce::Form;
use super::mode::Ladder;
use super::recording::Input;
use super::register::{Passage, patience};
use super::robot::RobotRole;
use super::short_introduction::Short;
use super::{Node, Parts};
use crate::agreement;
use crate::ids::NodeId;
use crate::invalid::Invalid;
use crate::ledger::Entry;
use crate::message::{Admission, Between, Introduction, Message};
use crate::output::{Event, Outside};
use crate::planted::{self, Bug};
use crate::regime::Regime;
use crate::strategy::{Coordinator, Distributed};
use crate::time::Time;
use crate::transport::Destination;
use crate::travel::{HeldUp, Travel};

impl Node {
    /// Makes the node ask the other nodes before it takes part in the fleet. Call this before any other use of the
    /// node.
    ///
    /// `process` is a number that you draw at random at each start. By it, other nodes tell this process from another
    /// one with the same id.
    ///
    /// - **The node is kept out** while another process uses its id. A witness is also kept out while its settings
    ///   differ from those of most other witnesses. [`Event::KeptOut`] tells why.
    /// - **A robot takes over the [settings](crate::Config)** of its witnesses, except `stopping`, `degrade`, `restore`
    ///   and `limits`.
    /// - **A witness without its memory** learns the tasks from the other witnesses and the robots.
    ///
    /// [`Event::Joined`] tells when the node takes part. If no node answers, that takes
    /// [`suspicion`](crate::Config::suspicion) plus twice [`retry`](crate::Config::retry). A witness that was told
    /// that its id is in use stays out while it hears nobody.
    #[must_use]
    pub fn joining(mut self, process: u64) -> Self {
        self.note(|| Input::Joining(process));
        self.gate.close(process, false);
        self.extensions.set_process(process);
        self
    }

    /// Makes a robot's node ask all its neighbours which nodes are the witnesses, before it takes part. Use this in
    /// place of [`joining`](Self::joining) if the robot does not know its fleet yet.
    ///
    /// The node uses its own settings until a neighbour answers, and also if none does.
    #[must_use]
    pub fn newcomer(mut self, process: u64) -> Self {
        self.gate.close(process, true);
        self.extensions.set_process(process);
        self
    }

    /// Tells the node that its journal is a copy, or was restored from a backup. Call this after
    /// [`joining`](Self::joining).
    ///
    /// The process with the other journal may have made more promises since. So this witness is [kept out](Outside::Copy)
    /// until it hears another one that has a memory of its own. Then it takes part as one that has lost its memory, and
    /// learns from the others. The only witness of a fleet goes on from the copy, unless a robot knows of later starts.
    ///
    /// If the journals of all witnesses are copies, none takes part, and each keeps its content. To go on from these, stop
    /// all nodes, and start the witnesses without this call.
    #[must_use]
    pub fn copied(mut self) -> Self {
        self.note(|| Input::Copied);
        self.gate.copied = true;
        self
    }

    /// Tells the node the hash of the map that its [`Travel`] plans by, or 0 if it has no map. Call this after
    /// [`joining`](Self::joining) or [`newcomer`](Self::newcomer), and again when a robot gets another map.
    ///
    /// The node is [kept out](Self::kept_out) while most witnesses have another hash. A node that was never told a hash
    /// agrees with all others.
    pub const fn set_map(&mut self, hash: u64) {
        if let Some(recorder) = &mut self.recorder {
            recorder.map = Some(hash);
        }
        self.gate.map = Some(hash);
    }

    /// Tells a witness a setting of the application that all witnesses must share, such as a timetable. Call this after
    /// [`joining`](Self::joining). People read `value`, so give a name or a hash for anything long.
    ///
    /// The witness is [kept out](Self::kept_out) while most others have another value under `key`. One that was never
    /// told the key agrees with all.
    ///
    /// # Errors
    /// If key and value together have more than 256 bytes, or the node has 16 other keys.
    pub fn agree_on(&mut self, key: &str, value: &str) -> Result<(), Invalid> {
        self.note(|| Input::Agree(key, value));
        self.gate.agreed.set(key, value)
    }

    /// Returns the [hash of the map](Self::set_map) that a robot needs to take part. `None` if no witness has told one.
    pub fn fleet_map(&self) -> Option<u64> {
        self.gate.fleet_map(&self.config).map(|(_, hash)| hash)
    }

    /// Returns whether the journal of this node is a [copy](Self::copied), and no witness with a memory was heard yet. While
    /// this is true, call [`copied`](Self::copied) again at the next start.
    pub const fn is_copy(&self) -> bool {
        self.gate.copied
    }

    /// Returns why this node is kept out of the fleet. `None` if it is not.
    pub const fn kept_out(&self) -> Option<&Outside> {
        self.gate.told.as_ref()
    }

    /// Returns the witnesses that have not answered this node yet. Empty if the node does not [ask](Self::joining).
    pub fn unanswered(&self) -> impl Iterator<Item = NodeId> + '_ {
        let silent = self.gate.silent(&self.config, self.id);
        silent.filter(|witness| self.gate.asks() && !self.gate.was_answered_by(*witness))
    }

    /// Whether this witness does not know all that the fleet has agreed on: it has lost its memory, or never took part.
    pub(crate) fn lacks_memory(&self) -> bool {
        let is_new = !self.takes_part() && !self.remembers;
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|coordinator| is_new || coordinator.is_blank())
    }

    /// Whether this process takes part as a witness that knows all of that. The journal of a [copy](Self::copied)
    /// does not count.
    #[cfg(feature = "sim")]
    pub(crate) fn has_memory(&self) -> bool {
        self.takes_part() && self.coordinator.is_some() && !self.is_copy() && !self.lacks_memory()
    }

    /// Whether this witness works although no node has said that its name is free.
    #[cfg(feature = "sim")]
    pub(crate) fn works_unanswered(&self) -> bool {
        self.takes_part() && !self.gate.is_unsure() && !self.gate.is_answered()
    }

    /// Whether this node would tell the process of `other` that another one has worked under its name since: it knows
    /// that one, or a later restart count.
    #[cfg(feature = "sim")]
    pub(crate) fn knows_another(&self, other: &Node) -> bool {
        let known = self.gate.register.process_of(other.id);
        known.is_some_and(|(process, boot)| Some(process) != other.gate.process() || boot > other.boot)
    }

    /// Returns whether this witness has its memory, so that it can grant leases and decide on tasks.
    ///
    /// A witness that starts without its memory first gets it from the others. `false` if this node is no witness.
    pub fn is_ready(&self) -> bool {
        let ready = |coordinator: &Coordinator| coordinator.witness().is_ready();
        // An observer knows nothing by itself.
        let is_sure = self.is_admitted() && (self.extensions.observer.is_none() || self.leader().is_some());
        is_sure && self.coordinator.as_ref().is_some_and(ready)
    }

    /// Returns how often this node has been started, as the other nodes know it.
    pub const fn boot(&self) -> u32 {
        self.boot
    }

    /// Whether a message is for this process, and from the one that works under the sender's name.
    pub(super) fn passes(
        &mut self,
        now: Time,
        from: NodeId,
        message: &Message,
        travel: &mut dyn Travel,
    ) -> bool {
        let passage = match planted::is(Bug::NoNameCheck) {
            true => Passage::Free,
            false => {
                if self.extensions.observer.is_some() {
                    self.gate.register.forget_if_gone(from, now, &self.config);
                }
                self.gate.register.pass(from, message, now, &self.config)
            }
        };
        if let Message::Witness(_, Between::Digest(digest)) = message
            && digest.ready
            && passage != Passage::Stranger
        {
            self.gate.note_memory(from, digest.boot);
        }
        if !self.takes_part() || self.gate.is_unsure() {
            return false;
        }
        match passage {
            Passage::Free if self.must_learn(from, message) => {
                let answer = self.gate.register.admission(from);
                self.introduce(now, &[from], answer);
                return false;
            }
            Passage::Free => {}
            // It answers, and is told that the name is in use.
            Passage::Stranger => self.introduce(now, &[from], None),
            Passage::Successor => self.replaced(now, from, travel),
        }
        passage != Passage::Stranger
    }

    /// Whether a robot asks this witness for leases, and joined while it heard nobody: it has to take over the settings
    /// of this witness first.
    fn must_learn(&self, from: NodeId, message: &Message) -> bool {
        let is_asked = self.gate.asks() && self.config.is_witness(self.id);
        let asks = is_asked && matches!(message, Message::Heartbeat(_));
        asks && self.gate.register.must_learn(from) && !planted::is(Bug::NoSettingsCheck)
    }

    /// It was started more often than its journal knows.
    pub(super) fn count_from(&mut self, boot: u32) {
        if let Some(robot) = &self.robot {
            self.robot = Some(robot.begin_anew(boot, self.gate.first_ask(), &self.config));
        }
        if self.coordinator.is_some() {
            self.coordinator = Some(Coordinator::new(self.id, boot, &self.config));
        }
        self.distributed = None;
        self.take_part(boot);
        self.recount(boot);
    }

    /// Takes over a higher restart count, and writes it down: the next start has to go on from there.
    fn recount(&mut self, boot: u32) {
        (self.boot, self.recounted) = (boot, true);
        self.extensions.rotation.no_vote_since = None;
        self.out.store(Entry::Started(boot));
    }

    /// Another process says who it is, without its settings. If this node does not know them, it asks.
    pub(super) fn introduced_shortly(
        &mut self,
        now: Time,
        from: NodeId,
        short: Short,
        travel: &mut dyn Travel,
    ) {
        let own = agreement::settings(&self.config);
        if let Some(other) = short.completed([&own, self.gate.settings_of(from)]) {
            return self.introduced(now, (from, Form::Short), &other, travel);
        }
        let register = &mut self.gate.register;
        if register.get(from).is_none() || register.may_contradict(from, now, &self.config) {
            self.introduce(now, &[from], None);
        }
    }

    /// Another process says who it is.
    pub(super) fn introduced(
        &mut self,
        now: Time,
        (from, form): (NodeId, Form),
        other: &Introduction,
        travel: &mut dyn Travel,
    ) {
        if from == self.id {
            return;
        }
        let is_witness = self.config.is_witness(from) || agreement::names(&other.settings, from);
        if !is_witness && !self.config.is_witness(self.id) {
            return; // robots have no say among themselves
        }
        if is_witness && other.inside && self.robot.is_some() {
            let controls = agreement::traffic_of(&other.settings).is_some();
            self.extensions.movement.learn(from, controls, &self.config);
        }
        let mut met = self.gate.meet(from, other, self.boot, now, &self.config);
        if !self.config.is_witness(self.id) || !self.gate.register.is_current(from) {
            self.see_builds(now);
        }
        self.exchange_halts(now, (from, is_witness), other, travel);
        // Of two processes of one name, only the one that works has a vote.
        if met.admission.rival.is_none() && self.receive_calendar(now, from, other) {
            self.introduce(now, &[from], None);
        }
        if let Some(rival) = self
            .gate
            .hears_of_rival(from, other, now, &self.config)
            .filter(|_| self.takes_part())
        {
            // Both processes are told what one of them is: that this one answers proves that it still works.
            let admission = Admission {
                process: rival,
                boot: self.boot,
                rival: Some(core::time::Duration::ZERO),
            };
            self.introduce(now, &[from], Some(admission));
        }
        if planted::is(Bug::NoNameCheck) {
            (met.admission.rival, met.doubt) = (None, false);
        }
        let Admission { rival, boot, .. } = met.admission;
        if met.doubt && self.gate.register.may_contradict(from, now, &self.config) {
            self.introduce(now, &[from], None); // the former process answers, if it is there
        }
        if met.replaced && self.takes_part() {
            self.replaced(now, from, travel);
        }
        if let Some(silence) = rival.filter(|_| met.news) {
            self.out.event(Event::Namesake { node: from, silence });
        }
        let objects = rival.is_some() || boot > other.boot;
        let asks = other.answer.is_none();
        let due = asks || (objects && self.gate.register.may_contradict(from, now, &self.config));
        if other.process.is_some() && due {
            let answer = self.introduction(now, false, Some((from, met.admission)), Some(other));
            self.send_introduction(Destination::Node(from), answer, form);
        }
        if other.blank && is_witness && self.takes_part() {
            self.with(now, travel, |parts, cx| parts.send_known_tasks(from, cx));
        }
        self.see_gate(now, travel);
    }

    /// A witness that stood still, or is heard again by others, may have been replaced by a copy meanwhile, and lets
    /// nobody have anything before it knows. `hears`: it is somebody's frame that arrives now.
    pub(super) fn see_absence(&mut self, now: Time, hears: bool) {
        let was_alone = hears && self.gate.note_contact(now, &self.config);
        let has_slept = self.gate.has_slept(now, &self.config);
        if (was_alone || has_slept) && self.config.is_witness(self.id) {
            if has_slept {
                self.gate.wake(now, &self.config);
            }
            let robots = self.coordinator.as_ref().map_or(0, Coordinator::robots);
            self.gate.ask_again(now, robots, &self.config);
        }
    }

    /// Another process works under the name of `node`. The former one may still be at work, cut off from this node.
    fn replaced(&mut self, now: Time, node: NodeId, travel: &mut dyn Travel) {
        self.with(now, travel, |parts, cx| {
            if let Some(coordinator) = &mut parts.coordinator {
                coordinator.replaced(node.robot(), cx);
            }
        });
    }

    /// Introduces this process if that is due, and does what follows from the answers.
    pub(super) fn see_gate(&mut self, now: Time, travel: &mut dyn Travel) {
        if !self.gate.asks() || self.gate.is_barred {
            return;
        }
        let mut taught = false;
        loop {
            let start = (self.boot, self.lacks_memory());
            match self.gate.look(self.id, start, now, &self.config) {
                Step::Wait => break,
                Step::Recount(boot) => {
                    self.leave(now, travel);
                    // Others know of later starts than the memory of this one tells.
                    self.forget();
                    self.recount(boot);
                }
                Step::Adopt(_) if taught => break,
                Step::Adopt(witness) => {
                    taught = true;
                    self.leave(now, travel);
                    let settings = self.gate.settings_of(witness).to_vec();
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
        if now >= self.gate.next {
            self.introduce_to_all(now);
        }
    }

    fn adopted(&mut self, from: NodeId, differences: Vec<crate::output::Difference>) {
        self.gate.is_newcomer = false;
        self.patience = (self.config.degrade, self.config.restore);
        if !differences.iter().all(|it| agreement::names_witnesses(&it.key)) {
            self.extensions.rotation.note_other_settings();
        }
        if !differences.is_empty() {
            self.out.event(Event::Adopted { from, differences });
        }
    }

    pub(super) fn stay_outside(&mut self, outside: Outside, now: Time, travel: &mut dyn Travel) {
        let worked = self.gate.inside;
        self.leave(now, travel);
        // A process that has just ended is still thought to be there for a moment, and a copy or a new robot soon hears the others.
        let may_pass = matches!(
            outside,
            Outside::NameInUse { .. } | Outside::Copy | Outside::BesideCopy(_) | Outside::NotFounded
        );
        let since = self.gate.objected.unwrap_or(now);
        let lasts = worked || !may_pass || now.since(since) >= patience(&self.config);
        let known = self.gate.told.as_ref().is_some_and(|told| told.is_like(&outside));
        if lasts && !known {
            self.out.event(Event::KeptOut(outside.clone()));
            self.gate.told = Some(outside);
        }
    }

    /// The others have let it in. It begins anew, with what it remembers of tasks.
    pub(super) fn enter(&mut self, now: Time, travel: &mut dyn Travel) {
        let (boot, config) = (self.boot, &self.config);
        if let Some(robot) = &self.robot {
            self.robot = Some(robot.begin_anew(boot, self.gate.first_ask(), config));
        }
        if self.extensions.observer.is_some() {
            self.coordinator = Some(Coordinator::new(self.id, boot, config));
        } else if config.is_witness(self.id) {
            let is_unused = |it: &mut Coordinator| self.remembers && !it.witness().has_begun();
            let mut coordinator = match self.coordinator.take_if(is_unused) {
                Some(unused) => unused.hand_on(boot, config),
                None => self.remembered(),
            };
            coordinator.ask_robots();
            self.coordinator = Some(coordinator);
        }
        let strategy = config.strategy;
        self.ladder = Ladder::new(strategy);
        if self.regime.number == 0 {
            self.regime = Regime { number: 0, strategy };
        }
        self.distributed = None;
        self.take_part(boot);
        (self.gate.inside, self.gate.told) = (true, None);
        (self.gate.next, self.gate.next_round) = (now, now);
        let heard = self.gate.heard(&self.config);
        let witnesses = self.config.quorum().all().to_vec();
        self.introduce(now, &witnesses, None);
        self.out.event(Event::Joined { boot, heard });
        let strategy = self.regime.strategy;
        self.with(now, travel, |parts, cx| {
            // People may have changed it since the settings were written.
            if let Some(coordinator) = parts
                .coordinator
                .as_mut()
                .filter(|_| strategy != cx.config.strategy)
            {
                coordinator.set_strategy(strategy, cx);
            }
            parts.handle_timeout(cx);
        });
    }

    /// Stops taking part: the body stops, and nothing is said any more but to the gate.
    pub(super) fn leave(&mut self, now: Time, travel: &mut dyn Travel) {
        if !core::mem::replace(&mut self.gate.inside, false) {
            return;
        }
        self.gate.leave(now);
        self.extensions.resources.leave(now, &self.config, &mut self.out);
        let remembers = |coordinator: &Coordinator| !coordinator.is_blank();
        self.remembers = self.coordinator.as_ref().is_some_and(remembers);
        if let Some(robot) = &mut self.robot {
            let mut cx = crate::context::Context {
                now: self.calendar.at(now),
                config: &self.config,
                scheme: &self.config.scheme,
                allocator: None,
                travel: HeldUp::new(travel, &mut self.meter, None),
                out: &mut self.out,
            };
            robot.leave(&mut cx);
        }
        // What it says when it is back is numbered from one again. Under this count others would take that for old.
        self.recount(self.boot.saturating_add(1));
    }

    /// What a witness remembers is not all that it has promised.
    fn forget(&mut self) {
        self.remembers = false;
        if self.coordinator.is_some() {
            // So that the journal has it too, should the process end before it takes part.
            self.coordinator = Some(self.remembered());
        }
    }

    /// A coordinator that begins with what this one remembers. If that is not all, only what cannot have changed
    /// counts.
    fn remembered(&self) -> Coordinator {
        let (config, all) = (&self.config, self.remembers);
        let entries = self.coordinator.iter().flat_map(Coordinator::memory);
        let entries: Vec<Entry> = entries.filter(|entry| all || entry.is_final()).collect();
        let mut coordinator = Coordinator::new(self.id, self.boot, config);
        coordinator.recover(entries, config);
        if !all {
            coordinator.forget();
        }
        coordinator
    }

    pub(super) fn take_part(&mut self, boot: u32) {
        self.boot = boot;
        if self.config.strategy.robots_choose() && self.extensions.observer.is_none() {
            let plan = self.robot.as_ref().map(RobotRole::schedule);
            let strategy = self.config.strategy;
            self.distributed = Some(Distributed::new(self.id, boot, plan, strategy, &self.config));
        }
    }
}

impl Parts<'_> {
    /// Tells a witness that has lost its memory which tasks this robot knows.
    fn send_known_tasks(&mut self, witness: NodeId, cx: &mut crate::context::Context<'_>) {
        let known = self
            .distributed
            .as_ref()
            .map(Distributed::records)
            .unwrap_or_default();
        if let Some(robot) = &mut self.robot {
            robot.send_known_tasks(witness, known, cx);
        }
    }
}
