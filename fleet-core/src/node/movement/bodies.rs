//! News about bodies: a robot repeats what is unusual about its own, and each witness keeps the latest of each robot.

use core::time::Duration;

use crate::condition::{Blockage, BlockedDrive, Condition};
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::limits::shortened_to;
use crate::movement::{BodyNews, Message, Obstruction, Trouble};
use crate::place::Place;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};

/// At a robot.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct OwnBody {
    news: BodyNews,
    /// When the robot sends the news next. `None` while nothing is unusual.
    next: Option<Repeat>,
    /// The number of the latest doubted pose that a person has confirmed.
    pub(super) confirmed: Option<u32>,
}

/// At a witness.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Bodies(SortedMap<RobotId, Heard>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Heard {
    at: Time,
    stamp: (u32, Time),
    /// Since when the news has the body before an obstacle, if it has.
    since: Time,
    news: BodyNews,
}

impl OwnBody {
    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }

    pub(super) const fn news(&self) -> &BodyNews {
        &self.news
    }

    /// The witness that asks has missed the end of the doubt, if there was one.
    pub(super) const fn repeat(&mut self, now: Time) {
        self.next = Some(Repeat::at(now));
    }

    /// Returns whether the news is new.
    pub(super) fn set(&mut self, news: BodyNews, now: Time) -> bool {
        let is_new = news != self.news;
        if is_new {
            (self.news, self.next) = (news, Some(Repeat::at(now)));
        }
        is_new
    }

    /// Sends the news to these `witnesses`, if that is due. Each comes with whether it knows troubles.
    pub(super) fn send(
        &mut self,
        boot: u32,
        witnesses: impl Iterator<Item = (NodeId, bool)>,
        cx: &mut Context<'_>,
    ) {
        let now = cx.now.time;
        if self.next.is_none_or(|next| !next.has_come(now)) {
            return;
        }
        self.next = (self.news != BodyNews::default()).then(|| Repeat::at(now + cx.config.heartbeat));
        for (witness, knows_troubles) in witnesses {
            let message = match self.news.trouble {
                Some(trouble) if knows_troubles => {
                    Message::TroubledBody(boot, now, self.news.clone(), trouble)
                }
                _ => Message::Body(boot, now, self.news.clone()),
            };
            message.send(witness, cx);
        }
    }
}

impl Bodies {
    /// Keeps `news`, and returns it unless it is late or not valid.
    pub(super) fn receive(
        &mut self,
        robot: RobotId,
        stamp: (u32, Time),
        mut news: BodyNews,
        cx: &Context<'_>,
    ) -> Option<&BodyNews> {
        let (now, config) = (cx.now.time, cx.config);
        if let Some(found) = &mut news.obstruction {
            let mut points = [Some(found.at), found.towards, found.goal].into_iter().flatten();
            points
                .try_for_each(|point| Place::Point(point).check().map(drop))
                .ok()?;
            // The words reach terminals and logs.
            found.words = shortened_to(found.words.replace(char::is_control, " "), Obstruction::WORDS);
        }
        if let Some(Trouble::Doubted(doubt)) = news.trouble {
            Place::Point(doubt.believed)
                .check()
                .and(Place::Point(doubt.reported).check())
                .ok()?;
        }
        if self.0.len() >= config.limits.robots {
            self.0.retain(|_, heard| heard.is_fresh(now, config));
        }
        let is_taken = match self.0.get(&robot) {
            Some(known) => known.stamp <= stamp || !known.is_fresh(now, config),
            None => self.0.len() < config.limits.robots,
        };
        let since = self.stop(robot, now, config).map_or(now, |(since, _)| since);
        is_taken.then(|| {
            self.0.insert(
                robot,
                Heard {
                    at: now,
                    stamp,
                    since,
                    news,
                },
            )
        })?;
        Some(&self.0[&robot].news)
    }

    pub(crate) fn trouble(&self, robot: RobotId, now: Time, config: &Config) -> Option<Condition> {
        Some(match self.of(robot, now, config)?.trouble? {
            Trouble::Fallen => Condition::Fallen,
            Trouble::Doubted(doubt) => Condition::DoubtedPose(doubt),
            Trouble::Manual => Condition::Manual,
        })
    }

    /// The restart count of `robot` and the number of its doubt, by its last news, however old that is.
    pub(crate) fn last_doubt(&self, robot: RobotId) -> Option<(u32, u32)> {
        let heard = self.0.get(&robot)?;
        match heard.news.trouble? {
            Trouble::Doubted(doubt) => Some((heard.stamp.0, doubt.number)),
            _ => None,
        }
    }

    /// The condition of `robot` if its body stands before an obstacle.
    pub(super) fn obstacle(&self, robot: RobotId, now: Time, config: &Config) -> Option<Condition> {
        let (_, found) = self.stop(robot, now, config)?;
        Some(match found.has_lasted {
            true => Condition::Blocked(Blockage::Obstacle(described(found))),
            false => Condition::Obstructed(described(found)),
        })
    }

    /// The same as a wait for floor, with its length.
    pub(super) fn wait(&self, robot: RobotId, now: Time, config: &Config) -> Option<(Duration, Blockage)> {
        let (since, found) = self.stop(robot, now, config)?;
        Some((now.since(since), Blockage::Obstacle(described(found))))
    }

    fn stop(&self, robot: RobotId, now: Time, config: &Config) -> Option<(Time, &Obstruction)> {
        let found = self.of(robot, now, config)?.obstruction.as_ref()?;
        found.is_there.then(|| (self.0[&robot].since, found))
    }

    pub(crate) fn of(&self, robot: RobotId, now: Time, config: &Config) -> Option<&BodyNews> {
        let heard = self.0.get(&robot).filter(|heard| heard.is_fresh(now, config))?;
        Some(&heard.news)
    }
}

impl Heard {
    fn is_fresh(&self, now: Time, config: &Config) -> bool {
        now.since(self.at) <= config.suspicion
    }
}

fn described(found: &Obstruction) -> BlockedDrive {
    let (at, words) = (found.at, found.words.clone());
    BlockedDrive { at, words }
}
