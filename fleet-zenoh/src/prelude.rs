//! What the program of an async robot needs: `use fleet_zenoh::prelude::*;`.

pub use fleet_core::{OwnPrice, Phase, Place, Point, Pose, Priority, Task, TaskEnd};

pub use crate::site::{
    AsyncBody, Error, ErrorKind, Failure, Fleet, Halt, Job, Joiner, NewTask, News, Resume, log_to_stderr,
};
