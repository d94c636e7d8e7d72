//! `demo`: three orchestrators and robots as processes on this machine, and tasks for them.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::{demo, exit, say};

/// Three orchestrators and robots as processes on this machine, and tasks for them
#[derive(Parser)]
#[command(name = "demo", version)]
struct Program {
    #[command(flatten)]
    demo: demo::Args,
    #[command(flatten)]
    say: say::Options,
}

fn main() -> ExitCode {
    let args: Program = fleet_deploy::cli::parse("demo");
    say::choose(&args.say);
    exit(demo::run(&args.demo))
}
