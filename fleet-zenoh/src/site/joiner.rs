//! From the settings to a running robot.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::channel;
use std::thread;
use std::time::Duration;

use fleet_core::journal::Journal;
use fleet_core::movement::Footprint;
use fleet_core::urgency::PriorityScheme;
use fleet_core::{Body, Driver, Event, Node, Place, PriceList, RobotId, StatedBody, Turn};
use fleet_site::settings::{RobotTable, Settings, SettingsFile};
use fleet_site::{Wrong, names};
use tracing::{error, warn};

use super::access::AccessList;
use super::fleet::{Board, Reporter};
use super::given_names::GivenNames;
use super::links::Neighbours;
use super::map::{self, Follower, OnMap, Planner, RobotMap};
use super::member::{Member, Network};
use super::node::{self, Disk};
use super::settings_file::read_settings;
use super::{Error, ErrorKind, Fleet, first_witnesses, keys, session, traffic};
use crate::link::Metered;
use crate::{FleetId, Runner, Seat, Tls, ZenohSettings, ZenohTransport, monotonic};

/// How long each step may take when a robot that nobody answers looks at the orchestrators' certificates.
const HANDSHAKE: Duration = Duration::from_secs(2);
/// The only seed of a robot without settings.
const THIS_MACHINE: &str = "127.0.0.1";

type OnEvent = Box<dyn FnMut(&Event, &mut Turn<'_>) + Send>;
type OnStep = Box<dyn FnMut(&Metered<ZenohTransport>, Duration) + Send>;

/// A robot that has read its settings, its certificate and its journal, and has opened no link yet.
///
/// ```no_run
/// use std::sync::atomic::Ordering;
///
/// use fleet_zenoh::site::{Error, Joiner, RobotMap, Settings, stop_on_signal};
///
/// fn run(body: impl fleet_core::Body) -> Result<(), Error> {
///     let (settings, stop) = (Settings::read("robot.toml")?, stop_on_signal()?);
///     let map = RobotMap::open(&settings)?; // a body that needs the map gets a clone
///     let mut robot = Joiner::new(&settings, &map)?.start(|| body, &stop)?;
///     while let Some(events) = robot.step() {
///         events.iter().for_each(|event| println!("{event:?}"));
///         if stop.load(Ordering::Relaxed) {
///             robot.drain();
///         }
///     }
///     robot.end()
/// }
/// ```
pub struct Joiner {
    id: RobotId,
    fleet: FleetId,
    link: ZenohSettings,
    access: AccessList,
    map: RobotMap,
    table: RobotTable,
    /// Whether the node grants floor, by rules that are made for its present map.
    has_rules: bool,
    node: Node,
    journal: Journal<Disk>,
    clock: Box<dyn FnMut() -> fleet_core::Time + Send>,
    drain_within: Duration,
    on_event: OnEvent,
    on_step: OnStep,
    /// Whether [`named`](Self::named) has made it, so that no settings say where it looks for others.
    is_named: bool,
}

impl Joiner {
    /// Prepares the robot with this `name`, which can do these `actions`, for a `fleet` without servers and without a settings
    /// file. The robot finds the others on this machine, and waits until a person has [founded](Fleet::found) the fleet.
    ///
    /// It has no certificate, so it reaches other machines only [on a trusted network](Self::on_trusted_network). Its journal
    /// is in the folder `fleet-data`.
    ///
    /// # Errors
    /// If a name is not valid, and as [`new`](Self::new).
    pub fn named(fleet: &str, name: &str, actions: &[&str]) -> Result<Self, Error> {
        let mut file = SettingsFile::default();
        (file.fleet, file.robot.id) = (Some(fleet.to_owned()), Some(name.to_owned()));
        file.robot.actions = actions.iter().map(|action| (*action).to_owned()).collect();
        file.link.seeds = vec![THIS_MACHINE.to_owned()];
        file.succession.require_founding = true;
        let joiner = Joiner::of(&Settings::of(file)?)?;
        Ok(Joiner {
            is_named: true,
            ..joiner
        })
    }

    /// Prepares the robot with this `name` from a settings file, which all robots of a fleet can share. The variables
    /// `FLEET_CERTS`, `FLEET_KEY_FILE` and `FLEET_TRUSTED_NETWORK` override the file.
    ///
    /// # Errors
    /// If the file cannot be read, and as [`of`](Self::of).
    pub fn read(settings: impl AsRef<Path>, name: &str) -> Result<Self, Error> {
        Joiner::of(&read_settings(settings.as_ref(), Some(name))?)
    }

    /// Opens the map that `settings` name, if they name one, and goes on as [`new`](Self::new).
    ///
    /// # Errors
    /// If the map cannot be read, and as `new`.
    pub fn of(settings: &Settings) -> Result<Self, Error> {
        Joiner::new(settings, &RobotMap::open(settings)?)
    }

    /// Checks the settings and the certificate, and restores the robot's node from its journal. Take this way if your body needs
    /// the `map` too.
    ///
    /// # Errors
    /// Names the setting that is wrong. Also if another process has the journal.
    pub fn new(settings: &Settings, map: &RobotMap) -> Result<Self, Error> {
        map.get().iter().for_each(map::announce);
        let fleet = settings
            .fleet
            .parse()
            .map_err(|error| Wrong::new("fleet", error))?;
        let (robot, drain_within) = (settings.as_robot()?, settings.drain_within()?);
        settings.robot.footprint(Footprint::new())?;
        let id = robot.id();
        names::keep(&names::robot(id));
        let mut settings = settings.clone();
        settings.find_data(&format!("{}.journal", names::robot(id)))?;
        let settings = &settings;
        settings.data_warning().inspect(|warning| warn!("{warning}"));
        let succession = settings.succession_rules()?;
        let may_be_witness =
            settings.config.is_witness(id.node()) || (settings.is_among_robots && succession.is_some());
        let (config, rules) = match may_be_witness {
            true => (
                settings.witness_config(map.get().as_ref())?,
                // A map that the robot has kept from the orchestrators may be out of date.
                settings.traffic_rules(map.get().filter(|_| settings.map.is_some()).as_ref())?,
            ),
            false => (settings.config.clone(), None),
        };
        let link = session::of_robot(settings, id.node())?;
        let keys = keys::read(settings.key_file.as_deref())?;
        let of_storage = |text| Error::new(ErrorKind::Storage, text);
        let (journal, kept) =
            node::journal_with_keys(&settings.data, &names::robot(id), keys).map_err(of_storage)?;
        settings.note_data(&format!("{}.journal", names::robot(id)));
        let clock = monotonic();
        let node = Node::robot(config, robot, kept.boot)
            .map_err(|invalid| Error::new(ErrorKind::Settings, invalid))?;
        let mut node = node::restored(Ok(node), kept.entries, clock()).map_err(of_storage)?;
        first_witnesses::check(settings, &node)?;
        node.set_rights(session::rights(settings, link.tls.as_ref()));
        node.set_cut_off(settings.cut_off);
        if let Some(succession) = succession {
            node.manage_witnesses(succession);
        }
        if settings.succession.require_founding {
            node.require_founding();
        }
        if !settings.names_orchestrators {
            node = node.newcomer(node::process());
        }
        if settings.traffic.is_some() {
            node.expect_movement_control();
        }
        if let Some(rules) = &rules {
            traffic::control(&mut node, rules)?;
        }
        node.set_map(map.hash());
        node.state_body(StatedBody::Real("embedded".to_owned()));
        if settings.lacks_traffic_choice() {
            node.require_traffic_choice();
        }
        if let Some((_, start)) = map.with_start() {
            node.moved(Place::Point(start).into())
                .map_err(|invalid| invalid.to_string())?;
        }
        Ok(Joiner {
            id,
            fleet,
            access: AccessList::new(link.tls.clone()).with_data(&settings.data),
            link,
            map: map.clone(),
            table: settings.robot.clone(),
            has_rules: rules.is_some(),
            node,
            journal,
            clock: Box::new(clock),
            drain_within,
            on_event: Box::new(|_, _| {}),
            on_step: Box::new(|_, _| {}),
            is_named: false,
        })
    }

    /// Declares that every machine on the network may give orders to the fleet, as `link.trusted_network` does. The robot may then
    /// listen and discover beyond this machine without a certificate.
    ///
    /// A [named](Self::named) robot, which has looked for others only on this machine, now uses multicast too.
    #[must_use]
    pub fn on_trusted_network(mut self) -> Self {
        self.link.trusted_network = true;
        if let Some(discovery) = &mut self.link.discovery {
            discovery.multicast |= self.is_named;
        }
        self
    }

    /// Returns the robot's certificate, if it has one.
    pub const fn tls(&self) -> Option<&Tls> {
        self.link.tls.as_ref()
    }

    /// Makes the node compute urgency by `scheme`, as [`Node::with_scheme`] does. Give all robots the same scheme.
    #[must_use]
    pub fn with_scheme(mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) -> Self {
        self.node = self.node.with_scheme(scheme);
        self
    }

    /// Tells the fleet what this robot moves. By default that is a real body of the kind `embedded`. Say
    /// [`Simulated`](StatedBody::Simulated) if your body moves nothing, so that the status shows it.
    #[must_use]
    pub fn with_stated_body(mut self, body: StatedBody) -> Self {
        self.node.state_body(body);
        self
    }

    /// Lets the node's thread call `on_event` and `on_step`, as [`Runner::spawn_observed`] does. Keep both short.
    #[must_use]
    pub fn observed(
        mut self,
        mut on_event: impl FnMut(&Event, &mut Turn<'_>) + Send + 'static,
        mut on_step: impl FnMut(&Metered<ZenohTransport>, Duration) + Send + 'static,
    ) -> Self {
        self.on_event = Box::new(move |event, turn| survive(|| on_event(event, turn)));
        self.on_step = Box::new(move |link, took| survive(|| on_step(link, took)));
        self
    }

    /// Lets the node begin with the pose and the charge of `body`. Otherwise it has those of the settings until the first
    /// step, and may tell them to its fleet.
    #[must_use]
    pub fn starting_as(mut self, body: &impl Body) -> Self {
        // As in each step, the node keeps what it has if a value is not valid.
        let _ = self.node.moved(OnMap::pose_of(body, &self.map));
        if let Some(level) = body.read_state().battery {
            let mut planner = Planner::of_robot(self.map.clone());
            let _ = self.node.charged((self.clock)(), level, &mut planner);
        }
        self
    }

    pub(super) fn price_list(&self) -> PriceList {
        // The prices were checked when the robot was made from the table.
        self.table.price_list().ok().flatten().unwrap_or_default()
    }

    /// Only the programs of a site may use this.
    #[doc(hidden)]
    pub fn disk(&self) -> super::disk::DiskWatch {
        self.journal.storage().watch()
    }

    /// Opens the links, starts the node on a thread of its own, and then makes the body. The node joins the fleet as soon
    /// as an orchestrator answers. With `link.mode = "client"` this call waits for the first link, until `stop` is set.
    ///
    /// # Errors
    /// If the session cannot be opened, or the system gives no thread.
    pub fn start<B: Body>(self, body: impl FnOnce() -> B, stop: &AtomicBool) -> Result<Member<B>, Error> {
        let (id, fleet, map, mut on_event) = (self.id, self.fleet, self.map, self.on_event);
        let access = self.access.clone();
        session::warn_of_missing_address(&self.link);
        let link = self.link.clone();
        if link.connect.is_empty()
            && link.listen.is_empty()
            && !link.multicast
            && link.discovery.is_none()
            && !self.node.config().is_witness(id.node())
        {
            error!(
                "link.connect: is missing, so this robot has no address of an orchestrator, and gets no tasks: give --connect quic/HOST:PORT"
            );
        }
        let session = session::open(&self.link, stop).map_err(|text| Error::new(ErrorKind::Link, text))?;
        let mut given_names = GivenNames::tell(&session, &fleet, id.node())?;
        let witnesses = self.node.config().witnesses.iter().copied();
        let neighbours = Neighbours::of(&session, &fleet, id.node(), witnesses)?;
        let transport = ZenohTransport::join(&session, Seat::robot(fleet.clone(), id));
        let transport = transport.map_err(|error| error.to_string())?;
        let transport = Metered::new(
            transport.with_blocklist(access.revoked.clone()),
            neighbours.meter(),
        );
        let driver = Driver::with_journal(self.node, transport, self.journal);
        // The node has only a few events for each of its tasks, which are few.
        let (tell, events) = channel();
        let tell = Arc::new(tell);
        let wake = Arc::downgrade(&tell);
        let measured = neighbours.clone();
        let board = Board::new();
        let reporter = Reporter(board.clone());
        let on_event = move |event: Event, turn: &mut Turn<'_>| {
            given_names.follow(&event, turn.node);
            names::note_event(&event, turn.node);
            on_event(&event, turn);

            if matches!(&event, Event::Joined { heard, .. } if heard.is_empty()) && link.tls.is_some() {
                let link = link.clone();
                let look = move || {
                    session::wrong_certificate(&link, HANDSHAKE).inspect(|why| warn!("link.connect: {why}"))
                };
                // Without a thread there is only this hint less.
                let _ = thread::Builder::new().spawn(look);
            }
            access.follow(&event, turn.node);
            reporter.follow(&event, turn.node);
            if matches!(event, Event::Joined { .. } | Event::Witnesses(_)) {
                // A newcomer has only now learned who the witnesses are.
                let others = turn
                    .node
                    .config()
                    .witnesses
                    .iter()
                    .filter(|node| **node != id.node());
                measured.name_only(&Vec::from_iter(others.copied()));
            }
            drop(tell.send(Some(event)));
        };
        let planner = Planner::of_robot(map.clone());
        let runner = Runner::spawn_observed(driver, planner, self.clock, on_event, self.on_step);
        let no_thread = |error| format!("no thread could be started: {error}");
        let runner = runner.map_err(no_thread)?;
        runner
            .spawn_worker(Planner::of_robot(map.clone()))
            .map_err(no_thread)?;
        let follower = Follower::new(&map, &session, &fleet, id, self.has_rules);
        let network = Network {
            fleet: Fleet::new(id, runner.handle(), board).map_err(no_thread)?,
            fleet_id: fleet,
            runner,
            events,
            wake,
            neighbours,
            session,
        };
        let body = OnMap::new(body(), map, self.table);
        Ok(Member::new(id, body, follower, network, self.drain_within))
    }
}

/// Calls a handler of the program. The node may be a witness, so a panic there must not end its thread.
fn survive(handler: impl FnOnce()) {
    if catch_unwind(AssertUnwindSafe(handler)).is_err() {
        error!("a handler of the program has panicked, and the node goes on");
    }
}
