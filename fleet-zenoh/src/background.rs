//! Runs the tasks that open a session's links, for as long as the session lives.
//!
//! Zenoh's stable interface cannot connect to an address that its settings lacked. So these tasks use its feature `internal`,
//! which is one more reason why this crate depends on one exact version of Zenoh.

use std::sync::{Mutex, mpsc};
use std::time::Duration;

use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::sleep;
use zenoh::Session;
use zenoh::internal::runtime::{Runtime, ZRuntime};
use zenoh::sample::Locality;

/// The time that QUIC gets to tell the other ends that their handshakes have ended.
pub(crate) const FAREWELL: Duration = Duration::from_millis(20);
/// The time that a session gets for the rest of its closing, before its links end.
const LEAVING: Duration = Duration::from_millis(500);

/// Ends the tasks when it is dropped, and waits up to a second for that.
///
/// A program often exits right after it has closed its session. If it left a handshake unfinished, the other end would accept no
/// link for 30 s. The next program would then leave its handshake unfinished too, and so on for ever.
struct Ending {
    signal: Option<oneshot::Sender<()>>,
    has_ended: Mutex<mpsc::Receiver<()>>,
}

impl Drop for Ending {
    fn drop(&mut self) {
        drop(self.signal.take());
        if let Ok(has_ended) = self.has_ended.get_mut() {
            let _ = has_ended.recv_timeout(Duration::from_secs(1));
        }
    }
}

/// Lets `tasks` run until `session` closes, and then closes its `runtime`.
pub(crate) async fn run_beside(
    session: &Session,
    runtime: Runtime,
    mut tasks: JoinSet<()>,
) -> zenoh::Result<()> {
    let ((signal, is_closed), (end, has_ended)) = (oneshot::channel(), mpsc::channel());
    ZRuntime::Net.spawn(async move {
        let _ = is_closed.await;
        tasks.shutdown().await;
        sleep(FAREWELL).await;
        let _ = end.send(());
        // A session does not close a runtime that it was given. It still needs the runtime's tables to take back what it has declared.
        sleep(LEAVING).await;
        let _ = runtime.close().await;
    });
    // Zenoh has no hook for the end of a session, but it drops the callbacks of all subscribers then.
    let ending = Ending {
        signal: Some(signal),
        has_ended: Mutex::new(has_ended),
    };
    let unused = session
        .declare_subscriber("background")
        .allowed_origin(Locality::SessionLocal);
    unused.callback(move |_| _ = &ending).background().await
}
