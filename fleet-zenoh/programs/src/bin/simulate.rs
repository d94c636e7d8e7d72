//! `simulate`, installed with the programs of a site.

use fleet_simulator::simulate;

// A large fleet makes many small allocations. This allocator serves them faster, and takes more memory.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    fleet_deploy::cli::matches(simulate::command());
    simulate::main()
}
