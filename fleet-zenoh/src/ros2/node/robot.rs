//! The actions, services and topics by which a node controls one robot.

use std::time::Duration;

use zenoh::sample::Sample;

use super::{Ros2Error, Ros2Node, announce, failed, next_number, read, refused};
use crate::ros2::action::{Action, Kind};
use crate::ros2::cdr::{self, CdrError};
use crate::ros2::latest::{Decode, Latest};
use crate::ros2::message::{Message, PoseStamped, Time};
use crate::ros2::name::{self, End};
use crate::ros2::service::{self, Service};
use crate::ros2::{Navigator, Worker};

/// Bytes of the covariance of a pose: 6 by 6 numbers.
const COVARIANCE: usize = 36 * size_of::<f64>();

/// A `service_msgs/msg/ServiceEventInfo`: the kind of event, its time, the client, and the number of the request.
type EventInfo = (u8, Time, [u8; 16], i64);

/// Reads the event of a service: its info, and then a list of at most one request, which begins with a pose.
fn requested_pose(bytes: &[u8]) -> Result<PoseStamped, CdrError> {
    match cdr::decode_start::<(EventInfo, u32, PoseStamped)>(bytes)? {
        (_, 1, pose) => Ok(pose),
        ((kind, ..), ..) => Err(CdrError::Value(kind)),
    }
}

/// These methods reach the robot as a node with `rmw_zenoh` if the settings have a domain, and otherwise behind a
/// bridge. Behind a bridge, actions and services need `rmw_cyclonedds_cpp`.
impl Ros2Node {
    /// Returns what drives the robot of this namespace, such as `/robot_7`, by the action `NavigateToPose`. The namespace
    /// is empty if the robot has none. If no server of the action answers for as long as `patience`, a drive fails.
    ///
    /// # Errors
    /// If ROS does not accept the namespace, or the session is closed.
    pub fn navigator(&self, namespace: &str, patience: Duration) -> Result<Navigator, Ros2Error> {
        let name = format!("{}/navigate_to_pose", namespace.trim_end_matches('/'));
        let action = self.action(&name, Kind::Drive, patience);
        let action = action.map_err(refused("namespace", namespace))?;
        let feedback = self.latest(&format!("{name}/_action/feedback"), cdr::decode_start)?;
        let get_state = format!("{}/bt_navigator/get_state", namespace.trim_end_matches('/'));
        let get_state = self.service(name::topic(&get_state).map_err(refused("namespace", namespace))?);
        Ok(Navigator::new(
            action,
            feedback,
            get_state,
            self.settings.frame.clone(),
        ))
    }

    /// Returns a worker for the action of this name. The action may have any type whose goal is one `string`. If its
    /// result begins with a `string`, that is the reason of a failure.
    ///
    /// If no server answers for as long as `patience`, the work fails.
    ///
    /// # Errors
    /// If ROS does not accept the name.
    pub fn work_action(&self, name: &str, patience: Duration) -> Result<Worker, Ros2Error> {
        let action = self.action(name, Kind::Work, patience);
        action.map(Worker::of_action).map_err(refused("action", name))
    }

    /// Returns a worker for the service of this name, of the type `std_srvs/srv/Trigger`. The server replies when the work
    /// is done. If that takes longer than `timeout`, the work fails.
    ///
    /// # Errors
    /// If ROS does not accept the name.
    pub fn work_service(&self, name: &str, timeout: Duration) -> Result<Worker, Ros2Error> {
        let name = name::topic(name).map_err(refused("service", name))?;
        Ok(Worker::of_service(self.service(name), timeout))
    }

    /// Follows a topic of the robot, whatever quality of service its publisher has.
    ///
    /// # Errors
    /// If ROS does not accept the name of the topic, or the session is closed.
    pub fn follow<M: Message>(&self, topic: &str) -> Result<Latest<M>, Ros2Error> {
        let mut latest = self.latest(topic, M::decode)?;
        // A bridge gets no token: it would take the quality of service from the token instead of the publisher.
        if let Some(identity) = &self.identity {
            let token =
                identity.end_token::<M>(End::Subscription, next_number(), topic.trim_start_matches('/'));
            latest.token = Some(announce(&self.session, token)?);
        }
        Ok(latest)
    }

    /// Follows a topic of the type `PoseStamped` or `PoseWithCovarianceStamped`, such as Nav2's `amcl_pose`.
    ///
    /// # Errors
    /// If ROS does not accept the name of the topic, or the session is closed.
    pub fn follow_pose(&self, topic: &str) -> Result<Latest<PoseStamped>, Ros2Error> {
        self.latest(topic, |bytes| match cdr::decode(bytes) {
            Err(CdrError::Long(COVARIANCE)) => cdr::decode_start(bytes),
            plain => plain,
        })
    }

    /// Follows the poses that others send to a `service` such as AMCL's `set_initial_pose`. Only a server whose introspection
    /// is set to `contents` publishes them.
    ///
    /// # Errors
    /// If ROS does not accept the name of the service, or the session is closed.
    pub fn follow_pose_requests(&self, service: &str) -> Result<Latest<PoseStamped>, Ros2Error> {
        // The event of the response follows at once, and must not replace that of the request.
        let is_request = |sample: &Sample| read(sample, requested_pose).is_ok();
        self.latest_of(&format!("{service}/_service_event"), requested_pose, is_request)
    }

    fn latest<M>(&self, topic: &str, decode: Decode<M>) -> Result<Latest<M>, Ros2Error> {
        self.latest_of(topic, decode, |_| true)
    }

    fn latest_of<M>(
        &self,
        topic: &str,
        decode: Decode<M>,
        wanted: fn(&Sample) -> bool,
    ) -> Result<Latest<M>, Ros2Error> {
        let topic = name::topic(topic).map_err(refused("topic", topic))?;
        Latest::new(&self.session, self.key(topic), decode, wanted)
            .map_err(failed("the topic was not subscribed"))
    }

    fn action(&self, name: &str, kind: Kind, patience: Duration) -> Result<Action, name::NameError> {
        // The longest of the names that an action has.
        name::topic(&format!("{name}/_action/cancel_goal"))?;
        let name = name::topic(name)?;
        let service = |part: &str| self.service(&format!("{name}/_action/{part}"));
        Ok(Action::new(service, kind, patience))
    }

    fn service(&self, name: &str) -> Service {
        Service {
            session: self.session.clone(),
            key: self.key(name),
            client: self.identity.as_ref().map(|_| service::new_id(&self.session)),
        }
    }

    fn key(&self, name: &str) -> String {
        match &self.identity {
            // The stars stand for the type and its hash, which differ between distributions.
            Some(identity) => format!("{}/{name}/*/*", identity.domain),
            None => name::bridge_key(self.settings.bridge.as_deref().unwrap_or_default(), name),
        }
    }
}
