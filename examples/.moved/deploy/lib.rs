//! Re-exports the package in `fleet-zenoh/programs`.

pub use moved::*;
