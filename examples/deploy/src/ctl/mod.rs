//! `fleetctl`: what people say to a fleet, and what they are told.

mod args;
mod asker;
mod certs;
mod drain;
mod events;
mod health;
mod keys;
mod manifests;
mod map;
mod place;
mod resources;
mod rests;
mod rollout;
mod settings;
mod rounds;
mod show;
mod submit;
mod token;
mod watch;

use fleet_files::moment::Calendar;
use serde_json::{Value, json};

pub use args::{Args, Verb as Command};
use asker::Asker;

use crate::ask::{AskError, Client, Verb};
use crate::out::outln;
use crate::settings::Settings;
use crate::tasks::places::Written;
use crate::{Wrong, answers};

/// Why a command did not succeed. Each has an exit code.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// What was asked for was refused, wholly or in part.
    #[error("{0}")]
    Refused(String),
    /// What was given makes no sense; nothing was asked.
    #[error("{0}")]
    Input(String),
    /// Nobody answered.
    #[error("{0}")]
    Silence(String),
    /// It is not known whether it will be done.
    #[error("{0}")]
    NotYet(String),
}

impl Failure {
    /// 1 if it was refused, 2 if the input is wrong, 3 if nobody answered, 4 if it is not done yet.
    pub fn code(&self) -> u8 {
        match self {
            Failure::Refused(_) => 1,
            Failure::Input(_) => 2,
            Failure::Silence(_) => 3,
            Failure::NotYet(_) => 4,
        }
    }
}

impl From<AskError> for Failure {
    fn from(error: AskError) -> Self {
        let text = error.to_string();
        match error {
            AskError::Silence(_) => Failure::Silence(text),
            AskError::NotYet(..) => Failure::NotYet(text),
            AskError::Refused(_) | AskError::Send(_) => Failure::Refused(text),
        }
    }
}

impl From<Wrong> for Failure {
    fn from(wrong: Wrong) -> Self {
        Failure::Input(wrong.to_string())
    }
}

/// Does what the command line says.
///
/// # Errors
/// As [`Failure`] has it.
pub fn run(args: &Args) -> Result<(), Failure> {
    if let Command::Completions { shell } = &args.verb {
        args::completions(*shell);
        return Ok(());
    }
    if let Command::Certs(certs) = &args.verb {
        return certs::run(certs, args);
    }
    if let Command::Events(command) = &args.verb {
        return events::run(command, &args.common, args.json);
    }
    if let Command::Keys(command) = &args.verb {
        return keys::run(command, &args.common, args.json);
    }
    if let Command::Place(command) = &args.verb {
        return place::run(command, args.json);
    }
    if let Command::Manifests(command) = &args.verb {
        return manifests::run(command, &args.common, args.json);
    }
    if let Command::Map(command) = &args.verb {
        return map::run(command, &args.common, args.json);
    }
    if let Command::Token(token) = &args.verb {
        return token::run(token, &args.common, args.json);
    }
    if let Command::Rollout(command) = &args.verb {
        return rollout::run(command, args);
    }
    let mut places = Written::default();
    let tasks = match &args.verb {
        Command::Submit(submit) => {
            let settings = Settings::read(&args.common)?;
            match crate::map::open(&settings) {
                Ok(map) => places.map = map,
                Err(wrong) if args.common.map.is_some() => return Err(wrong.into()),
                // The settings may be those of an orchestrator on another machine.
                Err(wrong) => eprintln!("places are not checked here: {wrong}"),
            }
            let calendar = Calendar::today(settings.zone);
            let tasks = submit::read(submit, &calendar, &mut places)?; // before anybody is asked
            if submit.dry_run {
                submit::show(&tasks, &places, &calendar, args.json);
                return Ok(());
            }
            Some(tasks)
        }
        _ => None,
    };
    let asker = Asker::open(args)?;
    let json = args.json;
    match (&args.verb, tasks) {
        (Command::Submit(_), Some(tasks)) => submit::submit(&asker, tasks, &places, json),
        (Command::List { phases }, _) => show::tasks(&asker.tasks(phases)?, json),
        (Command::Settings(command), _) => settings::run(asker, command, json),
        (Command::Cancel { tasks }, _) => cancel(&asker, tasks, json),
        (Command::Drain(drain), _) => drain::drain(&asker, drain, json),
        (Command::Rollout(_), _) => Ok(()),
        (Command::Reopen { tasks }, _) => rests::reopen(&asker, tasks, json),
        (Command::Pause(pause), _) => rests::pause(&asker, Verb::Pause, pause, json),
        (Command::Resume(pause), _) => rests::pause(&asker, Verb::Resume, pause, json),
        (Command::Resources(command), _) => resources::run(&asker, command, json),
        (Command::Halt(halt), _) => rests::halt(&asker, halt, json),
        (Command::Explain { task }, _) => explain(&asker, task, json),
        (Command::Events(_) | Command::Keys(_) | Command::Place(_) | Command::Manifests(_), _) => Ok(()),
        (Command::Status, _) => show::status(&asker.all(Verb::Status, &json!({}))?, json),
        (Command::Health(health), _) => health::run(&asker, health, json),
        (Command::Watch { until_done }, _) => watch::watch(&asker, *until_done, json),
        (
            Command::Completions { .. }
            | Command::Certs(_)
            | Command::Map(_)
            | Command::Submit(_)
            | Command::Token(_),
            _,
        ) => Ok(()),
    }
}

/// All tasks in these phases, or in any.
///
/// # Errors
/// If the orchestrators do not answer.
pub fn list(client: &Client, phases: &[String]) -> Result<Vec<Value>, Failure> {
    pages(phases, |question| Ok(client.ask(Verb::List, question)?))
}

/// The same, page after page, each with what `ask` gets as an answer.
fn pages(phases: &[String], ask: impl Fn(&Value) -> Result<Value, Failure>) -> Result<Vec<Value>, Failure> {
    let mut tasks = Vec::<Value>::new();
    loop {
        let after = tasks.last().map(|task| task["id"].clone());
        let mut page = ask(&json!({ "phases": phases, "after": after }))?;
        match &mut page["tasks"] {
            Value::Array(list) => tasks.append(list),
            _ => return Err(Failure::Refused("the answer has no list of tasks".into())),
        }
        if page["more"] != true {
            return Ok(tasks);
        }
    }
}

fn cancel(asker: &Asker, tasks: &[String], json: bool) -> Result<(), Failure> {
    let answer = asker.seek(Verb::Cancel, &json!({ "tasks": tasks }), nothing_refused)?;
    show::answer(&answer, json, |answer| {
        for (field, text) in [
            ("cancelled", "is called off"),
            ("done", "was done before"),
            ("failed", "had failed before"),
        ] {
            for task in answers::texts(&answer[field]) {
                outln!("{task} {text}");
            }
        }
    });
    refusals(&answer)
}

fn explain(asker: &Asker, task: &str, json: bool) -> Result<(), Failure> {
    // Only the one that led knows of the auction, and the one that leads why nobody has it.
    let knows = |answer: &Value| match answer["robot"].is_null() {
        true => answers::leads(answer),
        false => answer["award"]["robot"] == answer["robot"],
    };
    let answer = asker.seek(Verb::Explain, &json!({ "id": task }), knows)?;
    show::answer(&answer, json, show::explain);
    Ok(())
}

fn nothing_refused(answer: &Value) -> bool {
    answer["refused"].as_array().is_none_or(Vec::is_empty)
}

/// What of it was refused.
fn refusals(answer: &Value) -> Result<(), Failure> {
    let lines: Vec<String> = answers::items(&answer["refused"])
        .map(|refusal| {
            let text = |field: &str| refusal[field].as_str().unwrap_or_default().to_owned();
            format!("{}: {}: {}", text("id"), text("field"), text("message"))
        })
        .collect();
    match lines.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(format!(
            "{} refused\n{}",
            lines.len(),
            lines.join("\n")
        ))),
    }
}
