//! Logs the robots that are kept out because of their bodies, and notes in the data folder that the fleet has real ones.
//!
//! After a restart of the whole site, a simulated robot is ready long before the real ones. Without the note, it would
//! have their tasks to itself until then.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use fleet_core::output::Outside;
use fleet_core::{NodeId, RobotId};
use fleet_zenoh::Handle;
use tracing::error;

use crate::setup::Settings;
use crate::{names, say};

/// The time between two looks at the node.
const LOOK: Duration = Duration::from_millis(500);

/// Whether the fleet has real bodies, and who is kept out.
type Look = (bool, BTreeMap<RobotId, Outside>);

/// The file that exists once the orchestrator `id` has heard a robot with a real body.
pub(super) fn note(settings: &Settings, id: NodeId) -> PathBuf {
    settings.data.join(format!("{}.real-bodies", names::node(id)))
}

pub(super) struct Keeper {
    /// The note, until it is written.
    unwritten: Option<PathBuf>,
    logged: BTreeMap<RobotId, Outside>,
    /// The node's thread must not wait for the log or the disk.
    looks: (Sender<Look>, Receiver<Look>),
    looked: Instant,
}

impl Keeper {
    pub(super) fn new(settings: &Settings, id: NodeId) -> Self {
        Keeper {
            unwritten: Some(note(settings, id)).filter(|note| !note.exists()),
            logged: BTreeMap::new(),
            looks: channel(),
            looked: Instant::now(),
        }
    }

    /// Call this often.
    pub(super) fn keep(&mut self, node: &Handle) {
        for (has_real, kept_out) in self.looks.1.try_iter() {
            // If the disk fails, the journal says so, and the next look tries again.
            self.unwritten
                .take_if(|note| has_real && fleet_files::durable::replace(note, "").is_ok());
            for (robot, why) in &kept_out {
                if self.logged.get(robot) != Some(why) {
                    error!("{}", say::kept_out(&names::robot(*robot), why));
                }
            }
            self.logged = kept_out;
        }
        if self.looked.elapsed() < LOOK {
            return;
        }
        self.looked = Instant::now();
        let looks = self.looks.0.clone();
        // A node that is too busy now catches up at the next look.
        let _ = node.post(move |turn| {
            let kept_out = turn.node.bodies_kept_out(turn.now).collect();
            let _ = looks.send((turn.node.has_real_bodies(), kept_out));
        });
    }
}
