//! Rounds: tasks that are submitted by a calendar.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::time::Duration;

use fleet_core::recurring::{Missed, Recurring, Timetable};
use fleet_core::settings::{FleetSettings, Item, Key, Section, Values};
use fleet_core::{OnLoss, Task, TaskId, TaskSpec, UtcTime};
use fleet_files::moment::{self, TimeZone};
use fleet_files::recurrence::{Recurrence, Timestamp};
use fleet_maps::SiteMap;

use crate::fleet_settings::date_text;
pub use crate::round_table::{Overlap, RoundTable};
use crate::settings::{Settings, span};
use crate::tasks::{self, ListsTable, NewIds, Reader, places};
use crate::{Wrong, names, parts};

/// The longest name of a round. With a moment and the name of a task, it must still be a name.
const NAME: usize = 24;
/// The default of `catch_up`, in seconds: enough for a change of leader.
const CATCH_UP: f64 = 60.0;
/// The least `catch_up`: an orchestrator looks at the calendar once a second.
const LEAST_CATCH_UP: Duration = Duration::from_secs(2);
/// The same for a round that may skip: it is submitted a look after it was decided, and such rounds take turns.
const LEAST_CATCH_UP_TO_SKIP: Duration = Duration::from_secs(10);
/// The most tasks of a round.
const TASKS: usize = 1_000;

/// When a round is due, in a settings file or a scenario.
#[derive(Clone, Debug)]
pub struct Moments(Recurrence);

impl Moments {
    /// Reads the keys `when` and `except` of a `[[round]]`.
    ///
    /// # Errors
    /// Names the key that is wrong.
    pub fn new(when: &str, except: &[toml::Value], zone: TimeZone) -> Result<Self, Wrong> {
        let except: Vec<String> = except.iter().map(date_text).collect();
        let recurrence = Recurrence::new(when, &except, zone);
        Ok(Moments(
            recurrence.map_err(|error| Wrong::new(error.key, error.message))?,
        ))
    }

    /// Returns the moments at or after `start`, in order.
    pub fn since(&self, start: UtcTime) -> impl Iterator<Item = UtcTime> {
        let before = UtcTime::from_micros(start.as_micros().saturating_sub(1));
        std::iter::successors(self.next(before), |at| self.next(*at))
    }

    fn next(&self, at: UtcTime) -> Option<UtcTime> {
        self.0.next(timestamp(at)?).map(utc)
    }

    fn latest(&self, at: UtcTime) -> Option<UtcTime> {
        self.0.latest(timestamp(at)?).map(utc)
    }
}

/// What all rounds of a site are read with.
#[derive(Clone, Debug)]
pub struct Terms {
    zone: TimeZone,
    remember: Duration,
    on_loss_with_load: OnLoss,
    lists: ListsTable,
}

impl Terms {
    /// Takes the site's zone, how long its witnesses `remember` a task, and its default for tasks with a load.
    pub const fn new(zone: TimeZone, remember: Duration, on_loss_with_load: OnLoss) -> Self {
        Terms {
            zone,
            remember,
            on_loss_with_load,
            lists: ListsTable::NONE,
        }
    }

    /// Takes the terms from the file of an orchestrator.
    pub fn of(settings: &Settings) -> Self {
        Terms {
            zone: settings.zone.clone(),
            remember: settings.config.remember,
            on_loss_with_load: settings.on_loss_with_load,
            lists: settings.lists.clone(),
        }
    }
}

/// Tasks that are submitted again and again.
#[derive(Clone, Debug)]
pub struct Round {
    name: String,
    catch_up: Duration,
    missed: Missed,
    overlap: Overlap,
    moments: Moments,
    tasks: Vec<Task>,
    /// What each task is called in the ids of its copies.
    labels: BTreeMap<TaskId, String>,
    due_within: Option<Duration>,
    deadline_within: Option<Duration>,
    content: String,
    remarks: Vec<String>,
    /// The round has no moment up to this one.
    changed: Option<UtcTime>,
}

impl Round {
    /// Reads and checks all rounds of the settings, with their task files.
    ///
    /// # Errors
    /// Names the first field that is wrong.
    pub fn all(settings: &Settings, map: Option<&SiteMap>) -> Result<Vec<Round>, Wrong> {
        let read = |(k, table): (usize, &RoundTable)| {
            let round = match settings.rounds[..k].iter().any(|other| other.name == table.name) {
                true => Err(Wrong::new("name", "is that of another round")),
                false => {
                    let bytes = fs::read(&table.tasks).map_err(|error| error.to_string());
                    Round::read(table, bytes, &Terms::of(settings), map)
                }
            };
            round.map_err(|wrong| wrong.within(format_args!("round[{k}]")))
        };
        settings.rounds.iter().enumerate().map(read).collect()
    }

    /// Reads each round in the `values` of the fleet's settings. `map` has their [places](parts::with_places).
    pub fn in_values<'a>(
        values: &'a Values,
        terms: &'a Terms,
        map: Option<&'a SiteMap>,
    ) -> impl Iterator<Item = Result<Round, Wrong>> + 'a {
        let read = move |name, item: &Item| {
            let written = parts::table(item).and_then(|written| parts::round(name, written));
            let (table, tasks) = written.map_err(|error| Wrong::new(format!("round.{name}"), error))?;
            Round::read(&table, Ok(tasks.into_bytes()), terms, map)
                .map_err(|wrong| wrong.within(format_args!("round.{name}")))
        };
        parts::all(values, Section::Round).map(move |(name, item)| read(name, item))
    }

    /// Leaves out the moments up to the round's last change in `settings`. Otherwise a new round would catch up on a time
    /// before it was there, and a changed one could run again under other ids.
    #[must_use]
    pub fn since_last_change(mut self, settings: &FleetSettings) -> Self {
        let revision = settings.last_change(&Key::Site(Section::Round, self.name.clone()));
        self.changed = revision.map(|revision| revision.at);
        self
    }

    fn read(
        table: &RoundTable,
        tasks: Result<Vec<u8>, String>,
        terms: &Terms,
        map: Option<&SiteMap>,
    ) -> Result<Round, Wrong> {
        names::id(&table.name).map_err(|error| Wrong::new("name", error))?;
        if table.name.len() > NAME {
            return Err(Wrong::new(
                "name",
                format_args!("has more than {NAME} characters"),
            ));
        }
        let catch_up = span("catch_up", table.catch_up.unwrap_or(CATCH_UP))?;
        let least = match table.overlap {
            Overlap::Allow => LEAST_CATCH_UP,
            Overlap::Skip => LEAST_CATCH_UP_TO_SKIP,
        };
        let most = terms.remember / 2;
        if !(least..=most).contains(&catch_up) {
            let message = format!("must be from {least:?} to {most:?}, which is half of timing.remember");
            return Err(Wrong::new("catch_up", message));
        }
        let within = |key, seconds: Option<f64>| seconds.map(|seconds| span(key, seconds)).transpose();
        let file = match table.tasks.as_os_str().is_empty() {
            true => String::new(),
            false => format!("{}: ", table.tasks.display()),
        };
        let found = tasks
            .and_then(|bytes| read_tasks(&bytes, terms, map))
            .map_err(|error| Wrong::new("tasks", format_args!("{file}{error}")))?;
        let lines = found.good;
        let round = Round {
            changed: None,
            remarks: found
                .remarks
                .iter()
                .map(|remark| format!("{file}{remark}"))
                .collect(),
            content: content(table, catch_up, &lines),
            name: table.name.clone(),
            catch_up,
            missed: table.missed,
            overlap: table.overlap,
            moments: Moments::new(&table.when, &table.except, terms.zone.clone())?,
            labels: lines
                .iter()
                .map(|(_, task)| (task.id(), names::label(task.id())))
                .collect(),
            tasks: lines.into_iter().map(|(_, task)| task).collect(),
            due_within: within("due_within", table.due_within)?,
            deadline_within: within("deadline_within", table.deadline_within)?,
        };
        for task in &round.tasks {
            round.copy(task, UtcTime::from_micros(0))?;
        }
        Ok(round)
    }

    /// Returns the round's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns a text that is the same wherever the round has the same name, times and tasks, however its files are laid
    /// out.
    pub fn content(&self) -> &str {
        &self.content
    }

    /// Returns what a person should know of how the task file was read, such as rows that were left out.
    pub fn remarks(&self) -> &[String] {
        &self.remarks
    }

    /// Returns how late a round is still submitted.
    pub const fn catch_up(&self) -> Duration {
        self.catch_up
    }

    /// Returns what happens to a round that is later than that.
    pub const fn missed(&self) -> Missed {
        self.missed
    }

    /// Returns what the round does while its last one is open.
    pub const fn overlap(&self) -> Overlap {
        self.overlap
    }

    /// Returns what submits this round at a witness.
    pub fn into_recurring(self) -> Recurring<Round> {
        let (name, catch_up, missed, overlap) = (self.name.clone(), self.catch_up, self.missed, self.overlap);
        let recurring = Recurring::new(self, catch_up, missed);
        match overlap {
            Overlap::Allow => recurring,
            Overlap::Skip => recurring.skipping_overlap(&name),
        }
    }

    /// Returns when the round is due.
    pub const fn moments(&self) -> &Moments {
        &self.moments
    }

    /// Returns the first round after `at`.
    pub fn next(&self, at: UtcTime) -> Option<UtcTime> {
        self.moments.next(at)
    }

    /// Returns the names of the tasks of the round at `moment`.
    pub fn names(&self, moment: UtcTime) -> Vec<String> {
        self.tasks
            .iter()
            .filter_map(|task| self.name_of(task.id(), moment))
            .collect()
    }

    fn name_of(&self, task: TaskId, moment: UtcTime) -> Option<String> {
        let moment = timestamp(moment)?.to_string().replace(['-', ':'], "");
        Some(format!(
            "{}.{}Z.{}",
            self.name,
            moment.get(..15)?,
            self.labels.get(&task)?
        ))
    }

    /// Returns `task` as part of the round at `moment`.
    fn copy(&self, task: &Task, moment: UtcTime) -> Result<Task, Wrong> {
        let mut spec = TaskSpec::from(task.clone());
        for id in [&mut spec.id]
            .into_iter()
            .chain(&mut spec.after)
            .chain(&mut spec.team)
        {
            let copied = self.name_of(*id, moment).and_then(|name| names::id(&name).ok());
            let missing = || {
                Wrong::new(
                    "tasks",
                    format_args!("names {}, which is not in the file", names::task(*id)),
                )
            };
            *id = TaskId::from_u128(copied.ok_or_else(missing)?);
        }
        spec.due = self.due_within.map(|within| moment + within);
        spec.deadline = self.deadline_within.map(|within| moment + within);
        let mut name = self.name_of(task.id(), moment).unwrap_or_default();
        // The id is that of the label, as in earlier builds. People see the task's whole name.
        if let Some((long, at)) = task.name().zip(name.rfind("Z.")) {
            name.replace_range(at + "Z.".len().., long);
        }
        Ok(task.with_spec(spec)?.named(&name)?)
    }
}

impl Timetable for Round {
    fn latest(&self, at: UtcTime) -> Option<UtcTime> {
        // A change that was stored under a calendar far ahead would silence the round until then.
        let changed = self.changed.filter(|changed| *changed <= at + self.catch_up);
        self.moments.latest(at).filter(|moment| Some(*moment) > changed)
    }

    fn tasks(&self, moment: UtcTime) -> Vec<Task> {
        // Each task was copied once when the round was read.
        self.tasks
            .iter()
            .filter_map(|task| self.copy(task, moment).ok())
            .collect()
    }
}

fn content(table: &RoundTable, catch_up: Duration, lines: &[(usize, Task)]) -> String {
    let when: Vec<&str> = table.when.split_whitespace().collect();
    let except: BTreeSet<String> = table.except.iter().map(date_text).collect();
    let tasks: BTreeMap<TaskId, &Task> = lines.iter().map(|(_, task)| (task.id(), task)).collect();
    let limits = (catch_up, table.missed, table.due_within, table.deadline_within);
    let content = serde_json::to_string(&(&table.name, when, except, limits, tasks)).expect("plain data");
    // Without the key, earlier builds must come to the same text.
    match table.overlap {
        Overlap::Allow => content,
        Overlap::Skip => content + "skip",
    }
}

/// Returns the tasks of a round's file, each with its line.
fn read_tasks(bytes: &[u8], terms: &Terms, map: Option<&SiteMap>) -> Result<tasks::Found, String> {
    // Rows without an id must get the same one on every orchestrator.
    let mut ids = NewIds::from(TaskId::from_u128(1));
    let today = moment::Calendar::today(terms.zone.clone());
    let found = Reader::new(&terms.lists, map).read(bytes, None, &mut ids, &today, &mut |task| {
        tasks::default_on_loss(task, terms.on_loss_with_load);
        places::resolve(task, map)
    });
    if let Some(bad) = found.bad.first() {
        return Err(bad.to_string());
    }
    if !(1..=TASKS).contains(&found.good.len()) {
        return Err(format!(
            "a round has 1 to {TASKS} tasks, not {}",
            found.good.len()
        ));
    }
    let has_moment = |task: &Task| task.release().or(task.due()).or(task.deadline()).is_some();
    match found.good.iter().find(|(_, task)| has_moment(task)) {
        Some((line, _)) => Err(format!(
            "line {line}: a recurring task has no fixed moments: use due_within and deadline_within"
        )),
        None => Ok(found),
    }
}

fn timestamp(at: UtcTime) -> Option<Timestamp> {
    Timestamp::from_microsecond(at.as_micros()).ok()
}

fn utc(at: Timestamp) -> UtcTime {
    UtcTime::from_micros(at.as_microsecond())
}
