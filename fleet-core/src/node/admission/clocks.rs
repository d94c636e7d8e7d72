//! The calendars of the other nodes, and which of them the fleet goes by.
//!
//! Nodes tell their calendars when they [introduce](crate::message::Introduction) themselves, so a node knows the
//! fleet's calendar before it takes part. A reading is at least as late as it says, however long its frame took. An
//! answer repeats when the question was sent, which limits the reading from above too. A node changes its idea of
//! another calendar only as far as these limits force it to. So a slow network makes no calendar look wrong.

use alloc::string::ToString;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::agreement::{self, CALENDAR};
use crate::config::Config;
use crate::context::{CALENDARS_AGREE, ahead_of};
use crate::ids::NodeId;
use crate::message::Setting;
use crate::node::part::Part;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time, UtcTime};

/// A node asks another about a doubtful reading once in this many heartbeats. Over a slow link each question looks
/// doubtful in turn.
const ASK_AGAIN: u32 = 10;
/// A robot has no vote after others were heard for this many heartbeats without it.
const VOTE_LASTS: u32 = 60;

/// What a node tells of its calendar.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The time by the calendar of the sender's machine. Witnesses vote with this.
    pub(super) own: UtcTime,
    /// The time that the sender goes by. Robots follow this.
    pub(super) fleet: UtcTime,
    /// The sender's clock, which means nothing to the receiver. An answer repeats it.
    pub(super) sent: u64,
    /// `sent` of the question that this reading answers.
    pub(super) asked: Option<u64>,
}

impl Reading {
    pub(super) fn setting(&self) -> Setting {
        Setting {
            key: CALENDAR.to_string(),
            value: agreement::encode(self),
        }
    }

    pub(super) fn among(settings: &[Setting]) -> Option<Self> {
        agreement::decode(&settings.iter().find(|setting| setting.key == CALENDAR)?.value)
    }
}

/// Each calendar is kept as the microseconds that it is ahead of this node's monotonic clock.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Clocks {
    others: SortedMap<NodeId, Other>,
    /// When to drop the votes of robots that are gone.
    next_sweep: Repeat,
    /// When this node's own calendar was last set.
    set_at: Time,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Other {
    /// `None` while its only readings were late or behind, and it has not answered.
    ahead: Option<i64>,
    /// `ahead` at the last vote that it caused.
    counted: Option<i64>,
    heard: Time,
    next_question: Repeat,
}

/// What follows from a reading.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct Heard {
    /// The vote may have another result now.
    pub(super) is_news: bool,
    /// The reading is late, or its calendar is behind: only an answer can tell which.
    pub(super) must_ask: bool,
}

/// The result of a vote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Verdict {
    /// The fleet's calendar; `None` if the node's own agrees with it.
    pub(super) ahead: Option<i64>,
    /// Whether one more voter could change the result, or a question is open.
    pub(super) is_doubtful: bool,
    /// Whether another node contradicts the result, and none confirms it.
    pub(super) is_disputed: bool,
}

fn agree(one: i64, other: i64) -> bool {
    one.abs_diff(other) <= CALENDARS_AGREE
}

impl Clocks {
    pub(crate) fn is_empty(&self) -> bool {
        self.others.is_empty()
    }

    /// This node's own calendar was set, and is `step` microseconds further ahead of its clock.
    ///
    /// If the clock's drift since a reading explains the step, that calendar has made it too. Otherwise old readings would come to
    /// outvote a calendar that is right.
    pub(super) fn follow_drift(&mut self, step: i64, now: Time, config: &Config) {
        let (set_at, size) = (core::mem::replace(&mut self.set_at, now), step.unsigned_abs());
        let is_explained = |other: &&mut Other| {
            let elapsed = now.since(set_at.max(other.heard));
            Duration::from_micros(size) <= elapsed.mul_f64(2.0 * config.lease.drift())
        };
        for other in self.others.values_mut().filter(is_explained) {
            for ahead in [&mut other.ahead, &mut other.counted].into_iter().flatten() {
                *ahead = ahead.saturating_add(step);
            }
        }
    }

    /// The calendar of `from` has shown `shown`, after this node `asked` if it did. A calendar that is new counts as
    /// `usual`, as far as the reading allows.
    pub(super) fn receive(
        &mut self,
        from: NodeId,
        (shown, asked): (UtcTime, Option<Time>),
        usual: i64,
        now: Time,
        config: &Config,
    ) -> Heard {
        let has_dropped = self.sweep(now, config);
        let room = config.limits.robots + config.witnesses.len() + config.successors.len();
        if self.others.len() >= room && !self.others.contains_key(&from) {
            return Heard::default();
        }
        let is_new = !self.others.contains_key(&from);
        let other = self.others.entry(from).or_insert(Other {
            ahead: None,
            counted: None,
            heard: now,
            next_question: Repeat::at(now),
        });
        let (believed, least) = (other.ahead.unwrap_or(usual), ahead_of(now, shown));
        let is_doubtful = asked.is_none() && least < believed && !agree(least, believed);
        let must_ask = is_doubtful && other.next_question.is_due(now, config.heartbeat * ASK_AGAIN);
        if !is_doubtful {
            let most = asked.map_or(i64::MAX, |asked| ahead_of(asked, shown));
            other.ahead = Some(believed.min(most).max(least));
        }
        other.heard = now;
        // A vote takes time for each robot, so the usual drift causes none.
        let has_moved = match (other.counted, other.ahead) {
            (Some(before), Some(ahead)) => before.abs_diff(ahead) > CALENDARS_AGREE / 8,
            (before, ahead) => before != ahead,
        };
        if has_moved {
            other.counted = other.ahead;
        }
        Heard {
            is_news: is_new || has_moved || has_dropped,
            must_ask,
        }
    }

    /// Only a reading causes this. So a node that hears nobody keeps the calendar that it has.
    fn sweep(&mut self, now: Time, config: &Config) -> bool {
        let (lasts, before) = (config.heartbeat * VOTE_LASTS, self.others.len());
        if !self.next_sweep.is_due(now, lasts) {
            return false;
        }
        // After an outage the robots need time to be heard again.
        let last = self.others.values().map(|other| other.heard).max();
        let last = last.unwrap_or(now);
        self.others
            .retain(|node, other| config.is_witness(*node) || last.since(other.heard) < lasts);
        self.others.len() < before
    }

    /// Finds the calendar that most witnesses share. If no two agree, the robots count too. They alone outvote the
    /// witnesses only as a majority of all. In a tie the only witness keeps the calendar that it goes by, which is
    /// `usual`. Several witnesses take the earliest, because that fails no task and releases none too soon.
    pub(super) fn vote(&self, me: NodeId, own: i64, usual: i64, config: &Config) -> Verdict {
        let of = |node: &NodeId| match *node == me {
            true => Some(own),
            false => self.others.get(node)?.ahead,
        };
        let witnesses: Vec<i64> = config.witnesses.iter().filter_map(of).collect();
        let others = self.others.values().filter_map(|other| other.ahead);
        let mut all: Vec<i64> = others.chain([own]).collect();
        // A calendar that half of all share is one of the middle two.
        let (low, high) = ((all.len() - 1) / 2, all.len() / 2);
        let middle = [low, high].map(|at| *all.select_nth_unstable(at).1);
        let votes = |voters: &[i64], ahead| voters.iter().filter(|other| agree(**other, ahead)).count();
        let prevails = |ahead: &i64| {
            let stays = usize::from(agree(*ahead, usual));
            config.is_witness(me) && votes(&all, *ahead) * 2 + stays > all.len()
        };
        let candidates = witnesses.iter().copied();
        let candidates = candidates.chain(middle.into_iter().filter(prevails));
        let winner = candidates.max_by_key(|ahead| {
            let of_witnesses = votes(&witnesses, *ahead).max(1);
            let stays = witnesses.len() == 1 && agree(*ahead, usual);
            (of_witnesses, votes(&all, *ahead), stays, Reverse(*ahead))
        });
        let winner = winner.unwrap_or(own);
        let is_disputed = config.is_witness(me) && all.len() > 1 && votes(&all, winner) == 1;
        Verdict {
            ahead: Some(winner).filter(|winner| !agree(*winner, own)),
            is_doubtful: is_disputed || self.others.values().any(|other| other.ahead.is_none()),
            is_disputed,
        }
    }
}

impl Part for Clocks {}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Time = Time::from_secs(1_000);
    const SECOND: i64 = 1_000_000;

    fn node(k: usize) -> NodeId {
        NodeId::from_u128(k as u128)
    }

    fn config(witnesses: usize) -> Config {
        let mut config = Config::new(node(0));
        config.witnesses = (0..witnesses).map(node).collect();
        config
    }

    /// The calendars of the nodes are ahead by this many seconds, the witnesses first. Returns what node `me` goes by.
    fn chosen(witnesses: usize, calendars: &[i64], me: usize) -> i64 {
        let (config, mut clocks, own) = (config(witnesses), Clocks::default(), calendars[me] * SECOND);
        for (k, ahead) in calendars.iter().enumerate().filter(|(k, _)| *k != me) {
            let shown = UtcTime::from_secs(1_000 + ahead);
            clocks.receive(node(k), (shown, Some(NOW)), own, NOW, &config);
        }
        clocks.vote(node(me), own, own, &config).ahead.unwrap_or(own) / SECOND
    }

    #[test]
    fn one_wrong_calendar_is_outvoted() {
        for wrong in [3_600, -3_600] {
            assert_eq!(chosen(3, &[wrong, 0, 0], 0), 0, "the first of three witnesses");
            assert_eq!(chosen(3, &[wrong, 0, 0], 1), 0, "another witness");
            assert_eq!(chosen(2, &[wrong, 0, 0], 0), 0, "a robot breaks the tie");
            assert_eq!(chosen(1, &[wrong, 0, 0], 0), 0, "the only witness");
            assert_eq!(chosen(1, &[0, wrong], 0), 0, "the only robot, for its witness");
            assert_eq!(chosen(1, &[0, wrong], 1), 0, "the only robot");
        }
    }

    #[test]
    fn two_witnesses_that_nobody_else_helps_take_the_earlier_calendar() {
        assert_eq!([0, 1].map(|me| chosen(3, &[3_600, 0], me)), [0, 0]);
    }

    #[test]
    fn robots_outvote_neither_two_witnesses_nor_one_without_a_majority() {
        assert_eq!(chosen(3, &[0, 0, 90, 90, 90, 90, 90], 0), 0);
        assert_eq!(chosen(1, &[0, 90, 90, 500, 700], 0), 0);
    }

    #[test]
    fn a_late_frame_makes_no_calendar_look_wrong() {
        let (config, mut clocks) = (config(1), Clocks::default());
        let (shown, later) = (UtcTime::from_secs(1_000), NOW + Duration::from_secs(60));
        assert!(clocks.receive(node(0), (shown, None), 0, later, &config).must_ask);
        assert!(!clocks.receive(node(0), (shown, None), 0, later, &config).must_ask);
        assert!(clocks.vote(node(1), 0, 0, &config).is_doubtful);
        clocks.receive(node(0), (shown, Some(NOW)), 0, later, &config);
        let verdict = clocks.vote(node(1), 0, 0, &config);
        assert_eq!((verdict.ahead, verdict.is_doubtful), (None, false));
    }

    #[test]
    fn robots_that_are_gone_lose_their_vote() {
        let (config, mut clocks) = (config(1), Clocks::default());
        let receive = |clocks: &mut Clocks, k, ahead: i64, seconds: u64| {
            let (now, shown) = (Time::from_secs(seconds), seconds as i64 + ahead);
            clocks.receive(node(k), (UtcTime::from_secs(shown), Some(now)), 0, now, &config);
            clocks.vote(node(0), 0, 0, &config).ahead
        };
        for k in 1..=3 {
            receive(&mut clocks, k, 90, 1_000);
        }
        assert_eq!(receive(&mut clocks, 4, 0, 5_000), Some(90 * SECOND));
        assert_eq!(receive(&mut clocks, 4, 0, 5_100), None);
    }
}
