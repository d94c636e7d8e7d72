//! How robots choose their tasks by themselves. Where a leader awards them, that is the [coordinator](crate::coordinator)'s job.

mod distributed;

pub(crate) use distributed::{Claims, Distributed, Recalled, Robot};
