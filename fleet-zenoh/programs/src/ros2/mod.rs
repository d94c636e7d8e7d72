//! The ROS 2 topics of `orchestrator` and `robot`. A thread with a session of its own serves them, so the fleet works
//! on while ROS is away.

mod current;
mod names;
mod requests;

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, TryRecvError, channel};
use std::sync::{Arc, Once};
use std::time::Duration;

use fleet_core::NodeId;
use fleet_zenoh::ros2::{FleetReport, Ros2Fleet, Ros2Node, Ros2Settings};
use fleet_zenoh::{FleetId, Handle, ZenohSettings};
use tracing::{error, info, warn};
use zenoh::Session;

use crate::Wrong;
use crate::health::State;
use crate::names::readable;
use crate::setup::{BodyKind, Ros2Table, Settings};
pub(crate) use current::Announcer;
use current::Listener;
pub(crate) use names::of_node as name_of;
use requests::Requests;

/// How long the fleet's node may take to answer, and the thread to end.
const PATIENCE: Duration = Duration::from_secs(2);

/// The checked settings of a program's topics.
pub(crate) struct Topics {
    link: ZenohSettings,
    ros: Ros2Settings,
    every: Duration,
    fleet: FleetId,
    id: NodeId,
    role: Role,
}

enum Role {
    Orchestrator {
        takes_requests: bool,
    },
    /// A robot of ROS 2 has its pose and battery in its namespace already.
    Robot {
        namespace: Option<String>,
        is_ros: bool,
    },
}

/// Topics that are being published, until this is dropped.
pub(crate) struct Publishing {
    end: Sender<()>,
    ended: Receiver<()>,
}

impl Topics {
    /// The topics of an orchestrator; `None` if the settings have no `[ros2]`.
    pub(crate) fn of_orchestrator(settings: &Settings, id: NodeId) -> Result<Option<Self>, Wrong> {
        let Some(table) = &settings.ros2 else {
            return Ok(None);
        };
        // ROS nodes have no certificates: a secured fleet takes their orders only if its settings say so.
        let takes_requests = table.requests.unwrap_or(settings.tls.is_none());
        Topics::new(settings, table, id, Role::Orchestrator { takes_requests }).map(Some)
    }

    /// The topics of a robot; `None` if the settings have no `[ros2]`.
    pub(crate) fn of_robot(settings: &Settings, id: NodeId) -> Result<Option<Self>, Wrong> {
        let Some(table) = &settings.ros2 else {
            return Ok(None);
        };
        let role = Role::Robot {
            namespace: table.namespace()?.map(str::to_owned),
            is_ros: settings.robot.body == Some(BodyKind::Ros2),
        };
        Topics::new(settings, table, id, role).map(Some)
    }

    fn new(settings: &Settings, table: &Ros2Table, id: NodeId, role: Role) -> Result<Self, Wrong> {
        Ok(Topics {
            link: table.session()?,
            ros: table.node(format!("fleet_{}", name_of(id)))?,
            every: table.every()?,
            fleet: settings.fleet.clone(),
            id,
            role,
        })
    }

    /// Publishes what `node` knows, as soon as the router answers. `session` is the fleet's.
    pub(crate) fn start(
        self,
        session: &Session,
        node: Handle,
        health: Arc<State>,
    ) -> Result<Publishing, String> {
        let only = matches!(self.role, Role::Robot { .. }).then_some(self.id);
        let current = Listener::new(session, &self.fleet, only).map_err(|error| format!("link: {error}"))?;
        let ((end, is_ending), (has_ended, ended)) = (channel(), channel());
        let session = session.clone();
        let work = move || {
            if let Err(why) = self.serve(&session, &node, &current, &health, &is_ending) {
                error!("ros2: the topics are no longer published: {why}");
            }
            drop(has_ended);
        };
        crate::spawn("ros2", work)?;
        Ok(Publishing { end, ended })
    }

    fn serve(
        &self,
        fleet: &Session,
        node: &Handle,
        current: &Listener,
        health: &State,
        end: &Receiver<()>,
    ) -> zenoh::Result<()> {
        let Some(session) = connect(&self.link, || end.try_recv() != Err(TryRecvError::Empty))? else {
            return Ok(());
        };
        let mut topics = Ros2Fleet::new(Ros2Node::open(&session, self.ros.clone())?)?;
        let requests = match self.role {
            Role::Orchestrator { takes_requests } => Some(Requests::subscribe(
                topics.node(),
                fleet,
                &self.fleet,
                takes_requests,
            )?),
            Role::Robot { .. } => None,
        };
        let _diagnostics = health.follow_diagnostics(topics.node())?;
        info!("ros2: publishes as the node /{}", self.ros.node);
        let mut was_linked = true;
        while end.recv_timeout(self.every) == Err(RecvTimeoutError::Timeout) {
            let is_linked = crate::links::is_linked(&session);
            match (std::mem::replace(&mut was_linked, is_linked), is_linked) {
                (true, false) => warn!("ros2: the link to the router is lost"),
                (false, true) => info!("ros2: the router is back"),
                _ => {}
            }
            let Some(mut report) = self.report(node, current) else {
                continue;
            };
            let name = format!("fleet: task requests at {}", name_of(self.id));
            report
                .statuses
                .extend(requests.iter().map(|requests| requests.status(&name)));
            let leads = node.ask(|turn| turn.leads()).wait(PATIENCE) == Ok(true);
            report.statuses.extend(health.diagnostics(leads));
            topics.publish(&report)?;
        }
        Ok(())
    }

    /// What the node knows, with the names that people gave. `None` if the node is too busy to answer.
    fn report(&self, node: &Handle, current: &Listener) -> Option<FleetReport> {
        let (mut ros, current) = (self.ros.clone(), current.tasks());
        let asked = node.ask(move |turn| {
            let robots = turn
                .node
                .members()
                .map(|member| member.robot())
                .chain(turn.node.body());
            ros.names = names::of_robots(robots.map(|robot| robot.id()));
            let report = FleetReport::with_current(turn.node, turn.now, turn.utc(), &ros, &current);
            (report, ros)
        });
        let (mut report, ros) = asked.wait(PATIENCE).ok()?;
        for robot in &mut report.robots {
            let name = ros.name_of(robot.robot);
            robot.namespace = Some(match &self.role {
                // In the robot's namespace, the body would read the fleet's battery level as the robot's.
                Role::Orchestrator { .. } => format!("fleet/{name}"),
                Role::Robot { namespace, .. } => namespace.clone().unwrap_or(name),
            });
            if matches!(self.role, Role::Robot { is_ros: true, .. }) {
                (robot.pose, robot.battery) = (None, None);
            }
        }
        for (k, status) in report.statuses.iter_mut().enumerate() {
            // After the node's entry comes the robot's. The leader has one of the same name, and tools keep one per name.
            if k > 0 && matches!(self.role, Role::Robot { .. }) {
                status.name += " on board";
            }
            for value in &mut status.values {
                value.key = readable(&value.key);
            }
        }
        Some(report)
    }
}

impl Drop for Publishing {
    fn drop(&mut self) {
        // The thread may have ended already, or be in a handshake with a silent router.
        let _ = self.end.send(());
        let _ = self.ended.recv_timeout(PATIENCE);
    }
}

/// Waits for the router of ROS 2, and says so. Returns `None` if `ends` becomes true first.
pub(crate) fn connect(link: &ZenohSettings, ends: impl Fn() -> bool) -> Result<Option<Session>, Wrong> {
    let said = Once::new();
    let opened = link.open_unless(|| {
        let at = link.connect.join(", ");
        said.call_once(|| {
            warn!("ros2: waits for a router at {at}: start rmw_zenohd or the bridge, or set ros2.connect")
        });
        ends()
    });
    match opened {
        Ok(session) => Ok(Some(session)),
        // A client has this error only when it gives up.
        Err(fleet_zenoh::SettingsError::Open(_)) => Ok(None),
        Err(error) => Err(Wrong::new("ros2.connect", error)),
    }
}
