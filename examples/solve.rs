//! `solve`, built without Zenoh. The code is in the package `fleet-simulator`, so that `fleet-deploy` can install it too.

fn main() -> std::process::ExitCode {
    fleet_simulator::solve::main()
}
