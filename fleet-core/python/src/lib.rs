//! The native part of the Python package `fleet_core`. `fleet_core/_native.pyi` has its types and their docs.
//!
//! The Python files check and convert what users pass. This crate calls the code of the programs `solve` and `simulate`.

mod allocator;
mod problem;
mod shared;
mod simulation;
mod view;

use pyo3::prelude::*;

#[pymodule]
#[pyo3(name = "_native")]
fn native(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add_class::<problem::Problem>()?;
    module.add_class::<simulation::Simulation>()?;
    module.add_class::<simulation::Outcome>()?;
    module.add_class::<view::View>()?;
    module.add_class::<view::OpenTask>()?;
    module.add_class::<view::Candidate>()?;
    module.add("__version__", env!("CARGO_PKG_VERSION"))
}
