//! A body that is a program of its own, in any language. It speaks JSON lines on a Unix socket.
//!
//! Each command expires, so the body stops within the robot's leases if either program hangs or dies. The manual has the
//! protocol, and [`check`] tries a body against it.

pub mod check;
mod commands;
mod frame;
mod listener;
mod prices;
mod protocol;
mod size;
mod steering;
mod wind_down;

use std::collections::BTreeMap;
use std::mem;
use std::process::ExitCode;
use std::sync::Arc;
use std::task::Waker;
use std::time::{Duration, Instant};

use fleet_core::drive::{BodyCommand, BodyState, Mode, Notice, Target};
use fleet_core::health::{Level, Status};
use fleet_core::movement::Footprint;
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{Load, Place, Point, Pose, PriceList, Pricing, Progress, Robot, Stop, Task, TaskId};
use fleet_site::protocol::to_json;
use tracing::{info, warn};

use super::{Body, Doing};
use crate::fleet_settings::Exported;
use crate::map::RobotMap;
use crate::setup::{AVAILABILITY, BATTERY_READING, BODY_LINK, POSE, Settings};
use crate::{Wrong, must_be, names, out, say, tasks};
use commands::{Commands, Permit, WorkAt};
use frame::Origin;
use listener::{Arrival, Connection, Inbound, Listener};
use protocol::{Act, BadLine, Control, Goal, Hello, State, ToBody, VERSION, Welcome, Work, shortened};
use size::StatedSize;
use wind_down::WindDown;

/// The default of `robot.silence`, in seconds.
const SILENCE: f64 = 1.0;
/// The default of `robot.goal_tolerance`, in metres.
const TOLERANCE: f64 = 0.5;
/// The shortest time between two warnings about a body's lines.
const WARNINGS: Duration = Duration::from_secs(5);

/// A program that speaks the body protocol. It may connect at any time, and again after each restart.
///
/// Its [health](Body::health) says whether it answers (`body-link`), has a pose and a charge, and can take tasks
/// (`availability`).
#[derive(Debug)]
pub struct Socket {
    // The connection closes before the socket is removed.
    link: Option<Link>,
    listener: Listener,
    /// That of the latest connection.
    hello: Option<Hello>,
    size: StatedSize,
    /// The latest that the body has stated in this connection.
    prices: Option<Arc<PriceList>>,
    /// That of the latest state line. A body that is gone has not been stood up.
    mode: Mode,
    localisations: u64,
    /// The end of the present drive in the body's coordinates, and whether the robot loop judges the arrival.
    end: Option<Point>,
    is_judged: bool,
    /// How far the body may be from the next line, in metres.
    leeway: Option<f64>,
    commands: Commands,
    /// That of the open command.
    wind_down: Option<WindDown>,
    /// What this step of the robot's loop allows.
    permit: Option<Permit>,
    /// The resources of the next drive.
    grant: Option<Grant>,
    /// The epoch of the task in hand.
    epoch: u32,
    /// Repeated for each new connection.
    configuration: Option<ToBody>,
    /// The body's own checks since the last call of `health`.
    readings: Vec<Status>,
    warned: Option<Instant>,
    robot: Robot,
    /// The named place where the settings let the robot start.
    site: Option<String>,
    map: RobotMap,
    origin: Origin,
    silence: Duration,
    stopping: Duration,
    tolerance: f64,
}

/// The connection of the present body.
#[derive(Debug)]
struct Link {
    number: u64,
    connection: Connection,
    /// When `hello` or the latest state line came.
    heard: Instant,
    state: Option<State>,
}

/// Prints the JSON Schema of the protocol.
pub fn print_schema() -> ExitCode {
    format!("{:#}", protocol::schema())
        .lines()
        .for_each(|line| out::data(&line));
    ExitCode::SUCCESS
}

impl Socket {
    /// Listens on the socket of the settings.
    ///
    /// # Errors
    /// Names the setting that is wrong. Also if another program listens there.
    pub fn open(settings: &Settings, map: &RobotMap) -> Result<Self, Wrong> {
        say::begin();
        let (table, robot) = (&settings.robot, settings.as_robot()?);
        let (silence, tolerance) = (
            table.silence.unwrap_or(SILENCE),
            table.goal_tolerance.unwrap_or(TOLERANCE),
        );
        let origin = table.origin.unwrap_or_default();
        if !(0.3..=600.0).contains(&silence) {
            return Err(must_be("robot.silence", "from 0.3 to 600 seconds", silence));
        }
        if tolerance.is_nan() || tolerance <= 0.0 {
            return Err(must_be("robot.goal_tolerance", "more than 0 metres", tolerance));
        }
        if !origin.iter().all(|number| number.is_finite()) {
            return Err(Wrong::new(
                "robot.origin",
                "must be three finite numbers: x, y and heading",
            ));
        }
        let path = table.socket.clone().unwrap_or_else(|| {
            // If this fails, the listener says so.
            let _ = fleet_files::durable::create_private_folder(&settings.data);
            settings.data.join("body.sock")
        });
        let listener = Listener::open(&path).map_err(|why| Wrong::new("robot.socket", why))?;
        info!("body: listens on {}", path.display());
        Ok(Socket {
            link: None,
            listener,
            hello: None,
            size: StatedSize::new(),
            prices: None,
            mode: Mode::Automatic,
            localisations: 0,
            end: None,
            is_judged: false,
            leeway: None,
            commands: Commands::new(robot.battery().is_some()),
            wind_down: None,
            permit: None,
            grant: None,
            epoch: 0,
            configuration: None,
            readings: Vec::new(),
            warned: None,
            robot,
            site: table.site.clone(),
            map: map.clone(),
            origin: Origin(origin),
            silence: Duration::from_secs_f64(silence),
            stopping: settings.config.stopping,
            tolerance,
        })
    }

    /// The latest state of a body that is not silent.
    fn state(&self) -> Option<&State> {
        let link = self.link.as_ref()?;
        link.state
            .as_ref()
            .filter(|_| link.heard.elapsed() <= self.silence)
    }

    fn send(&mut self, line: Option<ToBody>) {
        if let Some((link, line)) = self.link.as_mut().zip(line) {
            link.connection.send(&line);
        }
    }

    fn receive(&mut self) {
        for Arrival { from, at, heard } in self.listener.arrivals() {
            let link = self.link.as_mut().filter(|link| link.number == from);
            match (heard, link) {
                (Inbound::Hello(connection, hello), _) => self.greet(from, at, connection, hello),
                (Inbound::Refused(bad), _) => self.warn_of(&bad),
                (_, None) => {}
                (Inbound::State(mut state), Some(link)) => {
                    self.readings
                        .extend(state.health.take().into_iter().flatten().filter_map(status));
                    self.size.follow(&state);
                    if let Some(prices) = state.prices.take() {
                        self.prices = Some(Arc::new(prices.list()));
                    }
                    self.mode = state.mode();
                    self.localisations += u64::from(state.localised == Some(true));
                    (link.heard, link.state) = (at, Some(state));
                }
                (Inbound::Answer(answer), Some(link)) => {
                    link.state
                        .iter_mut()
                        .for_each(|state| state.load = answer.load.or(state.load));
                    self.commands.answered(&answer);
                }
                (Inbound::Bad(bad), Some(link)) => {
                    link.connection.send(&ToBody::Error(bad.clone()));
                    if bad.is_answer {
                        self.commands.misanswered(bad.id, bad.to_string(), at);
                    }
                    self.warn_of(&bad);
                }
                (Inbound::Closed, Some(_)) => {
                    warn!("body: has closed its connection");
                    self.disconnect();
                }
            }
        }
    }

    fn greet(&mut self, number: u64, heard: Instant, mut connection: Connection, hello: Hello) {
        if self
            .link
            .as_ref()
            .is_some_and(|link| link.heard.elapsed() <= self.silence)
        {
            let bad = BadLine::new("hello", "another body is connected: end that program first");
            connection.send(&bad);
            return self.warn_of(&bad);
        }
        self.disconnect();
        (self.hello, self.prices) = (Some(hello), None);
        self.size.greeted(hello);
        self.link = Some(Link {
            number,
            connection,
            heard,
            state: None,
        });
        self.send(Some(ToBody::Welcome(self.welcome())));
        self.send(self.configuration.clone());
        match hello.stops_itself {
            true => info!("body: is connected"),
            false => info!(
                "body: is connected, and cannot stop by itself: the robot commits to each exclusive task"
            ),
        }
    }

    fn disconnect(&mut self) {
        // The permit names a state line of the former connection.
        (self.link, self.permit) = (None, None);
        self.commands.disconnected();
    }

    fn warn_of(&mut self, bad: &BadLine) {
        if self.warned.is_none_or(|warned| warned.elapsed() >= WARNINGS) {
            self.warned = Some(Instant::now());
            warn!("body: a line is dropped: {bad}");
        }
    }

    fn welcome(&self) -> Welcome {
        let on_map = self
            .map
            .0
            .with_start()
            .map(|(map, start)| match self.rides_lifts() {
                true => start,
                false => map.locate(start).point,
            });
        let start = on_map.or(self.robot.pose().place.point()).unwrap_or_default();
        // The welcome cannot wait for the orchestrators' map, since the robot joins only when the body has told its pose.
        if let (None, Some(site)) = (on_map, &self.site) {
            warn!(
                "robot.site: the robot has no map yet, so it cannot tell its body where '{site}' is. If the body is \
                 simulated, it now starts at the origin: add the orchestrators' `map` to the robot's settings, or \
                 replace robot.site with robot.at = [x, y]"
            );
        }
        let [x, y] = self.origin.to_body(start);
        Welcome {
            welcome: VERSION,
            robot: names::shown(self.robot.id().uuid().as_u128()),
            stopping: self.stopping.as_secs_f64(),
            speed: self.robot.speed(),
            at: [x, y, self.origin.heading_to_body(0.0)],
        }
    }

    /// The end of a line that comes without a heading.
    fn line_to(&self, to: Point) -> Target {
        let mut target = Target::new(to.into());
        target.leeway = self.leeway;
        target
    }

    fn goal(&self, to: Target) -> Option<Goal> {
        let with_start = self.map.0.with_start();
        let point = with_start
            .as_ref()
            .map_or(to.place.point(), |(map, _)| map.point_of(to.place))?;
        let location = with_start
            .as_ref()
            .and_then(|(map, start)| match self.rides_lifts() {
                true => Some(map.locate(point)),
                false => Some(map.locate(map.point(map.locate(*start).level, point).ok()?)),
            });
        let [x, y] = self.origin.to_body(point);
        Some(Goal {
            x,
            y,
            heading: to
                .heading
                .or(location.and_then(|at| at.heading))
                .map(|heading| self.origin.heading_to_body(heading)),
            site: location.and_then(|at| at.name).map(str::to_owned),
            leeway: to.leeway,
        })
    }

    fn add_line(&mut self, to: Target, now: Instant) -> bool {
        let goal = self
            .goal(to)
            .filter(|_| self.hello.is_some_and(|hello| hello.extends));
        let is_extended = goal.is_some_and(|goal| self.commands.extend(goal));
        if is_extended {
            self.note_end(to);
            self.go_on(now);
        }
        is_extended
    }

    fn set_out(&mut self, to: Target, now: Instant) {
        let grant = self.grant.take();
        let Some(drive) = self.goal(to).map(Act::Drive) else {
            self.halt(now);
            return self
                .commands
                .fail(format!("the robot has no map with the place {:?}", to.place));
        };
        let enter = grant.into_iter().flat_map(|Grant { slots, epoch }| {
            slots.into_iter().map(move |slot| Act::Enter {
                resource: slot.resource.to_string(),
                slot: slot.number,
                epoch,
            })
        });
        self.order(enter.chain([drive]).collect(), None, now);
        self.note_end(to);
    }

    fn note_end(&mut self, to: Target) {
        self.end = self.goal(to).map(|goal| Point::new(goal.x, goal.y));
    }

    fn order(&mut self, acts: Vec<Act>, at: Option<WorkAt>, now: Instant) {
        self.end = None;
        let halt = self.commands.replace(acts, at, now);
        self.send(halt);
        self.go_on(now);
    }

    fn go_on(&mut self, now: Instant) {
        self.wind_down.take_if(|_| self.commands.halted().is_none());
        let permit = match self.commands.current() {
            // A body on its charger stands still, and should not run flat there while the fleet is away.
            Some(Act::Charge { .. }) => self.permit_for(Duration::MAX),
            _ => self.permit,
        };
        let line = self
            .commands
            .next(permit, self.state().and_then(|state| state.load), now);
        self.send(line);
        while let Some(line) = self.commands.next_extension() {
            self.send(Some(line));
        }
    }

    fn permit_for(&self, left: Duration) -> Option<Permit> {
        let (seq, left) = (self.state()?.seq, left.min(self.silence));
        Some(Permit { seq, left })
    }

    /// Why the body cannot be commanded.
    fn link_fault(&self) -> Option<String> {
        let wind_down = self.wind_down.as_ref();
        let is_late = |halted: Instant| {
            let since = wind_down.and_then(|it| it.seen).unwrap_or(halted);
            since.elapsed() > self.stopping + self.silence
        };
        Some(match &self.link {
            None => format!("no body is connected to {}", self.listener.path().display()),
            Some(_) if self.state().is_none() => "the body sends no state lines".to_owned(),
            Some(_) if self.commands.halted().is_some_and(is_late) => {
                match wind_down.is_some_and(WindDown::is_used_up) {
                    true => "the body has not wound its work down in time".to_owned(),
                    false => "the body has not answered a halt".to_owned(),
                }
            }
            Some(_) => return None,
        })
    }
}

/// `None` for the names of the checks that the program makes of each body.
fn status(reading: protocol::Reading) -> Option<Status> {
    let level = match reading.level {
        protocol::Level::Ok => Level::Ok,
        protocol::Level::Warn => Level::Warn,
        protocol::Level::Error => Level::Error,
    };
    let (name, message) = (
        shortened(&reading.name),
        shortened(&reading.message.unwrap_or_default()),
    );
    let is_own = ![BODY_LINK, POSE, BATTERY_READING, AVAILABILITY].contains(&name.as_str());
    is_own.then(|| Status::new(&name, level, message))
}

impl Body for Socket {
    fn read_state(&self) -> BodyState {
        let mut state = super::state_of(self);
        let stated = self.state().and_then(State::pose_age).zip(self.link.as_ref());
        state.pose_age = stated.map(|(age, link)| age + link.heard.elapsed());
        (state.mode, state.localisations, state.counts_from_zero) = (self.mode, self.localisations, true);
        state.goal_tolerance = Some(self.tolerance);
        let pose = self.state().and_then(|state| state.pose);
        state.distance_to_goal = pose
            .zip(self.end)
            .map(|([x, y, _], end)| end.distance(Point::new(x, y)));
        state
    }

    fn obey(&mut self, command: BodyCommand<'_>, now: Instant) -> bool {
        self.is_judged = true;
        match command {
            BodyCommand::Drive(mut to) => {
                // A ride in a lift has no line to keep to.
                to.leeway = None;
                self.set_out(to, now);
            }
            // A turn is a drive to where the body stands.
            BodyCommand::Follow(to) | BodyCommand::Turn(to) => self.set_out(to, now),
            BodyCommand::Extend(to) => return self.add_line(to, now),
            _ => return super::give(command, self, now),
        }
        true
    }

    fn drive(&mut self, to: Place, now: Instant) {
        self.set_out(Target::new(to), now);
    }

    fn follow(&mut self, to: Point, now: Instant) {
        self.set_out(self.line_to(to), now);
    }

    fn extend(&mut self, to: Point, now: Instant) -> bool {
        self.add_line(self.line_to(to), now)
    }

    fn footprint(&self) -> Footprint {
        self.size.footprint()
    }

    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        Some(self.prices.clone()?)
    }

    fn set_leeway(&mut self, metres: f64) {
        self.leeway = Some(metres);
    }

    fn classify(&self, reason: String) -> Progress {
        match self.commands.doing() {
            // Only its pose says that the drive has failed.
            Doing::Finished if !self.is_judged => Progress::Failed(reason),
            _ => self.commands.classify(reason),
        }
    }

    fn load(&self) -> Option<f64> {
        self.state()?.load
    }

    fn enter(&mut self, grant: &Grant) {
        self.grant = Some(grant.clone());
    }

    fn execute(&mut self, task: &Task, stop: &Stop, now: Instant) {
        let (number, action) = (
            super::number(task, stop).unwrap_or_default(),
            super::action(task, stop),
        );
        let work = Work {
            name: names::shown(task.id().uuid().as_u128()),
            stop: number,
            epoch: self.epoch,
            action: action.map(|action| action.name().to_owned()),
            parameters: action.map(|action| to_json(&BTreeMap::from_iter(action.parameters()))),
            service: stop.service.as_secs_f64(),
            load: stop.load.amounts(),
            task: tasks::json(task),
        };
        let at = Some(WorkAt {
            task: task.id(),
            stop: number,
            changes_load: stop.load != Load::ZERO,
            has_effect: task.has_effect_at(number),
        });
        self.order(vec![Act::Work(work)], at, now);
    }

    fn result(&mut self) -> Option<String> {
        self.commands.take_result()
    }

    fn knows_outcome(&self) -> bool {
        self.commands.knows_outcome()
    }

    fn charge(&mut self, to: f64, now: Instant) {
        self.order(vec![Act::Dock, Act::Charge { to }], None, now);
    }

    fn halt(&mut self, now: Instant) {
        (self.permit, self.grant) = (None, None);
        self.order(Vec::new(), None, now);
    }

    fn look(&mut self, now: Instant) -> Doing {
        self.receive();
        if self.commands.give_up(self.silence, now) {
            // Only a new `hello` says for sure that the body stands.
            self.disconnect();
        }
        self.go_on(now);
        let state = self.link.as_ref().and_then(|link| link.state.as_ref());
        if let (Some(wind_down), Some(state), Some(_)) = (&mut self.wind_down, state, self.permit) {
            wind_down.note(state, now);
        }
        match self.commands.doing() {
            Doing::Finished if !self.is_judged => {
                super::miss(&self.read_state()).map_or(Doing::Finished, Doing::Failed)
            }
            doing => doing,
        }
    }

    fn set_unsafe(&mut self, is_unsafe: bool) {
        self.link
            .iter()
            .for_each(|link| link.connection.set_unsafe(is_unsafe));
    }

    /// The state line was read before the node was asked. So the body's count ends no later than the node's, however long
    /// this process or the line is held up afterwards.
    fn renew(&mut self, left: Duration) {
        self.permit = self.permit_for(left);
    }

    fn set_waker(&mut self, waker: Waker) {
        self.listener.set_waker(waker);
    }

    fn notice(&mut self, notice: &Notice) {
        match notice {
            Notice::Started { epoch, .. } => self.epoch = epoch.count,
            Notice::WindDown(time) => {
                self.wind_down = Some(WindDown::new(Instant::now() + *time, self.state()))
            }
            _ => {}
        }
    }

    fn start_afresh(&mut self, task: TaskId) {
        self.commands.forget_load(task);
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.configuration = Some(ToBody::Control(Control::Configure {
            speed_limit: parameters.speed_limit(),
            parameters: to_json(&Exported::of(parameters))["values"].take(),
        }));
        self.send(self.configuration.clone());
    }

    fn pose(&self) -> Pose {
        let pose = self.state().and_then(|state| state.pose);
        let (point, heading) = pose.map_or((Point::new(f64::NAN, f64::NAN), 0.0), |pose| {
            self.origin.to_fleet(pose)
        });
        Pose::new(point.into(), heading)
    }

    fn battery(&self) -> Option<f64> {
        self.state()?.battery
    }

    fn rides_lifts(&self) -> bool {
        self.hello.is_some_and(|hello| hello.rides_lifts)
    }

    fn stops_by_itself(&self) -> bool {
        self.hello.is_some_and(|hello| hello.stops_itself)
    }

    /// Each step of the robot's loop begins with this call.
    fn health(&mut self) -> Vec<Status> {
        self.permit = None;
        self.receive();
        let check = |name: &str, fault: Option<String>| match fault {
            Some(why) => Status::new(name, Level::Error, why),
            None => Status::new(name, Level::Ok, ""),
        };
        let mut all = mem::take(&mut self.readings);
        all.push(check(BODY_LINK, self.link_fault()));
        let Some(state) = self.state() else {
            all.extend([check(POSE, self.link_fault()), check(AVAILABILITY, None)]);
            return all;
        };
        let lacks =
            |is_missing: bool, field: &str| is_missing.then(|| format!("the body tells no `{field}`"));
        all.push(check(POSE, lacks(state.pose.is_none(), "pose")));
        all.push(check(AVAILABILITY, state.unavailable.as_deref().map(shortened)));
        if self.robot.battery().is_some() {
            let fault = lacks(state.battery.is_none(), "battery");
            let hint = |fault| {
                format!("{fault}, and the settings have robot.battery: let the body's program send its level")
            };
            all.push(check(BATTERY_READING, fault.map(hint)));
        }
        all
    }
}
