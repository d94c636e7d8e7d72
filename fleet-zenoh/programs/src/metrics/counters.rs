//! What a program counts while it works.

use std::sync::atomic::Ordering;
use std::time::Duration;

use fleet_core::health::Level;
use fleet_core::ledger::TaskRecord;
use fleet_core::message::Forfeit;
use fleet_core::output::Reopened;
use fleet_core::{Event, Phase, Priority, StopReason, Turn, UtcTime};
use fleet_zenoh::ZenohTransport;
use fleet_zenoh::link::Metered;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::registry::Registry;

use crate::health::Program;

/// A metric with `N` labels.
type By<M, const N: usize = 1> = Family<[(&'static str, String); N], M>;

/// Clones count together.
#[derive(Clone)]
pub(crate) struct Counters {
    pub(crate) lease_losses: Counter,
    pub(crate) failed_attempts: Counter,
    pub(crate) dropped_reports: Counter,
    pub(crate) plans: Histogram,
    awards: Counter,
    ended: By<Counter>,
    frames: By<Counter>,
    dropped: By<Counter>,
    bytes: By<Counter, 2>,
    health_changes: By<Counter, 2>,
    waits: By<Histogram>,
    steps: Histogram,
}

impl Counters {
    pub(crate) fn new() -> Self {
        let counters = Counters {
            lease_losses: Counter::default(),
            failed_attempts: Counter::default(),
            dropped_reports: Counter::default(),
            plans: Histogram::new(exponential_buckets(1e-3, 2.0, 12)),
            awards: Counter::default(),
            ended: By::default(),
            frames: By::default(),
            dropped: By::default(),
            bytes: By::default(),
            health_changes: By::default(),
            waits: By::new_with_constructor(|| Histogram::new(exponential_buckets(0.5, 2.0, 14))),
            steps: Histogram::new(exponential_buckets(1e-4, 4.0, 9)),
        };
        // Prometheus misses the first increase of a series that does not begin at zero.
        for state in ["done", "failed", "cancelled"] {
            drop(counters.ended.get_or_create(&[("state", state.into())]));
        }
        for priority in Priority::ALL {
            drop(
                counters
                    .waits
                    .get_or_create(&[("priority", priority.to_string())]),
            );
        }
        counters
    }

    /// Counts an event of the node. Only the leader counts changes of tasks, so that sums over orchestrators are right.
    pub(crate) fn count(&self, event: &Event, turn: &Turn<'_>) {
        match event {
            Event::Awarded(_) => _ = self.awards.inc(),
            Event::Stop {
                why: StopReason::Lost(Forfeit::LeaseLost),
                ..
            } => _ = self.lease_losses.inc(),
            Event::Task {
                task,
                phase,
                reopened,
                ..
            } if turn.leads() => {
                match reopened {
                    Some(Reopened::RobotLost | Reopened::Forfeited(Forfeit::LeaseLost)) => {
                        _ = self.lease_losses.inc()
                    }
                    Some(Reopened::Failed(_)) => _ = self.failed_attempts.inc(),
                    _ => {}
                }
                if phase.is_terminal() {
                    self.ended.get_or_create(&[("state", phase.name().into())]).inc();
                } else if let (Phase::Running(0), Some(record)) = (phase, turn.node.record(*task)) {
                    let labels = [("priority", record.task.priority().to_string())];
                    self.waits
                        .get_or_create(&labels)
                        .observe(waited(record, turn.utc()));
                }
            }
            _ => {}
        }
    }

    /// The callback for [`Runner::spawn_observed`](fleet_zenoh::Runner::spawn_observed).
    pub(crate) fn on_step(&self) -> impl FnMut(&Metered<ZenohTransport>, Duration) + use<> {
        let steps = self.steps.clone();
        let [sent, received] =
            ["sent", "received"].map(|way| self.frames.get_or_create_owned(&[("direction", way.into())]));
        let [refused, full, nameless, long] =
            ["send-refused", "inbox-full", "bad-key", "oversized"].map(|cause| self.dropped(cause));
        move |transport, took| {
            steps.observe(took.as_secs_f64());
            let counts = transport.inner().counts();
            set(&sent, counts.sent.iter().sum());
            set(&received, counts.received.iter().map(|class| class.frames).sum());
            set(&refused, counts.refused.iter().sum());
            set(&full, counts.received.iter().map(|class| class.dropped).sum());
            set(&nameless, counts.nameless);
            set(&long, counts.too_long);
        }
    }

    pub(crate) fn health_changed(&self, check: &str, level: Level) {
        self.health_changes
            .get_or_create(&[("check", check.into()), ("level", level.to_string())])
            .inc();
    }

    pub(super) fn copy_traffic(&self, node: &fleet_core::Node) {
        for (class, traffic) in node.traffic() {
            for (fate, bytes) in [("sent", traffic.sent), ("shed", traffic.shed)] {
                let labels = [
                    ("class", format!("{class:?}").to_lowercase()),
                    ("fate", fate.into()),
                ];
                set(&self.bytes.get_or_create(&labels), bytes);
            }
        }
    }

    pub(super) fn dropped(&self, cause: &str) -> Counter {
        self.dropped.get_or_create_owned(&[("cause", cause.into())])
    }

    pub(super) fn register(self, program: Program, registry: &mut Registry) {
        registry.register(
            "health_changes",
            "Times that a check of this program entered a level",
            self.health_changes,
        );
        if matches!(program, Program::Robot | Program::Orchestrator) {
            registry.register("awards", "Awards that this node decided", self.awards);
            registry.register(
                "lease_losses",
                "Tasks that a robot lost because the lease ran out",
                self.lease_losses,
            );
            registry.register(
                "failed_attempts",
                "Attempts at tasks that failed",
                self.failed_attempts,
            );
            registry.register(
                "frame_bytes",
                "Bytes sent, and shed to keep the budget",
                self.bytes,
            );
            registry.register("frames", "Frames sent and received", self.frames);
            registry.register("frames_dropped", "Frames that were dropped", self.dropped);
            registry.register(
                "step_seconds",
                "Time of the node's steps: planner, frames and journal",
                self.steps,
            );
        }
        if program == Program::Scheduler {
            registry.register("plan_seconds", "Time of searches for a plan", self.plans);
        }
        if program == Program::Orchestrator {
            registry.register(
                "tasks_ended",
                "Tasks that ended while this orchestrator led",
                self.ended,
            );
            registry.register(
                "task_wait_seconds",
                "Time from submission or release until work began",
                self.waits,
            );
            registry.register(
                "health_reports_dropped",
                "Health reports that were unreadable or found no room",
                self.dropped_reports,
            );
        }
    }
}

/// Copies a total that is counted elsewhere.
pub(super) fn set(counter: &Counter, total: u64) {
    counter.inner().store(total, Ordering::Relaxed);
}

/// Seconds since a task was submitted and released.
pub(super) fn waited(record: &TaskRecord, now: UtcTime) -> f64 {
    now.since(record.submitted.max(record.task.release().unwrap_or_default()))
        .as_secs_f64()
}
