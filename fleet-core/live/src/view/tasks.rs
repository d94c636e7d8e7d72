//! The tasks on the map and in the list, and the details of one.

use std::cmp::Reverse;

use fleet_core::ledger::TaskRecord;
use fleet_core::{Load, Phase, RobotId, Stop, TaskId, UtcTime, Waiting};
use fleet_site::protocol::BidRates;

use super::View;
use super::progress::{load_after, stops_done};
use super::robots::owner;
use crate::TaskFilter;
use crate::history::Auction;
use crate::shapes::{self, NextStop, Task, TaskList, TaskRow, position};

/// Tasks in one page of the list.
const PAGE: usize = 25;
/// The map draws at most this many tasks. The page counts the others.
const DRAWN: usize = 1_000;

impl View<'_> {
    /// The next stop of each of the most urgent tasks.
    pub(super) fn next_stops(&self, active: Vec<&TaskRecord>) -> Vec<NextStop> {
        let row = |record: &TaskRecord| {
            let at = position(record.task.stops().get(stops_done(record))?.place)?;
            Some((
                self.names.task(record.task.id()),
                at,
                record.task.priority(),
                owner(record).is_some(),
            ))
        };
        most_urgent(active, DRAWN).into_iter().filter_map(row).collect()
    }

    pub(super) fn tasks(&self, filter: &TaskFilter) -> TaskList {
        let text = filter.text.trim().to_lowercase();
        let fits = |record: &&TaskRecord| {
            let phase = record.state.phase.name();
            (filter.phases.is_empty() || filter.phases.iter().any(|wanted| wanted == phase))
                && filter
                    .priority
                    .is_none_or(|wanted| wanted == record.task.priority())
                && (text.is_empty() || self.mentions(record, &text) || visits(record, &filter.places))
        };
        let found: Vec<&TaskRecord> = self.node.records().filter(fits).collect();
        let (total, pages) = (found.len(), found.len().div_ceil(PAGE).max(1));
        let page = filter.page.min(pages - 1);
        let rows = most_urgent(found, (page + 1) * PAGE)
            .into_iter()
            .skip(page * PAGE);
        TaskList {
            total,
            page,
            pages,
            rows: rows.map(|record| self.row(record)).collect(),
        }
    }

    fn mentions(&self, record: &TaskRecord, text: &str) -> bool {
        let has = |words: &str| words.to_lowercase().contains(text);
        has(&self.names.task(record.task.id()))
            || has(&String::from_utf8_lossy(record.task.note()))
            || record
                .state
                .robot
                .is_some_and(|robot| has(&self.names.robot(robot)))
    }

    fn row(&self, record: &TaskRecord) -> TaskRow {
        let (task, state) = (&record.task, &record.state);
        let waits = self.node.why_waiting(self.now, task.id());
        let failure = match &state.phase {
            Phase::Failed(why) => Some(why.clone()),
            _ => None,
        };
        TaskRow {
            name: self.names.task(task.id()),
            phase: state.phase.name().to_owned(),
            priority: task.priority(),
            paused: record.order.paused,
            robot: state.robot.map(|robot| self.names.robot(robot)),
            submitted: record.submitted.as_secs_f64(),
            due: task.due().map(UtcTime::as_secs_f64),
            from: match task.stops() {
                [first, _, ..] => position(first.place),
                _ => None,
            },
            to: task.stops().last().and_then(|last| position(last.place)),
            end: None,
            waits: waits.map(|why| match why {
                Waiting::NoRobot(_) | Waiting::Unreachable { .. } => self
                    .lasting_obstacle(&record.task)
                    .unwrap_or_else(|| self.describe(&why)),
                _ => self.describe(&why),
            }),
            failure,
            auction: self.auction(record).map(|auction| auction.brief(self.names)),
        }
    }

    pub(super) fn task(&self, name: &str) -> Option<Task> {
        let record = self.node.record(self.names.task_id(name)?)?;
        let task = &record.task;
        let results = self.node.results(task.id());
        let stop = |(k, stop): (usize, &Stop)| shapes::Stop {
            at: position(stop.place),
            service: stop.service.as_secs_f64(),
            done: k < stops_done(record),
            load_change: stop.load.amounts(),
            action: task.action(k).map(ToString::to_string),
            result: results
                .iter()
                .find(|result| result.stop() == k)
                .map(|result| result.text().to_owned()),
        };
        let named = |tasks: &[TaskId]| tasks.iter().map(|task| self.names.task(*task)).collect();
        let needs = task
            .needs()
            .iter()
            .filter(|need| need.robot().is_none() && need.action().is_none());
        // The route begins at the robot only if that robot is heading for this task.
        let is_next = |robot: &RobotId| match self.node.why_waiting(self.now, task.id()) {
            None | Some(Waiting::Planned { tasks: 1, .. }) => true,
            Some(Waiting::RobotHindered { .. }) => {
                let owned = self.node.records().filter(|other| owner(other) == Some(*robot));
                matches!(record.state.phase, Phase::Running(_)) || owned.count() == 1
            }
            Some(_) => false,
        };
        let robot = owner(record).filter(is_next).and_then(|robot| self.member(robot));
        let auction = self.auction(record);
        let opened = auction.map_or(self.utc, |auction| auction.opened);
        let rates = BidRates::of(self.node, task.id(), opened)?;
        Some(Task {
            rates: Some(rates),
            row: TaskRow {
                auction: auction.map(|auction| auction.full(self.names, &rates)),
                ..self.row(record)
            },
            at: robot.and_then(|member| position(member.robot().pose().place)),
            stops: Some(task.stops().iter().enumerate().map(stop).collect()),
            note: String::from_utf8_lossy(task.note()).into_owned(),
            needs: needs.map(|need| need.as_str().to_owned()).collect(),
            only_for: task.robot().map(|robot| self.names.robot(robot)),
            after: named(task.after()),
            team: named(task.team()),
            release: task.release().map(UtcTime::as_secs_f64),
            deadline: task.deadline().map(UtcTime::as_secs_f64),
            epoch: record.state.epoch.count,
            failures: record.state.failures,
            ..Task::default()
        })
    }

    /// Says why no living robot could do `task`, even if the way were free.
    fn lasting_obstacle(&self, task: &fleet_core::Task) -> Option<String> {
        let living = self.node.members().filter(|member| member.is_alive());
        let mut able = living.map(|member| member.robot()).peekable();
        let lacked = able.peek()?.lacks(task.needs());
        let able = able.filter(|robot| robot.lacks(task.needs()).is_none());
        let capacities = Vec::from_iter(able.map(|robot| robot.capacity()));
        let Some(largest) = capacities.iter().copied().reduce(|a, b| Load::max(&a, &b)) else {
            // The node's own sentence names each robot's reason, unless the way is closed too.
            let is_cut_off = self.node.is_cut_off(task.id());
            let plain = lacked.filter(|need| is_cut_off && need.robot().is_none())?;
            return Some(format!(
                "no robot has all that it needs, such as {}",
                plain.as_str()
            ));
        };
        if capacities.iter().any(|capacity| task.fits(capacity)) {
            return None;
        }
        let loads = (1..=task.stops().len()).map(|stops| load_after(task, stops));
        let heaviest = loads.fold(Load::default(), |a, b| Load::max(&a, &b));
        Some(format!(
            "no robot can carry that much: its load is {}, and the largest capacity is {}",
            amounts(heaviest),
            amounts(largest)
        ))
    }

    fn describe(&self, why: &Waiting) -> String {
        let names = self.names;
        why.describe_with(&|id| names.of_node(id.as_u128()), &|id| {
            names.of_task(id.as_u128())
        })
    }

    fn auction(&self, record: &TaskRecord) -> Option<&Auction> {
        self.history.auction(record.task.id(), record.state.robot?)
    }
}

fn visits(record: &TaskRecord, places: &[[i64; 2]]) -> bool {
    let mut stops = record.task.stops().iter().filter_map(|stop| position(stop.place));
    !places.is_empty() && stops.any(|at| places.contains(&at.map(|metres| (metres * 100.0).round() as i64)))
}

fn amounts(load: Load) -> String {
    match Vec::from_iter(load.amounts().iter().map(f64::to_string)) {
        none if none.is_empty() => "0".to_owned(),
        some => some.join(" / "),
    }
}

/// The first `count` tasks by priority, due time and age. Ended tasks come last, the newest first.
fn most_urgent(mut records: Vec<&TaskRecord>, count: usize) -> Vec<&TaskRecord> {
    let rank = |record: &&TaskRecord| {
        let task = &record.task;
        let ended = record
            .state
            .phase
            .is_terminal()
            .then_some(Reverse(record.submitted));
        let due = task.due().or(task.deadline());
        (
            ended,
            Reverse(task.priority()),
            due.is_none(),
            due,
            record.submitted,
            task.id(),
        )
    };
    if records.len() > count {
        records.select_nth_unstable_by_key(count, rank);
        records.truncate(count);
    }
    records.sort_by_cached_key(rank);
    records
}
