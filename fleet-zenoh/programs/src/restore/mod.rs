//! A site that goes on from a copy of its data stands still until people have checked what the copy cannot know.

mod checks;
mod halt;
mod keeper;
mod robots;

pub(crate) use checks::{checks, print};
pub(crate) use halt::add_halt;
pub(crate) use keeper::Keeper;
