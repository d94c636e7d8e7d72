//! Files as people and their programs save them. The same content gives the same result however it was saved, or an
//! error that names the cause.

pub mod durable;
#[cfg(feature = "calendar")]
pub mod moment;
#[cfg(feature = "calendar")]
pub mod recurrence;
#[cfg(feature = "csv")]
pub mod table;
pub mod text;
