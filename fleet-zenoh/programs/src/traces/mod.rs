//! OpenTelemetry traces of tasks.
//!
//! No trace context travels between nodes. Each process derives the id of a task's trace, and of its root span, from
//! the fleet's name and the task's id. A span is sent when it has ended.

mod http;
mod orchestrator;
mod robot;

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use fleet_core::{TaskId, UtcTime};
use opentelemetry::trace::{SpanContext, SpanKind, Status, TraceState};
use opentelemetry::{InstrumentationScope, KeyValue, SpanId, TraceFlags, TraceId};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::{
    BatchConfigBuilder, BatchSpanProcessor, IdGenerator, RandomIdGenerator, SpanData, SpanProcessor,
};
pub(crate) use orchestrator::OrchestratorSpans;
use ring::digest::{SHA256, digest};
pub(crate) use robot::RobotSpans;

use crate::setup::Settings;
use crate::{Wrong, names};

/// At most this many spans wait for the collector. Further spans are dropped.
const QUEUE: usize = 16_384;
/// How long a program that stops tries to send its last spans.
const LAST: Duration = Duration::from_secs(3);

/// Sends the spans of one process, from a thread of the SDK.
#[derive(Clone, Debug)]
pub(crate) struct Tracer {
    processor: Arc<BatchSpanProcessor>,
    fleet: String,
}

impl Tracer {
    /// Returns `None` unless the settings name a collector.
    pub(crate) fn start(settings: &Settings, program: &str, node: &str) -> Result<Option<Self>, Wrong> {
        let Some(url) = settings.events.otlp.as_deref().filter(|url| !url.is_empty()) else {
            return Ok(None);
        };
        let exporter = http::exporter(url).map_err(|error| Wrong::new("events.otlp", error))?;
        let config = BatchConfigBuilder::default().with_max_queue_size(QUEUE).build();
        let (mut processor, fleet) = (
            BatchSpanProcessor::new(exporter, config),
            settings.fleet.to_string(),
        );
        let resource = Resource::builder().with_attributes([
            KeyValue::new("service.name", format!("fleet-{program}")),
            KeyValue::new("service.namespace", fleet.clone()),
            KeyValue::new("service.instance.id", node.to_owned()),
            KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
        ]);
        processor.set_resource(&resource.build());
        Ok(Some(Tracer {
            processor: Arc::new(processor),
            fleet,
        }))
    }

    /// Sends the spans that wait.
    pub(crate) fn close(&self) {
        // The HTTP client has reported any failure.
        let _ = self.processor.shutdown_with_timeout(LAST);
    }

    /// Returns the root span of the trace of `task`.
    fn root(&self, task: TaskId, period: Range<UtcTime>) -> SpanData {
        let name = names::task(task);
        let hash = digest(&SHA256, format!("{}/{name}", self.fleet).as_bytes());
        let trace = TraceId::from_bytes(std::array::from_fn(|k| hash.as_ref()[k]));
        let span = SpanId::from_bytes(std::array::from_fn(|k| hash.as_ref()[16 + k]));
        SpanData {
            span_context: context(trace, span),
            parent_span_id: SpanId::INVALID,
            parent_span_is_remote: false,
            span_kind: SpanKind::Internal,
            name: "task".into(),
            // The start may come from the clock of another machine.
            start_time: system_time(period.start.min(period.end)),
            end_time: system_time(period.end),
            attributes: vec![KeyValue::new("fleet.task", names::readable(&name))],
            dropped_attributes_count: 0,
            events: Default::default(),
            links: Default::default(),
            status: Status::Unset,
            instrumentation_scope: InstrumentationScope::builder("fleet").build(),
        }
    }

    /// Returns a new child of the root span.
    fn span(&self, task: TaskId, name: &'static str, period: Range<UtcTime>) -> SpanData {
        let root = self.root(task, period);
        SpanData {
            span_context: context(
                root.span_context.trace_id(),
                RandomIdGenerator::default().new_span_id(),
            ),
            parent_span_id: root.span_context.span_id(),
            name: name.into(),
            ..root
        }
    }

    /// Never waits.
    fn send(&self, span: SpanData) {
        self.processor.on_end(span);
    }
}

fn context(trace: TraceId, span: SpanId) -> SpanContext {
    SpanContext::new(trace, span, TraceFlags::SAMPLED, false, TraceState::NONE)
}

fn system_time(time: UtcTime) -> SystemTime {
    SystemTime::UNIX_EPOCH + time.since(UtcTime::from_secs(0))
}
