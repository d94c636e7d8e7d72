//! Numbers and places, as short as the page needs them.

use fleet_core::Place;

pub(super) fn rounded(number: f64) -> f64 {
    (number * 100.0).round() / 100.0
}

/// A place to the centimetre. A numbered place has no position.
pub(crate) fn position(place: Place) -> Option<[f64; 2]> {
    place.point().map(|point| [point.x(), point.y()].map(rounded))
}
