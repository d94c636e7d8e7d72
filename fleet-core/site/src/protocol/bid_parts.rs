//! A bid in the words of an operator: metres, the time until the task is done, and what urgency adds.

use std::collections::BTreeMap;

use fleet_core::urgency::class_weight;
use fleet_core::{Node, Objective, Priority, Standing, Task, TaskId, Terms, Urgency, UtcTime};
use serde::{Deserialize, Serialize};

/// One part of a bid. The parts of a bid add up to its cost.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct BidPart {
    /// The name of a term of the objective, or `urgency` for the share of `flowtime` that a normal task would not cost.
    pub name: String,
    /// What the part costs.
    pub points: f64,
    /// What the part pays for, such as `63 m to drive`. This text is for people, and may change.
    pub words: String,
}

/// The prices with which robots have bid for one task. They turn the points of a bid back into metres and seconds.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct BidRates {
    metre: f64,
    /// The price of each second until the task is done.
    second: f64,
    /// How much of that price is due to the task's priority.
    urgent_second: f64,
}

impl BidRates {
    /// Returns the prices for `task` in an auction that began at `opened`, or `None` if `node` does not know the task.
    ///
    /// This assumes the usual [weights of priorities](class_weight).
    pub fn of(node: &Node, task: TaskId, opened: UtcTime) -> Option<Self> {
        // A task counts as much as the most urgent task that waits for it.
        let mut priority = node.record(task)?.task.priority();
        let mut successors = BTreeMap::<TaskId, Vec<&Task>>::new();
        for record in node.records().filter(|record| record.submitted <= opened) {
            for earlier in record.task.after() {
                successors.entry(*earlier).or_default().push(&record.task);
            }
        }
        let mut pending = vec![task];
        while let Some(earlier) = pending.pop() {
            for later in successors.remove(&earlier).unwrap_or_default() {
                priority = priority.max(later.priority());
                pending.push(later.id());
            }
        }
        Some(BidRates::new(&node.config().objective, priority))
    }

    fn new(objective: &Objective, priority: Priority) -> Self {
        let second = |priority| {
            let standing = Standing::new(Urgency::LEAST, class_weight(priority), UtcTime::default());
            objective.flowtime * standing.weight() + objective.haste * standing.haste()
        };
        BidRates {
            metre: objective.travel,
            second: second(priority),
            urgent_second: (second(priority) - second(Priority::Normal)).max(0.0),
        }
    }

    /// Splits a bid into its parts, and leaves out those that cost nothing.
    ///
    /// A bid does not tell the task's own time from the delay that it causes to the robot's other tasks. So the time
    /// includes that delay, weighted by the priorities of those tasks.
    pub fn parts(&self, terms: &Terms) -> Vec<BidPart> {
        let seconds = (self.second > 0.0 && terms.flowtime > 0.0).then(|| terms.flowtime / self.second);
        let urgency = seconds.unwrap_or(0.0) * self.urgent_second;
        let travel = match terms.travel / self.metre {
            metres if !metres.is_finite() => "travel".to_owned(),
            metres if metres < 0.0 => format!("{:.1} m less to drive", -metres),
            metres => format!("{metres:.1} m to drive"),
        };
        let time = seconds.map_or_else(|| "time".to_owned(), |it| format!("done after {}", duration(it)));
        let parts = [
            ("travel", terms.travel, travel),
            ("flowtime", terms.flowtime - urgency, time),
            ("urgency", urgency, "urgency".to_owned()),
            ("makespan", terms.makespan, "a later end of all work".to_owned()),
            ("tardiness", terms.tardiness, "lateness".to_owned()),
            ("energy", terms.energy, "energy".to_owned()),
            ("unserved", terms.unserved, "tasks left undone".to_owned()),
            ("interruption", terms.interruption, "interrupted work".to_owned()),
        ];
        // Under some objectives only urgency pays for time. The time must still be told.
        let counts = |name: &str, points: f64| points != 0.0 || (name == "flowtime" && seconds.is_some());
        let parts = parts
            .into_iter()
            .filter(|(name, points, _)| counts(name, *points));
        let part = |(name, points, words): (&str, f64, String)| BidPart {
            name: name.to_owned(),
            points,
            words,
        };
        parts.map(part).collect()
    }
}

fn duration(seconds: f64) -> String {
    match seconds.round() as u64 {
        0..10 => format!("{seconds:.1} s"),
        whole @ 10..60 => format!("{whole} s"),
        whole @ 60..3600 => format!("{} min {} s", whole / 60, whole % 60),
        whole => format!("{} h {} min", whole / 3600, whole % 3600 / 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(objective: Objective, priority: Priority, travel: f64, flowtime: f64) -> Vec<String> {
        let terms = Terms {
            travel,
            flowtime,
            ..Terms::default()
        };
        let parts = BidRates::new(&objective, priority).parts(&terms);
        let sum: f64 = parts.iter().map(|part| part.points).sum();
        assert!((sum - terms.total()).abs() < 1e-9, "{parts:?}");
        Vec::from_iter(parts.iter().map(|it| format!("{} {:.1}", it.words, it.points)))
    }

    #[test]
    fn urgency_is_what_a_normal_task_would_not_cost() {
        assert_eq!(
            read(Objective::balanced(), Priority::High, 63.0, 1041.6),
            [
                "63.0 m to drive 63.0",
                "done after 2 min 4 s 24.8",
                "urgency 1016.8"
            ]
        );
        assert_eq!(
            read(Objective::balanced(), Priority::Low, 0.0, 1.2),
            ["done after 12 s 1.2"]
        );
    }

    #[test]
    fn a_weight_of_zero_divides_nothing() {
        assert_eq!(
            read(Objective::minisum(), Priority::High, 5.0, 80.0),
            ["5.0 m to drive 5.0", "done after 10 s 0.0", "urgency 80.0"]
        );
        assert_eq!(
            read(Objective::minimax(), Priority::Normal, 2.0, 1.0),
            ["travel 2.0", "time 1.0"]
        );
    }
}
