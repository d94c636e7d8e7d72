//! What those who help stuck robots see of a step, and how long they wait.

use super::fields::Fields;
use super::graph::Graph;
use super::moves::Mover;

/// Help ends after this many steps in which none of its robots moves.
pub(super) const PATIENCE: u32 = 12;

pub(super) struct Scene<'a> {
    pub(super) graph: &'a Graph,
    pub(super) fields: &'a Fields,
    pub(super) robots: &'a [Mover],
}

impl Scene<'_> {
    /// Whether a robot of this `kind` may not take `lane` now.
    pub(super) fn is_barred(&self, lane: u32, kind: u8) -> bool {
        self.fields.is_barred(self.graph, lane, kind)
    }
}
