//! Traffic control: where robots can stand and drive without touching each other, and which robot may.
//!
//! A [`Roadmap`] divides the floor into vertices and lanes, and knows which of them two robots cannot use at once.
//! A [`Planner`] moves robots on it in lockstep, so that no two moves conflict. Both can be used by themselves.
//!
//! In a running fleet, who should go where is not who may. Give each witness the same [`Rules`], with
//! [`Node::control_movement`](crate::Node::control_movement):
//!
//! - The leader keeps a *table* with the room that each robot holds, its *base*: lines with a width. It grants a move only
//!   if that overlaps the room of no other robot, so a mistake of the planner costs only time.
//! - The leader plans whole ways in seconds, in a *timetable*, and grants their moves in its order. *Bottlenecks* hold robots back
//!   before stations and passages. The lockstep planner only frees robots that are jammed.
//! - A majority of the witnesses stores each grant before the robot hears of it. A new leader goes on with that table.
//! - Grants never expire. Floor is free again when its robot reports that it has left, or a person
//!   [removes](FloorOrder::Remove) the robot.
//! - A body outside its room is a fact too. The table keeps that *sighting*, and each robot whose way it touches is told to stop.
//!
//! The table knows no roadmap. So robots can have their own [`Footprint`], and cross the open floor between the [`Walls`] in
//! straight lines. A new roadmap leaves all grants valid.
//!
//! The floor of a [resource](crate::resource) is granted to as many robots as its capacity, and a lift to one. A robot asks
//! for the resource's lease when it is about to enter. So no holder of a lease ever waits behind a robot that wants it.
//!
//! Robots need neither rules nor roadmap. They get their way as points, and an [`Executor`](crate::drive::Executor)
//! [leads the body](crate::Body::follow) along it.
//!
//! **This is no safety function of a machine.** It knows nothing of people, and trusts each pose that a body can have reached.

mod division;
mod follower;
mod footprint;
mod kinds;
mod leader;
mod message;
mod order;
mod pace;
mod planner;
mod roadmap;
mod rules;
mod table;
mod view;
mod walls;
mod ways;
mod zones;

pub(crate) use division::Division;
pub(crate) use follower::{Follower, Path, Posture, Way};
pub use footprint::Footprint;
pub(crate) use leader::{Added, Leader, Queues, Roster, Stay, Survey};
pub(crate) use message::{BodyNews, Intent, KIND, Message, Obstruction, SpeedLimit, Trouble};
pub use order::{Closure, FloorError, FloorOrder};
pub(crate) use pace::Pace;
pub use planner::{Aim, Heading, Move, Mover, Planner, PlannerSettings, Spacing};
#[cfg(feature = "sim")]
pub(crate) use roadmap::discs_overlap;
pub use roadmap::{Capacity, Flaw, Floor, Lane, Roadmap, RoadmapBuilder, VertexUse};
pub(crate) use roadmap::{along, is_on, nearest_on, reaches};
#[cfg(feature = "sim")]
pub(crate) use rules::Defect;
pub use rules::Rules;
pub use view::{FloorView, Holder};
pub use walls::{Ground, Walls};

#[cfg(test)]
mod model;
