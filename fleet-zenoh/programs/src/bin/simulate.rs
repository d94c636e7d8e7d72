//! `simulate`, installed with the programs of a site.

use fleet_examples::simulate;

fn main() -> std::process::ExitCode {
    fleet_deploy::cli::matches(simulate::command());
    simulate::main()
}
