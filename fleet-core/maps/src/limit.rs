//! Which robots may take a lane: its graphs or vehicle types, their loads, and the largest body.

use fleet_core::{Ability, limits};
use serde::{Deserialize, Serialize};

/// The most types of robots in a map. Each has a bit.
pub(crate) const TYPES: usize = u64::BITS as usize;

/// By default, a lane is for all robots.
#[derive(Clone, Copy, Default, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Limit {
    /// A bit for each of the layout's types that may take the lane.
    pub(crate) types: Option<u64>,
    /// The bits of those that may not take it while they are empty, and while they are loaded.
    pub(crate) closed: [u64; 2],
    /// The radius of the largest body, in metres.
    pub(crate) radius: Option<f64>,
}

impl Limit {
    pub(crate) const fn of_types(types: u64) -> Self {
        Limit {
            types: Some(types),
            closed: [0; 2],
            radius: None,
        }
    }

    /// For robots that must pass both.
    pub(crate) fn and(self, other: Limit) -> Self {
        Limit {
            types: self.types.into_iter().chain(other.types).reduce(|a, b| a & b),
            closed: [0, 1].map(|load| self.closed[load] | other.closed[load]),
            radius: self.radius.into_iter().chain(other.radius).reduce(f64::min),
        }
    }

    /// For robots that can choose between both.
    pub(crate) fn or(self, other: Limit) -> Self {
        let open = |it: Limit, load: usize| it.types.unwrap_or(u64::MAX) & !it.closed[load];
        Limit {
            types: self.types.zip(other.types).map(|(a, b)| a | b),
            closed: [0, 1].map(|load| {
                (self.closed[load] | other.closed[load]) & !(open(self, load) | open(other, load))
            }),
            radius: self.radius.zip(other.radius).map(|(a, b)| a.max(b)),
        }
    }

    /// Whether the type with this number may take the lane.
    pub(crate) fn allows(self, number: usize) -> bool {
        self.types.is_none_or(|types| types >> number & 1 == 1)
    }

    /// The same for one that `is_loaded` or not.
    pub(crate) fn allows_with(self, number: usize, is_loaded: bool) -> bool {
        self.allows(number) && self.closed[usize::from(is_loaded)] >> number & 1 == 0
    }
}

/// The ability of the robots that a file calls `name`. `kind` is the format's word for such a type.
pub(crate) fn ability(kind: &str, name: &str) -> Ability {
    let mut text = format!("{kind}-");
    for letter in name.chars().take(limits::ABILITY_BYTES) {
        match letter {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '_' | '.' => text.push(letter.to_ascii_lowercase()),
            _ if letter.is_ascii() => text.push('-'),
            // Names in other scripts must stay apart.
            _ => text.push_str(&format!("{:x}", u32::from(letter))),
        }
    }
    text.truncate(limits::ABILITY_BYTES);
    Ability::new(&text).expect("it has only letters that are allowed")
}
