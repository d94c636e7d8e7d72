//! Connections to an MQTT broker. None connects again by itself, and none keeps a message for a later one.

use std::fmt::Display;
use std::path::Path;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, LazyLock};
use std::task::Waker;
use std::time::Duration;
use std::{env, fs, thread};

use fleet_vda5050::{MESSAGE_BYTES, Publish};
use rumqttc::{
    AsyncClient, ConnectReturnCode, ConnectionError, Event, EventLoop, MqttOptions, NetworkOptions, Packet,
};
use rumqttc::{PublishOptions, QoS, SubscribeFilterInput, SubscribeReasonCode, TlsConfiguration, Transport};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use tokio::runtime::{Builder, Handle};
use tokio::task::JoinHandle;

use crate::Wrong;

/// Seconds between two pings. A broker that answers none counts as gone.
const KEEP_ALIVE: u16 = 5;
/// The most messages that wait in each direction. Further ones are lost, as QoS 0 allows.
const QUEUE: usize = 64;
/// How long the last messages of a connection may take.
const FAREWELL: Duration = Duration::from_millis(500);
const PASSWORD: &str = "FLEET_MQTT_PASSWORD";

/// One thread serves all connections.
static RUNTIME: LazyLock<Result<Handle, String>> = LazyLock::new(|| {
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    let handle = runtime.handle().clone();
    let serve = move || runtime.block_on(std::future::pending::<()>());
    let started = thread::Builder::new().name("mqtt".into()).spawn(serve);
    started.map(|_| handle).map_err(|error| error.to_string())
});

/// How a client proves who it is, and whom it trusts.
pub(crate) struct Login<'a> {
    pub(crate) username: Option<&'a str>,
    pub(crate) password_file: Option<&'a Path>,
    pub(crate) authority: Option<&'a Path>,
    pub(crate) certificate: Option<&'a Path>,
    pub(crate) key: Option<&'a Path>,
}

#[derive(Clone)]
pub(crate) struct Broker {
    pub(crate) url: String,
    options: Box<MqttOptions>,
}

pub(crate) enum Inbound {
    /// The broker has accepted the connection and its subscriptions.
    Ready,
    Message {
        topic: String,
        payload: Vec<u8>,
        is_retained: bool,
    },
    /// The connection has ended, for this reason.
    Closed(String),
}

pub(crate) struct Connection {
    client: AsyncClient,
    heard: Receiver<Inbound>,
    task: Option<JoinHandle<String>>,
}

impl Broker {
    pub(crate) fn new(url: &str, login: &Login<'_>) -> Result<Self, Wrong> {
        let (is_tls, host, port) = split(url).ok_or_else(|| {
            // The address is not repeated: it may have a password in it.
            Wrong::new(
                "broker",
                "must be mqtt://HOST:PORT or mqtts://HOST:PORT, without a user or a path",
            )
        })?;
        let mut options = MqttOptions::new("fleet", rumqttc::Broker::tcp(host, port));
        // A larger message ends the connection, and the reason says so.
        options.set_max_packet_size(2 * MESSAGE_BYTES, 2 * MESSAGE_BYTES);
        options.set_keep_alive(KEEP_ALIVE).set_clean_session(true);
        let read =
            |path: &Path| fs::read_to_string(path).map_err(|error| in_file("password_file", path, error));
        let password = match env::var(PASSWORD) {
            Ok(password) => Some(password),
            Err(_) => login.password_file.map(read).transpose()?,
        };
        match (login.username, password) {
            (Some(name), Some(password)) => {
                options.set_credentials(name, password.trim_end_matches(['\r', '\n']).to_owned())
            }
            (Some(name), None) => options.set_username(name),
            (None, Some(_)) => return Err(Wrong::new("username", "is missing, but there is a password")),
            (None, None) => &mut options,
        };
        if is_tls {
            options.set_transport(Transport::tls_with_config(TlsConfiguration::Rustls(Arc::new(
                tls(login)?,
            ))));
        } else if login.authority.or(login.certificate).or(login.key).is_some() {
            return Err(Wrong::new(
                "broker",
                "must begin with mqtts:// if there are certificates",
            ));
        }
        let (url, options) = (url.to_owned(), Box::new(options));
        Ok(Broker { url, options })
    }

    /// Begins to connect. The broker ends any other connection with the same `client` id. Each piece of news wakes `waker`.
    pub(crate) fn connect(
        &self,
        client: String,
        topics: &[String],
        waker: Waker,
    ) -> Result<Connection, String> {
        let mut options = *self.options.clone();
        options
            .try_set_client_id(client)
            .map_err(|error| error.to_string())?;
        let built = AsyncClient::builder(options).capacity(QUEUE).try_build();
        let (client, mut events) = built.map_err(|error| error.to_string())?;
        let mut network = NetworkOptions::new();
        network.set_tcp_nodelay(true);
        events.set_network_options(network);
        let filters = topics
            .iter()
            .map(|topic| SubscribeFilterInput::new(topic, QoS::AtMostOnce));
        client
            .try_subscribe_many(filters)
            .map_err(|error| error.to_string())?;
        let (sender, heard) = sync_channel(QUEUE);
        let task = Some(RUNTIME.clone()?.spawn(serve(events, sender, waker)));
        Ok(Connection { client, heard, task })
    }
}

impl Connection {
    pub(crate) fn publish(&self, message: Publish) {
        let options = PublishOptions::at_most_once().retain(message.retain);
        // What matters is repeated until the vehicle shows it.
        let _ = self.client.try_publish(message.topic, message.payload, options);
    }

    /// Returns the next piece of news, if there is one.
    pub(crate) fn next(&mut self) -> Option<Inbound> {
        self.heard.try_recv().ok().or_else(|| {
            let task = self.task.take_if(|task| task.is_finished())?;
            let reason = futures_util::FutureExt::now_or_never(task).and_then(Result::ok);
            Some(Inbound::Closed(reason.unwrap_or_default()))
        })
    }

    /// Sends what waits, and ends the connection.
    pub(crate) fn close(self) {
        let (_, began) = (self.client.try_disconnect(), std::time::Instant::now());
        while self.task.as_ref().is_some_and(|task| !task.is_finished()) && began.elapsed() < FAREWELL {
            thread::sleep(FAREWELL / 50);
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.task.iter().for_each(JoinHandle::abort);
    }
}

/// Returns why the connection has ended.
async fn serve(mut events: EventLoop, sender: SyncSender<Inbound>, waker: Waker) -> String {
    loop {
        let heard = match events.poll().await {
            Ok(Event::Incoming(Packet::SubAck(answer)))
                if answer.return_codes.contains(&SubscribeReasonCode::Failure) =>
            {
                return "the broker refuses the topics: check its access rules".to_owned();
            }
            Ok(Event::Incoming(Packet::SubAck(_))) => Inbound::Ready,
            Ok(Event::Incoming(Packet::Publish(message))) => Inbound::Message {
                topic: String::from_utf8_lossy(&message.topic).into_owned(),
                payload: message.payload.into(),
                is_retained: message.retain,
            },
            Ok(Event::Outgoing(rumqttc::Outgoing::Disconnect)) => return "the program ends".to_owned(),
            Ok(_) => continue,
            Err(ConnectionError::ConnectionRefused(
                ConnectReturnCode::NotAuthorized | ConnectReturnCode::BadUserNamePassword,
            )) => {
                return "the broker refuses the login: check vda5050.username and the password".to_owned();
            }
            Err(error) => return error.to_string(),
        };
        let _ = sender.try_send(heard);
        waker.wake_by_ref();
    }
}

/// Whether `url` has TLS, its host and its port.
fn split(url: &str) -> Option<(bool, &str, u16)> {
    let (scheme, address) = url.trim().trim_end_matches('/').split_once("://")?;
    let is_tls = [("mqtt", false), ("mqtts", true)]
        .into_iter()
        .find(|(it, _)| *it == scheme)?
        .1;
    let (host, port) = match address.rsplit_once(':').filter(|_| !address.ends_with(']')) {
        Some((host, port)) => (host, port.parse().ok()?),
        None => (address, if is_tls { 8883 } else { 1883 }),
    };
    let host = host.trim_matches(['[', ']']);
    (!host.is_empty() && !host.contains(['/', '@', ' '])).then_some((is_tls, host, port))
}

fn tls(login: &Login<'_>) -> Result<ClientConfig, Wrong> {
    let missing = || {
        Wrong::new(
            "authority",
            "is missing: name the file of the authority that has signed the broker's certificate",
        )
    };
    let (authority, mut roots) = (login.authority.ok_or_else(missing)?, RootCertStore::empty());
    for certificate in certificates("authority", authority)? {
        roots
            .add(certificate)
            .map_err(|error| in_file("authority", authority, error))?;
    }
    let config = ClientConfig::builder_with_provider(crate::crypto::provider());
    let config = config.with_safe_default_protocol_versions();
    let config = config
        .map_err(|error| Wrong::new("broker", error))?
        .with_root_certificates(roots);
    match (login.certificate, login.key) {
        (None, None) => Ok(config.with_no_client_auth()),
        (Some(certificate), Some(path)) => {
            let key = PrivateKeyDer::from_pem_file(path).map_err(|error| in_file("key", path, error))?;
            let config = config.with_client_auth_cert(certificates("certificate", certificate)?, key);
            config.map_err(|error| in_file("key", path, error))
        }
        _ => Err(Wrong::new("certificate", "goes together with `key`")),
    }
}

fn certificates(key: &str, path: &Path) -> Result<Vec<CertificateDer<'static>>, Wrong> {
    let read = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    match read.map_err(|error| in_file(key, path, error))? {
        none if none.is_empty() => Err(in_file(key, path, "has no certificate in PEM")),
        all => Ok(all),
    }
}

fn in_file(key: &str, path: &Path, error: impl Display) -> Wrong {
    Wrong::new(key, format_args!("{}: {error}", path.display()))
}
