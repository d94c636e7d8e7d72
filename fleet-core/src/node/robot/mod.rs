//! The robot's side of a node: its bids, its leases, its schedule and its task in hand.
//!
//! Each part keeps its fields to its file. A part uses only parts in the rows below its own. What it needs from a part
//! above, it returns to its caller.
//!
//! | part | job |
//! |---|---|
//! | `role` | takes the calls of the node, and calls the other parts in order |
//! | `bidder`, `offers`, `choose` | get tasks: from a coordinator, or by the robot's own choice |
//! | `heartbeat`, `recall` | tell the witnesses how the robot stands |
//! | `price`, `energy` | say what one more task costs, or why the robot declines it; and when the robot must charge |
//! | `work` | keeps the leases, the plan and the body in step |
//! | `commitments` | what the robot may have done, and what it carries |
//! | `motion`, `news` | what the body was told to do; what the witnesses were told of tasks |
//! | `tasks` | the tasks that the robot claims or owns, with their leases |
//! | `plan`, `charging`, `service` | the schedule; the battery; whether the robot may work |
//! | `progress` | whether the robot is overdue with its work or its drive |
//! | `charge_watch` | whether a charge still rises, and which chargers are faulty |
//! | `own_price` | what the application adds to bids |
//! | `briefed` | what the leader last said of the floor and of inherited urgency |
//! | `trail` | where the robot had a link, and its way back |
//! | `team`, `fences`, `report` | waiting for a team; epochs that are over; the reports of the robot's program |

mod bidder;
mod briefed;
mod charge_watch;
mod charging;
mod choose;
mod commitments;
mod energy;
mod fences;
mod heartbeat;
mod motion;
mod news;
mod offers;
mod own_price;
mod plan;
mod price;
mod progress;
mod recall;
mod report;
mod role;
mod service;
mod tasks;
mod team;
mod trail;
mod work;

pub(super) use charging::is_worthwhile;
pub(super) use heartbeat::Leader;
pub use report::{Report, ReportError};
pub(super) use role::RobotRole;
