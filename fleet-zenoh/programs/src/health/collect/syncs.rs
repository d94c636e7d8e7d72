//! How the writes to the program's journal do. This does not ask the node, which waits for them.

use fleet_core::health::{Level, Status};
use fleet_zenoh::site::shared::disk::{DiskTrouble, DiskWatch};

use crate::setup::DISK_SYNC;

pub(super) fn collector(disk: DiskWatch) -> impl FnMut() -> Vec<Status> {
    move || {
        let mut status = match disk.trouble() {
            Some(DiskTrouble::Fails(why)) => return vec![Status::new(DISK_SYNC, Level::Error, why)],
            Some(lesser) => Status::new(DISK_SYNC, Level::Warn, lesser.into_text()),
            None => Status::new(DISK_SYNC, Level::Ok, ""),
        };
        status.value = disk.sync_time().map(|time| 1e3 * time.as_secs_f64());
        vec![status]
    }
}
