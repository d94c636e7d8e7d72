//! Why a vehicle is set aside.

use std::fmt;

use crate::ids;
use crate::layout::Layout;
use crate::link::Link;

/// Why a vehicle gets no orders. It gets them again when the cause is gone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trouble {
    is_silence: bool,
    reason: String,
}

impl Trouble {
    pub(crate) const fn new(reason: String) -> Self {
        Trouble {
            is_silence: false,
            reason,
        }
    }

    /// Returns whether the vehicle is out of reach.
    pub const fn is_silence(&self) -> bool {
        self.is_silence
    }

    /// What the link and the vehicle's state show. A pause is no trouble if fleet control `has_paused`.
    pub(crate) fn find(link: &Link, layout: &Layout, has_paused: bool) -> Option<Self> {
        let Some(state) = link.state() else {
            return Some(Trouble {
                is_silence: !link.is_starting(),
                reason: link.silence(),
            });
        };
        let position = layout.position(state);
        let other_map = position
            .as_ref()
            .and_then(|here| Some((&here.map, layout.other_map(here)?)));
        let id_length = link.factsheet.as_ref().and_then(|it| it.id_length);
        let what = if !state.is_automatic() {
            format!("is in the mode {}", state.mode)
        } else if state.has_emergency_stop {
            "has an emergency stop".to_owned()
        } else if let Some(error) = state.error_of_level("FATAL") {
            format!("has a fatal error: {error}")
        } else if state.is_paused && !has_paused {
            "is paused, and not by this program: end the pause at the vehicle".to_owned()
        } else if position.is_none() {
            "does not know its position".to_owned()
        } else if let Some((own, other)) = other_map {
            format!("is on the map {own:?}, but its level of the layout has the mapId {other:?}")
        } else {
            let most = id_length.filter(|most| *most < ids::LENGTH)?;
            format!(
                "takes ids of {most} characters, but those of orders have {}",
                ids::LENGTH
            )
        };
        Some(Trouble::new(format!("the vehicle {what}")))
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}
