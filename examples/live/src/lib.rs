//! The HTTP server of the programs.

pub mod http;
