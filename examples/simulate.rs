//! `simulate`, built without Zenoh. The code is in the package `fleet-simulator`, so that `fleet-deploy` can install it too.

// A large fleet makes many small allocations. This allocator serves them faster, and takes more memory.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    fleet_simulator::simulate::main()
}
