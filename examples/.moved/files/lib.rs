//! Re-exports the package in `fleet-core/files`.

pub use moved::*;
