//! `fleetctl rollout`: signs files, and steers their rollout.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Subcommand;
use fleet_core::rollout::{Command, Plan, Resume};
use fleet_files::moment::Calendar;
use fleet_site::protocol::{self, GetRollout, RobotRollout, Update};
use serde::Serialize;

use super::{Asker, CommandLine, Failure, show};
use crate::node;
use crate::out::outln;
use crate::setup::Settings;
use crate::update::{at, signature};

/// Days for which a daily window repeats.
const DAYS: i32 = 90;

/// What can be done about updates.
#[derive(Subcommand, Clone)]
pub(crate) enum Rollout {
    /// Print the public half of a signing key, and make the key if the file does not exist; works offline
    Key {
        /// The private key, Ed25519 in PEM
        file: PathBuf,
    },
    /// Sign a file, and write FILE.manifest; works offline
    Sign {
        /// What robots install: a program, a settings file, an image or a bundle
        file: PathBuf,
        /// The version that a robot reports when it runs the file
        #[arg(long)]
        version: String,
        /// The private key
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
    },
    /// Begin to update the robots
    Start {
        /// The manifest that `sign` wrote
        manifest: PathBuf,
        /// Groups, minimums and thresholds in TOML. By default one robot, 25 %, then all; the first fault rolls back
        #[arg(long, value_name = "FILE")]
        plan: Option<PathBuf>,
        /// Install only in these hours of the site's time zone, as 22:00-05:00, for the next 90 days; can be repeated
        #[arg(long, value_name = "HOURS")]
        window: Vec<String>,
    },
    /// Show the rollout, and each robot's version
    Status {
        /// First wait until the rollout ends or needs a person. Exit code 0 completed; 1 stopped or rolled back; 4 paused
        #[arg(long)]
        wait: bool,
    },
    /// Begin no more installations
    Pause,
    /// Go on after a pause or a stop, or approve the next group
    Resume {
        /// Robots that failed, refused or timed out try again
        #[arg(long, conflicts_with = "skip")]
        retry: bool,
        /// Those robots keep the previous version
        #[arg(long)]
        skip: bool,
    },
    /// Bring all updated robots back to the previous version
    Abort {
        /// Ignore the plan's minimum numbers of robots in service
        #[arg(long)]
        force: bool,
    },
}

pub(super) fn run(rollout: &Rollout, args: &CommandLine) -> Result<(), Failure> {
    let command = match rollout {
        Rollout::Key { file } if file.exists() => return print(Made::Key, signature::public_key(file), args),
        Rollout::Key { file } => return print(Made::Key, signature::generate(file), args),
        Rollout::Sign { file, version, key } => return print(Made::Manifest, sign(file, version, key), args),
        Rollout::Status { wait } => return status(&Asker::open(args)?, *wait, args.json),
        Rollout::Start {
            manifest,
            plan,
            window,
        } => start(manifest, plan.as_deref(), window, args)?,
        Rollout::Pause => Command::Pause,
        Rollout::Resume { retry, skip } => {
            Command::Resume(retry.then_some(Resume::Retry).or(skip.then_some(Resume::Skip)))
        }
        Rollout::Abort { force } => Command::Abort { force: *force },
    };
    let (asker, order) = (Asker::open(args)?, Update::new(node::process(), command));
    show::ask(&asker, &order, args.json, |answer| outln!("{}", headline(answer)))
}

/// What an offline command has made.
#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum Made {
    Key(String),
    Manifest(String),
}

fn print(made: fn(String) -> Made, text: Result<String, String>, args: &CommandLine) -> Result<(), Failure> {
    let text = text.map_err(Failure::Input)?;
    show::answer(&made(text.clone()), args.json, |_| outln!("{text}"));
    Ok(())
}

fn sign(file: &Path, version: &str, key: &Path) -> Result<String, String> {
    let mut manifest = file.to_owned();
    manifest.as_mut_os_string().push(".manifest");
    signature::write_manifest(signature::sign(file, version, key)?, &manifest)?;
    Ok(manifest.display().to_string())
}

fn start(
    manifest: &Path,
    plan: Option<&Path>,
    windows: &[String],
    args: &CommandLine,
) -> Result<Command, Failure> {
    let artefact = signature::read_manifest(manifest).map_err(Failure::Input)?;
    let mut plan: Plan = match plan {
        Some(path) => signature::read_text(path)
            .and_then(|text| toml::from_str(&text).map_err(at(path)))
            .map_err(Failure::Input)?,
        None => Plan::default(),
    };
    let settings = Settings::read(&args.common)?;
    let spans = |calendar: &Calendar| {
        let spans = windows.iter().map(|hours| calendar.daily(hours, DAYS));
        let spans = spans.collect::<Result<Vec<_>, _>>();
        spans.map_err(|error| Failure::Input(format!("--window: {error}")))
    };
    let mut calendar = Calendar::today(settings.zone.clone());
    // The hours are checked before anybody is asked. They are those of the site, wherever this machine is.
    if !spans(&calendar)?.is_empty()
        && !settings.names_zone
        && let Some(zone) = Asker::open(args)?.zone()?
    {
        calendar = Calendar::today(zone);
    }
    plan.windows.extend(spans(&calendar)?.concat());
    calendar.remark().iter().for_each(crate::out::remark);
    plan.check()
        .map_err(|invalid| Failure::Input(format!("plan: {invalid}")))?;
    Ok(Command::Start(artefact, Box::new(plan)))
}

fn status(asker: &Asker, wait: bool, json: bool) -> Result<(), Failure> {
    let ask = || asker.ask(&GetRollout::default());
    let mut answer = ask()?;
    while wait && matches!(answer.stage.as_deref(), Some("running" | "rolling back")) && !asker.is_late() {
        std::thread::sleep(Duration::from_millis(250));
        // A rollout outlasts the restart of an orchestrator.
        answer = ask().unwrap_or(answer);
    }
    show::answer(&answer, json, |answer| {
        outln!("{}", headline(answer));
        let columns = ["robot", "version", "group", "step", "outcome", "waits", "error"];
        let row = |robot: &RobotRollout| {
            let cells = [
                robot.robot.clone(),
                show::plain(&robot.version),
                show::plain(&robot.group),
                show::plain(&robot.step),
                show::plain(&robot.outcome),
                show::plain(&robot.waits),
                show::plain(&robot.error),
            ];
            cells.map(|cell| cell.replace(char::is_control, " ")).to_vec()
        };
        show::table(&columns, answer.robots.iter().map(row));
    });
    match answer.stage.as_deref() {
        _ if !wait => Ok(()),
        Some("completed") => Ok(()),
        None | Some("stopped" | "rolled back") => Err(Failure::Refused(headline(&answer))),
        _ => Err(Failure::NotYet(headline(&answer))),
    }
}

fn headline(answer: &protocol::Rollout) -> String {
    let Some(stage) = &answer.stage else {
        return answer.reason.clone().unwrap_or("no rollout was started".into());
    };
    let (version, [group, groups]) = (
        show::plain(&answer.version),
        [&answer.group, &answer.groups].map(show::plain),
    );
    let reason = answer.reason.as_ref().map(|reason| format!(" ({reason})"));
    format!(
        "version {version}: {stage} in group {group} of {groups}{}",
        reason.unwrap_or_default()
    )
}
