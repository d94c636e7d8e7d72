//! The gate of a fleet: whether the process that runs this node may take part in it.
//!
//! A process [introduces](Introduction) itself to the witnesses, and a witness to the robots too. Each of them answers
//! whether it hears another process under the same name, which restart count is free, and how it is set up. The process
//! stays outside while somebody hears a rival, and a witness while most of the others are set up in another way. Nobody
//! can object for long without being heard: who hears no objection for a [while](Gate::patience) enters. But a
//! witness that knows of a rival does not count the time in which it hears nobody.
//!
//! A witness whose journal is a copy stays outside, with all that the copy holds, until it hears a witness that has a memory
//! of its own.

use alloc::vec::Vec;

use super::bodies::Bodies;
use super::register::{Met, Register, first_ask, patience};
use crate::agreement::{self, Agreed, Difference};
use crate::config::Config;
use crate::ids::NodeId;
use crate::message::{Admission, Introduction, Setting};
use crate::output::{Event, Outbox, Outside};
use crate::planted::{self, Bug};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};

/// A robot waits this many times as long as usual for witnesses that are at the gate themselves: some may be kept out for
/// good.
const WITNESSES: u32 = 4;
/// No node is started this often. A restart count from here on is a mistake, and nothing could follow it.
const WORN_OUT: u32 = u32::MAX - (1 << 20);

/// What a process has to do next at the gate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Step {
    /// Nothing, until something is heard or time has passed.
    Wait,
    /// Begin again with this restart count.
    Recount(u32),
    /// Take over the settings that this witness has told.
    Adopt(NodeId),
    /// Enter.
    Enter,
    /// Stay outside, or leave, for this reason.
    Stay(Outside),
}

/// One process before the gate, or behind it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Gate {
    /// None of a process that does not ask: it takes part from the beginning.
    process: Option<u64>,
    /// Whether it takes part.
    pub(super) inside: bool,
    /// Whether it must not even ask, because it lacks the [identity](crate::node::witnesses::identity) of the fleet around it.
    pub(super) is_barred: bool,
    /// Whether it stood still for so long that another process may have taken its place, and nobody has said yet that
    /// none has; and how many robots there were.
    unsure: Option<usize>,
    /// Until when consent does not count: it may have waited in a queue while the process stood still.
    stale_until: Time,
    /// When it last heard anybody.
    heard: Option<Time>,
    /// Whether it does not know yet who the witnesses are.
    pub(super) is_newcomer: bool,
    /// Whether its journal is a copy: the process that has the other one may have gone on.
    pub(super) copied: bool,
    /// Whether it has heard another witness that takes part and has its memory.
    has_heard_memory: bool,
    /// The witnesses that have answered this copy while they took part, with their restart counts.
    at_work: SortedMap<NodeId, u32>,
    /// The hash of its map, if the application has told it.
    pub(super) map: Option<u64>,
    /// The application's settings that witnesses must share.
    pub(super) agreed: Agreed,
    pub(crate) bodies: Bodies,
    /// Whether it is not clear yet whose calendar is right.
    pub(super) doubts_calendar: bool,
    /// When it began to ask; `None` before its first moment.
    begun: Option<Time>,
    /// Since when nobody has objected.
    calm: Option<Time>,
    /// Since when somebody objects.
    objected: Option<Time>,
    /// Whether a node has said that another process works under this name, since this one last entered.
    has_rival: bool,
    /// When it last left.
    left: Option<Time>,
    /// When to introduce itself next.
    pub(super) next: Time,
    /// When to introduce itself to all next, once it takes part.
    pub(super) next_round: Repeat,
    /// When an introduction next has the whole settings, while it does not take part.
    pub(super) next_whole: Repeat,
    /// Whether a robot's next round goes also to the witnesses that have answered.
    pub(super) asks_all: bool,
    pub(super) register: Register,
    /// Whether no earlier build is known to be in the fleet.
    pub(super) are_all_current: bool,
    answers: SortedMap<NodeId, (Time, Admission)>,
    /// The witnesses that had answered before it asked again.
    answered: SortedSet<NodeId>,
    /// Why it stays outside, as it was last told.
    pub(super) told: Option<Outside>,
}

impl Gate {
    /// Of a process that does not ask.
    pub(crate) const fn open() -> Self {
        Gate {
            process: None,
            inside: true,
            is_barred: false,
            unsure: None,
            stale_until: Time::ZERO,
            heard: None,
            is_newcomer: false,
            copied: false,
            has_heard_memory: false,
            at_work: SortedMap::new(),
            map: None,
            agreed: Agreed::new(),
            bodies: Bodies::new(),
            doubts_calendar: false,
            begun: None,
            calm: None,
            objected: None,
            has_rival: false,
            left: None,
            next: Time::ZERO,
            next_round: Repeat::at(Time::ZERO),
            next_whole: Repeat::at(Time::ZERO),
            asks_all: false,
            register: Register::new(),
            are_all_current: false,
            answers: SortedMap::new(),
            answered: SortedSet::new(),
            told: None,
        }
    }

    /// Of one that asks, and perhaps knows nothing of its fleet.
    const fn closed(process: u64, is_newcomer: bool) -> Self {
        let mut gate = Gate::open();
        (gate.process, gate.inside, gate.is_newcomer) = (Some(process), false, is_newcomer);
        gate
    }

    /// Makes it ask.
    pub(crate) fn close(&mut self, process: u64, is_newcomer: bool) {
        *self = Gate {
            is_barred: self.is_barred,
            ..Gate::closed(process, is_newcomer)
        };
    }

    /// Whether the process asks the others.
    pub(crate) const fn asks(&self) -> bool {
        self.process.is_some()
    }

    /// The number of the process.
    pub(crate) const fn process(&self) -> Option<u64> {
        self.process
    }

    /// Whether it matters that time has passed.
    pub(crate) fn is_due(&self, now: Time) -> bool {
        self.asks() && (!self.inside || self.is_unsure() || now >= self.next)
    }

    /// Whether the process stood still for long, and has not heard since that it may still take part.
    pub(crate) const fn is_unsure(&self) -> bool {
        self.unsure.is_some()
    }

    /// Whether the process stood still until now, for so long that others may have thought it gone.
    pub(crate) fn has_slept(&self, now: Time, config: &Config) -> bool {
        self.asks() && self.inside && now.since(self.next) + config.heartbeat >= config.suspicion
    }

    /// Somebody is heard. Whether nobody was for so long that the others may have thought this process gone.
    pub(crate) fn note_contact(&mut self, now: Time, config: &Config) -> bool {
        let knows = self.asks() && self.inside && !self.is_unsure();
        let last = self.heard.replace(now);
        knows && last.is_some_and(|last| now.since(last) >= config.suspicion)
    }

    /// It does not take part any more.
    pub(crate) const fn leave(&mut self, now: Time) {
        self.inside = false;
        (self.unsure, self.next, self.left) = (None, now, Some(now));
    }

    /// The others have let it in.
    pub(crate) fn enter(&mut self, now: Time) {
        (self.inside, self.told) = (true, None);
        (self.next, self.next_round) = (now, Repeat::at(now));
    }

    /// It must not even ask until the bar is lifted.
    pub(crate) const fn keep_out(&mut self) {
        (self.inside, self.is_barred) = (false, true);
    }

    pub(crate) const fn is_barred(&self) -> bool {
        self.is_barred
    }

    pub(crate) const fn is_newcomer(&self) -> bool {
        self.is_newcomer
    }

    /// It has taken over the settings of a witness, and so knows its fleet.
    pub(crate) const fn note_adoption(&mut self) {
        self.is_newcomer = false;
    }

    pub(crate) const fn mark_as_copy(&mut self) {
        self.copied = true;
    }

    pub(crate) const fn is_copy(&self) -> bool {
        self.copied
    }

    pub(crate) const fn set_map(&mut self, hash: u64) {
        self.map = Some(hash);
    }

    pub(crate) const fn agreed_mut(&mut self) -> &mut Agreed {
        &mut self.agreed
    }

    /// A hash of all that witnesses must have in common.
    pub(crate) fn setup(&self, config: &Config) -> u32 {
        agreement::setup(config, &self.agreed, self.map) as u32
    }

    pub(crate) fn forget_others(&mut self) {
        self.register = Register::new();
    }

    pub(crate) const fn are_all_current(&self) -> bool {
        self.are_all_current
    }

    pub(crate) const fn told(&self) -> Option<&Outside> {
        self.told.as_ref()
    }

    /// Tells people why it stays `outside`, unless they know that or it may pass soon.
    pub(crate) fn tell(
        &mut self,
        outside: Outside,
        has_worked: bool,
        now: Time,
        config: &Config,
        out: &mut Outbox,
    ) {
        // A process that has just ended is still thought to be there for a moment, and a copy or a new robot soon hears the others.
        let may_pass = matches!(
            outside,
            Outside::NameInUse { .. } | Outside::Copy | Outside::OtherFleet(_)
        ) || outside.is_about_empty_journal();
        let lasts = has_worked || !may_pass || now.since(self.objected.unwrap_or(now)) >= patience(config);
        // If all witnesses have answered, the fleet is about to begin.
        let has_cause = outside != Outside::Unanswered(Vec::new());
        if lasts && has_cause && !self.told.as_ref().is_some_and(|told| told.is_like(&outside)) {
            out.event(Event::KeptOut(outside.clone()));
            self.told = Some(outside);
        }
    }

    pub(crate) fn bar(&mut self, now: Time) {
        self.is_barred = true;
        self.objected.get_or_insert(now);
    }

    /// It may ask again. Nobody has heard it meanwhile, so the others get their whole time to answer.
    pub(crate) fn lift_bar(&mut self, now: Time) {
        (self.is_barred, self.next) = (false, now);
        (self.begun, self.calm, self.objected, self.told) = (None, None, None, None);
        self.answers.clear();
    }

    /// A witness is there, but may not let robots join yet. A robot gives it time, and returns whether it does.
    fn wait_for_witness(&mut self, me: NodeId, now: Time, config: &Config) -> bool {
        let begun = self.begun.unwrap_or(now);
        let waits = !config.is_witness(me) && !self.inside && now < begun + patience(config) * WITNESSES;
        if waits {
            self.calm = Some(now);
        }
        waits
    }

    /// The same for a robot without an identity. The witness would drop its introductions, which can fill a slow link.
    pub(crate) fn wait_for_identity(&mut self, me: NodeId, now: Time, config: &Config) {
        if self.wait_for_witness(me, now, config) {
            self.next = now + config.suspicion;
        }
    }

    /// It asks the others, `robots` among them, whether it still has its place.
    pub(crate) fn ask_again(&mut self, now: Time, robots: usize, config: &Config) {
        self.answered.extend(self.heard(config));
        (self.unsure, self.calm) = (Some(robots), Some(now));
        (self.next, self.next_round) = (now, Repeat::at(now));
        self.answers.clear();
    }

    /// The process goes on after it stood still. Answers do not say which question they answer, and the first ones are
    /// from before.
    pub(crate) fn wake(&mut self, now: Time, config: &Config) {
        self.stale_until = now + config.retry;
    }

    /// The others have to hear this process anew.
    pub(crate) fn introduce_soon(&mut self, now: Time) {
        // A look that is overdue must stay so: it shows that the process stood still.
        (self.next, self.next_round, self.asks_all) = (self.next.min(now), Repeat::at(now), true);
    }

    /// Keeps its introductions short `until` then. A node that does not know these settings asks for them.
    pub(crate) const fn delay_settings(&mut self, until: Time) {
        self.next_whole = Repeat::at(until);
    }

    /// Whether `other` answers this process, and not another one of its name.
    pub(crate) fn is_answered_by(&self, other: &Introduction) -> bool {
        other
            .answer
            .is_some_and(|answer| Some(answer.process) == self.process)
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        (self.asks() && !self.is_barred).then_some(self.next)
    }

    /// The first number of this process's heartbeats: so witnesses tell its heartbeats from those of another process
    /// that has the same restart count.
    pub(crate) fn first_ask(&self) -> u32 {
        self.process.map_or(0, first_ask)
    }

    /// Witnesses that have answered.
    pub(crate) fn heard(&self, config: &Config) -> Vec<NodeId> {
        let answered = self.answers.keys().copied();
        answered.filter(|node| config.is_witness(*node)).collect()
    }

    /// What it says of itself.
    pub(crate) fn introduction(
        &self,
        (boot, ask): (u32, u32),
        blank: bool,
        config: &Config,
        answer: Option<Admission>,
    ) -> Introduction {
        let mut settings = agreement::settings(config);
        settings.extend(self.map.map(agreement::map_setting));
        settings.extend_from_slice(self.agreed.settings());
        settings.push(agreement::features_setting());
        settings.extend(self.are_all_current.then(agreement::current_setting));
        Introduction {
            process: self.process,
            boot,
            inside: self.inside,
            ask,
            blank,
            versions: (crate::wire::VERSION, crate::wire::VERSION),
            settings,
            answer,
        }
    }

    /// Those witnesses that have not answered yet.
    pub(crate) fn silent<'a>(&'a self, config: &'a Config, me: NodeId) -> impl Iterator<Item = NodeId> + 'a {
        let witnesses = config.witnesses.iter().chain(&config.successors).copied();
        witnesses.filter(move |witness| *witness != me && !self.answers.contains_key(witness))
    }

    /// Whether `witness` had answered before this process asked again.
    pub(crate) fn was_answered_by(&self, witness: NodeId) -> bool {
        self.answered.contains(&witness)
    }

    /// Another process introduces itself to this one, which has been started `boot` times.
    pub(crate) fn meet(
        &mut self,
        from: NodeId,
        other: &Introduction,
        boot: u32,
        now: Time,
        config: &Config,
    ) -> Met {
        let met = self.register.meet(from, other, now, config);
        if self.copied && other.inside && config.is_witness(from) && self.is_answered_by(other) {
            self.at_work.insert(from, other.boot);
        }
        // One that names a lower restart count answers what this process said under an earlier one.
        let is_new = |answer: &Admission| Some(answer.process) == self.process && answer.boot >= boot;
        let is_fresh = |answer: &Admission| now >= self.stale_until || answer.rival.is_some();
        // Of two processes of one name only that one has a say which works under it: else the two could contradict each
        // other.
        if let Some(answer) = other.answer.filter(is_new).filter(is_fresh)
            && met.admission.rival.is_none()
        {
            self.answers.insert(from, (now, answer));
        }
        met
    }

    /// This start of `witness` has sent a sign of life which says that it has its memory.
    ///
    /// That counts only if it has answered this process. The sign may be a late one, from before the whole site was stopped.
    pub(crate) fn note_memory(&mut self, witness: NodeId, boot: u32) {
        self.has_heard_memory |= self.copied && self.at_work.get(&witness) == Some(&boot);
    }

    /// The other process of this node's name that `from` answers, if it does.
    pub(crate) fn hears_of_rival(
        &mut self,
        from: NodeId,
        other: &Introduction,
        now: Time,
        config: &Config,
    ) -> Option<u64> {
        let process = other.answer?.process;
        let mine = Some(process) != self.process && !self.register.knows_rival(from, process);
        let due = self.asks() && mine && self.register.may_contradict(from, now, config);
        due.then_some(process)
    }

    /// What a witness has told of its settings.
    pub(crate) fn settings_of(&self, node: NodeId) -> &[Setting] {
        self.register
            .get(node)
            .map_or(&[], |known| known.settings.as_slice())
    }

    /// The nodes that have answered, and whose settings count. A newcomer does not know yet who the witnesses are.
    fn advisers<'a>(&'a self, config: &'a Config) -> impl Iterator<Item = &'a NodeId> + Clone {
        let answered = self.answers.keys();
        answered.filter(|node| self.is_newcomer || config.is_witness(**node))
    }

    /// The witness whose settings this robot has to take over. Where witnesses differ, it goes by what most of those
    /// say that take part and have answered, and of equally many by the first: so it never goes to and fro.
    fn teacher(&self, me: NodeId, config: &Config) -> Option<NodeId> {
        if config.is_witness(me) {
            return None; // witnesses do not give in to each other
        }
        let told = |node: &NodeId| {
            let known = self.register.get(*node).filter(|known| known.inside)?;
            let settings = known.settings.as_slice();
            (!settings.is_empty()).then_some((*node, settings))
        };
        let heard: Vec<(NodeId, &[Setting])> = self.advisers(config).filter_map(told).collect();
        let alike = |settings: &[Setting]| {
            let others = heard.iter().map(|(_, other)| other);
            others.filter(|other| agreement::agree(settings, other)).count()
        };
        let (teacher, settings) = heard.iter().rev().max_by_key(|(_, settings)| alike(settings))?;
        // A robot at work leaves it only for what a promise rests on.
        let differs = match self.inside && !self.is_newcomer {
            true => !agreement::conflicts(config, settings).is_empty(),
            false => agreement::differs(config, settings),
        };
        (differs || self.is_newcomer).then_some(*teacher)
    }

    /// The map of most witnesses that take part and have answered, and one of these witnesses. In a tie this node's own
    /// map wins.
    pub(crate) fn fleet_map(&self, config: &Config) -> Option<(NodeId, u64)> {
        let told = self.advisers(config).filter_map(|node| {
            let known = self.register.get(*node).filter(|known| known.inside)?;
            Some((*node, agreement::map_of(&known.settings)?))
        });
        let votes = |hash| told.clone().filter(|(_, other)| *other == hash).count();
        told.clone()
            .max_by_key(|(_, hash)| (votes(*hash), Some(*hash) == self.map))
    }

    /// Whether somebody was not sure, a moment ago, that a former process of this name is gone.
    pub(crate) fn is_doubted(&self, now: Time, config: &Config) -> bool {
        let patience = patience(config);
        self.answers.values().any(|(at, answer)| {
            *at + patience > now && answer.rival.is_some_and(|silence| silence >= config.suspicion)
        })
    }

    /// Whether it was told that its name is in use, and hears nobody who could still say so.
    fn is_cut_off_from_rival(&self, now: Time, config: &Config) -> bool {
        let is_recent = |heard: Time| now.since(heard) < config.suspicion;
        self.has_rival && !self.heard.is_some_and(is_recent)
    }

    /// Whether any node has answered since this process last began to ask.
    #[cfg(feature = "sim")]
    pub(crate) fn is_answered(&self) -> bool {
        !self.answers.is_empty()
    }

    /// Why a copy must wait for a witness with a memory of its own. The only witness has nobody to wait for.
    fn wait_for_memory(&self, me: NodeId, config: &Config) -> Option<Outside> {
        let waits = self.copied && !self.inside && !self.has_heard_memory;
        (waits && config.is_witness(me) && config.quorum().all().len() > 1).then_some(Outside::Copy)
    }

    /// What a process with the restart count `boot` has to do now.
    pub(crate) fn look(&mut self, me: NodeId, boot: u32, now: Time, config: &Config) -> Step {
        let patience = patience(config);
        self.answers
            .retain(|_, (at, _)| *at + patience > now || self.inside);
        let is_witness = config.is_witness(me);
        let begins = |node: &NodeId| self.register.get(*node).is_some_and(|known| !known.inside);
        self.begun.get_or_insert(now);
        if self.answers.keys().any(begins) {
            self.wait_for_witness(me, now, config);
        }
        let doubted = self.is_doubted(now, config);
        if doubted {
            self.calm = Some(now); // somebody is not sure whether a former process is gone
        }
        if is_witness && self.is_cut_off_from_rival(now, config) {
            // It would enter with the higher restart count, and later put out the process that has the memory.
            self.calm = Some(now);
        }
        let calm = *self.calm.get_or_insert(now);
        let objection = self.objection(me, config);
        if let Some(outside) = objection.or_else(|| self.wait_for_memory(me, config)) {
            self.calm = Some(now);
            self.objected.get_or_insert(now);
            self.has_rival |= matches!(outside, Outside::NameInUse { .. });
            return Step::Stay(outside);
        }
        self.objected = None;
        if let Some(teacher) = self.teacher(me, config) {
            return Step::Adopt(teacher);
        }
        let least = self.answers.values().map(|(_, answer)| answer.boot);
        let least = least.filter(|least| *least < WORN_OUT).max();
        if let Some(least) = least.filter(|least| *least > boot) {
            self.answers.clear();
            return Step::Recount(least);
        }
        // Others may know of a promise that is in the other journal only.
        if is_witness && self.copied && self.has_heard_memory {
            self.copied = false;
            self.answers.clear();
            return Step::Recount(boot.saturating_add(1));
        }
        // Who has just left does not come back with each answer: each return causes more of them.
        let has_just_left = !self.inside && self.left.is_some_and(|left| now < left + config.retry);
        if (self.inside && !self.is_unsure()) || doubted || has_just_left {
            return Step::Wait;
        }
        let alone = config.witnesses.len() == 1 && is_witness;
        let agrees = |node: NodeId| {
            let inside = || self.register.get(node).is_some_and(|known| known.inside);
            let answer = self.answers.get(&node);
            let agrees = answer.is_some_and(|(_, answer)| answer.rival.is_none());
            // A witness does not count itself: of two with one name each would.
            (node == me && alone) || (agrees && (is_witness || inside()))
        };
        // Of the only witness robots have to say that they know of no other process; most of them, if it knows how many
        // there are.
        let knows = !alone || self.answers.len() > self.unsure.unwrap_or(0) / 2;
        // A task that fails by a wrong calendar has failed for good, so the other nodes get time to outvote it.
        let knows_time = self.inside || !self.doubts_calendar;
        let enough = config.quorum().is_majority(agrees) && !self.is_newcomer && knows && knows_time;
        // Witnesses of the first version do not answer: a newcomer gives others more time.
        let patience = if self.is_newcomer { patience * 2 } else { patience };
        match (enough || now >= calm + patience, self.inside) {
            (true, true) => {
                self.unsure = None;
                Step::Wait
            }
            (true, false) => {
                self.has_rival = false;
                Step::Enter
            }
            (false, _) => Step::Wait,
        }
    }

    /// Why it must not take part, as others say.
    fn objection(&self, me: NodeId, config: &Config) -> Option<Outside> {
        let rival = |(by, (_, answer)): (&NodeId, &(Time, Admission))| {
            let silence = answer.rival.filter(|silence| *silence < config.suspicion)?;
            Some(Outside::NameInUse { by: *by, silence })
        };
        if let Some(outside) = self.answers.iter().find_map(rival) {
            return Some(outside);
        }
        let told = self.advisers(config).map(|it| self.settings_of(*it));
        if let Some(outside) = self.bodies.objection(config.is_witness(me), told) {
            return Some(outside);
        }
        if !config.is_witness(me) {
            let here = self.map?;
            let (with, there) = self.fleet_map(config)?;
            let differences = alloc::vec![agreement::map_conflict(Some(here), Some(there))?];
            return Some(Outside::Settings { with, differences });
        }
        if planted::is(Bug::NoSettingsCheck) {
            return None;
        }
        // Those of the first version do not say how they are set up: they count as equal.
        let others = config.witnesses.iter().filter(|node| **node != me);
        let (mut agree, mut against) = (alloc::vec![me], Vec::<(NodeId, Vec<Difference>)>::new());
        for node in others {
            let Some(known) = self.register.get(*node) else {
                continue;
            };
            let mut conflicts = agreement::conflicts(config, &known.settings);
            conflicts.extend(agreement::map_conflict(
                self.map,
                agreement::map_of(&known.settings),
            ));
            conflicts.extend(self.agreed.conflicts(&known.settings));
            match conflicts.is_empty() {
                true => agree.push(*node),
                false => against.push((*node, conflicts)),
            }
        }
        let outvoted = !config.quorum().is_majority(|node| agree.contains(&node));
        let (with, differences) = against.into_iter().next()?;
        outvoted.then_some(Outside::Settings { with, differences })
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    const ROBOT: NodeId = NodeId::from_u128(7);
    const WITNESS: NodeId = NodeId::from_u128(1);
    const NOW: Time = Time::from_secs(9);

    /// Process 9 of the robot is in its third start. Each answer comes from a process of the witness, names a restart
    /// count, and may object. Returns whether the robot stays out.
    fn stays_out(answers: &[(u64, u32, bool)]) -> bool {
        let config = Config::new(WITNESS);
        let mut gate = Gate::closed(9, false);
        for (process, boot, objects) in answers.iter().copied() {
            let answer = Admission {
                process: 9,
                boot,
                rival: objects.then_some(Duration::ZERO),
            };
            let mut other = Gate::closed(process, false).introduction((1, 0), false, &config, Some(answer));
            other.inside = true;
            gate.meet(WITNESS, &other, 3, NOW, &config);
        }
        matches!(gate.look(ROBOT, 3, NOW, &config), Step::Stay(_))
    }

    #[test]
    fn an_objection_to_an_earlier_start_does_not_count() {
        assert!(stays_out(&[(5, 3, true)]));
        assert!(!stays_out(&[(5, 2, true)]));
    }

    #[test]
    fn of_two_processes_of_a_witness_only_the_one_that_has_the_name_may_object() {
        assert!(stays_out(&[(5, 3, false), (5, 3, true)]));
        assert!(!stays_out(&[(5, 3, false), (8, 3, true)]));
    }
}
