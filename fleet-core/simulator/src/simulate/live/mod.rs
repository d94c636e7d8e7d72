//! `simulate --live`: a simulation that follows the clock, behind the live page.

mod new_tasks;
mod orders;
mod site_orders;
mod timeline;
mod world;

use std::io::IsTerminal;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use fleet_core::{Point, Time};
use fleet_live::http::{self, Server};
use fleet_live::{Backend, Credentials, Query, User};
use fleet_site::protocol::TaskEvent;
use serde_json::Value;

use super::args::Args;
use super::input::Input;
use crate::program::errln;
use crate::run::Choices;
use crate::scenario::Operations;
use crate::study::Failure;
use timeline::Timeline;
use world::World;

/// The longest time that the simulation sleeps, or keeps the page waiting.
const SLICE: Duration = Duration::from_millis(50);

/// The flags of the live page.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Live page")]
pub(crate) struct LiveArgs {
    /// Show the fleet in a browser while it works, instead of writing a report. Ends with Ctrl-C, or after --duration.
    #[arg(long, conflicts_with_all = ["report", "json", "trace", "events"])]
    pub(crate) live: bool,

    /// Where the page is served: PORT on this machine, or ADDRESS:PORT [default: 8080, or a free port].
    #[arg(long, value_name = "ADDRESS", value_parser = http::address, requires = "live")]
    http: Option<SocketAddr>,

    /// Let --http serve other machines, all of which can then see the map and give commands.
    #[arg(long, requires = "http")]
    trusted_network: bool,

    /// Simulated seconds in one second.
    #[arg(long, value_name = "FACTOR", default_value_t = 3.0, value_parser = speed, requires = "live")]
    speed: f64,

    /// Do not open a browser.
    #[arg(long, requires = "live")]
    no_open: bool,
}

fn speed(text: &str) -> Result<f64, String> {
    let speed = text.parse().ok().filter(|speed| (0.01..=1000.0).contains(speed));
    speed.ok_or_else(|| format!("'{text}' is no number from 0.01 to 1000"))
}

/// Work for the thread of the simulation. The server limits how much of it waits.
type Job = Box<dyn FnOnce(&mut World) + Send>;

struct Simulated {
    site: fleet_live::Site,
    jobs: mpsc::Sender<Job>,
    timeline: Timeline,
}

/// Runs until `stop`, or for the duration on the command line.
pub(super) fn run(
    args: &Args,
    input: &Input,
    operations: Operations,
    choices: &Choices,
    stop: &AtomicBool,
) -> Result<(), Failure> {
    let (mut world, scenario) = (World::new(input, choices, operations)?, &input.scenario);
    let config = choices.setup(scenario).config;
    let mut site = fleet_live::Site::new(&scenario.name, "simulator", &config, orders::VERBS);
    site.set_speed(args.page.speed);
    if let Some(radius) = input.control.radius() {
        site.set_radius(radius);
    }
    if let Some(rules) = input.control.rules() {
        site.set_traffic(rules.clone());
    }
    match (&input.site, scenario.floor.map()) {
        (Some(known), _) => site.set_map(known.map(), known.corner()),
        (None, Some(grid)) => site.set_floor(grid, Point::default()),
        (None, None) => {}
    }
    let (jobs, inbox) = mpsc::channel();
    let timeline = world.timeline();
    let _server = serve(&args.page, Simulated { site, jobs, timeline })?;
    let end = args
        .duration
        .map_or(Time::NEVER, |duration| Time::ZERO + duration);
    let mut last = Instant::now();
    while !stop.load(Ordering::Relaxed) && world.now() < end {
        // A machine that is too slow, or was asleep, does not catch up.
        let passed = last.elapsed().min(SLICE * 10);
        last = Instant::now();
        world.advance(
            end.min(world.now() + passed.mul_f64(args.page.speed)),
            last + SLICE,
        );
        if let Ok(job) = inbox.recv_timeout(SLICE.saturating_sub(last.elapsed())) {
            job(&mut world);
        }
    }
    Ok(())
}

fn serve(args: &LiveArgs, backend: Simulated) -> Result<Server, String> {
    if let Some(address) = args
        .http
        .filter(|address| !address.ip().is_loopback() && !args.trusted_network)
    {
        return Err(format!(
            "--http: at {address} every machine on the network could see the map and give commands: give only a port, or add --trusted-network"
        ));
    }
    let router = fleet_live::router(Arc::new(backend));
    let local = |port| Server::start(([127, 0, 0, 1], port).into(), router.clone());
    let server = match args.http {
        Some(address) => Server::start(address, router.clone()),
        None => local(8080).or_else(|_| local(0)),
    };
    let server = server.map_err(|error| format!("--http: {error}"))?;
    let url = format!("http://{}", http::reachable(server.address()));
    errln!("live page: {url} (Ctrl-C ends the simulation)");
    if !args.no_open && std::io::stderr().is_terminal() {
        let _ = open::that_detached(&url); // without a desktop, the line above is enough
    }
    Ok(server)
}

impl Simulated {
    fn ask(
        &self,
        job: impl FnOnce(&mut World) -> Result<Value, String> + Send + 'static,
    ) -> Result<Value, String> {
        let (reply, answer) = mpsc::channel();
        // A job that cannot be sent is dropped, which ends the wait.
        let _ = self
            .jobs
            .send(Box::new(move |world| drop(reply.send(job(world)))));
        answer.recv().map_err(|_| "the simulation has ended")?
    }
}

impl Backend for Simulated {
    fn admit(&self, _: Credentials<'_>) -> Result<User, String> {
        Ok(User::ANYBODY)
    }

    fn site(&self) -> &fleet_live::Site {
        &self.site
    }

    fn view(&self, query: &Query) -> Result<Value, String> {
        let query = query.clone();
        self.ask(move |world| world.view(&query))
    }

    fn order(&self, _: &User, verb: &str, order: &Value) -> Result<Value, String> {
        let (verb, order) = (verb.to_owned(), order.clone());
        self.ask(move |world| orders::carry_out(world, &verb, order))
    }

    fn history(&self, wanted: &dyn Fn(&TaskEvent) -> bool) -> Vec<TaskEvent> {
        self.timeline.find(wanted)
    }
}
