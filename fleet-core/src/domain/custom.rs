//! Holds code of the application in a node, whose states are compared and hashed.

use alloc::sync::Arc;
use core::hash::{Hash, Hasher};

/// Code of the application: equal to itself only.
#[derive(Debug)]
pub(crate) struct Custom<T: ?Sized>(pub(crate) Arc<T>);

impl<T: ?Sized> Clone for Custom<T> {
    fn clone(&self) -> Self {
        Custom(Arc::clone(&self.0))
    }
}

impl<T: ?Sized> PartialEq for Custom<T> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl<T: ?Sized> Eq for Custom<T> {}

impl<T: ?Sized> Hash for Custom<T> {
    fn hash<H: Hasher>(&self, _state: &mut H) {}
}
