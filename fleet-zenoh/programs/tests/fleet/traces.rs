//! Traces of tasks, received by a collector that decodes OTLP with OpenTelemetry's own message types.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;

use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use ring::digest::{SHA256, digest};

use crate::events::Trio;
use crate::processes::{Fleet, err};
use crate::reports::task;

/// Returns the setting that names the collector, and each span with its node.
fn collector(status: &'static str) -> (String, Receiver<(String, Span)>) {
    let (listener, (sender, spans)) = (TcpListener::bind("127.0.0.1:0").unwrap(), channel());
    let setting = format!("events.otlp = 'http://{}/'\n", listener.local_addr().unwrap());
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            receive(&stream, &sender);
            let _ = write!(
                stream,
                "HTTP/1.1 {status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n"
            );
        }
    });
    (setting, spans)
}

fn receive(stream: &TcpStream, sender: &Sender<(String, Span)>) {
    let mut reader = BufReader::new(stream);
    let head: Vec<String> = (&mut reader)
        .lines()
        .map(Result::unwrap)
        .take_while(|line| !line.is_empty())
        .collect();
    assert_eq!(head[0], "POST /v1/traces HTTP/1.1");
    let length = head.iter().find_map(|line| line.strip_prefix("content-length: "));
    let mut body = vec![0; length.unwrap().parse().unwrap()];
    reader.read_exact(&mut body).unwrap();
    for batch in ExportTraceServiceRequest::decode(&body[..])
        .unwrap()
        .resource_spans
    {
        let node = text(&batch.resource.unwrap().attributes, "service.instance.id");
        for span in batch.scope_spans.into_iter().flat_map(|scope| scope.spans) {
            let _ = sender.send((node.clone(), span));
        }
    }
}

fn text(attributes: &[KeyValue], key: &str) -> String {
    let found = attributes.iter().find(|attribute| attribute.key == key);
    match found.and_then(|attribute| attribute.value.clone()?.value) {
        Some(Value::StringValue(text)) => text,
        other => panic!("{key} is {other:?}"),
    }
}

#[test]
fn one_trace_follows_a_task_over_several_processes() {
    let (setting, spans) = collector("200 OK");
    let mut trio = Trio::start("traces", &setting);
    ["a", "a", "b"].iter().for_each(|task| trio.submit(task, &[]));
    trio.until_all(|status| status["tasks"]["done"] == 2);
    trio.stop();

    let id = digest(&SHA256, b"traces/a");
    let trace: Vec<_> = spans
        .try_iter()
        .filter(|(_, span)| span.trace_id == id.as_ref()[..16])
        .collect();
    let named = |name: &'static str| trace.iter().filter(move |(_, span)| span.name == name);
    let [root, auction, travel, work] =
        ["task", "auction", "travel", "work"].map(|name| named(name).next_back().expect(name));
    let mut acceptors: Vec<_> = named("accept").map(|(node, _)| node).collect();
    acceptors.sort();
    assert!(
        acceptors.len() >= 2 && acceptors.is_sorted_by(|a, b| a < b),
        "{acceptors:?}"
    );
    assert_eq!((named("task").count(), &*work.0), (1, "r1"));
    assert!(root.1.parent_span_id.is_empty());
    assert_eq!(text(&root.1.attributes, "fleet.outcome"), "done");
    assert!([root, auction, travel, work].is_sorted_by_key(|(_, span)| span.start_time_unix_nano));
    for (_, span) in trace.iter().filter(|other| *other != root) {
        assert_eq!(
            (&span.parent_span_id, &*text(&span.attributes, "fleet.task")),
            (&root.1.span_id, "a")
        );
    }
}

#[test]
fn a_collector_that_refuses_costs_one_warning_and_no_task() {
    let mut fleet = Fleet::with("traces-refused", 1, &collector("404 Not Found").0);
    task(&fleet, "a");
    let robot = fleet.robots.remove(0);
    robot.signal("TERM");
    let (code, said) = robot.end();
    assert_eq!(
        (code, said.matches("traces: 404").count()),
        (Some(0), 1),
        "{said}"
    );
    let output = fleet
        .command("robot")
        .args(["--id", "r", "--otlp", "4318"])
        .output()
        .unwrap();
    assert!(err(&output).contains("events.otlp: must be a URL"));
}
