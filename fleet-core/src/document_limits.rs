//! The limits of documents, and why a write is refused. Both the [store](crate::store) and the
//! [settings](crate::settings) check them.

/// Most documents of a fleet.
pub const MAX_DOCUMENTS: usize = 64;
/// Longest name of a document, in bytes.
pub const MAX_NAME: usize = 64;
/// Longest value of a document, in bytes. Beyond 2,048 it must also fit into [a frame](crate::Limits::frame).
pub const MAX_VALUE: usize = 60_000;

/// Why a node does not begin a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum WriteError {
    /// Only witnesses that take part in the fleet write.
    #[error("this node is no witness, or has not joined the fleet yet")]
    NotAWitness,
    /// An earlier write of this document has not ended at this node.
    #[error("an earlier write has not ended yet: try again")]
    Busy,
    /// The name is empty or too long.
    #[error("the name of a document has 1 to {MAX_NAME} bytes")]
    Name,
    /// The value is too long.
    #[error("the document has {bytes} bytes, more than the {limit} allowed")]
    TooLarge {
        /// The length of the value.
        bytes: usize,
        /// The longest value that this fleet takes.
        limit: usize,
    },
    /// The fleet has no room for another document.
    #[error("the fleet has {MAX_DOCUMENTS} documents already")]
    TooMany,
}
