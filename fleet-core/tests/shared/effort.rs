//! How many seeds, cases and states the tests of all crates try.
//!
//! A usual run tries few, so that it ends in minutes. With `FLEET_LONG=1`, which `.ci/release long` sets, the same tests try
//! all of them, with the same assertions.

#![allow(dead_code, reason = "each test program uses a part")]

pub(crate) fn is_long() -> bool {
    std::env::var("FLEET_LONG").is_ok_and(|value| value == "1")
}

/// Whether to leave out the rest of a test that is long by its nature. Says so if it is left out.
pub(crate) fn is_left_to_long_run() -> bool {
    if !is_long() {
        crate::left_out::say("it takes long, so `.ci/release long` runs it");
    }
    !is_long()
}

pub(crate) fn pick<T>(usual: T, long: T) -> T {
    if is_long() { long } else { usual }
}

/// The number of cases for a property that has `all` of them in a long run.
pub(crate) fn tenth(all: u32) -> u32 {
    pick(all.div_ceil(10), all)
}
