//! A simulated robot whose state ROS 2 shows, and to which ROS 2 gives tasks.
//!
//! `cargo run -p fleet-zenoh --example ros2_bridge -- --help`

use std::error::Error;
use std::process::ExitCode;
use std::sync::mpsc::channel;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use fleet_core::drive::{Driver, Executor, Notice};
use fleet_core::pattern::LinkBudget;
use fleet_core::travel::Euclidean;
use fleet_core::{
    BatterySpec, Body, Config, Invalid, Node, NodeId, Place, Point, Pose, Progress, Robot, RobotId, RobotSpec,
};
use fleet_core::{Task, Time, UtcTime};
use fleet_zenoh::link::{LinkSettings, Links, Metered};
use fleet_zenoh::ros2::{
    FleetReport, RequestLog, Ros2Fleet, Ros2Node, Ros2Settings, TASK_REQUESTS, TaskRequests, link_status,
};
use fleet_zenoh::{FleetId, Handle, Mode, Runner, Seat, ZenohSettings, ZenohTransport, monotonic};

const HELP: &str = "\
A simulated robot whose state ROS 2 shows, and to which ROS 2 gives tasks.

  --connect ENDPOINT   a Zenoh router, such as that of rmw_zenohd (tcp/127.0.0.1:7447)
  --listen ENDPOINT    where others can connect (nowhere)
  --domain NUMBER      ROS_DOMAIN_ID of nodes with rmw_zenoh (0)
  --bridge NAMESPACE   serve zenoh-bridge-ros2dds too, which has this namespace; `/` if it has none
  --watch NODE         the UUID of a node of the fleet `ros2-demo`, the link to which is measured
  --seconds NUMBER     end after that time (never)";

/// The robot, and its name in topics.
const ROBOT: RobotId = RobotId::from_u128(1);
const NAME: &str = "robot_1";
/// Metres a second.
const SPEED: f64 = 0.5;
/// Of the topics.
const PERIOD: Duration = Duration::from_secs(1);
const PATIENCE: Duration = Duration::from_secs(5);
const BATTERY: BatterySpec = BatterySpec {
    capacity: 100e3,
    level: 1.0,
    reserve: 0.1,
    per_metre: 100.0,
    per_second: 5.0,
};

struct Args {
    zenoh: ZenohSettings,
    ros2: Ros2Settings,
    watch: Vec<NodeId>,
    seconds: Option<u64>,
}

/// Nothing if help was asked for.
fn args() -> Result<Option<Args>, String> {
    let (mut zenoh, mut ros2) = (ZenohSettings::default(), Ros2Settings::default());
    let (mut watch, mut seconds) = (Vec::new(), None);
    let mut given = std::env::args().skip(1);
    while let Some(name) = given.next() {
        if name == "--help" {
            return Ok(None);
        }
        let value = given
            .next()
            .ok_or_else(|| format!("{name}: has no value; see --help"))?;
        let wrong = |_| format!("{name}: must be a whole number, but is `{value}`");
        match name.as_str() {
            "--domain" => ros2.domain = Some(value.parse().map_err(wrong)?),
            "--seconds" => seconds = Some(value.parse().map_err(wrong)?),
            "--bridge" => ros2.bridge = Some(value.trim_matches('/').to_owned()),
            "--watch" => watch.push(
                value
                    .parse()
                    .map_err(|_| format!("{name}: `{value}` is no UUID"))?,
            ),
            "--connect" => zenoh.connect.push(value),
            "--listen" => zenoh.listen.push(value),
            _ => return Err(format!("{name}: is not known; see --help")),
        }
    }
    if zenoh.connect.is_empty() && zenoh.listen.is_empty() {
        zenoh.connect.push("tcp/127.0.0.1:7447".into());
    }
    if zenoh.listen.is_empty() {
        zenoh.mode = Mode::Client; // ROS 2's router passes nothing from one peer to another
    }
    ros2.names.insert(ROBOT, NAME.into());
    Ok(Some(Args {
        zenoh,
        ros2,
        watch,
        seconds,
    }))
}

fn main() -> ExitCode {
    let done = match args() {
        Ok(Some(args)) => run(args),
        Ok(None) => {
            println!("{HELP}");
            Ok(())
        }
        Err(why) => Err(why.into()),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("error: {why}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: Args) -> Result<(), Box<dyn Error>> {
    let (session, name) = (args.zenoh.open()?, "ros2-demo".parse::<FleetId>()?);
    let fleet = Ros2Fleet::new(Ros2Node::open(&session, args.ros2)?)?;
    let links = Links::start(&session, name.clone(), ROBOT.node(), LinkSettings::default())?;
    if !args.watch.iter().all(|node| links.watch(*node)) {
        return Err("--watch: too many links".into());
    }
    let transport = ZenohTransport::join(&session, Seat::robot(name, ROBOT))?;
    let driver = Driver::new(node()?, Metered::new(transport, links.meter()));
    let (sender, events) = channel();
    let runner = Runner::spawn(driver, Euclidean, monotonic(), move |event, _| {
        drop(sender.send(event))
    })?;
    let (mut executor, clock) = (Executor::new(Cart::default()), monotonic());
    let requests = TaskRequests::hear(fleet.node(), TASK_REQUESTS, submit_to(runner.handle()))?;
    println!("publishes /diagnostics, /fleet/task_states and /{NAME}/..., hears {TASK_REQUESTS}");
    let end = args
        .seconds
        .map(|seconds| Instant::now() + Duration::from_secs(seconds));
    let mut reporter = Reporter {
        handle: runner.handle(),
        fleet,
        requests,
        links,
        refused: 0,
    };
    let mut published = None::<Instant>;
    while end.is_none_or(|end| Instant::now() < end) {
        let first = events.recv_timeout(executor.wake().since(clock())).ok();
        for event in first.into_iter().chain(events.try_iter()) {
            executor.handle_event(clock(), &event);
        }
        executor.step(clock(), &mut reporter.handle);
        if published.is_none_or(|published| published.elapsed() >= PERIOD) {
            published = Some(Instant::now());
            reporter.publish()?;
        }
    }
    executor.shut_down();
    runner.stop(PATIENCE)?;
    Ok(())
}

/// What becomes of a task that ROS asks for.
fn submit_to(handle: Handle) -> impl Fn(Task, &RequestLog) -> Result<(), String> {
    move |task, log| {
        println!("asked for {}, {} stops", task.id(), task.stops().len());
        let log = log.clone();
        let posted = handle.post(move |turn| {
            if let Err(why) = turn.submit(task) {
                log.refuse(&why.to_string());
            }
        });
        posted.map_err(|why| why.to_string())
    }
}

/// Publishes what is known.
struct Reporter {
    handle: Handle,
    fleet: Ros2Fleet,
    requests: TaskRequests,
    links: Links,
    /// Requests, as was said.
    refused: u64,
}

impl Reporter {
    fn publish(&mut self) -> Result<(), Box<dyn Error>> {
        let settings = self.fleet.node().settings().clone();
        let report = self
            .handle
            .ask(move |turn| FleetReport::of(turn.node, turn.now, utc(), &settings));
        let mut report = report.wait(PATIENCE)?;
        for link in self.links.reports() {
            let name = format!("fleet: link to {}", link.node);
            report.statuses.push(link_status(&link, &LinkBudget::SITE, &name));
        }
        let status = self.requests.log().status("fleet: task requests");
        if self.requests.log().refused() > self.refused {
            self.refused = self.requests.log().refused();
            println!("{}", status.message);
        }
        report.statuses.push(status);
        self.fleet.publish(&report)?;
        Ok(())
    }
}

/// A robot that coordinates itself.
fn node() -> Result<Node, Invalid> {
    let mut spec = RobotSpec::new(ROBOT, Place::at(0.0, 0.0));
    (spec.speed, spec.battery) = (SPEED, Some(BATTERY));
    let mut node = Node::robot(Config::new(ROBOT.node()), Robot::new(spec)?, 1)?;
    node.set_utc(Time::ZERO, utc());
    Ok(node)
}

fn utc() -> UtcTime {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UtcTime::from_micros(i64::try_from(since.as_micros()).unwrap_or(i64::MAX))
}

/// Drives in straight lines, and works at each stop for as long as the task says.
#[derive(Default)]
struct Cart {
    at: Point,
    goal: Point,
    metres: f64,
    now: Time,
    works_until: Time,
}

impl Body for Cart {
    /// Numbered places are nowhere here, and reached at once.
    fn drive(&mut self, to: Place) {
        self.goal = to.point().unwrap_or(self.at);
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.works_until = self.now + task.stops()[stop].service;
    }

    fn halt(&mut self) {
        (self.goal, self.works_until) = (self.at, self.now);
    }

    fn look(&mut self, now: Time) -> Progress {
        let (left, step) = (
            self.at.distance(self.goal),
            SPEED * now.since(self.now).as_secs_f64(),
        );
        (self.now, self.metres) = (now, self.metres + step.min(left));
        if left > step {
            let between = |from: f64, to: f64| from + (to - from) * step / left;
            self.at = Point::new(
                between(self.at.x(), self.goal.x()),
                between(self.at.y(), self.goal.y()),
            );
            return Progress::Busy;
        }
        self.at = self.goal;
        if now < self.works_until {
            Progress::Busy
        } else {
            Progress::Finished
        }
    }

    fn pose(&self) -> Pose {
        Pose::new(self.at.into(), 0.0)
    }

    fn battery(&self) -> Option<f64> {
        let used = self.metres * BATTERY.per_metre + self.now.as_secs_f64() * BATTERY.per_second;
        Some((1.0 - used / BATTERY.capacity).max(0.0))
    }

    fn notice(&mut self, notice: &Notice) {
        println!("{notice:?}");
    }

    fn stops_by_itself(&self) -> bool {
        true // it is simulated by this program. A real body needs a watchdog for that
    }
}
