//! `solve`, installed with the programs of a site.

use fleet_simulator::solve;

fn main() -> std::process::ExitCode {
    fleet_deploy::cli::matches(solve::command());
    solve::main()
}
