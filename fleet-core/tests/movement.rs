//! Traffic control in whole fleets.

mod access;
mod bodies;
mod chargers;
mod floor;
mod holdups;
mod jams;
mod nodes;
mod passages;
mod queues;
mod room;
mod spreading;
mod stations;
mod storms;
mod zones;
