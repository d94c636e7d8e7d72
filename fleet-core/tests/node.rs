//! How nodes behave, step by step, over a network without faults but those that a test asks for.

#[path = "node/alone.rs"]
mod alone;
#[path = "node/auction.rs"]
mod auction;
#[path = "node/awards.rs"]
mod awards;
#[path = "node/backlog.rs"]
mod backlog;
#[path = "node/bandwidth.rs"]
mod bandwidth;
#[path = "node/calendar.rs"]
mod calendar;
#[path = "node/chaos.rs"]
mod chaos;
#[path = "node/choice.rs"]
mod choice;
#[path = "node/commands.rs"]
mod commands;
#[path = "node/cycle.rs"]
mod cycle;
#[path = "node/distributed.rs"]
mod distributed;
#[path = "node/drops.rs"]
mod drops;
#[path = "node/failures.rs"]
mod failures;
#[path = "node/fleet.rs"]
mod fleet;
mod formats;
#[path = "node/halts.rs"]
mod halts;
#[path = "node/health.rs"]
mod health;
#[path = "node/hearing.rs"]
mod hearing;
#[path = "node/hybrid.rs"]
mod hybrid;
#[path = "node/life.rs"]
mod life;
#[path = "node/limits.rs"]
mod limits;
#[path = "node/loss.rs"]
mod loss;
#[path = "node/modes.rs"]
mod modes;
#[path = "node/orders.rs"]
mod orders;
#[path = "node/ownership.rs"]
mod ownership;
#[path = "node/plan.rs"]
mod plan;
#[path = "node/recurring.rs"]
mod recurring;
#[path = "node/regimes.rs"]
mod regimes;
#[path = "node/replicas.rs"]
mod replicas;
#[path = "node/restart.rs"]
mod restart;
#[path = "node/scheduler.rs"]
mod scheduler;
#[path = "node/shortlists.rs"]
mod shortlists;
#[path = "node/teams.rs"]
mod teams;
#[path = "node/turns.rs"]
mod turns;
#[path = "node/upgrade.rs"]
mod upgrade;
#[path = "node/waiting.rs"]
mod waiting;
#[path = "node/witnesses.rs"]
mod witnesses;
#[path = "node/work.rs"]
mod work;
