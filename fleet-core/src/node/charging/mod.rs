//! What witnesses tell robots about charging: the orders of people, and the advice of the leader.

pub(crate) mod charge;
pub(crate) mod charger_turns;
pub(crate) mod top_up;
