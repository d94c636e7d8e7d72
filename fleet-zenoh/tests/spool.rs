//! Bulk that waits on disk, and is sent when it can be.

mod disk;
mod forward;
mod object;
mod places;
mod tail;
