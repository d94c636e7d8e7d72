//! What all studies share: one runner of cases and seeds, one table, one plot, and the parts of their programs.
//!
//! It is public only for the programs in `benches`, and may change in any build.

mod cli;
mod plot;
mod runner;
mod table;

use std::borrow::Borrow;

pub use crate::distinct::distinct;
pub use crate::program::parallel::{bar, pool};
pub use cli::{Failure, exit_code, number_in, print, up_to, write, write_json};
pub use plot::{Area, Curves, colour, svg};
pub use runner::{Runner, Runs};
pub use table::{Table, decimals};

/// Returns the mean of `values`, if there are any.
pub fn mean(values: impl IntoIterator<Item = impl Borrow<f64>>) -> Option<f64> {
    let values: Vec<f64> = values.into_iter().map(|value| *value.borrow()).collect();
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}
