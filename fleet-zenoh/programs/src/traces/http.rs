//! OTLP over HTTP, with a blocking client: the SDK exports from a thread without a runtime.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use opentelemetry_http::{Bytes, HttpClient, HttpError, Request, Response};
use opentelemetry_otlp::{Protocol, SpanExporter, WithExportConfig, WithHttpConfig};
use tracing::{info, warn};
use ureq::Agent;
use ureq::tls::RootCerts;

use crate::http_client;

const TIMEOUT: Duration = Duration::from_secs(10);

const PATH: &str = "/v1/traces";

pub(super) fn exporter(url: &str) -> Result<SpanExporter, String> {
    if !url.starts_with("http://") && !url.starts_with("https://") {
        return Err(format!(
            "must be a URL such as http://collector:4318, but is '{url}'"
        ));
    }
    let client = Client {
        agent: http_client::agent(RootCerts::WebPki, TIMEOUT),
        fails: AtomicBool::new(false),
    };
    let base = url.trim_end_matches('/').trim_end_matches(PATH);
    let builder = SpanExporter::builder()
        .with_http()
        .with_protocol(Protocol::HttpBinary);
    builder
        .with_endpoint(format!("{base}{PATH}"))
        .with_http_client(client)
        .build()
        .map_err(|error| error.to_string())
}

#[derive(Debug)]
struct Client {
    agent: Agent,
    fails: AtomicBool,
}

impl Client {
    fn post(&self, request: Request<Bytes>) -> Result<Response<Bytes>, ureq::Error> {
        let (head, mut body) = self.agent.run(request.map(Vec::from))?.into_parts();
        Ok(Response::from_parts(head, body.read_to_vec()?.into()))
    }

    /// Says when failures begin and end.
    fn report(&self, failure: Option<String>) {
        match (self.fails.swap(failure.is_some(), Ordering::Relaxed), failure) {
            (false, Some(why)) => {
                warn!("traces: {why}: spans are lost until the collector answers OTLP over HTTP")
            }
            (true, None) => info!("traces: the collector takes spans again"),
            _ => {}
        }
    }
}

#[async_trait::async_trait]
impl HttpClient for Client {
    async fn send_bytes(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let response = self.post(request);
        self.report(match &response {
            Ok(response) if response.status().is_success() => None,
            Ok(response) => Some(response.status().to_string()),
            Err(error) => Some(error.to_string()),
        });
        Ok(response?)
    }
}
