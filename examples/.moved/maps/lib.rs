//! Re-exports the package in `fleet-core/maps`.

pub use moved::*;
