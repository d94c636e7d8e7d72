//! A fleet of processes on this machine, at work: what `demo` does.

mod certs;
mod children;
mod client;
mod deliveries;
mod floor;
mod kills;
mod news;
mod overlap;
mod releases;
mod report;
mod update;
mod work;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use clap::Parser;
use fleet_site::protocol::Status;
use fleet_zenoh::{FleetId, Tls, ZenohSettings};

use crate::ask::Client;
use crate::page::token;
use crate::setup::Common;
use crate::setup::Strategy;
use crate::{cli, names, node, say, stop};
use children::{Children, ORCHESTRATORS};
use floor::Floor;
use news::News;
use report::Report;

/// Time between two looks at how far it has come.
const LOOK: Duration = Duration::from_millis(500);
/// How long an answer is waited for.
const ANSWER: Duration = Duration::from_secs(15);
/// How long the token for the live page is valid.
const TOKEN: Duration = Duration::from_secs(12 * 3600);
/// Who asks.
const CALLER: &str = "demo";

/// Three orchestrators and robots as processes on this machine, and tasks for them
#[derive(Parser, Clone, Debug)]
#[command(name = "demo", version)]
struct DemoFlags {
    /// The fleet's settings. `size` is the number of robots to start.
    #[command(flatten)]
    common: Common,
    /// Tasks that are submitted at once, and checked; by default 500, but none for --stay without --update
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    tasks: Option<u32>,
    /// Seconds of work at each stop
    #[arg(long, default_value_t = 0.2)]
    service: f64,
    /// Metres of a side of the square on which robots and tasks are; by default 30, but --stay has a map
    #[arg(long)]
    side: Option<f64>,
    /// Kill the leading orchestrator this many times, and start it again
    #[arg(long, default_value_t = 0, value_name = "TIMES")]
    kill_leader: u32,
    /// Meanwhile roll out a bad version, then a good one, and kill the leader during each; 20 robots by default
    ///
    /// More tasks keep coming. The demo fails unless work goes on through both rollouts, and robots finish at least
    /// --tasks tasks during them.
    #[arg(long)]
    update: bool,
    /// Seconds after which the demo gives up
    #[arg(long, default_value_t = 300, value_name = "SECONDS")]
    limit: u64,
    /// Keep the folder with settings, journals and logs here
    #[arg(long, value_name = "FOLDER")]
    keep: Option<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Also print a table of times and processor use
    #[arg(long)]
    details: bool,
    /// Keep the robots at work with deliveries on a map, until the demo is interrupted
    #[arg(long)]
    stay: bool,
    /// This many of the robots are simulated VDA 5050 vehicles
    #[arg(long, default_value_t = 0, value_name = "COUNT", conflicts_with = "update")]
    vehicles: usize,
    /// Over TLS, with certificates of an authority that is made for it, and rules of access
    #[arg(long)]
    tls: bool,
    /// All go by a router; with certificates robots that choose for themselves need one, and have it
    #[arg(long)]
    router: bool,
}

impl DemoFlags {
    /// The number of robots.
    fn robots(&self) -> usize {
        self.common.size.unwrap_or(match (self.update, self.stay) {
            (true, _) => 20,
            (false, true) => 12,
            (false, false) => 50,
        })
    }

    /// The number of tasks that come first.
    fn tasks(&self) -> u32 {
        self.tasks
            .unwrap_or(if self.stay && !self.update { 0 } else { 500 })
    }

    /// Whether there is a router. Without certificates orchestrators pass on what robots say to each other; with them nobody is
    /// heard through another's link, but through a router's.
    fn has_router(&self) -> bool {
        self.router || self.tls && self.common.strategy.unwrap_or_default() != Strategy::Centralized
    }
}

const EXAMPLES: &str = "\
Examples:
  demo --size 5 --tasks 20   five robots do 20 tasks, and the result is checked
  demo --stay                a warehouse to watch in your browser, until Ctrl-C
  demo --kill-leader 3       the fleet goes on although its leader is killed";

/// Runs three orchestrators and simulated robots as processes on this machine, and gives them tasks
#[derive(Parser)]
#[command(name = "demo", version)]
#[command(mut_args = cli::list_only(&["fleet", "size", "strategy", "algorithm", "priority", "map"]))]
#[command(mut_arg("size", |flag| flag.help("The number of robots; by default 50, with --update 20, with --stay 12")))]
#[command(mut_arg("map", |flag| flag.help("The map for --stay; by default a small warehouse")))]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
#[command(mut_args = cli::short_help(&["size", "map", "tasks", "kill-leader", "keep", "json", "details", "stay", "vehicles", "tls"]))]
struct Program {
    #[command(flatten)]
    demo: DemoFlags,
    #[command(flatten)]
    say: say::Options,
}

/// The program `demo`, with the arguments of this process.
pub fn main() -> ExitCode {
    let args: Program = cli::parse("demo");
    say::choose(&args.say);
    crate::exit(play(&args.demo))
}

/// Starts the demo's fleet, submits its tasks, and checks the result.
fn play(args: &DemoFlags) -> Result<(), String> {
    say::begin();
    let stop = stop::when_told(false)?;
    let robots = args.robots();
    if !(1..=500).contains(&robots) {
        return Err(format!("--size: must be from 1 to 500 robots, but is {robots}"));
    }
    if args.vehicles > robots {
        return Err(format!(
            "--vehicles: must be at most the {robots} robots of --size"
        ));
    }
    if args.update && robots < 2 {
        return Err("--size: --update needs two robots, so that one works while the other is updated".into());
    }
    if args.common.map.is_some() && !args.stay {
        return Err(
            "--map: is for a demo that stays: add --stay, or give the map to `orchestrator` or `simulate`"
                .into(),
        );
    }
    for (flag, is) in [("--service", Some(args.service)), ("--side", args.side)] {
        if let Some(is) = is.filter(|is| !(0.0..=3600.0).contains(is)) {
            return Err(format!("{flag}: must be from 0 to 3600, but is {is}"));
        }
    }
    let floor = match (&args.common.map, args.side) {
        (Some(_), Some(_)) => return Err("--side: is for an open square: give either --side or --map".into()),
        (Some(path), None) => Floor::open(path)?,
        (None, None) if args.stay => Floor::warehouse(),
        (None, side) => Floor::Square(side.unwrap_or(30.0)),
    };
    let temporary = std::env::temp_dir().join(format!("fleet-demo-{}", std::process::id()));
    let folder = args.keep.clone().unwrap_or(temporary);
    std::fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let result = within(args, floor, &folder, &stop);
    match (&result, &args.keep) {
        (Ok(()), None) => drop(std::fs::remove_dir_all(&folder)),
        _ => say::milestone(format_args!(
            "settings, journals and logs are in {}",
            folder.display()
        )),
    }
    result
}

fn within(args: &DemoFlags, floor: Floor, folder: &Path, stop: &Arc<AtomicBool>) -> Result<(), String> {
    let robots = args.robots();
    let fleet = args
        .common
        .fleet
        .clone()
        .unwrap_or_else(|| format!("demo-{}", std::process::id()));
    let began = Instant::now();
    let (settings, endpoints) = settings(args, &fleet, &floor, folder)?;
    let fleet: FleetId = fleet.parse().map_err(|error| format!("--fleet: {error}"))?;
    let mut children = Children::new(folder, &settings, &endpoints)?;
    if args.update {
        children.allow_updates()?;
    }
    let tls = match args.tls {
        true => Some(certs::issue(folder, &fleet, robots)?),
        false => None,
    };
    if args.has_router() {
        children.start_router(&fleet)?;
    }
    (0..ORCHESTRATORS).try_for_each(|k| children.start_orchestrator(k))?;
    for (k, home) in floor.homes(robots).iter().enumerate() {
        children.start_robot(k, home, k < args.vehicles)?;
    }
    announce_page(&children.pages[0], tls.as_ref())?;
    let end = began + Duration::from_secs(args.limit);
    let given_up = || stop.load(Ordering::Relaxed) || Instant::now() >= end;
    let demo = Demo {
        args: args.clone(),
        robots,
        first_tasks: args.tasks(),
        floor,
        client: client(args, fleet, &endpoints, tls, &given_up)?,
        end,
        stop: stop.clone(),
    };
    let result = demo.work(&mut children, began);
    let stopping = Instant::now();
    let ended = children.end();
    let mut report = result?;
    report.ended = ended;
    report.stopping = stopping.elapsed();
    let verdict = report.check();
    // After a failure, the table helps to find the cause.
    if args.json || args.details || verdict.is_err() {
        report.print(args.json);
    }
    if !args.json && verdict.is_ok() {
        report.print_success(args.stay);
    }
    verdict
}

fn announce_page(address: &str, tls: Option<&Tls>) -> Result<(), String> {
    let url = match tls {
        Some(tls) => format!("https://{address}/#token={}", token::issue(tls, TOKEN)?.0),
        None => format!("http://{address}"),
    };
    say::milestone(format_args!("live page: {url}"));
    Ok(())
}

struct Demo {
    args: DemoFlags,
    robots: usize,
    first_tasks: u32,
    floor: Floor,
    client: Client,
    end: Instant,
    stop: Arc<AtomicBool>,
}

impl Demo {
    fn work(&self, children: &mut Children, began: Instant) -> Result<Report, String> {
        let mut report = Report::default();
        report.robots = self.robots;
        let there = |status: &Status| status.alive() == self.robots && status.leads;
        self.until("all robots are there", children, |status| {
            there(status).then_some(())
        })?;
        // Orchestrators that begin with empty folders ask each other first.
        self.until("all orchestrators are ready", children, |_| {
            kills::is_whole(&self.statuses()).then_some(())
        })?;
        report.starting = began.elapsed();
        say::milestone(format_args!(
            "{ORCHESTRATORS} orchestrators and {} robots are there after {:.1} s",
            self.robots,
            report.starting.as_secs_f64()
        ));
        if self.first_tasks > 0 || self.args.kill_leader > 0 {
            self.do_tasks(children, &mut report)?;
        }
        if self.args.stay {
            deliveries::keep_coming(self, children);
        }
        Ok(report)
    }

    /// Submits the tasks, does the kills and rollouts, and judges what the robots did.
    fn do_tasks(&self, children: &mut Children, report: &mut Report) -> Result<(), String> {
        let news = News::listen(&self.client)?;
        let submitted = node::utc().as_secs_f64();
        let work_began = Instant::now();
        self.submit(0..self.first_tasks)?;
        report.accepting = work_began.elapsed();
        let mut tasks = self.first_tasks;
        for kill in 0..self.args.kill_leader {
            let pause = kills::kill(self, children, &news, &mut tasks)?;
            say::milestone(format_args!(
                "kill {}: the next award came after {:.2} s",
                kill + 1,
                pause.as_secs_f64()
            ));
            report.kills.push(pause);
        }
        update::run(self, children, &news, &mut tasks, report)?;
        let expected = tasks as usize;
        let mut told = String::new();
        self.until("all tasks have ended", children, |status| {
            let ended = status.tasks.done + status.tasks.failed + status.tasks.cancelled;
            let line = format!(
                "{ended} of {expected} tasks have ended, {} run",
                status.tasks.running
            );
            if line != told {
                say::milestone(format_args!("{line}"));
                told = line;
            }
            (ended == expected).then_some(())
        })?;
        report.working = work_began.elapsed();
        report.cpu = children.cpu();
        let records = self.tasks()?;
        report.judge(tasks, &records, &news.all(), submitted, &children.logs())
    }
}

fn client(
    args: &DemoFlags,
    fleet: FleetId,
    endpoints: &[String],
    tls: Option<Tls>,
    given_up: &dyn Fn() -> bool,
) -> Result<Client, String> {
    let mut settings = ZenohSettings::default();
    if args.has_router() {
        settings.mode = fleet_zenoh::Mode::Client;
    }
    settings.connect = endpoints.to_vec();
    settings.tls = tls;
    let session = settings
        .open_unless(given_up)
        .map_err(|error| error.to_string())?;
    Ok(Client {
        session,
        fleet,
        caller: CALLER.into(),
        within: ANSWER,
    })
}

/// The settings that all of them share, and where the orchestrators listen.
fn settings(
    args: &DemoFlags,
    fleet: &str,
    floor: &Floor,
    folder: &Path,
) -> Result<(String, Vec<String>), String> {
    let listening = if args.has_router() { 1 } else { ORCHESTRATORS };
    let endpoints = children::endpoints(if args.tls { "tls" } else { "tcp" }, listening)?;
    let mut text = format!("fleet = {fleet:?}\nsize = {}\n", args.robots());
    if let Some(map) = floor.file(folder)? {
        text += &format!("map = {}\n", toml::Value::from(map.to_string_lossy().as_ref()));
    }
    for (key, choice) in args.common.choices() {
        text.extend(choice.map(|choice| format!("{key} = {choice:?}\n")));
    }
    let orchestrators: Vec<String> = (0..ORCHESTRATORS).map(children::orchestrator).collect();
    let mode = if args.has_router() {
        "mode = 'client'\n"
    } else {
        ""
    };
    text += &format!(
        "orchestrators = {orchestrators:?}\n\n[link]\n{mode}connect = {endpoints:?}\n\n[robot]\nspeed = {:?}\n",
        floor.speed()
    );
    if args.stay {
        // A robot carries one load. After an interrupt, nobody wants to wait until it has delivered that.
        text += "capacity = [1.0]\ndrain_within = 1.0\n";
    }
    if args.vehicles > 0 {
        let serials = Vec::from_iter((0..args.vehicles).map(children::robot));
        text += &format!(
            "\n[vda5050]\nbroker = 'simulated'\nvehicles = [{{ manufacturer = 'demo', serials = {serials:?} }}]\n"
        );
    }
    names::id(fleet).map_err(|error| format!("--fleet: {error}"))?;
    Ok((text, endpoints))
}
