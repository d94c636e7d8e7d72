//! The rules by which robots move, and how much work the planner does.

/// How closely robots may follow each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Spacing {
    /// A robot holds its whole lane for the step, and no two robots hold conflicting floor. So nobody enters a vertex
    /// in the step in which another robot leaves it.
    Gaps,
    /// A robot may also enter the vertex that another one leaves, if its start is clear of the other's lane and the
    /// other's end is clear of its own lane. Moves never form a ring.
    Following,
    /// As `Following`, and moves may form a ring, in which each robot follows the next.
    Rings,
}

/// The settings of a [`Planner`](super::Planner).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannerSettings {
    pub(super) robots: usize,
    pub(super) turns: bool,
    pub(super) spacing: Spacing,
    pub(super) effort: u32,
    pub(super) guidance: bool,
    pub(super) seed: u64,
    pub(super) cache_bytes: usize,
    /// Whether the moves are for bodies in a jam. Those wait where others would drive back and forth, and get help sooner.
    pub(in crate::movement) is_for_grants: bool,
    /// For storms: only the escort moves robots.
    pub(in crate::movement) is_lame: bool,
}

impl PlannerSettings {
    /// The effort of new settings.
    pub const DEFAULT_EFFORT: u32 = 3;
    /// The greatest effort that a planner accepts.
    pub const MAX_EFFORT: u32 = 10_000;

    /// Creates the settings for about this many robots: a quarter turn costs a step, and robots keep
    /// [gaps](Spacing::Gaps). The count only sets the strength of the guidance.
    pub fn new(robots: usize) -> Self {
        PlannerSettings {
            robots,
            turns: true,
            spacing: Spacing::Gaps,
            effort: Self::DEFAULT_EFFORT,
            guidance: true,
            seed: 0,
            cache_bytes: 256 << 20,
            is_for_grants: false,
            is_lame: false,
        }
    }

    /// Sets whether a quarter turn costs a step. If not, a robot takes any lane at once.
    #[must_use]
    pub fn with_turns(mut self, cost_a_step: bool) -> Self {
        self.turns = cost_a_step;
        self
    }

    /// Sets how closely robots may follow each other.
    #[must_use]
    pub fn with_spacing(mut self, spacing: Spacing) -> Self {
        self.spacing = spacing;
        self
    }

    /// Sets the work of the local search: in each step it looks at up to 100 times `effort` windows for each robot.
    /// With 0 there is no search.
    #[must_use]
    pub fn with_effort(mut self, effort: u32) -> Self {
        self.effort = effort;
        self
    }

    /// Sets whether lanes have a price for oncoming robots. If not, all robots prefer their shortest ways.
    #[must_use]
    pub fn with_guidance(mut self, guidance: bool) -> Self {
        self.guidance = guidance;
        self
    }

    /// Sets the number that all chance comes from. It is 0 in new settings.
    #[must_use]
    pub fn with_seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self
    }

    /// Sets the memory for distances to goals, 256 MiB in new settings. If that is too little for the whole map, each
    /// robot keeps only the distances near its way, which is slower and gives other moves. Each robot gets at least 5 KiB.
    #[must_use]
    pub fn with_cache_bytes(mut self, bytes: usize) -> Self {
        self.cache_bytes = bytes;
        self
    }
}
