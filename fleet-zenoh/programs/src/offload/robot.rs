//! `offload ask` and `offload send`.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use fleet_zenoh::offload::{Client, Deadline, Source};
use fleet_zenoh::spool::{ForwardSettings, Forwarder, Keep, Name, Spool};
use serde_json::{Value, json};
use tracing::warn;

use super::vision;
use crate::out::outln;
use crate::setup::Settings;
use crate::setup::span;
use crate::{names, placement};

/// Most bytes of a file.
const LARGEST: u64 = 64 << 20;
/// Parts of 1 MiB in the spool, above which it takes no further file.
const WAITING: usize = 1_024;
/// Time between two looks at a link or a spool.
const LOOK: Duration = Duration::from_millis(20);
/// How long a new session may take to hear the server.
const CONNECT: Duration = Duration::from_secs(1);

#[derive(clap::Args)]
pub(super) struct Ask {
    /// Images in binary PGM (P5)
    #[arg(required = true, value_name = "IMAGE")]
    images: Vec<PathBuf>,
    /// The time for each answer; the last quarter is kept for the local fallback
    #[arg(long, value_name = "SECONDS", default_value_t = 0.5)]
    deadline: f64,
}

impl Ask {
    pub(super) fn run(&self, settings: &Settings, component: &str, stop: &AtomicBool) -> Result<(), String> {
        let within = span("--deadline", self.deadline)?;
        let client = connect(settings, component, stop)?;
        for path in self.images.iter().take_while(|_| !stop.load(Ordering::Relaxed)) {
            let (image, began) = (read(path)?, Instant::now());
            let has_room = client
                .assignment(component)
                .is_some_and(|now| now.machine == now.robot && !now.reduced);
            let local =
                |image: &[u8]| vision::objects(image, if has_room { vision::FULL } else { vision::REDUCED });
            let (answer, source) =
                client.request(component, &image, Deadline::new(within, within / 4), local);
            let answer = answer.map_err(|why| about(path, why))?;
            let answer: Value =
                serde_json::from_slice(&answer).unwrap_or_else(|_| String::from_utf8_lossy(&answer).into());
            let mut line = json!({ "image": path.to_string_lossy(), "answer": answer, "seconds": began.elapsed().as_secs_f64() });
            match source {
                Source::Server(name) => line["server"] = name.into(),
                Source::Local(why) => line["local"] = why.to_string().into(),
                _ => {}
            }
            outln!("{line}");
        }
        Ok(())
    }
}

#[derive(clap::Args)]
pub(super) struct Upload {
    /// Files of up to 64 MiB each
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Bytes a second
    #[arg(long, value_name = "BYTES", default_value_t = 5_000_000)]
    rate: u32,
}

impl Upload {
    pub(super) fn run(&self, settings: &Settings, component: &str, stop: &AtomicBool) -> Result<(), String> {
        let sink = connect(settings, component, stop)?.uploads(component);
        let sink = sink
            .ok_or_else(|| format!("{component} is not placed on a server, so files have nowhere to go"))?;
        let robot = names::robot(settings.as_robot()?.id());
        let (mut found, own) = (settings.clone(), format!("{robot}.{component}.uploads"));
        found.find_data(&own)?;
        let folder = found.data.join(own);
        // A full spool would drop old files. `add` refuses new ones before that.
        let mut keep = Keep::default();
        keep.bytes = (2 * WAITING as u64) << 20;
        let mut spool =
            Spool::open_with_keys(&folder, keep, settings.keys()?).map_err(|error| error.to_string())?;
        self.files.iter().try_for_each(|path| add(&mut spool, path))?;
        let mut forward = ForwardSettings::new(
            &settings.fleet,
            &robot.parse().map_err(|error| about(&folder, error))?,
        );
        (forward.rate, forward.burst, forward.longest_retry) = (self.rate, self.rate.into(), forward.retry);
        let forwarder = Forwarder::start(spool, sink, forward).map_err(|error| error.to_string())?;
        wait_until_sent(&forwarder, stop).map_err(|why| about(&folder, why))
    }
}

fn add(spool: &mut Spool, path: &Path) -> Result<(), String> {
    if spool.counts().waiting > WAITING {
        return Err(about(
            path,
            "the spool is full: run `offload send` without files first",
        ));
    }
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let name: Name = name.parse().map_err(|error| about(path, error))?;
    spool.put(&name, &read(path)?).map_err(|error| about(path, error))
}

fn wait_until_sent(forwarder: &Forwarder, stop: &AtomicBool) -> Result<(), String> {
    let mut said = None;
    loop {
        let counts = forwarder.counts();
        match (counts.waiting, counts.damaged) {
            (0, 0) => return Ok(()),
            (0, damaged) => {
                return Err(format!(
                    "{damaged} parts were damaged on disk: send their files again"
                ));
            }
            (waiting, _) if stop.load(Ordering::Relaxed) => {
                return Err(format!("{waiting} parts wait for the next `offload send`"));
            }
            _ => thread::sleep(LOOK),
        }
        if let Some(why) = counts.last_error.filter(|why| said.as_ref() != Some(why)) {
            warn!("the files wait: {}", said.insert(why));
        }
    }
}

fn connect(settings: &Settings, component: &str, stop: &AtomicBool) -> Result<Client, String> {
    let mut link = settings.session_of_robot(settings.as_robot()?.id().node())?;
    // The robot's own program has that port.
    link.listen.clear();
    let client = placement::connect(settings, &crate::links::open(&link, stop)?)?;
    let assignment = client.assignment(component);
    let assignment =
        assignment.ok_or_else(|| format!("--component: the site has no component {component}"))?;
    let began = Instant::now();
    while began.elapsed() < CONNECT
        && assignment
            .server()
            .is_some_and(|server| client.round_trip(server).is_none())
    {
        thread::sleep(LOOK);
    }
    Ok(client)
}

fn read(path: &Path) -> Result<Vec<u8>, String> {
    let bytes = crate::read_at_most(path, LARGEST).map_err(|error| about(path, error))?;
    bytes.ok_or_else(|| about(path, "has more than 64 MiB: split the file"))
}

fn about(path: &Path, error: impl Display) -> String {
    format!("{}: {error}", path.display())
}
