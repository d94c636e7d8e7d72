//! Public types for settings and flags that cannot grow, and the functions that take them. Each converts its arguments,
//! and calls what [`setup`](crate::setup) offers. They are re-exported at the paths that users know.

#![allow(deprecated, clippy::useless_conversion)]

/// Moves fields to those of the same names, and converts them.
macro_rules! copy {
    ($from:ident => $to:ident: $($field:ident)+) => {
        $($to.$field = $from.$field.into();)+
    };
    ($from:ident => $to:ident, optional: $($field:ident)+) => {
        $($to.$field = $from.$field.map(Into::into);)+
    };
}

pub mod choices;
mod common;
pub(crate) mod entry;
mod file;
pub mod settings;
