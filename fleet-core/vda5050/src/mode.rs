//! What a vehicle's `operatingMode` allows fleet control to send.

/// The vehicle has not finished its start, and all else in its states may be wrong.
pub(crate) const STARTUP: &str = "STARTUP";

pub(crate) fn is_automatic(mode: &str) -> bool {
    ["AUTOMATIC", "SEMIAUTOMATIC"].contains(&mode)
}

/// Whether a vehicle in this `mode` may be sent the instant `action`.
pub(crate) fn allows(mode: &str, action: &str) -> bool {
    is_automatic(mode) || (mode, action) == ("INTERVENED", "cancelOrder")
}
