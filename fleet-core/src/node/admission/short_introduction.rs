//! An introduction with a hash in place of the shared settings, which are most of its bytes.

use alloc::vec::Vec;

use crate::agreement;
use crate::ids::scramble_bytes;
use crate::message::{Introduction, Setting};

fn shared(settings: &[Setting]) -> Vec<Setting> {
    settings
        .iter()
        .filter(|it| agreement::is_shared(it))
        .cloned()
        .collect()
}

fn hash_of(shared: &[Setting]) -> [u8; 8] {
    scramble_bytes(&crate::bytes::encode(&shared)).to_le_bytes()
}

/// Whether a node that has told the `other` settings can complete a short introduction with these `own` ones.
pub(super) fn are_alike(own: &[Setting], other: &[Setting]) -> bool {
    let is_shared = |setting: &&Setting| agreement::is_shared(setting);
    own.iter().filter(is_shared).eq(other.iter().filter(is_shared))
}

/// Replaces the shared settings of an `introduction` by their hash.
pub(super) fn shortened(mut introduction: Introduction) -> Introduction {
    introduction.shared = Some(hash_of(&shared(&introduction.settings)));
    introduction
        .settings
        .retain(|setting| !agreement::is_shared(setting));
    introduction
}

/// Returns the whole introduction for a `short` one, if one of the `known` lists has its settings.
pub(super) fn completed(mut short: Introduction, known: [&[Setting]; 2]) -> Option<Introduction> {
    let hash = short.shared.take()?;
    let mut settings = known.into_iter().map(shared).find(|list| hash_of(list) == hash)?;
    settings.append(&mut short.settings);
    Some(Introduction { settings, ..short })
}
