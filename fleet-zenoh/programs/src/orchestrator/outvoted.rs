//! When a new orchestrator yields to a fleet that has another reading of the map.

use std::time::{Duration, Instant};

/// How long an orchestrator is kept out before it yields. The first one to answer may be the odd one out.
const PATIENCE: Duration = Duration::from_secs(2);
/// How long the node may take to say why it is kept out.
pub(super) const ANSWER: Duration = Duration::from_secs(1);

/// Since when the other orchestrators have kept this one out without a break.
#[derive(Default)]
pub(super) struct Outvoted(Option<Instant>);

impl Outvoted {
    /// Notes whether the orchestrator is outvoted now. Returns whether it must yield.
    pub(super) fn must_yield(&mut self, is_outvoted: bool) -> bool {
        self.0 = is_outvoted.then(|| self.0.unwrap_or_else(Instant::now));
        self.0.is_some_and(|since| since.elapsed() >= PATIENCE)
    }
}
