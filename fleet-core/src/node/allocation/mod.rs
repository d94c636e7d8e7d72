//! What a node adds to the allocation of tasks: the strategy in use, and the news between robots and their leader.

pub(crate) mod briefing;
pub(crate) mod cut_off;
pub(crate) mod estimates;
pub(crate) mod follow;
pub(crate) mod jobs;
pub(crate) mod mode;
pub(crate) mod prices;
pub(crate) mod progress;
pub(crate) mod regime;
