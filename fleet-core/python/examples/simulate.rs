//! The program `simulate`, with the compiled libraries and the profile of the wheel. The tests compare the two.

fn main() -> std::process::ExitCode {
    fleet_simulator::simulate::main()
}
