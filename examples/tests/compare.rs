//! The program `compare`: what it prints, what it writes, what it refuses, and that all but times is the same each time.

mod baselines;
mod loads;
mod refusals;
mod results;
mod runs;
#[cfg(unix)]
mod signals;
mod sites;
