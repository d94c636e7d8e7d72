//! What an orchestrator does while the halt of a restore holds, and when it ends.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::movement::FloorOrder;
use fleet_core::{Node, RobotId, Time, Turn};
use fleet_zenoh::Handle;

use super::halt::halts;
use super::robots;

/// The time between two looks at the node.
const LOOK: Duration = Duration::from_millis(250);
/// For this long, the end of the halt counts as a person's word that each robot on the floor reports.
const CHECKED: Duration = Duration::from_secs(30);

/// Stores the robots of the copy, and starts traffic control again when a person has ended the halt.
pub(crate) struct Keeper {
    looked: Instant,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    robots: BTreeSet<RobotId>,
    /// When the halt was last seen in force. `None` once the site has gone on.
    halted: Option<Time>,
}

impl Keeper {
    /// Call this before `node` hears a robot.
    pub(crate) fn new(node: &Node, now: Time) -> Self {
        let state = halts(node).first().map(|_| State {
            robots: robots::known(node, now),
            halted: Some(now),
        });
        Keeper {
            looked: Instant::now(),
            state: Arc::new(Mutex::new(state.unwrap_or_default())),
        }
    }

    /// Call this often.
    pub(crate) fn keep(&mut self, node: &Handle) {
        if self.looked.elapsed() >= LOOK {
            self.looked = Instant::now();
            let state = self.state.clone();
            // What fails now is tried again at the next look.
            let _ = node.post(move |turn| state.lock().unwrap_or_else(PoisonError::into_inner).look(turn));
        }
    }
}

impl State {
    fn look(&mut self, turn: &mut Turn<'_>) {
        if !halts(turn.node).is_empty() {
            self.halted = Some(turn.now);
            robots::store(&self.robots, turn);
        } else if let Some(halted) = self.halted
            && (turn.now.since(halted) > CHECKED || start_traffic(turn))
        {
            *self = State::default();
        }
    }
}

/// Starts a table that waits for a person, if it has the place of each robot that reports. Returns whether that is over.
fn start_traffic(turn: &mut Turn<'_>) -> bool {
    let floor = turn.node.floor(turn.now);
    let Some(floor) = floor.filter(|floor| !floor.is_started && floor.expected.is_none()) else {
        return true;
    };
    let holds = |robot| floor.holders.iter().any(|holder| holder.robot == robot);
    let has_all = turn
        .node
        .members()
        .all(|member| !member.is_alive() || holds(member.robot().id()));
    if has_all && !floor.holders.is_empty() && floor.refused.is_empty() && turn.leads() {
        let _ = turn.order_floor(FloorOrder::Start);
    }
    false
}
