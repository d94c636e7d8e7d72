//! What a witness states in each sign of life: its features, and how fit it is to lead.
//!
//! The statement is one more sum of the [`Digest`], under a scope that earlier builds ignore. So a sign of life that
//! arrives without it is from an earlier build, whatever else the network has lost.

use crate::features::Features;
use crate::message::{Digest, Scope};

/// No part of the tasks has this depth.
const DEPTH: u8 = u8::MAX - 1;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Statement {
    pub(crate) features: Features,
    /// Speaks against its lead: two for each robot that another witness hears and that has not reached this witness for a
    /// while, and one for a slow disk.
    pub(crate) handicap: u32,
    /// A sum over the robots that this witness hears.
    pub(crate) heard: u64,
}

impl Statement {
    pub(crate) fn of(sign: &Digest) -> Option<Self> {
        let (scope, heard) = sign.sums.iter().find(|(scope, _)| scope.depth == DEPTH)?;
        Some(Statement {
            features: Features(scope.prefix as u32),
            handicap: (scope.prefix >> 32) as u32,
            heard: *heard,
        })
    }

    pub(super) fn as_sum(self) -> (Scope, u64) {
        let prefix = u64::from(self.handicap) << 32 | u64::from(self.features.0);
        (Scope { depth: DEPTH, prefix }, self.heard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_format_is_written() {
        let statement = Statement {
            features: Features(0xf),
            handicap: 2,
            heard: 7,
        };
        let (scope, sum) = statement.as_sum();
        assert_eq!((scope.depth, scope.prefix, sum), (254, 0x2_0000_000f, 7));
        assert!(!scope.is_valid());
    }
}
