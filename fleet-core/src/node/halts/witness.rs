//! A witness sends each robot its halts until the robot reports them.

use alloc::vec::Vec;

use super::HaltHandler;
use super::message::{Cover, HaltMessage, LISTED, Report, listed};
use crate::context::Context;
use crate::coordinator::Coverage;
use crate::features::Features;
use crate::halt::{Halt, Table};
use crate::ids::{NodeId, RobotId};
use crate::membership::HaltState;
use crate::sorted::SortedMap;
use crate::time::Repeat;
use crate::{message, store};

/// A halted robot repeats its report once a heartbeat. One that is heard this often without a report is not halted.
const UNREPEATED: u8 = 4;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Robots {
    reports: SortedMap<RobotId, Report>,
    /// At an observer: how often each robot that does not seem free was heard since its last report.
    unrepeated: SortedMap<RobotId, u8>,
    /// When to send again what robots have not reported.
    pub(super) next: Option<Repeat>,
}

impl Robots {
    /// What `robot` must be told. `None` if it has reported all of that.
    fn news_for(&self, robot: RobotId, table: &Table) -> Option<Cover> {
        let reported = self.reports.get(&robot).map_or(&[][..], |report| &report.halts);
        let ids = reported.iter().map(|halt| halt.id);
        let ended = ids.filter(|id| table.get(*id).is_some_and(|halt| halt.has_ended_for(robot)));
        let cover = Cover {
            halts: listed(table, robot),
            ended: ended.collect(),
        };
        (!cover.ended.is_empty() || !self.has_all(robot, table)).then_some(cover)
    }

    /// Notes that `robot` is heard, which may seem to be resuming by its flag. Returns whether it has been heard so often without
    /// a report that it must be free. Its last report is then dropped.
    fn drop_if_unrepeated(&mut self, robot: RobotId, is_resuming: bool) -> bool {
        if !is_resuming && !self.reports.contains_key(&robot) {
            return false;
        }
        let times = self.unrepeated.entry(robot).or_default();
        *times += 1;
        let is_stale = *times >= UNREPEATED;
        if is_stale {
            self.unrepeated.remove(&robot);
            self.reports.remove(&robot);
        }
        is_stale
    }

    fn has_all(&self, robot: RobotId, table: &Table) -> bool {
        let reported = self.reports.get(&robot).map_or(&[][..], |report| &report.halts);
        let is_reported = |halt: &Halt| reported.iter().any(|other| other.id == halt.id());
        reported.len() == LISTED || table.covering(robot).all(is_reported)
    }

    pub(super) fn coverage(&self, robot: RobotId, table: &Table) -> Coverage {
        match (table.covers(robot), self.reports.get(&robot)) {
            (false, Some(report)) if !report.halts.is_empty() => Coverage::Ending,
            (false, _) => Coverage::None,
            (true, None) => Coverage::Unconfirmed,
            (true, Some(report)) if report.halts.is_empty() => Coverage::Unconfirmed,
            (true, Some(report)) if report.stands == Some(false) || !self.has_all(robot, table) => {
                Coverage::Stopping
            }
            (true, Some(_)) => Coverage::Obeyed,
        }
    }

    /// Whether a robot with this `flag` has reported under its present halts that its body stands.
    pub(super) fn stands(&self, flag: message::Halt, table: &Table) -> bool {
        let report = self
            .reports
            .get(&flag.robot)
            .filter(|report| report.stands == Some(true));
        report.is_some_and(|report| {
            (flag.halted && report.flag == Some(flag.number))
                || self.coverage(flag.robot, table) == Coverage::Obeyed
        })
    }
}

impl HaltHandler<'_> {
    /// This start of `robot` is heard. Call this before the coordinator handles the message, and could give it work.
    pub(crate) fn cover_robot(&mut self, robot: RobotId, boot: u32, cx: &mut Context<'_>) {
        let halts = &mut *self.halts;
        let reports = &mut halts.robots.reports;
        if reports.get(&robot).is_some_and(|report| report.stamp.0 < boot) {
            reports.remove(&robot);
        }
        // A robot reports only once that it is free, and an observer that has missed the report cannot ask for it.
        // The same holds for the end of a flag. The observer forgets that confirmation if it learns of a restart only later.
        let mut is_stale = false;
        if let (true, Some(coordinator)) = (self.me.is_observer, self.coordinator.as_mut()) {
            let is_resuming = coordinator.flag_of(robot) == HaltState::Resuming;
            is_stale = halts.robots.drop_if_unrepeated(robot, is_resuming);
            if is_stale && is_resuming {
                let flag = coordinator.orders_to(robot).0;
                coordinator.learn_halts(robot.node(), alloc::vec![flag], cx);
            }
        }
        if is_stale || !halts.table.is_empty() {
            self.cover(robot, true, cx);
        }
    }

    /// A witness of an earlier build clears flags whatever they stand for.
    pub(crate) fn take_flags(&mut self, from: NodeId, flags: Vec<message::Halt>, cx: &mut Context<'_>) {
        let (table, Some(coordinator)) = (&self.halts.table, self.coordinator.as_mut()) else {
            return;
        };
        let cleared = flags
            .iter()
            .take(cx.config.limits.batch)
            .filter(|flag| !flag.halted);
        let covered = Vec::from_iter(
            cleared
                .map(|flag| flag.robot)
                .filter(|robot| table.covers(*robot)),
        );
        coordinator.learn_halts(from, flags, cx);
        covered
            .into_iter()
            .for_each(|robot| self.follow_with_flag(robot, cx));
    }

    pub(super) fn take_halt_report(&mut self, robot: RobotId, mut report: Report, cx: &mut Context<'_>) {
        let halts = &mut *self.halts;
        let reports = &mut halts.robots.reports;
        let is_taken = match reports.get(&robot) {
            Some(known) => known.stamp <= report.stamp,
            None => reports.len() < cx.config.limits.robots,
        };
        if self.coordinator.is_none() || !is_taken {
            return;
        }
        report.halts.truncate(LISTED);
        // The witness that gave a halt may be gone, and people must be able to end it. A robot can halt only itself in this
        // way, unless the fleet has had to rely on its robots for its identity too.
        let adopted = if self.me.is_observer {
            &[][..]
        } else {
            &report.halts
        };
        for told in adopted {
            let halt = told.to_halt(robot, self.relies_on_robots);
            halts.table.adopt(halt, robot, store::room(cx.config));
        }
        reports.insert(robot, report);
        halts.robots.unrepeated.remove(&robot);
        // An answer to each report would go to and fro while the robot knows of an end that this witness has missed.
        self.cover(robot, false, cx);
    }

    /// Silent robots are sent only a change. They get the rest with their next sign of life.
    pub(super) fn cover_members(&mut self, has_changed: bool, cx: &mut Context<'_>) {
        let members = self.coordinator.iter().flat_map(|own| own.members());
        let members = members.filter(|member| has_changed || member.is_responsive(cx.now.time, cx.config));
        for robot in Vec::from_iter(members.map(|member| member.robot().id())) {
            self.cover(robot, true, cx);
        }
    }

    pub(super) fn cover(&mut self, robot: RobotId, sends: bool, cx: &mut Context<'_>) {
        self.follow_with_flag(robot, cx);
        let (halts, Some(coordinator)) = (&mut *self.halts, self.coordinator.as_mut()) else {
            return;
        };
        coordinator.set_coverage(robot, halts.robots.coverage(robot, &halts.table), cx);
        if let Some(cover) = halts.robots.news_for(robot, &halts.table)
            && !self.me.knows_lack(robot.node(), Features::HALTS)
        {
            let repeat = Repeat::at(cx.now.time + cx.config.retry);
            halts.robots.next.get_or_insert(repeat);
            if sends {
                HaltMessage::Cover(cover).send(robot.node(), cx);
            }
        }
    }

    /// Sets the flag of `robot` if an earlier build needs that, and clears one whose halts have ended.
    fn follow_with_flag(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        if self.me.is_observer {
            return;
        }

        let (halts, Some(coordinator)) = (&mut *self.halts, self.coordinator.as_mut()) else {
            return;
        };
        let (table, flag) = (&mut halts.table, coordinator.orders_to(robot).0);
        let is_stand_in = flag.halted && table.has_flag(flag);
        if !table.covers(robot) {
            if is_stand_in {
                coordinator.clear_flag(robot, cx);
            }
            return;
        }
        let is_unknown = coordinator.member(robot).is_some_and(|member| {
            self.me.register().features(robot.node(), member.boot()).is_none()
                && !halts.robots.reports.contains_key(&robot)
                && robot.node() != self.me.id
        });
        let is_needed = is_unknown
            || self.me.knows_lack(robot.node(), Features::HALTS)
            || coordinator.witness().one_lacks(Features::HALTS);
        if (is_needed && !flag.halted) || (is_stand_in && table.lacks_flag(robot)) {
            // A witness that has not heard of this halt may clear the present flag, under the next number.
            let flag = message::Halt {
                robot,
                number: flag.number.saturating_add(2),
                halted: true,
            };
            table.note_flag(flag);
            coordinator.set_flag(flag, cx);
        }
    }
}
