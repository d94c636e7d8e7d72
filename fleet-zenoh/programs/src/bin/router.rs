//! `router`: forwards messages.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::cli::{self, ServiceArgs};
use fleet_deploy::{exit, router};

const EXAMPLES: &str = "\
Examples:
  router --listen quic/0.0.0.0:7447 --certs certs/hall            for the programs of one site
  router --config router.toml --connect quic/site-1:7447   linked to the router of another site";

/// Forwards messages between programs that have no direct link, at one site and between sites
#[derive(Parser)]
#[command(version, mut_args = cli::list_only(&["config", "fleet", "connect", "listen", "certs", "trusted-network"]))]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
struct Args {
    #[command(flatten)]
    service: ServiceArgs,
}

fn main() -> ExitCode {
    let args: Args = cli::parse("router");
    args.service.choose_log();
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let settings = args.service.read()?;
    let stop = args.service.stop_flag()?;
    router::serve(&settings, &stop)
}
