//! Whether a process may take part in its fleet, what it knows of the other processes, and which calendar they go by.

pub(crate) mod bodies;
pub(crate) mod calendar;
pub(crate) mod clocks;
pub(crate) mod gate;
pub(crate) mod introduce;
pub(crate) mod pause;
pub(crate) mod process;
pub(crate) mod register;
pub(crate) mod short_introduction;
