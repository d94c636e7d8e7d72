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
    /// Since when the node has been in touch with a majority. Before, its halt may be one that ended long ago.
    in_touch: Option<Time>,
    /// The robots that reported at the last look under the halt. People have left these on the floor.
    present: BTreeSet<RobotId>,
}

impl Keeper {
    /// Call this before `node` hears a robot.
    pub(crate) fn new(node: &Node, now: Time) -> Self {
        let state = halts(node).first().map(|_| State {
            robots: robots::known(node, now),
            ..State::default()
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
            let (node, now) = (&*turn.node, turn.now);
            self.in_touch = (node.is_ready() && node.hears_majority()).then(|| self.in_touch.unwrap_or(now));
            let is_current = self
                .in_touch
                .is_some_and(|since| now.since(since) >= node.config().suspicion);
            self.halted = (is_current || node.config().witnesses.len() == 1).then_some(now);
            let alive = node.members().filter(|member| member.is_alive());
            self.present = alive.map(|member| member.robot().id()).collect();
            robots::store(&self.robots, turn);
        } else if let Some(halted) = self.halted
            && (turn.now.since(halted) > CHECKED || start_traffic(&self.present, turn))
        {
            *self = State::default();
        }
    }
}

/// Starts a table that waits for a person, if it has the place of each robot that reports or was `present`.
/// Returns whether that is over.
fn start_traffic(present: &BTreeSet<RobotId>, turn: &mut Turn<'_>) -> bool {
    let floor = turn.node.floor(turn.now);
    let Some(floor) = floor.filter(|floor| !floor.is_started && floor.expected.is_none()) else {
        return true;
    };
    let holds = |robot| floor.holders.iter().any(|holder| holder.robot == robot);
    let has_all = present.iter().copied().all(holds)
        && turn
            .node
            .members()
            .all(|member| !member.is_alive() || holds(member.robot().id()));
    if has_all && !floor.holders.is_empty() && floor.refused.is_empty() && turn.leads() {
        let _ = turn.order_floor(FloorOrder::Start);
    }
    false
}
