//! The free space in the data folder. The list of disks in `sysinfo` lacks tmpfs and network mounts, so this asks the
//! file system itself.

use std::io;
use std::path::PathBuf;

use fleet_core::health::{Level, Status};
use rustix::fs::{StatVfs, StatVfsMountFlags, statvfs};

use super::MEGABYTE;

pub(super) fn collector(folder: PathBuf) -> impl FnMut() -> Vec<Status> {
    move || match statvfs(folder.as_os_str().as_encoded_bytes()) {
        // Some file systems state no size.
        Ok(disk) if disk.f_blocks == 0 => Vec::new(),
        Ok(disk) => vec![status(&disk)],
        Err(error) => {
            let error = io::Error::from_raw_os_error(error.raw_os_error());
            vec![Status::new(
                "disk",
                Level::Error,
                format!("{}: {error}", folder.display()),
            )]
        }
    }
}

fn status(disk: &StatVfs) -> Status {
    let megabytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize) / MEGABYTE;
    if disk.f_flag.contains(StatVfsMountFlags::RDONLY) {
        return Status::new("disk", Level::Error, "the file system is read-only");
    }
    Status::measured("disk", megabytes(disk.f_bavail) as f64).with("total [MB]", megabytes(disk.f_blocks))
}
