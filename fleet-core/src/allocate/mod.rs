//! Pure solvers: they plan one schedule for each robot, from robots and tasks.
//!
//! Solvers know nothing of nodes and messages. Begin with [`auction()`]: the [crate's first page](crate) shows it, and says
//! when to take another solver. The [`Auction`] that chooses the winners here also does so for
//! coordinators, with the bids that robots send them.

mod assignment;
mod auction;
mod awards;
mod cluster;
pub mod consensus;
pub mod custom;
mod improve;
mod problem;
mod replan;
mod request;
mod sale;
pub mod search;
mod sequential;
mod ways;

pub use assignment::{Assignment, assignment};
pub use auction::{Auction, Award, Rule};
pub use awards::{Awards, Decision, auction};
pub(crate) use cluster::Cluster;
pub use improve::improve;
pub use problem::{Plan, Problem, Unserved};
pub(crate) use replan::{
    Backlog, Earlier, Effort, GroupSearch, Planning, RobotInPlan, Routes, Sequence, Sequencing, Snapshot,
    TaskInPlan,
};
pub use replan::{Change, Replanner, Replanning};
pub use request::{PlanReply, PlanRequest};
pub use sequential::sequential_auction;
