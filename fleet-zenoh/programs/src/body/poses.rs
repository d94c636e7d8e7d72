//! A robot's own record of where its body was: one JSON object a line, with `at`, `x`, `y` and `heading`.

use std::fs::{File, OpenOptions};
use std::io::Write;
use std::path::Path;

use fleet_core::Pose;
use serde_json::json;
use tracing::error;

use crate::{Wrong, node};

/// The writer of `robot.pose_log`.
pub(crate) struct PoseLog {
    file: File,
    last: Option<Pose>,
    fails: bool,
}

impl PoseLog {
    /// Opens the file at `path` for appending.
    pub(crate) fn open(path: &Path) -> Result<Self, Wrong> {
        let file = OpenOptions::new().create(true).append(true).open(path);
        let wrong = |error| Wrong::new("robot.pose_log", format_args!("{}: {error}", path.display()));
        Ok(PoseLog {
            file: file.map_err(wrong)?,
            last: None,
            fails: false,
        })
    }

    /// Adds a line if the body has moved.
    pub(super) fn note(&mut self, pose: Pose) {
        let Some(point) = pose.place.point().filter(|_| self.last != Some(pose)) else {
            return;
        };
        self.last = Some(pose);
        let at = node::utc().as_secs_f64();
        let line = json!({ "at": at, "x": point.x(), "y": point.y(), "heading": pose.heading() });
        // In one call, so that a process that is killed leaves whole lines.
        let written = self.file.write_all(format!("{line}\n").as_bytes());
        if let (Err(error), false) = (&written, self.fails) {
            error!("robot.pose_log: {error}");
        }
        self.fails = written.is_err();
    }
}
