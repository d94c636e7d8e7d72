//! Real-time work: locked memory, pinned threads, a real-time priority, and a [`doctor`] that checks the machine.

mod cpus;
pub mod doctor;
mod host;
#[cfg(target_os = "linux")]
mod linux;

use clap::Args;
use clap::builder::BoolishValueParser;
pub use cpus::Cpus;
#[cfg(target_os = "linux")]
use linux::grant;

/// What a program asks of the kernel.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Real time")]
#[non_exhaustive]
pub struct RealTime {
    /// Keep all memory of the program in RAM
    #[arg(long, env = "ROBOT_LOCK_MEMORY", value_parser = BoolishValueParser::new())]
    pub lock_memory: bool,
    /// Run all threads on these CPUs, as 1-3 or 1,3
    #[arg(long, value_name = "LIST", env = "ROBOT_CPUS", global = true)]
    pub cpus: Option<Cpus>,
    /// Run all threads with this real-time priority, 1 to 99; choose less than that of motion control
    #[arg(long, value_name = "PRIORITY", env = "ROBOT_RT_PRIORITY", global = true)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=99))]
    pub rt_priority: Option<u8>,
    /// End with an error, instead of a warning, if the kernel refuses one of these three
    #[arg(long, env = "ROBOT_REQUIRE_REALTIME", value_parser = BoolishValueParser::new())]
    pub require_realtime: bool,
}

impl RealTime {
    /// Asks the kernel, and logs each answer. Call this before the program starts a thread: new threads inherit the CPUs and
    /// the priority. The network's threads need the priority too, because they carry the renewals of leases.
    ///
    /// # Errors
    /// With `require_realtime`, all requests that the kernel refused.
    pub fn apply(&self) -> Result<(), String> {
        let requests = [
            self.cpus.as_ref().map(Request::Pin),
            self.rt_priority.map(Request::Priority),
            self.lock_memory.then_some(Request::LockMemory),
        ];
        // The first line of the log starts a thread, so all requests come first.
        let answers: Vec<_> = requests
            .into_iter()
            .flatten()
            .map(|request| (request, grant(request)))
            .collect();
        let mut refusals = Vec::new();
        for (request, answer) in answers {
            crate::say::begin();
            match answer {
                Ok(()) => tracing::info!("{request} is in effect"),
                Err(why) => refusals.push(format!("{request} is not in effect: {why}")),
            }
        }
        if self.require_realtime && !refusals.is_empty() {
            return Err(refusals.join("; "));
        }
        for refusal in refusals {
            tracing::warn!("{refusal}");
        }
        Ok(())
    }
}

#[derive(Clone, Copy)]
enum Request<'a> {
    LockMemory,
    Pin(&'a Cpus),
    Priority(u8),
}

impl std::fmt::Display for Request<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Request::LockMemory => write!(f, "--lock-memory"),
            Request::Pin(cpus) => write!(f, "--cpus {cpus}"),
            Request::Priority(priority) => write!(f, "--rt-priority {priority}"),
        }
    }
}

#[cfg(not(target_os = "linux"))]
fn grant(_: Request<'_>) -> Result<(), String> {
    Err("only Linux is supported".to_owned())
}
