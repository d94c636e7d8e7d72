//! Which process works under the name of each other node, as far as this one has heard.

use alloc::vec::Vec;
use core::time::Duration;

use crate::agreement;
use crate::config::Config;
use crate::features::Features;
use crate::ids::NodeId;
use crate::membership::FIRST_ASK;
use crate::message::{Admission, Between, Introduction, Message, Setting};
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::transport::Destination;

/// Heartbeats of one process are numbered without such a gap.
const GAP: u32 = 1 << 16;
/// A node that runs is heard within this many heartbeats: a witness introduces itself three times in them.
const LATELY: u32 = 30;

/// What is known of another node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct NodeRecord {
    /// The process that works under its name; `None` of one that did not introduce itself.
    process: Option<u64>,
    boot: u32,
    /// Whether it has said that it has this restart count: before, it cannot have entered with it.
    counted: bool,
    /// When that process was last heard for sure.
    heard: Time,
    /// Whether it gives regular signs that say which process they are from. Those of a witness to a robot do not.
    steady: bool,
    /// The number of its last heartbeat, if it is a robot.
    ask: Option<u32>,
    /// Whether it takes part.
    pub(super) inside: bool,
    /// The last restart count under which it was heard taking part.
    worked: Option<u32>,
    /// What may still be at work under this name, while this process waits.
    before: Before,
    /// What it has told of its settings.
    pub(super) settings: Vec<Setting>,
    /// Whether a promise could break if this node granted it anything, because of these settings.
    conflicts: bool,
    rival: Option<Rival>,
    /// Since when it is asked whether it is still there, and has not answered.
    asked: Option<Time>,
    /// When it was last asked back, or its answer answered with an objection.
    contradicted: Option<Time>,
}

/// What was heard under a name before the present process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Before {
    /// A process that has ended, as far as one can tell.
    Over,
    /// Nothing: any process may be at work.
    Unheard,
    /// This process, which fell silent or waited too. The present one was not started after it: its journal is another
    /// one, or it has ended and was heard late.
    Silent(u64),
}

/// Another process that wants to work under the same name.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Rival {
    process: Option<u64>,
    since: Time,
    /// Whether people know.
    told: bool,
    /// Whether the process that works under this name has answered since the other one began: then that one does not
    /// know all that was promised under the name, whatever its journal holds.
    outdated: bool,
}

/// What to do with a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Passage {
    /// It is the node's.
    Free,
    /// Another process works under this name: this one has to introduce itself.
    Stranger,
    /// It is another process than the one that worked under this name, which has been silent for a while.
    Successor,
}

/// What follows from an introduction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Met {
    /// The answer that it gets.
    pub(crate) admission: Admission,
    /// Another process has taken over the name: what the former one was granted may still be in use.
    pub(crate) replaced: bool,
    /// People are to be told that two processes want one name.
    pub(super) news: bool,
    /// It is not sure whether the former process is gone: it has to be asked.
    pub(super) doubt: bool,
}

/// All that a node has heard of others.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Register(SortedMap<NodeId, NodeRecord>);

impl Register {
    pub(crate) const fn new() -> Self {
        Register(SortedMap::new())
    }

    pub(super) fn get(&self, node: NodeId) -> Option<&NodeRecord> {
        self.0.get(&node)
    }

    /// The process that works as `node`, if it has introduced itself, and its restart count.
    #[cfg(feature = "sim")]
    pub(crate) fn process_of(&self, node: NodeId) -> Option<(u64, u32)> {
        let known = self.get(node)?;
        Some((known.process?, known.boot))
    }

    /// The features of this start of `node`, if it has introduced itself.
    pub(crate) fn features(&self, node: NodeId, boot: u32) -> Option<Features> {
        let known = self.get(node).filter(|known| known.boot == boot)?;
        agreement::features_of(&known.settings)
    }

    /// Whether this start of `node` has shown that it lacks `feature`. Silence shows nothing.
    pub(crate) fn lacks(&self, node: NodeId, boot: u32, feature: Features) -> bool {
        self.features(node, boot).is_some_and(|known| !known.has(feature))
    }

    /// Whether the latest known start of `node` has shown that it lacks `feature`.
    pub(crate) fn lacks_now(&self, node: NodeId, feature: Features) -> bool {
        self.get(node)
            .is_some_and(|known| self.lacks(node, known.boot, feature))
    }

    /// Whether a receiver of a frame to `destination` may have shown that it lacks `feature`.
    pub(crate) fn one_lacks(&self, destination: Destination, feature: Features) -> bool {
        match destination {
            Destination::Node(node) => self.lacks_now(node, feature),
            _ => self.0.keys().any(|node| self.lacks_now(*node, feature)),
        }
    }

    /// Whether `node` has asked to take part, and has stated that it reads all frames of this build.
    pub(crate) fn is_current(&self, node: NodeId) -> bool {
        let known = self.get(node).filter(|known| known.process.is_some());
        let features = known.and_then(|known| agreement::features_of(&known.settings));
        features.is_some_and(|features| features.has(Features::PIECES))
    }

    /// Whether all nodes of the fleet that were heard lately are current. A robot has the word of the witnesses for that.
    pub(crate) fn are_all_current(&self, me: NodeId, now: Time, config: &Config) -> bool {
        let is_witness = config.is_witness(me);
        let is_heard = |(node, known): &(&NodeId, &NodeRecord)| {
            (is_witness || config.is_witness(**node)) && now.since(known.heard) < config.heartbeat * LATELY
        };
        let mut heard = self.0.iter().filter(is_heard).peekable();
        heard.peek().is_some()
            && heard.all(|(node, known)| match is_witness {
                true => self.is_current(*node),
                false => agreement::tells_all_are_current(&known.settings),
            })
    }

    /// For an observer, which may remember a restart count that the whole fleet has forgotten overnight.
    pub(super) fn forget_if_gone(&mut self, node: NodeId, now: Time, config: &Config) {
        if self
            .get(node)
            .is_some_and(|known| now.since(known.heard) > config.lease.guard())
        {
            self.0.remove(&node);
        }
    }

    /// Whether `message` is from the process that works under the sender's name.
    pub(super) fn pass(&mut self, from: NodeId, message: &Message, now: Time, config: &Config) -> Passage {
        let (boot, ask) = match message {
            Message::Heartbeat(beat) => (beat.boot, Some(beat.ask)),
            Message::Hello { boot, .. } => (*boot, None),
            Message::Witness(_, Between::Digest(digest)) => (digest.boot, None),
            _ => return Passage::Free, // others do not say which process sends them
        };
        let room = self.has_room(config);
        let Some(known) = self.0.get_mut(&from) else {
            if room {
                self.0.insert(from, NodeRecord::silent(boot, ask, now));
            }
            return Passage::Free;
        };
        let follows = known
            .ask
            .zip(ask)
            .is_none_or(|(last, ask)| last.abs_diff(ask) < GAP);
        let (same, asks) = (boot == known.boot && follows, known.process.is_some());
        // Under a restart count that another process had, it would be taken for that one. If that one never introduced
        // itself, its leases have to end first: here, no introduction may ever arrive.
        let is_over = !asks && now.since(known.heard) > config.lease.guard();
        let needs_count = boot == known.boot && ask.is_some_and(|ask| ask >= FIRST_ASK) && !is_over;
        if !same && (needs_count || (asks && (known.is_there(now, config) || boot < known.boot))) {
            return Passage::Stranger;
        }
        if boot < known.boot {
            return Passage::Free; // late words of a former process: the node passes them over
        }
        if !same {
            // A process that does not introduce itself, as those of the first version do not, or has not yet.
            *known = NodeRecord::silent(boot, ask, now);
        }
        // A robot's first word does not tell which of two processes with one restart count it is from: its heartbeats
        // do.
        if ask.is_some() || known.ask.is_none() {
            (known.heard, known.steady) = (now, true);
            (known.inside, known.counted, known.worked) = (true, true, Some(boot));
        }
        known.ask = ask.or(known.ask);
        match !same && asks {
            true => Passage::Successor,
            false => Passage::Free,
        }
    }

    /// The process `other` introduces itself as `from`.
    pub(super) fn meet(&mut self, from: NodeId, other: &Introduction, now: Time, config: &Config) -> Met {
        let mut met = Met {
            admission: Admission {
                process: other.process.unwrap_or_default(),
                boot: other.boot,
                rival: None,
            },
            replaced: false,
            news: false,
            doubt: false,
        };
        let room = self.has_room(config);
        let Some(known) = self.0.get_mut(&from) else {
            if room {
                let mut known = NodeRecord::silent(other.boot, None, now);
                (known.steady, known.worked, known.before) = (false, None, Before::Unheard);
                known.learn(other, now, config);
                self.0.insert(from, known);
            }
            return met;
        };
        if known.is(other) {
            known.receive_introduction(other);
            known.counted |= other.boot >= known.boot;
            known.boot = known.boot.max(other.boot);
            met.admission.boot = known.boot;
            known.learn(other, now, config);
            return met;
        }
        let others = known
            .rival
            .filter(|rival| rival.outdated && rival.process == other.process);
        let starts = if others.is_some() { 2 } else { 1 };
        // Nothing was done under the count of one that has only waited, or under a count that it has not taken.
        let keeps_count = known.only_waited_after(other) && known.worked.is_none_or(|boot| boot < other.boot);
        let free = match keeps_count {
            true => other.boot,
            false => known
                .boot
                .saturating_add(starts - u32::from(!known.counted))
                .max(other.boot),
        };
        met.admission.boot = free;
        let silence = now.since(known.heard);
        if !known.yields_to(other, now, config) {
            let introduces_itself = known.process.is_some();
            let rival = known.rival(other, now);
            // What was heard last may be late words of a former process. One that answers is there.
            let proven = silence < config.suspicion && (rival.outdated || !introduces_itself);
            met.news = proven && !rival.told && now.since(rival.since) >= patience(config);
            rival.told |= met.news;
            met.doubt = !proven && other.answer.is_none();
            met.admission.rival = Some(match proven {
                true => silence,
                false => silence.max(config.suspicion),
            });
            return met;
        }
        let contradicted = known.contradicted;
        let may_work = known.inside || known.counted;
        let before = match known.process {
            Some(process) if may_work && other.boot <= known.boot => Before::Silent(process),
            _ => Before::Over,
        };
        *known = NodeRecord::silent(free, None, now);
        (known.steady, known.worked, known.counted) = (false, None, free == other.boot);
        (known.contradicted, known.before) = (contradicted, before);
        known.learn(other, now, config);
        met.replaced = true;
        met
    }

    /// Whether `robot` could take a lease for longer than it is granted: it asks, and has not told its settings, or
    /// they are others than those of the fleet. Robots of the first version do not ask.
    pub(crate) fn must_learn(&self, robot: NodeId) -> bool {
        let asks = |known: &&NodeRecord| known.ask.is_some_and(|ask| ask >= FIRST_ASK);
        let known = self.get(robot).filter(asks);
        known.is_some_and(|known| known.process.is_none() || known.conflicts)
    }

    /// The answer to the process that works as `node`, if that has introduced itself.
    pub(super) fn admission(&self, node: NodeId) -> Option<Admission> {
        let known = self.get(node)?;
        Some(Admission {
            process: known.process?,
            boot: known.boot,
            rival: None,
        })
    }

    /// Whether `node` may be asked back, or its answer be answered with an objection: two that do so to each other
    /// would never end.
    pub(super) fn may_contradict(&mut self, node: NodeId, now: Time, config: &Config) -> bool {
        let Some(known) = self.0.get_mut(&node) else {
            return false;
        };
        let may = known.contradicted.is_none_or(|at| at + config.retry <= now);
        if may {
            known.contradicted = Some(now);
        }
        may
    }

    /// Whether `process` is another one that wants to work under the name of `node`.
    pub(super) fn knows_rival(&self, node: NodeId, process: u64) -> bool {
        let rival = self.0.get(&node).and_then(|known| known.rival);
        rival.is_some_and(|rival| rival.process == Some(process))
    }

    fn has_room(&self, config: &Config) -> bool {
        self.0.len() < config.limits.robots + config.witnesses.len() + config.successors.len()
    }
}

/// How long a process waits for objections: one that works under its name is heard by then.
pub(crate) fn patience(config: &Config) -> Duration {
    config.suspicion + config.retry * 2
}

/// The number before that of a process's first heartbeat; there is room for more than it ever sends.
pub(crate) const fn first_ask(process: u64) -> u32 {
    ((process as u32) >> 2) | FIRST_ASK
}

impl NodeRecord {
    /// A process that did not introduce itself.
    const fn silent(boot: u32, ask: Option<u32>, now: Time) -> Self {
        NodeRecord {
            process: None,
            boot,
            counted: true,
            heard: now,
            steady: true,
            ask,
            inside: true,
            worked: Some(boot),
            before: Before::Over,
            settings: Vec::new(),
            conflicts: false,
            rival: None,
            asked: None,
            contradicted: None,
        }
    }

    /// The process that works under this name speaks of another one.
    fn receive_introduction(&mut self, other: &Introduction) {
        if let (Some(rival), Some(answer)) = (&mut self.rival, other.answer) {
            rival.outdated |= rival.process == Some(answer.process);
        }
    }

    fn learn(&mut self, other: &Introduction, now: Time, config: &Config) {
        (self.process, self.heard, self.asked) = (other.process, now, None);
        (self.inside, self.ask) = (other.inside, Some(other.ask).filter(|ask| *ask > 0));
        if other.inside {
            self.worked = Some(other.boot);
        }
        if self.settings != other.settings {
            self.settings.clone_from(&other.settings);
            self.conflicts = !agreement::conflicts(config, &self.settings).is_empty();
        }
    }

    fn is_there(&self, now: Time, config: &Config) -> bool {
        now.since(self.heard) < config.suspicion
    }

    /// Whether `other` is the process that was heard under this name.
    fn is(&self, other: &Introduction) -> bool {
        match (self.process, self.ask) {
            (Some(process), _) => Some(process) == other.process,
            // One that asks may have been told another restart count since.
            (None, Some(ask)) => {
                let counts = self.boot == other.boot || ask >= FIRST_ASK;
                counts && ask.abs_diff(other.ask) < GAP
            }
            (None, None) => self.boot == other.boot,
        }
    }

    /// Whether this process waits at the gate, and `other` has been at work all the time.
    fn only_waits_before(&self, other: &Introduction) -> bool {
        let was_there = match self.before {
            Before::Over => false,
            Before::Unheard => true,
            Before::Silent(process) => other.process == Some(process),
        };
        was_there && !self.inside && other.inside
    }

    /// Whether `other` was there before this process, which cannot have entered since.
    fn only_waited_after(&self, other: &Introduction) -> bool {
        let was_there = other
            .process
            .is_some_and(|process| self.before == Before::Silent(process));
        self.only_waits_before(other) || (was_there && !self.inside && !self.counted)
    }

    /// Whether this process is gone, so that `other` may work under its name. One that gives no regular signs is given
    /// time to answer. One that waits at the gate yields to one that takes part, and of two that wait the one with the
    /// higher number goes first.
    fn yields_to(&mut self, other: &Introduction, now: Time, config: &Config) -> bool {
        let goes_first = !self.inside && !other.inside && other.process > self.process;
        if goes_first || self.only_waits_before(other) {
            return true;
        }
        // Late words of a former process, or one that was replaced while it was cut off: that one has to ask first.
        if other.inside && other.boot < self.boot {
            return false;
        }
        if self.is_there(now, config) {
            return false;
        }
        let asked = *self.asked.get_or_insert(now);
        self.steady || now.since(asked) >= config.suspicion
    }

    fn rival(&mut self, other: &Introduction, now: Time) -> &mut Rival {
        let process = other.process;
        let new = Rival {
            process,
            since: now,
            told: false,
            outdated: false,
        };
        if self.rival.is_none_or(|rival| rival.process != process) {
            self.rival = Some(new);
        }
        self.rival.get_or_insert(new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::{Activity, Heartbeat};

    use crate::place::{Place, Pose};

    const ROBOT: NodeId = NodeId::from_u128(7);

    fn heartbeat(ask: u32, boot: u32) -> Message {
        let pose = Pose::new(Place::at(0.0, 0.0), 0.0);
        Message::Heartbeat(Heartbeat {
            ask,
            boot,
            edition: 0,
            pose,
            charge: None,
            activity: Activity::Idle,
            free: (pose, Duration::ZERO),
            claims: Vec::new(),
            news: Vec::new(),
            orders: Vec::new(),
            drain: (0, None),
            adrift: false,
        })
    }

    fn introduction(process: u64, ask: u32) -> Introduction {
        Introduction {
            process: Some(process),
            boot: 3,
            inside: true,
            ask,
            blank: false,
            versions: (1, 1),
            settings: Vec::new(),
            answer: None,
        }
    }

    #[test]
    fn a_robot_of_the_first_version_has_nothing_to_learn_however_long_it_has_worked() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        register.pass(ROBOT, &heartbeat(100_000_000, 3), now, &config);
        assert!(!register.must_learn(ROBOT));
        register.pass(ROBOT, &heartbeat(first_ask(5), 4), now, &config);
        assert!(register.must_learn(ROBOT));
    }

    #[test]
    fn a_process_at_work_keeps_its_name_and_its_count_beside_one_that_waits() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let waits = Introduction {
            inside: false,
            ..introduction(8, 0)
        };
        register.meet(ROBOT, &waits, now, &config);
        let met = register.meet(ROBOT, &introduction(5, 0), now, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 3));
        assert!(
            register
                .meet(ROBOT, &waits, now, &config)
                .admission
                .rival
                .is_some()
        );
    }

    #[test]
    fn a_process_at_work_is_counted_after_a_copy_that_took_part_for_a_moment() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let copy = |boot, inside| Introduction {
            boot,
            inside,
            ..introduction(8, 0)
        };
        for (boot, inside) in [(4, false), (4, true), (5, false)] {
            register.meet(ROBOT, &copy(boot, inside), now, &config);
        }
        let met = register.meet(ROBOT, &introduction(5, 0), now, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 6));
    }

    #[test]
    fn late_frames_of_ended_starts_cost_the_next_start_neither_its_count_nor_its_memory() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let start = |process, boot| Introduction {
            boot,
            inside: false,
            ..introduction(process, 0)
        };
        register.meet(ROBOT, &start(5, 4), now, &config);
        assert_eq!(register.meet(ROBOT, &start(8, 3), now, &config).admission.boot, 5);
        assert_eq!(register.meet(ROBOT, &start(2, 5), now, &config).admission.boot, 5);
    }

    #[test]
    fn a_process_at_work_that_was_silent_has_its_name_back_from_an_idle_copy() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        register.meet(ROBOT, &introduction(5, 0), now, &config);
        let copy = Introduction {
            boot: 1,
            inside: false,
            ..introduction(8, 0)
        };
        let mut now = now + config.suspicion * 2;
        register.meet(ROBOT, &copy, now, &config);
        now = now + config.suspicion * 2;
        assert!(register.meet(ROBOT, &copy, now, &config).replaced);
        let met = register.meet(ROBOT, &introduction(5, 0), now, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 3));
    }

    #[test]
    fn a_process_is_sent_away_only_for_one_that_answers() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let next = Introduction {
            boot: 4,
            ..introduction(8, 0)
        };
        register.meet(ROBOT, &introduction(5, 0), now, &config);
        let mut silence = || register.meet(ROBOT, &next, now, &config).admission.rival;
        assert!(silence().is_some_and(|silence| silence >= config.suspicion));
        let answer = Introduction {
            answer: Some(Admission {
                process: 8,
                boot: 3,
                rival: Some(Duration::ZERO),
            }),
            ..introduction(5, 0)
        };
        register.meet(ROBOT, &answer, now, &config);
        let met = register.meet(ROBOT, &next, now, &config);
        assert_eq!(met.admission.rival, Some(Duration::ZERO));
    }

    #[test]
    fn late_words_of_a_former_process_take_the_name_from_nobody() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let new = Introduction {
            boot: 4,
            ..introduction(8, 0)
        };
        register.meet(ROBOT, &new, now, &config);
        let later = now + config.suspicion * 9;
        // The second time, the process that has the name has left a question unanswered for long.
        for at in [now + config.suspicion * 2, later] {
            let met = register.meet(ROBOT, &introduction(5, 0), at, &config);
            assert!(met.admission.rival.is_some());
        }
        let met = register.meet(ROBOT, &new, later, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 4));
    }

    #[test]
    fn late_words_of_a_process_that_waited_do_not_raise_the_count_of_the_next_one() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, mut now) = (Register::new(), Time::from_secs(9));
        let waits = |process| Introduction {
            inside: false,
            ..introduction(process, 0)
        };
        for (process, boot) in [(5, 3), (8, 4), (5, 3), (8, 4)] {
            // The other one has been silent for so long that this one takes its place.
            for _ in 0..2 {
                now = now + config.suspicion * 2;
                let met = register.meet(ROBOT, &waits(process), now, &config);
                assert_eq!((process, met.admission.boot), (process, boot));
            }
        }
    }

    #[test]
    fn a_robot_that_has_worked_for_months_is_known_by_its_heartbeats() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        let ask = first_ask(5) + 50 * GAP;
        register.meet(ROBOT, &introduction(5, ask), now, &config);
        let mut pass = |ask, boot, now| register.pass(ROBOT, &heartbeat(ask, boot), now, &config);
        assert_eq!(pass(ask + 1, 3, now), Passage::Free);
        assert_eq!(pass(first_ask(6), 3, now), Passage::Stranger);
        // A word of a former start that was late changes nothing, not even after a silence.
        let later = now + config.suspicion * 2;
        assert_eq!(pass(17, 2, later), Passage::Stranger);
        assert_eq!(pass(ask + 2, 3, later), Passage::Free);
        // One that nobody has heard of yet may have taken over while this node heard neither.
        assert_eq!(
            pass(first_ask(6), 4, later + config.suspicion * 2),
            Passage::Successor
        );
    }

    #[test]
    fn a_robot_under_the_count_of_another_process_has_to_ask_until_the_leases_of_that_one_have_ended() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        register.pass(ROBOT, &heartbeat(17, 3), now, &config);
        let mut pass = |now| register.pass(ROBOT, &heartbeat(first_ask(5), 3), now, &config);
        assert_eq!(pass(now + config.suspicion), Passage::Stranger);
        // A witness of the first version never gets its introduction.
        assert_eq!(pass(now + config.lease.guard() * 2), Passage::Free);
    }

    #[test]
    fn a_robot_with_a_new_count_is_not_kept_out_by_its_own_late_heartbeats() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, now) = (Register::new(), Time::from_secs(9));
        register.pass(ROBOT, &heartbeat(first_ask(5) + 1, 2), now, &config);
        let met = register.meet(ROBOT, &introduction(5, first_ask(5) + 9), now, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 3));
    }

    #[test]
    fn late_words_of_a_process_do_not_outdate_the_one_that_was_started_after_it() {
        let config = Config::new(NodeId::from_u128(1));
        let (mut register, mut now) = (Register::new(), Time::from_secs(9));
        register.meet(ROBOT, &introduction(5, 0), now, &config);
        let next = Introduction {
            boot: 4,
            inside: false,
            ..introduction(8, 0)
        };
        for _ in 0..2 {
            now = now + config.suspicion * 2;
            register.meet(ROBOT, &next, now, &config);
        }
        assert!(!register.meet(ROBOT, &introduction(5, 0), now, &config).replaced);
        let met = register.meet(ROBOT, &next, now, &config);
        assert_eq!((met.admission.rival, met.admission.boot), (None, 4));
    }
}
