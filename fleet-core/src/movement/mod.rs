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
//!
//! # How paths are planned
//! The leader prefers paths with few corners, since each corner costs a stop and a turn. It grants floor in the order of
//! the timetable, not by its clock, so a robot that must wait stands or slows down. If the robot before it is late, it
//! looks for a better path. On open floor, the new path must save about half a minute.
//!
//! On open floor, a path is granted and freed in steps of about one radius of the robot, so that other robots can follow
//! closely. Each step costs a report, so the steps are twice as long in a fleet of more than 100 robots. Robots wait up
//! to 10 s for a robot that does not drive or that works too long, and up to 30 s at a door or a lift. Then they go around
//! that robot if they can.
//!
//! Where a corridor of an occupancy map is wide enough for two, robots keep to the right. The busier the opposite
//! direction has lately been, the more time a robot must save before it uses the left side. Robots therefore still cut
//! corners in a quiet aisle.
//!
//! A robot with a `high` or `critical` task has the right of way, and idle robots step aside for it. A less urgent robot
//! gives way at most three times on one trip, and not just before its stop.
//!
//! # Queues at bottlenecks
//! The most urgent robot goes next, and among equals the robot that can enter first. A change of direction counts as one
//! more crossing, which is why robots pass a single lane in convoys. An urgent robot interrupts a convoy.
//!
//! - A robot that misses its turn goes back into the queue, and passes with the next convoy. If it followed the oncoming
//!   robots alone, the convoys would become smaller and smaller.
//! - A robot whose next stop is in the same bottleneck does not queue again.
//! - No robot is sent to wait where it would block the only exit of a station.
//! - If a path leads through two full zones side by side, the first zone keeps a place free while the robot waits for the
//!   second. Robots that are parked in a full zone leave it for a robot that has work to do.
//!
//! # Jams
//! The leader searches for moves that free jammed robots in short steps, between its other work. Up to 16 searches take
//! turns, and a search that has not succeeded after about 0.35 s goes on with a small share of the processor. A failed
//! search is repeated only when a robot has moved, its goal has changed, or a path has opened or closed.
//!
//! # A new plan for a moving robot
//! A new plan can change a robot's next task while the robot drives. If its body can extend a drive, the new path begins
//! where the granted path ends, and the robot bids and orders its tasks from there.
//!
//! Any other body may have been sent a long way ahead, so it is halted once. That happens when its new goal has lasted
//! half a second, or at once for a `critical` task. The body drives on if the new goal is at the same place.
//!
//! Braking and turning back take time. The leader therefore takes a task from a robot that is driving to it only if that
//! saves more than twice `traffic.ahead`, or if the task is `critical`. A separate scheduler does not count this cost.
//!
//! A halt, a cancelled or paused task, a lost lease and a failed safety check stop any body at once.
//!
//! # Closures, stops and speed limits
//! - A [`Closure`] also shuts each lane on which a robot would touch the closed area. A robot that already touches the
//!   area comes no nearer.
//! - On open floor, a stop counts as reachable while one side of it is free.
//! - A drive that ends too far from its goal is repeated after a wait, because the pose may be late. Three misses of one
//!   point, with 3.5 s of waiting in all, count as a failed drive.
//! - The speed limit of a lane ends within the tolerance of the lane's end, and while the body stands without a path.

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

#[cfg(feature = "planted")]
#[doc(hidden)]
pub mod model;
