//! The robots that a fleet has had. The leader keeps them as a document, so that a silent robot outlasts every restart.

use alloc::vec::Vec;
use core::cmp::Reverse;

use serde::{Deserialize, Serialize};

use crate::agreement::{decode, encode};
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::RobotId;
use crate::ledger::Stamp;
use crate::membership::Member;
use crate::node::part::Part;
use crate::node::settings::decisions::Decision;
use crate::place::Pose;
use crate::sorted::{Sort, SortedMap};
use crate::store::{self, Document, ROSTER, Store};
use crate::time::{Repeat, Time, UtcTime};

/// The version of the document.
const FORMAT: u8 = 1;
/// The places of robots that report are stored once in this many heartbeats. That of a silent one is stored at once.
const SELDOM: u32 = 30;
/// A line takes at most this many bytes.
const LINE: usize = 72;

/// What the fleet knows of one robot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
struct Line {
    robot: RobotId,
    /// Where the robot last was, and when. A robot that was lost before the roster began has none.
    seen: Option<(Pose, UtcTime)>,
    retired: Option<UtcTime>,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Roster {
    /// Whether this node begins the document although it does not ask to join.
    pub(crate) is_wanted: bool,
    /// The version that was read last, and its content. `None` if a later release has written it.
    stamp: Stamp,
    lines: Option<SortedMap<RobotId, Line>>,
    /// The stored robots that are not retired, as this node shows them until they report.
    stand_ins: Vec<Member>,
    /// Since when this process listens to robots.
    since: Option<Time>,
    look: Repeat,
    refresh: Repeat,
}

impl Roster {
    pub(crate) fn stand_ins(&self) -> &[Member] {
        &self.stand_ins
    }

    /// Whether this process has listened for so long that no lease of a robot can run that it has not heard.
    pub(crate) fn has_listened(&self, now: Time, config: &crate::config::Config) -> bool {
        self.since
            .is_some_and(|since| now.since(since) >= config.lease.guard())
    }

    pub(crate) fn retired(&self) -> impl Iterator<Item = (RobotId, UtcTime)> + '_ {
        let lines = self.lines.iter().flat_map(SortedMap::values);
        lines.filter_map(|line| Some((line.robot, line.retired?)))
    }

    /// Reads the document if it has changed.
    pub(crate) fn follow(&mut self, store: &Store, is_listening: bool, cx: &Context<'_>) {
        self.since = is_listening.then(|| self.since.unwrap_or(cx.now.time));
        let Some(document) = store.get(ROSTER) else {
            (self.stamp, self.lines) = (Stamp::default(), Some(SortedMap::new()));
            return self.stand_ins.clear();
        };
        if core::mem::replace(&mut self.stamp, document.stamp) == document.stamp {
            return;
        }
        let stored = decode::<(u8, Vec<Line>)>(document.value()).filter(|(format, _)| *format == FORMAT);
        self.lines = stored.map(|(_, lines)| lines.into_iter().map(|line| (line.robot, line)).collect());
        let stand_in = |line: &Line| {
            let (pose, heard) = line.seen?;
            Member::stand_in(line.robot, pose, cx.now.time, cx.now.utc.since(heard))
        };
        let lines = self.lines.iter().flat_map(SortedMap::values);
        let in_service = lines.filter(|line| line.retired.is_none());
        self.stand_ins = in_service.filter_map(stand_in).collect();
    }

    /// Returns the next version of the document, if the `leader` knows of a robot what the document should have.
    pub(crate) fn step(
        &mut self,
        leader: &Coordinator,
        asks: bool,
        store: &Store,
        cx: &Context<'_>,
    ) -> Option<Decision> {
        let (now, config) = (cx.now.time, cx.config);
        let is_kept = asks || self.is_wanted || store.get(ROSTER).is_some();
        if !is_kept || store.is_writing(ROSTER) || !self.look.is_due(now, config.heartbeat) {
            return None;
        }
        let (stored, is_refresh_due) = (self.lines.as_ref()?, self.refresh.has_come(now));
        let is_outdated = |member: &Member| {
            let (new, is_there) = (self.line_of(member, cx), member.is_responsive(now, config));
            let old = stored.get(&new.robot).filter(|old| old.retired == new.retired);
            let Some(((pose, heard), (last_pose, last_heard))) = old.and_then(|old| old.seen).zip(new.seen)
            else {
                return true;
            };
            // Another witness may have heard more of a silent robot than this one has.
            let is_later = last_heard.since(heard) > config.heartbeat;
            is_later && (!is_there || (is_refresh_due && pose != last_pose))
        };
        if !leader.members().any(is_outdated) {
            return None;
        }
        self.refresh = Repeat::at(now + config.heartbeat * SELDOM);
        self.next_version(leader, None, store, cx)
    }

    /// Returns the version of the document in which `robot` is retired. `None` if this release cannot write the document.
    pub(crate) fn retire(
        &self,
        robot: RobotId,
        leader: &Coordinator,
        store: &Store,
        cx: &Context<'_>,
    ) -> Option<Decision> {
        self.next_version(leader, Some(robot), store, cx)
    }

    /// The line of a robot that has reported to this process. A report ends a retirement.
    fn line_of(&self, member: &Member, cx: &Context<'_>) -> Line {
        let (robot, heard) = (member.robot().id(), cx.now.utc - member.silence(cx.now.time));
        let old = self.lines.as_ref().and_then(|lines| lines.get(&robot));
        let is_there = member.is_responsive(cx.now.time, cx.config);
        let later = old
            .and_then(|old| old.seen)
            .filter(|(_, at)| *at > heard && !is_there);
        Line {
            robot,
            seen: later.or(Some((member.robot().pose(), heard))),
            retired: old
                .and_then(|old| old.retired)
                .filter(|at| *at >= heard && !is_there),
        }
    }

    fn next_version(
        &self,
        leader: &Coordinator,
        retired: Option<RobotId>,
        store: &Store,
        cx: &Context<'_>,
    ) -> Option<Decision> {
        let mut lines = self.lines.clone()?;
        lines.extend(
            leader
                .members()
                .map(|member| (member.robot().id(), self.line_of(member, cx))),
        );
        if let Some(robot) = retired {
            let (seen, retired) = (lines.get(&robot).and_then(|line| line.seen), Some(cx.now.utc));
            lines.insert(robot, Line { robot, seen, retired });
        }
        let mut lines = Vec::from_iter(lines.values().copied());
        // If the document is full, the robots that were retired first make room.
        lines.order_by_key(|line| line.retired.map(Reverse));
        lines.truncate(store::room(cx.config) / LINE);
        let version = store.get(ROSTER).map_or(0, Document::version);
        Some(Decision::new(ROSTER, version, Ok(encode(&(FORMAT, lines)))))
    }
}

impl Part for Roster {}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::place::Place;

    #[test]
    fn a_line_is_stored_in_the_first_format() {
        let line = Line {
            robot: RobotId::from_u128(3),
            seen: Some((Pose::new(Place::Site(9), 0.0), UtcTime::from_micros(7))),
            retired: Some(UtcTime::from_micros(8)),
        };
        let bytes = [&[16][..], &[0; 15], &[3, 1, 1, 9], &[0; 8], &[14, 1, 16]].concat();
        assert_eq!(encode(&line), bytes);
    }

    #[test]
    fn the_longest_line_fits() {
        let at = UtcTime::from_micros(1 << 54);
        let line = Line {
            robot: RobotId::from_u128(u128::MAX),
            seen: Some((Pose::new(Place::at(1.0, 1.0), 1.0), at)),
            retired: Some(at),
        };
        assert!(encode(&line).len() < LINE);
    }
}
