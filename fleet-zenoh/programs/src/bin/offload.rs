//! `offload`: an example service for edge servers and clouds, and the robot's end of it.

use std::process::ExitCode;

use fleet_deploy::{cli, exit, offload};

fn main() -> ExitCode {
    exit(offload::run(&cli::parse("offload")))
}
