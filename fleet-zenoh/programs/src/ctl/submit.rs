use std::cell::{Cell, OnceCell};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use fleet_core::settings::FleetSettings;
use fleet_core::{Task, UtcTime};
use fleet_files::moment::Calendar;
use fleet_files::recurrence::Timestamp;
use fleet_site::protocol::{self, Submitted, TASKS};
use serde::Serialize;
use serde_json::Value;

use super::args::{Command, CommandLine, Submit};
use super::asker::Asker;
use super::{Failure, show};
use crate::names;
use crate::out::{self, outln};
use crate::setup::Settings;
use crate::tasks::places::Written;
use crate::tasks::{NewIds, Reader};

/// Bytes of a file at most.
const FILE: u64 = 256 << 20;

/// Bytes of one question, without what is around its tasks.
const PART: usize = crate::ask::QUESTION - 64;

/// Reads and checks the whole file, and only then submits.
pub(super) fn run(command: &Submit, args: &CommandLine) -> Result<(), Failure> {
    let (tasks, places, calendar) = read_on_site(command, args)?;
    if command.dry_run {
        show(&tasks, &places, &calendar, args.json);
        return Ok(());
    }
    submit(&Asker::open(args)?, tasks, &places, args.json)
}

/// The tasks of the file, their places as they are written, and the calendar of the site.
pub(super) fn read_on_site(
    command: &Submit,
    args: &CommandLine,
) -> Result<(Vec<Task>, Written, Calendar), Failure> {
    let (settings, mut places) = (Settings::read(&args.common)?, Written::default());
    match settings.open_map() {
        // Only the orchestrators know which of two readings their site has, and they check all places too.
        Ok(Some(map))
            if !command.dry_run
                && crate::map::earlier(&settings).is_some_and(|other| other.hash() != map.hash()) => {}
        Ok(map) => places.check_on(map),
        Err(wrong) if args.common.map.is_some() => return Err(wrong.into()),
        // The settings may be those of an orchestrator on another machine.
        Err(wrong) => out::remark(format_args!("places are not checked here: {wrong}")),
    }
    let (tasks, calendar) = read(command, args, &settings, &mut places)?;
    Ok((tasks, places, calendar))
}

/// The tasks of a file; all of them, or with `keep_going` the good ones. Says how the file was read, and which ids were made.
/// Also returns the calendar by which it was read.
fn read(
    submit: &Submit,
    args: &CommandLine,
    settings: &Settings,
    places: &mut Written,
) -> Result<(Vec<Task>, Calendar), Failure> {
    let name = submit.file.display();
    let bytes = bytes(&submit.file).map_err(|error| Failure::Input(format!("{name}: {error}")))?;
    let (map, fleet) = (places.map().cloned(), Fleet::new(args));
    let (has_robot, has_task) = (
        |name: &str| fleet.has_robot(name),
        |name: &str| fleet.has_task(name),
    );
    let read_by = |calendar: &Calendar, places: &mut Written| {
        let mut ids = submit.retry.map_or_else(NewIds::random, NewIds::from);
        let mut has_asked = false;
        let reader = Reader::new(&settings.lists, map.as_ref()).asking(&has_robot, &has_task);
        let found = reader.read(&bytes, submit.format, &mut ids, calendar, &mut |task| {
            // The fleet's settings may have a name that the map's files lack. If nobody answers, the map decides.
            if !has_asked && places.lacks_name_in(task) {
                has_asked = true;
                if let Some(settings) = fleet.settings() {
                    places.check_on(
                        places
                            .map()
                            .map(|map| fleet_site::parts::with_places(map, settings.values())),
                    );
                }
            }
            places.set_aside(task)
        });
        (found, ids)
    };
    let mut calendar = Calendar::today(settings.zone.clone());
    let (mut found, mut ids) = read_by(&calendar, places);
    // Only the reading shows whether the file has clock times. They are those of the site, wherever this machine is.
    if calendar.remark().is_some()
        && !settings.names_zone
        && let Some(zone) = fleet.ask(Asker::zone).flatten()
        && zone != settings.zone
    {
        (calendar, *places) = (Calendar::today(zone), Written::default());
        places.check_on(map.clone());
        (found, ids) = read_by(&calendar, places);
    }
    // Without an answer, a task for a robot that is called `None` would go to any robot, and a time could be hours off.
    if let Some(failure) = fleet.failure.take().filter(|_| !submit.dry_run) {
        return Err(failure);
    }
    found
        .remarks
        .iter()
        .chain(&too_late(&found.good, &calendar))
        .for_each(|remark| out::remark(format_args!("{name}: {remark}")));
    found.bad.iter().for_each(out::remark);
    if !found.bad.is_empty() && !submit.keep_going {
        let lines = if found.bad.len() == 1 { "line" } else { "lines" };
        let outcome = match args.verb {
            Command::Estimate { .. } => "nothing was asked",
            _ => "nothing was submitted (--keep-going submits the others)",
        };
        let message = format!("{} bad {lines}: {outcome}", found.bad.len());
        return Err(Failure::Input(message));
    }
    if found.good.is_empty() {
        return Err(Failure::Input(format!("{name}: no tasks")));
    }
    if ids.made() > 0 && submit.retry.is_none() && !submit.dry_run {
        // Before anybody is asked: however this run ends, the next one can submit the same tasks.
        eprintln!(
            "tasks without an id get new ones ({}); to submit the same tasks again, and not new ones: --retry {}",
            ids.made(),
            ids.first()
        );
    }
    Ok((found.good.into_iter().map(|(_, task)| task).collect(), calendar))
}

/// The remark on tasks whose deadline has passed.
fn too_late(tasks: &[(usize, Task)], calendar: &Calendar) -> Option<String> {
    let now = Timestamp::now().as_microsecond();
    let deadlines = tasks
        .iter()
        .filter_map(|(line, task)| Some((*line, task.deadline()?.as_micros())));
    let late = Vec::from_iter(deadlines.filter(|(_, deadline)| *deadline < now));
    let (line, deadline) = late.iter().min()?;
    let others = match late.len() - 1 {
        0 => String::new(),
        more => format!(", as in {more} more"),
    };
    Some(format!(
        "line {line}: the deadline {} has passed{others}: no robot does such a task. Correct it, or write it as due",
        calendar.show(*deadline)
    ))
}

/// The fleet, for what only it knows of a file. Most files need no link.
struct Fleet<'a> {
    args: &'a CommandLine,
    asker: OnceCell<Option<Asker>>,
    /// Why a question about the file has got no answer.
    failure: Cell<Option<Failure>>,
}

impl<'a> Fleet<'a> {
    const fn new(args: &'a CommandLine) -> Self {
        Fleet {
            args,
            asker: OnceCell::new(),
            failure: Cell::new(None),
        }
    }

    fn settings(&self) -> Option<FleetSettings> {
        let state = Asker::open(self.args)
            .ok()?
            .ask(&protocol::GetSettings::default())
            .ok()?;
        FleetSettings::decode(&state.settings).ok()
    }

    fn ask<T>(&self, ask: impl FnOnce(&Asker) -> Result<T, Failure>) -> Option<T> {
        let note = |failure| self.failure.set(Some(failure));
        let asker = self
            .asker
            .get_or_init(|| Asker::open(self.args).map_err(note).ok());
        asker.as_ref().and_then(|asker| ask(asker).map_err(note).ok())
    }

    fn has(&self, ask: impl FnOnce(&Asker) -> Result<bool, Failure>) -> bool {
        self.ask(ask) == Some(true)
    }

    fn has_robot(&self, name: &str) -> bool {
        self.has(|asker| Ok(asker.status()?.robots.iter().any(|robot| robot.robot == name)))
    }

    fn has_task(&self, name: &str) -> bool {
        self.has(|asker| match asker.ask(&protocol::Explain::new(name)) {
            Err(Failure::Refused(_)) => Ok(false),
            answer => answer.map(|_| true),
        })
    }
}

/// Shows what was read.
fn show(tasks: &[Task], places: &Written, calendar: &Calendar, json: bool) {
    if json {
        let described = |task: &Task| {
            let mut json = places.json(task);
            json["id"] = names::task(task.id()).into();
            names::json::add_all(&mut json);
            json
        };
        return out::data(&tasks.iter().map(described).collect::<Value>());
    }
    let moment = |moment: Option<UtcTime>| moment.map(|moment| calendar.show(moment.as_micros()));
    let row = |task: &Task| {
        let json = places.json(task);
        let has_on_loss = json.get("on_loss").is_some();
        let written: protocol::Task = serde_json::from_value(json).unwrap_or_default();
        // One value for each stop, in their order.
        let of_stops = |value: fn(&protocol::Stop) -> String| {
            let values: Vec<String> = written.stops.iter().map(value).collect();
            let shown: Vec<&str> = values
                .iter()
                .map(|value| if value.is_empty() { "-" } else { value })
                .collect();
            when(values.iter().any(|value| !value.is_empty()), shown.join(" | "))
        };
        [
            ("task", written.id.clone()),
            ("stops", show::stops(&written)),
            (
                "service",
                of_stops(|stop| {
                    stop.service
                        .map(|seconds| format!("{seconds} s"))
                        .unwrap_or_default()
                }),
            ),
            (
                "load",
                of_stops(|stop| stop.load.iter().map(f64::to_string).collect::<Vec<_>>().join(" ")),
            ),
            ("parameters", of_stops(show::parameters)),
            ("priority", show::plain(&written.priority)),
            ("release", moment(task.release()).unwrap_or_default()),
            ("due", moment(task.due()).unwrap_or_default()),
            ("deadline", moment(task.deadline()).unwrap_or_default()),
            ("needs", written.needs.join(" ")),
            ("robot", written.robot.clone().unwrap_or_default()),
            ("after", written.after.join(" ")),
            ("team", written.team.join(" ")),
            ("assurance", unless_default(&written.assurance)),
            // The site's default may be another.
            ("on_loss", when(has_on_loss, show::plain(&written.on_loss))),
            ("alone", unless_default(&written.alone)),
            (
                "interruptible",
                written
                    .interruptible
                    .map(|stops| stops.to_string())
                    .unwrap_or_default(),
            ),
            ("note", written.note.clone().unwrap_or_default()),
        ]
    };
    let rows: Vec<_> = tasks.iter().map(row).collect();
    let head = rows.iter().take(1).flatten().map(|(name, _)| *name).enumerate();
    let (used, names): (Vec<usize>, Vec<&str>) = head
        .filter(|(k, _)| rows.iter().any(|row| !row[*k].1.is_empty()))
        .unzip();
    show::table(
        &names,
        rows.iter()
            .map(|row| used.iter().map(|k| row[*k].1.clone()).collect()),
    );
    outln!("{} tasks were read; nothing was submitted", tasks.len());
}

fn when(is_shown: bool, cell: String) -> String {
    if is_shown { cell } else { String::new() }
}

fn unless_default<T: Default + PartialEq + Serialize>(value: &T) -> String {
    when(*value != T::default(), show::plain(value))
}

fn bytes(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let source: Box<dyn Read> = match path == Path::new("-") {
        true => Box::new(io::stdin()),
        false => Box::new(File::open(path)?),
    };
    if source.take(FILE + 1).read_to_end(&mut bytes)? as u64 > FILE {
        return Err(io::Error::other(format!("more than {FILE} bytes: split it")));
    }
    Ok(bytes)
}

/// Submits tasks, in as few questions as will do.
fn submit(asker: &Asker, tasks: Vec<Task>, places: &Written, json: bool) -> Result<(), Failure> {
    let (mut sum, mut ended) = (Submitted::default(), Vec::new());
    let result = parts(&tasks, places).into_iter().try_for_each(|part| {
        let answer = asker.ask(&protocol::Submit::new(part))?.into_inner();
        sum.accepted.extend(answer.accepted);
        sum.refused.extend(answer.refused);
        ended.extend(answer.ended.unwrap_or_default());
        Ok(())
    });
    sum.ended = Some(ended);
    show::answer(&sum, json, |sum| {
        outln!("{} of {} tasks accepted", sum.accepted.len(), tasks.len());
        for task in sum.ended.iter().flatten() {
            outln!("{} was done before", task.id);
        }
    });
    result.and_then(|()| show::refusals(&sum.refused))
}

fn parts(tasks: &[Task], places: &Written) -> Vec<Vec<Value>> {
    let (mut parts, mut bytes) = (Vec::<Vec<Value>>::new(), 0);
    for task in tasks {
        let mut value = places.json(task);
        value.as_object_mut().into_iter().for_each(names::json::spell_out);
        let length = value.to_string().len() + 1;
        match parts.last_mut() {
            Some(part) if part.len() < TASKS && bytes + length <= PART => part.push(value),
            _ => {
                parts.push(vec![value]);
                bytes = 0;
            }
        }
        bytes += length;
    }
    parts
}
