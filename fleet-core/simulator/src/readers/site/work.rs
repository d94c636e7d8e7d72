//! The task list and the rounds of a site. Their moments are those of its calendar, and a run counts from its start.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use fleet_core::recurring::Timetable;
use fleet_core::{Ability, Place, Task, TaskId, UtcTime};
use fleet_files::moment::Calendar;
use fleet_files::recurrence::Timestamp;
use fleet_maps::SiteMap;
use fleet_site::rounds::{Overlap, Round};
use fleet_site::tasks::places::{self, Written};
use fleet_site::tasks::{NewIds, Reader};
use fleet_site::traffic::SiteRules;
use fleet_site::{Wrong, names};

use super::Additions;
use super::file::File;
use super::plane::Plane;
use crate::readers::{Origin, ReadError, source};
use crate::scenario::{NamedRobot, Regions, TimedTask, check_tasks};

/// The time in which rounds come due unless a duration is given, and the time before the first due task of a list.
const HOUR: Duration = Duration::from_secs(3600);
/// The most tasks that rounds may add.
const MOST: usize = 200_000;
/// The first id for rows without one: the same in each run, and apart from names and drawn tasks.
const UNNAMED: u128 = 1 << 64;
/// The bad lines of a list that are named.
const NAMED: usize = 10;

/// A task as the site has it.
struct Entry {
    name: String,
    task: Task,
    /// When the task is submitted, from the start.
    at: Duration,
    origin: Origin,
}

pub(super) struct Work {
    entries: Vec<Entry>,
    start: UtcTime,
    is_given: bool,
    pub(super) notes: Vec<String>,
}

impl Work {
    pub(super) fn read(
        file: &File,
        additions: &Additions,
        map: Option<&SiteMap>,
        has_robot: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ReadError> {
        let rounds = Round::all(&file.settings, map).map_err(|wrong| file.wrong(wrong))?;
        let (zone, now) = (&file.settings.zone, additions.now);
        let start = additions
            .start
            .as_ref()
            .map(|text| Calendar::at(zone.clone(), now).read(text));
        let start = start
            .transpose()
            .map_err(|error| Origin::file("--start").wrong(error))?;
        let day = start.and_then(|start| Timestamp::from_microsecond(start).ok());
        let calendar = Calendar::at(zone.clone(), day.unwrap_or(now));
        let mut work = Work {
            entries: Vec::new(),
            start: UtcTime::default(),
            is_given: additions.task_list.is_some() || !rounds.is_empty(),
            notes: rounds.iter().flat_map(Round::remarks).cloned().collect(),
        };
        if let Some(path) = &additions.task_list {
            let reader = Reader::new(&file.settings.lists, map).asking(has_robot, &|_| false);
            work.read_list(path, reader, &calendar, map)?;
        }
        let now = UtcTime::from_micros(now.as_microsecond());
        let next_round = || rounds.iter().filter_map(|round| round.next(now)).min();
        let start = start
            .map(UtcTime::from_micros)
            .or_else(|| work.first_moment())
            .or_else(next_round);
        if let Some(start) = start {
            work.start = start;
            work.notes.push(format!(
                "the run starts at {}: choose another moment with --start",
                calendar.show(start.as_micros())
            ));
        }
        if !rounds.is_empty() {
            let last = work.entries.iter().filter_map(|entry| entry.task.release()).max();
            let span = additions
                .duration
                .unwrap_or(last.map_or(HOUR, |last| last.since(work.start).max(HOUR)));
            work.add_rounds(file, &rounds, span)?;
        }
        Ok(work)
    }

    fn read_list(
        &mut self,
        path: &Path,
        reader: Reader<'_>,
        calendar: &Calendar,
        map: Option<&SiteMap>,
    ) -> Result<(), ReadError> {
        let (bytes, origin) = (source::bytes(path)?, Origin::file(path.display()));
        let (mut checked, mut written) = (Written::default(), BTreeMap::new());
        checked.check_on(map.cloned());
        let mut ids = NewIds::from(TaskId::from_u128(UNNAMED));
        let found = reader.read(&bytes, None, &mut ids, calendar, &mut |task| {
            // The id of a long name does not hold the name.
            let name = task["id"]
                .as_str()
                .map(str::trim)
                .filter(|name| name.parse::<TaskId>().is_err());
            written.extend(
                name.and_then(|name| Some((names::task_id(name).ok()?.uuid().as_u128(), name.to_owned()))),
            );
            checked.set_aside(&mut task.clone())?;
            places::resolve(task, map)
        });
        if let [first, others @ ..] = &found.bad[..] {
            let named = others
                .iter()
                .take(NAMED - 1)
                .map(|bad| format!("\n{}:{}: {}", origin.file, bad.line, bad.wrong));
            let more = (found.bad.len() > NAMED)
                .then(|| format!("\nand {} more bad lines", found.bad.len() - NAMED));
            let message: String = [first.wrong.to_string()]
                .into_iter()
                .chain(named)
                .chain(more)
                .collect();
            return Err(origin.line(first.line).wrong(message));
        }
        if found.good.is_empty() {
            return Err(origin.wrong("has no tasks"));
        }
        self.notes.extend(
            found
                .remarks
                .iter()
                .map(|remark| format!("{}: {remark}", origin.file)),
        );
        for (line, task) in found.good {
            let id = task.id().uuid().as_u128();
            let name = match written.remove(&id) {
                Some(name) => name,
                None if (UNNAMED..2 * UNNAMED).contains(&id) => format!("line-{line}"),
                None => names::task(task.id()),
            };
            self.entries.push(Entry {
                name,
                task,
                at: Duration::ZERO,
                origin: origin.clone().line(line),
            });
        }
        Ok(())
    }

    /// Returns a note on the tasks with a stop that `rules` refuse. A run serves them all the same.
    pub(super) fn off_roadmap(&self, rules: &SiteRules) -> Option<String> {
        let mut refused = self.entries.iter().filter_map(|entry| {
            let mut stops = entry.task.stops().iter();
            Some((
                &entry.name,
                stops.find_map(|stop| rules.check_stop(stop.place).err())?,
            ))
        });
        let (name, why) = refused.next()?;
        Some(format!(
            "with traffic control, the real site cannot do {} of the tasks: a stop of {name} {why}",
            1 + refused.count()
        ))
    }

    /// The first release of the list, or an hour before its first due time or deadline if that comes before.
    fn first_moment(&self) -> Option<UtcTime> {
        let tasks = || self.entries.iter().map(|entry| &entry.task);
        let release = tasks().filter_map(release).min();
        let end = tasks().filter_map(|task| task.due().or(task.deadline())).min();
        match (release, end) {
            (Some(release), Some(end)) if release < end => Some(release),
            _ => end.map(|end| end - HOUR).or(release),
        }
    }

    /// Adds the tasks of the rounds that come due within `span`.
    fn add_rounds(&mut self, file: &File, rounds: &[Round], span: Duration) -> Result<(), ReadError> {
        let (start, before) = (self.start, self.entries.len());
        for (k, round) in rounds.iter().enumerate() {
            let origin = file.origin(&format!("round[{k}]"));
            if round.overlap() == Overlap::Skip {
                let name = round.name();
                self.notes.push(format!(
                    "round {name} never skips here: `overlap` is not simulated"
                ));
            }
            for moment in round
                .moments()
                .since(start)
                .take_while(|moment| moment.since(start) < span)
            {
                if self.entries.len() - before > MOST {
                    return Err(origin.wrong(format!(
                        "gives more than {MOST} tasks: choose a shorter --duration"
                    )));
                }
                let tasks = round.names(moment).into_iter().zip(round.tasks(moment));
                self.entries.extend(tasks.map(|(name, task)| Entry {
                    name,
                    task,
                    at: moment.since(start),
                    origin: origin.clone(),
                }));
            }
        }
        let (count, seconds) = (self.entries.len() - before, span.as_secs_f64());
        self.notes.push(format!(
            "rounds add {count} tasks in the first {seconds} s: choose another time with --duration"
        ));
        Ok(())
    }

    /// Whether there is neither a list nor a round.
    pub(super) const fn is_none(&self) -> bool {
        !self.is_given
    }

    pub(super) fn places(&self) -> impl Iterator<Item = Place> {
        self.entries
            .iter()
            .flat_map(|entry| entry.task.stops())
            .map(|stop| stop.place)
    }

    /// Returns the tasks of the run. A site would keep a task that it cannot do waiting; here that is an error.
    pub(super) fn tasks(
        &self,
        plane: &Plane,
        regions: &Regions<'_>,
        robots: &[NamedRobot],
    ) -> Result<Vec<TimedTask>, ReadError> {
        let ids = self.entries.iter().map(|entry| entry.task.id()).collect();
        let blame = |entry: &Entry, wrong: Wrong| entry.origin.clone().wrong(wrong);
        let mut tasks = Vec::new();
        for entry in &self.entries {
            check_names(&entry.task, &ids, robots).map_err(|wrong| blame(entry, wrong))?;
            let task = self
                .shifted(&entry.task, plane)
                .map_err(|wrong| blame(entry, wrong))?;
            tasks.push(TimedTask {
                at: entry.at,
                task,
                name: entry.name.clone(),
            });
        }
        check_tasks(regions, robots, tasks.iter().map(|timed| &timed.task)).map_err(|(k, mut wrong)| {
            if ["needs", "load"].contains(&wrong.field.as_str()) {
                wrong.message += ": give the settings of a robot that can with --robot FILE";
            }
            blame(&self.entries[k], wrong)
        })?;
        Ok(tasks)
    }

    fn shifted(&self, task: &Task, plane: &Plane) -> Result<Task, Wrong> {
        let mut spec = task.clone().into_spec();
        for stop in &mut spec.stops {
            stop.place = plane.place(stop.place);
        }
        let shift =
            |moment: UtcTime| UtcTime::from_micros(moment.as_micros().saturating_sub(self.start.as_micros()));
        [spec.release, spec.due, spec.deadline] =
            [release(task), task.due(), task.deadline()].map(|moment| moment.map(shift));
        Ok(task.with_spec(spec)?)
    }
}

/// A release of 0 means at once, and is no moment.
fn release(task: &Task) -> Option<UtcTime> {
    task.release().filter(|release| *release != UtcTime::default())
}

fn check_names(task: &Task, tasks: &BTreeSet<TaskId>, robots: &[NamedRobot]) -> Result<(), Wrong> {
    for (field, others) in [("after", task.after()), ("team", task.team())] {
        if let Some(other) = others.iter().find(|other| !tasks.contains(other)) {
            return Err(Wrong::new(
                field,
                format_args!(
                    "there is no task '{}' in this list",
                    names::shown(other.uuid().as_u128())
                ),
            ));
        }
    }
    match task.needs().iter().find_map(Ability::robot) {
        Some(id) if robots.iter().all(|named| named.robot.id() != id) => {
            let message = format!(
                "there is no robot '{}': give its settings with --robot FILE",
                names::robot(id)
            );
            Err(Wrong::new("robot", message))
        }
        _ => Ok(()),
    }
}
