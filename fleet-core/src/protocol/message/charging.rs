//! What the witnesses tell a robot about charging.

use serde::{Deserialize, Serialize};

use crate::orders::ChargeError;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum ChargeMessage {
    /// The order that the witness took at this time of its clock. The time only names the order.
    Order(u64),
    Answer(u64, Result<(), ChargeError>),
    /// A charger is free, and the robot is the emptiest of those that are idle.
    TopUp,
    /// Another robot has more need of the charger that this one holds or waits for.
    GiveWay,
}
