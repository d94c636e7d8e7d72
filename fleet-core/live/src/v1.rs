//! What all routes of the stable HTTP interface share: who calls, and the form of a refusal.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use axum::http::{Extensions, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use fleet_site::Wrong;
use fleet_site::protocol::{ErrorAnswer, to_json};

use crate::http::{ClientCertificate, InUse};
use crate::{Backend, Credentials, User};

/// The path of the OpenAPI description. It says nothing about the fleet, so it needs no credentials and has no [`Caller`].
pub const DESCRIPTION: &str = "/v1/openapi.json";

/// Who sends a request. Each request that was let in has this extension.
#[derive(Clone)]
pub struct Caller {
    user: User,
    backend: Arc<dyn Backend>,
    token: Option<String>,
    certificate: Option<Arc<[u8]>>,
    connection: InUse,
}

impl Caller {
    pub(crate) fn admit(
        backend: &Arc<dyn Backend>,
        token: Option<&str>,
        of: &Extensions,
    ) -> Result<Self, String> {
        let certificate = of.get::<ClientCertificate>().and_then(|shown| shown.0.clone());
        Ok(Caller {
            user: backend.admit(Credentials {
                token,
                certificate: certificate.as_deref(),
            })?,
            backend: backend.clone(),
            token: token.map(str::to_owned),
            certificate,
            connection: of.get().cloned().unwrap_or_default(),
        })
    }

    /// Returns the user.
    pub fn user(&self) -> &User {
        &self.user
    }

    /// Keeps the connection open for 15 more seconds, and returns whether the credentials still hold. An answer that
    /// has no end must call this regularly.
    pub fn stays(&self) -> bool {
        self.connection.0.store(true, Ordering::Relaxed);
        let credentials = Credentials {
            token: self.token.as_deref(),
            certificate: self.certificate.as_deref(),
        };
        self.backend.admit(credentials).is_ok()
    }
}

impl fmt::Debug for Caller {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Caller")
            .field("user", &self.user)
            .finish_non_exhaustive()
    }
}

/// A request that was not carried out. Its body is an [`ErrorAnswer`].
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    status: StatusCode,
    wrong: Wrong,
}

impl Failure {
    /// Creates the refusal. With 429 or 503 it tells the client to ask again after a second.
    pub fn new(status: StatusCode, wrong: Wrong) -> Self {
        Failure { status, wrong }
    }

    /// Returns the status of the answer.
    pub fn status(&self) -> StatusCode {
        self.status
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let again = [StatusCode::TOO_MANY_REQUESTS, StatusCode::SERVICE_UNAVAILABLE].contains(&self.status);
        let body = to_json(&ErrorAnswer::new(self.wrong, again)).to_string();
        let mut response = (self.status, [("content-type", "application/json")], body).into_response();
        if again {
            response
                .headers_mut()
                .insert("retry-after", HeaderValue::from_static("1"));
        }
        response
    }
}
