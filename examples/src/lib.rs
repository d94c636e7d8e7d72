//! The library of the package `fleet-simulator`, under the paths that it had as a part of this package.

pub use fleet_simulator::{
    events, grants, instances, lockstep, program, readers, report, run, scenario, simulate, solve, warehouse,
};
