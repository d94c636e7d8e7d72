//! The promises L7 and M2: how many frames a fleet may send, and how long ones.

use super::happening::Happening;
use super::mishap::Trouble;
use crate::config::Config;
use crate::ids::NodeId;
use crate::ledger::Phase;
use crate::node::link::pieces::{self, Piece};
use crate::output::Event;
use crate::regime::{Mode, Strategy};
use crate::sorted::SortedSet;
use crate::time::Time;
use crate::wire;

#[derive(Default)]
pub(super) struct FrameBudget {
    frames: u64,
    /// How often a task was for sale again: a node saw it opened again, or nobody took it.
    again: u64,
    per_second: f64,
    per_auction: f64,
    /// The robots of a centralized fleet that choose for themselves, and the frames a second that each may add.
    choosers: SortedSet<NodeId>,
    per_chooser: f64,
    /// The frames that the time until `looked` allows.
    allowed: f64,
    looked: Time,
    longest: usize,
    /// The length of a frame beyond that.
    pub(super) too_long: Option<usize>,
}

impl FrameBudget {
    pub(super) fn new(config: &Config, robots: usize) -> Self {
        let (robots, witnesses) = (robots as f64, config.witnesses.len() as f64);
        let pace = 1.0 / config.retry.as_secs_f64() + 1.0;
        // A node that chooses hears the signs of all others, may ask and be answered, and passes on each change of each
        // bundle. In a centralized fleet that counts only for robots that have fallen back, and only meanwhile.
        let (nodes, per_chooser) = match config.strategy {
            Strategy::Centralized => (0.0, (robots + witnesses) * pace),
            _ => (robots + witnesses, 0.0),
        };
        // Each robot asks each witness at its faster pace, introduces itself, and is answered. Each witness tells each
        // other one of itself, and is answered.
        let per_second =
            (robots * witnesses * 3.0 + witnesses * witnesses * 4.0 + nodes * nodes * 4.0) * pace;
        FrameBudget {
            per_second,
            per_auction: robots * 40.0 * witnesses + 60.0 * witnesses * witnesses + nodes * nodes * 4.0,
            per_chooser,
            allowed: per_second,
            longest: config.limits.frame,
            ..FrameBudget::default()
        }
    }

    pub(super) fn observe(&mut self, happening: &Happening<'_>) {
        match happening {
            Happening::Sent { frame, .. } => {
                self.frames += u64::from(!is_later_piece(frame));
                self.too_long = self
                    .too_long
                    .or(Some(frame.len()).filter(|length| *length > self.longest));
            }
            Happening::Trouble {
                node,
                what: Trouble::Crash { .. },
                ..
            } => drop(self.choosers.remove(node)),
            Happening::Event { node, event } => match event {
                Event::Task {
                    phase: Phase::Open, ..
                }
                | Event::Unsold { .. } => self.again += 1,
                Event::Mode {
                    now: Mode::Centralized,
                    ..
                } => drop(self.choosers.remove(node)),
                Event::Mode { .. } => drop(self.choosers.insert(*node)),
                _ => {}
            },
            _ => {}
        }
    }

    /// Checks the frames that a fleet with this many `tasks` has sent until `now`.
    pub(super) fn check(&mut self, now: Time, tasks: usize) -> Result<(), String> {
        let seconds = now.since(std::mem::replace(&mut self.looked, now)).as_secs_f64();
        self.allowed += seconds * (self.per_second + self.choosers.len() as f64 * self.per_chooser);
        let bound = self.allowed + self.per_auction * (tasks as f64 + self.again as f64);
        match self.frames as f64 > bound {
            true => Err(format!("{} frames, bound {bound}", self.frames)),
            false => Ok(()),
        }
    }
}

/// The pieces of a message count as one frame.
fn is_later_piece(frame: &[u8]) -> bool {
    wire::extension(frame) == Some(pieces::KIND)
        && wire::decode_extension(frame, usize::MAX).is_ok_and(|piece: Piece| piece.number > 0)
}
