//! What the summary and the report tell of traffic.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::Point;
use fleet_core::sim::Sim;
use serde::Serialize;

use crate::report::{Fact, Report, SummaryGroup, TaskOutcome};
use crate::run::clock;
use crate::scenario::{Scenario, Site};
use crate::simulate::figures::Unfinished;

/// The keys that traffic adds to the summary.
#[derive(Serialize)]
pub(crate) struct TrafficSummary {
    /// How often two robots overlapped. The key is there only *if overlaps were counted* (see
    /// `docs/src/commands.md#rules-of-a-simulated-run`).
    #[serde(skip_serializing_if = "Option::is_none")]
    overlaps: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    traffic: Option<Controlled>,
}

#[derive(Serialize)]
struct Controlled {
    /// The seconds that robots waited for floor. None if no witness leads at the end.
    time_lost: Option<f64>,
    unfinished: Vec<Unfinished>,
    #[serde(skip)]
    places: Vec<(Point, Duration)>,
    /// The seconds of all robots together.
    #[serde(skip)]
    all_time: f64,
}

impl TrafficSummary {
    pub(crate) fn new(scenario: &Scenario, site: Option<&Site>, sim: &Sim, has_control: bool) -> Self {
        let controlled = || {
            let places = sim.floor().map(|floor| floor.lost);
            let sum =
                |places: &Vec<(Point, Duration)>| places.iter().map(|(_, time)| *time).sum::<Duration>();
            Controlled {
                time_lost: places.as_ref().map(|places| sum(places).as_secs_f64()),
                unfinished: Unfinished::all(scenario, site, sim),
                places: places.unwrap_or_default(),
                all_time: sim.now().as_secs_f64() * scenario.robots.len() as f64,
            }
        };
        TrafficSummary {
            overlaps: sim.overlaps().map(|overlaps| overlaps.count),
            traffic: has_control.then(controlled),
        }
    }

    /// Adds its facts to the usual groups: one more would not fit into the report's row.
    pub(crate) fn add_rows(&self, groups: &mut Vec<SummaryGroup>) {
        // Under traffic control a robot asks for a resource only when its turn has come, so these queues look empty.
        groups.retain(|group| self.traffic.is_none() || !group.title.starts_with("Queued"));
        let mut add = |title: &str, fact: Fact| {
            if let Some(group) = groups.iter_mut().find(|group| group.title == title) {
                group.rows.push(fact);
            }
        };
        if let Some(traffic) = &self.traffic
            && let Some(lost) = traffic.time_lost
        {
            let share = 100.0 * lost / traffic.all_time.max(f64::MIN_POSITIVE);
            add("Time", Fact::new("lost waiting", clock(lost)));
            add("Time", Fact::new("of all robots' time", format!("{share:.1} %")));
        }
    }

    /// Returns whether robots have passed through each other, which puts all other figures in doubt.
    pub(crate) fn overlaps(&self) -> Option<SummaryGroup> {
        let control = if self.traffic.is_some() { "on" } else { "off" };
        Some(SummaryGroup {
            title: "Collisions".into(),
            rows: vec![
                Fact::new("overlaps", self.overlaps?),
                Fact::new("traffic control", control),
            ],
        })
    }

    /// Returns the time that robots waited at each vertex.
    pub(crate) fn places(&self) -> &[(Point, Duration)] {
        self.traffic.as_ref().map_or(&[], |traffic| &traffic.places)
    }

    pub(crate) fn add_to(&self, report: &mut Report) {
        self.add_rows(&mut report.summary);
        if let Some(robots) = report.summary.iter_mut().find(|group| group.title == "Robots") {
            robots
                .rows
                .splice(..0, self.overlaps().into_iter().flat_map(|group| group.rows));
        }
        let causes = self.unfinished().iter().map(|one| (one.id.to_string(), &one.why));
        let causes: BTreeMap<String, &String> = causes.collect();
        for task in &mut report.tasks {
            if task.outcome == TaskOutcome::Unserved
                && let Some(why) = causes.get(&task.id)
            {
                task.reason = Some((*why).clone());
            }
        }
    }

    fn unfinished(&self) -> &[Unfinished] {
        self.traffic.as_ref().map_or(&[], |traffic| &traffic.unfinished)
    }
}
