//! Bays, doors, lifts, narrow zones, docks and chargers: what only a few robots may use at a time.
//!
//! Name them in [`Config::resources`](crate::Config::resources), or [add them](crate::settings::Change::set_resources)
//! while the fleet works. A robot's program asks
//! [`Node::next_move`](crate::Node::next_move) before it drives. Equipment checks epochs with a [`Fence`].
//!
//! # Protocol
//! 1. A robot sends one request for all that it needs to all witnesses.
//! 2. The leading witness keeps the queue. It offers the robot one numbered [`Slot`] of each resource, and an epoch.
//! 3. The robot claims these slots at all witnesses. A witness grants all or none, and stores its grant first.
//! 4. The grants of a majority are a lease, on the [terms](crate::ledger::LeaseTerms) of tasks.
//! 5. With each grant a witness stores that the robot may be inside. That outlasts the lease. It ends when the robot
//!    reports that it is outside, or when a person [frees](crate::Turn::free_resources) the resource.
//!
//! # Why the promises hold
//! - **R1**, never more holders than capacity. Two majorities share a witness, and a witness grants a slot to one
//!   request at a time. Counting holders would not do: three witnesses that each admit two robots can give three
//!   robots a majority. Offers promise nothing, so two leaders cost only time.
//! - **R2**, each holder of a slot has a higher epoch. That shared witness refuses a new claim unless the epoch is
//!   above all that it has granted for the slot. A witness without memory first learns the highest epoch from the others.
//! - **B2**, never more bodies than capacity. A robot enters only under a lease, so a majority has stored its slot, and
//!   refuses it to others. A witness without memory copies these records before it learns the highest epoch.
//! - **R3**, no deadlock. A robot takes all resources up to the next free floor at once, with its way out of a dead
//!   end. It waits for nothing while it holds them. A robot that holds a charger may wait for its way, but never the
//!   other way round. A robot that stands inside without a lease, and must wait for more, first steps out.
//! - **R4**, bounded waiting. The queue is in the order of asking, with a [`HEAD_START`] for each class of priority.
//!   A request that cannot be served yet keeps later requests from the slots that it needs, unless it waits for a
//!   body that is stuck, or with a task for a charger.
//!
//! # How long a robot waits
//! By R4, a robot waits at most a minute without faults, plus one use and handover by each other robot. There are five
//! exceptions:
//!
//! - A robot that waits behind a stuck robot lets other robots pass. Its bound counts from when the stuck robot has
//!   left.
//! - A robot that needs a charger's place for a task also lets other robots pass.
//! - A robot that already stands on a charger, after a task there, may charge first.
//! - A robot goes to the end of a charger's queue in favour of a robot that cannot wait. Its bound then counts anew.
//! - A robot may prefer to wait for a nearer charger. That adds at most the driving time that it saves.
//!
//! # After a fault
//! When its lease on a resource ends, a robot stops working or charging, and gives its task back. If a robot cannot
//! reach or use a charger, it tries again after 2 to 128 s, at another charger if possible. It stays away for longer
//! from a charger at which its level did not rise.
//!
//! To keep B2, some robots hold resources even without a lease:
//!
//! - A robot that is halted, restarted, unsafe or empty, or that has no path, holds the resources that it stands in.
//! - A robot without a valid pose holds all resources that it may have entered.
//! - A lost robot holds all that it was granted, until it reports where it stands. So does a robot that drives without
//!   traffic control and does not stop by itself.
//!
//! After a lost report, a witness may keep two slots of a resource for one robot, until it has asked the robot which
//! slot it uses. A robot that has restarted inside the resource keeps both slots until it leaves.
//!
//! # When a resource changes
//! A robot obeys an added or changed resource as soon as it has that version of the settings:
//!
//! - A robot whose path leads through the resource brakes, and asks for it. If it was very near, it may roll in.
//! - A robot that stands in the resource holds it, and pauses its work until it has the lease. An idle robot leaves.
//! - A robot that charges there, or drives there to charge, asks for a charger again.
//! - A robot that is new, has restarted or was lost gets no task before it knows the resource.
//! - A robot that does not confirm the change within a `lease` counts as lost until it does. The orchestrators log its
//!   name.
//!
//! When a resource is removed, a robot whose path leads through it goes on without a lease. A robot that charges there,
//! or drives there to charge, asks for another charger.
//!
//! No robot gets a site's first resource until a majority of the orchestrators knows that resource. An orchestrator
//! that was down at that time may have to reach all other orchestrators before it grants leases. If you replace all
//! orchestrators while the site has no resource, and then add a former resource again, its epochs start over.
//!
//! # Plans
//! Witnesses forecast each turn from the queue, and from known or measured holds. A robot gets the charger with the least wait
//! plus drive. A robot that waits with a begun task plans and bids with that delay, and the coordinator plans with it.
//!
//! Each plan keeps the charge for the way to a charger after its last task.
//!
//! While a charger is taken, the leader tells all robots when each charger will be free. A robot whose tasks would leave
//! it below [`charge_below`](crate::Config::charge_below) adds the wait, the drive and the charging to its bid, and to
//! the time at which it is free.
//!
//! # Charging
//! A robot that charges takes only `critical` tasks, and only once it stands at the charger and has the charge for the
//! task. Afterwards it charges again, unless it is nearly full, or has enough charge and finds no free charger.
//!
//! Under traffic control, a robot chooses again when its size, a closure or an immobile robot cuts its charger off. A robot
//! that is still waiting for a charger also chooses again when a path opens. If it gets no floor towards its charger for
//! two minutes, it tries another charger. If it can reach none, it waits for a path and holds no charger. It still takes
//! tasks until it needs to charge.
//!
//! ## Top-ups
//! The leader sends an idle robot to a free charger if the robot is more than 10 percentage points below `charge_to`, and
//! is neither halted nor drained. The robot gives way to a robot that needs the charger, and to an idle robot that is 25
//! points emptier. A robot that is halted on a charger keeps it. Chargers that are not resources get no top-ups, since the
//! fleet does not know whether they are free.
//!
//! ## When chargers are scarce
//! The leader asks whether each waiting robot would still have half of its reserve, and at least 6 %, if every robot ahead
//! of it stayed as long as the present robot has. As long as all would, nobody is disturbed, because each change of robots
//! leaves the charger unused for a moment.
//!
//! When a robot cannot wait, the robots whose batteries would last one and a half times as long make way for it. Such a
//! robot goes to the end of the queue. If it is on the charger, it leaves, and then works or queues again, depending on
//! its level. So that robots do not keep swapping places, a robot first charges for five minutes, or for 30 s if it has
//! already gained 10 points.
//!
//! ## When a charge stops rising
//! A robot whose charge has stopped at 50 % or more takes that level as its limit. For two hours it goes to no charger for
//! more, unless a begun task needs that. Each charge that it needs anyway shows whether the limit still holds. Lowering
//! the robot's `charge_to` ends the warning.
//!
//! Below 50 %, the robot blames the charger. Somebody may repair it, so the robot is willing to try it again after 5
//! minutes, and then after 10, 20 and 40, or sooner if its battery would not last. The warning ends when the robot has
//! charged there, or has not been back for two hours after such a pause.

mod epoch_bound;
mod forecast;
mod guide;
mod message;
mod occupancy;
mod presence;
mod queue;
mod site;
mod table;
mod vacancies;
mod way;

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

pub(crate) use epoch_bound::EpochBound;
pub(crate) use forecast::{BLOCKED, End, FIRST_CHARGE};
pub(crate) use guide::{Guide, Situation};
pub use message::Record;
pub(crate) use message::{Answer, Bookings, KIND, Message, Need, Request, Stage, Stored, Ticket};
pub(crate) use occupancy::{Bounds, Occupancy, Occupant};
pub use presence::PresenceRecord;
pub(crate) use presence::{PRESENCE_KIND, Position, Presence, PresenceMessage, Stall, Stamp};
pub(crate) use queue::Queue;
pub use site::{Kind, MAX_CAPACITY, MAX_RESOURCES, Region, Resource, check};
pub(crate) use site::{chargers, check_name, extend, find};
pub(crate) use table::Table;
#[cfg(feature = "sim")]
pub(crate) use way::Ways;
pub(crate) use way::{is_barred, is_near, is_open};

use crate::ids::NodeId;
use crate::place::Place;
use crate::sorted::SortedMap;

/// A request counts as this much older for each class of [`Priority`](crate::Priority) above the lowest.
pub const HEAD_START: Duration = Duration::from_secs(20);

/// Room for one robot in a resource.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Slot {
    /// The name of the resource.
    pub resource: String,
    /// The number of the slot, from 0 to one less than the capacity of the resource.
    pub number: u32,
}

impl Slot {
    /// Its bit in a set of the slots of its resource.
    pub(crate) fn bit(&self) -> u64 {
        1u64.checked_shl(self.number).unwrap_or(0)
    }
}

/// The slots that a robot holds together.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Grant {
    /// One slot of each resource.
    pub slots: Vec<Slot>,
    /// The epoch of the grant. It is higher than that of every earlier holder of these slots, whatever its
    /// task.
    pub epoch: u64,
}

impl Grant {
    /// Returns the slot of `resource`, if this grant has one.
    pub fn slot(&self, resource: &str) -> Option<&Slot> {
        self.slots.iter().find(|slot| slot.resource == resource)
    }
}

/// What a door or a lift controller checks before it obeys a robot. Store it, so that it outlasts a restart.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Fence(SortedMap<u32, u64>);

impl Fence {
    /// Returns whether to obey the holder of `slot` under `epoch`. `false` once a later holder was admitted.
    pub fn admit(&mut self, slot: u32, epoch: u64) -> bool {
        if slot >= MAX_CAPACITY {
            return false;
        }
        let highest = self.0.entry(slot).or_default();
        *highest = epoch.max(*highest);
        *highest == epoch
    }
}

/// Why a node asks for resources. It has at most one request for each purpose.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Purpose {
    /// The next part of its robot's way.
    Way,
    /// The node's robot must charge.
    Charging,
    /// The node [holds a resource for](crate::Node::hold_for) a robot of another fleet.
    Watched {
        /// The name of that robot.
        robot: String,
        /// The name of the resource.
        resource: String,
    },
}

/// What has become of a request, in [`Event::Resource`](crate::Event::Resource).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Change {
    /// The node waits for all of these resources, or for one of these chargers.
    Waiting(Vec<String>),
    /// The node holds these slots.
    Granted(Grant),
    /// The node neither holds nor waits any more.
    Released,
    /// The lease is running out, or the way to a charger is [forbidden](Move::Forbidden). Unless the lease was for a
    /// watched robot: **stop the robot**, and forget its goal. The node gives the task back, and sends new events for
    /// what comes next.
    Lost,
}

/// What a robot must do next on its way to a goal: the answer of [`Node::next_move`](crate::Node::next_move).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Move {
    /// Drive to the goal. Without a goal, stay.
    Direct,
    /// Drive to this place, and ask again there.
    Via(Place),
    /// Stand still, and ask again soon. The robot waits for resources, or [lacks a path](crate::Node::lacks_path).
    Wait,
    /// The way leads through this resource, which the robot may not use. Report that the task has failed.
    Forbidden(String),
}

/// Why a node does not [free](crate::Turn::free_resources) a resource.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FreeError {
    /// Only witnesses that take part in the fleet free resources.
    #[error("this node is no witness, or has not joined the fleet yet")]
    NotAWitness,
    /// The site has no resource of this name.
    #[error("the site has no resource {0}")]
    Unknown(String),
    /// The witness hears the robot, and believes what it reports.
    #[error("the robot is heard, and reports itself when it has left: move it out, or switch it off first")]
    Heard,
}

/// Who holds a resource and who waits for it, as one witness sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Usage<'a> {
    /// The resource.
    pub resource: &'a Resource,
    /// The holders, oldest request first. Then the robots that stand inside without a lease, or may stand there.
    pub holders: Vec<User>,
    /// The queue, from its head.
    pub waiting: Vec<User>,
}

/// A robot that holds a resource or waits for it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct User {
    /// The node that asks.
    pub node: NodeId,
    /// The name of the watched robot that the node asks for. `None` for its own robot.
    pub watched: Option<String>,
    /// How long the robot has held the resource, or waited.
    pub time: Duration,
    /// The number of the slot and the epoch, for a holder with a lease.
    pub slot: Option<(u32, u64)>,
    /// For a robot that waits: the forecast time until its turn. `None` if it is planned for another charger, cannot
    /// hear the witnesses, or is `blocked`.
    pub turn: Option<Duration>,
    /// Whether the robot waits behind one that [is stuck](crate::Condition::is_stuck), so that nobody knows its turn.
    pub blocked: bool,
}
