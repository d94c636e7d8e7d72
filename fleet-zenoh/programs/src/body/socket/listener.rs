//! The Unix socket to which bodies connect, and the threads that read their lines.

use std::fs::{self, Permissions};
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::Shutdown;
use std::os::unix::fs::{FileTypeExt, PermissionsExt};
use std::os::unix::net::{SocketAddr, UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::process;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::task::Waker;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use serde::Serialize;

use super::protocol::{Answer, BadLine, FromBody, Hello, LONGEST, State};
use super::steering::Steering;

/// The most lines that wait for the robot's loop. A body that writes more must wait.
const WAITING: usize = 256;
/// The most connections at a time: the body's, and those that have not said `hello` yet.
const CONNECTIONS: usize = 8;
/// How long a new connection may take to say `hello`.
const GREETING: Duration = Duration::from_secs(10);
/// How long a line may wait for room in the socket. A body that reads nothing must not hold up the robot's loop.
const WRITING: Duration = Duration::from_millis(50);

/// What has come over a connection.
#[derive(Debug)]
pub(super) enum Inbound {
    Hello(Connection, Hello),
    /// The first line was no good `hello`, and the connection is closed.
    Refused(BadLine),
    State(State),
    Answer(Answer),
    Bad(BadLine),
    Closed,
}

#[derive(Debug)]
pub(super) struct Arrival {
    /// The number of the connection.
    pub(super) from: u64,
    pub(super) at: Instant,
    pub(super) heard: Inbound,
}

/// The way to a body. Dropping it closes the connection.
#[derive(Debug)]
pub(super) struct Connection(UnixStream, Option<Arc<Mutex<Steering>>>);

impl Connection {
    pub(super) fn set_unsafe(&self, is_unsafe: bool) {
        if let Some(steering) = &self.1 {
            locked(steering).is_forbidden = is_unsafe;
        }
    }

    pub(super) fn send(&mut self, line: &impl Serialize) {
        let mut steering = self.1.as_deref().map(locked);
        let takes = |steering: &mut Steering| steering.take(&serde_json::json!(line), Instant::now());
        if !steering.as_deref_mut().is_some_and(takes) {
            write(&self.0, line);
        }
    }
}

/// Two threads write to a body that takes velocities. This lock also keeps their lines apart.
fn locked(steering: &Mutex<Steering>) -> MutexGuard<'_, Steering> {
    steering.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Closes the connection if the line does not get through whole. Its reader then tells of that.
fn write(mut stream: &UnixStream, line: &impl Serialize) {
    let mut bytes = serde_json::to_vec(line).expect("the keys of its maps are strings");
    bytes.push(b'\n');
    if stream.write_all(&bytes).is_err() {
        let _ = stream.shutdown(Shutdown::Both);
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        let _ = self.0.shutdown(Shutdown::Both);
    }
}

#[derive(Debug, Default)]
struct Shared {
    waker: OnceLock<Waker>,
    connections: AtomicUsize,
    is_closed: AtomicBool,
}

/// A socket that only this user may open. Dropping it removes the socket.
#[derive(Debug)]
pub(super) struct Listener {
    path: PathBuf,
    arrivals: Receiver<Arrival>,
    shared: Arc<Shared>,
    accepting: Option<JoinHandle<()>>,
}

impl Listener {
    /// Replaces a socket that a killed process has left behind, and nothing else.
    pub(super) fn open(path: &Path) -> Result<Self, String> {
        let wrong = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
        if let Ok(found) = fs::symlink_metadata(path) {
            if !found.file_type().is_socket() {
                return Err(wrong(&"exists, and is no socket: give another path"));
            }
            match UnixStream::connect(path) {
                Ok(_) => {
                    return Err(wrong(
                        &"another program listens there: give each robot its own socket",
                    ));
                }
                Err(error) if error.kind() != ErrorKind::ConnectionRefused => return Err(wrong(&error)),
                Err(_) => fs::remove_file(path).map_err(|error| wrong(&error))?,
            }
        }
        let socket = bind(path).map_err(|error| match error.kind() {
            ErrorKind::InvalidInput => wrong(&"is too long for a socket: give a path of at most 100 bytes"),
            ErrorKind::NotFound => wrong(&"its folder does not exist"),
            _ => wrong(&error),
        })?;
        let ((sender, arrivals), shared) = (sync_channel(WAITING), Arc::new(Shared::default()));
        let seen = shared.clone();
        let accepting = thread::Builder::new().name("body socket".into());
        let accepting = accepting.spawn(move || accept(&socket, &sender, &seen));
        Ok(Listener {
            path: path.to_owned(),
            arrivals,
            shared,
            accepting: Some(accepting.map_err(|error| wrong(&error))?),
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// `waker` is woken by all but state lines.
    pub(super) fn set_waker(&self, waker: Waker) {
        let _ = self.shared.waker.set(waker);
    }

    /// What has come so far.
    pub(super) fn arrivals(&self) -> Vec<Arrival> {
        self.arrivals.try_iter().take(WAITING).collect()
    }

    pub(super) fn wait(&self, timeout: Duration) -> Option<Arrival> {
        self.arrivals.recv_timeout(timeout).ok()
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        self.shared.is_closed.store(true, Ordering::Relaxed);
        // Only a connection ends the wait for one.
        let woken = UnixStream::connect(&self.path);
        let _ = fs::remove_file(&self.path);
        if let (Ok(_), Some(accepting)) = (woken, self.accepting.take()) {
            let _ = accepting.join();
        }
    }
}

/// The socket gets its name only when no other user can open it.
fn bind(path: &Path) -> io::Result<UnixListener> {
    SocketAddr::from_pathname(path)?;
    let unnamed = path.with_file_name(format!(".{}", process::id()));
    let _ = fs::remove_file(&unnamed);
    let socket = UnixListener::bind(&unnamed)?;
    let named = fs::set_permissions(&unnamed, Permissions::from_mode(0o600)).and_then(|()| {
        // Until now the permissions let other users connect, so those connections are dropped.
        socket.set_nonblocking(true)?;
        while socket.accept().is_ok() {}
        socket.set_nonblocking(false)?;
        fs::hard_link(&unnamed, path)
    });
    fs::remove_file(&unnamed).and(named).map(|()| socket)
}

fn accept(socket: &UnixListener, sender: &SyncSender<Arrival>, shared: &Arc<Shared>) {
    for (from, stream) in (1..).zip(socket.incoming()) {
        if shared.is_closed.load(Ordering::Relaxed) {
            return;
        }
        let Ok(stream) = stream else {
            // The process is out of files, which does not pass at once.
            thread::sleep(WRITING);
            continue;
        };
        if shared.connections.load(Ordering::Relaxed) >= CONNECTIONS {
            continue;
        }
        shared.connections.fetch_add(1, Ordering::Relaxed);
        let (sender, seen) = (sender.clone(), shared.clone());
        let reading = thread::Builder::new().name("body".into()).spawn(move || {
            let pass_on = |heard: Inbound| {
                let (at, is_urgent) = (Instant::now(), !matches!(heard, Inbound::State(_)));
                sender.send(Arrival { from, at, heard }).ok()?;
                seen.waker
                    .get()
                    .filter(|_| is_urgent)
                    .inspect(|waker| waker.wake_by_ref());
                Some(())
            };
            read(&stream, pass_on);
            pass_on(Inbound::Closed);
            seen.connections.fetch_sub(1, Ordering::Relaxed);
        });
        if reading.is_err() {
            shared.connections.fetch_sub(1, Ordering::Relaxed);
        }
    }
}

/// Returns when the connection or the listener is closed.
fn read(stream: &UnixStream, pass_on: impl Fn(Inbound) -> Option<()>) -> Option<()> {
    stream.set_write_timeout(Some(WRITING)).ok()?;
    stream.set_read_timeout(Some(GREETING)).ok()?;
    let (mut connection, mut lines) = (Connection(stream.try_clone().ok()?, None), BufReader::new(stream));
    let first = next_line(&mut lines)?.and_then(|line| match line {
        FromBody::Hello(hello) => Ok(hello),
        _ => Err(BadLine::new("hello", "must be the first line of a connection")),
    });
    let steering = first.as_ref().ok().and_then(|hello| {
        let (limits, holds) = (hello.limits().ok()??, hello.velocity?.holds != Some(false));
        Some(Arc::new(Mutex::new(Steering::new(limits, holds, Instant::now()))))
    });
    connection.1.clone_from(&steering);
    match first {
        Ok(hello) => pass_on(Inbound::Hello(connection, hello))?,
        Err(bad) => {
            connection.send(&bad);
            return pass_on(Inbound::Refused(bad));
        }
    }
    stream.set_read_timeout(None).ok()?;
    let mut seq = None;
    loop {
        let mut drive_end = None;
        pass_on(match next_line(&mut lines)? {
            Ok(FromBody::Hello(_)) => Inbound::Bad(BadLine::new("hello", "comes only once in a connection")),
            // Two lines with one number would make the time of a command ambiguous.
            Ok(FromBody::State(state)) if Some(state.seq) <= seq => {
                Inbound::Bad(BadLine::new("seq", "must grow with each state line"))
            }
            Ok(FromBody::State(state)) => {
                seq = Some(state.seq);
                if let Some(mut steering) = steering.as_deref().map(locked) {
                    if let Some(velocity) = steering.step(&state, Instant::now()) {
                        write(stream, &velocity);
                    }
                    drive_end = steering.answer();
                }
                Inbound::State(state)
            }
            Ok(FromBody::Answer(answer)) => Inbound::Answer(answer),
            Err(bad) => Inbound::Bad(bad),
        })?;
        if let Some(answer) = drive_end {
            pass_on(Inbound::Answer(answer))?;
        }
    }
}

/// `None` at the end of the connection. An unfinished last line counts for nothing.
fn next_line(lines: &mut impl BufRead) -> Option<Result<FromBody, BadLine>> {
    let mut line = Vec::new();
    while line.trim_ascii().is_empty() {
        line.clear();
        lines.take(LONGEST as u64 + 1).read_until(b'\n', &mut line).ok()?;
        if !line.ends_with(b"\n") {
            (line.len() > LONGEST).then_some(())?;
            lines.skip_until(b'\n').ok()?;
            let bad = BadLine::new("", format_args!("the line has more than {LONGEST} bytes"));
            return Some(Err(bad.of(&line)));
        }
    }
    Some(FromBody::parse(&line).map_err(|bad| bad.of(&line)))
}
