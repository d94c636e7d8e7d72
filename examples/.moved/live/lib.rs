//! Re-exports the package in `fleet-core/live`.

pub use moved::*;
