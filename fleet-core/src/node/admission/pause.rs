//! What a node concludes if a call comes much later than it has asked for.
//!
//! A node that has not run for a while has heard nobody meanwhile. That is its own pause, and not the silence of others.

use crate::config::Config;
use crate::time::Time;

#[derive(Clone, Default, Debug)]
pub(crate) struct Pauses {
    /// The time of the latest call.
    called: Option<Time>,
    /// When the time ends that the others have got after the latest pause. It stays set until a later call is on time,
    /// so that a node which is always late still finds out who is gone.
    grace: Option<Time>,
}

/// When a node was called last is no part of what it knows, and a call that is too early changes nothing.
impl PartialEq for Pauses {
    fn eq(&self, other: &Self) -> bool {
        self.grace == other.grace
    }
}

impl Eq for Pauses {}

impl core::hash::Hash for Pauses {
    fn hash<H: core::hash::Hasher>(&self, state: &mut H) {
        self.grace.hash(state);
    }
}

impl Pauses {
    /// Notes a call, and returns the time of the call before if time has passed since.
    pub(crate) fn note_call(&mut self, now: Time) -> Option<Time> {
        self.called.replace(now).filter(|before| *before < now)
    }

    /// If the call `is_late`, all that were there `before` get two heartbeats to be heard, since one may just have been missed.
    /// Returns when that time ends, if it begins now.
    pub(crate) fn grant_grace(
        &mut self,
        is_late: bool,
        [before, now]: [Time; 2],
        config: &Config,
    ) -> Option<Time> {
        if !is_late {
            self.grace.take_if(|end| *end <= before);
        } else if self.grace.is_none() {
            self.grace = Some(now + config.suspicion.min(config.heartbeat * 2));
            return self.grace;
        }
        None
    }
}
