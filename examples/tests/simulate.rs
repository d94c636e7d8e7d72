//! The program itself: what it prints and writes, what it refuses, and that it gives the same run again.

mod alone;
mod appointments;
mod cores;
mod corridors;
mod energy;
mod events;
mod figures;
mod ghosts;
mod lanes;
mod large;
mod live;
mod lockstep;
mod operations;
mod options;
mod patterns;
mod prices;
mod problems;
mod refusals;
mod resources;
mod rollout;
mod runs;
#[cfg(unix)]
mod signals;
mod site;
mod sizes;
mod sweep;
mod traffic;
mod vehicles;
