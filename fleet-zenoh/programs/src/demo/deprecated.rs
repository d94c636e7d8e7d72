//! The public type of the command line. Users can name all its fields, so it stays as it is.

#![allow(deprecated)]

use std::path::PathBuf;

use clap::Parser;

use super::DemoFlags;
use crate::settings::Common;

/// Three orchestrators and robots as processes on this machine, and tasks for them
#[deprecated(note = "this type gets no new flags: call `demo::main`, or run the program")]
#[derive(Parser, Clone, Debug)]
#[command(name = "demo", version)]
pub struct Args {
    /// The fleet's settings. `size` is the number of robots to start.
    #[command(flatten)]
    pub common: Common,
    /// Tasks that are submitted at once
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub tasks: u32,
    /// Seconds of work at each stop
    #[arg(long, default_value_t = 0.2)]
    pub service: f64,
    /// Metres of a side of the square on which robots and tasks are
    #[arg(long, default_value_t = 30.0)]
    pub side: f64,
    /// Kill the leading orchestrator this many times, and start it again
    #[arg(long, default_value_t = 0, value_name = "TIMES")]
    pub kill_leader: u32,
    /// Meanwhile roll out a bad version, then a good one, and kill the leader during each; 20 robots by default
    ///
    /// More tasks keep coming. The demo fails unless work goes on through both rollouts, and robots finish at least
    /// --tasks tasks during them.
    #[arg(long)]
    pub update: bool,
    /// Seconds after which the demo gives up
    #[arg(long, default_value_t = 300, value_name = "SECONDS")]
    pub limit: u64,
    /// Keep the folder with settings, journals and logs here
    #[arg(long, value_name = "FOLDER")]
    pub keep: Option<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    pub json: bool,
    /// Leave the fleet running when the tasks are done, until it is interrupted
    #[arg(long)]
    pub stay: bool,
    /// Over TLS, with certificates of an authority that is made for it, and rules of access
    #[arg(long)]
    pub tls: bool,
    /// All go by a router; with certificates robots that choose for themselves need one, and have it
    #[arg(long)]
    pub router: bool,
}

impl From<&Args> for DemoFlags {
    fn from(args: &Args) -> Self {
        DemoFlags {
            common: (&args.common).into(),
            tasks: Some(args.tasks),
            service: args.service,
            side: Some(args.side),
            kill_leader: args.kill_leader,
            update: args.update,
            limit: args.limit,
            keep: args.keep.clone(),
            json: args.json,
            details: true,
            stay: args.stay,
            vehicles: 0,
            tls: args.tls,
            router: args.router,
        }
    }
}
