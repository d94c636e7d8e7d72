//! What a site file can say about how a map is read.

use std::collections::BTreeSet;

use crate::error::some_of;
use crate::layout::Draft;

/// How the abilities of Open-RMF's graphs begin.
pub(super) const GRAPH: &str = "graph";

/// The rules by which a file becomes a map. They decide its hash and its plane, so a fleet at work must keep its own.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Reading {
    #[default]
    Corrected,
    /// See [`SiteMap::open_earlier`](crate::SiteMap::open_earlier).
    Earlier,
}

#[derive(Default)]
pub(super) struct Options {
    pub(super) reading: Reading,
    pub(super) radius: Option<f64>,
    pub(super) cell_size: Option<f64>,
    pub(super) graph: Option<String>,
    pub(super) vehicle: Option<String>,
    pub(super) lift_length: Option<f64>,
}

impl Options {
    /// Whether the lanes of this graph are used.
    pub(super) fn takes(&self, graph: &str) -> bool {
        self.graph.as_ref().is_none_or(|chosen| chosen == graph)
    }

    /// Checks the chosen graph against the `graphs` of a file.
    pub(super) fn check_graph(&self, graphs: BTreeSet<String>, draft: &mut Draft) -> Result<(), String> {
        match &self.graph {
            Some(graph) if !graphs.contains(graph) => {
                return Err(format!("has no graph {graph}; it has {}", some_of(graphs)));
            }
            None if graphs.len() > 1 => draft.remark(format!(
                "the lanes of all graphs are used ({}): choose one with `graph` in a site file, or keep each robot to its own with traffic control and an ability",
                some_of(graphs)
            )),
            _ => {}
        }
        Ok(())
    }

    /// The metres of driving that a ride in a lift counts as.
    pub(super) fn ride(&self) -> f64 {
        self.lift_length.unwrap_or(20.0)
    }
}
