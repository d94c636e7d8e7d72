//! `solve`, built without Zenoh. The code is in `src/solve`, so that the package `fleet-deploy` can install it too.

fn main() -> std::process::ExitCode {
    fleet_examples::solve::main()
}
