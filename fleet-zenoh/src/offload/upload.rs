//! Large data: from a robot's spool to the server of a component.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use zenoh::qos::Priority;

use super::{Client, OffloadError, Server, check_name};
use crate::spool::{Sink, SinkError};

/// How long one item of a spool may take.
const ITEM: Duration = Duration::from_secs(60);

/// A [`Sink`] that sends to a server, at the lowest priority. Give it to a [`Forwarder`](crate::spool::Forwarder).
#[derive(Debug)]
pub struct Uploads {
    client: Client,
    server: String,
}

impl Client {
    /// Returns a sink for the planned server of `component`. `None` means that the component is not planned on a server.
    ///
    /// Items wait while the link to that server is bad. They take no fallback, so the parts of a file stay together.
    pub fn uploads(&self, component: &str) -> Option<Uploads> {
        let watch = self.shared.watch();
        let planned = watch
            .follower
            .planned()
            .iter()
            .find(|assignment| assignment.component == component)?;
        Some(Uploads {
            client: self.clone(),
            server: planned.server()?.to_owned(),
        })
    }
}

impl Sink for Uploads {
    fn put(&mut self, key: &str, content: Vec<u8>) -> Result<(), SinkError> {
        let (shared, server) = (&self.client.shared, &self.server);
        let file = key.rsplit('/').next().unwrap_or(key);
        check_name(file).map_err(|_| SinkError::Never(format!("{file:?} is no file of a spool")))?;
        if !shared.watch().follower.is_good(server) {
            return Err(SinkError::Again(format!(
                "the link to {server} is worse than planned"
            )));
        }
        let sent = shared.query(
            &shared.key(shared.nodes[server], "upload", file),
            content,
            Priority::Background,
            ITEM,
        );
        sent.map(drop)
            .map_err(|why| SinkError::Again(format!("{server}: {why}")))
    }
}

impl Server {
    /// Stores the uploads of robots in `sink`, under `<fleet>/<robot's UUID>/<file>`.
    ///
    /// # Errors
    /// If the session is closed, or no thread starts.
    pub fn receive(&mut self, sink: impl Sink + 'static) -> Result<(), OffloadError> {
        let (fleet, sink) = (self.fleet.clone(), Mutex::new(sink));
        self.work("upload", "*", 1, move |key, content| {
            let mut names = key
                .rsplit('/')
                .map_while(|name| check_name(name).ok().map(|()| name));
            let (robot, file) = names
                .next()
                .zip(names.next())
                .ok_or("the key must name one file and one robot")?;
            let mut sink = sink.lock().unwrap_or_else(PoisonError::into_inner);
            let stored = sink.put(&format!("{fleet}/{robot}/{file}"), content.to_vec());
            stored.map(|()| Vec::new()).map_err(|error| error.to_string())
        })
    }
}
