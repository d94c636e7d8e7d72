//! An introduction with a hash in place of the shared settings, which are most of its bytes.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::agreement;
use crate::ids::scramble_bytes;
use crate::message::{Introduction, Setting};

/// The kind of the frames.
pub(crate) const KIND: u8 = 84;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Short {
    hash: [u8; 8],
    rest: Introduction,
}

fn shared(settings: &[Setting]) -> Vec<Setting> {
    settings
        .iter()
        .filter(|it| agreement::is_shared(it))
        .cloned()
        .collect()
}

fn hash_of(shared: &[Setting]) -> [u8; 8] {
    scramble_bytes(&agreement::encode(&shared)).to_le_bytes()
}

/// Whether a node that has told the `other` settings can complete a short introduction with these `own` ones.
pub(super) fn are_alike(own: &[Setting], other: &[Setting]) -> bool {
    let is_shared = |setting: &&Setting| agreement::is_shared(setting);
    own.iter().filter(is_shared).eq(other.iter().filter(is_shared))
}

impl Short {
    pub(crate) fn of(mut rest: Introduction) -> Self {
        let hash = hash_of(&shared(&rest.settings));
        rest.settings.retain(|setting| !agreement::is_shared(setting));
        Short { hash, rest }
    }

    /// The whole introduction, if one of the `known` lists has the settings.
    pub(crate) fn completed(mut self, known: [&[Setting]; 2]) -> Option<Introduction> {
        let mut lists = known.into_iter().map(shared);
        let mut settings = lists.find(|list| hash_of(list) == self.hash)?;
        settings.append(&mut self.rest.settings);
        Some(Introduction {
            settings,
            ..self.rest
        })
    }
}
