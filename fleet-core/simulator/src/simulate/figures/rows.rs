//! The figures in words, for the terminal and the report.

use fleet_live::run::Lateness;

use super::{Figures, Wait};
use crate::report::{Fact, SummaryGroup};
use crate::run::clock;

/// The summary names this many places, if robots have waited at least this many seconds there.
const NAMED: (usize, f64) = (3, 0.5);

const BROKEN: &str = "out of order";

impl Figures {
    /// Puts the figures before the other `groups`. They replace those of the same title.
    pub(crate) fn lead(&self, groups: &mut Vec<SummaryGroup>) {
        let first = [
            ("Throughput", self.rates()),
            ("Late", self.lateness.iter().map(late).collect()),
            ("Robots' time", self.shares()),
            ("Costliest waits", self.places()),
        ];
        groups.retain(|group| first.iter().all(|(title, _)| group.title != *title));
        let first = first.into_iter().filter(|(_, rows)| !rows.is_empty());
        groups.splice(
            ..0,
            first.map(|(title, rows)| SummaryGroup {
                title: title.into(),
                rows,
            }),
        );
    }

    /// The unfinished tasks, for the report.
    pub(crate) fn unfinished(&self) -> Option<SummaryGroup> {
        let rows: Vec<Fact> = self
            .unfinished_by_cause
            .iter()
            .map(|group| Fact::new(&group.cause, group.count))
            .collect();
        (!rows.is_empty()).then(|| SummaryGroup {
            title: "Unfinished".into(),
            rows,
        })
    }

    fn rates(&self) -> Vec<Fact> {
        let it = &self.throughput;
        if it.until <= it.warm_up {
            return vec![Fact::new("orders an hour", "none after the warm-up")];
        }
        let mut rows = vec![Fact::new("orders an hour", format!("{:.1}", it.orders_per_hour))];
        rows.extend(
            it.offered_per_hour
                .map(|rate| Fact::new("arriving an hour", format!("{rate:.1}"))),
        );
        rows.push(Fact::new(
            "measured",
            format!("{} to {}", clock(it.warm_up), clock(it.until)),
        ));
        rows
    }

    fn percent(&self, seconds: f64) -> f64 {
        let all: f64 = self
            .robot_time
            .parts(BROKEN)
            .iter()
            .map(|(_, seconds)| seconds)
            .sum();
        100.0 * seconds / all.max(f64::MIN_POSITIVE)
    }

    fn shares(&self) -> Vec<Fact> {
        let (mut seconds, mut printed, mut rows) = (0.0, 0, Vec::new());
        for (name, part) in self.robot_time.parts(BROKEN) {
            // Rounding the running sum makes the printed shares add up to 100.
            seconds += part.max(0.0);
            let tenths = (10.0 * self.percent(seconds)).round() as u32 - printed;
            printed += tenths;
            rows.push(Fact::new(name, format!("{}.{} %", tenths / 10, tenths % 10)));
        }
        rows.pop_if(|_| self.robot_time.broken == 0.0);
        rows
    }

    fn places(&self) -> Vec<Fact> {
        let row = |wait: &Wait| {
            Fact::new(
                &wait.place,
                format!("{:.1} %, {}", self.percent(wait.seconds), clock(wait.seconds)),
            )
        };
        self.waits
            .iter()
            .take(NAMED.0)
            .filter(|wait| wait.seconds >= NAMED.1)
            .map(row)
            .collect()
    }
}

fn late(class: &Lateness) -> Fact {
    let text = match (class.late, class.due) {
        (_, 0) => "none was due".to_owned(),
        (0, due) => format!("0 of {due}"),
        (late, due) => format!(
            "{late} of {due}, mean {:.1} s, most {:.1} s",
            class.mean, class.max
        ),
    };
    Fact::new(&class.priority, text)
}
