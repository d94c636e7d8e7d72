//! `fleetctl`: submits tasks, lists, watches, cancels, drains, explains.

use std::process::ExitCode;

use fleet_deploy::ctl::{Args, run};

fn main() -> ExitCode {
    match run(&fleet_deploy::cli::parse::<Args>("fleetctl")) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("error: {failure}");
            ExitCode::from(failure.code())
        }
    }
}
