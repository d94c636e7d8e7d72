//! The leader stores each of its decisions as the next version of a document.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::context::Context;
use crate::node::part::Part;
use crate::output::Event;
use crate::sorted::SortedMap;
use crate::store::Store;

/// A version that a part wants written. The leader decides again at its next look, so a write may fail.
pub(crate) struct Decision {
    name: &'static str,
    expected: u64,
    /// The content, or why there is none.
    value: Result<Vec<u8>, String>,
}

impl Decision {
    pub(crate) const fn new(name: &'static str, expected: u64, value: Result<Vec<u8>, String>) -> Self {
        Decision {
            name,
            expected,
            value,
        }
    }
}

/// For each document, why the last decision could not be stored. People are told only of a new reason.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Decisions(SortedMap<&'static str, String>);

impl Part for Decisions {}

impl Decisions {
    /// Writes the decision. An application can call `write_document` on any node, so that method must check for a witness.
    /// We need no such check here, because only the leader or a ready witness makes a decision.
    pub(crate) fn write(&mut self, decision: Decision, store: &mut Store, cx: &mut Context<'_>) {
        let Decision {
            name,
            expected,
            value,
        } = decision;
        let write = |value| {
            store
                .write(name, expected, value, cx)
                .map_err(|error| error.to_string())
        };
        match value.and_then(write) {
            Ok(_) => _ = self.0.remove(name),
            Err(why) if self.0.get(name) == Some(&why) => {}
            Err(why) => {
                self.0.insert(name, why.clone());
                cx.out.event(Event::NotStored {
                    name: name.into(),
                    why,
                });
            }
        }
    }
}
