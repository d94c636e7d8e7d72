//! How the tests of all crates say what they do not check. `.ci/run` ends with a list of these lines.

#![allow(dead_code, reason = "each test program uses a part")]

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::sync::Mutex;
use std::time::Duration;
use std::{env, thread};

/// Says once that this test, or a part of it, is left out. Call it in the thread of the test, which has its name.
pub(crate) fn say(why: &str) {
    static SAID: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    let thread = thread::current();
    let test = thread.name().unwrap_or("a helper thread");
    let line = format!("left out: {test}: {}\n", why.replace('\n', " "));
    if SAID.lock().unwrap().insert(line.clone()) {
        // The harness shows `eprintln!` only for tests that fail. In one write, the lines of two tests do not mix.
        let _ = io::stderr().write_all(line.as_bytes());
    }
}

/// The same, but it is a failure if the environment has `required=1`.
#[track_caller]
pub(crate) fn leave_out(required: &str, why: &str) {
    assert!(!is_set(required), "{why}");
    say(why);
}

/// Whether this test may judge by the wall clock: `FLEET_TIMED=1` promises an idle machine. Says so if it may not.
pub(crate) fn is_timed() -> bool {
    let is_timed = is_set("FLEET_TIMED");
    if !is_timed {
        say("its limits of time, which `.ci/release timed` checks");
    }
    is_timed
}

/// Fails if something has reached its limit of time, and the test [`is_timed`].
#[track_caller]
pub(crate) fn assert_within(took: Duration, limit: Duration) {
    if is_timed() {
        assert!(took < limit, "it took {took:?}, but the limit is {limit:?}");
    }
}

fn is_set(variable: &str) -> bool {
    env::var(variable).is_ok_and(|value| value == "1")
}
