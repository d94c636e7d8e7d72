//! Joins a site from a settings file.
//!
//! [`join`] is a whole robot program. It does what the program `robot` does to be safe, with the same code:
//!
//! - It reads the settings and the certificate, and follows the fleet's access list.
//! - It keeps a journal in the data folder, encrypted if the settings name keys.
//! - It takes the orchestrators' map and settings, and takes no task before it has them.
//! - It moves the [`Body`] only with a permit, waits for doors and other resources, and obeys halts.
//! - With traffic control, it drives only on floor that the witnesses have granted.
//! - It gives up its tasks while the body reports an error of its component `safety`.
//! - When it is told to stop, it gives back the tasks that wait and finishes the current one.
//!
//! A [`Joiner`] and its [`Member`] do the same in steps. They also give you the [`Fleet`] handle, the node's events and the map.
//! [`Joiner::spawn`] starts a robot whose body is made of `async fn`s. The [crate's page](crate) shows such a robot.

mod access;
mod async_body;
mod disk;
mod error;
mod first_witnesses;
mod fleet;
mod given_names;
mod holdouts;
mod joiner;
mod keys;
pub mod links;
mod log;
mod map;
mod member;
mod new_task;
pub mod node;
mod robot_names;
mod session;
mod settings_file;
mod spawned;
mod traffic;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub use async_body::{AsyncAdapter, AsyncBody, Failure, Job};
pub use error::{Error, ErrorKind};
pub use fleet::{Fleet, Message, News, NewsFeed, Request, new_task_id, robot_id};
use fleet_core::Body;
pub use fleet_core::halt::{Halt, Resume};
use fleet_site::Wrong;
pub use fleet_site::settings::Settings;
pub use joiner::Joiner;
pub use map::RobotMap;
pub use member::Member;
pub use new_task::NewTask;
pub use robot_names::robot_name;
use settings_file::read_settings;
pub use spawned::Spawned;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;

/// What the other programs of a site share with a robot. Only they may use it: it changes without notice.
#[doc(hidden)]
pub mod shared {
    pub mod access {
        pub use crate::site::access::{AccessList, DOCUMENT};
    }
    pub mod disk {
        pub use crate::site::disk::{DiskTrouble, DiskWatch, SLOW};
    }
    pub mod files {
        pub use fleet_files::durable::rotate;
    }
    pub mod keys {
        pub use crate::site::keys::{read, read_file};
    }
    pub mod map {
        pub use crate::site::map::{Planner, announce, hash, is_about_map, serve};
    }
    pub mod news {
        pub use crate::site::log::{about_witnesses, draining, kept_out};
    }
    pub mod session {
        pub use crate::site::given_names::GivenNames;
        pub use crate::site::session::{
            NAMES, certificate, check_holder, holder, of_robot, of_site, open, rights, take_fleet,
            warn_of_missing_address, wrong_certificate, zenoh,
        };
    }
    pub mod traffic {
        pub use crate::site::traffic::{control, refused};
    }
}

/// Runs `body` as a robot of the site that the file `settings` describes, until Ctrl-C or SIGTERM.
///
/// This call takes over the signals of the process, as [`stop_on_signal`] does. It also logs to the standard error, unless
/// the program has set a subscriber of `tracing`. [`join_until`] does neither.
///
/// # Errors
/// As [`join_until`], or if the program handles signals already.
pub fn join(settings: impl AsRef<Path>, mut body: impl Body) -> Result<(), Error> {
    body.halt();
    log_to_stderr();
    join_until(settings, body, &*stop_on_signal()?)
}

/// Logs what the robot does to the standard error, unless the program has set a subscriber of `tracing`.
pub fn log_to_stderr() {
    // Zenoh warns of each attempt to connect. The robot's own lines say what matters.
    let levels = Targets::new()
        .with_default(LevelFilter::INFO)
        .with_target("zenoh", LevelFilter::ERROR);
    let lines = tracing_subscriber::fmt::layer()
        .with_writer(std::io::stderr)
        .with_ansi(false)
        .with_target(false);
    // This fails if the program has a log of its own, which then gets the lines.
    let _ = tracing::subscriber::set_global_default(tracing_subscriber::registry().with(lines).with(levels));
}

/// Runs `body` as a robot of the site that the file `settings` describes, until `stop` is set. The robot then
/// [drains](Member::drain) and leaves. The variables `FLEET_CERTS`, `FLEET_KEY_FILE` and `FLEET_TRUSTED_NETWORK`
/// override the file.
///
/// # Errors
/// If the settings, the certificate or the journal cannot be used, or as [`Member::end`].
pub fn join_until(settings: impl AsRef<Path>, mut body: impl Body, stop: &AtomicBool) -> Result<(), Error> {
    // The body may still follow a command of an earlier process, and the start can fail or wait.
    body.halt();
    let settings = read_settings(settings.as_ref(), None)?;
    let (link, id) = (&settings.link, settings.as_robot()?.id());
    if !link.reaches_out() && link.listen.is_empty() && !settings.config.is_witness(id.node()) {
        return Err(Wrong::new(
            "link.connect",
            "is missing: list the addresses of the orchestrators, or set link.discover",
        )
        .into());
    }
    Joiner::of(&settings)?.start(|| body, stop)?.run(stop)
}

/// Returns a flag that SIGINT, SIGTERM and SIGHUP set. A second signal ends the process at once, with the code 130.
///
/// # Errors
/// If the program handles these signals already.
pub fn stop_on_signal() -> Result<Arc<AtomicBool>, Error> {
    let stop = Arc::new(AtomicBool::new(false));
    let seen = stop.clone();
    ctrlc::set_handler(move || {
        if seen.swap(true, Ordering::Relaxed) {
            std::process::exit(130);
        }
    })
    .map_err(|error| format!("signals cannot be heard: {error}"))?;
    Ok(stop)
}
