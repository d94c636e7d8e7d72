//! `offload serve`.

use std::fmt::Display;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use fleet_core::NodeId;
use fleet_zenoh::offload::Server;
use fleet_zenoh::spool::{ObjectSink, Target};

use super::vision;
use crate::health::{Monitoring, Program};
use crate::setup::Settings;
use crate::{Wrong, names, say};

/// Time between two looks at the flag.
const LOOK: Duration = Duration::from_millis(50);
/// How long the disk may take for one part of a file.
const STORE: Duration = Duration::from_secs(30);

pub(super) fn run(settings: &Settings, component: &str, stop: &AtomicBool) -> Result<(), String> {
    let name = settings.placement.machine.as_deref();
    let name = name.ok_or("placement.machine: is missing: give --machine, or FLEET_MACHINE")?;
    let id = NodeId::from_u128(names::id(name).map_err(|error| Wrong::new("placement.machine", error))?);
    let link = settings.session_of_service(id)?;
    let mut monitoring = Monitoring::start(settings, Program::Offload, None, link.tls.as_ref())?;
    let session = crate::links::open(&link, stop)?;
    let failed = |error: &dyn Display| format!("{name}: {error}");
    // Version 0.1 kept the uploads below the working folder.
    let mut found = settings.clone();
    found.find_data(&format!("uploads/{}", settings.fleet))?;
    let uploads = ObjectSink::open(&Target::Folder(found.data.join("uploads")), STORE)
        .map_err(|error| failed(&error))?;
    let threads = thread::available_parallelism().map_or(1, usize::from);
    let mut server = Server::start(&session, &settings.fleet, id).map_err(|error| failed(&error))?;
    let serves = server.serve(component, threads, |image| vision::objects(image, vision::FULL));
    serves
        .and_then(|()| server.receive(uploads))
        .map_err(|error| failed(&error))?;
    monitoring.report(&session)?;
    say::milestone(format_args!("{name}: ready, serves {component}"));
    while !stop.load(Ordering::Relaxed) {
        thread::sleep(LOOK);
    }
    monitoring.end(stop);
    say::milestone(format_args!("{name}: stopped"));
    Ok(())
}
