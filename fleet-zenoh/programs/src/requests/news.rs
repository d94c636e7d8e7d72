//! The [`News`] that orchestrators publish, under `fleet/<fleet>/news/task/<node>/*` and `fleet/<fleet>/news/robot/<node>/*`.
//!
//! Only the orchestrator that leads publishes. News may be lost: ask for `list` and `status` to know how things stand.
//! The key ends with a wildcard so that Zenoh spells it out, as it does those of frames.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use fleet_core::{Event, RobotId, UtcTime, Waiting};
use fleet_site::protocol::{News, RobotState, StopResult, to_json};
use fleet_site::retirement::Roster;
use zenoh::pubsub::Publisher;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::{Session, Wait};

use super::context::{Context, Identity};
use crate::{names, node};

/// Time between two news of robots.
const ROBOTS: Duration = Duration::from_secs(1);

pub(super) fn is_news(event: &Event) -> bool {
    matches!(
        event,
        Event::Accepted(_)
            | Event::Conflict(_)
            | Event::Lost { .. }
            | Event::Stranded(_)
            | Event::Duplicated { .. }
            | Event::Drained(_)
            | Event::RobotJoined(_)
            | Event::RobotLost(_)
            | Event::Awarded(_)
            | Event::Holdups { .. }
            | Event::OwnPrices { .. }
            | Event::Unsold { .. }
            | Event::Task { .. }
    )
}

/// Publishes the news.
pub(super) struct Publishers {
    tasks: Publisher<'static>,
    robots: Publisher<'static>,
    /// The robots as they were last told of.
    told: BTreeMap<RobotId, RobotState>,
    next_robots: Instant,
}

impl Publishers {
    pub(super) fn declare(session: &Session, me: &Identity) -> Result<Self, String> {
        let publisher = |what: &str| {
            session
                .declare_publisher(format!("fleet/{}/news/{what}/{}/*", me.fleet, me.id))
                .priority(Priority::DataLow)
                .congestion_control(CongestionControl::Drop)
                .wait()
                .map_err(|error| format!("news cannot be told: {error}"))
        };
        Ok(Publishers {
            tasks: publisher("task")?,
            robots: publisher("robot")?,
            told: BTreeMap::new(),
            next_robots: Instant::now(),
        })
    }

    /// Tells of an event. `why` is the reason why its task waits.
    pub(super) fn publish_event(
        &self,
        context: &Context,
        event: &Event,
        at: UtcTime,
        why: Option<&Waiting>,
        results: Vec<StopResult>,
    ) {
        if let Some(mut news) = News::of(event, context.me.id, at) {
            news.results = results;
            why.into_iter().for_each(|why| news.set_waiting(why));
            self.publish(&news);
        }
    }

    /// Tells how robots are that are not as they were told of before; if anybody listens.
    pub(super) fn publish_robots(&mut self, context: &Context) {
        if Instant::now() < self.next_robots {
            return;
        }
        self.next_robots = Instant::now() + ROBOTS;
        if !self
            .robots
            .matching_status()
            .wait()
            .is_ok_and(|status| status.matching())
        {
            return self.told.clear();
        }
        let map = context.site.map();
        let robots = context.ask(move |turn| {
            let roster = Roster::of(turn.node, turn.now);
            let members = super::context::speaks(turn)
                .then(|| roster.members())
                .into_iter()
                .flatten();
            let states = members.map(|member| {
                (
                    member.robot().id(),
                    RobotState::at(turn.now, turn.node, member, map.as_ref()),
                )
            });
            states.collect::<Vec<_>>()
        });
        for (robot, state) in robots.unwrap_or_default() {
            if self.told.get(&robot) != Some(&state) {
                self.told.insert(robot, state.clone());
                self.publish(&News::of_state(robot, state, node::utc()));
            }
        }
    }

    fn publish(&self, news: &News) {
        let publisher = if news.task.is_some() {
            &self.tasks
        } else {
            &self.robots
        };
        let mut json = to_json(news);
        names::json::add_all(&mut json);
        let _ = publisher.put(json.to_string()).wait(); // news may be lost
    }
}
