//! `fleetctl`: what people say to a fleet, and what they are told.

mod args;
mod asker;
mod certs;
mod change;
mod drain;
mod estimate;
mod events;
mod founding;
mod halts;
mod health;
mod help;
mod keys;
mod loads;
mod manifests;
mod map;
mod pause;
mod place;
mod resources;
mod rollout;
mod rounds;
mod settings;
mod show;
mod submit;
mod token;
mod traffic;
mod vda;
mod watch;

use std::process::ExitCode;

use clap::FromArgMatches;
use fleet_site::protocol::{Cancel, Charge, ConfirmPose, Explain, GetStatus, Received, Retire};
use serde_json::Value;

use args::CommandLine;
use asker::Asker;

use crate::Wrong;
use crate::ask::{AskError, Client};
use crate::out::{self, outln};

/// Why a command did not succeed. Each has an exit code.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// What was asked for was refused, wholly or in part.
    #[error("{0}")]
    Refused(String),
    /// What was given makes no sense; nothing was asked.
    #[error("{0}")]
    Input(String),
    /// No orchestrator answered.
    #[error("{0}")]
    Silence(String),
    /// The command was not done in time, and may still take effect.
    #[error("{0}")]
    NotYet(String),
}

impl Failure {
    /// Returns the exit code: 1 for a refusal, 2 for wrong input, 3 if nobody answered, 4 if not done yet.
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

/// The program `fleetctl`: does what the arguments of this process say.
pub fn main() -> ExitCode {
    let matches = crate::cli::matches(help::command());
    match obey(&CommandLine::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            out::remark(format_args!("error: {failure}"));
            ExitCode::from(failure.code())
        }
    }
}

/// Does what the command line says.
fn obey(args: &CommandLine) -> Result<(), Failure> {
    use args::Command;

    let (common, json) = (&args.common, args.json);
    let asker = || Asker::open(args);
    match &args.verb {
        Command::Cancel { tasks } => cancel(&asker()?, tasks, json),
        Command::Certs(command) => certs::run(command, args),
        Command::Change(change) => change::run(&change.order()?, &asker()?, json),
        Command::Charge { robots } => charge(&asker()?, robots, json),
        Command::Clear {
            robot,
            task,
            delivered,
        } => loads::clear(&asker()?, robot, task.as_deref(), *delivered, json),
        Command::Unload(unload) => loads::unload(&asker()?, unload, json),
        Command::Completions { shell } => {
            args::completions(*shell);
            Ok(())
        }
        Command::ConfirmPose { robots, all } => confirm_pose(&asker()?, robots, *all, json),
        Command::Drain(drain) => drain::drain(&asker()?, drain, json),
        Command::Estimate { file, format } => estimate::run(file, *format, args),
        Command::Events(command) => events::run(command, common, json),
        Command::Found => founding::found(&asker()?, json),
        Command::Recover { from } => founding::recover(&asker()?, from, json),
        Command::Explain { task } => show::ask(&asker()?, &Explain::new(task), json, show::explain),
        Command::Halt(halt) => pause::halt(&asker()?, halt, json),
        Command::Health(health) => health::run(&asker()?, health, json),
        Command::Keys(command) => keys::run(command, common, json),
        Command::List { phases } => loads::list(&asker()?, phases, json),
        Command::Manifests(command) => manifests::run(command, common, json),
        Command::Map(command) => map::run(command, common, json),
        Command::Pause(pause) => pause::pause(&asker()?, pause, json),
        Command::Place(command) => place::run(command, json),
        Command::Reopen { tasks } => pause::reopen(&asker()?, tasks, json),
        Command::Resources(command) => resources::run(&asker()?, command, json),
        Command::Resume(resume) => pause::resume(&asker()?, resume, json),
        Command::Retire { robot } => retire(&asker()?, robot, json),
        Command::Rollout(command) => rollout::run(command, args),
        Command::Rounds { next } => rounds::run(*next, common, json),
        Command::Settings(command) => settings::run(asker()?, command, json),
        Command::Status => show::status(&asker()?.all(&GetStatus::default().with_halts())?, json),
        Command::Submit(command) => submit::run(command, args),
        Command::Token(token) => token::run(token, common, json),
        Command::Traffic(command) => traffic::run(&asker()?, command, json),
        Command::Vda(command) => vda::run(command, common, json, args.timeout),
        Command::Watch {
            until_done,
            positions,
        } => watch::watch(&asker()?, *until_done, *positions, json),
    }
}

/// Returns the fleet's tasks in these phases, or all tasks if `phases` is empty.
///
/// # Errors
/// If the orchestrators do not answer.
pub fn list(client: &Client, phases: &[String]) -> Result<Vec<Value>, Failure> {
    let tasks = asker::pages(phases, |question| Ok(client.request(question)?))?;
    Ok(tasks.into_iter().map(Received::into_json).collect())
}

fn cancel(asker: &Asker, tasks: &[String], json: bool) -> Result<(), Failure> {
    let answer = asker.ask(&Cancel::new(tasks.to_vec()))?;
    show::answer(&answer, json, |answer| {
        for (tasks, text) in [
            (&answer.cancelled, "is cancelled"),
            (&answer.done, "was done before"),
            (&answer.failed, "had failed before"),
        ] {
            tasks.iter().for_each(|task| outln!("{task} {text}"));
        }
    });
    show::refusals(&answer.refused)
}

fn charge(asker: &Asker, robots: &[String], json: bool) -> Result<(), Failure> {
    show::ask(asker, &Charge::new(robots.to_vec()), json, |answer| {
        for robot in &answer.robots {
            outln!("{robot} goes to charge");
        }
    })
}

fn confirm_pose(asker: &Asker, robots: &[String], all: bool, json: bool) -> Result<(), Failure> {
    let mut order = ConfirmPose::default();
    (order.robots, order.all) = (robots.to_vec(), all);
    show::ask(asker, &order, json, |answer| {
        for robot in &answer.robots {
            outln!("the pose of {robot} is confirmed");
        }
        if answer.robots.is_empty() {
            outln!("no robot reports a doubted pose");
        }
    })
}

fn retire(asker: &Asker, robot: &str, json: bool) -> Result<(), Failure> {
    show::ask(asker, &Retire::new(robot), json, |answer| {
        outln!("{} is retired until it reports again", answer.robot);
    })
}
