//! Why the body must not move, and when the node is asked about that again.

use core::time::Duration;

use super::query::{Reply, Standstill};
use crate::health::{Level, Status};
use crate::time::Time;

/// How often the node learns pose and battery of an idle body.
pub(super) const TELL: Duration = Duration::from_millis(250);
/// The component of a body's health that decides whether the body may move.
pub(super) const SAFETY: &str = "safety";

#[derive(Debug, Default)]
pub(super) struct Doubts {
    /// Why the node's last reply allows no motion.
    doubt: Option<Standstill>,
    /// Whether the body's last reading of [`SAFETY`] was an error, or said that there is no reading.
    is_unsafe: bool,
    /// Whether an invalid pose has kept the robot from taking tasks.
    is_suspended: bool,
    /// The hash of a new map, until the node has it.
    map: Option<u64>,
    next_tell: Time,
}

impl Doubts {
    pub(super) const fn get(&self) -> Option<Standstill> {
        self.doubt
    }

    /// Returns the doubt before.
    pub(super) const fn set(&mut self, doubt: Option<Standstill>) -> Option<Standstill> {
        core::mem::replace(&mut self.doubt, doubt)
    }

    pub(super) const fn is_unsafe(&self) -> bool {
        self.is_unsafe
    }

    pub(super) const fn is_suspended(&self) -> bool {
        self.is_suspended
    }

    pub(super) const fn new_map(&self) -> Option<u64> {
        self.map
    }

    pub(super) fn read(&mut self, now: Time, readings: &[Status]) {
        if let Some(safety) = readings.iter().rfind(|status| status.name == SAFETY)
            && self.is_unsafe != (safety.level >= Level::Error)
        {
            (self.is_unsafe, self.next_tell) = (!self.is_unsafe, now);
        }
    }

    pub(super) const fn set_map(&mut self, now: Time, hash: u64) {
        (self.map, self.next_tell) = (Some(hash), now);
    }

    pub(super) const fn ask_at(&mut self, now: Time) {
        self.next_tell = now;
    }

    pub(super) fn is_due(&self, now: Time) -> bool {
        now >= self.next_tell
    }

    pub(super) fn note_reply(&mut self, now: Time, reply: &Reply) {
        (self.map, self.is_suspended, self.next_tell) = (None, reply.is_suspended, now + TELL);
    }

    /// The node has not answered a query. That may still run, and suspend the robot unless it `has_pose`.
    pub(super) const fn note_silence(&mut self, has_pose: bool) {
        self.is_suspended |= !has_pose;
    }
}
