//! The tests of `fleet-core`, but for its model checks, as one program: each further program would have to be linked, and would run after the others.

mod allocators;
mod alone;
mod assignment;
mod auction;
mod awards;
mod canaries;
mod change;
mod chargers;
mod clocks;
mod common;
mod computing;
mod consensus;
mod domain;
mod drive;
#[path = "shared/effort.rs"]
mod effort;
mod energy;
mod exchange;
mod formats;
mod improve;
mod inheritance;
mod join;
mod journal;
mod ledger;
#[path = "shared/left_out.rs"]
mod left_out;
mod line;
mod loads;
mod movement;
mod network;
mod node;
mod panics;
mod paths;
mod pattern;
mod pilot;
mod placement;
mod planted;
#[path = "shared/planted_search.rs"]
mod planted_search;
mod precedence;
mod prices;
mod priorities;
mod progress;
mod replan;
mod resources;
mod resume;
mod roadmap;
mod room;
mod routes;
mod schedule;
mod search;
mod search_chargers;
mod search_links;
mod search_long;
mod search_parts;
mod search_reasons;
mod settings;
mod sim;
mod strategies;
mod task_change;
#[path = "shared/testbed.rs"]
mod testbed;
mod top_up;
mod transport;
mod travel;
mod turn;
mod urgency;
mod wire;

const PLANTED_SEEDS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/planted-seeds.txt");

/// Simulations allocate all the time, and are slower with the system's allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
