//! What searches and runs have in common.

use std::fmt::Display;
use std::time::Duration;

use pyo3::PyErr;
use pyo3::exceptions::PyValueError;

/// How often a search or a run looks for Ctrl-C.
pub(crate) const LOOK: Duration = Duration::from_millis(50);

pub(crate) fn value_error(error: impl Display) -> PyErr {
    PyValueError::new_err(error.to_string())
}
