//! Passes each input to the roles and parts of a node, and carries out what they return.
//!
//! Only this module and the [calls](super::calls) see the whole node. [`parts`] has the list of the parts. Most inputs go
//! through [`Node::with`](crate::Node::with), which lends the node to the input and then lets every part take a step. The changes that concern
//! several parts at once happen outside of it: to enter or leave the fleet, and to take or give up a seat as a witness.

mod admission;
mod frames;
mod handlers;
mod identity;
mod input;
mod journal;
mod messages;
pub(super) mod parts;
mod presence;
mod requests;
mod seat;
mod timeouts;
mod witnesses;

use self::parts::Parts;
use super::admission::process::Process;
use super::robot::RobotRole;
use crate::context::Calendar;
use crate::coordinator::Coordinator;
use crate::store::Store;
use crate::strategy::Distributed;

/// The roles and parts of a node, while its settings and its outbox are lent to a [`Context`](crate::context::Context).
pub(crate) struct Routing<'a> {
    pub(super) me: &'a Process,
    pub(super) robot: &'a mut Option<RobotRole>,
    pub(super) coordinator: &'a mut Option<Coordinator>,
    pub(super) distributed: &'a mut Option<Distributed>,
    pub(super) calendar: &'a mut Calendar,
    pub(super) store: &'a mut Store,
    pub(super) parts: &'a mut Parts,
}
