//! Any text is an error, or a problem that is refused for a number or solved as the checker wants it.
#![no_main]

use fleet_fuzz::instances::Format;
use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| fleet_fuzz::solve(text, Format::Mdvrp, None));
