//! Reads what earlier releases have stored, and returns it in today's types.
//!
//! Each reader has frozen copies of the types whose layout has changed since, and runs when a journal or a document is opened.
//! Nothing writes these formats. The tests have bytes that the releases have recorded.

mod entry;
mod receipts;
mod task;
#[cfg(test)]
mod tests;

pub(crate) use entry::entry_1;
pub(crate) use receipts::receipts_2;
