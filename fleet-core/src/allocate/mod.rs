//! Pure solvers: they plan one schedule for each robot, from robots and tasks.
//!
//! Solvers know nothing of nodes and messages. Begin with [`auction()`]: the [crate's first page](crate) shows it, and says
//! when to take another solver. The [`Auction`] that chooses the winners here also does so for
//! coordinators, with the bids that robots send them.
//!
//! # How a running fleet allocates
//! The manual's page "How tasks are allocated" explains the method. These are its finer rules. Names such as `reoffer`
//! are timings of the fleet.
//!
//! ## The leader's plan
//! The leader revises its plan when tasks or robots come or go, and when a robot has done half of the tasks that it was
//! given. It fills each route up to 12 tasks, or as few as 3 while tasks arrive faster than robots finish them. Among
//! equally urgent tasks, a route takes the task that is nearest to its end, or one on its way. Distance is not all:
//!
//! - The objective `miniave` prefers short tasks, and `punctual` prefers tasks that would be late.
//! - A task that would be late at the end of a full route goes before other tasks of the same urgency.
//! - A task is planned later if many deliveries end near its first stop, because a robot will soon be there anyway.
//! - Tasks whose release time has not come are planned last.
//!
//! Each robot gets its next 6 tasks, and any more that it will finish within `commit`. While a robot is idle, the
//! leader also hands out every planned task that this robot could do. A long trip is put off only if the wait costs
//! less than a nearer task is likely to save.
//!
//! Under the default priority scheme, age counts in steps of 150 s, and cost decides between tasks of the same step.
//! The plan lets a task pass an older task of the same priority within a margin. A `critical` task has no margin. If a
//! task has the highest priority that the leader has seen within `keep`, its margin is 10 minutes for `high`, 20 for
//! `normal` and 30 for `low`. Any other task has 450 s.
//!
//! The leader keeps answering while it plans. Tasks and robots that arrive during a search are added to the routes, and
//! the search goes on.
//!
//! ## Auctions
//! The leader invites up to `limits.invited` robots, or 3 while more tasks wait. If no robot takes the task, it invites
//! more the next time. The planned robot gets twice as long to bid. A robot that declines a task of its route gets no
//! other task until `reoffer` has passed.
//!
//! ## Teams
//! Before it fills the routes, the leader puts the waiting teams into one sequence, with the more urgent teams first. A
//! busy robot counts from the place and time at which it will be free, so a team may wait for a robot nearby rather
//! than call an idle robot from far away. The leader then tries other orders for equally urgent teams. It judges an
//! order by the objective, and also by when the last team ends, because an objective that counts metres would not mind
//! if most of the fleet stood waiting. Up to 32 tasks without a team join the sequence as teams of one, if they are as
//! urgent and no younger. A robot can then do such a task while it would otherwise wait for its team.
//!
//! No robot is assigned two teams that have not begun. Until a team is handed out, its robots get other tasks only if
//! those are more urgent, since a steady stream of tasks would otherwise keep the team from ever meeting.
//!
//! The sequence has about 128 tasks, which bounds the work of a revision. A later team is let in if it needs a robot
//! for which the sequence has no other use, up to twice that length. The sequence does not plan charging. It only
//! checks that a robot has the charge for each task by itself, and the robot checks again when it gets the task.
//!
//! The leader awards all tasks of a team together, or none. A bid cannot say how long the other robots would wait, so
//! the team goes to the planned robots if all of them bid, and to the cheapest bidders otherwise. For the same reason,
//! a task that the plan has fitted between teams is awarded without bids.
//!
//! ## The estimate of time
//! Under traffic control, the leader's estimate has four parts:
//!
//! - One factor for the whole fleet covers stops, turns and making way. It comes from about the last 128 trips.
//! - Detours lead around closures, robots that will not move, and bottlenecks with long waits.
//! - The wait at a stop is the longest present wait there, or the mean of about the last minute if that is longer.
//! - The wait at a door, lift, zone or single lane on the path is its mean wait, taken anew each minute.
//!
//! A wait counts in steps of 5 s, up to 300 s. It costs as much as driving for that long, also in energy, since a
//! waiting robot may have to make way. The leader measures the paths to 48 places: up to 12 chargers, and the stops of
//! tasks and of requested estimates. The path to any other place counts as the path to the nearest measured place,
//! without the wait at that stop.
//!
//! While more tasks wait than the routes can take, the leader adds up the work that the routes bring to each station.
//! If a station is booked beyond a task's end, that wait adds to the task's cost, as do the waits between the task's
//! stops. A task that was planned before a queue formed competes with the other tasks again, and a robot gets it only
//! as one of its next two. Robots return to a bottleneck when their shorter work is done, or when the tasks there have
//! aged.
//!
//! ## Overruns and own prices
//! If a fall or a safety check breaks off the work at a stop, its time counts anew when the robot may go on. A robot
//! that cannot move also loses the task that it drives to, but only if it has not begun the task and another robot can
//! do it. Charging is judged by the level of the battery, and not by the time.
//!
//! Before the leader plans a task, it asks the robots that have prices of their own, and waits as long as for bids.
//! After each `reoffer` it checks eight of a robot's prices, and goes on while it finds changes. A robot that chooses
//! for itself prices a task when it first sees it. If it adds anything, it claims the task only when that task is its
//! next, so that other robots can outbid it.
//!
//! ## Robots that choose for themselves
//! A robot prices at most 256 open tasks. It prefers urgent tasks, and then tasks that are near by straight lines. If
//! it can take none of them, it prices the remaining tasks in turn. Tasks that begin at a `Place::Site` have no
//! straight line, so the robot prices them all. The bids of a robot that is silent for `absence` do not count. A robot
//! claims its task of a team only when the team's other tasks have robots too.
//!
//! Under `hybrid`, a robot claims all the tasks that the leader advises. It orders its tasks by itself, and with only
//! two tasks it would always drive to the nearer one. Where the plan lets a task pass an older one, the leader also
//! tells the robot how urgent that task counts. An idle robot leaves a team alone until the leader has handed it out,
//! or until the robot has had no work for `team_there`. Otherwise it would wait for robots that are following other
//! advice.
//!
//! In a large fleet, a task is first on the shortlists of a few robots nearby, and then of more and more idle robots. A
//! robot sends its bundle to up to 32 rivals, whose shortlists overlap with its own.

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
