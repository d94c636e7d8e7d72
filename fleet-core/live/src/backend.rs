//! What the page needs from the program that serves it.

use fleet_core::{NodeId, Priority, RobotId, TaskId};
use fleet_site::protocol::TaskEvent;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A fleet, real or simulated. Only [`view`](Self::view) and [`order`](Self::order) may block.
pub trait Backend: Send + Sync + 'static {
    /// Returns who sends a request.
    ///
    /// # Errors
    /// Why the request is not let in.
    fn admit(&self, credentials: Credentials<'_>) -> Result<User, String>;

    /// Returns what does not change while the program runs.
    fn site(&self) -> &crate::Site;

    /// Answers a query. The answer is `null` if the fleet has no such task or robot.
    ///
    /// # Errors
    /// Why there is no answer now.
    fn view(&self, query: &Query) -> Result<Value, String>;

    /// Carries out an order of the JSON interface. Called only for a user who [may](User::check_order).
    ///
    /// # Errors
    /// Why the order was refused as a whole.
    fn order(&self, user: &User, verb: &str, order: &Value) -> Result<Value, String>;

    /// Notes that the server refused an order, because the user may not give it.
    fn forbidden(&self, _user: &User, _verb: &str) {}

    /// Returns the events that are `wanted`, oldest first, for a server that has no routes of its own for the history.
    fn history(&self, _wanted: &dyn Fn(&TaskEvent) -> bool) -> Vec<TaskEvent> {
        Vec::new()
    }

    /// Returns the [URLs](crate::url) of all servers of this page. A page from one of them may use the others.
    fn servers(&self) -> Vec<String> {
        Vec::new()
    }
}

/// What a request shows to prove who sends it.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct Credentials<'a> {
    /// The bearer token.
    pub token: Option<&'a str>,
    /// The client's certificate, in DER. The handshake has proved that the client has its key.
    pub certificate: Option<&'a [u8]>,
}

/// Who uses the page.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct User {
    name: Option<String>,
    may_order: bool,
    /// The verbs of the orders that the user may give even so.
    #[serde(skip)]
    only: &'static [&'static str],
}

impl User {
    /// The user of a fleet without certificates, who may do everything.
    pub const ANYBODY: User = User {
        name: None,
        may_order: true,
        only: &[],
    };

    /// Creates a user who has proved this name.
    pub fn new(name: &str, may_order: bool) -> Self {
        User {
            name: Some(name.to_owned()),
            may_order,
            only: &[],
        }
    }

    /// Creates a user who has proved this name, and may give only the orders with these `verbs`.
    pub fn limited(name: &str, verbs: &'static [&'static str]) -> Self {
        User {
            only: verbs,
            ..User::new(name, false)
        }
    }

    /// Checks that the user may give the order with this `verb`.
    ///
    /// # Errors
    /// Says what the user may not do.
    pub fn check_order(&self, verb: &str) -> Result<(), String> {
        match self.only {
            only if self.may_order || only.contains(&verb) => Ok(()),
            [] => Err(format!("an observer may not {verb}")),
            only => Err(format!("this user may not {verb}, but only {}", only.join(", "))),
        }
    }

    /// Returns the name that the user has proved.
    pub fn name(&self) -> Option<&str> {
        self.name.as_deref()
    }

    /// Returns whether the user may give every order.
    pub fn may_order(&self) -> bool {
        self.may_order
    }
}

/// What the page wants to see.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Query {
    /// Positions, counts, alerts and the latest events.
    Fleet,
    /// One page of the list of tasks.
    Tasks(TaskFilter),
    /// All about the task of this name.
    Task(String),
    /// All about the robot of this name.
    Robot(String),
    /// The figures of the last day.
    Day,
}

/// Which tasks to list.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct TaskFilter {
    /// Any phase if this is empty.
    pub(crate) phases: Vec<String>,
    pub(crate) priority: Option<Priority>,
    /// Part of the name, the note or the robot's name.
    pub(crate) text: String,
    /// The positions of the places whose names have that text, in centimetres. A task with a stop there matches too.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) places: Vec<[i64; 2]>,
    pub(crate) page: usize,
}

impl dyn Names + '_ {
    /// The name of a robot or witness, for the sentences of the core.
    pub(crate) fn of_node(&self, id: u128) -> String {
        self.node(NodeId::from_u128(id))
    }

    /// The same for a task, which may have the id of a node.
    pub(crate) fn of_task(&self, id: u128) -> String {
        self.task(TaskId::from_u128(id))
    }
}

/// The names that people use for ids.
pub trait Names {
    /// Returns the name of a task.
    fn task(&self, task: TaskId) -> String;

    /// Returns the name of a node.
    fn node(&self, node: NodeId) -> String;

    /// Returns the name of a robot, which is that of its node.
    fn robot(&self, robot: RobotId) -> String {
        self.node(robot.node())
    }

    /// Returns the task of this name.
    fn task_id(&self, name: &str) -> Option<TaskId>;

    /// Returns the robot of this name.
    fn robot_id(&self, name: &str) -> Option<RobotId>;
}
