//! What a site must not assume: that a robot is simulated, that robots avoid each other, where its data is, who may read
//! that, and which time zone a person means.

mod bodies;
mod data;
mod modes;
mod zones;
