//! What a witness remembers of the robots between two decisions. A restart may lose all of it.

use super::message::{Order, Status};
use super::state::Rollout;
use super::view::{Seen, View};
use crate::config::Config;
use crate::context::Moment;
use crate::ids::RobotId;
use crate::membership::Member;
use crate::sorted::SortedMap;
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Leader {
    statuses: SortedMap<RobotId, (Status, Time)>,
    /// Since when each robot of `statuses` has reported bad health.
    ill_since: SortedMap<RobotId, Time>,
    /// The ticket of each robot's step, and when this witness first saw it.
    steps: SortedMap<RobotId, (u64, Time)>,
    /// Since when this witness has led without a break.
    since: Time,
    last_look: Option<Time>,
}

impl Leader {
    pub(crate) fn receive(&mut self, robot: RobotId, status: Status, now: Time, limit: usize) {
        match self.status(robot) {
            Some(last) if (last.boot, last.sequence) >= (status.boot, status.sequence) => return,
            None if self.statuses.len() >= limit => {
                let oldest = self.statuses.iter().map(|(robot, (_, at))| (*at, *robot)).min();
                if let Some((_, robot)) = oldest {
                    self.statuses.remove(&robot);
                    self.ill_since.remove(&robot);
                }
            }
            _ => {}
        }
        match status.healthy_for {
            Some(_) => _ = self.ill_since.remove(&robot),
            None => _ = self.ill_since.entry(robot).or_insert(now),
        }
        self.statuses.insert(robot, (status, now));
    }

    pub(crate) fn status(&self, robot: RobotId) -> Option<&Status> {
        self.statuses.get(&robot).map(|(status, _)| status)
    }

    /// Notes that this witness leads now. After a break all timers begin again: robots are not to blame for it.
    pub(crate) fn look(&mut self, rollout: &Rollout, now: Time, config: &Config) {
        if self
            .last_look
            .replace(now)
            .is_none_or(|last| now.since(last) > config.suspicion)
        {
            self.since = now;
        }
        self.steps.retain(|robot, (ticket, _)| {
            rollout
                .robots
                .get(robot)
                .is_some_and(|progress| progress.ticket == *ticket)
        });
        for (robot, progress) in &rollout.robots {
            self.steps.entry(*robot).or_insert((progress.ticket, now));
        }
    }

    /// The orders that robots within reach have not confirmed.
    pub(crate) fn orders(
        &self,
        rollout: &Rollout,
        now: Time,
        config: &Config,
    ) -> impl Iterator<Item = (RobotId, Order)> {
        let heard = self
            .statuses
            .iter()
            .filter(move |(_, (_, at))| now.since(*at) <= config.suspicion);
        heard.filter_map(|(robot, (status, _))| Some((*robot, rollout.order(*robot, status)?)))
    }

    /// Each of the `members` comes with whether people leave it in service.
    pub(crate) fn view<'a>(
        &'a self,
        rollout: Option<&Rollout>,
        members: impl Iterator<Item = (&'a Member, bool)>,
        now: Moment,
        config: &Config,
    ) -> View<'a> {
        let span = |from: Time| now.time.since(from.max(self.since));
        let unseen = |robot: RobotId| Seen {
            is_witness: config.is_witness(robot.node()),
            silence: span(Time::ZERO),
            in_step: span(self.steps.get(&robot).map_or(now.time, |(_, at)| *at)),
            ..Seen::default()
        };
        let enrolled = rollout.iter().flat_map(|rollout| rollout.robots.keys());
        let mut robots: SortedMap<_, _> = enrolled.map(|robot| (*robot, unseen(*robot))).collect();
        for (member, is_in_service) in members {
            let robot = member.robot().id();
            let boot = rollout.and_then(|rollout| Some(rollout.robots.get(&robot)?.boot));
            let seen = robots.entry(robot).or_insert_with(|| unseen(robot));
            seen.abilities = Some(member.robot().abilities());
            match self
                .statuses
                .get(&robot)
                .filter(|(status, _)| Some(status.boot) >= boot)
            {
                Some((status, at)) => {
                    (seen.status, seen.silence) = (Some(status), span(*at));
                    seen.is_fresh = now.time.since(*at) <= config.suspicion;
                    seen.serves = status.serves;
                    seen.illness = span(self.ill_since.get(&robot).copied().unwrap_or(now.time));
                }
                // A robot without an installer counts towards the minimum in service.
                None if boot.is_none() => {
                    seen.is_fresh = member.is_responsive(now.time, config);
                    seen.serves = is_in_service && member.is_fit();
                }
                None => {}
            }
        }
        View {
            robots,
            utc: now.utc.as_micros().div_euclid(1_000_000),
            room: crate::store::room(config),
        }
    }
}
