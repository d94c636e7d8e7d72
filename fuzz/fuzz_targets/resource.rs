//! Witnesses and robots survive any messages about resources. No witness has two holders for a slot.
#![no_main]

use std::collections::BTreeSet;
use std::time::Duration;

use fleet_core::resource::Grant;
use fleet_core::{Euclidean, Node, Place, Pose, Priority, Time};
use fleet_fuzz::Input;
use fleet_fuzz::cluster::{Part, run};
use libfuzzer_sys::fuzz_target;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
enum Message {
    Request(Request),
    Answer(Ticket, Answer),
    Release(Ticket),
    AskEpochBound {
        boot: u32,
        remembers: bool,
    },
    EpochBound {
        boot: u32,
        remembers: bool,
        highest: u64,
    },
    Chargers {
        waits: Vec<Duration>,
        filling: Option<Duration>,
    },
}

/// The process, its restart count, and the number of the request.
type Ticket = (u64, u32, u64);

#[derive(Serialize, Deserialize)]
struct Request {
    ticket: Ticket,
    sent: Time,
    age: Duration,
    priority: Priority,
    watched: Option<String>,
    connected: bool,
    epoch_bound: u64,
    stage: Stage,
}

#[derive(Serialize, Deserialize)]
enum Stage {
    Waiting(Need),
    Claiming(Grant),
    Holding(Grant),
}

#[derive(Serialize, Deserialize)]
enum Need {
    All(Vec<String>),
    Any(Vec<String>),
}

#[derive(Serialize, Deserialize)]
enum Answer {
    Heard,
    Offer(Grant),
    Granted(Time),
    Stale(u64),
    Released,
    Forecast(Duration),
}

struct Resources;

impl Part for Resources {
    const KIND: u8 = 64;
    /// With the sender's edition of the witnesses.
    type Message = (u32, Message);

    fn message(input: &mut Input<'_>) -> Option<(u32, Message)> {
        // Nodes ignore the messages of other editions, so those are to be few.
        Some((1 + u32::from(input.byte()? / 240), input.value()?))
    }

    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()> {
        let travel = &mut Euclidean;
        let mut turn = node.turn(now, travel);
        let (what, number) = (input.byte()?, input.byte()?);
        let place = Place::at(f64::from(number % 32), 0.0);
        match what % 5 {
            0 => {
                let (robot, resource): (String, String) = input.value()?;
                turn.hold_for(&robot, &resource, Duration::from_secs(number.into()))
                    .ok()
            }
            1 => turn.moved(Pose::new(place, 0.0)).ok(),
            2 => turn.charged(f64::from(number) / 255.0).ok(),
            what => {
                turn.next_move((what == 3).then_some(place));
                Some(())
            }
        }
    }

    fn check(node: &Node, now: Time) {
        let mut requests = 0;
        for usage in node.resource_usage(now) {
            let mut slots = BTreeSet::new();
            for (slot, _) in usage.holders.iter().filter_map(|holder| holder.slot) {
                assert!(slot < usage.resource.capacity && slots.insert(slot), "{usage:?}");
            }
            requests = requests.max(slots.len() + usage.waiting.len());
        }
        assert!(requests <= 2 * node.config().limits.robots);
    }
}

fuzz_target!(|bytes: &[u8]| run::<Resources>(bytes));
