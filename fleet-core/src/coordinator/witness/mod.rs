//! What every witness does, under all strategies.
//!
//! It takes in what people, robots, other witnesses and traffic control say, and acts on the changes of its ledger. The one that
//! leads also tells robots what they must know. Who should do a task is left to [planning](super::planning) and the
//! [market](super::market), or to the robots.
//!
//! | files | what they do |
//! |---|---|
//! | `tasks`, `team`, `services`, `condition`, `reach`, `floor`, `chargers`, `inheritance`, `shares`, `prices` | what is known of tasks, teams and robots |
//! | `intake`, `changes`, `orders`, `claims`, `commitments`, `recall`, `surveys` | the inputs: what people, robots, other witnesses and traffic control say |
//! | `follow`, `passed_over`, `losses`, `endings` | what follows from changes of the ledger, and from the market's news |
//! | `post`, `shortlists`, `audience`, `briefings` | what robots are told of tasks and of the floor |
//! | `trouble`, `holdups` | detours and queues on the floor, and what they mean for tasks and robots |
//! | `progress` | robots that are overdue, and when the robots of a team will meet |
//! | `reconsider` | what follows when a robot can do other tasks than before |
//! | `estimates` | who is asked about a task that is not submitted |
//! | `waiting`, `ranges` | why a task waits, and whether no charge allows it |

mod audience;
pub(super) mod briefings;
mod changes;
pub(super) mod chargers;
mod claims;
mod commitments;
mod condition;
mod endings;
mod estimates;
pub(super) mod floor;
mod follow;
mod holdups;
pub(super) mod inheritance;
pub(super) mod intake;
mod losses;
mod orders;
mod passed_over;
pub(super) mod post;
pub(super) mod prices;
mod progress;
pub(super) mod ranges;
pub(crate) mod reach;
pub(super) mod recall;
mod reconsider;
pub(super) mod services;
pub(super) mod shares;
pub(super) mod shortlists;
mod surveys;
pub(super) mod tasks;
mod team;
pub(super) mod trouble;
mod waiting;
