//! One storm after another, on several threads.

use std::cell::RefCell;
use std::convert::Infallible;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};

use fleet_core::Scheduling;
use fleet_core::sim::trial::{Case, Coverage};
use fleet_core::sim::{Astray, Observer, Storm};
use fleet_simulator::study::pool;
use serde::Serialize;

use crate::args::Args;
use crate::plant;
use crate::trace::short;

/// What is broken by code that panics.
pub(crate) const PANIC: &str = "panic";

/// A promise that was broken.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Broken {
    pub(crate) promise: &'static str,
    /// In simulated seconds, if it is known.
    pub(crate) at: Option<f64>,
    pub(crate) what: String,
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let when = self.at.map_or(String::new(), |at| format!(" at {at:.3} s"));
        write!(f, "{}{when}: {}", self.promise, self.what)
    }
}

/// What came of one seed.
pub(crate) struct Outcome {
    pub(crate) broken: Option<Broken>,
    pub(crate) coverage: Coverage,
}

/// The whole storm of a seed.
pub(crate) fn draw(args: &Args, seed: u64) -> Box<dyn Case> {
    if let Some(subject) = args.of {
        return subject.draw(seed, args.scale(), args.succession);
    }
    let mut storm = Storm::draw(seed, args.scale());
    storm.config.scheduling = match args.plan_based {
        true => Scheduling::PlanBased,
        false => Scheduling::AuctionBased,
    };
    if args.resources {
        storm = storm.with_resources();
    } else if args.loads {
        storm = storm.with_loads().with_rounds();
    }
    if let Some(invited) = args.invited {
        storm.config.limits.invited = invited as usize;
    }
    match args.broken_assumptions {
        true => Box::new(Astray::draw(storm)),
        false if args.succession => Box::new(Astray::replacing_witnesses(storm)),
        false => Box::new(storm),
    }
}

/// Runs all seeds, and tells `each` what came of them, until it or `stop` says that it is enough. Every seed below
/// one that was told is told too, sooner or later.
pub(crate) fn run(args: &Args, stop: &AtomicBool, mut each: impl FnMut(u64, Outcome) -> bool) {
    let ((from, count), leave_out, enough) = (args.range(), args.leave_out(), AtomicBool::new(false));
    let goes_on = || !stop.load(Ordering::Relaxed) && !enough.load(Ordering::Relaxed);
    let one = |number| Some(run_one(args, from + number, &leave_out, &mut ()));
    let Ok(()) = pool(count, args.threads(), goes_on, one, |number, outcome| {
        enough.fetch_or(!each(from + number, outcome), Ordering::Relaxed);
        Ok::<(), Infallible>(())
    });
}

/// Runs the storm of one seed, without what is to be left out. A panic of the code under test is a broken promise too.
pub(crate) fn run_one(args: &Args, seed: u64, leave_out: &[usize], observer: &mut dyn Observer) -> Outcome {
    plant::plant(args.plant);
    let verdict = catch_unwind(AssertUnwindSafe(|| {
        let mut storm = draw(args, seed);
        storm.leave_out(leave_out);
        storm.run(observer)
    }));
    let broken = |promise, at, what: &str| Broken {
        promise,
        at,
        what: short(what),
    };
    match verdict {
        Ok(verdict) => Outcome {
            broken: verdict
                .violation
                .map(|it| broken(it.promise, Some(it.at.as_secs_f64()), &it.what)),
            coverage: verdict.coverage,
        },
        Err(_) => Outcome {
            broken: Some(broken(PANIC, None, &WORDS.take())),
            coverage: Coverage::default(),
        },
    }
}

std::thread_local! {
    /// Of the last panic of this thread, and where it was.
    static WORDS: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Panics are told with the seed that they are of, and not when they happen.
pub(crate) fn keep_panics() {
    std::panic::set_hook(Box::new(|panic| {
        let words = panic.to_string().replace('\n', " ");
        // A panic while this thread ends has no place to be kept in, and nobody to be told to.
        let _ = WORDS.try_with(|kept| kept.replace(words));
    }));
}
