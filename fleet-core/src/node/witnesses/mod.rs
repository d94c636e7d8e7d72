//! Who the witnesses are: which of them are heard, how they are replaced, and which fleet they belong to.

pub(crate) mod absence;
pub(crate) mod disk;
pub(crate) mod handover;
pub(crate) mod hearing;
pub(crate) mod identity;
pub(crate) mod observer;
pub(crate) mod roster;
pub(crate) mod succession;
