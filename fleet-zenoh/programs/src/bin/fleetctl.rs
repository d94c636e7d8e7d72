//! `fleetctl`: submits tasks, lists, watches, cancels, drains, explains.

fn main() -> std::process::ExitCode {
    fleet_deploy::ctl::main()
}
