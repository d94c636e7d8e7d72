//! `demo`: three orchestrators and robots as processes on this machine, and tasks for them.

fn main() -> std::process::ExitCode {
    fleet_deploy::demo::main()
}
