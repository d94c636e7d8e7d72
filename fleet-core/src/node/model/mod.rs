//! What the model checks in `tests/models` need of a node's inside: a machine that runs one, and the content of frames.

mod content;
mod machine;
mod world;

pub use content::{Claim, Content, Round};
pub use machine::{Frame, Machine, View, hash};
pub use world::{Carries, Index, Input, LEASE, Step, World, id};
